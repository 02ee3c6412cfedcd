#include "backup/base_choice.h"

#include <cstdint>
#include <vector>

#include "backup/chain.h"
#include "base/status_macros.h"
#include "sql/services/dropped_rows.h"

namespace steno::backup {
namespace {

// Reading more could take longer than steno.gc_ttl, and then every backup would be a full one.
constexpr uint64_t kReadBaseBytesMax = uint64_t{1} << 30;

absl::Status CheckListed(Place* place, const Manifest& manifest) {
  ASSIGN_OR_RETURN(const std::vector<std::string> names,
                   place->ListBetween(manifest.Name() + "/", manifest.Name() + "0"));
  return CheckFilesExist(manifest, names);
}

absl::Status CheckData(Place* place, const Manifest& manifest) {
  uint64_t bytes = 0;
  for (const DataFile& file : manifest.files) bytes += file.bytes;
  if (bytes > kReadBaseBytesMax) return CheckListed(place, manifest);
  return VerifyBackup(place, manifest, [](int64_t) {});
}

absl::StatusOr<std::string> FindFullByHint(Place* place, const Manifest& incremental) {
  ASSIGN_OR_RETURN(std::string name, place->Read(incremental.Name() + "/" + kBase));
  // Corrupt text must not become a path.
  if (name.size() != incremental.Name().size() ||
      name.find_first_not_of("0123456789T.Z") != std::string::npos) {
    return absl::DataLossError("the hint is corrupt");
  }
  ASSIGN_OR_RETURN(const std::string text, place->Read(name + "/" + kManifest));
  ASSIGN_OR_RETURN(const Manifest full, Manifest::Decode(text));
  RETURN_IF_ERROR(CheckListed(place, full));
  return name;
}

// Returns the name of the full backup that `manifest` is restored from.
absl::StatusOr<std::string> FindFull(Place* place, const Manifest& manifest) {
  if (manifest.full()) return manifest.Name();
  absl::StatusOr<std::string> hinted = FindFullByHint(place, manifest);
  if (!IsLost(hinted.status())) return hinted;
  // Earlier releases wrote no hint, and a newer full backup may have replaced the one it names.
  std::vector<std::string> damaged;
  ASSIGN_OR_RETURN(const std::vector<Manifest> all, ReadManifests(place, true, &damaged));
  const absl::StatusOr<Chain> chain = FindChain(all, manifest.upto);
  if (!chain.ok()) return absl::DataLossError(chain.status().message());
  ASSIGN_OR_RETURN(const std::vector<std::string> names, place->List());
  for (const Manifest& link : chain->backups) RETURN_IF_ERROR(CheckFilesExist(link, names));
  return chain->backups.front().Name();
}

absl::StatusOr<kv::Timestamp> FindLastHold(Place* place, const Manifest& manifest) {
  // An older version is that of another backup, and its time may have been collected.
  constexpr int64_t kAgeUsMax = 10'000'000;
  const kv::Key key = sql::BackupHoldKey();
  kv::Timestamp found;
  const auto visit = [&](const kv::KeyVersion& version) {
    if (version.key == key && version.ts.Plus(kAgeUsMax) > manifest.upto) found = version.ts;
    return version.key < key ? absl::OkStatus() : absl::CancelledError();
  };
  absl::Status read =
      ReadChain(place, {.backups = {manifest}, .at = manifest.upto}, visit, [](int64_t) {});
  if (!read.ok() && !absl::IsCancelled(read)) return read;
  return found;
}

}  // namespace

absl::StatusOr<std::optional<Base>> ChooseBase(
    Place* place, std::span<const Manifest> newest,
    const std::function<void(const std::string&)>& on_remark) {
  for (auto it = newest.rbegin(); it != newest.rend() && !it->settled.empty(); ++it) {
    const absl::StatusOr<kv::Timestamp> hold = FindLastHold(place, *it);
    const absl::Status data = hold.ok() ? CheckData(place, *it) : hold.status();
    const absl::StatusOr<std::string> full = data.ok() ? FindFull(place, *it) : data;
    if (full.ok()) return Base{*it, *full, *hold};
    if (!IsLost(full.status())) return full.status();
    on_remark("not building on " + it->Name() + ": " + std::string(full.status().message()));
    // A restore starts at the newest full backup, so an older chain would not be used.
    if (data.ok() || it->full()) break;
  }
  return std::nullopt;
}

}  // namespace steno::backup
