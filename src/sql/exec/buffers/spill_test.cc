// Operators give the same rows whether they have memory for them or put them on disk, and whether
// their input comes in order or not.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "sql/exec/await_test_util.h"
#include "sql/exec/buffers/spilled_batches.h"
#include "sql/exec/disk_test_util.h"
#include "sql/exec/operators.h"
#include "sql/expr/aggregate.h"
#include "sql/expr/aggregates/window_function.h"
#include "sql/expr/function.h"
#include "sql/plan/actuals.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

constexpr Type kIntColumn{TypeId::kInt4};
constexpr Type kTextColumn{TypeId::kText};
constexpr int64_t kTightBytes = 300 << 10;

struct SpillingStatement {
  explicit SpillingStatement(int64_t memory_bytes = kStatementMemoryBytesMax,
                             SpillSpace* spill = nullptr)
      : context{.eval = &eval, .memory = MemoryAccount(memory_bytes)} {
    context.spill = spill;
    context.actuals = &actuals;
  }

  EvalContext eval;
  PlanActuals actuals{.now_ns = [] { return int64_t{0}; }, .parts = {}};
  ExecContext context;
};

// Rows of integers; below 0: NULL.
PhysicalPtr Table(int rows, const std::function<std::vector<int>(int)>& row) {
  auto out = std::make_unique<ValuesNode>();
  out->types.assign(row(0).size(), kIntColumn);
  for (int i = 0; i < rows; ++i) {
    ExprList& values = out->rows.emplace_back();
    for (int v : row(i))
      values.push_back(v < 0 ? MakeNull(kIntColumn) : MakeConstant(kIntColumn, Datum::Int(v)));
  }
  return out;
}

// The rows as text; an error as its SQLSTATE.
std::vector<std::string> Read(const PhysicalNode& node, ExecContext* context) {
  std::vector<std::string> lines;
  const CursorPtr cursor = OpenNode(node, context);
  Batch batch;
  for (;;) {
    const SqlResult<bool> more = Await(cursor->Next(&batch));
    if (!more.has_value()) return {more.error().sqlstate};
    if (!*more) return lines;
    for (size_t row = 0; row < batch.rows(); ++row) {
      std::string& line = lines.emplace_back();
      for (size_t c = 0; c < batch.columns(); ++c) {
        const Datum& value = batch.Get(c, row);
        if (value.kind() == Datum::Kind::kString) {
          line.append(value.as_string()).append(" ");
        } else {
          line += value.is_null() ? "N " : std::to_string(value.as_int()) + " ";
        }
      }
    }
  }
}

std::vector<std::string> Sorted(std::vector<std::string> lines) {
  std::ranges::sort(lines);
  return lines;
}

// Expects the same rows with little memory and a disk, and nothing left behind.
void ExpectTheSameOnDisk(const PhysicalNode& node, bool ordered) {
  SpillingStatement enough;
  std::vector<std::string> expected = Read(node, &enough.context);
  ASSERT_GT(expected.size(), 1U);
  TestDisk disk;
  SpillingStatement tight(kTightBytes, &disk);
  std::vector<std::string> lines = Read(node, &tight.context);
  if (!ordered) {
    expected = Sorted(std::move(expected));
    lines = Sorted(std::move(lines));
  }
  EXPECT_TRUE(lines == expected) << lines.size() << " rows, not " << expected.size() << ": "
                                 << lines[0];
  EXPECT_GT(tight.actuals.parts[&node].disk_bytes, 0);
  EXPECT_EQ(disk.files_open(), 0);
  EXPECT_EQ(tight.context.memory.used_bytes(), 0);

  SpillingStatement no_disk(kTightBytes);
  EXPECT_THAT(Read(node, &no_disk.context), testing::ElementsAre("53200"));
  TestDisk full(100'000);
  SpillingStatement full_disk(kTightBytes, &full);
  EXPECT_THAT(Read(node, &full_disk.context), testing::ElementsAre("53100"));
  EXPECT_EQ(full.files_open(), 0);
}

// Numbers below `n` in no order.
int Scatter(int i, int n) {
  return static_cast<int>(static_cast<int64_t>(i) * 7919 % n);
}

TEST(Spill, Sort) {
  SortNode sort;
  sort.keys = {{.slot = 0, .descending = true, .nulls_first = false}};
  sort.types = {kIntColumn, kIntColumn};
  // Equal keys keep the order of the second column.
  sort.inputs.push_back(
      Table(60'000, [](int i) { return std::vector<int>{Scatter(i, 5000) - 1, i}; }));
  ExpectTheSameOnDisk(sort, /*ordered=*/true);
}

TEST(Spill, SortTakesOneFile) {
  SortNode sort;
  sort.keys = {{.slot = 0}};
  sort.types = {kIntColumn};
  sort.inputs.push_back(Table(60'000, [](int i) { return std::vector<int>{Scatter(i, 59'999)}; }));
  TestDisk disk;
  SpillingStatement tight(kTightBytes, &disk);
  const CursorPtr cursor = OpenNode(sort, &tight.context);
  Batch batch;
  ASSERT_TRUE(*Await(cursor->Next(&batch)));
  EXPECT_EQ(disk.files_open(), 1);
}

