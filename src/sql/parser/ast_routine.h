// Functions, procedures, triggers and blocks of code. Part of ast.h; included through
// ast_statement.h.
#pragma once

#include "sql/parser/ast_statement.h"

namespace steno::sql::ast {

// A type as CREATE FUNCTION has it.
struct RoutineType {
  TypeName type;
  bool of_column = false;  // t.a%TYPE: `type` names the column
  bool set = false;        // SETOF, of results alone
};

struct RoutineParameter {
  enum class Mode { kIn, kOut, kInOut, kVariadic, kTable };
  Mode mode = Mode::kIn;
  std::string name;  // empty: none
  RoutineType type;
  ExprPtr value;  // DEFAULT; null: none
  int position = 0;
};

// One of the routines of a name: by the types of its arguments, where they are written.
struct RoutineRef {
  QualifiedName name;
  std::optional<std::vector<TypeName>> arguments;
  // One for each argument. Empty if no argument is written with a mode.
  std::vector<RoutineParameter::Mode> modes;

  bool IsOut(size_t argument) const {
    return !modes.empty() && modes[argument] == RoutineParameter::Mode::kOut;
  }
};

enum class RoutineKind { kFunction, kProcedure, kRoutine, kAggregate };

// CREATE FUNCTION and CREATE PROCEDURE. Options, also of ALTER FUNCTION, under these names:
// language, volatility (immutable, stable, volatile), strict, security_definer, leakproof (words
// "true" and "false"), cost, rows, parallel, support; set: `list` is a setting and its value, which
// is missing after RESET, and both are after RESET ALL.
// CREATE AGGREGATE: `result` is STYPE, and the options are as written, with names in `list`.
struct CreateRoutineStatement final : StatementNode<StatementKind::kCreateRoutine> {
  bool or_replace = false;
  bool procedure = false;
  bool aggregate = false;
  QualifiedName name;
  std::vector<RoutineParameter> parameters;
  std::optional<RoutineType> result;  // RETURNS, but for TABLE, whose columns are parameters
  std::vector<Option> options;
  std::optional<std::string> source;  // AS 'text'
  int source_position = 0;            // where that begins, if it stands there as it is; else 0
  std::string body;                   // RETURN expression, or BEGIN ATOMIC .. END, as written
};

// DROP, ALTER, GRANT, REVOKE and COMMENT, of functions.
struct RoutineStatement final : StatementNode<StatementKind::kRoutine> {
  enum class Op { kDrop, kAlter, kRename, kOwner, kSetSchema, kGrant, kRevoke, kComment };
  Op op = Op::kDrop;
  RoutineKind object = RoutineKind::kFunction;
  bool if_exists = false;
  std::vector<RoutineRef> routines;  // several for kDrop, kGrant and kRevoke
  std::vector<Option> options;       // kAlter
  std::string to;                    // kRename, kOwner, kSetSchema
  Names roles;                       // kGrant, kRevoke
  bool with_option = false;          // WITH GRANT OPTION; GRANT OPTION FOR
  std::optional<std::string> text;   // kComment; none: IS NULL
  DropBehavior behavior = DropBehavior::kDefault;
};

enum class DefinitionKind { kOperator, kCast, kSearchConfiguration, kSearchDictionary };

// "TEXT SEARCH DICTIONARY".
inline const char* KeywordsOf(DefinitionKind kind) {
  constexpr const char* kWords[] = {"OPERATOR", "CAST", "TEXT SEARCH CONFIGURATION",
                                    "TEXT SEARCH DICTIONARY"};
  return kWords[static_cast<int>(kind)];
}

// All statements about operators, casts, and text search configurations and dictionaries.
struct DefinitionStatement final : StatementNode<StatementKind::kDefinition> {
  enum class Op {
    kCreate,
    kAlter,
    kAddMapping,
    kAlterMapping,
    kReplaceMapping,
    kDropMapping,
    kDrop,
    kRename,
    kOwner,
    kSetSchema,
    kComment
  };
  Op op = Op::kCreate;
  DefinitionKind object = DefinitionKind::kOperator;
  bool if_exists = false;
  // The arguments are an operator's operands, or a nameless cast's source and target.
  std::vector<RoutineRef> objects;
  // A name is in `list`. An operator is a kWord, with its schema in `list`.
  std::vector<Option> options;
  std::optional<RoutineRef> function;  // of a cast
  bool inout = false;                  // of a cast
  std::string context;                 // of a cast: "implicit", "assignment" or empty
  Names token_types;                   // of a mapping
  std::vector<QualifiedName>
      dictionaries;                 // of a mapping; kReplaceMapping: the old and the new one
  std::string to;                   // kRename, kOwner, kSetSchema
  std::optional<std::string> text;  // kComment; none: IS NULL
  DropBehavior behavior = DropBehavior::kDefault;
};

// CREATE and DROP TRIGGER, what ALTER TRIGGER and ALTER TABLE .. TRIGGER do, and COMMENT.
struct TriggerStatement final : StatementNode<StatementKind::kTrigger> {
  enum class Op { kCreate, kDrop, kRename, kEnable, kComment };
  enum class Timing { kBefore, kAfter, kInsteadOf };
  Op op = Op::kCreate;
  bool or_replace = false;
  bool constraint = false;
  bool if_exists = false;
  std::string name;  // of kEnable: empty for ALL and USER
  QualifiedName table;
  Timing timing = Timing::kBefore;
  Names events;   // "insert", "update", "delete", "truncate", in their order
  Names columns;  // UPDATE OF
  ConstraintAttributes attributes;
  std::string old_table;  // REFERENCING OLD TABLE AS
  std::string new_table;
  bool each_row = false;
  ExprPtr when;
  QualifiedName function;
  Names arguments;
  std::string new_name;    // kRename
  std::string state;       // kEnable: "enable", "disable", "enable always", "enable replica"
  bool only_user = false;  // kEnable: USER, which leaves foreign keys alone
  bool only = false;       // kEnable: ONLY, which leaves partitions alone
  std::optional<std::string> text;  // kComment
  DropBehavior behavior = DropBehavior::kDefault;
};

// CREATE, ALTER, DROP and COMMENT ON EVENT TRIGGER.
struct EventTriggerStatement final : StatementNode<StatementKind::kEventTrigger> {
  enum class Op { kCreate, kEnable, kRename, kOwner, kDrop, kComment };
  Op op = Op::kCreate;
  Names names;  // several only for kDrop
  bool if_exists = false;
  std::string event;
  std::vector<Option> filters;  // WHEN name IN (list)
  QualifiedName function;
  std::string state;                // kEnable: as in TriggerStatement
  std::string to;                   // kRename, kOwner
  std::optional<std::string> text;  // kComment; none: IS NULL
};

struct DoStatement final : StatementNode<StatementKind::kDo> {
  std::string language = "plpgsql";
  std::string source;
  int source_position = 0;  // as of CreateRoutineStatement
};

struct CallStatement final : StatementNode<StatementKind::kCall> {
  ExprPtr call;  // a FunctionCall
};

}  // namespace steno::sql::ast
