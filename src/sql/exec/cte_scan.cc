// CteScan: rows of a common table expression. All its readers share a buffer, which runs the plan
// as far as the first of them has come; each goes through the buffer at its own pace, and anew
// where it is opened again. What there is no memory for is kept on disk.
#include <algorithm>
#include <optional>
#include <utility>

#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/buffers/spilled_batches.h"
#include "sql/exec/calls/planned_writers.h"
#include "sql/exec/operators.h"
#include "sql/exec/write/change_queue.h"

namespace steno::sql {

class CteBuffer {
 public:
  CteBuffer(const CtePlan* cte, bool calls_routines, ExecContext* context)
      : plan_(*cte->plan),
        changes_(cte->changes),
        renewed_by_(cte->renewed_by),
        context_(*context) {
    if (changes_ && calls_routines) planned_.Register(plan_, context->writers);
  }

  // Gets batch number `index`, where it is not here yet; those before it are. False: there is none.
  // `wanted`: as of Cursor::Want.
  Task<SqlResult<bool>> Fetch(size_t index, int64_t wanted) {
    if (index < size()) co_return true;
    if (ended_) co_return false;
    if (error_.has_value()) co_return *error_;
    // Opened this late, so that a chain of expressions, each reading the one before, is no deep
    // call.
    if (cursor_ == nullptr) cursor_ = OpenNode(plan_, &context_);
    planned_.Clear();
    Batch batch;
    cursor_->Want(wanted);
    SqlResult<bool> more = co_await cursor_->Next(&batch);
    if (!more.has_value()) co_return error_.emplace(std::move(more).error());
    ended_ = !*more;
    if (ended_) {
      // What it changes is still to be written.
      if (!changes_) cursor_ = nullptr;
      co_return false;
    }
    CO_RETURN_IF_ERROR(Keep(std::move(batch)));
    co_return true;
  }
  // Runs it to its end, whoever reads it.
  Task<SqlStatus> Complete() {
    for (;;) {
      SqlResult<bool> more = co_await Fetch(size(), 0);
      CO_RETURN_IF_ERROR(more);
      if (!*more) co_return SqlStatus();
    }
  }
  void Renew(int exec_param) {
    if (exec_param != renewed_by_) return;
    if (cursor_ != nullptr) cursor_->Close();
    cursor_ = nullptr;
    batches_.clear();
    spilled_ = nullptr;
    context_.memory.Release(std::exchange(bytes_, 0));
    ended_ = false;
    error_.reset();
  }
  std::optional<Datum> FirstValueInMemory() const {
    if (batches_.empty()) return std::nullopt;
    return batches_[0].Get(0, 0);
  }
  // Columns of a batch. REQUIRES: Fetch has got it.
  SqlResult<Batch> Get(size_t index, const std::vector<int>& ordinals) const {
    if (index < batches_.size()) return ColumnsOf(batches_[index], ordinals);
    ASSIGN_OR_RETURN(const Batch batch, spilled_->Read(index - batches_.size()));
    return ColumnsOf(batch, ordinals);
  }

 private:
  static Batch ColumnsOf(const Batch& batch, const std::vector<int>& ordinals) {
    Batch out;
    for (int ordinal : ordinals) out.AddColumn(batch.column(static_cast<size_t>(ordinal)));
    out.SetRows(batch.rows());
    return out;
  }
  size_t size() const { return batches_.size() + (spilled_ == nullptr ? 0 : spilled_->size()); }

  SqlStatus Keep(Batch batch) {
    if (spilled_ == nullptr) {
      const int64_t bytes = BytesOf(batch);
      const SqlStatus charged = context_.memory.Charge(bytes);
      if (charged.has_value()) {
        batches_.push_back(std::move(batch));
        bytes_ += bytes;
        return {};
      }
      if (context_.spill == nullptr) return charged;
      context_.memory.Release(bytes);
      spilled_ = std::make_unique<SpilledBatches>(plan_, &context_);
    }
    return spilled_->Add(batch);
  }

  const PhysicalNode& plan_;
  const bool changes_;
  const int renewed_by_;
  ExecContext& context_;
  PlannedWriters planned_;
  CursorPtr cursor_;
  std::vector<Batch> batches_;               // the first ones
  std::unique_ptr<SpilledBatches> spilled_;  // those behind them
  int64_t bytes_ = 0;                        // of batches_
  bool ended_ = false;
  // An init plan postpones its error, so other readers must not resume the failed cursor.
  std::optional<SqlError> error_;
};

namespace {

class CteScanCursor : public Cursor {
 public:
  CteScanCursor(const CteScanNode& node, ExecContext* context)
      : node_(node), context_(*context), buffer_(*context->shared.ctes[node.cte]) {}

  void Want(int64_t rows) override { wanted_ = rows; }
  Task<SqlResult<bool>> Next(Batch* out) override {
    CO_RETURN_IF_ERROR(CheckCancel(context_));
    SqlResult<bool> more = co_await buffer_.Fetch(next_, wanted_);
    if (!more.has_value() || !*more) co_return more;
    CO_ASSIGN_OR_RETURN(*out, buffer_.Get(next_++, node_.ordinals));
    co_return true;
  }

