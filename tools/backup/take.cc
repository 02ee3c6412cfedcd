#include "backup/take.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "absl/time/clock.h"
#include "backup/base_choice.h"
#include "backup/exporter.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"

namespace steno::backup {
namespace {

using Names = std::set<std::string>;

// Backups that a DROP or the collection of old versions has cut off are begun anew.
constexpr int kBeginningsMax = 3;
// How many of the last backups an incremental one may build on.
constexpr size_t kNewest = 3;

// Returns the directories in which interrupted or concurrent runs may have left files.
Names WithLeftovers(const Names& names) {
  Names directories;
  std::map<std::string, std::string> runs;
  for (const std::string& name : names) {
    const std::string directory = name.substr(0, name.find('/'));
    if (name.ends_with(kUnfinishedManifest)) directories.insert(directory);
    if (name.find("/data-") == std::string::npos) continue;
    const std::string run = name.substr(name.rfind('-'));
    if (runs.try_emplace(directory, run).first->second != run) directories.insert(directory);
  }
  return directories;
}

class Taker {
 public:
  Taker(Place* place, const Source& source, const TakeOptions& options, const TakeEvents& events)
      : place_(place), source_(source), options_(options), events_(events) {}

  absl::StatusOr<Manifest> Run() {
    RETURN_IF_ERROR(FindBeginning());
    for (int beginning = 1;; ++beginning) {
      bool cut_off = false;
      absl::Status status =
          ExportAll(place_, source_, options_, events_, base_, &manifest_, &cut_off);
      if (status.ok()) break;
      if (!cut_off || beginning == kBeginningsMax) return status;
      events_.on_remark(fmt::format("{}: beginning anew{}", std::string(status.message()),
                                    manifest_.full() ? "" : ", with a full backup"));
      if (!manifest_.upto.empty()) Warn(Discard(manifest_));
      manifest_ = NewManifest();
    }
    RETURN_IF_ERROR(Finish());
    // So that the cluster can say when it was backed up last. The backup is there in any case.
    if (options_.incremental || options_.previous.empty()) {
      (void)source_(rpc::ExportQuery{.span = {kv::keys::kGlobalMax, kv::keys::kGlobalMax},
                                     .after = manifest_.after,
                                     .upto = manifest_.upto});
    }
    if (manifest_.upto == resumed_) events_.on_resume();
    return manifest_;
  }

 private:
  Manifest NewManifest() const {
    return {.cluster = options_.cluster, .program = options_.program, .files = {}, .resume = {}};
  }

  // Reads the newest finished backups among `names`, and those that need cleaning up; oldest first.
  absl::StatusOr<std::vector<Manifest>> ReadNewest(const Names& names,
                                                   std::vector<std::string>* damaged) {
    const Names untidy = WithLeftovers(names);
    std::vector<Manifest> finished;
    for (auto name = names.rbegin(); name != names.rend(); ++name) {
      if (!name->ends_with(std::string("/") + kManifest)) continue;
      if (finished.size() >= kNewest && !untidy.contains(name->substr(0, name->find('/'))))
        continue;
      ASSIGN_OR_RETURN(std::optional<Manifest> manifest, ReadManifest(place_, *name, damaged));
      if (manifest.has_value()) finished.push_back(*std::move(manifest));
    }
    std::ranges::reverse(finished);
    return finished;
  }

  absl::Status FindBase(std::span<const Manifest> finished) {
    std::span<const Manifest> newest = finished.last(std::min(kNewest, finished.size()));
    while (!options_.previous.empty() && newest.size() > 1 && newest.back().full() &&
           newest.back().upto > options_.previous) {
      newest = newest.first(newest.size() - 1);
    }
    bool rejected = false;
    const auto on_rejected = [&](const std::string& why) {
      rejected = true;
      events_.on_remark(why);
    };
    ASSIGN_OR_RETURN(const std::optional<Base> base, ChooseBase(place_, newest, on_rejected));
    if (!base.has_value()) {
      if (rejected) events_.on_broken_chain();
      events_.on_remark("there is nothing to build on yet: this is a full backup");
      return absl::OkStatus();
    }
    manifest_.after = base->manifest.settled;
    base_ = *base;
    events_.on_base(base->manifest);
    return absl::OkStatus();
  }

