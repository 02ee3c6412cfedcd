#include "kv/store/node_features.h"

#include <algorithm>

#include "kv/api/cluster_formats.h"

namespace steno::store {
namespace {

kv::ClusterFormat FormatThatIncludes(kv::Feature feature) {
  switch (feature) {
    case kv::Feature::kSeveralRanges:
    case kv::Feature::kWeakIsolation:
      return kv::ClusterFormat::kSeveralRanges;
    case kv::Feature::kSortedRows:
    case kv::Feature::kSstsInLog:
      return kv::ClusterFormat::kSstsInLog;
    case kv::Feature::kPlacement:
    case kv::Feature::kClosedTime:
    case kv::Feature::kLeaderRepairs:
      return kv::ClusterFormat::kPlacement;
    case kv::Feature::kColumnReads:
    case kv::Feature::kReservations:
    case kv::Feature::kSnapshotWindow:
    case kv::Feature::kShortCommits:
    case kv::Feature::kSpareLocks:
      return kv::ClusterFormat::kBoundRoutines;
    case kv::Feature::kReservingReads:
    case kv::Feature::kVoterPairs:
    case kv::Feature::kFewerTrips:
    case kv::Feature::kPlacementGoals:
      return kv::ClusterFormat::kEighth;
    case kv::Feature::kCommitNews:
    case kv::Feature::kIntentTraces:
      break;
  }
  return kv::ClusterFormat::kTraces;
}

}  // namespace

bool PeersAllow(kv::Feature feature, const std::map<kv::NodeId, PeerStatus>& peers) {
  const auto live_peers_have = [&peers](bool PeerStatus::* ability) {
    return std::ranges::all_of(
        peers, [ability](const auto& peer) { return !peer.second.alive || peer.second.*ability; });
  };
  switch (feature) {
    case kv::Feature::kSeveralRanges:
      // It changes what is on disk, and a peer that is down may come back with an older release.
      return std::ranges::all_of(peers,
                                 [](const auto& peer) { return peer.second.has_several_ranges; });
    case kv::Feature::kWeakIsolation:
      return live_peers_have(&PeerStatus::has_several_ranges);
    case kv::Feature::kSortedRows:
      return live_peers_have(&PeerStatus::reads_sorted_rows);
    case kv::Feature::kCommitNews:
      return live_peers_have(&PeerStatus::reads_commit_news);
    case kv::Feature::kLeaderRepairs:
      return true;
    case kv::Feature::kSstsInLog:
    case kv::Feature::kIntentTraces:
    case kv::Feature::kPlacement:
    case kv::Feature::kClosedTime:
    case kv::Feature::kColumnReads:
    case kv::Feature::kReservations:
    case kv::Feature::kSnapshotWindow:
    case kv::Feature::kShortCommits:
    case kv::Feature::kSpareLocks:
    case kv::Feature::kReservingReads:
    case kv::Feature::kVoterPairs:
    case kv::Feature::kFewerTrips:
    case kv::Feature::kPlacementGoals:
      break;  // they rule out a downgrade
  }
  return false;
}

bool NodeFeatures::Has(kv::Feature feature) const {
  if (feature == kv::Feature::kLeaderRepairs) {
    return settings_->known() && !kv::HasFormat(*settings_, FormatThatIncludes(feature));
  }
  const kv::ClusterFormat format = FormatThatIncludes(feature);
  if (kv::HasFormat(*settings_, format)) return true;
  // Peers announce nothing of the later formats, and every read may ask.
  return format < kv::ClusterFormat::kPlacement && PeersAllow(feature, messenger_->Peers());
}

}  // namespace steno::store
