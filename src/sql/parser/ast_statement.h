// Statements of the syntax tree: queries and changes of data here; definitions of tables, and what
// manages sessions, in the two files included below. See ast.h.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sql/parser/ast_expr.h"
#include "sql/parser/ast_select.h"

namespace steno::sql::ast {

enum class StatementKind {
  // Data.
  kSelect,
  kInsert,
  kUpdate,
  kDelete,
  kMerge,
  kCopy,
  kTruncate,
  // Definitions.
  kCreateTable,
  kCreateTableAs,
  kCreateIndex,
  kCreateView,
  kCreateSequence,
  kCreateSchema,
  kCreateExtension,
  kCreateCollation,
  kCreateDatabase,
  kCreateEnum,
  kCreateRange,
  kCreateComposite,
  kCreateDomain,
  kCreateRole,
  kAlterTable,
  kAlterSequence,
  kAlterEnum,
  kAlterRole,
  kRename,
  kAlterOwner,
  kSetSchema,
  kDrop,
  kDropDatabase,
  kDropRole,
  kGrant,
  kDefaultPrivileges,
  kOwned,
  kPolicy,
  kDefinition,
  kCreateRoutine,
  kRoutine,
  kTrigger,
  kEventTrigger,
  kPublication,
  kSubscription,
  kTablespace,
  kAllInTablespace,
  kComment,
  kReindex,
  kCheck,
  kRefresh,
  // Sessions and transactions.
  kTransaction,
  kSet,
  kReset,
  kAlterSystem,
  kAlterSetting,
  kShow,
  kSplitAt,
  kShowRanges,
  kSetConstraints,
  kDiscard,
  kPrepare,
  kExecute,
  kDeallocate,
  kDeclareCursor,
  kFetch,
  kCloseCursor,
  kExplain,
  kVacuum,
  kLockTable,
  kListen,
  kNotify,
  kUnlisten,
  kCheckpoint,
  kDo,
  kCall,
  kUnsupported,
};

struct Statement {
  explicit Statement(StatementKind kind) : kind(kind) {}
  virtual ~Statement() = default;
  Statement(const Statement&) = delete;
  Statement& operator=(const Statement&) = delete;

  const StatementKind kind;
  int position = 0;
  Resolution resolved;
};

using StatementPtr = std::unique_ptr<Statement>;

template <StatementKind K>
struct StatementNode : Statement {
  static constexpr StatementKind kKind = K;
  StatementNode() : Statement(K) {}
};

// What PostgreSQL calls a DefElem: an option with a value as written, such as `fillfactor = 100`,
// `FORMAT csv`, `NULL ''`. Keywords and names arrive in lower case.
struct Option {
  enum class Value { kNone, kWord, kString, kNumber, kList, kDefault, kStar };
  std::string name;
  Value value = Value::kNone;
  std::string text;  // kWord, kString, kNumber
  Names list;        // kList
  int position = 0;
};

// SELECT, VALUES, TABLE or WITH.
struct SelectStatement final : StatementNode<StatementKind::kSelect> {
  QueryPtr query;
};

// A column of INSERT (.., ..) or of SET, with the subscripts or fields that may follow it.
struct TargetColumn {
  std::string name;
  std::vector<Indirection::Step> steps;
  int position = 0;
};

// One member of SET: c = value, or (c, d) = source, where source is a RowExpr, a scalar
// SubqueryExpr or any expression of row type.
struct Assignment {
  std::vector<TargetColumn> columns;
  bool multiple = false;  // the parenthesized form
  ExprPtr value;
};

// ON CONFLICT. The arbiter is a list of columns or expressions, a constraint, or nothing.
struct OnConflict {
  struct ArbiterItem {
    ExprPtr expr;
    Names collation;
    Names operator_class;
    Resolution resolved = nullptr;
  };
  std::vector<ArbiterItem> arbiter;
  ExprPtr arbiter_where;
  std::string constraint;
  bool update = false;  // DO UPDATE, else DO NOTHING
  std::vector<Assignment> set;
  ExprPtr where;
  int position = 0;
  Resolution resolved = nullptr;
};

// RETURNING WITH (OLD AS old_row, NEW AS new_row). Empty where no name is written.
struct ReturningNames {
  std::string old_row;
  std::string new_row;
};

struct InsertStatement final : StatementNode<StatementKind::kInsert> {
  enum class Overriding { kNone, kSystemValue, kUserValue };
  std::optional<WithClause> with;
  QualifiedName table;
  std::string alias;
  std::vector<TargetColumn> columns;
  Overriding overriding = Overriding::kNone;
  QueryPtr source;  // null: DEFAULT VALUES
  std::optional<OnConflict> on_conflict;
  std::vector<SelectItem> returning;
  ReturningNames returning_names;
};

struct UpdateStatement final : StatementNode<StatementKind::kUpdate> {
  std::optional<WithClause> with;
  QualifiedName table;
  bool only = false;
  std::string alias;
  std::vector<Assignment> set;
  std::vector<TableRefPtr> from;
  ExprPtr where;  // may be a CurrentOf
  std::vector<SelectItem> returning;
  ReturningNames returning_names;
};

struct DeleteStatement final : StatementNode<StatementKind::kDelete> {
  std::optional<WithClause> with;
  QualifiedName table;
  bool only = false;
  std::string alias;
  std::vector<TableRefPtr> from;  // after USING
  ExprPtr where;                  // may be a CurrentOf
  std::vector<SelectItem> returning;
  ReturningNames returning_names;
};

// WHEN [NOT] MATCHED [BY SOURCE] [AND condition] THEN action.
struct MergeWhen {
  enum class Action { kNothing, kUpdate, kDelete, kInsert };
  bool matched = true;     // there is a row of the target
  bool by_source = false;  // no row of the source matches it
  ExprPtr condition;
  Action action = Action::kNothing;
  std::vector<Assignment> set;              // kUpdate
  std::unique_ptr<InsertStatement> insert;  // kInsert: without a table, of one row
  int position = 0;
};

struct MergeStatement final : StatementNode<StatementKind::kMerge> {
  std::optional<WithClause> with;
  QualifiedName table;
  bool only = false;
  std::string alias;
  std::vector<TableRefPtr> source;  // one: after USING
  ExprPtr on;
  std::vector<MergeWhen> whens;
  std::vector<SelectItem> returning;
  ReturningNames returning_names;
};

// COPY table [(columns)] FROM / TO, COPY (query) TO. Options of the old syntax arrive under the
// names of the new one: `with csv header` is format = csv, header.
struct CopyStatement final : StatementNode<StatementKind::kCopy> {
  enum class Endpoint { kStdio, kFile, kProgram };
  std::optional<QualifiedName> table;
  Names columns;
  StatementPtr query;
  bool from = false;
  Endpoint endpoint = Endpoint::kStdio;
  std::string file;  // or the program
  std::vector<Option> options;
  ExprPtr where;
};

enum class DropBehavior { kDefault, kCascade, kRestrict };

struct TruncateStatement final : StatementNode<StatementKind::kTruncate> {
  struct Table {
    QualifiedName name;
    bool only = false;
  };
  std::vector<Table> tables;
  bool restart_identity = false;
  DropBehavior behavior = DropBehavior::kDefault;
};

}  // namespace steno::sql::ast

#include "sql/parser/ast_definition.h"   // IWYU pragma: export
#include "sql/parser/ast_replication.h"  // IWYU pragma: export
#include "sql/parser/ast_routine.h"      // IWYU pragma: export
#include "sql/parser/ast_session.h"      // IWYU pragma: export
