// Calls with OVER, and the windows that they name or describe.
#include <algorithm>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/binder/expr/bind_json.h"
#include "sql/binder/expr/collations.h"
#include "sql/binder/expr/declared_types.h"
#include "sql/binder/expr/user_casts.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/query/sort_direction.h"
#include "sql/binder/query/windows.h"
#include "sql/binder/routine/routine_access.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/collate.h"
#include "sql/expr/function.h"

namespace steno::sql {
namespace {

using Bound = ast::FrameBound::Type;

SqlError WindowingError(std::string message, int position) {
  return errors::Make(sqlstate::kWindowingError, std::move(message)).At(position);
}

// A window with what it takes from the one that it is based on.
struct WindowParts {
  const ast::ExprList* partition_by = nullptr;
  const std::vector<ast::SortItem>* order_by = nullptr;
  const ast::WindowFrame* frame = nullptr;
};

// `visible`: how many of `named` it may refer to, as a member of WINDOW sees those before it.
SqlResult<WindowParts> PartsOf(const ast::WindowSpec& spec,
                               const std::vector<ast::NamedWindow>* named, size_t visible) {
  WindowParts parts{&spec.partition_by, &spec.order_by,
                    spec.frame.has_value() ? &*spec.frame : nullptr};
  if (spec.reference.empty()) return parts;
  size_t at = 0;
  while (at < visible && (*named)[at].name != spec.reference) ++at;
  const std::string name = "window \"" + spec.reference + "\"";
  if (at == visible) {
    return errors::Make(sqlstate::kUndefinedObject, name + " does not exist").At(spec.position);
  }
  ASSIGN_OR_RETURN(const WindowParts base, PartsOf((*named)[at].spec, named, at));
  if (spec.plain) return base;
  if (!spec.partition_by.empty()) {
    return WindowingError("cannot override PARTITION BY clause of " + name, spec.position);
  }
  if (!spec.order_by.empty() && !base.order_by->empty()) {
    return WindowingError("cannot override ORDER BY clause of " + name, spec.position);
  }
  if (base.frame != nullptr) {
    SqlError error =
        WindowingError("cannot copy " + name + " because it has a frame clause", spec.position);
    const bool bare = spec.order_by.empty() && parts.frame == nullptr;
    return bare ? std::move(error).WithHint("Omit the parentheses in this OVER clause.") : error;
  }
  parts.partition_by = base.partition_by;
  if (spec.order_by.empty()) parts.order_by = base.order_by;
  return parts;
}

SqlStatus CheckBounds(const ast::WindowFrame& frame) {
  const Bound start = frame.start.type;
  if (start == Bound::kUnboundedFollowing) {
    return WindowingError("frame start cannot be UNBOUNDED FOLLOWING", frame.start.position);
  }
  if (!frame.end.has_value()) {
    if (start != Bound::kFollowing) return {};
    return WindowingError("frame starting from following row cannot end with current row",
                          frame.start.position);
  }
  const Bound end = frame.end->type;
  const char* problem = nullptr;
  if (end == Bound::kUnboundedPreceding) {
    problem = "frame end cannot be UNBOUNDED PRECEDING";
  } else if (start == Bound::kCurrentRow && end == Bound::kPreceding) {
    problem = "frame starting from current row cannot have preceding rows";
  } else if (start == Bound::kFollowing &&
             (end == Bound::kPreceding || end == Bound::kCurrentRow)) {
    problem = "frame starting from following row cannot have preceding rows";
  }
  if (problem != nullptr) return WindowingError(problem, frame.end->position);
  return {};
}

// The type in which values that are ordered by are added to an offset, and the offset's; none:
// there are no such offsets. Every conversion to it keeps the order.
std::optional<std::pair<TypeId, TypeId>> RangeTypes(TypeId key) {
  if (IsInteger(key)) return std::pair{TypeId::kInt8, TypeId::kInt8};
  switch (key) {
    case TypeId::kNumeric:
      return std::pair{key, key};
    case TypeId::kFloat4:
    case TypeId::kFloat8:
      return std::pair{TypeId::kFloat8, TypeId::kFloat8};
    case TypeId::kDate:
    case TypeId::kTimestamp:
      return std::pair{TypeId::kTimestamp, TypeId::kInterval};
    case TypeId::kTimestampTz:
      return std::pair{key, TypeId::kInterval};
    case TypeId::kTime:
    case TypeId::kInterval:
      return std::pair{TypeId::kInterval, TypeId::kInterval};
    default:
      return std::nullopt;
  }
}

bool HasOffset(const WindowFrame& frame) {
  const auto is_offset = [](WindowFrame::Bound bound) {
    return bound == WindowFrame::Bound::kPreceding || bound == WindowFrame::Bound::kFollowing;
  };
  return is_offset(frame.start) || is_offset(frame.end);
}

}  // namespace

SqlStatus ExprBinder::CheckWindowCall(const ast::FunctionCall& e, const std::string& name) const {
  using Windows = Options::Windows;
  switch (options_.windows) {
    case Windows::kAllowed:
      break;
    case Windows::kRefused:
      return WindowingError(
          "window functions are not allowed in " + std::string(options_.construct), e.position);
    case Windows::kInAggregate:
      return errors::Make(sqlstate::kGroupingError,
                          "aggregate function calls cannot contain window function calls")
          .At(e.position);
    case Windows::kInWindow:
      return WindowingError("window function calls cannot be nested", e.position);
    case Windows::kInDefinition:
      return WindowingError("window functions are not allowed in window definitions", e.position);
  }
  const char* missing = nullptr;
  if (e.distinct) missing = "DISTINCT is not implemented for window functions";
  if (!e.order_by.empty()) missing = "aggregate ORDER BY is not implemented for window functions";
  if (e.filter != nullptr && IsWindowFunction(name)) {
    missing = "FILTER is not implemented for non-aggregate window functions";
  }
  if (e.within_group) {
    return errors::FeatureNotSupported("OVER is not supported for ordered-set aggregate " + name)
        .At(e.position);
  }
  if (missing != nullptr) return errors::FeatureNotSupported(missing).At(e.position);
  return {};
}

SqlResult<ExprPtr> ExprBinder::BindWindowCall(const ast::FunctionCall& e, const std::string& name) {
  RETURN_IF_ERROR(CheckWindowCall(e, name));
  // Aggregates inside belong to the query: they are computed before its windows.
  Options inner_options = options_;
  inner_options.allow_sets = false;
  inner_options.windows = Options::Windows::kInWindow;
  ExprBinder inner(&context_, scope_, queries_, pending_, inner_options);
  ExprList args;
  std::vector<TypeId> types;
  for (const ast::FunctionCall::Argument& arg : e.args) {
    ASSIGN_OR_RETURN(ExprPtr bound, inner.Bind(*arg.value));
    types.push_back(bound->type.id);
    args.push_back(std::move(bound));
  }
  PendingWindow window;
  std::vector<TypeId> params;
  std::shared_ptr<Expr> fold;
  ASSIGN_OR_RETURN(const ResolvedAggregate aggregate,
                   WithUserCasts(context_, [&] { return ChooseAggregate(e, &args, -1, &fold); }));
  if (aggregate.aggregate != nullptr) {
    RETURN_IF_ERROR(CheckMayExecuteBuiltin(context_, name, aggregate.aggregate->oid));
    window.call.call.aggregate = aggregate.aggregate;
    window.call.call.type = Type{aggregate.result};
    params = aggregate.params;
  } else if (IsWindowFunction(name) && (e.name.size() == 1 || IsBuiltInSchema(e.name[0]))) {
    ASSIGN_OR_RETURN(const ResolvedWindowFunction resolved,
                     WithPosition(ResolveWindowFunction(name, types), e.position));
    RETURN_IF_ERROR(CheckMayExecuteBuiltin(context_, name, resolved.function->oid));
    window.call.function = resolved.function;
    window.call.call.type = Type{resolved.result};
    params = resolved.params;
  } else {
    RETURN_IF_ERROR(WithPosition(ResolveFunction(name, types), e.position));
    return errors::Make(sqlstate::kWrongObjectType,
                        "OVER specified, but " + name +
                            " is not a window function nor an aggregate function")
        .At(e.position);
  }
  AggregateCall& call = window.call.call;
  for (size_t i = 0; i < args.size(); ++i) {
    ASSIGN_OR_RETURN(ExprPtr arg, params[i] == TypeId::kAny
                                      ? LeaveOpen(context_, std::move(args[i]))
                                      : CoerceArgument(context_, std::move(args[i]), params[i]));
    call.args.push_back(std::move(arg));
  }
  ASSIGN_OR_RETURN(const Collation rules, DeriveCollation(call.args));
  call.type.id = ResultBy(rules, call.type.id);
  if (e.filter != nullptr) {
    ASSIGN_OR_RETURN(call.filter, inner.BindBool(*e.filter, "FILTER"));
  }
  if (fold == nullptr) RETURN_IF_ERROR(ApplyOutputCasts(context_, name, &call.args));
  RETURN_IF_ERROR(BindOver(*e.over, &window));
  // As far as a select list may go: ORDER BY may have many more.
  constexpr size_t kComparedMax = 1664;
  if (pending_->windows.size() <= kComparedMax) {
    const auto known = std::ranges::find_if(
        pending_->windows, [&](const PendingWindow& other) { return SameCall(other, window); });
    if (known != pending_->windows.end()) return AggregateValue(known->column, fold);
  }
  window.column = context_.columns.Add(
      ColumnOfType(name, DeclaredTypeOfCall(context_, name, call, window.call.function)));
  ExprPtr out = AggregateValue(window.column, fold);
  pending_->windows.push_back(std::move(window));
  return out;
}

SqlStatus ExprBinder::BindOver(const ast::WindowSpec& over, PendingWindow* window) {
  const size_t named = pending_->named_windows == nullptr ? 0 : pending_->named_windows->size();
  ASSIGN_OR_RETURN(const WindowParts parts, PartsOf(over, pending_->named_windows, named));
  Options options = options_;
  options.allow_sets = false;
  options.windows = Options::Windows::kInDefinition;
  ExprBinder inner(&context_, scope_, queries_, pending_, options);
  for (const ast::ExprPtr& e : *parts.partition_by) {
    ASSIGN_OR_RETURN(ExprPtr key, inner.BindTyped(*e));
    window->partition.push_back(std::move(key));
  }
  for (const ast::SortItem& item : *parts.order_by) {
    ASSIGN_OR_RETURN(ExprPtr key, inner.BindTyped(*item.expr));
    ASSIGN_OR_RETURN(const bool descending, IsDescending(item, key->type.id));
    const bool nulls_first = item.nulls == ast::SortItem::Nulls::kDefault
                                 ? descending
                                 : item.nulls == ast::SortItem::Nulls::kFirst;
    window->order.push_back({std::move(key), descending, nulls_first});
  }
  if (parts.frame == nullptr) return {};
  return BindFrame(*parts.frame, over.position, window);
}

SqlStatus ExprBinder::BindFrame(const ast::WindowFrame& frame, int position,
                                PendingWindow* window) {
  RETURN_IF_ERROR(CheckBounds(frame));
  WindowFrame& out = window->frame;
  out.unit = static_cast<WindowFrame::Unit>(frame.unit);
  out.exclude = static_cast<WindowFrame::Exclude>(frame.exclude);
  out.start = static_cast<WindowFrame::Bound>(frame.start.type);
  if (frame.end.has_value()) out.end = static_cast<WindowFrame::Bound>(frame.end->type);
  if (out.unit == WindowFrame::Unit::kGroups && window->order.empty()) {
    return WindowingError("GROUPS mode requires an ORDER BY clause", position);
  }
  if (!HasOffset(out)) return {};
  if (out.unit == WindowFrame::Unit::kRange) {
    if (window->order.size() != 1) {
      return WindowingError(
          "RANGE with offset PRECEDING/FOLLOWING requires exactly one ORDER BY column", position);
    }
    ExprPtr& key = window->order[0].expr;
    const auto types = RangeTypes(key->type.id);
    if (!types.has_value()) {
      return errors::FeatureNotSupported(
                 "RANGE with offset PRECEDING/FOLLOWING is not supported for column type " +
                 FormatType(key->type.id))
          .At(frame.start.offset != nullptr ? frame.start.offset->position
                                            : frame.end->offset->position);
    }
    window->converts_key = key->type.id != types->first;
    ASSIGN_OR_RETURN(key, ExplicitCast(context_, std::move(key), Type{types->first}, 0));
    out.plus = FindOperatorExact("+", types->first, types->second);
    out.minus = FindOperatorExact("-", types->first, types->second);
    CHECK(out.plus != nullptr && out.minus != nullptr) << "for " << types->first;
  }
  RETURN_IF_ERROR(BindFrameOffset(frame.start, window, &out.start_offset));
  if (!frame.end.has_value()) return {};
  return BindFrameOffset(*frame.end, window, &out.end_offset);
}

SqlStatus ExprBinder::BindFrameOffset(const ast::FrameBound& bound, PendingWindow* window,
                                      ExprPtr* out) {
  if (bound.offset == nullptr) return {};
  static constexpr const char* kUnits[] = {"ROWS", "RANGE", "GROUPS"};
  const char* unit = kUnits[static_cast<int>(window->frame.unit)];
  Pending pending;
  ExprBinder binder(&context_, scope_, queries_, &pending, {.construct = unit});
  ASSIGN_OR_RETURN(ExprPtr offset, binder.BindRowIndependent(*bound.offset));
  if (!pending.subqueries.empty()) {
    pending_->frame_subqueries.merge(pending.subqueries);
    pending_->frame_offsets.push_back(offset);
  }
  if (window->frame.unit != WindowFrame::Unit::kRange) {
    ASSIGN_OR_RETURN(*out, CoerceToInt8(context_, std::move(offset), unit));
    return {};
  }
  const Type from = offset->type;
  const TypeId key = window->order[0].expr->type.id;
  ASSIGN_OR_RETURN(*out, TryCoerce(context_, std::move(offset), Type{RangeTypes(key)->second},
                                   CastContext::kImplicit, true));
  if (*out != nullptr) return {};
  return errors::FeatureNotSupported(
             "RANGE with offset PRECEDING/FOLLOWING is not supported for column type " +
             FormatType(key) + " and offset type " + FormatType(from.id))
      .WithHint("Cast the offset value to an appropriate type.")
      .At(bound.offset->position);
}

SqlStatus ExprBinder::CheckWindow(const ast::WindowSpec& window) {
  PendingWindow unused;
  return BindOver(window, &unused);
}

}  // namespace steno::sql
