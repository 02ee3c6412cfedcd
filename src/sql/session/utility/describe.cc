#include "sql/session/utility/describe.h"

#include <algorithm>
#include <string>
#include <utility>

#include "sql/schema/schema_change.h"
#include "sql/settings/settings_table.h"

namespace steno::sql {
namespace {

// Whether the statement's parameters are those of a query inside it.
bool HasQueryWithParameters(const ParsedStatement& parsed) {
  const ast::Statement& statement = *parsed.statement;
  if (statement.kind == ast::StatementKind::kExplain) {
    return IsPlanned(*ast::As<ast::ExplainStatement>(statement).statement);
  }
  if (statement.kind != ast::StatementKind::kCreateTableAs) return false;
  const auto& create = ast::As<ast::CreateTableAsStatement>(statement);
  return parsed.parameter_count > 0 && create.source->kind == ast::StatementKind::kSelect;
}

}  // namespace

Task<SqlStatus> DescribePrepared(PreparedStatement* statement, SessionPlanner* planner,
                                 const PreparedStatements* statements, Portals* portals) {
  const ast::Statement& tree = *statement->statement();
  if (IsPlanned(tree) || tree.kind == ast::StatementKind::kDeclareCursor) {
    co_return co_await planner->Prepare(statement);
  }
  if (HasQueryWithParameters(statement->parsed)) {
    CO_ASSIGN_OR_RETURN(const PlanPtr plan, co_await planner->MakePlan(statement, /*tells=*/false));
    statement->parameters = plan->parameters;
  }
  statement->columns = NamedColumnsOf(tree, *statements, portals).value_or(FixedColumnsOf(tree));
  statement->returns_rows = !statement->columns.empty();
  statement->described = true;
  co_return SqlStatus();
}

std::vector<ResultColumn> FixedColumnsOf(const ast::Statement& statement) {
  std::vector<ResultColumn> columns;
  const auto add = [&](std::string name, TypeId type = TypeId::kText) {
    columns.push_back({.name = std::move(name), .type = Type{type}});
  };
  if (statement.kind == ast::StatementKind::kShowRanges) {
    return RangeColumns(ast::As<ast::ShowRangesStatement>(statement));
  }
  if (statement.kind == ast::StatementKind::kCheck) {
    for (const char* column : kCheckColumns) add(column);
  } else if (statement.kind == ast::StatementKind::kShow) {
    const std::string& name = ast::As<ast::ShowStatement>(statement).name;
    if (name.empty()) {
      for (const char* column : {"name", "setting", "description"}) add(column);
    } else {
      add(CanonicalSettingName(name));
    }
  } else if (statement.kind == ast::StatementKind::kExplain) {
    const bool json = std::ranges::any_of(
        ast::As<ast::ExplainStatement>(statement).options,
        [](const ast::Option& o) { return o.name == "format" && o.text == "json"; });
    add("QUERY PLAN", json ? TypeId::kJson : TypeId::kText);
  }
  return columns;
}

std::optional<std::vector<ResultColumn>> NamedColumnsOf(const ast::Statement& statement,
                                                        const PreparedStatements& statements,
                                                        Portals* portals) {
  if (statement.kind == ast::StatementKind::kExecute) {
    const PreparedPtr inner = statements.Find(ast::As<ast::ExecuteStatement>(statement).name);
    return inner == nullptr ? std::nullopt : std::optional(inner->columns);
  }
  if (statement.kind != ast::StatementKind::kFetch) return std::nullopt;
  const auto& fetch = ast::As<ast::FetchStatement>(statement);
  const Portal* const cursor = portals->Find(fetch.cursor);
  if (cursor == nullptr) return std::nullopt;
  return fetch.move ? std::vector<ResultColumn>() : cursor->columns();
}

SqlStatus CheckDescribed(const StatementCall& call, const std::vector<ResultColumn>& columns) {
  return call.portal == nullptr ? SqlStatus() : CheckSameColumns(columns, call.portal->columns());
}

}  // namespace steno::sql
