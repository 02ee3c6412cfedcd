#include "kv/concurrency/reservation_table.h"

#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string_view>

#include "base/rng.h"

namespace steno::concurrency {
namespace {

class ReservationTableTest : public testing::Test {
 protected:
  using enum ReservationTable::Kind;
  using Numbers = std::vector<uint64_t>;
  using Events = std::map<std::string_view, uint64_t>;
  static constexpr int64_t kUntilNs = 1000;

  static TxnId Txn(uint64_t number) { return {number, 1}; }
  // Returns whether the request goes on at once.
  bool Ask(uint64_t txn, ReservationTable::Kind kind, Span span,
           kv::ColumnMask columns = kv::kAllColumns, std::vector<TxnId> lockers = {}) {
    const RequestId id(txns_.size() + 1);
    txns_[id] = txn;
    last_ = table_.Admit(
        {id, Txn(txn), kind, {{std::move(span), columns}}, kUntilNs, std::move(lockers)}, 0);
    return last_.has_value();
  }
  Numbers Woken() {
    Numbers txns;
    while (table_.has_woken()) {
      last_ = table_.TakeWoken();
      txns.push_back(txns_.at(last_->id));
    }
    return txns;
  }
  Numbers End(uint64_t txn) {
    table_.Release(Txn(txn), 0);
    return Woken();
  }
  Events Counted() const {
    Events events;
    for (size_t i = 0; i < kReservationEvents.size(); ++i) {
      if (table_.counts()[i] > 0) events[kReservationEvents[i]] = table_.counts()[i];
    }
    return events;
  }

