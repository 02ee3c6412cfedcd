#include "coord/leases.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/log.h"
#include "base/status_macros.h"
#include "kv/api/txn_retries.h"

namespace steno::coord {
namespace {

constexpr int64_t kTickNs = 500'000'000;
// A step comes sooner to end a lease on time, but not sooner than this.
constexpr int64_t kTickMinNs = 100'000'000;
constexpr int64_t kIdleTickNs = 3'000'000'000;
// What one step may add to the clock.
constexpr int64_t kTickMaxNs = 1'500'000'000;
// How long a keeper may be silent before another takes over.
constexpr int64_t kSilenceNs = 4'000'000'000;
// The clock may lag by a step as a lease is renewed, and by the commit of the one before.
constexpr int64_t kSlackUs = LeaseSlack::kMostUs;
static_assert(kSlackUs == 2 * kTickMaxNs / 1000);
constexpr size_t kRenewalsMax = 1024;
// Rounds of renewals take so long each, in the long run; some may come in a row.
constexpr int64_t kRoundNs = 200'000'000;
constexpr int64_t kRoundsAheadNs = 5 * kRoundNs;
// Whoever renews more often than once in so long for a while has those wait that live for longer.
constexpr int64_t kRenewalNs = 1'000'000'000;
constexpr int64_t kRenewalsAheadNs = 5 * kRenewalNs;
constexpr int64_t kLongTtlMs = 15'000;
constexpr size_t kTtlsMax = 1 << 17;
// More leases are looked through less often.
constexpr int64_t kFewLeases = 10'000;
constexpr int64_t kLookEveryUs = 3'000'000;
// The top bits of the ids of LeaseOwner::kSqlLock.
constexpr int64_t kOwnerMask = int64_t{0x7fff} << 48;
constexpr int64_t kSqlLockTag = int64_t{0x5351} << 48;

kv::Error CorruptLease() {
  return {.kind = kv::ErrorKind::kInternal, .message = "a damaged record of leases"};
}

Task<kv::KvResult<LeaseClock>> ReadClock(kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const kv::GetResult record, co_await txn->Get(LeaseClockKey(), {}));
  if (!record.value.has_value()) co_return LeaseClock();
  const std::optional<LeaseClock> clock = DecodeLeaseClock(*record.value);
  if (!clock.has_value()) co_return CorruptLease();
  co_return *clock;
}

void PutClock(LeaseClock clock, kv::Txn* txn) {
  ++clock.beats;
  txn->Put(LeaseClockKey(), EncodeLeaseClock(clock));
}

void PutLease(const LeaseRecord& lease, kv::Txn* txn) {
  kv::Write write = ToWrite(lease);
  txn->Put(std::move(write.key), *std::move(write.value));
}

int64_t DeadlineAt(int64_t time_us, int64_t ttl_ms) {
  return time_us + ttl_ms * 1000 + kSlackUs;
}

}  // namespace

LeaseOwner OwnerOfLease(int64_t lease) {
  return (lease & kOwnerMask) == kSqlLockTag ? LeaseOwner::kSqlLock : LeaseOwner::kEtcdClient;
}

Leases::Leases(kv::Db* db, Keys* keys, const Clock* clock, uint64_t self, Executor* executor,
               TaskScope* scope)
    : db_(db),
      keys_(keys),
      clock_(clock),
      self_(self),
      executor_(executor),
      renewals_(executor, scope, kRenewalsMax,
                [this](Renewals* renewals) { return RenewAll(renewals); }),
      rng_(self) {}

Task<kv::KvResult<bool>> Leases::TryGrant(LeaseRecord* lease) {
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "leases"});
  CO_ASSIGN_OR_RETURN(LeaseClock clock, co_await ReadClock(txn.get()));
  CO_ASSIGN_OR_RETURN(const kv::GetResult there, co_await txn->Get(LeaseRow(lease->id), {}));
  if (there.value.has_value()) {
    co_await txn->Rollback();
    co_return false;
  }
  lease->deadline_us = DeadlineAt(clock.time_us, lease->ttl_ms);
  PutLease(*lease, txn.get());
  const bool starts_clock = clock.keeper == 0;
  if (starts_clock) {
    clock.keeper = self_;
    PutClock(clock, txn.get());
  }
  CO_RETURN_IF_ERROR(co_await txn->Commit());
  if (starts_clock) {
    absl::MutexLock lock(&mu_);
    wake_.Set(true);
  }
  NoteTtl(*lease);
  co_return true;
}

