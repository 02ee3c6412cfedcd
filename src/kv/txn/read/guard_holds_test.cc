// Transactions that rely on the schema, which is in another range than their rows.
#include "kv/txn/read/guard_holds.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "kv/api/keys.h"
#include "kv/txn/store_gateways_test_util.h"
#include "kv/txn/time_test_util.h"

namespace steno::txn {
namespace {

// Longer than it takes until gateways may rely on a schema.
constexpr int64_t kSettledNs = 11'000 * kNsPerMs;

kv::Key Schema() {
  return kv::keys::Descriptor(52);
}
kv::Key GuardedRow(int i) {
  return kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(52), 1) + std::to_string(i);
}

Task<kv::KvResult<kv::Timestamp>> WriteKey(kv::Db* db, kv::Key key, std::string value) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "writer"});
  (void)co_await txn->Get(key, {.lock = kv::LockStrength::kExclusive});
  txn->Put(std::move(key), std::move(value));
  co_return co_await txn->Commit();
}

// Reads and writes a row by what it knows of the schema.
Task<std::optional<kv::Error>> Use(kv::Db* db, kv::Timestamp version, int row) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "user"});
  txn->AddGuard({Schema(), version});
  const auto got = co_await txn->Get(GuardedRow(row), {.lock = kv::LockStrength::kExclusive});
  if (!got.has_value()) co_return got.error();
  txn->Put(GuardedRow(row), "used");
  const auto committed = co_await txn->Commit();
  if (!committed.has_value()) co_return committed.error();
  co_return std::nullopt;
}

Task<void> UseOften(StoreGateways* all, kv::Db* db, int times, int* asked) {
  const auto version = co_await WriteKey(db, Schema(), "a table");
  EXPECT_TRUE(version.has_value());
  // The way to the rows becomes known.
  (void)co_await WriteKey(db, GuardedRow(0), "");
  co_await Sleep(kSettledNs);
  const int before = all->requests(1);
  for (int i = 0; i < times; ++i) {
    const auto error = co_await Use(db, *version, i);
    EXPECT_FALSE(error.has_value()) << error->message;
  }
  *asked = all->requests(1) - before;
}

TEST(GuardHolds, KeepTransactionsAwayFromTheRangeOfTheCatalog) {
  StoreGateways all(kv::keys::TableSpan(kv::keys::InDefaultTablespace(52)).start);
  int asked = 0;
  all.Run(UseOften(&all, &all.db(11), 300, &asked));
  EXPECT_GT(asked, 0);
  EXPECT_LE(asked, 30);
}

