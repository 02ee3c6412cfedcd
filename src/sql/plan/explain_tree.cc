#include "sql/plan/explain_tree.h"

#include <algorithm>
#include <memory>
#include <set>
#include <string_view>

#include "fmt/format.h"
#include "sql/expr/function.h"
#include "sql/parser/parser.h"
#include "sql/plan/nearest_search.h"
#include "sql/plan/partition_lookups.h"

namespace steno::sql {
namespace {

constexpr std::string_view kFilter = "Filter";

const char* NameOf(JoinType type) {
  switch (type) {
    case JoinType::kInner:
      return "Inner";
    case JoinType::kLeft:
      return "Left";
    case JoinType::kRight:
      return "Right";
    case JoinType::kFull:
      return "Full";
    case JoinType::kSemi:
      return "Semi";
    case JoinType::kAnti:
      return "Anti";
  }
  return "";
}

// "Hash Join", "Hash Left Join"; "Nested Loop", "Nested Loop Left Join".
std::string JoinTitle(std::string_view method, JoinType type) {
  if (type != JoinType::kInner) return fmt::format("{} {} Join", method, NameOf(type));
  return method == "Nested Loop" ? std::string(method) : fmt::format("{} Join", method);
}

int WidthOf(TypeId type) {
  switch (type) {
    case TypeId::kBool:
      return 1;
    case TypeId::kInt2:
      return 2;
    case TypeId::kInt4:
    case TypeId::kFloat4:
    case TypeId::kDate:
    case TypeId::kOid:
      return 4;
    case TypeId::kInt8:
    case TypeId::kFloat8:
    case TypeId::kTime:
    case TypeId::kTimestamp:
    case TypeId::kTimestampTz:
      return 8;
    case TypeId::kUuid:
    case TypeId::kInterval:
      return 16;
    default:
      return 32;
  }
}

int WidthOf(const PhysicalNode& node) {
  int width = 0;
  for (const Type& type : node.types) width += WidthOf(type.id);
  return width;
}

int CountScans(const PhysicalNode& node) {
  const bool scan = node.kind == PhysicalKind::kScan || node.kind == PhysicalKind::kVirtualScan ||
                    node.kind == PhysicalKind::kFunctionScan ||
                    node.kind == PhysicalKind::kCteScan || node.kind == PhysicalKind::kLookupJoin;
  int count = scan ? 1 : 0;
  for (const PhysicalPtr& input : node.inputs) count += CountScans(*input);
  return count;
}

// What the columns of nodes are called, and how expressions read.
class ColumnNames {
 public:
  ColumnNames(const PlannedStatement& statement, bool hides_constants)
      : hides_constants_(hides_constants) {
    int scans = CountScans(*statement.root);
    for (const InitPlan& init : statement.init_plans) scans += CountScans(*init.plan);
    for (const CtePlan& cte : statement.ctes) {
      if (cte.plan != nullptr) scans += CountScans(*cte.plan);
    }
    qualify_ = scans > 1;
  }

  std::string TextOf(const ExprPtr& e) const {
    if (!hides_constants_) return ToPgText(*e);
    // Folding has mixed literals and parameters, so all of them go.
    return ToPgText(*Rewrite(e, [](const ExprPtr& part) -> ExprPtr {
      if (!IsConstant(*part)) return nullptr;
      auto hidden = std::make_shared<Expr>();
      hidden->kind = ExprKind::kColumn;
      hidden->type = part->type;
      hidden->name = "?";
      return hidden;
    }));
  }

