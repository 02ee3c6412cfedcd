// SET, RESET, SHOW and DISCARD.
#include <fmt/format.h>

#include "absl/strings/ascii.h"
#include "sql/session/routine_runner.h"
#include "sql/session/session_impl.h"
#include "sql/session/system_time.h"
#include "sql/settings/ignored_settings.h"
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
  return false;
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

SqlError IsolationIsDecided() {
  return errors::Make(sqlstate::kActiveSqlTransaction,
                      "SET TRANSACTION ISOLATION LEVEL must be called before any query");
}

}  // namespace

std::string SessionImpl::CanonicalName(const std::string& name) {
  const SettingDefinition* setting = FindSettingDefinition(name);
  return setting == nullptr ? name : setting->name;
}

SqlStatus SessionImpl::SetSetting(std::string_view name, std::string_view value, bool local) {
  RETURN_IF_ERROR(CheckTransactionSetting(name, value));
  const SettingDefinition* const setting = FindSettingDefinition(name);
  const bool privileged =
      setting != nullptr && setting->context == SettingDefinition::Context::kSuperuser;
  is_proven_ = is_proven_ && (!privileged || settings_.user().id == kRootRoleId);
  RETURN_IF_ERROR(settings_.Set(name, value, local));
  if (std::optional<SqlError> warning = WarningIfIgnored(name, value)) Warn(*std::move(warning));
  return {};
}

