// JSON_EXISTS, JSON_VALUE, JSON_QUERY and JSON_TABLE.
#include <algorithm>

#include "sql/binder/coerce.h"
#include "sql/binder/expr/bind_json.h"
#include "sql/binder/expr/domain.h"
#include "sql/parser/has_subquery.h"
#include "sql/types/json/json.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using JsonStep = JsonOptions::Step;
using OnJsonEvent = ast::JsonBehavior::Type;

ExprPtr JsonName(std::string_view name) {
  return MakeConstant(Type{TypeId::kText}, Datum::String(name));
}

void AddPlainJsonStep(JsonOptions options, std::string_view name, const ExprPtr& path,
                      ExprList* args) {
  const ExprPtr null = MakeNull(Type{TypeId::kInt4});
  args->insert(args->end(),
               {options.ToExpr(), JsonName(name), path == nullptr ? null : path, null, null, null});
}

// `column` is empty outside of JSON_TABLE.
SqlStatus CheckJsonBehavior(JsonStep step, const ast::JsonBehavior& behavior,
                            const std::string& event, const std::string& column) {
  const OnJsonEvent type = behavior.type;
  const bool truth =
      type == OnJsonEvent::kTrue || type == OnJsonEvent::kFalse || type == OnJsonEvent::kUnknown;
  const bool empty = type == OnJsonEvent::kEmptyArray || type == OnJsonEvent::kEmptyObject;
  const bool fits =
      step == JsonStep::kExists ? truth : !truth && (step == JsonStep::kQuery || !empty);
  if (fits || type == OnJsonEvent::kNone || type == OnJsonEvent::kError) return {};
  static constexpr std::string_view kAllowed[] = {
      "TRUE, FALSE, or UNKNOWN", "NULL, or DEFAULT expression",
      "NULL, EMPTY ARRAY, EMPTY OBJECT, or DEFAULT expression"};
  const std::string where = column.empty() ? "" : " for column \"" + column + "\"";
  return errors::SyntaxError("invalid ON " + event + " behavior" + where, behavior.position)
      .WithDetail("Only ERROR, " + std::string(kAllowed[static_cast<size_t>(step)]) +
                  " is allowed here.");
}

}  // namespace

bool IsJsonTable(const ast::Expr& e) {
  if (e.kind != ast::ExprKind::kFunctionCall) return false;
  return !JsonClausesOf(ast::As<ast::FunctionCall>(e)).columns.empty();
}

std::vector<std::pair<std::string, Type>> ColumnsOfJsonTable(const Expr& call) {
  std::vector<std::pair<std::string, Type>> columns;
  for (size_t step = kFirstJsonStep; step < call.args.size(); step += kJsonStepArgs) {
    if (JsonOptions::From(call.args[step]->value).step >= JsonStep::kPath) continue;
    columns.emplace_back(call.args[step + kStepName]->value.as_string(),
                         call.args[step + kStepType]->type);
  }
  return columns;
}

SqlResult<ExprPtr> JsonBinder::Query(const ast::FunctionCall& e) {
  const Clauses& clauses = JsonClausesOf(e);
  const JsonStep step = e.name.back() == "json_exists"  ? JsonStep::kExists
                        : e.name.back() == "json_value" ? JsonStep::kValue
                                                        : JsonStep::kQuery;
  if (step == JsonStep::kValue && clauses.format != ast::JsonFormat::kNone) {
    return errors::SyntaxError("cannot specify FORMAT JSON in RETURNING clause of JSON_VALUE()",
                               clauses.type.position);
  }
  ASSIGN_OR_RETURN(ExprList args, Input(e));
  ASSIGN_OR_RETURN(ExprPtr path, Path(*e.args[1].value));
  Type type{step == JsonStep::kExists  ? TypeId::kBool
            : step == JsonStep::kValue ? TypeId::kText
                                       : TypeId::kJsonb};
  if (!clauses.type.names.empty()) {
    ASSIGN_OR_RETURN(type, ResultType(clauses));
  }
  RETURN_IF_ERROR(AddStep(step, clauses, std::move(path), type, &args));
  ExprPtr call = MakeJsonCall(JsonConstruct::kQuery, type, std::move(args), e.position);
  return CheckedFields(context_, std::move(call));
}

