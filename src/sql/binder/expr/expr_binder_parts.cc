// Rows of tables as values, and parts of values: fields of rows, subscripts and slices of arrays,
// members of documents.
#include <algorithm>
#include <utility>

#include "base/scoped_value.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr/declared_types.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/expr/known_row.h"
#include "sql/binder/expr/row_fields.h"
#include "sql/binder/expr_binder.h"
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
namespace {

using Step = ast::Indirection::Step;
using StepType = Step::Type;

ExprPtr Node(ExprKind kind, Type type, ExprList args, int position) {
  auto e = std::make_shared<Expr>();
  e->kind = kind;
  e->type = type;
  e->args = std::move(args);
  e->position = position;
  return e;
}

bool IsSubscript(const Step& step) {
  return step.type == StepType::kIndex || step.type == StepType::kSlice;
}

bool HasSlice(std::span<const Step> steps) {
  return std::ranges::any_of(steps, [](const Step& step) { return step.type == StepType::kSlice; });
}

SqlError CannotSubscript(Type type, int position) {
  return errors::DatatypeMismatch("cannot subscript type " + FormatType(type) +
                                  " because it does not support subscripting")
      .At(position);
}

// 54001 if the copies of `e` in all fields of a row are too large. Nested rows multiply them.
SqlStatus CheckCopiesInFields(const Expr& e, size_t fields) {
  constexpr size_t kRowNodesMax = 4'000'000;
  AbortIfCancelled();
  if (CountNodes(e, kRowNodesMax) * fields > kRowNodesMax) return errors::StatementTooComplex();
  return {};
}

// Evaluates `value` once. In `is_null` and `result`, a kCaseTest stands for it.
ExprPtr WithOperand(ExprPtr value, ExprPtr is_null, const ExprPtr& result) {
  ExprList args = {std::move(value), std::move(is_null), MakeNull(result->type), result};
  auto out = std::make_shared<Expr>(
      *Node(ExprKind::kCase, result->type, std::move(args), result->position));
  out->flag = true;
  return out;
}

}  // namespace

void KeepRowShape(BindContext* context, const Expr& e, ColumnId id) {
  if (e.type.id != TypeId::kRecord) return;
  if (context->resolutions != nullptr) {
    // Binding the value has loaded what this needs.
    if (auto origins = OriginsOfFields(*context, e); origins.has_value())
      context->resolutions->record_fields()[id] = *std::move(origins);
  }
  std::vector<RowField> fields;
  if (const Expr* row = RowOf(e)) {
    for (size_t i = 0; i < row->args.size(); ++i) {
      fields.push_back({FieldName(*row, i), DeclaredTypeOf(*row->args[i])});
    }
  } else if (IsRoutineCall(e)) {
    // Binding the call has loaded what this needs.
    const auto returned = FieldsOfCall(*context, e);
    if (!returned.has_value()) return;
    for (const RoutineField& field : *returned) {
      fields.push_back({field.name, field.declared()});
    }
  } else if (e.kind == ExprKind::kFunction) {
    for (size_t i = 0; i < e.function->set_types.size(); ++i) {
      fields.push_back({std::string(e.function->set_columns[i]), {Type{e.function->set_types[i]}}});
    }
  } else if (e.kind == ExprKind::kColumn) {
    const auto known = context->row_shapes.find(e.index);
    if (known != context->row_shapes.end()) fields = known->second;
  }
  if (!fields.empty()) context->row_shapes[id] = std::move(fields);
}

// The elements of an array with their numbers: by it, clients ask for the columns of keys.
SqlResult<ExprPtr> ExprBinder::BindExpandArray(const ast::FunctionCall& e) {
  if (e.args.size() != 1) return NoneInSchema(e);
  ASSIGN_OR_RETURN(const ExprPtr array, BindTyped(*e.args[0].value));
  if (ElementOf(array->type.id) == TypeId::kInvalid) return NoneInSchema(e);
  ASSIGN_OR_RETURN(ExprPtr element, MakeCall("unnest", {array}, e.position));
  ASSIGN_OR_RETURN(ExprPtr count, MakeCall("cardinality", {array}, e.position));
  ExprPtr one = MakeConstant(Type{TypeId::kInt4}, Datum::Int(1));
  ASSIGN_OR_RETURN(ExprPtr number,
                   MakeCall("generate_series", {std::move(one), std::move(count)}, e.position));
  return NamedRow({std::move(element), std::move(number)}, {Datum::String("x"), Datum::String("n")},
                  e.position);
}

