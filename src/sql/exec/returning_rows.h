// ReturningRows: what RETURNING is computed from, kept until its rows are asked for, and computed
// then, so that no more of it is there at a time than a batch. Internal to this directory.
// Thread-compatible.
#pragma once

#include <utility>
#include <vector>

#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/operators.h"

namespace steno::sql {

class ReturningRows {
 public:
  // INSERT, UPDATE or DELETE. `node` and `context` outlive it.
  template <typename Node>
  ReturningRows(const Node& node, ExecContext* context)
      : exprs_(node.returning),
        types_(node.types),
        wanted_(node.has_returning),
        reads_session_(ReadsSession(node.returning)),
        awaited_(Awaited::By(node.returning)),
        context_(*context),
        results_(RowStorageOf(*context)),
        rows_(RowStorageOf(*context)) {}

  // Whether there is a RETURNING.
  bool wanted() const { return wanted_; }
  // Whether it reads sequences or settings, or calls a volatile function. It must see the session
  // as its own row has left it.
  bool reads_session() const { return reads_session_; }
  bool empty() const { return results_.empty() && rows_.empty(); }
  // REQUIRES: wanted(). `row`: what the expressions are over.
  SqlStatus Add(Row row) { return rows_.Add(std::move(row)); }
  // If reads_session(), computes the rows that were added, and keeps the results for Next.
  Task<SqlStatus> ComputeIfReadsSession();
  // Computes some of the rows into `out`; false where none are kept.
  Task<SqlResult<bool>> Next(Batch* out);

 private:
  static bool ReadsSession(const ExprList& exprs);
  SqlResult<Row> ComputeRow(const Row& row) const;
  // Computes up to `most` rows; gives where the first one begins that was not.
  SqlResult<size_t> Compute(size_t most, Batch* out) const;
  void ClearIfRead(RowBuffer* rows);

  const ExprList& exprs_;
  const std::vector<Type>& types_;
  const bool wanted_;
  const bool reads_session_;
  const Awaited awaited_;
  ExecContext& context_;
  RowBuffer results_;  // of ComputeIfReadsSession, which come first
  RowBuffer rows_;
  size_t next_ = 0;  // in the first of the two that is not empty
};

}  // namespace steno::sql
