// The data of a FakeCluster, and the evaluation of requests against it. Nothing here waits.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "kv/api/request_info.h"
#include "kv/txn/fake_ranges_test_util.h"
#include "runtime/clock.h"
#include "testing/letter_columns.h"

namespace steno::txn {

class FakeStore {
 public:
  struct Version {
    std::optional<std::string> value;
  };
  using Versions = std::map<kv::Timestamp, Version>;
  struct Intent {
    kv::TxnId txn;
    kv::Timestamp ts;
    kv::StagedTxn owner;
    std::optional<std::string> value;
    int64_t since_ns = 0;
  };

  FakeStore(FakeRanges* ranges, const kv::NodeId* leaseholder, const Clock* clock,
            int64_t max_offset_us)
      : ranges_(ranges), leaseholder_(leaseholder), clock_(clock), max_offset_us_(max_offset_us) {}

  std::map<kv::Key, Versions> data;
  std::map<kv::Key, Intent> intents;
  std::map<kv::TxnId, kv::Timestamp> records;  // of what has committed
  std::map<kv::TxnId, kv::RecordReply> staged;
  int heartbeats = 0;

  static kv::BatchResponse Refuse(kv::Refusal refusal) {
    kv::BatchResponse response;
    response.result = std::move(refusal);
    return response;
  }

  // The intent that the request has to wait for.
  std::map<kv::Key, Intent>::iterator InWay(const kv::BatchRequest& batch, kv::Timestamp limit) {
    const kv::Request& first = batch.requests[0];
    const kv::RequestInfo& info = kv::InfoOf(first);
    const bool passes = info.settles || std::holds_alternative<kv::RefreshRequest>(first) ||
                        std::holds_alternative<kv::HeartbeatRequest>(first);
    if (passes) return intents.end();
    for (auto it = intents.begin(); it != intents.end(); ++it) {
      if (it->second.txn == batch.txn.id) continue;
      bool in_way =
          std::ranges::any_of(batch.guards, [&](const kv::Guard& g) { return g.key == it->first; });
      for (const kv::Request& request : batch.requests) {
        const auto* get = std::get_if<kv::GetRequest>(&request);
        const bool newest = info.writes || (get != nullptr && get->lock != kv::LockStrength::kNone);
        if (!newest && it->second.ts > limit) continue;
        kv::VisitSpans(request, [&](kv::KeyView start, kv::KeyView end) {
          in_way = in_way || kv::Span{kv::Key(start), kv::Key(end)}.Contains(it->first);
        });
      }
      if (in_way) return it;
    }
    return intents.end();
  }

  kv::BatchResponse Execute(const kv::BatchRequest& batch) {
    asked_ = batch.range;
    hlc::HybridClock& hlc = ranges_->ClockOf(batch.range);
    hlc.Forward(batch.txn.read_ts);
    kv::BatchResponse response = TryExecute(batch);
    response.read_ts = batch.txn.read_ts;
    response.observed_now = hlc.Now();
    return response;
  }

 private:
  struct Read {
    kv::Span span;
    kv::Timestamp ts;
    kv::TxnId txn;
  };
  using Result = std::variant<kv::Reply, kv::Refusal>;

  kv::BatchResponse TryExecute(const kv::BatchRequest& batch) {
    for (const kv::Guard& guard : batch.guards) {
      const auto newest = Newest(guard.key, kv::Timestamp::Max());
      if (newest.first != guard.version) return Refuse(kv::GuardFailed{guard.key});
      if (newest.first > batch.txn.read_ts) {
        return Refuse(kv::ReadUncertain{guard.key, newest.first});
      }
      reads_.push_back({kv::Span::Point(guard.key), batch.txn.read_ts, batch.txn.id});
    }
    kv::BatchResponse response;
    std::vector<kv::Reply> replies;
    for (const kv::Request& request : batch.requests) {
      Result result = std::visit([&](const auto& r) { return Evaluate(batch.txn, r); }, request);
      if (auto* refusal = std::get_if<kv::Refusal>(&result)) return Refuse(std::move(*refusal));
      replies.push_back(std::get<kv::Reply>(std::move(result)));
    }
    response.result = std::move(replies);
    return response;
  }