  const Span a_ = Span::Point("a");
  const Span b_ = Span::Point("b");
  std::map<RequestId, uint64_t> txns_;
  std::optional<ReservationTable::Outcome> last_;
  std::map<TxnId, std::vector<kv::LockWait>> lock_waits_;
  ReservationTable table_{[this](const TxnId& txn) { return lock_waits_[txn]; }};
};

TEST_F(ReservationTableTest, ExclusiveReadsAndLocksKeepTheirOrder) {
  EXPECT_TRUE(Ask(1, kExclusiveRead, {"a", "c"}));
  EXPECT_FALSE(Ask(2, kExclusiveRead, b_));
  EXPECT_FALSE(Ask(3, kLock, b_));
  EXPECT_FALSE(Ask(4, kExclusiveRead, b_));
  EXPECT_TRUE(Ask(1, kLock, b_));
  EXPECT_TRUE(Ask(5, kSharedRead, b_));
  for (uint64_t txn = 1; txn <= 3; ++txn) EXPECT_EQ(End(txn), Numbers({txn + 1}));
  EXPECT_EQ(Counted(), (Events{{"exclusive read waits", 2}, {"lock waits", 1}}));
}

TEST_F(ReservationTableTest, AWriteWaitsForTheColumnsThatItChanges) {
  EXPECT_TRUE(Ask(1, kSharedRead, a_, 2));
  EXPECT_TRUE(Ask(2, kLock, a_));
  EXPECT_TRUE(Ask(2, kWrite, a_, 4));
  EXPECT_FALSE(Ask(3, kWrite, a_, 2));
  EXPECT_FALSE(Ask(4, kSharedRead, a_, 2));
  EXPECT_EQ(End(1), Numbers({3, 4}));
  EXPECT_EQ(Counted(), (Events{{"shared read waits", 1}, {"write waits", 1}}));
}

TEST_F(ReservationTableTest, AWriteThatPassesNamesTheReaderAndVoidsItsEntry) {
  EXPECT_TRUE(Ask(1, kExclusiveRead, a_));
  EXPECT_FALSE(Ask(2, kWrite, a_));
  table_.Tick(kUntilNs);
  EXPECT_EQ(Woken(), Numbers({2}));
  EXPECT_EQ(last_->queued.wait, kv::WaitOutcome::kGaveUp);
  EXPECT_EQ(last_->queued.passed, std::vector<TxnId>({Txn(1)}));
  EXPECT_TRUE(Ask(3, kExclusiveRead, a_));
  EXPECT_EQ(Counted(), (Events{{"write waits", 1}, {"deadlines", 1}}));
}

TEST_F(ReservationTableTest, InACycleAReadStopsWaitingForALock) {
  EXPECT_FALSE(Ask(1, kExclusiveRead, {"a", "z"}, kv::kAllColumns, {Txn(2)}));
  EXPECT_TRUE(Ask(2, kExclusiveRead, {"a", "z"}, kv::kAllColumns, {Txn(1)}));
  EXPECT_FALSE(last_->queued.unreserved);
  EXPECT_EQ(End(2), Numbers({1}));
  EXPECT_EQ(Counted()["cycles at a locker"], 1U);
}

TEST_F(ReservationTableTest, InACycleAScanPassesTheLockedRowsOfItsWaiters) {
  const Span index = {"x", "z"};
  EXPECT_TRUE(Ask(1, kExclusiveRead, index));
  EXPECT_TRUE(Ask(2, kExclusiveRead, a_));
  EXPECT_FALSE(Ask(1, kExclusiveRead, a_));
  EXPECT_TRUE(Ask(2, kLock, a_));
  EXPECT_FALSE(Ask(2, kExclusiveRead, index));
  EXPECT_EQ(Woken(), Numbers({1}));
  EXPECT_FALSE(last_->queued.unreserved);
  EXPECT_EQ(End(1), Numbers({2}));
}

TEST_F(ReservationTableTest, InACycleAWriteGoesBeforeAnUpgradedRead) {
  EXPECT_TRUE(Ask(1, kExclusiveRead, a_));
  EXPECT_TRUE(Ask(2, kSharedRead, a_));
  EXPECT_FALSE(Ask(2, kExclusiveRead, a_, kv::kAllColumns, {Txn(1)}));
  EXPECT_TRUE(Ask(1, kWrite, a_));
  EXPECT_EQ(Woken(), Numbers());
  EXPECT_EQ(End(1), Numbers({2}));
}

TEST_F(ReservationTableTest, InACycleAWaiterLeavesItsPlaceInTheQueue) {
  const Span x = Span::Point("x");
  EXPECT_TRUE(Ask(1, kExclusiveRead, a_));
  EXPECT_TRUE(Ask(3, kExclusiveRead, x));
  EXPECT_FALSE(Ask(2, kExclusiveRead, {"a", "c"}));
  EXPECT_FALSE(Ask(3, kExclusiveRead, b_));
  EXPECT_FALSE(Ask(1, kExclusiveRead, x));
  EXPECT_EQ(Woken(), Numbers({3}));
  EXPECT_FALSE(last_->queued.unreserved);
  EXPECT_EQ(End(3), Numbers({1}));
  EXPECT_EQ(End(1), Numbers({2}));
  EXPECT_EQ(Counted(), (Events{{"exclusive read waits", 3}, {"cycles in a queue", 1}}));
}

TEST_F(ReservationTableTest, InACycleAWriteGoesBeforeTheNewestWaiter) {
  EXPECT_TRUE(Ask(1, kExclusiveRead, a_));
  EXPECT_TRUE(Ask(2, kExclusiveRead, b_));
  EXPECT_FALSE(Ask(1, kWrite, b_));
  EXPECT_FALSE(Ask(2, kExclusiveRead, a_));
  EXPECT_EQ(Woken(), Numbers({1}));
  EXPECT_EQ(Counted()["cycles at a write"], 1U);
}

TEST_F(ReservationTableTest, AWaiterGoesOnIfTheHolderWaitsForItsLock) {
  EXPECT_TRUE(Ask(1, kExclusiveRead, a_));
  EXPECT_FALSE(Ask(2, kExclusiveRead, a_));
  lock_waits_[Txn(1)].emplace_back().blocker = Txn(2);
  table_.BreakCycles(0);
  EXPECT_EQ(Woken(), Numbers({2}));
  EXPECT_TRUE(last_->queued.unreserved);
  EXPECT_EQ(Counted()["cycles at a reservation"], 1U);
}

TEST_F(ReservationTableTest, AnIdleHolderIsPassed) {
  EXPECT_TRUE(Ask(1, kExclusiveRead, a_));
  EXPECT_FALSE(Ask(2, kExclusiveRead, a_));
  const std::vector<ReservationTable::Exam> exams = table_.TakeExams(0);
  ASSERT_EQ(exams.size(), 1U);
  kv::WaitVerdict verdict;
  verdict.idle = exams[0].question.others;
  table_.OnVerdict(exams[0].id, verdict, 0);
  EXPECT_EQ(Woken(), Numbers({2}));
  EXPECT_EQ(Counted()["idle holders"], 1U);
}

TEST_F(ReservationTableTest, AStoppedWaitLeavesTheHolderAndOtherWaitersAlone) {
  EXPECT_TRUE(Ask(1, kExclusiveRead, a_));
  EXPECT_FALSE(Ask(2, kExclusiveRead, a_));
  EXPECT_FALSE(Ask(3, kExclusiveRead, a_));
  table_.StopWaiting(Txn(2), 0);
  EXPECT_EQ(Woken(), Numbers({2}));
  EXPECT_TRUE(last_->queued.unreserved);
  EXPECT_EQ(End(1), Numbers({3}));
  EXPECT_EQ(Counted()["waits stopped"], 1U);
}

// If all that do not wait end, somebody must wake: no cycle is left to the deadline.
TEST_F(ReservationTableTest, RandomClaimsNeverWaitInACycle) {
  constexpr uint64_t kTxns = 6;
  Rng rng(1);
  for (int round = 0; round < 500; ++round) {
    std::set<uint64_t> waiting;
    for (int step = 0; step < 20; ++step) {
      const uint64_t txn = 1 + rng.Below(kTxns);
      if (waiting.contains(txn)) continue;
      const auto kind = static_cast<ReservationTable::Kind>(rng.Below(4));
      std::vector<TxnId> lockers;
      if (kind == kExclusiveRead && rng.Chance(1, 3)) lockers.push_back(Txn(1 + rng.Below(kTxns)));
      const Span key = Span::Point(std::to_string(rng.Below(3)));
      if (!Ask(txn, kind, key, kv::kAllColumns, lockers)) waiting.insert(txn);
      for (const uint64_t woken : Woken()) EXPECT_EQ(waiting.erase(woken), 1U);
    }
    for (uint64_t step = 0; step < kTxns * (kTxns + 1); ++step) {
      table_.BreakCycles(0);
      for (const uint64_t woken : Woken()) waiting.erase(woken);
      if (!waiting.contains(1 + step % kTxns)) table_.Release(Txn(1 + step % kTxns), 0);
    }
    ASSERT_TRUE(waiting.empty() && table_.empty()) << round;
  }
}

}  // namespace
}  // namespace steno::concurrency
