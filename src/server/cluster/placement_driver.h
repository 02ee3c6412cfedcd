// PlacementDriver: the shell around the planner (kv/cluster/planner.h). It runs on every node, and
// acts while the node leads range 1.
//
//   a round:  send each store its orders ─► reports ─► RangeTable ─► policy ─► MakePlan ─► orders
//
// All its knowledge comes from the stores and from range 1, so nothing is handed over when another
// node takes its place. Two drivers that act at once do no harm, since an order is valid for one
// generation of its range. Run() is one coroutine; the other methods are thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "kv/cluster/planner.h"
#include "kv/store/store.h"
#include "kv/txn/range_cache.h"
#include "server/cluster/load_requests.h"
#include "server/cluster/node_registry.h"
#include "server/cluster/placement_chores.h"
#include "server/services/inquiries.h"

namespace steno::server {

// The first byte of an inquiry that holds a cluster::PlannerRequest.
inline constexpr char kPlannerQuestion = '\x91';
// The first byte of an inquiry from PlaceForLoad.
inline constexpr char kLoadQuestion = '\x92';

struct PlacementStats {
  std::atomic<uint64_t> orders = 0;
  std::atomic<uint64_t> in_flight = 0;  // moves and merges
  std::atomic<uint64_t> loads_placed = 0;
  std::atomic<uint64_t> audits = 0;
  std::atomic<uint64_t> audit_differences = 0;
};

class PlacementDriver {
 public:
  // All pointers outlive the driver.
  struct Context {
    kv::NodeId self;
    kv::Db* db = nullptr;
    const Clock* clock = nullptr;
    store::Store* store = nullptr;
    const store::Messenger* messenger = nullptr;
    Inquiries* inquiries = nullptr;
    const kv::ClusterSettings* settings = nullptr;
    NodeRegistry* registry = nullptr;
    txn::RangeCache* ranges = nullptr;
    // From --replace-after. It counts while steno.replace_after has its default.
    int64_t replace_after_ns = 0;
  };

  PlacementDriver(const Context& context, Rng rng);
  ~PlacementDriver();

  // Never ends.
  Task<void> Run();
  // Answers the question of another node's driver.
  void Answer(std::string_view question, std::function<void(std::string)> reply);
  // Asks the planner, on whichever node it runs, to place the new range at `start` for a load of
  // `bytes`. Returns false if that takes too long.
  Task<bool> PlaceForLoad(kv::Key start, int64_t bytes);
  // Answers that question; the answer is empty unless the range is placed.
  std::string AnswerLoad(std::string_view question);
  const PlacementStats& stats() const { return stats_; }

 private:
  struct Term;

  // Returns the pause until the next round.
  Task<int64_t> Round(Term* term);
  Task<void> Exchange(Term* term);
  // Returns whether it has given an order.
  bool EndMerges(Term* term);
  // Returns false if the read has failed.
  Task<bool> RefreshPolicy(Term* term);
  Task<bool> RefreshTablespaces(Term* term);
  std::vector<cluster::NodeFacts> FactsOfNodes(Term* term, const kv::NodeRecords& records) const;
  Task<void> Plan(Term* term, cluster::ExpectedLoads loads);
  void Audit(Term* term);
  Task<void> UpdateNodeRecords(Term* term, const kv::NodeRecords& records);

  const Context context_;
  const int64_t started_ns_;
  Rng rng_;
  PlacementStats stats_;
  LoadRequests loads_;
  PlacementChores chores_{context_.db, context_.clock};
};

}  // namespace steno::server
