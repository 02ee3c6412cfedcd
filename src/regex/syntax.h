// The syntax tree of a regular expression in PostgreSQL's dialect. Internal to the module. Pure.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "regex/char_set.h"
#include "regex/options.h"

namespace steno::regex {

inline constexpr uint32_t kUnbounded = UINT32_MAX;

// A test of the characters beside a position.
enum class Constraint : uint8_t {
  kTextBegin,
  kTextEnd,
  kLineBegin,
  kLineEnd,
  kWordBegin,
  kWordEnd,
  kBoundary,
  kNoBoundary,
};

enum class Preference : uint8_t { kNone, kLongest, kShortest };

// What decides how a match is divided: see "Regular Expression Matching Rules" in PostgreSQL's
// manual.
struct Traits {
  // Returns the traits of this followed by `next`: the first preference counts.
  Traits Then(const Traits& next) const {
    const bool decided = preference != Preference::kNone;
    const bool clash =
        decided && next.preference != Preference::kNone && next.preference != preference;
    return {decided ? preference : next.preference, mixed || next.mixed || clash,
            captures || next.captures, refers || next.refers};
  }
  // Neighbours take their text as one run, for as long as their joint traits are simple.
  bool is_simple() const { return !mixed && !captures && !refers; }

  Preference preference = Preference::kNone;
  bool mixed = false;     // has parts of both preferences
  bool captures = false;  // has a group
  bool refers = false;    // has a back reference
};

struct Node {
  enum class Kind : uint8_t {
    kSet,         // `number`: in Syntax::sets
    kConstraint,  // `constraint`
    kLook,        // one child, `ahead`, `negated`
    kReference,   // `number`: of the group
    kGroup,       // one child, `number`
    kSequence,    // any number of children
    kChoice,      // two or more
    kRepeat,      // one child, `min`, `max`, `lazy`
  };
  Kind kind = Kind::kSequence;
  Traits traits = {};
  uint32_t number = 0;
  uint32_t min = 0;
  uint32_t max = 0;
  Constraint constraint = Constraint::kTextBegin;
  bool lazy = false;
  bool ahead = false;
  bool negated = false;
  std::vector<Node> children = {};
};

struct Syntax {
  Node root;
  std::vector<CharSet> sets;
  uint32_t groups = 0;
  Options options;  // with those that the pattern embeds
};

Result<Syntax, Error> Parse(std::string_view pattern, const Options& options);

}  // namespace steno::regex