  std::string Of(const PhysicalNode& node, int slot) const {
    const auto at = static_cast<size_t>(slot);
    switch (node.kind) {
      case PhysicalKind::kScan: {
        const auto& scan = As<ScanNode>(node);
        return OfTable(*scan.table, scan.alias, scan.ordinals[at]);
      }
      case PhysicalKind::kVirtualScan: {
        const auto& scan = As<VirtualScanNode>(node);
        return OfTable(*scan.table, scan.alias, scan.ordinals[at]);
      }
      case PhysicalKind::kAppend:
        if (As<AppendNode>(node).table == nullptr) return Of(*node.inputs[0], slot);
        return Named(As<AppendNode>(node).alias, As<AppendNode>(node).labels[at]);
      case PhysicalKind::kCteScan: {
        const auto& scan = As<CteScanNode>(node);
        return Named(scan.alias, scan.labels[at]);
      }
      case PhysicalKind::kProject: {
        const ExprPtr& e = As<ProjectNode>(node).exprs[at];
        return e->kind == ExprKind::kColumn ? Of(*node.inputs[0], e->index) : TextOf(e);
      }
      case PhysicalKind::kAggregate: {
        const auto& aggregate = As<AggregateNode>(node);
        const size_t groups = aggregate.group_slots.size();
        if (at < groups) return Of(*node.inputs[0], aggregate.group_slots[at]);
        const size_t call = at - groups;
        return call < aggregate.aggregates.size() ? OfCall(aggregate.aggregates[call]) : "set";
      }
      case PhysicalKind::kFunctionScan:
        return QuoteIdentifier(As<FunctionScanNode>(node).alias);
      default:
        return OfPassed(node, at);
    }
  }

 private:
  std::string OfTable(const TableDescriptor& table, const std::string& alias, int ordinal) const {
    return Named(alias, table.columns[static_cast<size_t>(ordinal)].name);
  }
  std::string Named(const std::string& alias, const std::string& column) const {
    return (qualify_ ? QuoteIdentifier(alias) + "." : "") + QuoteIdentifier(column);
  }

  std::string OfCall(const AggregateCall& call) const {
    std::string text;
    for (const ExprPtr& arg : call.args) text += (text.empty() ? "" : ", ") + TextOf(arg);
    if (call.args.empty()) text = "*";
    return fmt::format("{}({}{})", call.aggregate->name, call.distinct ? "DISTINCT " : "", text);
  }

  // Joins and all that pass their inputs on.
  std::string OfPassed(const PhysicalNode& node, size_t at) const {
    size_t offset = 0;
    for (const PhysicalPtr& input : node.inputs) {
      if (at < offset + input->types.size()) return Of(*input, static_cast<int>(at - offset));
      offset += input->types.size();
    }
    if (node.kind == PhysicalKind::kLookupJoin) {
      const auto& join = As<LookupJoinNode>(node);
      return OfTable(*join.table, join.alias, join.ordinals[at - offset]);
    }
    return fmt::format("column{}", at + 1);
  }

  const bool hides_constants_;
  bool qualify_ = false;  // several tables
};

class TreeMaker {
 public:
  TreeMaker(const PlannedStatement& statement, const PlanActuals* actuals, bool hides_constants)
      : statement_(statement), names_(statement, hides_constants), actuals_(actuals) {}

  ExplainNode Run() {
    ExplainNode root = Make(*statement_.root);
    std::vector<ExplainNode> inputs;
    for (const CtePlan& cte : statement_.ctes) {
      if (cte.plan == nullptr) continue;
      inputs.push_back(Make(*cte.plan));
      inputs.back().subplan = "CTE " + cte.name;
    }
    int number = 0;
    for (const InitPlan& init : statement_.init_plans) {
      inputs.push_back(Make(*init.plan));
      inputs.back().subplan = fmt::format("InitPlan {} (returns ${})", ++number, init.exec_param);
    }
    std::move(root.inputs.begin(), root.inputs.end(), std::back_inserter(inputs));
    root.inputs = std::move(inputs);
    return root;
  }

