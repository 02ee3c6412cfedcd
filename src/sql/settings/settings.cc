#include "sql/settings/settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "kv/api/defaults.h"
#include "sql/catalog/name_list.h"
#include "sql/parser/parser.h"
#include "sql/settings/fences.h"
#include "sql/settings/ignored_settings.h"
#include "sql/settings/priority.h"
#include "sql/settings/restricted_kinds.h"
#include "sql/settings/setting_descriptions.h"
#include "sql/settings/settings_table.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/errors.h"
#include "sql/types/text/encoding.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

// A name in a user's schema is looked up when it is used.
bool MayNameSearchConfig(std::string_view name) {
  return SearchConfigOf(name).has_value() ||
         (name.find('.') != name.npos && !name.starts_with("pg_catalog."));
}

constexpr char kCannotChange[] = "55P02";
constexpr double kZoneHoursMax = 15.99;

constexpr std::string_view kReported[] = {"server_version",
                                          "server_encoding",
                                          "client_encoding",
                                          "application_name",
                                          "is_superuser",
                                          "session_authorization",
                                          "DateStyle",
                                          "IntervalStyle",
                                          "TimeZone",
                                          "integer_datetimes",
                                          "in_hot_standby",
                                          "default_transaction_read_only",
                                          "standard_conforming_strings"};

bool IsReported(std::string_view name) {
  return std::find(std::begin(kReported), std::end(kReported), name) != std::end(kReported);
}

SqlError Invalid(std::string_view name, std::string_view value) {
  return errors::InvalidParameterValue(
      fmt::format("invalid value for parameter \"{}\": \"{}\"", name, value));
}

SqlError NotForThisRole(const std::string& name) {
  return errors::InsufficientPrivilege("permission denied to set parameter \"" + name + "\"");
}

SqlResult<std::string> CheckEncoding(std::string_view value) {
  const TextEncoding* const encoding = FindEncoding(value);
  if (encoding == nullptr) return Invalid("client_encoding", value);
  RETURN_IF_ERROR(CheckConvertible(*encoding));
  return std::string(encoding->name);
}

// Null for UTF8, and for SQL_ASCII, whose clients must send UTF-8 all the same.
const TextEncoding* ConvertedEncoding(std::string_view name) {
  const TextEncoding* const encoding = FindEncoding(name);
  return encoding != nullptr && encoding->converts() ? encoding : nullptr;
}

constexpr std::pair<std::string_view, DateStyle> kDateStyles[] = {
    {"ISO", DateStyle::kIso},
    {"SQL", DateStyle::kSql},
    {"Postgres", DateStyle::kPostgres},
    {"German", DateStyle::kGerman}};

// What `value` does not name stays as in `before`.
SqlResult<std::string> CheckDateStyle(std::string_view value,
                                      std::string_view before = "ISO, MDY") {
  std::string_view style;
  std::string_view order;
  const auto words = SplitNames(value);
  if (!words.has_value()) return Invalid("DateStyle", value);
  for (const std::string& word : *words) {
    const std::string lower = absl::AsciiStrToLower(word);
    if (lower == "mdy" || lower == "us" || lower.starts_with("noneuro")) {
      order = "MDY";
    } else if (lower == "dmy" || lower.starts_with("euro")) {
      order = "DMY";
    } else if (lower == "ymd") {
      order = "YMD";
    } else if (lower == "default") {
      before = "ISO, MDY";
    } else {
      const auto named = std::ranges::find_if(kDateStyles, [&](const auto& known) {
        return absl::AsciiStrToLower(std::string(known.first)) == lower;
      });
      if (named == std::end(kDateStyles)) return Invalid("DateStyle", value);
      style = named->first;
    }
  }
  if (order.empty()) order = style == "German" ? "DMY" : before.substr(before.find(' ') + 1);
  return fmt::format("{}, {}", style.empty() ? before.substr(0, before.find(',')) : style, order);
}