SqlResult<ExprPtr> ExprBinder::PopulatedRow(const ExprPtr& row, const ExprPtr& document,
                                            int position) {
  const bool runs = !context_.mode.prints() && context_.log == nullptr;
  const bool is_once = runs && IsNullConstant(*row);
  if (runs && !is_once && (HasVolatileCall(*row) || HasVolatileCall(*document))) {
    const std::string function =
        document->type.id == TypeId::kJsonb ? "jsonb_populate_record" : "json_populate_record";
    ASSIGN_OR_RETURN(ExprPtr rows, PopulatedRows(function, row, document, position));
    return Node(ExprKind::kSubscript, row->type,
                {std::move(rows), MakeConstant(Type{TypeId::kInt4}, Datum::Int(1))}, position);
  }
  ASSIGN_OR_RETURN(const std::vector<NamedField> fields,
                   FieldsOf(row, position, /*as_argument=*/true));
  const ExprPtr source = is_once ? MakeCaseTest(document->type) : document;
  ExprList values;
  std::vector<Datum> names;
  for (const NamedField& field : fields) {
    names.push_back(Datum::String(field.name));
    ExprPtr key = MakeConstant(Type{TypeId::kText}, names.back());
    ASSIGN_OR_RETURN(
        const ExprPtr member,
        MakeCall("steno_json_member", {source, std::move(key), field.value}, position));
    RETURN_IF_ERROR(CheckCopiesInFields(*member, fields.size()));
    // With the field's length or scale.
    auto typed = std::make_shared<Expr>(*member);
    typed->type = field.value->type;
    values.push_back(std::move(typed));
  }
  ExprPtr populated = NamedRow(std::move(values), std::move(names), position);
  if (IsComposite(row->type.id)) {
    ASSIGN_OR_RETURN(populated, ExplicitCast(context_, std::move(populated), row->type, position));
  }
  if (!is_once) return populated;
  return WithOperand(document, MakeIsNull(source), populated);
}

SqlResult<ExprPtr> ExprBinder::PopulatedRows(const std::string& function, const ExprPtr& row,
                                             ExprPtr document, int position) {
  ASSIGN_OR_RETURN(const std::vector<NamedField> fields,
                   FieldsOf(row, position, /*as_argument=*/true));
  ExprList values;
  std::vector<Datum> names;
  const bool passes_whole =
      !context_.mode.prints() && HasVolatileCall(*row) &&
      (IsComposite(row->type.id) || IsRoutineCall(*row) || row->kind == ExprKind::kSubscript);
  for (const NamedField& field : fields) {
    names.push_back(Datum::String(field.name));
    RETURN_IF_ERROR(CheckCopiesInFields(*field.value, fields.size()));
    values.push_back(passes_whole ? MakeNull(field.value->type) : field.value);
  }
  const TypeId wanted = function.starts_with("jsonb") ? TypeId::kJsonb : TypeId::kJson;
  if (document->type.id == TypeId::kUnknown) {
    ASSIGN_OR_RETURN(document, CoerceArgument(context_, std::move(document), wanted));
  }
  if (document->type.id != wanted) {
    return errors::Make(sqlstate::kUndefinedFunction,
                        "function " + function + "(" + FormatType(row->type.id) + ", " +
                            FormatType(document->type.id) + ") does not exist")
        .At(position);
  }
  ASSIGN_OR_RETURN(
      const ExprPtr call,
      MakeCall(kJsonRows,
               {std::move(document), NamedRow(std::move(values), std::move(names), position),
                MakeConstant(Type{TypeId::kText}, Datum::String(function))},
               position));
  auto rows = std::make_shared<Expr>(*call);
  rows->type = Type{ArrayOf(row->type.id)};
  if (passes_whole) {
    rows->args[1] = Node(ExprKind::kCoalesce, row->type, {row, rows->args[1]}, position);
  }
  return CheckedFields(context_, std::move(rows));
}

const ScopeTable* ExprBinder::FindTable(const std::string& alias) const {
  return scope_ == nullptr ? nullptr : scope_->FindAlias(alias);
}

