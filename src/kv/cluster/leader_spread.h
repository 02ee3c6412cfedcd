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
// range goes to the leader of its partner, the anchor of most of its commits. A range and those
// that follow it are a family, which goes to the gateway of their summed requests.
//
// Families that share a range, such as an index, are companions. Partners and companions at one
// node are a group, which moves only as a whole until the node has too much to do. A group goes to
// a companion at another node, unless clients hold it where it is. That joins two groups, and it
// takes less evidence to stay joined than to join, so leases come to rest.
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

// A range that another one is written with (kv/store/policies/partner_tracker.h).
struct Partner {
  kv::RangeId range;
  kv::NodeId node;  // its leader; invalid if there is too little evidence to move for it
};

// How a range was used in the last minutes (kv/store/policies/gateway_tracker.h).
struct Use {
  std::map<kv::NodeId, uint64_t> requests = {};  // by gateway
  uint64_t commits = 0;
  int64_t lasted_ns = 0;  // from the first commit to the last
  // This node's clients have kept writing it, whichever node led it.
  bool was_used_from_here = false;
};

struct LedRange {
  kv::RangeId id;
  kv::Key index;      // what its first key is in (kv::keys::IndexPrefixOf)
  uint32_t load = 0;  // as in Share
  // The nodes that may take its lease now (range::LeaseTargets). No rule here names any other.
  std::vector<kv::NodeId> others;
  std::optional<Gateway> gateway = std::nullopt;
  std::optional<Partner> partner = std::nullopt;
  std::vector<Partner> companions = {};
  Use use = {};
  // A long transaction has locks there, which a transfer would drop. The range then moves only to
  // relieve a node that has too much to do.
  bool has_old_locks = false;
};

struct HandOver {
  kv::RangeId range;
  kv::NodeId to;
  std::vector<kv::RangeId> with = {};  // the rest of its group
  friend bool operator==(const HandOver&, const HandOver&) = default;
};

// Sets the gateway of the first range of each family that has one by its use, and none yet.
void FindGatewaysOfFamilies(kv::NodeId self, std::vector<LedRange>* led);

// `led`: by this node. `shares`: of the others; who is not there takes none. Of the ranges that
// could go to even out their number, one of an index of which this node leads most does.
std::optional<HandOver> NextHandOver(const std::vector<LedRange>& led,
                                     const std::map<kv::NodeId, Share>& shares);

}  // namespace steno::cluster
