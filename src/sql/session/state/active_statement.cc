#include "sql/session/state/active_statement.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/checksum.h"
#include "base/utf8.h"
#include "sql/parser/constants.h"
#include "sql/redact/redact.h"

namespace steno::sql {

std::string ActiveStatement::Describe() const {
  if (text_ == nullptr) return "statement=none";
  constexpr size_t kLoggedBytesMax = 1000;
  std::string_view text = *text_;
  text = text.substr(0, text.find_last_not_of("; \n") + 1);
  const std::string normalized = WithoutConstants(text);
  std::string line(utf8::Truncate(BeforeSecretRemarks(normalized), kLoggedBytesMax));
  std::ranges::replace_if(line, [](char c) { return c == '\n' || c == '\r'; }, ' ');
  return fmt::format("fingerprint={} statement={}",
                     static_cast<int64_t>(Checksum(WithoutComments(normalized))), line);
}

}  // namespace steno::sql
