// What the sending and the receiving half of the transport share. Internal to this directory.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "net/rpc/rpc.h"
#include "runtime/clock.h"
#include "steno/rpc/v1/rpc.grpc.pb.h"

namespace steno::rpc {

class PeerStream;

// What waits for one peer, and the stream that it goes out on. Thread-safe. Lock order: Rep::mu
// before Peer::mu_; gRPC calls back without any of them.
//
//   none ─Send─► connecting ─hello is out─► open ─has stood for a while─► proven
//    ▲                │                      │                              │
//    └── a pause ◄────┴───── the stream ended (refused, unreachable, lost) ─┘
class Peer : public std::enable_shared_from_this<Peer> {
 public:
  Peer(kv::NodeId node, std::weak_ptr<GrpcTransport::Rep> transport, Identity self,
       Certificates certificates, std::string address)
      : node_(node),
        transport_(std::move(transport)),
        self_(std::move(self)),
        certificates_(std::move(certificates)),
        address_(std::move(address)) {}

  bool Send(std::string frame);
  void SetAddress(const std::string& address);
  void Stop();

  void OnWriteDone(PeerStream* stream, bool ok);
  // Nothing can be written any more. OnStreamDone follows.
  void OnStreamEnds(PeerStream* stream);
  void OnStreamDone(PeerStream* stream, const grpc::Status& status);

 private:
  enum class State { kNone, kConnecting, kOpen, kProven };

  void ConnectLocked(int64_t now_ns) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void WriteLocked() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void LogEndLocked(const grpc::Status& status) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Forgets the stream, and what waits for it.
  void DropLocked() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void CancelLocked() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const kv::NodeId node_;
  const std::weak_ptr<GrpcTransport::Rep> transport_;
  const Identity self_;
  const Certificates certificates_;
  const SystemClock clock_;
  absl::Mutex mu_;
  std::string address_ ABSL_GUARDED_BY(mu_);
  std::deque<std::string> queue_ ABSL_GUARDED_BY(mu_);
  int64_t queued_bytes_ ABSL_GUARDED_BY(mu_) = 0;
  PeerStream* stream_ ABSL_GUARDED_BY(mu_) = nullptr;
  State state_ ABSL_GUARDED_BY(mu_) = State::kNone;
  int64_t state_since_ns_ ABSL_GUARDED_BY(mu_) = 0;
  bool writing_ ABSL_GUARDED_BY(mu_) = false;
  bool stopped_ ABSL_GUARDED_BY(mu_) = false;
  int64_t pause_ms_ ABSL_GUARDED_BY(mu_) = 0;
  int64_t connect_after_ns_ ABSL_GUARDED_BY(mu_) = 0;
  // Why there has been no connection since the last one, as logged.
  std::optional<grpc::StatusCode> logged_ ABSL_GUARDED_BY(mu_);
};

struct GrpcTransport::Rep {
  explicit Rep(Certificates own) : certificates(std::move(own)) {}

  const Certificates certificates;
  absl::Mutex mu;
  Identity self ABSL_GUARDED_BY(mu);
  std::shared_ptr<const Handler> handler ABSL_GUARDED_BY(mu);
  std::map<kv::NodeId, std::shared_ptr<Peer>> peers ABSL_GUARDED_BY(mu);
  bool stopped ABSL_GUARDED_BY(mu) = false;

  void TellLost(kv::NodeId peer) {
    absl::ReaderMutexLock lock(&lost_mu);
    if (lost_handler) lost_handler(peer);
  }
  // Held while it runs, so that it does not outlast Stop.
  absl::Mutex lost_mu;
  LostHandler lost_handler ABSL_GUARDED_BY(lost_mu);
};

}  // namespace steno::rpc
