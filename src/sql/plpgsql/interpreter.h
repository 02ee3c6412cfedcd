// Runs a function: a coroutine over its tree, that waits where its SQL does.
//
// Statements run one by one. What leaves a loop or the function is a Flow, an error is a SqlError
// with a line of CONTEXT for each function that it has passed. Thread-compatible.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sql/plpgsql/host.h"

namespace steno::sql::plpgsql {

// What the function gives, and how.
struct ResultSpec {
  bool returns_set = false;
  bool returns_value = true;  // by RETURN, and not by OUT parameters, or nothing
  bool is_trigger = false;
  bool is_void = false;
  Type type;             // of a value
  uint32_t domain = 0;   // what the value is checked by
  ShapePtr row;          // of rows of known fields; null: a value, or any record
  std::vector<int> out;  // the variables of OUT parameters and of TABLE's columns
};

// Adds a line to the CONTEXT of an error.
void AddContext(std::string line, std::string* context);

class Interpreter {
 public:
  // `name` is how errors call the function: "f(integer)". All outlive it.
  Interpreter(const Function* function, std::string name, const ResultSpec* result, Frame* frame,
              Host* host)
      : function_(*function),
        name_(std::move(name)),
        result_(*result),
        frame_(*frame),
        host_(*host),
        rows_(host->row_storage()) {}

  // The parameters are in the frame.
  Task<SqlStatus> Run();

  // After Run: what RETURN gave, unless it was a set; OUT parameters are in the frame.
  Value& value() { return value_; }
  RowBuffer& rows() { return rows_; }
  // "PL/pgSQL function f(integer) line 3 at RAISE".
  std::string Where() const;

 private:
  enum class Flow { kNext, kExit, kContinue, kReturn };
  using Outcome = SqlResult<Flow>;

  Task<SqlStatus> RunBody();
  Task<Outcome> RunAll(const std::vector<Statement>* statements);
  Task<Outcome> RunOne(const Statement* s);
  Task<SqlStatus> RunPlain(const Statement* s);

  // run_block.cc
  Task<Outcome> RunBlock(const Statement* s);
  Task<Outcome> RunCaught(const Statement* s);
  Task<Outcome> Handle(const Statement* s, SqlError error);
  Task<SqlStatus> Declare(const Statement* s);
  Task<Outcome> RunBranches(const Statement* s);

  Task<Outcome> RunLoop(const Statement* s);
  Task<Outcome> RunForNumbers(const Statement* s);
  Task<Outcome> RunForRows(const Statement* s);
  Task<Outcome> RunForEach(const Statement* s);
  // Whether the loop ends with what its body has come to, and how; none: it goes on.
  std::optional<Flow> LeavesLoop(const Statement& s, Flow flow);

  Task<SqlStatus> RunReturn(const Statement* s);
  Task<SqlStatus> ReturnNext(const Statement* s);
  Task<SqlStatus> ReturnQuery(const Statement* s);
  Task<SqlStatus> AddValue(Value value);
  Task<SqlStatus> RunSql(const Statement* s);
  Task<SqlStatus> RunCall(const Statement* s);
  Task<SqlStatus> RunDiagnostics(const Statement* s);

  // run_raise.cc
  Task<SqlStatus> RunRaise(const Statement* s);
  Task<SqlStatus> FormatMessage(const Statement* s, SqlError* error);
  Task<SqlStatus> AddOptions(const Statement* s, SqlError* error, bool* has_message);
  Task<SqlStatus> RunAssert(const Statement* s);

  // run_cursor.cc
  Task<SqlStatus> RunOpen(const Statement* s);
  Task<SqlResult<Rows>> OpenBound(const Variable* cursor, const std::vector<Sql>* arguments);
  Task<Outcome> RunForCursor(const Statement* s);
  Task<SqlStatus> RunFetch(const Statement* s);
  Task<SqlStatus> RunClose(const Statement* s);
  // Opens the rows as the cursor of a variable, and returns its name. 42P03 if that is in use.
  SqlResult<std::string> AddCursor(int variable, Rows rows, bool of_loop);
  bool IsCursorInUse(const std::string& name);
  // Gives the variable a name that is not in use.
  SqlStatus NameCursor(int variable);
  void ReleaseCursors(bool succeeded);

  Task<SqlResult<Rows>> RowsOf(const Statement* s, int64_t most);
  Task<SqlResult<std::vector<Value>>> Arguments(const std::vector<Sql>* expressions);
  Task<SqlResult<bool>> Condition(const Sql* expression);
  Task<SqlResult<Value>> Evaluate(const Sql* expression) {
    return host_.Evaluate(expression, &frame_);
  }
  Task<SqlResult<std::string>> Text(const Sql* expression, bool* is_null);
  SqlResult<std::string> TextOf(const Value& value) const;

  Slot& SlotOf(int variable) { return frame_.slots[static_cast<size_t>(variable)]; }
  const Variable& VariableOf(int variable) const {
    return function_.variables[static_cast<size_t>(variable)];
  }
  void SetFound(bool found) { SlotOf(function_.found).value = Datum::Bool(found); }
  // `is_literal`: the value is a text for the target's type to read, which takes no cast.
  Task<SqlStatus> Store(const Target* target, Value value, bool is_literal = false);
  Task<SqlStatus> StoreInRecord(int variable, ShapePtr shape, Row values);
  Task<SqlStatus> StoreElement(const std::vector<Target>* targets, Value element);
  Task<SqlStatus> StorePart(const Target* target, Value value);
  SqlStatus StoreField(const Target& target, const Value& value);
  Task<SqlStatus> StoreCheckedField(const Target* target, Value value);
  Task<SqlStatus> StoreRow(const std::vector<Target>* targets, const Rows* rows, size_t row);

  const Function& function_;
  const std::string name_;
  const ResultSpec& result_;
  Frame& frame_;
  Host& host_;
  const Statement* at_ = nullptr;
  std::string phase_;                 // in place of a statement: "during .."
  std::string leaving_;               // the label that EXIT or CONTINUE names
  std::vector<SqlError> handled_;     // by the handlers around, the innermost last
  std::set<std::string> made_names_;  // given to cursors that had none
  int64_t row_count_ = 0;
  int64_t steps_ = 0;
  Value value_;
  RowBuffer rows_;
};

}  // namespace steno::sql::plpgsql
