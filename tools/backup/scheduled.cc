#include "backup/scheduled.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <utility>
#include <vector>

#include "backup/retention.h"
#include "backup/s3.h"
#include "backup/take.h"
#include "base/status_macros.h"

namespace steno::backup {
namespace {

using server::BackupJob;
using server::BackupOutcome;
using server::BackupRunHost;

// Changes the place only while the run has its lease. A run that is paused between the check and
// the change makes that one change late, which overlapping runs tolerate (take.h).
class LeasedPlace final : public Place {
 public:
  LeasedPlace(std::unique_ptr<Place> place, BackupRunHost* host)
      : place_(std::move(place)), host_(host) {}

  absl::Status Write(const std::string& name, std::string_view bytes) override {
    RETURN_IF_ERROR(host_->ConfirmLease());
    RETURN_IF_ERROR(place_->Write(name, bytes));
    if (name.find("/data-") != std::string::npos) data_bytes_ += std::ssize(bytes);
    return absl::OkStatus();
  }
  absl::Status Create(const std::string& name, std::string_view bytes) override {
    RETURN_IF_ERROR(host_->ConfirmLease());
    return place_->Create(name, bytes);
  }
  absl::Status Remove(const std::string& name) override {
    RETURN_IF_ERROR(host_->ConfirmLease());
    return place_->Remove(name);
  }
  absl::StatusOr<std::string> Read(const std::string& name) override {
    host_->NoteProgress();
    return place_->Read(name);
  }
  absl::StatusOr<std::vector<std::string>> ListBetween(const std::string& after,
                                                       const std::string& before) override {
    host_->NoteProgress();
    return place_->ListBetween(after, before);
  }

  int64_t data_bytes() const { return data_bytes_; }

 private:
  const std::unique_ptr<Place> place_;
  BackupRunHost* const host_;
  std::atomic<int64_t> data_bytes_ = 0;
};

// Each worker holds about four copies of a file, so a run needs at most 1/32 of the node's memory.
TakeOptions SizedFor(int64_t memory_bytes) {
  constexpr int64_t kBytesPerWorker = int64_t{2} << 30;
  TakeOptions options;
  options.workers = static_cast<int>(std::clamp<int64_t>(memory_bytes / kBytesPerWorker, 1, 4));
  options.file_bytes = std::clamp<size_t>(memory_bytes / 128, 1 << 20, options.file_bytes);
  return options;
}

class ScheduledDestination final : public server::BackupDestination {
 public:
  ScheduledDestination(ScheduledOptions options, server::BackupConfig config)
      : options_(std::move(options)), config_(std::move(config)) {}

  const server::BackupConfig& config() const override { return config_; }

  BackupOutcome Run(const BackupJob& job, BackupRunHost* host) const override {
    BackupOutcome outcome;
    absl::StatusOr<std::unique_ptr<Place>> opened = OpenPlace(config_.location);
    absl::Status status = opened.status();
    if (opened.ok()) {
      LeasedPlace place(WithKey(*std::move(opened), options_.key), host);
      status = job.kind == server::BackupKind::kPrune ? Prune(job, &place, &outcome)
                                                      : Take(job, &place, host, &outcome);
      if (!status.ok()) outcome.bytes = place.data_bytes();
    }
    if (!status.ok()) {
      outcome.error = status.message().empty() ? status.ToString() : std::string(status.message());
    }
    return outcome;
  }

 private:
  absl::Status Take(const BackupJob& job, Place* place, BackupRunHost* host,
                    BackupOutcome* outcome) const {
    TakeOptions options = SizedFor(job.memory_bytes);
    options.cluster = job.cluster;
    options.program = options_.program;
    options.incremental = job.kind == server::BackupKind::kIncremental;
    options.previous = job.previous;
    if (options.incremental && !job.previous.empty()) {
      const absl::Status read = place->Read(NameOfTime(job.previous) + "/" + kManifest).status();
      outcome->previous_is_missing = absl::IsNotFound(read);
      if (absl::IsUnavailable(read)) return read;
    }
    TakeEvents events;
    events.on_remark = [outcome](const std::string& text) {
      outcome->remarks += (outcome->remarks.empty() ? "" : "; ") + text;
    };
    events.on_broken_chain = [outcome] { outcome->previous_is_missing = true; };
    const Source source = [host](const rpc::ExportQuery& query) { return host->Export(query); };
    ASSIGN_OR_RETURN(const Manifest manifest, TakeBackup(place, source, options, events));
    outcome->full = manifest.full();
    outcome->upto = manifest.upto;
    outcome->settled = manifest.settled;
    outcome->bytes = manifest.Bytes();
    return absl::OkStatus();
  }

  // The newest backup may be old, and the times that can be restored count from there.
  absl::Status Prune(const BackupJob& job, Place* place, BackupOutcome* outcome) const {
    const kv::Timestamp oldest = std::min(job.kept_from, job.previous.Plus(-config_.keep_us));
    if (oldest.empty()) return absl::OkStatus();
    ASSIGN_OR_RETURN(const int64_t removed, RemoveOldBackups(place, oldest, job.cluster));
    outcome->remarks = fmt::format("removed {} old backups", removed);
    return absl::OkStatus();
  }

  const ScheduledOptions options_;
  const server::BackupConfig config_;
};

// Nodes compare their locations as text.
absl::StatusOr<std::string> NormalLocation(std::string location) {
  RETURN_IF_ERROR(CheckLocation(location));
  if (!IsS3(location)) location = std::filesystem::absolute(location).lexically_normal();
  while (location.size() > 1 && location.ends_with('/')) location.pop_back();
  return location;
}

}  // namespace

absl::StatusOr<std::shared_ptr<const server::BackupDestination>> MakeDestination(
    ScheduledOptions options) {
  // Far beyond the age of any backup, and it cannot overflow.
  constexpr int64_t kKeepMsMax = INT64_MAX / 2000;
  server::BackupConfig config;
  ASSIGN_OR_RETURN(config.location, NormalLocation(options.location));
  if (options.keep_ms >= 0) config.keep_us = std::min(options.keep_ms, kKeepMsMax) * 1000;
  if (options.key.has_value()) {
    ASSIGN_OR_RETURN(const std::string id, IdOfKey(*options.key));
    config.key_id = id;
  }
  return std::make_shared<ScheduledDestination>(std::move(options), std::move(config));
}

}  // namespace steno::backup
