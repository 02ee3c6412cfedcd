#include "sql/session/state/active_statement.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <functional>
#include <optional>
#include <vector>

#include "runtime/strand.h"
#include "runtime/task.h"
#include "sql/types/evaluation_scope.h"

namespace steno::sql {
namespace {

class QueueExecutor final : public Executor {
 public:
  void Post(Work work) override { queue_.push_back(std::move(work)); }
  TimerId PostAfter(int64_t, Work work) override {
    Post(std::move(work));
    return 0;
  }
  void CancelTimer(TimerId) override {}

  void RunAll() {
    for (; !queue_.empty(); queue_.pop_front()) {
      EXPECT_EQ(StatementContext::Current(), nullptr);
      queue_.front()();
    }
  }

 private:
  std::deque<Work> queue_;
};

// The result type of the coroutines of storage and consensus has no SqlError either.
Task<bool> ComputeWithoutError(std::function<void()> compute) {
  co_await Yield();
  compute();
  co_return true;
}

Task<SqlStatus> ComputeWithError(std::function<void()> compute) {
  compute();
  co_return SqlStatus();
}

Task<SqlStatus> AwaitWithoutError(std::function<void()> compute) {
  co_await ComputeWithoutError(std::move(compute));
  co_return SqlStatus();
}

Task<void> ServeStatement(Interrupt* interrupt, Task<SqlStatus> statement, SqlStatus* status) {
  const TextRules rules;
  const ActiveStatement active(interrupt, nullptr, &rules,
                               std::make_shared<const std::string>("SELECT 7;"));
  *status = co_await statement;
}

// Returns the SQLSTATE.
std::string RunAsStatement(Task<SqlStatus> statement, bool cancelled = false) {
  QueueExecutor executor;
  Interrupt interrupt;
  if (cancelled) interrupt.Cancel();
  SqlStatus status;
  TaskScope scope;
  scope.Spawn(&executor, ServeStatement(&interrupt, std::move(statement), &status));
  executor.RunAll();
  return status.has_value() ? "00000" : status.error().sqlstate;
}

TEST(ActiveStatement, FailuresOfSqlCodeBecomeErrors) {
  EXPECT_EQ(RunAsStatement(ComputeWithError([] { CHECK(false); })), "XX000");
  EXPECT_EQ(RunAsStatement(ComputeWithError([] { (void)std::vector<int>().at(1); })), "XX000");
  EXPECT_EQ(RunAsStatement(ComputeWithError([] { throw std::bad_alloc(); })), "53200");
}

TEST(ActiveStatement, FaultsPassThroughOtherCoroutines) {
  EXPECT_EQ(RunAsStatement(AwaitWithoutError([] { CHECK(false); })), "XX000");
  EXPECT_EQ(RunAsStatement(AwaitWithoutError(AbortIfCancelled)), "00000");
  EXPECT_EQ(RunAsStatement(AwaitWithoutError(AbortIfCancelled), /*cancelled=*/true), "57014");
}

TEST(ActiveStatement, IsDescribedWithoutConstants) {
  std::string description;
  RunAsStatement(AwaitWithoutError([&] { description = StatementContext::Current()->Describe(); }));
  EXPECT_THAT(description, testing::MatchesRegex("fingerprint=-?[0-9]+ statement=SELECT \\$1"));
}

TEST(ActiveStatementDeathTest, FailuresOfStorageStayFatal) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const auto broken_invariant = [] { CheckFailure("src/kv/txn/coordinator.cc", 1, "invariant"); };
  const auto no_memory = [] { throw std::bad_alloc(); };
  const auto no_memory_on_strand = [&] {
    QueueExecutor executor;
    Strand(&executor).Dispatch(no_memory);
  };
  EXPECT_DEATH(RunAsStatement(ComputeWithError(broken_invariant)), "CHECK failed: invariant");
  EXPECT_DEATH(RunAsStatement(AwaitWithoutError(no_memory)), "an exception left a Task");
  EXPECT_DEATH(RunAsStatement(ComputeWithError(no_memory_on_strand)), "bad_alloc");
  EXPECT_DEATH(CHECK(false) << "outside of a statement", "outside of a statement");
}

}  // namespace
}  // namespace steno::sql
