#include "kv/api/request_info.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <variant>

namespace steno::kv {
namespace {

constexpr RequestInfo kInfos[] = {
    // name, alone, writes, settles, repetition
    {"get", false, false, false, Repetition::kSame},
    {"scan", false, false, false, Repetition::kSame},
    {"refresh", true, false, false, Repetition::kSame},
    {"commit", true, true, false, Repetition::kCommit},
    {"rollback", true, false, true, Repetition::kSame},
    {"heartbeat", false, false, false, Repetition::kSame},
    {"bulk write", true, true, false, Repetition::kSame},  // but see InfoOf
    {"clear span", true, true, false, Repetition::kSame},
    {"split", true, true, false, Repetition::kSame},
    {"describe", true, false, false, Repetition::kSame},
    {"stage", true, true, false, Repetition::kSame},
    {"record", true, true, true, Repetition::kSame},
    {"probe", true, false, true, Repetition::kSame},
    {"resolve", true, true, true, Repetition::kSame},
    {"waits", true, false, true, Repetition::kSame},
    {"wants", true, false, true, Repetition::kSame},
    {"export", true, false, false, Repetition::kSame},
    {"hold", true, false, false, Repetition::kSame},
    {"stage spans", true, true, false, Repetition::kSame},
    {"settle", true, true, true, Repetition::kSame},
    {"committed", true, false, true, Repetition::kSame},
    {"unlock", true, false, true, Repetition::kSame},
    {"reserve", true, false, false, Repetition::kSame},
};
static_assert(std::size(kInfos) == std::variant_size_v<Request>);

constexpr RequestInfo kBulkWriteOfAbsent = {"bulk write", true, true, false, Repetition::kAbsent};

struct Visitor {
  VisitSpan visit;

  void Keys(const std::vector<Write>& writes) const {
    for (const Write& write : writes) visit(write.key, {});
  }
  void Spans(const std::vector<Span>& spans) const {
    for (const Span& span : spans) visit(span.start, span.end);
  }
  void operator()(const GetRequest& r) const { visit(r.key, {}); }
  void operator()(const ScanRequest& r) const { visit(r.span.start, r.span.end); }
  void Held(const HeldKeys& held) const {
    for (const Guard& key : held.keys) visit(key.key, {});
  }
  void Rows(const std::vector<ColumnRead>& reads) const {
    for (const ColumnRead& read : reads) visit(read.key, {});
  }
  void operator()(const RefreshRequest& r) const {
    Spans(r.spans);
    Rows(r.column_reads);
    Held(r.held);
  }
  void operator()(const CommitRequest& r) const {
    Keys(r.writes);
    Spans(r.reads);
    Rows(r.column_reads);
    for (const Key& key : r.present) visit(key, {});
    Held(r.held);
  }
  void operator()(const RollbackRequest& r) const { Spans(r.locks); }
  void operator()(const HeartbeatRequest& r) const { Spans(r.locks); }
  // Nobody has anything to do between its rows.
  void operator()(const BulkWriteRequest& r) const {
    Keys(r.writes);
    if (r.rows.empty()) return;
    visit(r.rows.first(), {});
    visit(r.rows.last(), {});
  }
  void operator()(const ClearSpanRequest& r) const { visit(r.span.start, r.span.end); }
  void operator()(const SplitRequest& r) const { visit(r.key, {}); }
  void operator()(const DescribeRequest& r) const { visit(r.key, {}); }
  void operator()(const StageRequest& r) const {
    Keys(r.writes);
    if (r.writes.empty()) visit(r.owner.anchor, {});
  }
  void operator()(const RecordRequest& r) const { visit(r.owner.anchor, {}); }
  void operator()(const ProbeRequest& r) const { Spans(r.spans); }
  void operator()(const ResolveRequest& r) const { Spans(r.spans); }
  void operator()(const WaitsRequest& r) const { visit(r.key, {}); }
  void operator()(const WantsRequest&) const {}
  void operator()(const ExportRequest& r) const { visit(r.span.start, r.span.end); }
  void operator()(const HoldRequest& r) const {
    for (const Guard& guard : r.guards) visit(guard.key, {});
  }
  void operator()(const StageSpansRequest& r) const { Spans(r.spans); }
  void operator()(const SettleRequest& r) const {
    for (const Settlement& part : r.parts) std::visit(*this, part.request);
  }
  void operator()(const CommittedRequest& r) const { Spans(r.spans); }
  void operator()(const ReserveRequest& r) const {
    for (const Span& span : r.spans) visit(span.start, {});
  }
  void operator()(const UnlockRequest& r) const {
    for (const KeyModes& one : r.keys) visit(one.key, {});
  }
};

}  // namespace

const RequestInfo& InfoOf(const Request& request) {
  const auto* bulk = std::get_if<BulkWriteRequest>(&request);
  return bulk != nullptr && bulk->must_be_absent ? kBulkWriteOfAbsent : kInfos[request.index()];
}

bool IsPlainRead(const BatchRequest& batch) {
  return std::ranges::all_of(batch.requests, [](const Request& request) {
    const auto* get = std::get_if<GetRequest>(&request);
    return get == nullptr ? std::holds_alternative<ScanRequest>(request)
                          : get->lock == LockStrength::kNone;
  });
}

bool IsForwardedUpdate(const BatchRequest& batch) {
  return !batch.program.empty() && batch.requests.size() == 2 &&
         std::holds_alternative<GetRequest>(batch.requests[0]) &&
         std::holds_alternative<CommitRequest>(batch.requests[1]);
}

void VisitSpans(const Request& request, VisitSpan visit) {
  std::visit(Visitor{visit}, request);
}

void VisitSpans(const BatchRequest& batch, VisitSpan visit) {
  for (const Guard& guard : batch.guards) visit(guard.key, {});
  for (const Request& request : batch.requests) VisitSpans(request, visit);
}

}  // namespace steno::kv
