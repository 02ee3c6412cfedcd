#include "net/link/peer.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/log.h"
#include "net/link/black_hole.h"
#include "net/link/envelope.h"
#include "net/link/transport.h"
#include "net/tcp/deadline.h"

namespace steno::link {
namespace {

constexpr int64_t kNsPerMs = 1'000'000;
constexpr int64_t kReconnectMsMin = 10;

}  // namespace

// One attempt, and what comes of it: two sockets that live and end together. Its members are the
// executor's thread's, but for the queues.
struct Peer::Connection {
  Connection(const Options& options, std::string to, int64_t now_ns)
      : address(std::move(to)), since_ns(now_ns) {
    queues[0] = std::make_shared<SendQueue>(options.executor, options.scope, kUrgentQueueBytesMax);
    queues[1] =
        std::make_shared<SendQueue>(options.executor, options.scope, options.bulk_bytes_max);
  }

  void End() {
    ended = true;
    if (connector != nullptr) connector->Cancel();
    for (const auto& socket : sockets) {
      if (socket != nullptr) socket->Shutdown();
    }
  }

  int UnansweredRetries() const {
    return std::max(sockets[0]->UnansweredRetries(), sockets[1]->UnansweredRetries());
  }

  const std::string address;
  std::array<std::shared_ptr<SendQueue>, 2> queues;  // by urgency
  std::array<std::shared_ptr<tcp::Socket>, 2> sockets;
  tcp::Connector* connector = nullptr;  // while it connects
  BlackHoleDetector black_hole;
  bool ended = false;

