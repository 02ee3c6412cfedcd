// Physical plans: trees of operators as exec runs them, one struct a kind.
//
// Output columns of a node are positional; `types` lists them. Expressions in a node refer to slots
// of its input's output (kColumn index = slot); of a two-input join, of the left's columns followed
// by the right's. Plans are immutable once built and shared by all executions of a prepared
// statement: what differs from one execution to the next (parameters, session, catalog) is in the
// EvalContext.
//
//   PlannedStatement
//     init_plans    run first, in order, each at most once: one value into exec_params; where that
//                   cannot be computed, who reads it fails
//     ctes          run when they are first read, each at most once
//     root          pulled for rows; INSERT/UPDATE/DELETE nodes give the RETURNING rows
//
// A node's stem names its operator: HashJoinNode (plan) - hash_join (exec).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "kv/api/access.h"
#include "sql/catalog/catalog_view.h"
#include "sql/catalog/descriptor.h"
#include "sql/expr/aggregate.h"
#include "sql/expr/aggregates/window_function.h"
#include "sql/expr/expr.h"
#include "sql/types/type.h"

namespace steno::sql {

struct ForeignKeys;       // foreign_keys.h
struct NearestSearch;     // nearest_search.h
struct PartitionLookups;  // partition_lookups.h
class PartitionPruning;   // partition_pruning.h
class RowReader;          // sql/catalog/table_codec.h

enum class PhysicalKind {
  kValues,
  kScan,
  kVirtualScan,
  kFunctionScan,
  kCteScan,
  kFilter,
  kProject,
  kProjectSet,
  kHashJoin,
  kMergeJoin,
  kNestedLoopJoin,
  kLookupJoin,
  kApply,
  kAggregate,
  kDistinct,
  kSort,
  kTopN,
  kLimit,
  kSetOp,
  kAppend,
  kLockRows,
  kWindow,
  kRecursiveUnion,
  kWorkTableScan,
  kInsert,
  kUpdate,
  kDelete,
  kMerge,
};

struct PhysicalNode {
  explicit PhysicalNode(PhysicalKind kind) : kind(kind) {}
  virtual ~PhysicalNode() = default;
  PhysicalNode(const PhysicalNode&) = delete;
  PhysicalNode& operator=(const PhysicalNode&) = delete;

