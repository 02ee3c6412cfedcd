// Which range's leadership to give to another node, so that all have their share: a pure decision
// over what each store publishes.
//
// The parts of a core that requests take are evened out first, and then how many ranges each node
// leads: idle ones cost next to nothing, so that no number of them outweighs one that is busy. A
// range moves only where its new leader has less to do then than the old one had: so none goes back
// and forth, and a single range stays where it is.
//
// What the clients of one node alone use goes there first of all: whatever that one has to do if
// they read, and while it has a good part of a core left if they write. Under the same limit, a
// range goes to the leader of the range that it is written with. From then on they move as a group,
// until their node has too much to do.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "kv/api/types.h"

namespace steno::cluster {

// What a node leads.
struct Share {
  uint32_t ranges = 0;
  uint32_t load = 0;  // of a core, in thousandths
  friend bool operator==(const Share&, const Share&) = default;
};

// Whose clients ask for nearly all of a range.
struct Gateway {
  kv::NodeId node;
  bool writes = false;
  friend bool operator==(const Gateway&, const Gateway&) = default;
};

// The range that another one is mostly written with (kv/store/policies/write_partners.h).
struct Partner {
  kv::RangeId range;
  kv::NodeId node;  // its leader; invalid if there is too little evidence to move for it
};

struct LedRange {
  kv::RangeId id;
  kv::Key index;      // what its first key is in (kv::keys::IndexPrefixOf)
  uint32_t load = 0;  // as in Share
  // Where it could be served at once.
  std::vector<kv::NodeId> others;
  std::optional<Gateway> gateway = std::nullopt;
  std::optional<Partner> partner = std::nullopt;
};

struct HandOver {
  kv::RangeId range;
  kv::NodeId to;
  friend bool operator==(const HandOver&, const HandOver&) = default;
};

// `led`: by this node. `shares`: of the others; who is not there takes none. Of the ranges that
// could go to even out their number, one of an index of which this node leads most does.
std::optional<HandOver> NextHandOver(const std::vector<LedRange>& led,
                                     const std::map<kv::NodeId, Share>& shares);

}  // namespace steno::cluster