SqlResult<ExprPtr> ExprBinder::BindOwnRow(const ast::Expr& e) {
  // It is in the outermost scope, or else a variable of a trigger.
  const Scope* outermost = nullptr;
  for (const Scope* scope = scope_; scope != nullptr; scope = scope->parent()) {
    if (!scope->tables().empty()) outermost = scope;
  }
  const RowList row{static_cast<RowList::Row>(e.resolved->Find(Reference::Kind::kOwnRow)->id)};
  const bool is_of_table = row.row == RowList::Row::kOfTable;
  if (is_of_table && outermost == nullptr) return Unsupported("a row as a value is", e.position);
  auto present = std::make_shared<ast::ColumnRef>();
  present->names = {is_of_table ? outermost->tables()[0].alias : std::string(row.name())};
  present->position = e.position;
  const Reference* const column = e.resolved->Find(Reference::Kind::kOwnColumn);
  present->star = column == nullptr || e.resolved->Find(Reference::Kind::kName) != nullptr;
  if (!present->star) present->names.push_back(column->detail);
  if (context_.log != nullptr) context_.log->made.push_back(present);
  const ScopedValue in_outermost(&scope_, outermost != nullptr ? outermost : scope_);
  ASSIGN_OR_RETURN(ExprPtr value, BindColumn(*present));
  return present->star ? InStoredOrder(value, *e.resolved) : value;
}

SqlResult<ExprPtr> ExprBinder::BindRowList(const ast::RowExpr& e) {
  if (FindResolved(e.resolved, Reference::Kind::kOwnRow) != nullptr) return BindOwnRow(e);
  ExprList fields;
  std::vector<Datum> names;
  for (const ast::ExprPtr& field : std::span(e.fields).first(e.fields.size() - 1)) {
    // A whole row needs none of its columns.
    const Unnoted unnoted(&context_);
    ASSIGN_OR_RETURN(fields.emplace_back(), Bind(*field));
    names.push_back(Datum::String(ast::As<ast::ColumnRef>(*field).names.back()));
  }
  if (scope_ != nullptr && !scope_->tables().empty()) {
    const ast::Names& first = ast::As<ast::ColumnRef>(*e.fields[0]).names;
    NoteWholeRow(context_, e.resolved,
                 first.size() > 1 ? FindTable(first[0]) : &scope_->tables()[0], names);
  }
  return NamedRow(std::move(fields), std::move(names), e.position);
}

SqlResult<ExprPtr> ExprBinder::BindWholeRow(const ast::ColumnRef& e) {
  if (!e.names.empty() && (scope_ == nullptr || FindTable(e.names.back()) == nullptr)) {
    ASSIGN_OR_RETURN(ExprPtr record, FindVariable(e));
    if (record != nullptr) return record;
  }
  if (e.names.empty() || scope_ == nullptr) return Unsupported("a row as a value is", e.position);
  ast::ColumnRef all;
  all.names = e.names;
  all.star = true;
  all.position = e.position;
  ASSIGN_OR_RETURN(const std::vector<ScopeColumn> columns, scope_->Expand(all));
  const ScopeTable* table = FindTable(e.names.back());
  if (table != nullptr && table->plain_value) {
    NoteWholeRow(context_, e.resolved, table, {});
    return context_.columns.Ref(columns[0].id);
  }
  ExprList fields;
  std::vector<Datum> names;
  for (const ScopeColumn& column : columns) {
    context_.reads.columns.push_back(column.id);
    fields.push_back(context_.columns.Ref(column.id));
    names.push_back(Datum::String(DistinctFieldName(column, columns)));
    if (!table->keeps_names) NoteColumnUse(context_, column.id);
  }
  NoteWholeRow(context_, e.resolved, table, names);
  ASSIGN_OR_RETURN(const Type type, TypeOfWholeRow(context_, columns));
  ExprPtr row = NamedRow(std::move(fields), std::move(names), e.position, type);
  if (ResolutionLog* const log = context_.resolutions;
      log != nullptr && !table->keeps_names && !log->OwnRowOf(table).has_value())
    log->rows_with_fixed_names().insert(row);
  if (context_.log != nullptr) {
    const ScopeColumn none{.name = "", .table = e.names.back(), .id = QueryLog::kNoColumn};
    return context_.log->NoteRow(e, columns.empty() ? none : columns[0], row);
  }
  if (table == nullptr || !table->nullable) return row;
  if (table->present < 0) {
    return Unsupported("the row of a subquery that an outer join extends is", e.position);
  }
  ExprPtr absent = MakeIsNull(context_.columns.Ref(table->present), false);
  return Node(ExprKind::kCase, type, {std::move(absent), MakeNull(type), std::move(row)},
              e.position);
}

