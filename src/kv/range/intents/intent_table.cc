#include "kv/range/intents/intent_table.h"

#include <algorithm>
#include <iterator>
#include <variant>

#include "base/check.h"
#include "kv/api/distance.h"
#include "kv/api/keys.h"
#include "kv/api/request_info.h"
#include "kv/range/intents/staged.h"

namespace steno::range {
namespace {

IntentTable::Held HeldOf(const kv::Key& key, std::string_view bytes) {
  std::optional<Intent> intent = Intent::Decode(bytes);
  CHECK(intent.has_value()) << "the intent of " << kv::Printable(key) << " is damaged";
  IntentTable::Held held{.txn = intent->txn,
                         .ts = intent->ts,
                         .owner = std::move(intent->owner),
                         .end = std::move(intent->end),
                         .live = intent->value.has_value()};
  const bool is_short = held.live && intent->value->size() <= IntentTable::kValueBytesMax;
  if (is_short) held.value.emplace(*intent->value);
  return held;
}

// What writing `bytes` under a key of keys::ByKey changes, or its removal. Nothing: a record.
std::optional<IntentTable::Change> ChangeOf(kv::KeyView local,
                                            std::optional<std::string_view> bytes) {
  IntentTable::Change change;
  kv::keys::ByKeyKind kind;
  CHECK(kv::keys::DecodeByKey(local, &change.key, &kind)) << kv::Printable(local);
  if (kind == kv::keys::ByKeyKind::kRecord) return std::nullopt;
  if (kind == kv::keys::ByKeyKind::kTrace) change.trace_of = TxnOfKey(local);
  if (bytes.has_value()) change.held = HeldOf(change.key, *bytes);
  return change;
}

// Whether an intent for the span from `first` on is about some of what is asked for.
bool Touches(const kv::Key& first, const IntentTable::Held& held, kv::KeyView start,
             kv::KeyView end) {
  return start < held.end && (end.empty() ? start >= first : end > first);
}

// Who stages something; null: the request does not.
const kv::StagedTxn* OwnerOf(const kv::Request& request) {
  if (const auto* stage = std::get_if<kv::StageRequest>(&request)) return &stage->owner;
  if (const auto* stage = std::get_if<kv::StageSpansRequest>(&request)) return &stage->owner;
  return nullptr;
}

bool InSpan(const kv::Key& key, kv::KeyView start, kv::KeyView end) {
  return end.empty() ? key == start : key >= start && key < end;
}

// Who has to see what is newest, whatever the timestamp.
bool SeesNewest(const kv::Request& request) {
  if (std::holds_alternative<kv::HoldRequest>(request)) return true;
  const auto* get = std::get_if<kv::GetRequest>(&request);
  return kv::InfoOf(request).writes || (get != nullptr && get->lock != kv::LockStrength::kNone);
}

// Whether it can do with an intent whose transaction has committed. A read sees what that stands
// for. Who writes the key settles it first, if it stands where the writer has read, or below.
bool LooksPast(const kv::Request& request, const IntentTable::Held& held, kv::Timestamp read_ts) {
  if (!held.committed) return false;
  if (std::holds_alternative<kv::GetRequest>(request)) return true;
  if (std::holds_alternative<kv::ScanRequest>(request)) return true;
  const bool writes = std::holds_alternative<kv::StageRequest>(request) ||
                      std::holds_alternative<kv::CommitRequest>(request);
  return writes && held.ts <= read_ts;
}

// What ends transactions looks for their intents, and a refresh fails over those of others.
bool Passes(const kv::Request& request) {
  return kv::InfoOf(request).settles || std::holds_alternative<kv::RefreshRequest>(request) ||
         std::holds_alternative<kv::SplitRequest>(request);
}

}  // namespace

void IntentTable::Load(const storage::Reader& reader, const kv::Span& span, int64_t now_ns) {
  held_.clear();
  spans_.clear();
  traces_.clear();
  reserved_.clear();
  const kv::Span local = kv::keys::ByKey(span);
  const auto it =
      reader.NewIterator(storage::Cf::kLocal, {.lower = local.start, .upper = local.end});
  for (it->Seek(local.start); it->Valid(); it->Next()) {
    if (const auto change = ChangeOf(it->key(), it->value())) Apply(*change, now_ns);
  }
  CHECK(it->status().ok()) << it->status();
}

IntentTable IntentTable::CutFrom(const kv::Key& first) {
  IntentTable cut;
  const auto move = [&first](auto* from, auto* to) {
    const auto begin = from->lower_bound(first);
    to->insert(std::make_move_iterator(begin), std::make_move_iterator(from->end()));
    from->erase(begin, from->end());
  };
  move(&held_, &cut.held_);
  move(&spans_, &cut.spans_);
  move(&reserved_, &cut.reserved_);
  const auto goes = [&first](const auto& trace) { return trace.first.second >= first; };
  std::ranges::copy_if(traces_, std::inserter(cut.traces_, cut.traces_.end()), goes);
  absl::erase_if(traces_, goes);
  return cut;
}

void IntentTable::AddChanges(const storage::WriteBatch& command, std::vector<Change>* changes) {
  // Commands that change intents begin with one, or with a record: others are not looked through.
  const std::optional<storage::WriteBatch::Op> first = command.First();
  const auto is_by_key = [](const storage::WriteBatch::Op& op) {
    return op.cf == storage::Cf::kLocal && kv::keys::IsByKey(op.key);
  };
  if (!first.has_value() || !is_by_key(*first)) return;
  command.ForEach([&](const storage::WriteBatch::Op& op) {
    if (!is_by_key(op)) return;
    const bool puts = op.kind == storage::WriteBatch::OpKind::kPut;
    auto change = ChangeOf(op.key, puts ? std::optional(op.value) : std::nullopt);
    if (change.has_value()) changes->push_back(*std::move(change));
  });
}

void IntentTable::Apply(const Change& change, int64_t now_ns) {
  const auto& [key, trace_of, held] = change;
  const auto set = [&](Held* entry) {
    *entry = *change.held;
    entry->since_ns = now_ns;
  };
  if (trace_of.valid()) {
    if (held.has_value()) return set(&traces_[{trace_of, key}]);
    traces_.erase({trace_of, key});
  } else if (held.has_value()) {
    reserved_.erase(key);
    set(&(held->end.empty() ? held_ : spans_)[key]);
  } else {
    held_.erase(key);
    spans_.erase(key);
  }
}

bool IntentTable::MayHave(kv::KeyView local) const {
  const std::optional<Change> change = ChangeOf(local, std::nullopt);
  if (!change.has_value()) return true;
  if (change->trace_of.valid()) return traces_.contains({change->trace_of, change->key});
  return held_.contains(change->key) || spans_.contains(change->key);
}

const IntentTable::Held* IntentTable::Find(kv::KeyView key) const {
  if (held_.empty()) return nullptr;
  const auto it = held_.find(kv::Key(key));
  return it == held_.end() ? nullptr : &it->second;
}

const IntentTable::Held* IntentTable::FindCommitted(kv::KeyView key) const {
  const Held* const held = Find(key);
  return held != nullptr && held->committed ? held : nullptr;
}

void IntentTable::Learn(const kv::TxnId& txn, kv::Timestamp ts, const kv::Span& span,
                        absl::FunctionRef<void(const kv::Key&)> changed) {
  for (auto it = held_.lower_bound(span.start); it != held_.end(); ++it) {
    if (!span.Contains(it->first)) return;
    Held& held = it->second;
    if (held.txn != txn || held.ts != ts || held.committed) continue;
    held.committed = true;
    changed(it->first);
  }
}

void IntentTable::VisitOf(const kv::TxnId& txn, const kv::Span& span, Visit visit) const {
  for (auto it = held_.lower_bound(span.start); it != held_.end(); ++it) {
    if (!span.Contains(it->first)) return;
    if (it->second.txn == txn && !visit(it->first, it->second)) return;
  }
}

void IntentTable::VisitSpansOf(const kv::TxnId& txn, const kv::Span& span, Visit visit) const {
  for (const auto& [key, held] : spans_) {
    if (held.txn == txn && span.Contains(key) && !visit(key, held)) return;
  }
}

void IntentTable::VisitTracesOf(const kv::TxnId& txn, const kv::Span& span, Visit visit) const {
  if (traces_.empty()) return;
  for (auto it = traces_.lower_bound({txn, span.start}); it != traces_.end(); ++it) {
    const auto& [of, key] = it->first;
    if (of != txn || !span.Contains(key) || !visit(key, it->second)) return;
  }
}

void IntentTable::VisitCommitted(const kv::Span& span, Visit visit) const {
  for (auto it = held_.lower_bound(span.start); it != held_.end(); ++it) {
    if (!span.Contains(it->first)) return;
    if (it->second.committed && !visit(it->first, it->second)) return;
  }
}

bool IntentTable::HasSpanOf(const kv::TxnId& txn, kv::KeyView key) const {
  return std::ranges::any_of(spans_, [&](const Entry& entry) {
    return entry.second.txn == txn && Touches(entry.first, entry.second, key, {});
  });
}

bool IntentTable::Renew(const kv::TxnId& txn, kv::Timestamp ts, kv::KeyView key, int64_t now_ns) {
  for (auto& [first, held] : spans_) {
    if (held.txn != txn || held.ts != ts || !Touches(first, held, key, {})) continue;
    held.since_ns = now_ns;
    return true;
  }
  return false;
}

bool IntentTable::HasSpanOver(kv::KeyView key) const {
  return std::ranges::any_of(
      spans_, [key](const Entry& entry) { return entry.first < key && key < entry.second.end; });
}

const IntentTable::Entry* IntentTable::FindAt(kv::KeyView key) const {
  for (const Entry& entry : spans_) {
    if (Touches(entry.first, entry.second, key, {})) return &entry;
  }
  const auto it = held_.find(kv::Key(key));
  return it == held_.end() ? nullptr : &*it;
}

bool IntentTable::Concerns(kv::KeyView key) const {
  return FindAt(key) != nullptr || (!reserved_.empty() && reserved_.contains(kv::Key(key)));
}

void IntentTable::VisitAll(Visit visit) const {
  for (const auto& [key, held] : spans_) {
    if (!visit(key, held)) return;
  }
  for (const auto& [key, held] : held_) {
    if (!visit(key, held)) return;
  }
  for (const auto& [place, held] : traces_) {
    if (!visit(place.second, held)) return;
  }
}

std::optional<std::pair<kv::Key, kv::Timestamp>> IntentTable::FindOther(const kv::TxnId& txn,
                                                                        const kv::Span& span,
                                                                        kv::Timestamp from,
                                                                        kv::Timestamp to) const {
  for (const auto& [first, held] : spans_) {
    const bool between = held.txn != txn && held.ts > from && held.ts <= to;
    if (between && Touches(first, held, span.start, span.end)) return std::pair(first, held.ts);
  }
  for (auto it = held_.lower_bound(span.start); it != held_.end(); ++it) {
    if (!span.Contains(it->first)) break;
    const Held& held = it->second;
    if (held.txn != txn && held.ts > from && held.ts <= to) return std::pair(it->first, held.ts);
  }
  return std::nullopt;
}

void IntentTable::Reserve(kv::KeyView key, kv::Timestamp floor, const kv::TxnId& txn,
                          int64_t until_ns) {
  reserved_[kv::Key(key)] = {floor, txn, until_ns};
}

bool IntentTable::HasReservedIn(const kv::Span& span) const {
  const auto it = reserved_.lower_bound(span.start);
  return it != reserved_.end() && span.Contains(it->first);
}

void IntentTable::DropReservedBy(const kv::TxnId& txn,
                                 absl::FunctionRef<void(const kv::Key&)> dropped) {
  absl::erase_if(reserved_, [&](const auto& entry) {
    if (entry.second.txn != txn) return false;
    dropped(entry.first);
    return true;
  });
}

void IntentTable::DropReserved(int64_t now_ns) {
  for (auto it = reserved_.begin(); it != reserved_.end();) {
    it = it->second.until_ns <= now_ns ? reserved_.erase(it) : std::next(it);
  }
}

const IntentTable::Entry* IntentTable::FindInWay(const kv::BatchRequest& batch,
                                                 const kv::Request& request,
                                                 kv::Timestamp limit) const {
  const Entry* found = nullptr;
  const bool newest = SeesNewest(request);
  const auto in_way = [&](const Entry& entry) {
    const Held& held = entry.second;
    return held.txn != batch.txn.id && (newest || held.ts <= limit) &&
           !LooksPast(request, held, batch.txn.read_ts);
  };
  kv::VisitSpans(request, [&](kv::KeyView start, kv::KeyView end) {
    if (found != nullptr) return;
    for (const Entry& entry : spans_) {
      if (!Touches(entry.first, entry.second, start, end) || !in_way(entry)) continue;
      found = &entry;
      return;
    }
    if (held_.empty()) return;
    for (auto it = held_.lower_bound(kv::Key(start)); it != held_.end(); ++it) {
      if (!InSpan(it->first, start, end)) return;
      if (!in_way(*it)) continue;
      found = &*it;
      return;
    }
  });
  return found;
}

std::optional<IntentTable::Wait> IntentTable::WhyHeldBack(const kv::BatchRequest& batch,
                                                          int64_t now_ns) const {
  if (reserved_.empty()) return std::nullopt;
  std::optional<Wait> wait;
  for (const kv::Request& request : batch.requests) {
    const bool reads = std::holds_alternative<kv::GetRequest>(request) ||
                       std::holds_alternative<kv::ScanRequest>(request);
    if (!reads) return std::nullopt;
    kv::VisitSpans(request, [&](kv::KeyView start, kv::KeyView end) {
      for (auto it = reserved_.lower_bound(kv::Key(start)); it != reserved_.end(); ++it) {
        if (wait.has_value() || !InSpan(it->first, start, end)) return;
        const Reserved& reserved = it->second;
        if (reserved.txn == batch.txn.id || batch.txn.read_ts < reserved.floor) continue;
        if (reserved.until_ns > now_ns) {
          wait = Wait{.key = it->first, .until_ns = reserved.until_ns, .refusal = std::nullopt};
        }
      }
    });
  }
  return wait;
}

std::optional<IntentTable::Wait> IntentTable::WhyWait(const kv::BatchRequest& batch,
                                                      kv::Timestamp limit, int64_t arrived_ns,
                                                      int64_t now_ns, int64_t round_trip_ns) const {
  if (Passes(batch.requests[0])) return std::nullopt;
  const Entry* found = nullptr;
  for (const kv::Guard& guard : batch.guards) {
    const Entry* const at = FindAt(guard.key);
    if (at != nullptr && at->second.txn != batch.txn.id) found = at;
  }
  for (const kv::Request& request : batch.requests) {
    if (found == nullptr && size() > 0) found = FindInWay(batch, request, limit);
  }
  if (found == nullptr) return WhyHeldBack(batch, now_ns);
  const auto& [key, held] = *found;
  Wait wait{.key = key, .until_ns = held.since_ns + kIntentPatienceNs, .refusal = std::nullopt};
  bool yields = false;
  // One that has committed is only to be settled: two commits never wait for that of each other.
  const kv::StagedTxn* const owner = OwnerOf(batch.requests[0]);
  if (owner != nullptr && !held.committed) {
    const bool younger =
        std::pair(owner->began, batch.txn.id) > std::pair(held.owner.began, held.txn);
    // Recovery leaves a live large commit alone, so only yielding ends a cycle of two of them.
    const bool both_large =
        std::holds_alternative<kv::StageSpansRequest>(batch.requests[0]) && !held.end.empty();
    const int64_t yield_ns = arrived_ns + kv::AtDistance(kYieldNs, round_trip_ns);
    // Its gateway must get to move its other spans, even if the holder keeps renewing this one.
    if (both_large) wait.until_ns = std::min(wait.until_ns, arrived_ns + kIntentPatienceNs);
    if (younger) wait.until_ns = both_large ? yield_ns : std::min(wait.until_ns, yield_ns);
    yields = younger && yield_ns <= now_ns;
  }
  if (wait.until_ns <= now_ns) {
    wait.refusal = kv::IntentInWay{key, held.txn, held.ts, held.owner, yields};
  }
  return wait;
}

}  // namespace steno::range
