// ALTER SYSTEM: writes the settings of the cluster (kv/api/cluster_settings.h).
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "base/check.h"
#include "kv/api/cluster_formats.h"
#include "kv/api/defaults.h"
#include "kv/api/keys.h"
#include "kv/api/txn_retries.h"
#include "sql/activity/cluster_view.h"
#include "sql/binder/upgrade/upgrade_definition.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/sql_retries.h"
#include "sql/catalog/upgrade/steps.h"
#include "sql/services/cluster_format.h"
#include "sql/session/utility/handlers.h"
#include "sql/settings/settings_table.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

struct Change {
  const kv::ClusterSetting* setting;
  std::optional<std::string> value;  // none: back to the default
};

SqlError NotOfTheCluster(const std::string& name) {
  std::string names;
  for (const kv::ClusterSetting* setting : kv::kClusterSettings) {
    names += (names.empty() ? "" : ", ") + std::string(setting->name);
  }
  return errors::FeatureNotSupported("ALTER SYSTEM does not change parameter \"" + name + "\"")
      .WithHint("It changes what holds for the whole cluster: " + names +
                ". For other parameters use ALTER ROLE ALL SET, SET, or the connection's options.");
}

// Returns the value to store, or nothing for RESET.
SqlResult<std::optional<std::string>> ValueToStore(const SettingDefinition& definition,
                                                   const ast::AlterSystemStatement& alter) {
  if (alter.values.empty()) return std::optional<std::string>();
  if (alter.values.size() > 1) {
    return errors::InvalidParameterValue("SET " + definition.name + " takes only one argument");
  }
  ASSIGN_OR_RETURN(std::string text, CanonicalSetting(definition, alter.values[0].text));
  if (definition.cluster == &kv::kCronDatabase &&
      (text.empty() || std::ssize(text) > kNameLengthMax)) {
    return errors::InvalidParameterValue(definition.name + " must be the name of a database");
  }
  if (definition.cluster != nullptr && !definition.cluster->words.empty()) {
    const auto words = definition.cluster->words;
    text = std::to_string(std::ranges::find(words, std::string_view(text)) - words.begin());
  }
  return std::optional(std::move(text));
}

SqlResult<std::vector<Change>> ChangesOf(const ast::AlterSystemStatement& alter) {
  std::vector<Change> changes;
  if (alter.name.empty()) {
    for (const kv::ClusterSetting* setting : kv::kClusterSettings) {
      if (setting != &kv::kFormat) changes.push_back({setting, std::nullopt});
    }
    return changes;
  }
  const SettingDefinition* definition = FindSettingDefinition(alter.name);
  if (definition == nullptr) return errors::UndefinedSetting(alter.name);
  if (definition->name == kv::kDefaultsName) {
    ASSIGN_OR_RETURN(const std::optional<std::string> word, ValueToStore(*definition, alter));
    for (const kv::NamedDefault& one : kv::kNamedDefaults) {
      Change& change = changes.emplace_back(one.setting);
      if (word.has_value()) change.value = std::to_string(one.Value(*word == "postgres"));
    }
    return changes;
  }
  if (definition->cluster == nullptr) return NotOfTheCluster(definition->name);
  Change& change = changes.emplace_back(definition->cluster);
  ASSIGN_OR_RETURN(change.value, ValueToStore(*definition, alter));
  return changes;
}

// Returns whether `alter`, which names steno.format, has to finalize the cluster.
Task<SqlResult<bool>> CheckFormatChange(const ast::AlterSystemStatement* alter,
                                        const SessionServices* services) {
  CO_ASSIGN_OR_RETURN(const ClusterFormat current,
                      co_await ReadFormat(services->db, services->cluster_settings));
  const std::string value = alter->values.size() == 1 ? alter->values[0].text : "";
  if (value == std::to_string(static_cast<int64_t>(current))) co_return false;
  if (const std::string newest = std::to_string(kv::kFormat.highest); value != newest) {
    // What is written already cannot be taken back.
    co_return errors::InvalidParameterValue("steno.format can only be set to " + newest);
  }
  if (services->cluster_view == nullptr) co_return true;
  const std::vector<uint32_t> nodes = services->cluster_view->NotUpdated();
  if (nodes.empty()) co_return true;
  co_return errors::Make(
      "55000", "node " + std::to_string(nodes[0]) + " is of an earlier release, or does not answer")
      .WithHint("Update it first, or take it out by steno node decommission.");
}

Task<kv::KvResult<bool>> WriteChanges(const std::vector<Change>* changes, kv::Txn* txn) {
  for (const Change& change : *changes) {
    kv::Key key = kv::keys::Setting(change.setting->name);
    if (change.setting == &kv::kFormat) {
      const auto raised = co_await RaiseFormatIfBelow(kNewestFormat, UpgradeDefinitions, txn);
      if (!raised.has_value()) co_return raised.error();
    } else if (change.value.has_value()) {
      txn->Put(std::move(key), *change.value);
    } else {
      txn->Delete(std::move(key));
    }
  }
  co_return true;
}

Task<SqlStatus> CommitChanges(kv::Db* db, const std::vector<Change>* changes,
                              SessionCoordination* coordination) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "ALTER SYSTEM"});
  const auto written = co_await WriteChanges(changes, txn.get());
  if (written.has_value()) co_return co_await coordination->CommitBeside(txn.get());
  co_await txn->Rollback();
  co_return FromKvError(written.error());
}

}  // namespace

Task<SqlStatus> RunAlterSystem(const ast::AlterSystemStatement* alter, const StatementCall* call,
                               const SessionServices* services, Identity* identity,
                               Notices* notices, SessionCoordination* coordination) {
  SqlStatus allowed =
      co_await identity->CheckSuperuser("must be superuser to execute ALTER SYSTEM command");
  CO_RETURN_IF_ERROR(allowed);
  if (const SettingDefinition* const definition = FindSettingDefinition(alter->name);
      definition != nullptr && definition->cluster == &kv::kFormat) {
    CO_ASSIGN_OR_RETURN(const bool finalizes, co_await CheckFormatChange(alter, services));
    if (!finalizes) co_return SqlStatus();
  }
  CO_ASSIGN_OR_RETURN(const std::vector<Change> changes, ChangesOf(*alter));
  for (kv::TxnRetries retries;;) {
    SqlStatus written = co_await CommitChanges(services->db, &changes, coordination);
    if (written.has_value()) break;
    if (!co_await retries.After(RetryKindOf(written.error()))) co_return written;
  }
  // The other nodes hear of it in a moment.
  for (const Change& change : changes) {
    if (services->cluster_settings == nullptr) break;
    if (change.setting->is_text()) {
      services->cluster_settings->SetText(
          *change.setting, change.value.value_or(std::string(change.setting->default_text)));
      continue;
    }
    int64_t value = change.setting->default_value;
    if (change.value.has_value()) CHECK(absl::SimpleAtoi(*change.value, &value));
    services->cluster_settings->Set(*change.setting, value);
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