Task<KeysResult<LeaseRecord>> Leases::Grant(int64_t lease, int64_t ttl_ms, LeaseOwner owner) {
  if (ttl_ms > kTtlMsMax) {
    co_return KeysError{Problem::kLeaseTooLong, "a lease lives for 9,000,000,000 s at most"};
  }
  LeaseRecord record{.id = lease, .ttl_ms = std::max(ttl_ms, kTtlMsMin)};
  for (;;) {
    if (lease == 0) {
      absl::MutexLock lock(&mu_);
      record.id = static_cast<int64_t>(rng_.Next() >> 1) | 1;
      if (owner == LeaseOwner::kSqlLock) record.id = (record.id & ~kOwnerMask) | kSqlLockTag;
      if (OwnerOfLease(record.id) != owner) continue;
    }
    const kv::KvResult<bool> granted =
        co_await kv::RetryTxn<bool>({}, [&] { return TryGrant(&record); });
    if (!granted.has_value()) co_return FromKvError(granted.error());
    if (*granted) co_return record;
    if (lease != 0) co_return KeysError{Problem::kLeaseExists, "there is such a lease"};
  }
}

Task<kv::KvResult<std::vector<Leases::Renewed>>> Leases::RenewIn(kv::Txn* txn, int64_t time_us,
                                                                 const Renewals* renewals) {
  std::vector<kv::Key> rows;
  for (const Renewal& renewal : *renewals) rows.push_back(LeaseRow(renewal.lease));
  std::vector<kv::Key> asked = rows;
  CO_ASSIGN_OR_RETURN(const auto found, co_await txn->MultiGet(std::move(asked), {}));
  std::vector<Renewed> answers;
  std::map<int64_t, LeaseRecord> renewed;  // the same may be there twice
  for (size_t i = 0; i < rows.size(); ++i) {
    if (!found[i].value.has_value()) {
      answers.emplace_back(std::optional<LeaseRecord>());
      continue;
    }
    std::optional<LeaseRecord> lease = DecodeLease(rows[i], *found[i].value);
    if (!lease.has_value()) {
      answers.emplace_back(FromKvError(CorruptLease()));
      continue;
    }
    if (const auto before = renewed.find(lease->id); before != renewed.end()) {
      lease = before->second;
    }
    lease->ttl_ms = (*renewals)[i].ttl_ms.value_or(lease->ttl_ms);
    lease->deadline_us = DeadlineAt(time_us, lease->ttl_ms);
    renewed[lease->id] = *lease;
    answers.emplace_back(lease);
  }
  for (const auto& [id, lease] : renewed) {
    PutLease(lease, txn);
    NoteTtl(lease);
  }
  co_return answers;
}

Task<kv::KvResult<bool>> Leases::TryRenew(Renewals* renewals) {
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "leases"});
  CO_ASSIGN_OR_RETURN(const LeaseClock clock, co_await ReadClock(txn.get()));
  CO_ASSIGN_OR_RETURN(std::vector<Renewed> answers,
                      co_await RenewIn(txn.get(), clock.time_us, renewals));
  CO_RETURN_IF_ERROR(co_await txn->Commit());
  for (size_t i = 0; i < answers.size(); ++i) (*renewals)[i].done(std::move(answers[i]));
  co_return true;
}

Task<int64_t> Leases::RenewAll(Renewals* renewals) {
  const int64_t now_ns = clock_->MonotonicNs();
  // A pause only serves to fill the next round. With a backlog, leases would expire in the queue.
  const bool is_paced = renewals->size() < kRenewalsMax;
  if (is_paced) rounds_until_ns_ = std::max(rounds_until_ns_, now_ns) + kRoundNs;
  const int64_t pause_ns = is_paced && rounds_until_ns_ - now_ns > kRoundsAheadNs ? kRoundNs : 0;
  // A renewal may be made twice.
  const kv::KvResult<bool> done =
      co_await kv::RetryTxn<bool>({.repeats_ambiguous = true}, [&] { return TryRenew(renewals); });
  if (!done.has_value()) {
    const KeysError error = FromKvError(done.error());
    const int64_t took_us = (clock_->MonotonicNs() - now_ns) / 1000;
    for (Renewal& queued : renewals_.TakeAfterOutage(error, took_us)) queued.done(error);
    for (Renewal& renewal : *renewals) renewal.done(error);
  }
  co_return pause_ns;
}

void Leases::NoteTtl(const LeaseRecord& lease) {
  absl::MutexLock lock(&mu_);
  if (ttls_ms_.size() >= kTtlsMax) ttls_ms_.clear();
  ttls_ms_[lease.id] = lease.ttl_ms;
}

bool Leases::MayWait(int64_t lease) {
  const int64_t now_ns = clock_->MonotonicNs();
  busy_until_ns_ = std::max(busy_until_ns_, now_ns) + kRenewalNs;
  busy_until_ns_ = std::min(busy_until_ns_, now_ns + 2 * kRenewalsAheadNs);
  const auto ttl_ms = ttls_ms_.find(lease);
  const bool is_long = ttl_ms != ttls_ms_.end() && ttl_ms->second >= kLongTtlMs;
  return is_long && busy_until_ns_ - now_ns > kRenewalsAheadNs;
}

