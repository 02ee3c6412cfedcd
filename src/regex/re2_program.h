// Re2Program: a regular expression as RE2 runs it. RE2 is not exception-safe, so no allocation
// throws while it runs (base/allocation_meter.h). Pure.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "regex/syntax.h"

namespace re2 {
class RE2;
}

namespace steno::regex {

struct Re2Source {
  std::string text;
  // False if it lacks what RE2 cannot do, and so matches more than the pattern.
  bool is_exact = true;
};
Re2Source WriteForRe2(const Syntax& syntax);

// Call before RE2 compiles a source of that size. Throws MemoryLimitError.
void ReserveForRe2(size_t source_bytes);

class Re2Program {
 public:
  enum class Anchor : uint8_t { kNone, kBegin, kBoth };

  // Returns null if it is too large. Without `longest`, the end of a match is the one of Perl.
  static std::unique_ptr<const Re2Program> Compile(const std::string& source, bool longest);
  Re2Program(const std::string& source, bool longest);
  ~Re2Program();

  // Searches between `begin` and `end`, and sets as many groups as there are. Constraints see the
  // whole text. Thread-safe.
  bool Match(std::string_view text, size_t begin, size_t end, Anchor anchor,
             std::span<std::string_view> groups) const;

 private:
  std::unique_ptr<const re2::RE2> re2_;
};

}  // namespace steno::regex
