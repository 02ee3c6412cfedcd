// SessionCatalog: the catalog as a session's transaction sees it. It loads what the binder asks
// for, and adds the schema version checks (guards) that prove cached descriptors current.
// Thread-compatible.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sql/plan/lookup_needs.h"
#include "sql/session/state/session_state.h"

namespace steno::sql {

class SessionCatalog {
 public:
  // `state` outlives it.
  explicit SessionCatalog(SessionState* state)
      : state_(*state), services_(state->services()), txn_(state->txn()) {}

  // Calls `bind` until the view has all that it asks for. An error never rests on cached
  // descriptors. If `is_told` returns true, the client learns of the result before any read checks
  // the guards, so success does not rest on them either.
  Task<SqlStatus> Bind(std::function<SqlStatus(CatalogView*)> bind,
                       std::function<bool()> is_told = nullptr);
  // Returns whether the transaction reads these versions. If not, the node's cache forgets the
  // dependencies. `names`: see CatalogView::name_guards.
  Task<SqlResult<bool>> AreCurrent(std::vector<Dependency> dependencies,
                                   std::vector<kv::Guard> names = {});
  // `plan`: the one that has these dependencies; null if any of the tables may be written.
  void AddGuards(const std::vector<Dependency>& dependencies,
                 const PlannedStatement* plan = nullptr);
  // Returns the dependencies without the partitions that an execution does not touch.
  std::vector<Dependency> DependenciesOf(const PlannedStatement& plan,
                                         const std::vector<Datum>& parameters);
  // Adds the guards of one execution, which leave out the partitions that it does not touch.
  void AddGuards(const PlannedStatement& plan, const std::vector<Datum>& parameters);
  // Checks the plan's guards if no read has yet. If they fail, the KV transaction has the error.
  Task<bool> IsOutdated(const PlannedStatement* plan);

  // Returns the complete catalog. Nested statements share it until Unload.
  Task<SqlResult<LoadedCatalogPtr>> Load();
  // The same, and makes it SessionState::names().
  Task<SqlResult<LoadedCatalogPtr>> LoadNames();
  // Calls LoadNames if the catalog is needed, and asks the nodes about the topics.
  Task<SqlResult<Lookups>> LoadLookups(LookupNeeds needs);
  // Calls LoadNames if values of these types are read from names.
  Task<SqlStatus> LoadNamesFor(std::vector<Type> types);
  // Makes the session know the current labels and fields of the user-defined ones. Costs a read.
  Task<SqlStatus> RefreshTypes(std::vector<Type> types);
  void Unload() { shared_catalog_ = {}; }

 private:
  struct SharedCatalog {
    LoadedCatalogPtr loaded;               // null if there is none
    std::vector<std::string> search_path;  // that its functions have
    int64_t read_micros = 0;
  };

  SessionState& state_;
  const SessionServices& services_;
  Transaction& txn_;
  SharedCatalog shared_catalog_;
};

}  // namespace steno::sql
