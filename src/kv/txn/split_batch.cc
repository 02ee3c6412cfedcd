#include "kv/txn/split_batch.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>
#include <variant>

#include "base/check.h"
#include "kv/api/request_info.h"

namespace steno::txn {
namespace {

using kv::Key;
using kv::KeyView;
using kv::Span;

class Cutter {
 public:
  Cutter(const kv::BatchRequest& batch, const RangeMap& ranges) : batch_(batch), ranges_(ranges) {}

  std::vector<BatchPart> Cut() {
    for (const kv::Guard& guard : batch_.guards) PartOf(guard.key).batch.guards.push_back(guard);
    for (; request_ < batch_.requests.size(); ++request_) {
      std::visit(*this, batch_.requests[request_]);
    }
    std::vector<BatchPart> parts;
    for (auto& [start, part] : parts_) {
      if (part.batch.requests.empty()) {
        part.batch.requests.emplace_back(kv::GetRequest{.key = part.batch.guards[0].key});
      }
      if (batch_.value_bytes_max > 0) {
        const int64_t share = batch_.value_bytes_max / std::ssize(batch_.requests) + 1;
        part.batch.value_bytes_max = share * std::ssize(part.batch.requests);
      }
      parts.push_back(std::move(part));
    }
    return parts;
  }

  void operator()(const kv::GetRequest& r) {
    BatchPart& part = PartOf(r.key);
    Add(&part, r);
    part.waits |= r.lock != kv::LockStrength::kNone && r.wait == kv::WaitPolicy::kBlock;
  }
  void operator()(const kv::ScanRequest& r) {
    if (r.span.point()) return Add(&PartOf(r.span.start), r);
    kv::ScanRequest scan = r;
    std::optional<Key> border;
    const RangeMap::Piece piece =
        r.reverse ? ranges_.FindBefore(r.span.end) : ranges_.Find(r.span.start);
    if (r.reverse && piece.start > r.span.start) {
      border = scan.span.start = Key(piece.start);
    } else if (!r.reverse && !piece.end.empty() && piece.end < r.span.end) {
      border = scan.span.end = Key(piece.end);
    }
    BatchPart& part = PartOf(scan.span.start);
    Add(&part, std::move(scan));
    // Two that reserve the same ranges in one order cannot wait for each other.
    part.waits |=
        batch_.queueing.reserves() && batch_.queueing.reserve == kv::ReserveMode::kExclusive;
    part.places.back().border = std::move(border);
  }
  void operator()(const kv::ExportRequest& r) {
    kv::ExportRequest page = r;
    std::optional<Key> border;
    const RangeMap::Piece piece = ranges_.Find(r.span.start);
    if (!piece.end.empty() && piece.end < r.span.end) border = page.span.end = Key(piece.end);
    BatchPart& part = PartOf(r.span.start);
    Add(&part, std::move(page));
    part.places.back().border = std::move(border);
  }
  void operator()(const kv::RefreshRequest& r) {
    for (const Span& span : r.spans) {
      CutSpan(span, [&](BatchPart* part, Span piece) {
        Own<kv::RefreshRequest>(part, {.spans = {}, .from = r.from}).spans.push_back(piece);
      });
    }
    for (const kv::ColumnRead& read : r.column_reads) {
      Own<kv::RefreshRequest>(&PartOf(read.key), {.spans = {}, .from = r.from})
          .column_reads.push_back(read);
    }
    for (const kv::Guard& key : r.held.keys) {
      auto& own = Own<kv::RefreshRequest>(&PartOf(key.key), {.spans = {}, .from = r.from});
      own.held.keys.push_back(key);
      own.held.since = r.held.since;
    }
  }
  void operator()(const kv::CommitRequest&) { CHECK(false) << "a commit is not cut"; }
  void operator()(const kv::RollbackRequest& r) { CutLocks(r); }
  void operator()(const kv::HeartbeatRequest& r) { CutLocks(r); }
  void operator()(const kv::BulkWriteRequest& r) {
    for (const kv::Write& write : r.writes) {
      Own<kv::BulkWriteRequest>(
          &PartOf(write.key),
          {.writes = {}, .must_be_absent = r.must_be_absent, .staged = r.staged})
          .writes.push_back(write);
    }
    kv::SortedRows::Reader rows(r.rows);
    KeyView key;
    std::string_view value;
    while (rows.Next(&key, &value)) {
      Own<kv::BulkWriteRequest>(&PartOf(key), {.writes = {}, .must_be_absent = r.must_be_absent})
          .rows.Add(key, value);
    }
  }
  void operator()(const kv::ClearSpanRequest& r) {
    CutSpan(r.span, [&](BatchPart* part, Span piece) {
      Own<kv::ClearSpanRequest>(part, {}).span = std::move(piece);
    });
  }
  void operator()(const kv::SplitRequest& r) { Add(&PartOf(r.key), r); }
  void operator()(const kv::DescribeRequest& r) { Add(&PartOf(r.key), r); }
  void operator()(const kv::StageRequest& r) {
    for (const kv::Write& write : r.writes) {
      Own<kv::StageRequest>(&PartOf(write.key), {.owner = r.owner, .writes = {}})
          .writes.push_back(write);
    }
    Own<kv::StageRequest>(&PartOf(r.owner.anchor), {.owner = r.owner, .writes = {}}).record =
        r.record;
  }
  void operator()(const kv::RecordRequest& r) { Add(&PartOf(r.owner.anchor), r); }
  void operator()(const kv::ProbeRequest& r) {
    for (const Span& span : r.spans) {
      CutSpan(span, [&](BatchPart* part, Span piece) {
        Own<kv::ProbeRequest>(part, {}).spans.push_back(std::move(piece));
      });
    }
  }
  void operator()(const kv::ResolveRequest& r) {
    for (const Span& span : r.spans) {
      CutSpan(span, [&](BatchPart* part, Span piece) {
        Own<kv::ResolveRequest>(part, {.spans = {}, .commit = r.commit})
            .spans.push_back(std::move(piece));
      });
    }
  }
  void operator()(const kv::HoldRequest& r) {
    for (const kv::Guard& guard : r.guards) {
      Own<kv::HoldRequest>(&PartOf(guard.key), {}).guards.push_back(guard);
    }
  }
  void operator()(const kv::StageSpansRequest& r) {
    for (const Span& span : r.spans) {
      CutSpan(span, [&](BatchPart* part, Span piece) {
        Own<kv::StageSpansRequest>(part, {.owner = r.owner, .spans = {}})
            .spans.push_back(std::move(piece));
      });
    }
  }
  void operator()(const kv::CommittedRequest& r) {
    for (const Span& span : r.spans) {
      CutSpan(span, [&](BatchPart* part, Span piece) {
        Own<kv::CommittedRequest>(part, {}).spans.push_back(std::move(piece));
      });
    }
  }
  void operator()(const kv::UnlockRequest& r) {
    for (const kv::KeyModes& one : r.keys) {
      Own<kv::UnlockRequest>(&PartOf(one.key), {}).keys.push_back(one);
    }
  }
  void operator()(const kv::ReserveRequest&) { CHECK(false) << "no gateway sends it"; }
  void operator()(const kv::SettleRequest&) { CHECK(false) << "it is made for one range"; }
  void operator()(const kv::WaitsRequest& r) { Add(&PartOf(r.key), r); }
  void operator()(const kv::WantsRequest&) { CHECK(false) << "it goes to a gateway"; }

