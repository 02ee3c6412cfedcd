// Router: brings a request to the leaseholders of all ranges that it concerns, wherever these are,
// and brings back one answer.
//
//   Send ─► one range has all keys ──────────► cached leaseholder, else the next ─► NodeSender ─┐
//    │ ▲                               ▲       replica; again, after a jittered pause           │
//    │ │                               └────── NotLeaseholder (follow the hint), Unavailable, ──┤
//    │ └── WrongRange: learn, look again       no answer                                        │
//    └───► several do: a part for each, sent in the same way, and joined (split_batch.h) ◄──────┘
//
// Parts are sent at the same time, but for those that ask for locks: these go range after range, by
// key, so that two requests for the same locks do not each hold what the other one waits for.
//
// An intent that is in the way for long belongs to a transaction whose gateway may have ended. The
// router settles it (recovery.cc), and sends the request again. A StageSpansRequest returns to its
// sender instead, which must keep the spans in its other ranges alive. One request at a time
// settles a transaction, and its failure counts for all that wait for it.
//
// It goes on for kRequestTimeoutMs of looking; waiting for an answer that comes does not count, for
// a request may wait for locks. Then it refuses with Unavailable and says what it met last.
//
// "No answer" (a lost connection, a silent peer) leaves open whether the request was executed, and
// whether it still will be. What may be sent again then:
//
//   reads, refreshes, rollbacks, heartbeats   change nothing that a repetition would not
//   locking reads, bulk writes, clear span    a repetition finds its own effect and does it again
//   commit                                    the range knows the transaction id and answers as
//                                             the first time
//   what a staged commit consists of          says what it finds; a refusal proves nothing, and the
//                                             coordinator asks the record (ranged_commit.h)
//   bulk write that must find keys absent     a repetition may meet its own rows: DuplicateKey then
//                                             means nothing
//
// So everything is sent again, but an answer is believed only where it is the same whether or not
// the lost one took effect. Of a commit that is its reply, and RefreshFailed, SnapshotTooOld or
// NoPlace: what was read has changed, or cannot be looked at any more, or the timestamp is taken,
// for good, so no copy that is still on its way can commit either, and had one committed, its
// record would have answered. TxnAborted after a lost answer is not: the record may have expired.
// These, and running out of time, become Ambiguous. The same goes where the range itself says
// Ambiguous: the request is sent again until its fate is known.
//
// Thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/container/inlined_vector.h"
#include "absl/synchronization/mutex.h"
#include "base/rng.h"
#include "kv/api/limits.h"
#include "kv/api/local_reads.h"
#include "kv/api/messages.h"
#include "kv/txn/range_cache.h"
#include "kv/txn/read_time.h"
#include "runtime/clock.h"
#include "runtime/task.h"

