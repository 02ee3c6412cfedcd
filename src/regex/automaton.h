// Automaton: a regular expression as a nondeterministic automaton, in which each part that matters
// to the groups is a fragment that can be run alone, in either direction. A back reference matches
// whatever its group could. Internal to the module. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "regex/syntax.h"

namespace steno::regex {

// None of its edges enters `from` or leaves `to`, and no other edge touches its inner states.
struct Fragment {
  uint32_t from = 0;
  uint32_t to = 0;
};

struct Edge {
  enum class Kind : uint8_t { kFree, kSet, kConstraint, kLook };
  uint32_t source = 0;
  uint32_t target = 0;
  Kind kind = Kind::kFree;
  uint32_t number = 0;  // of the set, the Constraint or the look
};

// The edges of one direction.
class Graph {
 public:
  Graph() = default;
  Graph(const std::vector<Edge>& edges, uint32_t states);

  std::span<const Edge> Leaving(uint32_t state) const {
    return {edges_.data() + first_[state], edges_.data() + first_[state + 1]};
  }

 private:
  std::vector<Edge> edges_;
  std::vector<uint32_t> first_;
};

// How a match is divided among the groups.
struct Part {
  enum class Kind : uint8_t { kPlain, kGroup, kReference, kSequence, kChoice, kLoop };
  Kind kind = Kind::kPlain;
  Fragment fragment = {};
  bool shortest = false;
  bool refers = false;  // so a text that the fragment matches may not fit
  uint32_t group = 0;   // of kGroup and kReference
  uint32_t min = 1;     // of kLoop and kReference
  uint32_t max = 1;
  // The groups in it, with its own.
  uint32_t groups_begin = 0;
  uint32_t groups_end = 0;
  std::vector<Part> children = {};
};

struct Lookaround {
  Fragment fragment;
  bool ahead = false;
  bool negated = false;
};

struct Automaton {
  // Returns nullopt if it would be too large.
  static std::optional<Automaton> Of(const Syntax& syntax);

  uint32_t states = 0;
  Graph forward;
  Graph backward;
  std::vector<CharSet> sets;
  std::vector<Lookaround> looks;  // each after those in it
  Part root;
  Options options;
};

}  // namespace steno::regex
