#include "server/disk/changed_region.h"

#include <optional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "kv/range/state.h"

namespace steno::server {

absl::Status CheckRegionOfStore(const storage::Reader& store, kv::NodeId node,
                                std::string_view locality) {
  for (const kv::RangeId id : range::RangesIn(store)) {
    const std::optional<range::RangeDescriptor> descriptor = range::ReadDescriptor(store, id);
    if (!descriptor.has_value()) continue;
    const range::ReplicaDescriptor* const own = descriptor->FindNode(node);
    if (own == nullptr || descriptor->MayRunIn(*own, kv::RegionOf(locality))) continue;
    return absl::FailedPreconditionError(absl::StrCat(
        "this store has a replica of range ", id.value(), ", whose tablespace must stay in ",
        absl::StrJoin(descriptor->goal.regions, ", "),
        ", but --locality names no such region. Start the node with its earlier --locality. To "
        "move it, decommission it and start it with an empty store"));
  }
  return absl::OkStatus();
}

absl::Status PersistRegionsOfStore(storage::Engine* store) {
  for (const kv::RangeId id : range::RangesIn(*store)) {
    const std::optional<range::RangeDescriptor> descriptor = range::ReadDescriptor(*store, id);
    if (descriptor.has_value() && !descriptor->goal.regions.empty()) return store->Flush();
  }
  return absl::OkStatus();
}

}  // namespace steno::server