  // The peer's lock's.
  int64_t since_ns;
  bool open = false;
};

Peer::Peer(Options options, std::string address)
    : options_(std::move(options)), address_(std::move(address)) {}

bool Peer::Send(kv::Urgency urgency, std::string frame) {
  std::shared_ptr<SendQueue> queue;
  {
    absl::MutexLock lock(&mu_);
    if (connection_ == nullptr || !connection_->open) {
      // What nobody can take is dropped, not saved up: it would be stale by then.
      const int64_t now_ns = clock_.MonotonicNs();
      if (stopped_) return false;
      if (connection_ == nullptr && now_ns < connect_after_ns_) return false;
      if (connection_ == nullptr) ConnectLocked(now_ns);
      if (now_ns - connection_->since_ns > kConnectPatienceMs * kNsPerMs) return false;
    }
    queue = connection_->queues[static_cast<size_t>(urgency)];
  }
  return queue->Send(std::move(frame));
}

void Peer::ConnectLocked(int64_t now_ns) {
  pause_ms_ = std::min(kReconnectMsMax, std::max(kReconnectMsMin, pause_ms_ * 2));
  connection_ = std::make_shared<Connection>(options_, address_, now_ns);
  options_.scope->Spawn(options_.executor, Run(shared_from_this(), connection_));
}

void Peer::DropLocked() {
  if (connection_ == nullptr) return;
  for (const auto& queue : connection_->queues) queue->Close();
  options_.executor->Post(
      [connection = std::exchange(connection_, nullptr)] { connection->End(); });
}

void Peer::OnSign() {
  absl::MutexLock lock(&mu_);
  connect_after_ns_ = 0;
}

void Peer::Stop() {
  absl::MutexLock lock(&mu_);
  stopped_ = true;
  DropLocked();
}

void Peer::SetAddress(const std::string& address) {
  absl::MutexLock lock(&mu_);
  if (address == address_) return;
  address_ = address;
  connect_after_ns_ = 0;
  DropLocked();
}

// A connection's whole life.
Task<void> Peer::Run(std::shared_ptr<Peer> self, std::shared_ptr<Connection> connection) {
  const std::shared_ptr<Peer> peer = std::move(self);
  const std::shared_ptr<Connection> life = std::move(connection);
  absl::Status status = co_await Open(peer.get(), life.get(), kv::Urgency::kUrgent);
  if (status.ok()) status = co_await Open(peer.get(), life.get(), kv::Urgency::kBulk);
  if (status.ok()) {
    peer->OnOpen(life.get());
    if (!std::exchange(peer->small_packets_, false)) peer->WatchPath(life);
    peer->options_.scope->Spawn(peer->options_.executor, WaitForEnd(life, kv::Urgency::kBulk));
    co_await WaitForEnd(life, kv::Urgency::kUrgent);
    status = absl::UnavailableError("the peer closed it");
  }
  life->End();
  for (const auto& queue : life->queues) queue->Close();
  peer->OnEnd(life, status);
  peer->options_.on_lost(peer->options_.hello.to);
}

Task<absl::Status> Peer::Open(const Peer* self, Connection* connection, kv::Urgency urgency) {
  const Options& options = self->options_;
  if (connection->ended) co_return absl::CancelledError("given up");
  tcp::Connector connector(options.executor);
  if (self->small_packets_) connector.UseSmallPackets();
  connection->connector = &connector;
  absl::StatusOr<std::unique_ptr<tcp::Socket>> connected =
      co_await connector.Connect(connection->address, kConnectMsMax);
  connection->connector = nullptr;
  if (!connected.ok()) co_return connected.status();
  const std::shared_ptr<tcp::Socket> socket(*std::move(connected));
  connection->sockets[static_cast<size_t>(urgency)] = socket;
  socket->LimitSilence(kSilenceMsMax);

  Hello hello = options.hello;
  hello.urgency = urgency;
  const tcp::Deadline deadline(options.executor, socket, kHelloMsMax);
  const absl::Status unanswered =
      absl::UnknownError("no answer to the handshake: the peer hangs, is stopping, or is no node");
  std::shared_ptr<tls::Stream> stream;
  if (options.credentials != nullptr) {
    auto agreed = co_await AskForEncryption(options.credentials, socket.get());
    if (absl::IsUnauthenticated(agreed.status())) {
      co_return absl::FailedPreconditionError(
          absl::StrCat("no encryption agreed: ", std::string(agreed.status().message())));
    }
    if (!agreed.ok()) co_return agreed.status();
    if (*agreed == nullptr) co_return unanswered;
    stream = *std::move(agreed);
  }
  Answer answer;
  const std::string greeting = Encode(hello);
  // Who does not understand it may hang up before all of it is there.
  if (stream == nullptr) {
    co_await socket->Write(greeting);
  } else {
    co_await stream->Write(greeting);
  }
  const std::optional<std::string> body = co_await ReadBody(socket.get(), stream.get());
  if (!body.has_value() || !Decode(*body, &answer)) co_return unanswered;
  if (answer.verdict == Answer::kNotYet) co_return absl::UnavailableError(answer.why);
  if (answer.verdict != Answer::kTaken) co_return absl::FailedPreconditionError(answer.why);
  connection->queues[static_cast<size_t>(urgency)]->Open(socket, std::move(stream));
  co_return absl::OkStatus();
}

// Nobody speaks on this way back: what can be read is the end.
Task<void> Peer::WaitForEnd(std::shared_ptr<Connection> connection, kv::Urgency urgency) {
  const std::shared_ptr<Connection> life = std::move(connection);
  const std::shared_ptr<tcp::Socket> socket = life->sockets[static_cast<size_t>(urgency)];
  char byte;
  co_await socket->Read(&byte, 1);
  life->End();
}

void Peer::WatchPath(const std::shared_ptr<Connection>& connection) {
  auto poll = [this, watched = std::weak_ptr(connection)] {
    // Run keeps the peer alive until the connection has ended.
    const std::shared_ptr<Connection> life = watched.lock();
    if (life != nullptr && !life->ended) PollPath(life);
  };
  options_.executor->PostAfter(BlackHoleDetector::kPollMs * kNsPerMs, std::move(poll));
}

void Peer::PollPath(const std::shared_ptr<Connection>& connection) {
  switch (connection->black_hole.Poll(connection->UnansweredRetries())) {
    case BlackHoleDetector::Action::kNone:
      return WatchPath(connection);
    case BlackHoleDetector::Action::kProbe:
      return options_.scope->Spawn(options_.executor, ProbePath(shared_from_this(), connection));
    case BlackHoleDetector::Action::kUseSmallPackets:
      LOG_WARN("link: large packets seem to be lost, using small ones. Check the MTU peer=n{}",
               options_.hello.to.value());
      small_packets_ = true;
      return connection->End();
  }
}

Task<void> Peer::ProbePath(std::shared_ptr<Peer> self, std::shared_ptr<Connection> connection) {
  const std::shared_ptr<Peer> peer = std::move(self);
  const std::shared_ptr<Connection> life = std::move(connection);
  if (life->ended) co_return;
  tcp::Connector connector(peer->options_.executor);
  life->connector = &connector;
  // Too short for a second SYN, so that a path that loses packets of all sizes tends to fail.
  const auto probe =
      co_await connector.Connect(life->sockets[0]->peer(), BlackHoleDetector::kPollMs);
  life->connector = nullptr;
  if (probe.ok()) life->black_hole.OnProbeAnswered(life->UnansweredRetries());
  peer->WatchPath(life);
}

void Peer::OnOpen(const Connection* connection) {
  absl::MutexLock lock(&mu_);
  if (connection != connection_.get()) return;
  connection_->open = true;
  connection_->since_ns = clock_.MonotonicNs();
  if (logged_.has_value()) LOG_INFO("link: connected peer=n{}", options_.hello.to.value());
  logged_.reset();
}

void Peer::OnEnd(const std::shared_ptr<Connection>& connection, const absl::Status& status) {
  absl::MutexLock lock(&mu_);
  if (connection != connection_) return;
  LogEndLocked(*connection, status);
  const int64_t now_ns = clock_.MonotonicNs();
  const bool stood =
      connection->open && now_ns - connection->since_ns >= kReconnectMsMax * kNsPerMs;
  if (stood) pause_ms_ = 0;
  const bool refused = absl::IsFailedPrecondition(status);
  connect_after_ns_ = now_ns + (refused ? kRefusedMs : pause_ms_) * kNsPerMs;
  connection_ = nullptr;
}

void Peer::LogEndLocked(const Connection& connection, const absl::Status& status) {
  if (!connection.open && logged_ == status.code()) return;
  logged_ = status.code();
  LOG_INFO("link: {} peer=n{} error={}", connection.open ? "connection lost" : "no connection",
           options_.hello.to.value(), std::string(status.message()));
}

}  // namespace steno::link
