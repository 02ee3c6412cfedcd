#include "sql/binder/expr/row_fields.h"

#include <algorithm>
#include <utility>

#include "base/scoped_value.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr/declared_types.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/expr/known_row.h"
#include "sql/binder/expr/user_casts.h"
#include "sql/binder/result_name.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/query_log.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/expr/assign_parts.h"
#include "sql/expr/function.h"
#include "sql/expr/routine_calls.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/geometry/shape.h"
#include "sql/types/values.h"

namespace steno::sql {

ExprPtr NamedRow(ExprList fields, std::vector<Datum> names, int position, Type type) {
  auto row = std::make_shared<Expr>();
  row->kind = ExprKind::kRow;
  row->type = type;
  row->args = std::move(fields);
  row->position = position;
  row->value = Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(names)));
  return row;
}

SqlResult<Type> TypeOfWholeRow(const BindContext& context,
                               const std::vector<ScopeColumn>& columns) {
  const Type record{TypeId::kRecord};
  const DescriptorId relation = columns.empty() ? 0 : columns[0].source.relation;
  // The expressions that a table stores must not depend on its own type. A query that is printed
  // must have the types with which it runs.
  const bool is_printed_query =
      context.log != nullptr && context.mode.purpose == TextMode::Purpose::kInspect;
  const bool is_expression =
      !is_printed_query && (context.mode.prints() || context.mode.from_catalog());
  if (relation < kFirstUserId || context.view == nullptr || is_expression ||
      !context.view->as_of().empty()) {
    return record;
  }
  ASSIGN_OR_RETURN(const TypePtr type, context.view->FindType(RowTypeId(relation)));
  const auto is_same = [&](const TypeField& field, const ScopeColumn& column) {
    return field.name == column.field_name() &&
           field.type.id == context.columns.Get(column.id).type.id;
  };
  return type != nullptr && std::ranges::equal(type->fields, columns, is_same)
             ? Type{type->type_id()}
             : record;
}

SqlResult<std::vector<RoutineField>> FieldsOfCall(const BindContext& context, const Expr& call) {
  const auto latest = context.routine_results.find(call.routine.oid);
  if (latest == context.routine_results.end()) return std::vector<RoutineField>();
  if (call.routine.descriptor < kFirstUserId) return latest->second.fields;
  ASSIGN_OR_RETURN(const RoutinePtr all, context.view->FindRoutines(call.routine.descriptor));
  const Routine& routine = *all->Find(call.routine.oid);
  if (routine.result_row_of != 0) {
    ASSIGN_OR_RETURN(const Relation relation, context.view->FindRelation(routine.result_row_of));
    return FieldsOf(relation);
  }
  ASSIGN_OR_RETURN(RoutineResult result,
                   ResultOf(WithResultTypes(routine, call.args).value_or(routine), context.view));
  if (!result.is_row) result.fields.clear();
  return std::move(result.fields);
}

SqlResult<std::vector<Reference>> OriginsOfFields(const BindContext& context, const Expr& value) {
  ResolutionLog& log = *context.resolutions;
  DescriptorId owner = 0;
  if (const TypeId type = DeclaredTypeIdOf(value); IsComposite(type)) {
    ASSIGN_OR_RETURN(const TypePtr own,
                     context.view->FindType(static_cast<DescriptorId>(EnumOf(type))));
    if (own != nullptr) return OriginsOfColumns(own);
  } else if (IsRoutineCall(value) && value.routine.descriptor >= kFirstUserId) {
    ASSIGN_OR_RETURN(const RoutinePtr all, context.view->FindRoutines(value.routine.descriptor));
    owner = all->Find(value.routine.oid)->result_row_of;
  } else if (value.kind == ExprKind::kColumn) {
    return log.record_fields()[value.index];
  } else if (const Expr* const row = RowOf(value); row != nullptr && !row->value.is_null()) {
    std::vector<Reference> origins;
    if (std::ranges::count(log.rows_with_fixed_names(), row,
                           [](const ExprPtr& one) { return one.get(); }) > 0)
      return origins;
    for (size_t i = 0; i < row->args.size(); ++i)
      origins.push_back(log.OriginOfField(*row->args[i], FieldName(*row, i)));
    return origins;
  }
  if (owner == 0) return std::vector<Reference>();
  ASSIGN_OR_RETURN(const Relation relation, context.view->FindRelation(owner));
  return OriginsOfColumns(relation);
}