// The zone of a number: here, and only here, hours east of Greenwich. In POSIX's form, which counts
// the other way round, it is what others read.
std::string ZoneOfHours(double hours) {
  const auto seconds = std::llround(std::abs(hours) * 3600);
  std::string text = fmt::format("{:02}", seconds / 3600);
  if (seconds % 3600 != 0) text += fmt::format(":{:02}", seconds / 60 % 60);
  if (seconds % 60 != 0) text += fmt::format(":{:02}", seconds % 60);
  return hours < 0 ? fmt::format("<-{0}>+{0}", text) : fmt::format("<+{0}>-{0}", text);
}

SqlStatus CheckSelfGrant(const std::string& value) {
  const auto is_option = [](const std::string& word) { return word == "set" || word == "inherit"; };
  const auto words = SplitNames(absl::AsciiStrToLower(value));
  if (words.has_value() && std::ranges::all_of(*words, is_option)) return {};
  return Invalid("createrole_self_grant", value).WithHint("List set, inherit, both or neither.");
}

// Values that more than their type decides.
SqlResult<std::string> CheckSpecial(const std::string& name, std::string value) {
  if (name == "client_encoding") return CheckEncoding(value);
  if (name == "DateStyle") return CheckDateStyle(value);
  if (name == "TimeZone" || name == "log_timezone") {
    double hours = 0;
    const bool number = absl::SimpleAtod(value, &hours) && std::abs(hours) <= kZoneHoursMax;
    std::string zone = number ? ZoneOfHours(hours) : value;
    if (!FindSessionTimeZone(zone).has_value()) return Invalid(name, value);
    return zone;
  }
  if (name == "default_text_search_config" && !MayNameSearchConfig(value)) {
    return Invalid(name, value).WithHint("Write a user-defined configuration with its schema.");
  }
  if (name == "pgaudit.log" && !ParseAuditClasses(value).has_value()) {
    return Invalid(name, value)
        .WithHint("List classes out of read, write, function, role, ddl, misc, misc_set and all.");
  }
  if (name == "createrole_self_grant") RETURN_IF_ERROR(CheckSelfGrant(value));
  if (name == kRestrictedKindsSetting) RETURN_IF_ERROR(RestrictsViews(value));
  if (name == "steno.fence") RETURN_IF_ERROR(ParseFences(value));
  if (name == "steno.listen_from" && !value.empty()) {
    int64_t revision = 0;
    if (!absl::SimpleAtoi(value, &revision) || revision < 0) {
      return Invalid(name, value).WithHint("Give a revision, as steno.revision() tells it.");
    }
  }
  if (name == "search_path") {
    if (!SplitNames(value).has_value()) {
      return Invalid(name, value).WithDetail("List syntax is invalid.");
    }
    return value;
  }
  if (name == "default_with_oids" && value != "off") {
    return errors::FeatureNotSupported("tables declared WITH OIDS are not supported");
  }
  if (name == "standard_conforming_strings" && value != "on") {
    return errors::FeatureNotSupported("standard_conforming_strings = off is not supported");
  }
  return value;
}

// REQUIRES: it is one of the setting's values.
IntervalStyle IntervalStyleOf(std::string_view value) {
  if (value == "postgres_verbose") return IntervalStyle::kPostgresVerbose;
  if (value == "sql_standard") return IntervalStyle::kSqlStandard;
  return value == "iso_8601" ? IntervalStyle::kIso8601 : IntervalStyle::kPostgres;
}

std::string CustomName(std::string_view name) {
  return absl::AsciiStrToLower(std::string(name));
}

bool IsIdentity(std::string_view name) {
  return name == "role" || name == "session_authorization";
}

int64_t* TimeoutOf(std::string_view name, Timeouts* timeouts) {
  if (name == "statement_timeout") return &timeouts->statement_ms;
  if (name == "lock_timeout") return &timeouts->lock_ms;
  if (name == kv::kReservationTimeout.name) return &timeouts->reservation_ms;
  if (name == "transaction_timeout") return &timeouts->transaction_ms;
  if (name == "idle_session_timeout") return &timeouts->idle_session_ms;
  if (name == "idle_in_transaction_session_timeout") {
    return &timeouts->idle_in_transaction_session_ms;
  }
  return nullptr;
}

// The minor release that is reported for each major version from 15 on.
constexpr int kMinorVersions[] = {15, 11, 7, 1};
static_assert(std::ssize(kMinorVersions) ==
              kv::kPostgresVersion.highest - kv::kPostgresVersion.lowest + 1);

