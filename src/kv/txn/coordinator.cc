#include "kv/txn/coordinator.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <variant>

#include "base/status_macros.h"
#include "kv/api/cluster_features.h"
#include "kv/api/keys.h"
#include "kv/api/limits.h"
#include "kv/api/local_reads.h"
#include "kv/api/lock_only.h"
#include "kv/txn/clock_round.h"
#include "kv/txn/deadlock_watch.h"
#include "kv/txn/errors.h"
#include "kv/txn/scan_requests.h"

namespace steno::txn {
namespace {

using kv::Error;
using kv::GetResult;
using kv::Key;
using kv::KvResult;
using kv::LockStrength;
using kv::Reply;
using kv::ScanPage;
using kv::Span;
using kv::Timestamp;

// The write buffer spills once it has the keys of so many commands.
constexpr size_t kBufferedCommands = 4;

// The lowest time that a read has to move to, if that is what was refused.
std::optional<Timestamp> TimeToMoveTo(const kv::Refusal& refusal) {
  if (const auto* uncertain = std::get_if<kv::ReadUncertain>(&refusal)) return uncertain->version;
  // What is locked is about to be written, and a version stands above those before it.
  if (const auto* old = std::get_if<kv::WriteTooOld>(&refusal)) return old->version.Next();
  return std::nullopt;
}

std::vector<Key> LockedKeys(const std::vector<kv::Request>& requests) {
  std::vector<Key> keys;
  for (const kv::Request& request : requests) {
    const auto* get = std::get_if<kv::GetRequest>(&request);
    if (get != nullptr && get->lock != LockStrength::kNone) keys.push_back(get->key);
  }
  return keys;
}

bool MayPassNewer(const kv::BatchRequest& batch, const kv::ClusterFeatures& features) {
  // SKIP LOCKED leaves out a newer row instead of moving to it.
  const auto skips = [](const kv::Request& request) {
    const auto* get = std::get_if<kv::GetRequest>(&request);
    return get != nullptr && get->wait == kv::WaitPolicy::kSkip;
  };
  return !batch.txn.can_forward_read_ts && std::ranges::none_of(batch.requests, skips) &&
         features.Has(kv::Feature::kPlacement);
}

// The gets of a batch that are answered by "skipped" and not sent again.
class SkippedGets {
 public:
  void TakeOut(const Key& key, std::vector<kv::Request>* requests) {
    for (size_t i = requests->size(); i-- > 0;) {
      const auto* get = std::get_if<kv::GetRequest>(&(*requests)[i]);
      if (get == nullptr || get->key != key) continue;
      requests->erase(requests->begin() + static_cast<std::ptrdiff_t>(i));
      size_t place = i;
      auto at = places_.begin();
      for (; at != places_.end() && *at <= place; ++at) ++place;
      places_.insert(at, place);
    }
  }
  // One reply for each request of the beginning.
  std::vector<Reply> PutBack(std::vector<Reply> replies) const {
    for (size_t place : places_) {
      replies.insert(replies.begin() + static_cast<std::ptrdiff_t>(place),
                     kv::GetReply{.skipped = true});
    }
    return replies;
  }

