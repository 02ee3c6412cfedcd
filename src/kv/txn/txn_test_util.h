// A cluster of a few ranges for the tests of this module: real semantics over a std::map, on
// virtual time, with answers and requests that get lost, or come late, on command.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/rng.h"
#include "kv/api/keys.h"
#include "kv/api/node_batch.h"
#include "kv/api/request_info.h"
#include "kv/hlc/hybrid_clock.h"
#include "kv/txn/router.h"
#include "runtime/clock.h"
#include "runtime/task.h"
#include "testing/letter_columns.h"
#include "testing/virtual_time.h"

namespace steno::txn {

// A wall clock that is off by a constant.
class SkewedClock : public Clock {
 public:
  SkewedClock(const Clock* base, int64_t skew_us) : base_(base), skew_us_(skew_us) {}
  int64_t MonotonicNs() const override { return base_->MonotonicNs(); }
  int64_t WallUs() const override { return base_->WallUs() + skew_us_; }

 private:
  const Clock* const base_;
  const int64_t skew_us_;
};

enum class Fault {
  kNone,
  kLoseRequest,    // no answer, not executed
  kLoseAnswer,     // no answer, executed
  kUnavailable,    // refused, not executed
  kOverloaded,     // likewise
  kAmbiguousLost,  // the range does not know; not executed
  kAmbiguousDone,  // the range does not know; executed
  kNotLeaseholder,
  kDistrustedClock,
  kLate,  // no answer; executed some time later
};

class FakeCluster : public NodeSender {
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
  // How long an intent may be in the way before others settle it, and an older one in that of a
  // commit.
  static constexpr int64_t kPatienceNs = 1'000'000'000;
  static constexpr int64_t kYieldNs = 50'000'000;

  FakeCluster(const Clock* clock, int64_t max_offset_us)
      : clock_(clock), max_offset_us_(max_offset_us) {
    Range& first = ranges_[""];
    first.id = kv::RangeId(1);
    first.hlc = std::make_unique<hlc::HybridClock>(clock, max_offset_us);
  }

  kv::NodeId leaseholder{1};
  bool node_batches = false;
  bool SendsNodeBatches() const override { return node_batches; }
  // Called for each request; the faults of tests.
  std::function<Fault(const kv::BatchRequest&)> fault = [](const kv::BatchRequest&) {
    return Fault::kNone;
  };
  // Called before each execution at the leaseholder.
  std::function<void(kv::NodeId, const kv::BatchRequest&)> observe = [](kv::NodeId,
                                                                        const kv::BatchRequest&) {};
  // How long a request and an answer travel.
  std::function<int64_t()> delay_ns = [] { return 0; };
  // How late a request is that comes late.
  std::function<int64_t()> late_ns = [] { return 0; };

  std::map<kv::Key, Versions> data;
  std::map<kv::Key, Intent> intents;
  std::map<kv::TxnId, kv::Timestamp> records;  // of what has committed
  std::map<kv::TxnId, kv::RecordReply> staged;
  std::map<kv::Key, kv::TxnMeta> locks;  // exclusive ones only
  int heartbeats = 0;
  hlc::HybridClock& hlc() { return *ranges_.begin()->second.hlc; }
  size_t ranges() const { return ranges_.size(); }

  // Makes a range begin there, whose leaseholder has that clock.
  void Split(const kv::Key& key, const Clock* clock) {
    const auto left = std::prev(ranges_.upper_bound(key));
    if (left->first == key) return;
    Range right;
    right.id = kv::RangeId(ranges_.size() + 1);
    right.generation = left->second.generation = ++generation_;
    right.hlc = std::make_unique<hlc::HybridClock>(clock, max_offset_us_);
    right.hlc->Forward(left->second.hlc->Latest());
    right.lease_began = right.hlc->Latest();
    // The right half begins without locks, and who waits for one is told of it.
    const auto next = std::next(left);
    const auto moves = [&](const kv::Key& k) {
      return k >= key && (next == ranges_.end() || k < next->first);
    };
    std::erase_if(locks, [&](const auto& lock) { return moves(lock.first); });
    for (auto& [k, waiters] : waiters_) {
      if (!moves(k)) continue;
      for (const Waiter& waiter : std::exchange(waiters, {})) waiter.turn.Set(true);
    }
    ranges_[key] = std::move(right);
  }

