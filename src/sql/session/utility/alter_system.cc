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
#include "sql/catalog/catalog.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/objects/name_formats.h"
#include "sql/catalog/sql_retries.h"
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

// A node of release 0.4 would not read the level, and its sessions would begin with another one.
Task<SqlStatus> CheckAllReadLevel(const std::vector<Change>* changes,
                                  const SessionServices* services) {
  const bool sets_level = std::ranges::any_of(*changes, [](const Change& change) {
    return change.setting == &kv::kDefaultIsolation && change.value.has_value();
  });
  if (!sets_level) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(
      const bool has_format,
      co_await ReadHasFormat(services->db, services->cluster_settings, kv::ClusterFormat::kEighth));
  if (has_format) co_return SqlStatus();
  co_return errors::Make("55000", "the cluster's isolation level needs a finalized upgrade")
      .WithHint("Run steno cluster finalize, or use ALTER DATABASE.");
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
  const std::string newest = std::to_string(kv::kFormat.highest);
  const std::string value = alter.values.size() == 1 ? alter.values[0].text : "";
  // Scripts written for releases 0.2 to 0.4 name their formats.
  const bool is_released = value == "5" || value == "6" || value == "7";
  if (definition->cluster == &kv::kFormat && value != newest && !is_released) {
    // What is written already cannot be taken back.
    return errors::InvalidParameterValue(definition->name + " can only be set to " + newest);
  }
  Change& change = changes.emplace_back(definition->cluster);
  ASSIGN_OR_RETURN(change.value, ValueToStore(*definition, alter));
  return changes;
}

// 55000 where a node may not read the newest format, which is about to be written.
SqlStatus CheckAllUpdated(const std::vector<Change>& changes, const SessionServices& services) {
  const bool raises = std::ranges::any_of(
      changes, [](const Change& change) { return change.setting == &kv::kFormat; });
  if (!raises || services.cluster_view == nullptr) return {};
  const std::vector<uint32_t> nodes = services.cluster_view->NotUpdated();
  if (nodes.empty()) return {};
  return errors::Make("55000", "node " + std::to_string(nodes[0]) +
                                   " is of an earlier release, or does not answer")
      .WithHint("Update it first, or take it out by steno node decommission.");
}

// Keeps the stored format if it is at least the one in `change`, and updates the change.
Task<kv::KvResult<bool>> RaiseFormat(kv::Txn* txn, Change* change) {
  const kv::Key key = kv::keys::Setting(kv::kFormat.name);
  CO_ASSIGN_OR_RETURN(const kv::GetResult stored, co_await txn->Get(key, {}));
  int64_t before = 0;
  int64_t after = 0;
  CHECK(absl::SimpleAtoi(change->value.value_or(""), &after));
  if (absl::SimpleAtoi(stored.value.value_or(""), &before) && after <= before) {
    // Before format 8, the version of the key tells which names are older than the format.
    change->value = stored.value;
    co_return false;
  }
  if (kv::HasFormat(after, ClusterFormat::kEighth)) {
    NameFormats names;
    const auto taken = co_await names.TakeAll(txn);
    if (!taken.has_value()) co_return taken.error();
    names.Record(ClusterFormat{after}, txn);
    const auto completed = co_await CompleteDependencies(txn);
    if (!completed.has_value()) co_return completed.error();
  }
  txn->Put(key, std::to_string(after));
  co_return true;
}

Task<kv::KvResult<bool>> WriteChanges(std::vector<Change>* changes, kv::Txn* txn) {
  for (Change& change : *changes) {
    kv::Key key = kv::keys::Setting(change.setting->name);
    if (change.setting == &kv::kFormat) {
      const auto raised = co_await RaiseFormat(txn, &change);
      if (!raised.has_value()) co_return raised.error();
    } else if (change.value.has_value()) {
      txn->Put(std::move(key), *change.value);
    } else {
      txn->Delete(std::move(key));
    }
  }
  co_return true;
}

Task<SqlStatus> CommitChanges(kv::Db* db, std::vector<Change>* changes,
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
  CO_ASSIGN_OR_RETURN(std::vector<Change> changes, ChangesOf(*alter));
  CO_RETURN_IF_ERROR(CheckAllUpdated(changes, *services));
  CO_RETURN_IF_ERROR(co_await CheckAllReadLevel(&changes, services));
  const std::optional<std::string> asked = changes[0].value;
  for (kv::TxnRetries retries;;) {
    SqlStatus written = co_await CommitChanges(services->db, &changes, coordination);
    if (written.has_value()) break;
    if (!co_await retries.After(RetryKindOf(written.error()))) co_return written;
  }
  if (changes[0].value != asked) {
    notices->Send(
        call->out, "NOTICE",
        errors::Make("00000", "the cluster already has format " + changes[0].value.value_or("")));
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
