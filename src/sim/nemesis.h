// Nemesis: the faults of a run, drawn from its seed.
//
// Every now and then it picks one of the enabled faults and a victim, half of the time one who
// leads, begins the fault and plans its end. Faults overlap as they like. StopAll() ends every one
// of them. Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/rng.h"
#include "sim/cluster.h"
#include "sim/convergence.h"
#include "sim/network.h"
#include "sim/operator.h"
#include "sim/regions/tablespace_operator.h"
#include "sim/scheduler.h"

namespace steno::sim {

enum class Fault {
  kCrash,         // one node, now and then all of them; as a process or as a power cut
  kPause,         // a node stops and goes on later
  kPartition,     // a node, or a pair, is cut off both ways
  kOneWay,        // frames pass one way only
  kWeather,       // frames are lost, repeated, late, overtaken
  kSkew,          // clocks differ, within the bound
  kJump,          // a clock jumps beyond the bound, and back later
  kSlowDisk,      // writes take long
  kDiskFailure,   // a write or an fsync fails; the node has to end
  kStrobe,        // a clock goes to and fro every few milliseconds, within the bound
  kStallDisk,     // a write hangs; if it does for too long the node has to end
  kCancel,        // clients cancel their statements, whatever these are at
  kSwizzle,       // nodes' frames are held up, one node after another, and let go in another order
  kSpread,        // clocks jump at once, each by less than the bound, some ahead and some back
  kDrain,         // a node hands leadership over and is restarted, as for an upgrade
  kSplit,         // a range is split between two rows
  kLose,          // a node is gone for good, the others restart, and a new one may join
  kJoin,          // a new node joins
  kDecommission,  // a node is decommissioned, which may be cancelled
  kZone,          // all nodes of a zone crash for a while, or are lost for good
  kMerge,         // a boundary is unsplit, so that its ranges merge
  kCorrupt,       // one replica gets a version that the others lack
  kFullDisk,      // a disk, now and then all of them, is short of space or full
  kLink,          // one link is broken for long, in one direction or both
  kAhead,         // a clock is off by a second to a year, either way, until it is corrected
  kDelay,         // frames to a node, from it, or both, are late by up to seconds, for long
  kOffset,        // all clocks differ within the bound, from the start and without a step
  kStep,          // like kAhead, but most clocks or all are off together
  // These need a cluster with regions.
  kRegion,      // all nodes of a region crash for a while, or are lost for good
  kIsolate,     // a region is cut off from the two others
  kRegionLink,  // two regions are cut off from each other
  kRegionSkew,  // the clocks of a region differ from the others', within the bound
  kAlter,       // a tablespace gets another goal
  kMoveTable,   // a table goes to another tablespace
  kDropSpace,   // a tablespace is created, filled and dropped
};

// "crash", "pause", ... in the order of the enumeration.
const std::vector<std::string>& FaultNames();

struct NemesisOptions {
  std::set<Fault> faults;
  int64_t pause_min_ms = 300;
  int64_t pause_max_ms = 4'000;
  int64_t max_offset_us = 500'000;
  int64_t round_trip_max_us = 0;
  // For the faults that change tablespaces. It outlives the last strike.
  TablespaceOperator* tablespaces = nullptr;
};

class Nemesis {
 public:
  Nemesis(SimScheduler* scheduler, SimNetwork* network, SimCluster* cluster, NemesisOptions options,
          Rng rng, bool print);

  // Before the start: makes that many ranges begin at rows. False: not by then.
  bool SplitBetweenRows(int borders, Convergence* convergence, int64_t deadline_ns);
  // Before the nodes start.
  void SetOffsets();
  void Start();
  // No fault begins any more, and the present ones last until StopAll(). Only slow disks, delays
  // and bad weather end, because no bound holds for a statement that is slow but advances.
  void Hold();
  // All faults are over: every node runs that is not lost, the network is whole, clocks and disks
  // are good.
  void StopAll();
  // Cuts the link between two of the nodes that are not lost, and returns them.
  std::pair<int, int> BreakLink();

 private:
  void PlanNext();
  void Strike();
  // Notes the fault; one of these a Fault.
  void Begin(Fault fault, const std::string& what);
  void StrikeCrash();
  void CrashForAWhile(int n, CrashKind kind);
  void StrikePause();
  void StrikePartition();
  void StrikeOneWay();
  void StrikeWeather();
  void SetSkew(int n, int64_t skew_us);
  void StrikeSkew();
  void StrikeJump();
  void StrikeSlowDisk();
  void StrikeDiskFailure();
  void StrikeStrobe();
  void StrikeStallDisk();
  void StrikeCancel();
  // Again and again, until then.
  void CancelOften(int victim, int64_t end_ns);
  void StrikeSwizzle();
  void StrikeSpread();
  void StrikeDrain();
  void StrikeSplit();
  void StrikeLose();
  void StrikeZone();
  void StrikeFullDisk();
  void StrikeLink();
  void StrikeAhead();
  void StrikeStep();
  void SetFarOff(Fault fault, const std::set<int>& nodes);
  void StrikeDelay();
  void CorrectClocks();
  void StrikeOperation(Fault fault);
  void StrikeRegion();
  // `fault`: kIsolate or kRegionLink.
  void StrikeCutRegions(Fault fault);
  void StrikeRegionSkew();
  void StrikeTablespace(Fault fault);
  bool Drains(int n) const;
  // Until then.
  void Strobe(int victim, int64_t amplitude_us, int64_t end_ns);

  int Victim();
  // The members in the region of node `n`.
  std::set<int> RegionOf(int n) const;
  void CutBothWays(int a, int b);
  void CutOneWay(int from, int to);
  void SetDiskSpeed(int n, DiskSpeed speed);
  void RestartLater(int n);
  int64_t DurationNs(int64_t min_ms, int64_t max_ms) {
    return rng_.Between(min_ms, max_ms) * kNsPerMs;
  }
  // Unless all faults have been stopped by then.
  void Later(int64_t delay_ns, std::function<void()> work);

  SimScheduler* const scheduler_;
  SimNetwork* const network_;
  SimCluster* const cluster_;
  const NemesisOptions options_;
  const std::vector<Fault> faults_;
  const bool print_;
  Rng rng_;
  Operator operator_;
  bool stopped_ = false;
  std::set<int> far_off_;             // the nodes whose clocks kAhead or kStep has set
  std::set<int> stalled_;             // disks that may have a write hanging
  std::map<int, uint64_t> draining_;  // nodes, in which of their lives
};

}  // namespace steno::sim
