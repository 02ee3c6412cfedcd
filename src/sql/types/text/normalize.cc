#include "sql/types/text/normalize.h"

#include <utf8proc.h>

#include <cstdlib>
#include <string>
#include <utility>

#include "sql/types/errors.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {

SqlResult<Datum> NormalizeText(std::string_view text, std::string_view form) {
  static constexpr std::pair<std::string_view, int> kForms[] = {
      {"nfc", UTF8PROC_COMPOSE},
      {"nfd", UTF8PROC_DECOMPOSE},
      {"nfkc", UTF8PROC_COMPOSE | UTF8PROC_COMPAT},
      {"nfkd", UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT}};
  int options = 0;
  for (const auto& [name, bits] : kForms) {
    if (AsciiLower(form) == name) options = bits | UTF8PROC_STABLE;
  }
  if (options == 0) {
    return errors::InvalidParameterValue("invalid normalization form: " + std::string(form));
  }
  utf8proc_uint8_t* made = nullptr;
  const utf8proc_ssize_t size = utf8proc_map(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                             static_cast<utf8proc_ssize_t>(text.size()), &made,
                                             static_cast<utf8proc_option_t>(options));
  if (size < 0) return errors::ProgramLimitExceeded("the text is too long to be normalized");
  Datum out = Datum::String({reinterpret_cast<const char*>(made), static_cast<size_t>(size)});
  std::free(made);
  return out;
}

}  // namespace steno::sql