SqlResult<ExprList> ExprBinder::ExpandStar(const ast::Expr& e) {
  ExprList values;
  std::vector<NamedField> fields;
  const auto* const ref =
      e.kind == ast::ExprKind::kColumnRef ? &ast::As<ast::ColumnRef>(e) : nullptr;
  if (ref == nullptr) {
    ASSIGN_OR_RETURN(fields, BindAllFields(ast::As<ast::Indirection>(e)));
  } else if (ref->names.empty() || FindTable(ref->names.back()) == nullptr ||
             FindResolved(e.resolved, Reference::Kind::kOwnRow) != nullptr) {
    ASSIGN_OR_RETURN(const ExprPtr row, BindColumn(*ref));
    ASSIGN_OR_RETURN(fields, SelectFields(row, e.resolved, e.position));
  } else {
    ASSIGN_OR_RETURN(std::vector<ScopeColumn> columns, scope_->Expand(*ref));
    std::erase_if(columns, [](const ScopeColumn& column) { return column.is_new; });
    NoteStar(context_, *ref, columns, FindTable(ref->names.back()));
    for (const ScopeColumn& column : columns) {
      context_.reads.columns.push_back(column.id);
      ExprPtr value = context_.columns.Ref(column.id);
      if (context_.log != nullptr) value = context_.log->NoteColumn(*ref, column, *scope_, value);
      values.push_back(std::move(value));
    }
  }
  if (!fields.empty()) RETURN_IF_ERROR(CheckCopiesInFields(*fields[0].value, fields.size()));
  for (NamedField& field : fields) values.push_back(std::move(field.value));
  return values;
}

SqlResult<ExprList> ExprBinder::BindValuesRow(const ast::ExprList& row) {
  ExprList values;
  for (const ast::ExprPtr& e : row) {
    // Old text has its stars written out, but for one that means the row as one value.
    if (!IsStar(*e) || e->is_stored) {
      ASSIGN_OR_RETURN(values.emplace_back(), Bind(*e));
      continue;
    }
    ASSIGN_OR_RETURN(const ExprList fields, ExpandStar(*e));
    if (fields.empty()) return Unsupported("a row without fields in VALUES is", e->position);
    values.insert(values.end(), fields.begin(), fields.end());
  }
  return values;
}

SqlResult<std::vector<ExprBinder::NamedField>> ExprBinder::FieldsOf(const ExprPtr& value,
                                                                    int position,
                                                                    bool as_argument) const {
  if (!IsRowType(value->type.id)) {
    return errors::Make(sqlstate::kWrongObjectType,
                        "type " + FormatType(value->type) + " is not composite")
        .At(position);
  }
  std::vector<NamedField> out;
  if (IsComposite(value->type.id) && !IsWholeRow(*value)) {
    const auto id = static_cast<DescriptorId>(EnumOf(value->type.id));
    TypePtr own = context_.view == nullptr ? nullptr : context_.view->KnownType(id);
    if (own == nullptr && context_.view != nullptr) {
      // Nothing has looked up the type of a parameter or a variable yet.
      ASSIGN_OR_RETURN(own, context_.view->FindType(id));
    }
    if (own == nullptr) return Unsupported("fields of this row value are", position);
    for (size_t i = 0; i < own->fields.size(); ++i) {
      const TypeField& field = own->fields[i];
      out.push_back({field.name, FieldNode(value, i, field.name, field.declared(), position)});
    }
    return out;
  }
  if (const Expr* row = RowOf(*value)) {
    for (size_t i = 0; i < row->args.size(); ++i) {
      const std::string name = FieldName(*row, i);
      const bool whole = value->kind == ExprKind::kRow || value->negated;
      ExprPtr field = FieldNode(value, i, name, DeclaredTypeOf(*row->args[i]), position);
      // As in PostgreSQL, `(t).a` is the column itself, but a function takes the whole row.
      const bool is_column = IsWholeRow(*value) && !as_argument;
      if (whole) field = is_column ? row->args[i] : pending_->written.Note(row->args[i], field);
      out.push_back({name, std::move(field)});
    }
    return out;
  }
  if (IsRoutineCall(*value)) {
    ASSIGN_OR_RETURN(const auto returned, FieldsOfCall(context_, *value));
    for (const RoutineField& field : returned) {
      out.push_back(
          {field.name, FieldNode(value, out.size(), field.name, field.declared(), position)});
    }
    if (!out.empty()) return out;
  }
  const auto shape = value->kind == ExprKind::kColumn ? context_.row_shapes.find(value->index)
                                                      : context_.row_shapes.end();
  if (shape == context_.row_shapes.end()) {
    return Unsupported("fields of this row value are", position);
  }
  for (size_t i = 0; i < shape->second.size(); ++i) {
    const RowField& field = shape->second[i];
    out.push_back({field.name, FieldNode(value, i, field.name, field.type, position)});
  }
  return out;
}

