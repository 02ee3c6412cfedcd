// Keys, leases and locks over a cluster in memory, on virtual time.
#include "coord/coord_test_util.h"

namespace steno::coord {
namespace {

TEST_F(CoordTest, RevisionsCountChanges) {
  EXPECT_EQ(Wait(all_.keys.Run(Puts({{"a", "1"}, {"b", "2"}})))->revision, 2);
  EXPECT_EQ(Wait(other_.keys.Run(Puts({{"a", "3"}})))->revision, 3);
  EXPECT_EQ(Read(""), "a=3@2/3v2 b=2@2/2v1");
  // What changes nothing has none.
  EXPECT_EQ(Wait(all_.keys.Run(Deletes("c")))->revision, 3);
  EXPECT_EQ(Wait(all_.keys.Run(Deletes("a")))->revision, 4);
  EXPECT_EQ(Wait(all_.keys.Run(Puts({{"a", "4"}})))->revision, 5);
  EXPECT_EQ(Read("a"), "a=4@5/5v1");
}

TEST_F(CoordTest, ComparesBeforeItWrites) {
  Wait(all_.keys.Run(Puts({{"a", "1"}})));
  for (const int64_t expected : {7, 2}) {
    TxnOp txn = Puts({{"a", "2"}});
    Compare same;
    same.range.key = "a";
    same.field = Field::kMod;
    same.number = expected;
    txn.compares.push_back(same);
    txn.failure.emplace_back(std::get<RangeOp>(Gets("a").success[0]));
    EXPECT_EQ(Wait(all_.keys.Run(std::move(txn)))->succeeded, expected == 2);
  }
  EXPECT_EQ(Read("a"), "a=2@2/3v2");
  EXPECT_EQ(Wait(all_.keys.Run(Puts({{"a", "1"}, {"a", "2"}}))).error().problem,
            Problem::kKeyTwice);
  EXPECT_EQ(Wait(all_.keys.Run(Puts({{"", "1"}}))).error().problem, Problem::kNoKey);
  EXPECT_EQ(Wait(all_.keys.Run(Puts({{"a", "1"}}, 5))).error().problem, Problem::kNoSuchLease);
}

TEST_F(CoordTest, ChecksManyNestedTransactions) {
  TxnOp txn = Deletes("a");
  for (int i = 0; i < 60; ++i) {
    txn.success.emplace_back(std::make_shared<const TxnOp>(Deletes("k" + std::to_string(i))));
  }
  EXPECT_TRUE(Wait(all_.keys.Run(txn)).has_value());
  txn.success.emplace_back(std::make_shared<const TxnOp>(Puts({{"k7", "1"}})));
  EXPECT_EQ(Wait(all_.keys.Run(txn)).error().problem, Problem::kKeyTwice);
}

TEST_F(CoordTest, ManyAtOnceEachHaveARevision) {
  int done = 0;
  std::set<int64_t> revisions;
  const auto put = [](Keys* keys, int i, std::set<int64_t>* seen, int* ended) -> Task<void> {
    TxnOp txn = Puts({{"k" + std::to_string(i % 7), "x"}});
    const auto answer = co_await keys->Run(std::move(txn));
    if (answer.has_value()) seen->insert(answer->revision);
    ++*ended;
  };
  for (int i = 0; i < 200; ++i) {
    scope_.Spawn(&executor_, put(i % 2 ? &all_.keys : &other_.keys, i, &revisions, &done));
  }
  time_.RunFor(kMinuteNs, [&] { return done == 200; });
  EXPECT_EQ(revisions.size(), 200u);
  EXPECT_EQ(*revisions.begin(), 2);
  EXPECT_EQ(*revisions.rbegin(), 201);
}

TEST_F(CoordTest, HistoryIsWholeUntilItIsCompacted) {
  Wait(all_.keys.Run(Puts({{"a", "1"}, {"b", "1"}})));
  Wait(all_.keys.Run(Puts({{"a", "2"}})));
  Wait(all_.keys.Run(Deletes("b")));
  Wait(all_.keys.Run(Puts({{"a", "3"}})));
  const auto read = [&](int64_t after, int64_t max) {
    Keys::HistoryQuery query;
    query.range = KeyRange::Prefix("");
    query.after = after;
    query.max = max;
    query.wants_previous = true;
    const auto page = Wait(all_.keys.History(query));
    if (!page.has_value()) return page.error().message;
    std::string out;
    for (size_t i = 0; i < page->events.size(); ++i) {
      const Event& event = page->events[i];
      out += std::to_string(event.now.mod_revision) + (event.deleted ? "-" : "+") + event.now.key +
             event.now.value + (page->previous[i] ? "(" + page->previous[i]->value + ")" : "") +
             " ";
    }
    return out + "upto " + std::to_string(page->upto);
  };
  EXPECT_EQ(read(1, 10), "2+a1 2+b1 3+a2(1) 4-b(1) 5+a3(2) upto 5");
  EXPECT_EQ(read(1, 1), "2+a1 2+b1 upto 2");
  EXPECT_EQ(read(5, 10), "upto 5");
  RangeOp then{.range = KeyRange::Prefix("")};
  for (const auto& [revision, expected] :
       {std::pair(2, "a=1@2/2v1 b=1@2/2v1"), {3, "a=2@2/3v2 b=1@2/2v1"}, {4, "a=2@2/3v2"}}) {
    then.revision = revision;
    EXPECT_EQ(Show(*Wait(all_.keys.ReadAt(then))), expected);
  }
  EXPECT_TRUE(Wait(all_.keys.Compact(4)).has_value());
  Sweep();
  EXPECT_EQ(read(2, 10), "what was before revision 4 has been compacted");
  // The deletion at the compacted revision is there still.
  EXPECT_EQ(read(3, 10), "4-b 5+a3(2) upto 5");
  then.revision = 4;
  EXPECT_EQ(Show(*Wait(all_.keys.ReadAt(then))), "a=2@2/3v2");
}

// A sweep that has stopped halfway has taken the deletion that it came to.
TEST_F(CoordTest, NobodyMissesADeletionWhileTheHistoryIsCleared) {
  for (int i = 0; i < 600; ++i) {
    Wait(all_.keys.Run(Puts({{"a", "1"}})));
    Wait(all_.keys.Run(Deletes("a")));
  }
  Wait(all_.keys.Run(Puts({{"a", "1"}})));
  EXPECT_TRUE(Wait(all_.keys.Compact(1202)).has_value());
  int commits = 0;
  cluster_.fault = [&](const kv::BatchRequest& batch) {
    const bool is_commit = std::holds_alternative<kv::CommitRequest>(batch.requests[0]);
    return is_commit && ++commits > 1 ? txn::Fault::kUnavailable : txn::Fault::kNone;
  };
  Sweep();
  cluster_.fault = [](const kv::BatchRequest&) { return txn::Fault::kNone; };
  // A page of the history has a thousand changes: up to revision 1001, a deletion.
  for (const auto& [after, whole] : {std::pair(1000, false), std::pair(1001, true)}) {
    Keys::HistoryQuery query;
    query.range = KeyRange::Prefix("");
    query.after = after;
    query.is_quick = true;
    const auto page = Wait(all_.keys.History(query));
    EXPECT_EQ(page.has_value(), whole) << after;
    if (page.has_value()) EXPECT_EQ(page->events.size(), 201u);
  }
}

TEST_F(CoordTest, OldNotificationsGoHoweverManyThereAre) {
  Wait(all_.keys.Run(Puts({{"a", "1"}})));
  const std::unique_ptr<kv::Txn> txn = db_.Begin({.label = "sql"});
  for (int64_t i = 1; i <= 2500; ++i) {
    kv::Write row = ToWrite(NotificationRecord{.position = i, .sent_at_us = -kMinuteNs});
    txn->Put(row.key, *row.value);
  }
  EXPECT_TRUE(Wait(txn->Commit()).has_value());
  EXPECT_EQ(Wait(all_.notifications.Read({}))->sent.size(), 2500u);
  Sweep();
  EXPECT_TRUE(Wait(all_.notifications.Read({}))->sent.empty());
}

TEST_F(CoordTest, LeasesEndAfterTheirTimeAndNotBefore) {
  all_.Start();
  other_.Start();
  const int64_t lease = Wait(all_.leases.Grant(0, 5000))->id;
  Wait(all_.keys.Run(Puts({{"a", "1"}}, lease)));
  for (int i = 0; i < 10; ++i) {
    time_.Run(4000);
    EXPECT_TRUE(Wait(other_.leases.Renew(lease))->has_value());
  }
  time_.Run(4990);
  EXPECT_EQ(Read("a"), "a=1@2/2v1");
  time_.Run(6000);
  EXPECT_EQ(Read("a"), "");
  EXPECT_FALSE(Wait(all_.leases.Renew(lease))->has_value());
  // Nobody keeps a clock without leases.
  time_.Run(5000);
  const size_t versions = cluster_.store.data[LeaseClockKey()].size();
  time_.Run(20000);
  EXPECT_EQ(cluster_.store.data[LeaseClockKey()].size(), versions);
}

// Grants and renewals come at any moment between two steps of the clock, or while it is idle.
TEST_F(CoordTest, LeasesEndWithinASecond) {
  all_.Start();
  other_.Start();
  Rng rng(1);
  for (int round = 0; round < 60; ++round) {
    SCOPED_TRACE(round);
    if (round == 30) Wait(all_.leases.Grant(0, 3'600'000));
    time_.Run(rng.Between(1, 3000));
    const int64_t ttl_ms = rng.Between(1000, 6000);
    const int64_t lease = Wait((round % 2 == 0 ? all_ : other_).leases.Grant(0, ttl_ms))->id;
    if (round % 3 != 0) {
      time_.Run(rng.Between(1, ttl_ms));
      ASSERT_TRUE(Wait(other_.leases.Renew(lease))->has_value());
    }
    time_.Run(ttl_ms - 1);
    EXPECT_TRUE(Wait(all_.leases.Show(lease, false))->has_value());
    time_.Run(900);
    EXPECT_FALSE(Wait(all_.leases.Show(lease, false))->has_value());
  }
}

TEST(LeaseSlack, GrowsWithSlowStepsSinceTheRenewal) {
  LeaseSlack slack;
  slack.Restart(1000);
  slack.NoteStep(1000, 520'000);
  slack.NoteStep(2000, 900'000);
  slack.NoteStep(3000, 800'000);
  EXPECT_EQ(slack.For(999), LeaseSlack::kMostUs);
  EXPECT_EQ(slack.For(1000), 1'000'000);
  EXPECT_EQ(slack.For(3000), 800'000);
  EXPECT_EQ(slack.For(4000), LeaseSlack::kLeastUs);
  for (int64_t from_us = 4000; from_us < 5000; ++from_us) slack.NoteStep(from_us, 700'001);
  EXPECT_EQ(slack.For(3000), LeaseSlack::kMostUs);
}

TEST_F(CoordTest, LeasesOutliveAnOutage) {
  all_.Start();
  const int64_t lease = Wait(all_.leases.Grant(0, 5000))->id;
  Wait(all_.keys.Run(Puts({{"a", "1"}}, lease)));
  cluster_.fault = [](const kv::BatchRequest&) { return txn::Fault::kUnavailable; };
  time_.Run(60'000);
  cluster_.fault = [](const kv::BatchRequest&) { return txn::Fault::kNone; };
  time_.Run(2000);
  EXPECT_EQ(Read("a"), "a=1@2/2v1");
  time_.Run(15'000);
  EXPECT_EQ(Read("a"), "");
}

TEST_F(CoordTest, ACommitFailsOnceItsLockIsLost) {
  const Lock first = *Wait(all_.locks.Enter("job", "one", 5000));
  const Lock second = *Wait(other_.locks.Enter("job", "two", 5000));
  EXPECT_LT(first.token, second.token);
  EXPECT_EQ(Wait(all_.locks.Look("job"))->places[0].value, "one");

  const auto write = [&](const Lock& lock, bool lose) {
    const std::unique_ptr<kv::Txn> txn = db_.Begin({.label = "writer"});
    txn->Put("row", lock.name);
    if (!*Wait(Fence(txn.get(), FenceOf(lock)))) return std::string("lost before");
    // Others may change the value of the key, which is not about who holds it.
    EXPECT_TRUE(*Wait(all_.locks.SetValue(first, "still one")));
    if (lose) EXPECT_TRUE(*Wait(all_.locks.Break("job", lock.token)));
    const auto committed = Wait(txn->Commit());
    if (committed.has_value()) return std::string("committed");
    EXPECT_TRUE(IsFence(committed.error().key));
    return std::string("lost meanwhile");
  };
  EXPECT_EQ(write(first, false), "committed");
  EXPECT_EQ(write(first, true), "lost meanwhile");
  EXPECT_EQ(write(first, false), "lost before");
}

// The range ends it after some seconds only.
TEST_F(CoordTest, NobodyWaitsForWhoHasEnded) {
  Wait(all_.keys.Run(Puts({{"a", "1"}})));
  const std::unique_ptr<kv::Txn> txn = db_.Begin({.label = "ended"});
  EXPECT_EQ(Wait(LockRevisions(txn.get()))->last, 2);
  const int64_t began_ns = time_.clock().MonotonicNs();
  EXPECT_EQ(Wait(other_.keys.Run(Puts({{"a", "2"}})))->revision, 3);
  EXPECT_EQ(Wait(other_.keys.Run(Puts({{"a", "3"}})))->revision, 4);
  EXPECT_LT(time_.clock().MonotonicNs() - began_ns, 300'000'000);
}

TEST_F(CoordTest, TransactionsOfSqlDoNotWaitForHimEither) {
  Wait(all_.keys.Run(Puts({{"a", "1"}})));
  const std::unique_ptr<kv::Txn> ended = db_.Begin({.label = "ended"});
  EXPECT_EQ(Wait(LockRevisions(ended.get()))->last, 2);
  const int64_t began_ns = time_.clock().MonotonicNs();
  for (const int64_t revision : {3, 4}) {
    const std::unique_ptr<kv::Txn> txn = db_.Begin({.label = "sql"});
    kv::Write row = ToWrite(KeyRecord{.key = "b", .value = "2"});
    txn->Put(row.key, *row.value);
    EXPECT_EQ(Wait(Finish(&db_, &all_.keys, txn.get()))->revision, revision);
    EXPECT_TRUE(Wait(txn->Commit()).has_value());
  }
  EXPECT_LT(time_.clock().MonotonicNs() - began_ns, 300'000'000);
}

TEST_F(CoordTest, WritersWaitForASlowCommitButNotForAStuckOne) {
  for (const bool is_stuck : {false, true}) {
    const std::unique_ptr<kv::Txn> slow = db_.Begin({.label = "slow"});
    kv::Write row = ToWrite(KeyRecord{.key = "b", .value = "2"});
    slow->Put(row.key, *row.value);
    const auto finished = Wait(Finish(&db_, &all_.keys, slow.get()));
    int written = 0;
    for (Coordination* node : {&all_, &other_}) {
      node->keys.Submit(Puts({{"a", "1"}}), [&written](const KeysResult<TxnAnswer>& answer) {
        written += answer.has_value() ? 1 : 0;
      });
    }
    time_.Run(is_stuck ? 3000 : 1500);
    EXPECT_EQ(written, is_stuck ? 2 : 0);
    EXPECT_EQ(Wait(slow->Commit()).has_value(), !is_stuck);
    time_.Run(1000);
    EXPECT_EQ(written, 2);
  }
}

// Without turns all but one of them would fail.
TEST_F(CoordTest, TransactionsOfSqlTakeTurnsAgainOnceTheLockIsFree) {
  Wait(all_.keys.Run(Puts({{"a", "1"}})));
  std::unique_ptr<kv::Txn> stalled = db_.Begin({.label = "stalled"});
  EXPECT_EQ(Wait(LockRevisions(stalled.get()))->last, 2);
  EXPECT_FALSE(Wait(all_.keys.WillHaveTurn()));
  stalled.reset();
  cluster_.delay_ns = [] { return 1'000'000; };
  const auto change = [](kv::Db* db, Keys* keys, int* committed) -> Task<void> {
    const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "sql"});
    kv::Write row = ToWrite(KeyRecord{.key = "b", .value = "2"});
    txn->Put(row.key, *row.value);
    const auto finished = co_await Finish(db, keys, txn.get());
    if (finished.has_value() && (co_await txn->Commit()).has_value()) ++*committed;
  };
  int committed = 0;
  for (int i = 0; i < 5; ++i) scope_.Spawn(&executor_, change(&db_, &all_.keys, &committed));
  time_.Run(3000);
  EXPECT_EQ(committed, 5);
}

TEST_F(CoordTest, AnOutageLeavesNoPlaceWithoutAClient) {
  const Lock own = *Wait(all_.locks.Enter("job", "own lease", 5000));
  const int64_t first = Wait(all_.leases.Grant(0, 5000))->id;
  const int64_t second = Wait(all_.leases.Grant(0, 5000))->id;
  const Lock failed = *Wait(all_.locks.EnterWith("job", "failed", first));
  const Lock repeated = *Wait(all_.locks.EnterWith("job", "old", second));
  EXPECT_EQ(Wait(other_.locks.EnterWith("job", "new", second))->token, repeated.token);
  cluster_.fault = [](const kv::BatchRequest&) { return txn::Fault::kUnavailable; };
  EXPECT_FALSE(Wait(all_.locks.Leave(own)).has_value());
  EXPECT_FALSE(Wait(all_.locks.Withdraw(failed)).has_value());
  EXPECT_FALSE(Wait(all_.locks.Withdraw(repeated)).has_value());
  cluster_.fault = [](const kv::BatchRequest&) { return txn::Fault::kNone; };
  time_.Run(20'000);
  const Locks::Line line = *Wait(all_.locks.Look("job"));
  ASSERT_EQ(line.places.size(), 1u);
  EXPECT_EQ(line.places[0].value, "new");
}

TEST_F(CoordTest, ALongQueueDoesNotProlongTheWaitInAnOutage) {
  cluster_.fault = [](const kv::BatchRequest&) { return txn::Fault::kNotLeaseholder; };
  constexpr int kCalls = 5000;
  int failed = 0;
  const auto count = [&failed](const auto& answer) { failed += answer.has_value() ? 0 : 1; };
  for (int i = 0; i < kCalls; ++i) {
    all_.keys.Submit(Puts({{"a", "1"}}), count);
    all_.leases.Submit(1, count);
  }
  time_.Run(20'000);
  EXPECT_EQ(failed, 2 * kCalls);
}

TEST_F(CoordTest, RestoredKeysCanBeReadAtARevisionAfterTheyChange) {
  const std::unique_ptr<kv::Txn> txn = db_.Begin({.label = "restore"});
  for (const char* const key : {"a", "b"}) {
    const kv::Write row = ToWrite(
        KeyRecord{.key = key, .value = "1", .create_revision = 2, .mod_revision = 2, .version = 1});
    txn->Put(row.key, *row.value);
  }
  txn->Put(RevisionsKey(), EncodeRevisions({.last = 9, .compacted = 9}));
  ASSERT_TRUE(Wait(txn->Commit()).has_value());
  Wait(all_.keys.Run(Puts({{"a", "2"}})));
  Wait(all_.keys.Run(Deletes("b")));
  RangeOp then{.range = KeyRange::Prefix("")};
  then.revision = 9;
  EXPECT_EQ(Show(*Wait(all_.keys.ReadAt(then))), "a=1@2/2v1 b=1@2/2v1");
}

TEST_F(CoordTest, OnlyPlacesStandInALine) {
  Wait(all_.keys.Run(Puts({{"job/mode", "blue"}, {"job/a/7", "green"}})));
  const Lock lock = *Wait(all_.locks.Enter("job", "one", 5000));
  EXPECT_TRUE(Wait(all_.locks.Look("job"))->IsFirst(lock.token));
}

// As SQL writes to steno.kv.
TEST_F(CoordTest, ATransactionOfRowsGetsItsRevisionAsItCommits) {
  Wait(all_.keys.Run(Puts({{"a", "1"}})));
  const std::unique_ptr<kv::Txn> txn = db_.Begin({.label = "sql"});
  kv::Write row = ToWrite(KeyRecord{.key = "b", .value = "2"});
  txn->Put(row.key, *row.value);
  txn->Delete(KeyRow("a"));
  txn->Put("row", "x");
  EXPECT_EQ(Wait(all_.keys.Run(Puts({{"c", "3"}})))->revision, 3);
  EXPECT_EQ(Wait(Finish(&db_, &all_.keys, txn.get()))->revision, 4);
  EXPECT_TRUE(Wait(txn->Commit()).has_value());
  EXPECT_EQ(Read(""), "b=2@4/4v1 c=3@3/3v1");
}

}  // namespace
}  // namespace steno::coord