  std::pair<kv::Timestamp, const Version*> Newest(const kv::Key& key, kv::Timestamp at) const {
    const auto row = data.find(key);
    if (row == data.end()) return {};
    auto it = row->second.upper_bound(at);
    if (it == row->second.begin()) return {};
    --it;
    return {it->first, &it->second};
  }
  std::optional<kv::Refusal> Uncertain(const kv::TxnMeta& txn, const kv::Key& key) const {
    const kv::Timestamp version = Newest(key, txn.uncertainty_limit).first;
    if (version <= txn.read_ts) return std::nullopt;
    return kv::ReadUncertain{key, version};
  }

  Result Evaluate(const kv::TxnMeta& txn, const kv::GetRequest& r) {
    if (r.lock != kv::LockStrength::kNone) {
      const auto lock = ranges_->locks.find(r.key);
      if (lock != ranges_->locks.end() && lock->second.id != txn.id) {
        if (r.wait == kv::WaitPolicy::kSkip) return kv::Reply(kv::GetReply{.skipped = true});
        return kv::Refusal(kv::LockConflict{r.key, lock->second.label});
      }
      const kv::Timestamp newest = Newest(r.key, kv::Timestamp::Max()).first;
      if (newest > txn.read_ts) return kv::Refusal(kv::WriteTooOld{r.key, newest});
    }
    if (auto refusal = Uncertain(txn, r.key)) return *refusal;
    reads_.push_back({kv::Span::Point(r.key), txn.read_ts, txn.id});
    const auto [ts, version] = Newest(r.key, txn.read_ts);
    kv::GetReply reply{.version = ts};
    if (version != nullptr) reply.value = version->value;
    return kv::Reply(std::move(reply));
  }

  Result Evaluate(const kv::TxnMeta& txn, const kv::ScanRequest& r) {
    std::vector<kv::Key> keys;
    for (const auto& [key, versions] : data) {
      if (r.span.Contains(key)) keys.push_back(key);
    }
    if (r.reverse) std::reverse(keys.begin(), keys.end());
    kv::ScanReply reply;
    for (const kv::Key& key : keys) {
      if (auto refusal = Uncertain(txn, key)) return *refusal;
      const auto [ts, version] = Newest(key, txn.read_ts);
      if (version == nullptr || !version->value) continue;
      if (r.max_rows != 0 && static_cast<int64_t>(reply.rows.size()) == r.max_rows) {
        reply.resume = r.reverse ? kv::Key(reply.key(reply.rows.size() - 1)) : key;
        break;
      }
      reply.Append(key, *version->value, ts);
    }
    reads_.push_back({r.span, txn.read_ts, txn.id});
    return kv::Reply(std::move(reply));
  }

