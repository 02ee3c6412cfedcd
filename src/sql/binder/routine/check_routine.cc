#include "sql/binder/routine/check_routine.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_replace.h"
#include "sql/binder/binder.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/binder/routine/variables.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/define_expression.h"
#include "sql/binder/stored/lookups.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/stored_query.h"
#include "sql/parser/ast_print.h"
#include "sql/parser/parser.h"
#include "sql/types/coercion.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// The parameters of a function by their types alone.
class ParameterNames final : public VariableNames {
 public:
  ParameterNames(std::string function, std::vector<RoutineField> parameters,
                 std::vector<std::vector<RoutineField>> rows)
      : function_(std::move(function)),
        parameters_(std::move(parameters)),
        rows_(std::move(rows)) {}

  SqlResult<ExprPtr> Find(const ast::Names& names) override {
    const size_t at = PlaceIn(names);
    const auto found = std::ranges::find(parameters_, names[at], &RoutineField::name);
    if (found == parameters_.end()) return ExprPtr();
    const ExprPtr value = ValueOf(static_cast<size_t>(found - parameters_.begin()));
    if (names.size() == at + 1) return value;
    const auto& fields = rows_[static_cast<size_t>(found - parameters_.begin())];
    const auto field = std::ranges::find(fields, names[at + 1], &RoutineField::name);
    if (field == fields.end() || names.size() > at + 2) return ExprPtr();
    return value->args[static_cast<size_t>(field - fields.begin())];
  }
  SqlResult<ExprPtr> FindParameter(int number) override {
    const auto place = static_cast<size_t>(number - 1);
    return place < parameters_.size() ? ValueOf(place) : ExprPtr();
  }
  Conflict conflict() const override { return Conflict::kColumn; }

  Place PlaceOf(const ast::Names& names) const override {
    const size_t at = PlaceIn(names);
    const auto found = std::ranges::find(parameters_, names[at], &RoutineField::name);
    return {static_cast<int>(found - parameters_.begin()) + 1, names.size() > at + 1};
  }

 private:
  // The function's name may stand before that of the parameter.
  size_t PlaceIn(const ast::Names& names) const {
    return names.size() > 1 && names[0] == function_ ? 1 : 0;
  }

  ExprPtr ValueOf(size_t place) const {
    int index = 0;
    for (size_t i = 0; i < place; ++i) {
      index += rows_[i].empty() ? 1 : static_cast<int>(rows_[i].size());
    }
    if (rows_[place].empty())
      return DeclaredAs(MakeParameter(index, parameters_[place].type),
                        parameters_[place].declared());
    auto row = std::make_shared<Expr>();
    row->kind = ExprKind::kRow;
    row->type = Type{TypeId::kRecord};
    row->index = static_cast<int>(parameters_[place].type.id);
    row->domain = parameters_[place].domain;
    std::vector<Datum> names;
    for (const RoutineField& field : rows_[place]) {
      row->args.push_back(DeclaredAs(MakeParameter(index++, field.type), field.declared()));
      names.push_back(Datum::String(field.name));
    }
    row->value = Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(names)));
    return row;
  }

  const std::string function_;
  const std::vector<RoutineField> parameters_;
  const std::vector<std::vector<RoutineField>> rows_;
};

SqlError Mismatch(const Routine& routine, std::string detail) {
  return errors::Make("42P13", "return type mismatch in function declared to return " +
                                   FormatType(routine.result.id))
      .WithDetail(std::move(detail));
}

SqlStatus CheckOutput(const Routine& routine, const std::vector<OutputColumn>& output,
                      CatalogView* view) {
  ASSIGN_OR_RETURN(RoutineResult result, ResultOf(routine, view));
  if (result.is_open) return {};
  // Several columns are the fields of the only output parameter.
  if (!result.is_row && output.size() > 1 && IsComposite(routine.result.id)) {
    ASSIGN_OR_RETURN(const TypePtr type,
                     view->FindType(static_cast<DescriptorId>(EnumOf(routine.result.id))));
    if (type != nullptr) result = {.is_row = true, .fields = FieldsOf(Relation(type))};
  }
  const bool whole = result.is_row && output.size() == 1 && IsRowType(output[0].type.id);
  if (whole) return {};
  if (output.size() != result.fields.size()) {
    return Mismatch(routine, result.is_row ? output.size() < result.fields.size()
                                                 ? "Final statement returns too few columns."
                                                 : "Final statement returns too many columns."
                                           : "Final statement must return exactly one column.");
  }
  for (size_t i = 0; i < output.size(); ++i) {
    const TypeId wanted = result.fields[i].type.id;
    const TypeId given = output[i].type.id;
    const bool fits = given == wanted || IsPolymorphic(wanted) || IsPolymorphic(given) ||
                      CanCoerce(given, wanted, CastContext::kAssignment);
    if (fits) continue;
    return Mismatch(routine, result.is_row ? "Final statement returns " + FormatType(given) +
                                                 " instead of " + FormatType(wanted) +
                                                 " at column " + std::to_string(i + 1) + "."
                                           : "Actual return type is " + FormatType(given) + ".");
  }
  return {};
}

