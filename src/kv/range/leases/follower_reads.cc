#include "kv/range/leases/follower_reads.h"

#include <utility>
#include <variant>

#include "kv/api/request_info.h"
#include "kv/range/declare.h"
#include "kv/range/key_bounds.h"
#include "kv/range/leases/check_read.h"
#include "kv/range/leases/read_leases.h"

namespace steno::range {

bool FollowerReads::CanServe(const kv::BatchRequest& request) const {
  const kv::TxnMeta& txn = request.txn;
  if (!parts_.state.initialized() || Malformed(request) != nullptr) return false;
  if (const auto* refresh = std::get_if<kv::RefreshRequest>(request.requests.data())) {
    // No version is above `from`, so the refresh has nothing to look for.
    const ReadLeases& leases = parts_.lease.read_leases();
    if (!refresh->held.keys.empty() || !request.guards.empty()) return false;
    if (!leases.Covers(refresh->from) || !leases.Covers(request)) return false;
    if (refresh->from < parts_.state.gc_threshold()) return false;
  } else if (!kv::IsPlainRead(request)) {
    return false;
  } else if (!parts_.lease.read_leases().Covers(request)) {
    // While another thread writes a command, the engine is ahead of the tables in memory.
    const uint64_t applied = parts_.raft.applied();
    if (parts_.state.applied().index != applied || parts_.host().IsInstallingSnapshot())
      return false;
    if (!txn.is_historical() || !request.guards.empty()) return false;
    if (txn.read_ts > parts_.host().ClosedTimeAt(applied)) return false;
  }
  if (!KeyBounds(request).Within(parts_.state.descriptor().span)) return false;
  const IntentTable& intents = parts_.state.intents();
  const int64_t now_ns = parts_.NowNs();
  return intents.empty() || !intents.WhyWait(request, txn.read_ts, now_ns, now_ns);
}

void FollowerReads::Execute(kv::BatchRequest request, PendingRequest::Done done) {
  Continue(reads_.insert(reads_.end(), Read{std::move(request), std::move(done)}));
}

void FollowerReads::Continue(Position read) {
  VersionMemory no_memory(0);
  RowCache no_cache(&no_memory);
  concurrency::TimestampCache unused_marks(2);
  const EvalContext context{
      .reader = parts_.options.engine,
      .state = &parts_.state,
      .cache = parts_.lease.read_leases().Covers(read->request) ? &parts_.state.cache() : &no_cache,
      .sizes = parts_.options.sizes,
      .txn = &read->request.txn,
      .timestamps = &unused_marks,
      .now = parts_.clock().Latest(),
      .deadline =
          mvcc::Deadline(&parts_.clock().clock(), parts_.NowNs() + SliceNsOf(read->request.txn))};
  if (!read->reads.Continue(parts_, read->request, {}, context)) {
    return read->reads.ContinueLater(parts_, read->request, [this, read] {
      if (CanServe(read->request)) return Continue(read);
      Finish(read, kv::Refusal(kv::NotLeaseholder{LeaderNode(parts_)}));
    });
  }
  parts_.host().OnFollowerRead();
  if (auto& refusal = read->reads.refusal()) return Finish(read, *std::move(refusal));
  Finish(read, read->reads.TakeReplies());
}

void FollowerReads::Finish(Position read, decltype(kv::BatchResponse::result) result) {
  PendingRequest::Done done = std::move(read->done);
  const kv::Timestamp read_ts = read->request.txn.read_ts;
  reads_.erase(read);
  done({.result = std::move(result),
        .read_ts = read_ts,
        .observed_now = parts_.lease.read_leases().ClockFor(read_ts)});
}

void FollowerReads::Close() {
  while (!reads_.empty()) Finish(reads_.begin(), kv::Refusal(kv::NotLeaseholder{}));
}

}  // namespace steno::range
