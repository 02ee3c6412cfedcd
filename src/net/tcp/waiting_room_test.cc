#include "net/tcp/waiting_room.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace steno::tcp {
namespace {

TEST(WaitingRoom, EvictsTheOldestOfTheMostCrowdedHost) {
  WaitingRoom room(4);
  std::string evicted;
  std::vector<WaitingRoom::Place> places;
  for (const char* const peer : {"b:1", "a:1", "a:2", "a:3", "c:1"}) {
    places.push_back(room.Enter(peer, [&evicted, peer] { evicted.append(peer).append(" "); }));
  }
  EXPECT_EQ(evicted, "a:1 ");
  places[2].reset();
  while (room.EvictOne()) evicted += "| ";
  EXPECT_EQ(evicted, "a:1 b:1 | a:3 | c:1 | ");
}

}  // namespace
}  // namespace steno::tcp