  // All leases change, and locks are lost with them.
  void LoseLocks() {
    locks.clear();
    for (auto& [start, range] : ranges_) range.lease_began = range.hlc->Now();
  }

  // Its gateway is silent for so long that all ranges end it.
  void EndSilent(const kv::TxnId& txn) {
    for (const auto& [start, range] : ranges_) {
      asked_ = range.id;
      EndTxn(txn);
    }
  }

  Task<std::optional<kv::BatchResponse>> SendTo(kv::NodeId node,
                                                kv::BatchRequest request) override {
    const Fault what = fault(request);
    if (const int64_t ns = delay_ns(); ns > 0) co_await Sleep(ns);
    observe(node, request);
    if (what == Fault::kLate) {
      late_.Start(co_await CurrentExecutor{}, ExecuteLate(std::move(request), late_ns()));
      co_return std::nullopt;
    }
    if (what == Fault::kLoseRequest) co_return std::nullopt;
    if (what == Fault::kUnavailable) co_return Refuse(kv::Unavailable{"out of order"});
    if (what == Fault::kOverloaded) co_return Refuse(kv::Unavailable{"too many requests", true});
    if (what == Fault::kDistrustedClock) co_return Refuse(kv::TxnAborted{"the clock was wrong"});
    if (what == Fault::kNotLeaseholder) co_return Refuse(kv::NotLeaseholder{});
    if (what == Fault::kAmbiguousLost) co_return Refuse(kv::Ambiguous{"the lease was lost"});
    if (node != leaseholder) co_return Refuse(kv::NotLeaseholder{leaseholder});
    kv::BatchResponse response = co_await Serve(std::move(request));
    if (const int64_t ns = delay_ns(); ns > 0) co_await Sleep(ns);
    if (what == Fault::kLoseAnswer) co_return std::nullopt;
    if (what == Fault::kAmbiguousDone) co_return Refuse(kv::Ambiguous{"the lease was lost"});
    co_return response;
  }

 private:
  struct Range {
    kv::RangeId id;
    uint64_t generation = 0;
    std::unique_ptr<hlc::HybridClock> hlc;
    kv::Timestamp lease_began;
  };
  struct Read {
    kv::Span span;
    kv::Timestamp ts;
    kv::TxnId txn;
  };
  struct Waiter {
    kv::TxnId txn;
    Promise<bool> turn;  // false: the transaction has ended
  };
  using Result = std::variant<kv::Reply, kv::Refusal>;

  static kv::BatchResponse Refuse(kv::Refusal refusal) {
    kv::BatchResponse response;
    response.result = std::move(refusal);
    return response;
  }

  Task<void> ExecuteLate(kv::BatchRequest request, int64_t ns) {
    co_await Sleep(ns);
    (void)co_await Serve(std::move(request));
  }

  Task<void> ServePart(kv::BatchRequest part, kv::Respond respond) {
    respond(co_await Serve(std::move(part)));
  }

