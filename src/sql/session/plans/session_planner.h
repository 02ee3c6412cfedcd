// SessionPlanner: plans a session's statements, and decides when a plan may be used again, whether
// a prepared statement or the node's plan cache has kept it. Thread-compatible.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sql/services/plan_cache.h"
#include "sql/session/plans/portals.h"
#include "sql/session/plans/prepared_statement.h"
#include "sql/session/plans/session_catalog.h"

namespace steno::sql {

class SessionPlanner {
 public:
  // All outlive it.
  SessionPlanner(SessionState* state, SessionCatalog* catalog, Portals* portals)
      : state_(*state),
        services_(state->services()),
        settings_(state->settings()),
        txn_(state->txn()),
        catalog_(*catalog),
        portals_(*portals) {}

  // Whether the statement's plan may be used again. Its guards check the schema when it runs.
  bool HasPlan(const PreparedStatement& statement);
  // Plans a statement for which IsPlanned holds, or the query of a DECLARE, unless HasPlan.
  // `tells`: the client learns its columns before it runs, so no stale schema may decide them.
  Task<SqlStatus> EnsurePlan(PreparedStatement* statement, bool tells = false);
  // EnsurePlan with `tells` for a plan that may not run, so that its guards prove nothing.
  Task<SqlStatus> EnsureCurrentPlan(PreparedStatement* statement);
  // EnsurePlan for Parse and PREPARE. If the role lacks a privilege on a relation, the statement is
  // only described, and fails when it runs.
  Task<SqlStatus> Prepare(PreparedStatement* statement);
  // Returns a new plan: a custom one if there are `values` for its parameters. Sets `misses_values`
  // if values would help.
  Task<SqlResult<PlanPtr>> MakePlan(const PreparedStatement* statement, bool tells,
                                    const std::vector<Datum>* values = nullptr,
                                    bool* misses_values = nullptr, bool checks_access = true);
  // Returns the statement's generic plan, or a custom plan. That is right only for the values that
  // `parameters` returns once the statement has its generic plan.
  Task<SqlResult<PlanPtr>> PlanToRun(PreparedStatement* statement,
                                     absl::FunctionRef<SqlResult<std::vector<Datum>>()> parameters);
  // Returns the values that EXECUTE gives to the parameters of the statement.
  Task<SqlResult<std::vector<Datum>>> ArgumentsOf(const ast::ExecuteStatement* execute,
                                                  PreparedPtr statement);

  // Looks the text of a simple query up in the plan cache. Returns null if it has to be parsed.
  PreparedPtr FindCached(std::shared_ptr<const std::string> source);
  // Stores the plan of a statement from FindCached, or that it has none.
  void KeepCached(const PreparedStatement& statement);

 private:
  static SqlStatus Describe(const PlannedStatement& plan, PreparedStatement* statement);
  // The settings that plans depend on, as a prefix of the plan cache's keys.
  const std::string& CacheScope();
  // What the keys of this session's plans begin with now; nullopt if it cannot share any.
  std::optional<std::string> CacheKeyPrefix();
  void AdoptPlan(PlanCache::Entry entry, PreparedStatement* statement) const;
  // Returns the key of a Parse message in the plan cache, or "" if its plan is not shared.
  std::string SharingKeyOf(const PreparedStatement& statement);
  // EnsurePlan with `tells`, through the plan cache: many drivers parse a statement for each run.
  Task<SqlStatus> EnsureSharedPlan(PreparedStatement* statement);

  SessionState& state_;
  const SessionServices& services_;
  const Settings& settings_;
  Transaction& txn_;
  SessionCatalog& catalog_;
  Portals& portals_;
  std::string cache_scope_;
  uint64_t cache_scope_epoch_ = 0;  // of the settings
};

}  // namespace steno::sql
