#include "server/membership.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "kv/storage/mem_file_system.h"

namespace steno::server {
namespace {

rpc::NodeAddress Address(uint32_t node, const std::string& host, int64_t started_at_us) {
  return {.node = kv::NodeId(node),
          .rpc = host + ":1",
          .sql = host + ":2",
          .http = host + ":3",
          .started_at_us = started_at_us};
}

struct Member {
  explicit Member(const rpc::NodeAddress& self)
      : membership({}, {},
                   {.on_peer = [this](const rpc::NodeAddress& peer) { met.push_back(peer); },
                    .on_forgotten = [this](kv::NodeId node) { forgotten.push_back(node); }}) {
    membership.SetSelf("c1", self, PeerFile(&files, "/", self.rpc));
  }
  // One exchange that `other` began.
  void HearFrom(Member* other, const rpc::GossipReport& report) {
    const auto answer = membership.OnGossip(report);
    ASSERT_TRUE(answer.ok()) << answer.status();
    ASSERT_TRUE(other->membership.OnGossip(*answer).ok());
  }
  std::vector<rpc::NodeAddress> met;
  std::vector<kv::NodeId> forgotten;
  storage::MemFileSystem files;
  Membership membership;
};

rpc::GossipReport Report(const Member& member) {
  rpc::GossipReport report{.cluster_id = "c1"};
  for (const auto& [node, address] : member.membership.Known()) report.known.push_back(address);
  return report;
}

std::vector<uint32_t> NodesKnownTo(const Member& member) {
  std::vector<uint32_t> nodes;
  for (const auto& [node, address] : member.membership.Known()) nodes.push_back(node.value());
  return nodes;
}

TEST(PeerFile, IsIgnoredByACopyOfTheStoreUnderAnotherAddress) {
  storage::MemFileSystem files;
  ASSERT_TRUE(files.CreateDir("/store").ok());
  const PeerFile file(&files, "/store", "a:1");
  EXPECT_TRUE(file.Read().empty());
  const std::set<std::string> peers = {"b:1", "c:1"};
  ASSERT_TRUE(file.Write(peers).ok());
  EXPECT_EQ(file.Read(), peers);
  EXPECT_TRUE(PeerFile(&files, "/store", "z:1").Read().empty());
}

TEST(Membership, ANodeThatMovedAndWhoseClockWasSetBackIsFoundAgain) {
  Member peer(Address(2, "b", 50));
  Member before(Address(1, "a", 1000));
  peer.HearFrom(&before, Report(before));
  ASSERT_EQ(peer.membership.Known().at(kv::NodeId(1)).rpc, "a:1");

  Member moved(Address(1, "z", 100));
  peer.HearFrom(&moved, Report(moved));  // tells it what is known of it
  peer.HearFrom(&moved, Report(moved));
  EXPECT_EQ(peer.membership.Known().at(kv::NodeId(1)).rpc, "z:1");
  EXPECT_EQ(peer.met.back().rpc, "z:1");
  EXPECT_EQ(moved.membership.Known().at(kv::NodeId(1)).rpc, "z:1");

  // What a third one still knows of the former start does not count any more.
  ASSERT_TRUE(peer.membership.OnGossip(Report(before)).ok());
  EXPECT_EQ(peer.membership.Known().at(kv::NodeId(1)).rpc, "z:1");
}

TEST(Membership, ItsOwnEntryThatComesBackChangesNothing) {
  Member peer(Address(2, "b", 50));
  Member node(Address(1, "a", 1000));
  for (int round = 0; round < 3; ++round) peer.HearFrom(&node, Report(node));
  EXPECT_EQ(node.membership.Known().at(kv::NodeId(1)).started_at_us, 1000);
  EXPECT_EQ(peer.met.size(), 1u);
}

TEST(Membership, ADecommissionedNodeIsForgottenByAllUntilItSpeaksAgain) {
  using Nodes = std::vector<uint32_t>;
  Member one(Address(1, "a", 10));
  Member two(Address(2, "b", 20));
  Member lost(Address(3, "c", 30));
  one.HearFrom(&lost, Report(lost));
  two.HearFrom(&lost, Report(lost));
  two.HearFrom(&one, Report(one));
  ASSERT_EQ(NodesKnownTo(one), (Nodes{1, 2, 3}));

  one.membership.Decommission(kv::NodeId(3));
  one.membership.Decommission(kv::NodeId(3));
  EXPECT_EQ(NodesKnownTo(one), (Nodes{1, 2}));
  // The other still knows it, which brings it back to nobody.
  one.HearFrom(&two, Report(two));
  EXPECT_EQ(NodesKnownTo(one), (Nodes{1, 2}));
  EXPECT_EQ(NodesKnownTo(two), (Nodes{1, 2}));
  EXPECT_EQ(one.forgotten, std::vector<kv::NodeId>{kv::NodeId(3)});
  EXPECT_EQ(two.forgotten, std::vector<kv::NodeId>{kv::NodeId(3)});

  // It was only cut off: it is told, and says so.
  two.HearFrom(&lost, Report(lost));
  two.HearFrom(&lost, Report(lost));
  EXPECT_EQ(NodesKnownTo(two), (Nodes{1, 2, 3}));
}

}  // namespace
}  // namespace steno::server