 private:
  const CteScanNode& node_;
  const ExecContext& context_;
  CteBuffer& buffer_;
  size_t next_ = 0;
  int64_t wanted_ = 0;
};

}  // namespace

void OpenCtes(const PlannedStatement& plan, ExecContext* context) {
  context->shared.ctes.clear();
  for (const CtePlan& cte : plan.ctes) {
    context->shared.ctes.push_back(
        cte.plan == nullptr ? nullptr
                            : std::make_shared<CteBuffer>(&cte, plan.calls_routines, context));
  }
}

Task<SqlResult<Datum>> ReadCteValue(size_t cte, ExecContext* context) {
  CteBuffer& buffer = *context->shared.ctes[cte];
  CO_RETURN_IF_ERROR(co_await buffer.Complete());
  CO_ASSIGN_OR_RETURN(const Batch batch, buffer.Get(0, {0}));
  co_return batch.Get(0, 0);
}

std::optional<Datum> KnownCteValue(size_t cte, const ExecContext& context) {
  return context.shared.ctes[cte]->FirstValueInMemory();
}

void RenewCtes(int exec_param, ExecContext* context) {
  for (const std::shared_ptr<CteBuffer>& buffer : context->shared.ctes) {
    if (buffer != nullptr) buffer->Renew(exec_param);
  }
}

namespace {

class WithChangesCursor : public Cursor {
 public:
  WithChangesCursor(const PlannedStatement& plan, std::unique_ptr<ChangeQueue> queue,
                    ExecContext* context)
      : plan_(plan), queue_(std::move(queue)), context_(*context) {
    root_ = OpenNode(*plan.root, context);
  }
  ~WithChangesCursor() override { context_.changes = nullptr; }
  WithChangesCursor(const WithChangesCursor&) = delete;

  void Want(int64_t rows) override { root_->Want(rows); }
  int64_t affected_rows() const override { return root_->affected_rows(); }
  Task<SqlResult<bool>> Next(Batch* out) override {
    SqlResult<bool> more = co_await root_->Next(out);
    if (!more.has_value() || *more) co_return more;
    for (size_t i = 0; i < plan_.ctes.size(); ++i) {
      if (!plan_.ctes[i].changes) continue;
      SqlStatus complete = co_await context_.shared.ctes[i]->Complete();
      CO_RETURN_IF_ERROR(complete);
    }
    SqlStatus written = co_await queue_->Run();
    CO_RETURN_IF_ERROR(written);
    co_return false;
  }

 private:
  const PlannedStatement& plan_;
  const std::unique_ptr<ChangeQueue> queue_;
  ExecContext& context_;
  CursorPtr root_;
};

bool ReturnsAfterConflicts(const PhysicalNode& node) {
  if (node.kind != PhysicalKind::kInsert) return false;
  const auto& insert = As<InsertNode>(node);
  return insert.has_returning && insert.on_conflict.action != InsertNode::OnConflict::Action::kNone;
}

// Adds the table of each part that may update or delete rows, or with `inserts` add some.
void AddChangedTables(const PhysicalNode& node, bool inserts, std::vector<TablePtr>* tables) {
  if (node.kind == PhysicalKind::kUpdate) tables->push_back(As<UpdateNode>(node).table);
  if (node.kind == PhysicalKind::kDelete) tables->push_back(As<DeleteNode>(node).table);
  if (node.kind == PhysicalKind::kMerge) tables->push_back(As<MergeNode>(node).table);
  if (node.kind == PhysicalKind::kInsert &&
      (inserts ||
       As<InsertNode>(node).on_conflict.action == InsertNode::OnConflict::Action::kUpdate)) {
    tables->push_back(As<InsertNode>(node).table);
  }
  for (const auto& input : node.inputs) AddChangedTables(*input, inserts, tables);
}

bool PartsShareTable(const PlannedStatement& plan, bool inserts) {
  std::vector<TablePtr> tables;
  AddChangedTables(*plan.root, inserts, &tables);
  for (const CtePlan& cte : plan.ctes) {
    if (cte.changes) AddChangedTables(*cte.plan, inserts, &tables);
  }
  std::set<DescriptorId> ids;
  for (const TablePtr& table : tables) {
    if (table->is_partitioned() || !ids.insert(table->id).second) return tables.size() > 1;
  }
  return false;
}

}  // namespace

bool HasChangesInWith(const PlannedStatement& plan) {
  return std::ranges::any_of(plan.ctes, [](const CtePlan& cte) { return cte.changes; });
}

std::unique_ptr<ChangeQueue> MakeChangeQueue(const PlannedStatement& plan,
                                             const ExecContext& context) {
  if (!HasChangesInWith(plan)) return nullptr;
  const auto in_cte = [](const CtePlan& cte) {
    return cte.changes && ReturnsAfterConflicts(*cte.plan);
  };
  auto queue = std::make_unique<ChangeQueue>(
      ReturnsAfterConflicts(*plan.root) || std::ranges::any_of(plan.ctes, in_cte),
      PartsShareTable(plan, /*inserts=*/false), RowStorageOf(context), &context);
  if (plan.needs_snapshot && PartsShareTable(plan, /*inserts=*/true)) queue->WriteForConflicts();
  return queue;
}

CursorPtr MakeWithChanges(const PlannedStatement& plan, std::unique_ptr<ChangeQueue> queue,
                          ExecContext* context) {
  return std::make_unique<WithChangesCursor>(plan, std::move(queue), context);
}

CursorPtr MakeCteScan(const CteScanNode& node, ExecContext* context) {
  return std::make_unique<CteScanCursor>(node, context);
}

}  // namespace steno::sql