  std::optional<kv::Refusal> Changed(const std::vector<kv::Span>& spans, kv::Timestamp from,
                                     kv::Timestamp to) const {
    for (const kv::Span& span : spans) {
      for (auto row = data.lower_bound(span.start); row != data.end(); ++row) {
        if (!span.Contains(row->first)) break;
        const auto it = row->second.upper_bound(from);
        if (it == row->second.end() || it->first > to) continue;
        return kv::RefreshFailed{row->first, it->first};
      }
    }
    return std::nullopt;
  }
  // Its writers go above all reads, whatever their columns.
  std::optional<kv::Refusal> Changed(const std::vector<kv::ColumnRead>& reads, kv::Timestamp from,
                                     const kv::TxnId& txn, kv::Timestamp to) {
    for (const auto& [key, columns] : reads) {
      const auto intent = intents.find(key);
      if (intent != intents.end() && intent->second.txn != txn && intent->second.ts <= to) {
        return kv::RefreshFailed{key, intent->second.ts};
      }
      const Version* const seen = Newest(key, from).second;
      for (const auto& [ts, version] : data[key]) {
        if (ts <= from || ts > to) continue;
        const bool same = seen != nullptr && seen->value && version.value &&
                          (ChangedLetters(*seen->value, *version.value) & columns) == 0;
        if (!same) return kv::RefreshFailed{key, ts};
      }
      reads_.push_back({kv::Span::Point(key), to, txn});
    }
    return std::nullopt;
  }
  std::optional<kv::Refusal> NotHeld(const kv::HeldKeys& held) {
    const kv::Timestamp began = ranges_->FindRange(asked_)->second.lease_began;
    for (const kv::Guard& key : held.keys) {
      if (!held.since.empty() && held.since <= began) return kv::RefreshFailed{key.key, began};
      const auto [ts, version] = Newest(key.key, kv::Timestamp::Max());
      const bool live = version != nullptr && version->value.has_value();
      if ((live ? ts : kv::Timestamp()) != key.version) return kv::RefreshFailed{key.key, ts};
    }
    return std::nullopt;
  }
  Result Evaluate(const kv::TxnMeta& txn, const kv::RefreshRequest& r) {
    if (auto refusal = Changed(r.spans, r.from, txn.read_ts)) return *refusal;
    if (auto refusal = Changed(r.column_reads, r.from, txn.id, txn.read_ts)) return *refusal;
    if (auto refusal = NotHeld(r.held)) return *refusal;
    for (const kv::Guard& key : r.held.keys) {
      const auto intent = intents.find(key.key);
      if (intent != intents.end() && intent->second.txn != txn.id &&
          intent->second.ts <= txn.read_ts) {
        return kv::Refusal(kv::RefreshFailed{key.key, intent->second.ts});
      }
      reads_.push_back({kv::Span::Point(key.key), txn.read_ts, txn.id});
    }
    for (const auto& [key, intent] : intents) {
      if (intent.txn == txn.id || intent.ts <= r.from || intent.ts > txn.read_ts) continue;
      const bool read =
          std::ranges::any_of(r.spans, [&](const kv::Span& span) { return span.Contains(key); });
      if (read) return kv::Refusal(kv::RefreshFailed{key, intent.ts});
    }
    for (const kv::Span& span : r.spans) reads_.push_back({span, txn.read_ts, txn.id});
    return kv::Reply(kv::EmptyReply{});
  }

  // The lowest timestamp that the key takes from `txn`.
  kv::Timestamp Floor(const kv::TxnMeta& txn, const kv::Key& key) const {
    kv::Timestamp floor = Newest(key, kv::Timestamp::Max()).first.Next();
    for (const Read& read : reads_) {
      if (!read.span.Contains(key)) continue;
      floor = std::max(floor, read.txn == txn.id ? read.ts : read.ts.Next());
    }
    return floor;
  }
  // Nothing: they take `txn.read_ts`.
  std::optional<kv::Refusal> NoPlace(const kv::TxnMeta& txn, const std::vector<kv::Write>& writes) {
    std::optional<kv::NoPlace> refusal;
    for (const kv::Write& write : writes) {
      const auto intent = intents.find(write.key);
      const bool mine = intent != intents.end() && intent->second.txn == txn.id;
      if (mine && intent->second.ts == txn.read_ts) continue;
      kv::Timestamp floor = Floor(txn, write.key);
      if (mine) floor = std::max(floor, intent->second.ts);
      if (floor <= txn.read_ts) continue;
      reads_.push_back({kv::Span::Point(write.key), txn.read_ts, {}});
      if (!refusal || refusal->floor < floor) refusal = kv::NoPlace{write.key, floor};
    }
    if (!refusal) return std::nullopt;
    return *refusal;
  }

