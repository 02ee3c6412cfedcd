#include "sql/settings/fences.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/numbers.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// The name before a token, which *text goes on with behind it; nothing: there is none.
std::optional<std::string> TakeName(std::string_view* text) {
  std::string name;
  if (!text->starts_with('"')) {
    // A name may have colons and digits: what ends it is a colon before the last number.
    for (size_t colon = text->find(':'); colon != text->npos; colon = text->find(':', colon + 1)) {
      const size_t behind = text->find_first_not_of("0123456789", colon + 1);
      const size_t next = behind == text->npos ? behind : text->find_first_not_of(' ', behind);
      if (colon + 1 == std::min(behind, text->size())) continue;
      if (next != text->npos && (*text)[next] != ',') continue;
      name = text->substr(0, colon);
      text->remove_prefix(colon);
      return name;
    }
    return std::nullopt;
  }
  for (size_t at = 1; at < text->size(); ++at) {
    if ((*text)[at] == '"' && (at + 1 == text->size() || (*text)[at + 1] != '"')) {
      text->remove_prefix(at + 1);
      return name;
    }
    if ((*text)[at] == '"') ++at;
    name += (*text)[at];
  }
  return std::nullopt;
}

}  // namespace

SqlResult<std::vector<NamedToken>> ParseFences(std::string_view text) {
  std::vector<NamedToken> fences;
  for (;;) {
    text.remove_prefix(std::min(text.find_first_not_of(" ,"), text.size()));
    if (text.empty()) return fences;
    const std::string_view rest = text;
    const std::optional<std::string> name = TakeName(&text);
    const std::string_view number = text.substr(0, text.find(','));
    NamedToken fence;
    const bool right = name.has_value() && !name->empty() && number.starts_with(':') &&
                       absl::SimpleAtoi(std::string(number.substr(1)), &fence.token) &&
                       fence.token > 0;
    if (!right) {
      return errors::InvalidParameterValue("invalid fence: \"" + std::string(rest) + "\"")
          .WithHint("Give the lock's name and its token, as in 'job:4711'.");
    }
    fence.name = *name;
    fences.push_back(std::move(fence));
    text.remove_prefix(number.size());
  }
}

}  // namespace steno::sql
