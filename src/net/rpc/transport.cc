// The sending half: one ClientWriteReactor a connection, one connection a peer.
#include <grpcpp/create_channel.h>

#include <algorithm>
#include <map>
#include <utility>

#include "absl/synchronization/mutex.h"
#include "base/log.h"
#include "net/rpc/security.h"
#include "net/rpc/transport_rep.h"

namespace steno::rpc {

namespace {

constexpr int64_t kNsPerMs = 1'000'000;
constexpr int64_t kReconnectMsMin = 10;

// gRPC frees the queue that its callback threads poll together with the last server or channel that
// has used it. A stream drops its channel on one of these threads, which would go on polling freed
// memory. An instance of this class is one more user of the queue.
class CallbackQueueUser {
 public:
  // A channel without credentials fails every call, and connects to nothing.
  CallbackQueueUser() : stub_(v1::Admin::NewStub(grpc::CreateChannel("", nullptr))) {
    stub_->async()->Status(&context_, &request_, &response_, [](const grpc::Status&) {});
  }

 private:
  const std::unique_ptr<v1::Admin::Stub> stub_;
  grpc::ClientContext context_;
  v1::StatusRequest request_;
  v1::StatusResponse response_;
};

std::shared_ptr<grpc::Channel> NewChannel(const std::string& address,
                                          const Certificates& certificates) {
  [[maybe_unused]] static const auto* const never_destroyed = new CallbackQueueUser;
  grpc::ChannelArguments arguments;
  arguments.SetMaxReceiveMessageSize(-1);
  arguments.SetMaxSendMessageSize(-1);
  // How long one attempt may take, not a pause: a channel makes one, and Peer pauses.
  arguments.SetInt(GRPC_ARG_MIN_RECONNECT_BACKOFF_MS, kConnectMsMax);
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS, 5000);
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, 3000);
  // A connection of its own for each peer, made anew with each stream.
  arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
  return grpc::CreateCustomChannel(address, CredentialsForCalls(certificates), arguments);
}

}  // namespace

// A stream to one peer. Owns itself while the stream lives: gRPC calls it until OnDone.
class PeerStream : public grpc::ClientWriteReactor<v1::Frames> {
 public:
  PeerStream(std::shared_ptr<Peer> peer, std::shared_ptr<grpc::Channel> channel, v1::Hello hello)
      : peer_(std::move(peer)), channel_(std::move(channel)), stub_(v1::Link::NewStub(channel_)) {
    *message_.mutable_hello() = std::move(hello);
    stub_->async()->Exchange(&context_, &end_, this);
    // Keeps the stream from finishing between two writes, which come from outside of reactions.
    AddHold();
    StartWrite(&message_);
    StartCall();
  }

  void Cancel() { context_.TryCancel(); }
  // REQUIRES: no write is under way, and the hold is not released.
  void Write(v1::Frames message) {
    message_ = std::move(message);
    StartWrite(&message_);
  }
  // Lets the stream finish, whoever finds out first that it ended. Under the peer's lock.
  void ReleaseHold() {
    if (std::exchange(held_, false)) RemoveHold();
  }
  bool held() const { return held_; }

  void OnWriteDone(bool ok) override { peer_->OnWriteDone(this, ok); }
  // The other side sends metadata only with the end of the stream.
  void OnReadInitialMetadataDone(bool) override { peer_->OnStreamEnds(this); }
  void OnDone(const grpc::Status& status) override {
    peer_->OnStreamDone(this, status);
    delete this;
  }

 private:
  const std::shared_ptr<Peer> peer_;
  const std::shared_ptr<grpc::Channel> channel_;
  const std::unique_ptr<v1::Link::Stub> stub_;
  grpc::ClientContext context_;
  v1::Frames message_;
  v1::ExchangeEnd end_;
  bool held_ = true;
};

bool Peer::Send(std::string frame) {
  absl::MutexLock lock(&mu_);
  if (stopped_ || queued_bytes_ + static_cast<int64_t>(frame.size()) > kPeerQueueBytesMax) {
    return false;
  }
  if (state_ == State::kNone || state_ == State::kConnecting) {
    // What nobody can take is dropped, not saved up: it would be stale by then.
    const int64_t now_ns = clock_.MonotonicNs();
    if (state_ == State::kNone && now_ns < connect_after_ns_) return false;
    if (state_ == State::kNone) ConnectLocked(now_ns);
    if (now_ns - state_since_ns_ > kConnectPatienceMs * kNsPerMs) return false;
  }
  if (!stream_->held()) return false;
  queued_bytes_ += static_cast<int64_t>(frame.size());
  queue_.push_back(std::move(frame));
  if (!writing_) WriteLocked();
  return true;
}

void Peer::ConnectLocked(int64_t now_ns) {
  pause_ms_ = std::min(kReconnectMsMax, std::max(kReconnectMsMin, pause_ms_ * 2));
  v1::Hello hello;
  hello.set_cluster_id(self_.cluster_id);
  hello.set_node_id(self_.node.value());
  hello.set_to_node_id(node_.value());
  writing_ = true;  // the hello
  state_ = State::kConnecting;
  state_since_ns_ = now_ns;
  stream_ =
      new PeerStream(shared_from_this(), NewChannel(address_, certificates_), std::move(hello));
}

