// Insert: writes the input's rows, with ON CONFLICT and RETURNING.
#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "sql/catalog/catalog.h"
#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/computed_parts.h"
#include "sql/exec/operators.h"
#include "sql/exec/returning_rows.h"
#include "sql/exec/row_writer.h"
#include "sql/exec/write/change_queue.h"
#include "sql/exec/write/key_locks.h"
#include "sql/exec/write/key_set.h"
#include "sql/exec/write/row_triggers.h"
#include "sql/expr/host_calls.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

bool IsSingleValuesRow(const PhysicalNode& node) {
  if (node.kind == PhysicalKind::kProject) return IsSingleValuesRow(*node.inputs[0]);
  return node.kind == PhysicalKind::kValues && As<ValuesNode>(node).rows.size() == 1;
}

// Whether values of the rows may come from sequences.
bool MayDrawNumbers(const PhysicalNode& node) {
  const auto draws = [](const ExprList& exprs) { return CallsHost(exprs); };
  if (node.kind == PhysicalKind::kCteScan) return true;
  if (node.kind == PhysicalKind::kValues)
    return std::ranges::any_of(As<ValuesNode>(node).rows, draws);
  if (node.kind == PhysicalKind::kProject && draws(As<ProjectNode>(node).exprs)) return true;
  return std::ranges::any_of(node.inputs,
                             [](const PhysicalPtr& input) { return MayDrawNumbers(*input); });
}

// Whether DO UPDATE may call currval() or another function of sequences.
bool MayUseSequences(const InsertNode::OnConflict& conflict) {
  const auto calls = [](const ExprPtr& e) {
    return e != nullptr && (CallsHost(*e) || CallsVolatileRoutine(*e));
  };
  return calls(conflict.where) ||
         std::ranges::any_of(conflict.assignments, calls, &Assignment::value);
}