  // Waits for locks and intents.
  Task<kv::BatchResponse> Serve(kv::BatchRequest request) {
    if (!request.ranges.empty()) {
      Executor* const executor = co_await CurrentExecutor{};
      const kv::ExecuteAtRange execute = [this, executor](kv::BatchRequest part, kv::Respond done) {
        late_.Start(executor, ServePart(std::move(part), std::move(done)));
      };
      const Promise<kv::BatchResponse> all;
      kv::Respond respond = [all](kv::BatchResponse response) { all.Set(std::move(response)); };
      co_await kv::ServeNodeBatch(std::move(request), execute, std::move(respond));
      co_return co_await all.GetFuture();
    }
    const int64_t began_ns = clock_->MonotonicNs();
    kv::Timestamp limit;
    for (;;) {
      if (auto wrong = WrongRange(request)) co_return Refuse(*std::move(wrong));
      if (limit.empty()) {
        // What was acknowledged before is not above this clock.
        limit = std::max(request.txn.read_ts,
                         std::min(request.txn.uncertainty_limit, ClockOf(request.range).Now()));
      }
      if (const std::optional<kv::Key> taken = TakeLocks(request)) {
        Promise<bool> turn;
        waiters_[*taken].push_back({request.txn.id, turn});
        if (!co_await turn.GetFuture()) {
          co_return Refuse(kv::TxnAborted{"the transaction has ended"});
        }
        continue;
      }
      const auto in_way = InWay(request, limit);
      if (in_way == intents.end()) {
        kv::BatchResponse response = Execute(request);
        const bool newer =
            !response.ok() && (std::holds_alternative<kv::ReadUncertain>(response.refusal()) ||
                               std::holds_alternative<kv::WriteTooOld>(response.refusal()));
        if (!newer || !std::exchange(request.txn.can_forward_read_ts, false)) co_return response;
        limit = request.txn.read_ts = request.txn.uncertainty_limit = ClockOf(request.range).Now();
        continue;
      }
      const Intent& intent = in_way->second;
      const auto* stage = std::get_if<kv::StageRequest>(&request.requests[0]);
      const bool younger = stage != nullptr && std::pair(stage->owner.began, request.txn.id) >
                                                   std::pair(intent.owner.began, intent.txn);
      const int64_t now_ns = clock_->MonotonicNs();
      const bool yield = younger && now_ns - began_ns >= kYieldNs;
      if (yield || now_ns - intent.since_ns >= kPatienceNs) {
        co_return Refuse(
            kv::IntentInWay{in_way->first, intent.txn, intent.ts, intent.owner, yield});
      }
      co_await Sleep(1'000'000);
    }
  }

  std::map<kv::Key, Range>::iterator RangeOf(const kv::Key& key) {
    return std::prev(ranges_.upper_bound(key));
  }
  std::map<kv::Key, Range>::iterator FindRange(kv::RangeId id) {
    return std::ranges::find_if(ranges_, [id](const auto& r) { return r.second.id == id; });
  }
  hlc::HybridClock& ClockOf(kv::RangeId id) { return *FindRange(id)->second.hlc; }

