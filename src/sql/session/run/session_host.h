// SessionHost: a session, as SQL's built-in functions and the catalog's views see it.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sql/expr/function_host.h"
#include "sql/services/cluster_format.h"
#include "sql/session/plans/portals.h"
#include "sql/session/state/lookups/server_inspector.h"
#include "sql/session/state/session_state.h"
#include "sql/session/state/transaction_modes.h"
#include "sql/types/seeded_random.h"

namespace steno::sql {

class SessionHost final : public FunctionHost {
 public:
  // All outlive it.
  SessionHost(SessionState* state, const sql::PreparedStatements* statements,
              const Portals* portals)
      : state_(*state), statements_(*statements), portals_(*portals) {}

  std::string database() const override { return state_.database().name; }
  uint32_t database_id() const override { return state_.database().id; }
  uint32_t user_id() const override { return state_.settings().user().id; }
  SqlResult<std::string> current_user() const override {
    return state_.identity().NameOf(user_id());
  }
  SqlResult<std::string> session_user() const override {
    return state_.identity().NameOf(state_.settings().session_user().id);
  }
  std::vector<std::string> search_path() const override;
  ClusterFormat cluster_format() const override {
    return KnownFormat(state_.services().cluster_settings);
  }
  uint64_t commit_count() const override { return state_.txn().ended().commits; }
  int32_t process_id() const override { return state_.options().process_id; }
  int64_t transaction_time() const override { return state_.txn().start_micros(); }
  int64_t statement_time() const override { return state_.statement_micros(); }
  int64_t clock_time() const override { return state_.Now(); }
  int64_t server_start_time() const override {
    return state_.services().activities->started_micros();
  }
  std::optional<std::string> setting(std::string_view name) const override {
    return state_.ShowSetting(name);
  }
  SqlStatus CheckSettingIsRead(std::string_view name) const override;
  SqlStatus SetSetting(std::string_view name, std::string_view value, bool local) override {
    RETURN_IF_ERROR(CheckModeChangeInQuery(name, value, state_));
    return state_.SetSetting(name, value, local);
  }
  SqlStatus ResetSetting(std::string_view name, bool local) override;
  FormatSettings styles() const override { return state_.settings().format(); }
  uint64_t Random64() override { return state_.rng().Next(); }
  uint64_t SeededRandom64() override {
    std::optional<SeededRandom>& seeded = state_.txn().undoable().seeded();
    return seeded.has_value() ? seeded->Next() : Random64();
  }
  void SetSeed(uint64_t seed) override { state_.txn().undoable().seeded().emplace(seed); }
  uint64_t HybridTime() override { return state_.services().db->Now().raw(); }
  int64_t NextRowId() override {
    return state_.row_ids().available() > 0 ? state_.row_ids().Next() : 0;
  }
  std::vector<Setting> AllSettings() const override;
  std::vector<PreparedInfo> PreparedStatements() const override { return statements_.List(); }
  std::vector<CursorInfo> Cursors() const override { return portals_.List(statement_time()); }
  SqlResult<bool> SignalBackend(const BackendInfo& target, bool terminates) override {
    return SignalSession(&state_, target, terminates);
  }
  void ResetStatements(uint32_t user, uint32_t database, int64_t query) override;
  Client client() const override;
  int trigger_depth() const override { return state_.routines().trigger_depth(); }
  const DdlEvent* ddl_event() const override { return state_.routines().ddl_event(); }
  void Warn(SqlError warning) override { state_.notices().Warn(std::move(warning)); }
  SqlStatus CheckCancel() override { return state_.interrupt().Check(); }

 private:
  SessionState& state_;
  const sql::PreparedStatements& statements_;
  const Portals& portals_;
};

}  // namespace steno::sql
