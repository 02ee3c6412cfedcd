// Charges: what a cursor has charged to its statement; given back when the cursor ends. A statement
// may open a cursor many times, once for each row of the query around it. Internal to this
// directory.
#pragma once

#include <algorithm>

#include "sql/exec/exec.h"
#include "sql/plan/actuals.h"

namespace steno::sql {

class Charges {
 public:
  // `node`: who keeps it, for EXPLAIN ANALYZE; null: nobody that it knows.
  explicit Charges(ExecContext* context, const PhysicalNode* node = nullptr)
      : context_(*context), node_(node) {}
  ~Charges() {
    context_.memory.Release(bytes_);
    if (context_.actuals == nullptr || node_ == nullptr) return;
    int64_t& most = context_.actuals->parts[node_].memory_bytes;
    most = std::max(most, most_bytes_);
  }
  Charges(const Charges&) = delete;

  // 53200 beyond the limit.
  SqlStatus Add(int64_t bytes) {
    bytes_ += bytes;
    most_bytes_ = std::max(most_bytes_, bytes_);
    return context_.memory.Charge(bytes);
  }
  // For what has to stay in memory while other rows can go to disk: some more than the limit.
  SqlStatus AddBeyond(int64_t bytes) {
    SqlStatus added = Add(bytes);
    if (context_.spill == nullptr || context_.memory.excess_bytes() > kExcessBytesMax) return added;
    return {};
  }
  // For rows that can go to disk. True: they have to, as there is no memory for more of them. What
  // is too little for a file stays, and is charged all the same.
  SqlResult<bool> AddOrSpill(int64_t bytes) {
    constexpr int64_t kFileBytesMin = 256 << 10;
    const SqlStatus added = Add(bytes);
    if (added.has_value()) return false;
    if (context_.spill == nullptr) return added.error();
    if (bytes_ >= kFileBytesMin) return true;
    if (context_.memory.excess_bytes() > kExcessBytesMax) return added.error();
    return false;
  }
  void GiveBack(int64_t bytes) {
    bytes_ -= bytes;
    context_.memory.Release(bytes);
  }
  void GiveBackAll() { GiveBack(bytes_); }

 private:
  static constexpr int64_t kExcessBytesMax = 32 << 20;

  ExecContext& context_;
  const PhysicalNode* const node_;
  int64_t bytes_ = 0;
  int64_t most_bytes_ = 0;
};

}  // namespace steno::sql
