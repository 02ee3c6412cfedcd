// SET, RESET, SHOW and DISCARD.
#include <fmt/format.h>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "sql/session/plans/system_time.h"
#include "sql/session/state/transaction_modes.h"
#include "sql/session/state/unread_settings.h"
#include "sql/session/utility/handlers.h"
#include "sql/settings/restricted_kinds.h"
#include "sql/settings/settings_table.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

using Value = ast::SetStatement::Value;

bool TakesList(std::string_view name) {
  for (std::string_view list :
       {"search_path", "datestyle", "temp_tablespaces", "session_preload_libraries",
        "local_preload_libraries", "debug_io_direct", "unix_socket_directories"}) {
    if (name == list) return true;
  }
  return name == kRestrictedKindsSetting;
}

// SET TIME ZONE INTERVAL '-05:30' HOUR TO MINUTE, as the number of hours that the setting takes.
SqlResult<std::string> HoursOf(const Value& value) {
  int32_t fields = kIntervalFullRange;
  if (!value.interval_fields.empty()) {
    const std::string named = absl::AsciiStrToLower(value.interval_fields);
    if (named != "hour" && named != "hour to minute") {
      return errors::SyntaxError("time zone interval must be HOUR or HOUR TO MINUTE", 0);
    }
    fields = kIntervalHour | (named == "hour" ? 0 : kIntervalMinute);
  }
  const int32_t typmod = IntervalTypmod(fields, kIntervalFullPrecision);
  ASSIGN_OR_RETURN(const Interval offset, ParseInterval(value.text, typmod));
  if (offset.months != 0 || offset.days != 0) {
    return errors::InvalidParameterValue(
               "invalid value for parameter \"TimeZone\": \"INTERVAL '" +
               *TextOut(Type{TypeId::kInterval}, Datum::FromInterval(offset)) + "'\"")
        .WithDetail(std::string("Cannot specify ") + (offset.months != 0 ? "months" : "days") +
                    " in time zone interval.");
  }
  return fmt::format("{}", static_cast<double>(offset.micros) / kMicrosPerHour);
}

SqlResult<std::string> TextOf(const Value& value) {
  if (value.type == Value::Type::kInterval) return HoursOf(value);
  return value.text;
}

SqlStatus SetVariable(const ast::SetStatement& set, SessionState* state) {
  const bool local = set.scope == ast::SetStatement::Scope::kLocal;
  if (set.to_default) return state->ResetSetting(set.name, local);
  ASSIGN_OR_RETURN(const std::string text, TextOfSetting(set, state->settings()));
  return state->SetSetting(set.name, text, local);
}

Task<SqlStatus> SetModes(const ast::SetStatement* set, const StatementCall* call,
                         SessionState* state) {
  if (set->snapshot.has_value()) {
    if (state->settings().isolation() == kv::Isolation::kReadCommitted) {
      co_return errors::FeatureNotSupported(
          "a snapshot-importing transaction must have isolation level SERIALIZABLE or REPEATABLE "
          "READ");
    }
    CO_ASSIGN_OR_RETURN(const kv::Timestamp at,
                        ResolveSnapshot(*set->snapshot, state->services().db->Now()));
    co_return co_await SetTransactionTime(at, state);
  }
  if (set->target == ast::SetStatement::Target::kTransaction) {
    // In the extended protocol, more statements may follow before the Sync.
    if (WarnOutsideBlock("SET TRANSACTION", *call, state) && call->is_last_message())
      co_return SqlStatus();
    co_return co_await ApplyModes(&set->modes, state);
  }
  if (set->modes.as_of != nullptr) {
    co_return errors::FeatureNotSupported("AS OF SYSTEM TIME cannot be a session default")
        .WithHint("Use steno.max_staleness.");
  }
  using Isolation = ast::TransactionModes::Isolation;
  if (set->modes.isolation.has_value()) {
    static constexpr std::pair<Isolation, std::string_view> kNames[] = {
        {Isolation::kSerializable, "serializable"},
        {Isolation::kRepeatableRead, "repeatable read"},
        {Isolation::kReadCommitted, "read committed"},
        {Isolation::kReadUncommitted, "read uncommitted"}};
    for (const auto& [isolation, name] : kNames) {
      if (isolation != *set->modes.isolation) continue;
      CO_RETURN_IF_ERROR(state->settings().Set("default_transaction_isolation", name, false));
    }
  }
  if (set->modes.read_only.has_value()) {
    CO_RETURN_IF_ERROR(state->settings().Set("default_transaction_read_only",
                                             *set->modes.read_only ? "on" : "off", false));
  }
  co_return SqlStatus();
}

