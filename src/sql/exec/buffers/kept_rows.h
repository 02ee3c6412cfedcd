// KeptRows: rows that an operator reads many times. So they stay in memory as long as the statement
// has some, and only then move to a RowBuffer. Internal to this directory. Thread-compatible.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "base/status_macros.h"
#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/charges.h"

namespace steno::sql {

class KeptRows {
 public:
  size_t size() const { return has_spilled() ? spilled_->size() : rows_.size(); }
  bool has_spilled() const { return spilled_ != nullptr; }

  // The rows in memory stay charged to `charges` until its owner gives them back.
  SqlStatus Add(Row row, const ExecContext& context, Charges* charges) {
    if (has_spilled()) return spilled_->Add(std::move(row));
    rows_.push_back(std::move(row));
    ASSIGN_OR_RETURN(const bool full, charges->AddOrSpill(BytesOf(rows_.back())));
    if (!full) return {};
    spilled_ = std::make_unique<RowBuffer>(RowStorageOf(context));
    for (Row& kept : std::exchange(rows_, {})) {
      charges->GiveBack(BytesOf(kept));
      RETURN_IF_ERROR(spilled_->Add(std::move(kept)));
    }
    return {};
  }
  // The same for a row that has to stay in memory. REQUIRES: !has_spilled().
  SqlStatus AddInMemory(Row row, Charges* charges) {
    rows_.push_back(std::move(row));
    return charges->AddBeyond(BytesOf(rows_.back()));
  }

  // REQUIRES: !has_spilled().
  const std::vector<Row>& in_memory() const { return rows_; }
  // The result is valid until the next call.
  SqlResult<const Row*> Peek(size_t row) const {
    if (has_spilled()) return spilled_->Peek(row);
    return &rows_[row];
  }

 private:
  std::vector<Row> rows_;
  std::unique_ptr<RowBuffer> spilled_;
};

}  // namespace steno::sql
