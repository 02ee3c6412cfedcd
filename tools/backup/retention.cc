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
          file == kDiscarded || file == kBase || file == kListed || file == kFinished) &&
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

// Returns the newest full backup up to `newest` before which no later backup needs anything.
absl::StatusOr<Manifest> FindSufficientFull(Place* place, const Manifest& newest,
                                            std::string_view only_of) {
  std::vector<std::string> damaged;
  ASSIGN_OR_RETURN(const std::vector<Manifest> all, ReadManifests(place, true, &damaged));
  for (const Manifest& one : all) {
    if (only_of.empty() || one.cluster == only_of) continue;
    return absl::FailedPreconditionError(
        "nothing was deleted, because there are backups of another cluster (" + one.cluster + ")");
  }
  const auto unread = [](const Manifest&) { return absl::OkStatus(); };
  const std::vector<absl::Status> now = CheckChains(all, unread);
  for (auto full = all.end(); full != all.begin();) {
    --full;
    if (!full->full() || full->upto > newest.upto) continue;
    const std::vector<absl::Status> then = CheckChains({full, all.end()}, unread);
    const bool loses_none = std::equal(
        then.rbegin(), then.rend(), now.rbegin(),
        [](const auto& after, const auto& before) { return after.ok() || !before.ok(); });
    if (loses_none) return *full;
  }
  return absl::AbortedError("nothing was deleted, because the backups have changed meanwhile");
}

}  // namespace

absl::StatusOr<int64_t> RemoveOldBackups(Place* place, kv::Timestamp oldest,
                                         std::string_view only_of) {
  // "0" sorts after the slash, which includes the backup of that very time.
  ASSIGN_OR_RETURN(std::vector<std::string> names,
                   place->ListBetween("", NameOfTime(oldest) + "0"));
  std::erase_if(names, [](const std::string& name) { return !IsPartOfBackup(name); });
  ASSIGN_OR_RETURN(std::optional<Manifest> kept, FindNewestFull(place, names));
  if (!kept.has_value() || names.front() >= kept->Name()) return 0;
  ASSIGN_OR_RETURN(kept, FindSufficientFull(place, *kept, only_of));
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