TEST(Spill, TopN) {
  TopNNode top;
  top.keys = {{.slot = 0}};
  top.limit = MakeConstant(Type{TypeId::kInt8}, Datum::Int(20'000));
  top.offset = MakeConstant(Type{TypeId::kInt8}, Datum::Int(5));
  top.types = {kIntColumn};
  top.inputs.push_back(Table(60'000, [](int i) { return std::vector<int>{Scatter(i, 59'999)}; }));
  ExpectTheSameOnDisk(top, /*ordered=*/true);
}

// The second round gives the rows of the first one again that have a second column, without it.
TEST(Spill, RecursiveUnion) {
  RecursiveUnionNode recursion;
  recursion.all = true;
  recursion.types = {kIntColumn, kIntColumn};
  recursion.inputs.push_back(
      Table(60'000, [](int i) { return std::vector<int>{i, i % 3 == 0 ? i : -1}; }));
  auto work = std::make_unique<WorkTableScanNode>();
  work->ordinals = {0, 1};
  work->types = recursion.types;
  auto filter = std::make_unique<FilterNode>();
  filter->predicate = MakeIsNull(MakeColumn(1, kIntColumn), /*negated=*/true);
  filter->types = recursion.types;
  filter->inputs.push_back(std::move(work));
  auto project = std::make_unique<ProjectNode>();
  project->exprs = {MakeColumn(0, kIntColumn), MakeNull(kIntColumn)};
  project->types = recursion.types;
  project->inputs.push_back(std::move(filter));
  recursion.inputs.push_back(std::move(project));
  ExpectTheSameOnDisk(recursion, /*ordered=*/true);
}

TEST(Spill, HashJoin) {
  for (const JoinType type : {JoinType::kInner, JoinType::kLeft, JoinType::kRight, JoinType::kFull,
                              JoinType::kSemi, JoinType::kAnti}) {
    for (const bool filtered : {false, true}) {
      HashJoinNode join;
      join.type = type;
      join.left_keys = join.right_keys = {MakeColumn(0, kIntColumn)};
      const bool one_sided = type == JoinType::kSemi || type == JoinType::kAnti;
      join.types.assign(one_sided ? 2 : 4, kIntColumn);
      if (filtered) {
        join.residual = MakeFunction(LessOf(kIntColumn.id), Type{TypeId::kBool},
                                     {MakeColumn(1, kIntColumn), MakeColumn(3, kIntColumn)});
      }
      for (int side = 0; side < 2; ++side) {
        join.inputs.push_back(Table(12'000, [&](int i) {
          return std::vector<int>{Scatter(i, 9000) + side * 300 - 5, Scatter(i, 777 + side)};
        }));
      }
      SCOPED_TRACE(static_cast<int>(type) * 2 + filtered);
      ExpectTheSameOnDisk(join, /*ordered=*/false);
    }
  }
}

TEST(HashJoin, FindsTheOneMatchOfARowAmongMany) {
  for (const JoinType type : {JoinType::kSemi, JoinType::kAnti}) {
    HashJoinNode join;
    join.type = type;
    join.left_keys = join.right_keys = {MakeColumn(0, kIntColumn)};
    join.residual = MakeFunction(LessOf(kIntColumn.id), Type{TypeId::kBool},
                                 {MakeColumn(1, kIntColumn), MakeColumn(3, kIntColumn)});
    join.types = {kIntColumn, kIntColumn};
    constexpr int kLeft[] = {0, 2999, 2000, 5000, 2998};
    join.inputs.push_back(Table(5, [&](int i) { return std::vector<int>{0, kLeft[i]}; }));
    join.inputs.push_back(Table(3000, [](int i) { return std::vector<int>{0, i}; }));
    SpillingStatement statement;
    const std::vector<std::string> lines = Read(join, &statement.context);
    if (type == JoinType::kSemi) {
      EXPECT_THAT(lines, testing::ElementsAre("0 0 ", "0 2000 ", "0 2998 "));
    } else {
      EXPECT_THAT(lines, testing::ElementsAre("0 2999 ", "0 5000 "));
    }
  }
}

AggregateCall Call(const char* name, ExprList args) {
  AggregateCall call;
  call.aggregate = FindAggregates(name)[0];
  for (const AggregateDef* def : FindAggregates(name)) {
    if (!args.empty() && def->params == std::vector<TypeId>{args[0]->type.id}) call.aggregate = def;
  }
  call.type = Type{call.aggregate->result};
  call.args = std::move(args);
  return call;
}

TEST(Spill, Aggregate) {
  for (const bool sets : {false, true}) {
    AggregateNode node;
    node.group_slots = {0, 1};
    // The last one keeps a value on the heap for each group.
    const ExprPtr text = MakeConstant(Type{TypeId::kText}, Datum::String("a text"));
    node.aggregates = {Call("sum", {MakeColumn(1, kIntColumn)}),
                       Call("max", {MakeColumn(0, kIntColumn)}), Call("max", {text})};
    node.types = {kIntColumn, kIntColumn};
    for (const AggregateCall& call : node.aggregates) node.types.push_back(call.type);
    if (sets) {
      node.sets = {{0, 1}, {1}, {}};
      node.types.push_back(kIntColumn);
    }
    node.inputs.push_back(
        Table(30'000, [](int i) { return std::vector<int>{Scatter(i, 7000) - 1, i % 3}; }));
    ExpectTheSameOnDisk(node, /*ordered=*/false);
  }
}

TEST(Spill, Distinct) {
  DistinctNode node;
  node.slots = {1};
  node.types = {kIntColumn, kIntColumn};
  node.inputs.push_back(Table(
      40'000, [](int i) { return std::vector<int>{Scatter(i, 20'000) / 7, Scatter(i, 20'000)}; }));
  SpillingStatement enough;
  EXPECT_EQ(Read(node, &enough.context).size(), 20'000U);
  ExpectTheSameOnDisk(node, /*ordered=*/false);
}

// One huge group: its values are sorted on disk.
TEST(Spill, DistinctValuesOfACall) {
  AggregateNode node;
  node.aggregates = {Call("count", {MakeColumn(0, kIntColumn)})};
  node.aggregates[0].distinct = true;
  node.types = {node.aggregates[0].type};
  node.inputs.push_back(Table(60'000, [](int i) { return std::vector<int>{Scatter(i, 50'000)}; }));
  TestDisk disk;
  SpillingStatement tight(kTightBytes, &disk);
  EXPECT_THAT(Read(node, &tight.context), testing::ElementsAre("50000 "));
  EXPECT_GT(tight.actuals.parts[&node].disk_bytes, 0);
}

// Many groups together gather more than there is memory for.
TEST(Spill, GroupsThatGatherValues) {
  enum class Order { kNone, kDistinct, kBy };
  for (const bool sorted : {false, true}) {
    for (const Order order : {Order::kNone, Order::kDistinct, Order::kBy}) {
      auto texts = std::make_unique<ProjectNode>();
      const ExprPtr text =
          MakeFunction(FindFunctions("repeat")[0], kTextColumn,
                       {MakeConstant(kTextColumn, Datum::String("ab")), MakeColumn(1, kIntColumn)});
      texts->exprs = {MakeColumn(0, kIntColumn), text, MakeColumn(1, kIntColumn)};
      texts->types = {kIntColumn, kTextColumn, kIntColumn};
      texts->inputs.push_back(Table(12'000, [&](int i) {
        return std::vector<int>{sorted ? i / 30 : Scatter(i, 400), 1 + i % 49};
      }));
      AggregateNode node;
      node.sorted = sorted;
      node.group_slots = {0};
      node.aggregates = {
          Call("string_agg", {MakeColumn(1, kTextColumn), MakeColumn(1, kTextColumn)})};
      node.aggregates[0].distinct = order == Order::kDistinct;
      if (order == Order::kBy) {
        node.aggregates[0].order_by = {{.expr = MakeColumn(2, kIntColumn), .descending = true}};
      }
      node.types = {kIntColumn, kTextColumn};
      node.inputs.push_back(std::move(texts));
      SCOPED_TRACE(static_cast<int>(order) * 2 + sorted);
      if (!sorted) {
        ExpectTheSameOnDisk(node, /*ordered=*/false);
        continue;
      }
      // Only the groups of a batch are there at a time.
      SpillingStatement enough;
      TestDisk disk;
      SpillingStatement tight(kTightBytes, &disk);
      EXPECT_EQ(Read(node, &tight.context), Read(node, &enough.context));
    }
  }
}

TEST(Spill, DistinctValuesOfManyGroups) {
  AggregateNode node;
  node.group_slots = {0};
  node.aggregates = {Call("count", {MakeColumn(1, kIntColumn)}),
                     Call("sum", {MakeColumn(1, kIntColumn)})};
  for (AggregateCall& call : node.aggregates) call.distinct = true;
  node.types = {kIntColumn, node.aggregates[0].type, node.aggregates[1].type};
  node.inputs.push_back(
      Table(60'000, [](int i) { return std::vector<int>{i % 300, Scatter(i, 20'000)}; }));
  ExpectTheSameOnDisk(node, /*ordered=*/false);
}

