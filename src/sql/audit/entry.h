// An entry of the audit log as text, in pgaudit's columns. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/settings/audit_settings.h"

namespace steno::sql {

struct AuditEntry {
  bool of_object = false;  // selected by pgaudit.role, not by pgaudit.log
  AuditClass audit_class = AuditClass::kMisc;
  std::string command = {};
  std::string object_type = {};
  std::string object_name = {};
  friend bool operator==(const AuditEntry&, const AuditEntry&) = default;
};

// What all entries of one statement share.
struct AuditedStatement {
  int64_t id = 0;
  int64_t sub_id = 0;
  std::string text;
  std::vector<std::optional<std::string>> parameters;
  int64_t rows = 0;
};

// Returns "AUDIT: SESSION,1,1,READ,SELECT,,,SELECT 1,<not logged>". `repeated`: the statement has
// had an entry before.
std::string FormatAuditEntry(const AuditEntry& entry, const AuditedStatement& statement,
                             const AuditSettings& settings, bool repeated);

// Escapes backslashes and control characters, so that a user's text cannot forge a log line.
std::string OnOneLine(std::string_view text);

}  // namespace steno::sql
