#include "kv/txn/commit/settle_together.h"

#include <algorithm>
#include <map>
#include <variant>

#include "kv/txn/txn_ids.h"

namespace steno::txn {
namespace {

using kv::RecordAction;
using kv::RecordReply;
using kv::RecordState;

// Transactions that write more have requests of their own.
constexpr uint64_t kKeysMax = 256;
// What one command takes.
constexpr size_t kPartsMax = 128;
constexpr size_t kSettledKeysMax = 4096;

bool IsLarge(const Unsettled& unsettled) {
  return unsettled.owner.began == kLargeBegan;
}

// A commit whose record is asked for together with others.
struct Member {
  Unsettled commit;
  RangeCache::SpansByRange elsewhere;  // its keys in other ranges than the record's
  uint64_t beside_record = 0;          // how many others there are
  bool failed = false;                 // a step of it has
};

bool HasCommitted(const Member& member, const std::optional<kv::SettledPart>& answer) {
  const auto* const record = answer.has_value() ? std::get_if<RecordReply>(&*answer) : nullptr;
  return record != nullptr && record->state == RecordState::kCommitted &&
         record->ts == member.commit.ts && record->resolved == member.beside_record;
}

bool IsResolved(const std::optional<kv::SettledPart>& answer) {
  const auto* const left = answer.has_value() ? std::get_if<kv::CountReply>(&*answer) : nullptr;
  return left != nullptr && left->count == 0;
}

size_t KeysOf(const kv::Settlement& settlement) {
  const auto* const record = std::get_if<kv::RecordRequest>(&settlement.request);
  return record != nullptr ? record->resolve.size()
                           : std::get<kv::ResolveRequest>(settlement.request).spans.size();
}

}  // namespace

void SettleTogether::Add(Unsettled unsettled) {
  // What has failed is about to be tried again, and would meet its own intents. Those of a large
  // one are in the way of many.
  if (unsettled.action != RecordAction::kCommit || IsLarge(unsettled)) {
    return scope_->Start(executor_, SettleAlone(std::move(unsettled)));
  }
  bool hurries;
  {
    absl::MutexLock lock(&mu_);
    hurries = clock_->MonotonicNs() < hurry_until_ns_;
    waiting_.push_back(std::move(unsettled));
  }
  if (!hurries) return KeepTurning();
  // Behind those who commit at this moment, too.
  scope_->Spawn(executor_, SettleWaiting());
}

void SettleTogether::HurryUntil(int64_t ns) {
  {
    absl::MutexLock lock(&mu_);
    hurry_until_ns_ = std::max(hurry_until_ns_, ns);
    if (waiting_.empty()) return;
  }
  scope_->Spawn(executor_, SettleWaiting());
}

void SettleTogether::KeepTurning() {
  {
    absl::MutexLock lock(&mu_);
    if (std::exchange(turning_, true)) return;
  }
  scope_->Spawn(executor_, Turn());
}

// Followers hear no announcements, so an intent must be gone before they serve reads at its time.
int64_t SettleTogether::PauseNs() const {
  // Two each to stage, to commit the record and to resolve.
  constexpr int64_t kRoundTrips = 6;
  const int64_t spare_us = limits_.closed_lag_us() - kRoundTrips * limits_.round_trip_us();
  return std::min(kPauseNsMax, spare_us / 2 * 1000);
}

bool SettleTogether::IsDue(int64_t now_ns) const {
  size_t keys = 0;
  for (const Unsettled& commit : waiting_) {
    if (!commit.may_wait) return true;
    keys += commit.writes.keys;
  }
  return keys >= limits_.keys || now_ns >= pause_until_ns_ || now_ns < hurry_until_ns_;
}

Task<void> SettleTogether::Turn() {
  std::vector<kv::Settlement> records;
  for (;;) {
    co_await Sleep(kTurnNs);
    const int64_t now_ns = clock_->MonotonicNs();
    const int64_t pause_ns = PauseNs();
    absl::MutexLock lock(&mu_);
    if (!IsDue(now_ns)) continue;
    if (!waiting_.empty()) pause_until_ns_ = now_ns + pause_ns;
    turning_ = false;
    records.swap(to_forget_);
    break;
  }
  scope_->Start(executor_, Forget(std::move(records)));
  co_await SettleWaiting();
}

Task<void> SettleTogether::SettleWaiting() {
  std::vector<Unsettled> commits;
  {
    absl::MutexLock lock(&mu_);
    commits.swap(waiting_);
  }
  std::vector<Member> members;
  std::vector<Part> records;
  for (Unsettled& commit : commits) {
    RangeCache::SpansByRange spans;
    // HasCommitted counts one intent for each span.
    const bool lists_keys = std::ranges::all_of(commit.writes.spans, &kv::Span::point);
    const bool has_company = commits.size() > 1 && commit.writes.keys <= kKeysMax && lists_keys;
    if (has_company) spans = router_->ranges().ByRange(commit.writes.spans);
    const auto anchored = std::ranges::find_if(spans, [&commit](const auto& range) {
      return std::ranges::count(range.second, commit.owner.anchor, &kv::Span::start) > 0;
    });
    if (anchored == spans.end()) {
      scope_->Start(executor_, SettleAlone(std::move(commit)));
      continue;
    }
    // What is in the anchor's range goes with the record.
    auto [range, beside] = std::move(*anchored);
    spans.erase(anchored);
    const uint64_t beside_record = beside.size();
    kv::RecordRequest request{commit.owner, RecordAction::kCommit, std::move(beside)};
    records.push_back({range, {commit.txn, commit.ts, std::move(request)}, members.size()});
    members.push_back({std::move(commit), std::move(spans), beside_record});
  }
  co_await AskAll(&records);
  std::vector<Part> intents;
  for (const Part& record : records) {
    Member& member = members[record.commit];
    member.failed = !HasCommitted(member, record.answer);
    if (member.failed) continue;
    for (auto& [range, spans] : member.elsewhere) {
      kv::ResolveRequest request{.spans = std::move(spans), .commit = true};
      intents.push_back(
          {range, {member.commit.txn, member.commit.ts, std::move(request)}, record.commit});
    }
  }
  co_await AskAll(&intents);
  for (const Part& part : intents) members[part.commit].failed |= !IsResolved(part.answer);
  for (Member& member : members) {
    if (member.failed) {
      scope_->Start(executor_, SettleAlone(std::move(member.commit)));
    } else {
      ForgetLater(member.commit);
    }
  }
}

// Each step may have been done before.
Task<void> SettleTogether::SettleAlone(Unsettled unsettled) {
  const kv::WriteSet& writes = unsettled.writes;
  const std::optional<kv::Reply> reply =
      co_await router_->Ask(unsettled.txn, unsettled.ts,
                            kv::RecordRequest{unsettled.owner, unsettled.action, writes.spans});
  const auto* const record = reply.has_value() ? std::get_if<RecordReply>(&*reply) : nullptr;
  // Where the record cannot be asked, whoever meets an intent will.
  if (record == nullptr || record->state == RecordState::kStaged) co_return;
  const bool committed = record->state == RecordState::kCommitted;
  // Borders may have made more intents of a large one than it has asked for.
  const bool large = IsLarge(unsettled);
  if (large || record->resolved < writes.keys) {
    // What is in the record's range went with it.
    std::vector<kv::Span> left = router_->ranges().Apart(unsettled.owner.anchor, writes.spans);
    if (large || record->resolved + left.size() < writes.keys) left = writes.spans;
    const kv::Timestamp at = committed ? record->ts : unsettled.ts;
    if (!co_await router_->Resolve(unsettled.txn, at, std::move(left), committed)) co_return;
  }
  if (committed) ForgetLater(unsettled);
}

void SettleTogether::ForgetLater(const Unsettled& settled) {
  {
    absl::MutexLock lock(&mu_);
    to_forget_.push_back(
        {settled.txn, settled.ts, kv::RecordRequest{settled.owner, RecordAction::kForget}});
  }
  KeepTurning();
}

// Where that fails, the range has it done once the record is old.
Task<void> SettleTogether::Forget(std::vector<kv::Settlement> records) {
  std::vector<Part> parts;
  for (kv::Settlement& record : records) {
    auto& request = std::get<kv::RecordRequest>(record.request);
    if (records.size() == 1) {
      (void)co_await router_->Ask(record.txn, record.at, std::move(request));
    } else {
      const kv::RangeId range = router_->ranges().RangeOf(request.owner.anchor);
      parts.push_back({range, std::move(record)});
    }
  }
  co_await AskAll(&parts);
}

Task<void> SettleTogether::AskAll(std::vector<Part>* parts) {
  struct Group {
    std::vector<Part*> parts;
    size_t keys = 0;
  };
  std::map<kv::RangeId, Group> by_range;
  std::vector<Future<bool>> asked;
  const auto ask = [&](Group* group) {
    const Promise<bool> done;
    asked.push_back(done.GetFuture());
    scope_->Start(executor_, Ask(std::exchange(*group, {}).parts, done));
  };
  for (Part& part : *parts) {
    Group& group = by_range[part.range];
    if (group.parts.size() == kPartsMax || group.keys >= kSettledKeysMax) ask(&group);
    group.parts.push_back(&part);
    group.keys += KeysOf(part.settlement);
  }
  for (auto& [range, group] : by_range) ask(&group);
  for (Future<bool>& done : asked) co_await std::move(done);
}

Task<void> SettleTogether::Ask(std::vector<Part*> parts, Promise<bool> done) {
  kv::SettleRequest request;
  request.parts.reserve(parts.size());
  kv::Timestamp latest;
  for (Part* const part : parts) {
    latest = std::max(latest, part->settlement.at);
    request.parts.push_back(std::move(part->settlement));
  }
  std::optional<kv::Reply> reply = co_await router_->Ask(kNoTxn, latest, std::move(request));
  auto* const settled = reply.has_value() ? std::get_if<kv::SettleReply>(&*reply) : nullptr;
  if (settled != nullptr && settled->parts.size() == parts.size()) {
    for (size_t i = 0; i < parts.size(); ++i) parts[i]->answer = std::move(settled->parts[i]);
  }
  done.Set(true);
}

}  // namespace steno::txn
