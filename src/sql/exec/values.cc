// Values: rows of constant expressions; with one row and no columns, SELECT without FROM.
#include <algorithm>

#include "sql/exec/operators.h"

namespace steno::sql {
namespace {

class ValuesCursor : public Cursor {
 public:
  ValuesCursor(const ValuesNode& node, ExecContext* context) : node_(node), context_(context) {}

  void Want(int64_t rows) override { wanted_ = rows; }

  Task<SqlResult<bool>> Next(Batch* out) override {
    const int64_t most = wanted_ == 0 ? kBatchRows : std::min<int64_t>(wanted_, kBatchRows);
    size_t n = std::min(node_.rows.size() - next_, static_cast<size_t>(most));
    Awaited awaited;
    for (size_t i = 0; i < n && !awaited.routines; ++i) {
      const Awaited row = Awaited::By(node_.rows[next_ + i]);
      awaited.row_ids += row.row_ids;
      awaited.host_calls = awaited.host_calls || row.host_calls;
      awaited.routines = awaited.routines || row.routines;
    }
    if (awaited.routines) n = 1;
    SqlStatus computed;
    if (awaited.nothing()) {
      computed = Compute(n, out);
    } else {
      std::function<SqlStatus()> compute = [&] { return Compute(n, out); };
      computed = co_await ComputeAwaited(context_, awaited, 1, std::move(compute));
    }
    CO_RETURN_IF_ERROR(computed);
    next_ += n;
    co_return n > 0;
  }

 private:
  // The next `n` rows.
  SqlStatus Compute(size_t n, Batch* out) {
    *out = Batch(node_.types);
    for (size_t i = next_; i < next_ + n; ++i) {
      const ExprList& row = node_.rows[i];
      for (size_t c = 0; c < row.size(); ++c) {
        ASSIGN_OR_RETURN(Datum value, EvaluateConstant(*row[c], *context_->eval));
        out->mutable_column(c).Append(std::move(value));
      }
    }
    out->SetRows(n);
    return {};
  }

  const ValuesNode& node_;
  ExecContext* const context_;
  size_t next_ = 0;
  int64_t wanted_ = 0;
};

}  // namespace

CursorPtr MakeValues(const ValuesNode& node, ExecContext* context) {
  return std::make_unique<ValuesCursor>(node, context);
}

}  // namespace steno::sql
