// What the interpreter leaves to who runs it: all that is SQL, and the transaction.
//
// Implemented by sql/session; tests have their own. Thread-compatible.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/task.h"
#include "sql/plpgsql/cursors.h"
#include "sql/plpgsql/frame.h"
#include "sql/types/errors.h"

namespace steno::sql::plpgsql {

class Host {
 public:
  virtual ~Host() = default;

  // An empty slot for a variable of a type as written.
  virtual Task<SqlResult<Slot>> Declare(const Variable* variable) = 0;
  // An expression. Pointers are good until the task has ended, here and below.
  virtual Task<SqlResult<Value>> Evaluate(const Sql* expression, Frame* frame) = 0;
  // A statement; gives at most so many rows (0: all), but all that it has changed.
  virtual Task<SqlResult<Rows>> Run(const Sql* statement, Frame* frame, int64_t most) = 0;
  virtual Task<SqlResult<Rows>> RunText(std::string text, std::vector<Value> arguments,
                                        int64_t most) = 0;
  // COMMIT or ROLLBACK; another transaction begins. 2D000 where that is not possible.
  virtual Task<SqlStatus> EndTransaction(bool /*commit*/, bool /*chain*/) {
    co_return errors::Make("2D000", "invalid transaction termination");
  }
  // Returns the value as it is, unless a user-defined assignment cast converts it to `type`.
  virtual Task<SqlResult<Value>> ApplyUserCast(Value value, TypeId /*type*/) { co_return value; }
  // 23514 and the like unless the value and its parts satisfy their domains.
  virtual Task<SqlStatus> CheckDomain(DeclaredType type, Datum value) = 0;

  virtual Cursors& cursors() = 0;
  // Called before a row of a cursor is fetched. 55000 if the fields of its values have moved.
  virtual SqlStatus CheckTypes(const Rows& rows) = 0;
  // Called when rows become a cursor; returns Rows::watch.
  virtual std::shared_ptr<const RowWatch> WatchRows() { return nullptr; }
  // Whether the session has a cursor of that name, outside of cursors().
  virtual bool SessionHasCursor(const std::string& /*name*/) { return false; }
  // Runs FETCH, MOVE or CLOSE on such a cursor.
  virtual Task<SqlResult<Rows>> RunOnCursor(std::string /*command*/, std::string name) {
    co_return errors::UndefinedCursor(name);
  }

  virtual const FormatSettings& settings() const = 0;
  // The setting plpgsql.check_asserts.
  virtual bool ChecksAsserts() const { return true; }
  virtual SqlStatus CheckGoOn() = 0;
  // Where the rows that a function returns are kept.
  virtual RowStorage row_storage() const { return {}; }
  virtual void Notice(std::string_view severity, const SqlError& notice) = 0;
  // Where the function was called from: lines of CONTEXT, or "".
  virtual std::string OuterContext() const = 0;

  // A block that catches errors: what is done in it can be undone.
  virtual size_t BeginBlock() = 0;
  virtual void EndBlock(size_t block) = 0;
  // Undoes what was done in the block, if `wanted`, and gives the error the names that handlers
  // see. False: it is not caught, or may not be, as the transaction is over or the statement is to
  // end.
  virtual Task<bool> UndoBlock(size_t block, SqlError* error, bool wanted) = 0;
};

}  // namespace steno::sql::plpgsql