Task<void> UseRarely(StoreGateways* all, kv::Db* db, const int* checks) {
  const auto version = co_await WriteKey(db, Schema(), "a table");
  (void)co_await WriteKey(db, GuardedRow(0), "");
  co_await Sleep(kSettledNs);
  (void)co_await Use(db, *version, 0);
  const int checks_of_first = *checks;
  EXPECT_GT(checks_of_first, 0);
  for (int i = 0; i < 10; ++i) {
    co_await Sleep(1'370 * kNsPerMs);
    EXPECT_FALSE((co_await Use(db, *version, i)).has_value());
  }
  EXPECT_EQ(*checks, checks_of_first);
  co_await Sleep(4'000 * kNsPerMs);
  const int requests = all->requests(1);
  co_await Sleep(4'000 * kNsPerMs);
  EXPECT_EQ(all->requests(1), requests) << "the table is no longer in use";
}

TEST(GuardHolds, AreRenewedWhileInUse) {
  StoreGateways all(kv::keys::TableSpan(kv::keys::InDefaultTablespace(52)).start);
  int checks = 0;
  all.delay_ns = [&checks](const kv::BatchRequest& batch) {
    checks += static_cast<int>(batch.guards.size());
    return 0;
  };
  all.Run(UseRarely(&all, &all.db(11), &checks));
}

// Its locks are lost with a split. While it takes them again it has to ask for the schema, and has
// one key more to prove.
Task<void> CommitAfterLosingLocks(kv::Db* db, int rows, int64_t pause_ms) {
  const auto version = co_await WriteKey(db, Schema(), "a table");
  (void)co_await WriteKey(db, GuardedRow(0), "");
  co_await Sleep(kSettledNs);
  for (int i = 0; i < 3; ++i) (void)co_await Use(db, *version, 0);
  const std::unique_ptr<kv::Txn> txn =
      db->Begin({.label = "user", .isolation = kv::Isolation::kReadCommitted});
  txn->AddGuard({Schema(), *version});
  for (int row = 0; row < rows; ++row) {
    const auto got = co_await txn->Get(GuardedRow(row), {.lock = kv::LockStrength::kExclusive});
    EXPECT_TRUE(got.has_value());
    txn->Put(GuardedRow(row), "used");
  }
  // At some pause the schema is known to hold at the last statement's time, but not for all who
  // begin then.
  co_await Sleep(pause_ms * kNsPerMs);
  txn->BeginView(kv::ViewTime::kMovable);
  (void)co_await txn->Get(GuardedRow(rows), kv::GetOptions());
  const auto split = co_await db->SplitAt(GuardedRow(1));
  EXPECT_TRUE(split.has_value());
  co_await Sleep(3'000 * kNsPerMs);
  const auto committed = co_await txn->Commit();
  EXPECT_TRUE(committed.has_value()) << committed.error().message;
}

TEST(GuardHolds, MayEndWhileLocksAreTakenAgain) {
  constexpr int kRows = 3;
  for (int64_t pause_ms = 0; pause_ms < 2'000; pause_ms += 200) {
    StoreGateways all(kv::keys::TableSpan(kv::keys::InDefaultTablespace(52)).start);
    int locks_again = 0;
    all.delay_ns = [&locks_again](const kv::BatchRequest& batch) {
      for (const kv::Request& request : batch.requests) {
        const auto* const get = std::get_if<kv::GetRequest>(&request);
        locks_again += get != nullptr && get->wait == kv::WaitPolicy::kError;
      }
      return 0;
    };
    all.Run(CommitAfterLosingLocks(&all.db(11), kRows, pause_ms));
    EXPECT_EQ(locks_again, kRows) << pause_ms;
  }
}

enum class FirstUse {
  kCoveredByHold,  // a statement before the savepoint, for which the gateway need not ask
  kPending,        // the statement that sets the savepoint, which has read nothing yet
  kAfterSavepoint,
};

// Uses the schema under a savepoint and rolls back. The schema changes before the commit.
Task<void> CommitAfterRollbackAndChange(kv::Db* db, kv::Isolation level, FirstUse first,
                                        bool* committed) {
  const auto version = co_await WriteKey(db, Schema(), "a table");
  (void)co_await WriteKey(db, GuardedRow(0), "");
  co_await Sleep(kSettledNs);
  for (int i = 0; i < 3; ++i) (void)co_await Use(db, *version, 0);
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "user", .isolation = level});
  const kv::GetOptions insert = {.lock = kv::LockStrength::kExclusive, .newest = true};
  if (first != FirstUse::kAfterSavepoint) txn->AddGuard({Schema(), *version});
  if (first == FirstUse::kCoveredByHold) {
    EXPECT_TRUE((co_await txn->Get(GuardedRow(1), insert)).has_value());
  }
  txn->Put(GuardedRow(1), "used");
  co_await Sleep(5'000 * kNsPerMs);  // the hold runs out

  const kv::LockMarkPtr mark = txn->MarkLocks();
  txn->RelyOnGuards();
  txn->BeginView(kv::ViewTime::kMovable);
  txn->AddGuard({Schema(), *version});
  txn->MarkLocks();  // an inner mark does not keep the guard from the outer rollback
  EXPECT_TRUE((co_await txn->Get(GuardedRow(2), insert)).has_value());
  txn->ReleaseLocksSince(*mark, [](kv::KeyView) { return kv::LockSet{0}; });

  EXPECT_TRUE((co_await WriteKey(db, Schema(), "a table with an index")).has_value());
  *committed = (co_await txn->Commit()).has_value();
}

TEST(GuardHolds, RollbackToSavepointDropsOnlyLaterGuards) {
  for (const auto level : {kv::Isolation::kReadCommitted, kv::Isolation::kRepeatableRead}) {
    for (const FirstUse first :
         {FirstUse::kCoveredByHold, FirstUse::kPending, FirstUse::kAfterSavepoint}) {
      StoreGateways all(kv::keys::TableSpan(kv::keys::InDefaultTablespace(52)).start);
      bool committed = false;
      all.Run(CommitAfterRollbackAndChange(&all.db(11), level, first, &committed));
      EXPECT_EQ(committed, first == FirstUse::kAfterSavepoint)
          << "level " << static_cast<int>(level) << ", first use " << static_cast<int>(first);
    }
  }
}

// Relies on what has changed a moment ago as well.
Task<void> UseBoth(kv::Db* db, kv::Guard settled, kv::Guard fresh, int row) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "user"});
  txn->AddGuard(std::move(settled));
  txn->AddGuard(std::move(fresh));
  const auto got = co_await txn->Get(GuardedRow(row), kv::GetOptions());
  EXPECT_TRUE(got.has_value());
}