SqlResult<std::vector<ExprBinder::NamedField>> ExprBinder::BindAllFields(
    const ast::Indirection& e) {
  ASSIGN_OR_RETURN(ExprPtr value, BindTyped(*e.operand));
  for (const Step& step : std::span(e.steps).first(e.steps.size() - 1)) {
    ASSIGN_OR_RETURN(value, step.type == StepType::kField
                                ? SelectField(value, step.field, step.resolved, e.position)
                                : BindSubscripts(value, {&step, 1}, e.position));
  }
  return SelectFields(value, e.steps.back().resolved, e.position);
}

SqlResult<std::vector<ExprBinder::NamedField>> ExprBinder::SelectFields(const ExprPtr& value,
                                                                        const ast::Resolution& node,
                                                                        int position) {
  ASSIGN_OR_RETURN(std::vector<NamedField> fields, FieldsOf(value, position));
  if (node == nullptr) {
    RETURN_IF_ERROR(NoteFields(context_, node, *value, fields, 0, fields.size()));
    return fields;
  }
  std::vector<NamedField> selected;
  for (const auto& [origin, name] : ListedOrigins(*node)) {
    ASSIGN_OR_RETURN(const std::string present, PresentNameOf(origin, context_.view));
    const bool is_in_place = origin.kind == Reference::Kind::kPlace && origin.id < fields.size() &&
                             fields[origin.id].name == present;
    const auto found = is_in_place ? fields.begin() + origin.id
                                   : std::ranges::find(fields, present, &NamedField::name);
    if (found == fields.end()) return errors::UndefinedColumn(name.detail).At(position);
    selected.push_back({name.detail, found->value});
  }
  return selected;
}

SqlResult<ExprPtr> ExprBinder::SelectField(const ExprPtr& value, const std::string& name,
                                           const ast::Resolution& node, int position) {
  if (node != nullptr) {
    ASSIGN_OR_RETURN(const std::vector<NamedField> stored, SelectFields(value, node, position));
    if (stored.size() == 1) return stored[0].value;
  }
  ASSIGN_OR_RETURN(ExprPtr field, BindField(value, name, position));
  if (context_.resolutions == nullptr) return field;
  ASSIGN_OR_RETURN(const std::vector<NamedField> all, FieldsOf(value, position));
  const auto place =
      static_cast<size_t>(std::ranges::find(all, name, &NamedField::name) - all.begin());
  RETURN_IF_ERROR(NoteFields(context_, node, *value, all, place, place + 1));
  return field;
}

SqlResult<ExprPtr> ExprBinder::BindField(const ExprPtr& value, const std::string& name,
                                         int position) {
  if (!IsRowType(value->type.id)) {
    return errors::Make(sqlstate::kWrongObjectType,
                        "column notation ." + name + " applied to type " + FormatType(value->type) +
                            ", which is not a composite type")
        .At(position);
  }
  ASSIGN_OR_RETURN(const std::vector<NamedField> fields, FieldsOf(value, position));
  const auto found = std::ranges::find(fields, name, &NamedField::name);
  if (found != fields.end()) return found->value;
  if (IsComposite(value->type.id)) {
    return errors::Make(sqlstate::kUndefinedColumn,
                        "column \"" + name + "\" not found in data type " + FormatType(value->type))
        .At(position);
  }
  return errors::Make(sqlstate::kUndefinedColumn,
                      "could not identify column \"" + name + "\" in record data type")
      .At(position);
}

ExprPtr ExprBinder::NoteField(const ast::Indirection& e, const ExprPtr& row, ExprPtr value) {
  if (context_.log == nullptr || scope_ == nullptr || value->kind != ExprKind::kColumn ||
      !IsWholeRow(*row)) {
    return value;
  }
  for (const Scope* scope = scope_; scope != nullptr; scope = scope->parent()) {
    const auto& written = ast::As<ast::ColumnRef>(*e.operand);
    for (const ScopeColumn& column : scope->columns()) {
      if (column.id == value->index && column.table == written.names.back())
        return context_.log->NoteColumn(written, column, *scope_, value);
    }
  }
  return value;
}

