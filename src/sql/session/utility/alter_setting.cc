// ALTER DATABASE and ALTER ROLE .. SET and RESET: what sessions begin with.
#include "absl/strings/match.h"
#include "kv/api/defaults.h"
#include "sql/catalog/access/initial_settings.h"
#include "sql/catalog/access/role_rules.h"
#include "sql/parser/role_keywords.h"
#include "sql/session/utility/ddl.h"
#include "sql/session/utility/handlers.h"
#include "sql/settings/ignored_settings.h"
#include "sql/settings/priority.h"
#include "sql/settings/settings_table.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Whom = InitialSettings::Whom;

SqlResult<DescriptorId> FindNamed(const Roles& roles, const std::string& name,
                                  const Settings& settings) {
  if (name == ast::kCurrentUserKeyword) return settings.user().id;
  if (name == ast::kSessionUserKeyword) return settings.session_user().id;
  if (const RoleDescriptor* const role = roles.Find(std::string_view(name))) return role->id;
  return errors::Make("42704", "role \"" + name + "\" does not exist");
}

SqlStatus CheckMayAlter(const Whom& whom, const ast::AlterSettingStatement& alter,
                        const Roles& roles, const RoleRules& rules) {
  const DescriptorId user = rules.user();
  if (roles.IsSuperuser(user)) return {};
  if (whom.role != 0) {
    if (roles.IsSuperuser(whom.role)) {
      return errors::InsufficientPrivilege("must be superuser to alter superusers");
    }
    if (whom.role == user || rules.MayManage(roles, whom.role)) return {};
    return errors::InsufficientPrivilege(rules.limited() ? "permission denied to alter role"
                                                         : "permission denied");
  }
  if (whom.database == 0) {
    return errors::InsufficientPrivilege("must be superuser to alter settings globally");
  }
  if (roles.OwnsPlace(user, whom.database)) return {};
  return errors::InsufficientPrivilege("must be owner of database " + alter.database);
}

void EraseSpellings(const std::string& name, std::map<std::string, std::string>* values) {
  std::erase_if(*values, [&](const auto& one) { return absl::EqualsIgnoreCase(one.first, name); });
}

// Whether `name` is the priority, and the user may only lower it.
bool MayOnlyLower(const std::string& name, const Settings& settings) {
  return absl::EqualsIgnoreCase(name, std::string(kPrioritySetting)) && !settings.user().superuser;
}

SqlStatus RemoveInitial(const std::string& name, std::map<std::string, std::string>* values,
                        const Settings& settings) {
  RETURN_IF_ERROR(settings.CheckMayReset(name, values->contains(name)));
  const auto is_kept = [&](const auto& one) { return MayOnlyLower(one.first, settings); };
  if (name == kPrioritySetting && std::ranges::any_of(*values, is_kept)) {
    return MayNotRaisePriority();
  }
  EraseSpellings(name, values);
  if (name != kv::kDefaultsName) return {};
  for (const kv::NamedDefault& one : kv::kNamedDefaults) {
    values->erase(std::string(one.setting->name));
  }
  return {};
}

// `change` is a SET or RESET.
SqlStatus ChangeInitial(const ast::Statement& change, std::map<std::string, std::string>* values,
                        SessionState* state) {
  if (change.kind == ast::StatementKind::kReset) {
    const std::string& name = ast::As<ast::ResetStatement>(change).name;
    if (!name.empty()) return RemoveInitial(CanonicalSettingName(name), values, state->settings());
    std::erase_if(*values, [&](const auto& one) {
      return !MayOnlyLower(one.first, state->settings()) &&
             state->settings().CheckMayReset(one.first, /*has_value=*/true).has_value();
    });
    return {};
  }
  const auto& set = ast::As<ast::SetStatement>(change);
  const std::string name = CanonicalSettingName(set.name);
  if (name == "role" || name == "session_authorization" || IsOfTransaction(name)) {
    return errors::FeatureNotSupported("sessions cannot begin with a value of parameter \"" + name +
                                       "\"");
  }
  if (set.to_default) return RemoveInitial(name, values, state->settings());
  ASSIGN_OR_RETURN(const std::string text, TextOfSetting(set, state->settings()));
  if (name == kv::kDefaultsName) {
    ASSIGN_OR_RETURN(const std::string word, CanonicalSetting(*FindSettingDefinition(name), text));
    for (const kv::NamedDefault& one : kv::kNamedDefaults) {
      (*values)[std::string(one.setting->name)] =
          kv::SettingText(*one.setting, one.Value(word == "postgres"));
    }
    return {};
  }
  ASSIGN_OR_RETURN(const std::string kept, state->settings().Check(name, text));
  RETURN_IF_ERROR(CheckIgnorable(name, text));
  // A value for one database would override the role's own.
  if (MayOnlyLower(name, state->settings()) && kept != kLowPriority) {
    return MayNotRaisePriority();
  }
  if (std::optional<SqlError> warning = WarningIfIgnored(name, text)) {
    state->notices().Send(state->notices().client(), "WARNING", *warning);
  }
  EraseSpellings(name, values);
  (*values)[name] = text;
  return {};
}

}  // namespace

Task<SqlStatus> RunAlterSetting(const ast::AlterSettingStatement* alter, const StatementCall* call,
                                SessionState* state) {
  // The session may have yet to learn that another node has demoted its role.
  if (state->settings().user().id != kRootRoleId) {
    CO_RETURN_IF_ERROR(co_await state->identity().LoadRoles());
  }
  kv::Txn* const txn = state->txn().BeginKvIfNeeded();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await state->services().catalog->LoadRoles(txn));
  Whom whom;
  if (!alter->role.empty()) {
    CO_ASSIGN_OR_RETURN(whom.role, FindNamed(*roles, alter->role, state->settings()));
    std::set<DescriptorId> named = {whom.role};
    CO_RETURN_IF_ERROR(co_await DependOnRoles(txn, std::move(named)));
  }
  if (!alter->database.empty()) {
    std::string name = alter->database;
    CO_ASSIGN_OR_RETURN(const auto database, co_await Catalog::FindDatabase(txn, std::move(name)));
    if (!database.has_value()) co_return errors::UndefinedDatabase(alter->database);
    whom.database = database->id;
  }
  CO_ASSIGN_OR_RETURN(InitialSettings settings,
                      co_await LoadInitialSettings(txn, /*to_change=*/true));
  const DescriptorId user = state->settings().user().id;
  const RoleRules rules(*roles, settings,
                        {user, state->database().id, HighestReportedVersion(state)});
  CO_RETURN_IF_ERROR(CheckMayAlter(whom, *alter, *roles, rules));
  std::map<std::string, std::string>& values = settings.all[whom];
  const bool limits_roles = whom.role == 0 && ChoosesLimitedRoles(values);
  CO_RETURN_IF_ERROR(ChangeInitial(*alter->change, &values, state));
  if (limits_roles && !ChoosesLimitedRoles(values) && !roles->IsSuperuser(user) &&
      HasLimitsByDatabase(*roles)) {
    co_return errors::InsufficientPrivilege("must be superuser to lower the version of database " +
                                            alter->database)
        .WithDetail("Roles with CREATEROLE would gain power over other roles.");
  }
  if (values.empty()) settings.all.erase(whom);
  PutInitialSettings(txn, settings);
  co_return SqlStatus();
}

}  // namespace steno::sql
