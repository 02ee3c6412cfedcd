#include "kv/storage/rocks_ingester.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/status_macros.h"
#include "kv/storage/mvcc_key.h"
#include "kv/storage/rocks_util.h"
#include "kv/storage/snapshot.h"

namespace steno::storage {
namespace {

int CompareKeys(Cf cf, std::string_view a, std::string_view b) {
  return cf == Cf::kData ? CompareMvccKeys(a, b) : a.compare(b);
}

bool Contains(const EngineSpan& span, Cf cf, std::string_view key) {
  return span.cf == cf && CompareKeys(cf, key, span.start) >= 0 &&
         CompareKeys(cf, key, span.end) < 0;
}

}  // namespace

RocksIngester::RocksIngester(rocksdb::DB* db, const RocksHandles& handles, RocksBacklog* backlog,
                             std::vector<EngineSpan> spans, std::string files_prefix)
    : db_(db),
      handles_(handles),
      backlog_(backlog),
      spans_(std::move(spans)),
      files_prefix_(std::move(files_prefix)) {}

RocksIngester::~RocksIngester() {
  for (size_t i = 0; i < files_.size(); ++i) {
    files_[i].writer.reset();
    // Fails where Commit moved the file away; what is left behind goes at the next Open.
    db_->GetEnv()->DeleteFile(PathOf(i)).PermitUncheckedError();
  }
}

std::string RocksIngester::PathOf(size_t span) const {
  return absl::StrCat(files_prefix_, "-", span, ".sst");
}

absl::Status RocksIngester::Start() {
  for (const EngineSpan& span : spans_) {
    if (span.end.empty() || CompareKeys(span.cf, span.start, span.end) >= 0) {
      return absl::InvalidArgumentError("snapshot: a span is empty or has no end");
    }
    rocksdb::ColumnFamilyHandle* const handle = handles_[static_cast<size_t>(span.cf)];
    const rocksdb::Options options = db_->GetOptions(handle);
    auto& writer = files_.emplace_back().writer;
    writer =
        std::make_unique<rocksdb::SstFileWriter>(rocksdb::EnvOptions(options), options, handle);
    RETURN_IF_ERROR(ToStatus(writer->Open(PathOf(files_.size() - 1))));
    RETURN_IF_ERROR(ToStatus(writer->DeleteRange(ToSlice(span.start), ToSlice(span.end))));
  }
  return absl::OkStatus();
}

absl::Status RocksIngester::AddRecord(Cf cf, std::string_view key, std::string_view value) {
  size_t i = 0;
  while (i < spans_.size() && !Contains(spans_[i], cf, key)) ++i;
  if (i == spans_.size())
    return absl::InvalidArgumentError("snapshot: a key lies outside the spans");
  File& file = files_[i];
  if (file.last_key.has_value() && CompareKeys(cf, *file.last_key, key) >= 0) {
    return absl::InvalidArgumentError("snapshot: keys are out of order");
  }
  file.last_key = key;
  return ToStatus(file.writer->Put(ToSlice(key), ToSlice(value)));
}

absl::Status RocksIngester::Add(std::string_view chunk) {
  RETURN_IF_ERROR(failed_);
  if (complete_) return failed_ = absl::InvalidArgumentError("snapshot: chunk after the last one");
  const absl::StatusOr<bool> last = ReadSnapshotChunk(
      chunk, next_chunk_, [this](Cf cf, std::string_view key, std::string_view value) {
        return AddRecord(cf, key, value);
      });
  if (!last.ok()) return failed_ = last.status();
  ++next_chunk_;
  complete_ = *last;
  return absl::OkStatus();
}

absl::Status RocksIngester::Commit() {
  RETURN_IF_ERROR(failed_);
  if (!complete_) return absl::FailedPreconditionError("snapshot: the last chunk is missing");
  failed_ = absl::FailedPreconditionError("snapshot: already committed");
  std::vector<rocksdb::IngestExternalFileArg> families(kCfCount);
  for (size_t i = 0; i < files_.size(); ++i) {
    RETURN_IF_ERROR(ToStatus(files_[i].writer->Finish()));
    const auto cf = static_cast<size_t>(spans_[i].cf);
    rocksdb::IngestExternalFileArg& family = families[cf];
    family.column_family = handles_[cf];
    family.external_files.push_back(PathOf(i));
    family.options.move_files = true;
    family.options.write_global_seqno = false;  // kept in the manifest: files stay as written
  }
  std::erase_if(families, [](const auto& family) { return family.external_files.empty(); });
  if (families.empty()) return absl::OkStatus();
  const RocksBacklog::Ingestion ingestion(backlog_);
  return ToStatus(db_->IngestExternalFiles(families));
}

}  // namespace steno::storage
