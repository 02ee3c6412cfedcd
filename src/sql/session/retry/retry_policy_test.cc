#include "sql/session/retry/retry_policy.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <initializer_list>
#include <string>

#include "testing/datadriven.h"

namespace steno::sql {
namespace {

template <typename Enum>
Enum Choice(const datadriven::Command& command, std::string_view key,
            std::initializer_list<std::string_view> names) {
  const auto* const found = std::ranges::find(names, command.Arg(key, *names.begin()));
  if (found != names.end()) return static_cast<Enum>(found - names.begin());
  command.Fail("unknown value of " + std::string(key));
  return Enum();
}

// decide [failure=..] [phase=..] [log=..] [FLAG..] [COUNTER=N..]
class RetryScript final : public datadriven::Runner {
 public:
  std::string Run(const datadriven::Command& command) override {
    if (command.name != "decide") return command.Unknown();
    const auto count = [&](std::string_view key) {
      return static_cast<int>(command.IntArg(key, 0));
    };
    const RetryFacts facts{
        .failure = Choice<FailureKind>(command, "failure",
                                       {"other", "conflict", "stale-plan", "changed-rows"}),
        .phase = Choice<RetryPhase>(command, "phase", {"statement", "commit"}),
        .can_undo_statement = command.Flag("undoable"),
        .statement_results_sent = command.Flag("statement-sent"),
        .statement_retries = count("statement-retries"),
        .coverage = Choice<LogCoverage>(command, "log", {"nothing", "kv", "all"}),
        .log_is_answered = command.Flag("answered"),
        .results_sent = command.Flag("sent"),
        .irreversible = command.Flag("irreversible"),
        .has_savepoints = command.Flag("savepoints"),
        .interrupted = command.Flag("interrupted"),
        .transaction_retries = count("retries"),
        .replays = count("replays")};
    constexpr std::string_view kNames[] = {"report", "retry the statement", "retry the transaction",
                                           "replay"};
    return std::string(kNames[static_cast<size_t>(DecideRetry(facts))]) + "\n";
  }
};

STENO_REGISTER_DATA_TESTS(RetryPolicy, "testdata", RetryScript);

TEST(BackoffTest, DoublesUpToABound) {
  EXPECT_EQ(BackoffBoundNs(1), 2 * BackoffBoundNs(0));
  EXPECT_EQ(BackoffBoundNs(1000), 50'000'000);
}

}  // namespace
}  // namespace steno::sql