namespace steno::txn {

// The way to one node, this one or another. Thread-safe.
class NodeSender {
 public:
  virtual ~NodeSender() = default;
  // nullopt: no answer; the request may have been executed, or may be later. Ends in bounded time
  // once the node is silent.
  virtual Task<std::optional<kv::BatchResponse>> SendTo(kv::NodeId node,
                                                        kv::BatchRequest request) = 0;
  // The same, with no answer after so long, if it can be.
  virtual Task<std::optional<kv::BatchResponse>> SendBriefly(kv::NodeId node,
                                                             kv::BatchRequest request,
                                                             int64_t /*patience_ns*/) {
    return SendTo(node, std::move(request));
  }
  // Whether all nodes serve node batches (kv/api/node_batch.h).
  virtual bool SendsNodeBatches() const { return false; }
};

struct RouterOptions {
  NodeSender* nodes = nullptr;
  RangeCache* ranges = nullptr;
  const Clock* clock = nullptr;
  int64_t timeout_ms = kRequestTimeoutMs;
  int64_t pause_min_us = 1'000;
  int64_t pause_max_us = 50'000;
  // The cluster's own word on which range holds a key, where no range that was asked knows. May be
  // empty.
  std::function<Task<std::optional<kv::RangeInfo>>(kv::Key key)> look_up = nullptr;
  // Starts the same look-up in the background and puts its result into `ranges`. Called if none of
  // the cached replicas serves a range: all of them may have been replaced. May be empty.
  std::function<void(kv::Key key)> refresh = nullptr;
  // Picks the replica that historical reads try before the leaseholder. May be empty.
  std::function<kv::NodeId(const std::vector<kv::NodeId>& replicas)> nearest = nullptr;
  // Whether the batch's range should have a replica in each region. May be empty.
  std::function<bool(const kv::BatchRequest& batch)> has_local_reads = nullptr;
  // Whether another node answers, and is as near as one of the same region. May be empty: none is.
  std::function<bool(kv::NodeId node)> is_near = nullptr;
  // This node, whose replicas may hold read leases. `local` may be null.
  kv::NodeId self = {};
  kv::LocalReads* local = nullptr;
};

struct RoutedResponse {
  kv::BatchResponse response;
  // What the clocks of the ranges showed that replied.
  absl::InlinedVector<std::pair<kv::RangeId, kv::Timestamp>, 1> clocks;
  // Whose refusal it is.
  kv::RangeId refused_by;
  // With WrongRange: an earlier attempt may have been executed, before the range was split.
  bool maybe_executed = false;

  bool ok() const { return response.ok(); }
  const kv::Refusal& refusal() const { return response.refusal(); }
};

class Router {
 public:
  // All pointers outlive the router. It must be destroyed the way a TaskScope is: while none of its
  // tasks runs and none is queued on a live executor.
  Router(RouterOptions options, Rng rng);

  // Always answers, within kRequestTimeoutMs of work or of looking for leaseholders; waiting for
  // other transactions' locks is not bounded (statements are, by their own timeout). `time` gives
  // the uncertainty limit in each range; null: it is that of the batch. WrongRange: it cannot be
  // cut, and no range holds all of its keys. The arguments outlive the task.
  Task<RoutedResponse> Send(const kv::BatchRequest& batch, const ReadTime* time = nullptr);
  // The same for a batch of which an earlier copy may have been executed, or may still be.
  Task<RoutedResponse> Resend(const kv::BatchRequest& batch) {
    return Route(batch, nullptr, /*maybe_executed=*/true);
  }

  // Brings the transaction to its end whose intent that is (recovery.cc). False: it is there still.
  Task<bool> Settle(kv::IntentInWay intent);
  // Makes versions of the transaction's intents, or takes them away. REQUIRES: its record is final.
  // False if some may be left.
  Task<bool> Resolve(const kv::TxnId& txn, kv::Timestamp at, std::vector<kv::Span> spans,
                     bool commit);
  // The reply to a request of its own, which belongs to that transaction and time. Nothing where it
  // was refused, or no answer came.
  Task<std::optional<kv::Reply>> Ask(const kv::TxnId& txn, kv::Timestamp at, kv::Request request);

  // Returns the other node to which `part` may go in a node batch, if any, and sets its range.
  kv::NodeId NodeBatchTarget(kv::BatchRequest* part) const;

  // See kv::Txn::IsNear.
  bool IsNear(kv::KeyView key) const;

  // One attempt, as NodeSender makes it.
  Task<std::optional<kv::BatchResponse>> AskOnce(kv::NodeId node, kv::BatchRequest request) {
    return options_.nodes->SendTo(node, std::move(request));
  }
  Task<std::optional<kv::BatchResponse>> AskOnce(kv::NodeId node, kv::BatchRequest request,
                                                 int64_t patience_ns) {
    return options_.nodes->SendBriefly(node, std::move(request), patience_ns);
  }