Task<SqlStatus> AwaitClusterSetting(const SettingDefinition* setting, SessionState* state) {
  const kv::ClusterSettings* const cluster = state->services().cluster_settings;
  for (int64_t waited = 0; !IsSettingRead(setting->name, cluster);
       waited += kClusterSettingsPollNs) {
    if (waited >= kClusterSettingsWaitNs) co_return ClusterSettingsUnread();
    CO_RETURN_IF_ERROR(co_await state->Pause(kClusterSettingsPollNs / 1000));
  }
  co_return SqlStatus();
}

}  // namespace

SqlResult<std::string> TextOfSetting(const ast::SetStatement& set, const Settings& settings) {
  if (set.from_current) return settings.Show(set.name).value_or("");
  const std::string lower = absl::AsciiStrToLower(set.name);
  if (set.values.size() > 1 && !TakesList(lower)) {
    return errors::InvalidParameterValue("SET " + set.name + " takes only one argument");
  }
  if (!TakesList(lower)) return TextOf(set.values[0]);
  std::vector<std::string> names;
  names.reserve(set.values.size());
  for (const Value& value : set.values) names.push_back(value.text);
  // A list in one string is the list: SET search_path = 'a, b' is one name in PostgreSQL, though.
  if (lower == "datestyle" && names.size() == 1) return names[0];
  if (lower == kRestrictedKindsSetting) return absl::StrJoin(names, ", ");
  return JoinNames(names);
}

Task<SqlStatus> RunSet(const ast::SetStatement* set, const StatementCall* call,
                       SessionState* state) {
  if (set->target != ast::SetStatement::Target::kVariable) {
    CO_RETURN_IF_ERROR(co_await SetModes(set, call, state));
  } else {
    if (set->scope == ast::SetStatement::Scope::kLocal) WarnOutsideBlock("SET LOCAL", *call, state);
    const std::string name = CanonicalSettingName(set->name);
    Identity& identity = state->identity();
    if (name == "role" || name == "session_authorization") {
      CO_ASSIGN_OR_RETURN(RolesPtr roles, co_await identity.LoadRoles());
      identity.set_current_roles(std::move(roles));
    }
    const SqlStatus changed = SetVariable(*set, state);
    identity.set_current_roles(nullptr);
    CO_RETURN_IF_ERROR(changed);
  }
  state->notices().SendWarnings(call->out);
  co_return SqlStatus();
}

SqlStatus RunReset(const ast::ResetStatement* reset, const StatementCall* call,
                   SessionState* state) {
  if (!reset->name.empty()) return state->ResetSetting(reset->name, /*local=*/false);
  state->ResetAllSettings();
  return {};
}

Task<SqlStatus> RunShow(const ast::ShowStatement* show, const StatementCall* call,
                        SessionState* state) {
  std::vector<std::vector<std::string>> rows;
  if (show->name.empty()) {
    for (const SettingDefinition& setting : AllSettingDefinitions()) {
      CO_RETURN_IF_ERROR(co_await AwaitClusterSetting(&setting, state));
      rows.push_back({setting.name, *state->ShowSetting(setting.name), ""});
    }
  } else {
    if (const SettingDefinition* const setting = FindSettingDefinition(show->name)) {
      CO_RETURN_IF_ERROR(co_await AwaitClusterSetting(setting, state));
    }
    const std::optional<std::string> value = state->ShowSetting(show->name);
    if (!value.has_value()) co_return errors::UndefinedSetting(show->name);
    rows.push_back({*value});
  }
  co_return co_await SendTexts(call, std::move(rows));
}

Task<SqlStatus> RunDiscard(const ast::DiscardStatement* discard, const StatementCall* call,
                           SessionState* state, PreparedStatements* statements, Portals* portals) {
  using Target = ast::DiscardStatement::Target;
  const bool all = discard->target == Target::kAll;
  if (all) {
    statements->Clear();
    portals->Clear();
    CO_RETURN_IF_ERROR(state->settings().Reset("session_authorization"));
    state->ResetAllSettings();
    co_await state->locks().UnlockAll();
    co_await state->coordination().ReleaseAll();
  }
  if (discard->target == Target::kPlans) statements->InvalidatePlans();
  if (all || discard->target == Target::kSequences) state->sequences().Forget();
  if (all || discard->target == Target::kTemporary) {
    state->txn().BeginKvIfNeeded();
    state->temporary().DropAll();
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
