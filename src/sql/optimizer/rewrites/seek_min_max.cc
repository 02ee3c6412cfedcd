// SeekMinMax: min(b) and max(b) stand in the first and the last row of an index in the order of b,
// where the conditions leave its rows next to each other. So that row is all that is read:
//
//   aggregate: max(b)                aggregate: max(b)
//     scan t filter=(a = 1)    ►       limit 1 by b desc
//                                        scan t filter=(a = 1), (b IS NOT NULL)
//
// Several of them over a table without conditions each get a scan of their own. A single one over
// UNION ALL reads one row of each branch that has such an index.
#include <algorithm>
#include <optional>
#include <utility>

#include "sql/optimizer/correlation.h"
#include "sql/optimizer/restrictions.h"
#include "sql/optimizer/rules.h"
#include "sql/optimizer/unions.h"
#include "sql/types/identical.h"

namespace steno::sql {
namespace {

struct End {
  size_t slot = 0;  // of the scan's columns
  bool last = false;
};

struct ColumnEnd {
  ColumnId column = 0;
  bool last = false;
};

// The end of a column that the call asks for; none: it asks for something else.
std::optional<ColumnEnd> ColumnEndOf(const AggregateCall& call) {
  const bool last = call.aggregate->name == "max";
  const bool plain =
      (last || call.aggregate->name == "min") && call.args.size() == 1 && call.filter == nullptr;
  if (!plain) return std::nullopt;
  const ExprPtr& column = StripRelabels(call.args[0]);
  if (column->kind != ExprKind::kColumn || !EqualityIsIdentity(column->type)) return std::nullopt;
  return ColumnEnd{column->index, last};
}

std::optional<size_t> PlaceOfColumn(const LogicalNode& node, ColumnId column) {
  const auto at = std::ranges::find(node.columns, column);
  if (at == node.columns.end()) return std::nullopt;
  return static_cast<size_t>(at - node.columns.begin());
}

// Whether the index has the rows that pass the scan's conditions next to each other, in the order
// of the column.
bool HasInOrder(const IndexDescriptor& index, const LogicalScan& scan, size_t slot) {
  if (index.state != ElementState::kPublic || index.partial()) return false;
  const IsValueFn is_value = [&scan](const Expr& e) {
    return !AnyNode(e, [&](const Expr& n) {
      return n.kind == ExprKind::kColumn &&
             std::ranges::find(scan.columns, n.index) != scan.columns.end();
    });
  };
  std::set<const Expr*> said;
  for (const IndexColumn& part : index.columns) {
    const int ordinal = scan.table->OrdinalOf(part.column_id);
    const auto it = std::ranges::find(scan.ordinals, ordinal);
    if (it == scan.ordinals.end()) return false;
    const auto at = static_cast<size_t>(it - scan.ordinals.begin());
    const TypeId type = scan.table->columns[static_cast<size_t>(ordinal)].type.id;
    std::vector<Restriction> restrictions;
    for (const ExprPtr& filter : scan.filters) {
      AppendRestrictions(filter, scan.columns[at], type, is_value, &restrictions);
    }
    bool fixed = false;
    for (const Restriction& r : restrictions) {
      if (r.exact) said.insert(r.source.get());
      fixed =
          fixed || (r.kind == Restriction::Kind::kCompare && r.comparison == Comparison::kEqual);
    }
    if (at == slot) return said.size() == scan.filters.size();
    if (!fixed) return false;
  }
  return false;
}

// None unless an index has that end of the scan's rows.
std::optional<End> IndexedEndOf(const LogicalScan& scan, ColumnEnd end) {
  const std::optional<size_t> slot = PlaceOfColumn(scan, end.column);
  const bool found = slot.has_value() && !scan.table->is_virtual &&
                     std::ranges::any_of(scan.table->indexes, [&](const IndexDescriptor& index) {
                       return !index.inverted && HasInOrder(index, scan, *slot);
                     });
  return found ? std::optional(End{*slot, end.last}) : std::nullopt;
}

class MinMaxSeeker {
 public:
  explicit MinMaxSeeker(LogicalStatement* statement) : columns_(statement->columns) {}

  void Visit(LogicalPtr& node) {
    for (LogicalPtr& input : node->inputs) Visit(input);
    if (node->kind != LogicalKind::kAggregate) return;
    auto& aggregate = As<LogicalAggregate>(*node);
    const bool whole = aggregate.groups.empty() && aggregate.sets.empty();
    if (whole && aggregate.calls.size() == 1 && ReadsUnionAll(aggregate) &&
        IsRepeatable(aggregate)) {
      const std::optional<ColumnEnd> end = ColumnEndOf(aggregate.calls[0]);
      if (end.has_value()) KeepEndsBelow(aggregate.inputs.data(), *end);
      return;
    }
    if (!whole || aggregate.inputs[0]->kind != LogicalKind::kScan) return;
    const std::vector<End> ends = EndsOf(aggregate, As<LogicalScan>(*aggregate.inputs[0]));
    if (ends.empty()) return;
    if (ends.size() == 1) return KeepEnd(&aggregate.inputs[0], ends[0]);
    node = Split(aggregate, ends);
  }

