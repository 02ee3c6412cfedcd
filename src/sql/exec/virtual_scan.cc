// VirtualScan: rows of a relation of pg_catalog or information_schema, made when it is opened.
#include "base/check.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/exec/operators.h"
#include "sql/exec/sequence_tape.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

class VirtualScanCursor : public Cursor {
 public:
  VirtualScanCursor(const VirtualScanNode& node, ExecContext* context)
      : node_(node), context_(context), queue_(&node.types) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (!opened_) {
      opened_ = true;
      SqlStatus read = co_await ReadLastValues();
      CO_RETURN_IF_ERROR(read);
      CO_RETURN_IF_ERROR(Fill());
    }
    co_return queue_.Pop(out);
  }

 private:
  // What pg_sequences shows of each sequence is not in the catalog.
  Task<SqlStatus> ReadLastValues() {
    const VirtualTable* table = FindVirtualTable(node_.table->id);
    const bool shown = table != nullptr && ShowsLastValues(*table);
    if (!shown || context_->sequences == nullptr || context_->snapshot == nullptr) {
      co_return SqlStatus();
    }
    std::vector<SequenceCall> calls;
    for (const SequencePtr& sequence : context_->snapshot->sequences) {
      calls.push_back({.kind = SequenceCall::Kind::kReadCalled, .sequence = sequence->id});
      calls.push_back({.kind = SequenceCall::Kind::kReadValue, .sequence = sequence->id});
    }
    std::vector<SqlResult<int64_t>> answers;
    SqlStatus run = co_await context_->sequences->Run(calls, &answers);
    CO_RETURN_IF_ERROR(run);
    for (size_t i = 0; i < answers.size(); i += 2) {
      // One that was dropped meanwhile has none.
      const bool called = answers[i].has_value() && *answers[i] != 0 && answers[i + 1].has_value();
      if (called) last_values_[calls[i].sequence] = *answers[i + 1];
    }
    co_return SqlStatus();
  }

  SqlStatus Fill() {
    if (context_->snapshot == nullptr || context_->session == nullptr ||
        context_->eval->catalog == nullptr) {
      return errors::Internal("a virtual table without a snapshot of the catalog");
    }
    const VirtualTable* table = FindVirtualTable(node_.table->id);
    CHECK(table != nullptr) << node_.table->name;
    const VirtualContext context{*context_->snapshot, *context_->session, context_->database_id,
                                 std::move(last_values_), context_->eval->catalog};
    for (Row& full : FillVirtualTable(*table, context)) {
      Row row;
      for (int ordinal : node_.ordinals) row.push_back(full[static_cast<size_t>(ordinal)]);
      if (node_.filter != nullptr) {
        ASSIGN_OR_RETURN(const Datum passes, EvaluateOn(*node_.filter, row, *context_->eval));
        if (passes.is_null() || !passes.as_bool()) continue;
      }
      queue_.Push(std::move(row));
    }
    return {};
  }

  const VirtualScanNode& node_;
  ExecContext* const context_;
  RowQueue queue_;
  bool opened_ = false;
  std::map<DescriptorId, int64_t> last_values_;
};

}  // namespace

CursorPtr MakeVirtualScan(const VirtualScanNode& node, ExecContext* context) {
  return std::make_unique<VirtualScanCursor>(node, context);
}

}  // namespace steno::sql
