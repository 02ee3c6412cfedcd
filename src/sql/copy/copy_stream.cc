#include "sql/copy/copy_stream.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

#include "sql/exec/computed_parts.h"
#include "sql/exec/operators.h"
#include "sql/exec/row_writer.h"
#include "sql/exec/write/open_writers.h"
#include "sql/exec/write/row_triggers.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr int64_t kCopyBatchRows = 1000;
constexpr size_t kCopyOutBytes = 32 << 10;

// Everything goes through the client's connection, whatever its file is.
std::shared_ptr<Progress> BeginProgress(DescriptorId relation, bool from) {
  constexpr int64_t kPipe = 3;
  auto progress = std::make_shared<Progress>(ProgressInfo::Command::kCopy, relation);
  progress->Set(ProgressInfo::kCopyCommand, from ? 1 : 2);
  progress->Set(ProgressInfo::kCopyType, kPipe);
  return progress;
}

// Completes the rows, fires their triggers and inserts them.
Task<SqlStatus> InsertCopied(std::vector<Row> rows, CopyRowReader* reader, RowWriter* writer,
                             RowTriggers* triggers, ExecContext* context) {
  std::vector<Row> accepted;
  const OpenWriters::Step write = [&] { return writer->Insert(std::exchange(accepted, {})); };
  const OpenWriters::Buffer buffer(context->writers, write);
  // Otherwise, as in PostgreSQL, the condition of an AFTER trigger sees the whole batch.
  const bool one_by_one = reader->awaited().routines || triggers->fires_before();
  const size_t step = one_by_one ? 1 : rows.size();
  int64_t bytes = 0;
  for (size_t first = 0; first < rows.size(); first += step) {
    const auto begin = std::make_move_iterator(rows.begin() + static_cast<ptrdiff_t>(first));
    std::vector<Row> some(begin, begin + static_cast<ptrdiff_t>(step));
    std::function<SqlStatus()> compute = [&] { return reader->SetDefaults(some); };
    SqlStatus status =
        co_await ComputeAwaited(context, reader->awaited(), step, std::move(compute));
    CO_RETURN_IF_ERROR(status);
    CO_RETURN_IF_ERROR(reader->Filter(&some));
    if (one_by_one && !some.empty()) {
      CO_ASSIGN_OR_RETURN(const bool wanted, co_await triggers->Before(nullptr, some.data()));
      if (!wanted) continue;
    }
    for (ComputedParts parts(writer, std::move(some)); !parts.done();) {
      CO_ASSIGN_OR_RETURN(std::vector<Row> part, co_await parts.Next());
      CO_RETURN_IF_ERROR(triggers->NoteInserted(part));
      std::ranges::move(part, std::back_inserter(accepted));
      if (triggers->has_conditions()) CO_RETURN_IF_ERROR(co_await triggers->Test());
      bytes += parts.bytes();
      if (bytes < kComputedBytesPerBatch) continue;
      bytes = 0;
      CO_RETURN_IF_ERROR(co_await write());
      CO_RETURN_IF_ERROR(context->check_cancel());
    }
  }
  co_return co_await write();
}

// Takes the client's next message. True: it was the last.
Task<SqlResult<bool>> ReadCopyData(ResultBuffer* out, CopyRowReader* reader, ExecContext* context) {
  CopyInput input = co_await out->ReadCopyInput();
  CO_RETURN_IF_ERROR(context->check_cancel());
  switch (input.kind) {
    case CopyInput::Kind::kData:
      reader->Feed(input.data);
      co_return false;
    case CopyInput::Kind::kDone:
      reader->Finish();
      co_return true;
    case CopyInput::Kind::kFail:
      co_return errors::Make(sqlstate::kQueryCanceled, "COPY from stdin failed: " + input.data);
    case CopyInput::Kind::kDisconnected:
      break;
  }
  co_return ClientGone();
}

