// Streams of watches over a cluster in memory: what many of them cost, counted, so that no machine
// is too slow for it; and what clients get that are slow.
#include <malloc.h>

#include <atomic>
#include <cstdlib>
#include <deque>
#include <map>
#include <new>

#include "coord/coord_test_util.h"
#include "net/etcd/services.h"

#if __has_feature(thread_sanitizer)
// This sanitizer's operator new cannot be replaced.
#include <sanitizer/allocator_interface.h>

namespace {
int64_t UsedBytes() {
  return static_cast<int64_t>(__sanitizer_get_current_allocated_bytes());
}
}  // namespace
#else
namespace {
std::atomic<int64_t> used_bytes = 0;
int64_t UsedBytes() {
  return used_bytes;
}
}  // namespace

// All memory of this program is counted.
void* operator new(size_t size) {
  void* const made = std::malloc(size);
  if (made == nullptr) std::abort();
  used_bytes += static_cast<int64_t>(malloc_usable_size(made));
  return made;
}
void operator delete(void* made) noexcept {
  if (made != nullptr) used_bytes -= static_cast<int64_t>(malloc_usable_size(made));
  std::free(made);
}
void operator delete(void* made, size_t) noexcept {
  operator delete(made);
}
#endif

namespace steno::etcd {
namespace {

// A client that has said all it wants, but stays, and takes what it is sent while it is awake.
class Client final : public h2::Call {
 public:
  Task<std::optional<std::string>> Read() override {
    if (commands_.empty() && !half_closes) co_await left_.GetFuture();
    if (commands_.empty()) co_return std::nullopt;
    std::optional<std::string> command = std::move(commands_.front());
    commands_.pop_front();
    co_return command;
  }
  bool Send(std::string message) override {
    pb::WatchNews news;
    EXPECT_TRUE(news.ParseFromString(message));
    ++messages;
    for (const pb::KeyEvent& event : news.events()) {
      EXPECT_GE(news.header().revision(), event.now().modified());
      seen[news.id()].push_back(event.now().modified());
    }
    return true;
  }
  Task<bool> Drained() override {
    if (asleep.has_value()) co_await asleep->GetFuture();
    co_return true;
  }
  void Finish(const absl::Status&, std::optional<std::string>) override {}
  bool gone() const override { return left_.is_set(); }
  void WakeWhenGone(Promise<bool>) override {}

  void Watch(const std::string& key) {
    pb::WatchCommand command;
    command.mutable_begin()->set_key(key);
    commands_.push_back(command.SerializeAsString());
  }
  std::string First() {
    std::string first = std::move(commands_.front());
    commands_.pop_front();
    return first;
  }
  void Leave() { left_.Set(true); }

  std::optional<Promise<bool>> asleep;
  bool half_closes = false;
  int messages = 0;
  std::map<int64_t, std::vector<int64_t>> seen;  // revisions, by watch

 private:
  std::deque<std::string> commands_;
  const Promise<bool> left_;
};

class WatchTest : public coord::CoordTest {
 protected:
  WatchTest()
      : host_({.coordination = [this] { return &all_; },
               .identity = [] { return Identity{"cluster", kv::NodeId(1)}; }},
              &executor_) {
    cluster_.observe = [this](kv::NodeId, const kv::BatchRequest&) { ++requests_; };
  }
  ~WatchTest() override { executor_.Drop(); }

  void Begin(const std::shared_ptr<Client>& client) {
    BeginWatching(&host_, client, client->First());
  }

  Host host_;
  int requests_ = 0;
};

TEST_F(WatchTest, TenThousandCostLittle) {
  constexpr int kStreams = 100;
  constexpr int kWatches = 100;
  Wait(all_.keys.Run(Puts({{"0", "x"}})));
  const int64_t before = UsedBytes();
  std::vector<std::shared_ptr<Client>> clients;
  for (int stream = 0; stream < kStreams; ++stream) {
    clients.push_back(std::make_shared<Client>());
    for (int i = 0; i < kWatches; ++i) {
      clients.back()->Watch("key/" + std::to_string(kWatches * stream + i));
    }
    Begin(clients.back());
  }
  time_.Run(3000);
  for (const auto& client : clients) ASSERT_EQ(client->messages, kWatches);
  EXPECT_LE(UsedBytes() - before, int64_t{2048} * kStreams * kWatches);

  // 100 changes within a second, each of which concerns one.
  requests_ = 0;
  for (int i = 0; i < 100; ++i) {
    Wait(other_.keys.Run(Puts({{"key/" + std::to_string(97 * i), "x"}})));
    time_.Run(10);
  }
  int told = 0;
  for (const auto& client : clients) told += client->messages - kWatches;
  EXPECT_EQ(told, 100);
  // The change itself takes two or three, and reading it for all who watch as many.
  EXPECT_LE(requests_, 800);
  for (const auto& client : clients) client->Leave();
}

TEST_F(WatchTest, OutlastsTheEndOfTheRequests) {
  const auto client = std::make_shared<Client>();
  client->half_closes = true;
  client->Watch("a");
  Begin(client);
  time_.Run(1000);
  const int64_t revision = Wait(all_.keys.Run(Puts({{"a", "x"}})))->revision;
  time_.Run(1000);
  EXPECT_EQ(client->seen[0], std::vector<int64_t>(1, revision));
  client->Leave();
}

// What it is told meanwhile is not kept for ever, and not lost either.
TEST_F(WatchTest, WhoSleepsMissesNothing) {
  const auto client = std::make_shared<Client>();
  client->Watch("a");
  Begin(client);
  time_.Run(100);
  client->asleep.emplace();
  constexpr int kChanges = 50;
  const std::string value(1 << 20, 'x');
  const int64_t before = UsedBytes();
  std::vector<int64_t> revisions;
  for (int i = 0; i < kChanges; ++i) {
    revisions.push_back(Wait(other_.keys.Run(Puts({{"a", value}})))->revision);
    time_.Run(10);
  }
  // The cluster in memory has each value twice.
  EXPECT_LE(UsedBytes() - before, (2 * kChanges + 30) * int64_t{1 << 20});
  client->asleep->Set(true);
  time_.Run(3000);
  client->asleep.reset();
  time_.Run(6000);
  EXPECT_EQ(client->seen[0], revisions);
  client->Leave();
}

}  // namespace
}  // namespace steno::etcd
