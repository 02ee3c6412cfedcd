// The scenarios and mutations of the quiescence model. checker.h describes the flags.
#include <vector>

#include "checker.h"
#include "quiescence_model.h"

namespace {

using Model = QuiescenceModel;
using Rules = Model::Rules;

// Unless `reaches` says otherwise, the lease of the quiescent leader rests on store 1, while store
// 2 gets only Raft messages and is free to campaign.
constexpr Model kBothFollowers{
    .name = "both followers, two periods", .reaches = {0b110}, .periods = 2};
constexpr Model kRestart{
    .name = "restart and transfer", .periods = 2, .restarts = 1, .transfers = true};
constexpr Model kDelay{.name = "a delayed message", .delayed_max = 1};
constexpr Model kOldOffer{.name = "a delayed offer, two periods",
                          .periods = 2,
                          .candidates = 0b100,
                          .delayed_max = 1,
                          .delays = Model::kOffers};
constexpr Model kOldRelease{.name = "a delayed release, two periods",
                            .periods = 2,
                            .candidates = 0b100,
                            .delayed_max = 1,
                            .delays = Model::kReleases};
constexpr Model kReordered{.name = "a delayed offer and heartbeat, two periods",
                           .periods = 2,
                           .candidates = 0b100,
                           .delayed_max = 2,
                           .delays = Model::kOffersAndHeartbeats};
constexpr Model kLeaseUntil{
    .name = "lease_until, transfer", .transfers = true, .raises_until = true};
constexpr Model kLeaseUntilRestart{
    .name = "lease_until, restart", .candidates = 0b100, .restarts = 1, .raises_until = true};

std::vector<Model> LargeScenarios() {
  return {
      kReordered,
      kLeaseUntilRestart,
      {.name = "a delayed message, two periods, restart, transfer",
       .periods = 2,
       .delayed_max = 1,
       .restarts = 1,
       .transfers = true},
      {.name = "two delayed messages", .candidates = 0b100, .delayed_max = 2},
      {.name = "both followers, a delayed offer",
       .reaches = {0b110},
       .delayed_max = 1,
       .delays = Model::kOffers},
      {.name = "lease_until of store and range, restart, transfer",
       .restarts = 1,
       .transfers = true,
       .raises_until = true,
       .raises_range_until = true},
      {.name = "lease_until, a delayed message",
       .candidates = 0b100,
       .delayed_max = 1,
       .raises_until = true},
      {.name = "three terms, two quiescent leaders, transfer",
       .reaches = {0b010, 0, 0b010},
       .terms = 3,
       .candidates = 0b101,
       .transfers = true},
  };
}

std::vector<Mutation<Model>> Mutations() {
  return {
      {"a request revives a lapsed epoch", &Rules::late_request_ends_epoch, kRestart},
      {"a queued wake outlives its epoch", &Rules::queued_wake_needs_ended_epoch, kOldOffer},
      {"an offer of an earlier term is accepted", &Rules::offer_needs_same_term, kRestart},
      {"a delayed offer lowers since_ns", &Rules::old_offer_keeps_since, kReordered},
      {"a delayed heartbeat releases the follower", &Rules::old_heartbeat_keeps_bound, kOldRelease},
      {"a delayed release wakes the follower", &Rules::old_release_keeps_bound, kOldRelease},
      {"a vote request releases the follower", &Rules::vote_request_keeps_bound, kRestart},
      {"waking forgets the promise", &Rules::wake_keeps_promise, kRestart},
      {"a vote omits the store's lease_until", &Rules::vote_reports_store_until, kLeaseUntil},
      {"an answer reports an unsynced lease_until", &Rules::answer_reports_durable_until,
       kLeaseUntilRestart},
      {"credit from an earlier period", &Rules::credit_needs_same_period, kOldOffer},
      {"credit from an earlier epoch", &Rules::credit_needs_same_epoch, kRestart},
      {"credit counts from the answer's arrival", &Rules::credit_counts_from_sending, kDelay},
      {"credit continues after waking", &Rules::wake_ends_credit, kRestart},
      {"the leader counts its unsynced lease_until", &Rules::own_until_must_be_durable,
       kLeaseUntilRestart},
      {"a transfer keeps the lease", &Rules::transfer_forfeits_lease, kRestart},
      {"a restart forgets lease_until", &Rules::restart_keeps_until, kLeaseUntilRestart},
      {"a restart forgets the promise", &Rules::restart_promises, kRestart},
  };
}

}  // namespace

int main(int argc, char** argv) {
  const Checks<Model> checks{
      .small = {kBothFollowers, kRestart, kDelay, kOldOffer, kOldRelease, kLeaseUntil},
      .large = LargeScenarios(),
      .mutations = Mutations()};
  return RunChecks(checks, argc, argv);
}
