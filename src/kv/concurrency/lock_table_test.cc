// Compares the lock table with a model that knows no indices: it finds deadlocks by following every
// path of the wait-for graph.
#include "kv/concurrency/lock_table.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/rng.h"
#include "testing/scaled_count.h"

namespace steno::concurrency {
namespace {

struct Claim {
  int txn;
  bool exclusive;
  uint64_t request;
};

class Model {
 public:
  enum class Answer { kGranted, kWaits, kSkipped, kConflict, kDeadlock };

  Answer Acquire(uint64_t request, int txn, int key, bool exclusive, WaitPolicy wait) {
    Row& row = rows_[key];
    const auto mine = std::find_if(row.holders.begin(), row.holders.end(),
                                   [&](const Claim& c) { return c.txn == txn; });
    const Claim claim{txn, exclusive, request};
    if (mine != row.holders.end()) {
      if (mine->exclusive || !exclusive || row.holders.size() == 1) {
        mine->exclusive |= exclusive;
        return Answer::kGranted;
      }
    } else if (row.queue.empty() && !Blocked(row, claim)) {
      row.holders.push_back(claim);
      return Answer::kGranted;
    }
    if (wait == WaitPolicy::kSkip) return Answer::kSkipped;
    if (wait == WaitPolicy::kError) return Answer::kConflict;
    auto place = mine != row.holders.end() ? row.queue.begin() : row.queue.end();
    const auto repeated = std::ranges::find_if(
        row.queue, [&](const Claim& c) { return c.txn == txn && c.exclusive == exclusive; });
    if (repeated != row.queue.end()) place = repeated + 1;
    row.queue.insert(place, claim);
    if (!Reaches(txn, txn, {})) return Answer::kWaits;
    std::erase_if(row.queue, [&](const Claim& c) { return c.request == request; });
    return Answer::kDeadlock;
  }

  std::set<uint64_t> Finish(int txn) {
    for (auto& [key, row] : rows_) {
      std::erase_if(row.queue, [&](const Claim& c) { return c.txn == txn; });
      std::erase_if(row.holders, [&](const Claim& c) { return c.txn == txn; });
    }
    return GrantAll();
  }
  std::set<uint64_t> Cancel(uint64_t request) {
    for (auto& [key, row] : rows_) {
      std::erase_if(row.queue, [&](const Claim& c) { return c.request == request; });
    }
    return GrantAll();
  }

  std::string ToString() const {
    const auto describe = [](const Claim& c) {
      return "T" + std::to_string(c.txn) + (c.exclusive ? " exclusive" : " shared");
    };
    std::string out;
    for (const auto& [key, row] : rows_) {
      if (row.holders.empty()) continue;
      out += "k" + std::to_string(key) + ":";
      for (const Claim& c : row.holders) out += " " + describe(c);
      for (size_t i = 0; i < row.queue.size(); ++i) {
        out += std::string(i == 0 ? "; queue: " : ", ") + describe(row.queue[i]) + " (r" +
               std::to_string(row.queue[i].request) + ")";
      }
      out += "\n";
    }
    return out;
  }

 private:
  struct Row {
    std::vector<Claim> holders;
    std::vector<Claim> queue;
  };

  static bool Conflict(const Claim& a, const Claim& b) {
    return a.txn != b.txn && (a.exclusive || b.exclusive);
  }
  static bool Blocked(const Row& row, const Claim& claim) {
    return std::any_of(row.holders.begin(), row.holders.end(),
                       [&](const Claim& c) { return Conflict(c, claim); });
  }
  bool Reaches(int from, int to, std::set<int> seen) const {
    for (const auto& [key, row] : rows_) {
      for (size_t i = 0; i < row.queue.size(); ++i) {
        if (row.queue[i].txn != from) continue;
        std::vector<Claim> others = row.holders;
        others.insert(others.end(), row.queue.begin(), row.queue.begin() + i);
        for (const Claim& other : others) {
          if (!Conflict(other, row.queue[i])) continue;
          if (other.txn == to) return true;
          if (seen.contains(other.txn)) continue;
          std::set<int> next = seen;
          next.insert(other.txn);
          if (Reaches(other.txn, to, next)) return true;
        }
      }
    }
    return false;
  }
  std::set<uint64_t> GrantAll() {
    std::set<uint64_t> granted;
    for (auto& [key, row] : rows_) {
      // A waiter passes those ahead of it whose modes do not conflict with its own.
      for (const Claim& claim : std::exchange(row.queue, {})) {
        const bool is_behind = std::ranges::any_of(
            row.queue, [&](const Claim& ahead) { return ahead.exclusive || claim.exclusive; });
        if (is_behind || Blocked(row, claim)) {
          row.queue.push_back(claim);
          continue;
        }
        granted.insert(claim.request);
        const auto mine = std::find_if(row.holders.begin(), row.holders.end(),
                                       [&](const Claim& c) { return c.txn == claim.txn; });
        if (mine == row.holders.end()) {
          row.holders.push_back(claim);
        } else {
          mine->exclusive |= claim.exclusive;
        }
      }
    }
    return granted;
  }