 private:
  BatchPart& PartOf(KeyView key) {
    const KeyView start = ranges_.Find(key).start;
    const auto [it, is_new] = parts_.try_emplace(start);
    if (is_new) {
      it->second.batch.txn = batch_.txn;
      it->second.batch.program = batch_.program;
      it->second.batch.anchor = batch_.anchor;
      it->second.batch.companions = batch_.companions;
      it->second.batch.queueing = batch_.queueing;
      if (std::holds_alternative<kv::BulkWriteRequest>(batch_.requests[0])) {
        it->second.batch.locks_rows = batch_.locks_rows;
      }
      // Two parts would read at two times.
      it->second.batch.txn.can_forward_read_ts = false;
      it->second.batch.txn.can_pass_newer = false;
    }
    return it->second;
  }
  template <typename R>
  void Add(BatchPart* part, R request) {
    part->batch.requests.emplace_back(std::move(request));
    part->places.push_back({request_});
  }
  // The part's share of the request that is being cut; `empty` at first.
  template <typename R>
  R& Own(BatchPart* part, R empty) {
    if (part->places.empty() || part->places.back().request != request_)
      Add(part, std::move(empty));
    return std::get<R>(part->batch.requests.back());
  }
  template <typename Take>
  void CutSpan(const Span& span, Take take) {
    if (span.point()) return take(&PartOf(span.start), span);
    for (Span rest = span; rest.start < rest.end;) {
      const RangeMap::Piece piece = ranges_.Find(rest.start);
      const bool ends = piece.end.empty() || rest.end <= piece.end;
      Key end = ends ? rest.end : Key(piece.end);
      take(&PartOf(rest.start), Span{rest.start, end});
      rest.start = std::move(end);
    }
  }
  template <typename R>
  void CutLocks(const R& r) {
    for (const Span& span : r.locks) {
      CutSpan(span, [&](BatchPart* part, Span piece) {
        Own<R>(part, {}).locks.push_back(std::move(piece));
      });
    }
  }