void Peer::WriteLocked() {
  v1::Frames message;
  int64_t bytes = 0;
  while (!queue_.empty() && bytes < kMessageBytesTarget) {
    bytes += static_cast<int64_t>(queue_.front().size());
    message.add_frames(std::move(queue_.front()));
    queue_.pop_front();
  }
  queued_bytes_ -= bytes;
  writing_ = true;
  stream_->Write(std::move(message));
}

void Peer::OnWriteDone(PeerStream* stream, bool ok) {
  absl::MutexLock lock(&mu_);
  if (!ok) stream->ReleaseHold();
  if (stream != stream_) return;
  writing_ = false;
  if (state_ != State::kProven && ok) {
    const int64_t now_ns = clock_.MonotonicNs();
    if (state_ == State::kConnecting) {
      state_ = State::kOpen;
      state_since_ns_ = now_ns;
    } else if (now_ns - state_since_ns_ >= kReconnectMsMax * kNsPerMs) {
      // Who refuses the hello has done so by then.
      state_ = State::kProven;
      pause_ms_ = 0;
      if (logged_.has_value()) LOG_INFO("rpc: connected peer=n{}", node_.value());
      logged_.reset();
    }
  }
  if (stream->held() && !queue_.empty()) WriteLocked();
}

void Peer::OnStreamEnds(PeerStream* stream) {
  absl::MutexLock lock(&mu_);
  stream->ReleaseHold();
}

void Peer::OnStreamDone(PeerStream* stream, const grpc::Status& status) {
  {
    absl::MutexLock lock(&mu_);
    if (stopped_) return;
    // Else it was given up for another address.
    if (stream == stream_) {
      LogEndLocked(status);
      const bool refused = status.error_code() == grpc::StatusCode::FAILED_PRECONDITION;
      connect_after_ns_ = clock_.MonotonicNs() + (refused ? kRefusedMs : pause_ms_) * kNsPerMs;
      DropLocked();
    }
  }
  if (const auto transport = transport_.lock()) transport->TellLost(node_);
}

void Peer::LogEndLocked(const grpc::Status& status) {
  if (state_ != State::kProven && logged_ == status.error_code()) return;
  logged_ = status.error_code();
  LOG_INFO("rpc: {} peer=n{} error={}",
           state_ == State::kProven ? "connection lost" : "no connection", node_.value(),
           status.error_message());
}

void Peer::DropLocked() {
  stream_ = nullptr;
  state_ = State::kNone;
  queue_.clear();
  queued_bytes_ = 0;
  writing_ = false;
}

void Peer::CancelLocked() {
  if (stream_ == nullptr) return;
  stream_->Cancel();
  stream_->ReleaseHold();
  DropLocked();
}

void Peer::Stop() {
  absl::MutexLock lock(&mu_);
  stopped_ = true;
  CancelLocked();
}

void Peer::SetAddress(const std::string& address) {
  absl::MutexLock lock(&mu_);
  if (address == address_) return;
  address_ = address;
  connect_after_ns_ = 0;
  CancelLocked();
}

GrpcTransport::GrpcTransport(Certificates certificates)
    : rep_(std::make_shared<Rep>(std::move(certificates))) {}
GrpcTransport::~GrpcTransport() {
  Stop();
}

void GrpcTransport::SetIdentity(Identity self) {
  absl::MutexLock lock(&rep_->mu);
  rep_->self = std::move(self);
}

void GrpcTransport::SetAddress(kv::NodeId node, const std::string& address) {
  absl::MutexLock lock(&rep_->mu);
  if (rep_->stopped || node == rep_->self.node) return;
  std::shared_ptr<Peer>& peer = rep_->peers[node];
  if (peer == nullptr) {
    peer = std::make_shared<Peer>(node, rep_, rep_->self, rep_->certificates, address);
  } else {
    peer->SetAddress(address);
  }
}

void GrpcTransport::SetHandler(Handler handler) {
  absl::MutexLock lock(&rep_->mu);
  rep_->handler = std::make_shared<const Handler>(std::move(handler));
}

void GrpcTransport::SetLostHandler(LostHandler handler) {
  absl::MutexLock lock(&rep_->lost_mu);
  rep_->lost_handler = std::move(handler);
}

bool GrpcTransport::Send(kv::NodeId to, kv::Urgency, std::string frame) {
  std::shared_ptr<Peer> peer;
  {
    absl::MutexLock lock(&rep_->mu);
    const auto it = rep_->peers.find(to);
    if (it == rep_->peers.end()) return false;
    peer = it->second;
  }
  return peer->Send(std::move(frame));
}

void GrpcTransport::Stop() {
  std::map<kv::NodeId, std::shared_ptr<Peer>> peers;
  {
    absl::MutexLock lock(&rep_->mu);
    rep_->stopped = true;
    rep_->handler = nullptr;
    peers.swap(rep_->peers);
  }
  for (auto& [node, peer] : peers) peer->Stop();
  SetLostHandler(nullptr);
}

}  // namespace steno::rpc
