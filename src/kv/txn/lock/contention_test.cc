#include "kv/txn/lock/contention.h"

#include <gtest/gtest.h>

namespace steno::txn {
namespace {

TEST(SiteState, FollowsWhatItsTransactionsDo) {
  using enum kv::ReserveMode;
  struct Row {
    int runs;
    SiteLesson lesson;
    kv::ReserveMode mode;
  };
  const SiteLesson futile{.use = kExclusive, .futile_cost = SiteState::kFutileCost};
  const Row rows[] = {
      {7, {.use = kOff}, kExclusive},
      {1, {.use = kOff}, kOff},
      {1, {.use = kShared}, kShared},
      {1, {.use = kExclusive}, kExclusive},
      {999, {.use = kShared}, kExclusive},
      {1, {.use = kShared}, kShared},
      {15, futile, kExclusive},
      {1, {.use = kExclusive, .had_useful_wait = true}, kExclusive},
      {15, futile, kExclusive},
      {1, futile, kShared},
      {2, {.use = kExclusive, .futile_cost = SiteState::kGaveUpCost}, kOff},
      {1, {.failed = true, .read_changed = true, .futile_cost = SiteState::kGaveUpCost}, kOff},
      {1, {.failed = true, .read_changed = true}, kExclusive},
  };
  SiteState site;
  for (const Row& row : rows) {
    for (int run = 0; run < row.runs; ++run) site.Learn(row.lesson);
    EXPECT_EQ(site.mode(), row.mode) << &row - rows;
  }
}

TEST(ContendedSites, ALateSiteIsOffUntilItFails) {
  ContendedSites sites;
  sites.Learn(1, false, {.use = kv::ReserveMode::kExclusive});
  EXPECT_EQ(sites.Find(1, false).mode, kv::ReserveMode::kOff);
  sites.Learn(1, false, {.failed = true, .read_changed = true});
  EXPECT_EQ(sites.Find(1, false).mode, kv::ReserveMode::kExclusive);
}

}  // namespace
}  // namespace steno::txn
