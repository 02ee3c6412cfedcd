#include "sql/session/plans/execution.h"

#include <utility>

#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/operators.h"
#include "sql/session/state/identity.h"

namespace steno::sql {

Execution::Execution(PlanPtr plan, std::vector<Datum> parameters, FormatSettings settings,
                     FunctionHost* session, Identity* identity, Lookups lookups)
    : identity_(*identity),
      plan_(std::move(plan)),
      lookups_(std::move(lookups)),
      settings_(settings) {
  eval_.parameters = std::move(parameters);
  eval_.settings = eval_.live_settings = &settings_;
  eval_.session = session;
  context_.eval = &eval_;
  context_.session = session;
  context_.database_id = session->database_id();
  lookups_.AttachTo(&eval_);
  if (lookups_.catalog != nullptr) context_.snapshot = lookups_.catalog->snapshot.get();
}

Task<SqlStatus> Execution::Open() {
  SqlResult<CursorPtr> cursor = co_await OpenPlan(plan_.get(), &context_);
  if (!identity_.is_verified()) CO_RETURN_IF_ERROR(co_await identity_.Verify());
  CO_RETURN_IF_ERROR(cursor);
  cursor_ = *std::move(cursor);
  co_return co_await Pause();
}

Task<SqlStatus> Execution::Pause() {
  const int64_t micros = std::exchange(eval_.sleep_micros, 0);
  if (micros == 0 || pause_ == nullptr) co_return SqlStatus();
  co_return co_await pause_(micros);
}

Task<SqlResult<bool>> Execution::Pull(int64_t max_rows, Batch* out) {
  if (failure_.has_value()) co_return *failure_;
  if (ended_) co_return false;
  if (view_ != nullptr) context_.txn->UseView(view_);
  eval_.FollowSession();
  cursor_->Want(max_rows);
  SqlResult<bool> more = co_await cursor_->Next(out);
  // Policies may test current_user, and an error can show a row too.
  if (!identity_.is_verified()) CO_RETURN_IF_ERROR(co_await identity_.Verify());
  CO_RETURN_IF_ERROR(more);
  ended_ = !*more;
  if (eval_.sleep_micros > 0) {
    SqlStatus paused = co_await Pause();
    CO_RETURN_IF_ERROR(paused);
  }
  co_return *more;
}

Task<SqlResult<bool>> Execution::Next(int64_t max_rows, Batch* out) {
  running_ = true;
  SqlResult<bool> more = co_await Take(max_rows, out);
  running_ = false;
  failed_ = failed_ || !more.has_value();
  co_return more;
}

Task<SqlResult<bool>> Execution::Take(int64_t max_rows, Batch* out) {
  CO_RETURN_IF_ERROR(CheckCancel(context_));
  if (ready_row_ == ready_.rows()) {
    Batch* const target = max_rows == 0 ? out : &ready_;
    ready_ = Batch();
    ready_row_ = 0;
    SqlResult<bool> more = gathered_.TakeBatch(gathered_types_, &gathered_row_, target);
    if (more.has_value() && !*more) more = co_await Pull(max_rows, target);
    if (max_rows == 0) co_return more;
    if (!more.has_value() || !*more) {
      ready_ = Batch();
      co_return more;
    }
  }
  const Batch& front = ready_;
  const size_t left = front.rows() - ready_row_;
  if (ready_row_ == 0 && (max_rows == 0 || static_cast<int64_t>(left) <= max_rows)) {
    *out = std::exchange(ready_, Batch());
    co_return true;
  }
  const size_t take = max_rows == 0 ? left : std::min(left, static_cast<size_t>(max_rows));
  std::vector<Type> types;
  for (size_t c = 0; c < front.columns(); ++c) types.push_back(front.column(c).type());
  Batch part(types);
  for (size_t c = 0; c < front.columns(); ++c) {
    for (size_t i = 0; i < take; ++i) {
      part.mutable_column(c).Append(front.Get(c, ready_row_ + i));
    }
  }
  part.SetRows(take);
  ready_row_ += take;
  *out = std::move(part);
  co_return true;
}

Task<SqlStatus> Execution::Finish() {
  running_ = true;
  SqlStatus gathered = co_await Gather();
  running_ = false;
  failed_ = failed_ || !gathered.has_value();
  if (gathered.has_value()) Detach();
  co_return gathered;
}

Task<SqlStatus> Execution::FinishAhead() {
  SqlStatus gathered = co_await Gather();
  if (!gathered.has_value()) failure_ = gathered.error();
  Detach();
  co_return gathered;
}

Task<SqlStatus> Execution::Suspend(const StatementSnapshot* snapshot) {
  if (!needs_snapshot() || !snapshot->hides_writes()) co_return SqlStatus();
  co_return co_await Finish();
}

// Reads what is left into gathered_.
Task<SqlStatus> Execution::Gather() {
  for (;;) {
    Batch batch;
    SqlResult<bool> more = co_await Pull(0, &batch);
    CO_RETURN_IF_ERROR(more);
    if (!*more) co_return SqlStatus();
    if (gathered_.empty()) {
      gathered_ = RowBuffer(RowStorageOf(context_));
      for (size_t c = 0; c < batch.columns(); ++c)
        gathered_types_.push_back(batch.column(c).type());
    }
    CO_RETURN_IF_ERROR(gathered_.Add(batch));
  }
}

// Nothing is read any more.
void Execution::Detach() {
  affected_rows_ = affected_rows();
  cursor_ = nullptr;
  context_.shared.ctes.clear();
  eval_.spilled_subqueries.clear();
  context_.shared.spilled_subqueries.clear();
  context_.txn = nullptr;
  view_ = nullptr;
  // A statement history in it is charged to --sql-memory.
  lookups_.server = nullptr;
  lookups_.AttachTo(&eval_);
}

}  // namespace steno::sql
