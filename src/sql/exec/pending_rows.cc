#include "sql/exec/pending_rows.h"

#include "base/status_macros.h"
#include "sql/exec/change_queue.h"

namespace steno::sql {

PendingRows::PendingRows(RowWriter* writer, ExecContext* context)
    : writer_(*writer),
      context_(*context),
      registration_(context->writers, [this] { return WriteEarly(); }) {}

Task<SqlStatus> PendingRows::WriteEarly() {
  // The other parts of a statement with changes in WITH still have to read the old rows.
  if (waits_for_end_ || context_.changes != nullptr) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(waits_for_end_, co_await writer_.NeedsTakenKey(old_rows_, new_rows_));
  if (waits_for_end_) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(waits_for_end_, co_await writer_.NeedsTakenKey({}, added_));
  if (waits_for_end_) co_return SqlStatus();
  co_return co_await Write();
}

void PendingRows::DropOverruled() {
  const auto overruled = [this](const Row& row) {
    return context_.changes->IsOverruled(PrimaryKeyOf(writer_.table(), row));
  };
  std::erase_if(removed_, overruled);
  std::vector<Row> old_rows = std::exchange(old_rows_, {});
  std::vector<Row> new_rows = std::exchange(new_rows_, {});
  for (size_t i = 0; i < old_rows.size(); ++i) {
    if (!overruled(old_rows[i])) Update(std::move(old_rows[i]), std::move(new_rows[i]));
  }
}

Task<SqlStatus> PendingRows::Announce() {
  CO_RETURN_IF_ERROR(co_await writer_.Announce(removed_, /*taken=*/false));
  CO_RETURN_IF_ERROR(co_await writer_.Announce(old_rows_, /*taken=*/false));
  CO_RETURN_IF_ERROR(co_await writer_.Announce(new_rows_, /*taken=*/true));
  co_return co_await writer_.Announce(added_, /*taken=*/true);
}

Task<SqlStatus> PendingRows::Write() {
  if (context_.changes != nullptr && context_.changes->has_overruled()) DropOverruled();
  // Taken out first: a constraint that calls a function flushes this buffer again.
  const std::vector<Row> removed = std::exchange(removed_, {});
  const std::vector<Row> old_rows = std::exchange(old_rows_, {});
  std::vector<Row> new_rows = std::exchange(new_rows_, {});
  std::vector<Row> added = std::exchange(added_, {});
  // Deletions and updates free keys for what follows.
  SqlStatus written;
  if (!removed.empty()) written = co_await writer_.Delete(removed);
  CO_RETURN_IF_ERROR(written);
  if (!new_rows.empty()) written = co_await writer_.Update(old_rows, std::move(new_rows));
  CO_RETURN_IF_ERROR(written);
  if (!added.empty()) written = co_await writer_.Insert(std::move(added));
  co_return written;
}

}  // namespace steno::sql
