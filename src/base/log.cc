#include "base/log.h"

#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/ringbuffer_sink.h>
#include <spdlog/sinks/rotating_file_sink.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>

#include "absl/strings/numbers.h"
#include "absl/synchronization/mutex.h"
#include "base/log_options.h"
#include "base/logging/audit_file.h"
#include "base/logging/entry.h"
#include "base/logging/json_line.h"
#include "base/recent_log.h"
#include "base/status_macros.h"
#include "base/utf8.h"

namespace steno {
namespace {

constexpr size_t kLogFileBytesMax = 64 << 20;
constexpr size_t kLogFilesMax = 5;
constexpr size_t kRecentLineBytesMax = 4096;

constexpr char kTextPattern[] = "%Y-%m-%dT%H:%M:%S.%eZ %L %v";

std::atomic<LogLevel> g_level = LogLevel::kInfo;
std::atomic<LogFormat> g_format = LogFormat::kText;

spdlog::level::level_enum ToSpdlog(LogLevel level) {
  switch (level) {
    case LogLevel::kDebug:
      return spdlog::level::debug;
    case LogLevel::kInfo:
      return spdlog::level::info;
    case LogLevel::kWarn:
      return spdlog::level::warn;
    case LogLevel::kError:
      return spdlog::level::err;
    case LogLevel::kOff:
      return spdlog::level::off;
  }
  return spdlog::level::off;
}

// A sink's own set_pattern() would write local time.
std::unique_ptr<spdlog::formatter> UtcFormatter(const char* pattern) {
  return std::make_unique<spdlog::pattern_formatter>(pattern, spdlog::pattern_time_type::utc);
}

// Keeps the start of the last lines. An entry can be as long as a statement, and no budget counts
// this memory.
class RecentLines final : public spdlog::sinks::sink {
 public:
  explicit RecentLines(size_t lines) : ring_(lines) {}

  void log(const spdlog::details::log_msg& message) override {
    const std::string_view start =
        utf8::Truncate({message.payload.data(), message.payload.size()}, kRecentLineBytesMax);
    spdlog::details::log_msg cut = message;
    cut.payload = {start.data(), start.size()};
    ring_.log(cut);
  }
  void flush() override {}
  void set_pattern(const std::string& pattern) override { ring_.set_pattern(pattern); }
  void set_formatter(std::unique_ptr<spdlog::formatter> formatter) override {
    ring_.set_formatter(std::move(formatter));
  }

  std::vector<std::string> Formatted() { return ring_.last_formatted(); }

