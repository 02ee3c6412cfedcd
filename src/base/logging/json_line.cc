#include "base/logging/json_line.h"

#include <spdlog/common.h>

#include <cstdint>
#include <iterator>

#include "base/utf8.h"

namespace steno {
namespace {

// Some readers end a line at these, and terminals obey them.
bool IsControlCodePoint(uint32_t code) {
  return code < ' ' || (code >= 0x7F && code < 0xA0) || code == 0x2028 || code == 0x2029;
}

void AppendJsonLogValue(std::string_view text, JsonLogLine* out) {
  out->push_back('"');
  while (!text.empty()) {
    const std::string_view character = text.substr(0, utf8::CharacterBytes(text[0]));
    const bool is_valid = text[0] == '\0' || utf8::FindInvalid(character).empty();
    text.remove_prefix(is_valid ? character.size() : 1);
    const uint32_t code = is_valid ? utf8::Decode(character) : 0xFFFD;
    if (code == '\n') {
      out->append(std::string_view("\\n"));
    } else if (!is_valid || IsControlCodePoint(code)) {
      fmt::format_to(std::back_inserter(*out), "\\u{:04x}", code);
    } else {
      if (code == '"' || code == '\\') out->push_back('\\');
      out->append(character);
    }
  }
  out->push_back('"');
}

void AppendJsonLogValue(int64_t number, JsonLogLine* out) {
  fmt::format_to(std::back_inserter(*out), "{}", number);
}

void AppendJsonLogValue(double number, JsonLogLine* out) {
  fmt::format_to(std::back_inserter(*out), "{:.3f}", number);
}

void AppendJsonLogField(const LogField& field, JsonLogLine* out) {
  out->push_back(',');
  AppendJsonLogValue(field.key, out);
  out->push_back(':');
  std::visit([out](auto value) { AppendJsonLogValue(value, out); }, field.value);
}

}  // namespace

std::string_view LogSeverityName(LogLevel level) {
  if (level == LogLevel::kDebug) return "DEBUG";
  if (level == LogLevel::kInfo) return "LOG";
  return level == LogLevel::kWarn ? "WARNING" : "ERROR";
}

JsonLogLine FormatJsonLogLine(const JsonLogEntry& entry) {
  namespace chrono = std::chrono;
  const auto at = entry.time.value_or(spdlog::log_clock::now());
  // gmtime_r takes a lock.
  const auto day = chrono::floor<chrono::days>(at);
  const chrono::year_month_day date(day);
  const chrono::hh_mm_ss time(chrono::floor<chrono::milliseconds>(at - day));
  JsonLogLine line;
  fmt::format_to(std::back_inserter(line),
                 "{{\"timestamp\":\"{:04}-{:02}-{:02} {:02}:{:02}:{:02}.{:03} UTC\"",
                 static_cast<int>(date.year()), static_cast<unsigned>(date.month()),
                 static_cast<unsigned>(date.day()), time.hours().count(), time.minutes().count(),
                 time.seconds().count(), time.subseconds().count());
  AppendJsonLogField({"error_severity", entry.severity}, &line);
  AppendJsonLogField({"message", entry.message}, &line);
  for (const LogField& field : entry.fields) AppendJsonLogField(field, &line);
  line.push_back('}');
  return line;
}

}  // namespace steno