 private:
  // One for each call; empty: some row between the ends decides, too.
  static std::vector<End> EndsOf(const LogicalAggregate& aggregate, const LogicalScan& scan) {
    constexpr size_t kScansMax = 8;
    const size_t calls = aggregate.calls.size();
    if (calls > kScansMax) return {};
    if (calls > 1 && !scan.filters.empty()) return {};
    std::vector<End> ends;
    for (const AggregateCall& call : aggregate.calls) {
      const std::optional<ColumnEnd> asked = ColumnEndOf(call);
      const std::optional<End> end = asked.has_value() ? IndexedEndOf(scan, *asked) : std::nullopt;
      if (!end.has_value()) return {};
      ends.push_back(*end);
    }
    return ends;
  }

  // Follows the column through projections and unions to its scans.
  void KeepEndsBelow(LogicalPtr* node, ColumnEnd end) {
    const std::optional<size_t> slot = PlaceOfColumn(**node, end.column);
    if (!slot.has_value()) return;
    if ((*node)->kind == LogicalKind::kScan) {
      const std::optional<End> found = IndexedEndOf(As<LogicalScan>(**node), end);
      if (found.has_value()) KeepEnd(node, *found);
    } else if ((*node)->kind == LogicalKind::kProject) {
      const Expr& value = *StripRelabels(As<LogicalProject>(**node).exprs[*slot]);
      if (value.kind == ExprKind::kColumn)
        KeepEndsBelow((*node)->inputs.data(), {value.index, end.last});
    } else if (IsUnionAll(**node)) {
      for (LogicalPtr& branch : (*node)->inputs) {
        const ColumnId own = branch->columns[*slot];
        const TypeId type = columns_.Get(own).type.id;
        const TypeId united = columns_.Get(end.column).type.id;
        if (SameKeys(type, united) && SortAlike(type, united))
          KeepEndsBelow(&branch, {own, end.last});
      }
    }
  }

  // Puts a limit of one row above the scan.
  void KeepEnd(LogicalPtr* node, End end) {
    auto& scan = As<LogicalScan>(**node);
    const ColumnId column = scan.columns[end.slot];
    if (!scan.table->columns[static_cast<size_t>(scan.ordinals[end.slot])].not_null) {
      scan.filters.push_back(MakeIsNull(columns_.Ref(column), /*negated=*/true));
    }
    auto limit = std::make_unique<LogicalLimit>();
    limit->columns = scan.columns;
    limit->limit = MakeConstant(Type{TypeId::kInt8}, Datum::Int(1));
    limit->keys = {{column, end.last, end.last}};
    limit->inputs.push_back(std::move(*node));
    *node = std::move(limit);
  }

  // Joins one aggregate a call: each gives one row.
  LogicalPtr Split(const LogicalAggregate& aggregate, const std::vector<End>& ends) {
    const auto& scan = As<LogicalScan>(*aggregate.inputs[0]);
    LogicalPtr all;
    for (size_t i = 0; i < ends.size(); ++i) {
      auto own = std::make_unique<LogicalScan>();
      own->table = scan.table;
      own->alias = scan.alias;
      own->secured = scan.secured;
      own->ordinals = {scan.ordinals[ends[i].slot]};
      const ColumnId before = scan.columns[ends[i].slot];
      const ColumnId id = columns_.Add(ColumnInfo(columns_.Get(before)));
      own->columns = {id};
      auto one = std::make_unique<LogicalAggregate>();
      one->calls = {aggregate.calls[i]};
      one->calls[0].args[0] = RemapColumns(one->calls[0].args[0], [&](int) { return id; });
      one->calls[0].order_by.clear();
      one->columns = {aggregate.columns[i]};
      one->inputs.push_back(std::move(own));
      KeepEnd(&one->inputs[0], {.slot = 0, .last = ends[i].last});
      all = all == nullptr ? std::move(one) : Joined(std::move(all), std::move(one));
    }
    return all;
  }

  static LogicalPtr Joined(LogicalPtr left, LogicalPtr right) {
    auto join = std::make_unique<LogicalJoin>();
    join->columns = left->columns;
    join->columns.insert(join->columns.end(), right->columns.begin(), right->columns.end());
    join->inputs.push_back(std::move(left));
    join->inputs.push_back(std::move(right));
    return join;
  }

  ColumnTable& columns_;
};

}  // namespace

void SeekMinMax(LogicalStatement* statement) {
  MinMaxSeeker seeker(statement);
  ForEachRoot(statement, [&](LogicalPtr& root) { seeker.Visit(root); });
}

}  // namespace steno::sql