 private:
  spdlog::sinks::ringbuffer_sink_mt ring_;
};

using RingSink = std::shared_ptr<RecentLines>;

const RingSink* NewRingSink(size_t lines, spdlog::level::level_enum level) {
  auto made = std::make_shared<RecentLines>(lines);
  made->set_level(level);
  made->set_formatter(UtcFormatter(kTextPattern));
  return new RingSink(std::move(made));
}

// Keeps the last warnings, beside the log, which may be anywhere.
const RingSink& RecentSink() {
  static const auto* const sink = NewRingSink(kRecentLinesMax, spdlog::level::warn);
  return *sink;
}

// Keeps the last lines of a log that is not a text file.
const RingSink& TailSink() {
  static const auto* const sink = NewRingSink(2000, spdlog::level::info);
  return *sink;
}

spdlog::logger* NewLogger(spdlog::sinks_init_list sinks) {
  auto* const logger = new spdlog::logger("steno", sinks);
  logger->set_level(spdlog::level::trace);
  logger->flush_on(spdlog::level::info);
  return logger;
}

spdlog::sink_ptr NewMainSink(const std::string& file, const char* pattern) {
  spdlog::sink_ptr sink;
  if (file.empty()) {
    sink = std::make_shared<spdlog::sinks::stderr_sink_mt>();
  } else {
    sink = std::make_shared<spdlog::sinks::rotating_file_sink_mt>(file, kLogFileBytesMax,
                                                                  kLogFilesMax);
  }
  sink->set_formatter(UtcFormatter(pattern));
  return sink;
}

// It also gets the entries of a JSON log, because the console and the debug bundle read text.
spdlog::logger& TextLogger() {
  static spdlog::logger* const logger =
      NewLogger({NewMainSink("", kTextPattern), RecentSink(), TailSink()});
  return *logger;
}

spdlog::logger& JsonLogger() {
  static spdlog::logger* const logger = NewLogger({});
  return *logger;
}

// Returns the file that the logger writes, or "".
std::string FileOfLogger(const spdlog::logger& logger) {
  if (logger.sinks().empty()) return "";
  const auto sink =
      std::dynamic_pointer_cast<spdlog::sinks::rotating_file_sink_mt>(logger.sinks()[0]);
  return sink == nullptr ? "" : sink->filename();
}

// Returns the length of the character that `text` begins with if it could end a line or steer a
// terminal, and otherwise 0.
size_t ControlCharacterBytes(std::string_view text) {
  const auto first = static_cast<unsigned char>(text[0]);
  if (first < 0x80) return (first < ' ' && first != '\t') || first == 0x7F ? 1 : 0;
  // U+0080 to U+009F.
  if (first == 0xC2 && text.size() > 1 && static_cast<unsigned char>(text[1]) < 0xA0) return 2;
  return text.starts_with("\u2028") || text.starts_with("\u2029") ? 3 : 0;
}

// Messages quote names and values of users, which must not be able to forge an entry.
std::string EscapeControlCharacters(std::string_view message) {
  std::string line;
  line.reserve(message.size());
  while (!message.empty()) {
    const size_t control = ControlCharacterBytes(message);
    if (control == 0) line += message[0];
    for (const char c : message.substr(0, control)) {
      line += c == '\n' ? "\\n" : fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
    }
    message.remove_prefix(std::max<size_t>(control, 1));
  }
  return line;
}

JsonLogLine ToJson(LogLevel level, std::string_view message, std::span<const LogField> fields) {
  return FormatJsonLogLine(
      {.severity = LogSeverityName(level), .message = message, .fields = fields});
}

void WriteMainLog(LogLevel level, std::string_view text, std::string_view message,
                  std::span<const LogField> fields) {
  const std::string line = EscapeControlCharacters(text);
  TextLogger().log(ToSpdlog(level), spdlog::string_view_t(line.data(), line.size()));
  if (g_format != LogFormat::kJson) return;
  const JsonLogLine json = ToJson(level, message, fields);
  JsonLogger().log(ToSpdlog(level), spdlog::string_view_t(json.data(), json.size()));
}

// Returns the line that the main log would have, without its newline.
std::string FormatAuditLine(const LogEntry& entry) {
  if (g_format == LogFormat::kJson) {
    return fmt::to_string(ToJson(entry.level, entry.message, entry.fields));
  }
  const std::string text = EscapeControlCharacters(entry.text);
  spdlog::memory_buf_t line;
  spdlog::pattern_formatter(kTextPattern, spdlog::pattern_time_type::utc, /*eol=*/"")
      .format(spdlog::details::log_msg("", ToSpdlog(entry.level), text), line);
  return {line.data(), line.size()};
}

struct AuditSink {
  explicit AuditSink(const std::string& path) : file(path) {}

