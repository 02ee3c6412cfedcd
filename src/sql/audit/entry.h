// An entry of the audit log as text, in pgaudit's columns, without secrets. Pure.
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

inline constexpr char kRedacted[] = "<REDACTED>";

// Returns "AUDIT: SESSION,1,1,READ,SELECT,,,SELECT 1,<not logged>". `repeated`: the statement has
// had an entry before.
std::string FormatAuditEntry(const AuditEntry& entry, const AuditedStatement& statement,
                             const AuditSettings& settings, bool repeated);

// Whether a value of the statement may be a password or a key. It goes by words, not by syntax,
// because dynamic SQL assembles a password clause from any number of strings.
bool MayHoldSecret(std::string_view sql);
// Replaces all string constants, function bodies among them, and removes comments.
std::string WithoutStrings(std::string_view sql);

// Escapes backslashes and control characters, so that a user's text cannot forge a log line.
std::string OnOneLine(std::string_view text);

}  // namespace steno::sql
