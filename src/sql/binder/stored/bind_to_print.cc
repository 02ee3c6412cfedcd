#include "sql/binder/stored/bind_to_print.h"

#include <algorithm>
#include <string>
#include <utility>

#include "sql/binder/binder.h"
#include "sql/binder/change_binder.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/binder/routine/variables.h"
#include "sql/binder/stored/name_log.h"
#include "sql/binder/stored/table_oid.h"
#include "sql/binder/upgrade/parse_stored.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/stored_query.h"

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
    for (const Routine::Parameter* const parameter : inputs_) all.push_back(parameter->type.id);
    return all;
  }

 private:
  const std::string_view function_;
  std::vector<const Routine::Parameter*> inputs_;
};

SqlResult<std::vector<ParsedStatement>> BindStoredBody(Routine routine, std::string_view name,
                                                       BindOptions options, CatalogView* view) {
  WholeParameters parameters(routine, name);
  options.parameter_types = parameters.types();
  if (IsLateBound(routine) || std::ranges::any_of(options.parameter_types, IsPolymorphic))
    return errors::FeatureNotSupported("only a call can bind this body");
  routine.body = WithoutOwnAliases(routine.body);
  ASSIGN_OR_RETURN(const std::string text, SqlOf(routine, view));
  ASSIGN_OR_RETURN(std::vector<ParsedStatement> statements, Parse(text, OriginOf(routine)));
  options.parameters_allowed = false;
  options.variables = &parameters;
  options.checks_access = false;
  for (const ParsedStatement& one : statements) {
    if (one.statement->kind == ast::StatementKind::kCall)
      return errors::FeatureNotSupported("only a call can bind this body");
    MarkStored(one.statement.get());
    RETURN_IF_ERROR(BindStatement(*one.statement, options, view));
  }
  return statements;
}

const ast::Expr* FirstItemOf(const ast::Query& query) {
  return ast::As<ast::Select>(*query.body).items[0].expr.get();
}

// Returns null if the expression sees no columns.
TablePtr RowOfPlace(const DefinitionPlace& place) {
  if (place.kind == DefinitionPlace::Kind::kAlone) return nullptr;
  if (const TypePtr domain = AsType(*place.owner))
    return std::make_shared<TableDescriptor>(ValueTable(domain->base));
  if (const ViewPtr view = AsView(*place.owner)) return TableOfView(*view);
  return AsTable(*place.owner);
}

}  // namespace

SqlResult<BoundToPrint> BindToPrint(const StoredQuery& query, CatalogView* view) {
  BoundToPrint out;
  ASSIGN_OR_RETURN(out.query, ParseStoredQuery({WithoutOwnAliases(query.text), query.uses}, view));
  BindContext context = ContextOfStored(view, TextMode::Purpose::kInspect);
  context.will_run = false;
  context.log = &out.log;
  RETURN_IF_ERROR(QueryBinder(&context).BindQuery(*out.query, nullptr));
  return out;
}

SqlResult<BoundToPrint> BindToPrint(const StoredSql& expression, const DefinitionPlace& place,
                                    CatalogView* view) {
  BoundToPrint out;
  if (expression.is_query()) {
    ASSIGN_OR_RETURN(out, BindToPrint(WithUses(expression), view));
    out.expression = FirstItemOf(*out.query);
    return out;
  }
  ASSIGN_OR_RETURN(out.alone, ParseStoredExpression(WithColumnNames(expression, place)));
  out.expression = out.alone.get();
  BindContext context = ContextOfStored(view, TextMode::Purpose::kRewrite);
  context.will_run = false;
  context.parameters.allowed = false;
  context.log = &out.log;
  Scope scope;
  const TablePtr table = RowOfPlace(place);
  const auto add_row = [&](const std::string& alias) {
    AddRowToScope(*table, alias, AddRowColumns(&context, *table, alias), &scope);
  };
  if (place.kind == DefinitionPlace::Kind::kOldAndNew) {
    add_row("old");
    add_row("new");
  } else if (table != nullptr) {
    add_row(table->name);
    out.log.column_order.emplace();
    for (const ScopeColumn& column : scope.columns()) out.log.column_order->push_back(column.name);
  }
  Pending pending;
  ExprBinder binder(&context, &scope, nullptr, &pending, {.construct = kStoredConstruct});
  RETURN_IF_ERROR(binder.Bind(*out.alone));
  return out;
}

SqlResult<BoundToPrint> BindToPrint(const Routine& routine, std::string_view name,
                                    CatalogView* view) {
  BoundToPrint out;
  BindOptions options;
  options.log = &out.log;
  ASSIGN_OR_RETURN(out.statements, BindStoredBody(routine, name, options, view));
  if (IsReturnBody(routine))
    out.expression =
        FirstItemOf(*ast::As<ast::SelectStatement>(*out.statements[0].statement).query);
  return out;
}

SqlResult<std::set<DescriptorId>> TablesGroupedByKey(const Routine& routine, std::string_view name,
                                                     CatalogView* view) {
  if (routine.body.bytes().find("GROUP BY") == std::string::npos) return std::set<DescriptorId>();
  NameLog log;
  BindOptions options;
  options.names = &log;
  RETURN_IF_ERROR(BindStoredBody(routine, name, options, view));
  return std::move(log.grouped_by_key);
}

}  // namespace steno::sql
