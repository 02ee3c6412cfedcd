#pragma once

#include <cstddef>
#include <cstdint>

#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Takes part in the commit of a session's transactions.
class CommitHooks {
 public:
  virtual ~CommitHooks() = default;
  // For savepoints and retries: RollbackTo undoes what the transaction has asked for since Mark.
  struct Marks {
    size_t listens = 0;
    size_t fences = 0;
    int64_t commit_bytes = 0;

    bool operator==(const Marks&) const = default;
  };
  virtual Marks Mark() const = 0;
  virtual void RollbackTo(Marks mark) = 0;
  // The transaction buffers a write.
  virtual void NoteWrite(kv::KeyView key, size_t value_bytes) = 0;
  // The transaction writes while steno.fence is set.
  virtual void NoteFencedWrite() = 0;
  // Writes what goes with the transaction's writes, or says why they may not be committed.
  virtual Task<SqlStatus> BeforeCommit(kv::Txn* txn) = 0;
  // The error of a commit that has failed with `failure`.
  virtual SqlError Explain(SqlError error, const kv::Error& failure) = 0;
  // Once for each transaction, whether it used KV or not.
  virtual Task<void> AfterEnd(bool committed) = 0;
};

}  // namespace steno::sql
