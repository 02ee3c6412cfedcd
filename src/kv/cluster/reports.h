// What the planner and the stores send each other, about once a second.
//
//   planner ── PlannerRequest: orders, notices ──► store
//           ◄── StoreReport: the store, and the ranges that it leads and that have changed ──
//
// Either may be lost or late. An order names the generation that it was planned for, and a leader
// ignores it at any other.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/range/descriptor.h"

namespace steno::cluster {

struct Order {
  enum class Kind : uint8_t {
    kAdd,          // a learner on `node`, or its non-voter, to replace `replica` if that is valid
    kRemove,       // `replica`; if that is the leader, it transfers its lease instead
    kBump,         // only raises the generation: stores the factor, aborts a merge, or thaws
    kFreeze,       // for a merge into `other`
    kMerge,        // the frozen `other` into this range
    kAudit,        // every replica reports its checksum under `audit`
    kSetGoal,      // `other` has the goal's fields, and the replicas that are outside its regions
    kAddNonVoter,  // on `node`, in place of the non-voter `replica` if that is valid
  };

  Kind kind = Kind::kBump;
  kv::RangeId range = {};
  uint64_t generation = 0;
  uint32_t replication_factor = 0;  // for the next descriptor
  kv::NodeId node = {};
  raft::ReplicaId replica = {};
  range::RangeDescriptor other = {};
  uint64_t audit = 0;

  bool adds_replica() const { return kind == Kind::kAdd || kind == Kind::kAddNonVoter; }
  // With kAdd and kRemove: a second node whose replica joins or leaves in the same change. It
  // travels in `other`.
  kv::NodeId partner() const {
    return other.replicas.empty() ? kv::NodeId() : other.replicas[0].node;
  }
  void set_partner(kv::NodeId second) { other.replicas = {{.node = second, .id = {}}}; }
};

// A committed descriptor that may prove that a store's replica of `range` is obsolete.
struct Notice {
  kv::RangeId range;
  range::RangeDescriptor proof;
};

struct PlannerRequest {
  // Copied from the last report that the planner has; 0: it needs all ranges.
  uint64_t life = 0;
  uint64_t version = 0;
  std::vector<Order> orders = {};
  std::vector<Notice> notices = {};

  std::string Encode() const;
  static std::optional<PlannerRequest> Decode(std::string_view bytes);
};

// A range, as its leader sees it.
struct RangeReport {
  range::RangeDescriptor descriptor;
  uint64_t term = 0;
  uint64_t bytes = 0;
  uint32_t load = 0;        // thousandths of a core
  kv::NodeId gateway = {};  // see LoadBalancer::PreferredNodeOf
  // The nodes of replicas that do not answer, or are far behind.
  std::vector<kv::NodeId> lagging = {};
  friend bool operator==(const RangeReport&, const RangeReport&) = default;
};

// A replica that a store holds.
struct HeldReplica {
  kv::RangeId range;
  raft::ReplicaId id;
  // The descriptor's generation, or one less if the replica has applied its own removal. A later
  // descriptor without the replica proves it obsolete.
  uint64_t generation = 0;
  kv::Key start;
};

struct StoreReport {
  // Differs in each process.
  uint64_t life = 0;
  uint64_t version = 0;
  std::string locality;
  // Whether it accepts replicas: it is not draining, and has space above its reserve.
  bool accepts = false;
  bool damaged = false;
  uint32_t disk_percent = 0;
  uint32_t replicas = 0;
  // Only the ranges that have changed since the request's version.
  std::vector<RangeReport> led;
  // Replicas that do not hear from a leader, and a few others in turn.
  std::vector<HeldReplica> held;
  // Replicas whose frozen state would survive a crash.
  std::vector<HeldReplica> frozen;
  // The latest finished audit.
  uint64_t audit = 0;
  uint64_t checksum = 0;

  std::string Encode() const;
  static std::optional<StoreReport> Decode(std::string_view bytes);
};

}  // namespace steno::cluster