  std::map<int, Row> rows_;
};

constexpr LockTable::Options kOptions{.locks_max = 1000,
                                      .txn_silence_ns = 1'000'000'000,
                                      .aborted_memory_ns = 1'000'000'000,
                                      .aborted_memory_max = 100};

Model::Answer AnswerOf(const LockTable::Result& result) {
  if (std::holds_alternative<LockTable::Granted>(result)) return Model::Answer::kGranted;
  if (std::holds_alternative<LockTable::Waits>(result)) return Model::Answer::kWaits;
  if (std::holds_alternative<LockTable::Skipped>(result)) return Model::Answer::kSkipped;
  if (std::holds_alternative<LockConflict>(result)) return Model::Answer::kConflict;
  EXPECT_TRUE(std::holds_alternative<Deadlock>(result));
  return Model::Answer::kDeadlock;
}

std::map<Model::Answer, int> RunHistory(uint64_t seed, int steps) {
  Rng rng(seed);
  Model model;
  LockTable table(kOptions);
  std::map<Model::Answer, int> seen;
  uint64_t requests = 0;
  for (int i = 0; i < steps && !testing::Test::HasFailure(); ++i) {
    const int txn = static_cast<int>(rng.Below(5));
    const TxnId id{9, static_cast<uint64_t>(txn) + 1};
    LockTable::Effects effects;
    std::set<uint64_t> granted;
    const uint64_t what = rng.Below(10);
    if (what == 0) {
      granted = model.Finish(txn);
      table.FinishTxn(id, &effects);
    } else if (what == 1 && requests > 0) {
      const uint64_t request = rng.Between(1, static_cast<int64_t>(requests));
      granted = model.Cancel(request);
      table.CancelWait(RequestId(request), &effects);
    } else {
      const int key = static_cast<int>(rng.Below(4));
      const std::string key_bytes = "k" + std::to_string(key);
      const bool exclusive = rng.Chance(1, 2);
      const WaitPolicy wait = rng.Chance(5, 6)   ? WaitPolicy::kBlock
                              : rng.Chance(1, 2) ? WaitPolicy::kError
                                                 : WaitPolicy::kSkip;
      const LockSpec lock{key_bytes, exclusive ? LockStrength::kExclusive : LockStrength::kShared,
                          wait};
      const uint64_t request = ++requests;
      const Model::Answer expected = model.Acquire(request, txn, key, exclusive, wait);
      const Model::Answer answer = AnswerOf(
          table.Acquire(RequestId(request), id, "T" + std::to_string(txn), lock, 0, &effects));
      EXPECT_EQ(answer, expected) << "step " << i;
      ++seen[answer];
    }
    std::set<uint64_t> resumed;
    for (RequestId request : effects.granted) resumed.insert(request.value());
    EXPECT_EQ(resumed, granted) << "step " << i;
    EXPECT_EQ(table.DebugString(), model.ToString()) << "step " << i;
    table.CheckInvariants();
  }
  return seen;
}

TEST(LockTable, AgreesWithTheModel) {
  std::map<Model::Answer, uint64_t> seen;
  for (uint64_t seed = 1; seed <= ScaledCount(150) && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    for (const auto& [answer, count] : RunHistory(seed, 200)) seen[answer] += count;
  }
  // The histories are worth something: every answer was given often.
  for (Model::Answer answer :
       {Model::Answer::kGranted, Model::Answer::kWaits, Model::Answer::kSkipped,
        Model::Answer::kConflict, Model::Answer::kDeadlock}) {
    EXPECT_GT(seen[answer], ScaledCount(100)) << static_cast<int>(answer);
  }
}

// The invariants say that none conflicts, that there is no circle, and whom the first waits for.
TEST(LockTable, KeepsTheModesOfTablesApart) {
  for (uint64_t seed = 1; seed <= 100 && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    Rng rng(seed);
    LockTable table(kOptions);
    std::map<uint64_t, uint64_t> waits;  // request -> transaction
    for (uint64_t request = 1; request <= 300; ++request) {
      const uint64_t txn = 1 + rng.Below(6);
      LockTable::Effects effects;
      const bool waiting =
          std::ranges::any_of(waits, [txn](const auto& wait) { return wait.second == txn; });
      if (rng.Chance(1, 8)) {
        table.FinishTxn(TxnId{9, txn}, &effects);
      } else if (!waiting) {
        const std::string key = "t" + std::to_string(rng.Below(2));
        const auto weakest = static_cast<uint64_t>(LockStrength::kTableAccessShare);
        const LockSpec lock{key, static_cast<LockStrength>(weakest + rng.Below(8)),
                            WaitPolicy::kBlock};
        const auto result = table.Acquire(RequestId(request), TxnId{9, txn}, "", lock, 0, &effects);
        if (std::holds_alternative<LockTable::Waits>(result)) waits[request] = txn;
      }
      for (const RequestId ended : effects.granted) waits.erase(ended.value());
      for (const RequestId ended : effects.refused) waits.erase(ended.value());
      table.CheckInvariants();
    }
    for (uint64_t txn = 1; txn <= 6; ++txn) {
      LockTable::Effects effects;
      table.FinishTxn(TxnId{9, txn}, &effects);
    }
    EXPECT_EQ(table.locks() + table.waiting(), 0);
  }
}

// A range that is split while one transaction has most of it locked must not stand still.
TEST(LockTable, LetsGoOfManyLocksAtOnce) {
  constexpr int kKeys = 300'000;
  LockTable::Options options = kOptions;
  options.locks_max = kKeys;
  LockTable table(options);
  LockTable::Effects effects;
  const auto key = [](int i) { return std::to_string(1'000'000 + i); };
  for (int i = 0; i < kKeys; ++i) {
    const std::string name = key(i);
    table.Acquire(RequestId(1), TxnId{1, 1}, "", {.key = name}, 0, &effects);
  }
  table.LetGoFrom(key(kKeys / 2), &effects);
  EXPECT_EQ(table.locks(), kKeys / 2);
  for (int i = kKeys / 2; i-- > kKeys / 4;) table.LetGo(TxnId{1, 1}, key(i), &effects);
  EXPECT_EQ(table.locks(), kKeys / 4);
  table.FinishTxn(TxnId{1, 1}, &effects);
  EXPECT_EQ(table.locks(), 0);
  table.CheckInvariants();
}

TEST(LockTable, KeepsRoomForSmallTransactions) {
  LockTable::Options options = kOptions;
  options.locks_max = 2048;
  LockTable table(options);
  LockTable::Effects effects;
  for (int i = 0; i <= options.locks_max; ++i) {
    const std::string key = std::to_string(i);
    table.Acquire(RequestId(1), TxnId{1, 1}, "", {.key = key}, 0, &effects);
  }
  EXPECT_EQ(table.locks(), options.locks_max);
  table.Acquire(RequestId(2), TxnId{1, 2}, "", {.key = "other"}, 0, &effects);
  EXPECT_EQ(table.locks(), options.locks_max + 1);
}

TEST(LockTable, ForgetsAbortsAfterAWhileAndBeyondALimit) {
  LockTable::Options options = kOptions;
  options.aborted_memory_max = 2;
  LockTable table(options);
  LockTable::Effects effects;
  for (uint64_t i = 1; i <= 3; ++i) {
    const std::string key = std::to_string(i);
    table.Acquire(RequestId(i), TxnId{1, i}, "", {.key = key}, 0, &effects);
  }
  table.Tick(options.txn_silence_ns + 1, &effects);
  EXPECT_EQ(table.locks(), 0);
  EXPECT_FALSE(table.IsAborted(TxnId{1, 1}));
  EXPECT_TRUE(table.IsAborted(TxnId{1, 2}));
  EXPECT_TRUE(table.IsAborted(TxnId{1, 3}));
  table.FinishTxn(TxnId{1, 2}, &effects);
  EXPECT_FALSE(table.IsAborted(TxnId{1, 2}));
  table.Tick(options.txn_silence_ns + options.aborted_memory_ns + 2, &effects);
  EXPECT_FALSE(table.IsAborted(TxnId{1, 3}));
}

}  // namespace
}  // namespace steno::concurrency
