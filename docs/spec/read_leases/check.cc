// The scenarios and mutations of the read lease model. checker.h describes the flags.
#include <vector>

#include "checker.h"
#include "read_lease_model.h"

namespace {

using Model = ReadLeaseModel;
using Rules = Model::Rules;

constexpr Model kTwoHolders{.name = "two holders", .borrowers = 0b110, .writes = 2};
constexpr Model kDelay{
    .name = "a delayed message, restart", .writes = 2, .delayed_max = 1, .restarts = 1};
constexpr Model kNewLeader{
    .name = "two new leaders, restart", .writes = 2, .leader_changes = 2, .restarts = 1};

std::vector<Model> LargeScenarios() {
  return {
      {.name = "two delayed messages, restart", .writes = 2, .delayed_max = 2, .restarts = 1},
      {.name = "a delayed message, new leader, restart",
       .writes = 2,
       .delayed_max = 1,
       .leader_changes = 1,
       .restarts = 1},
      {.name = "a delayed message, more timestamps",
       .writes = 3,
       .read_ts_max = 3,
       .delayed_max = 1},
      {.name = "two holders, a delayed message", .borrowers = 0b110, .delayed_max = 1},
      {.name = "three holders, new leader, restart",
       .borrowers = 0b111,
       .leader_changes = 1,
       .restarts = 1},
  };
}

std::vector<Mutation<Model>> Mutations() {
  return {
      {"a deposed leader votes while its grant lasts", &Rules::grant_binds_own_vote, kNewLeader},
      {"a grant outlasts the leader's lease", &Rules::grant_ends_within_lease, kNewLeader},
      {"a grant exceeds lease_until", &Rules::grant_stays_below_lease_until, kNewLeader},
      {"a grant while a write is evaluated", &Rules::grant_waits_for_evaluation, kDelay},
      {"a grant while a write is in the log", &Rules::grant_waits_for_apply, kDelay},
      {"a grant during a transfer", &Rules::grant_waits_for_transfer, kNewLeader},
      {"a renewal lowers the holder's until", &Rules::renewal_keeps_until, kDelay},
      {"a write waits for only a quorum", &Rules::write_waits_for_all, kTwoHolders},
      {"a transfer does not wait for holders", &Rules::transfer_waits_for_all, kNewLeader},
      {"a release of an earlier recall counts", &Rules::release_must_match_recall, kDelay},
      {"a release leaves the low-water mark", &Rules::release_raises_low_water, kDelay},
      {"an expiry leaves the low-water mark", &Rules::expiry_raises_low_water, kDelay},
      {"a grant for an earlier ask counts", &Rules::grant_must_match_ask, kDelay},
      {"a grant counts after its recall", &Rules::recall_cancels_ask, kDelay},
      {"the duration counts from the grant's arrival", &Rules::duration_counts_from_ask, kDelay},
      {"a holder reads before it has applied", &Rules::read_waits_for_index, kDelay},
      {"a holder reads below the floor", &Rules::read_stays_above_floor, kDelay},
      {"a holder reads above its clock", &Rules::read_stays_below_clock, kDelay},
      {"a restarted holder releases with an earlier clock", &Rules::restart_keeps_clock, kDelay},
      {"a restart forgets the promise", &Rules::restart_promises, kNewLeader},
  };
}

}  // namespace

int main(int argc, char** argv) {
  const Checks<Model> checks{.small = {kTwoHolders, kDelay, kNewLeader},
                             .large = LargeScenarios(),
                             .mutations = Mutations()};
  return RunChecks(checks, argc, argv);
}
