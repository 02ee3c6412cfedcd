#include "kv/store/messenger.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "kv/api/cluster_settings.h"
#include "kv/cluster/clock_monitor.h"
#include "kv/hlc/hybrid_clock.h"
#include "kv/store/store_group_test_util.h"
#include "runtime/task.h"

namespace steno::store {
namespace {

constexpr kv::NodeId kAsks(1);
constexpr kv::NodeId kServes(2);

// Keeps frames until the test hands them over, as often as it likes.
class FrameKeeper : public kv::Transport {
 public:
  void SetHandler(Handler handler) override { handler_ = std::move(handler); }
  void SetLostHandler(LostHandler handler) override { lost_handler_ = std::move(handler); }
  bool Send(kv::NodeId, kv::Urgency, std::string frame) override {
    if (unreachable || frame.size() > frame_bytes_max) return false;
    sent.push_back(std::move(frame));
    return true;
  }
  void Arrive(kv::NodeId from, const std::string& frame) { handler_(from, frame); }
  void Lose(kv::NodeId to) { lost_handler_(to); }

  bool unreachable = false;
  size_t frame_bytes_max = SIZE_MAX;
  std::vector<std::string> sent;

 private:
  Handler handler_;
  LostHandler lost_handler_;
};

// A messenger with a wall clock of its own. It knows no peers, so it sends no pings.
struct End {
  End(kv::NodeId self, VirtualTime* time)
      : executor(time, self.value()),
        messenger(self, &transport, &executor, &hybrid, &monitor, Rng(self.value())) {}