  const PhysicalKind kind;
  std::vector<std::unique_ptr<PhysicalNode>> inputs;
  std::vector<Type> types;  // of the output columns
  // Output columns that nobody looks at, so that they may be NULL. Empty: there are none.
  std::vector<bool> unread;
  // Estimated, in rows that a scan reads (optimizer/cost.h), inputs included: what it takes until
  // the first row comes, and until the last one has.
  double rows = 0;
  double start_cost = 0;
  double cost = 0;
};
using PhysicalPtr = std::unique_ptr<PhysicalNode>;

template <PhysicalKind K>
struct PhysicalNodeOf : PhysicalNode {
  static constexpr PhysicalKind kKind = K;
  PhysicalNodeOf() : PhysicalNode(K) {}
};

// The node as its concrete type. REQUIRES: node.kind == T::kKind.
template <typename T>
const T& As(const PhysicalNode& node) {
  CHECK(node.kind == T::kKind);
  return static_cast<const T&>(node);
}

// --- Sources ---

// Rows of constant (row independent) expressions. No inputs.
struct ValuesNode final : PhysicalNodeOf<PhysicalKind::kValues> {
  std::vector<ExprList> rows;  // each as wide as `types`; no columns: SELECT without FROM
};

// One stretch of an index: equal[i] fixes the i-th index column; then the next index column may be
// bounded. Values are cast to the column's type already; they are row independent, or (in a lookup
// join) refer to the left row. A NULL value makes the stretch empty (but see equal_is_null).
struct KeyRange {
  struct Bound {
    ExprPtr value;  // null: unbounded
    bool inclusive = false;
  };
  ExprList equal;
  std::vector<bool> equal_is_null;  // true: the column IS NULL; equal[i] is then null
  Bound low;                        // in terms of values, whatever the index's direction
  Bound high;
  bool not_null = false;  // without bounds: the next column IS NOT NULL
};

// How a scan or a locking node locks what it reads.
struct LockMode {
  kv::LockStrength strength = kv::LockStrength::kNone;
  kv::WaitPolicy wait = kv::WaitPolicy::kBlock;
};

// A condition that an inverted index can narrow down: `column op value`, or an AND or OR of such.
struct IndexSearch {
  uint32_t index_id = 0;
  size_t column = 0;  // position in the index
  std::string op;
  ExprPtr value;     // row independent; null: this combines `parts`
  bool any = false;  // OR, else AND
  std::vector<IndexSearch> parts;
};

// Reads rows of a table through one of its indexes. Three forms:
//   points      `ranges` each fix all columns of a unique index: gets (several: one MultiGet).
//               Equal keys are read once.
//   ranges      one or more stretches, in index order over all of them (`reverse`: the other way);
//               what is in two of them is read once
//   full        no ranges: the whole index
// plan/scan_spans.h turns the ranges into keys. A secondary index that lacks wanted columns
// (RowReader::covers) needs a get of the primary row for each entry (MultiGet a page).
//
// `filter` sees the output row. With `lock.strength` set, rows that pass it are read once more with
// a locking get of their primary key; a point on the primary index locks in the first get. A locked
// value is the one that was read, or the transaction fails, so the filter stays decided. Rows that
// come back `skipped` are left out.
struct ScanFields {
  TablePtr table;
  uint32_t index_id = 0;
  std::string alias;          // for EXPLAIN
  std::vector<int> ordinals;  // output columns
  bool points = false;
  std::vector<KeyRange> ranges;
  // `col = ANY(array)` on the first key column: one range an element; then `ranges` holds a single
  // template whose equal[array_column] is the array.
  int array_column = -1;
  bool reverse = false;
  ExprPtr filter;  // null: none
  // Of rows that agree in so many of the index's first columns the first one is enough; 0: all are
  // wanted. Where there are many of them, the scan goes on behind them.
  size_t first_of = 0;
  LockMode lock;
  int64_t limit_hint = 0;  // at most that many rows will be wanted; 0: unknown
  // What `ranges` stand for, as EXPLAIN's "Index Cond:" prints it.
  ExprPtr index_condition;
  // Only in a full scan of the primary index: reads just the rows that inverted indexes name as
  // candidates, unless that takes more than `search_entries_max` entries. `filter` rechecks them.
  std::optional<IndexSearch> search;
  int64_t search_entries_max = 0;
  // If set, the first rows of the sort above may be found through an index of vectors instead.
  std::shared_ptr<const NearestSearch> nearest;
  // For the index's entries and `ordinals` but for unread ones. Null: whoever scans makes one.
  std::shared_ptr<const RowReader> reader;
};
// The fields have a struct of their own so that exec/write/quick_write.cc can list them all.
struct ScanNode final : PhysicalNodeOf<PhysicalKind::kScan>, ScanFields {};

struct VirtualScanNode final : PhysicalNodeOf<PhysicalKind::kVirtualScan> {
  TablePtr table;  // FindVirtualTable(table->id)
  std::string alias;
  std::vector<int> ordinals;
  ExprPtr filter;  // over the output row; null: none
};

// Functions in FROM, in lockstep (ROWS FROM): the shorter ones padded with NULLs. Output: the
// columns of each call, then the ordinality.
struct FunctionScanNode final : PhysicalNodeOf<PhysicalKind::kFunctionScan> {
  struct Call {
    ExprPtr call;     // kFunction; set-returning, or scalar: one row
    int columns = 1;  // of a record-returning function: how many
  };
  std::vector<Call> calls;
  bool ordinality = false;
  std::string alias;
};

// Rows of a common table expression, which is computed once, as far as its readers come.
struct CteScanNode final : PhysicalNodeOf<PhysicalKind::kCteScan> {
  size_t cte = 0;  // of PlannedStatement::ctes
  std::string name;
  std::string alias;
  std::vector<int> ordinals;        // output columns
  std::vector<std::string> labels;  // their names, for EXPLAIN
};

// --- One input ---

struct FilterNode final : PhysicalNodeOf<PhysicalKind::kFilter> {
  ExprPtr predicate;
};

struct ProjectNode final : PhysicalNodeOf<PhysicalKind::kProject> {
  ExprList exprs;
};

// Set-returning functions in the select list: output is the input's columns, then one column a
// call; as many rows as the longest call gives, none if all are empty.
struct ProjectSetNode final : PhysicalNodeOf<PhysicalKind::kProjectSet> {
  ExprList calls;
};

// Groups by slots of the input (none: one group, also without rows). Output: the groups' values in
// order, then the aggregates'.
struct AggregateNode final : PhysicalNodeOf<PhysicalKind::kAggregate> {
  std::vector<int> group_slots;
  std::vector<AggregateCall> aggregates;
  // GROUPING SETS: groups by each of these combinations of `group_slots` (positions there), with
  // NULL for the others; the number of the set is one more column of the output, an int4. Empty:
  // by all, and no such column.
  std::vector<std::vector<int>> sets;
  // Rows of one group come one after the other: a group is done when the next one begins.
  bool sorted = false;
};

// Keeps the first row of each combination of values of `slots`. DISTINCT: all slots. DISTINCT ON:
// the input is sorted so that the wanted row comes first; keeps the input's order.
struct DistinctNode final : PhysicalNodeOf<PhysicalKind::kDistinct> {
  std::vector<int> slots;
  bool sorted = false;       // equal rows come one after the other
  bool keeps_order = false;  // its reader relies on the input's order
};

struct SortKey {
  int slot = 0;
  bool descending = false;
  bool nulls_first = false;
};
struct SortNode final : PhysicalNodeOf<PhysicalKind::kSort> {
  std::vector<SortKey> keys;
  // The input is in the order of so many first keys: what agrees in them is sorted by itself.
  size_t sorted_keys = 0;
};

// Row independent expressions of type int8; null or NULL: none. 2201W and 2201X where negative.
struct LimitNode final : PhysicalNodeOf<PhysicalKind::kLimit> {
  ExprPtr limit;
  ExprPtr offset;
};
// Sort, then Limit, keeping limit + offset rows at most.
struct TopNNode final : PhysicalNodeOf<PhysicalKind::kTopN> {
  std::vector<SortKey> keys;
  size_t sorted_keys = 0;  // as of SortNode
  ExprPtr limit;
  ExprPtr offset;
  bool has_searches = false;  // scans below it have a ScanNode::nearest for its first key
};

// Window functions. The input is ordered by the partition's slots, then by `order`. Output: the
// input's columns, then one a call.
struct WindowNode final : PhysicalNodeOf<PhysicalKind::kWindow> {
  std::vector<int> partition_slots;
  std::vector<SortKey> order;
  WindowFrame frame;
  std::vector<WindowCall> calls;
};

// Rows of the last round of a RecursiveUnionNode above.
struct WorkTableScanNode final : PhysicalNodeOf<PhysicalKind::kWorkTableScan> {
  int work_table = 0;
  std::string alias;
  std::vector<int> ordinals;
};

// Locks the rows of tables below (FOR UPDATE, UPDATE): a locking MultiGet of the primary keys, made
// of input slots. A NULL key column (the null side of an outer join) locks nothing. Skipped rows
// are left out. Output: the input.
struct LockRowsNode final : PhysicalNodeOf<PhysicalKind::kLockRows> {
  struct Target {
    TablePtr table;
    std::vector<int> key_slots;  // of RowKeyOrdinals (catalog/table_codec.h)
    LockMode lock;
  };
  std::vector<Target> targets;
};

// --- Two inputs ---

enum class JoinType { kInner, kLeft, kRight, kFull, kSemi, kAnti };

// Builds on the right input. Equal keys: NULLs never match. `residual` decides a match too. Semi
// and anti joins output the left columns only.
struct HashJoinNode final : PhysicalNodeOf<PhysicalKind::kHashJoin> {
  JoinType type = JoinType::kInner;
  ExprList left_keys;   // over the left input's slots
  ExprList right_keys;  // over the right input's slots, counted from 0
  ExprPtr residual;     // over left ++ right; null: none
  // The reader relies on the left input's order, which costs a sort if rows go to disk.
  bool keeps_order = false;
};

// Both inputs are in the order of the keys, NULLs where an index has them; no two rows on the right
// agree in all of them. Inner, left, semi and anti joins, in the order of the left input.
struct MergeJoinNode final : PhysicalNodeOf<PhysicalKind::kMergeJoin> {
  struct Key {
    int left = 0;   // slot of the left input
    int right = 0;  // slot of the right input, counted from 0
    bool descending = false;
  };
  JoinType type = JoinType::kInner;
  std::vector<Key> keys;
  ExprPtr residual;  // over left ++ right; null: none
};

// Keeps the right input's rows and compares all pairs.
struct NestedLoopJoinNode final : PhysicalNodeOf<PhysicalKind::kNestedLoopJoin> {
  JoinType type = JoinType::kInner;
  ExprPtr condition;  // over left ++ right; null: true
};

// For each row of the input reads the rows of `table` whose range refers to that row: inner, left,
// semi, anti. Output: the input's columns, then `ordinals` (semi, anti: the input's), in the order
// of the input.
//
// With many input rows the operator reads `whole` beside its lookups, as much time for the one as
// for the others; once it has all of it, it finds the rows there, by `left_keys` = `right_keys`. So
// a wrong estimate costs some twice the better way at most.
struct LookupJoinNode final : PhysicalNodeOf<PhysicalKind::kLookupJoin> {
  JoinType type = JoinType::kInner;
  TablePtr table;
  uint32_t index_id = 0;
  std::string alias;
  std::vector<int> ordinals;
  KeyRange range;           // over the input's slots
  bool point = false;       // fixes all columns of a unique index
  ExprPtr residual;         // over input ++ ordinals; null: none
  ExprPtr index_condition;  // for EXPLAIN
  PhysicalPtr whole;        // every row of `table` that may match, as `ordinals`; null: none
  ExprList left_keys;       // over the input's slots
  ExprList right_keys;      // over `ordinals`
  // Collects small input batches before it looks them up, to save round trips.
  bool gathers_input = true;
  // Set if the table is partitioned. It then replaces `range`, `point` and `index_condition`.
  std::shared_ptr<const PartitionLookups> partitions;
};

// For each row of the left input: puts the values of `bindings` into exec_params, runs the right
// input anew, and
//   kScalar    adds one column: its value, NULL without a row; 21000 with several
//   kExists    adds one column: whether there is a row
//   kArray     adds one column: an array of the values of its one column
//   kInner     joins (LATERAL): left ++ right
//   kLeft      the same, keeping left rows without match
// With `runs_once` the right side runs once, when the first left row comes; with `remember`, once
// for each combination of bound values, as far as memory allows.
//
// `whole` gives the right side's answers for all values at once: the columns of `right_keys`, and
// behind them the answer. It is read once the right side has run `runs_alone` times, and then finds
// the answers by `left_keys` = `right_keys`. What it does not have, the right side says once.
//
// `batched` is like `whole`, but only for the distinct `left_keys` of some left rows, which it
// reads from `work_table`. Its lookups share their round trips. Each key counts as a run.
struct ApplyNode final : PhysicalNodeOf<PhysicalKind::kApply> {
  enum class Mode { kScalar, kExists, kArray, kInner, kLeft };
  struct Binding {
    int slot = 0;        // of the left input
    int exec_param = 0;  // index
  };
  Mode mode = Mode::kScalar;
  std::vector<Binding> bindings;
  // kInner, kLeft: over left ++ right. Others: over left; the right side runs only for the rows
  // that pass, and the others get NULL. Null: true.
  ExprPtr condition;
  bool runs_once = false;
  bool remember = false;
  bool reads_ahead = false;  // the right side's scans may be read for many left rows at once
  PhysicalPtr whole;         // kScalar, kExists; null: none
  ExprList left_keys;        // over the left input's slots
  ExprList right_keys;       // over those of `whole`
  int64_t runs_alone = 0;
  PhysicalPtr batched;  // null: none
  int work_table = 0;
};

// Columns correspond by position and have the same types. A union is an AppendNode instead.
struct SetOpNode final : PhysicalNodeOf<PhysicalKind::kSetOp> {
  enum class Op { kUnion, kIntersect, kExcept };
  Op op = Op::kUnion;
  bool all = false;
};

// The rows of all inputs: the branches of UNION ALL or of an OR, or the partitions of a table. Only
// those partitions are read whose bounds meet the ranges of `selector`, a scan of the partition key
// that is never run.
struct AppendNode final : PhysicalNodeOf<PhysicalKind::kAppend> {
  bool reads_ahead = true;  // no input has effects that a later one may depend on
  TablePtr table;           // null, and without the next four fields, unless it is partitioned
  std::string alias;
  std::vector<std::string> labels;           // of the output columns, for EXPLAIN
  std::vector<size_t> partitions;            // of each input: its place in Partitioning::partitions
  std::shared_ptr<const ScanNode> selector;  // null: all inputs are read
  std::vector<SortKey> keys;                 // all inputs have this order, and are merged in it
};

// WITH RECURSIVE: the first input's rows, then those of the second one, which runs over and over:
// each time it reads, as a work table, what the last round gave, until that is nothing. Without
// `all` each row comes once.
struct RecursiveUnionNode final : PhysicalNodeOf<PhysicalKind::kRecursiveUnion> {
  bool all = false;
  int work_table = 0;
};

// --- Changes ---

struct CheckConstraint {
  std::string name;
  ExprPtr predicate;  // over a full row of the table; violated where false, not where NULL
  // What the row has to be in to be written through a view: WITH CHECK OPTION. Empty: none.
  std::string view = {};
  // What a policy lets be done; `name` is that of a restrictive one. To rows that are new by INSERT
  // ('a') or UPDATE ('w'), or that are there, to be updated ('u') or deleted ('d'). 0: no policy.
  char policy = 0;
};

// One new value of an UPDATE.
struct Assignment {
  int ordinal = 0;
  ExprPtr value;  // of the column's type
};

// A row of a partition has to be one that `parent` would route to it.
struct PartitionCheck {
  TablePtr parent;
  DescriptorId partition = 0;
  ExprList key;  // over the full row
};

// An index whose expressions may give another value than when an entry was written (ADR 25).
struct IndexRecheck {
  // How to learn whether a row that the predicate excludes now has an entry.
  enum class Excluded : uint8_t {
    kTrust,
    kLookUp,  // the key has no expressions
    kSearch,
  };
  uint32_t index_id = 0;
  std::vector<int> inputs;  // ordinals of all that an entry depends on
  Excluded excluded = Excluded::kTrust;
  bool varies_any_time = false;  // and not only with the release
};

// What each row of a table has to keep to, beside NOT NULL and its keys.
struct RowRules {
  // Columns that follow from the others, over the full row: those that are stored, and those that
  // are in indexes alone.
  std::vector<Assignment> computed;
  std::vector<Assignment> indexed;
  std::vector<IndexRecheck> rechecks;
  std::vector<CheckConstraint> checks;
  std::vector<PartitionCheck> bounds;  // of a partition: one for each table above it
  std::vector<RowRules> leaves;        // of a partitioned table: as PartitionTree::leaves()
};

// Input: full rows of the table, defaults filled in and values of the columns' types. Checks NOT
// NULL (23502), check constraints (23514) and uniqueness (23505; keys are read with a lock first),
// then writes the row and all its index entries. Computed columns are filled in by the node.
// `returning` is over the full new row.
struct InsertFields {
  struct OnConflict {
    enum class Action { kNone, kNothing, kUpdate };
    Action action = Action::kNone;
    std::vector<uint32_t> index_ids;  // arbiters; empty: any unique index
    // kUpdate: over the existing full row, then the proposed full row.
    std::vector<Assignment> assignments;
    ExprPtr where;  // null: none
  };
  TablePtr table;
  RowRules rules;
  std::shared_ptr<const ForeignKeys> foreign_keys;  // null: none is concerned
  OnConflict on_conflict;
  ExprList returning;  // empty: no output rows
  bool has_returning = false;
};
struct InsertNode final : PhysicalNodeOf<PhysicalKind::kInsert>, InsertFields {};

// Input: the full old row (one slot an ordinal), then other columns that expressions use. Rows are
// locked by the node itself unless `rows_locked`. A row that comes twice is changed once, the first
// time. `returning` is over the new full row, then the input's other columns.
struct UpdateFields {
  TablePtr table;
  std::vector<Assignment> assignments;  // over the input
  RowRules rules;
  std::shared_ptr<const ForeignKeys> foreign_keys;
  bool rows_locked = false;
  ExprList returning;
  bool has_returning = false;
};
struct UpdateNode final : PhysicalNodeOf<PhysicalKind::kUpdate>, UpdateFields {};

// Input as of UpdateNode; `returning` is over the input.
struct DeleteNode final : PhysicalNodeOf<PhysicalKind::kDelete> {
  TablePtr table;
  RowRules rules;
  std::shared_ptr<const ForeignKeys> foreign_keys;
  bool rows_locked = false;
  ExprList returning;
  bool has_returning = false;
};

// Input: the full row of the table that matches, or NULLs where none does, then the other columns
// that expressions use. Each row goes to the first WHEN of its kind whose condition holds. 21000
// where a row of the table would be changed twice.
struct MergeNode final : PhysicalNodeOf<PhysicalKind::kMerge> {
  enum class Action { kNothing, kUpdate, kDelete, kInsert };
  struct When {
    Action action = Action::kNothing;
    bool matched = true;
    ExprPtr condition;               // null: always
    std::vector<Assignment> values;  // over the input; kInsert: one an ordinal
  };
  TablePtr table;
  std::vector<When> whens;
  RowRules rules;
  std::shared_ptr<const ForeignKeys> foreign_keys;
  // Over the row that was written or deleted, the new row or NULLs, the action's name, the input.
  ExprList returning;
  bool has_returning = false;
};

// --- Statements ---

struct OutputColumn {
  std::string name;
  Type type;
  DescriptorId table = 0;  // 0: not a plain column
  int column_number = 0;
  DescriptorId domain = 0;             // as in DeclaredType
  DescriptorId collation = 0;          // likewise
  TypeId row_type = TypeId::kInvalid;  // of a row variable, whose `type` is record

