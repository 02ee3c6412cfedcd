#include "sql/session/state/transaction_modes.h"

#include <string>

#include "sql/settings/settings_table.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

SqlError IsolationIsDecided() {
  return errors::Make(sqlstate::kActiveSqlTransaction,
                      "SET TRANSACTION ISOLATION LEVEL must be called before any query");
}

SqlStatus CheckMode(std::string_view name, std::string_view value, bool queried,
                    const SessionState& state) {
  const Transaction& txn = state.txn();
  const SettingDefinition* setting = FindSettingDefinition(name);
  if (setting == nullptr) return {};
  if (setting->name == "transaction_isolation") {
    ASSIGN_OR_RETURN(const std::string wanted, CanonicalSetting(*setting, value));
    if (wanted == state.settings().Show(setting->name)) return {};
    if (txn.savepoints().depth() > 0) {
      return errors::Make(sqlstate::kActiveSqlTransaction,
                          "SET TRANSACTION ISOLATION LEVEL must not be called in a subtransaction");
    }
    if (queried) return IsolationIsDecided();
  } else if (setting->name == "transaction_read_only" && txn.read_only()) {
    ASSIGN_OR_RETURN(const std::string wanted, CanonicalSetting(*setting, value));
    if (wanted == "on") return {};
    if (txn.savepoints().depth() > 0) {
      return errors::Make(sqlstate::kActiveSqlTransaction,
                          "cannot set transaction read-write mode inside a read-only transaction");
    }
    if (queried) {
      return errors::Make(sqlstate::kActiveSqlTransaction,
                          "transaction read-write mode must be set before any query");
    }
  }
  return {};
}

// The statement that has called a routine is not counted before it ends.
bool IsWithinQuery(SessionState* state) {
  return state->routines().is_running() && state->txn().has_kv();
}

}  // namespace

bool HasQueried(SessionState* state) {
  return state->txn().answered().data_statements > 0 || IsWithinQuery(state);
}

SqlStatus CheckModeChange(std::string_view name, std::string_view value, SessionState* state) {
  return CheckMode(name, value, HasQueried(state), *state);
}

SqlStatus CheckModeChangeInQuery(std::string_view name, std::string_view value,
                                 const SessionState& state) {
  return CheckMode(name, value, /*queried=*/state.txn().has_kv(), state);
}

Task<SqlStatus> SetTransactionTime(kv::Timestamp at, SessionState* state) {
  if (IsWithinQuery(state)) {
    co_return errors::Make(sqlstate::kActiveSqlTransaction,
                           "SET TRANSACTION SNAPSHOT must be called before any query")
        .WithHint("The same holds for AS OF SYSTEM TIME.");
  }
  co_return co_await state->txn().ReadAsOf(at);
}

}  // namespace steno::sql