 private:
  ExplainNode Make(const PhysicalNode& node) {
    if (node.kind == PhysicalKind::kProject) {
      ExplainNode out = Make(*node.inputs[0]);
      out.cost = node.cost;
      out.width = WidthOf(node);
      return out;
    }
    if (node.kind == PhysicalKind::kFilter) return MakeFilter(As<FilterNode>(node));
    if (node.kind == PhysicalKind::kUpdate || node.kind == PhysicalKind::kDelete) {
      NoteChanged(*node.inputs[0]);
    }
    ExplainNode out = Begin(node);
    Describe(node, &out);
    if (node.kind == PhysicalKind::kTopN) {
      out.inputs.push_back(MakeSortBelow(As<TopNNode>(node)));
      return out;
    }
    // Answers that come all at once take the place of those for each row.
    const PhysicalNode* whole = WholeOf(node);
    for (const PhysicalPtr& input : node.inputs) {
      const bool replaced = whole != nullptr && input == node.inputs[1];
      out.inputs.push_back(Make(replaced ? *whole : *input));
    }
    if (node.kind == PhysicalKind::kHashJoin) WrapHash(*node.inputs[1], &out.inputs[1]);
    if (node.kind == PhysicalKind::kLookupJoin) {
      out.inputs.push_back(MakeLookup(As<LookupJoinNode>(node)));
    }
    return LocksByItself(node) ? WrapLock(node, std::move(out)) : std::move(out);
  }

  void NoteChanged(const PhysicalNode& node) {
    changed_.insert(&node);
    if (node.kind != PhysicalKind::kProject && node.kind != PhysicalKind::kAppend) return;
    for (const PhysicalPtr& input : node.inputs) NoteChanged(*input);
  }

  static const PhysicalNode* WholeOf(const PhysicalNode& node) {
    if (node.kind != PhysicalKind::kApply) return nullptr;
    const auto& apply = As<ApplyNode>(node);
    return apply.runs_alone > 0 ? apply.batched.get() : apply.whole.get();
  }

  const PlanActuals::Part* PartOf(const void* part) const {
    if (actuals_ == nullptr) return nullptr;
    const auto it = actuals_->parts.find(part);
    return it == actuals_->parts.end() ? nullptr : &it->second;
  }

  ExplainNode Begin(const PhysicalNode& node) const {
    ExplainNode out;
    out.start_cost = node.start_cost;
    out.cost = node.cost;
    out.rows = node.rows;
    out.width = WidthOf(node);
    out.actual = PartOf(&node);
    return out;
  }

  // A condition is shown with what it is asked of, as long as that is the next step below.
  ExplainNode MakeFilter(const FilterNode& node) {
    const PhysicalNode* below = node.inputs[0].get();
    while (below->kind == PhysicalKind::kProject) below = below->inputs[0].get();
    const std::string text = names_.TextOf(node.predicate);
    ExplainNode out = Begin(node);
    switch (below->kind) {
      case PhysicalKind::kLimit:
      case PhysicalKind::kTopN:
      case PhysicalKind::kSort:
      case PhysicalKind::kDistinct:
      case PhysicalKind::kSetOp:
      case PhysicalKind::kAppend:
      case PhysicalKind::kRecursiveUnion:
      case PhysicalKind::kWindow:
      case PhysicalKind::kProjectSet:
      case PhysicalKind::kLockRows:
      case PhysicalKind::kFilter:
        Name("Subquery Scan", "Subquery Scan", &out);
        out.inputs.push_back(Make(*below));
        break;
      default: {
        ExplainNode inner = Make(*below);
        inner.start_cost = out.start_cost;
        inner.cost = out.cost;
        inner.rows = out.rows;
        inner.actual = out.actual;
        out = std::move(inner);
      }
    }
    out.details.push_back({std::string(kFilter), {text}});
    return out;
  }

  // A scan that stands for FOR UPDATE, too. What UPDATE and DELETE lock is no step of its own.
  bool LocksByItself(const PhysicalNode& node) const {
    return node.kind == PhysicalKind::kScan && !changed_.contains(&node) &&
           As<ScanNode>(node).lock.strength != kv::LockStrength::kNone;
  }
  ExplainNode WrapLock(const PhysicalNode& node, ExplainNode scan) const {
    ExplainNode out = Begin(node);
    Name("LockRows", "LockRows", &out);
    out.inputs.push_back(std::move(scan));
    return out;
  }

