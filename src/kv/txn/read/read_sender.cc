#include "kv/txn/read/read_sender.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <variant>

#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/lock_modes.h"
#include "kv/api/request_info.h"
#include "kv/txn/errors.h"
#include "kv/txn/lock/deadlock_watch.h"
#include "kv/txn/read/local_read.h"

namespace steno::txn {
namespace {

using kv::Error;
using kv::Key;
using kv::KvResult;
using kv::LockStrength;
using kv::Reply;
using kv::Timestamp;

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

bool MayPassNewer(const kv::BatchRequest& batch) {
  // SKIP LOCKED leaves out a newer row instead of moving to it.
  const auto skips = [](const kv::Request& request) {
    const auto* get = std::get_if<kv::GetRequest>(&request);
    return get != nullptr && get->wait == kv::WaitPolicy::kSkip;
  };
  return !batch.txn.can_forward_read_ts && std::ranges::none_of(batch.requests, skips);
}

void AddExtras(const ReadExtras& extras, bool locks, kv::BatchRequest* batch) {
  batch->txn.can_pass_newer = locks && MayPassNewer(*batch);
  batch->program = extras.program;
  batch->locks_rows = extras.locks_rows;
  batch->value_bytes_max = extras.value_bytes_max;
  batch->locks_max = extras.locks_max;
  if (extras.queueing.takes_part) batch->queueing = extras.queueing;
}

// Get-or-create mostly finds its row, so its site becomes shared. If the row is missing, the
// transaction may be about to insert it, and repeats the read with an exclusive reservation.
// Returns whether it has to.
bool UpgradeIfMissing(const kv::BatchRequest& batch, RoutedResponse* response, kv::Queueing* next) {
  if (batch.queueing.reserve != kv::ReserveMode::kShared || !response->ok()) return false;
  const std::vector<Reply>& replies = response->response.replies();
  const auto* const get = replies.size() == 1 ? std::get_if<kv::GetReply>(replies.data()) : nullptr;
  if (get == nullptr || get->skipped || get->value.has_value()) return false;
  next->reserve = kv::ReserveMode::kExclusive;
  return true;
}

// Only spares may lack a reply, and the commit of a forwarded update.
bool AnswersAll(const kv::BatchRequest& batch, size_t replies) {
  if (kv::IsForwardedUpdate(batch)) return replies == 1;
  if (replies >= batch.requests.size()) return replies == batch.requests.size();
  return batch.locks_max > 0 && replies >= batch.locks_max;
}

// Returns the parts of tables that the replies show.
std::vector<kv::Span> RowsShownBy(const std::vector<kv::Request>& requests,
                                  const std::vector<Reply>& replies) {
  std::vector<kv::Span> spans;
  for (size_t i = 0; i < replies.size(); ++i) {
    const auto* const get = std::get_if<kv::GetRequest>(&requests[i]);
    const auto* const row = std::get_if<kv::GetReply>(&replies[i]);
    const auto* const scan = std::get_if<kv::ScanRequest>(&requests[i]);
    const auto* const page = std::get_if<kv::ScanReply>(&replies[i]);
    if (get != nullptr && row != nullptr && !row->skipped && !kv::IsOfTable(get->lock)) {
      spans.push_back(kv::Span::Point(get->key));
    } else if (scan != nullptr && page != nullptr) {
      kv::Span& span = spans.emplace_back(scan->span);
      if (page->resume.has_value()) (scan->reverse ? span.start : span.end) = *page->resume;
    }
  }
  SpanSet rows(std::ssize(spans));
  for (const kv::Span& span : spans) {
    if (span.start.starts_with(kv::keys::kTablePrefix)) rows.Add(span);
  }
  return rows.ToSpans();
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
      if (place > replies.size()) break;  // a spare that was not reached
      replies.insert(replies.begin() + static_cast<std::ptrdiff_t>(place),
                     kv::GetReply{.skipped = true});
    }
    return replies;
  }

