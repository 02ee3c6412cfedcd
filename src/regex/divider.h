// Divider: divides a match among the groups by PostgreSQL's rules. From left to right, and from the
// outside in, each part takes the longest or shortest text that leaves a match for the rest.
//
// Only a back reference can make a division fail, so that others have to be tried. That can take
// exponential time, so the steps are limited. Internal to the module. Pure.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "regex/scanner.h"

namespace steno::regex {

class Divider {
 public:
  // Both outlive it. `groups` has an element without data for each group, counted from 1.
  Divider(Scanner* scanner, std::vector<std::string_view>* groups);

  // Sets the groups in the part, or leaves them without data and returns false.
  // REQUIRES: the part's fragment matches from `begin` to `end`.
  bool Divide(const Part& part, size_t begin, size_t end);
  // If so, a false from Divide means nothing.
  bool has_given_up() const { return has_given_up_; }

 private:
  bool GoesOn(const Part& part);
  bool Matches(const Part& part, size_t begin, size_t end);
  void Forget(const Part& part);
  bool DivideSequence(const Part& part, size_t begin, size_t end);
  bool DivideLoop(const Part& loop, size_t begin, size_t end);
  bool SearchPieces(const Part& loop, size_t begin, size_t end);
  bool RepeatsGroup(const Part& reference, size_t begin, size_t end);

  Scanner& scanner_;
  std::vector<std::string_view>& groups_;
  const size_t steps_max_;
  bool has_given_up_ = false;
};

}  // namespace steno::regex