  ExplainNode MakeSortBelow(const TopNNode& node) {
    ExplainNode out = Begin(node);
    DescribeSort(node, &out);
    out.rows = node.inputs[0]->rows;
    out.inputs.push_back(Make(*node.inputs[0]));
    return out;
  }

  void WrapHash(const PhysicalNode& right, ExplainNode* input) const {
    ExplainNode hash = Begin(right);
    Name("Hash", "Hash", &hash);
    hash.start_cost = hash.cost;
    hash.inputs.push_back(std::move(*input));
    *input = std::move(hash);
  }

  // What is read for one row of the input.
  ExplainNode MakeLookup(const LookupJoinNode& join) const {
    const PhysicalNode& input = *join.inputs[0];
    const double loops = std::max(input.rows, 1.0);
    ExplainNode out;
    out.cost = std::max(join.cost - input.cost, 0.0) / loops;
    out.rows = join.rows / loops;
    for (int ordinal : join.ordinals) {
      out.width += WidthOf(join.table->columns[static_cast<size_t>(ordinal)].type.id);
    }
    out.actual = PartOf(&join.range);
    if (join.partitions != nullptr) return WithPartitionLookups(*join.partitions, std::move(out));
    NameScan(*join.table, join.index_id, join.alias, /*whole=*/false, /*reverse=*/false, &out);
    AddCondition("Index Cond", join.index_condition, &out);
    return out;
  }

  ExplainNode WithPartitionLookups(const PartitionLookups& lookups, ExplainNode all) const {
    const auto count = static_cast<double>(lookups.leaves.size());
    for (const PartitionLookups::Leaf& leaf : lookups.leaves) {
      ExplainNode& one = all.inputs.emplace_back();
      one.cost = all.cost / count;
      one.rows = all.rows / count;
      one.width = all.width;
      one.actual = PartOf(&leaf.range);
      NameScan(*leaf.table, leaf.index_id, leaf.alias, /*whole=*/false, /*reverse=*/false, &one);
      AddCondition("Index Cond", leaf.index_condition, &one);
      AddCondition(kFilter, leaf.filter, &one);
    }
    if (all.inputs.size() == 1) return std::move(all.inputs[0]);
    Name("Append", "Append", &all);
    return all;
  }

  // --- Names ---

  static void Name(std::string type, std::string title, ExplainNode* out) {
    out->type = std::move(type);
    out->title = std::move(title);
  }

  static void NameOn(std::string type, const std::string& name, const std::string& alias,
                     ExplainNode* out) {
    out->title = fmt::format("{} on {}{}", type, QuoteIdentifier(name),
                             alias == name ? "" : " " + QuoteIdentifier(alias));
    out->type = std::move(type);
    out->fields.emplace_back("Relation Name", name);
    out->fields.emplace_back("Alias", alias);
  }

  static void NameScan(const TableDescriptor& table, uint32_t index_id, const std::string& alias,
                       bool whole, bool reverse, ExplainNode* out) {
    const IndexDescriptor& index = *table.FindIndex(index_id);
    if (whole && index.primary && !reverse) return NameOn("Seq Scan", table.name, alias, out);
    NameOn("Index Scan", table.name, alias, out);
    out->title = fmt::format("Index Scan {}using {} on {}{}", reverse ? "Backward " : "",
                             QuoteIdentifier(index.name), QuoteIdentifier(table.name),
                             alias == table.name ? "" : " " + QuoteIdentifier(alias));
    out->fields.emplace_back("Index Name", index.name);
    out->fields.emplace_back("Scan Direction", reverse ? "Backward" : "Forward");
  }

