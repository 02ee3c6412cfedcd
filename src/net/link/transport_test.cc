#include "net/link/transport.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <memory>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/synchronization/mutex.h"
#include "absl/synchronization/notification.h"
#include "base/check.h"
#include "net/tls/issue.h"
#include "runtime/clock.h"
#include "runtime/event.h"

namespace steno::link {
namespace {

constexpr kv::Urgency kUrgent = kv::Urgency::kUrgent;
constexpr kv::Urgency kBulk = kv::Urgency::kBulk;

int NewSocket() {
  const int fd = socket(AF_INET, SOCK_STREAM, 0);
  CHECK_GE(fd, 0);
  return fd;
}

// What a node has from an authority of its own.
class Certificate {
 public:
  Certificate() {
    std::string name = (std::filesystem::temp_directory_path() / "steno-link.XXXXXX").string();
    CHECK(mkdtemp(name.data()) != nullptr);
    dir_ = name;
    const int64_t now_s = clock_.WallUs() / 1'000'000;
    const tls::Issued ca = tls::IssueAuthority(now_s).value();
    const tls::Issued node = tls::IssueForNode(ca, {"localhost"}, now_s).value();
    Write("ca.crt", ca.certificate);
    Write("node.crt", node.certificate);
    Write("node.key", node.key);
    credentials_ = tls::Credentials::Load(dir_, &clock_).value();
  }
  ~Certificate() { std::filesystem::remove_all(dir_); }
  tls::Credentials* get() const { return credentials_.get(); }

 private:
  void Write(const std::string& name, const std::string& contents) const {
    std::ofstream(dir_ + "/" + name) << contents;
    CHECK_EQ(chmod((dir_ + "/" + name).c_str(), 0600), 0);
  }

  const SystemClock clock_;
  std::string dir_;
  std::unique_ptr<tls::Credentials> credentials_;
};

// A node's transport, and its port.
struct Host {
  explicit Host(uint32_t node, const std::string& cluster = "c1", uint16_t port = 0,
                Versions versions = {4, 4}, tls::Credentials* credentials = nullptr) {
    transport.Encrypt(credentials);
    transport.ShareReads(&workers);
    transport.SetSelf({.versions = versions, .cluster_id = cluster, .from = kv::NodeId(node)});
    transport.SetHandler([this](kv::NodeId from, std::string frame) {
      absl::MutexLock lock(&mu);
      received.push_back(absl::StrCat(from.value(), ":", frame));
    });
    transport.SetLostHandler([this](kv::NodeId peer) {
      absl::MutexLock lock(&mu);
      lost.insert(peer);
    });
    EXPECT_TRUE(listener.Listen("127.0.0.1", port).ok());
    scope.Spawn(&executor, Accept());
  }
  ~Host() {
    listener.Close();
    while (scope.size() > 0) std::this_thread::yield();
    transport.Stop();
  }
  Task<void> Accept() {
    while (auto socket = co_await listener.Accept()) transport.Take(std::move(socket));
  }

  std::string address() const { return absl::StrCat("127.0.0.1:", listener.port()); }
  bool Send(uint32_t to, std::string frame, kv::Urgency urgency = kUrgent) {
    return transport.Send(kv::NodeId(to), urgency, std::move(frame));
  }
  size_t Count() {
    absl::MutexLock lock(&mu);
    return received.size();
  }
  bool WaitFor(size_t n, int64_t timeout_ms = 20'000) {
    absl::MutexLock lock(&mu);
    const auto enough = [this, n]()
                            ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu) { return received.size() >= n; };
    return mu.AwaitWithTimeout(absl::Condition(&enough), absl::Milliseconds(timeout_ms));
  }
  // The executor's thread writes the first frames while it is still opening the connection, and
  // takes along any that are sent meanwhile.
  // REQUIRES: a frame has arrived on the bulk stream, which opens last.
  void FinishConnecting() {
    absl::Notification idle;
    executor.Post([&idle] { idle.Notify(); });
    idle.WaitForNotification();
  }
  bool WaitForLoss(uint32_t node) {
    absl::MutexLock lock(&mu);
    const auto told = [this, node]() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu) {
      return lost.contains(kv::NodeId(node));
    };
    return mu.AwaitWithTimeout(absl::Condition(&told), absl::Seconds(10));
  }

  AsioExecutor executor{1};
  AsioExecutor workers{1};
  LinkTransport transport{&executor};
  tcp::Listener listener{&executor};
  TaskScope scope;
  absl::Mutex mu;
  std::vector<std::string> received;
  std::set<kv::NodeId> lost;
};