Task<void> UseBesideAFreshOne(StoreGateways* all, kv::Db* db, int times, int* asked) {
  const auto version = co_await WriteKey(db, Schema(), "a table");
  EXPECT_TRUE(version.has_value());
  (void)co_await WriteKey(db, GuardedRow(0), "");
  co_await Sleep(kSettledNs);
  const kv::Key other = kv::keys::Descriptor(53);
  const auto fresh = co_await WriteKey(db, other, "another table");
  EXPECT_TRUE(fresh.has_value());
  if (!version.has_value() || !fresh.has_value()) co_return;
  for (int i = 0; i < times; ++i) {
    co_await UseBoth(db, {Schema(), *version}, {other, *fresh}, i);
    const int before = all->requests(1);
    const auto error = co_await Use(db, *version, i);
    EXPECT_FALSE(error.has_value()) << error->message;
    *asked += all->requests(1) - before;
  }
}

TEST(GuardHolds, AreGivenBesideWhatHasJustChanged) {
  StoreGateways all(kv::keys::TableSpan(kv::keys::InDefaultTablespace(52)).start);
  int asked = 0;
  all.Run(UseBesideAFreshOne(&all, &all.db(11), 300, &asked));
  EXPECT_LE(asked, 40);
}

struct Change {
  bool acknowledged = false;
  kv::Timestamp at;
  int64_t took_ms = 0;
};

Task<void> ChangeSchema(StoreGateways* all, kv::Db* db, Change* change) {
  co_await Sleep(1'000 * kNsPerMs);
  const int64_t began_ns = all->time().clock().MonotonicNs();
  const auto at = co_await WriteKey(db, Schema(), "another table");
  EXPECT_TRUE(at.has_value());
  if (at.has_value()) change->at = *at;
  change->took_ms = (all->time().clock().MonotonicNs() - began_ns) / kNsPerMs;
  change->acknowledged = true;
}

// Until the schema that it knows is refused.
Task<void> UseUntilRefused(kv::Db* db, kv::Timestamp version, const Change* change, int* used) {
  for (int i = 0;; ++i) {
    const bool late = change->acknowledged;
    const auto error = co_await Use(db, version, i % 10);
    if (error.has_value()) {
      const bool old = error->kind == kv::ErrorKind::kGuardFailed ||
                       error->kind == kv::ErrorKind::kReliedGuardFailed ||
                       error->kind == kv::ErrorKind::kRetry;
      EXPECT_TRUE(old) << error->message;
      if (old && error->kind != kv::ErrorKind::kRetry) co_return;
      continue;
    }
    EXPECT_FALSE(late) << "it began after the change, and has not seen it";
    if (late) co_return;
    ++*used;
  }
}

TEST(KnownGuards, EachVersionHoldsForItsOwnTime) {
  KnownGuards known;
  known.Add({"k", kv::Timestamp(1)}, kv::Timestamp(10));
  known.Add({"k", kv::Timestamp(1)}, kv::Timestamp(12));
  EXPECT_EQ(known.until(), kv::Timestamp(12));
  known.Add({"k", kv::Timestamp(15)}, kv::Timestamp(20));
  EXPECT_EQ(known.until(), kv::Timestamp(12));
}

Task<void> ReadFromBeforeAChange(kv::Db* db) {
  (void)co_await WriteKey(db, Schema(), "a table");
  (void)co_await WriteKey(db, GuardedRow(0), "");
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "reader"});
  const auto before = co_await txn->Get(GuardedRow(0), kv::GetOptions());
  EXPECT_TRUE(before.has_value());
  const auto changed = co_await WriteKey(db, Schema(), "another table");
  EXPECT_TRUE(changed.has_value());
  if (!changed.has_value()) co_return;
  // The gateway comes to know that the new version holds.
  co_await Sleep(kSettledNs);
  for (int i = 1; i < 20; ++i) (void)co_await Use(db, *changed, i);
  txn->AddGuard({Schema(), *changed});
  const auto after = co_await txn->Get(GuardedRow(0), kv::GetOptions());
  EXPECT_TRUE(after.has_value());
  EXPECT_GE(txn->read_timestamp(), *changed);
}

// Rows of before are not read by what the schema is now.
TEST(GuardHolds, AreNotForThoseWhoReadFromBeforeTheVersion) {
  StoreGateways all(kv::keys::TableSpan(kv::keys::InDefaultTablespace(52)).start);
  all.Run(ReadFromBeforeAChange(&all.db(11)));
}