  DeclaredType declared() const { return {type, domain, collation}; }
};

// A subquery without outer references. The result is one value, as ApplyNode's modes say.
struct InitPlan {
  PhysicalPtr plan;
  ApplyNode::Mode mode = ApplyNode::Mode::kScalar;
  int exec_param = 0;
  bool is_searched = false;  // of IN, ANY or ALL, so its array may spill
};

// A common table expression that is kept for its readers (CteScanNode).
struct CtePlan {
  std::string name;
  PhysicalPtr plan;      // null: nobody reads it
  bool changes = false;  // runs to its end, whoever reads it
  int renewed_by = -1;   // an exec_param: it runs again whenever an Apply sets that
};

enum class StatementTag { kSelect, kInsert, kUpdate, kDelete, kMerge };

// What a statement's text reads, itself or through views, whatever its plan makes of that.
struct NamedReads {
  std::vector<Relation> relations;  // tables, with their partitions, and sequences
  std::vector<std::pair<DescriptorId, uint32_t>> columns;  // ids of a table and of its column
};

struct PlannedStatement {
  PhysicalPtr root;
  std::vector<InitPlan> init_plans;
  std::vector<CtePlan> ctes;
  int exec_params = 0;  // how many EvalContext::exec_params to provide
  std::vector<OutputColumn> columns;
  std::vector<Type> parameters;  // of $1, $2, ...
  // The role whose privileges the binder has checked. No other may run the plan.
  DescriptorId bound_for = kNoRole;
  StatementTag tag = StatementTag::kSelect;
  bool returns_rows = false;
  bool read_only = true;  // changes and locks nothing
  // It changes or locks rows, or calls a function that may have a side effect.
  bool has_side_effects = false;
  // It, or a function that it calls, may read a table after it has been written by either.
  bool needs_snapshot = false;
  // It calls a STABLE or IMMUTABLE function, which may write although it is not meant to.
  bool calls_non_volatile = false;
  bool calls_routines = false;  // or triggers, or functions on large objects
  bool changes_large_objects = false;
  bool trusts_public = false;  // it uses a built-in object that a REVOKE can close (ADR 41)
  bool never_waits = false;    // it locks rows with NOWAIT or SKIP LOCKED
  // It changes or locks rows, or calls a built-in function that may have an effect. Unlike
  // has_side_effects, this leaves out what user-defined functions do.
  bool acts_itself = true;
  std::vector<DescriptorId> owners_of_scanned;  // of the tables that it reads, also for policies
  // The plan reads pg_catalog or calls functions that do: load a snapshot for the EvalContext.
  bool needs_system_catalog = false;
  uint16_t server_topics = 0;  // what nodes are asked before it runs (expr/server_view.h)
  // Folded in values that depend on the session or the moment of planning; must not be kept.
  bool cacheable = true;
  bool has_values = false;  // of parameters, as constants
  NamedReads reads;
  std::vector<Dependency> dependencies;             // ordered by id
  std::shared_ptr<const PartitionPruning> pruning;  // null: each execution needs all of them
  std::vector<kv::Guard> name_guards;               // see CatalogView::name_guards
};

}  // namespace steno::sql
