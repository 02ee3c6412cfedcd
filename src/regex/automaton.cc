#include "regex/automaton.h"

#include <map>
#include <numeric>
#include <utility>

namespace steno::regex {
namespace {

void Adopt(Part child, Part* parent) {
  if (parent->groups_end == 0) parent->groups_begin = child.groups_begin;
  if (child.groups_end != 0) parent->groups_end = child.groups_end;
  parent->children.push_back(std::move(child));
}

class AutomatonBuilder {
 public:
  explicit AutomatonBuilder(const Syntax& syntax) : syntax_(syntax), groups_(syntax.groups + 1) {
    FindGroups(syntax.root);
  }

  std::optional<Automaton> Run() && {
    out_.root = Divisible(syntax_.root, NewFragment());
    if (too_large_) return std::nullopt;
    out_.forward = Graph(edges_, out_.states);
    for (Edge& edge : edges_) std::swap(edge.source, edge.target);
    out_.backward = Graph(edges_, out_.states);
    out_.sets = syntax_.sets;
    out_.options = syntax_.options;
    return std::move(out_);
  }

 private:
  void FindGroups(const Node& node) {
    if (node.kind == Node::Kind::kGroup) groups_[node.number] = &node;
    for (const Node& child : node.children) FindGroups(child);
  }

  uint32_t NewState() { return out_.states++; }
  Fragment NewFragment() { return {NewState(), NewState()}; }
  void Link(Fragment ends, Edge::Kind kind = Edge::Kind::kFree, uint32_t number = 0) {
    constexpr size_t kEdgesMax = 500'000;
    too_large_ = too_large_ || edges_.size() == kEdgesMax;
    if (!too_large_) edges_.push_back({ends.from, ends.to, kind, number});
  }

  void AddRun(std::span<const Node> items, Fragment ends) {
    if (items.empty()) Link(ends);
    for (const Node& item : items) {
      const uint32_t next = &item == &items.back() ? ends.to : NewState();
      Add(item, {std::exchange(ends.from, next), next});
    }
  }

  // Each number of repetitions has one path, so that ambiguity.h finds no ambiguity of its making.
  void AddRepeat(const Node& atom, uint32_t min, uint32_t max, Fragment ends) {
    const bool loops = max == kUnbounded;
    const uint32_t copies = !loops ? max : min > 0 ? min - 1 : 0;
    for (uint32_t i = 0; i < copies && !too_large_; ++i) {
      if (i >= min) Link(ends);
      const uint32_t next = NewState();
      Add(atom, {std::exchange(ends.from, next), next});
    }
    if (!loops || min == 0) Link(ends);
    if (!loops) return;
    const Fragment body = NewFragment();
    Link({ends.from, body.from});
    Add(atom, body);
    Link({body.to, body.from});
    Link({body.to, ends.to});
  }

  uint32_t NumberOfLook(const Node& look) {
    if (const auto known = looks_.find(&look); known != looks_.end()) return known->second;
    const Fragment fragment = NewFragment();
    Add(look.children[0], fragment);
    out_.looks.push_back({fragment, look.ahead, look.negated});
    return looks_[&look] = static_cast<uint32_t>(out_.looks.size() - 1);
  }

  void Add(const Node& node, Fragment ends) {
    constexpr int kDepthMax = 1000;  // references to groups with references go beyond the tree's
    too_large_ = too_large_ || depth_ == kDepthMax;
    if (too_large_) return;
    ++depth_;
    AddByKind(node, ends);
    --depth_;
  }

  void AddByKind(const Node& node, Fragment ends) {
    switch (node.kind) {
      case Node::Kind::kSet:
        return Link(ends, Edge::Kind::kSet, node.number);
      case Node::Kind::kConstraint:
        if (copies_ > 0) return Link(ends);
        return Link(ends, Edge::Kind::kConstraint, static_cast<uint32_t>(node.constraint));
      case Node::Kind::kLook:
        if (copies_ > 0) return Link(ends);
        return Link(ends, Edge::Kind::kLook, NumberOfLook(node));
      case Node::Kind::kReference:
        ++copies_;
        Add(*groups_[node.number], ends);
        --copies_;
        return;
      case Node::Kind::kSequence:
        return AddRun(node.children, ends);
      case Node::Kind::kGroup:
      case Node::Kind::kChoice:
        for (const Node& child : node.children) Add(child, ends);
        return;
      case Node::Kind::kRepeat:
        return AddRepeat(node.children[0], node.min, node.max, ends);
    }
  }

