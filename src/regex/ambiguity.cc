#include "regex/ambiguity.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

namespace steno::regex {
namespace {

bool IsFlatItem(const Node& node) {
  if (node.kind == Node::Kind::kRepeat) return node.children[0].kind == Node::Kind::kSet;
  return node.kind != Node::Kind::kChoice && !node.traits.mixed &&
         std::ranges::all_of(node.children, IsFlatItem);
}

// RE2 keeps what an earlier repetition has set, where PostgreSQL has NULL.
bool MaySkipGroup(const Node& node, bool repeated) {
  if (!node.traits.captures) return false;
  const bool repeats = node.kind == Node::Kind::kRepeat;
  if (repeated && (node.kind == Node::Kind::kChoice || (repeats && node.min == 0))) return true;
  return std::ranges::any_of(node.children, [&](const Node& child) {
    return MaySkipGroup(child, repeated || (repeats && node.max > 1));
  });
}

// Follows pairs of paths that read the same text, and looks for two that part and meet again.
// Constraints count as always true.
class PairSearch {
 public:
  explicit PairSearch(const Automaton& automaton) : automaton_(automaton) {}

  bool FindsNone() {
    Visit(automaton_.root.fragment.from, automaton_.root.fragment.from);
    while (!pending_.empty() && !suspect_) {
      const auto [one, other] = pending_.back();
      pending_.pop_back();
      Advance(ExitsOf(one), ExitsOf(other));
    }
    return !suspect_;
  }

 private:
  struct Exits {
    std::vector<const Edge*> edges;  // that read a character
    bool accepts = false;
  };

  void Spend() {
    constexpr int kStepsMax = 20'000;
    suspect_ = suspect_ || ++steps_ > kStepsMax;
  }

  void Visit(uint32_t one, uint32_t other) {
    const std::pair<uint32_t, uint32_t> pair = std::minmax(one, other);
    if (visited_.insert(pair).second) pending_.push_back(pair);
  }

  const Exits& ExitsOf(uint32_t start) {
    const auto [entry, is_new] = exits_.try_emplace(start);
    Exits& exits = entry->second;
    if (!is_new) return exits;
    std::set<uint32_t> seen;
    for (std::vector<uint32_t> states = {start}; !states.empty() && !suspect_; Spend()) {
      const uint32_t state = states.back();
      states.pop_back();
      suspect_ = !seen.insert(state).second;
      exits.accepts = exits.accepts || state == automaton_.root.fragment.to;
      for (const Edge& edge : automaton_.forward.Leaving(state)) {
        if (edge.kind == Edge::Kind::kSet) {
          exits.edges.push_back(&edge);
        } else {
          states.push_back(edge.target);
        }
      }
    }
    return exits;
  }

  void Advance(const Exits& one, const Exits& other) {
    const bool have_parted = &one != &other;
    suspect_ = suspect_ || (have_parted && one.accepts && other.accepts);
    for (const Edge* const a : one.edges) {
      for (const Edge* const b : other.edges) {
        Spend();
        if (suspect_) return;
        if (!automaton_.sets[a->number].Overlaps(automaton_.sets[b->number])) continue;
        suspect_ = (have_parted || a != b) && a->target == b->target;
        Visit(a->target, b->target);
      }
    }
  }

  const Automaton& automaton_;
  std::map<uint32_t, Exits> exits_;
  std::set<std::pair<uint32_t, uint32_t>> visited_;
  std::vector<std::pair<uint32_t, uint32_t>> pending_;
  int steps_ = 0;
  bool suspect_ = false;
};

}  // namespace

bool IsFlat(const Syntax& syntax) {
  return syntax.root.kind == Node::Kind::kSequence &&
         std::ranges::all_of(syntax.root.children, IsFlatItem);
}

bool IsUnambiguous(const Syntax& syntax, const Automaton& automaton) {
  return !MaySkipGroup(syntax.root, /*repeated=*/false) && PairSearch(automaton).FindsNone();
}

}  // namespace steno::regex
