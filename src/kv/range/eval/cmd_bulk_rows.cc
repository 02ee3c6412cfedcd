// BulkWrite of sorted rows, in pieces: as an SST where nothing is yet, and otherwise
// as any other command.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/mvcc/mvcc.h"
#include "kv/mvcc/version_value.h"
#include "kv/range/apply/sst_command.h"
#include "kv/range/eval.h"
#include "kv/range/eval/fits_sst.h"
#include "kv/storage/mvcc_key.h"

namespace steno::range {
namespace {

using MaybeAnswer = absl::StatusOr<std::optional<Answer>>;

kv::Span BoundsOfRows(const kv::SortedRows& rows) {
  return {kv::Key(rows.first()), kv::Key(rows.last()) + '\0'};
}

absl::StatusOr<bool> HasVersions(const storage::Reader& reader, const kv::Span& span) {
  const auto versions = reader.NewIterator(
      storage::Cf::kData,
      {.lower = storage::MvccBound(span.start), .upper = storage::MvccBound(span.end)});
  versions->Seek(storage::MvccBound(span.start));
  RETURN_IF_ERROR(versions->status());
  return versions->Valid();
}

class BulkRowsEvaluation : public Evaluation {
 public:
  BulkRowsEvaluation(const kv::BulkWriteRequest* request, storage::WriteBatch* batch,
                     std::string* sst)
      : rows_(request->rows),
        must_be_absent_(request->must_be_absent),
        batch_(batch),
        sst_(sst),
        reader_(rows_) {}

  MaybeAnswer Go(const EvalContext& context, int64_t steps) override {
    if (!std::exchange(begun_, true)) {
      // What is written there may be under a removal that is on its way.
      if (!context.state->gc_threshold().empty() &&
          context.txn->read_ts <= context.state->gc_threshold()) {
        return kv::Refusal(kv::SnapshotTooOld{context.state->gc_threshold()});
      }
      // The index was dropped after the snapshot of its build, and nobody would clear these rows.
      const kv::Timestamp cleared = context.state->cleared().NewestIn(BoundsOfRows(rows_));
      if (cleared > context.txn->read_ts) {
        return kv::Refusal(kv::RefreshFailed{kv::Key(rows_.first()), cleared});
      }
      if (context.ssts != nullptr) {
        ASSIGN_OR_RETURN(const bool fits, FitsSst(rows_, *context.reader, context.sst_bytes_min));
        if (fits) writer_ = context.ssts->NewSst();
      }
    }
    if (writer_ != nullptr) return AddToSst(context, steps);
    return AddToBatch(context, steps);
  }

 private:
  MaybeAnswer AddToSst(const EvalContext& context, int64_t steps) {
    kv::KeyView key;
    std::string_view value;
    for (; steps > 0 && reader_.Next(&key, &value); --steps) {
      version_key_.clear();
      storage::AppendMvccKey(key, context.txn->read_ts, &version_key_);
      version_.assign(1, mvcc::kValueByte).append(value);
      RETURN_IF_ERROR(writer_->Add(version_key_, version_));
    }
    if (!reader_.rest().empty()) return std::nullopt;
    ASSIGN_OR_RETURN(const std::string sst, writer_->Finish());
    const SstCommand command{.first = kv::Key(rows_.first()),
                             .last = kv::Key(rows_.last()),
                             .keys = rows_.count(),
                             .ts = context.txn->read_ts,
                             .sst = sst};
    *sst_ = command.Encode();
    return kv::Reply(kv::EmptyReply{});
  }

  MaybeAnswer AddToBatch(const EvalContext& context, int64_t steps) {
    std::vector<std::pair<kv::KeyView, std::string_view>> rows;
    std::vector<kv::KeyView> keys;
    kv::KeyView key;
    std::string_view value;
    for (; steps > 0 && reader_.Next(&key, &value); --steps) {
      rows.emplace_back(key, value);
      keys.push_back(key);
    }
    if (must_be_absent_) {
      ASSIGN_OR_RETURN(auto present, mvcc::FirstPresent(*context.reader, keys));
      if (present.has_value()) {
        batch_->Clear();
        return kv::Refusal(kv::DuplicateKey{*std::move(present)});
      }
    }
    for (const auto& [next, its_value] : rows) {
      mvcc::Put(batch_, next, context.txn->read_ts, its_value);
    }
    if (!reader_.rest().empty()) return std::nullopt;
    return kv::Reply(kv::EmptyReply{});
  }

  const kv::SortedRows& rows_;
  const bool must_be_absent_;
  storage::WriteBatch* const batch_;
  std::string* const sst_;
  kv::SortedRows::Reader reader_;  // what is still to be written
  bool begun_ = false;
  std::unique_ptr<storage::SstWriter> writer_;  // null: they go into the batch
  // Those of one row, for their memory.
  std::string version_key_;
  std::string version_;
};

}  // namespace

// An SST between versions that are there would have to be merged with them, again and again.
absl::StatusOr<bool> FitsSst(const kv::SortedRows& rows, const storage::Reader& reader,
                             uint64_t bytes_min) {
  if (rows.bytes().size() < bytes_min) return false;
  // The file would stay small, and keep both keys in memory.
  if (std::max(rows.first().size(), rows.last().size()) > storage::kPlainKeyBytesMax) return false;
  if (kv::keys::IndexPrefixOf(rows.first()) != kv::keys::IndexPrefixOf(rows.last())) return false;
  ASSIGN_OR_RETURN(const bool versions, HasVersions(reader, BoundsOfRows(rows)));
  return !versions;
}

std::unique_ptr<Evaluation> EvaluateBulkRows(const kv::BulkWriteRequest* request,
                                             storage::WriteBatch* batch, std::string* sst) {
  return std::make_unique<BulkRowsEvaluation>(request, batch, sst);
}

}  // namespace steno::range
