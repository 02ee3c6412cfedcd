// The syntax tree of PL/pgSQL. Whatever is SQL in it, expressions and statements, stays text: it is
// parsed and planned by who runs it, with the variables that it can see as parameters.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace steno::sql::plpgsql {

// A piece of SQL.
struct Sql {
  std::string text;  // empty: none
  int scope = 0;     // in Function::scopes: which variables it sees
  int id = -1;       // counts the function's pieces, for who keeps their plans
  bool is_expression = false;
  int position = 0;      // where the text begins, 1-based, in characters
  int assigned_to = -1;  // the variable that the value replaces as a whole; -1: none
};

struct Variable {
  std::string name;
  // As written: "int", "t.a%TYPE", "t%ROWTYPE", "record", "refcursor". Empty: given by who runs the
  // function.
  std::string type;
  std::vector<std::string> collation;  // with its schema; empty: that of the arguments
  int like = -1;                       // a variable whose type it has: "a%TYPE"
  bool is_array = false;               // of the type above: "a%TYPE[]"
  bool constant = false;
  bool not_null = false;
  Sql value;                    // DEFAULT
  Sql query;                    // of a cursor that is bound to one
  std::vector<int> parameters;  // of such a cursor: variables
  int line = 0;
};

// The names that a block adds to those around it.
struct Scope {
  int parent = -1;
  std::string label;                               // also the function's name
  std::vector<std::pair<std::string, int>> names;  // of variables, in Function::variables
};

// One step into a value: a field, or all subscripts in a row.
struct Part {
  std::string field;
  std::vector<Sql> subscripts;  // of a slice: two a dimension, empty where a bound is left out
  bool slice = false;
};

// Where a value goes: a variable, a field of a record, or a part of either.
struct Target {
  int variable = -1;  // less than 0: an argument of CALL that is none of these
  std::string field;
  std::vector<Part> parts;
};

struct Option {
  std::string name;
  Sql value;
};

struct Statement;

// A branch of IF or CASE, or an exception handler.
struct Branch {
  Sql condition;                        // empty: ELSE
  std::vector<std::string> conditions;  // of a handler: names, and SQLSTATEs in quotes
  std::vector<Statement> body;
  int line = 0;
};

// One struct serves all kinds; what each uses stands beside it.
struct Statement {
  enum class Kind {
    kBlock,           // label, variables, body, branches: handlers
    kAssign,          // targets[0], sql
    kIf,              // branches
    kCase,            // branches; with an operand: targets[0] = sql before them
    kLoop,            // label, body
    kWhile,           // label, sql, body
    kForNumbers,      // label, targets[0], sql .. arguments[0] [BY arguments[1]], flag: REVERSE
    kForQuery,        // label, targets, sql, body; flag: EXECUTE sql USING arguments
    kForCursor,       // label, targets[0], variable, arguments, body
    kForEach,         // label, targets, sql, number: SLICE, body
    kExit,            // name: the label, sql: WHEN
    kContinue,        // likewise
    kReturn,          // sql; variable: one that is returned as it is
    kReturnNext,      // likewise
    kReturnQuery,     // sql; flag: EXECUTE sql USING arguments
    kRaise,           // level, name: the condition, format, arguments, options
    kAssert,          // sql, arguments[0]: the message
    kSql,             // sql, targets, strict
    kCall,            // sql; targets and items: its arguments and their names, one each
    kPerform,         // sql
    kExecute,         // sql, arguments, targets, strict
    kGetDiagnostics,  // targets and items, one each; flag: STACKED
    kOpen,            // variable, sql or arguments; flag: EXECUTE sql USING arguments
    kFetch,           // variable, direction, sql: the count, targets
    kMove,            // variable, direction, sql
    kClose,           // variable
    kCommit,
    kRollback,
    kNull,
  };
  Kind kind = Kind::kNull;
  int line = 0;
  std::string label;
  Sql sql;
  std::vector<Sql> arguments;
  std::vector<Target> targets;
  std::vector<int> variables;
  std::vector<Statement> body;
  std::vector<Branch> branches;
  int variable = -1;
  int number = 0;
  bool flag = false;
  bool strict = false;
  std::string level;
  std::string name;
  std::string format;
  bool has_format = false;
  std::string direction;
  std::vector<Option> options;
  std::vector<std::string> items;
};

struct Function {
  std::vector<Variable> variables;
  std::vector<Scope> scopes;
  Statement body;  // a block
  int pieces = 0;  // of SQL
  // #variable_conflict: "error", "use_column" or "use_variable". Empty: as the setting says.
  std::string conflict;
  // The variables that $1, $2, .. stand for, if not all parameters count.
  std::optional<std::vector<int>> numbered;
  int found = -1;  // the variable FOUND

  // The variable or label's variable that the name stands for in the scope; -1: none.
  int Find(int scope, const std::string& name) const;
  // The variable that label.name stands for; -1: none, or a variable named `label` is nearer.
  int FindLabelled(int scope, const std::string& label, const std::string& name) const;
};

}  // namespace steno::sql::plpgsql