SqlStatus SessionImpl::CheckTransactionSetting(std::string_view name,
                                               std::string_view value) const {
  const SettingDefinition* setting = FindSettingDefinition(name);
  if (setting == nullptr) return {};
  // The statement that has called a routine is not counted before it ends.
  const bool queried = txn_.data_statements() > 0 || (routines_->is_running() && txn_.has_kv());
  if (setting->name == "transaction_isolation") {
    ASSIGN_OR_RETURN(const std::string wanted, CanonicalSetting(*setting, value));
    if (wanted == settings_.Show(setting->name)) return {};
    if (txn_.savepoints() > 0) {
      return errors::Make(sqlstate::kActiveSqlTransaction,
                          "SET TRANSACTION ISOLATION LEVEL must not be called in a subtransaction");
    }
    if (queried) return IsolationIsDecided();
  } else if (setting->name == "transaction_read_only" && txn_.read_only()) {
    ASSIGN_OR_RETURN(const std::string wanted, CanonicalSetting(*setting, value));
    if (wanted == "on") return {};
    if (txn_.savepoints() > 0) {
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

SqlResult<std::string> SessionImpl::TextOfSetting(const ast::SetStatement& set) const {
  if (set.from_current) return settings_.Show(set.name).value_or("");
  const std::string lower = absl::AsciiStrToLower(set.name);
  if (set.values.size() > 1 && !TakesList(lower)) {
    return errors::InvalidParameterValue("SET " + set.name + " takes only one argument");
  }
  if (!TakesList(lower)) return TextOf(set.values[0]);
  std::vector<std::string> names;
  for (const Value& value : set.values) names.push_back(value.text);
  // A list in one string is the list: SET search_path = 'a, b' is one name in PostgreSQL, though.
  if (lower == "datestyle" && names.size() == 1) return names[0];
  return JoinNames(names);
}

SqlStatus SessionImpl::SetVariable(const ast::SetStatement& set) {
  const bool local = set.scope == ast::SetStatement::Scope::kLocal;
  if (set.to_default) return settings_.Reset(set.name, local);
  ASSIGN_OR_RETURN(const std::string text, TextOfSetting(set));
  return SetSetting(set.name, text, local);
}

Task<SqlStatus> SessionImpl::SetModes(const ast::SetStatement& set, const StatementCall* run) {
  if (set.snapshot.has_value()) {
    if (settings_.isolation() == kv::Isolation::kReadCommitted) {
      co_return errors::FeatureNotSupported(
          "a snapshot-importing transaction must have isolation level SERIALIZABLE or REPEATABLE "
          "READ");
    }
    CO_ASSIGN_OR_RETURN(const kv::Timestamp at,
                        ResolveSnapshot(*set.snapshot, services_->db->Now()));
    co_return co_await txn_.ReadAsOf(at);
  }
  if (set.target == ast::SetStatement::Target::kTransaction) {
    if (!txn_.is_explicit() && run->alone) {
      Notice(run->out, "WARNING",
             errors::Make(sqlstate::kNoActiveSqlTransaction,
                          "SET TRANSACTION can only be used in transaction blocks"));
      // In the extended protocol, more statements may follow before the Sync.
      if (run->simple || run->out->IsBeforeSync()) co_return SqlStatus();
    }
    co_return co_await ApplyModes(set.modes);
  }
  if (set.modes.as_of != nullptr) {
    co_return errors::FeatureNotSupported("AS OF SYSTEM TIME cannot be a session default")
        .WithHint("Use steno.max_staleness.");
  }
  using Isolation = ast::TransactionModes::Isolation;
  if (set.modes.isolation.has_value()) {
    static constexpr std::pair<Isolation, std::string_view> kNames[] = {
        {Isolation::kSerializable, "serializable"},
        {Isolation::kRepeatableRead, "repeatable read"},
        {Isolation::kReadCommitted, "read committed"},
        {Isolation::kReadUncommitted, "read uncommitted"}};
    for (const auto& [isolation, name] : kNames) {
      if (isolation != *set.modes.isolation) continue;
      CO_RETURN_IF_ERROR(settings_.Set("default_transaction_isolation", name, false));
    }
  }
  if (set.modes.read_only.has_value()) {
    CO_RETURN_IF_ERROR(
        settings_.Set("default_transaction_read_only", *set.modes.read_only ? "on" : "off", false));
  }
  co_return SqlStatus();
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunSet(const StatementCall* run) {
  const ast::Statement& statement = *run->statement->statement();
  // Rows that wait in the buffer print with the settings of before.
  co_await run->out->PassThrough();
  if (statement.kind == ast::StatementKind::kReset) {
    const std::string& name = ast::As<ast::ResetStatement>(statement).name;
    if (name.empty()) {
      settings_.ResetAll();
    } else {
      CO_RETURN_IF_ERROR(settings_.Reset(name));
    }
    run->out->OnComplete("RESET");
    co_return ExecuteOutcome::kComplete;
  }
  if (statement.kind == ast::StatementKind::kSetConstraints)
    co_return co_await RunSetConstraints(run);
  const auto& set = ast::As<ast::SetStatement>(statement);
  if (set.target != ast::SetStatement::Target::kVariable) {
    CO_RETURN_IF_ERROR(co_await SetModes(set, run));
  } else {
    if (set.scope == ast::SetStatement::Scope::kLocal && !txn_.is_explicit() && run->alone) {
      Notice(run->out, "WARNING",
             errors::Make(sqlstate::kNoActiveSqlTransaction,
                          "SET LOCAL can only be used in transaction blocks"));
    }
    const std::string name = CanonicalName(set.name);
    if (name == "role" || name == "session_authorization") {
      SqlStatus loaded = co_await LoadRoles();
      CO_RETURN_IF_ERROR(loaded);
    }
    const SqlStatus changed = SetVariable(set);
    roles_ = nullptr;
    CO_RETURN_IF_ERROR(changed);
  }
  format_ = settings_.format();
  GiveWarnings(run->out);
  run->out->OnComplete("SET");
  co_return ExecuteOutcome::kComplete;
}

Task<SqlStatus> SessionImpl::GiveTexts(const StatementCall* run,
                                       std::vector<std::vector<std::string>> rows) {
  if (!run->statement->described) CO_RETURN_IF_ERROR(Describe(run->statement.get()));
  run->out->OnColumns(run->statement->columns);
  std::vector<Type> types(run->statement->columns.size(), Type{TypeId::kText});
  Batch batch(types);
  for (std::vector<std::string>& texts : rows) {
    Row row;
    for (const std::string& text : texts) row.push_back(Datum::String(text));
    batch.AppendRow(std::move(row));
    if (!batch.full()) continue;
    if (!co_await run->out->OnRows(batch)) break;
    batch.Clear();
  }
  if (!batch.empty()) co_await run->out->OnRows(batch);
  co_return SqlStatus();
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunShow(const StatementCall* run) {
  const auto& show = ast::As<ast::ShowStatement>(*run->statement->statement());
  std::vector<std::vector<std::string>> rows;
  if (show.name.empty()) {
    for (const SettingDefinition& setting : AllSettingDefinitions()) {
      rows.push_back({setting.name, *settings_.Show(setting.name), ""});
    }
  } else {
    const std::optional<std::string> value = settings_.Show(show.name);
    if (!value.has_value()) co_return errors::UndefinedSetting(show.name);
    rows.push_back({*value});
  }
  SqlStatus given = co_await GiveTexts(run, std::move(rows));
  CO_RETURN_IF_ERROR(given);
  run->out->OnComplete("SHOW");
  co_return ExecuteOutcome::kComplete;
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunDiscard(const StatementCall* run) {
  const auto& discard = ast::As<ast::DiscardStatement>(*run->statement->statement());
  using Target = ast::DiscardStatement::Target;
  co_await run->out->PassThrough();
  if (discard.target == Target::kAll) {
    if (txn_.is_explicit() || !run->alone) co_return errors::ActiveTransaction("DISCARD ALL");
    statements_.clear();
    portals_.clear();
    CO_RETURN_IF_ERROR(settings_.Reset("session_authorization"));
    settings_.ResetAll();
    format_ = settings_.format();
    co_await locks_.UnlockAll();
    co_await coordination_.ReleaseAll();
  }
  if (discard.target == Target::kPlans) {
    for (auto& [name, statement] : statements_) statement->plan = nullptr;
  }
  if (discard.target == Target::kAll || discard.target == Target::kSequences) sequences_.Forget();
  if (discard.target == Target::kAll || discard.target == Target::kTemporary) {
    txn_.BeginKvIfNeeded();
    temporary_.DropAll();
  }
  const std::string_view tag = discard.target == Target::kAll         ? "DISCARD ALL"
                               : discard.target == Target::kPlans     ? "DISCARD PLANS"
                               : discard.target == Target::kSequences ? "DISCARD SEQUENCES"
                                                                      : "DISCARD TEMP";
  run->out->OnComplete(tag);
  co_return ExecuteOutcome::kComplete;
}

}  // namespace steno::sql
