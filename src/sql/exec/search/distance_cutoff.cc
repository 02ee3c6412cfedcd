#include "sql/exec/search/distance_cutoff.h"

#include <limits>
#include <memory>
#include <utility>

#include "base/status_macros.h"

namespace steno::sql {
namespace {

class CutoffCursor : public Cursor {
 public:
  CutoffCursor(const TopNNode& top, CursorPtr input, ExecContext* context)
      : top_(top), input_(std::move(input)), context_(*context) {
    // A correlated subquery opens its nodes again for each outer row.
    context_.shared.distance_cutoffs.erase(&top_);
  }

  Task<SqlResult<bool>> Next(Batch* out) override {
    CO_ASSIGN_OR_RETURN(const bool more, co_await input_->Next(out));
    if (!more || cutoff_ == nullptr) co_return more;
    const auto slot = static_cast<size_t>(top_.keys[0].slot);
    for (size_t row = 0; row < out->rows(); ++row) cutoff_->Add(out->Get(slot, row));
    co_return true;
  }
  void WantTop(const TopRows& top) override {
    cutoff_ = std::make_shared<DistanceCutoff>(static_cast<size_t>(top.rows));
    context_.shared.distance_cutoffs[&top_] = cutoff_;
    input_->WantTop(top);
  }
  void Close() override { input_->Close(); }

 private:
  const TopNNode& top_;
  const CursorPtr input_;
  ExecContext& context_;
  std::shared_ptr<DistanceCutoff> cutoff_;
};

}  // namespace

double DistanceCutoff::distance() const {
  return smallest_.empty() || smallest_.size() < rows_ ? std::numeric_limits<double>::infinity()
                                                       : smallest_.top();
}

void DistanceCutoff::Add(const Datum& distance) {
  // NULL and NaN sort last.
  if (distance.is_null() || !(distance.as_double() < this->distance())) return;
  smallest_.push(distance.as_double());
  if (smallest_.size() > rows_) smallest_.pop();
}

CursorPtr WithDistanceCutoff(const TopNNode& top, CursorPtr input, ExecContext* context) {
  return std::make_unique<CutoffCursor>(top, std::move(input), context);
}

}  // namespace steno::sql
