#include "auth/rules/config_lines.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "base/status_macros.h"
#include "base/utf8.h"

namespace steno::auth {
namespace {

constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
constexpr std::string_view kSeparators = " \t,";

// Removes the word from `rest`. REQUIRES: `rest` begins with one.
absl::StatusOr<ConfigWord> TakeWord(std::string_view* rest) {
  ConfigWord word{.text = {}, .quoted = rest->starts_with('"')};
  bool in_quotes = false;
  for (; !rest->empty(); rest->remove_prefix(1)) {
    const char c = rest->front();
    if (!in_quotes && (c == '#' || kSeparators.find(c) != std::string_view::npos)) break;
    if (c != '"') {
      word.text += c;
    } else if (in_quotes && rest->starts_with("\"\"")) {
      word.text += c;
      rest->remove_prefix(1);
    } else {
      in_quotes = !in_quotes;
    }
  }
  if (in_quotes) return absl::InvalidArgumentError("unterminated quotes");
  if (word.text.empty()) return absl::InvalidArgumentError("empty name");
  if (!IsPlainText(word.text)) {
    return absl::InvalidArgumentError("the line has a control character, or is not UTF-8");
  }
  if (!word.quoted && word.text.starts_with('@')) {
    return absl::InvalidArgumentError("including a file with @ is not supported");
  }
  return word;
}

absl::StatusOr<std::vector<ConfigField>> SplitFields(std::string_view rest) {
  std::vector<ConfigField> fields;
  bool continues_list = false;
  while (true) {
    rest.remove_prefix(std::min(rest.find_first_not_of(kSeparators), rest.size()));
    if (rest.empty() || rest.starts_with('#')) break;
    ASSIGN_OR_RETURN(ConfigWord word, TakeWord(&rest));
    if (!continues_list) fields.emplace_back();
    fields.back().push_back(std::move(word));
    continues_list = rest.starts_with(',');
  }
  for (const char* const directive : {"include", "include_if_exists", "include_dir"}) {
    if (fields.size() == 2 && fields[0][0].text == directive) {
      return absl::InvalidArgumentError(fmt::format("{} is not supported", directive));
    }
  }
  return fields;
}

// Removes a line from `rest`, with those that backslashes join to it, and counts them.
std::string TakeLine(std::string_view* rest, int* count) {
  std::string joined;
  for (bool continues = true; continues && !rest->empty(); ++*count) {
    std::string_view line = rest->substr(0, rest->find('\n'));
    rest->remove_prefix(std::min(line.size() + 1, rest->size()));
    if (line.ends_with('\r')) line.remove_suffix(1);
    continues = line.ends_with('\\');
    joined += line.substr(0, line.size() - (continues ? 1 : 0));
  }
  return joined;
}

}  // namespace

bool IsPlainText(std::string_view text) {
  return utf8::FindInvalid(text).empty() && std::ranges::none_of(text, absl::ascii_iscntrl);
}

std::vector<ConfigLine> SplitConfig(std::string_view text) {
  if (text.size() > kConfigBytesMax) return {{.error = "the file is larger than 1 MiB"}};
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  std::vector<ConfigLine> lines;
  for (int count = 0; !text.empty();) {
    const int number = count + 1;
    const std::string line = TakeLine(&text, &count);
    // Where CR alone ends lines, a comment would hide the rules after it.
    if (line.find('\r') != std::string::npos) {
      lines.push_back({.number = number, .error = "lines must end with LF or CRLF"});
      continue;
    }
    auto fields = SplitFields(line);
    if (!fields.ok()) {
      lines.push_back({.number = number, .error = std::string(fields.status().message())});
    } else if (!fields->empty()) {
      lines.push_back({.number = number, .fields = *std::move(fields)});
    }
  }
  return lines;
}

}  // namespace steno::auth