SqlStatus CheckChangeable(const SettingDefinition& setting) {
  using Context = SettingDefinition::Context;
  const std::string head = "parameter \"" + setting.name + "\" cannot be ";
  if (setting.name == kv::kDefaultsName) {
    return errors::Make(kCannotChange, head + "changed in a session")
        .WithHint("Use ALTER SYSTEM, ALTER DATABASE or ALTER ROLE.");
  }
  switch (setting.context) {
    case Context::kInternal:
      return errors::Make(kCannotChange, head + "changed");
    case Context::kPostmaster:
      return errors::Make(kCannotChange, head + "changed without restarting the server");
    case Context::kSighup:
      return errors::Make(kCannotChange, head + "changed now");
    case Context::kBackend:
      return errors::Make(kCannotChange, head + "set after connection start");
    case Context::kSuperuser:
    case Context::kUser:
      break;
  }
  return {};
}

// Returns the value of steno.defaults that describes the session.
std::string NameOfDefaults(const Settings& settings) {
  for (const bool postgres : {false, true}) {
    const auto holds = [&](const kv::NamedDefault& one) {
      return settings.Show(one.setting->name) == kv::SettingText(*one.setting, one.Value(postgres));
    };
    if (std::ranges::all_of(kv::kNamedDefaults, holds)) return postgres ? "postgres" : "steno";
  }
  return "custom";
}

}  // namespace

bool IsOfTransaction(std::string_view name) {
  return name == "transaction_isolation" || name == "transaction_read_only" ||
         name == "transaction_deferrable";
}

std::string JoinNames(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) {
    if (!text.empty()) text += ", ";
    text += name.empty() ? "\"\"" : QuoteIdentifier(name);
  }
  return text;
}

std::vector<std::string> PathForUser(std::vector<std::string> path, const std::string& user) {
  std::ranges::replace(path, std::string("$user"), user);
  return path;
}

Settings::Settings(std::string user, const kv::ClusterSettings* cluster) : cluster_(cluster) {
  startup_["session_authorization"] = RememberRole({}, std::move(user));
  for (const char* name : {"TimeZone", "role"}) Apply(name);
  if (cluster == nullptr) return;
  // Clients choose their queries by the version and the level once, so a session keeps these.
  for (const kv::ClusterSetting* setting :
       {&kv::kPostgresVersion, &kv::kDefaultIsolation, &kv::kReservationTimeout}) {
    SetInitial(std::string(setting->name), kv::SettingText(*setting, cluster->Get(*setting)));
  }
}

void Settings::SetLogin(Role login, FindRole find) {
  std::string& key = startup_["session_authorization"];
  std::string name = std::move(roles_.at(key).name);
  roles_.clear();
  key = RememberRole(login, std::move(name));
  login_id_ = login.id;
  find_role_ = std::move(find);
  TakeIdentity();
}

std::string Settings::RememberRole(Role role, std::string name) {
  std::string key = std::to_string(role.id);
  roles_[key] = {role, std::move(name)};
  return key;
}

void Settings::UpdateRoles(const std::function<Actor(DescriptorId)>& describe) {
  bool changed = false;
  for (auto& [key, known] : roles_) {
    Actor now = describe(known.role.id);
    changed = changed || now.name != known.name || now.role.superuser != known.role.superuser;
    known = std::move(now);
  }
  if (changed) TakeIdentity();
}

void Settings::TakeIdentity() {
  const Actor& session_user = roles_.at(*Find("session_authorization"));
  const std::string& role = *Find("role");
  const Actor& user = role == "none" ? session_user : roles_.at(role);
  session_user_ = session_user.role;
  user_ = user.role;
  user_name_ = user.name;
  startup_["is_superuser"] = user_.superuser ? "on" : "off";
  reported_changed_ = true;
  ++plan_epoch_;
  Apply("search_path");  // for "$user"
}

SqlStatus Settings::CheckPrivilege(const SettingDefinition& setting) const {
  if (setting.context != SettingDefinition::Context::kSuperuser || user().superuser) return {};
  return NotForThisRole(setting.name);
}

