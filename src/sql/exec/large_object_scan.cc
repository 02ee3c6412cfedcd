// Scans pg_largeobject and pg_largeobject_metadata, which are too large to be filled at once.
#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/objects/large_objects.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/exec/operators.h"
#include "sql/expr/array_lookups.h"
#include "sql/expr/eval.h"
#include "sql/expr/function.h"

namespace steno::sql {
namespace {

class LargeObjectScanCursor : public Cursor {
 public:
  LargeObjectScanCursor(const VirtualScanNode& node, ExecContext* context)
      : node_(node),
        context_(*context),
        index_(node.table->id == kLargeObjectsTable ? kLargeObjectsIndex : kLargeObjectPagesIndex) {
  }

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (!std::exchange(started_, true)) rest_ = WantedSpan();
    while (rest_.has_value()) {
      CO_RETURN_IF_ERROR(CheckCancel(context_));
      const kv::ScanOptions options{.max_rows = kBatchRows, .snapshot = context_.ReadSnapshot()};
      auto page = co_await context_.txn->Scan(*rest_, options);
      if (!page.has_value()) co_return FromKvError(page.error());
      if (page->resume.has_value()) {
        rest_->start = *page->resume;
      } else {
        rest_.reset();
      }
      CO_ASSIGN_OR_RETURN(*out, Decode(page->rows));
      if (!out->empty()) co_return true;
    }
    co_return false;
  }

 private:
  // The keys of one object, if the filter compares the first column with a value.
  kv::Span WantedSpan() const {
    ExprList conjuncts;
    if (node_.filter != nullptr) SplitConjuncts(node_.filter, &conjuncts);
    for (const ExprPtr& e : conjuncts) {
      if (e->kind != ExprKind::kFunction || e->function != EqualityOf(TypeId::kOid)) continue;
      const size_t side = e->args[0]->kind == ExprKind::kColumn ? 0 : 1;
      const Expr& column = *e->args[side];
      const Expr& value = *e->args[1 - side];
      if (column.kind != ExprKind::kColumn ||
          node_.ordinals[static_cast<size_t>(column.index)] != 0 || !IsRowIndependent(value) ||
          VolatilityOf(value) == Volatility::kVolatile)
        continue;
      // The filter reports an error, if a row reaches this condition.
      const SqlResult<Datum> oid = EvaluateConstant(value, *context_.eval);
      if (!oid.has_value() || oid->is_null()) continue;
      return LargeObjects(context_.txn, context_.database_id)
          .SpanOf(index_, static_cast<uint32_t>(oid->as_int()));
    }
    return kv::keys::IndexSpan(kv::keys::InDefaultTablespace(context_.database_id), index_);
  }

  SqlResult<Row> RowOf(kv::KeyView key, std::string_view value) const {
    if (index_ == kLargeObjectPagesIndex) {
      ASSIGN_OR_RETURN(const LargeObjectKey page, DecodeLargeObjectKey(key));
      return Row{Datum::Int(page.oid), Datum::Int(page.page), Datum::String(value)};
    }
    ASSIGN_OR_RETURN(const LargeObject object, DecodeLargeObject(key, value));
    return Row{Datum::Int(object.oid), Datum::Int(object.owner),
               AclDatum(*context_.snapshot, object.acl)};
  }

  SqlResult<Batch> Decode(const kv::ScanReply& page) {
    Batch batch(node_.types);
    for (size_t i = 0; i < page.rows.size(); ++i) {
      ASSIGN_OR_RETURN(const Row all, RowOf(page.key(i), page.value(i)));
      Row row;
      for (const int ordinal : node_.ordinals) row.push_back(all[static_cast<size_t>(ordinal)]);
      batch.AppendRow(std::move(row));
    }
    if (node_.filter == nullptr || batch.empty()) return batch;
    ASSIGN_OR_RETURN(const std::vector<uint32_t> passed,
                     EvaluateFilter(*node_.filter, batch, *context_.eval, &arrays_));
    return Select(batch, passed);
  }

  const VirtualScanNode& node_;
  ExecContext& context_;
  const uint32_t index_;
  bool started_ = false;
  std::optional<kv::Span> rest_;
  ArrayLookups arrays_;
};

}  // namespace

CursorPtr MakeLargeObjectScan(const VirtualScanNode& node, ExecContext* context) {
  return std::make_unique<LargeObjectScanCursor>(node, context);
}

}  // namespace steno::sql
