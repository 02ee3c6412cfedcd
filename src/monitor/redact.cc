#include "monitor/redact.h"

#include <algorithm>

#include "absl/strings/ascii.h"

namespace steno::monitor {
namespace {

constexpr std::string_view kSafeFields[] = {
    "address",  "above",  "by",   "cluster", "dir", "etcd", "from", "http",
    "insecure", "method", "node", "peer",    "rpc", "sql",  "tls",  "to"};
// Fields with text that may happen to look like a number.
constexpr std::string_view kTextFields[] = {"database", "error", "key",       "name",  "plan",
                                            "reason",   "span",  "statement", "table", "user"};

bool IsPlainWord(std::string_view word) {
  return std::ranges::all_of(word, [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) ||
           std::string_view("_-.,:;").find(c) != std::string_view::npos;
  });
}

bool IsSafeField(std::string_view name, std::string_view value) {
  if (std::ranges::count(kSafeFields, name) > 0) return true;
  return std::ranges::count(kTextFields, name) == 0 &&
         value.find_first_not_of("0123456789.-") == std::string_view::npos;
}

bool StartsWithTime(std::string_view line) {
  constexpr std::string_view kPattern = "0000-00-00T00:00:00.000Z ";
  return line.size() > kPattern.size() &&
         std::equal(kPattern.begin(), kPattern.end(), line.begin(), [](char wanted, char c) {
           return wanted == '0' ? absl::ascii_isdigit(static_cast<unsigned char>(c)) : wanted == c;
         });
}

void AppendRedacted(std::string_view line, std::string* out) {
  while (!line.empty()) {
    const std::string_view word = line.substr(0, line.find(' '));
    const size_t equals = word.find('=');
    const std::string_view name = word.substr(0, equals);
    if (!IsPlainWord(name)) {
      *out += "<redacted>";
      return;
    }
    if (equals != std::string_view::npos && !IsSafeField(name, word.substr(equals + 1))) {
      out->append(name).append("=<redacted>");
      return;
    }
    *out += line.substr(0, word.size() + 1);
    line.remove_prefix(std::min(word.size() + 1, line.size()));
  }
}

}  // namespace

std::string RedactLog(std::string_view log) {
  std::string out;
  while (!log.empty()) {
    const std::string_view line = log.substr(0, log.find('\n'));
    log.remove_prefix(std::min(line.size() + 1, log.size()));
    if (!StartsWithTime(line)) continue;
    AppendRedacted(line, &out);
    out += '\n';
  }
  return out;
}

}  // namespace steno::monitor