SqlResult<ExprPtr> JsonBinder::Table(const ast::FunctionCall& e) {
  const ast::JsonBehavior& on_error = e.json->on_error;
  if (on_error.type != OnJsonEvent::kNone && on_error.type != OnJsonEvent::kError &&
      on_error.type != OnJsonEvent::kEmptyArray) {
    return errors::SyntaxError("invalid ON ERROR behavior", on_error.position)
        .WithDetail("Only EMPTY [ ARRAY ] or ERROR is allowed in the top-level ON ERROR clause.");
  }
  RETURN_IF_ERROR(CollectNames(*e.json));
  ASSIGN_OR_RETURN(ExprList args, Input(e));
  RETURN_IF_ERROR(AddPath(*e.json, *e.args[1].value, &args));
  ExprPtr call =
      MakeJsonCall(JsonConstruct::kTable, Type{TypeId::kRecord}, std::move(args), e.position);
  RETURN_IF_ERROR(CheckColumnCount(ColumnsOfJsonTable(*call).size(), "JSON_TABLE"));
  return call;
}

SqlResult<ExprList> JsonBinder::Input(const ast::FunctionCall& e) {
  ASSIGN_OR_RETURN(ExprPtr document, Value(*e.args[0].value, e.args[0].format));
  if (!HoldsJsonText(document->type.id) || document->type.id == TypeId::kBytea) {
    return errors::CannotCast(document->type, Type{TypeId::kJsonb}).At(document->position);
  }
  auto row = std::make_shared<Expr>();
  row->type = Type{TypeId::kRecord};
  std::vector<Datum> names;
  for (const Clauses::Variable& variable : JsonClausesOf(e).passing) {
    ASSIGN_OR_RETURN(row->args.emplace_back(), Value(*variable.value, variable.format));
    names.push_back(Datum::String(variable.name));
  }
  if (!names.empty()) {
    row->kind = ExprKind::kRow;
    row->value = Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(names)));
  }
  return ExprList{std::move(document), std::move(row)};
}

SqlResult<ExprPtr> JsonBinder::Path(const ast::Expr& e) {
  ASSIGN_OR_RETURN(const ExprPtr value, exprs_.Bind(e));
  ASSIGN_OR_RETURN(ExprPtr path, TryCoerce(context_, value, Type{TypeId::kJsonPath},
                                           CastContext::kExplicit, /*implicit=*/true));
  if (path != nullptr) return path;
  return errors::DatatypeMismatch("JSON path expression must be of type jsonpath, not of type " +
                                  FormatType(value->type.id))
      .At(e.position);
}

SqlResult<ExprPtr> JsonBinder::Default(const ast::JsonBehavior& behavior, Type type) {
  if (behavior.value == nullptr) return MakeNull(type);
  const int position = behavior.value->position;
  ASSIGN_OR_RETURN(const ExprPtr value, exprs_.Bind(*behavior.value));
  if (value->kind == ExprKind::kColumn || HasSubquery(*behavior.value)) {
    return errors::DatatypeMismatch(
               "can only specify a constant, non-aggregate function, or operator expression for "
               "DEFAULT")
        .At(position);
  }
  if (!IsRowIndependent(*value)) {
    return errors::DatatypeMismatch("DEFAULT expression must not contain column references")
        .At(position);
  }
  // An explicit cast would cut a string that is too long.
  const CastContext cast =
      IsStringType(type.id) ? CastContext::kAssignment : CastContext::kExplicit;
  ASSIGN_OR_RETURN(ExprPtr converted, TryCoerce(context_, value, type, cast, /*implicit=*/true));
  if (converted != nullptr) return converted;
  return errors::Make(sqlstate::kCannotCoerce, "cannot cast behavior expression of type " +
                                                   FormatType(value->type.id) + " to " +
                                                   FormatType(type.id))
      .At(position);
}

