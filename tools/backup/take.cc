#include "backup/take.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <thread>
#include <utility>
#include <vector>

#include "backup/data_file.h"
#include "base/checksum.h"
#include "base/rng.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"

namespace steno::backup {
namespace {

using Names = std::set<std::string>;
using SteadyClock = std::chrono::steady_clock;

constexpr auto kPause = std::chrono::seconds(1);
// Backups that a DROP or the collection of old versions has cut off are begun anew.
constexpr int kBeginningsMax = 3;

kv::Key FirstKey() {
  return kv::Key(1, kv::keys::kSystemPrefix);
}

class Taker {
 public:
  Taker(Place* place, const Source& source, const TakeOptions& options, const TakeEvents& events)
      : place_(place), source_(source), options_(options), events_(events) {}

  absl::StatusOr<Manifest> Run() {
    RETURN_IF_ERROR(FindBeginning());
    for (int beginning = 1;; ++beginning) {
      absl::Status status = ReadAll();
      if (status.ok()) break;
      if (!cut_off_ || beginning == kBeginningsMax) return status;
      events_.on_remark(fmt::format("{}: beginning anew{}", std::string(status.message()),
                                    manifest_.full() ? "" : ", with a full backup"));
      if (!manifest_.upto.empty()) Warn(Discard(manifest_));
      manifest_ = NewManifest();
      next_manifest_ = 0;
    }
    RETURN_IF_ERROR(Finish());
    // So that the cluster can say when it was backed up last. The backup is there in any case.
    (void)source_(rpc::ExportQuery{.span = {kv::keys::kGlobalMax, kv::keys::kGlobalMax},
                                   .after = manifest_.after,
                                   .upto = manifest_.upto});
    return manifest_;
  }

 private:
  Manifest NewManifest() const {
    return {.cluster = options_.cluster, .program = options_.program, .files = {}, .resume = {}};
  }

  // What it builds on, and whether one like it was cut off.
  absl::Status FindBeginning() {
    manifest_ = NewManifest();
    std::vector<std::string> damaged;
    ASSIGN_OR_RETURN(const std::vector<Manifest> finished, ReadManifests(place_, true, &damaged));
    for (const Manifest& other : finished) {
      if (other.cluster == options_.cluster) continue;
      return absl::FailedPreconditionError(
          fmt::format("there are backups of another cluster ({}): each needs a place of its own",
                      other.cluster));
    }
    if (options_.incremental && !finished.empty() && !finished.back().settled.empty()) {
      manifest_.after = finished.back().settled;
    } else if (options_.incremental) {
      events_.on_remark("there is nothing to build on yet: this is a full backup");
    }
    ASSIGN_OR_RETURN(const std::vector<Manifest> unfinished,
                     ReadManifests(place_, false, &damaged));
    for (const std::string& why : damaged) events_.on_remark(why);
    ASSIGN_OR_RETURN(const Names names, ListNames());
    for (const Manifest& other : finished) Warn(RemoveLeftovers(other, names));
    for (const Manifest& other : unfinished) {
      if (other.cluster != options_.cluster || names.contains(Path(other, kManifest))) continue;
      if (!CheckComplete(other, names).ok()) {
        Warn(Discard(other));
      } else if (other.after == manifest_.after) {
        manifest_ = other;
        events_.on_remark("going on with the backup as of " + FormatTime(other.upto));
      }
    }
    return absl::OkStatus();
  }

  absl::StatusOr<rpc::ExportAnswer> Ask(const rpc::ExportQuery& query) {
    const auto deadline = SteadyClock::now() + std::chrono::milliseconds(options_.patience_ms);
    for (bool told = false;; told = true) {
      absl::StatusOr<rpc::ExportAnswer> answer = source_(query);
      const bool passes =
          absl::IsUnavailable(answer.status()) || absl::IsDeadlineExceeded(answer.status());
      if (answer.ok() || !passes || SteadyClock::now() >= deadline) {
        cut_off_ = absl::IsFailedPrecondition(answer.status());
        return answer;
      }
      if (!told)
        events_.on_remark(fmt::format("waiting: {}", std::string(answer.status().message())));
      std::this_thread::sleep_for(kPause);
    }
  }

  absl::Status ReadAll() {
    kv::Key next = manifest_.resume.empty() ? FirstKey() : manifest_.resume;
    std::string versions;
    // One that has read all may have been cut off before its manifest.
    for (bool more = next < kv::keys::kGlobalMax; more;) {
      ASSIGN_OR_RETURN(rpc::ExportAnswer answer, Ask({.span = {next, kv::keys::kGlobalMax},
                                                      .after = manifest_.after,
                                                      .upto = manifest_.upto}));
      if (manifest_.upto.empty()) manifest_.settled = answer.settled;
      manifest_.upto = answer.upto;
      manifest_.exact_from = std::max(manifest_.exact_from, answer.page.cleared);
      events_.on_bytes(static_cast<int64_t>(answer.page.versions.size()));
      versions += answer.page.versions;
      more = answer.page.resume.has_value();
      if (more) next = *std::move(answer.page.resume);
      if (more && versions.size() < options_.file_bytes) continue;
      manifest_.resume = more ? next : kv::keys::kGlobalMax;
      RETURN_IF_ERROR(WriteData(std::exchange(versions, std::string())));
    }
    return absl::OkStatus();
  }

