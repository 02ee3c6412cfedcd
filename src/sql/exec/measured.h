// MeasuredCursor: a cursor that notes what the one inside does, for EXPLAIN ANALYZE. Internal to
// this directory.
#pragma once

#include <utility>

#include "sql/exec/exec.h"
#include "sql/plan/actuals.h"

namespace steno::sql {

class MeasuredCursor : public Cursor {
 public:
  // `actuals` outlives it.
  MeasuredCursor(CursorPtr inner, const PhysicalNode& node, PlanActuals* actuals)
      : inner_(std::move(inner)), actuals_(*actuals), part_(actuals->parts[&node]) {
    ++part_.loops;
  }

  Task<SqlResult<bool>> Next(Batch* out) override {
    const int64_t began = actuals_.now_ns();
    SqlResult<bool> more = co_await inner_->Next(out);
    const int64_t spent = actuals_.now_ns() - began;
    part_.total_ns += spent;
    if (!std::exchange(has_begun_, true)) part_.first_row_ns += spent;
    if (more.has_value() && *more) part_.rows += static_cast<int64_t>(out->rows());
    co_return more;
  }
  void Want(int64_t rows) override { inner_->Want(rows); }
  void WantTop(const TopRows& top) override { inner_->WantTop(top); }
  bool SkipFirst(int64_t rows) override { return inner_->SkipFirst(rows); }
  void ListFirstRead(std::vector<kv::ExpectedRead>* reads) override {
    inner_->ListFirstRead(reads);
  }
  void Close() override { inner_->Close(); }
  int64_t affected_rows() const override { return inner_->affected_rows(); }

 private:
  const CursorPtr inner_;
  PlanActuals& actuals_;
  PlanActuals::Part& part_;
  bool has_begun_ = false;
};

// Notes rows that the node's filter has refused, where somebody asks.
inline void NoteRemoved(const PhysicalNode& node, int64_t rows, ExecContext* context) {
  if (context->actuals != nullptr) context->actuals->parts[&node].removed_rows += rows;
}

}  // namespace steno::sql
