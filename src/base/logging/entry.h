// Log entries with fields. The JSON format gives each field a key of its own. They are never parsed
// back from the text, in which a user's name could forge them. Thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "base/log.h"

namespace steno {

struct LogField {
  std::string_view key;
  std::variant<std::string_view, int64_t, double> value;
};

// The viewed text must outlive the entry.
struct LogEntry {
  LogLevel level = LogLevel::kInfo;
  // The whole entry for the text format, with its fields as key=value.
  std::string text;
  // The JSON format has these instead.
  std::string_view message;
  std::vector<LogField> fields;
};

// Returns the fields user, dbname, pid, remote_host and remote_port, except those that are empty or
// 0. `address` is HOST:PORT.
std::vector<LogField> ClientLogFields(std::string_view user, std::string_view database,
                                      int64_t process_id, std::string_view address);

// Writes to the main log if the level is enabled.
void WriteLog(const LogEntry& entry);
// Writes to the audit file, at any level. If there is none or the write fails, uses the main log.
void WriteAudit(const LogEntry& entry);
// Writes to both. The main log takes it at any level if the write to the audit file fails.
void WriteLogAndAudit(const LogEntry& entry);

// Not thread-safe: call it after InitLog, and before other threads log.
absl::Status OpenAuditFile(const std::string& path);
bool HasAuditFile();
// Returns how many entries went to the main log because the audit file could not be written.
uint64_t AuditFileFailures();

}  // namespace steno