SqlStatus JsonBinder::AddStep(JsonStep step, const Clauses& clauses, ExprPtr path, Type type,
                              ExprList* args) {
  JsonOptions options{.step = step, .omit_quotes = clauses.quotes == Clauses::Quotes::kOmit};
  if (clauses.wrapper != Clauses::Wrapper::kDefault) options.wrapper = clauses.wrapper;
  if (options.omit_quotes && options.wrapper != Clauses::Wrapper::kNone) {
    return errors::SyntaxError(
        "SQL/JSON QUOTES behavior must not be specified when WITH WRAPPER is used",
        clauses.position);
  }
  RETURN_IF_ERROR(CheckJsonBehavior(step, clauses.on_empty, "EMPTY", clauses.name));
  RETURN_IF_ERROR(CheckJsonBehavior(step, clauses.on_error, "ERROR", clauses.name));
  if (step == JsonStep::kExists) options.on_error = OnJsonEvent::kFalse;
  if (clauses.on_empty.type != OnJsonEvent::kNone) options.on_empty = clauses.on_empty.type;
  if (clauses.on_error.type != OnJsonEvent::kNone) options.on_error = clauses.on_error.type;
  args->insert(args->end(),
               {options.ToExpr(), JsonName(clauses.name), std::move(path), MakeNull(type)});
  ASSIGN_OR_RETURN(args->emplace_back(), Default(clauses.on_empty, type));
  ASSIGN_OR_RETURN(args->emplace_back(), Default(clauses.on_error, type));
  return {};
}

SqlStatus JsonBinder::AddColumn(const Clauses& column, ExprList* args) {
  if (column.column == Clauses::Column::kOrdinality) {
    AddPlainJsonStep({.step = JsonStep::kOrdinality}, column.name, nullptr, args);
    return {};
  }
  ASSIGN_OR_RETURN(const Type type, ResultType(column));
  const ExprPtr any_value = MakeColumn(0, type, column.name);
  ASSIGN_OR_RETURN(const ExprPtr checked, CheckedFields(context_, any_value));
  // A stored query may be older than the constraints, which BindFunctionRef then checks.
  if (checked != any_value && !context_.mode.in_definition()) {
    return Unsupported("a column of JSON_TABLE with a domain's constraints on a field is",
                       column.type.position);
  }
  std::string member = "$.";
  AppendJsonString(column.name, &member);
  ASSIGN_OR_RETURN(ExprPtr path, column.path != nullptr
                                     ? Path(*column.path)
                                     : SqlResult<ExprPtr>(MakeConstant(Type{TypeId::kJsonPath},
                                                                       Datum::String(member))));
  const bool structured = type.id == TypeId::kJson || type.id == TypeId::kJsonb ||
                          IsTrueArray(type.id) || IsComposite(type.id);
  const bool formatted = structured || column.format != ast::JsonFormat::kNone ||
                         column.quotes != Clauses::Quotes::kDefault ||
                         column.wrapper != Clauses::Wrapper::kDefault;
  const JsonStep step = column.column == Clauses::Column::kExists ? JsonStep::kExists
                        : formatted                               ? JsonStep::kQuery
                                                                  : JsonStep::kValue;
  return AddStep(step, column, std::move(path), type, args);
}

// A path's own columns come before those of its nested paths.
SqlStatus JsonBinder::AddPath(const Clauses& clauses, const ast::Expr& path, ExprList* args) {
  std::string name = clauses.name;
  while (clauses.name.empty() && (name.empty() || names_.contains(name))) {
    name = "json_table_path_" + std::to_string(unnamed_paths_++);
  }
  JsonOptions options{.step = JsonStep::kPath};
  if (clauses.on_error.type == OnJsonEvent::kError) options.on_error = OnJsonEvent::kError;
  ASSIGN_OR_RETURN(ExprPtr bound, Path(path));
  AddPlainJsonStep(options, name, bound, args);
  bool counted = false;
  for (const Clauses& column : clauses.columns) {
    if (column.column == Clauses::Column::kOrdinality && std::exchange(counted, true)) {
      return errors::SyntaxError("only one FOR ORDINALITY column is allowed", column.position);
    }
    if (column.column != Clauses::Column::kNested) RETURN_IF_ERROR(AddColumn(column, args));
  }
  for (const Clauses& column : clauses.columns) {
    if (column.column == Clauses::Column::kNested)
      RETURN_IF_ERROR(AddPath(column, *column.path, args));
  }
  AddPlainJsonStep({.step = JsonStep::kEnd}, "", nullptr, args);
  return {};
}

SqlStatus JsonBinder::CollectNames(const Clauses& clauses) {
  if (!clauses.name.empty() && !names_.insert(clauses.name).second) {
    return errors::Make(sqlstate::kDuplicateAlias,
                        "duplicate JSON_TABLE column or path name: " + clauses.name)
        .At(clauses.position);
  }
  for (const Clauses& column : clauses.columns) RETURN_IF_ERROR(CollectNames(column));
  return {};
}

}  // namespace steno::sql