  static void NameJoin(std::string_view method, JoinType type, ExplainNode* out) {
    Name(JoinTitle(method, JoinType::kInner), JoinTitle(method, type), out);
    out->fields.emplace_back("Join Type", NameOf(type));
  }

  void AddCondition(std::string_view label, const ExprPtr& e, ExplainNode* out) const {
    if (e != nullptr) out->details.push_back({std::string(label), {names_.TextOf(e)}});
  }

  void AddSlots(std::string_view label, const PhysicalNode& input, const std::vector<int>& slots,
                ExplainNode* out) const {
    if (slots.empty()) return;
    std::vector<std::string>& texts =
        out->details.emplace_back(label, std::vector<std::string>()).second;
    for (int slot : slots) texts.push_back(names_.Of(input, slot));
  }

  // A SortNode or a TopNNode.
  template <typename Node>
  void DescribeSort(const Node& node, ExplainNode* out) const {
    const std::string name = node.sorted_keys > 0 ? "Incremental Sort" : "Sort";
    Name(name, name, out);
    AddSortKey("Sort Key", *node.inputs[0], node.keys, out);
    if (node.sorted_keys == 0) return;
    const auto end = node.keys.begin() + static_cast<std::ptrdiff_t>(node.sorted_keys);
    AddSortKey("Presorted Key", *node.inputs[0], {node.keys.begin(), end}, out);
  }

  void AddSortKey(std::string_view label, const PhysicalNode& input,
                  const std::vector<SortKey>& keys, ExplainNode* out) const {
    std::vector<std::string> texts;
    for (const SortKey& key : keys) {
      std::string text = names_.Of(input, key.slot) + (key.descending ? " DESC" : "");
      if (key.nulls_first != key.descending)
        text += key.nulls_first ? " NULLS FIRST" : " NULLS LAST";
      texts.push_back(std::move(text));
    }
    out->details.emplace_back(label, std::move(texts));
  }

  void DescribeHashJoin(const HashJoinNode& node, ExplainNode* out) const {
    NameJoin("Hash", node.type, out);
    std::string text;
    for (size_t i = 0; i < node.left_keys.size(); ++i) {
      if (i > 0) text += " AND ";
      text += fmt::format("({} = {})", names_.TextOf(node.left_keys[i]),
                          names_.TextOf(node.right_keys[i]));
    }
    if (node.left_keys.size() > 1) text = "(" + text + ")";
    out->details.push_back({"Hash Cond", {std::move(text)}});
    AddCondition("Join Filter", node.residual, out);
  }

  void DescribeMergeJoin(const MergeJoinNode& node, ExplainNode* out) const {
    NameJoin("Merge", node.type, out);
    std::string text;
    for (const MergeJoinNode::Key& key : node.keys) {
      text +=
          fmt::format("{}({} = {})", text.empty() ? "" : " AND ",
                      names_.Of(*node.inputs[0], key.left), names_.Of(*node.inputs[1], key.right));
    }
    if (node.keys.size() > 1) text = "(" + text + ")";
    out->details.push_back({"Merge Cond", {std::move(text)}});
    AddCondition("Join Filter", node.residual, out);
  }

