// Keys that are read for their presence alone, as the parents of foreign keys are.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "kv/api/keys.h"
#include "kv/txn/store_gateways_test_util.h"

namespace steno::txn {
namespace {

constexpr int kParents = 10;

kv::Key Parent(int i) {
  return kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(52), 1) + std::to_string(i);
}

// Checks every parent, lets another transaction delete one, and commits a child.
Task<void> InsertBesideDelete(kv::Db* db, kv::Isolation level, int deleted, bool* committed) {
  const std::unique_ptr<kv::Txn> setup = db->Begin({});
  for (int i = 0; i < kParents; ++i) setup->Put(Parent(i), "parent");
  EXPECT_TRUE((co_await setup->Commit()).has_value());

  const std::unique_ptr<kv::Txn> child = db->Begin({.isolation = level});
  for (int i = 0; i < kParents; i += 2) {
    std::vector<kv::Key> keys = {Parent(i), Parent(i + 1)};
    EXPECT_TRUE((co_await child->MultiGet(std::move(keys), {.only_presence = true})).has_value());
  }
  const kv::Key child_key = kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(53), 1) + "child";
  child->Put(child_key, "child");

  const std::unique_ptr<kv::Txn> other = db->Begin({});
  EXPECT_TRUE((co_await other->Get(child_key, {})).has_value());  // as DELETE looks for children
  other->Delete(Parent(deleted));
  EXPECT_TRUE((co_await other->Commit()).has_value());
  *committed = (co_await child->Commit()).has_value();
}

TEST(Presence, IsValidatedBeyondItsThresholdAtEveryLevel) {
  for (const kv::Isolation level : {kv::Isolation::kReadCommitted, kv::Isolation::kRepeatableRead,
                                    kv::Isolation::kSerializable}) {
    StoreGateways cluster(Parent(kParents / 2));
    cluster.thresholds = {.locks = 4, .present_keys = 4};
    // The last round deletes a key that nobody has read.
    for (int deleted = 0; deleted <= kParents; ++deleted) {
      bool committed = false;
      cluster.Run(InsertBesideDelete(&cluster.db(11), level, deleted, &committed));
      EXPECT_EQ(committed, deleted == kParents)
          << "level " << static_cast<int>(level) << ", parent " << deleted;
    }
  }
}

struct PresenceRace {
  kv::Isolation child_level;
  kv::Isolation delete_level;
  bool deletes_first;
};

// Checks a foreign key and deletes its parent as SQL does, and then commits both.
Task<void> RaceWithDelete(kv::Db* child_db, kv::Db* delete_db, PresenceRace race, int parent) {
  const std::unique_ptr<kv::Txn> setup = delete_db->Begin({});
  setup->Put(Parent(parent), "parent");
  EXPECT_TRUE((co_await setup->Commit()).has_value());

  const kv::Span children = kv::keys::IndexSpan(kv::keys::InDefaultTablespace(53), 1);
  const std::unique_ptr<kv::Txn> child = child_db->Begin({.isolation = race.child_level});
  const kv::GetOptions check{.lock = kv::LockStrength::kKeyShare, .only_presence = true};
  const auto present = co_await child->Get(Parent(parent), check);
  EXPECT_TRUE(present.has_value() && present->value.has_value());
  child->Put(children.start + std::to_string(parent), "child");

  const std::unique_ptr<kv::Txn> other = delete_db->Begin({.isolation = race.delete_level});
  const kv::GetOptions lock{
      .lock = kv::LockStrength::kKeyExclusive, .wait = kv::WaitPolicy::kError, .newest = true};
  EXPECT_TRUE((co_await other->Get(Parent(parent), lock)).has_value()) << "the check has a lock";
  other->Delete(Parent(parent));
  const kv::ScanOptions newest{.newest = true};
  EXPECT_TRUE((co_await other->Scan(children, newest)).has_value());

  kv::Txn* const first = race.deletes_first ? other.get() : child.get();
  kv::Txn* const second = race.deletes_first ? child.get() : other.get();
  EXPECT_TRUE((co_await first->Commit()).has_value());
  const kv::KvResult<kv::Timestamp> late = co_await second->Commit();
  EXPECT_TRUE(!late.has_value() && late.error().kind == kv::ErrorKind::kRetry);
}

TEST(Presence, NeedsNoLockEvenIfOnlyOneGatewayTakesTheTableForFresh) {
  PublishedGoals goals("", kv::Key());
  const kv::TablespaceRecord fresh{.goal = {.local_reads = kv::LocalReadMode::kFresh}};
  ASSERT_TRUE(goals.Update("1", EncodeGoals({{kv::kDefaultTablespace, fresh}})));
  const auto levels = {kv::Isolation::kReadCommitted, kv::Isolation::kRepeatableRead,
                       kv::Isolation::kSerializable};
  // Parents and children are in two ranges, and then in one.
  for (const uint32_t border : {53U, 54U}) {
    StoreGateways cluster(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(border), 1));
    kv::Db* const delete_db = &cluster.db(11);
    cluster.goals = &goals;
    kv::Db* const child_db = &cluster.db(12);
    int parent = 0;
    for (const kv::Isolation child_level : levels) {
      for (const kv::Isolation delete_level : levels) {
        for (const bool deletes_first : {false, true}) {
          SCOPED_TRACE(testing::Message() << "border " << border << ", parent " << parent);
          cluster.Run(RaceWithDelete(child_db, delete_db,
                                     {child_level, delete_level, deletes_first}, parent++));
        }
      }
    }
  }
}

}  // namespace
}  // namespace steno::txn
