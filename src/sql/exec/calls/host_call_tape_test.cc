#include "sql/exec/calls/host_call_tape.h"

#include <gtest/gtest.h>

#include "sql/exec/await_test_util.h"
#include "sql/expr/function.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Kind = SequenceCall::Kind;

TEST(HostCall, BoxedCallsCompareByValue) {
  const auto call = [](uint32_t function) {
    return HostCall(BoxedCall<LargeObjectCall>(LargeObjectCall{.function = function}));
  };
  EXPECT_TRUE(call(1) == call(1));
  EXPECT_FALSE(call(1) == call(2));
}

// One sequence that counts up, and what it was asked in how many rounds.
class Counter final : public HostCallSource {
 public:
  Task<SqlStatus> Run(std::span<const HostCall> calls,
                      std::vector<SqlResult<int64_t>>* answers) override {
    ++rounds;
    for (const HostCall& asked : calls) {
      const auto& call = std::get<SequenceCall>(asked);
      if (call.kind == Kind::kNext) ++value;
      if (call.kind == Kind::kSet) value = call.value;
      if (value > last) {
        answers->push_back(errors::Make("2200H", "it has ended"));
      } else {
        answers->push_back(value);
      }
    }
    co_return SqlStatus();
  }

  int64_t value = 0;
  int64_t last = 1000;
  int rounds = 0;
};

struct Fixture {
  SqlStatus Run(std::function<SqlStatus()> compute) {
    return Await(EvaluateWithHostCalls(&counter, &eval, nullptr, std::move(compute)));
  }
  SqlResult<int64_t> Call(Kind kind, int64_t value = 0) {
    return eval.host_calls->Call(SequenceCall{.kind = kind, .sequence = 1, .value = value});
  }

  Counter counter;
  EvalContext eval;
  std::vector<int64_t> values;
};

TEST(HostCallTape, AsksOnceForAllRows) {
  Fixture f;
  const SqlStatus status = f.Run([&]() -> SqlStatus {
    f.values.clear();
    for (int i = 0; i < 100; ++i) {
      ASSIGN_OR_RETURN(f.values.emplace_back(), f.Call(Kind::kNext));
    }
    return {};
  });
  EXPECT_TRUE(status.has_value());
  EXPECT_EQ(f.values.back(), 100);
  EXPECT_EQ(f.counter.rounds, 1);
  EXPECT_EQ(f.eval.host_calls, nullptr);
}

// A value that depends on another one is asked for when that is there.
TEST(HostCallTape, SetsByWhatItGot) {
  Fixture f;
  const SqlStatus status = f.Run([&]() -> SqlStatus {
    ASSIGN_OR_RETURN(const int64_t next, f.Call(Kind::kNext));
    ASSIGN_OR_RETURN(const int64_t set, f.Call(Kind::kSet, next + 10));
    ASSIGN_OR_RETURN(const int64_t after, f.Call(Kind::kNext));
    f.values = {next, set, after};
    return {};
  });
  EXPECT_TRUE(status.has_value());
  EXPECT_EQ(f.values, (std::vector<int64_t>{1, 11, 12}));
}

// What fails by a placeholder has not failed, and takes no number twice.
TEST(HostCallTape, ForgetsFailuresOfPlaceholders) {
  Fixture f;
  f.counter.value = 6;
  const SqlStatus status = f.Run([&]() -> SqlStatus {
    ASSIGN_OR_RETURN(const int64_t next, f.Call(Kind::kNext));
    if (next < 7) return errors::DivisionByZero();
    f.values = {next};
    return {};
  });
  EXPECT_TRUE(status.has_value());
  EXPECT_EQ(f.values, (std::vector<int64_t>{7}));
  EXPECT_EQ(f.counter.value, 7);
}

// The end of a sequence fails who asks for more, not who takes another way.
TEST(HostCallTape, EndOfASequenceIsAnAnswer) {
  Fixture f;
  f.counter.last = 1;
  const auto take = [&](int count) {
    return f.Run([&f, count]() -> SqlStatus {
      for (int i = 0; i < count; ++i) RETURN_IF_ERROR(f.Call(Kind::kNext));
      return {};
    });
  };
  EXPECT_TRUE(take(1).has_value());
  const SqlStatus status = take(1);
  ASSERT_FALSE(status.has_value());
  EXPECT_EQ(status.error().sqlstate, "2200H");
}

}  // namespace
}  // namespace steno::sql