  // What the transaction does now, by the word of its gateway; nothing: that does not answer.
  // `committed_at`: see kv::IntentMet.
  Task<std::optional<kv::WantsReply>> AskGateway(kv::TxnId txn, kv::Timestamp committed_at = {}) {
    return AskGateway(txn, committed_at, kv::WantsRequest());
  }
  Task<std::optional<kv::WantsReply>> AskGateway(kv::TxnId txn, kv::Timestamp committed_at,
                                                 kv::WantsRequest request);

  // Destroys the unfinished tasks, under the conditions of the destructor. They may hold
  // transactions of RouterOptions::look_up, whose Db is destroyed before the router.
  void AbandonTasks() { tasks_ = std::make_unique<TaskScope>(); }

  RangeCache& ranges() { return *options_.ranges; }

 private:
  class Attempts;
  // The result of one attempt to settle a transaction; empty while it runs. Guarded by `mu_`.
  using Settlement = std::optional<bool>;
  // The transaction that is in one request's way.
  struct Blocker {
    kv::TxnId txn = {};
    int64_t since_ns = 0;  // no attempt to settle it has succeeded since
    std::shared_ptr<const Settlement> awaited = nullptr;
  };

  // `maybe_executed`: the batch is part of one whose answer was lost before its range split.
  Task<RoutedResponse> Route(const kv::BatchRequest& batch, const ReadTime* time,
                             bool maybe_executed);
  Task<RoutedResponse> SendTo(kv::RangeId range, const kv::BatchRequest& batch,
                              const ReadTime* time, bool* maybe_executed);
  // Returns a replica that may serve the batch without being the leaseholder, if there is one.
  kv::NodeId FollowerFor(const RangeEntry& entry, const kv::BatchRequest& batch,
                         const ReadTime* time) const;
  Task<std::optional<RoutedResponse>> TryFollower(kv::NodeId node, kv::RangeId range,
                                                  kv::BatchRequest batch);
  Task<RoutedResponse> SendParts(const kv::BatchRequest& batch, std::vector<BatchPart> parts,
                                 const ReadTime* time, bool maybe_executed);
  Task<void> SendPart(const kv::BatchRequest* part, const ReadTime* time, bool maybe_executed,
                      RoutedResponse* response, Promise<bool> done);
  Task<bool> LookUp(const kv::BatchRequest& batch, const std::vector<kv::RangeInfo>& known);
  void Refresh(kv::RangeId range, const kv::BatchRequest& batch);
  // A distant replica answers too, so no failure would tell of a nearer one that has been added.
  void LookForNearerReplicas(kv::RangeId range, const kv::BatchRequest& batch);
  int64_t PauseNs(int64_t pause_us);

  // recovery.cc
  // If another request is settling the transaction, pauses and returns true. The next call with the
  // same `blocker` returns false if that attempt has failed.
  Task<bool> SettleOrWait(kv::IntentInWay intent, Blocker* blocker);
  Task<std::optional<kv::RecordReply>> SettleRecord(const kv::IntentInWay& intent);
  // Returns false if intents may be left. REQUIRES: the record is final.
  Task<bool> ResolveAll(kv::IntentInWay intent, kv::RecordReply record);
  Task<void> ResolveAllBehind(kv::IntentInWay intent, kv::RecordReply record);

  const RouterOptions options_;
  std::unique_ptr<TaskScope> tasks_ = std::make_unique<TaskScope>();
  absl::Mutex mu_;
  Rng rng_ ABSL_GUARDED_BY(mu_);
  // When each range was last refreshed, if that was recently.
  std::map<kv::RangeId, int64_t> refreshed_ns_ ABSL_GUARDED_BY(mu_);
  // The same for LookForNearerReplicas.
  std::map<kv::RangeId, int64_t> looked_ns_ ABSL_GUARDED_BY(mu_);
  // Being settled; whoever meets another intent of them waits.
  absl::flat_hash_map<kv::TxnId, std::shared_ptr<Settlement>> settling_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::txn