  Result Evaluate(const kv::TxnMeta& txn, const kv::CommitRequest& r) {
    if (const auto done = records.find(txn.id); done != records.end()) {
      return kv::Reply(kv::CommitReply{done->second});
    }
    const auto record = staged.find(txn.id);
    if (r.abortable && record != staged.end() &&
        record->second.state == kv::RecordState::kAborted) {
      return kv::Refusal(kv::TxnAborted{"its gateway has given it up"});
    }
    hlc::HybridClock& hlc = ranges_->ClockOf(asked_);
    if (hlc.Now() > r.expires_at) return kv::Refusal(kv::TxnAborted{"it began too late"});
    kv::Timestamp at = std::max(txn.read_ts, r.earliest);
    if (r.exact) {
      if (auto refusal = NoPlace(txn, r.writes)) return *std::move(refusal);
    }
    for (const kv::Write& write : r.writes) at = std::max(at, Floor(txn, write.key));
    for (const kv::Key& key : r.present) {
      const auto [ts, version] = Newest(key, kv::Timestamp::Max());
      if (version == nullptr || !version->value) return kv::Refusal(kv::RefreshFailed{key, ts});
      at = std::max(at, ts.Next());
    }
    if (!r.latest.empty() && at > r.latest) return kv::Refusal(kv::NoPlace{r.writes[0].key, at});
    if (auto refusal = Changed(r.reads, txn.read_ts, at)) return *refusal;
    if (auto refusal = Changed(r.column_reads, txn.read_ts, txn.id, at)) return *refusal;
    if (auto refusal = NotHeld(r.held)) return *refusal;
    for (const kv::Guard& key : r.held.keys) {
      reads_.push_back({kv::Span::Point(key.key), at, txn.id});
    }
    for (const kv::Key& key : r.present) reads_.push_back({kv::Span::Point(key), at, txn.id});
    for (const kv::Write& write : r.writes) data[write.key][at] = Version{write.value};
    // The validation was a read of all of it at the commit timestamp.
    for (const kv::Span& span : r.reads) reads_.push_back({span, at, txn.id});
    records[txn.id] = at;
    hlc.Forward(at);
    ranges_->EndTxn(asked_, txn.id);
    return kv::Reply(kv::CommitReply{at});
  }
  Result Evaluate(const kv::TxnMeta& txn, const kv::RollbackRequest&) {
    ranges_->EndTxn(asked_, txn.id);
    return kv::Reply(kv::EmptyReply{});
  }
  Result Evaluate(const kv::TxnMeta&, const kv::HeartbeatRequest&) {
    ++heartbeats;
    return kv::Reply(kv::EmptyReply{});
  }
  Result Evaluate(const kv::TxnMeta& txn, const kv::BulkWriteRequest& r) {
    for (const kv::Write& write : r.writes) {
      const auto [ts, version] = Newest(write.key, kv::Timestamp::Max());
      if (r.must_be_absent && version != nullptr && version->value) {
        return kv::Refusal(kv::DuplicateKey{write.key});
      }
    }
    for (const kv::Write& write : r.writes) data[write.key][txn.read_ts] = Version{write.value};
    for (const bool writes : {false, true}) {
      kv::SortedRows::Reader rows(r.rows);
      kv::KeyView key;
      std::string_view value;
      while (rows.Next(&key, &value)) {
        if (writes) {
          data[kv::Key(key)][txn.read_ts] = Version{std::string(value)};
          continue;
        }
        const auto [ts, version] = Newest(kv::Key(key), kv::Timestamp::Max());
        if (r.must_be_absent && version != nullptr && version->value) {
          return kv::Refusal(kv::DuplicateKey{kv::Key(key)});
        }
      }
    }
    return kv::Reply(kv::EmptyReply{});
  }
  Result Evaluate(const kv::TxnMeta&, const kv::ClearSpanRequest& r) {
    std::erase_if(data, [&](const auto& row) { return r.span.Contains(row.first); });
    return kv::Reply(kv::EmptyReply{});
  }
  Result Evaluate(const kv::TxnMeta&, const kv::SplitRequest& r) {
    ranges_->Split(r.key, clock_);
    return kv::Reply(kv::EmptyReply{});
  }
  // Only of spans that have not changed.
  Result Evaluate(const kv::TxnMeta& txn, const kv::ExportRequest& r) {
    if (auto refusal = Changed({r.span}, r.after, txn.read_ts)) return *refusal;
    reads_.push_back({r.span, txn.read_ts, txn.id});
    return kv::Reply(kv::ExportPage{});
  }
  Result Evaluate(const kv::TxnMeta&, const kv::DescribeRequest& r) {
    const auto range = ranges_->RangeOf(r.key);
    return kv::Reply(kv::DescribeReply{
        {.id = range->second.id, .span = {range->first, ""}, .leaseholder = *leaseholder_}});
  }