Task<void> UseAfterAChange(kv::Db* user, kv::Db* changer, kv::Timestamp version) {
  const std::unique_ptr<kv::Txn> change = changer->Begin({.label = "writer"});
  change->Put(Schema(), "another table");
  change->Put(GuardedRow(50), "");
  const auto committed = co_await change->Commit();
  EXPECT_TRUE(committed.has_value());
  for (int i = 0; i < 5; ++i) {
    const auto error = co_await Use(user, version, i);
    EXPECT_TRUE(error.has_value()) << "it began after the change, and has not seen it";
  }
}

// The way to the rows.
Task<void> Learn(kv::Db* db) {
  (void)co_await WriteKey(db, GuardedRow(0), "");
}

Task<void> MakeSchema(kv::Db* db, kv::Timestamp* version) {
  const auto made = co_await WriteKey(db, Schema(), "a table");
  EXPECT_TRUE(made.has_value());
  if (made.has_value()) *version = *made;
  (void)co_await WriteKey(db, GuardedRow(0), "");
}

Task<void> MakeSettledSchema(kv::Db* db, kv::Timestamp* version) {
  co_await MakeSchema(db, version);
  co_await Sleep(kSettledNs);
}

// A change over several ranges is told while its intent stands, ahead of the clock of who asks.
TEST(GuardHolds, AreNotGivenWhereAChangeIsStaged) {
  StoreGateways all(kv::keys::TableSpan(kv::keys::InDefaultTablespace(52)).start);
  kv::Db& user = all.db(11, -240'000);
  kv::Timestamp version;
  all.Run(MakeSettledSchema(&user, &version));
  all.delay_ns = [](const kv::BatchRequest& request) {
    const bool settles = std::holds_alternative<kv::RecordRequest>(request.requests[0]) ||
                         std::holds_alternative<kv::ResolveRequest>(request.requests[0]);
    return settles ? 300 * kNsPerMs : 0;
  };
  all.Run(UseAfterAChange(&user, &all.db(12, 240'000), version));
}

// Whatever the clocks of the gateways say, within their bound.
TEST(GuardHolds, EndBeforeAChangeIsAcknowledged) {
  for (const int64_t skew_us : {-240'000, 0, 240'000}) {
    StoreGateways all(kv::keys::TableSpan(kv::keys::InDefaultTablespace(52)).start);
    kv::Db& user = all.db(11, skew_us);
    kv::Db& changer = all.db(12, -skew_us);
    kv::Timestamp version;
    all.Run(MakeSettledSchema(&user, &version));
    Change change;
    int used = 0;
    all.Spawn(ChangeSchema(&all, &changer, &change));
    all.Run(UseUntilRefused(&user, version, &change, &used));
    all.time().RunUntil(5'000, [&change] { return change.acknowledged; });
    EXPECT_TRUE(change.acknowledged);
    EXPECT_GT(used, 100);
    EXPECT_LE(change.took_ms, 1'500);
  }
}

// Plans rely on the absence of names that come earlier in the search path.
TEST(GuardHolds, LetANameBeTakenThatOthersRelyOnBeingAbsent) {
  StoreGateways all(kv::keys::TableSpan(kv::keys::InDefaultTablespace(52)).start);
  Change change;
  int used = 0;
  all.Run(Learn(&all.db(11)));
  all.Spawn(ChangeSchema(&all, &all.db(12), &change));
  all.Run(UseUntilRefused(&all.db(11), kv::Timestamp(), &change, &used));
  all.time().RunUntil(5'000, [&change] { return change.acknowledged; });
  EXPECT_TRUE(change.acknowledged);
  EXPECT_GT(used, 100);
  EXPECT_LE(change.took_ms, 1'500);
}

// Migrations change a schema again and again, and use it in between.
TEST(GuardHolds, LetANewSchemaChangeAtOnce) {
  StoreGateways all(kv::keys::TableSpan(kv::keys::InDefaultTablespace(52)).start);
  kv::Db& user = all.db(11);
  kv::Timestamp version;
  all.Run(MakeSchema(&user, &version));
  Change change;
  int used = 0;
  all.Spawn(ChangeSchema(&all, &all.db(12), &change));
  all.Run(UseUntilRefused(&user, version, &change, &used));
  all.time().RunUntil(5'000, [&change] { return change.acknowledged; });
  EXPECT_TRUE(change.acknowledged);
  EXPECT_GT(used, 100);
  EXPECT_LE(change.took_ms, 100);
}

// A gateway that believes the catalog to be far away.
class DistantHolds : public testing::Test {
 protected:
  DistantHolds() {
    all_.round_trip_us = 50'000;
    all_.thresholds.leased_keys = 8;
    all_.thresholds.lease_batch_keys = 3;
    all_.delay_ns = [this](const kv::BatchRequest& batch) {
      if (const auto* hold = std::get_if<kv::HoldRequest>(batch.requests.data())) {
        largest_ = std::max(largest_, hold->guards.size());
        for (const kv::Guard& guard : hold->guards) asked_.insert(guard.key);
      }
      gets_ += std::holds_alternative<kv::GetRequest>(batch.requests[0]) ? 1 : 0;
      return 0;
    };
    all_.Run(Learn(&all_.db(11)));
  }

  static Task<void> ReadRecurring(kv::Txn* txn, kv::Key key, std::string* value) {
    const auto got = co_await txn->Get(std::move(key), {.recurs = true});
    *value = got.has_value() ? got->value.value_or("absent") : got.error().message;
  }
  std::string ReadIn(kv::Txn* txn, const kv::Key& key) {
    std::string value;
    all_.Run(ReadRecurring(txn, key, &value));
    return value;
  }
  // The value, and "held" before it if no range was asked.
  std::string Read(const kv::Key& key) {
    const int before = gets_;
    const std::unique_ptr<kv::Txn> txn = all_.db(11).Begin({.label = "reader"});
    const std::string value = ReadIn(txn.get(), key);
    return gets_ == before ? "held " + value : value;
  }
  static Task<void> Change(kv::Db* db, kv::Key key, std::optional<std::string> value) {
    const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "writer"});
    if (value.has_value()) {
      txn->Put(std::move(key), *std::move(value));
    } else {
      txn->Delete(std::move(key));
    }
    const auto committed = co_await txn->Commit();
    EXPECT_TRUE(committed.has_value());
  }
  void Write(const kv::Key& key, std::optional<std::string> value) {
    all_.Run(Change(&all_.db(12), key, std::move(value)));
  }
  void Wait(int64_t ms) { all_.time().Run(ms); }

  size_t largest_ = 0;
  std::set<kv::Key> asked_;
  int gets_ = 0;
  StoreGateways all_{kv::keys::TableSpan(kv::keys::InDefaultTablespace(52)).start};
};

TEST_F(DistantHolds, LastAMinuteAndOutliveTheChangeOfAnotherKey) {
  const kv::Key settings = kv::keys::InitialSettings();
  Write(Schema(), "a");
  Write(settings, "b");
  EXPECT_EQ(Read(Schema()), "a");
  EXPECT_EQ(Read(settings), "b");
  Wait(30'000);
  EXPECT_EQ(Read(settings), "held b");
  Write(settings, "c");
  EXPECT_EQ(Read(settings), "c");
  Wait(2'000);
  EXPECT_EQ(Read(Schema()), "held a");
  Wait(62'000);
  asked_.clear();
  Wait(2'000);
  EXPECT_TRUE(asked_.empty());
}

TEST_F(DistantHolds, AreBounded) {
  for (int i = 0; i < 20; ++i) Read(kv::keys::Namespace(0, std::to_string(i)));
  Wait(1'000);
  EXPECT_TRUE(asked_.empty()) << "unknown databases";
  for (int i = 0; i < 20; ++i) Read(kv::keys::Namespace(1, std::to_string(i)));
  Wait(1'000);
  EXPECT_EQ(asked_.size(), 4U);
  for (uint64_t id = 100; id < 120; ++id) Read(kv::keys::Descriptor(id));
  Wait(1'000);
  EXPECT_EQ(asked_.size(), 10U);
  EXPECT_EQ(largest_, 3U);
  EXPECT_EQ(Read(kv::keys::Descriptor(105)), "held absent");
}

TEST_F(DistantHolds, DoNotHideAKeyFromAReaderOfBeforeItsDeletion) {
  Write(Schema(), "a");
  const std::unique_ptr<kv::Txn> old = all_.db(11).Begin({.label = "reader"});
  EXPECT_EQ(ReadIn(old.get(), Schema()), "a");
  Wait(1'000);
  Write(Schema(), std::nullopt);
  Wait(11'000);
  EXPECT_EQ(Read(Schema()), "absent");
  Wait(1'000);
  EXPECT_EQ(Read(Schema()), "held absent");
  EXPECT_EQ(ReadIn(old.get(), Schema()), "a");
}

}  // namespace
}  // namespace steno::txn
