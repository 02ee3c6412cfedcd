// RejectedRows: ON_ERROR, REJECT_LIMIT and LOG_VERBOSITY of one COPY. Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "sql/parser/ast.h"
#include "sql/types/errors.h"

namespace steno::sql {

class RejectedRows {
 public:
  using Notify = std::function<void(const SqlError&)>;

  // 22023, 42601. `notify` sends a notice.
  static SqlResult<RejectedRows> Of(const ast::CopyStatement& copy, bool binary, Notify notify);

  // Called with the error of a value that its type cannot read. Returns OK if the row is skipped.
  SqlStatus Reject(SqlError error, int64_t line, const std::string& column);
  // Reports how many rows were skipped.
  void Finish() const;

 private:
  Notify notify_;
  std::string verbosity_ = "default";
  bool skips_ = false;
  int64_t limit_ = 0;  // 0: none
  int64_t count_ = 0;
};

}  // namespace steno::sql