 private:
  std::vector<size_t> places_;  // among all requests, ascending
};

}  // namespace

std::vector<kv::Guard> ReadSender::GuardsToSend(Timestamp read_ts,
                                                std::span<const kv::Guard> more) {
  locks_.LogGuards(guards_);
  locks_.LogGuards(more);
  std::vector<kv::Guard> all = relied_;
  all.insert(all.end(), guards_.begin(), guards_.end());
  all.insert(all.end(), more.begin(), more.end());
  context_->guard_holds->Take(read_ts, &all, &known_guards_);
  return all;
}

Task<KvResult<bool>> ReadSender::AcceptLockedRow(const kv::BatchRequest& batch,
                                                 RoutedResponse* routed) {
  guards_.clear();
  relied_.clear();
  locks_.NoteAnswer();
  CO_RETURN_IF_ERROR(co_await AcceptReplies(views_.current(), batch, routed, ReadExtras()));
  if (known_guards_.until() >= views_.current()->time.read_ts()) co_return true;
  co_return co_await CheckKnownGuards();
}

void ReadSender::AbsorbReply(ReadView* view, const RoutedResponse& routed,
                             const std::vector<kv::Guard>& guards) {
  view->time.MoveTo(routed.response.read_ts);
  views_.NoteReadAt(view->time.read_ts());
  for (const auto& [range, clock] : routed.clocks) view->time.Observe(range, clock);
  for (const kv::Guard& guard : guards) locks_.NoteGuard(view, guard);
}