// A plain socket that says what it is told to.
class Stranger {
 public:
  explicit Stranger(int fd) : fd_(fd) {}
  static Stranger CallsAt(uint16_t port) {
    sockaddr_in to = {};
    to.sin_family = AF_INET;
    to.sin_port = htons(port);
    to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const int fd = NewSocket();
    EXPECT_EQ(connect(fd, reinterpret_cast<sockaddr*>(&to), sizeof to), 0);
    return Stranger(fd);
  }
  Stranger(Stranger&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  ~Stranger() {
    if (fd_ >= 0) close(fd_);
  }

  void Say(std::string_view bytes) { send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL); }
  // The body of the hello or the answer that comes; empty if the connection ends instead.
  std::string Hear() {
    std::string heard;
    std::string_view body;
    char byte;
    while (recv(fd_, &byte, 1, 0) == 1) {
      heard.push_back(byte);
      if (FindBody(heard, &body) == Found::kBody) return std::string(body);
    }
    return "";
  }
  bool WaitForBytes() const {
    char byte = 0;
    return recv(fd_, &byte, 1, MSG_PEEK) == 1;
  }
  // Waits for the other side to end the connection.
  bool IsCutOff() {
    char bytes[256];
    while (recv(fd_, bytes, sizeof bytes, 0) > 0) {
    }
    return true;
  }

 private:
  int fd_;
};

std::string FrameAt(uint64_t number, const std::string& frame) {
  const FrameHeader header = HeaderOf(frame, number);
  return std::string(header.bytes, sizeof header.bytes) + frame;
}

Hello HelloTo(uint32_t node) {
  return {.versions = {4, 4}, .cluster_id = "c1", .from = kv::NodeId(9), .to = kv::NodeId(node)};
}

// A listening socket at a port of its own.
class Port {
 public:
  Port() {
    address_.sin_family = AF_INET;
    address_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    fd_ = NewSocket();
    EXPECT_EQ(bind(fd_, reinterpret_cast<sockaddr*>(&address_), sizeof address_), 0);
    EXPECT_EQ(listen(fd_, 8), 0);
    socklen_t size = sizeof address_;
    getsockname(fd_, reinterpret_cast<sockaddr*>(&address_), &size);
  }
  ~Port() { close(fd_); }
  std::string address() const { return absl::StrCat("127.0.0.1:", ntohs(address_.sin_port)); }
  int Accept() const { return accept(fd_, nullptr, nullptr); }
  void Close() const { shutdown(fd_, SHUT_RDWR); }

 private:
  int fd_;
  sockaddr_in address_ = {};
};

// A port that leads to `port`, with so much delay each way.
class SlowWay {
 public:
  SlowWay(uint16_t port, int64_t delay_ms) : delay_ms_(delay_ms) {
    to_.sin_family = AF_INET;
    to_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    to_.sin_port = htons(port);
    accepts_ = std::thread([this] { Accept(); });
  }
  ~SlowWay() {
    ends_now_.Set();
    port_.Close();
    accepts_.join();
    for (const int end : ends_) shutdown(end, SHUT_RDWR);
    for (std::thread& pump : pumps_) pump.join();
    for (const int end : ends_) close(end);
  }
  std::string address() const { return port_.address(); }

 private:
  void Accept() {
    for (int from; (from = port_.Accept()) >= 0;) {
      const int to = NewSocket();
      EXPECT_EQ(connect(to, reinterpret_cast<sockaddr*>(&to_), sizeof to_), 0);
      ends_.insert(ends_.end(), {from, to});
      pumps_.emplace_back([this, from, to] { Pump(from, to); });
      pumps_.emplace_back([this, from, to] { Pump(to, from); });
    }
  }
  void Pump(int from, int to) {
    char bytes[4096];
    for (ssize_t n; (n = read(from, bytes, sizeof bytes)) > 0;) {  // NOLINT: no lock is held
      if (ends_now_.WaitMs(delay_ms_)) break;
      if (send(to, bytes, static_cast<size_t>(n), MSG_NOSIGNAL) != n) break;
    }
    shutdown(to, SHUT_RDWR);
  }

  const int64_t delay_ms_;
  Event ends_now_;
  sockaddr_in to_ = {};
  Port port_;
  std::vector<int> ends_;
  std::vector<std::thread> pumps_;
  std::thread accepts_;
};

