// What many watches, waits and leases cost: counted, so that no machine is too slow for it.
#include <algorithm>
#include <set>

#include "coord/coord_test_util.h"

namespace steno::coord {
namespace {

class ManyTest : public CoordTest {
 protected:
  ManyTest() {
    cluster_.observe = [this](kv::NodeId, const kv::BatchRequest& batch) {
      ++requests_;
      const auto* const commit = std::get_if<kv::CommitRequest>(&batch.requests[0]);
      if (commit == nullptr) return;
      ++commits_;
      written_ += commit->writes.size();
    };
  }
  void Count() { requests_ = commits_ = written_ = 0; }

  size_t requests_ = 0;
  size_t commits_ = 0;
  size_t written_ = 0;
  size_t renewed_next_ = 0;
};

class Told final : public Feed::Listener {
 public:
  void OnChanges(std::vector<Feed::Told> told) override {
    for (const Feed::Told& one : told) {
      text += (text.empty() ? "" : " ") + one.change->event.now.key;
      places.insert(one.place);
      if (one.change->previous.has_value()) previous = one.change->previous->value;
    }
  }
  void OnGap() override { text += "gap"; }

  std::string text;
  std::string previous;  // of the last change
  std::set<uint64_t> places;
};

TEST_F(ManyTest, AChangeCostsAsMuchAsItConcerns) {
  constexpr int kWatchers = 3000;
  Told told;
  std::vector<uint64_t> places;
  const auto join = [&](KeyRange range) {
    places.push_back(Wait(all_.feed.Join(&told, std::move(range), 1, false))->place);
  };
  for (int i = 0; i < kWatchers; ++i) join({"k" + std::to_string(i)});
  join(KeyRange::Prefix("k12"));
  join({"k2", "k3"});
  join(KeyRange::Prefix(""));
  time_.Run(3000);
  Count();
  Wait(other_.keys.Run(Puts({{"k1234", "x"}})));
  time_.Run(10);
  EXPECT_EQ(told.text, "k1234 k1234 k1234");
  EXPECT_LE(requests_, 10u);
  for (const uint64_t place : places) all_.feed.Leave(place);
}

TEST_F(ManyTest, WhoeverWaitsAsksSeldom) {
  Told told;
  const auto place = Wait(all_.feed.Join(&told, KeyRange::Prefix(""), 1, false))->place;
  time_.Run(3000);
  Count();
  time_.Run(20'000);
  EXPECT_LE(requests_, 25u);
  EXPECT_EQ(commits_, 0u);
  // And hears at once.
  Wait(other_.keys.Run(Puts({{"a", "x"}})));
  time_.Run(2);
  EXPECT_EQ(told.text, "a");
  all_.feed.Leave(place);
}

TEST_F(ManyTest, WhoComesLateFindsWhatWasBefore) {
  Told first;
  const auto place = Wait(all_.feed.Join(&first, KeyRange::Prefix(""), 1, false))->place;
  for (const char* key : {"a", "b", "a"}) Wait(other_.keys.Run(Puts({{key, "x"}})));
  time_.Run(100);
  Told second;
  const auto joined = Wait(all_.feed.Join(&second, {"a"}, 2, false));
  ASSERT_TRUE(joined->missed.has_value());
  ASSERT_EQ(joined->missed->size(), 1u);
  EXPECT_EQ((*joined->missed)[0]->event.now.mod_revision, 4);
  EXPECT_EQ(joined->upto, 4);
  // What was before that is in the history.
  const auto early = Wait(all_.feed.Join(&second, {"a"}, 0, false));
  EXPECT_FALSE(early->missed.has_value());
  for (const uint64_t one : {place, joined->place, early->place}) all_.feed.Leave(one);
}

TEST_F(ManyTest, WhoWantsToKnowWhatWasBeforeIsTold) {
  Told first;
  Told second;
  Wait(all_.keys.Run(Puts({{"a", "old"}})));
  const auto one = Wait(all_.feed.Join(&first, KeyRange::Prefix(""), 1, false))->place;
  time_.Run(3000);
  // The feed waits by now for what it will read for the first one alone.
  const auto other = Wait(all_.feed.Join(&second, {"a"}, 2, true))->place;
  Wait(all_.keys.Run(Puts({{"a", "new"}})));
  time_.Run(100);
  EXPECT_EQ(first.text, "a");
  EXPECT_EQ(second.text, "a");
  EXPECT_EQ(second.previous, "old");
  for (const uint64_t place : {one, other}) all_.feed.Leave(place);
}

TEST_F(ManyTest, AHandOverWakesOne) {
  constexpr size_t kWaiters = 50;
  std::vector<Lock> locks;
  for (size_t i = 0; i <= kWaiters; ++i) {
    locks.push_back(*Wait(all_.locks.Enter("job", std::to_string(i), 60'000)));
  }
  const Locks::Line line = *Wait(all_.locks.Look("job"));
  std::vector<Promise<bool>> woken(kWaiters);
  std::vector<std::unique_ptr<Feed::Wait>> waits;
  for (size_t i = 0; i < kWaiters; ++i) {
    waits.push_back(Wait(all_.feed.Await(line.Concerning(locks[i + 1].token), line.revision,
                                         /*ends=*/true, woken[i])));
  }
  const auto count = [&] {
    return std::ranges::count_if(woken, [](const Promise<bool>& one) { return one.is_set(); });
  };
  time_.Run(3000);
  Count();
  Wait(other_.keys.Run(Puts({{"other", "x"}})));
  time_.Run(100);
  EXPECT_EQ(count(), 0);
  EXPECT_LE(requests_, 10u);
  Wait(other_.locks.Leave(locks[0]));
  time_.Run(100);
  EXPECT_EQ(count(), 1);
  EXPECT_TRUE(woken[0].is_set());
}

// Leases that live for a minute, each renewed every 20 s, through any node: however many they are,
// the log gets as few entries.
TEST_F(ManyTest, LeasesAreRenewedTogether) {
  constexpr size_t kLeases = 2'000;
  constexpr int kSeconds = 20;
  all_.Start();
  other_.Start();
  std::vector<int64_t> leases;
  for (size_t i = 0; i < kLeases; ++i) {
    Leases& node = i % 2 == 0 ? all_.leases : other_.leases;
    leases.push_back(Wait(node.Grant(0, 60'000))->id);
  }
  size_t renewed = 0;
  const auto renew_for = [&](int seconds) {
    for (int tenth = 0; tenth < 10 * seconds; ++tenth) {
      for (size_t i = 0; i < kLeases / kSeconds / 10; ++i) {
        const size_t next = renewed_next_++ % kLeases;
        Leases& node = next % 2 == 0 ? all_.leases : other_.leases;
        node.Submit(leases[next], [&](const Leases::Renewed& answer) {
          renewed += answer.has_value() && answer->has_value() ? 1 : 0;
        });
      }
      time_.Run(100);
    }
  };
  renew_for(15);
  Count();
  renew_for(kSeconds);
  // Two steps of the clock a second, and one round of the other node.
  EXPECT_LE(commits_, 3 * kSeconds + 4u);
  EXPECT_LE(written_, kLeases + kLeases / 5);
  time_.Run(3000);
  EXPECT_EQ(renewed, renewed_next_);

  // They end together, too.
  leases.resize(400);
  for (const int64_t lease : leases)
    Wait(all_.keys.Run(Puts({{std::to_string(lease), ""}}, lease)));
  time_.Run(35'000);
  Count();
  time_.Run(45'000);
  EXPECT_EQ(Read(""), "");
  EXPECT_LE(commits_, 200u);
}

TEST_F(ManyTest, ALeaseMayBeRenewedTwiceAtOnce) {
  const int64_t lease = Wait(all_.leases.Grant(0, 5'000))->id;
  std::vector<int64_t> ttls;
  const auto renew = [&](std::optional<int64_t> ttl_ms) {
    const auto run = [](Leases* leases, int64_t id, std::optional<int64_t> ms,
                        std::vector<int64_t>* out) -> Task<void> {
      const auto renewed = co_await leases->Renew(id, ms);
      out->push_back(renewed->value().ttl_ms);
    };
    scope_.Spawn(&executor_, run(&all_.leases, lease, ttl_ms, &ttls));
  };
  renew(std::nullopt);  // in a round of its own
  renew(60'000);
  renew(std::nullopt);
  time_.Run(1000);
  EXPECT_EQ(ttls, (std::vector<int64_t>{5'000, 60'000, 60'000}));
  EXPECT_EQ((*Wait(all_.leases.Show(lease, false)))->lease.ttl_ms, 60'000);
}

// Whoever revokes a lease means it, whatever the keeper of the clock thought of it.
TEST_F(ManyTest, ARevokeAndAnExpiryAtOnce) {
  const int64_t lease = Wait(all_.leases.Grant(0, 5'000))->id;
  Wait(all_.keys.Run(Puts({{"a", "1"}}, lease)));
  std::vector<bool> ended;
  const auto end = [&](std::optional<int64_t> due_us) {
    const auto run = [](Keys* keys, int64_t id, std::optional<int64_t> due,
                        std::vector<bool>* out) -> Task<void> {
      const auto answer = co_await keys->EndLease(id, due);
      out->push_back(*answer);
    };
    scope_.Spawn(&executor_, run(&all_.keys, lease, due_us, &ended));
  };
  end(0);  // in a round of its own
  end(0);
  end(std::nullopt);
  time_.Run(1000);
  EXPECT_EQ(ended, (std::vector<bool>{false, false, true}));
  EXPECT_EQ(Read(""), "");
}

TEST_F(ManyTest, WhatIsDamagedFailsWhoNeedsIt) {
  Wait(all_.keys.Run(Puts({{"good", "1"}, {"bad", "1"}})));
  cluster_.store.data[KeyRow("bad")].rbegin()->second.value = "?";
  int good = 0;
  int damaged = 0;
  for (const char* key : {"good", "bad", "new"}) {
    other_.keys.Submit(Puts({{key, "2"}}), [&](const KeysResult<TxnAnswer>& answer) {
      good += answer.has_value() ? 1 : 0;
      damaged += !answer.has_value() && answer.error().problem == Problem::kDamaged ? 1 : 0;
    });
  }
  time_.Run(1000);
  EXPECT_EQ(good, 2);
  EXPECT_EQ(damaged, 1);
}

// What a node knows of itself it reads no more, and others' changes it does not miss.
TEST_F(ManyTest, ChangesReadLittle) {
  Wait(all_.keys.Run(Puts({{"a", "1"}})));
  Count();
  Wait(all_.keys.Run(Puts({{"a", "2"}})));
  EXPECT_LE(requests_, 2u);
  Wait(other_.keys.Run(Puts({{"a", "3"}})));
  Wait(other_.keys.Run(Deletes("a")));
  Wait(all_.keys.Run(Puts({{"a", "4"}})));
  EXPECT_EQ(Read("a"), "a=4@6/6v1");
}

}  // namespace
}  // namespace steno::coord