  bool IsExpired(const kv::StagedTxn& owner) {
    return ranges_->ClockOf(asked_).Now() > owner.expires_at.Plus(max_offset_us_);
  }
  Result Evaluate(const kv::TxnMeta& txn, const kv::StageRequest& r) {
    if (r.record.has_value()) {
      if (const auto done = records.find(txn.id); done != records.end()) {
        return kv::Reply(kv::RecordReply{kv::RecordState::kCommitted, done->second});
      }
      const auto record = staged.find(txn.id);
      const bool stands =
          record != staged.end() &&
          (record->second.state != kv::RecordState::kStaged || record->second.ts > txn.read_ts);
      if (stands) return kv::Reply(record->second);
    }
    if (ranges_->ClockOf(asked_).Now() > r.owner.expires_at) {
      return kv::Refusal(kv::Ambiguous{"it began too late"});
    }
    if (auto refusal = NoPlace(txn, r.writes)) return *std::move(refusal);
    for (const kv::Write& write : r.writes) {
      intents[write.key] = {txn.id, txn.read_ts, r.owner, write.value, clock_->MonotonicNs()};
    }
    ranges_->ClockOf(asked_).Forward(txn.read_ts);
    if (!r.record.has_value()) return kv::Reply(kv::EmptyReply{});
    staged[txn.id] = {kv::RecordState::kStaged, txn.read_ts, *r.record};
    return kv::Reply(staged[txn.id]);
  }

  uint64_t ResolveIn(const kv::TxnMeta& txn, const std::vector<kv::Span>& spans, bool commit) {
    const size_t before = intents.size();
    std::erase_if(intents, [&](const auto& entry) {
      const auto& [key, intent] = entry;
      const bool named =
          intent.txn == txn.id && ranges_->RangeOf(key)->second.id == asked_ &&
          std::ranges::any_of(spans, [&](const kv::Span& span) { return span.Contains(key); });
      if (named && commit && intent.ts == txn.read_ts) data[key][intent.ts] = {intent.value};
      return named;
    });
    ranges_->EndTxn(asked_, txn.id);
    return before - intents.size();
  }

