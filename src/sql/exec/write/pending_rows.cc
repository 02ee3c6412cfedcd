#include "sql/exec/write/pending_rows.h"

#include "base/status_macros.h"
#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/operators.h"
#include "sql/exec/write/change_queue.h"
#include "sql/exec/write/key_locks.h"

namespace steno::sql {

PendingRows::PendingRows(RowWriter* writer, ExecContext* context)
    : writer_(*writer),
      context_(*context),
      removed_(RowStorageOf(*context)),
      updated_(RowStorageOf(*context)),
      added_(RowStorageOf(*context)),
      registration_(context->writers, [this] { return WriteEarly(); }) {}

Task<SqlResult<bool>> PendingRows::NeedsTakenKey() {
  for (size_t next = 0; next < updated_.size();) {
    CO_ASSIGN_OR_RETURN(const RowPairs::Chunk chunk, updated_.Get(&next));
    const SqlResult<bool> needs = co_await writer_.NeedsTakenKey(chunk.old_rows, chunk.new_rows);
    if (!needs.has_value() || *needs) co_return needs;
  }
  for (size_t next = 0; next < added_.size();) {
    CO_ASSIGN_OR_RETURN(const std::vector<Row> rows, added_.GetChunk(&next));
    const SqlResult<bool> needs = co_await writer_.NeedsTakenKey({}, rows);
    if (!needs.has_value() || *needs) co_return needs;
  }
  co_return false;
}

Task<SqlStatus> PendingRows::WriteEarly() {
  const ChangeQueue* const changes = context_.changes;
  if (waits_for_end_ || (changes != nullptr && !changes->may_write_early())) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(waits_for_end_, co_await NeedsTakenKey());
  if (waits_for_end_) co_return SqlStatus();
  if (changes != nullptr) CO_RETURN_IF_ERROR(co_await Announce());
  co_return co_await Write();
}

SqlStatus PendingRows::DropOverruled(std::vector<Row>* old_rows, std::vector<Row>* new_rows) const {
  const ChangeQueue* const changes = context_.changes;
  if (changes == nullptr || !changes->has_overruled()) return {};
  size_t kept = 0;
  for (size_t i = 0; i < old_rows->size(); ++i) {
    const kv::Key key = PrimaryKeyOf(writer_.table(), (*old_rows)[i]);
    ASSIGN_OR_RETURN(const bool is_overruled, changes->IsOverruled(key));
    if (is_overruled) continue;
    if (new_rows != nullptr) std::swap((*new_rows)[kept], (*new_rows)[i]);
    std::swap((*old_rows)[kept++], (*old_rows)[i]);
  }
  old_rows->resize(kept);
  if (new_rows != nullptr) new_rows->resize(kept);
  return {};
}

Task<SqlStatus> PendingRows::AnnounceAll(const RowBuffer* rows, bool taken) {
  for (size_t next = 0; next < rows->size();) {
    CO_ASSIGN_OR_RETURN(const std::vector<Row> chunk, rows->GetChunk(&next));
    CO_RETURN_IF_ERROR(co_await writer_.Announce(chunk, taken));
  }
  co_return SqlStatus();
}

Task<SqlStatus> PendingRows::Announce() {
  if (!context_.changes->tracks_keys()) co_return SqlStatus();
  CO_RETURN_IF_ERROR(co_await AnnounceAll(&removed_, /*taken=*/false));
  for (const bool taken : {false, true}) {
    for (size_t next = 0; next < updated_.size();) {
      CO_ASSIGN_OR_RETURN(const RowPairs::Chunk chunk, updated_.Get(&next));
      CO_RETURN_IF_ERROR(co_await writer_.Announce(taken ? chunk.new_rows : chunk.old_rows, taken));
    }
  }
  co_return co_await AnnounceAll(&added_, /*taken=*/true);
}

Task<SqlStatus> PendingRows::Write() {
  // Taken out first: a constraint that calls a function flushes this buffer again.
  RowBuffer removed = removed_.Release();
  RowPairs updated = updated_.Release();
  RowBuffer added = added_.Release();
  // Deletions and updates free keys for what follows.
  const bool deletes_chunks = removed.ChunkEnd(0) < removed.size();
  if (deletes_chunks) writer_.BeginChunks();
  for (size_t next = 0; next < removed.size();) {
    CO_RETURN_IF_ERROR(CheckCancel(context_));
    CO_ASSIGN_OR_RETURN(std::vector<Row> rows, removed.TakeChunk(&next));
    CO_RETURN_IF_ERROR(DropOverruled(&rows, nullptr));
    if (!deletions_locked_) {
      CO_RETURN_IF_ERROR(co_await LockRowsLosingKeys(&writer_.table(), rows, {}, &context_));
    }
    if (!rows.empty()) CO_RETURN_IF_ERROR(co_await writer_.Delete(rows));
  }
  if (deletes_chunks) CO_RETURN_IF_ERROR(co_await writer_.EndChunks());
  const bool in_chunks = !updated.is_one_chunk();
  if (in_chunks) writer_.BeginChunks();
  for (size_t next = 0; next < updated.size();) {
    CO_RETURN_IF_ERROR(CheckCancel(context_));
    CO_ASSIGN_OR_RETURN(RowPairs::Chunk chunk, updated.Take(&next));
    CO_RETURN_IF_ERROR(DropOverruled(&chunk.old_rows, &chunk.new_rows));
    if (chunk.new_rows.empty()) continue;
    CO_RETURN_IF_ERROR(
        co_await LockRowsLosingKeys(&writer_.table(), chunk.old_rows, chunk.new_rows, &context_));
    CO_RETURN_IF_ERROR(co_await writer_.Update(chunk.old_rows, std::move(chunk.new_rows)));
  }
  if (in_chunks) CO_RETURN_IF_ERROR(co_await writer_.EndChunks());
  for (size_t next = 0; next < added.size();) {
    CO_RETURN_IF_ERROR(CheckCancel(context_));
    CO_ASSIGN_OR_RETURN(std::vector<Row> rows, added.TakeChunk(&next));
    CO_RETURN_IF_ERROR(co_await writer_.Insert(std::move(rows)));
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
