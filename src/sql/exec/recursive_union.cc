// RecursiveUnion: WITH RECURSIVE, round by round; and the work table that its second input reads.
// The rows of a round, and those that UNION compares with, spill if there is no memory for them.
#include <optional>

#include "sql/exec/operators.h"
#include "sql/exec/row_set.h"
#include "sql/exec/work_table.h"

namespace steno::sql {
namespace {

class RecursiveUnionCursor : public Cursor {
 public:
  RecursiveUnionCursor(const RecursiveUnionNode& node, ExecContext* context)
      : node_(node),
        context_(context),
        round_(OpenNode(*node.inputs[0], context)),
        given_rows_(std::make_shared<WorkTable>(node, context)) {
    if (node.all) return;
    std::vector<TypeId> types;
    for (const Type& type : node.types) types.push_back(type.id);
    seen_.emplace(types, node, context);
  }

  void Want(int64_t rows) override { wanted_ = rows; }

  Task<SqlResult<bool>> Next(Batch* out) override {
    for (;;) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      Batch batch;
      round_->Want(wanted_);
      SqlResult<bool> more = co_await round_->Next(&batch);
      CO_RETURN_IF_ERROR(more);
      if (*more) {
        CO_RETURN_IF_ERROR(KeepNew(&batch));
        if (batch.empty()) continue;
        CO_RETURN_IF_ERROR(given_rows_->Add(batch));
        *out = std::move(batch);
        co_return true;
      }
      if (given_rows_->size() == 0) {
        context_->shared.work_tables.erase(node_.work_table);
        co_return false;
      }
      round_ = nullptr;  // it reads the table that goes now
      context_->shared.work_tables[node_.work_table] =
          std::exchange(given_rows_, std::make_shared<WorkTable>(node_, context_));
      round_ = OpenNode(*node_.inputs[1], context_);
    }
  }

 private:
  // UNION without ALL leaves out what was given before.
  SqlStatus KeepNew(Batch* batch) {
    if (!seen_.has_value()) return {};
    GroupTable::Columns columns;
    for (size_t i = 0; i < batch->columns(); ++i) columns.push_back(&batch->column(i));
    ASSIGN_OR_RETURN(const std::vector<uint32_t> fresh, seen_->Insert(columns, batch->rows()));
    if (fresh.size() < batch->rows()) *batch = Select(*batch, fresh);
    return {};
  }

  const RecursiveUnionNode& node_;
  ExecContext* const context_;
  CursorPtr round_;
  std::shared_ptr<WorkTable> given_rows_;  // by the round that runs
  std::optional<RowSet> seen_;
  int64_t wanted_ = 0;
};

class WorkTableScanCursor : public Cursor {
 public:
  WorkTableScanCursor(const WorkTableScanNode& node, ExecContext* context)
      : node_(node), context_(*context), table_(context->shared.work_tables.at(node.work_table)) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    CO_RETURN_IF_ERROR(CheckCancel(context_));
    if (next_ == table_->size()) co_return false;
    CO_ASSIGN_OR_RETURN(const Batch batch, table_->Get(next_++));
    *out = Batch();
    for (int ordinal : node_.ordinals) out->AddColumn(batch.column(static_cast<size_t>(ordinal)));
    out->SetRows(batch.rows());
    co_return true;
  }

 private:
  const WorkTableScanNode& node_;
  const ExecContext& context_;
  const std::shared_ptr<const WorkTable> table_;
  size_t next_ = 0;
};

}  // namespace

CursorPtr MakeRecursiveUnion(const RecursiveUnionNode& node, ExecContext* context) {
  return std::make_unique<RecursiveUnionCursor>(node, context);
}

CursorPtr MakeWorkTableScan(const WorkTableScanNode& node, ExecContext* context) {
  return std::make_unique<WorkTableScanCursor>(node, context);
}

}  // namespace steno::sql