void CheckOrderBothWays(tls::Credentials* credentials) {
  Host a(1, "c1", 0, {4, 4}, credentials);
  Host b(2, "c1", 0, {4, 4}, credentials);
  a.transport.SetAddress(kv::NodeId(2), b.address());
  b.transport.SetAddress(kv::NodeId(1), a.address());
  for (int i = 0; i < 1000; ++i) a.Send(2, absl::StrCat(i));
  const std::string big(5 << 20, 'x');
  b.Send(1, big, kBulk);
  ASSERT_TRUE(b.WaitFor(1000));
  for (int i = 0; i < 1000; ++i) EXPECT_EQ(b.received[i], absl::StrCat("1:", i));
  ASSERT_TRUE(a.WaitFor(1));
  EXPECT_EQ(a.received[0], "2:" + big);
}

TEST(Link, FramesArriveInOrderBothWays) {
  CheckOrderBothWays(nullptr);
  CheckOrderBothWays(Certificate().get());
}

void CheckManyThreads(tls::Credentials* credentials) {
  Host a(1, "c1", 0, {4, 4}, credentials);
  Host b(2, "c1", 0, {4, 4}, credentials);
  a.transport.SetAddress(kv::NodeId(2), b.address());
  constexpr size_t kThreads = 4;
  constexpr size_t kFrames = 500;
  std::vector<std::thread> threads;
  threads.reserve(kThreads);
  for (size_t t = 0; t < kThreads; ++t) {
    threads.emplace_back([&a, t] {
      for (size_t i = 0; i < kFrames; ++i) {
        EXPECT_TRUE(a.Send(2, std::string(i * 20, static_cast<char>('a' + t)), kBulk));
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  ASSERT_TRUE(b.WaitFor(kThreads * kFrames));
  std::vector<size_t> next(kThreads);
  for (const std::string& frame : b.received) {
    if (frame == "1:") continue;
    const size_t t = static_cast<size_t>(frame[2] - 'a');
    EXPECT_EQ(frame.size() - 2, 20 * ++next[t]);
  }
}

TEST(Link, WhatIsSentTogetherLeavesTogether) {
  Host a(1);
  Host b(2);
  a.transport.SetAddress(kv::NodeId(2), b.address());
  ASSERT_TRUE(a.Send(2, "connects", kBulk));
  ASSERT_TRUE(b.WaitFor(1));
  a.FinishConnecting();
  {
    const kv::SendTogether together;
    ASSERT_TRUE(a.Send(2, "1"));
    {
      const kv::SendTogether within;
      ASSERT_TRUE(a.Send(2, "2"));
    }
    EXPECT_FALSE(b.WaitFor(2, /*timeout_ms=*/50));
    // Others do not wait for it, and take along what does.
    std::thread([&a] { EXPECT_TRUE(a.Send(2, "3")); }).join();
    EXPECT_TRUE(b.WaitFor(4));
    ASSERT_TRUE(a.Send(2, "4"));
    ASSERT_TRUE(a.Send(2, std::string(100'000, 'x')));
    EXPECT_TRUE(b.WaitFor(6)) << "it is large";
    ASSERT_TRUE(a.Send(2, "6"));
  }
  EXPECT_TRUE(b.WaitFor(7));
  absl::MutexLock lock(&b.mu);
  EXPECT_EQ(b.received[1] + b.received[2] + b.received[3], "1:11:21:3");
  EXPECT_EQ(b.received[4] + b.received[6], "1:41:6");
}

TEST(Link, FramesOfManyThreadsArriveWhole) {
  CheckManyThreads(nullptr);
  CheckManyThreads(Certificate().get());
}

TEST(Link, WithCertificatesOnlyNodesOfTheSameAuthorityAreHeard) {
  const Certificate ours;
  const Certificate theirs;
  Host b(2, "c1", 0, {4, 4}, ours.get());
  Host plain(1);
  Host stranger(1, "c1", 0, {4, 4}, theirs.get());
  for (Host* host : {&plain, &stranger}) {
    host->transport.SetAddress(kv::NodeId(2), b.address());
    host->Send(2, "x");
    EXPECT_TRUE(host->WaitForLoss(2));
  }
  Host node(1, "c1", 0, {4, 4}, ours.get());
  node.transport.SetAddress(kv::NodeId(2), b.address());
  node.Send(2, "ours");
  ASSERT_TRUE(b.WaitFor(1));
  EXPECT_EQ(b.received, std::vector<std::string>{"1:ours"});
}

TEST(Link, SilentConnectionsAreFew) {
  Host a(1);
  Host b(2);
  std::vector<Stranger> silent;
  for (size_t i = 0; i <= kSilentMax; ++i) {
    silent.push_back(Stranger::CallsAt(b.listener.port()));
  }
  EXPECT_TRUE(silent[0].IsCutOff());
  a.transport.SetAddress(kv::NodeId(2), b.address());
  a.Send(2, "x");
  EXPECT_TRUE(b.WaitFor(1));
}

TEST(Link, ReachesAPeerThatIsFarAway) {
  Host a(1);
  Host b(2);
  SlowWay way(b.listener.port(), /*delay_ms=*/100);
  a.transport.SetAddress(kv::NodeId(2), way.address());
  EXPECT_TRUE(a.Send(2, "x"));
  EXPECT_TRUE(b.WaitFor(1));
}

TEST(Link, ReconnectsToAPeerThatRestarts) {
  Host a(1);
  uint16_t port;
  {
    Host b(2);
    port = b.listener.port();
    a.transport.SetAddress(kv::NodeId(2), b.address());
    a.Send(2, "before");
    ASSERT_TRUE(b.WaitFor(1));
  }
  EXPECT_TRUE(a.WaitForLoss(2));
  Host again(2, "c1", port);
  // What is sent into a broken connection is lost, so send until one arrives.
  for (int i = 0; i < 2000 && again.Count() == 0; ++i) {
    a.Send(2, "after");
    again.WaitFor(1, /*timeout_ms=*/10);
  }
  ASSERT_GT(again.Count(), 0u);
  const absl::MutexLock lock(&again.mu);
  EXPECT_EQ(again.received[0], "1:after");
}

TEST(Link, APeerThatSpeaksIsCalledWithoutAPause) {
  Host a(1);
  auto foreign = std::make_unique<Host>(2, "c2");
  const uint16_t port = foreign->listener.port();
  a.transport.SetAddress(kv::NodeId(2), foreign->address());
  a.Send(2, "x");
  ASSERT_TRUE(a.WaitForLoss(2));
  EXPECT_FALSE(a.Send(2, "it was refused, and waits"));
  foreign.reset();
  Host b(2, "c1", port);
  b.transport.SetAddress(kv::NodeId(1), a.address());
  b.Send(1, "I am here now");
  ASSERT_TRUE(a.WaitFor(1));
  EXPECT_TRUE(a.Send(2, "y"));
  EXPECT_TRUE(b.WaitFor(1));
}

TEST(Link, TellsThatNobodyAnswersAtAnAddress) {
  Host a(1);
  EXPECT_FALSE(a.Send(2, "to a node that nobody has heard of"));
  a.transport.SetAddress(kv::NodeId(2), "127.0.0.1:1");
  a.Send(2, "x");  // returns false if the attempt fails before the frame is queued
  EXPECT_TRUE(a.WaitForLoss(2));
}

TEST(Link, AnotherClusterNodeOrReleaseIsRefused) {
  Host a(1);
  Host foreign(2, "c2");
  Host three(3);
  Host later(5, "c1", 0, Versions{5, 6});
  a.transport.SetAddress(kv::NodeId(2), foreign.address());
  a.transport.SetAddress(kv::NodeId(4), three.address());  // it is node 3 that answers there
  a.transport.SetAddress(kv::NodeId(5), later.address());
  for (const uint32_t node : {2u, 4u, 5u}) {
    a.Send(node, "x");
    ASSERT_TRUE(a.WaitForLoss(node));
    EXPECT_FALSE(a.Send(node, "x"));  // nor are they asked again and again
  }
  a.transport.SetAddress(kv::NodeId(3), three.address());
  a.Send(3, "right");
  ASSERT_TRUE(three.WaitFor(1));
  EXPECT_EQ(three.received, std::vector<std::string>{"1:right"});
  EXPECT_EQ(foreign.Count() + later.Count(), 0u);
}

TEST(Link, GarbageEndsItsOwnConnectionOnly) {
  Host a(1);
  Host b(2);
  a.transport.SetAddress(kv::NodeId(2), b.address());
  a.Send(2, "before");
  ASSERT_TRUE(b.WaitFor(1));
  const uint16_t port = b.listener.port();
  Stranger patient = Stranger::CallsAt(port);
  patient.Say(Encode(HelloTo(2)).substr(0, 10));  // and then nothing
  Stranger babbler = Stranger::CallsAt(port);
  babbler.Say("SELECT 1;");
  EXPECT_TRUE(babbler.IsCutOff());
  Stranger liar = Stranger::CallsAt(port);
  liar.Say(Encode(HelloTo(2)));
  Answer answer;
  ASSERT_TRUE(Decode(liar.Hear(), &answer));
  EXPECT_EQ(answer, (Answer{.verdict = Answer::kTaken, .version = 4}));
  liar.Say(FrameAt(0, "good") + FrameAt(0, "repeated") + FrameAt(1, "behind it"));
  EXPECT_TRUE(liar.IsCutOff());
  ASSERT_TRUE(b.WaitFor(2));
  a.Send(2, "after");
  ASSERT_TRUE(b.WaitFor(3));
  EXPECT_EQ(b.received, (std::vector<std::string>{"1:before", "9:good", "1:after"}));
}

TEST(Link, ANodeThatConnectsAgainTakesItsPlace) {
  Host b(2);
  Stranger first = Stranger::CallsAt(b.listener.port());
  first.Say(Encode(HelloTo(2)));
  first.Hear();
  Stranger second = Stranger::CallsAt(b.listener.port());
  second.Say(Encode(HelloTo(2)));
  second.Hear();
  EXPECT_TRUE(first.IsCutOff());
  second.Say(FrameAt(0, "x"));
  EXPECT_TRUE(b.WaitFor(1));
}

TEST(Link, ANewConnectionDoesNotOvertakeAFrameThatAWorkerDelivers) {
  if (!Poller::CanShare()) GTEST_SKIP() << "the kernel is too old";
  absl::Notification busy;
  absl::Notification delivering;
  absl::Notification released;
  Host host(2);
  host.transport.SetHandler([&](kv::NodeId, std::string frame) {
    if (frame == "old") {
      delivering.Notify();
      released.WaitForNotification();
    }
    absl::MutexLock lock(&host.mu);
    host.received.push_back(std::move(frame));
  });
  Stranger first = Stranger::CallsAt(host.listener.port());
  first.Say(Encode(HelloTo(2)));
  first.Hear();
  host.executor.Post([&] {
    busy.Notify();
    delivering.WaitForNotification();
  });
  busy.WaitForNotification();
  first.Say(FrameAt(0, "old"));
  Stranger second = Stranger::CallsAt(host.listener.port());
  second.Say(Encode(HelloTo(2)));
  second.Hear();
  second.Say(FrameAt(0, "new"));
  EXPECT_FALSE(host.WaitFor(1, /*timeout_ms=*/100));
  released.Notify();
  ASSERT_TRUE(host.WaitFor(2));
  EXPECT_EQ(host.received, (std::vector<std::string>{"old", "new"}));
}

// A peer that reads next to nothing costs a bounded amount of memory, and nobody else anything.
TEST(Link, APeerThatDoesNotReadHarmsNobody) {
  Host a(1);
  Host b(2);
  const Port port;
  a.transport.SetAddress(kv::NodeId(2), b.address());
  a.transport.SetAddress(kv::NodeId(9), port.address());
  EXPECT_TRUE(a.Send(9, "first", kBulk));
  std::vector<Stranger> ends;
  for (int i = 0; i < 2; ++i) {
    Stranger& end = ends.emplace_back(port.Accept());
    EXPECT_NE(end.Hear(), "");
    end.Say(Encode(Answer{.verdict = Answer::kTaken, .version = 4}));
  }
  ASSERT_TRUE(ends[1].WaitForBytes());
  a.FinishConnecting();
  const std::string frame(1 << 20, 'x');
  int taken = 0;
  while (taken < 100 && a.Send(9, frame)) ++taken;
  EXPECT_GT(taken, 16);
  EXPECT_LT(taken, 64);
  // Neither its other stream nor another node waits for that.
  EXPECT_TRUE(a.Send(9, "x", kBulk));
  EXPECT_TRUE(a.Send(2, "x"));
  EXPECT_TRUE(b.WaitFor(1));
}

TEST(Link, DeliversWhileTheWorkersOrItsOwnThreadAreBusy) {
  if (!Poller::CanShare()) GTEST_SKIP() << "the kernel is too old";
  for (const bool blocks_workers : {true, false}) {
    absl::Notification busy;
    absl::Notification released;
    Host sender(1);
    Host receiver(2);
    sender.transport.SetAddress(kv::NodeId(2), receiver.address());
    sender.Send(2, "first");
    ASSERT_TRUE(receiver.WaitFor(1));
    (blocks_workers ? receiver.workers : receiver.executor).Post([&] {
      busy.Notify();
      released.WaitForNotification();
    });
    busy.WaitForNotification();
    for (size_t count = 2; count <= 5; ++count) {
      sender.Send(2, "next");
      EXPECT_TRUE(receiver.WaitFor(count)) << blocks_workers;
    }
    released.Notify();
  }
}

}  // namespace
}  // namespace steno::link
