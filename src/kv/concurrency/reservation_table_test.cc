#include "kv/concurrency/reservation_table.h"

#include <gtest/gtest.h>

#include <map>

namespace steno::concurrency {
namespace {

class ReservationTableTest : public testing::Test {
 protected:
  static constexpr int64_t kHoldNs = 100'000;
  static constexpr int64_t kPatienceNs = 250'000;

  static TxnId Txn(uint64_t number) { return {number, 1}; }
  // A request has the number of its transaction.
  bool Reserve(uint64_t txn, Span span, int64_t patience_ns = kPatienceNs) {
    const kv::ReserveRequest request{{std::move(span)}, patience_ns / 1000, kHoldNs / 1000};
    return table_.Reserve(RequestId(txn), Txn(txn), request, 0);
  }
  using Numbers = std::vector<uint64_t>;
  static Numbers Txns(const std::vector<ReservationTable::Woken>& woken) {
    Numbers txns;
    for (const ReservationTable::Woken& one : woken) txns.push_back(one.id.value());
    return txns;
  }

  std::map<TxnId, std::vector<kv::LockWait>> lock_waits_;
  ReservationTable table_{[this](const TxnId& txn) { return lock_waits_[txn]; }};
};

TEST_F(ReservationTableTest, OverlappingSpansAreGrantedInTheOrderOfArrival) {
  EXPECT_TRUE(Reserve(1, {"a", "c"}));
  EXPECT_TRUE(Reserve(1, Span::Point("b")));
  EXPECT_FALSE(Reserve(2, {"b", "e"}));
  EXPECT_FALSE(Reserve(3, Span::Point("d")));
  EXPECT_TRUE(Reserve(4, Span::Point("e")));
  EXPECT_EQ(Txns(table_.Release(Txn(1), 0)), Numbers({2}));
  EXPECT_EQ(Txns(table_.Release(Txn(2), 0)), Numbers({3}));
}

TEST_F(ReservationTableTest, ReservationsLapseAndPatienceEnds) {
  for (uint64_t txn = 1; txn <= 5; ++txn) EXPECT_EQ(Reserve(txn, Span::Point("a")), txn == 1);
  EXPECT_TRUE(Reserve(6, Span::Point("a"), /*patience_ns=*/0));
  EXPECT_EQ(Txns(table_.Tick(kHoldNs - 1)), Numbers());
  EXPECT_EQ(Txns(table_.Tick(kHoldNs)), Numbers({2}));
  EXPECT_EQ(Txns(table_.Tick(2 * kHoldNs)), Numbers({3}));
  EXPECT_EQ(Txns(table_.Tick(kPatienceNs)), Numbers({4, 5}));
  EXPECT_EQ(Txns(table_.Tick(3 * kHoldNs)), Numbers());
  EXPECT_TRUE(table_.empty());
}

TEST_F(ReservationTableTest, NobodyWaitsInACycleOfReservations) {
  EXPECT_TRUE(Reserve(1, Span::Point("a")));
  EXPECT_TRUE(Reserve(2, Span::Point("b")));
  EXPECT_FALSE(Reserve(1, Span::Point("b")));
  EXPECT_TRUE(Reserve(2, Span::Point("a")));
}

TEST_F(ReservationTableTest, AWaiterGoesOnIfTheHolderWaitsForItsLock) {
  EXPECT_TRUE(Reserve(1, Span::Point("a")));
  EXPECT_FALSE(Reserve(2, Span::Point("a")));
  EXPECT_FALSE(Reserve(3, Span::Point("a")));
  lock_waits_[Txn(1)].push_back({.waiter = Txn(1), .blocker = Txn(3)});
  EXPECT_EQ(Txns(table_.Tick(1)), Numbers({3}));
}

TEST_F(ReservationTableTest, AWaiterLearnsWhetherItsSpansWereWritten) {
  EXPECT_TRUE(Reserve(1, {"a", "z"}));
  EXPECT_FALSE(Reserve(2, {"a", "c"}));
  EXPECT_FALSE(Reserve(3, Span::Point("c")));
  table_.NoteWrites({{"b", "1"}, {"d", "1"}});
  const std::vector<ReservationTable::Woken> woken = table_.Release(Txn(1), 0);
  ASSERT_EQ(Txns(woken), Numbers({2, 3}));
  EXPECT_TRUE(woken[0].saw_write);
  EXPECT_FALSE(woken[1].saw_write);
}

TEST_F(ReservationTableTest, EveryWaiterIsReturned) {
  for (uint64_t txn = 1; txn <= 3; ++txn) Reserve(txn, Span::Point("a"));
  EXPECT_EQ(Txns(table_.Release(Txn(2), 0)), Numbers({2}));
  EXPECT_EQ(Txns(table_.Clear()), Numbers({3}));
  EXPECT_TRUE(table_.empty());
}

}  // namespace
}  // namespace steno::concurrency