SqlStatus Settings::CheckMayChangeRole(const std::string& name) const {
  if (actor_ == nullptr || !IsIdentity(name)) return {};
  return errors::InsufficientPrivilege(fmt::format(
      "cannot set parameter \"{}\" within {}", name,
      actor_->restricted ? "security-restricted operation" : "security-definer function"));
}

const std::string* Settings::Find(const std::string& name) const {
  for (const Values* values : {&local_, &session_, &startup_}) {
    if (const auto it = values->find(name); it != values->end()) return &it->second;
  }
  const SettingDefinition* definition = FindSettingDefinition(name);
  return definition == nullptr ? nullptr : &definition->default_value;
}

std::string Settings::ValueOf(const SettingDefinition& setting) const {
  if (setting.name == kv::kDefaultsName) return NameOfDefaults(*this);
  if (setting.name == "steno.calling_role") return std::to_string(calling_role_);
  const bool is_own = local_.contains(setting.name) || session_.contains(setting.name) ||
                      startup_.contains(setting.name);
  if (setting.cluster != nullptr && cluster_ != nullptr && !is_own) {
    return kv::SettingText(*setting.cluster, *cluster_);
  }
  const std::string& value = *Find(setting.name);
  const auto role = IsIdentity(setting.name) ? roles_.find(value) : roles_.end();
  return role == roles_.end() ? value : role->second.name;
}

SqlResult<std::pair<std::string, std::string>> Settings::Canonical(std::string_view name,
                                                                   std::string_view value,
                                                                   bool startup) {
  const SettingDefinition* setting = FindSettingDefinition(name);
  if (setting == nullptr) {
    if (name.find('.') == std::string_view::npos) return errors::UndefinedSetting(name);
    return std::pair(CustomName(name), std::string(value));
  }
  if (!startup || setting->context == SettingDefinition::Context::kInternal ||
      setting->cluster != nullptr) {
    RETURN_IF_ERROR(CheckChangeable(*setting));
  }
  RETURN_IF_ERROR(CheckMayChangeRole(setting->name));
  RETURN_IF_ERROR(CheckPrivilege(*setting));
  ASSIGN_OR_RETURN(std::string kept, CanonicalSetting(*setting, value));
  if (setting->name == kPrioritySetting && !user().superuser) {
    const auto initial = startup_.find(setting->name);
    const bool began_low = initial != startup_.end() && initial->second == kLowPriority;
    if (began_low && kept != kLowPriority) return MayNotRaisePriority();
  }
  if (setting->name == "DateStyle") {
    ASSIGN_OR_RETURN(kept, CheckDateStyle(kept, Show("DateStyle").value_or("ISO, MDY")));
  }
  ASSIGN_OR_RETURN(kept, CheckSpecial(setting->name, std::move(kept)));
  const bool is_none = setting->name == "role" && kept == "none";
  if (IsIdentity(setting->name) && !is_none) {
    if (find_role_ == nullptr) {
      if (kept != user_name_) {
        return errors::InvalidParameterValue("role \"" + kept + "\" does not exist");
      }
      return std::pair(setting->name, std::to_string(login_id_));
    }
    ASSIGN_OR_RETURN(const Role role, find_role_(setting->name, kept));
    kept = RememberRole(role, std::move(kept));
  }
  return std::pair(setting->name, std::move(kept));
}

SqlStatus Settings::Set(std::string_view name, std::string_view value, bool local) {
  ASSIGN_OR_RETURN(auto kept, Canonical(name, value, /*startup=*/false));
  Store(kept.first, std::move(kept.second), local || IsOfTransaction(kept.first));
  return {};
}

void Settings::Store(const std::string& name, std::string value, bool local) {
  if (local && !in_transaction_) return;
  MakeKnown(name);
  if (!local) Put(true, name, std::nullopt);
  Put(local, name, std::move(value));
  if (name == "session_authorization") {
    // With another session user goes the role that the last one has taken on.
    if (!local) Put(true, "role", std::nullopt);
    Put(local, "role", "none");
  }
  Apply(name);
}

SqlResult<std::string> Settings::Check(std::string_view name, std::string_view value) {
  ASSIGN_OR_RETURN(auto kept, Canonical(name, value, /*startup=*/false));
  return IsIdentity(kept.first) ? std::string(value) : std::move(kept.second);
}

