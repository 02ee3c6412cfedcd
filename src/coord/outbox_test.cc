#include "coord/outbox.h"

#include "coord/coord_test_util.h"

namespace steno::coord {
namespace {

class OutboxTest : public CoordTest {
 protected:
  // Returns a large transaction whose notifications the outbox has taken over.
  std::unique_ptr<kv::Txn> Notifying(const std::vector<std::string>& payloads) {
    std::unique_ptr<kv::Txn> txn = db_.Begin({});
    txn->Put("\x10 row", std::string(1 << 20, 'x'));
    int64_t number = 0;
    for (const std::string& payload : payloads) {
      kv::Write write =
          ToWrite(NotificationRecord{.number = ++number, .channel = "c", .payload = payload});
      txn->Put(std::move(write.key), *std::move(write.value));
    }
    EXPECT_TRUE(all_.outbox.TakeOver(txn.get()));
    return txn;
  }

  // "payload@position .."
  std::string Placed() {
    const KeysResult<Notifications::Page> page = Wait(other_.notifications.Read({}));
    std::string out;
    for (const NotificationRecord& one : page->sent) {
      out += one.payload + "@" + std::to_string(one.position) + " ";
    }
    return out;
  }
};

TEST_F(OutboxTest, AnotherNodePlacesWhatASenderHasLeftOnceAndInOrder) {
  ASSERT_TRUE(Wait(Notifying({"a", "b", "a"})->Commit()).has_value());
  ASSERT_TRUE(Wait(Notifying({"c"})->Commit()).has_value());
  EXPECT_EQ(Placed(), "");
  ASSERT_TRUE(Wait(other_.outbox.Drain()).has_value());
  ASSERT_TRUE(Wait(all_.outbox.Drain()).has_value());
  EXPECT_EQ(Placed(), "a@2 b@2 c@3 ");
}

TEST_F(OutboxTest, KeysChangeWhileALargeTransactionCommits) {
  const std::unique_ptr<kv::Txn> large = Notifying({"a"});
  EXPECT_EQ(Wait(other_.keys.Run(Puts({{"k", "v"}})))->revision, 2);
  ASSERT_TRUE(Wait(large->Commit()).has_value());
  ASSERT_TRUE(Wait(all_.outbox.Drain()).has_value());
  EXPECT_EQ(Placed(), "a@3 ");
}

TEST_F(OutboxTest, AFailedCommitNotifiesNobodyAndDelaysNobody) {
  const std::unique_ptr<kv::Txn> failing = Notifying({"never"});
  ASSERT_TRUE(Wait(failing->Get("\x10 read", {})).has_value());
  const std::unique_ptr<kv::Txn> winner = Notifying({"won"});
  winner->Put("\x10 read", "changed");
  ASSERT_TRUE(Wait(winner->Commit()).has_value());
  ASSERT_FALSE(Wait(failing->Commit()).has_value());
  ASSERT_TRUE(Wait(Notifying({"later"})->Commit()).has_value());
  ASSERT_TRUE(Wait(other_.outbox.Drain()).has_value());
  EXPECT_EQ(Placed(), "won@2 later@3 ");
}

}  // namespace
}  // namespace steno::coord
