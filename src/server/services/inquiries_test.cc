#include "server/services/inquiries.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace steno::server {
namespace {

constexpr kv::NodeId kAsker(1);
constexpr kv::NodeId kAsked(2);

// Runs what is posted when told to, and timers only then.
class ManualExecutor final : public Executor {
 public:
  void Post(Work work) override { work_.push_back(std::move(work)); }
  TimerId PostAfter(int64_t, Work work) override {
    timers_[++last_] = std::move(work);
    return last_;
  }
  void CancelTimer(TimerId id) override { timers_.erase(id); }

  void Run() {
    while (!work_.empty()) {
      Work next = std::move(work_.front());
      work_.erase(work_.begin());
      next();
    }
  }
  void RunTimers() {
    while (!timers_.empty()) {
      Work next = std::move(timers_.begin()->second);
      timers_.erase(timers_.begin());
      next();
    }
    Run();
  }

 private:
  std::vector<Work> work_;
  std::map<TimerId, Work> timers_;
  TimerId last_ = 0;
};

// Two ends of a wire that carries frames at once, unless it is cut.
class Wire final : public kv::Transport {
 public:
  explicit Wire(kv::NodeId self) : self_(self) {}
  void Connect(Wire* other) { other_ = other; }
  void SetHandler(Handler handler) override { handler_ = std::move(handler); }
  void SetLostHandler(LostHandler lost) override { lost_ = std::move(lost); }
  bool Send(kv::NodeId, kv::Urgency, std::string frame) override {
    if (other_ == nullptr) return false;
    if (!drops_) other_->handler_(self_, std::move(frame));
    return true;
  }
  void Lose(kv::NodeId peer) { lost_(peer); }
  void set_drops(bool drops) { drops_ = drops; }

 private:
  const kv::NodeId self_;
  Wire* other_ = nullptr;
  Handler handler_;
  LostHandler lost_;
  bool drops_ = false;
};

struct Fixture {
  Fixture() {
    here_wire.Connect(&there_wire);
    there_wire.Connect(&here_wire);
    there.SetAnswerer([](std::string question, const std::function<void(std::string)>& reply) {
      reply("re: " + question);
    });
    here.SetHandler([this](kv::NodeId, std::string frame) { others.push_back(std::move(frame)); });
    there.SetHandler([this](kv::NodeId, std::string frame) { others.push_back(std::move(frame)); });
    here.SetLostHandler([this](kv::NodeId) { ++lost; });
  }
  // What the question is answered with; "none", or "still waiting".
  std::string Ask(const std::string& question) {
    scope.Start(&executor, Wait(here.Ask(kAsked, question)));
    return std::exchange(answer, "still waiting");
  }
  Task<void> Wait(Future<Inquiries::Answer> future) {
    const Inquiries::Answer got = co_await std::move(future);
    answer = got.value_or("none");
  }

  ManualExecutor executor;
  Wire here_wire{kAsker};
  Wire there_wire{kAsked};
  Inquiries here{&here_wire, &executor, 100};
  Inquiries there{&there_wire, &executor, 7};
  std::vector<std::string> others;
  int lost = 0;
  std::string answer = "still waiting";
  TaskScope scope;
};

TEST(Inquiries, AreAnswered) {
  Fixture f;
  EXPECT_EQ(f.Ask("who?"), "re: who?");
  EXPECT_EQ(f.Ask(std::string(100'000, 'x')).size(), 100'004u);
  EXPECT_TRUE(f.others.empty());
}

TEST(Inquiries, LetOtherFramesThrough) {
  Fixture f;
  for (const std::string frame : {"", "\x03", "\x03\x01raft", "\x03\x40short"}) {
    f.here.Send(kAsked, kv::Urgency::kUrgent, frame);
  }
  EXPECT_EQ(f.others.size(), 4u);
}

TEST(Inquiries, GiveUpSilentNodes) {
  Fixture f;
  f.here_wire.set_drops(true);
  EXPECT_EQ(f.Ask("who?"), "still waiting");
  f.executor.RunTimers();
  EXPECT_EQ(f.answer, "none");
}

TEST(Inquiries, GiveUpLostNodes) {
  Fixture f;
  f.here_wire.set_drops(true);
  EXPECT_EQ(f.Ask("who?"), "still waiting");
  f.here_wire.Lose(kAsker);
  f.executor.Run();
  EXPECT_EQ(f.answer, "still waiting");
  f.here_wire.Lose(kAsked);
  f.executor.Run();
  EXPECT_EQ(f.answer, "none");
  EXPECT_EQ(f.lost, 2);
}

TEST(Inquiries, GiveUpWhereNothingCanBeSent) {
  Fixture f;
  f.here_wire.Connect(nullptr);
  EXPECT_EQ(f.Ask("who?"), "none");
}

}  // namespace
}  // namespace steno::server