  void DescribeScan(const ScanNode& scan, ExplainNode* out) const {
    if (scan.nearest != nullptr) {
      NameScan(*scan.table, scan.nearest->index_id, scan.alias, false, false, out);
      AddCondition("Order By", scan.nearest->distance, out);
      AddCondition("Max Distance", scan.nearest->radius, out);
      if (const PlanActuals::Part* const work = PartOf(scan.nearest.get())) {
        out->details.push_back({"Index Entries Read", {std::to_string(work->rows)}});
        out->details.push_back({"Rows Fetched", {std::to_string(work->removed_rows)}});
        out->details.push_back({"Exact Scans", {std::to_string(work->loops)}});
      }
      return AddCondition(kFilter, scan.nearest->filter, out);
    }
    const bool searches = scan.search.has_value();
    const IndexSearch* first = searches ? &*scan.search : nullptr;
    while (searches && first->value == nullptr) first = first->parts.data();
    NameScan(*scan.table, searches ? first->index_id : scan.index_id, scan.alias,
             scan.ranges.empty(), scan.reverse, out);
    AddCondition("Index Cond", scan.index_condition, out);
    AddCondition(kFilter, scan.filter, out);
    if (scan.first_of == 0) return;
    const IndexDescriptor& index = *scan.table->FindIndex(scan.index_id);
    std::vector<std::string> columns;
    for (size_t i = 0; i < scan.first_of; ++i) {
      const int ordinal = scan.table->OrdinalOf(index.columns[i].column_id);
      columns.push_back(QuoteIdentifier(scan.table->columns[static_cast<size_t>(ordinal)].name));
    }
    out->details.emplace_back("First Row For Each Key", std::move(columns));
  }

  void DescribeApply(const ApplyNode& node, ExplainNode* out) const {
    switch (node.mode) {
      case ApplyNode::Mode::kInner:
      case ApplyNode::Mode::kLeft:
        NameJoin("Nested Loop",
                 node.mode == ApplyNode::Mode::kLeft ? JoinType::kLeft : JoinType::kInner, out);
        return AddCondition("Join Filter", node.condition, out);
      case ApplyNode::Mode::kScalar:
        return Name("Apply SubPlan", "Apply SubPlan", out);
      case ApplyNode::Mode::kExists:
        return Name("Apply SubPlan", "Apply SubPlan (exists)", out);
      case ApplyNode::Mode::kArray:
        return Name("Apply SubPlan", "Apply SubPlan (array)", out);
    }
  }

  static void DescribeSetOp(const SetOpNode& node, ExplainNode* out) {
    const char* const op = node.op == SetOpNode::Op::kIntersect ? "Intersect" : "Except";
    Name("SetOp", fmt::format("HashSetOp {}{}", op, node.all ? " All" : ""), out);
  }

  static void DescribeInsert(const InsertNode& node, ExplainNode* out) {
    NameOn("Insert", node.table->name, node.table->name, out);
    using Action = InsertNode::OnConflict::Action;
    if (node.on_conflict.action == Action::kNone) return;
    const bool update = node.on_conflict.action == Action::kUpdate;
    out->details.push_back({"Conflict Resolution", {update ? "UPDATE" : "NOTHING"}});
  }

  static void DescribeFunctionScan(const FunctionScanNode& node, ExplainNode* out) {
    const Expr& call = *node.calls[0].call;
    const std::string name = IsAnyCall(call) ? std::string(call.function->name) : node.alias;
    NameOn("Function Scan", name, node.alias, out);
  }

  static void DescribeValues(const ValuesNode& node, ExplainNode* out) {
    if (node.rows.size() == 1) return Name("Result", "Result", out);
    Name("Values Scan", "Values Scan on \"*VALUES*\"", out);
  }

  void DescribeDistinct(const DistinctNode& node, ExplainNode* out) const {
    if (node.sorted) return Name("Unique", "Unique", out);
    Name("Aggregate", "HashAggregate", out);
    AddSlots("Group Key", *node.inputs[0], node.slots, out);
  }

  template <typename Node>
  static void DescribeChange(std::string_view change, const Node& node, ExplainNode* out) {
    NameOn(std::string(change), node.table->name, node.table->name, out);
  }

  // Names the step, and tells its conditions and keys.
  void DescribeAggregate(const AggregateNode& node, ExplainNode* out) const {
    const std::vector<int>& groups = node.group_slots;
    const std::string_view title = groups.empty() ? "Aggregate"
                                   : node.sorted  ? "GroupAggregate"
                                                  : "HashAggregate";
    Name("Aggregate", std::string(title), out);
    AddSlots("Group Key", *node.inputs[0], groups, out);
  }

