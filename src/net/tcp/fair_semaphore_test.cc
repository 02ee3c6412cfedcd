#include "net/tcp/fair_semaphore.h"

#include <gtest/gtest.h>

#include <deque>
#include <string>

namespace steno::tcp {
namespace {

class FairSemaphoreTest : public ::testing::Test, public Executor {
 protected:
  void Post(Work work) override { posted_.push_back(std::move(work)); }
  TimerId PostAfter(int64_t, Work) override { return 0; }
  void CancelTimer(TimerId) override {}

  void Arrive(std::string peer) { scope_.Start(this, Wait(std::move(peer))); }
  // Returns the peers whose wait has ended since the last call.
  std::string Ended() {
    for (Work& work : std::exchange(posted_, {})) work();
    return std::exchange(ended_, "");
  }

  FairSemaphore places_{1};

 private:
  Task<void> Wait(std::string peer) {
    const bool has_place = co_await places_.Acquire(peer);
    ended_ += peer + (has_place ? " " : "(closed) ");
  }

  std::deque<Work> posted_;
  std::string ended_;
  TaskScope scope_;
};

TEST_F(FairSemaphoreTest, AddressesTakeTurns) {
  for (const char* peer : {"a:1", "a:2", "a:3", "a:4", "b:1"}) Arrive(peer);
  EXPECT_EQ(Ended(), "a:1 ");
  EXPECT_EQ(places_.waiting(), 4);
  for (int i = 0; i < 4; ++i) places_.Release();
  EXPECT_EQ(Ended(), "a:2 b:1 a:3 a:4 ");
  places_.Release();
  Arrive("c:1");
  EXPECT_EQ(Ended(), "c:1 ");
}

TEST_F(FairSemaphoreTest, ClosingEndsAllWaits) {
  Arrive("b:1");
  Arrive("a:1");
  places_.Close();
  EXPECT_EQ(Ended(), "b:1 a:1(closed) ");
  places_.Release();
  Arrive("a:2");
  EXPECT_EQ(Ended(), "a:2(closed) ");
}

}  // namespace
}  // namespace steno::tcp