  std::optional<kv::Refusal> WrongRange(const kv::BatchRequest& request) {
    const auto range = FindRange(request.range);
    const auto next = std::next(range);
    bool wrong = false;
    kv::VisitSpans(request, [&](kv::KeyView start, kv::KeyView end) {
      wrong = wrong || start < range->first ||
              (next != ranges_.end() && (start >= next->first || end > next->first));
    });
    if (!wrong) return std::nullopt;
    kv::WrongRange refusal;
    for (auto it = ranges_.begin(); it != ranges_.end(); ++it) {
      const kv::Key end =
          std::next(it) == ranges_.end() ? kv::keys::kGlobalMax : std::next(it)->first;
      refusal.ranges.push_back({.id = it->second.id,
                                .span = {it->first, end},
                                .replicas = {kv::NodeId(1), kv::NodeId(2), kv::NodeId(3)},
                                .leaseholder = {},
                                .generation = it->second.generation});
    }
    return refusal;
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

  // The key to wait for, if a lock is held by another; takes all locks otherwise.
  std::optional<kv::Key> TakeLocks(const kv::BatchRequest& batch) {
    for (const kv::Request& request : batch.requests) {
      const auto* get = std::get_if<kv::GetRequest>(&request);
      if (get == nullptr || get->lock == kv::LockStrength::kNone) continue;
      const auto [it, mine] = locks.try_emplace(get->key, batch.txn);
      if (mine || it->second.id == batch.txn.id) continue;
      if (get->wait == kv::WaitPolicy::kBlock) return get->key;
    }
    return std::nullopt;
  }
  // In the range that is asked.
  void EndTxn(const kv::TxnId& txn) {
    for (auto& [key, waiters] : waiters_) {
      if (RangeOf(key)->second.id != asked_) continue;
      std::erase_if(waiters, [&](const Waiter& waiter) {
        if (waiter.txn != txn) return false;
        waiter.turn.Set(false);
        return true;
      });
    }
    for (auto it = locks.begin(); it != locks.end();) {
      if (it->second.id != txn || RangeOf(it->first)->second.id != asked_) {
        ++it;
        continue;
      }
      for (const Waiter& waiter : std::exchange(waiters_[it->first], {})) waiter.turn.Set(true);
      it = locks.erase(it);
    }
  }

  kv::BatchResponse Execute(const kv::BatchRequest& batch) {
    asked_ = batch.range;
    hlc::HybridClock& hlc = ClockOf(batch.range);
    hlc.Forward(batch.txn.read_ts);
    kv::BatchResponse response = TryExecute(batch);
    response.read_ts = batch.txn.read_ts;
    response.observed_now = hlc.Now();
    return response;
  }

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
      const auto lock = locks.find(r.key);
      if (lock != locks.end() && lock->second.id != txn.id) {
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
    const kv::Timestamp began = FindRange(asked_)->second.lease_began;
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
    hlc::HybridClock& hlc = ClockOf(asked_);
    if (hlc.Now() > r.expires_at) return kv::Refusal(kv::TxnAborted{"it began too late"});
    kv::Timestamp at = txn.read_ts;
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
    EndTxn(txn.id);
    return kv::Reply(kv::CommitReply{at});
  }
  Result Evaluate(const kv::TxnMeta& txn, const kv::RollbackRequest&) {
    EndTxn(txn.id);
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
    Split(r.key, clock_);
    return kv::Reply(kv::EmptyReply{});
  }
  // Only of spans that have not changed.
  Result Evaluate(const kv::TxnMeta& txn, const kv::ExportRequest& r) {
    if (auto refusal = Changed({r.span}, r.after, txn.read_ts)) return *refusal;
    reads_.push_back({r.span, txn.read_ts, txn.id});
    return kv::Reply(kv::ExportPage{});
  }
  Result Evaluate(const kv::TxnMeta&, const kv::DescribeRequest& r) {
    const auto range = RangeOf(r.key);
    return kv::Reply(kv::DescribeReply{
        {.id = range->second.id, .span = {range->first, ""}, .leaseholder = leaseholder}});
  }

  bool IsExpired(const kv::StagedTxn& owner) {
    return ClockOf(asked_).Now() > owner.expires_at.Plus(max_offset_us_);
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
    if (ClockOf(asked_).Now() > r.owner.expires_at) {
      return kv::Refusal(kv::Ambiguous{"it began too late"});
    }
    if (auto refusal = NoPlace(txn, r.writes)) return *std::move(refusal);
    for (const kv::Write& write : r.writes) {
      intents[write.key] = {txn.id, txn.read_ts, r.owner, write.value, clock_->MonotonicNs()};
    }
    ClockOf(asked_).Forward(txn.read_ts);
    if (!r.record.has_value()) return kv::Reply(kv::EmptyReply{});
    staged[txn.id] = {kv::RecordState::kStaged, txn.read_ts, *r.record};
    return kv::Reply(staged[txn.id]);
  }

  uint64_t ResolveIn(const kv::TxnMeta& txn, const std::vector<kv::Span>& spans, bool commit) {
    const size_t before = intents.size();
    std::erase_if(intents, [&](const auto& entry) {
      const auto& [key, intent] = entry;
      const bool named =
          intent.txn == txn.id && RangeOf(key)->second.id == asked_ &&
          std::ranges::any_of(spans, [&](const kv::Span& span) { return span.Contains(key); });
      if (named && commit && intent.ts == txn.read_ts) data[key][intent.ts] = {intent.value};
      return named;
    });
    EndTxn(txn.id);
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
    const kv::Timestamp until = ClockOf(asked_).Now().Plus(1'000'000);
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

  const Clock* const clock_;
  const int64_t max_offset_us_;
  std::map<kv::Key, Range> ranges_;  // by first key
  uint64_t generation_ = 0;
  kv::RangeId asked_;  // while a request is executed
  std::vector<Read> reads_;
  std::map<kv::Key, std::vector<Waiter>> waiters_;
  TaskScope late_;
};

}  // namespace steno::txn
