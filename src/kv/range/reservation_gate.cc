#include "kv/range/reservation_gate.h"

#include <algorithm>
#include <variant>

#include "kv/api/keys.h"
#include "kv/concurrency/gap_table.h"
#include "kv/range/eval/column_conflicts.h"

namespace steno::range {
namespace {

using ReservedItems = std::vector<ReservationGate::Table::Item>;
using ReservationKind = ReservationGate::Table::Kind;

constexpr int64_t kReadPatienceUsMax = 600'000'000;
constexpr int64_t kWritePatienceUsMax = 1'000'000;
// A longer scan is probably a report, unless its transaction is known to write.
constexpr size_t kReservedRowsMax = 1000;
// Under a stream of writes a read would never see the newest version.
constexpr int kLooksAheadMax = 16;

// The times come from another node.
int64_t BoundedPatienceNs(int64_t us, int64_t max_us) {
  return std::clamp<int64_t>(us, 0, max_us) * 1000;
}

bool IsRowKey(kv::KeyView key) {
  return key.starts_with(kv::keys::kTablePrefix);
}

ReservationKind KindOfRead(kv::ReserveMode mode) {
  return mode == kv::ReserveMode::kExclusive ? ReservationKind::kExclusiveRead
                                             : ReservationKind::kSharedRead;
}

std::vector<kv::TxnId> LockersIn(const ReplicaParts& parts, ReservationKind kind,
                                 const ReservedItems& items) {
  std::vector<kv::TxnId> lockers;
  if (kind != ReservationKind::kExclusiveRead) return lockers;
  for (const auto& item : items) parts.concurrency.AddExclusiveLockers(item.span, &lockers);
  std::ranges::sort(lockers);
  lockers.erase(std::ranges::unique(lockers).begin(), lockers.end());
  return lockers;
}

ReservedItems ExclusiveLocksOf(const kv::BatchRequest& batch, kv::WaitPolicy wait) {
  ReservedItems items;
  for (const kv::Request& request : batch.requests) {
    const auto* const get = std::get_if<kv::GetRequest>(&request);
    if (get == nullptr || get->wait != wait) continue;
    if (get->lock == kv::LockStrength::kExclusive || get->lock == kv::LockStrength::kKeyExclusive) {
      items.push_back({kv::Span::Point(get->key)});
    }
  }
  return items;
}

// Whether only the evaluation tells what the batch reserves.
bool ReservesItsPages(const kv::BatchRequest& batch) {
  return std::ranges::any_of(batch.requests, [&batch](const kv::Request& request) {
    const auto* const scan = std::get_if<kv::ScanRequest>(&request);
    return scan != nullptr && (scan->max_rows > 0 || !batch.queueing.writes);
  });
}

}  // namespace

bool TryReserve(const ReplicaParts& parts, const kv::TxnId& txn, kv::KeyView key,
                kv::ColumnMask columns, kv::ReserveMode mode) {
  concurrency::ReservationTable& table = parts.concurrency.reservations();
  concurrency::ReservationTable::Claim claim{
      .id = {}, .txn = txn, .kind = KindOfRead(mode), .items = {}};
  claim.items.push_back({kv::Span::Point(kv::Key(key)), columns});
  // Waiters need the general path, which also resumes those that a new claim wakes.
  if (table.has_waiters() || !LockersIn(parts, claim.kind, claim.items).empty()) return false;
  if (parts.concurrency.gaps().IsHeldByOther(txn, claim.items[0].span)) return false;
  return !table.WouldWait(claim) && table.Admit(std::move(claim), parts.NowNs()).has_value();
}

bool ReservationGate::Waits(PendingRequest* pending, Table::Kind kind, ReservedItems items) {
  if (items.empty()) return false;
  PendingRequest::Queue& queue = pending->queue;
  const int64_t now_ns = parts_.NowNs();
  if (!queue.until_ns.has_value()) {
    const bool writes = kind == Table::Kind::kLock || kind == Table::Kind::kWrite;
    queue.until_ns = now_ns + BoundedPatienceNs(pending->request.queueing.patience_us,
                                                writes ? kWritePatienceUsMax : kReadPatienceUsMax);
  }
  std::vector<kv::TxnId> lockers = LockersIn(parts_, kind, items);
  const std::optional<Table::Outcome> outcome =
      table().Admit({pending->id, pending->request.txn.id, kind, std::move(items), *queue.until_ns,
                     std::move(lockers)},
                    now_ns);
  if (outcome.has_value()) {
    queue.result.Add(outcome->queued);
    return false;
  }
  AskGateways(now_ns);
  return true;
}

bool ReservationGate::WaitsToLock(PendingRequest* pending) {
  const kv::BatchRequest& batch = pending->request;
  if (!batch.queueing.takes_part || !std::holds_alternative<kv::GetRequest>(pending->first())) {
    return false;
  }
  // It may come again with its locks, after its timestamp was moved.
  if (std::exchange(pending->queue.is_admitted, true) || table().empty()) return false;
  return Waits(pending, Table::Kind::kLock, ExclusiveLocksOf(batch, kv::WaitPolicy::kBlock));
}

std::optional<kv::Refusal> ReservationGate::WhyNotLockAtOnce(const PendingRequest& pending) const {
  const kv::BatchRequest& batch = pending.request;
  if (!batch.queueing.takes_part || batch.queueing.patience_us <= 0 || table().empty()) {
    return std::nullopt;
  }
  const Table::Claim claim{pending.id, batch.txn.id, Table::Kind::kLock,
                           ExclusiveLocksOf(batch, kv::WaitPolicy::kError)};
  if (claim.items.empty() || !table().WouldWait(claim)) return std::nullopt;
  return kv::LockConflict{claim.items[0].span.start, "a reservation"};
}

bool ReservationGate::WaitsToRead(PendingRequest* pending, ReservedItems items) {
  // A part that only proves guards has a get of a catalog key.
  std::erase_if(items, [](const Table::Item& item) { return !IsRowKey(item.span.start); });
  return Waits(pending, KindOfRead(pending->request.queueing.reserve), std::move(items));
}

bool ReservationGate::WaitsToWrite(PendingRequest* pending, const std::vector<kv::Write>& writes) {
  const kv::TxnId& txn = pending->request.txn.id;
  // Reads that were admitted during its wait have come later, and will see its writes.
  if (pending->queue.is_admitted || table().empty()) return false;
  if (parts_.state.committed().Find(txn) != nullptr) return false;
  ReservedItems items;
  for (const kv::Write& write : writes) {
    const kv::ColumnMask reserved = table().ColumnsReserved(txn, write.key);
    if (reserved == 0) continue;
    // If the row cannot be read, the evaluation reports it.
    const kv::ColumnMask changed =
        reserved == kv::kAllColumns
            ? kv::kAllColumns
            : ColumnsChangedBy(write, evaluator_.Context(*pending)).value_or(kv::kAllColumns);
    if ((changed & reserved) != 0) items.push_back({kv::Span::Point(write.key), changed});
    if (items.size() == Table::kEntriesOfTxnMax) break;
  }
  return Waits(pending, Table::Kind::kWrite, std::move(items));
}

bool ReservationGate::WaitsToEvaluate(PendingRequest* pending) {
  const kv::BatchRequest& batch = pending->request;
  if (!batch.queueing.takes_part) return false;
  if (const auto* commit = std::get_if<kv::CommitRequest>(&pending->first())) {
    return WaitsToWrite(pending, commit->writes);
  }
  if (const auto* stage = std::get_if<kv::StageRequest>(&pending->first())) {
    return WaitsToWrite(pending, stage->writes);
  }
  if (!batch.queueing.reserves() || ReservesItsPages(batch)) return false;
  ReservedItems items;
  for (const kv::Request& request : batch.requests) {
    if (const auto* get = std::get_if<kv::GetRequest>(&request)) {
      items.push_back({kv::Span::Point(get->key), get->columns});
    } else if (const auto* scan = std::get_if<kv::ScanRequest>(&request)) {
      if (scan->span.start < scan->span.end) items.push_back({scan->span});
    }
  }
  return WaitsToRead(pending, std::move(items));
}

bool ReservationGate::WaitsWithPages(PendingRequest* pending, const std::vector<kv::Reply>& pages) {
  const kv::BatchRequest& batch = pending->request;
  if (!batch.queueing.reserves() || !ReservesItsPages(batch)) return false;
  ReservedItems items;
  for (size_t i = 0; i < std::min(pages.size(), batch.requests.size()); ++i) {
    const auto* const scan = std::get_if<kv::ScanRequest>(&batch.requests[i]);
    const auto* const page = std::get_if<kv::ScanReply>(&pages[i]);
    if (scan == nullptr || page == nullptr) continue;
    if (page->rows.size() > kReservedRowsMax && !batch.queueing.writes) {
      pending->queue.result.unreserved = true;
      continue;
    }
    kv::Span read = scan->span;
    if (page->resume.has_value()) (scan->reverse ? read.start : read.end) = *page->resume;
    if (read.start < read.end) items.push_back({std::move(read)});
  }
  return WaitsToRead(pending, std::move(items));
}

void ReservationGate::LookAhead(PendingRequest* pending) const {
  kv::Queueing& queueing = pending->request.queueing;
  if (!queueing.reserves() || !queueing.wants_newest) return;
  queueing.wants_newest = ++pending->queue.looks_ahead <= kLooksAheadMax;
  // Gets are compared by column instead.
  if (!queueing.wants_newest || !std::holds_alternative<kv::ScanRequest>(pending->first())) return;
  kv::TxnMeta& txn = pending->request.txn;
  txn.uncertainty_limit = std::max(txn.uncertainty_limit, parts_.clock().Now());
  pending->clock_at_arrival = {};
}

std::optional<kv::Refusal> ReservationGate::WhyMoveAfterWait(PendingRequest* pending) const {
  const kv::Queueing& queueing = pending->request.queueing;
  const bool has_waited = std::exchange(pending->queue.has_just_waited, false);
  if (!has_waited || !queueing.reserves() || !queueing.wants_newest) return std::nullopt;
  return kv::ReadUncertain{{}, parts_.clock().Now()};
}

std::optional<kv::Refusal> ReservationGate::WhyMoveAfterRead(PendingRequest* pending,
                                                             std::optional<kv::Refusal> refusal) {
  const kv::BatchRequest& batch = pending->request;
  if (!batch.queueing.reserves() || !batch.queueing.wants_newest) return refusal;
  if (refusal.has_value()) {
    auto* const newer = std::get_if<kv::ReadUncertain>(&*refusal);
    if (newer != nullptr) newer->version = std::max(newer->version, parts_.clock().Now());
    return refusal;
  }
  const EvalContext context = evaluator_.Context(*pending);
  int64_t steps = kEvaluationSteps;
  for (const kv::Request& request : batch.requests) {
    const auto* const get = std::get_if<kv::GetRequest>(&request);
    if (get == nullptr || !IsRowKey(get->key) || steps <= 0) break;
    const auto changed = FindColumnChange({get->key, get->columns}, batch.txn.read_ts,
                                          kv::Timestamp::Max(), context, &steps);
    if (changed.ok() && changed->has_value()) return kv::ReadUncertain{get->key, context.now};
  }
  return std::nullopt;
}

void ReservationGate::OnWoken(const Table::Outcome& outcome, PendingRequest* pending) {
  PendingRequest::Queue& queue = pending->queue;
  queue.result.Add(outcome.queued);
  queue.is_admitted = true;
  queue.has_just_waited = true;
  if (outcome.queued.unreserved) queue.until_ns = 0;
  ++parts_.stats.reservation_waits;
  parts_.stats.reservation_events = table().counts();
}

void ReservationGate::Tick(int64_t now_ns) {
  if (table().empty()) return;
  table().Tick(now_ns);
  AskGateways(now_ns);
}

void ReservationGate::AskGateways(int64_t now_ns) {
  for (Table::Exam& exam : table().TakeExams(now_ns)) {
    parts_.host().ExamineWait(std::move(exam.question),
                              [this, id = exam.id](const kv::WaitVerdict& verdict) {
                                table().OnVerdict(id, verdict, parts_.NowNs());
                                resume_();
                              });
  }
}

}  // namespace steno::range