SqlResult<ExprPtr> ExprBinder::BindIndirection(const ast::Indirection& e) {
  ASSIGN_OR_RETURN(ExprPtr value, BindTyped(*e.operand));
  const std::span<const Step> steps(e.steps);
  for (size_t i = 0; i < steps.size();) {
    if (steps[i].type == StepType::kStar) return Unsupported("a row as a value is", e.position);
    if (steps[i].type == StepType::kField) {
      SqlResult<ExprPtr> field = SelectField(value, steps[i].field, steps[i].resolved, e.position);
      const bool of_table = i == 0 && e.operand->kind == ast::ExprKind::kColumnRef &&
                            (value->type.id == TypeId::kRecord || IsWholeRow(*value));
      if (of_table && !field.has_value() && field.error().sqlstate == sqlstate::kUndefinedColumn) {
        return errors::UndefinedColumn(ast::As<ast::ColumnRef>(*e.operand).names.back(),
                                       steps[i].field)
            .At(e.operand->position);
      }
      RETURN_IF_ERROR(field);
      value = of_table ? NoteField(e, value, *std::move(field)) : *std::move(field);
      ++i;
      continue;
    }
    size_t end = i;
    while (end < steps.size() && IsSubscript(steps[end])) ++end;
    ASSIGN_OR_RETURN(value, BindSubscripts(value, steps.subspan(i, end - i), e.position));
    i = end;
  }
  return value;
}

SqlResult<ExprPtr> ExprBinder::BindSubscript(const ast::Expr& e, int position) {
  ASSIGN_OR_RETURN(ExprPtr index, Bind(e));
  ASSIGN_OR_RETURN(index, TryCoerce(context_, std::move(index), Type{TypeId::kInt4},
                                    CastContext::kAssignment, true));
  if (index != nullptr) return index;
  return errors::DatatypeMismatch("array subscript must have type integer").At(position);
}

SqlResult<ExprBinder::Bounds> ExprBinder::BindBounds(std::span<const Step> steps, int position) {
  Bounds out;
  const auto add = [&](const ast::ExprPtr& bound) -> SqlStatus {
    if (bound == nullptr) {
      out.left_out |= 1 << out.exprs.size();
      out.exprs.push_back(MakeNull(Type{TypeId::kInt4}));
      return {};
    }
    ASSIGN_OR_RETURN(out.exprs.emplace_back(), BindSubscript(*bound, position));
    return {};
  };
  for (const Step& step : steps) {
    if (step.type == StepType::kSlice) {
      RETURN_IF_ERROR(add(step.index));
      RETURN_IF_ERROR(add(step.upper));
      continue;
    }
    // Beside a slice, [n] is [1:n].
    out.exprs.push_back(MakeConstant(Type{TypeId::kInt4}, Datum::Int(1)));
    RETURN_IF_ERROR(add(step.index));
  }
  return out;
}

SqlResult<ExprPtr> ExprBinder::BindPath(std::span<const Step> steps, int position) {
  for (const Step& step : steps) {
    if (step.type != StepType::kSlice) continue;
    const ast::ExprPtr& bound = step.upper != nullptr ? step.upper : step.index;
    return errors::DatatypeMismatch("jsonb subscript does not support slices")
        .At(bound != nullptr ? bound->position : position);
  }
  ExprList path;
  for (const Step& step : steps) {
    ASSIGN_OR_RETURN(ExprPtr member, BindTyped(*step.index));
    const TypeId type = member->type.id;
    if (!IsInteger(type) && !IsStringType(type)) {
      return errors::DatatypeMismatch("subscript type " + FormatType(type) + " is not supported")
          .WithHint("jsonb subscript must be coercible to either integer or text.")
          .At(step.index->position);
    }
    ASSIGN_OR_RETURN(path.emplace_back(),
                     ExplicitCast(context_, std::move(member), Type{TypeId::kText}, position));
  }
  return Node(ExprKind::kArray, Type{TypeId::kTextArray}, std::move(path), position);
}

