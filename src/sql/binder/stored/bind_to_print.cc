#include "sql/binder/stored/bind_to_print.h"

#include <algorithm>
#include <string>
#include <utility>

#include "sql/binder/binder.h"
#include "sql/binder/change_binder.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/result_name.h"
#include "sql/binder/routine/check_routine.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/binder/routine/variables.h"
#include "sql/binder/stored/define_expression.h"
#include "sql/binder/stored/define_view.h"
#include "sql/binder/stored/open.h"
#include "sql/binder/stored/table_oid.h"
#include "sql/binder/upgrade/upgrade_definition.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/trees/own_columns.h"
#include "sql/parser/tree_walk.h"
#include "sql/types/evaluation_scope.h"

namespace steno::sql {
namespace {

// Each parameter is one value under its own number, even a row, which a call passes by fields.
class WholeParameters final : public VariableNames {
 public:
  WholeParameters(const Routine& routine, std::string_view function) : function_(function) {
    for (const Routine::Parameter& parameter : routine.parameters) {
      if (IsInput(routine, parameter)) inputs_.push_back(&parameter);
    }
  }

  SqlResult<ExprPtr> Find(const ast::Names& names) override {
    if (names.size() > 2 || (names.size() == 2 && names[0] != function_)) return ExprPtr();
    const auto found = std::ranges::find(inputs_, names.back(), &Routine::Parameter::name);
    return FindParameter(static_cast<int>(found - inputs_.begin()) + 1);
  }

  SqlResult<ExprPtr> FindParameter(int number) override {
    if (number < 1 || number > std::ssize(inputs_)) return ExprPtr();
    const Routine::Parameter& parameter = *inputs_[static_cast<size_t>(number) - 1];
    Type type = parameter.type;
    if (type.id == TypeId::kRecord) type.id = DeclaredTypeId(type, parameter.row_of);
    return WithDomain(MakeParameter(number - 1, type),
                      DomainOfSignature(parameter.type, parameter.row_of));
  }

  Conflict conflict() const override { return Conflict::kColumn; }

  std::vector<TypeId> types() const {
    std::vector<TypeId> all;
    all.reserve(inputs_.size());
    for (const Routine::Parameter* const parameter : inputs_) all.push_back(parameter->type.id);
    return all;
  }

 private:
  const std::string_view function_;
  std::vector<const Routine::Parameter*> inputs_;
};

// Brings a tree that has been bound into the form that the printer reads: objects by their ids,
// columns by today's names, a label for each item and no stars.
class PresentForm : public TreeWalk<PresentForm> {
 public:
  explicit PresentForm(QueryLog* log) : log_(*log) {}

  // A walk sees as constant a tree that its caller owns.
  template <typename T>
  bool Enter(const T& node) {
    Change(const_cast<T&>(node));
    return true;
  }
  void TakeNames() const {
    for (const auto& [written, name] : log_.present_names)
      *const_cast<std::string*>(written) = name;
  }

 private:
  template <typename T>
  void Change(T& node) {
    if constexpr (requires { node.returning; }) WriteOut(&node.returning);
    if constexpr (std::same_as<T, ast::Select>) WriteOut(&node.items);
    if constexpr (std::same_as<T, ast::InsertStatement>) {
      for (const std::string& name : log_.inserted[&node]) node.columns.push_back({.name = name});
    }
    if constexpr (std::same_as<T, ast::TableName>) {
      if (const Reference* const stored =
              FindResolved(node.name.resolved, Reference::Kind::kRelation))
        node.name = {.schema = std::string(kByIdSchema), .name = std::to_string(stored->id)};
    }
    if constexpr (requires {
                    node.collation;
                    node.resolved;
                  }) {
      if (const Reference* const stored = FindResolved(node.resolved, Reference::Kind::kCollation))
        node.collation = {std::string(kByIdSchema),
                          std::to_string(stored->id) + "." + std::to_string(stored->part)};
    }
  }

  void WriteOut(std::vector<ast::SelectItem>* list) {
    std::vector<ast::SelectItem> items;
    for (ast::SelectItem& item : *list) {
      // Extracted, since a new item may get the same address.
      auto logged = log_.outputs.extract(&item);
      if (logged.empty() || !IsStar(*item.expr)) {
        if (!logged.empty() && !logged.mapped().empty()) item.label = logged.mapped().back().name;
        items.push_back(std::move(item));
        continue;
      }
      for (const auto& [name, value] : logged.mapped()) {
        items.push_back({std::make_unique<ast::ColumnRef>(), name});
        log_.exprs[items.back().expr.get()] = value;
      }
      log_.made.push_back(std::move(item.expr));
    }
    *list = std::move(items);
  }

