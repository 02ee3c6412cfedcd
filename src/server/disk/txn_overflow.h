// TxnOverflow: large transactions keep their writes where statements keep rows, in the store's
// directory `spill` (spill_directory.h). Thread-safe.
#pragma once

#include <memory>

#include "kv/txn/bulk/overflow.h"
#include "sql/types/spill/spill.h"

namespace steno::server {

class TxnOverflow final : public txn::OverflowSpace {
 public:
  // It outlives this.
  explicit TxnOverflow(sql::SpillSpace* space) : space_(space) {}
  kv::KvResult<std::unique_ptr<txn::OverflowFile>> NewFile() override;

 private:
  sql::SpillSpace* const space_;
};

}  // namespace steno::server