SqlStatus NoteFields(const BindContext& context, const ast::Resolution& node, const Expr& row,
                     const std::vector<ExprBinder::NamedField>& fields, size_t first, size_t end) {
  using enum Reference::Kind;
  if (context.resolutions == nullptr) return {};
  ASSIGN_OR_RETURN(std::vector<Reference> origins, OriginsOfFields(context, row));
  origins.resize(fields.size(), {kText});
  for (size_t i = first; i < end; ++i) {
    const Expr& value = *fields[i].value;
    if (value.kind == ExprKind::kColumn) context.resolutions->NoteUse(value.index);
    // Anonymous rows may repeat a name, so they go by position.
    if (origins[i].kind == kText)
      origins[i] = {kPlace, static_cast<uint32_t>(i), 0, fields[i].name};
    context.resolutions->NoteColumn(node, {origins[i], {kName, 0, 0, fields[i].name}}, true);
  }
  return {};
}

ExprPtr InStoredOrder(const ExprPtr& value, const Resolved& node) {
  const Expr* const row = RowOf(*value);
  if (row == nullptr) return value;
  std::vector<size_t> order;
  const auto add = [&order](size_t i) {
    if (std::ranges::count(order, i) == 0) order.push_back(i);
  };
  for (const Reference& one : node.own) {
    for (size_t i = 0; one.kind == Reference::Kind::kOwnOrder && i < row->args.size(); ++i) {
      if (FieldName(*row, i) == one.detail) add(i);
    }
  }
  for (size_t i = 0; i < row->args.size(); ++i) add(i);
  if (std::ranges::is_sorted(order) && row->index == -1) return value;
  ExprList fields;
  std::vector<Datum> names;
  for (const size_t i : order) {
    fields.push_back(row->args[i]);
    names.push_back(Datum::String(FieldName(*row, i)));
  }
  return NamedRow(std::move(fields), std::move(names), value->position);
}

void NoteWholeRow(const BindContext& context, const ast::Resolution& node, const ScopeTable* table,
                  const std::vector<Datum>& names) {
  using enum Reference::Kind;
  if (context.resolutions == nullptr) return;
  const std::optional<Reference> own = context.resolutions->OwnRowOf(table);
  if (!own.has_value()) return context.resolutions->Note(node, {{kItemRow}});
  std::vector<Reference> notes = {*own, {kWholeRow, own->id}};
  for (const Datum& name : names) notes.push_back({kOwnOrder, 0, 0, std::string(name.as_string())});
  context.resolutions->Note(node, std::move(notes));
}

std::string DistinctFieldName(const ScopeColumn& column, const std::vector<ScopeColumn>& row) {
  std::string name = column.field_name();
  const auto is_alias = [&name](const ScopeColumn& one) {
    return one.is_aliased && one.name == name;
  };
  if (column.is_aliased || std::ranges::none_of(row, is_alias)) return name;
  for (int n = 1; std::ranges::count(row, name, &ScopeColumn::field_name) > 0; ++n)
    name = column.field_name() + "_" + std::to_string(n);
  return name;
}

bool HasVolatileCall(const Expr& e) {
  return AnyNode(e, [](const Expr& node) {
    if (IsRoutineCall(node)) return node.routine.is_volatile;
    return node.function != nullptr && node.function->volatility == Volatility::kVolatile;
  });
}

}  // namespace steno::sql
