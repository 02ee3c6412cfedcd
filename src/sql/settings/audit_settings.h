// The settings of the audit log (pgaudit.*), decoded. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace steno::sql {

enum class AuditClass : uint8_t { kRead, kWrite, kFunction, kRole, kDdl, kMisc, kMiscSet };

// The values of log_statement. Each includes those before it.
enum class LoggedStatements : uint8_t { kNone, kDdl, kMod, kAll };

struct AuditSettings {
  LoggedStatements in_server_log = LoggedStatements::kNone;  // independent of pgaudit.*
  uint8_t classes = 0;                                       // one bit for each AuditClass
  bool log_catalog = true;
  bool log_client = false;
  bool log_parameter = false;
  bool log_relation = false;
  bool log_rows = false;
  bool log_statement = true;
  bool log_statement_once = false;
  int64_t log_parameter_max_size = 0;  // 0: no limit
  std::string log_level = "log";
  std::string role;  // empty: no object auditing

  bool enabled() const { return classes != 0 || !role.empty(); }
  bool Logs(AuditClass one) const { return (classes & (1U << static_cast<unsigned>(one))) != 0; }
  bool MayLogReads() const { return Logs(AuditClass::kRead) || !role.empty(); }
  // REQUIRES: IsAuditSetting(name) or log_statement, and the value is canonical.
  void Apply(std::string_view name, const std::string& value);
};

// Whether the canonical name is that of such a setting. Only a superuser may set or reset one.
bool IsAuditSetting(std::string_view name);

// Parses a value of pgaudit.log, such as "all, -misc". Returns nullopt if it is invalid.
std::optional<uint8_t> ParseAuditClasses(std::string_view list);

}  // namespace steno::sql