  // What it builds on, and whether one like it was cut off.
  absl::Status FindBeginning() {
    manifest_ = NewManifest();
    std::vector<std::string> damaged;
    Names names;
    std::vector<Manifest> finished;
    if (options_.incremental) {
      const int64_t hour_ago_us = absl::ToUnixMicros(absl::Now() - absl::Hours(1));
      ASSIGN_OR_RETURN(names, ListNames(NameOfTime(kv::Timestamp::FromWall(hour_ago_us)), ""));
      ASSIGN_OR_RETURN(finished, ReadNewest(names, &damaged));
    }
    if (finished.empty()) {
      damaged.clear();
      ASSIGN_OR_RETURN(names, ListNames("", ""));
      ASSIGN_OR_RETURN(finished, ReadNewest(names, &damaged));
    }
    for (const Manifest& other : finished) {
      if (other.cluster == options_.cluster) continue;
      return absl::FailedPreconditionError(
          fmt::format("there are backups of another cluster ({}): each needs a place of its own",
                      other.cluster));
    }
    if (options_.incremental) RETURN_IF_ERROR(FindBase(finished));
    std::vector<Manifest> unfinished;
    for (const std::string& name : names) {
      if (!name.ends_with(std::string("/") + kUnfinishedManifest)) continue;
      ASSIGN_OR_RETURN(std::optional<Manifest> manifest, ReadManifest(place_, name, &damaged));
      if (manifest.has_value()) unfinished.push_back(*std::move(manifest));
    }
    for (const std::string& why : damaged) events_.on_remark(why);
    for (const Manifest& other : finished) Warn(RemoveLeftovers(other, names));
    for (const Manifest& other : unfinished) {
      if (other.cluster != options_.cluster || names.contains(Path(other, kManifest))) continue;
      // Its run may have written more files since they were listed.
      ASSIGN_OR_RETURN(const Names own, FilesOf(other));
      if (own.contains(Path(other, kManifest))) continue;
      if (!CheckComplete(other, own).ok()) {
        Warn(Discard(other));
      } else if (other.after == manifest_.after) {
        manifest_ = other;
        resumed_ = other.upto;
        events_.on_remark("going on with the backup as of " + FormatTime(other.upto));
      }
    }
    return absl::OkStatus();
  }

  absl::Status Finish() {
    const std::string path = Path(manifest_, kManifest);
    ASSIGN_OR_RETURN(Names names, FilesOf(manifest_));
    absl::Status created = absl::AlreadyExistsError(path);
    if (!names.contains(path)) {
      RETURN_IF_ERROR(CheckComplete(manifest_, names));
      manifest_.resume.clear();
      if (!manifest_.full()) {
        RETURN_IF_ERROR(place_->Write(Path(manifest_, kBase), base_.full));
        RETURN_IF_ERROR(place_->Write(Path(manifest_, kListed), base_.listed));
      }
      created = place_->Create(path, manifest_.Encode());
    }
    if (absl::IsAlreadyExists(created)) {
      // Another run has finished this backup, or an attempt of this one whose answer was lost.
      ASSIGN_OR_RETURN(const std::string text, place_->Read(path));
      ASSIGN_OR_RETURN(manifest_, Manifest::Decode(text));
    } else {
      RETURN_IF_ERROR(created);
    }
    // The marker first: it goes only after the files. It is listed instead of read, because some
    // stores answer 403 for a missing object.
    const std::string marker = Path(manifest_, kDiscarded);
    ASSIGN_OR_RETURN(const Names first, ListNames(manifest_.Name() + "/", marker + "0"));
    ASSIGN_OR_RETURN(names, FilesOf(manifest_));
    if (first.contains(marker)) names.insert(marker);
    if (const absl::Status complete = CheckComplete(manifest_, names); !complete.ok()) {
      if (created.ok()) Warn(place_->Remove(path));
      return complete;
    }
    const absl::Status noted = place_->Write(Path(manifest_, kFinished), "finished\n");
    if (!noted.ok()) events_.on_remark("warning: " + std::string(noted.message()));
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
    ASSIGN_OR_RETURN(const Names names, FilesOf(manifest));
    if (!names.contains(Path(manifest, kManifest))) {
      RETURN_IF_ERROR(RemoveDataFiles(manifest, names, /*keep=*/{}));
      if (!manifest.full()) {
        RETURN_IF_ERROR(place_->Remove(Path(manifest, kBase)));
        RETURN_IF_ERROR(place_->Remove(Path(manifest, kListed)));
      }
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

  absl::StatusOr<Names> ListNames(const std::string& after, const std::string& before) {
    ASSIGN_OR_RETURN(const std::vector<std::string> names, place_->ListBetween(after, before));
    return Names(names.begin(), names.end());
  }

  absl::StatusOr<Names> FilesOf(const Manifest& manifest) {
    return ListNames(manifest.Name() + "/", manifest.Name() + "0");
  }

  static std::string Path(const Manifest& manifest, std::string_view name) {
    return fmt::format("{}/{}", manifest.Name(), name);
  }

  Place* const place_;
  const Source& source_;
  const TakeOptions& options_;
  const TakeEvents& events_;
  bool warned_ = false;
  Manifest manifest_;
  kv::Timestamp resumed_;  // the time of the unfinished backup that it goes on with
  Base base_;              // of an incremental backup
};

}  // namespace

absl::StatusOr<Manifest> TakeBackup(Place* place, const Source& source, const TakeOptions& options,
                                    const TakeEvents& events) {
  return Taker(place, source, options, events).Run();
}

}  // namespace steno::backup