bool ReadSender::MaySkip(const ReadView& view, const RoutedResponse& routed,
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

Task<KvResult<bool>> ReadSender::AcceptReplies(ReadViewPtr view, const kv::BatchRequest& batch,
                                               RoutedResponse* routed, const ReadExtras& extras) {
  const Timestamp read_ts = routed->response.read_ts;
  if (with_lock_.TakeAnswer(batch, &routed->response)) co_await with_lock_.Move(view, read_ts);
  if (!AnswersAll(batch, routed->response.replies().size()))
    co_return txn_.Fail(ReplyOfWrongKind());
  if (batch.txn.can_pass_newer && read_ts > view->time.read_ts()) {
    CO_RETURN_IF_ERROR(co_await deferred_.MoveTo(view, read_ts));
  }
  AbsorbReply(view.get(), *routed, batch.guards);
  locks_.KeepLockedRows(batch.requests, routed->response.replies(), *view,
                        extras.locks_only_absence);
  const auto* const row = std::get_if<kv::GetReply>(routed->response.replies().data());
  if (extras.is_insert && row != nullptr) {
    const auto& get = std::get<kv::GetRequest>(batch.requests[0]);
    locks_.runs().OnReply(get, *row, read_ts);
    if (get.gap.number != 0) {
      for (const kv::Guard& guard : batch.guards) gap_guards_.emplace(guard.key, guard.version);
    }
  }
  if (!view->is_past_export() || extras.is_check) co_return true;
  kv::RefreshRequest shown{.spans = RowsShownBy(batch.requests, routed->response.replies()),
                           .from = view->exported_at};
  if (shown.spans.empty()) co_return true;
  const KvResult<bool> same = co_await views_.Refresh(std::move(shown), view->time.read_ts());
  if (!same.has_value()) co_return txn_.Fail(same.error());
  co_return true;
}

Task<KvResult<bool>> ReadSender::ProveInView(ReadViewPtr view, kv::Refusal* refusal,
                                             std::vector<kv::Guard>* guards) {
  using IfChanged = kv::Guard::IfChanged;
  const auto* const failed = std::get_if<kv::GuardFailed>(refusal);
  const auto* const newer = std::get_if<kv::ReadUncertain>(refusal);
  if (failed == nullptr && newer == nullptr) co_return false;
  const auto guard =
      std::ranges::find(*guards, failed != nullptr ? failed->key : newer->key, &kv::Guard::key);
  if (guard == guards->end() || guard->if_changed == IfChanged::kFail) co_return false;
  if (newer != nullptr) {
    if (view != views_.current() || newer->version <= view->time.read_ts()) co_return false;
    if (co_await TryMove(newer->version)) co_return true;
    *refusal = kv::GuardFailed{guard->key};
    co_return false;
  }
  std::vector<kv::Request> requests;
  requests.emplace_back(kv::GetRequest{.key = guard->key});
  CO_ASSIGN_OR_RETURN(const auto replies, co_await SendReads(view, std::move(requests)));
  const auto* const read = std::get_if<kv::GetReply>(replies.data());
  if (read == nullptr) co_return txn_.Fail(ReplyOfWrongKind());
  if ((read->value.has_value() ? read->version : Timestamp()) != guard->version) co_return false;
  if (guard->if_changed == IfChanged::kAsk) {
    const auto may_keep = txn_.options().may_keep_version;
    if (may_keep == nullptr) co_return false;
    if (!co_await may_keep(context_->db, guard->key, view->time.read_ts())) co_return false;
  }
  locks_.NoteGuard(view.get(), *guard);
  guards->erase(guard);
  co_return true;
}

Error ReadSender::FailRead(const kv::Refusal& refusal, const std::vector<kv::Guard>& relied) {
  const auto* failed = std::get_if<kv::GuardFailed>(&refusal);
  if (failed == nullptr) return txn_.Fail(views_.ErrorOf(refusal));
  const auto earlier = std::ranges::find(relied, failed->key, &kv::Guard::key);
  // An older plan explains the failure. The earlier guard is then proven by the next request.
  const auto is_older = [&earlier](const kv::Guard& guard) {
    return guard.key == earlier->key && guard.version < earlier->version;
  };
  const bool too_late = earlier != relied.end() && std::ranges::none_of(guards_, is_older);
  if (too_late) return txn_.Fail(ReliedGuardFailed(failed->key));
  guards_.clear();
  // An index build may have written locked keys in bulk before it changed the schema.
  locks_.ForgetRows();
  return txn_.Fail(ToError(refusal));
}

std::optional<Timestamp> ReadSender::EarliestCommit() {
  // A rollback to a savepoint could still undo the write.
  if (locks_.has_marks() || txn_.commits()) return std::nullopt;
  // Others may share a fixed snapshot, so it never moves.
  if (views_.current()->is_fixed) return std::nullopt;
  return txn_.reservations().FindOvertaker(txn_.writes(), views_.current()->time.read_ts());
}

std::optional<Error> ReadSender::NoteResponse(const kv::BatchRequest& batch,
                                              const std::vector<Key>& locks, int64_t sent_ns,
                                              RoutedResponse* response, kv::Queueing* queueing) {
  txn_.CountCosts(*response, sent_ns,
                  !locks.empty() || response->response.queued.wait != kv::WaitOutcome::kNoWait);
  txn_.reservations().EndRequest(batch, *response, sent_ns, queueing);
  if (!locks.empty()) {
    locks_.NoteAnswer();
    if (auto cycle = context_->deadlocks->Answered(txn_.id())) return txn_.Fail(ToError(*cycle));
  }
  if (batch.locks_rows != LockStrength::kNone) locks_.KeepScanLocks(batch, &response->response);
  if (locks_.GivenUp(locks)) return AlreadyEnded();
  return std::nullopt;
}

bool ReadSender::TryPostponeGuards(Timestamp read_ts) {
  const std::vector<kv::Guard> open = GuardsToSend(read_ts);
  const auto can_wait = [this](const kv::Guard& guard) {
    return gap_guards_.contains(std::pair(guard.key, guard.version));
  };
  if (!std::ranges::all_of(open, can_wait)) return false;
  context_->guard_holds->Take(read_ts, &guards_, &known_guards_);
  context_->guard_holds->Take(read_ts, &relied_, &known_guards_);
  // Each insert of a run brings the same ones.
  std::erase_if(guards_, [this](const kv::Guard& guard) {
    return std::ranges::any_of(relied_, [&guard](const kv::Guard& other) {
      return other.key == guard.key && other.version == guard.version;
    });
  });
  return true;
}

std::optional<std::vector<Reply>> ReadSender::AnswerHere(const ReadView& view,
                                                         const std::vector<kv::Request>& requests,
                                                         const ReadExtras& extras) {
  const Timestamp read_ts = view.time.read_ts();
  auto known = locks_.rows().Answer(requests, read_ts, !txn_.is_weak());
  if (!known.has_value() && extras.is_insert &&
      locks_.runs().TryLock(std::get<kv::GetRequest>(requests[0]).key, read_ts) &&
      TryPostponeGuards(read_ts)) {
    known = std::vector<Reply>(1, kv::GetReply());
    locks_.KeepLockedRows(requests, *known, view, extras.locks_only_absence);
  }
  if (known.has_value() || !extras.recurs) return known;
  known = context_->guard_holds->Answer(requests, read_ts);
  if (!known.has_value()) return std::nullopt;
  // A read proves the guards too.
  context_->guard_holds->Prolong(&known_guards_);
  if (!GuardsToSend(read_ts).empty() || known_guards_.until() < read_ts) return std::nullopt;
  guards_.clear();
  relied_.clear();
  views_.NoteReadAt(read_ts);
  return known;
}

Task<KvResult<std::vector<Reply>>> ReadSender::SendReads(ReadViewPtr view,
                                                         std::vector<kv::Request> requests,
                                                         ReadExtras extras) {
  if (txn_.bulk().IsSendingTo(requests)) {
    CO_RETURN_IF_ERROR(co_await txn_.ChunkArrived());
  }
  views_.BeginTime(view.get());
  if (auto at = EarliestCommit()) CO_RETURN_IF_ERROR(co_await views_.MoveTo(views_.current(), *at));
  // Pending guards go with the next request, as after a read of the write buffer.
  if (auto known = AnswerHere(*view, requests, extras)) co_return *std::move(known);
  std::vector<kv::Guard> guards = GuardsToSend(view->time.read_ts());
  if (extras.is_insert) locks_.runs().Prepare(&std::get<kv::GetRequest>(requests[0]));
  const std::vector<kv::Guard> fresh = std::exchange(guards_, {});
  const std::vector<kv::Guard> relied = std::exchange(relied_, {});
  // What was not proven is still to be proven, where the transaction goes on.
  const auto keep = [&] { std::tie(guards_, relied_) = std::tie(fresh, relied); };
  const auto keep_and_fail = [&](const Error& error) { return keep(), error; };
  const std::vector<Key> locks = LockedKeys(requests);
  SkippedGets skipped;
  const int64_t attempts_max = kMovesMax + std::ssize(guards);
  for (int moves = 0; moves <= attempts_max; ++moves) {
    if (locks_.GivenUp(locks)) co_return AlreadyEnded();
    kv::BatchRequest batch{{}, views_.Meta(*view), guards, requests};
    AddExtras(extras, !locks.empty(), &batch);
    with_lock_.AddTo(&batch, *view);
    if (!locks.empty()) locks_.BeginWait(locks);
    txn_.reservations().BeginRequest(batch.queueing);
    const int64_t sent_ns = context_->clock->clock().MonotonicNs();
    RoutedResponse response =
        co_await views_.prefetched().Send(context_->router, *view, batch, &txn_.reservations());
    if (auto ended = NoteResponse(batch, locks, sent_ns, &response, &extras.queueing))
      co_return *ended;
    if (UpgradeIfMissing(batch, &response, &extras.queueing)) continue;
    if (response.ok()) {
      const auto accepted = co_await AcceptReplies(view, batch, &response, extras);
      if (!accepted.has_value()) co_return keep_and_fail(accepted.error());
      if (extras.recurs) context_->guard_holds->Remember(requests, response.response.replies());
      if (known_guards_.until() < view->time.read_ts())
        CO_RETURN_IF_ERROR(co_await CheckKnownGuards());
      co_return skipped.PutBack(std::move(response.response.replies()));
    }
    if (MaySkip(*view, response, requests)) {
      // Each time there is one request less: this is no move.
      skipped.TakeOut(std::get<kv::WriteTooOld>(response.refusal()).key, &requests);
      --moves;
      if (!requests.empty()) continue;
      keep();
      co_return skipped.PutBack({});
    }
    if (moves == 0 && views_.RestartTime(view.get(), response.refusal())) continue;
    kv::Refusal refusal = response.refusal();
    KvResult<bool> again = co_await ProveInView(view, &refusal, &guards);
    if (again.has_value() && !*again) {
      const std::optional<Timestamp> later = TimeToMoveTo(refusal);
      if (!later.has_value()) {
        keep();
        co_return FailRead(refusal, relied);
      }
      if (batch.queueing.wants_newest) {
        extras.queueing.wants_newest = co_await TryMove(*later) && moves < kOptionalMovesMax;
        continue;
      }
      again = co_await deferred_.MoveTo(view, *later);
    }
    if (!again.has_value()) co_return keep_and_fail(again.error());
  }
  co_return keep_and_fail(txn_.Fail(TooManyMoves()));
}

Task<kv::KvResult<std::vector<kv::Reply>>> ReadSender::LockAtOnce(ReadViewPtr view,
                                                                  std::vector<kv::Request> requests,
                                                                  bool locks_only_absence) {
  const ReadExtras extras{.queueing = txn_.reservations().ForLocks(),
                          .locks_only_absence = locks_only_absence};
  std::vector<kv::Request> tries = requests;
  std::vector<kv::KeyModes> keys;
  for (kv::Request& request : tries) {
    auto& get = std::get<kv::GetRequest>(request);
    get.wait = kv::WaitPolicy::kError;
    keys.push_back({get.key, kv::SetOf(get.lock)});
  }
  kv::KvResult<std::vector<kv::Reply>> tried = co_await SendReads(view, std::move(tries), extras);
  if (tried.has_value() || tried.error().kind != kv::ErrorKind::kLockNotAvailable) co_return tried;
  // To wait for one key while holding a later one could deadlock with the same request of another.
  locks_.runs().CloseGaps();
  co_await locks_.Unlock(std::move(keys));
  co_return co_await SendReads(view, std::move(requests), extras);
}

Task<KvResult<bool>> ReadSender::LockOutsideView(std::vector<kv::Request> requests) {
  locks_.LogGuards(guards_);
  // These have to hold at the time of the current view.
  const std::vector<kv::Guard> fresh = std::exchange(guards_, {});
  const std::vector<kv::Guard> relied = std::exchange(relied_, {});
  const auto replies = co_await SendReads(views_.NewView(), std::move(requests));
  guards_.insert(guards_.end(), fresh.begin(), fresh.end());
  relied_.insert(relied_.end(), relied.begin(), relied.end());
  if (!replies.has_value()) co_return replies.error();
  co_return true;
}

// As Get, SendReads and AbsorbReply do it for a read that is sent.
bool ReadSender::TryRead(kv::KeyView key, kv::ColumnMask columns, std::span<const kv::Guard> guards,
                         const kv::Queueing& queueing, kv::LocalValue* value) {
  // In this order: a write that cannot be found, as its file cannot be read, fails the transaction.
  const bool can = context_->local != nullptr && !txn_.bulk().is_sending() &&
                   txn_.writes().Find(key) == nullptr && !txn_.CheckUsable();
  if (!can || EarliestCommit().has_value()) return false;
  if (views_.current()->is_past_export()) return false;
  const auto here = FindLocal(*context_, key, &views_.current()->time);
  if (!here.has_value()) return false;
  views_.BeginTime();
  const kv::Timestamp read_ts = views_.current()->time.read_ts();
  if (!known_guards_.empty() && known_guards_.until() < read_ts) return false;
  const std::vector<kv::Guard> all = GuardsToSend(read_ts, guards);
  const kv::LocalRead read{.range = here->range,
                           .key = key,
                           .guards = all,
                           .txn = txn_.id(),
                           .read_ts = read_ts,
                           .columns = columns,
                           .reserve = queueing.reserve};
  if (!context_->local->TryRead(read, value)) return false;
  if (value->is_reserved) txn_.reservations().NoteEntries(here->range);
  if (!value->found && queueing.reserve == kv::ReserveMode::kShared) return false;
  // The general path reports it.
  if (!value->found && locks_.ReliesOnPresence(key)) return false;
  guards_.clear();
  relied_.clear();
  views_.current()->time.Observe(here->range, value->observed_now);
  views_.NoteReadAt(read_ts);
  for (const kv::Guard& guard : all) locks_.NoteGuard(views_.current().get(), guard);
  views_.current()->AddKey(kv::Key(key), columns);
  txn_.CountLocalRead();
  txn_.NoteSeen(value->version);
  txn_.NoteRead();
  return true;
}

Task<bool> ReadSender::TryMove(Timestamp to) {
  const ReadViewPtr view = views_.current();
  if (to <= view->time.read_ts()) co_return true;
  kv::RefreshRequest reads = view->ToRefresh();
  // Otherwise a schema change would fail the transaction after it has moved.
  if (known_guards_.until() < to) reads.held.keys = KnownGuards(known_guards_).TakeAll();
  if (view->has_reads() || !reads.held.keys.empty()) {
    const kv::KvResult<bool> same = co_await views_.Refresh(std::move(reads), to, &view->time);
    if (!same.has_value()) {
      txn_.reservations().NoteChanged(same.error().key);
      co_return false;
    }
  }
  view->time.MoveTo(to);
  co_return true;
}

void ReadSender::RelyOnGuards() {
  locks_.LogGuards(guards_);
  relied_.insert(relied_.end(), guards_.begin(), guards_.end());
  guards_.clear();
}

Task<KvResult<bool>> ReadSender::CheckPendingGuards() {
  RelyOnGuards();
  if (relied_.empty()) co_return true;
  views_.BeginTime();
  context_->guard_holds->Take(views_.current()->time.read_ts(), &relied_, &known_guards_);
  if (relied_.empty()) co_return true;
  const kv::Key key = relied_[0].key;
  std::vector<kv::Request> requests;
  requests.emplace_back(kv::GetRequest{.key = key});
  CO_RETURN_IF_ERROR(co_await SendReads(views_.current(), std::move(requests)));
  co_return true;
}

// The time that was read at is later than what they are known for.
Task<KvResult<bool>> ReadSender::CheckKnownGuards() {
  const bool read_committed = txn_.options().isolation == kv::Isolation::kReadCommitted;
  kv::RefreshRequest of_statement;
  for (kv::Guard& guard : known_guards_.TakeAll()) {
    (read_committed && guard.for_statement ? of_statement.held.keys : relied_)
        .push_back(std::move(guard));
  }
  // If one of these has changed, only the statement has to run again.
  if (!of_statement.held.keys.empty()) {
    const ReadViewPtr view = views_.current();
    for (const kv::Guard& guard : of_statement.held.keys) locks_.NoteGuard(view.get(), guard);
    of_statement.from = view->time.read_ts();
    const KvResult<bool> same =
        co_await views_.Refresh(std::move(of_statement), view->time.read_ts(), nullptr);
    if (!same.has_value()) co_return txn_.Fail(same.error());
  }
  co_return co_await CheckPendingGuards();
}

}  // namespace steno::txn
