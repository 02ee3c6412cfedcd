#include "sql/exec/buffers/numbered_rows.h"

#include <utility>

#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/operators.h"

namespace steno::sql {

NumberedRows::NumberedRows(const PhysicalNode& node, ExecContext* context)
    : context_(*context),
      types_(WithNumber(node.types)),
      results_(RowStorageOf(*context)),
      sorter_({SortKey{.slot = static_cast<int>(node.types.size())}}, types_, node, context) {}

std::vector<Type> NumberedRows::WithNumber(std::vector<Type> types) {
  types.push_back(Type{TypeId::kInt8});
  return types;
}

void NumberedRows::AddNumbers(Batch* batch) {
  Column numbers(types_.back());
  for (size_t i = 0; i < batch->rows(); ++i) numbers.Append(Datum::Int(next_number_++));
  batch->AddColumn(std::move(numbers));
}

Column NumberedRows::TakeNumbers(Batch* batch) {
  Batch all = std::exchange(*batch, Batch());
  const size_t last = all.columns() - 1;
  for (size_t c = 0; c < last; ++c) batch->AddColumn(std::move(all.mutable_column(c)));
  batch->SetRows(all.rows());
  return std::move(all.mutable_column(last));
}

SqlStatus NumberedRows::Add(Row result, int64_t number) {
  result.push_back(Datum::Int(number));
  return results_.Add(std::move(result));
}

SqlResult<bool> NumberedRows::Next(Batch* out) {
  if (!results_.empty()) {
    for (size_t next = 0; next < results_.size();) {
      RETURN_IF_ERROR(CheckCancel(context_));
      RETURN_IF_ERROR(results_.TakeBatch(types_, &next, out));
      RETURN_IF_ERROR(sorter_.Add(out, 0, out->rows()));
    }
    results_.Clear();
    RETURN_IF_ERROR(sorter_.Sort());
  }
  ASSIGN_OR_RETURN(const bool more, sorter_.Next(out));
  if (more) TakeNumbers(out);
  return more;
}

}  // namespace steno::sql
