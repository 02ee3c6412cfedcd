// ALTER DATABASE and ALTER ROLE .. SET and RESET: what sessions begin with.
#include "sql/catalog/initial_settings.h"
#include "sql/session/session_impl.h"
#include "sql/settings/ignored_settings.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Whom = InitialSettings::Whom;

SqlResult<DescriptorId> FindNamed(const Roles& roles, const std::string& name,
                                  const Settings& settings) {
  if (name == "current_user" || name == "current_role") return settings.user().id;
  if (name == "session_user") return settings.session_user().id;
  if (const RoleDescriptor* const role = roles.Find(std::string_view(name))) return role->id;
  return errors::Make("42704", "role \"" + name + "\" does not exist");
}

SqlStatus CheckMayAlter(const Whom& whom, const ast::AlterSettingStatement& alter,
                        const Roles& roles, DescriptorId user) {
  if (roles.IsSuperuser(user)) return {};
  if (whom.role != 0) {
    if (roles.IsSuperuser(whom.role)) {
      return errors::InsufficientPrivilege("must be superuser to alter superusers");
    }
    const RoleDescriptor* const own = roles.Find(user);
    if (whom.role == user || (own != nullptr && own->creates_roles)) return {};
    return errors::InsufficientPrivilege("permission denied");
  }
  if (whom.database == 0) {
    return errors::InsufficientPrivilege("must be superuser to alter settings globally");
  }
  if (roles.OwnsPlace(user, whom.database)) return {};
  return errors::InsufficientPrivilege("must be owner of database " + alter.database);
}

}  // namespace

SqlStatus SessionImpl::ChangeInitial(const ast::Statement& change,
                                     std::map<std::string, std::string>* values) {
  if (change.kind == ast::StatementKind::kReset) {
    const std::string& name = ast::As<ast::ResetStatement>(change).name;
    if (name.empty()) {
      values->clear();
    } else {
      values->erase(CanonicalName(name));
    }
    return {};
  }
  const auto& set = ast::As<ast::SetStatement>(change);
  const std::string name = CanonicalName(set.name);
  if (name == "role" || name == "session_authorization" || name.starts_with("transaction_")) {
    return errors::FeatureNotSupported("sessions cannot begin with a value of parameter \"" + name +
                                       "\"");
  }
  if (set.to_default) {
    values->erase(name);
    return {};
  }
  ASSIGN_OR_RETURN(const std::string text, TextOfSetting(set));
  RETURN_IF_ERROR(settings_.Check(name, text));
  if (std::optional<SqlError> warning = WarningIfIgnored(name, text)) {
    Notice(notices_, "WARNING", *warning);
  }
  (*values)[name] = text;
  return {};
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunAlterSetting(const StatementCall* run) {
  const auto& alter = ast::As<ast::AlterSettingStatement>(*run->statement->statement());
  if (txn_.read_only()) co_return errors::ReadOnlyTransaction("ALTER ROLE");
  kv::Txn* const txn = txn_.BeginKvIfNeeded();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await services_->catalog->LoadRoles(txn));
  Whom whom;
  if (!alter.role.empty()) {
    CO_ASSIGN_OR_RETURN(whom.role, FindNamed(*roles, alter.role, settings_));
  }
  if (!alter.database.empty()) {
    std::string name = alter.database;
    CO_ASSIGN_OR_RETURN(const auto database, co_await Catalog::FindDatabase(txn, std::move(name)));
    if (!database.has_value()) co_return errors::UndefinedDatabase(alter.database);
    whom.database = database->id;
  }
  CO_RETURN_IF_ERROR(CheckMayAlter(whom, alter, *roles, settings_.user().id));
  CO_ASSIGN_OR_RETURN(InitialSettings settings,
                      co_await LoadInitialSettings(txn, /*to_change=*/true));
  std::map<std::string, std::string>& values = settings.all[whom];
  CO_RETURN_IF_ERROR(ChangeInitial(*alter.change, &values));
  if (values.empty()) settings.all.erase(whom);
  PutInitialSettings(txn, settings);
  const bool of_database = alter.role.empty() && !alter.database.empty();
  run->out->OnComplete(of_database ? "ALTER DATABASE" : "ALTER ROLE");
  co_return ExecuteOutcome::kComplete;
}

}  // namespace steno::sql
