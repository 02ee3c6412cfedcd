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

}  // namespace
}  // namespace steno::txn
