// Regular expressions with the syntax, the matches and the groups of PostgreSQL, for SQL and for
// login rules (ADR 40).
//
//   pattern ─► syntax tree ─┬─► RE2          finds the match, and its groups if they are certain
//                           └─► Automaton    divides other matches, and finds what RE2 cannot
//
// A search takes linear time, unless the pattern has back references. In a statement, allocations
// and its cancellation may throw (base/statement_context.h), and nothing leaks. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "regex/options.h"

namespace steno::regex {

struct Automaton;  // automaton.h
class Re2Program;  // re2_program.h
class Scanner;     // scanner.h

// What the caller wants to know of a match. The less, the faster.
enum class Need : uint8_t { kExistence, kExtent, kGroups };

// Immutable, and thread-safe.
class Regex {
 public:
  static Result<std::shared_ptr<const Regex>, Error> Compile(std::string_view pattern,
                                                             const Options& options, Need need);
  Regex();
  ~Regex();

  size_t group_count() const { return group_count_; }
  bool has_back_references() const { return refers_; }
  // Whether RE2 alone finds the matches; and whether it also sets the groups, if they are needed.
  bool is_run_by_re2() const { return is_exact_; }
  bool is_divided_by_re2() const { return is_exact_ && !divides_; }

 private:
  friend class Search;

  Need need_ = Need::kExistence;
  size_t group_count_ = 0;
  bool shortest_ = false;
  bool refers_ = false;
  bool is_exact_ = false;  // otherwise `program_` is null, or only rules texts out
  bool divides_ = false;   // RE2's groups will not do
  std::unique_ptr<const Re2Program> program_;
  std::unique_ptr<const Automaton> automaton_;  // null if it is not needed
};

// The whole match, and with Need::kGroups each group. One that took no part has no data.
using Groups = std::vector<std::string_view>;

// The matches of one expression in one text. Thread-compatible.
class Search {
 public:
  // The text outlives it.
  Search(std::shared_ptr<const Regex> regex, std::string_view text);
  Search(Search&&) noexcept;
  ~Search();

  // Both fail with kTooComplex if back references take too many steps.
  Result<bool, Error> Matches();
  // Returns the first match that begins at or after the byte `from`; empty if there is none.
  // Constraints see the whole text. REQUIRES: the expression has more than Need::kExistence.
  Result<Groups, Error> Find(size_t from);

 private:
  Scanner& scanner();
  bool MayMatch();
  Result<Groups, Error> FindByRe2(size_t from);
  Result<Groups, Error> FindByAutomaton(size_t from);

  std::shared_ptr<const Regex> regex_;
  std::string_view text_;
  std::unique_ptr<Scanner> scanner_;  // null until it is needed
};

}  // namespace steno::regex
