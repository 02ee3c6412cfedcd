// PointRead: a Project over a Scan of one primary key: most of what applications ask for.
#include <optional>
#include <string>
#include <utility>

#include "sql/catalog/catalog.h"
#include "sql/catalog/table_codec.h"
#include "sql/exec/operators.h"
#include "sql/plan/scan_spans.h"
#include "sql/types/errors.h"

namespace steno::sql {

bool ReadsOneRow(const ScanNode& scan) {
  return scan.points && scan.ranges.size() == 1 && scan.array_column < 0 &&
         scan.filter == nullptr && scan.reader != nullptr &&
         scan.lock.strength == kv::LockStrength::kNone && scan.index_id == scan.table->primary().id;
}

namespace {

class PointReadCursor : public Cursor {
 public:
  PointReadCursor(const ProjectNode& node, const ScanNode& scan, ExecContext* context)
      : node_(node), scan_(scan), context_(context) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (std::exchange(done_, true)) co_return false;
    CO_RETURN_IF_ERROR(CheckCancel(*context_));
    SqlResult<std::vector<kv::Span>> spans = SpansOf(scan_, *context_->eval);
    CO_RETURN_IF_ERROR(spans);
    if (spans->empty()) co_return false;  // no key is NULL
    const kv::Key& key = spans->front().start;
    std::string value;
    kv::Txn* const txn = context_->TxnFor(*scan_.table);
    const kv::ColumnMask columns = scan_.reader->ColumnsRead();
    std::optional<bool> found = txn->TryGet(key, columns, {}, &value);
    if (!found.has_value()) {
      auto got = co_await txn->Get(key, {.snapshot = context_->ReadSnapshot(), .columns = columns});
      if (!got.has_value()) co_return FromKvError(got.error());
      found = got->value.has_value();
      if (*found) value = *std::move(got->value);
    }
    if (!*found) co_return false;
    Row row;
    if (!scan_.reader->Decode(key, value, &row)) {
      co_return errors::DataCorrupted("a damaged row of table \"" + scan_.table->name + "\"");
    }
    *out = Batch(node_.types);
    for (size_t i = 0; i < node_.exprs.size(); ++i) {
      CO_ASSIGN_OR_RETURN(Datum value, EvaluateOn(*node_.exprs[i], row, *context_->eval));
      out->mutable_column(i).Append(std::move(value));
    }
    out->SetRows(1);
    co_return true;
  }

  void ListFirstRead(std::vector<kv::ExpectedRead>* reads) override {
    const SqlResult<std::vector<kv::Span>> spans = SpansOf(scan_, *context_->eval);
    if (!spans.has_value() || spans->empty()) return;
    reads->push_back(
        {.keys = {spans->front().start},
         .get = {.snapshot = context_->ReadSnapshot(), .columns = scan_.reader->ColumnsRead()}});
  }

 private:
  const ProjectNode& node_;
  const ScanNode& scan_;
  ExecContext* const context_;
  bool done_ = false;
};

}  // namespace

CursorPtr MakePointRead(const ProjectNode& node, ExecContext* context) {
  const PhysicalNode& input = *node.inputs[0];
  const bool is_one = input.kind == PhysicalKind::kScan && ReadsOneRow(As<ScanNode>(input)) &&
                      context->actuals == nullptr && Awaited::By(node.exprs).nothing();
  if (!is_one) return nullptr;
  return std::make_unique<PointReadCursor>(node, As<ScanNode>(input), context);
}

}  // namespace steno::sql
