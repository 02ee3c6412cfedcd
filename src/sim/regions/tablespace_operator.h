// TablespaceOperator: draws the tablespaces of a run, creates them, and changes them under load.
//
//   pg_default   any goal, or none
//   confined     its `regions` never change, so that DomicileWatch knows them at every moment
//   reference    begins with local_reads = 'fresh'
//   roaming      any goal
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/rng.h"
#include "kv/api/placement_goal.h"
#include "sim/cluster.h"
#include "sim/convergence.h"
#include "sim/regions/domicile_watch.h"

namespace steno::sim {

// Rows with this text are in the tablespace `confined` only.
inline constexpr std::string_view kConfinedText = "this row stays in its regions";
// It holds those rows, so it is never moved.
inline constexpr std::string_view kConfinedTable = "accounts_confined";

class TablespaceOperator {
 public:
  // `cluster` and `watch` outlive it.
  TablespaceOperator(SimCluster* cluster, DomicileWatch* watch, Rng rng,
                     std::function<void(std::string)> on_violation)
      : cluster_(cluster), watch_(watch), rng_(rng), on_violation_(std::move(on_violation)) {}

  // Creates the tablespaces. False if they are not placed by the deadline.
  bool Setup(Convergence* convergence, int64_t deadline_ns);
  // Draws where the tables go that Convergence's session creates from now on.
  bool ChooseDefaultFor(std::string_view workload, Convergence* convergence, int64_t deadline_ns);

  // Faults. Each returns what it has begun, or an empty string if it can do nothing now.
  std::string Alter();
  std::string MoveTable();
  // Fills a tablespace of its own that has `regions`, and drops it.
  std::string CreateAndDrop();
  bool is_busy() const { return running_.use_count() > 1; }

 private:
  // A crash destroys a task in its midst, and this with it.
  using Token = std::shared_ptr<const int>;
  using Change = std::function<Task<void>(SqlConnection*)>;

  bool RunAlone(const std::string& text, Convergence* convergence, int64_t deadline_ns);
  std::string Begin(std::string what, Change change);
  Task<void> RunChange(SqlConnection* sql, Change change, Token token);
  // Reports an error that neither a fault nor another change explains.
  Task<SqlAnswer> Try(SqlConnection* sql, std::string text);
  Task<void> RunAlter(SqlConnection* sql, std::string text);
  Task<void> RunMove(SqlConnection* sql, uint64_t which, std::string tablespace);
  Task<void> RunCreateAndDrop(SqlConnection* sql, std::string name, kv::PlacementGoal goal);
  Task<bool> Watch(SqlConnection* sql, std::string tablespace, DomicileWatch::Regions regions);

  SimCluster* const cluster_;
  DomicileWatch* const watch_;
  Rng rng_;
  const std::function<void(std::string)> on_violation_;
  const Token running_ = std::make_shared<const int>();
  DomicileWatch::Regions confined_to_;
  int changes_ = 0;
  int created_ = 0;
};

}  // namespace steno::sim