  ManualClock clock{1'700'000'000'000'000};
  hlc::HybridClock hybrid{&clock, 500'000};
  cluster::ClockMonitor monitor{500'000};
  FrameKeeper transport;
  VirtualExecutor executor;
  Messenger messenger;
};

class MessengerTest : public ::testing::Test {
 protected:
  MessengerTest() {
    asks_.messenger.Start({});
    MessengerHandlers handlers;
    handlers.on_request = [this](kv::NodeId, kv::BatchRequest, auto done) {
      under_way_.push_back(std::move(done));
    };
    serves_.messenger.Start(std::move(handlers));
  }

  // Sends a request; its frame.
  std::string Ask() {
    scope_.Spawn(&asks_.executor, Call());
    time_.Run(1);
    return asks_.transport.sent.at(0);
  }

  Task<void> Call() {
    kv::BatchRequest request;
    request.range = kv::RangeId(1);
    request.requests.emplace_back(kv::GetRequest{.key = "a"});
    answer_ = co_await asks_.messenger.Call(kServes, std::move(request));
    ended_ = true;
  }

  VirtualTime time_;
  TaskScope scope_;
  End asks_{kAsks, &time_};
  End serves_{kServes, &time_};
  std::vector<absl::AnyInvocable<void(kv::BatchResponse)>> under_way_;
  std::optional<kv::BatchResponse> answer_;
  bool ended_ = false;
};

TEST_F(MessengerTest, AsksForAPeersRegionAgainAfterALostConnection) {
  asks_.messenger.AddPeer(kServes);
  for (const std::string region : {"eu", "us"}) {
    serves_.messenger.SetRegion(region);
    asks_.transport.sent.clear();
    EXPECT_EQ(asks_.messenger.ConfirmedRegionOf(kServes), "");
    EXPECT_EQ(asks_.messenger.ConfirmedRegionOf(kServes), "");
    ASSERT_EQ(asks_.transport.sent.size(), 1U);
    serves_.transport.Arrive(kAsks, asks_.transport.sent[0]);
    asks_.transport.Arrive(kServes, serves_.transport.sent.back());
    EXPECT_EQ(asks_.messenger.ConfirmedRegionOf(kServes), region);
    asks_.transport.Lose(kServes);
    asks_.clock.Advance(100'000'000);
  }
}

TEST_F(MessengerTest, ExecutesACopyOnce) {
  const std::string frame = Ask();
  serves_.transport.Arrive(kAsks, frame);
  serves_.transport.Arrive(kAsks, frame);
  ASSERT_EQ(under_way_.size(), 1u);
  under_way_[0]({});
  serves_.transport.Arrive(kAsks, frame);
  EXPECT_EQ(under_way_.size(), 1u);
  ASSERT_EQ(serves_.transport.sent.size(), 1u);
  asks_.transport.Arrive(kServes, serves_.transport.sent[0]);
  time_.Run(1);
  EXPECT_TRUE(answer_.has_value());
}

// The refusal would say that nothing has been done, while the first copy may commit.
TEST_F(MessengerTest, SaysNothingOfTheClockToTheCopyOfWhatIsUnderWay) {
  const std::string frame = Ask();
  serves_.transport.Arrive(kAsks, frame);
  ASSERT_EQ(under_way_.size(), 1u);
  serves_.clock.JumpWall(-10'000'000);
  serves_.transport.Arrive(kAsks, frame);
  EXPECT_TRUE(serves_.transport.sent.empty());
}

Task<void> CallInGroup(Messenger* from, std::vector<std::optional<kv::BatchResponse>>* answers) {
  kv::BatchRequest request;
  request.range = kv::RangeId(1);
  request.requests.emplace_back(kv::GetRequest{.key = "a"});
  std::optional<kv::BatchResponse> answer = co_await from->Call(kServes, std::move(request));
  answers->push_back(std::move(answer));
}

TEST(Messenger, AnImpatientOneGivesUpASilentPeerUntilItIsHeardAgain) {
  StoreGroup group({.nodes = 2, .regions = {"east", "west"}});
  VirtualExecutor executor(&group.time(), 1'000'000);
  TaskScope scope;
  std::vector<std::optional<kv::BatchResponse>> answers;
  const auto call = [&](int64_t ms) {
    scope.Spawn(&executor, CallInGroup(&group.messenger(1), &answers));
    group.time().Run(ms);
  };
  group.messenger(1).SetImpatient(true);
  group.time().Run(5'000);
  EXPECT_EQ(group.messenger(1).RegionOf(kServes), "west");
  group.Cut(2, true);
  call(1'800);
  ASSERT_EQ(answers.size(), 1U);
  EXPECT_FALSE(answers[0].has_value());
  call(10);
  ASSERT_EQ(answers.size(), 2U);
  EXPECT_TRUE(std::holds_alternative<kv::Unavailable>(answers[1].value().refusal()));
  group.Cut(2, false);
  group.time().Run(1'100);
  EXPECT_FALSE(group.messenger(1).Peers().at(kServes).is_given_up);
}

TEST_F(MessengerTest, RefusesARequestFromAheadOfItsClock) {
  serves_.clock.JumpWall(-10'000'000);
  serves_.transport.Arrive(kAsks, Ask());
  EXPECT_TRUE(under_way_.empty());
  ASSERT_EQ(serves_.transport.sent.size(), 1u);
  asks_.transport.Arrive(kServes, serves_.transport.sent[0]);
  time_.Run(1);
  ASSERT_TRUE(answer_.has_value());
  const auto* refusal = std::get_if<kv::Refusal>(&answer_->result);
  ASSERT_NE(refusal, nullptr);
  EXPECT_TRUE(std::holds_alternative<kv::Unavailable>(*refusal));
}

TEST_F(MessengerTest, EndsCallsToALostPeerAtOnce) {
  const std::string frame = Ask();
  asks_.transport.Lose(kv::NodeId(3));
  time_.Run(1);
  EXPECT_FALSE(ended_);
  asks_.transport.Lose(kServes);
  time_.Run(1);
  EXPECT_TRUE(ended_);
  EXPECT_FALSE(answer_.has_value());
  // It had arrived all the same, and what it is answered now concerns nobody.
  serves_.transport.Arrive(kAsks, frame);
  under_way_.at(0)({});
  asks_.transport.Arrive(kServes, serves_.transport.sent.at(0));
  time_.Run(1);
  EXPECT_FALSE(answer_.has_value());
}

TEST_F(MessengerTest, SendsTheRequestsOfOneMomentTogether) {
  std::vector<Work> put_off;
  End asks(kv::NodeId(3), &time_);
  MessengerHandlers handlers;
  handlers.put_off = [&](Work work) { put_off.push_back(std::move(work)); };
  asks.messenger.Start(std::move(handlers));
  int refused = 0;
  const auto call = [&]() -> Task<void> {
    const auto answer = co_await asks.messenger.Call(kServes, {.range = kv::RangeId(1)});
    refused += answer.has_value() && !answer->ok();
  };
  for (int i = 0; i < 3; ++i) scope_.Spawn(&asks.executor, call());
  time_.Run(1);
  EXPECT_TRUE(asks.transport.sent.empty());
  ASSERT_EQ(put_off.size(), 1u);
  put_off[0]();
  EXPECT_EQ(asks.transport.sent.size(), 3u);
  asks.transport.unreachable = true;
  scope_.Spawn(&asks.executor, call());
  time_.Run(1);
  ASSERT_EQ(put_off.size(), 2u);
  put_off[1]();
  time_.Run(1);
  EXPECT_EQ(refused, 1);
  asks.transport.Lose(kServes);
  time_.Run(1);
}

TEST_F(MessengerTest, EndsACallAtOnceThatCannotBeSent) {
  asks_.transport.unreachable = true;
  scope_.Spawn(&asks_.executor, Call());
  time_.Run(1);
  ASSERT_TRUE(answer_.has_value());
  const auto* refusal = std::get_if<kv::Refusal>(&answer_->result);
  ASSERT_NE(refusal, nullptr);
  EXPECT_TRUE(std::holds_alternative<kv::Unavailable>(*refusal));
}

TEST_F(MessengerTest, ReportsAReplyThatIsTooLargeToSend) {
  serves_.transport.frame_bytes_max = 100'000;
  serves_.transport.Arrive(kAsks, Ask());
  const kv::GetReply reply{.value = std::string(200'000, 'x')};
  under_way_.at(0)({.result = std::vector<kv::Reply>{reply}});
  asks_.transport.Arrive(kServes, serves_.transport.sent.at(0));
  time_.Run(1);
  ASSERT_TRUE(answer_.has_value());
  ASSERT_FALSE(answer_->ok());
  EXPECT_TRUE(std::holds_alternative<kv::Ambiguous>(answer_->refusal()));
}

TEST_F(MessengerTest, BundlesRaftMessages) {
  std::vector<uint64_t> arrived;
  End receives(kv::NodeId(3), &time_);
  MessengerHandlers handlers;
  handlers.on_raft = [&](kv::NodeId, const std::vector<RaftMessage>& messages) {
    for (const auto& [range, message] : messages) arrived.push_back(message.index);
  };
  receives.messenger.Start(std::move(handlers));
  raft::Message message;
  message.type = raft::MessageType::kHeartbeatResp;
  std::vector<RaftMessage> messages;
  for (message.index = 1; message.index <= 3; ++message.index) {
    messages.push_back({kv::RangeId(1), message});
  }
  asks_.messenger.SendRaft(kv::NodeId(3), messages);
  ASSERT_EQ(asks_.transport.sent.size(), 1u);
  receives.transport.Arrive(kAsks, asks_.transport.sent[0]);
  EXPECT_EQ(arrived, (std::vector<uint64_t>{1, 2, 3}));
}

// A restarted node of release 0.5 reads these bits until it knows the cluster's format.
TEST_F(MessengerTest, AnnouncesAllCapabilities) {
  End reports(kv::NodeId(3), &time_);
  MessengerHandlers handlers;
  handlers.reads_from = [] { return kv::Timestamp(1); };
  reports.messenger.AddPeer(kServes);
  reports.messenger.Start(std::move(handlers));
  const std::vector<std::string>& sent = reports.transport.sent;  // a ping and a report
  ASSERT_EQ(sent.size(), 2u);
  EXPECT_EQ(sent[1].at(2 + 8), 63);
  for (const std::string& frame : sent) serves_.transport.Arrive(kv::NodeId(3), frame);
  EXPECT_NE(serves_.transport.sent.at(0).at(2 + 8 + 8) & 128, 0);
  EXPECT_TRUE(serves_.messenger.Peers().at(kv::NodeId(3)).reads_newest_format);
}

std::string ReportWithoutFormat() {
  return "\x03\x09" + std::string(8, '\1') + char{63} + std::string(2, '\0');
}

// Without the list of slow links, as release 0.5 sends it.
std::string ReportWithFormat(char format) {
  return ReportWithoutFormat() + format + std::string(4, '\0');
}

TEST_F(MessengerTest, ANodeThatAnnouncesNoFormatIsNotServed) {
  const std::string request = Ask();
  serves_.transport.Arrive(kAsks, ReportWithoutFormat());
  serves_.transport.Arrive(kAsks, request);
  EXPECT_TRUE(under_way_.empty());
  serves_.messenger.SetClusterFormat(kv::kFormat.default_value);
  serves_.transport.Arrive(kAsks, ReportWithoutFormat());
  serves_.transport.Arrive(kAsks, request);
  EXPECT_TRUE(under_way_.empty());
  serves_.transport.Arrive(kAsks, ReportWithFormat(8));
  serves_.transport.Arrive(kAsks, request);
  EXPECT_EQ(under_way_.size(), 1u);
  EXPECT_FALSE(serves_.messenger.Peers().at(kAsks).reads_newest_format);
}

TEST_F(MessengerTest, ANodeThatCannotReadTheClustersFormatIsNotServed) {
  serves_.messenger.SetClusterFormat(9);
  const std::string request = Ask();
  serves_.transport.Arrive(kAsks, ReportWithFormat(8));
  serves_.transport.Arrive(kAsks, request);
  EXPECT_TRUE(under_way_.empty());
  serves_.transport.Arrive(kAsks, ReportWithFormat(10));
  serves_.transport.Arrive(kAsks, request);
  EXPECT_EQ(under_way_.size(), 1u);
  EXPECT_TRUE(serves_.messenger.Peers().at(kAsks).reads_newest_format);
}

}  // namespace
}  // namespace steno::store
