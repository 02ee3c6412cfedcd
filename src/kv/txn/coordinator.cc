#include "kv/txn/coordinator.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <variant>

#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/lock_only.h"
#include "kv/txn/errors.h"
#include "kv/txn/read/clock_round.h"
#include "kv/txn/read/scan_requests.h"

namespace steno::txn {
namespace {

using kv::GetResult;
using kv::Key;
using kv::KvResult;
using kv::LockStrength;
using kv::Reply;
using kv::ScanPage;
using kv::Span;
using kv::Timestamp;

// A scan has more than this page.
bool GoesOn(const Reply& reply) {
  const auto* page = std::get_if<kv::ScanReply>(&reply);
  return page != nullptr && page->resume.has_value();
}

// A schema change holds its table, and a long job must not make transactions wait for it. Ranges
// keep reserved keys whole, so the read's long ones are taken from the allowance.
bool MayReserveIn(const ReadView& view, size_t long_bytes, LongKeyAllowance* allowance) {
  return !view.is_fixed && !view.defines && !view.is_long && allowance->TryTake(long_bytes);
}

kv::Queueing QueueingOfGets(TxnState* txn, bool may_reserve, kv::KeyView first, size_t keys,
                            const kv::GetOptions& options, kv::ColumnMask columns) {
  if (options.wait != kv::WaitPolicy::kBlock || options.only_presence) return {};
  if (options.lock != LockStrength::kNone) return txn->reservations().ForLocks();
  return txn->reservations().ForRead(
      {.key = first, .count = keys, .columns = columns, .may_reserve = may_reserve});
}

// A transaction that changes the catalog would wait for the leases that its reads ask for.
bool ReadsUnderLease(const TxnContext& context, const ReadView& view,
                     const kv::GetOptions& options) {
  return options.recurs && options.lock == LockStrength::kNone && !options.only_presence &&
         options.columns == kv::kAllColumns && !view.defines && context.guard_holds->IsFar();
}

// Whether constraints need a newer view after a read with these options has found `version`.
bool OutdatesChecks(const TxnState& txn, const ReadView* checks, const kv::GetOptions& options,
                    Timestamp version) {
  if (checks == nullptr || !options.newest) return false;
  // A deletion looks for rows that refer to the key next, which it may have waited for.
  if (options.lock == LockStrength::kKeyExclusive) return true;
  // A foreign key's action reads the row that it has locked.
  return options.lock == LockStrength::kExclusive && version > checks->time.read_ts() &&
         txn.options().isolation == kv::Isolation::kReadCommitted;
}

GetResult FromBuffer(const std::optional<std::string>& write) {
  return GetResult{.value = write};
}

// Leaves the keys of a MultiGet with GetOptions::locks_max that one request can try.
void LimitSpares(const TxnContext& context, std::vector<Key>* keys, kv::GetOptions* options) {
  const size_t most = std::max<size_t>(options->locks_max, context.thresholds.batch_keys);
  keys->resize(std::min(keys->size(), most));
  if (keys->size() <= options->locks_max) options->locks_max = 0;
}

// A spare is logged only once it was tried. Otherwise ROLLBACK TO would keep a later lock on it.
bool IsSpare(size_t place, const kv::GetOptions& options) {
  return options.locks_max > 0 && place >= options.locks_max;
}

}  // namespace

Coordinator::Coordinator(const TxnContext* context, kv::TxnId id, kv::TxnOptions options)
    : txn_(context, id, std::move(options)) {}

Coordinator::~Coordinator() {
  if (!txn_.ended()) txn_.LetGo();
}

Task<void> Coordinator::Rollback() {
  txn_.Rollback();
  co_return;
}

kv::ViewPtr Coordinator::BeginView(kv::ViewTime time, std::span<const Span> only_in) {
  if (views_.BeginStatement()) sender_.known_guards().EndStatement();
  if (time == kv::ViewTime::kFixedIfPossible) views_.PreferFixedTime(only_in);
  if (time == kv::ViewTime::kExported) views_.current()->NoteExport();
  return views_.current();
}

KvResult<GetResult> Coordinator::TakeGet(const ReadView& view, const Key& key,
                                         const kv::GetOptions& options, Reply* reply,
                                         bool* counts) {
  *counts = false;
  auto* get = std::get_if<kv::GetReply>(reply);
  if (get == nullptr) return txn_.Fail(ReplyOfWrongKind());
  if (get->skipped) return GetResult{.skipped = true};
  txn_.NoteSeen(get->version);
  if (!get->value.has_value() && locks_.ReliesOnPresence(key)) return txn_.Fail(ReadChanged(key));
  const bool key_share = txn_.is_weak() && options.lock == LockStrength::kKeyShare;
  const bool unlocked = options.only_presence && options.lock == LockStrength::kNone;
  if ((key_share || unlocked) && get->value.has_value()) {
    locks_.NotePresent(key, view.time.read_ts());
    // Under FOR KEY SHARE the caller gets the value, too, which its view must keep showing.
    *counts = !options.only_presence && &view == views_.current().get();
  } else {
    // Others are made for one read.
    *counts = &view == views_.current().get() || &view == views_.checks().get();
  }
  if (OutdatesChecks(txn_, views_.checks().get(), options, get->version)) views_.RenewChecks();
  if (options.newest && !get->value.has_value()) gaps_.NoteFreed(key, get->version);
  const bool may_change = options.locks_only_absence && get->value.has_value();
  if (options.lock != LockStrength::kNone && get->value.has_value() && !may_change) {
    locks_.brief().NoteRow(key);
  }
  if (txn_.is_weak() && options.lock != LockStrength::kNone && !key_share && !may_change) {
    // A read that began below the limit may have a view of its own, which no commit validates.
    if (!locks_.held().full() || !*counts) {
      locks_.held().Add(key, get->value.has_value() ? get->version : Timestamp(), options.lock);
    }
    locks_.held().NoteLocking(view.time.read_ts());
  }
  txn_.NoteRead();
  // A locking read of a key that the transaction has written itself was for the lock.
  if (const std::optional<std::string>* write = txn_.writes().Find(key, options.snapshot))
    return FromBuffer(*write);
  if (!get->value) return GetResult{};
  return GetResult{.value = std::move(get->value), .version = get->version};
}

// Returns the columns that a read with these options relies on.
static kv::ColumnMask ColumnsRead(const TxnState& txn, const kv::GetOptions& options) {
  const kv::ColumnMask columns = kv::kPresence | (options.only_presence ? 0 : options.columns);
  const bool narrows =
      columns != kv::kAllColumns && options.lock == LockStrength::kNone && !txn.is_weak();
  return narrows ? columns : kv::kAllColumns;
}

// Where keys are read for a constraint, at the weaker levels: as they are now.
static Task<KvResult<ReadViewPtr>> ViewFor(ReadViews* views, TxnLocks* locks,
                                           kv::GetOptions options) {
  if (locks->held().full()) co_return views->current();
  if (options.lock == LockStrength::kNone && !options.only_presence) {
    co_return co_await views->ViewForChecks();
  }
  // The lock, or the presence, is what has to last.
  co_return views->NewView();
}

Task<KvResult<GetResult>> Coordinator::Get(Key key, kv::GetOptions options) {
  if (auto error = txn_.CheckUsable()) co_return txn_.Fail(*std::move(error));
  if (sender_.deferred().is_due()) CO_RETURN_IF_ERROR(co_await sender_.deferred().Run());
  if (views_.fix_is_due_for_key()) co_await views_.TryFixTime();
  if (!gaps_.empty()) CO_RETURN_IF_ERROR(co_await gaps_.BeforeGets(std::vector(1, key), options));
  options = locks_.WithRoomForPresence(locks_.Limited(options, {&key, 1}), 1);
  locks_.LogLock(key, options);
  CO_RETURN_IF_ERROR(locks_.Charge(options));
  const kv::ColumnMask columns = ColumnsRead(txn_, options);
  if (options.lock == LockStrength::kNone) {
    if (const std::optional<std::string>* write = txn_.writes().Find(key, options.snapshot))
      co_return FromBuffer(*write);
  }
  const bool may_reserve = MayReserveIn(*views_.current(), LongBytesOf(key), &reserved_keys_);
  const kv::Queueing queueing = QueueingOfGets(&txn_, may_reserve, key, 1, options, columns);
  const bool recurs = ReadsUnderLease(*txn_.context(), *views_.current(), options);
  if (options.lock == LockStrength::kNone) {
    std::string bytes;
    kv::LocalValue read{.bytes = &bytes};
    if (!options.only_presence && !options.newest && !recurs &&
        sender_.TryRead(key, columns, {}, queueing, &read)) {
      if (!read.found) co_return GetResult{};
      co_return GetResult{.value = std::move(bytes), .version = read.version};
    }
  } else {
    locks_.MayLock({key});
    for (Future<bool>& release : locks_.TakeReleases()) co_await std::move(release);
  }
  std::vector<kv::Request> requests;
  requests.emplace_back(kv::GetRequest{key, options.lock, options.wait, columns});
  ReadViewPtr view = views_.current();
  if (view->prefers_fixed && options.lock == LockStrength::kTableAccessShare) {
    CO_RETURN_IF_ERROR(co_await sender_.LockOutsideView(std::move(requests)));
    co_return GetResult{};  // the key of a table lock never has a value
  }
  if (options.newest && txn_.is_weak()) {
    CO_ASSIGN_OR_RETURN(view, co_await ViewFor(&views_, &locks_, options));
  }
  const ReadExtras extras{.queueing = queueing,
                          .locks_only_absence = options.locks_only_absence,
                          .recurs = recurs,
                          .is_check = options.newest || options.only_presence};
  auto replies = co_await sender_.SendReads(view, std::move(requests), extras);
  if (!replies.has_value()) {
    locks_.EndBriefLocks(&replies.error());
    co_return replies.error();
  }
  bool counts = false;
  KvResult<GetResult> result = TakeGet(*view, key, options, replies->data(), &counts);
  locks_.EndBriefLocks(nullptr);
  if (txn_.writes().failure()) co_return txn_.Fail(*txn_.writes().failure());
  if (counts) view->AddKey(std::move(key), columns);
  co_return result;
}

std::optional<bool> Coordinator::TryGet(kv::KeyView key, kv::ColumnMask columns,
                                        std::span<const kv::Guard> guards, std::string* value) {
  if (sender_.deferred().is_due() || !gaps_.empty()) return std::nullopt;
  if (views_.fix_is_due_for_key() && !views_.TryFixTimeAlone()) return std::nullopt;
  kv::LocalValue found{.bytes = value};
  columns = ColumnsRead(txn_, {.columns = columns});
  const bool may_reserve = MayReserveIn(*views_.current(), LongBytesOf(key), &reserved_keys_);
  const kv::Queueing queueing = QueueingOfGets(&txn_, may_reserve, key, 1, {}, columns);
  if (!sender_.TryRead(key, columns, guards, queueing, &found)) return std::nullopt;
  return found.found;
}

Task<KvResult<std::vector<GetResult>>> Coordinator::MultiGet(std::vector<Key> keys,
                                                             kv::GetOptions options) {
  if (auto error = txn_.CheckUsable()) co_return txn_.Fail(*std::move(error));
  if (sender_.deferred().is_due()) CO_RETURN_IF_ERROR(co_await sender_.deferred().Run());
  if (views_.fix_is_due()) co_await views_.TryFixTime();
  if (!gaps_.empty()) CO_RETURN_IF_ERROR(co_await gaps_.BeforeGets(keys, options));
  if (options.locks_max > 0) LimitSpares(*txn_.context(), &keys, &options);
  std::vector<GetResult> results(keys.size());
  if (options.assume_absent && locks_.AssumeAbsent(keys)) co_return results;
  if (locks_.MayOmitRowLocks(keys, options)) options.lock = LockStrength::kNone;
  options = locks_.WithRoomForPresence(locks_.Limited(options, keys), keys.size());
  if (options.columns == kv::kLockOnly && options.lock == LockStrength::kNone) co_return results;
  const bool at_once = locks_.MayLockAtOnce(keys, options);
  std::vector<size_t> asked;
  int64_t own_bytes = 0;
  for (size_t i = 0; i < keys.size(); ++i) {
    const bool needs_lock = options.lock != LockStrength::kNone &&
                            !(options.only_presence && options.lock == LockStrength::kKeyShare);
    results[i].skipped = options.bytes_max > 0 && own_bytes >= options.bytes_max;
    if (results[i].skipped) continue;
    const std::optional<std::string>* write =
        needs_lock ? nullptr : txn_.writes().Find(keys[i], options.snapshot);
    if (write != nullptr) {
      results[i] = FromBuffer(*write);
      if (write->has_value()) own_bytes += std::ssize(**write);
    } else {
      asked.push_back(i);
      if (!IsSpare(i, options)) locks_.LogLock(keys[i], options);
    }
  }
  CO_RETURN_IF_ERROR(locks_.Charge(options));
  if (options.lock != LockStrength::kNone && !asked.empty()) {
    locks_.MayLock(keys);
    for (Future<bool>& release : locks_.TakeReleases()) co_await std::move(release);
    // One order for all: two such reads cannot wait for each other.
    const auto by_key = [&keys](size_t a, size_t b) {
      return std::tie(keys[a], a) < std::tie(keys[b], b);
    };
    if (options.locks_max == 0) std::ranges::sort(asked, by_key);
  }
  const KvResult<bool> sent =
      co_await SendGets(std::move(keys), std::move(asked), options, at_once, &results);
  locks_.EndBriefLocks(sent.has_value() ? nullptr : &sent.error());
  CO_RETURN_IF_ERROR(sent);
  co_return results;
}

Task<KvResult<bool>> Coordinator::SendGets(std::vector<Key> keys, std::vector<size_t> asked,
                                           kv::GetOptions options, bool at_once,
                                           std::vector<GetResult>* results) {
  ReadViewPtr view = views_.current();
  if (options.newest && txn_.is_weak()) {
    CO_ASSIGN_OR_RETURN(view, co_await ViewFor(&views_, &locks_, options));
  }
  // One read, however many batches it takes.
  const kv::ColumnMask columns = ColumnsRead(txn_, options);
  view->recent.AddKeys(columns);
  const bool is_limited = options.bytes_max > 0 && asked.size() > 1;
  int64_t bytes_left = options.bytes_max;
  for (size_t begin = 0; begin < asked.size(); begin += txn_.context()->thresholds.batch_keys) {
    if (is_limited && bytes_left <= 0) {
      for (size_t i = begin; i < asked.size(); ++i) (*results)[asked[i]].skipped = true;
      break;
    }
    const size_t end = std::min(begin + txn_.context()->thresholds.batch_keys, asked.size());
    std::vector<kv::Request> requests;
    size_t long_bytes = 0;
    for (size_t i = begin; i < end; ++i) {
      long_bytes += LongBytesOf(keys[asked[i]]);
      requests.emplace_back(kv::GetRequest{keys[asked[i]], options.lock, options.wait, columns});
    }
    const kv::Queueing queueing =
        QueueingOfGets(&txn_, MayReserveIn(*view, long_bytes, &reserved_keys_), keys[asked[begin]],
                       asked.size(), options, columns);
    Task<KvResult<std::vector<Reply>>> send =
        at_once ? sender_.LockAtOnce(view, std::move(requests), options.locks_only_absence)
                : sender_.SendReads(view, std::move(requests),
                                    {.value_bytes_max = is_limited ? bytes_left : 0,
                                     .locks_max = options.locks_max,
                                     .queueing = queueing,
                                     .locks_only_absence = options.locks_only_absence,
                                     .recurs = ReadsUnderLease(*txn_.context(), *view, options),
                                     .is_check = options.newest || options.only_presence,
                                     .is_insert = locks_.IsInsert(asked.size(), options)});
    CO_ASSIGN_OR_RETURN(std::vector<Reply> replies, co_await send);
    if (options.locks_max > 0) results->resize(replies.size());
    for (size_t i = begin; i < begin + replies.size(); ++i) {
      if (IsSpare(i, options)) locks_.LogLock(keys[asked[i]], options);
      bool counts = false;
      GetResult& result = (*results)[asked[i]];
      CO_ASSIGN_OR_RETURN(result,
                          TakeGet(*view, keys[asked[i]], options, &replies[i - begin], &counts));
      // The range has not counted the transaction's own writes.
      if (is_limited && bytes_left <= -options.bytes_max) result = {.skipped = true};
      if (result.value.has_value()) bytes_left -= std::ssize(*result.value);
      if (counts) view->recent.AddKey(std::move(keys[asked[i]]));
    }
  }
  if (txn_.writes().failure()) co_return txn_.Fail(*txn_.writes().failure());
  co_return true;
}

// Returns the program to send with a scan of the spans; empty if there is none.
static std::string ProgramFor(const TxnState& txn, const std::vector<Span>& spans,
                              const kv::ScanOptions& options) {
  // The other node does not know this transaction's writes.
  const auto is_written = [&txn](const Span& span) { return txn.writes().HasIn(span); };
  if (options.program == nullptr || std::ranges::any_of(spans, is_written)) return {};
  return ProgramToSend(*txn.context(), spans, options);
}

void Coordinator::PrefetchScan(std::vector<Span> spans, kv::ScanOptions options) {
  if (txn_.CheckUsable().has_value() || !views_.current()->has_begun || options.newest) return;
  std::vector<kv::Request> requests = ScanRequests(&spans, &options);
  if (txn_.bulk().IsSendingTo(requests)) return;
  views_.prefetched().Start(
      txn_.context()->router, txn_.context()->executor, txn_.context()->background,
      *views_.current(),
      {{}, views_.Meta(), {}, std::move(requests), ProgramFor(txn_, spans, options)});
}

kv::ExpectationPtr Coordinator::Expect(std::vector<kv::ExpectedRead> reads) {
  if (txn_.CheckUsable().has_value() || txn_.bulk().is_sending()) return nullptr;
  std::vector<kv::BatchRequest> batches;
  for (kv::ExpectedRead& read : reads) {
    if (read.keys.empty()) {
      kv::BatchRequest& batch = batches.emplace_back();
      batch.requests = ScanRequests(&read.spans, &read.scan);
      batch.program = ProgramFor(txn_, read.spans, read.scan);
      continue;
    }
    std::erase_if(read.keys, [&](const Key& key) {
      return txn_.writes().Find(key, read.get.snapshot) != nullptr;
    });
    batches.push_back(BatchOfGets(*txn_.context(), std::move(read.keys),
                                  ColumnsRead(txn_, read.get), read.get.bytes_max));
  }
  return views_.prefetched().expected().Add(txn_.context(), &views_.current()->time,
                                            txn_.options().memory, std::move(batches));
}

Task<KvResult<ScanPage>> Coordinator::Scan(Span span, kv::ScanOptions options) {
  std::vector<Span> spans;
  spans.push_back(std::move(span));
  CO_ASSIGN_OR_RETURN(std::vector<ScanPage> pages, co_await MultiScan(std::move(spans), options));
  co_return std::move(pages[0]);
}

Task<KvResult<std::vector<ScanPage>>> Coordinator::MultiScan(std::vector<Span> spans,
                                                             kv::ScanOptions options) {
  if (auto error = txn_.CheckUsable()) co_return txn_.Fail(*std::move(error));
  if (sender_.deferred().is_due()) CO_RETURN_IF_ERROR(co_await sender_.deferred().Run());
  if (views_.fix_is_due()) co_await views_.TryFixTime();
  if (!gaps_.empty()) CO_RETURN_IF_ERROR(co_await gaps_.BeforeScans(spans, options));
  const auto count = static_cast<int64_t>(spans.size());
  std::vector<kv::Request> requests = ScanRequests(&spans, &options);
  const bool is_whole = (count == 1 || options.program != nullptr) && options.max_rows == 0;
  ReadExtras extras{.program = ProgramFor(txn_, spans, options)};
  const bool will_lock = options.will_lock != LockStrength::kNone;
  if (txn_.is_weak()) {
    if (will_lock) extras.queueing = txn_.reservations().ForLocks();
  } else if (count > 0) {
    size_t long_bytes = 0;
    for (const Span& span : spans) long_bytes += LongBytesOf(span);
    const bool may_reserve = MayReserveIn(*views_.current(), long_bytes, &reserved_keys_);
    extras.queueing = txn_.reservations().ForRead({.key = spans[0].start,
                                                   .count = spans.size(),
                                                   .is_scan = true,
                                                   .may_reserve = may_reserve,
                                                   .will_lock = will_lock});
  }
  ReadViewPtr view = views_.current();
  if (options.newest && txn_.is_weak()) {
    CO_ASSIGN_OR_RETURN(view, co_await views_.ViewForChecks());
  }
  RangeCache& ranges = txn_.context()->router->ranges();
  const bool may_be_long = is_whole && view == views_.current() && !ranges.has_one();
  const bool crosses = may_be_long && !ranges.Apart(spans[0].start, spans).empty();
  const PublishedGoals* const homes =
      txn_.options().follows_failure ? nullptr : txn_.context()->goals;
  if (crosses) {
    views_.BeginTime(view.get());
    co_await MoveAboveClocks(txn_.context(), views_.Meta(*view), view.get(), spans[0].start, homes);
  }
  extras.locks_rows = locks_.LockWithScan(spans, options);
  if (extras.locks_rows != LockStrength::kNone) {
    for (Future<bool>& release : locks_.TakeReleases()) co_await std::move(release);
  }
  CO_ASSIGN_OR_RETURN(std::vector<Reply> replies,
                      co_await sender_.SendReads(view, requests, extras));
  if (may_be_long && !crosses && GoesOn(replies[0]) &&
      co_await MoveAboveClocks(txn_.context(), views_.Meta(*view), view.get(), spans[0].start,
                               homes)) {
    extras.locks_rows = LockStrength::kNone;
    CO_ASSIGN_OR_RETURN(replies, co_await sender_.SendReads(view, std::move(requests), extras));
  }
  std::vector<ScanPage> pages;
  pages.reserve(spans.size());
  for (size_t i = 0; i < spans.size(); ++i) {
    auto* page = std::get_if<kv::ScanReply>(&replies[i]);
    if (page == nullptr) co_return txn_.Fail(ReplyOfWrongKind());
    Span covered = spans[i];
    if (page->resume) (options.reverse ? covered.start : covered.end) = *page->resume;
    view->is_long = view->is_long || (is_whole && IsLongPage(*page));
    if (i == 0) {
      view->recent.AddScan(std::move(covered), options.reverse);
    } else {
      view->recent.AddNextSpan(std::move(covered), options.reverse);
    }
    pages.push_back(txn_.writes().Overlay(spans[i], options.reverse, options.max_rows,
                                          std::move(*page), options.snapshot));
  }
  txn_.NoteRead();
  // A page does not tell when rows were deleted.
  txn_.NoteSeen(view->time.read_ts());
  if (txn_.writes().failure()) co_return txn_.Fail(*txn_.writes().failure());
  co_return pages;
}

void Coordinator::Put(Key key, std::string value) {
  if (key.starts_with(kv::keys::kCatalogPrefix)) views_.current()->defines = true;
  txn_.reservations().NoteWrite(key);
  txn_.writes().Write(std::move(key), std::move(value));
}

void Coordinator::Delete(Key key) {
  if (key.starts_with(kv::keys::kCatalogPrefix)) views_.current()->defines = true;
  txn_.reservations().NoteWrite(key);
  txn_.writes().Write(std::move(key), std::nullopt);
}

}  // namespace steno::txn
