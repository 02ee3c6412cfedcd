#include "sql/settings/audit_settings.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "absl/strings/ascii.h"
#include "sql/catalog/name_list.h"
#include "sql/settings/settings_table.h"

namespace steno::sql {
namespace {

constexpr uint8_t BitOfClass(AuditClass one) {
  return 1U << static_cast<unsigned>(one);
}

constexpr std::pair<std::string_view, uint8_t> kAuditClassWords[] = {
    {"none", 0},
    {"all", UINT8_MAX},
    {"read", BitOfClass(AuditClass::kRead)},
    {"write", BitOfClass(AuditClass::kWrite)},
    {"function", BitOfClass(AuditClass::kFunction)},
    {"role", BitOfClass(AuditClass::kRole)},
    {"ddl", BitOfClass(AuditClass::kDdl)},
    {"misc", BitOfClass(AuditClass::kMisc) | BitOfClass(AuditClass::kMiscSet)},
    {"misc_set", BitOfClass(AuditClass::kMiscSet)}};

constexpr std::pair<std::string_view, bool AuditSettings::*> kAuditSwitches[] = {
    {"pgaudit.log_catalog", &AuditSettings::log_catalog},
    {"pgaudit.log_client", &AuditSettings::log_client},
    {"pgaudit.log_parameter", &AuditSettings::log_parameter},
    {"pgaudit.log_relation", &AuditSettings::log_relation},
    {"pgaudit.log_rows", &AuditSettings::log_rows},
    {"pgaudit.log_statement", &AuditSettings::log_statement},
    {"pgaudit.log_statement_once", &AuditSettings::log_statement_once}};

}  // namespace

void AuditSettings::Apply(std::string_view name, const std::string& value) {
  if (name == "log_statement") {
    using enum LoggedStatements;
    in_server_log = value == "all" ? kAll : value == "mod" ? kMod : value == "ddl" ? kDdl : kNone;
    return;
  }
  if (name == "pgaudit.log") classes = ParseAuditClasses(value).value_or(classes);
  if (name == "pgaudit.log_level") log_level = value;
  if (name == "pgaudit.log_parameter_max_size")
    log_parameter_max_size = std::strtoll(value.c_str(), nullptr, 10);
  if (name == "pgaudit.role") role = value;
  for (const auto& [known, member] : kAuditSwitches) {
    if (name == known) this->*member = value == "on";
  }
}

bool IsAuditSetting(std::string_view name) {
  return name.starts_with("pgaudit.") && FindSettingDefinition(name) != nullptr;
}

std::optional<uint8_t> ParseAuditClasses(std::string_view list) {
  const auto words = SplitNames(list);
  if (!words.has_value()) return std::nullopt;
  uint8_t classes = 0;
  for (const std::string& word : *words) {
    const bool subtracts = word.starts_with('-');
    const std::string name = absl::AsciiStrToLower(word.substr(subtracts ? 1 : 0));
    const auto* const known =
        std::ranges::find_if(kAuditClassWords, [&](const auto& one) { return one.first == name; });
    if (known == std::end(kAuditClassWords)) return std::nullopt;
    classes = subtracts ? classes & ~known->second : classes | known->second;
  }
  return classes;
}

}  // namespace steno::sql