SqlResult<ExprPtr> ExprBinder::BindSubscripts(const ExprPtr& value, std::span<const Step> steps,
                                              int position) {
  if (value->type.id == TypeId::kJsonb) {
    ASSIGN_OR_RETURN(ExprPtr path, BindPath(steps, position));
    return MakeComparison(ExprKind::kFunction, "#>", value, std::move(path), position);
  }
  if (value->type.id == TypeId::kName && steps.size() == 1 && !HasSlice(steps)) {
    // A name counts its letters from 0, and has zeros behind its end.
    ASSIGN_OR_RETURN(ExprPtr index, BindSubscript(*steps[0].index, position));
    return MakeFunction(FindFunctions("steno_name_letter")[0], Type{TypeId::kChar},
                        {value, std::move(index)}, position);
  }
  const TypeId part = geo::PartTypeOf(value->type.id);
  if (part != TypeId::kInvalid && steps.size() == 1 && !HasSlice(steps)) {
    ASSIGN_OR_RETURN(ExprPtr index, BindSubscript(*steps[0].index, position));
    return Node(ExprKind::kSubscript, Type{part}, {value, std::move(index)}, position);
  }
  const TypeId element = ElementOf(value->type.id);
  if (element == TypeId::kInvalid) return CannotSubscript(value->type, position);
  ExprList args = {value};
  if (HasSlice(steps)) {
    ASSIGN_OR_RETURN(Bounds bounds, BindBounds(steps, position));
    args.insert(args.end(), bounds.exprs.begin(), bounds.exprs.end());
    // A part of a vector is no vector.
    const bool vector = !IsTrueArray(value->type.id);
    const Type type = vector ? Type{ArrayOf(element)} : value->type;
    auto slice = std::make_shared<Expr>(*Node(ExprKind::kSlice, type, std::move(args), position));
    slice->index = bounds.left_out;
    slice->domain = ArrayDomain({Type{element}, ElementDomain(context_, value->domain)});
    return ExprPtr(std::move(slice));
  }
  for (const Step& step : steps) {
    ASSIGN_OR_RETURN(args.emplace_back(), BindSubscript(*step.index, position));
  }
  return WithDomain(
      Node(ExprKind::kSubscript, Type{element, value->type.typmod}, std::move(args), position),
      ElementDomain(context_, value->domain));
}

// The row with another value in one field.
SqlResult<ExprPtr> ExprBinder::AssignField(const ExprPtr& whole, const ast::TargetColumn& target,
                                           std::span<const ast::Indirection::Step> steps,
                                           ExprPtr value) {
  std::string name = steps[0].field;
  ASSIGN_OR_RETURN(const std::vector<NamedField> fields, FieldsOf(whole, target.position));
  const auto place =
      static_cast<size_t>(std::ranges::find(fields, name, &NamedField::name) - fields.begin());
  RETURN_IF_ERROR(NoteFields(context_, steps[0].resolved, *whole, fields, place,
                             std::min(place + 1, fields.size())));
  if (steps[0].resolved != nullptr && !steps[0].resolved->own.empty()) {
    ASSIGN_OR_RETURN(name, PresentNameOf(steps[0].resolved->own[0], context_.view));
    if (context_.log != nullptr) context_.log->present_names[&steps[0].field] = name;
  }
  ExprList args;
  bool found = false;
  // The row of an earlier assignment would otherwise be copied into each field.
  const bool is_built = whole->kind == ExprKind::kRow && whole->args.size() == fields.size();
  for (const NamedField& field : fields) {
    args.push_back(is_built ? whole->args[args.size()] : field.value);
    if (found || field.name != name) continue;
    found = true;
    if (steps.size() > 1) {
      // Errors name the field as the column that has the part.
      ast::TargetColumn inner;
      inner.name = name;
      inner.position = target.position;
      ASSIGN_OR_RETURN(args.back(),
                       AssignSteps(args.back(), inner, steps.subspan(1), std::move(value)));
      continue;
    }
    const Type wanted = field.value->type;
    const Type from = value->type;
    ASSIGN_OR_RETURN(args.back(),
                     TryCoerce(context_, std::move(value), wanted, CastContext::kAssignment, true));
    if (args.back() != nullptr) continue;
    return errors::DatatypeMismatch("subfield \"" + name + "\" is of type " + FormatType(wanted) +
                                    " but expression is of type " + FormatType(from))
        .WithHint("You will need to rewrite or cast the expression.")
        .At(target.position);
  }
  if (found) return Node(ExprKind::kRow, whole->type, std::move(args), target.position);
  return errors::Make(sqlstate::kUndefinedColumn,
                      "cannot assign to field \"" + name + "\" of column \"" + target.name +
                          "\" because there is no such column in data type " +
                          FormatType(whole->type))
      .At(target.position);
}

