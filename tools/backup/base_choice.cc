#include "backup/base_choice.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "backup/chain.h"
#include "base/checksum.h"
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

// Returns an empty text if the hint is lost, or if the backup's release did not write it.
absl::StatusOr<std::string> ReadHint(Place* place, const Manifest& manifest, const char* hint) {
  absl::StatusOr<std::string> text = place->Read(manifest.Name() + "/" + hint);
  if (IsLost(text.status())) return std::string();
  return text;
}

// Covers the manifests and data files of the finished backups among the sorted `names`, from the
// backup `first` up to, but without, the name `end`.
std::string ChecksumOfNames(const std::vector<std::string>& names, const std::string& first,
                            const std::string& end) {
  std::string covered = first;
  for (const std::string& name : names) {
    if (name < first || name >= end) continue;
    const std::string manifest = name.substr(0, name.find('/')) + "/" + kManifest;
    if (name != manifest && name.find("/data-") == std::string::npos) continue;
    if (std::ranges::binary_search(names, manifest)) covered += "\n" + name;
  }
  return std::to_string(Checksum(covered));
}

// Returns the name of the full backup that `last` is restored from, or DataLoss if `names` lack a
// part of its chain.
absl::StatusOr<std::string> FindListedChain(Place* place, const std::vector<std::string>& names,
                                            const Manifest& last) {
  std::vector<Manifest> finished;
  std::vector<std::string> damaged;  // FindChain fails if it needs one of them
  for (const std::string& name : names) {
    if (!name.ends_with(std::string("/") + kManifest)) continue;
    ASSIGN_OR_RETURN(std::optional<Manifest> manifest, ReadManifest(place, name, &damaged));
    if (manifest.has_value()) finished.push_back(*std::move(manifest));
  }
  std::ranges::sort(finished, {}, &Manifest::upto);
  const absl::StatusOr<Chain> chain = FindChain(finished, last.upto);
  if (!chain.ok()) return absl::DataLossError(chain.status().message());
  for (const Manifest& link : chain->backups) RETURN_IF_ERROR(CheckFilesExist(link, names));
  return chain->backups.front().Name();
}

// Lists the chain that ends with `manifest`. An error for which IsLost holds means it has a gap.
absl::StatusOr<Base> CheckChainOf(Place* place, const Manifest& manifest, kv::Timestamp last_hold) {
  const std::string own = manifest.Name();
  std::string full = own;
  std::string listed;
  if (!manifest.full()) {
    ASSIGN_OR_RETURN(full, ReadHint(place, manifest, kBase));
    ASSIGN_OR_RETURN(listed, ReadHint(place, manifest, kListed));
    // Corrupt text must not become a path.
    if (full.size() != own.size() || full.find_first_not_of("0123456789T.Z") != std::string::npos ||
        full >= own) {
      full.clear();
    }
  }
  ASSIGN_OR_RETURN(const std::vector<std::string> names, place->ListBetween(full, own + "0"));
  RETURN_IF_ERROR(CheckFilesExist(manifest, names));
  if (!manifest.full() && listed != ChecksumOfNames(names, full, own)) {
    ASSIGN_OR_RETURN(full, FindListedChain(place, names, manifest));
  }
  return Base{.manifest = manifest,
              .full = full,
              .listed = ChecksumOfNames(names, full, own + "0"),
              .last_hold = last_hold};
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
    const std::function<void(const std::string&)>& on_rejected) {
  for (auto it = newest.rbegin(); it != newest.rend() && !it->settled.empty(); ++it) {
    const absl::StatusOr<kv::Timestamp> hold = FindLastHold(place, *it);
    const absl::Status data = hold.ok() ? CheckData(place, *it) : hold.status();
    absl::StatusOr<Base> base = data.ok() ? CheckChainOf(place, *it, *hold) : data;
    if (base.ok()) return *std::move(base);
    if (!IsLost(base.status())) return base.status();
    on_rejected("not building on " + it->Name() + ": " + std::string(base.status().message()));
    // A restore starts at the newest full backup, so an older chain would not be used.
    if (data.ok() || it->full()) break;
  }
  return std::nullopt;
}

}  // namespace steno::backup
