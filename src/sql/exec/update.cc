// Update and Delete: change and remove the input's rows, which are locked first where the plan
// below has not done it.
#include <optional>
#include <utility>

#include "kv/api/lock_only.h"
#include "sql/catalog/catalog.h"
#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/operators.h"
#include "sql/exec/pushdown/partition_update.h"
#include "sql/exec/pushdown/update_program.h"
#include "sql/exec/returning_rows.h"
#include "sql/exec/row_writer.h"
#include "sql/exec/write/assigned_rows.h"
#include "sql/exec/write/change_queue.h"
#include "sql/exec/write/key_set.h"
#include "sql/exec/write/pending_rows.h"
#include "sql/exec/write/row_triggers.h"
#include "sql/plan/scan_spans.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// What UPDATE and DELETE share. All rows are read before the first is written, and before the first
// trigger or function runs: the statement must not meet rows that it has moved or caused.
class ChangeCursor : public Cursor {
 public:
  template <typename Node>
  ChangeCursor(const Node& node, char event, std::vector<int> assigned, ExecContext* context)
      : table_(*node.table),
        context_(context),
        writer_(node.table, &node.rules, node.foreign_keys, context),
        pending_(&writer_, context),
        returning_(node, context),
        triggers_(node.table, event, WithGenerated(std::move(assigned), node.rules), context),
        input_(OpenNode(*node.inputs[0], context)),
        change_(event == 'd' ? ChangeQueue::Change::kDelete : ChangeQueue::Change::kUpdate),
        locked_(node.rows_locked),
        seen_(RowStorageOf(*context)) {}

  Task<SqlResult<bool>> Next(Batch* out) final {
    if (!std::exchange(done_, true)) {
      if (std::optional<Task<SqlStatus>> forward = Forward()) CO_RETURN_IF_ERROR(co_await *forward);
      if (!context_->early_commit.has_committed) CO_RETURN_IF_ERROR(co_await Run());
    }
    co_return co_await returning_.Next(out);
  }
  int64_t affected_rows() const final { return affected_; }

 protected:
  // Returns a task that asks another node to make the change and commit it, if that is possible.
  virtual std::optional<Task<SqlStatus>> Forward() { return std::nullopt; }
  // Returns whether Apply may call functions, and so has to get one row at a time.
  virtual bool CallsFunctions() const = 0;
  // Takes rows of the input, which begin with the table's columns.
  virtual Task<SqlStatus> Apply(std::vector<Row> rows) = 0;

  // Fires the BEFORE triggers. Returns false if they skip the row.
  Task<SqlResult<bool>> Fire(const Row* old_row, Row* new_row) {
    CO_ASSIGN_OR_RETURN(const bool wanted, co_await triggers_.Before(old_row, new_row, &pending_));
    if (!wanted && !table_.is_view && context_->changes != nullptr) {
      CO_RETURN_IF_ERROR(context_->changes->Release(KeyOf(*old_row)));
    }
    co_return wanted;
  }

  const TableDescriptor& table_;
  ExecContext* const context_;
  RowWriter writer_;
  PendingRows pending_;
  ReturningRows returning_;
  RowTriggers triggers_;
  int64_t affected_ = 0;

 private:
  kv::Key KeyOf(const Row& row) const {
    return PrimaryKeyOf(table_, std::span(row).first(table_.columns.size()));
  }

  // Returns the rows of the batch that the statement has not met before, locked. A locked value is
  // the one that was read, or the transaction fails, so the row needs no second look.
  Task<SqlResult<std::vector<Row>>> Take(const Batch* batch) {
    std::vector<Row> rows;
    std::vector<kv::Key> keys;
    for (size_t i = 0; i < batch->rows(); ++i) {
      Row row = batch->GetRow(i);
      if (!table_.is_view) {
        kv::Key key = KeyOf(row);
        CO_ASSIGN_OR_RETURN(const bool is_new, seen_.Insert(key));
        if (!is_new) continue;
        ChangeQueue* const parts = context_->changes;
        if (parts != nullptr && parts->shares_rows()) {
          CO_ASSIGN_OR_RETURN(const auto other, parts->Claim(key, change_));
          if (other.has_value()) continue;
        }
        keys.push_back(std::move(key));
      }
      rows.push_back(std::move(row));
    }
    if (!locked_ && !keys.empty()) {
      const bool deletes = change_ == ChangeQueue::Change::kDelete;
      const kv::GetOptions options{
          .lock = deletes ? kv::LockStrength::kKeyExclusive : kv::LockStrength::kExclusive,
          .columns = kv::kLockOnly};
      auto got = co_await context_->txn->MultiGet(std::move(keys), options);
      if (!got.has_value()) co_return FromKvError(got.error());
    }
    co_return rows;
  }

