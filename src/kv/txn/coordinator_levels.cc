// READ COMMITTED and REPEATABLE READ: views, and what a commit proves where that is not all that
// was read.
#include <algorithm>
#include <utility>
#include <variant>

#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/txn/coordinator.h"
#include "kv/txn/errors.h"

namespace steno::txn {
namespace {

using kv::KvResult;
using kv::LockStrength;
using kv::Span;
using kv::Timestamp;

// Keys of one batch that takes locks again.
constexpr size_t kLocksAtOnce = 1024;

Span SchemaSpan() {
  return {kv::Key(1, kv::keys::kCatalogPrefix), kv::Key(1, kv::keys::kCatalogPrefix + 1)};
}

}  // namespace

void Coordinator::SetView(ReadViewPtr view) {
  std::erase(others_, view);
  others_.push_back(std::exchange(view_, std::move(view)));
  // What nobody will read in any more.
  for (size_t i = others_.size(); i-- > 0;) {
    if (others_[i].use_count() > 1) continue;
    const ReadViewPtr left = std::exchange(others_[i], others_.back());
    others_.pop_back();
    if (!left->has_reads()) continue;
    if (left->defines) past_.definitions.push_back(DefinitionReads(*left));
    std::deque<PastReads>& all = past_.all;
    all.push_back({left->time.read_ts(), left->AllReads()});
    if (all.size() <= kPastReadsMax) continue;
    all[1].at = std::min(all[0].at, all[1].at);
    for (const Span& span : all[0].reads.ToSpans()) all[1].reads.Add(span);
    all.pop_front();
  }
}

kv::ViewPtr Coordinator::BeginView() {
  if (options_.isolation == kv::Isolation::kReadCommitted && view_->has_begun) {
    ++views_.count;
    known_guards_.EndStatement();
    SetView(NewView());
  }
  return view_;
}

void Coordinator::UseView(kv::ViewPtr view) {
  if (view != view_) SetView(std::static_pointer_cast<ReadView>(std::move(view)));
}

void Coordinator::Use(kv::ReadId read, kv::UsedPart part) {
  view_->recent.Use(read, part);
  if (checks_ != nullptr) checks_->recent.Use(read, part);
  for (const ReadViewPtr& other : others_) other->recent.Use(read, part);
}

Task<KvResult<Coordinator::ReadViewPtr>> Coordinator::ViewFor(kv::GetOptions options) {
  if (held_.full()) co_return view_;
  if (options.lock == LockStrength::kNone) co_return co_await ViewForChecks();
  // The lock is what has to last.
  co_return NewView();
}

kv::GetOptions Coordinator::WithRoomForPresence(kv::GetOptions options, size_t keys) const {
  if (!options.only_presence || options.lock != LockStrength::kNone) return options;
  // A validated read also fails if the row was only updated. Applications at the weaker levels do
  // not expect that, so they get as much room as for locks.
  const Thresholds& max = context_->thresholds;
  const size_t room =
      is_weak() ? std::max(max.present_keys, static_cast<size_t>(max.locks)) : max.present_keys;
  if (present_.size() + keys <= room) return options;
  options.only_presence = false;
  options.newest = true;
  return options;
}

// It is moved on for each statement: what it looks for may be there by now.
Task<KvResult<Coordinator::ReadViewPtr>> Coordinator::ViewForChecks() {
  if (checks_ == nullptr) {
    checks_ = NewView();
  } else if (checks_of_ != views_.count) {
    CO_RETURN_IF_ERROR(co_await MoveToNow(checks_));
  }
  checks_of_ = views_.count;
  co_return checks_;
}

Task<KvResult<bool>> Coordinator::MoveToNow(ReadViewPtr view) {
  const Timestamp now = context_->clock->Now();
  if (now > view->time.read_ts()) CO_RETURN_IF_ERROR(co_await MoveTo(view, now));
  view->time = ReadTime(view->time.read_ts(), context_->clock->max_offset_us());
  prefetched_.Clear();  // they were sent with a narrower uncertainty
  co_return true;
}

Task<KvResult<bool>> Coordinator::CatchUp(Span kept) {
  if (auto error = CheckUsable()) co_return Fail(*std::move(error));
  if (is_weak() && !kept.start.empty()) {
    if (checks_ == nullptr) checks_ = NewView();
    BeginTime(checks_.get());
    CO_RETURN_IF_ERROR(co_await MoveToNow(checks_));
    checks_->reads.Add(std::move(kept));
  }
  // Under READ COMMITTED the next statement has a view of its own; a schema change goes on in its.
  const bool read_committed = options_.isolation == kv::Isolation::kReadCommitted;
  if (!view_->has_begun || (read_committed && !view_->defines)) co_return true;
  if (!is_weak() || read_committed) co_return co_await MoveToNow(view_);
  const Timestamp now = context_->clock->Now();
  if (now <= view_->time.read_ts()) co_return true;
  // What REPEATABLE READ has seen stays, if it is not the same by now.
  if (view_->has_reads()) {
    const KvResult<bool> same = co_await Refresh(view_->ToRefresh(), now, &view_->time);
    if (!same.has_value()) co_return true;
  }
  view_->time.MoveTo(now);
  co_return true;
}

Task<KvResult<Timestamp>> Coordinator::FixReadTime() {
  if (auto error = CheckUsable()) co_return Fail(*std::move(error));
  const ReadViewPtr view = view_;
  BeginTime(view.get());
  // The answers move this node's clock past all others, and so past every acknowledged commit.
  co_await context_->db->AwaitClocksPast(context_->clock->Now());
  const Timestamp certain =
      std::min(context_->clock->Now(), view->time.uncertainty_limit(kv::RangeId()));
  if (certain > view->time.read_ts()) CO_RETURN_IF_ERROR(co_await MoveTo(view, certain));
  view->time = ReadTime(view->time.read_ts(), /*max_offset_us=*/0);
  view->is_fixed = true;
  co_return view->time.read_ts();
}

void Coordinator::ValidateReadsIn(Span rows) {
  view_->defines = true;
  const bool known =
      std::ranges::find(view_->validated, rows.start, &Span::start) != view_->validated.end();
  if (is_weak() && !known) view_->validated.push_back(std::move(rows));
}

Coordinator::PastReads Coordinator::DefinitionReads(const ReadView& view) const {
  PastReads part = {view.time.read_ts(), SpanSet(context_->thresholds.read_spans)};
  for (const Span& span : view.ReadSpans()) {
    const auto overlaps = [&](const Span& rows) {
      return span.point() ? rows.Contains(span.start)
                          : span.start < rows.end && rows.start < span.end;
    };
    const bool of_rows = span.start.starts_with(kv::keys::kTablePrefix);
    if (!of_rows || std::ranges::any_of(view.validated, overlaps)) part.reads.Add(span);
  }
  return part;
}

Task<KvResult<SpanSet>> Coordinator::Prove(std::vector<PastReads> parts, Timestamp at) {
  SpanSet all(context_->thresholds.read_spans);
  for (const auto& [from, reads] : parts) {
    std::vector<Span> spans = reads.ToSpans();
    for (const Span& span : spans) all.Add(span);
    if (spans.empty() || from >= at) continue;
    kv::RefreshRequest refresh{.spans = std::move(spans), .from = from};
    const KvResult<bool> same = co_await Refresh(std::move(refresh), at);
    if (!same.has_value()) co_return AsRetry(same.error());
  }
  co_return all;
}

Task<KvResult<SpanSet>> Coordinator::ProveAll(Timestamp at) {
  std::vector<PastReads> parts(past_.all.begin(), past_.all.end());
  std::vector<ReadViewPtr> views = others_;
  views.push_back(view_);
  if (checks_ != nullptr) views.push_back(checks_);
  for (const ReadViewPtr& view : views) parts.push_back({view->time.read_ts(), view->AllReads()});
  return Prove(std::move(parts), at);
}

Task<KvResult<std::vector<Span>>> Coordinator::ReadsToProve() {
  if (held_.full()) {
    CO_ASSIGN_OR_RETURN(const SpanSet all, co_await ProveAll(highest_read_));
    co_return bulk_.WithoutOwn(all.ToSpans());
  }
  if (writes_.HasIn(SchemaSpan())) {
    std::vector<PastReads> parts = past_.definitions;
    for (const ReadViewPtr& view : others_) {
      if (view->defines) parts.push_back(DefinitionReads(*view));
    }
    if (view_->defines) parts.push_back(DefinitionReads(*view_));
    if (checks_ != nullptr) parts.push_back({checks_->time.read_ts(), checks_->AllReads()});
    CO_ASSIGN_OR_RETURN(const SpanSet all, co_await Prove(std::move(parts), highest_read_));
    co_return bulk_.WithoutOwn(all.ToSpans());
  }
  if (checks_ == nullptr) co_return std::vector<Span>();
  if (checks_->time.read_ts() < highest_read_) {
    CO_RETURN_IF_ERROR(co_await MoveTo(checks_, highest_read_));
  }
  co_return bulk_.WithoutOwn(checks_->ReadSpans());
}

kv::HeldKeys Coordinator::KeysToProve() const {
  const bool read_committed = options_.isolation == kv::Isolation::kReadCommitted;
  kv::HeldKeys held = held_.ToProve(read_committed);
  // Older than any lease.
  if (!held.since.empty() && context_->heartbeater->WasSilent(id_)) held.since = Timestamp(1);
  return held;
}

Task<KvResult<bool>> Coordinator::ProveLocks() {
  const bool read_committed = options_.isolation == kv::Isolation::kReadCommitted;
  // What one statement has read is of one moment, whatever it has locked.
  if (!read_committed || views_.count == 1) co_return true;
  // Beyond the limit, rows were read without the locks that were asked for.
  if (held_.full() && locks_.asked > 0) CO_RETURN_IF_ERROR(co_await ProveAll(highest_read_));
  if (!held_.has_locks()) co_return true;
  kv::BatchRequest batch;
  batch.txn = Meta();
  batch.txn.read_ts = std::max(highest_read_, context_->clock->Now());
  batch.txn.uncertainty_limit = batch.txn.read_ts;
  batch.requests.emplace_back(
      kv::RefreshRequest{.spans = {}, .from = batch.txn.read_ts, .held = KeysToProve()});
  const RoutedResponse response = co_await context_->router->Send(batch);
  if (response.ok() || co_await LockAgain(&batch)) co_return true;
  co_return ToError(response.refusal());
}

Task<bool> Coordinator::LockAgain(kv::BatchRequest* batch) {
  locked_rows_.Clear();
  const ReadViewPtr now = NewView();
  Timestamp since;
  // A copy: reads add the guards that they prove.
  const auto keys = held_.keys();
  for (auto it = keys.begin(); it != keys.end();) {
    std::vector<kv::Request> requests;
    std::vector<Timestamp> versions;
    for (; it != keys.end() && requests.size() < kLocksAtOnce; ++it) {
      const auto& [key, held] = *it;
      if (held.lock == LockStrength::kNone) continue;
      requests.emplace_back(
          kv::GetRequest{.key = key, .lock = held.lock, .wait = kv::WaitPolicy::kError});
      versions.push_back(held.version);
    }
    if (requests.empty()) break;
    const KvResult<std::vector<kv::Reply>> replies = co_await SendReads(now, std::move(requests));
    if (!replies.has_value()) co_return false;
    if (since.empty()) since = now->time.read_ts();
    for (size_t i = 0; i < versions.size(); ++i) {
      const auto* get = std::get_if<kv::GetReply>(&(*replies)[i]);
      if (get == nullptr) co_return false;
      if ((get->value.has_value() ? get->version : Timestamp()) != versions[i]) co_return false;
    }
  }
  const Timestamp at = std::max(highest_read_, now->time.read_ts());
  if (const auto same = co_await ProveAll(at); !same.has_value()) co_return false;
  batch->txn.read_ts = batch->txn.uncertainty_limit = at;
  if (auto* commit = std::get_if<kv::CommitRequest>(&batch->requests[0])) {
    // With the guards that were known to hold before, and were proven on the way.
    commit->held = KeysToProve();
    commit->held.since = since;
  }
  co_return true;
}

}  // namespace steno::txn