TEST(Spill, SetOps) {
  for (const auto op : {SetOpNode::Op::kIntersect, SetOpNode::Op::kExcept}) {
    for (const bool all : {false, true}) {
      SetOpNode node;
      node.op = op;
      node.all = all;
      node.types = {kIntColumn, kIntColumn};
      // Three of a row against two.
      for (int side = 0; side < 2; ++side) {
        node.inputs.push_back(Table(30'000 - side * 10'000, [side](int i) {
          return std::vector<int>{Scatter(i, 10'000) - 1 + side * 3000, 7};
        }));
      }
      SpillingStatement enough;
      const size_t expected =
          op == SetOpNode::Op::kIntersect ? (all ? 14'000 : 7000) : (all ? 16'000 : 3000);
      EXPECT_EQ(Read(node, &enough.context).size(), expected);
      ExpectTheSameOnDisk(node, /*ordered=*/false);
    }
  }
}

WindowCall WindowCallOf(const char* function, ExprList args) {
  WindowCall call;
  for (const WindowFunctionDef& def : AllWindowFunctions()) {
    if (def.name == function && def.params.size() == args.size()) call.function = &def;
  }
  if (call.function == nullptr) call.call = Call(function, args);
  call.call.type = kIntColumn;
  call.call.args = std::move(args);
  return call;
}

TEST(Spill, Window) {
  using Bound = WindowFrame::Bound;
  using Unit = WindowFrame::Unit;
  const auto number = [](int v) { return MakeConstant(Type{TypeId::kInt8}, Datum::Int(v)); };
  const ExprPtr negative =
      MakeFunction(FindOperatorExact("-", kIntColumn.id, kIntColumn.id), kIntColumn,
                   {MakeConstant(kIntColumn, Datum::Int(0)), MakeColumn(1, kIntColumn)});
  for (const bool ordered : {false, true}) {
    for (const Unit unit : {Unit::kRows, Unit::kGroups}) {
      WindowNode node;
      // Without an order all rows are peers.
      if (ordered) node.order = {{.slot = 1}};
      node.partition_slots = {0};
      node.frame = {.unit = unit, .start = Bound::kPreceding, .end = Bound::kFollowing};
      node.frame.start_offset = number(2000);
      node.frame.end_offset = number(3);
      node.calls = {WindowCallOf("row_number", {}),
                    WindowCallOf("rank", {}),
                    WindowCallOf("lag", {MakeColumn(1, kIntColumn),
                                         MakeConstant(kIntColumn, Datum::Int(5000))}),
                    WindowCallOf("first_value", {negative}),
                    WindowCallOf("sum", {negative}),
                    WindowCallOf("max", {MakeColumn(1, kIntColumn)})};
      node.calls[4].call.filter =
          MakeFunction(FindOperatorExact("<", kIntColumn.id, kIntColumn.id), Type{TypeId::kBool},
                       {MakeColumn(1, kIntColumn), MakeColumn(0, kIntColumn)});
      node.types.assign(2 + node.calls.size(), kIntColumn);
      node.inputs.push_back(Table(40'000, [](int i) {
        return std::vector<int>{i < 30'000 ? 9000 : 9001, i % 30'000 / 3};
      }));
      SCOPED_TRACE(static_cast<int>(unit) * 2 + ordered);
      ExpectTheSameOnDisk(node, /*ordered=*/true);
    }
  }
}

TEST(Spill, RowValuesKeepTheNamesOfTheirFields) {
  RecordValue record;
  record.types = {kIntColumn};
  record.values = {Datum::Int(7)};
  record.names = Datum::FromArray(ArrayValue::Of(TypeId::kText, {Datum::String("a")}));
  Batch batch(std::vector<Type>{Type{TypeId::kRecord}});
  batch.AppendRow(Row{Datum::FromRecord(std::move(record))});
  TestDisk disk;
  SpillingStatement statement(kTightBytes, &disk);
  ValuesNode node;
  SpilledBatches spilled(node, &statement.context);
  ASSERT_TRUE(spilled.Add(batch).has_value());
  const SqlResult<Batch> read = spilled.Read(0);
  ASSERT_TRUE(read.has_value());
  const RecordValue& value = read->Get(0, 0).as_record();
  ASSERT_EQ(value.values.size(), 1U);
  EXPECT_EQ(value.values[0].as_int(), 7);
  ASSERT_FALSE(value.names.is_null());
  EXPECT_EQ(value.names.as_array().elements[0].as_string(), "a");
}

// --- Sorted input ---

TEST(MergeJoin, IsAHashJoin) {
  for (const JoinType type :
       {JoinType::kInner, JoinType::kLeft, JoinType::kSemi, JoinType::kAnti}) {
    const bool one_sided = type == JoinType::kSemi || type == JoinType::kAnti;
    const auto fill = [&](PhysicalNode* join) {
      join->types.assign(one_sided ? 2 : 4, kIntColumn);
      // Three rows of each key, NULLs last; every second key, once.
      join->inputs.push_back(
          Table(6000, [](int i) { return std::vector<int>{i < 5990 ? i / 3 : -1, i}; }));
      join->inputs.push_back(
          Table(1500, [](int i) { return std::vector<int>{i < 1499 ? i * 2 : -1, i}; }));
    };
    MergeJoinNode merge;
    merge.type = type;
    merge.keys = {{.left = 0, .right = 0}};
    fill(&merge);
    HashJoinNode hash;
    hash.type = type;
    hash.left_keys = hash.right_keys = {MakeColumn(0, kIntColumn)};
    fill(&hash);
    SpillingStatement statement;
    EXPECT_EQ(Read(merge, &statement.context), Read(hash, &statement.context));
  }
}

TEST(Aggregate, GivesGroupsOfSortedInputBeforeItsEnd) {
  AggregateNode node;
  node.group_slots = {0};
  node.aggregates = {Call("count", {}), Call("sum", {MakeColumn(1, kIntColumn)})};
  node.types = {kIntColumn, node.aggregates[0].type, node.aggregates[1].type};
  node.inputs.push_back(Table(10'000, [](int i) { return std::vector<int>{i / 300, i}; }));
  SpillingStatement hashed;
  const std::vector<std::string> expected = Read(node, &hashed.context);
  node.sorted = true;
  SpillingStatement sorted;
  EXPECT_EQ(Read(node, &sorted.context), expected);

  SpillingStatement first;
  const CursorPtr cursor = OpenNode(node, &first.context);
  Batch batch;
  ASSERT_TRUE(*Await(cursor->Next(&batch)));
  EXPECT_LE(first.actuals.parts[node.inputs[0].get()].rows, 2 * kBatchRows);
}

TEST(Sort, GivesSortedPartsBeforeTheEnd) {
  SortNode node;
  node.keys = {{.slot = 0}, {.slot = 1, .descending = true}};
  node.types = {kIntColumn, kIntColumn};
  node.inputs.push_back(
      Table(10'000, [](int i) { return std::vector<int>{i / 300, Scatter(i, 10'000)}; }));
  SpillingStatement whole;
  const std::vector<std::string> expected = Read(node, &whole.context);
  node.sorted_keys = 1;
  SpillingStatement parts;
  EXPECT_EQ(Read(node, &parts.context), expected);

  SpillingStatement first;
  const CursorPtr cursor = OpenNode(node, &first.context);
  Batch batch;
  ASSERT_TRUE(*Await(cursor->Next(&batch)));
  EXPECT_LE(first.actuals.parts[node.inputs[0].get()].rows, 2 * kBatchRows);
}

}  // namespace
}  // namespace steno::sql
