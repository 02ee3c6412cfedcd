// Runs the models: with all rules nothing may be wrong in any scenario, what is wanted must be
// possible, and each rule that is left out must be missed. Prints a line a run.
//   --quick   leaves out the scenarios that take longer than a second or two
//   --traces  shows also how it comes to what was found
//   --long    runs the scenarios with more timestamps and recoverers: some 15 minutes and 6 GB
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "commit_model.h"
#include "explorer.h"
#include "lock_model.h"

namespace {

constexpr int kX = 1, kY = 2, kZ = 4;
constexpr uint64_t kStatesMax = 60'000'000;

// Keys x, y, z are 0, 1, 2, each in a range of its own unless said otherwise. Of transactions that
// meet, the first is the older one.
std::vector<Scenario> Scenarios() {
  return {
      {.name = "two writers",
       .txns = {{{0, 1}, kX | kY, 1, 1}, {{1, 0}, kX | kY, 1, 2}},
       .parallel = true},
      {.name = "two writers, told late",
       .txns = {{{0, 1}, kX | kY, 1, 1}, {{1, 0}, kX | kY, 1, 2}}},
      {.name = "two writers, new lease",
       .txns = {{{0, 1}, kX | kY, 1, 1}, {{1, 0}, kX | kY, 1, 1}},
       .parallel = true,
       .lease_changes = 1},
      {.name = "writer and reader, new leases",
       .txns = {{{0}, kX | kY, 1, 1}, {{1, 0}, 0, 1, 4}},
       .parallel = true,
       .recoverers = 2,
       .lease_changes = 2},
      {.name = "old requests",
       .txns = {{{0}, kX | kY, 1, 1}, {{1}, 0, 1, 3}},
       .parallel = true,
       .recoverers = 2,
       .expiry = true,
       .gives_up = true,
       .late_intents = true},
      {.name = "old requests, told late",
       .txns = {{{0}, kX | kY, 1, 1}, {{1}, 0, 1, 3}},
       .recoverers = 2,
       .expiry = true,
       .gives_up = true,
       .late_intents = true},
      {.name = "old requests, two writers",
       .txns = {{{0}, kX | kY, 1, 1}, {{1}, kX | kY, 1, 1}},
       .parallel = true,
       .top = 3,
       .expiry = true,
       .gives_up = true,
       .late_intents = true},
      {.name = "three ranges",
       .txns = {{{0}, kX | kY | kZ, 1, 1}, {{2, 1}, kY | kZ, 1, 1}},
       .parallel = true,
       .top = 3},
      {.name = "write skew and a reader",
       .txns = {{{0}, kY, 1, 1}, {{1}, kX, 1, 1}, {{0, 1}, 0, 1, 3}},
       .parallel = true,
       .top = 3},
      {.name = "three writers",
       .txns = {{{0}, kY | kZ, 1, 1}, {{1}, kX | kZ, 1, 1}, {{2}, kX | kY, 1, 1}},
       .parallel = true,
       .top = 3,
       .recoverers = 0},
  };
}

std::vector<Scenario> SpecialScenarios() {
  return {
      {.name = "checks in the stage",
       .txns = {{.reads = {0, 2}, .writes = kX | kY, .checks_with = 1}, {{0}, kZ, 1, 3}},
       .parallel = true},
      {.name = "checks in two stages, new lease",
       .txns = {{.reads = {2}, .writes = kX | kY, .checks_with = 1},
                {.reads = {0}, .writes = kY | kZ, .checks_with = 2}},
       .parallel = true,
       .lease_changes = 1},
      {.name = "nobody recovers",
       .txns = {{{1}, kX | kZ, 1, 2}, {{0}, kY | kZ, 1, 2}},
       .recoverers = 0},
      {.name = "hot keys", .txns = {{{2}, kX | kY}}, .top = 7, .recoverers = 0, .hot = true},
      {.name = "one proposal",
       .txns = {{{0, 1}, kX, 1, 2}, {{0, 1}, kY, 1, 2}, {{0, 1}, 0, 1, 3}},
       .single = true,
       .lease_changes = 1,
       .expiry = true},
      {.name = "one proposal among others",
       .txns = {{{0, 1}, kX, 1, 2}, {{0}, kX | kY, 1, 1}, {{2}, kY, 1, 2}},
       .single = true,
       .top = 3},
      {.name = "split",
       .txns = {{{0}, kX | kY, 1, 1}, {{1}, kX | kY, 1, 2}},
       .parallel = true,
       .single = true,
       .splits = true,
       .top = 3},
      {.name = "clocks, x and z together",
       .range_of = {0, 1, 0},
       .txns = {{{}, kX | kY, 1, 1, true}, {{2, 0}, 0}},
       .parallel = true,
       .max_offset = 1,
       .now_max = 1},
      {.name = "clocks",
       .txns = {{{}, kX | kZ, 1, 1, true}, {{1, 0}, 0}},
       .parallel = true,
       .max_offset = 1,
       .now_max = 1},
      {.name = "clocks, told late, new lease",
       .txns = {{{}, kX | kZ, 1, 1, true}, {{1, 0}, 0}},
       .lease_changes = 1,
       .max_offset = 1,
       .now_max = 1},
  };
}

// The routes "record last", and "exact" if it travels with its checks.
std::vector<Scenario> RouteScenarios() {
  return {
      {.name = "record last",
       .txns = {{{0, 1}, kX | kY, 1, 1}, {{1, 0}, kX | kY, 1, 2}},
       .parallel = true,
       .lease_changes = 1,
       .record_last = true},
      {.name = "record last, old requests",
       .txns = {{{0}, kX | kY, 1, 1}, {{1}, 0, 1, 3}},
       .parallel = true,
       .recoverers = 2,
       .expiry = true,
       .gives_up = true,
       .late_intents = true,
       .record_last = true},
      {.name = "checks in one proposal",
       .txns = {{.reads = {0, 1}, .writes = kX, .checks_with = 0}, {{0}, kY | kZ, 1, 3}},
       .parallel = true,
       .single = true,
       .expiry = true},
  };
}

std::vector<Scenario> AllScenarios() {
  std::vector<Scenario> all = Scenarios();
  for (Scenario& scenario : SpecialScenarios()) all.push_back(std::move(scenario));
  for (Scenario& scenario : RouteScenarios()) all.push_back(std::move(scenario));
  return all;
}

// A model in which nothing ever happens would find nothing wrong.
struct Wish {
  const char* what;
  bool (*reached)(const CommitModel::State&);
  const char* scenario;
};

const Wish kWishes[] = {
    {"all three commit",
     [](const CommitModel::State& s) {
       return s.txns[0].committed_at != 0 && s.txns[1].committed_at != 0 &&
              s.txns[2].committed_at != 0;
     },
     "one proposal among others"},
    {"both commit, one after it has moved twice",
     [](const CommitModel::State& s) {
       return s.txns[0].committed_at == 3 && s.txns[1].committed_at != 0;
     },
     "two writers"},
    {"recovery commits what its coordinator tries",
     [](const CommitModel::State& s) {
       return s.txns[0].committed_at != 0 && s.txns[0].phase == Phase::kWriting;
     },
     "two writers"},
    {"a commit across a split",
     [](const CommitModel::State& s) {
       return s.split && s.txns[0].told_of_split && s.txns[0].committed_at;
     },
     "split"},
    {"a slow clock reads what a fast one wrote",
     [](const CommitModel::State& s) {
       return s.txns[1].told == Told::kCommitted && s.txns[1].seen[0] > 0;
     },
     "clocks"},
};

struct Mistake {
  const char* what;
  bool Rules::* rule;
  const char* scenario;
};

const Mistake kMistakes[] = {
    {"an intent may stand above T", &Rules::exact_intents, "writer and reader, new leases"},
    {"intents are moved, not written again", &Rules::rewrite_all, "clocks, x and z together"},
    {"a refusal is believed without the record", &Rules::ask_record, "two writers"},
    {"who gives up says 'failed' at once", &Rules::record_tells_failure, "old requests"},
    {"a coordinator resolves without the record", &Rules::record_resolves, "two writers"},
    {"an intent without a record just goes", &Rules::tombstone, "two writers"},
    {"recovery does not mark missing keys", &Rules::recovery_marks, "two writers"},
    {"recovery decides about any T", &Rules::recovery_conditional, "two writers"},
    {"a record goes before it expires", &Rules::keep_until_expired, "old requests"},
    {"a record goes before its intents", &Rules::keep_until_resolved, "old requests"},
    {"a record stays behind in a split", &Rules::record_by_key, "split"},
    {"a late stage request takes T back", &Rules::late_stage_refused, "two writers"},
    {"an answer for T counts for T'", &Rules::answers_by_time, "two writers"},
    {"no refresh", &Rules::refresh, "two writers"},
    {"refresh beside the stage request", &Rules::refresh_first, "two writers"},
    {"an intent does not wait for its checks", &Rules::checks_gate_intent, "checks in the stage"},
    {"a failed check is told at once", &Rules::failed_check_asks, "checks in the stage"},
    {"a commit moves on before its checks", &Rules::move_waits_for_checks, "checks in the stage"},
    {"refresh leaves no marks", &Rules::refresh_marks, "two writers"},
    {"refresh overlooks intents", &Rules::refresh_sees_intents, "two writers"},
    {"refresh waits for intents", &Rules::yields, "nobody recovers"},
    {"who refuses does not hold reads back", &Rules::holds_back, "hot keys"},
    {"one proposal picks its own time", &Rules::single_exact, "one proposal"},
    {"a refusal may be taken back", &Rules::refusal_marks, "one proposal among others"},
    {"a new lease knows no reads", &Rules::low_water, "one proposal"},
    {"own marks allow writes below them", &Rules::own_marks_bind, "two writers"},
    {"reads pass intents below them", &Rules::reads_wait, "two writers"},
    {"reads pass uncertain intents", &Rules::uncertain_intents, "clocks"},
    {"reads look past what has not committed", &Rules::only_committed, "two writers"},
    {"an intent settled in passing leaves no trace", &Rules::leaves_trace, "two writers"},
    {"one range's clock stands for others", &Rules::narrow_by_range, "clocks"},
    {"a deciding record goes with the intents", &Rules::record_follows_intents, "record last"},
    {"a late record follows an unrecorded abort", &Rules::tombstone, "record last"},
    {"one proposal does not wait for its checks", &Rules::checks_gate_single,
     "checks in one proposal"},
    {"one proposal ignores an aborted record", &Rules::abort_refuses_single,
     "checks in one proposal"},
    {"one proposal's failed check is told at once", &Rules::failed_check_asks,
     "checks in one proposal"},
};

// Transactions lock row a, read one, write one.
std::vector<LockModel> LockScenarios() {
  return {
      {.name = "guard row", .txns = {{true, 1, 2}, {true, 2, 1}, {true, 1, 1}}, .lease_changes = 2},
      {.name = "guard row, shared", .txns = {{false, 2, 1}, {true, 1, 2}}, .lease_changes = 2},
      {.name = "foreign key",
       .txns = {{false, 1, 1}, {true, 1, 0}, {false, 2, 2}},
       .lease_changes = 2},
      {.name = "lock overtaken", .txns = {{true, 0, 0}, {true, 0, 0, true}}},
  };
}

struct LockMistake {
  const char* what;
  bool LockRules::* rule;
  const char* scenario;
};

const LockMistake kLockMistakes[] = {
    {"only versions of locked rows are proven", &LockRules::prove_possession, "guard row"},
    {"only versions: a child without a parent", &LockRules::prove_possession, "foreign key"},
    {"only possession of locks is proven", &LockRules::prove_versions, "lock overtaken"},
    {"a lock comes without the row's floor", &LockRules::floor_with_lock, "guard row"},
};

bool traces = false;

// More than half a million states each.
const char* const kLong[] = {"two writers, new lease",
                             "writer and reader, new leases",
                             "old requests",
                             "old requests, told late",
                             "old requests, two writers",
                             "checks in two stages, new lease",
                             "three ranges",
                             "three writers",
                             "split",
                             "clocks, x and z together",
                             "clocks, told late, new lease"};

bool IsLong(const Scenario& scenario) {
  return std::any_of(std::begin(kLong), std::end(kLong),
                     [&scenario](const char* name) { return scenario.name == name; });
}

std::vector<Scenario> Longer(const std::vector<Scenario>& all) {
  std::vector<Scenario> longer;
  for (Scenario scenario : all) {
    if (scenario.recoverers == 1) {
      scenario.recoverers = 2;
      longer.push_back(scenario);
      scenario.recoverers = 1;
    }
    if (scenario.max_offset > 0) {
      scenario.now_max = 2;
    } else {
      ++scenario.top;
    }
    longer.push_back(scenario);
  }
  return longer;
}

template <typename AnyModel>
bool Run(const AnyModel& model, const std::string& name, bool must_be_wrong) {
  const auto begin = std::chrono::steady_clock::now();
  const Found found = Explorer<AnyModel>(model, kStatesMax).Run();
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
  const bool good = found.wrong.empty() != must_be_wrong && (found.complete || must_be_wrong);
  std::printf("%s %-42s %9llu states %3d deep %5.1f s  %s\n", good ? "ok  " : "BAD ", name.c_str(),
              static_cast<unsigned long long>(found.states), found.depth, took.count(),
              found.wrong.c_str());
  if (traces || !good) {
    for (const std::string& line : found.trace) std::printf("        %s\n", line.c_str());
  }
  std::fflush(stdout);
  return good;
}

template <typename AnyScenario>
const AnyScenario& Named(const std::vector<AnyScenario>& all, const char* name) {
  for (const AnyScenario& one : all) {
    if (one.name == name) return one;
  }
  std::printf("no scenario %s\n", name);
  std::exit(2);
}

}  // namespace

