#include "sql/exec/window_partition.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "sql/expr/function.h"
#include "sql/types/compare.h"
#include "sql/types/errors.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using Bound = WindowFrame::Bound;
using Unit = WindowFrame::Unit;

bool IsNan(const Datum& v) {
  if (v.kind() == Datum::Kind::kDouble) return std::isnan(v.as_double());
  return v.kind() == Datum::Kind::kNumericSpecial && v.as_numeric().is_nan();
}

bool IsNegative(const Datum& v) {
  switch (v.kind()) {
    case Datum::Kind::kInt:
      return v.as_int() < 0;
    case Datum::Kind::kDouble:
      return v.as_double() < 0;
    case Datum::Kind::kInterval:
      return Compare(TypeId::kInterval, v, Datum::FromInterval(Interval{})) < 0;
    default:
      return v.is_numeric() && v.as_numeric().sign() < 0 && !v.as_numeric().is_nan();
  }
}

SqlResult<Datum> EvaluateOffset(const ExprPtr& e, Unit unit, const char* side,
                                EvalContext* context) {
  if (e == nullptr) return Datum();
  ASSIGN_OR_RETURN(Datum value, EvaluateConstant(*e, *context));
  const std::string offset = std::string("frame ") + side + " offset must not be ";
  if (value.is_null()) return errors::NullNotAllowed(offset + "null");
  if (!IsNegative(value)) return value;
  return errors::Make("22013", unit == Unit::kRange
                                   ? "invalid preceding or following size in window function"
                                   : offset + "negative");
}

// `a` + `b`, as far as a row's number goes.
int64_t Saturating(int64_t a, int64_t b) {
  int64_t sum;
  if (!__builtin_add_overflow(a, b, &sum)) return sum;
  return b < 0 ? INT64_MIN : INT64_MAX;
}

}  // namespace

SqlResult<WindowPartition::Offsets> WindowPartition::EvaluateOffsets(const WindowNode& node,
                                                                     EvalContext* context) {
  Offsets out;
  const WindowFrame& frame = node.frame;
  ASSIGN_OR_RETURN(out.start, EvaluateOffset(frame.start_offset, frame.unit, "starting", context));
  ASSIGN_OR_RETURN(out.end, EvaluateOffset(frame.end_offset, frame.unit, "ending", context));
  return out;
}

WindowPartition::WindowPartition(const WindowNode& node, const Offsets& offsets,
                                 PartitionRows* rows, EvalContext* context)
    : node_(node), offsets_(offsets), rows_(*rows), context_(context) {
  if (node.frame.unit != Unit::kGroups) return;
  if (node.frame.start == Bound::kPreceding) groups_behind_ = offsets.start.as_int();
  if (node.frame.end == Bound::kPreceding) {
    groups_behind_ = std::max(groups_behind_, offsets.end.as_int());
  }
}

void WindowPartition::Next() {
  ++row_;
  if (row_ == peers_.end) {
    ++group_;
    peers_ = {StartOf(group_), StartOf(group_ + 1)};
    for (; group_ - first_group_ > groups_behind_; ++first_group_) starts_.pop_front();
  }
  Exclude(FindFrame());
}

int64_t WindowPartition::StartOf(int64_t group) {
  while (group - first_group_ >= static_cast<int64_t>(starts_.size())) {
    if (starts_.back() == size()) return size();
    starts_.push_back(EndOfGroupFrom(starts_.back()));
  }
  return starts_[static_cast<size_t>(group - first_group_)];
}

int64_t WindowPartition::EndOfGroupFrom(int64_t start) {
  if (node_.order.empty()) return size();
  int64_t end = start + 1;
  const auto is_peer = [&](const SortKey& key) {
    const auto slot = static_cast<size_t>(key.slot);
    const Datum& before = rows_.Get(end - 1, slot);
    return CompareNullsLast(node_.types[slot].id, before, rows_.Get(end, slot)) == 0;
  };
  while (end < size() && std::ranges::all_of(node_.order, is_peer)) ++end;
  return end;
}

