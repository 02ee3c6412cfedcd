// Scanner: runs fragments of an automaton over one text. A call takes at most the length of the
// text times the size of the fragment. Positions are byte offsets. Internal to the module. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "regex/automaton.h"

namespace steno::regex {

// Returns the character at `at`, and moves `at` behind it. REQUIRES: at < text.size().
uint32_t NextCharacter(std::string_view text, size_t* at);

class Scanner {
 public:
  // Both outlive it. It evaluates the lookarounds for the whole text.
  Scanner(const Automaton* automaton, std::string_view text);

  const Automaton& automaton() const { return automaton_; }
  std::string_view text() const { return text_; }

  // Element i says whether the fragment matches from `begin` to begin + i. Missing ones are false.
  std::vector<bool> Ends(Fragment fragment, size_t begin, size_t limit);
  // Element i says whether it matches from end - i to `end`. Missing ones are false.
  std::vector<bool> Begins(Fragment fragment, size_t end, size_t limit);
  // Returns the end of the shortest match at `begin`, or `limit` if there is none before it.
  size_t FirstEnd(Fragment fragment, size_t begin, size_t limit);
  // Says for each position whether a match of the whole pattern begins there.
  const std::vector<bool>& Starts();

  struct Pieces {
    size_t count = 0;  // 0: there is no such division
    size_t last_begin = 0;
  };
  // Divides the text into matches that are not empty. Each is the longest or shortest one that lets
  // the others reach `end`.
  Pieces Split(Fragment fragment, bool shortest, size_t begin, size_t end);

  // Counts work, and ends the current statement, if any, once that is cancelled.
  void Spend(size_t steps);
  size_t steps() const { return steps_; }

 private:
  static constexpr size_t kNowhere = SIZE_MAX;
  // A path that waits for a character. Of those that meet in a state, the first one survives.
  struct Thread {
    const Edge* edge = nullptr;
    size_t origin = 0;
  };

  void Begin(Fragment fragment, bool forward, size_t at);
  // Starts a path at the current position, after the others.
  void Seed() { Follow(start_, at_); }
  void SeedBeforeOthers();
  void Follow(uint32_t state, size_t origin);
  void Step();
  bool Allows(const Edge& edge) const;
  bool Holds(Constraint constraint) const;
  std::vector<bool> Reach(Fragment fragment, bool forward, size_t at, size_t limit);
  // Says for each position whether a match that began anywhere has got there.
  std::vector<bool> ReachFromAnywhere(Fragment fragment, bool forward);

  const Automaton& automaton_;
  const std::string_view text_;
  std::vector<std::vector<bool>> looks_;  // where each matches
  std::vector<bool> starts_;              // empty until it is needed
  size_t steps_ = 0;
  size_t polled_at_ = 0;

  // The current run.
  bool forward_ = true;
  uint32_t start_ = 0;
  uint32_t goal_ = 0;
  size_t at_ = 0;
  size_t arrived_from_ = kNowhere;  // the origin of the path that is at the goal
  std::vector<Thread> threads_;
  std::vector<Thread> previous_;
  std::vector<uint32_t> pending_;
  std::vector<size_t> visited_in_;  // the last round in which a path was in the state
  size_t round_ = 0;
};

}  // namespace steno::regex