SqlResult<ExprPtr> ExprBinder::AssignPart(ExprPtr whole, const ast::TargetColumn& target,
                                          ExprPtr value) {
  return AssignSteps(std::move(whole), target, target.steps, std::move(value));
}

SqlResult<ExprPtr> ExprBinder::AssignSteps(ExprPtr whole, const ast::TargetColumn& target,
                                           std::span<const ast::Indirection::Step> steps,
                                           ExprPtr value) {
  const Type type = whole->type;
  if (IsComposite(type.id) && steps[0].type == StepType::kField) {
    return AssignField(whole, target, steps, std::move(value));
  }
  const auto field = std::ranges::find_if_not(steps, IsSubscript);
  const std::span<const Step> subscripts(steps.begin(), field);
  const bool of_element = field != steps.end() && !subscripts.empty() && !HasSlice(subscripts) &&
                          IsComposite(ElementOf(type.id));
  if (of_element && (whole->kind == ExprKind::kFunction || whole->kind == ExprKind::kCase)) {
    // Each field of the element reads the array, which an earlier assignment computes.
    ASSIGN_OR_RETURN(const ExprPtr changed,
                     AssignSteps(MakeCaseTest(type), target, steps, std::move(value)));
    return WithOperand(std::move(whole), MakeBool(false), changed);
  }
  if (of_element) {
    ASSIGN_OR_RETURN(ExprPtr element, BindSubscripts(whole, subscripts, target.position));
    ASSIGN_OR_RETURN(element, AssignSteps(std::move(element), target,
                                          steps.subspan(subscripts.size()), std::move(value)));
    return AssignSteps(std::move(whole), target, subscripts, std::move(element));
  }
  for (const Step& step : steps) {
    if (IsSubscript(step)) continue;
    return errors::DatatypeMismatch("cannot assign to field \"" + step.field + "\" of column \"" +
                                    target.name + "\" because its type " + FormatType(type) +
                                    " is not a composite type")
        .At(target.position);
  }
  const bool document = type.id == TypeId::kJsonb;
  const bool slice = HasSlice(steps);
  const TypeId element = ElementOf(type.id);
  if (!document && element == TypeId::kInvalid) return CannotSubscript(type, target.position);
  const Type wanted = document || slice ? type : Type{element, type.typmod};
  const Type from = value->type;
  ASSIGN_OR_RETURN(value,
                   TryCoerce(context_, std::move(value), wanted, CastContext::kAssignment, true));
  if (value == nullptr) {
    return errors::DatatypeMismatch("subscripted assignment to \"" + target.name +
                                    "\" requires type " + FormatType(wanted) +
                                    " but expression is of type " + FormatType(from))
        .WithHint("You will need to rewrite or cast the expression.")
        .At(target.position);
  }
  ExprList args;
  if (document) {
    // A number makes an array of nothing, a name an object.
    ASSIGN_OR_RETURN(const ExprPtr first, Bind(*steps[0].index));
    const char* nothing = IsInteger(first->type.id) ? "[]" : "{}";
    args = {std::move(whole), MakeConstant(type, Datum::String(nothing))};
    whole = Node(ExprKind::kCoalesce, type, std::move(args), target.position);
    ASSIGN_OR_RETURN(ExprPtr path, BindPath(steps, target.position));
    args = {std::move(whole), std::move(value), std::move(path)};
    return MakeFunction(AssignMemberFunction(), type, std::move(args), target.position);
  }
  args = {std::move(whole), std::move(value)};
  if (slice) {
    ASSIGN_OR_RETURN(Bounds bounds, BindBounds(steps, target.position));
    args.push_back(MakeConstant(Type{TypeId::kInt4}, Datum::Int(bounds.left_out)));
    args.insert(args.end(), bounds.exprs.begin(), bounds.exprs.end());
    return MakeFunction(AssignSliceFunction(), type, std::move(args), target.position);
  }
  for (const Step& step : steps) {
    ASSIGN_OR_RETURN(args.emplace_back(), BindSubscript(*step.index, target.position));
  }
  return MakeFunction(AssignElementFunction(), type, std::move(args), target.position);
}

}  // namespace steno::sql