const Datum& WindowPartition::KeyOf(int64_t row) {
  return rows_.Get(row, static_cast<size_t>(node_.order[0].slot));
}

int64_t WindowPartition::BoundByRows(Bound bound, const Datum& offset, bool end) const {
  int64_t at = row_;
  if (bound == Bound::kPreceding) at = Saturating(row_, -offset.as_int());
  if (bound == Bound::kFollowing) at = Saturating(row_, offset.as_int());
  return std::clamp<int64_t>(end ? Saturating(at, 1) : at, 0, size());
}

int64_t WindowPartition::BoundByGroups(Bound bound, const Datum& offset, bool end) {
  int64_t group = group_;
  if (bound == Bound::kPreceding) group = Saturating(group, -offset.as_int());
  if (bound == Bound::kFollowing) group = Saturating(group, offset.as_int());
  return StartOf(std::max<int64_t>(end ? Saturating(group, 1) : group, 0));
}

void WindowPartition::MoveByValue(bool preceding, const Datum& offset, bool end, int64_t* at) {
  const SortKey& key = node_.order[0];
  const Datum current = KeyOf(row_);
  // Null rows are peers of each other, and beyond every offset from all others.
  if (current.is_null()) {
    *at = end ? peers_.end : peers_.begin;
    return;
  }
  const bool subtract = preceding != key.descending;
  const Datum args[2] = {current, offset};
  CallFrame frame{args, 2, nullptr, *context_};
  std::optional<Datum> limit = (subtract ? node_.frame.minus : node_.frame.plus)->kernel(frame);
  // Beyond the type's range: as far as there are values.
  if (std::exchange(context_->failed, false)) limit.reset();
  const TypeId type = node_.types[static_cast<size_t>(key.slot)].id;
  const auto is_before = [&](const Datum& value) {  // the limit, or at it where the frame ends
    if (value.is_null()) return key.nulls_first;
    if (!limit.has_value()) return !preceding;
    // An infinite offset from the opposite infinity reaches every number.
    if (IsNan(*limit) && !IsNan(current)) return IsNan(value) ? key.descending : end;
    const int order = Compare(type, value, *limit) * (key.descending ? -1 : 1);
    return end ? order <= 0 : order < 0;
  };
  while (*at < size() && is_before(KeyOf(*at))) ++*at;
}

int64_t WindowPartition::FindBound(Bound bound, const Datum& offset, bool end, int64_t* moving) {
  if (bound == Bound::kUnboundedPreceding) return 0;
  if (bound == Bound::kUnboundedFollowing) return size();
  if (node_.frame.unit == Unit::kRows) return BoundByRows(bound, offset, end);
  if (node_.frame.unit == Unit::kGroups || bound == Bound::kCurrentRow) {
    return BoundByGroups(bound, offset, end);
  }
  MoveByValue(bound == Bound::kPreceding, offset, end, moving);
  return *moving;
}

RowRange WindowPartition::FindFrame() {
  const WindowFrame& frame = node_.frame;
  const int64_t begin = FindBound(frame.start, offsets_.start, false, &by_value_.begin);
  return {begin, std::max(begin, FindBound(frame.end, offsets_.end, true, &by_value_.end))};
}

void WindowPartition::Exclude(RowRange frame) {
  absl::InlinedVector<RowRange, 2> holes;
  switch (node_.frame.exclude) {
    case WindowFrame::Exclude::kNoOthers:
      pieces_.assign(1, frame);
      return;
    case WindowFrame::Exclude::kCurrentRow:
      holes = {{row_, row_ + 1}};
      break;
    case WindowFrame::Exclude::kGroup:
      holes = {peers_};
      break;
    case WindowFrame::Exclude::kTies:
      holes = {{peers_.begin, row_}, {row_ + 1, peers_.end}};
      break;
  }
  pieces_.clear();
  int64_t begin = frame.begin;
  const auto add = [&](int64_t end) {
    if (end > begin) pieces_.push_back({begin, end});
  };
  for (const RowRange& hole : holes) {
    add(std::min(hole.begin, frame.end));
    begin = std::max(begin, hole.end);
  }
  add(frame.end);
}

}  // namespace steno::sql
