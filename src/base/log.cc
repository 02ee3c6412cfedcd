#include "base/log.h"

#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/ringbuffer_sink.h>
#include <spdlog/sinks/rotating_file_sink.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <atomic>
#include <fstream>
#include <iterator>
#include <memory>

#include "base/log_options.h"
#include "base/recent_log.h"

namespace steno {
namespace {

constexpr size_t kLogFileBytesMax = 64 << 20;
constexpr size_t kLogFilesMax = 5;

std::atomic<LogLevel> g_level = LogLevel::kInfo;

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

using RingSink = std::shared_ptr<spdlog::sinks::ringbuffer_sink_mt>;

const RingSink* NewRingSink(size_t lines, spdlog::level::level_enum level) {
  auto made = std::make_shared<spdlog::sinks::ringbuffer_sink_mt>(lines);
  made->set_level(level);
  made->set_formatter(std::make_unique<spdlog::pattern_formatter>("%Y-%m-%dT%H:%M:%S.%eZ %L %v",
                                                                  spdlog::pattern_time_type::utc));
  return new RingSink(std::move(made));
}

// Keeps the last warnings, beside the log, which may be anywhere.
const RingSink& RecentSink() {
  static const auto* const sink = NewRingSink(kRecentLinesMax, spdlog::level::warn);
  return *sink;
}

// Keeps the last lines of a log that goes to standard error.
const RingSink& TailSink() {
  static const auto* const sink = NewRingSink(2000, spdlog::level::info);
  return *sink;
}

spdlog::logger& DefaultLogger() {
  static const std::shared_ptr<spdlog::logger> logger = [] {
    auto created = std::make_shared<spdlog::logger>(
        "steno", std::make_shared<spdlog::sinks::stderr_sink_mt>());
    created->set_pattern("%Y-%m-%dT%H:%M:%S.%eZ %^%L%$ %v", spdlog::pattern_time_type::utc);
    created->set_level(spdlog::level::trace);
    created->sinks().push_back(RecentSink());
    created->sinks().push_back(TailSink());
    return created;
  }();
  return *logger;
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

}  // namespace

void InitLog(const LogOptions& options) {
  g_level = options.level;
  spdlog::logger& logger = DefaultLogger();
  if (!options.file.empty()) {
    auto sink = std::make_shared<spdlog::sinks::rotating_file_sink_mt>(
        options.file, kLogFileBytesMax, kLogFilesMax);
    // A sink's own set_pattern() would write local time.
    sink->set_formatter(std::make_unique<spdlog::pattern_formatter>(
        "%Y-%m-%dT%H:%M:%S.%eZ %L %v", spdlog::pattern_time_type::utc));
    logger.sinks() = {sink, RecentSink()};
  }
  logger.flush_on(spdlog::level::info);
}

bool LogEnabled(LogLevel level) {
  return level >= g_level.load(std::memory_order_relaxed);
}

std::vector<std::string> RecentWarnings() {
  std::vector<std::string> lines = RecentSink()->last_formatted();
  for (std::string& line : lines) {
    if (line.ends_with('\n')) line.pop_back();
  }
  std::ranges::reverse(lines);
  return lines;
}

std::string LogTail() {
  constexpr std::streamoff kTailBytes = 1 << 20;
  const auto sink =
      std::dynamic_pointer_cast<spdlog::sinks::rotating_file_sink_mt>(DefaultLogger().sinks()[0]);
  if (sink == nullptr) return fmt::format("{}", fmt::join(TailSink()->last_formatted(), ""));
  std::ifstream file(sink->filename(), std::ios::ate);
  file.seekg(std::max<std::streamoff>(file.tellg() - kTailBytes, 0));
  return {std::istreambuf_iterator<char>(file), {}};
}

void LogMessage(LogLevel level, std::string_view message) {
  const std::string line = EscapeControlCharacters(message);
  DefaultLogger().log(ToSpdlog(level), spdlog::string_view_t(line.data(), line.size()));
}

}  // namespace steno
