// Expressions and declarations in a routine are evaluated without a read that could carry their
// schema version checks. SchemaChecks reads the versions before they are relied on, each at most
// once per statement of the client. A stale one is then reloaded at once, which a failed guard
// could not be once the routine has committed or raised a notice. Thread-compatible.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "sql/session/plans/session_planner.h"

namespace steno::sql {

// What the compiled parts of a routine were bound with.
struct SchemaUses {
  std::vector<Dependency> objects;
  std::vector<kv::Guard> names;  // see CatalogView::name_guards

  void Add(const std::vector<Dependency>& more, const std::vector<kv::Guard>& more_names);
};

class SchemaChecks {
 public:
  // All outlive it.
  SchemaChecks(Transaction* txn, SessionCatalog* catalog, SessionPlanner* planner)
      : txn_(*txn), catalog_(*catalog), planner_(*planner) {}

  void BeginStatement();
  // What this plan depends on is checked by the statement that runs it.
  void NoteGuarded(PlanPtr plan) { guarded_plan_ = std::move(plan); }

  // Returns whether nothing is left to read. What names no object has nothing to check.
  bool AreChecked(const std::vector<Dependency>& objects,
                  const std::vector<kv::Guard>& names) const;
  // As SessionCatalog::AreCurrent. The pointers outlive the task.
  Task<SqlResult<bool>> AreCurrent(const std::vector<Dependency>* objects,
                                   const std::vector<kv::Guard>* names);
  // Plans the statement again until its plan is current. REQUIRES: it has one.
  Task<SqlStatus> RenewPlan(PreparedStatement* statement);
  // As SessionCatalog::Bind, until what was bound is current. Returns what that depends on.
  Task<SqlResult<SchemaUses>> Bind(std::function<SqlStatus(CatalogView*)> bind);

 private:
  bool IsChecked(const Dependency& object) const;
  bool IsChecked(const kv::Guard& name) const;

  Transaction& txn_;
  SessionCatalog& catalog_;
  SessionPlanner& planner_;
  PlanPtr guarded_plan_;
  std::set<std::pair<DescriptorId, kv::Timestamp>> objects_;
  std::map<kv::Key, kv::Timestamp> names_;
};

}  // namespace steno::sql
