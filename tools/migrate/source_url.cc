#include "migrate/source_url.h"

#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "shell/connection.h"

namespace steno::migrate {
namespace {

std::optional<std::string> TakeFromUrl(std::string_view keyword, std::string* url) {
  std::optional<std::string> value;
  // The password may contain a question mark.
  const size_t authority = url->find("://") + 3;
  const size_t user_end = url->find_first_of("@/", authority);
  const bool has_user = user_end != std::string::npos && (*url)[user_end] == '@';
  const size_t query = url->find('?', has_user ? user_end : authority);
  if (query == std::string::npos) return value;
  std::vector<std::string> parameters = absl::StrSplit(url->substr(query + 1), '&');
  const std::string prefix = std::string(keyword) + "=";
  std::erase_if(parameters, [&](const std::string& parameter) {
    if (!parameter.starts_with(prefix)) return false;
    value = parameter.substr(prefix.size());
    return true;
  });
  url->resize(query);
  if (!parameters.empty()) *url += "?" + absl::StrJoin(parameters, "&");
  return value;
}

// Reads the value that begins at `*at`, and moves behind it.
std::string ReadOptionValue(const std::string& text, size_t* at) {
  const bool quoted = *at < text.size() && text[*at] == '\'';
  std::string value;
  size_t i = *at + (quoted ? 1 : 0);
  for (; i < text.size() && (quoted ? text[i] != '\'' : !absl::ascii_isspace(text[i])); ++i) {
    if (text[i] == '\\' && i + 1 < text.size()) ++i;
    value += text[i];
  }
  *at = std::min(text.size(), i + (quoted ? 1 : 0));
  return value;
}

}  // namespace

std::optional<std::string> TakeConnectionOption(std::string_view keyword, std::string* connection) {
  if (shell::IsUrl(*connection)) return TakeFromUrl(keyword, connection);
  std::optional<std::string> found;
  for (size_t at = 0, equals = 0; (equals = connection->find('=', at)) != std::string::npos;) {
    const std::string name(absl::StripAsciiWhitespace(connection->substr(at, equals - at)));
    size_t end = std::min(connection->find_first_not_of(" \t\r\n", equals + 1), connection->size());
    const std::string value = ReadOptionValue(*connection, &end);
    if (name == keyword) {
      found = value;
      connection->erase(at, end - at);
    } else {
      at = end;
    }
  }
  return found;
}

}  // namespace steno::migrate
