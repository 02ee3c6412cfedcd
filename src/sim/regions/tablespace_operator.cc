#include "sim/regions/tablespace_operator.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "absl/strings/str_join.h"
#include "sim/regions/goal_checks.h"
#include "sim/sql_workload.h"
#include "sql/catalog/objects/tablespace_options.h"
#include "sql/types/sqlstate.h"

namespace steno::sim {
namespace {

enum DrawnTablespace : uint8_t { kDefaultSpace, kConfinedSpace, kReferenceSpace, kRoamingSpace };
constexpr std::array<std::string_view, 4> kTablespaceNames = {"pg_default", "confined", "reference",
                                                              "roaming"};
using DrawnGoals = std::array<kv::PlacementGoal, kTablespaceNames.size()>;

// One or two of the three.
std::vector<std::string> DrawRegions(Rng* rng) {
  std::vector<std::string> regions = {"r0", "r1", "r2"};
  for (int left_out = rng->Chance(1, 4) ? 2 : 1; left_out > 0; --left_out) {
    regions.erase(regions.begin() + static_cast<int64_t>(rng->Below(regions.size())));
  }
  return regions;
}

// The nodes may be unable to meet it.
kv::PlacementGoal DrawGoal(Rng* rng) {
  kv::PlacementGoal goal;
  if (rng->Chance(2, 3)) goal.home = fmt::format("r{}", rng->Below(3));
  goal.survive = static_cast<kv::Survive>(rng->Below(3));
  if (rng->Chance(1, 4)) goal.regions = DrawRegions(rng);
  if (rng->Chance(1, 2)) goal.local_reads = static_cast<kv::LocalReadMode>(rng->Between(1, 3));
  return goal;
}

// Confined rows may then enter the operation log, and would leave with it when pg_default widens.
bool KeepsLogWithin(const kv::PlacementGoal& of_default, const std::vector<std::string>& regions) {
  return !of_default.regions.empty() && std::ranges::includes(regions, of_default.regions);
}

DrawnGoals DrawMeetableGoals(const StayingNodes& nodes, Rng* rng) {
  // With few nodes, some goals of pg_default leave no way to confine another tablespace.
  constexpr int kTriesMax = 50;
  DrawnGoals goals;
  for (size_t next = 0, tries = 0; next < goals.size();) {
    kv::PlacementGoal goal = DrawGoal(rng);
    if (next == kDefaultSpace && rng->Chance(1, 4)) goal = {};
    if (next == kConfinedSpace) goal.regions = DrawRegions(rng);
    if (next == kReferenceSpace) goal.local_reads = kv::LocalReadMode::kFresh;
    if (next == kRoamingSpace && rng->Chance(1, 3)) goal.local_reads = kv::LocalReadMode::kStale;
    const bool is_logged =
        next == kConfinedSpace && KeepsLogWithin(goals[kDefaultSpace], goal.regions);
    // DrawRegions leaves range 1 at most two.
    const bool outlasts_first_range = goal.survive == kv::Survive::kRegion &&
                                      next != kDefaultSpace &&
                                      !goals[kDefaultSpace].regions.empty();
    if (!is_logged && !outlasts_first_range &&
        CanMeet(next == kDefaultSpace ? goal : goal.Or(goals[kDefaultSpace]), nodes)) {
      goals.at(next++) = std::move(goal);
    } else if (++tries % kTriesMax == 0) {
      next = 0;
    }
  }
  return goals;
}

std::string OptionsOf(const kv::PlacementGoal& goal) {
  sql::Tablespace tablespace;
  tablespace.goal = goal;
  return absl::StrJoin(sql::TablespaceOptionTexts(tablespace), ", ");
}

std::string CreateStatement(std::string_view name, const kv::PlacementGoal& goal) {
  return fmt::format("CREATE TABLESPACE {}{}", name,
                     goal.empty() ? "" : " WITH (" + OptionsOf(goal) + ")");
}

// `*why` has the last error.
Task<bool> RunSetupStatement(SqlConnection* sql, std::string text,
                             std::shared_ptr<std::string> why) {
  sql->UsePrepared(false);
  const SqlAnswer answer = co_await sql->Run(std::move(text));
  if (answer.has_value()) co_return true;
  *why = answer.error().message + " " + answer.error().detail;
  co_return answer.error().sqlstate == sql::sqlstate::kDuplicateObject;
}

}  // namespace

bool TablespaceOperator::RunAlone(const std::string& text, Convergence* convergence,
                                  int64_t deadline_ns) {
  const auto why = std::make_shared<std::string>("it does not end");
  const auto run = [text, why](Gateway at) { return RunSetupStatement(at.sql, text, why); };
  if (convergence->RunUntilTrue(0, run, deadline_ns)) return true;
  on_violation_(fmt::format("{}: {}{}", text, *why, convergence->DescribeReplicas()));
  return false;
}

bool TablespaceOperator::Setup(Convergence* convergence, int64_t deadline_ns) {
  StayingNodes nodes;
  for (const int n : cluster_->members()) nodes[SimCluster::id(n)] = cluster_->LocalityOf(n);
  const DrawnGoals goals = DrawMeetableGoals(nodes, &rng_);
  for (size_t i = 0; i < goals.size(); ++i) {
    const kv::PlacementGoal& goal = goals.at(i);
    if (i == kDefaultSpace && goal.empty()) continue;
    const std::string text = i == kDefaultSpace
                                 ? "ALTER TABLESPACE pg_default SET (" + OptionsOf(goal) + ")"
                                 : CreateStatement(kTablespaceNames.at(i), goal);
    if (!RunAlone(text, convergence, deadline_ns)) return false;
  }
  confined_to_ = goals[kConfinedSpace].regions;
  watch_->ConfineText(std::string(kConfinedText), confined_to_);
  const auto watch = [this](Gateway at) { return Watch(at.sql, "confined", confined_to_); };
  return convergence->RunUntilTrue(0, watch, deadline_ns);
}

bool TablespaceOperator::ChooseDefaultFor(std::string_view workload, Convergence* convergence,
                                          int64_t deadline_ns) {
  size_t chosen = rng_.Below(kTablespaceNames.size());
  if (rng_.Chance(1, 2)) {
    if (workload == "sql_register" || workload == "sql_bulk") chosen = kReferenceSpace;
    if (workload == "sql_index" || workload == "sql_stream") chosen = kConfinedSpace;
  }
  return RunAlone(fmt::format("SET default_tablespace = {}", kTablespaceNames.at(chosen)),
                  convergence, deadline_ns);
}

Task<bool> TablespaceOperator::Watch(SqlConnection* sql, std::string tablespace,
                                     DomicileWatch::Regions regions) {
  std::string text = fmt::format("SELECT oid FROM pg_tablespace WHERE spcname = '{}'", tablespace);
  const SqlAnswer found = co_await Try(sql, std::move(text));
  if (!found.has_value() || found->rows.empty()) co_return false;
  watch_->Confine(static_cast<kv::TablespaceId>(found->Int(0, 0)), std::move(regions));
  co_return true;
}

Task<SqlAnswer> TablespaceOperator::Try(SqlConnection* sql, std::string text) {
  // A goal cannot be met, a tablespace is not placed yet, or a workload has dropped the table.
  static constexpr std::array<std::string_view, 3> kRefusals = {
      sql::sqlstate::kInvalidParameterValue, sql::sqlstate::kObjectNotInPrerequisiteState,
      sql::sqlstate::kUndefinedTable};
  SqlAnswer answer = co_await sql->Run(text);
  if (answer.has_value()) co_return answer;
  const sql::SqlError& error = answer.error();
  ++cluster_->counters()["tablespaces: sqlstate " + error.sqlstate];
  // A move fills every index, also the unique one that sql_index is still building over duplicates.
  if (error.sqlstate == sql::sqlstate::kUniqueViolation && text.starts_with("ALTER TABLE items ")) {
    co_return answer;
  }
  if (!FaultsCanCause(error.sqlstate) && std::ranges::count(kRefusals, error.sqlstate) == 0) {
    on_violation_(fmt::format("{}: unexpected error {}: {}", text, error.sqlstate, error.message));
  }
  co_return answer;
}

std::string TablespaceOperator::Begin(std::string what, Change change) {
  constexpr int kAtOnceMax = 3;
  // Each change has its own connection, because an earlier one may still be waiting.
  constexpr int kFirstClient = -100'000;
  const auto n = static_cast<int>(rng_.Below(static_cast<uint64_t>(cluster_->size())));
  if (!cluster_->running(n) || running_.use_count() > kAtOnceMax) return "";
  SqlConnection* const sql = cluster_->gateway(n, kFirstClient - ++changes_).sql;
  cluster_->SpawnClient(n, RunChange(sql, std::move(change), running_));
  return fmt::format("{}, through n{}", what, n + 1);
}

Task<void> TablespaceOperator::RunChange(SqlConnection* sql, Change change, Token token) {
  // The planner goes on after a statement that has stopped waiting for it.
  const SqlAnswer set = co_await Try(sql, "SET statement_timeout = '15s'");
  if (set.has_value()) co_await change(sql);
  co_await sql->Close();
  token.reset();
}

std::string TablespaceOperator::Alter() {
  const size_t which = rng_.Below(kTablespaceNames.size());
  kv::PlacementGoal goal = DrawGoal(&rng_);
  if (which == kConfinedSpace || (which == kDefaultSpace && KeepsLogWithin(goal, confined_to_))) {
    goal.regions.clear();
  }
  std::string change = "SET (" + OptionsOf(goal) + ")";
  if (goal.empty() || rng_.Chance(1, 4)) {
    constexpr std::array kOptions = {"home", "survive", "local_reads", "regions"};
    change = fmt::format("RESET ({})", kOptions.at(rng_.Below(which == kConfinedSpace ? 3 : 4)));
  }
  const std::string text =
      fmt::format("ALTER TABLESPACE {} {}", kTablespaceNames.at(which), change);
  return Begin(text, [this, text](SqlConnection* sql) { return RunAlter(sql, text); });
}

Task<void> TablespaceOperator::RunAlter(SqlConnection* sql, std::string text) {
  const SqlAnswer answer = co_await Try(sql, std::move(text));
  if (answer.has_value()) ++cluster_->counters()["tablespaces: altered"];
}

std::string TablespaceOperator::MoveTable() {
  const uint64_t which = rng_.Next();
  const std::string to(kTablespaceNames.at(rng_.Below(kTablespaceNames.size())));
  return Begin("move a table to " + to,
               [this, which, to](SqlConnection* sql) { return RunMove(sql, which, to); });
}

Task<void> TablespaceOperator::RunMove(SqlConnection* sql, uint64_t which, std::string tablespace) {
  std::string text = fmt::format(
      "SELECT tablename FROM pg_tables WHERE schemaname = 'public' AND tablename <> '{}'"
      " AND tablename NOT LIKE 'passing%' ORDER BY 1",
      kConfinedTable);
  const SqlAnswer tables = co_await Try(sql, std::move(text));
  if (!tables.has_value() || tables->rows.empty()) co_return;
  text = fmt::format("ALTER TABLE {} SET TABLESPACE {}",
                     tables->rows[which % tables->rows.size()][0].value_or(""), tablespace);
  const SqlAnswer moved = co_await Try(sql, std::move(text));
  if (moved.has_value()) ++cluster_->counters()["tablespaces: tables moved"];
}

std::string TablespaceOperator::CreateAndDrop() {
  // An interrupted one keeps its ranges, which cost every event of the rest of the run a little.
  constexpr int kCreatedMax = 3;
  if (created_ == kCreatedMax) return "";
  const std::string name = fmt::format("passing{}", created_);
  const kv::PlacementGoal goal = {.survive = kv::Survive::kZone, .regions = confined_to_};
  std::string what = Begin("create and drop " + name, [this, name, goal](SqlConnection* sql) {
    return RunCreateAndDrop(sql, name, goal);
  });
  if (!what.empty()) ++created_;
  return what;
}

Task<void> TablespaceOperator::RunCreateAndDrop(SqlConnection* sql, std::string name,
                                                kv::PlacementGoal goal) {
  std::string create = CreateStatement(name, goal);
  SqlAnswer answer = co_await Try(sql, create);
  if (!answer.has_value() && answer.error().sqlstate == sql::sqlstate::kInvalidParameterValue) {
    // The home that it inherits has too few zones.
    goal.survive = kv::Survive::kUnset;
    create = CreateStatement(name, goal);
    answer = co_await Try(sql, create);
  }
  // After an error it may exist all the same, and must take no row before it is placed.
  const bool exists = co_await Watch(sql, name, goal.regions);
  if (!exists) co_return;
  std::string text = fmt::format(
      "CREATE TABLE {0} TABLESPACE {0} AS SELECT g FROM generate_series(1, 20) g", name);
  answer = co_await Try(sql, std::move(text));
  text = "DROP TABLE IF EXISTS " + name;
  answer = co_await Try(sql, std::move(text));
  text = "DROP TABLESPACE " + name;
  answer = co_await Try(sql, std::move(text));
  if (answer.has_value()) ++cluster_->counters()["tablespaces: dropped"];
}

}  // namespace steno::sim