void Leases::Submit(int64_t lease, Done done) {
  Renewal renewal{lease, std::nullopt, std::move(done)};
  {
    absl::MutexLock lock(&mu_);
    if (MayWait(lease)) {
      waiting_.push_back(std::move(renewal));
      return;
    }
  }
  renewals_.Add(std::move(renewal));
}

Task<Leases::Renewed> Leases::Renew(int64_t lease, std::optional<int64_t> ttl_ms) {
  const Promise<Renewed> renewed;
  renewals_.Add({lease, ttl_ms, [renewed](Renewed given) { renewed.Set(std::move(given)); }});
  co_return co_await renewed.GetFuture();
}

Task<KeysResult<std::optional<Leases::Shown>>> Leases::Show(int64_t lease, bool with_keys) {
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "leases", .read_only = true});
  const kv::KvResult<LeaseClock> clock = co_await ReadClock(txn.get());
  if (!clock.has_value()) co_return FromKvError(clock.error());
  const kv::Key row = LeaseRow(lease);
  kv::Key asked = row;
  const auto found = co_await txn->Get(std::move(asked), {});
  if (!found.has_value()) co_return FromKvError(found.error());
  if (!found->value.has_value()) co_return std::optional<Shown>();
  const std::optional<LeaseRecord> record = DecodeLease(row, *found->value);
  if (!record.has_value()) co_return FromKvError(CorruptLease());
  Shown shown{.lease = *record};
  const int64_t left_ms = (record->deadline_us - kSlackUs - clock->time_us) / 1000;
  shown.left_ms = std::clamp<int64_t>(left_ms, 0, record->ttl_ms);
  std::optional<kv::Span> span;
  if (with_keys) span = LeaseKeys(lease);
  while (span.has_value()) {
    kv::Span wanted = *span;
    const auto page = co_await txn->Scan(std::move(wanted), {});
    if (!page.has_value()) co_return FromKvError(page.error());
    for (size_t i = 0; i < page->rows.rows.size(); ++i) {
      const auto key = DecodeLeaseKey(page->rows.key(i), page->rows.value(i));
      if (key.has_value()) shown.keys.push_back(key->key);
    }
    if (!page->resume.has_value()) break;
    span->start = *page->resume;
  }
  co_await txn->Rollback();
  co_return std::optional(std::move(shown));
}

Task<KeysResult<std::vector<int64_t>>> Leases::List() {
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "leases", .read_only = true});
  std::vector<int64_t> leases;
  kv::Span span = AllLeaseRows();
  for (;;) {
    kv::Span wanted = span;
    const auto page = co_await txn->Scan(std::move(wanted), {});
    if (!page.has_value()) co_return FromKvError(page.error());
    for (size_t i = 0; i < page->rows.rows.size(); ++i) {
      const auto lease = DecodeLease(page->rows.key(i), page->rows.value(i));
      if (lease.has_value()) leases.push_back(lease->id);
    }
    if (!page->resume.has_value()) break;
    span.start = *page->resume;
  }
  co_await txn->Rollback();
  co_return leases;
}

// --- The clock ---

Task<kv::KvResult<std::optional<LeaseClock>>> Leases::MoveClock(Renewals* renewals) {
  // Taken first, so that the time of the commit is counted by the next step.
  const int64_t now_ns = clock_->MonotonicNs();
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "leases"});
  CO_ASSIGN_OR_RETURN(LeaseClock clock, co_await ReadClock(txn.get()));
  if (clock.keeper == 0) {
    co_await txn->Rollback();
    moved_ns_ = 0;
    co_return std::optional<LeaseClock>();
  }
  if (clock.keeper != self_) {
    moved_ns_ = 0;
    if (clock.beats != seen_beats_ || seen_since_ns_ == 0) {
      seen_beats_ = clock.beats;
      seen_since_ns_ = now_ns;
    }
    if (now_ns - seen_since_ns_ < kSilenceNs) {
      co_await txn->Rollback();
      co_return std::optional<LeaseClock>();
    }
    clock.keeper = self_;
  }
  const bool counts = moved_ns_ != 0;
  const int64_t from_us = clock.time_us;
  if (counts) clock.time_us += std::clamp<int64_t>(now_ns - moved_ns_, 0, kTickMaxNs) / 1000;
  PutClock(clock, txn.get());
  std::vector<Renewed> answers;
  if (!renewals->empty()) {
    CO_ASSIGN_OR_RETURN(answers, co_await RenewIn(txn.get(), clock.time_us, renewals));
  }
  CO_RETURN_IF_ERROR(co_await txn->Commit());
  for (size_t i = 0; i < answers.size(); ++i) (*renewals)[i].done(std::move(answers[i]));
  renewals->clear();
  if (counts) {
    const int64_t commit_us = std::min(clock_->MonotonicNs() - now_ns, kTickMaxNs) / 1000;
    slack_.NoteStep(from_us, clock.time_us - from_us + commit_us);
  } else {
    slack_.Restart(clock.time_us);
    next_look_us_ = 0;
  }
  moved_ns_ = now_ns;
  seen_since_ns_ = 0;
  co_return std::optional(clock);
}