void Settings::SetInitial(const std::string& name, const std::string& value) {
  const SettingDefinition* const setting = FindSettingDefinition(name);
  if (setting == nullptr && name.find('.') == std::string::npos) return;  // of a newer node
  if (std::ranges::count(set_by_client_, name) > 0) return;
  SqlResult<std::string> kept = setting == nullptr ? value : CanonicalSetting(*setting, value);
  if (kept.has_value()) kept = CheckSpecial(name, *std::move(kept));
  if (kept.has_value()) startup_[name] = *std::move(kept);
  Apply(name);
}

SqlStatus Settings::SetStartup(std::string_view name, std::string_view value) {
  RETURN_IF_ERROR(CheckIgnorable(name, value));
  ASSIGN_OR_RETURN(auto kept, Canonical(name, value, /*startup=*/true));
  startup_[kept.first] = std::move(kept.second);
  set_by_client_.push_back(kept.first);
  Apply(kept.first);
  return {};
}

SqlStatus Settings::Reset(std::string_view name, bool local) {
  const SettingDefinition* setting = FindSettingDefinition(name);
  if (setting == nullptr) {
    if (name.find('.') == std::string_view::npos) return errors::UndefinedSetting(name);
    const std::string custom = CustomName(name);
    if (local) return Set(custom, startup_.contains(custom) ? startup_.at(custom) : "", true);
    MakeKnown(custom);
    Put(true, custom, std::nullopt);
    Put(false, custom, std::nullopt);
    return {};
  }
  RETURN_IF_ERROR(CheckChangeable(*setting));
  RETURN_IF_ERROR(CheckMayChangeRole(setting->name));
  const bool has_value = session_.contains(setting->name) || local_.contains(setting->name);
  RETURN_IF_ERROR(CheckMayReset(setting->name, has_value));
  if (local) {
    const auto startup = startup_.find(setting->name);
    const std::string& value = startup == startup_.end() ? setting->default_value : startup->second;
    if (!IsIdentity(setting->name)) return Set(name, value, true);
    Store(setting->name, value, /*local=*/true);
    return {};
  }
  Put(true, setting->name, std::nullopt);
  Put(false, setting->name, std::nullopt);
  if (setting->name == "session_authorization") RETURN_IF_ERROR(Reset("role"));
  Apply(setting->name);
  return {};
}

SqlStatus Settings::CheckMayReset(const std::string& name, bool has_value) const {
  const SettingDefinition* const setting = FindSettingDefinition(name);
  if (setting == nullptr || !(has_value || IsAuditSetting(name))) return {};
  return CheckPrivilege(*setting);
}

std::vector<std::string> Settings::ResetAll() {
  std::vector<std::string> privileged;
  std::vector<std::string> names;
  for (const auto& [name, value] : session_) names.push_back(name);
  for (const auto& [name, value] : local_) names.push_back(name);
  for (const std::string& name : names) {
    // DISCARD and RESET ALL leave the transaction's settings and the user's identity alone.
    if (IsOfTransaction(name) || IsIdentity(name)) continue;
    // As in PostgreSQL, any role can return to the values that the session began with.
    if (IsAuditSetting(name)) {
      if (!user().superuser) continue;
      privileged.push_back(name);
    }
    Put(true, name, std::nullopt);
    Put(false, name, std::nullopt);
    Apply(name);
  }
  return privileged;
}

// A setting that nobody has defined stays one once it is named: empty by default.
void Settings::MakeKnown(const std::string& name) {
  if (IsCustom(name) && session_.try_emplace(name).second) custom_names_.push_back(name);
}

bool Settings::IsCustom(const std::string& name) const {
  return FindSettingDefinition(name) == nullptr && !startup_.contains(name);
}

void Settings::Put(bool local, const std::string& name, std::optional<std::string> value) {
  Values& values = local ? local_ : session_;
  if (!local && !value.has_value() && IsCustom(name)) value.emplace();
  const auto it = values.find(name);
  std::optional<std::string> before;
  if (it != values.end()) before = it->second;
  if (before == value) return;
  if (in_transaction_) log_.push_back({local, name, std::move(before)});
  if (value.has_value()) {
    values[name] = *std::move(value);
  } else {
    values.erase(name);
  }
}