  absl::Mutex mu;
  AuditFile file ABSL_GUARDED_BY(mu);
  bool is_failing ABSL_GUARDED_BY(mu) = false;
  std::atomic<uint64_t> failures = 0;
};

AuditSink* g_audit_sink = nullptr;

// REQUIRES: HasAuditFile().
bool TryWriteAuditFile(const LogEntry& entry) {
  const std::string line = FormatAuditLine(entry);
  absl::MutexLock lock(&g_audit_sink->mu);
  const absl::Status status = g_audit_sink->file.Append(line);
  const bool was_failing = std::exchange(g_audit_sink->is_failing, !status.ok());
  if (status.ok()) {
    if (was_failing) LOG_WARN("log: the audit file is writable again");
    return true;
  }
  ++g_audit_sink->failures;
  if (!was_failing) {
    LOG_ERROR("log: audit entries go to the main log error={}", std::string(status.message()));
  }
  return false;
}

}  // namespace

void InitLog(const LogOptions& options) {
  g_level = options.level;
  g_format = options.format;
  if (options.format == LogFormat::kJson) {
    JsonLogger().sinks() = {NewMainSink(options.file, "%v")};
    TextLogger().sinks() = {TailSink(), RecentSink()};
  } else if (!options.file.empty()) {
    TextLogger().sinks() = {NewMainSink(options.file, kTextPattern), RecentSink()};
  }
}

LogFormat CurrentLogFormat() {
  return g_format;
}

bool LogEnabled(LogLevel level) {
  return level >= g_level.load(std::memory_order_relaxed);
}

std::vector<std::string> RecentWarnings() {
  std::vector<std::string> lines = RecentSink()->Formatted();
  for (std::string& line : lines) {
    if (line.ends_with('\n')) line.pop_back();
  }
  std::ranges::reverse(lines);
  return lines;
}

std::string LogTail() {
  constexpr std::streamoff kTailBytes = 1 << 20;
  const std::string path = FileOfLogger(TextLogger());
  if (path.empty()) return fmt::format("{}", fmt::join(TailSink()->Formatted(), ""));
  std::ifstream file(path, std::ios::ate);
  file.seekg(std::max<std::streamoff>(file.tellg() - kTailBytes, 0));
  return {std::istreambuf_iterator<char>(file), {}};
}

void LogMessage(LogLevel level, std::string_view message) {
  WriteMainLog(level, message, message, {});
}

std::vector<LogField> ClientLogFields(std::string_view user, std::string_view database,
                                      int64_t process_id, std::string_view address) {
  std::vector<LogField> fields;
  if (!user.empty()) fields.push_back({"user", user});
  if (!database.empty()) fields.push_back({"dbname", database});
  if (process_id != 0) fields.push_back({"pid", process_id});
  const size_t colon = address.rfind(':');
  if (colon == std::string_view::npos) return fields;
  std::string_view host = address.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  fields.push_back({"remote_host", host});
  if (int64_t port = 0; absl::SimpleAtoi(std::string(address.substr(colon + 1)), &port)) {
    fields.push_back({"remote_port", port});
  }
  return fields;
}

void WriteLog(const LogEntry& entry) {
  if (LogEnabled(entry.level)) WriteMainLog(entry.level, entry.text, entry.message, entry.fields);
}

void WriteAudit(const LogEntry& entry) {
  if (HasAuditFile() && TryWriteAuditFile(entry)) return;
  WriteMainLog(entry.level, entry.text, entry.message, entry.fields);
}

void WriteLogAndAudit(const LogEntry& entry) {
  const bool has_failed = HasAuditFile() && !TryWriteAuditFile(entry);
  if (has_failed || LogEnabled(entry.level)) {
    WriteMainLog(entry.level, entry.text, entry.message, entry.fields);
  }
}

absl::Status OpenAuditFile(const std::string& path) {
  const std::string main = FileOfLogger(g_format == LogFormat::kJson ? JsonLogger() : TextLogger());
  if (std::error_code error; std::filesystem::equivalent(path, main, error)) {
    return absl::InvalidArgumentError(
        "the audit file cannot be the log file, whose rotation deletes entries");
  }
  auto sink = std::make_unique<AuditSink>(path);
  {
    absl::MutexLock lock(&sink->mu);
    RETURN_IF_ERROR(sink->file.Open());
  }
  delete std::exchange(g_audit_sink, sink.release());
  return absl::OkStatus();
}

bool HasAuditFile() {
  return g_audit_sink != nullptr;
}

uint64_t AuditFileFailures() {
  return HasAuditFile() ? g_audit_sink->failures.load() : 0;
}

}  // namespace steno
