#include "kv/range/declare.h"

#include <algorithm>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "kv/api/keys.h"
#include "kv/api/request_info.h"

namespace steno::range {
namespace {

using concurrency::Access;
using concurrency::LatchSpec;
using concurrency::LockSpec;
using concurrency::RequestSpec;
using concurrency::SpanView;

struct Declarer {
  const kv::BatchRequest& batch;
  RequestSpec& spec;
  kv::Timestamp reads_until;

  void Read(SpanView span, kv::Timestamp ts) {
    spec.latches.push_back(LatchSpec{span, Access::kRead, ts});
  }
  void Write(SpanView span, kv::Timestamp ts) {
    spec.latches.push_back(LatchSpec{span, Access::kWrite, ts});
  }

  void operator()(const kv::GetRequest& get) {
    const bool locking = get.lock != kv::LockStrength::kNone;
    Read(SpanView::Point(get.key), locking ? kv::Timestamp::Max() : reads_until);
    if (locking) spec.locks.push_back(LockSpec{get.key, get.lock, get.wait});
  }
  void operator()(const kv::ScanRequest& scan) { Read(SpanView::Of(scan.span), reads_until); }
  void operator()(const kv::ExportRequest& exported) {
    Read(SpanView::Of(exported.span), batch.txn.read_ts);
  }
  void Held(const kv::HeldKeys& held) {
    for (const kv::Guard& key : held.keys) Read(SpanView::Point(key.key), kv::Timestamp::Max());
  }
  void Rows(const std::vector<kv::ColumnRead>& reads) {
    for (const kv::ColumnRead& read : reads) Read(SpanView::Point(read.key), kv::Timestamp::Max());
  }
  void operator()(const kv::RefreshRequest& refresh) {
    for (const kv::Span& span : refresh.spans) Read(SpanView::Of(span), kv::Timestamp::Max());
    Rows(refresh.column_reads);
    Held(refresh.held);
  }
  void operator()(const kv::CommitRequest& commit) {
    spec.commit = true;
    for (const kv::Write& write : commit.writes) {
      Write(SpanView::Point(write.key), kv::Timestamp());
    }
    for (const kv::Span& span : commit.reads) Read(SpanView::Of(span), kv::Timestamp::Max());
    for (const kv::Key& key : commit.present) Read(SpanView::Point(key), kv::Timestamp::Max());
    Rows(commit.column_reads);
    Held(commit.held);
  }
  void operator()(const kv::BulkWriteRequest& bulk) {
    if (bulk.staged && !bulk.writes.empty()) {
      // Nobody else has anything to do between its keys.
      const auto [first, last] = std::ranges::minmax_element(bulk.writes, {}, &kv::Write::key);
      if (first != last) Write({first->key, last->key}, batch.txn.read_ts);
      return Write(SpanView::Point(last->key), batch.txn.read_ts);
    }
    if (!bulk.rows.empty()) {
      const kv::KeyView last = bulk.rows.last();
      if (bulk.rows.first() != last) Write({bulk.rows.first(), last}, batch.txn.read_ts);
      return Write(SpanView::Point(last), batch.txn.read_ts);
    }
    // Nobody can reach its keys, nor those between them of the same index.
    struct Bounds {
      kv::KeyView first;
      kv::KeyView last;
    };
    absl::InlinedVector<std::pair<kv::KeyView, Bounds>, 4> indexes;
    for (const kv::Write& write : bulk.writes) {
      const kv::KeyView prefix = kv::keys::IndexPrefixOf(write.key);
      auto it = std::ranges::find(indexes, prefix, &std::pair<kv::KeyView, Bounds>::first);
      if (it == indexes.end()) it = indexes.insert(it, {prefix, {write.key, write.key}});
      it->second.first = std::min<kv::KeyView>(it->second.first, write.key);
      it->second.last = std::max<kv::KeyView>(it->second.last, write.key);
    }
    for (const auto& [prefix, bounds] : indexes) {
      if (bounds.first != bounds.last) Write({bounds.first, bounds.last}, batch.txn.read_ts);
      Write(SpanView::Point(bounds.last), batch.txn.read_ts);
    }
  }
  void operator()(const kv::ClearSpanRequest& clear) {
    Write(SpanView::Of(clear.span), kv::Timestamp());
  }
  // Nobody is served from the evaluation of a split until it is applied.
  void operator()(const kv::SplitRequest&) {
    static const auto& everything = *new kv::Span{"", "\xff\xff"};
    Write(SpanView::Of(everything), kv::Timestamp());
  }
  void operator()(const kv::DescribeRequest&) {}
  void operator()(const kv::RollbackRequest&) {}
  void operator()(const kv::HeartbeatRequest&) {}
  // What ends a transaction, or has begun to, is refused for nobody's silence. Intents stand at the
  // timestamp in the header, so reads below it go on. The record's latch is that of its key.
  void operator()(const kv::StageRequest& stage) {
    spec.commit = true;
    for (const kv::Write& write : stage.writes) {
      Write(SpanView::Point(write.key), batch.txn.read_ts);
    }
    // A record that comes alone must still wait for an abort that is in flight.
    if (stage.writes.empty()) Write(SpanView::Point(stage.owner.anchor), batch.txn.read_ts);
  }
  void Settle(const kv::RecordRequest& record, kv::Timestamp at) {
    if (record.action == kv::RecordAction::kAsk) {
      return Read(SpanView::Point(record.owner.anchor), kv::Timestamp::Max());
    }
    Write(SpanView::Point(record.owner.anchor), at);
    for (const kv::Span& span : record.resolve) Write(SpanView::Of(span), at);
  }
  void Settle(const kv::ResolveRequest& resolve, kv::Timestamp at) {
    for (const kv::Span& span : resolve.spans) Write(SpanView::Of(span), at);
  }
  void operator()(const kv::RecordRequest& record) {
    spec.commit = true;
    Settle(record, batch.txn.read_ts);
  }
  void operator()(const kv::ProbeRequest& probe) {
    spec.commit = true;
    for (const kv::Span& span : probe.spans) Read(SpanView::Of(span), kv::Timestamp::Max());
  }
  void operator()(const kv::ResolveRequest& resolve) {
    spec.commit = true;
    Settle(resolve, batch.txn.read_ts);
  }
  void operator()(const kv::SettleRequest& settle) {
    spec.commit = true;
    for (const kv::Settlement& part : settle.parts) {
      std::visit([&](const auto& request) { Settle(request, part.at); }, part.request);
    }
  }
  void operator()(const kv::HoldRequest& hold) {
    for (const kv::Guard& guard : hold.guards) {
      Read(SpanView::Point(guard.key), kv::Timestamp::Max());
    }
  }
  void operator()(const kv::StageSpansRequest& stage) {
    spec.commit = true;
    for (const kv::Span& span : stage.spans) Write(SpanView::Of(span), batch.txn.read_ts);
  }
  void operator()(const kv::WaitsRequest&) {}
  void operator()(const kv::WantsRequest&) {}
  void operator()(const kv::CommittedRequest&) {}
  void operator()(const kv::UnlockRequest&) {}
  void operator()(const kv::ReserveRequest&) {}
};

}  // namespace

RequestSpec Declare(const kv::BatchRequest& batch, kv::Timestamp answered_early) {
  RequestSpec spec;
  spec.txn = batch.txn.id;
  spec.label = batch.txn.label;
  Declarer declarer{
      batch, spec,
      std::max(batch.txn.read_ts, std::min(batch.txn.uncertainty_limit, answered_early))};
  // A write in flight has passed the reservations already.
  if (batch.queueing.reserves()) declarer.reads_until = kv::Timestamp::Max();
  for (const kv::Guard& guard : batch.guards) {
    declarer.Read(SpanView::Point(guard.key), kv::Timestamp::Max());
  }
  for (const kv::Request& request : batch.requests) std::visit(declarer, request);
  return spec;
}

const char* Malformed(const kv::BatchRequest& batch) {
  if (batch.requests.empty()) return "a batch without requests";
  if (!batch.txn.id.valid()) return "a batch without a transaction";
  if (batch.requests.size() == 1) {
    const bool refresh = std::holds_alternative<kv::RefreshRequest>(batch.requests[0]);
    return refresh && !batch.guards.empty() ? "a refresh with guards" : nullptr;
  }
  for (const kv::Request& request : batch.requests) {
    if (kv::InfoOf(request).alone) return "a batch with a request that must be alone";
  }
  return nullptr;
}

}  // namespace steno::range