  Part DivisibleSequence(std::span<const Node> items, Fragment ends) {
    Part part{.kind = Part::Kind::kSequence};
    while (!items.empty()) {
      Traits run;
      size_t count = 0;
      for (; count < items.size() && run.Then(items[count].traits).is_simple(); ++count) {
        run = run.Then(items[count].traits);
      }
      const size_t taken = count == 0 ? 1 : count;
      const uint32_t next = taken == items.size() ? ends.to : NewState();
      const Fragment fragment = {std::exchange(ends.from, next), next};
      if (count == 0) {
        Adopt(Divisible(items[0], fragment), &part);
      } else {
        AddRun(items.first(count), fragment);
        Adopt({.fragment = fragment, .shortest = run.preference == Preference::kShortest}, &part);
      }
      items = items.subspan(taken);
    }
    if (part.children.size() == 1) return std::move(part.children[0]);
    return part;
  }

  Part DivisibleRepeat(const Node& node, Fragment ends) {
    const Node& atom = node.children[0];
    if (atom.kind == Node::Kind::kReference) {
      Add(node, ends);
      return {
          .kind = Part::Kind::kReference, .group = atom.number, .min = node.min, .max = node.max};
    }
    if (node.min == 1 && node.max == 1) return Divisible(atom, ends);
    if (node.min == 0 || node.traits.refers) {
      Add(node, ends);
      Part loop{.kind = Part::Kind::kLoop, .min = node.min, .max = node.max};
      Adopt(Divisible(atom, NewFragment()), &loop);
      return loop;
    }
    // Only the last repetition sets groups. The others take their text first, and as one.
    const Fragment others = {ends.from, NewState()};
    AddRepeat(atom, node.min - 1, node.max == kUnbounded ? kUnbounded : node.max - 1, others);
    Part part{.kind = Part::Kind::kSequence};
    Adopt({.fragment = others, .shortest = node.traits.preference == Preference::kShortest}, &part);
    Adopt(Divisible(atom, {others.to, ends.to}), &part);
    return part;
  }

  Part DivisibleByKind(const Node& node, Fragment ends) {
    Part part;
    if (too_large_ || (!node.traits.captures && !node.traits.refers)) {
      Add(node, ends);
    } else if (node.kind == Node::Kind::kReference) {
      Add(node, ends);
      part = {.kind = Part::Kind::kReference, .group = node.number};
    } else if (node.kind == Node::Kind::kGroup) {
      part = {.kind = Part::Kind::kGroup,
              .group = node.number,
              .groups_begin = node.number,
              .groups_end = node.number + 1};
      Adopt(Divisible(node.children[0], ends), &part);
    } else if (node.kind == Node::Kind::kChoice) {
      part.kind = Part::Kind::kChoice;
      for (const Node& child : node.children) {
        const Fragment branch = NewFragment();
        Link({ends.from, branch.from});
        Link({branch.to, ends.to});
        Adopt(Divisible(child, branch), &part);
      }
    } else {
      part = node.kind == Node::Kind::kRepeat ? DivisibleRepeat(node, ends)
                                              : DivisibleSequence(node.children, ends);
    }
    return part;
  }

  Part Divisible(const Node& node, Fragment ends) {
    Part part = DivisibleByKind(node, ends);
    part.fragment = ends;
    part.shortest = node.traits.preference == Preference::kShortest;
    part.refers = node.traits.refers;
    return part;
  }

  const Syntax& syntax_;
  std::vector<const Node*> groups_;
  std::map<const Node*, uint32_t> looks_;
  std::vector<Edge> edges_;
  Automaton out_;
  int depth_ = 0;
  int copies_ = 0;  // open copies of groups; their constraints do not hold where the copy is
  bool too_large_ = false;
};

}  // namespace

Graph::Graph(const std::vector<Edge>& edges, uint32_t states)
    : edges_(edges.size()), first_(states + 1) {
  for (const Edge& edge : edges) ++first_[edge.source];
  std::partial_sum(first_.begin(), first_.end(), first_.begin());
  for (const Edge& edge : edges) edges_[--first_[edge.source]] = edge;
}

std::optional<Automaton> Automaton::Of(const Syntax& syntax) {
  return AutomatonBuilder(syntax).Run();
}

}  // namespace steno::regex