class InsertCursor : public Cursor {
 public:
  InsertCursor(const InsertNode& node, ExecContext* context)
      : node_(node),
        context_(context),
        input_(OpenNode(*node.inputs[0], context)),
        writer_(node, context),
        returning_(node, context),
        triggers_(node.table, 'i', {}, context, &due_),
        update_triggers_(node.table, 'u',
                         WithGenerated(OrdinalsOf(node.on_conflict.assignments), node.rules),
                         context, &due_),
        kept_(RowStorageOf(*context)),
        upserted_(RowStorageOf(*context)),
        touched_(RowStorageOf(*context)),
        registration_(context->changes == nullptr ? nullptr : context->writers,
                      [this] { return WriteEarly(); }) {
    ExprList values;
    for (const Assignment& a : node.on_conflict.assignments) values.push_back(a.value);
    awaited_ = Awaited::By(values);
    awaited_.routines = awaited_.routines || writer_.calls();
    if (returning_.reads_session()) input_->Want(1);
  }

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (!std::exchange(begun_, true)) {
      SqlStatus begun = co_await triggers_.Begin();
      CO_RETURN_IF_ERROR(begun);
      if (node_.on_conflict.action == InsertNode::OnConflict::Action::kUpdate) {
        begun = co_await update_triggers_.Begin();
        CO_RETURN_IF_ERROR(begun);
      }
      if (!IsSingleValuesRow(*node_.inputs[0])) CO_RETURN_IF_ERROR(co_await LimitBatches());
    }
    while (returning_.empty() && !done_) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      SqlResult<std::vector<Row>> rows = co_await NextRows();
      CO_RETURN_IF_ERROR(rows);
      if (rows->empty()) {
        done_ = true;
        SqlStatus flushed = co_await Flush();
        CO_RETURN_IF_ERROR(flushed);
        break;
      }
      SqlStatus written = co_await FireAndStore(*std::move(rows));
      CO_RETURN_IF_ERROR(written);
      // Without RETURNING, DO UPDATE runs when a kept row is written. That must happen before the
      // next row draws its numbers. A statement that also scans the table has a snapshot.
      if (kept_.size() > 0 && !returning_.wanted() && MayUseSequences(node_.on_conflict))
        CO_RETURN_IF_ERROR(co_await WriteEarly());
    }
    co_return co_await returning_.Next(out);
  }
  int64_t affected_rows() const override { return writer_.inserted() + updated_ + through_view_; }

 private:
  // A batch draws all its numbers, then fires all BEFORE INSERT triggers, and then updates rows.
  // That saves round trips, so rows go one by one only if a trigger or DO UPDATE could notice.
  Task<SqlStatus> LimitBatches() {
    CO_ASSIGN_OR_RETURN(const SessionUse of_insert, co_await triggers_.FindSessionUse());
    SessionUse of_update = SessionUse::kNone;
    if (node_.on_conflict.action == InsertNode::OnConflict::Action::kUpdate) {
      CO_ASSIGN_OR_RETURN(of_update, co_await update_triggers_.FindSessionUse());
      if (MayUseSequences(node_.on_conflict)) of_update = SessionUse::kSequences;
    }
    const bool shares_sequences = std::max(of_insert, of_update) == SessionUse::kSequences &&
                                  MayDrawNumbers(*node_.inputs[0]);
    if (shares_sequences) input_->Want(1);
    upserts_each_row_ =
        of_update != SessionUse::kNone &&
        (of_insert != SessionUse::kNone || (shares_sequences && update_triggers_.fires_before()));
    co_return SqlStatus();
  }

  // The next rows to insert; none: the end.
  Task<SqlResult<std::vector<Row>>> NextRows() {
    Batch batch;
    SqlResult<bool> more = co_await input_->Next(&batch);
    CO_RETURN_IF_ERROR(more);
    std::vector<Row> rows;
    for (size_t i = 0; *more && i < batch.rows(); ++i) rows.push_back(batch.GetRow(i));
    co_return rows;
  }

  Task<SqlStatus> FireAndStore(std::vector<Row> rows) {
    if (!triggers_.fires_before() && !upserts_each_row_) co_return co_await Store(std::move(rows));
    std::vector<Row> accepted;
    const OpenWriters::Buffer buffer(context_->writers,
                                     [&] { return StoreForFunction(std::exchange(accepted, {})); });
    for (Row& row : rows) {
      CO_ASSIGN_OR_RETURN(const bool fails, writer_.IsUnroutable(row));
      if (fails) {
        accepted.push_back(std::move(row));
        continue;
      }
      CO_ASSIGN_OR_RETURN(const bool wanted, co_await triggers_.Before(nullptr, &row));
      if (wanted) accepted.push_back(std::move(row));
      if (upserts_each_row_) CO_RETURN_IF_ERROR(co_await context_->writers->Flush());
    }
    co_return co_await Store(std::exchange(accepted, {}));
  }

  Task<SqlStatus> Store(std::vector<Row> rows) {
    if (context_->changes == nullptr) return Write(std::move(rows));
    const bool in_turn = node_.on_conflict.action != InsertNode::OnConflict::Action::kNone &&
                         context_->changes->writes_for_conflicts() && context_->writers != nullptr;
    return in_turn ? WriteInTurn(std::move(rows)) : Keep(std::move(rows));
  }

  // The rows meet what other parts have done so far, and later parts meet these rows.
  Task<SqlStatus> WriteInTurn(std::vector<Row> rows) {
    CO_RETURN_IF_ERROR(co_await context_->writers->Flush());
    CO_RETURN_IF_ERROR(co_await Keep(std::move(rows)));
    co_return co_await context_->writers->Flush();
  }

  Task<SqlStatus> StoreForFunction(std::vector<Row> rows) {
    CO_RETURN_IF_ERROR(co_await Store(std::move(rows)));
    co_return co_await WriteEarly();
  }

  Task<SqlStatus> WriteEarly() {
    const ChangeQueue* const changes = context_->changes;
    if (changes == nullptr || !changes->may_write_early()) co_return SqlStatus();
    co_return co_await WriteKept();
  }

  Task<SqlStatus> Flush() {
    if (context_->changes == nullptr) co_return co_await Finish();
    context_->changes->Add([this] { return WriteKept(); }, [this] { return Finish(); });
    co_return SqlStatus();
  }

  Task<SqlStatus> Finish() {
    SqlStatus finished;
    if (!triggers_.is_view()) finished = co_await writer_.Finish();
    CO_RETURN_IF_ERROR(finished);
    finished = co_await update_triggers_.Finish();
    CO_RETURN_IF_ERROR(finished);
    co_return co_await triggers_.Finish();
  }

  // For when all parts of the statement have read; what is returned is wanted now.
  Task<SqlStatus> Keep(std::vector<Row> rows) {
    if (!returning_.wanted()) co_return KeepRows(std::move(rows));
    for (ComputedParts parts(&writer_, std::move(rows)); !parts.done();) {
      CO_ASSIGN_OR_RETURN(std::vector<Row> part, co_await parts.Next());
      if (node_.on_conflict.action != InsertNode::OnConflict::Action::kNone) {
        CO_RETURN_IF_ERROR(co_await Tested(&InsertCursor::Settle, std::move(part)));
        continue;
      }
      CO_RETURN_IF_ERROR(Return(part));
      CO_RETURN_IF_ERROR(co_await writer_.Announce(part, /*taken=*/true));
      CO_RETURN_IF_ERROR(KeepRows(std::move(part)));
    }
    co_return SqlStatus();
  }

  // Takes the step for the rows, and tests the conditions of their AFTER triggers.
  using Step = Task<SqlStatus> (InsertCursor::*)(std::vector<Row>);
  Task<SqlStatus> Tested(Step step, std::vector<Row> rows) {
    if (!triggers_.has_conditions() && !update_triggers_.has_conditions()) {
      return (this->*step)(std::move(rows));
    }
    return StepAndTest(step, std::move(rows));
  }

  Task<SqlStatus> StepAndTest(Step step, std::vector<Row> rows) {
    // The BEFORE triggers of the next upsert must not run before the test.
    const bool upserts = node_.on_conflict.action == InsertNode::OnConflict::Action::kUpdate;
    const bool one_by_one = triggers_.tests_each_row() ||
                            (upserts && (update_triggers_.tests_each_row() ||
                                         update_triggers_.fires_before() || awaited_.routines));
    const ptrdiff_t count = one_by_one ? 1 : std::ssize(rows);
    for (auto first = std::make_move_iterator(rows.begin()); first.base() != rows.end();
         first += count) {
      std::vector<Row> some(first, first + count);
      Task<SqlStatus> taken = (this->*step)(std::move(some));
      CO_RETURN_IF_ERROR(co_await taken);
      CO_RETURN_IF_ERROR(co_await triggers_.Test());
    }
    co_return SqlStatus();
  }

  SqlStatus KeepRows(std::vector<Row> rows) {
    for (Row& row : rows) RETURN_IF_ERROR(kept_.Add(std::move(row)));
    return {};
  }

  // What is returned rests on what the rows will meet. So that is found out before anything is
  // written.
  Task<SqlStatus> Settle(std::vector<Row> rows) {
    settled_ = true;
    if (node_.on_conflict.action == InsertNode::OnConflict::Action::kUpdate) {
      co_return co_await UpsertAll(std::move(rows));
    }
    std::vector<bool> free;
    SqlStatus found = co_await writer_.FindUnlessConflict(rows, node_.on_conflict.index_ids, &free);
    CO_RETURN_IF_ERROR(found);
    std::vector<Row> added;
    for (size_t i = 0; i < rows.size(); ++i) {
      if (free[i]) added.push_back(std::move(rows[i]));
    }
    CO_RETURN_IF_ERROR(Return(added));
    CO_RETURN_IF_ERROR(triggers_.NoteInserted(added));
    co_return KeepRows(std::move(added));
  }

  Task<SqlStatus> WriteKept() {
    RowBuffer kept = kept_.Release();
    RowPairs upserted = upserted_.Release();
    writes_ = true;
    for (size_t next = 0; next < kept.size();) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      CO_ASSIGN_OR_RETURN(std::vector<Row> rows, kept.TakeChunk(&next));
      Task<SqlStatus> write = settled_ ? writer_.Insert(std::move(rows)) : Write(std::move(rows));
      CO_RETURN_IF_ERROR(co_await write);
    }
    const bool in_chunks = !upserted.is_one_chunk();
    if (in_chunks) writer_.BeginChunks();
    for (size_t next = 0; next < upserted.size();) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      CO_ASSIGN_OR_RETURN(RowPairs::Chunk chunk, upserted.Take(&next));
      CO_RETURN_IF_ERROR(
          co_await LockRowsLosingKeys(&writer_.table(), chunk.old_rows, chunk.new_rows, context_));
      CO_RETURN_IF_ERROR(co_await writer_.Update(chunk.old_rows, std::move(chunk.new_rows)));
    }
    if (in_chunks) CO_RETURN_IF_ERROR(co_await writer_.EndChunks());
    writes_ = false;
    co_return SqlStatus();
  }

  Task<SqlStatus> Write(std::vector<Row> rows) {
    if (rows.empty()) co_return SqlStatus();
    if (triggers_.is_view()) {
      SqlStatus checked = co_await writer_.CheckRows(rows, 'a');
      CO_RETURN_IF_ERROR(checked);
      through_view_ += static_cast<int64_t>(rows.size());
      co_return Return(rows);
    }
    for (ComputedParts parts(&writer_, std::move(rows));;) {
      CO_ASSIGN_OR_RETURN(std::vector<Row> part, co_await parts.Next());
      CO_RETURN_IF_ERROR(co_await Tested(&InsertCursor::WriteComputed, std::move(part)));
      if (parts.done()) co_return SqlStatus();
      // This also charges what the transaction has buffered.
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
    }
  }

  Task<SqlStatus> WriteComputed(std::vector<Row> rows) {
    switch (node_.on_conflict.action) {
      case InsertNode::OnConflict::Action::kNone: {
        CO_RETURN_IF_ERROR(Return(rows));
        CO_RETURN_IF_ERROR(triggers_.NoteInserted(rows));
        if (CanRerunAtCommit(node_, rows, *context_)) writer_.AssumeUnique();
        co_return co_await writer_.Insert(std::move(rows));
      }
      case InsertNode::OnConflict::Action::kNothing: {
        std::vector<bool> inserted;
        SqlStatus written =
            co_await writer_.InsertUnlessConflict(rows, node_.on_conflict.index_ids, &inserted);
        CO_RETURN_IF_ERROR(written);
        std::vector<Row> kept;
        for (size_t i = 0; i < rows.size(); ++i) {
          if (inserted[i]) kept.push_back(std::move(rows[i]));
        }
        if (HasCheckOption()) CO_RETURN_IF_ERROR(co_await writer_.CheckRows(kept, 'a'));
        CO_RETURN_IF_ERROR(triggers_.NoteInserted(kept));
        co_return Return(kept);
      }
      case InsertNode::OnConflict::Action::kUpdate:
        co_return co_await UpsertAll(std::move(rows));
    }
    co_return errors::Internal("unknown kind of ON CONFLICT");
  }

  bool HasCheckOption() const {
    return std::ranges::any_of(node_.rules.checks, [](const CheckConstraint& check) {
      return !check.view.empty() && check.policy == 0;
    });
  }

  Task<SqlStatus> UpsertAll(std::vector<Row> rows) {
    // Such rows fail in their turn.
    const auto lacks_value = [this](const Row& row) { return !writer_.HasRequiredValues(row); };
    const std::span<const Row> valid(rows.begin(), std::ranges::find_if(rows, lacks_value));
    CO_RETURN_IF_ERROR(co_await writer_.LockForUpsert(valid, node_.on_conflict.index_ids));
    for (Row& row : rows) CO_RETURN_IF_ERROR(co_await Upsert(std::move(row)));
    co_return SqlStatus();
  }

  // Inserts the row, or changes the one that it meets.
  Task<SqlStatus> Upsert(Row proposed) {
    SqlStatus checked =
        co_await writer_.CheckRows(std::span(&proposed, 1), 'a', /*is_proposed=*/true);
    CO_RETURN_IF_ERROR(checked);
    SqlResult<std::optional<Row>> existing =
        co_await writer_.FindExisting(proposed, node_.on_conflict.index_ids);
    CO_RETURN_IF_ERROR(existing);
    if (!existing->has_value()) {
      if (settled_) {
        std::vector<bool> free;
        SqlStatus found = co_await writer_.FindUnlessConflict(std::span(&proposed, 1),
                                                              node_.on_conflict.index_ids, &free);
        CO_RETURN_IF_ERROR(found);
        if (!free[0]) co_return AffectedTwice();
      }
      co_return co_await InsertProposed(std::move(proposed));
    }
    const Row& old_row = **existing;
    const kv::Key key = PrimaryKeyOf(*node_.table, old_row);
    CO_ASSIGN_OR_RETURN(const bool is_touched, touched_.Contains(key));
    if (is_touched) co_return AffectedTwice();
    if (settled_) {
      CO_ASSIGN_OR_RETURN(const bool is_new, context_->changes->IsTaken(key, /*is_stored=*/false));
      if (is_new) co_return AffectedTwice();
      CO_ASSIGN_OR_RETURN(const auto other,
                          context_->changes->Claim(key, ChangeQueue::Change::kUpdate));
      if (other == ChangeQueue::Change::kUpdate) co_return AffectedTwice();
      if (other.has_value()) co_return co_await InsertProposed(std::move(proposed));
    }
    CO_ASSIGN_OR_RETURN(const bool updated, co_await UpdateExisting(old_row, std::move(proposed)));
    if (settled_ && !updated) CO_RETURN_IF_ERROR(context_->changes->Release(key));
    if (writes_ && updated) CO_RETURN_IF_ERROR(context_->changes->Overrule(key));
    co_return SqlStatus();
  }

  Task<SqlStatus> InsertProposed(Row proposed) {
    CO_RETURN_IF_ERROR(touched_.Insert(PrimaryKeyOf(*node_.table, proposed)));
    CO_RETURN_IF_ERROR(ReturnUpserted(proposed, /*old_row=*/nullptr));
    std::vector<Row> rows(1, std::move(proposed));
    CO_RETURN_IF_ERROR(triggers_.NoteInserted(rows));
    if (settled_) co_return KeepRows(std::move(rows));
    co_return co_await writer_.Insert(std::move(rows));
  }

  // Returns false if the condition or a trigger leaves the row alone.
  Task<SqlResult<bool>> UpdateExisting(Row old_row, Row proposed) {
    // These checks come first: an error in the condition could reveal a hidden row. So could
    // the condition of a view, which any role can create, so policies precede it.
    CO_RETURN_IF_ERROR(co_await writer_.CheckRows(std::span(&old_row, 1), 'u'));
    CO_RETURN_IF_ERROR(co_await writer_.CheckRows(std::span(&old_row, 1), 'v'));
    Row both = old_row;
    both.insert(both.end(), proposed.begin(), proposed.end());
    if (const ExprPtr& where = node_.on_conflict.where) {
      Datum wanted;
      std::function<SqlStatus()> test = [&]() -> SqlStatus {
        ASSIGN_OR_RETURN(wanted, EvaluateOn(*where, both, *context_->eval));
        return {};
      };
      SqlStatus tested =
          co_await ComputeAwaited(context_, Awaited::By({where}), 1, std::move(test));
      CO_RETURN_IF_ERROR(tested);
      if (wanted.is_null() || !wanted.as_bool()) co_return false;
    }
    Row changed = old_row;
    std::function<SqlStatus()> compute = [&]() -> SqlStatus {
      for (const Assignment& assignment : node_.on_conflict.assignments) {
        ASSIGN_OR_RETURN(changed[static_cast<size_t>(assignment.ordinal)],
                         EvaluateOn(*assignment.value, both, *context_->eval));
      }
      const std::vector<int> assigned = OrdinalsOf(node_.on_conflict.assignments);
      return writer_.Compute(&changed, &assigned);
    };
    SqlStatus computed = co_await ComputeAwaited(context_, awaited_, 1, std::move(compute));
    CO_RETURN_IF_ERROR(computed);
    std::vector<Row> rows(1, std::move(changed));
    if (update_triggers_.fires_before()) {
      CO_ASSIGN_OR_RETURN(const bool wanted,
                          co_await update_triggers_.Before(&old_row, rows.data()));
      if (!wanted) co_return false;
      computed = co_await writer_.ComputeWithCalls(&rows);
      CO_RETURN_IF_ERROR(computed);
    }
    CO_RETURN_IF_ERROR(update_triggers_.Note(&old_row, rows.data()));
    CO_RETURN_IF_ERROR(touched_.Insert(PrimaryKeyOf(*node_.table, rows[0])));
    ++updated_;
    CO_RETURN_IF_ERROR(ReturnUpserted(rows[0], &old_row));
    if (settled_) {
      CO_RETURN_IF_ERROR(upserted_.Add(std::move(old_row), std::move(rows[0])));
      co_return true;
    }
    CO_RETURN_IF_ERROR(
        co_await LockRowsLosingKeys(&writer_.table(), std::span(&old_row, 1), rows, context_));
    SqlStatus written = co_await writer_.Update(std::span(&old_row, 1), std::move(rows));
    CO_RETURN_IF_ERROR(written);
    co_return true;
  }

  static SqlError AffectedTwice() {
    return errors::Make(sqlstate::kCardinalityViolation,
                        "ON CONFLICT DO UPDATE command cannot affect row a second time")
        .WithHint(
            "Ensure that no rows proposed for insertion within the same command have "
            "duplicate constrained values.");
  }

  SqlStatus Return(const std::vector<Row>& rows) {
    for (const Row& row : rows) RETURN_IF_ERROR(ReturnOne(row));
    return {};
  }

  // RETURNING of DO UPDATE is over the row, whether it was updated, and the old row or NULLs.
  SqlStatus ReturnUpserted(const Row& row, const Row* old_row) {
    if (!returning_.wanted()) return {};
    Row returned = row;
    returned.push_back(Datum::Bool(old_row != nullptr));
    if (old_row != nullptr) returned.insert(returned.end(), old_row->begin(), old_row->end());
    returned.resize(2 * row.size() + 1);
    return ReturnOne(returned);
  }

  SqlStatus ReturnOne(const Row& row) {
    if (!returning_.wanted() || writes_) return {};
    return returning_.Add(row);
  }

  const InsertNode& node_;
  ExecContext* const context_;
  const CursorPtr input_;
  RowWriter writer_;
  ReturningRows returning_;
  RowTriggers::DueRows due_;
  RowTriggers triggers_;
  RowTriggers update_triggers_;  // of ON CONFLICT DO UPDATE
  int64_t through_view_ = 0;     // rows that INSTEAD OF triggers have taken
  Awaited awaited_;              // by the assignments of ON CONFLICT
  RowBuffer kept_;
  bool settled_ = false;  // kept_ meets nobody, and upserted_ has the updates
  RowPairs upserted_;
  bool writes_ = false;            // what was kept, and has been returned
  bool upserts_each_row_ = false;  // before the next one is computed or fires a trigger
  bool begun_ = false;
  bool done_ = false;
  int64_t updated_ = 0;
  // Primary keys of the rows that ON CONFLICT DO UPDATE has put or changed.
  KeySet touched_;
  const OpenWriters::Buffer registration_;  // of kept_ and upserted_
};

}  // namespace

// The session can rerun a statement only while it holds back all of its output.
bool CanRerunAtCommit(const InsertNode& node, const std::vector<Row>& rows,
                      const ExecContext& context) {
  constexpr int64_t kReturnedBytesMax = 2048;
  if (!context.early_commit.can_rerun || !node.table->triggers.empty()) return false;
  if (node.has_returning) {
    int64_t bytes = 0;
    for (const Row& row : rows) bytes += BytesOf(row);
    const auto is_column = [](const ExprPtr& e) { return e->kind == ExprKind::kColumn; };
    if (bytes > kReturnedBytesMax || !std::ranges::all_of(node.returning, is_column) ||
        node.returning.size() > node.table->columns.size())
      return false;
  }
  return context.early_commit.can_rerun();
}

CursorPtr MakeInsert(const InsertNode& node, ExecContext* context) {
  return std::make_unique<InsertCursor>(node, context);
}

}  // namespace steno::sql
