#include "sql/audit/entry.h"

#include <fmt/format.h>

#include "absl/strings/ascii.h"

namespace steno::sql {
namespace {

std::string_view NameOfClass(AuditClass audit_class) {
  switch (audit_class) {
    case AuditClass::kRead:
      return "READ";
    case AuditClass::kWrite:
      return "WRITE";
    case AuditClass::kFunction:
      return "FUNCTION";
    case AuditClass::kRole:
      return "ROLE";
    case AuditClass::kDdl:
      return "DDL";
    case AuditClass::kMisc:
    case AuditClass::kMiscSet:
      break;
  }
  return "MISC";
}

std::string CsvField(std::string_view text) {
  if (text.find_first_of(",\"\n\r") == std::string_view::npos) return std::string(text);
  std::string quoted = "\"";
  for (const char c : text) quoted.append(c == '"' ? 2 : 1, c);
  return quoted + '"';
}

std::string ParameterField(const AuditedStatement& statement, const AuditSettings& settings) {
  if (!settings.log_parameter) return "<not logged>";
  if (statement.parameters.empty()) return "<none>";
  const auto bytes_max = static_cast<size_t>(settings.log_parameter_max_size);
  std::string list;
  for (const std::optional<std::string>& value : statement.parameters) {
    if (value.has_value()) {
      list +=
          bytes_max > 0 && value->size() > bytes_max ? "<long param suppressed>" : CsvField(*value);
    }
    list += ',';
  }
  list.pop_back();
  return CsvField(list);
}

}  // namespace

std::string FormatAuditEntry(const AuditEntry& entry, const AuditedStatement& statement,
                             const AuditSettings& settings, bool repeated) {
  std::string line =
      fmt::format("AUDIT: {},{},{},{},{},{},{},", entry.of_object ? "OBJECT" : "SESSION",
                  statement.id, statement.sub_id, NameOfClass(entry.audit_class), entry.command,
                  entry.object_type, CsvField(entry.object_name));
  if (!settings.log_statement) {
    line += "<not logged>,<not logged>";
  } else if (repeated && settings.log_statement_once) {
    line += "<previously logged>,<previously logged>";
  } else {
    line += CsvField(statement.text) + ',' + ParameterField(statement, settings);
  }
  if (settings.log_rows) line += fmt::format(",{}", statement.rows);
  return line;
}

std::string OnOneLine(std::string_view text) {
  std::string line;
  for (const char c : text) {
    if (c == '\\') {
      line += "\\\\";
    } else if (c == '\n') {
      line += "\\n";
    } else if (absl::ascii_iscntrl(static_cast<unsigned char>(c))) {
      line += fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
    } else {
      line += c;
    }
  }
  return line;
}

}  // namespace steno::sql
