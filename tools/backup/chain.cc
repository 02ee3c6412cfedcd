#include "backup/chain.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "backup/data_file.h"
#include "base/checksum.h"
#include "base/status_macros.h"

namespace steno::backup {
namespace {

// The versions of one backup, file after file.
class Stream {
 public:
  Stream(Place* place, const Manifest& manifest, const std::function<void(int64_t)>& on_bytes)
      : place_(place), manifest_(manifest), on_bytes_(on_bytes) {}

  // False at the end.
  absl::StatusOr<bool> Next() {
    while (reader_ == nullptr || !reader_->Next(&version_)) {
      if (reader_ != nullptr && reader_->damaged()) return Damaged("its versions are damaged");
      if (next_file_ == manifest_.files.size()) return false;
      RETURN_IF_ERROR(OpenFile());
    }
    const bool ascends = last_key_.empty() || version_.key > last_key_ ||
                         (version_.key == last_key_ && version_.ts < last_ts_);
    if (!ascends) return Damaged("its versions are not in order");
    last_key_ = version_.key;
    last_ts_ = version_.ts;
    return true;
  }
  const kv::KeyVersion& version() const { return version_; }

 private:
  absl::Status Damaged(std::string_view why) const {
    return absl::DataLossError(
        fmt::format("{}/{}: {}", manifest_.Name(), manifest_.files[next_file_ - 1].name, why));
  }

  absl::Status OpenFile() {
    const DataFile& file = manifest_.files[next_file_++];
    ASSIGN_OR_RETURN(const std::string bytes,
                     place_->Read(fmt::format("{}/{}", manifest_.Name(), file.name)));
    if (bytes.size() != file.bytes || Checksum(bytes) != file.checksum) {
      return Damaged("it is not what was written");
    }
    absl::StatusOr<std::string> versions = DecodeDataFile(bytes);
    if (!versions.ok()) return Damaged(std::string(versions.status().message()));
    on_bytes_(static_cast<int64_t>(bytes.size()));
    versions_ = *std::move(versions);
    reader_ = std::make_unique<kv::VersionReader>(versions_);
    return absl::OkStatus();
  }

