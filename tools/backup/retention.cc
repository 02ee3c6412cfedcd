#include "backup/retention.h"

#include <algorithm>
#include <string>
#include <vector>

#include "backup/chain.h"
#include "backup/manifest.h"
#include "base/status_macros.h"

namespace steno::backup {
namespace {

// The place may hold other files too.
bool IsPartOfBackup(std::string_view name) {
  constexpr std::string_view kPattern = "00000000T000000.000000Z/";
  if (name.size() <= kPattern.size()) return false;
  const std::string_view file = name.substr(kPattern.size());
  return (file.starts_with("data-") || file == kManifest || file == kUnfinishedManifest ||
          file == kDiscarded || file == kBase || file == kFinished) &&
         std::equal(kPattern.begin(), kPattern.end(), name.begin(), [](char wanted, char c) {
           return wanted == '0' ? c >= '0' && c <= '9' : c == wanted;
         });
}

bool IsManifest(const std::string& name) {
  return name.ends_with(std::string("/") + kManifest);
}

absl::StatusOr<std::optional<Manifest>> FindNewestFull(Place* place,
                                                       const std::vector<std::string>& names) {
  for (auto name = names.rbegin(); name != names.rend(); ++name) {
    if (!IsManifest(*name)) continue;
    std::vector<std::string> damaged;
    ASSIGN_OR_RETURN(std::optional<Manifest> manifest, ReadManifest(place, *name, &damaged));
    if (manifest.has_value() && manifest->full()) return manifest;
  }
  return std::nullopt;
}

}  // namespace

absl::StatusOr<int64_t> RemoveOldBackups(Place* place, kv::Timestamp oldest) {
  // "0" sorts after the slash, which includes the backup of that very time.
  ASSIGN_OR_RETURN(std::vector<std::string> names,
                   place->ListBetween("", NameOfTime(oldest) + "0"));
  std::erase_if(names, [](const std::string& name) { return !IsPartOfBackup(name); });
  ASSIGN_OR_RETURN(const std::optional<Manifest> kept, FindNewestFull(place, names));
  if (!kept.has_value()) return 0;
  names.erase(std::ranges::lower_bound(names, kept->Name()), names.end());
  if (names.empty()) return 0;
  if (const absl::Status intact = VerifyBackup(place, *kept, [](int64_t) {}); !intact.ok()) {
    return absl::Status(intact.code(),
                        "nothing was deleted, because the full backup that replaces the old ones "
                        "cannot be restored: " +
                            std::string(intact.message()));
  }
  // Manifests first and the newest first, so that no listed backup lacks a file or its base.
  std::ranges::reverse(names);
  const auto others = std::ranges::stable_partition(names, IsManifest);
  const int64_t backups = others.begin() - names.begin();
  for (const std::string& name : names) RETURN_IF_ERROR(place->Remove(name));
  return backups;
}

}  // namespace steno::backup