int main(int argc, char** argv) {
  traces = argc > 1 && std::strcmp(argv[1], "--traces") == 0;
  const bool quick = argc > 1 && std::strcmp(argv[1], "--quick") == 0;
  bool good = true;
  if (argc > 1 && std::strcmp(argv[1], "--long") == 0) {
    for (const Scenario& scenario : Longer(AllScenarios())) {
      good &= Run(CommitModel{scenario, {}}, scenario.name, /*must_be_wrong=*/false);
    }
    return good ? 0 : 1;
  }
  std::printf("All rules: nothing may be wrong.\n");
  const std::vector<Scenario> scenarios = AllScenarios();
  const std::vector<LockModel> locks = LockScenarios();
  for (const Scenario& scenario : scenarios) {
    if (quick && IsLong(scenario)) continue;
    good &= Run(CommitModel{scenario, {}}, scenario.name, /*must_be_wrong=*/false);
  }
  for (const LockModel& model : locks) {
    good &= Run(model, "locks: " + model.name, /*must_be_wrong=*/false);
  }
  std::printf("What must be possible.\n");
  for (const Wish& wish : kWishes) {
    CommitModel model{Named(scenarios, wish.scenario), {}};
    model.reached = wish.reached;
    good &= Run(model, wish.what, /*must_be_wrong=*/true);
  }
  std::printf("One rule left out: it must be missed.\n");
  for (const Mistake& mistake : kMistakes) {
    CommitModel model{Named(scenarios, mistake.scenario), {}};
    model.rules.*mistake.rule = false;
    good &= Run(model, mistake.what, /*must_be_wrong=*/true);
  }
  for (const LockMistake& mistake : kLockMistakes) {
    LockModel model = Named(locks, mistake.scenario);
    model.rules.*mistake.rule = false;
    good &= Run(model, mistake.what, /*must_be_wrong=*/true);
  }
  std::printf(good ? "All as expected.\n" : "NOT as expected.\n");
  return good ? 0 : 1;
}