  Result Evaluate(const kv::TxnMeta& txn, const kv::RecordRequest& r) {
    if (const auto done = records.find(txn.id); done != records.end() && !staged.contains(txn.id)) {
      return kv::Reply(kv::RecordReply{kv::RecordState::kCommitted, done->second});
    }
    using kv::RecordAction;
    using kv::RecordState;
    kv::RecordReply record;
    if (const auto it = staged.find(txn.id); it != staged.end()) record = it->second;
    if (record.state == RecordState::kNone) {
      if (IsExpired(r.owner)) return kv::Reply(kv::RecordReply{RecordState::kExpired});
      if (r.action != RecordAction::kAbort && r.action != RecordAction::kAbortIfNone) {
        return kv::Reply(record);
      }
      record.state = RecordState::kAborted;
    } else if (record.state == RecordState::kStaged) {
      const bool at = record.ts == txn.read_ts;
      if (r.action == RecordAction::kAbort || (r.action == RecordAction::kAbortAt && at)) {
        record.state = RecordState::kAborted;
      } else if (r.action == RecordAction::kCommit && at) {
        record.state = RecordState::kCommitted;
        records[txn.id] = record.ts;
      } else {
        return kv::Reply(record);
      }
    } else if (r.action == RecordAction::kForget) {
      record.writes = {};
    }
    staged[txn.id] = record;
    const bool commit = record.state == RecordState::kCommitted;
    kv::TxnMeta at = txn;
    if (commit) at.read_ts = record.ts;
    record.resolved = ResolveIn(at, r.resolve, commit);
    return kv::Reply(record);
  }
  Result Evaluate(const kv::TxnMeta& txn, const kv::ProbeRequest& r) {
    kv::CountReply reply;
    for (const kv::Span& span : r.spans) {
      reads_.push_back({span, txn.read_ts, {}});
      for (const auto& [key, intent] : intents) {
        reply.count += intent.txn == txn.id && intent.ts == txn.read_ts && span.Contains(key);
      }
    }
    return kv::Reply(reply);
  }
  Result Evaluate(const kv::TxnMeta& txn, const kv::ResolveRequest& r) {
    ResolveIn(txn, r.spans, r.commit);
    return kv::Reply(kv::CountReply{});
  }
  // As if nobody could change the keys for a second.
  Result Evaluate(const kv::TxnMeta& txn, const kv::HoldRequest& r) {
    for (const kv::Guard& guard : r.guards) {
      if (Newest(guard.key, kv::Timestamp::Max()).first != guard.version) {
        return kv::Refusal(kv::GuardFailed{guard.key});
      }
    }
    const kv::Timestamp until = ranges_->ClockOf(asked_).Now().Plus(1'000'000);
    for (const kv::Guard& guard : r.guards) {
      reads_.push_back({kv::Span::Point(guard.key), until, txn.id});
    }
    return kv::Reply(kv::HoldReply{until});
  }
  Result Evaluate(const kv::TxnMeta&, const kv::UnlockRequest&) {
    return kv::Refusal(kv::Unavailable{"this range keeps locks until their transaction ends"});
  }
  Result Evaluate(const kv::TxnMeta&, const kv::ReserveRequest&) {
    return kv::Reply(kv::CountReply{});
  }
  Result Evaluate(const kv::TxnMeta&, const kv::CommittedRequest&) {
    return kv::Reply(kv::EmptyReply{});
  }
  Result Evaluate(const kv::TxnMeta&, const kv::SettleRequest& r) {
    kv::SettleReply settled;
    for (const kv::Settlement& part : r.parts) {
      const kv::TxnMeta txn{.id = part.txn, .read_ts = part.at, .uncertainty_limit = part.at};
      Result result =
          std::visit([&](const auto& request) { return Evaluate(txn, request); }, part.request);
      kv::Reply& reply = std::get<kv::Reply>(result);
      if (auto* const record = std::get_if<kv::RecordReply>(&reply)) {
        settled.parts.emplace_back(std::move(*record));
      } else {
        settled.parts.emplace_back(std::get<kv::CountReply>(reply));
      }
    }
    return kv::Reply(std::move(settled));
  }
  Result Evaluate(const kv::TxnMeta&, const kv::StageSpansRequest&) {
    return kv::Refusal(kv::Unavailable{"it takes no large transactions"});
  }
  Result Evaluate(const kv::TxnMeta&, const kv::WaitsRequest&) {
    return kv::Reply(kv::WaitsReply{});
  }
  Result Evaluate(const kv::TxnMeta&, const kv::WantsRequest&) {
    return kv::Reply(kv::WantsReply{});
  }

  FakeRanges* const ranges_;
  const kv::NodeId* const leaseholder_;
  const Clock* const clock_;
  const int64_t max_offset_us_;
  kv::RangeId asked_;  // while a request is executed
  std::vector<Read> reads_;
};

}  // namespace steno::txn
