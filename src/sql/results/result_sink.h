// ResultSink: receives the rows, command tags, notices and COPY data of statements.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/task.h"
#include "sql/types/batch.h"
#include "sql/types/errors.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

// A result column as RowDescription tells it.
struct ResultColumn {
  std::string name;
  Type type;
  uint32_t table_oid = 0;  // 0: not a plain column of a table
  int16_t column_number = 0;
};

enum class WireFormat : int16_t { kText = 0, kBinary = 1 };

// COPY as CopyInResponse and CopyOutResponse tell it.
struct CopyDescription {
  WireFormat format = WireFormat::kText;
  int columns = 0;
};

// What the client sent next while a COPY FROM STDIN runs.
struct CopyInput {
  enum class Kind { kData, kDone, kFail, kDisconnected };
  Kind kind = Kind::kData;
  std::string
      data;  // kData: any number of bytes, not aligned to lines; kFail: the client's message
};

// Rows of COPY TO as the client gets them, each with its newline.
struct CopyRows {
  std::string text;
  std::vector<size_t> ends;  // of each row in `text`
};

// Where a session puts what a statement produces. Implemented by pgwire connections and tests.
// Methods that give a Task are the places where a slow client pushes back.
class ResultSink {
 public:
  virtual ~ResultSink() = default;

  // Before the first row of a statement of a simple Query. Not called under Execute: the client
  // learned the columns from Describe.
  virtual void OnColumns(const std::vector<ResultColumn>& columns) = 0;
  // Rows of the current statement. False: the client is gone, or what cannot be sent was in them;
  // stop.
  virtual Task<bool> OnRows(const Batch& batch) = 0;
  // The statement is done: "SELECT 5", "INSERT 0 1", "BEGIN".
  virtual void OnComplete(std::string_view tag) = 0;
  // The query string held no statement.
  virtual void OnEmptyQuery() = 0;
  // severity: "NOTICE", "WARNING", "INFO", ...
  virtual void OnNotice(std::string_view severity, const SqlError& notice) = 0;

  virtual void OnCopyIn(const CopyDescription& description) = 0;
  virtual Task<CopyInput> ReadCopyInput() = 0;
  virtual void OnCopyOut(const CopyDescription& description) = 0;
  // One message a row. False: the client is gone, stop.
  virtual Task<bool> OnCopyRows(CopyRows rows) = 0;
  virtual void OnCopyOutDone() = 0;
  // Under Execute: whether Sync is known to come next, so that no later statement can fail and take
  // this one back.
  virtual bool IsBeforeSync() const { return false; }
  // Sends what is buffered, such as a report of progress. Returns false if the client is gone.
  virtual Task<bool> SendNow() { co_return true; }
  // A replication stream: a COPY in both directions, with OnCopyRows and OnCopyOutDone.
  virtual void OnCopyBoth() {}
  // Returns one message of the client, or nullopt if none has arrived. Does not wait.
  virtual Task<std::optional<CopyInput>> PollCopyInput() {
    co_return CopyInput{.kind = CopyInput::Kind::kDisconnected, .data = {}};
  }
};

enum class ExecuteOutcome { kComplete, kSuspended, kEmpty };

// The error of a statement whose sink has returned false.
inline SqlError ClientGone() {
  return errors::Make(sqlstate::kConnectionFailure, "the client is gone");
}

}  // namespace steno::sql