void Settings::BeginTransaction() {
  in_transaction_ = true;
  if (!default_isolation_.empty()) {
    Put(true, "transaction_isolation", default_isolation_);
    Apply("transaction_isolation");
  }
  if (!default_read_only_) return;
  Put(true, "transaction_read_only", "on");
  Apply("transaction_read_only");
}

bool Settings::HasChangedSince(size_t mark) const {
  std::set<std::pair<bool, std::string_view>> seen;
  for (size_t i = mark; i < log_.size(); ++i) {
    const Change& change = log_[i];
    if (!seen.emplace(change.local, change.name).second) continue;
    const Values& values = change.local ? local_ : session_;
    const auto now = values.find(change.name);
    if (now == values.end() ? change.before.has_value() : change.before != now->second) return true;
  }
  return false;
}

void Settings::RollbackTo(size_t mark) {
  while (log_.size() > mark) {
    const Change change = std::move(log_.back());
    log_.pop_back();
    Values& values = change.local ? local_ : session_;
    if (change.before.has_value()) {
      values[change.name] = *change.before;
    } else {
      values.erase(change.name);
    }
    Apply(change.name);
  }
}

void Settings::Commit() {
  in_transaction_ = false;
  log_.clear();
  const Values local = std::exchange(local_, {});
  for (const auto& [name, value] : local) Apply(name);
}

void Settings::Rollback() {
  RollbackTo(0);
  Commit();
}

static void SetDateStyle(const std::string& value, FormatSettings* format) {
  for (const auto& [word, style] : kDateStyles) {
    if (value.starts_with(word)) format->date_style = style;
  }
  format->date_order = value.ends_with("DMY")   ? DateOrder::kDayFirst
                       : value.ends_with("YMD") ? DateOrder::kYearFirst
                                                : DateOrder::kMonthFirst;
}

// Returns false if the setting is no part of the format.
static bool ApplyToFormat(const std::string& name, const std::string& value,
                          FormatSettings* format) {
  if (name == "TimeZone") {
    if (auto zone = FindSessionTimeZone(value)) format->time_zone = *zone;
  } else if (name == "extra_float_digits") {
    format->extra_float_digits = std::atoi(value.c_str());
  } else if (name == "bytea_output") {
    format->bytea_output = value == "escape" ? FormatSettings::ByteaOutput::kEscape
                                             : FormatSettings::ByteaOutput::kHex;
  } else if (name == "DateStyle") {
    SetDateStyle(value, format);
  } else if (name == "IntervalStyle") {
    format->interval_style = IntervalStyleOf(value);
  } else if (name == "client_encoding") {
    format->client_encoding = ConvertedEncoding(value);
  } else {
    return false;
  }
  return true;
}