  Place* const place_;
  const Manifest& manifest_;
  const std::function<void(int64_t)>& on_bytes_;
  size_t next_file_ = 0;
  std::string versions_;
  std::unique_ptr<kv::VersionReader> reader_;
  kv::KeyVersion version_;
  kv::Key last_key_;
  kv::Timestamp last_ts_;
};

absl::Status NotHeld(kv::Timestamp at, const std::string& what) {
  return absl::OutOfRangeError(fmt::format("{} cannot be restored: {}", FormatTime(at), what));
}

// How far a chain has come. Backups may overlap, so a later one may have an earlier `settled`.
struct Reach {
  kv::Timestamp start;    // the time of its full backup
  kv::Timestamp settled;  // it has all changes up to here
  kv::Timestamp upto;
  std::string_view cluster;
};

// Returns the first backup that continues the chain and holds `wanted`, or else the one that leads
// furthest. So a chain skips a corrupt backup whose changes a later one has repeated.
absl::StatusOr<const Manifest*> FindNext(const std::vector<Manifest>& finished, const Reach& last,
                                         kv::Timestamp wanted) {
  const Manifest* furthest = nullptr;
  const Manifest* inexact = nullptr;
  for (const Manifest& other : finished) {
    if (other.cluster != last.cluster) continue;
    // One that was taken during a full one builds on what was there before, and reaches beyond it.
    if (other.full() || other.after > last.settled || other.upto <= last.start) continue;
    if (other.upto <= last.upto && other.settled <= last.settled) continue;
    if (other.exact_from > wanted) {
      if (inexact == nullptr) inexact = &other;
    } else if (other.upto.wall_us() >= wanted.wall_us()) {
      return &other;
    } else if (furthest == nullptr || other.settled >= furthest->settled) {
      furthest = &other;
    }
  }
  if (furthest != nullptr) return furthest;
  if (inexact == nullptr) {
    return NotHeld(wanted, "the last time before it is " + FormatTime(last.upto));
  }
  return NotHeld(wanted,
                 fmt::format("a table was dropped or truncated then; the nearest times are {} "
                             "and {}",
                             FormatTime(last.upto), FormatTime(inexact->exact_from)));
}

absl::StatusOr<Chain> ChainFrom(const std::vector<Manifest>& finished, const Manifest& full,
                                kv::Timestamp wanted) {
  Chain chain{.backups = {full}, .at = wanted};
  Reach reach{
      .start = full.upto, .settled = full.settled, .upto = full.upto, .cluster = full.cluster};
  // Times are named by microseconds, of which a backup may hold the beginning alone.
  while (reach.upto.wall_us() < wanted.wall_us()) {
    ASSIGN_OR_RETURN(const Manifest* const next, FindNext(finished, reach, wanted));
    chain.backups.push_back(*next);
    reach.settled = std::max(reach.settled, next->settled);
    reach.upto = std::max(reach.upto, next->upto);
  }
  return chain;
}

}  // namespace

kv::Timestamp RestorableSince(const std::vector<Manifest>& finished, const Manifest& manifest) {
  kv::Timestamp since = manifest.upto;
  for (const Manifest& other : finished) {
    if (manifest.after <= other.settled) since = std::min(since, other.upto);
  }
  return std::max(since, manifest.exact_from);
}

absl::StatusOr<Chain> FindChain(const std::vector<Manifest>& finished,
                                std::optional<kv::Timestamp> at) {
  if (finished.empty()) return absl::NotFoundError("there is no finished backup");
  const kv::Timestamp wanted = at.value_or(finished.back().upto);
  // Incremental backups that have overtaken a full one may continue only the chain before it.
  absl::Status of_newest;
  for (auto full = finished.rbegin(); full != finished.rend(); ++full) {
    if (!full->full() || full->upto > wanted) continue;
    absl::StatusOr<Chain> chain = ChainFrom(finished, *full, wanted);
    if (chain.ok()) return chain;
    of_newest.Update(chain.status());
  }
  RETURN_IF_ERROR(of_newest);
  const auto first = std::ranges::find_if(finished, &Manifest::full);
  if (first == finished.end()) return NotHeld(wanted, "there is no full backup");
  return NotHeld(wanted, "the first backup is of " + FormatTime(first->upto));
}

absl::StatusOr<Chain> FindIntactChain(Place* place, std::vector<Manifest> finished,
                                      std::optional<kv::Timestamp> at) {
  ASSIGN_OR_RETURN(Chain chain, FindChain(finished, at));
  for (size_t i = 1; i < chain.backups.size(); ++i) {
    const Manifest link = chain.backups[i];
    const bool is_repeated = std::ranges::any_of(finished, [&link](const Manifest& other) {
      return !other.full() && other.after <= link.after && other.upto > link.upto;
    });
    if (!is_repeated || !IsLost(VerifyBackup(place, link, [](int64_t) {}))) continue;
    std::erase(finished, link);
    absl::StatusOr<Chain> other = FindChain(finished, chain.at);
    if (!other.ok()) break;  // reading the chain will name the file
    chain = *std::move(other);
    i = 0;
  }
  return chain;
}

absl::Status ReadChain(Place* place, const Chain& chain,
                       const std::function<absl::Status(const kv::KeyVersion&)>& visit,
                       const std::function<void(int64_t)>& on_bytes) {
  std::vector<std::unique_ptr<Stream>> streams;
  const auto advance = [&](size_t i) -> absl::Status {
    ASSIGN_OR_RETURN(const bool more, streams[i]->Next());
    if (!more) streams.erase(streams.begin() + static_cast<int64_t>(i));
    return absl::OkStatus();
  };
  for (const Manifest& manifest : chain.backups) {
    streams.push_back(std::make_unique<Stream>(place, manifest, on_bytes));
    RETURN_IF_ERROR(advance(streams.size() - 1));
  }
  kv::Key done;  // the key whose newest version was seen
  bool any = false;
  while (!streams.empty()) {
    const auto first = std::ranges::min_element(streams, [](const auto& a, const auto& b) {
      return std::pair(a->version().key, b->version().ts) <
             std::pair(b->version().key, a->version().ts);
    });
    const kv::KeyVersion& version = (*first)->version();
    if (version.ts <= chain.at && (!any || version.key != done)) {
      done = version.key;
      any = true;
      if (version.value.has_value()) RETURN_IF_ERROR(visit(version));
    }
    RETURN_IF_ERROR(advance(static_cast<size_t>(first - streams.begin())));
  }
  return absl::OkStatus();
}

std::vector<absl::Status> CheckChains(
    const std::vector<Manifest>& finished,
    const std::function<absl::Status(const Manifest&)>& check_files) {
  std::vector<absl::Status> results;
  // For each full backup: up to when its chain has all changes, and up to when in intact files.
  struct Covered {
    kv::Timestamp listed;
    kv::Timestamp intact;
    std::string_view cluster;
  };
  std::vector<Covered> chains;
  bool was_refused = false;  // a read, which says nothing about the file
  for (const Manifest& manifest : finished) {
    absl::Status status = check_files(manifest);
    was_refused |= !status.ok() && !absl::IsDataLoss(status) && !absl::IsNotFound(status);
    if (manifest.full()) {
      chains.push_back(
          {manifest.settled, status.ok() ? manifest.settled : kv::Timestamp(), manifest.cluster});
      results.push_back(std::move(status));
      continue;
    }
    bool has_base = false;  // in the newest chain that it continues, which FindChain takes
    for (Covered& chain : chains) {
      if (manifest.after > chain.listed || manifest.cluster != chain.cluster) continue;
      has_base = manifest.after <= chain.intact;
      chain.listed = std::max(chain.listed, manifest.settled);
      if (has_base && status.ok()) chain.intact = std::max(chain.intact, manifest.settled);
    }
    if (status.ok() && !has_base) {
      status = absl::DataLossError(
          manifest.Name() + ": it builds on " +
          (was_refused ? "a backup that could not be read" : "a missing or corrupt backup"));
    }
    results.push_back(std::move(status));
  }
  return results;
}

absl::Status CheckFilesExist(const Manifest& manifest, const std::vector<std::string>& names) {
  for (const DataFile& file : manifest.files) {
    const std::string name = manifest.Name() + "/" + file.name;
    if (!std::ranges::binary_search(names, name)) return absl::DataLossError(name + " is missing");
  }
  return absl::OkStatus();
}

absl::Status VerifyBackup(Place* place, const Manifest& manifest,
                          const std::function<void(int64_t)>& on_bytes) {
  Stream stream(place, manifest, on_bytes);
  uint64_t expected = 0;
  for (const DataFile& file : manifest.files) expected += file.versions;
  for (uint64_t seen = 0;; ++seen) {
    ASSIGN_OR_RETURN(const bool more, stream.Next());
    if (more) continue;
    if (seen == expected) return absl::OkStatus();
    return absl::DataLossError(
        fmt::format("{}: it has {} versions instead of {}", manifest.Name(), seen, expected));
  }
}

}  // namespace steno::backup
