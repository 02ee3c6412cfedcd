#include "kv/txn/read/read_views.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/txn/commit/clock_exchange.h"
#include "kv/txn/errors.h"
#include "kv/txn/read/clock_round.h"

namespace steno::txn {
namespace {

using kv::Error;
using kv::KvResult;
using kv::Span;
using kv::Timestamp;

void EndUncertainty(ReadView* view) {
  view->time = ReadTime(view->time.read_ts(), /*max_offset_us=*/0);
  view->is_fixed = true;
  view->fix_is_due = false;
}

}  // namespace

ReadViewPtr ReadViews::NewView() {
  return std::make_shared<ReadView>(context_->clock->Now(), context_->clock->offset_bound_us(),
                                    context_->thresholds.read_spans, &last_read_);
}

kv::TxnMeta ReadViews::Meta(const ReadView& view) const {
  // Delaying a transaction that holds locks would delay those that wait for it.
  const bool is_long_job =
      (txn_.options().background || view.is_long) && (txn_.locks_asked() == 0 || txn_.commits());
  const bool only_reads = txn_.locks_asked() == 0 && !txn_.may_hold_locks() && !txn_.commits();
  const bool yields = is_long_job || (txn_.options().low_priority && only_reads);
  return {.id = txn_.id(),
          .read_ts = view.time.read_ts(),
          .uncertainty_limit = view.time.read_ts(),  // the router knows that of each range
          .can_forward_read_ts = !view.has_reads(),
          .label = txn_.options().label,
          .background = yields};
}

void ReadViews::BeginTime(ReadView* view) {
  if (std::exchange(view->has_begun, true)) return;
  const Timestamp now = txn_.Pin(&view->pin);
  view->time = ReadTime(now, context_->clock->offset_bound_us());
  if (began_.empty()) began_ = now;
}

bool ReadViews::RestartTime(ReadView* view, const kv::Refusal& refusal) {
  if (!std::holds_alternative<kv::TxnAborted>(refusal)) return false;
  const bool is_fixed = view->time.uncertainty_limit(kv::RangeId()) == view->time.read_ts();
  if (is_fixed || txn_.may_hold_locks() || txn_.has_read() || view->has_reads()) return false;
  view->time = ReadTime(context_->clock->Now(), context_->clock->offset_bound_us());
  return true;
}

Task<KvResult<bool>> ReadViews::MoveTo(ReadViewPtr view, Timestamp ts) {
  if (ts <= view->time.read_ts()) co_return txn_.Fail(ReplyOfWrongKind());
  if (view->has_reads()) {
    const KvResult<bool> same = co_await Refresh(view->ToRefresh(), ts, &view->time);
    if (!same.has_value()) {
      const bool again = same.error().kind == kv::ErrorKind::kOldView && view != checks_;
      co_return again ? same.error() : txn_.Fail(AsRetry(same.error()));
    }
  }
  view->time.MoveTo(ts);
  co_return true;
}

Task<KvResult<bool>> ReadViews::Refresh(kv::RefreshRequest reads, Timestamp to, ReadTime* time) {
  if (context_->guard_holds->DropHeld(&reads, to)) co_return true;
  if (txn_.bulk().has_own()) {
    reads.spans = txn_.bulk().WithoutOwn(std::move(reads.spans));
    if (reads.spans.empty() && reads.column_reads.empty() && reads.held.keys.empty())
      co_return true;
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
Error ReadViews::ErrorOf(const kv::Refusal& refusal) const {
  Error error = ToError(refusal);
  const bool changed = std::holds_alternative<kv::RefreshFailed>(refusal);
  if (changed && txn_.options().isolation == kv::Isolation::kReadCommitted) {
    error.kind = kv::ErrorKind::kOldView;
  }
  return error;
}

void ReadViews::SetView(ReadViewPtr view) {
  if (view == view_) return;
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
    // The first set has the reads of all older statements, so it is the one that stays.
    PastReads oldest = std::move(all[0]);
    oldest.at = std::min(oldest.at, all[1].at);
    for (const Span& span : all[1].reads.ToSpans()) oldest.reads.Add(span);
    all.pop_front();
    all.pop_front();
    all.push_front(std::move(oldest));
  }
}

bool ReadViews::BeginStatement() {
  if (txn_.options().isolation != kv::Isolation::kReadCommitted || !view_->has_begun) return false;
  ++count_;
  SetView(NewView());
  return true;
}

void ReadViews::Use(kv::ReadId read, kv::UsedPart part) {
  view_->recent.Use(read, part);
  if (checks_ != nullptr) checks_->recent.Use(read, part);
  for (const ReadViewPtr& other : others_) other->recent.Use(read, part);
}

// It is moved on for each statement: what it looks for may be there by now.
Task<KvResult<ReadViewPtr>> ReadViews::ViewForChecks() {
  if (checks_ == nullptr) {
    checks_ = NewView();
  } else if (checks_of_ != count_) {
    CO_RETURN_IF_ERROR(co_await MoveToNow(checks_));
  }
  checks_of_ = count_;
  co_return checks_;
}

Task<KvResult<bool>> ReadViews::MoveToNow(ReadViewPtr view) {
  const Timestamp now = context_->clock->Now();
  if (now > view->time.read_ts()) CO_RETURN_IF_ERROR(co_await MoveTo(view, now));
  view->time = ReadTime(view->time.read_ts(), context_->clock->offset_bound_us());
  prefetched_.Clear();  // they were sent with a narrower uncertainty
  co_return true;
}

Task<KvResult<bool>> ReadViews::CatchUp(Span kept) {
  if (auto error = txn_.CheckUsable()) co_return txn_.Fail(*std::move(error));
  if (txn_.is_weak() && !kept.start.empty()) {
    if (checks_ == nullptr) checks_ = NewView();
    BeginTime(checks_.get());
    CO_RETURN_IF_ERROR(co_await MoveToNow(checks_));
    checks_->reads.Add(kept);
    const auto is_same = [&kept](const Kept& other) { return other.rows.start == kept.start; };
    if (std::ranges::none_of(kept_, is_same)) kept_.push_back({kept, checks_->time.read_ts()});
  }
  const bool read_committed = txn_.options().isolation == kv::Isolation::kReadCommitted;
  if (!view_->has_begun) co_return true;
  if (view_->prefers_fixed && !read_committed) {
    if (const std::optional<Timestamp> highest = co_await context_->clocks->Highest()) {
      co_await FixIfUnchanged(view_, *highest);
      co_return true;
    }
  }
  if (!txn_.is_weak() || (read_committed && view_->defines)) co_return co_await MoveToNow(view_);
  const Timestamp now = context_->clock->Now();
  if (now <= view_->time.read_ts()) co_return true;
  // The view stays at its time if what it has read has changed.
  if (view_->has_reads()) {
    const KvResult<bool> same = co_await Refresh(view_->ToRefresh(), now, &view_->time);
    if (!same.has_value()) co_return true;
  }
  view_->time.MoveTo(now);
  co_return true;
}

bool ReadViews::AreKept(std::span<const kv::Key> keys) const {
  return std::ranges::any_of(kept_, [&](const Kept& kept) {
    const auto is_inside = [&kept](const kv::Key& key) { return kept.rows.Contains(key); };
    return kept.since <= view_->time.read_ts() && std::ranges::all_of(keys, is_inside);
  });
}

Task<KvResult<Timestamp>> ReadViews::FixReadTime() {
  if (auto error = txn_.CheckUsable()) co_return txn_.Fail(*std::move(error));
  const ReadViewPtr view = view_;
  BeginTime(view.get());
  // The answers move this node's clock past all others, and so past every acknowledged commit.
  // A view without uncertainty is above those already.
  const Timestamp read_ts = view->time.read_ts();
  const bool is_certain = view->time.uncertainty_limit(kv::RangeId()) == read_ts;
  co_await context_->db->AwaitClocksPast(is_certain ? read_ts : context_->clock->Now());
  const Timestamp certain =
      std::min(context_->clock->Now(), view->time.uncertainty_limit(kv::RangeId()));
  if (certain > view->time.read_ts()) CO_RETURN_IF_ERROR(co_await MoveTo(view, certain));
  EndUncertainty(view.get());
  co_return view->time.read_ts();
}

void ReadViews::PreferFixedTime(std::span<const Span> only_in) {
  if (std::exchange(view_->prefers_fixed, true)) {
    view_->at_home.clear();
    return;
  }
  view_->fix_is_due = !view_->is_fixed;
  if (!txn_.options().follows_failure && AreAtHomeAmongRegions(*context_, only_in)) {
    view_->at_home.assign(only_in.begin(), only_in.end());
  }
}

Task<void> ReadViews::TryFixTime() {
  const ReadViewPtr view = view_;
  view->fix_is_due = false;
  BeginTime(view.get());
  const Timestamp widest = view->time.uncertainty_limit(kv::RangeId());
  if (!view->at_home.empty() && context_->clock->Now() < widest &&
      co_await MoveAboveClocksIn(context_, Meta(*view), view.get(),
                                 std::exchange(view->at_home, {}))) {
    // All other ranges keep their uncertainty.
    view->prefers_fixed = false;
    co_return;
  }
  std::optional<Timestamp> highest;
  if (context_->clock->Now() < widest) highest = co_await context_->clocks->Highest();
  // Once the uncertainty has passed, no answer is needed.
  if (!highest.has_value() && context_->clock->Now() < widest) co_return;
  co_await FixIfUnchanged(view, std::min(highest.value_or(widest), widest));
}

bool ReadViews::TryFixTimeAlone() {
  if (view_->has_begun || !context_->clocks->IsAlone()) return false;
  BeginTime();
  EndUncertainty(view_.get());
  return true;
}

Task<void> ReadViews::FixIfUnchanged(ReadViewPtr view, Timestamp ts) {
  if (ts > view->time.read_ts() && view->has_reads()) {
    // Any other failure is reported by the read that meets it again.
    const KvResult<bool> same = co_await Refresh(view->ToRefresh(), ts, &view->time);
    if (!same.has_value()) co_return;
  }
  view->time.MoveTo(ts);
  EndUncertainty(view.get());
  prefetched_.Clear();
}

void ReadViews::ValidateReadsIn(Span rows) {
  view_->defines = true;
  const bool known =
      std::ranges::find(view_->validated, rows.start, &Span::start) != view_->validated.end();
  if (txn_.is_weak() && !known) view_->validated.push_back(std::move(rows));
}

ReadViews::PastReads ReadViews::DefinitionReads(const ReadView& view) const {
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

Task<KvResult<SpanSet>> ReadViews::Prove(std::vector<PastReads> parts, Timestamp at) {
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

std::vector<ReadViews::PastReads> ReadViews::StatementReads() const {
  std::vector<PastReads> parts(past_.all.begin(), past_.all.end());
  for (const ReadViewPtr& view : others_) parts.push_back({view->time.read_ts(), view->AllReads()});
  parts.push_back({view_->time.read_ts(), view_->AllReads()});
  return parts;
}

Task<KvResult<SpanSet>> ReadViews::ProveAll(Timestamp at) {
  std::vector<PastReads> parts = StatementReads();
  if (checks_ != nullptr) parts.push_back({checks_->time.read_ts(), checks_->AllReads()});
  return Prove(std::move(parts), at);
}

Task<KvResult<SpanSet>> ReadViews::ProveTables(const std::set<uint32_t>& tables) {
  const auto is_in_other_table = [&tables](const Span& span) {
    const auto table = kv::keys::TableKeyIdOf(span.start);
    return table.id != 0 && !tables.contains(table.id) &&
           span.end <= kv::keys::TableSpan(table).end;
  };
  std::vector<PastReads> parts = DefinitionsAndChecks();
  for (const PastReads& all : StatementReads()) {
    parts.push_back({all.at, SpanSet(context_->thresholds.read_spans)});
    for (const Span& span : all.reads.ToSpans()) {
      if (!is_in_other_table(span)) parts.back().reads.Add(span);
    }
  }
  return Prove(std::move(parts), highest_read_);
}

Task<KvResult<SpanSet>> ReadViews::ProveDefinitions() {
  return Prove(DefinitionsAndChecks(), highest_read_);
}

std::vector<ReadViews::PastReads> ReadViews::DefinitionsAndChecks() const {
  std::vector<PastReads> parts = past_.definitions;
  for (const ReadViewPtr& view : others_) {
    if (view->defines) parts.push_back(DefinitionReads(*view));
  }
  if (view_->defines) parts.push_back(DefinitionReads(*view_));
  if (checks_ != nullptr) parts.push_back({checks_->time.read_ts(), checks_->AllReads()});
  return parts;
}

}  // namespace steno::txn
