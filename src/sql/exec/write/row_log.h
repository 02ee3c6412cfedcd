// RowLog: collects the log entries of the rows that a writer has changed. It skips tables that are
// not streamed. Thread-compatible.
#pragma once

#include <string>

#include "sql/changes/log_format.h"
#include "sql/exec/exec.h"

namespace steno::sql {

class RowLog {
 public:
  // `context` outlives it.
  explicit RowLog(ExecContext* context) : context_(*context) {}

  // An insert has no `old_row`, and a delete no `new_row`.
  void Add(const TableDescriptor& table, const Row* old_row, const Row* new_row,
           UpdatePart part = UpdatePart::kWhole);
  // REQUIRED before anything else can write.
  void Flush();

 private:
  ExecContext& context_;
  OperationLogId log_;  // of entries_
  std::string entries_;
};

}  // namespace steno::sql