SqlResult<std::vector<RoutineField>> FieldsOfParameter(const Routine::Parameter& parameter,
                                                       CatalogView* view) {
  if (IsComposite(parameter.type.id)) {
    ASSIGN_OR_RETURN(const TypePtr type,
                     view->FindType(static_cast<DescriptorId>(EnumOf(parameter.type.id))));
    return type == nullptr ? std::vector<RoutineField>() : FieldsOf(Relation(type));
  }
  if (parameter.type.id != TypeId::kRecord || parameter.row_of == 0)
    return std::vector<RoutineField>();
  ASSIGN_OR_RETURN(const Relation relation, view->FindRelation(parameter.row_of));
  return FieldsOf(relation);
}

// How to bind the statements of a function.
struct SqlBody {
  std::unique_ptr<ParameterNames> names;
  BindOptions options;
  bool is_polymorphic = false;  // then only a call can bind it
};

SqlResult<SqlBody> ReadSqlBody(const Routine& routine, std::string_view name,
                               const FormatSettings& settings, CatalogView* view) {
  SqlBody body;
  std::vector<RoutineField> parameters;
  std::vector<std::vector<RoutineField>> rows;
  for (const Routine::Parameter& parameter : routine.parameters) {
    if (!IsInput(routine, parameter)) continue;
    parameters.push_back(
        {parameter.name, parameter.type, DomainOfSignature(parameter.type, parameter.row_of)});
    body.is_polymorphic = body.is_polymorphic || IsPolymorphic(parameter.type.id);
    ASSIGN_OR_RETURN(rows.emplace_back(), FieldsOfParameter(parameter, view));
    if (parameter.type.id == TypeId::kRecord && !rows.back().empty())
      parameters.back().type.id = DeclaredTypeId(parameter.type, parameter.row_of);
    // Parameters that it does not use have a type all the same.
    if (rows.back().empty()) body.options.parameter_types.push_back(parameter.type.id);
    for (const RoutineField& field : rows.back())
      body.options.parameter_types.push_back(field.type.id);
  }
  body.names =
      std::make_unique<ParameterNames>(std::string(name), std::move(parameters), std::move(rows));
  body.options.settings = &settings;
  body.options.parameters_allowed = false;
  body.options.variables = body.names.get();
  body.options.checks_access = false;
  return body;
}

bool IsBindable(const ast::Statement& statement) {
  using Kind = ast::StatementKind;
  return statement.kind == Kind::kSelect || statement.kind == Kind::kInsert ||
         statement.kind == Kind::kUpdate || statement.kind == Kind::kDelete ||
         statement.kind == Kind::kMerge;
}

// A call would read the literals in a resulting ROW(..) by the labels and settings of its time.
SqlStatus CastResultRow(const Routine& routine, OpenedBody* body, CatalogView* view) {
  const TypeId result = routine.result.id;
  if (body->statements.empty() || !IsComposite(result)) return {};
  ast::Statement& last = *body->statements.back().statement;
  if (last.kind != ast::StatementKind::kSelect) return {};
  ast::QueryBody& query = *ast::As<ast::SelectStatement>(last).query->body;
  if (query.kind != ast::QueryBodyKind::kSelect) return {};
  std::vector<ast::SelectItem>& items = ast::As<ast::Select>(query).items;
  if (items.size() != 1 || items[0].expr->kind != ast::ExprKind::kRow) return {};
  const auto id = static_cast<DescriptorId>(EnumOf(result));
  ASSIGN_OR_RETURN(const TypePtr type, view->FindType(id));
  // The row could be the value of the only field.
  if (type == nullptr || (type->fields.size() == 1 && IsRowType(type->fields[0].type.id)))
    return {};
  auto cast = std::make_unique<ast::TypeCast>();
  cast->position = items[0].expr->position;
  cast->type.names = {std::string(kByIdSchema), std::to_string(id)};
  cast->operand = std::move(items[0].expr);
  items[0].expr = std::move(cast);
  return {};
}

}  // namespace

SqlResult<std::vector<LogicalStatement>> BindBodyForTree(const Routine& routine,
                                                         std::string_view name,
                                                         const OpenedBody& body,
                                                         const FormatSettings& settings,
                                                         CatalogView* view, ResolutionLog* log) {
  ASSIGN_OR_RETURN(SqlBody how, ReadSqlBody(routine, name, settings, view));
  if (how.is_polymorphic) {
    return errors::Make("42P13",
                        "a function with a standard body cannot have polymorphic parameters");
  }
  how.options.resolutions = log;
  how.options.may_inline = false;
  std::vector<LogicalStatement> plans;
  for (const ParsedStatement& one : body.statements) {
    if (!IsBindable(*one.statement))
      return errors::FeatureNotSupported(
          "a standard body can have only queries and changes of rows");
    ASSIGN_OR_RETURN(plans.emplace_back(), BindStatement(*one.statement, how.options, view));
  }
  return plans;
}