  const kv::BatchRequest& batch_;
  const RangeMap& ranges_;
  size_t request_ = 0;
  std::map<KeyView, BatchPart> parts_;  // by the first key of their piece
};

// How much a refusal says, beside others of the same batch: what ends the transaction first, then
// what leaves its outcome open, then what a later timestamp mends; of these the latest.
std::tuple<int, kv::Timestamp> Weight(const kv::Refusal& refusal) {
  if (const auto* r = std::get_if<kv::ReadUncertain>(&refusal)) return {1, r->version};
  if (const auto* r = std::get_if<kv::WriteTooOld>(&refusal)) return {1, r->version};
  if (const auto* r = std::get_if<kv::NoPlace>(&refusal)) return {1, r->floor};
  if (const auto* r = std::get_if<kv::IntentInWay>(&refusal); r != nullptr && !r->yield) {
    return {1, {}};
  }
  const bool open = std::holds_alternative<kv::Unavailable>(refusal) ||
                    std::holds_alternative<kv::NotLeaseholder>(refusal) ||
                    std::holds_alternative<kv::WrongRange>(refusal);
  if (open) return {2, {}};
  if (std::holds_alternative<kv::Ambiguous>(refusal)) return {4, {}};
  return {3, {}};
}

void TakeReply(const BatchPart::Place& place, kv::Reply reply, kv::Reply* whole) {
  if (auto* scan = std::get_if<kv::ScanReply>(&reply)) {
    if (!scan->resume.has_value()) scan->resume = place.border;
  } else if (auto* page = std::get_if<kv::ExportPage>(&reply)) {
    if (!page->resume.has_value()) page->resume = place.border;
  } else if (const auto* count = std::get_if<kv::CountReply>(&reply)) {
    if (const auto* others = std::get_if<kv::CountReply>(whole)) {
      reply = kv::CountReply{others->count + count->count};
    }
  } else if (std::holds_alternative<kv::EmptyReply>(reply)) {
    return;
  }
  *whole = std::move(reply);
}

bool IsFinal(const kv::BatchResponse& response) {
  if (!response.ok()) return false;
  const auto& replies = std::get<std::vector<kv::Reply>>(response.result);
  const auto* record = replies.empty() ? nullptr : std::get_if<kv::RecordReply>(&replies[0]);
  return record != nullptr && (record->state == kv::RecordState::kCommitted ||
                               record->state == kv::RecordState::kAborted);
}

}  // namespace

std::optional<kv::RangeId> WholeRange(const kv::BatchRequest& batch, const RangeMap& ranges) {
  if (ranges.has_one()) return ranges.Find({}).range;
  std::optional<RangeMap::Piece> piece;
  bool whole = true;
  kv::VisitSpans(batch, [&](KeyView start, KeyView end) {
    if (!whole) return;
    if (!piece.has_value()) piece = ranges.Find(start);
    whole = piece->Holds(start, end);
  });
  if (!whole) return std::nullopt;
  return piece.has_value() ? piece->range : ranges.Find({}).range;
}

bool CanBeCut(const kv::BatchRequest& batch) {
  return !std::holds_alternative<kv::CommitRequest>(batch.requests[0]) &&
         !std::holds_alternative<kv::SettleRequest>(batch.requests[0]);
}

std::vector<BatchPart> SplitBatch(const kv::BatchRequest& batch, const RangeMap& ranges) {
  return Cutter(batch, ranges).Cut();
}

kv::BatchResponse JoinResponses(const kv::BatchRequest& batch, const std::vector<BatchPart>& parts,
                                std::vector<std::optional<kv::BatchResponse>> responses,
                                size_t* refused) {
  kv::BatchResponse whole;
  whole.read_ts = batch.txn.read_ts;
  std::vector<kv::Reply> replies(batch.requests.size());
  const kv::BatchResponse* worst = nullptr;
  for (size_t i = 0; i < parts.size(); ++i) {
    if (!responses[i].has_value()) continue;
    kv::BatchResponse& response = *responses[i];
    whole.queued.Add(response.queued);
    // A record that is final decides, whatever ranges say that know only intents.
    if (IsFinal(response)) {
      whole.result = std::move(response.result);
      return whole;
    }
    if (!response.ok()) {
      if (worst != nullptr && Weight(response.refusal()) <= Weight(worst->refusal())) continue;
      worst = &response;
      *refused = i;
      continue;
    }
    whole.read_ts = std::max(whole.read_ts, response.read_ts);
    for (size_t k = 0; k < parts[i].places.size() && k < response.replies().size(); ++k) {
      const BatchPart::Place& place = parts[i].places[k];
      TakeReply(place, std::move(response.replies()[k]), &replies[place.request]);
    }
  }
  if (worst != nullptr) {
    whole.result = worst->refusal();
  } else {
    whole.result = std::move(replies);
  }
  return whole;
}

}  // namespace steno::txn
