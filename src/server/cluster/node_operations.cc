#include "server/cluster/node_operations.h"

#include <functional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "coord/records.h"
#include "kv/api/keys.h"
#include "kv/storage/replace_file.h"
#include "server/cluster/id_repair.h"
#include "server/cluster/pending_recovery.h"

namespace steno::server {
namespace {

constexpr int64_t kSkipPauseNs = 1'000'000'000;
constexpr char kAdoptionFilePrefix[] = "ADOPTED-";

Task<void> SkipUntilDone(kv::Db* db, Task<kv::KvResult<bool>> (*skip)(kv::Db*)) {
  for (;;) {
    const kv::KvResult<bool> skipped = co_await skip(db);
    if (skipped.has_value()) co_return;
    LOG_WARN("recovery: cannot advance the counters yet error={}", skipped.error().message);
    co_await Sleep(kSkipPauseNs);
  }
}

bool HasIdCounters(const range::RangeDescriptor& descriptor) {
  return descriptor.span.Overlaps(kv::keys::IdCounters());
}

// A file that stays only makes the next start skip ids again.
void RemoveAdoptionFile(storage::FileSystem* files, const std::string& path) {
  const absl::Status removed = files->Remove(path);
  if (removed.ok() || absl::IsNotFound(removed)) return;
  LOG_WARN("recovery: cannot remove a file error={}", removed.ToString());
}

Task<void> FinishAdoption(Node* node, range::RangeDescriptor descriptor, kv::Timestamp adopted_at,
                          storage::FileSystem* files, std::string path) {
  if (HasIdCounters(descriptor)) {
    co_await SkipUntilDone(node->db(), SkipCounters);
    node->front().set_refuses_ids(false);
  }
  const bool has_revisions = descriptor.span.Contains(coord::RevisionsKey());
  if (has_revisions) co_await SkipUntilDone(node->db(), SkipLostRevisions);
  co_await FinishRecoveryAfterAdoption(node->db(), &node->coordination(), adopted_at,
                                       descriptor.generation);
  RemoveAdoptionFile(files, path);
}

// Clients can reach the range as soon as it is adopted, and must not get ids from its old counters.
Task<void> AdoptPieces(Node* node, StoreDirectory directory,
                       std::vector<range::RangeDescriptor> pieces,
                       std::function<void(absl::Status)> done) {
  // It includes the keys between the pieces, which at worst skips ids needlessly.
  range::RangeDescriptor descriptor = pieces.front();
  descriptor.span.end = pieces.back().span.end;
  std::string path = absl::StrCat(directory.path, "/", kAdoptionFilePrefix, descriptor.id.value(),
                                  "-", descriptor.generation);
  ByteWriter content;
  // A lone survivor does not trust its clock until it has adopted range 1.
  content.U64(node->clock().NowOrWall().raw());
  content.String(descriptor.Encode());
  if (absl::Status written = storage::ReplaceFile(directory.files, path, content.str());
      !written.ok()) {
    done(std::move(written));
    co_return;
  }
  if (HasIdCounters(descriptor)) node->front().set_refuses_ids(true);
  const Promise<absl::Status> adopted;
  node->store().Adopt(std::move(pieces),
                      [adopted](absl::Status status) { adopted.Set(std::move(status)); });
  const absl::Status status = co_await adopted.GetFuture();
  const kv::Timestamp adopted_at = node->clock().NowOrWall();
  if (!status.ok()) {
    if (HasIdCounters(descriptor)) node->front().set_refuses_ids(false);
    RemoveAdoptionFile(directory.files, path);
  }
  // What follows may need ranges that the command has yet to recover.
  done(status);
  if (!status.ok()) co_return;
  co_await FinishAdoption(node, std::move(descriptor), adopted_at, directory.files,
                          std::move(path));
}

std::optional<std::vector<range::RangeDescriptor>> DecodePieces(
    const std::vector<std::string>& encoded) {
  std::vector<range::RangeDescriptor> pieces;
  for (const std::string& bytes : encoded) {
    std::optional<range::RangeDescriptor> piece = range::RangeDescriptor::Decode(bytes);
    if (!piece.has_value()) return std::nullopt;
    pieces.push_back(*std::move(piece));
  }
  return pieces;
}

Task<kv::KvResult<bool>> RemoveLostNodes(Node* node, std::vector<kv::NodeId> lost,
                                         std::function<void(kv::NodeId)> forget) {
  CO_RETURN_IF_ERROR(co_await FinishRecovery(node->db(), &node->coordination()));
  for (const kv::NodeId id : lost) {
    CO_RETURN_IF_ERROR(co_await node->registry().ForceRemoved(id));
    forget(id);
  }
  co_return true;
}

}  // namespace

Task<void> SetDecommissioning(Node* node, kv::NodeId target, bool cancel,
                              std::function<void(absl::Status)> done) {
  const auto record = co_await node->registry().SetDecommissioning(target, !cancel);
  if (!record.has_value()) {
    done(absl::UnavailableError(record.error().message));
  } else if (cancel && record->status == kv::NodeStatus::kRemoved) {
    done(absl::FailedPreconditionError(
        absl::StrCat("node ", target.value(), " is already decommissioned")));
  } else {
    done(absl::OkStatus());
  }
}

Task<void> RunRecoverStep(Node* node, StoreDirectory directory, rpc::RecoverStep step,
                          std::function<void(kv::NodeId)> forget,
                          std::function<void(absl::Status)> done) {
  if (step.commit_range.valid()) {
    node->store().ForceCommit(step.commit_range, std::move(done));
  } else if (step.adopt.empty()) {
    const auto removed =
        co_await RemoveLostNodes(node, std::move(step.lost_nodes), std::move(forget));
    done(removed.has_value() ? absl::OkStatus() : absl::UnavailableError(removed.error().message));
  } else if (auto pieces = DecodePieces(step.adopt)) {
    co_await AdoptPieces(node, std::move(directory), *std::move(pieces), std::move(done));
  } else {
    done(absl::InvalidArgumentError("the descriptor cannot be decoded"));
  }
}

absl::StatusOr<std::vector<Task<void>>> ResumeAdoptions(Node* node,
                                                        const StoreDirectory& directory) {
  storage::FileSystem* const files = directory.files;
  std::vector<Task<void>> tasks;
  ASSIGN_OR_RETURN(const std::vector<std::string> names, files->List(directory.path));
  for (const std::string& name : names) {
    if (!name.starts_with(kAdoptionFilePrefix) || name.ends_with(".new")) continue;
    std::string path = absl::StrCat(directory.path, "/", name);
    ASSIGN_OR_RETURN(const auto file, files->Open(path, storage::OpenMode::kExisting));
    ASSIGN_OR_RETURN(const uint64_t size, file->Size());
    ASSIGN_OR_RETURN(const std::string bytes, file->ReadAt(0, size));
    ByteReader in(bytes);
    uint64_t adopted_at = 0;
    std::string_view encoded;
    auto descriptor = in.U64(&adopted_at) && in.String(&encoded)
                          ? range::RangeDescriptor::Decode(encoded)
                          : std::nullopt;
    if (!descriptor.has_value()) return absl::DataLossError(absl::StrCat(path, " is damaged"));
    if (HasIdCounters(*descriptor)) node->front().set_refuses_ids(true);
    tasks.push_back(FinishAdoption(node, *std::move(descriptor), kv::Timestamp(adopted_at), files,
                                   std::move(path)));
  }
  return tasks;
}

}  // namespace steno::server