Task<KeysResult<bool>> Leases::EndDue(int64_t time_us) {
  if (time_us < std::min(next_look_us_, next_end_us_)) co_return true;
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "leases", .read_only = true});
  int64_t next_end_us = kNever;
  int64_t left = 0;
  std::vector<int64_t> due;
  kv::Span span = AllLeaseRows();
  for (;;) {
    kv::Span wanted = span;
    const auto page = co_await txn->Scan(std::move(wanted), {});
    if (!page.has_value()) co_return FromKvError(page.error());
    for (size_t i = 0; i < page->rows.rows.size(); ++i) {
      const auto lease = DecodeLease(page->rows.key(i), page->rows.value(i));
      if (!lease.has_value()) continue;
      const int64_t expires_us = lease->deadline_us - kSlackUs;
      const int64_t end_us = expires_us + slack_.For(expires_us - lease->ttl_ms * 1000);
      if (end_us <= time_us) {
        due.push_back(lease->id);
      } else {
        ++left;
        next_end_us = std::min(next_end_us, end_us);
      }
    }
    if (!page->resume.has_value()) break;
    span.start = *page->resume;
  }
  co_await txn->Rollback();
  // A lease that is renewed after this scan gets a later deadline than that.
  const int64_t due_us = time_us + kSlackUs - LeaseSlack::kLeastUs;
  CO_RETURN_IF_ERROR(co_await keys_->EndLeases(std::move(due), due_us));
  const bool many = left > kFewLeases;
  // A lease that is granted from now on outlives the next look.
  next_look_us_ = time_us + (many ? kLookEveryUs : kTtlMsMin * 1000);
  next_end_us_ = many ? kNever : next_end_us;
  co_return left > 0;
}

Task<kv::KvResult<bool>> Leases::Rest() {
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "leases"});
  CO_ASSIGN_OR_RETURN(LeaseClock clock, co_await ReadClock(txn.get()));
  CO_ASSIGN_OR_RETURN(const kv::ScanPage page, co_await txn->Scan(AllLeaseRows(), {.max_rows = 1}));
  // A page of deleted leases can be empty and still not be the last.
  if (clock.keeper != self_ || !page.rows.rows.empty() || page.resume.has_value()) {
    co_await txn->Rollback();
    co_return false;
  }
  clock.keeper = 0;
  PutClock(clock, txn.get());
  CO_RETURN_IF_ERROR(co_await txn->Commit());
  moved_ns_ = 0;
  co_return true;
}

// What fails is tried again with the next tick: until then nothing ends.
Task<int64_t> Leases::Tick() {
  Renewals waiting;
  {
    absl::MutexLock lock(&mu_);
    waiting.swap(waiting_);
  }
  const bool renews = !waiting.empty();
  while (waiting.size() > kRenewalsMax) {
    renewals_.Add(std::move(waiting.back()));
    waiting.pop_back();
  }
  const auto clock = co_await MoveClock(&waiting);
  for (Renewal& renewal : waiting) renewals_.Add(std::move(renewal));
  if (!clock.has_value()) {
    // Unless the step surely failed, the time since the last one is not counted.
    if (!kv::IsConflict(clock.error().kind)) moved_ns_ = 0;
    co_return kTickNs;
  }
  if (!clock->has_value()) co_return renews ? kRenewalNs : kIdleTickNs;
  const KeysResult<bool> left = co_await EndDue((*clock)->time_us);
  if (left.has_value() && !*left) (void)co_await Rest();
  if (!left.has_value() || moved_ns_ == 0) co_return kTickNs;
  const int64_t step_us = std::min(next_end_us_ - (*clock)->time_us, kTickNs / 1000);
  co_return std::max(moved_ns_ + step_us * 1000 - clock_->MonotonicNs(), kTickMinNs);
}

Task<void> Leases::Keep() {
  for (;;) {
    const Promise<bool> wake;
    {
      absl::MutexLock lock(&mu_);
      wake_ = wake;
    }
    const int64_t pause_ns = co_await Tick();
    const TimerId timer = executor_->PostAfter(pause_ns, [wake] { wake.Set(true); });
    co_await wake.GetFuture();
    executor_->CancelTimer(timer);
  }
}

}  // namespace steno::coord