  void Describe(const PhysicalNode& node, ExplainNode* out) const {
    switch (node.kind) {
      case PhysicalKind::kValues:
        return DescribeValues(As<ValuesNode>(node), out);
      case PhysicalKind::kScan:
        return DescribeScan(As<ScanNode>(node), out);
      case PhysicalKind::kAppend: {
        const char* const name = As<AppendNode>(node).keys.empty() ? "Append" : "Merge Append";
        return Name(name, name, out);
      }
      case PhysicalKind::kVirtualScan: {
        const auto& scan = As<VirtualScanNode>(node);
        NameOn("Seq Scan", scan.table->name, scan.alias, out);
        return AddCondition(kFilter, scan.filter, out);
      }
      case PhysicalKind::kFunctionScan:
        return DescribeFunctionScan(As<FunctionScanNode>(node), out);
      case PhysicalKind::kCteScan:
        return NameOn("CTE Scan", As<CteScanNode>(node).name, As<CteScanNode>(node).alias, out);
      case PhysicalKind::kWorkTableScan:
        return NameOn("WorkTable Scan", As<WorkTableScanNode>(node).alias,
                      As<WorkTableScanNode>(node).alias, out);
      case PhysicalKind::kHashJoin:
        return DescribeHashJoin(As<HashJoinNode>(node), out);
      case PhysicalKind::kMergeJoin:
        return DescribeMergeJoin(As<MergeJoinNode>(node), out);
      case PhysicalKind::kNestedLoopJoin:
        NameJoin("Nested Loop", As<NestedLoopJoinNode>(node).type, out);
        return AddCondition("Join Filter", As<NestedLoopJoinNode>(node).condition, out);
      case PhysicalKind::kLookupJoin:
        NameJoin("Nested Loop", As<LookupJoinNode>(node).type, out);
        return AddCondition("Join Filter", As<LookupJoinNode>(node).residual, out);
      case PhysicalKind::kApply:
        return DescribeApply(As<ApplyNode>(node), out);
      case PhysicalKind::kAggregate:
        return DescribeAggregate(As<AggregateNode>(node), out);
      case PhysicalKind::kSort:
        return DescribeSort(As<SortNode>(node), out);
      case PhysicalKind::kInsert:
        return DescribeInsert(As<InsertNode>(node), out);
      case PhysicalKind::kUpdate:
        return DescribeChange("Update", As<UpdateNode>(node), out);
      case PhysicalKind::kDelete:
        return DescribeChange("Delete", As<DeleteNode>(node), out);
      case PhysicalKind::kMerge:
        return DescribeChange("Merge", As<MergeNode>(node), out);
      case PhysicalKind::kSetOp:
        return DescribeSetOp(As<SetOpNode>(node), out);
      case PhysicalKind::kDistinct:
        return DescribeDistinct(As<DistinctNode>(node), out);
      case PhysicalKind::kTopN:
      case PhysicalKind::kLimit:
        return Name("Limit", "Limit", out);
      case PhysicalKind::kProjectSet:
        return Name("ProjectSet", "ProjectSet", out);
      case PhysicalKind::kLockRows:
        return Name("LockRows", "LockRows", out);
      case PhysicalKind::kWindow:
        return Name("WindowAgg", "WindowAgg", out);
      case PhysicalKind::kRecursiveUnion:
        return Name("Recursive Union", "Recursive Union", out);
      case PhysicalKind::kFilter:
      case PhysicalKind::kProject:
        return;  // Make has dealt with them
    }
  }

  const PlannedStatement& statement_;
  const ColumnNames names_;
  const PlanActuals* const actuals_;
  std::set<const PhysicalNode*> changed_;  // what changes read their rows from
};

}  // namespace

ExplainNode MakeExplainTree(const PlannedStatement& statement, const PlanActuals* actuals,
                            bool hides_constants) {
  return TreeMaker(statement, actuals, hides_constants).Run();
}

}  // namespace steno::sql
