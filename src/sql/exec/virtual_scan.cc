// VirtualScan: rows of a relation of pg_catalog or information_schema, looked up by an equality of
// its filter if there is one.
#include <algorithm>
#include <optional>

#include "base/check.h"
#include "sql/catalog/virtual/virtual_rows.h"
#include "sql/exec/operators.h"
#include "sql/exec/sequence_tape.h"
#include "sql/expr/function.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

class VirtualScanCursor : public Cursor {
 public:
  VirtualScanCursor(const VirtualScanNode& node, ExecContext* context)
      : node_(node), context_(context) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (rows_ == nullptr) {
      CO_RETURN_IF_ERROR(co_await Fill());
      if (node_.filter != nullptr) LookUp();
    }
    const size_t count = candidates_.has_value() ? candidates_->size() : rows_->size();
    while (next_ < count) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      std::vector<uint32_t> rows;
      for (const size_t end = std::min(count, next_ + kBatchRows); next_ < end; ++next_) {
        rows.push_back(candidates_.has_value() ? (*candidates_)[next_]
                                               : static_cast<uint32_t>(next_));
      }
      *out = Gather(rows);
      if (node_.filter == nullptr) co_return true;
      CO_ASSIGN_OR_RETURN(std::vector<uint32_t> passed,
                          EvaluateFilter(*node_.filter, *out, *context_->eval));
      if (passed.empty()) continue;
      for (uint32_t& row : passed) row = rows[row];
      if (passed.size() < rows.size()) *out = Gather(passed);
      co_return true;
    }
    co_return false;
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

  Task<SqlStatus> Fill() {
    if (const auto known = context_->virtual_rows.find(node_.table->id);
        known != context_->virtual_rows.end()) {
      rows_ = known->second;
      co_return SqlStatus();
    }
    if (context_->snapshot == nullptr || context_->session == nullptr ||
        context_->eval->catalog == nullptr) {
      co_return errors::Internal("a virtual table without a snapshot of the catalog");
    }
    CO_RETURN_IF_ERROR(co_await ReadLastValues());
    const VirtualTable* table = FindVirtualTable(node_.table->id);
    CHECK(table != nullptr) << node_.table->name;
    const VirtualContext context{*context_->snapshot, *context_->session, context_->database_id,
                                 std::move(last_values_), context_->eval->catalog};
    rows_ = context_->virtual_rows[table->id] = VirtualRows::Of(*table, context);
    co_return SqlStatus();
  }

  // Narrows the scan to the fewest rows that one equality of the filter leaves.
  void LookUp() {
    ExprList conjuncts;
    SplitConjuncts(node_.filter, &conjuncts);
    for (const ExprPtr& conjunct : conjuncts) {
      const bool is_equality = conjunct->kind == ExprKind::kFunction &&
                               conjunct->function != nullptr && conjunct->function->name == "=" &&
                               conjunct->args.size() == 2;
      if (!is_equality) continue;
      LookUp(*conjunct->args[0], *conjunct->args[1]);
      LookUp(*conjunct->args[1], *conjunct->args[0]);
    }
  }

  void LookUp(const Expr& compared, const Expr& value) {
    // Casts among the numbers, and from name to text, keep the value.
    const bool is_cast = compared.kind == ExprKind::kCast && compared.type.id != TypeId::kName;
    const Expr& column = is_cast ? *compared.args[0] : compared;
    if (column.kind != ExprKind::kColumn ||
        !VirtualRows::CanLookUp(column.type.id, compared.type.id) ||
        !VirtualRows::CanLookUp(column.type.id, value.type.id)) {
      return;
    }
    const auto reads_row = [](const Expr& e) { return e.kind == ExprKind::kColumn; };
    if (AnyNode(value, reads_row) || VolatilityOf(value) == Volatility::kVolatile) return;
    // If the value has an error, the filter reports it for a row that reaches this condition.
    const SqlResult<Datum> wanted = EvaluateConstant(value, *context_->eval);
    if (!wanted.has_value()) return;
    const auto ordinal = static_cast<size_t>(node_.ordinals[static_cast<size_t>(column.index)]);
    std::vector<uint32_t> rows;
    if (!wanted->is_null()) rows = rows_->LookUp(ordinal, *wanted);
    if (!candidates_.has_value() || rows.size() < candidates_->size())
      candidates_ = std::move(rows);
  }

  Batch Gather(const std::vector<uint32_t>& rows) const {
    Batch batch(node_.types);
    for (size_t i = 0; i < node_.ordinals.size(); ++i) {
      Column& column = batch.mutable_column(i);
      column.Reserve(rows.size());
      for (const uint32_t row : rows)
        column.Append(rows_->Get(static_cast<size_t>(node_.ordinals[i]), row));
    }
    batch.SetRows(rows.size());
    return batch;
  }

  const VirtualScanNode& node_;
  ExecContext* const context_;
  std::shared_ptr<const VirtualRows> rows_;          // null until the first Next
  std::optional<std::vector<uint32_t>> candidates_;  // nullopt: all rows
  size_t next_ = 0;
  std::map<DescriptorId, int64_t> last_values_;
};

}  // namespace

CursorPtr MakeVirtualScan(const VirtualScanNode& node, ExecContext* context) {
  return std::make_unique<VirtualScanCursor>(node, context);
}

}  // namespace steno::sql
