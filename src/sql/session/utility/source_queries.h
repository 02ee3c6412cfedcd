// SourceQueries: runs the SELECT or EXECUTE that fills a table in CREATE TABLE AS, SELECT INTO and
// materialized views. Thread-compatible.
#pragma once

#include <vector>

#include "sql/session/run/query_runner.h"

namespace steno::sql {

class SourceQueries {
 public:
  // All outlive it.
  SourceQueries(SessionState* state, SessionCatalog* catalog, SessionPlanner* planner,
                const PreparedStatements* statements, Portals* portals, QueryRunner* queries)
      : state_(*state),
        catalog_(*catalog),
        planner_(*planner),
        statements_(*statements),
        portals_(*portals),
        queries_(*queries) {}

  // SchemaHost::DescribeQuery and InsertQuery. `call` is that of the DDL statement.
  Task<SqlResult<std::vector<ViewDescriptor::Column>>> Describe(const StatementCall* call,
                                                                const ast::Statement* statement);
  Task<SqlResult<int64_t>> Insert(const StatementCall* call, const ast::Statement* statement,
                                  DescriptorId table);

 private:
  struct Source {
    PlanPtr plan;
    std::vector<Datum> parameters;
  };
  Task<SqlResult<Source>> Plan(const StatementCall* call, const ast::Statement* statement);

  SessionState& state_;
  SessionCatalog& catalog_;
  SessionPlanner& planner_;
  const PreparedStatements& statements_;
  Portals& portals_;
  QueryRunner& queries_;
};

}  // namespace steno::sql
