// What operators have decided about nodes and range boundaries. The records are ordinary keys in
// range 1, and the planner reads them.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/placement_goal.h"
#include "kv/api/txn.h"

namespace steno::kv {

enum class NodeStatus : uint8_t {
  kActive = 0,
  kDecommissioning = 1,
  kRemoved = 2,  // final
};

struct NodeRecord {
  NodeStatus status = NodeStatus::kActive;
  std::string locality = {};
  friend bool operator==(const NodeRecord&, const NodeRecord&) = default;
};
using NodeRecords = std::map<NodeId, NodeRecord>;

Task<KvResult<NodeRecords>> ReadNodeRecords(Db* db);
// Changes the node's record, or a new one, in a transaction. Returns the result.
Task<KvResult<NodeRecord>> UpdateNodeRecord(Db* db, NodeId node,
                                            std::function<void(NodeRecord*)> update);

// Where the nodes are, for whatever shows ranges to operators. Pure.
class NodeLocations {
 public:
  NodeLocations() = default;
  explicit NodeLocations(NodeRecords records);

  const NodeRecords& records() const { return records_; }
  // Empty if it has none, or no record.
  std::string_view RegionOfNode(NodeId node) const;
  // FindViolation, in which a node that leaves counts only for the ranges that it still holds.
  // Finds nothing while a replica is on a node without a record, which could be anywhere.
  std::optional<PlacementViolation> Check(const PlacementGoal& goal, const RangeInfo& range) const;

 private:
  NodeRecords records_;
  std::map<NodeId, std::string> staying_;
};

// A boundary without a record, as old stores have them, is kept.
struct BoundaryRecord {
  // It was made by SPLIT AT, and stays until UNSPLIT or DROP.
  bool kept = false;
  Timestamp since;
};
using BoundaryRecords = std::map<Key, BoundaryRecord, std::less<>>;

Task<KvResult<BoundaryRecords>> ReadBoundaryRecords(Txn* txn);
// Records these boundaries as of now.
Task<KvResult<bool>> WriteBoundaryRecords(Db* db, std::vector<Key> keys, bool kept);
// Deletes those of the records that have not changed.
Task<KvResult<bool>> DeleteBoundaryRecords(Db* db, BoundaryRecords records);
// Splits at `key`, so that the boundary may be merged away later unless SPLIT AT has asked for it.
Task<KvResult<bool>> SplitForNow(Db* db, Key key);

// Calls `visit` with each key and value in `span`.
Task<KvResult<bool>> ScanAll(Txn* txn, Span span,
                             std::function<void(KeyView, std::string_view)> visit);

}  // namespace steno::kv