TreeRoots RootsOfBody(const OpenedBody& body) {
  TreeRoots roots{.is_return = body.is_return};
  for (const ParsedStatement& one : body.statements)
    roots.statements.push_back(one.statement.get());
  return roots;
}

SqlResult<StoredSql> DefineStandardBody(const Routine& routine, bool is_return,
                                        std::string_view name, const FormatSettings& settings,
                                        CatalogView* view) {
  ASSIGN_OR_RETURN(OpenedBody body, OpenBody(routine, view));
  body.is_return = is_return;
  RETURN_IF_ERROR(CastResultRow(routine, &body, view));
  // An escape in a name can spell a marker that the source does not show.
  for (const ParsedStatement& one : body.statements)
    RETURN_IF_ERROR(CheckNoMarker(ToSql(*one.statement)));
  ResolutionLog log;
  RETURN_IF_ERROR(BindBodyForTree(routine, name, body, settings, view, &log));
  RETURN_IF_ERROR(CheckMayStoreTrees(view, "a function with a standard body"));
  Routine stored = routine;
  ASSIGN_OR_RETURN(stored.body, log.Encode(StoredSql::Form::kBody, RootsOfBody(body)));
  // A function that cannot be called must not be created.
  RETURN_IF_ERROR(CheckSqlBody(stored, name, settings, view));
  return std::move(stored.body);
}

SqlStatus CheckSqlBody(const Routine& routine, std::string_view name,
                       const FormatSettings& settings, CatalogView* view) {
  ASSIGN_OR_RETURN(const SqlBody body, ReadSqlBody(routine, name, settings, view));
  ASSIGN_OR_RETURN(const OpenedBody opened, OpenBody(routine, view));
  if (body.is_polymorphic) return {};
  const bool is_void = routine.result.id == TypeId::kVoid;
  std::vector<OutputColumn> output;
  bool gives = false;
  for (const ParsedStatement& one : opened.statements) {
    if (one.statement->kind == ast::StatementKind::kTransaction) {
      return errors::Make("42P13", "transaction statements are not allowed in a SQL function");
    }
    gives = false;
    if (!IsBindable(*one.statement)) continue;
    ASSIGN_OR_RETURN(const LogicalStatement statement,
                     BindStatement(*one.statement, body.options, view));
    gives = statement.returns_rows;
    output = statement.output;
  }
  if (is_void) return {};
  if (gives) return CheckOutput(routine, output, view);
  return Mismatch(routine,
                  "Function's final statement must be SELECT or INSERT/UPDATE/DELETE RETURNING.");
}

namespace {

SqlError CannotReference(std::string_view event, std::string_view row, int position) {
  return errors::Make("42P17", std::string(event) + " trigger's WHEN condition cannot reference " +
                                   std::string(row) + " values")
      .At(position);
}

}  // namespace

SqlResult<StoredSql> BindTriggerCondition(const ast::Expr& when, const Relation& relation,
                                          const TriggerDescriptor& trigger,
                                          const FormatSettings& settings, CatalogView* view) {
  ExpressionDefiner definer({DefinitionPlace::Kind::kOldAndNew, relation}, settings, view);
  ASSIGN_OR_RETURN(ExprPtr bound, definer.Bind(when, "trigger WHEN conditions"));
  ASSIGN_OR_RETURN(bound, CoerceToBool(definer.context(), std::move(bound), "WHEN"));
  std::set<int> used;
  CollectColumns(*bound, &used);
  for (const int id : used) {
    const bool old =
        std::ranges::find(definer.scope().columns(), id, &ScopeColumn::id)->table == "old";
    int position = when.position;
    AnyNode(*bound, [&](const Expr& node) {
      const bool it = node.kind == ExprKind::kColumn && node.index == id;
      if (it && node.position > 0) position = node.position;
      return it;
    });
    if (!trigger.each_row) {
      return errors::Make("42P17",
                          "statement trigger's WHEN condition cannot reference column "
                          "values")
          .At(position);
    }
    if (old && trigger.inserts) return CannotReference("INSERT", "OLD", position);
    if (!old && trigger.deletes) return CannotReference("DELETE", "NEW", position);
  }
  ASSIGN_OR_RETURN(const StoredSql tree, definer.TreeOf(when, bound));
  return definer.ConditionForCluster(tree);
}

}  // namespace steno::sql