  QueryLog& log_;
};

// Only a definition that also fails in its ordinary use may be shown as it is stored. `use` binds
// it that way.
template <typename Result, typename Use>
SqlStatus CheckPrintable(const Result& bound, const Use& use) {
  if (bound.has_value()) return {};
  if (IsNeedsLoading(bound.error())) return bound.error();
  RETURN_IF_ERROR(use());
  AbortStatement(errors::FeatureNotSupported("a definition has a form that cannot be printed")
                     .WithDetail(bound.error().message));
}

SqlStatus BindQueryToPrint(BoundToPrint* out, CatalogView* view) {
  BindContext context = ContextOfStored(view, TextMode::Purpose::kInspect);
  context.will_run = false;
  context.log = &out->log;
  RETURN_IF_ERROR(CheckPrintable(QueryBinder(&context).BindQuery(*out->query, nullptr), [&] {
    BindOptions options;
    options.parameters_allowed = options.checks_access = options.may_inline = false;
    return BindQueryStatement(*out->query, options, view);
  }));
  PresentForm(&out->log).Look(*out->query);
  return {};
}

const ast::Expr* FirstItemOf(const ast::Query& query) {
  return ast::As<ast::Select>(*query.body).items[0].expr.get();
}

}  // namespace

SqlResult<BoundToPrint> BindToPrint(const StoredQuery& query, CatalogView* view) {
  BoundToPrint out;
  ASSIGN_OR_RETURN(out.query, OpenQuery(query, view, OwnAliases::kRemoved));
  RETURN_IF_ERROR(BindQueryToPrint(&out, view));
  return out;
}

SqlResult<BoundToPrint> BindToPrint(const StoredSql& expression, const DefinitionPlace& place,
                                    CatalogView* view) {
  BoundToPrint out;
  if (expression.is_query()) {
    ASSIGN_OR_RETURN(out.query,
                     OpenPolicy(expression, *AsTable(*place.owner), view, OwnAliases::kRemoved));
    RETURN_IF_ERROR(BindQueryToPrint(&out, view));
    out.expression = FirstItemOf(*out.query);
    return out;
  }
  ASSIGN_OR_RETURN(
      out.alone, OpenExpression(place.owner.has_value() ? WithColumnNames(expression, *place.owner)
                                                        : expression));
  out.expression = out.alone.get();
  BindContext context = ContextOfStored(view, TextMode::Purpose::kRewrite);
  context.will_run = false;
  context.log = &out.log;
  PlacedExpressionBinder binder(place, &context);
  if (place.kind != DefinitionPlace::Kind::kOldAndNew) {
    out.log.column_order.emplace();
    for (const ScopeColumn& column : binder.scope().columns())
      out.log.column_order->push_back(column.name);
  }
  const SqlResult<ExprPtr> value = binder.BindStored(*out.alone);
  RETURN_IF_ERROR(CheckPrintable(value, [&] {
    BindContext plain = ContextOfStored(view, TextMode::Purpose::kInspect);
    return PlacedExpressionBinder(place, &plain).BindStored(*out.alone);
  }));
  // A literal shows the type that its place gives it.
  out.log.NoteAssigned(*out.alone, *value);
  PresentForm(&out.log).Look(*out.alone);
  return out;
}

SqlResult<BoundToPrint> BindToPrint(const Routine& routine, std::string_view name,
                                    CatalogView* view) {
  BoundToPrint out;
  WholeParameters parameters(routine, name);
  const BindOptions options{.parameter_types = parameters.types(),
                            .parameters_allowed = false,
                            .log = &out.log,
                            .variables = &parameters,
                            .checks_access = false};
  SqlError needs_call = errors::FeatureNotSupported("only a call can bind this body");
  if (routine.body.Find(Reference::Kind::kLateBound).has_value() ||
      std::ranges::any_of(options.parameter_types, IsPolymorphic)) {
    return needs_call;
  }
  ASSIGN_OR_RETURN(OpenedBody body, OpenBody(routine, view, OwnAliases::kRemoved));
  out.statements = std::move(body.statements);
  for (const ParsedStatement& one : out.statements) {
    if (one.statement->kind == ast::StatementKind::kCall) return needs_call;
    RETURN_IF_ERROR(CheckPrintable(BindStatement(*one.statement, options, view), [&] {
      return CheckSqlBody(routine, name, FormatSettings::Default(), view);
    }));
  }
  PresentForm form(&out.log);
  form.TakeNames();
  for (const ParsedStatement& one : out.statements) form.Look(*one.statement);
  if (body.is_return)
    out.expression =
        FirstItemOf(*ast::As<ast::SelectStatement>(*out.statements[0].statement).query);
  return out;
}

SqlResult<std::set<DescriptorId>> TablesGroupedByKey(const Routine& routine, std::string_view name,
                                                     CatalogView* view) {
  if (routine.body.is_tree() || routine.body.bytes().find("GROUP BY") == std::string::npos)
    return TablesGroupedByKey(routine.body);
  ASSIGN_OR_RETURN(const StoredSql converted, UpgradeBody(routine, name, view));
  return TablesGroupedByKey(converted);
}

}  // namespace steno::sql