  Task<SqlStatus> Run() {
    if (change_ == ChangeQueue::Change::kDelete) pending_.NoteDeletionsLocked();
    SqlStatus status = co_await triggers_.Begin();
    CO_RETURN_IF_ERROR(status);
    const bool one_by_one =
        CallsFunctions() || returning_.reads_session() || triggers_.tests_each_row();
    RowBuffer gathered(RowStorageOf(*context_));
    for (Batch batch;;) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      CO_ASSIGN_OR_RETURN(const bool more, co_await input_->Next(&batch));
      if (!more) break;
      CO_ASSIGN_OR_RETURN(std::vector<Row> rows, co_await Take(&batch));
      if (!one_by_one) {
        status = co_await Apply(std::move(rows));
        CO_RETURN_IF_ERROR(status);
        continue;
      }
      for (Row& row : rows) CO_RETURN_IF_ERROR(gathered.Add(std::move(row)));
    }
    for (size_t i = 0; i < gathered.size(); ++i) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      std::vector<Row> one(1);
      CO_ASSIGN_OR_RETURN(one[0], gathered.Take(i));
      status = co_await Apply(std::move(one));
      CO_RETURN_IF_ERROR(status);
      if (triggers_.has_conditions()) CO_RETURN_IF_ERROR(co_await triggers_.Test());
      CO_RETURN_IF_ERROR(co_await returning_.ComputeIfReadsSession());
    }
    if (triggers_.has_conditions()) CO_RETURN_IF_ERROR(co_await triggers_.Test());
    if (table_.is_view) co_return co_await triggers_.Finish();
    if (context_->changes != nullptr) CO_RETURN_IF_ERROR(co_await pending_.Announce());
    ChangeQueue::Step write = [this] { return pending_.Write(); };
    ChangeQueue::Step finish = [this] { return Finish(); };
    co_return co_await WriteOrQueue(std::move(write), std::move(finish), context_);
  }

  Task<SqlStatus> Finish() {
    SqlStatus finished = co_await writer_.Finish();
    CO_RETURN_IF_ERROR(finished);
    co_return co_await triggers_.Finish();
  }

  const CursorPtr input_;
  const ChangeQueue::Change change_;
  const bool locked_;
  KeySet seen_;
  bool done_ = false;
};

class UpdateCursor final : public ChangeCursor {
 public:
  UpdateCursor(const UpdateNode& node, ExecContext* context)
      : ChangeCursor(node, 'u', OrdinalsOf(node.assignments), context), node_(node) {
    ExprList values;
    for (const Assignment& a : node.assignments) values.push_back(a.value);
    awaited_ = Awaited::By(values);
    awaited_.routines = awaited_.routines || writer_.calls();
  }

 private:
  std::optional<Task<SqlStatus>> Forward() override {
    std::optional<ForwardedRow> row = RowToForward(node_, *context_);
    if (!row.has_value()) return std::nullopt;
    std::optional<std::string> program = EncodeUpdateProgram(node_, *row->scan, context_->eval);
    if (!program.has_value()) return std::nullopt;
    return Send(row->scan, std::move(row->key), *std::move(program));
  }

  Task<SqlStatus> Send(const ScanNode* scan, kv::Key key, std::string program) {
    const auto value = co_await context_->txn->ForwardUpdate(key, std::move(program));
    if (!value.has_value()) co_return FromKvError(value.error());
    if (!value->has_value()) co_return SqlStatus();
    context_->early_commit.has_committed = true;
    context_->check_cancel = nullptr;  // it is too late to cancel
    affected_ = 1;
    context_->host->NoteWritten(scan->table, {.updated = 1});
    if (!returning_.wanted()) co_return SqlStatus();
    const TableDescriptor& stored = *scan->table;
    std::vector<int> ordinals = scan->ordinals;
    if (table_.tree != nullptr) {
      const PartitionTree::Leaf& leaf = *table_.tree->FindLeaf(stored.id);
      ordinals.clear();
      for (int i = 0; i < std::ssize(table_.columns); ++i) ordinals.push_back(leaf.OrdinalOf(i));
    }
    Row row;
    if (!RowReader(&stored, &stored.primary(), std::move(ordinals)).Decode(key, **value, &row)) {
      co_return errors::DataCorrupted("a damaged row of table \"" + stored.name + "\"");
    }
    if (table_.tree != nullptr) row[table_.tree->tableoid()] = Datum::Int(stored.id);
    co_return returning_.Add(std::move(row));
  }