  absl::Status WriteData(const std::string& versions) {
    if (!versions.empty()) {
      DataFile file{.name = fmt::format("data-{:06}-{:012x}", manifest_.files.size() + 1, run_)};
      kv::VersionReader reader(versions);
      for (kv::KeyVersion version; reader.Next(&version);) ++file.versions;
      if (reader.damaged()) return absl::InternalError("the node has sent damaged versions");
      const std::string bytes = EncodeDataFile(versions);
      file.bytes = bytes.size();
      file.checksum = Checksum(bytes);
      RETURN_IF_ERROR(place_->Write(Path(manifest_, file.name), bytes));
      manifest_.files.push_back(std::move(file));
    }
    // It names all files, so that writing it with each would cost the more the more there are. What
    // is behind it is read again by who goes on.
    if (manifest_.files.size() < next_manifest_) return absl::OkStatus();
    constexpr size_t kParts = 16;
    next_manifest_ = manifest_.files.size() + manifest_.files.size() / kParts + 1;
    return place_->Write(Path(manifest_, kUnfinishedManifest), manifest_.Encode());
  }

  absl::Status Finish() {
    const std::string path = Path(manifest_, kManifest);
    ASSIGN_OR_RETURN(Names names, ListNames());
    absl::Status created = absl::AlreadyExistsError(path);
    if (!names.contains(path)) {
      RETURN_IF_ERROR(CheckComplete(manifest_, names));
      manifest_.resume.clear();
      created = place_->Create(path, manifest_.Encode());
    }
    if (absl::IsAlreadyExists(created)) {
      // Another run has finished this backup, or an attempt of this one whose answer was lost.
      ASSIGN_OR_RETURN(const std::string text, place_->Read(path));
      ASSIGN_OR_RETURN(manifest_, Manifest::Decode(text));
    } else {
      RETURN_IF_ERROR(created);
    }
    // The marker first: it goes only after the files.
    const absl::Status marker = place_->Read(Path(manifest_, kDiscarded)).status();
    if (!marker.ok() && !absl::IsNotFound(marker)) return marker;
    ASSIGN_OR_RETURN(names, ListNames());
    if (marker.ok()) names.insert(Path(manifest_, kDiscarded));
    if (const absl::Status complete = CheckComplete(manifest_, names); !complete.ok()) {
      if (created.ok()) Warn(place_->Remove(path));
      return complete;
    }
    // Files that it does not list may be those of a run that goes on. The next run removes them.
    Warn(place_->Remove(Path(manifest_, kUnfinishedManifest)));
    return absl::OkStatus();
  }

  static absl::Status CheckComplete(const Manifest& manifest, const Names& names) {
    if (names.contains(Path(manifest, kDiscarded))) {
      return absl::AbortedError("another run has discarded the backup " + manifest.Name());
    }
    for (const DataFile& file : manifest.files) {
      if (names.contains(Path(manifest, file.name))) continue;
      return absl::DataLossError(Path(manifest, file.name) + " was removed meanwhile");
    }
    return absl::OkStatus();
  }

  absl::Status Discard(const Manifest& manifest) {
    const std::string marker = Path(manifest, kDiscarded);
    RETURN_IF_ERROR(place_->Write(marker, "discarded\n"));
    ASSIGN_OR_RETURN(const Names names, ListNames());
    if (!names.contains(Path(manifest, kManifest))) {
      RETURN_IF_ERROR(RemoveDataFiles(manifest, names, /*keep=*/{}));
      RETURN_IF_ERROR(place_->Remove(Path(manifest, kUnfinishedManifest)));
    }
    return place_->Remove(marker);
  }

  // Removes what interrupted or slower runs have left beside a finished backup.
  absl::Status RemoveLeftovers(const Manifest& finished, const Names& names) {
    Names listed;
    for (const DataFile& file : finished.files) listed.insert(Path(finished, file.name));
    RETURN_IF_ERROR(RemoveDataFiles(finished, names, listed));
    const std::string unfinished = Path(finished, kUnfinishedManifest);
    return names.contains(unfinished) ? place_->Remove(unfinished) : absl::OkStatus();
  }

  absl::Status RemoveDataFiles(const Manifest& manifest, const Names& names, const Names& keep) {
    const std::string prefix = Path(manifest, "data-");
    for (auto it = names.lower_bound(prefix); it != names.end() && it->starts_with(prefix); ++it) {
      if (!keep.contains(*it)) RETURN_IF_ERROR(place_->Remove(*it));
    }
    return absl::OkStatus();
  }

  // A failed cleanup wastes space and nothing else. Some stores allow no deletion at all.
  void Warn(const absl::Status& cleanup) {
    if (cleanup.ok() || std::exchange(warned_, true)) return;
    events_.on_remark("warning: unneeded files were not removed: " +
                      std::string(cleanup.message()));
  }

  absl::StatusOr<Names> ListNames() {
    ASSIGN_OR_RETURN(const std::vector<std::string> names, place_->List());
    return Names(names.begin(), names.end());
  }

  static std::string Path(const Manifest& manifest, std::string_view name) {
    return fmt::format("{}/{}", manifest.Name(), name);
  }

  Place* const place_;
  const Source& source_;
  const TakeOptions& options_;
  const TakeEvents& events_;
  const uint64_t run_ = Rng::FromEntropy().Next() >> 16;
  bool warned_ = false;
  Manifest manifest_;
  size_t next_manifest_ = 0;  // files that there are when it is written next
  // The cluster cannot go on as of the backup's time. A place that refuses is no such reason: what
  // it has stays.
  bool cut_off_ = false;
};

}  // namespace

absl::StatusOr<Manifest> TakeBackup(Place* place, const Source& source, const TakeOptions& options,
                                    const TakeEvents& events) {
  return Taker(place, source, options, events).Run();
}

}  // namespace steno::backup
