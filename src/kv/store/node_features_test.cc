#include "kv/store/node_features.h"

#include <gtest/gtest.h>

namespace steno::store {
namespace {

using kv::Feature;

std::map<kv::NodeId, PeerStatus> BesideCurrentPeer(const PeerStatus& other) {
  const PeerStatus current{.alive = true,
                           .has_several_ranges = true,
                           .reads_sorted_rows = true,
                           .reads_commit_news = true};
  return {{kv::NodeId(2), current}, {kv::NodeId(3), other}};
}

TEST(PeersAllow, NothingBesideALivePeerOfTheFirstRelease) {
  const auto peers = BesideCurrentPeer({.alive = true});
  for (const Feature feature : {Feature::kSeveralRanges, Feature::kWeakIsolation,
                                Feature::kSortedRows, Feature::kCommitNews}) {
    EXPECT_FALSE(PeersAllow(feature, peers)) << static_cast<int>(feature);
  }
}

TEST(PeersAllow, OnlyNewRequestsBesideAPeerThatWasNeverHeard) {
  const auto peers = BesideCurrentPeer({});
  EXPECT_FALSE(PeersAllow(Feature::kSeveralRanges, peers));
  EXPECT_TRUE(PeersAllow(Feature::kWeakIsolation, peers));
  EXPECT_TRUE(PeersAllow(Feature::kSortedRows, peers));
  EXPECT_TRUE(PeersAllow(Feature::kCommitNews, peers));
}

TEST(PeersAllow, NothingThatRulesOutADowngrade) {
  for (const Feature feature : {Feature::kSstsInLog, Feature::kIntentTraces}) {
    EXPECT_FALSE(PeersAllow(feature, {})) << static_cast<int>(feature);
  }
}

TEST(NodeFeatures, AFinalizedClusterDoesNotAskItsPeers) {
  kv::ClusterSettings settings;
  settings.Set(kv::kFormat, kv::kFormat.highest);
  settings.SetKnown();
  const NodeFeatures features(&settings, /*messenger=*/nullptr);
  EXPECT_TRUE(features.Has(Feature::kSeveralRanges));
  EXPECT_TRUE(features.Has(Feature::kIntentTraces));
}

}  // namespace
}  // namespace steno::store