void Settings::Apply(const std::string& name) {
  const std::string* value = Find(name);
  if (value == nullptr) return;
  reported_changed_ = reported_changed_ || IsReported(name);
  if (name == "search_path") {
    written_path_ = SplitNames(*value).value_or(std::vector<std::string>());
    search_path_ = PathForUser(written_path_, user_name());
    ++plan_epoch_;
  } else if (IsIdentity(name)) {
    TakeIdentity();
  } else if (name == "row_security") {
    planning_.row_security = *value == "on";
    ++plan_epoch_;
  } else if (name == kRestrictedKindsSetting) {
    const SqlResult<bool> restricts = RestrictsViews(*value);
    planning_.restricts_views = !restricts.has_value() || *restricts;
    ++plan_epoch_;
  } else if (ApplyToFormat(name, *value, &format_)) {
    ++plan_epoch_;
  } else if (int64_t* timeout = TimeoutOf(name, &timeouts_); timeout != nullptr) {
    *timeout = std::atoll(value->c_str());
  } else if (name == "default_transaction_read_only") {
    default_read_only_ = *value == "on";
  } else if (name == "default_transaction_isolation") {
    const bool is_named = session_.contains(name) || std::ranges::count(set_by_client_, name) > 0;
    default_isolation_ = is_named || *value != "serializable" ? *value : "";
  } else if (name == "transaction_isolation") {
    isolation_ = *value == "serializable"      ? kv::Isolation::kSerializable
                 : *value == "repeatable read" ? kv::Isolation::kRepeatableRead
                                               : kv::Isolation::kReadCommitted;
  } else if (name == "transaction_read_only") {
    read_only_ = *value == "on";
  } else if (name == kv::kLogMinDuration.name) {
    const SettingDefinition* const setting = FindSettingDefinition(name);
    const bool is_own = value != &setting->default_value;
    own_log_min_duration_ms_ = is_own ? std::optional(std::atoll(value->c_str())) : std::nullopt;
  } else if (name == kv::kPostgresVersion.name) {
    const int major = std::atoi(value->c_str());
    const int minor = kMinorVersions[major - kv::kPostgresVersion.lowest];
    startup_["server_version"] = fmt::format("{}.{}", major, minor);
    startup_["server_version_num"] = std::to_string(major * 10000 + minor);
    reported_changed_ = true;
  } else if (name == "session_replication_role") {
    replica_ = *value == "replica";
  } else if (name == "steno.max_staleness") {
    execution_.max_staleness_ms = std::strtoll(value->c_str(), nullptr, 10);
  } else if (name == "steno.fence") {
    execution_.fence = *value;
  } else if (name == "steno.pushdown") {
    execution_.pushdown = *value;
  } else if (name == kPrioritySetting) {
    execution_.low_priority = *value == kLowPriority;
  } else if (name == "steno.strict") {
    execution_.strict = *value == "on";
  } else if (name == "client_min_messages") {
    min_messages_ = *value;
  } else if (IsAuditSetting(name) || name == "log_statement") {
    audit_.Apply(name, *value);
  } else if (const PlanMethodSetting* const planner = FindPlanMethodSetting(name)) {
    planning_.methods.Set(planner->method, *value == planner->discouraging_value);
  }
}

int64_t Settings::log_min_duration_ms() const {
  if (own_log_min_duration_ms_.has_value()) return *own_log_min_duration_ms_;
  return cluster_ == nullptr ? -1 : cluster_->Get(kv::kLogMinDuration);
}

bool Settings::ShowsNotice(std::string_view severity) const {
  if (severity == "INFO") return true;
  if (min_messages_ == "error") return false;
  return severity == "WARNING" || min_messages_ != "warning";
}

std::optional<std::string> Settings::Show(std::string_view name) const {
  const SettingDefinition* setting = FindSettingDefinition(name);
  if (setting != nullptr) return ShowSetting(*setting, ValueOf(*setting));
  const std::string* value = Find(CustomName(name));
  return value == nullptr ? std::nullopt : std::optional(*value);
}

std::vector<FunctionHost::Setting> Settings::All() const {
  std::vector<FunctionHost::Setting> all;
  for (const SettingDefinition& setting : AllSettingDefinitions()) {
    FunctionHost::Setting& out = all.emplace_back();
    out.name = setting.name;
    out.value = ValueOf(setting);
    out.unit = setting.unit;
    out.context = setting.context_name();
    out.vartype = setting.type_name();
    out.boot_value = setting.default_value;
    const SettingDescription description = DescribeSetting(setting);
    out.category = description.category;
    out.description = description.text;
  }
  return all;
}

std::vector<std::pair<std::string, std::string>> Settings::Reported() const {
  std::vector<std::pair<std::string, std::string>> reported;
  for (std::string_view name : kReported) {
    const std::string& value = *Find(std::string(name));
    reported.emplace_back(name, IsIdentity(name) ? roles_.at(value).name : value);
  }
  return reported;
}

std::vector<std::pair<std::string, std::string>> Settings::TakeChanged() {
  std::vector<std::pair<std::string, std::string>> changed;
  if (!std::exchange(reported_changed_, false)) return changed;
  std::vector<std::pair<std::string, std::string>> now = Reported();
  for (size_t i = 0; i < now.size(); ++i) {
    if (told_.empty() || told_[i].second != now[i].second) changed.push_back(now[i]);
  }
  told_ = std::move(now);
  return changed;
}

}  // namespace steno::sql
