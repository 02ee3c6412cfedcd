#include "sql/session/run/session_host.h"

#include "sql/activity/cluster_view.h"
#include "sql/session/state/unread_settings.h"
#include "sql/settings/settings_table.h"

namespace steno::sql {

std::vector<std::string> SessionHost::search_path() const {
  return state_.search_path();
}

SqlStatus SessionHost::CheckSettingIsRead(std::string_view name) const {
  if (IsSettingRead(name, state_.services().cluster_settings)) return {};
  return ClusterSettingsUnread();
}

SqlStatus SessionHost::ResetSetting(std::string_view name, bool local) {
  if (const SettingDefinition* const setting = FindSettingDefinition(name)) {
    RETURN_IF_ERROR(CheckModeChangeInQuery(name, setting->default_value, state_));
  }
  return state_.ResetSetting(name, local);
}

std::vector<FunctionHost::Setting> SessionHost::AllSettings() const {
  // Asked before the values are taken, as the node may read them meanwhile.
  const kv::ClusterSettings* const cluster = state_.services().cluster_settings;
  const bool are_read = cluster == nullptr || cluster->known();
  std::vector<Setting> all = state_.settings().All();
  for (Setting& one : all) {
    one.is_read = are_read || !IsDecidedByCluster(one.name);
    if (one.name == "search_path") one.value = state_.ShowSetting(one.name).value_or("");
  }
  return all;
}

void SessionHost::ResetStatements(uint32_t user, uint32_t database, int64_t query) {
  const SessionServices& services = state_.services();
  services.scope->Spawn(services.executor,
                        services.cluster_view->ResetStatements(user, database, query));
}

FunctionHost::Client SessionHost::client() const {
  BackendInfo info = state_.activity().Describe();
  return {std::move(info.client_address), info.client_port, std::move(info.query),
          state_.options().server_address, state_.options().system_user};
}

}  // namespace steno::sql