// Inserts the rows that are complete.
Task<SqlStatus> WriteCopyRows(CopyRowReader* reader, RowWriter* writer, RowTriggers* triggers,
                              ExecContext* context) {
  std::vector<Row> rows;
  for (bool more = true; more;) {
    CO_ASSIGN_OR_RETURN(more, reader->Next(&rows));
    const bool full = rows.size() >= static_cast<size_t>(kCopyBatchRows);
    if (!full && (more || rows.empty())) continue;
    SqlStatus written =
        co_await InsertCopied(std::exchange(rows, {}), reader, writer, triggers, context);
    CO_RETURN_IF_ERROR(written);
  }
  co_return SqlStatus();
}

}  // namespace

Task<SqlResult<int64_t>> CopyIn(const PlannedCopy* plan, CopyFormat format, ExprPtr condition,
                                RejectedRows rejected, ExecContext* context, ResultBuffer* client,
                                Activity* activity) {
  CO_RETURN_IF_ERROR(CheckBoundFor(plan->bound_for, *context));
  RowWriter writer(*plan->insert, context);
  RowTriggers triggers(plan->insert->table, 'i', {}, context);
  SqlStatus fired = co_await triggers.Begin();
  CO_RETURN_IF_ERROR(fired);
  if (!co_await client->PassThrough()) co_return ClientGone();
  CopyDescription description;
  description.columns = static_cast<int>(plan->ordinals.size());
  if (format.binary) description.format = WireFormat::kBinary;
  client->OnCopyIn(description);
  const ProgressScope progress(activity, BeginProgress(plan->insert->table->id, /*from=*/true));
  CopyRowReader reader(plan, format, &rejected, context->eval);
  reader.set_condition(std::move(condition));
  for (bool done = false; !done;) {
    SqlResult<bool> ended = co_await ReadCopyData(client, &reader, context);
    CO_RETURN_IF_ERROR(ended);
    done = *ended;
    progress->Set(ProgressInfo::kBytesProcessed, reader.bytes());
    SqlStatus written = co_await WriteCopyRows(&reader, &writer, &triggers, context);
    CO_RETURN_IF_ERROR(written);
    progress->Set(ProgressInfo::kTuplesProcessed, writer.inserted());
    progress->Set(ProgressInfo::kTuplesExcluded, reader.excluded());
  }
  rejected.Finish();
  SqlStatus flushed = co_await writer.Finish();
  CO_RETURN_IF_ERROR(flushed);
  fired = co_await triggers.Finish();
  CO_RETURN_IF_ERROR(fired);
  co_return writer.inserted();
}

Task<SqlResult<int64_t>> CopyOut(CopySource source, CopyFormat format, ResultBuffer* client,
                                 Activity* activity) {
  if (!co_await client->PassThrough()) co_return ClientGone();
  CopyDescription description;
  description.columns = static_cast<int>(source.columns.size());
  if (format.binary) description.format = WireFormat::kBinary;
  client->OnCopyOut(description);
  const ProgressScope progress(activity, BeginProgress(source.relation, /*from=*/false));
  CopyRows out;
  CopyRowWriter writer(&format, *source.settings);
  CO_RETURN_IF_ERROR(writer.AppendHeader(source.columns, &out));
  int64_t rows = 0;
  for (;;) {
    Batch batch;
    SqlResult<bool> more = co_await source.next(&batch);
    CO_RETURN_IF_ERROR(more);
    if (!*more) break;
    for (size_t row = 0; row < batch.rows(); ++row) {
      CO_RETURN_IF_ERROR(writer.Append(batch, row, *source.settings, &out));
      if (out.text.size() < kCopyOutBytes) continue;
      progress->Add(ProgressInfo::kBytesProcessed, static_cast<int64_t>(out.text.size()));
      if (!co_await client->OnCopyRows(std::exchange(out, {}))) co_return ClientGone();
    }
    rows += static_cast<int64_t>(batch.rows());
    progress->Set(ProgressInfo::kTuplesProcessed, rows);
  }
  writer.AppendTrailer(&out);
  if (!out.ends.empty() && !co_await client->OnCopyRows(std::move(out))) co_return ClientGone();
  client->OnCopyOutDone();
  co_return rows;
}

}  // namespace steno::sql