 private:
  std::vector<size_t> places_;  // among all requests, ascending
};

// A scan has more than this page.
bool GoesOn(const Reply& reply) {
  const auto* page = std::get_if<kv::ScanReply>(&reply);
  return page != nullptr && page->resume.has_value();
}

std::vector<Span> PointsOf(std::span<const Key> keys) {
  std::vector<Span> points;
  points.reserve(keys.size());
  for (const Key& key : keys) points.push_back(Span::Point(key));
  return points;
}

GetResult FromBuffer(const std::optional<std::string>& write) {
  return GetResult{.value = write};
}

}  // namespace

Coordinator::Coordinator(const TxnContext* context, kv::TxnId id, kv::TxnOptions options)
    : context_(context),
      id_(id),
      options_(std::move(options)),
      view_(NewView()),
      held_(static_cast<size_t>(context->thresholds.locks)),
      sites_(context->contended),
      writes_({.space = context->overflow,
               .memory_bytes_max = context->thresholds.memory_bytes,
               .memory_keys_max = kBufferedCommands * context->thresholds.command_keys}) {}

Coordinator::~Coordinator() {
  if (!ended_) LetGo();
}

std::optional<Error> Coordinator::CheckUsable() const {
  if (ended_) return AlreadyEnded();
  if (failure_) return failure_;
  if (writes_.failure()) return writes_.failure();
  if (!writes_.has_overflow() && writes_.bytes() > kTxnBufferBytesMax) {
    return BufferTooLarge(kTxnBufferBytesMax);
  }
  return std::nullopt;
}

Error Coordinator::Fail(Error error) {
  if (EndsTxn(error.kind) && !failure_) {
    failure_ = error;
    if (error.kind == kv::ErrorKind::kRetry) sites_.OnConflict(error.key);
    // The client may take its time to hear of it.
    ReleaseLocks();
  }
  return error;
}

Coordinator::ReadViewPtr Coordinator::NewView() {
  return std::make_shared<ReadView>(context_->clock->Now(), context_->clock->max_offset_us(),
                                    context_->thresholds.read_spans, &last_read_);
}

kv::TxnMeta Coordinator::Meta(const ReadView& view) const {
  // Delaying a transaction that holds locks would delay those that wait for it.
  const bool yields = (options_.background || view.is_long) && (locks_.asked == 0 || commits_);
  return {.id = id_,
          .read_ts = view.time.read_ts(),
          .uncertainty_limit = view.time.read_ts(),  // the router knows that of each range
          .can_forward_read_ts = !view.has_reads(),
          .label = options_.label,
          .background = yields && context_->features->Has(kv::Feature::kPlacement)};
}

void Coordinator::BeginTime(ReadView* view) {
  if (std::exchange(view->has_begun, true)) return;
  const Timestamp now = context_->open_reads->Begin(&views_.pins, &view->pin);
  view->time = ReadTime(now, context_->clock->max_offset_us());
  if (began_.empty()) began_ = now;
}

bool Coordinator::RestartTime(ReadView* view, const kv::Refusal& refusal) {
  if (!std::holds_alternative<kv::TxnAborted>(refusal)) return false;
  const bool is_fixed = view->time.uncertainty_limit(kv::RangeId()) == view->time.read_ts();
  if (is_fixed || may_hold_locks_ || has_read_ || view->has_reads()) return false;
  view->time = ReadTime(context_->clock->Now(), context_->clock->max_offset_us());
  return true;
}

void Coordinator::MayLock(const std::vector<Key>& keys) {
  BeginTime();
  // In this order, as a rollback may come in between.
  context_->heartbeater->Touch(Meta(), keys);
  may_hold_locks_ = true;
}

bool Coordinator::GivenUp(const std::vector<Key>& locks) {
  if (!ended_) return false;
  // They may have been granted after the rollback came.
  if (!locks.empty()) MayLock(locks);
  ReleaseLocks();
  return true;
}

void Coordinator::AbsorbReply(ReadView* view, const RoutedResponse& routed,
                              const std::vector<kv::Guard>& guards) {
  view->time.MoveTo(routed.response.read_ts);
  highest_read_ = std::max(highest_read_, view->time.read_ts());
  for (const auto& [range, clock] : routed.clocks) view->time.Observe(range, clock);
  for (const kv::Guard& guard : guards) NoteGuard(view, guard);
}

bool Coordinator::MaySkip(const ReadView& view, const RoutedResponse& routed,
                          const std::vector<kv::Request>& requests) {
  const auto* newer = std::get_if<kv::WriteTooOld>(&routed.refusal());
  if (newer == nullptr || newer->version <= view.time.uncertainty_limit(routed.refused_by)) {
    return false;
  }
  return std::ranges::any_of(requests, [newer](const kv::Request& request) {
    const auto* get = std::get_if<kv::GetRequest>(&request);
    return get != nullptr && get->wait == kv::WaitPolicy::kSkip && get->key == newer->key;
  });
}

void Coordinator::CountCosts(const RoutedResponse& response, int64_t sent_ns, bool locks) {
  const int64_t waited_ns = context_->clock->clock().MonotonicNs() - sent_ns;
  costs_.requests += std::max<int64_t>(1, static_cast<int64_t>(response.clocks.size()));
  costs_.waited_ns += waited_ns;
  if (locks) costs_.locking_ns += waited_ns;
}

void Coordinator::KeepLockedRows(const std::vector<kv::Request>& requests,
                                 const std::vector<Reply>& replies, const ReadView& view) {
  // Asking this node's own replica again is cheaper than copying every row.
  const auto* first = std::get_if<kv::GetRequest>(requests.data());
  if (first == nullptr || first->lock == LockStrength::kNone) return;
  RangeCache& ranges = context_->router->ranges();
  if (requests.size() == 1 && ranges.FindServedBy(context_->node, first->key)) return;
  for (size_t i = 0; i < replies.size(); ++i) {
    locked_rows_.Add(requests[i], replies[i], view.time.read_ts());
  }
}

Task<KvResult<bool>> Coordinator::AcceptReplies(ReadViewPtr view, const kv::BatchRequest& batch,
                                                RoutedResponse* routed) {
  const Timestamp read_ts = routed->response.read_ts;
  if (batch.txn.can_pass_newer && read_ts > view->time.read_ts()) {
    CO_RETURN_IF_ERROR(co_await MoveTo(view, read_ts));
  }
  AbsorbReply(view.get(), *routed, batch.guards);
  KeepLockedRows(batch.requests, routed->response.replies(), *view);
  co_return true;
}

Error Coordinator::FailRead(const kv::Refusal& refusal, const std::vector<kv::Guard>& relied) {
  const auto* failed = std::get_if<kv::GuardFailed>(&refusal);
  if (failed == nullptr) return Fail(ErrorOf(refusal));
  const bool too_late = std::ranges::count(relied, failed->key, &kv::Guard::key) > 0;
  if (too_late) return Fail(ReliedGuardFailed(failed->key));
  guards_.clear();
  // An index build may have written locked keys in bulk before it changed the schema.
  locked_rows_.Clear();
  return Fail(ToError(refusal));
}

Task<KvResult<std::vector<Reply>>> Coordinator::SendReads(ReadViewPtr view,
                                                          std::vector<kv::Request> requests,
                                                          std::string program,
                                                          LockStrength locks_rows) {
  if (bulk_.IsSendingTo(requests)) {
    CO_RETURN_IF_ERROR(co_await ChunkArrived());
  }
  BeginTime(view.get());
  // Pending guards go with the next request, as after a read of the write buffer.
  if (auto known = locked_rows_.Answer(requests, view->time.read_ts(), !is_weak())) {
    co_return *std::move(known);
  }
  const std::vector<kv::Guard> fresh = std::exchange(guards_, {});
  const std::vector<kv::Guard> relied = std::exchange(relied_, {});
  std::vector<kv::Guard> guards = relied;
  guards.insert(guards.end(), fresh.begin(), fresh.end());
  context_->guard_holds->Take(view->time.read_ts(), &guards, &known_guards_);
  // What was not proven is still to be proven, where the transaction goes on.
  const auto keep = [&] { std::tie(guards_, relied_) = std::tie(fresh, relied); };
  const std::vector<Key> locks = LockedKeys(requests);
  SkippedGets skipped;
  for (int moves = 0; moves <= kMovesMax; ++moves) {
    if (GivenUp(locks)) co_return AlreadyEnded();
    kv::BatchRequest batch{{}, Meta(*view), guards, requests, program, locks_rows};
    batch.txn.can_pass_newer = !locks.empty() && MayPassNewer(batch, *context_->features);
    if (!locks.empty()) context_->deadlocks->Asks(id_, locks, locks_.answered);
    const int64_t sent_ns = context_->clock->clock().MonotonicNs();
    RoutedResponse response = co_await prefetched_.Send(context_->router, *view, batch);
    CountCosts(response, sent_ns, !locks.empty());
    if (!locks.empty()) {
      locks_.answered = true;
      if (auto cycle = context_->deadlocks->Answered(id_)) co_return Fail(ToError(*cycle));
    }
    if (locks_rows != LockStrength::kNone) KeepScanLocks(batch, &response.response);
    if (GivenUp(locks)) co_return AlreadyEnded();
    if (response.ok()) {
      std::vector<Reply>& replies = response.response.replies();
      if (replies.size() != requests.size()) co_return Fail(ReplyOfWrongKind());
      if (const auto accepted = co_await AcceptReplies(view, batch, &response);
          !accepted.has_value()) {
        keep();
        co_return accepted.error();
      }
      if (known_guards_.until() < view->time.read_ts()) {
        CO_RETURN_IF_ERROR(co_await CheckKnownGuards());
      }
      co_return skipped.PutBack(std::move(replies));
    }
    if (MaySkip(*view, response, requests)) {
      // Each time there is one request less: this is no move.
      skipped.TakeOut(std::get<kv::WriteTooOld>(response.refusal()).key, &requests);
      --moves;
      if (!requests.empty()) continue;
      keep();
      co_return skipped.PutBack({});
    }
    if (moves == 0 && RestartTime(view.get(), response.refusal())) continue;
    const std::optional<Timestamp> later = TimeToMoveTo(response.refusal());
    if (!later.has_value()) {
      keep();
      co_return FailRead(response.refusal(), relied);
    }
    if (const KvResult<bool> moved = co_await MoveTo(view, *later); !moved.has_value()) {
      keep();
      co_return moved.error();
    }
  }
  keep();
  co_return Fail(TooManyMoves());
}

Task<KvResult<bool>> Coordinator::MoveTo(ReadViewPtr view, Timestamp ts) {
  if (ts <= view->time.read_ts()) co_return Fail(ReplyOfWrongKind());
  if (view->has_reads()) {
    const KvResult<bool> same = co_await Refresh(view->ToRefresh(), ts, &view->time);
    if (!same.has_value()) {
      const bool again = same.error().kind == kv::ErrorKind::kOldView && view != checks_;
      co_return again ? same.error() : Fail(AsRetry(same.error()));
    }
  }
  view->time.MoveTo(ts);
  co_return true;
}

Task<KvResult<bool>> Coordinator::Refresh(kv::RefreshRequest reads, Timestamp to, ReadTime* time) {
  if (bulk_.has_own()) {
    reads.spans = bulk_.WithoutOwn(std::move(reads.spans));
    if (reads.spans.empty()) co_return true;
  }
  kv::BatchRequest batch;
  batch.txn = Meta();
  batch.txn.read_ts = batch.txn.uncertainty_limit = to;
  batch.requests.emplace_back(std::move(reads));
  const RoutedResponse response = co_await context_->router->Send(batch);
  if (response.ok()) {
    for (const auto& [range, clock] : response.clocks) {
      if (time != nullptr) time->Observe(range, clock);
    }
    co_return true;
  }
  co_return ErrorOf(response.refusal());
}

// Something that was read has changed: under READ COMMITTED the statement alone has failed.
Error Coordinator::ErrorOf(const kv::Refusal& refusal) const {
  Error error = ToError(refusal);
  const bool changed = std::holds_alternative<kv::RefreshFailed>(refusal);
  if (changed && options_.isolation == kv::Isolation::kReadCommitted) {
    error.kind = kv::ErrorKind::kOldView;
  }
  return error;
}

KvResult<GetResult> Coordinator::TakeGet(const ReadView& view, const Key& key,
                                         const kv::GetOptions& options, Reply* reply,
                                         bool* counts) {
  *counts = false;
  auto* get = std::get_if<kv::GetReply>(reply);
  if (get == nullptr) return Fail(ReplyOfWrongKind());
  if (get->skipped) return GetResult{.skipped = true};
  const bool key_share = is_weak() && options.lock == LockStrength::kKeyShare;
  const bool unlocked = options.only_presence && options.lock == LockStrength::kNone;
  if ((key_share || unlocked) && get->value.has_value()) {
    if (present_.empty()) present_at_ = view.time.read_ts();
    present_.insert(key);
    // Under FOR KEY SHARE the caller gets the value, too, which its view must keep showing.
    *counts = !options.only_presence && &view == view_.get();
  } else {
    // Others are made for one read.
    *counts = &view == view_.get() || &view == checks_.get();
  }
  // A deletion looks for rows that refer to the key next, which it may have waited for.
  if (options.lock == LockStrength::kKeyExclusive && options.newest) checks_of_ = 0;
  if (is_weak() && options.lock != LockStrength::kNone && !key_share) {
    held_.Add(key, get->value.has_value() ? get->version : Timestamp(), options.lock);
    held_.NoteLocking(view.time.read_ts());
  }
  has_read_ = true;
  // A locking read of a key that the transaction has written itself was for the lock.
  if (const std::optional<std::string>* write = writes_.Find(key, options.snapshot))
    return FromBuffer(*write);
  if (!get->value) return GetResult{};
  return GetResult{.value = std::move(get->value), .version = get->version};
}

kv::ColumnMask Coordinator::ColumnsOf(const kv::GetOptions& options) const {
  const kv::ColumnMask columns = kv::kPresence | (options.only_presence ? 0 : options.columns);
  const bool narrows = columns != kv::kAllColumns && options.lock == LockStrength::kNone &&
                       !is_weak() && context_->features->Has(kv::Feature::kColumnReads);
  return narrows ? columns : kv::kAllColumns;
}

Task<KvResult<GetResult>> Coordinator::Get(Key key, kv::GetOptions options) {
  if (auto error = CheckUsable()) co_return Fail(*std::move(error));
  options = WithRoomForPresence(Limited(options, 1), 1);
  LogLock(key, options);
  const kv::ColumnMask columns = ColumnsOf(options);
  if (options.lock == LockStrength::kNone) {
    if (const std::optional<std::string>* write = writes_.Find(key, options.snapshot))
      co_return FromBuffer(*write);
    if (!options.only_presence && sites_.NoteRead(key)) co_await Reserve(PointsOf({&key, 1}));
    std::string bytes;
    kv::LocalValue read{.bytes = &bytes};
    if (!options.only_presence && !options.newest && TryRead(key, columns, {}, &read)) {
      if (!read.found) co_return GetResult{};
      co_return GetResult{.value = std::move(bytes), .version = read.version};
    }
  } else {
    MayLock({key});
    for (Future<bool>& release : std::exchange(locks_.releases, {})) co_await std::move(release);
  }
  std::vector<kv::Request> requests;
  requests.emplace_back(kv::GetRequest{key, options.lock, options.wait, columns});
  ReadViewPtr view = view_;
  if (options.newest && is_weak()) {
    CO_ASSIGN_OR_RETURN(view, co_await ViewFor(options));
  }
  CO_ASSIGN_OR_RETURN(std::vector<Reply> replies, co_await SendReads(view, std::move(requests)));
  bool counts = false;
  KvResult<GetResult> result = TakeGet(*view, key, options, &replies[0], &counts);
  if (writes_.failure()) co_return Fail(*writes_.failure());
  if (counts) view->AddKey(std::move(key), columns);
  co_return result;
}

Task<KvResult<std::vector<GetResult>>> Coordinator::MultiGet(std::vector<Key> keys,
                                                             kv::GetOptions options) {
  if (auto error = CheckUsable()) co_return Fail(*std::move(error));
  std::vector<GetResult> results(keys.size());
  if (options.assume_absent && AssumeAbsent(keys)) co_return results;
  options = WithRoomForPresence(Limited(options, keys.size()), keys.size());
  if (options.columns == kv::kLockOnly && options.lock == LockStrength::kNone) co_return results;
  const bool at_once = MayLockAtOnce(keys, options);
  std::vector<size_t> asked;
  for (size_t i = 0; i < keys.size(); ++i) {
    const bool needs_lock = options.lock != LockStrength::kNone &&
                            !(options.only_presence && options.lock == LockStrength::kKeyShare);
    const std::optional<std::string>* write =
        needs_lock ? nullptr : writes_.Find(keys[i], options.snapshot);
    if (write != nullptr) {
      results[i] = FromBuffer(*write);
    } else {
      asked.push_back(i);
      LogLock(keys[i], options);
    }
  }
  if (options.lock != LockStrength::kNone && !asked.empty()) {
    MayLock(keys);
    for (Future<bool>& release : std::exchange(locks_.releases, {})) co_await std::move(release);
    // One order for all: two such reads cannot wait for each other.
    std::sort(asked.begin(), asked.end(),
              [&keys](size_t a, size_t b) { return std::tie(keys[a], a) < std::tie(keys[b], b); });
  } else if (!asked.empty() && !options.only_presence && sites_.NoteRead(keys[0])) {
    co_await Reserve(PointsOf(keys));
  }
  ReadViewPtr view = view_;
  if (options.newest && is_weak()) {
    CO_ASSIGN_OR_RETURN(view, co_await ViewFor(options));
  }
  // One read, however many batches it takes.
  const kv::ColumnMask columns = ColumnsOf(options);
  view->recent.AddKeys(columns);
  for (size_t begin = 0; begin < asked.size(); begin += context_->thresholds.batch_keys) {
    const size_t end = std::min(begin + context_->thresholds.batch_keys, asked.size());
    std::vector<kv::Request> requests;
    for (size_t i = begin; i < end; ++i) {
      requests.emplace_back(kv::GetRequest{keys[asked[i]], options.lock, options.wait, columns});
    }
    Task<KvResult<std::vector<Reply>>> send =
        at_once ? LockAtOnce(view, std::move(requests)) : SendReads(view, std::move(requests));
    CO_ASSIGN_OR_RETURN(std::vector<Reply> replies, co_await send);
    for (size_t i = begin; i < end; ++i) {
      bool counts = false;
      CO_ASSIGN_OR_RETURN(results[asked[i]],
                          TakeGet(*view, keys[asked[i]], options, &replies[i - begin], &counts));
      if (counts) view->recent.AddKey(std::move(keys[asked[i]]));
    }
  }
  if (writes_.failure()) co_return Fail(*writes_.failure());
  co_return results;
}

std::string Coordinator::ProgramFor(const std::vector<Span>& spans,
                                    const kv::ScanOptions& options) const {
  // The other node does not know this transaction's writes.
  const auto is_written = [this](const Span& span) { return writes_.HasIn(span); };
  if (options.program == nullptr || std::ranges::any_of(spans, is_written)) return {};
  return ProgramToSend(*context_, spans, options);
}

void Coordinator::PrefetchScan(std::vector<Span> spans, kv::ScanOptions options) {
  if (CheckUsable().has_value() || !view_->has_begun || options.newest) return;
  std::vector<kv::Request> requests = ScanRequests(&spans, &options);
  if (bulk_.IsSendingTo(requests)) return;
  prefetched_.Start(context_->router, context_->executor, context_->background, *view_,
                    {{}, Meta(), {}, std::move(requests), ProgramFor(spans, options)});
}

Task<KvResult<ScanPage>> Coordinator::Scan(Span span, kv::ScanOptions options) {
  std::vector<Span> spans;
  spans.push_back(std::move(span));
  CO_ASSIGN_OR_RETURN(std::vector<ScanPage> pages, co_await MultiScan(std::move(spans), options));
  co_return std::move(pages[0]);
}

Task<KvResult<std::vector<ScanPage>>> Coordinator::MultiScan(std::vector<Span> spans,
                                                             kv::ScanOptions options) {
  if (auto error = CheckUsable()) co_return Fail(*std::move(error));
  const auto count = static_cast<int64_t>(spans.size());
  std::vector<kv::Request> requests = ScanRequests(&spans, &options);
  const bool is_whole = (count == 1 || options.program != nullptr) && options.max_rows == 0;
  const std::string program = ProgramFor(spans, options);
  if (count > 0 && sites_.NoteRead(spans[0].start)) co_await Reserve(spans);
  ReadViewPtr view = view_;
  if (options.newest && is_weak()) {
    CO_ASSIGN_OR_RETURN(view, co_await ViewForChecks());
  }
  RangeCache& ranges = context_->router->ranges();
  const bool may_be_long = is_whole && view == view_ && !ranges.has_one();
  const bool crosses = may_be_long && !ranges.Apart(spans[0].start, spans).empty();
  if (crosses) {
    BeginTime(view.get());
    co_await MoveAboveClocks(context_->router, context_->background, Meta(*view), view.get(),
                             spans[0].start);
  }
  const LockStrength lock = LockWithScan(spans, options);
  if (lock != LockStrength::kNone) {
    for (Future<bool>& release : std::exchange(locks_.releases, {})) co_await std::move(release);
  }
  CO_ASSIGN_OR_RETURN(std::vector<Reply> replies,
                      co_await SendReads(view, requests, program, lock));
  if (may_be_long && !crosses && GoesOn(replies[0]) &&
      co_await MoveAboveClocks(context_->router, context_->background, Meta(*view), view.get(),
                               spans[0].start)) {
    CO_ASSIGN_OR_RETURN(replies, co_await SendReads(view, std::move(requests), program));
  }
  std::vector<ScanPage> pages;
  pages.reserve(spans.size());
  for (size_t i = 0; i < spans.size(); ++i) {
    auto* page = std::get_if<kv::ScanReply>(&replies[i]);
    if (page == nullptr) co_return Fail(ReplyOfWrongKind());
    Span covered = spans[i];
    if (page->resume) (options.reverse ? covered.start : covered.end) = *page->resume;
    view->is_long = view->is_long || (is_whole && IsLongPage(*page));
    if (i == 0) {
      view->recent.AddScan(std::move(covered), options.reverse);
    } else {
      view->recent.AddNextSpan(std::move(covered), options.reverse);
    }
    pages.push_back(writes_.Overlay(spans[i], options.reverse, options.max_rows, std::move(*page),
                                    options.snapshot));
  }
  has_read_ = true;
  if (writes_.failure()) co_return Fail(*writes_.failure());
  co_return pages;
}

void Coordinator::AddGuard(kv::Guard guard) {
  guards_.push_back(std::move(guard));
}

void Coordinator::RelyOnGuards() {
  relied_.insert(relied_.end(), guards_.begin(), guards_.end());
  guards_.clear();
}

void Coordinator::Put(Key key, std::string value) {
  if (key.starts_with(kv::keys::kCatalogPrefix)) view_->defines = true;
  sites_.NoteWrite(key);
  writes_.Write(std::move(key), std::move(value));
}

void Coordinator::Delete(Key key) {
  if (key.starts_with(kv::keys::kCatalogPrefix)) view_->defines = true;
  sites_.NoteWrite(key);
  writes_.Write(std::move(key), std::nullopt);
}

}  // namespace steno::txn
