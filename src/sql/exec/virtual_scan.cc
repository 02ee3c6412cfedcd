// VirtualScan: rows of a relation of pg_catalog or information_schema. They are looked up if the
// filter or a hash join above leaves few values for a column.
#include <algorithm>
#include <optional>

#include "absl/strings/ascii.h"
#include "base/check.h"
#include "sql/catalog/objects/large_objects.h"
#include "sql/catalog/virtual/virtual_rows.h"
#include "sql/exec/calls/host_call_tape.h"
#include "sql/exec/operators.h"
#include "sql/exec/row_sieve.h"
#include "sql/expr/array_lookups.h"
#include "sql/expr/function.h"
#include "sql/expr/server_view.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// Returns the only text that a regular expression of psql's form `^(name)$` matches.
std::optional<Datum> OnlyMatchOf(std::string_view pattern) {
  if (!pattern.starts_with("^(") || !pattern.ends_with(")$")) return std::nullopt;
  const std::string_view name = pattern.substr(2, pattern.size() - 4);
  const auto is_literal = [](unsigned char c) { return absl::ascii_isalnum(c) || c == '_'; };
  if (!std::ranges::all_of(name, is_literal)) return std::nullopt;
  return Datum::String(name);
}

class VirtualScanCursor : public Cursor {
 public:
  VirtualScanCursor(const VirtualScanNode& node, ExecContext* context)
      : node_(node), context_(context) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (rows_ == nullptr) {
      CO_RETURN_IF_ERROR(co_await Fill());
      if (node_.filter != nullptr) LookUp();
      if (sieve_ != nullptr) LookUpJoined();
    }
    const size_t count = candidate_count();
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
                          EvaluateFilter(*node_.filter, *out, *context_->eval, &arrays_));
      if (passed.empty()) continue;
      if (passed.size() < rows.size()) *out = Select(*out, passed);
      co_return true;
    }
    co_return false;
  }
  void Sift(const RowSieve* sieve) override { sieve_ = sieve; }

 private:
  // What pg_sequences shows of each sequence is not in the catalog.
  Task<SqlStatus> ReadLastValues() {
    const VirtualTable* table = FindVirtualTable(node_.table->id);
    const bool shown = table != nullptr && ShowsLastValues(*table);
    if (!shown || context_->host_calls == nullptr || context_->snapshot == nullptr) {
      co_return SqlStatus();
    }
    for (const SequencePtr& sequence : context_->snapshot->sequences) {
      if (sequence->database_id != context_->database_id) continue;
      const SqlStatus read = co_await ReadLastValue(sequence->id);
      // One that the user may not read has none, like one that was dropped meanwhile.
      if (!read.has_value() && read.error().sqlstate != sqlstate::kInsufficientPrivilege &&
          read.error().sqlstate != sqlstate::kUndefinedTable) {
        co_return read;
      }
    }
    co_return SqlStatus();
  }

  Task<SqlStatus> ReadLastValue(DescriptorId sequence) {
    std::vector<HostCall> calls;
    calls.emplace_back(SequenceCall{.kind = SequenceCall::Kind::kReadCalled, .sequence = sequence});
    calls.emplace_back(SequenceCall{.kind = SequenceCall::Kind::kReadValue, .sequence = sequence});
    std::vector<SqlResult<int64_t>> answers;
    CO_RETURN_IF_ERROR(co_await context_->host_calls->Run(calls, &answers));
    for (const SqlResult<int64_t>& answer : answers) CO_RETURN_IF_ERROR(answer);
    if (*answers[0] != 0) last_values_[sequence] = *answers[1];
    co_return SqlStatus();
  }

  Task<SqlStatus> Fill() {
    if (const auto known = context_->shared.virtual_rows.find(node_.table->id);
        known != context_->shared.virtual_rows.end()) {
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
    const ServerView none;
    const ServerView& server = context_->eval->server == nullptr ? none : *context_->eval->server;
    if (!server.Has(ServerTopicsOf(table->id))) {
      co_return errors::Internal("a virtual table without the nodes' answers");
    }
    const VirtualContext context{
        *context_->snapshot,   *context_->session,      server,
        context_->database_id, std::move(last_values_), context_->eval->catalog};
    rows_ = context_->shared.virtual_rows[table->id] = VirtualRows::Of(*table, context);
    co_return SqlStatus();
  }

  enum class Match : uint8_t { kValue, kElement, kPattern };

  // Narrows the scan to the fewest rows that one condition of the filter leaves.
  void LookUp() {
    ExprList conjuncts;
    SplitConjuncts(node_.filter, &conjuncts);
    for (const ExprPtr& e : conjuncts) {
      if (e->function == nullptr || e->args.size() != 2) continue;
      const bool is_equal = e->function->name == "=";
      if (e->kind == ExprKind::kArrayOp && is_equal && !e->flag) {
        LookUp(*e->args[0], Match::kElement, *e->args[1]);
      } else if (e->kind == ExprKind::kFunction && is_equal) {
        LookUp(*e->args[0], Match::kValue, *e->args[1]);
        LookUp(*e->args[1], Match::kValue, *e->args[0]);
      } else if (e->kind == ExprKind::kFunction && e->function->name == "~") {
        LookUp(*e->args[0], Match::kPattern, *e->args[1]);
      }
    }
  }

  void LookUp(const Expr& compared, Match match, const Expr& value) {
    // Casts among the numbers, and from name to text, keep the value.
    const bool is_cast = compared.kind == ExprKind::kCast && compared.type.id != TypeId::kName;
    const Expr& column = is_cast ? *compared.args[0] : compared;
    const TypeId type = match == Match::kElement ? ElementOf(value.type.id) : value.type.id;
    if (column.kind != ExprKind::kColumn ||
        !VirtualRows::CanLookUp(column.type.id, compared.type.id) ||
        !VirtualRows::CanLookUp(column.type.id, type)) {
      return;
    }
    const auto reads_row = [](const Expr& e) { return e.kind == ExprKind::kColumn; };
    if (AnyNode(value, reads_row) || VolatilityOf(value) == Volatility::kVolatile) return;
    // If the value has an error, the filter reports it for a row that reaches this condition.
    const SqlResult<Datum> wanted = EvaluateConstant(value, *context_->eval);
    if (!wanted.has_value()) return;
    const auto slot = static_cast<size_t>(column.index);
    if (match == Match::kValue || wanted->is_null()) {
      Narrow(slot, {*wanted});
    } else if (match == Match::kElement) {
      Narrow(slot, wanted->as_array().elements);
    } else if (const std::optional<Datum> name = OnlyMatchOf(wanted->as_string())) {
      Narrow(slot, {*name});
    }
  }

  void LookUpJoined() {
    // A lookup costs about as much as scanning so many rows.
    constexpr size_t kRowsPerLookup = 8;
    const auto values = sieve_->Values(candidate_count() / kRowsPerLookup);
    if (!values.has_value()) return;
    const size_t slot = sieve_->slots()[0];
    const TypeId type = node_.types[slot].id;
    if (VirtualRows::CanLookUp(type, type)) Narrow(slot, *values);
  }

  void Narrow(size_t slot, const std::vector<Datum>& values) {
    std::vector<uint32_t> rows;
    for (const Datum& value : values) {
      if (value.is_null()) continue;
      const auto found = rows_->LookUp(static_cast<size_t>(node_.ordinals[slot]), value);
      rows.insert(rows.end(), found.begin(), found.end());
      if (rows.size() >= candidate_count()) return;
    }
    std::ranges::sort(rows);
    rows.erase(std::unique(rows.begin(), rows.end()), rows.end());
    candidates_ = std::move(rows);
  }

  size_t candidate_count() const {
    return candidates_.has_value() ? candidates_->size() : rows_->size();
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
  const RowSieve* sieve_ = nullptr;
  ArrayLookups arrays_;
  std::map<DescriptorId, int64_t> last_values_;
};

}  // namespace

CursorPtr MakeVirtualScan(const VirtualScanNode& node, ExecContext* context) {
  if (node.table->id == kLargeObjectsTable || node.table->id == kLargeObjectPagesTable)
    return MakeLargeObjectScan(node, context);
  return std::make_unique<VirtualScanCursor>(node, context);
}

}  // namespace steno::sql