  bool CallsFunctions() const override { return awaited_.routines || triggers_.fires_before(); }

  Task<SqlStatus> Apply(std::vector<Row> rows) override {
    for (std::span<Row> rest = rows; !rest.empty();) {
      AssignedRows assigned(rest);
      std::function<SqlStatus()> compute = [&] {
        return assigned.Compute(node_.assignments, writer_, *context_->eval);
      };
      SqlStatus computed;
      if (awaited_.nothing()) {
        computed = compute();
      } else {
        computed = co_await ComputeAwaited(context_, awaited_, rest.size(), std::move(compute));
      }
      CO_RETURN_IF_ERROR(computed);
      std::vector<Row>& changed = assigned.rows();
      if (triggers_.fires_before()) {
        CO_ASSIGN_OR_RETURN(const bool wanted, co_await Fire(rest.data(), changed.data()));
        if (!wanted) co_return SqlStatus();
        computed = co_await (table_.is_view ? writer_.CheckRows(changed, 'w')
                                            : writer_.ComputeWithCalls(&changed));
        CO_RETURN_IF_ERROR(computed);
      }
      for (size_t i = 0; i < changed.size(); ++i) {
        CO_RETURN_IF_ERROR(Keep(std::move(rest[i]), std::move(changed[i])));
      }
      rest = rest.subspan(changed.size());
    }
    co_return SqlStatus();
  }

  SqlStatus Keep(Row input, Row changed) {
    const size_t width = table_.columns.size();
    ++affected_;
    if (returning_.wanted()) {
      Row seen = changed;
      seen.insert(seen.end(), input.begin() + static_cast<ptrdiff_t>(width), input.end());
      RETURN_IF_ERROR(returning_.Add(std::move(seen)));
    }
    if (table_.is_view) return {};
    input.resize(width);
    RETURN_IF_ERROR(triggers_.Note(&input, &changed));
    return pending_.Update(std::move(input), std::move(changed));
  }

  const UpdateNode& node_;
  Awaited awaited_;  // by the assignments
};

class DeleteCursor final : public ChangeCursor {
 public:
  DeleteCursor(const DeleteNode& node, ExecContext* context)
      : ChangeCursor(node, 'd', {}, context) {}

 private:
  bool CallsFunctions() const override { return triggers_.fires_before(); }

  Task<SqlStatus> Apply(std::vector<Row> rows) override {
    if (triggers_.fires_before()) {
      CO_ASSIGN_OR_RETURN(const bool wanted, co_await Fire(rows.data(), nullptr));
      if (!wanted) co_return SqlStatus();
    }
    for (Row& row : rows) {
      ++affected_;
      if (returning_.wanted()) CO_RETURN_IF_ERROR(returning_.Add(row));
      if (table_.is_view) continue;
      row.resize(table_.columns.size());
      CO_RETURN_IF_ERROR(triggers_.Note(&row, nullptr));
      CO_RETURN_IF_ERROR(pending_.Delete(std::move(row)));
    }
    co_return SqlStatus();
  }
};

}  // namespace

Task<SqlStatus> WriteOrQueue(ChangeQueue::Step write, ChangeQueue::Step finish,
                             ExecContext* context) {
  if (context->changes != nullptr) {
    context->changes->Add(std::move(write), std::move(finish));
    co_return SqlStatus();
  }
  SqlStatus written = co_await write();
  CO_RETURN_IF_ERROR(written);
  co_return co_await finish();
}

std::optional<ForwardedRow> RowToForward(const UpdateNode& node, const ExecContext& context) {
  if (!context.early_commit.may_forward_update || context.actuals != nullptr) return std::nullopt;
  const ScanNode* const scan =
      node.table->tree == nullptr ? PointScanOf(node) : PartitionScanOf(node, *context.eval);
  if (scan == nullptr) return std::nullopt;
  // If this fails, the scan reports it.
  SqlResult<std::vector<kv::Span>> spans = SpansOf(*scan, *context.eval);
  if (!spans.has_value() || spans->size() != 1) return std::nullopt;
  kv::Key& key = spans->front().start;
  if (!context.txn->MayForwardUpdate(key)) return std::nullopt;
  return ForwardedRow{scan, std::move(key)};
}

CursorPtr MakeUpdate(const UpdateNode& node, ExecContext* context) {
  return std::make_unique<UpdateCursor>(node, context);
}

CursorPtr MakeDelete(const DeleteNode& node, ExecContext* context) {
  return std::make_unique<DeleteCursor>(node, context);
}

}  // namespace steno::sql
