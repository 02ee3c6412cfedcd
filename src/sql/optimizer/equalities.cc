#include "sql/optimizer/equalities.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sql/expr/function.h"
#include "sql/optimizer/restrictions.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

void AppendEqualities(const ExprPtr& condition, ExprList* out) {
  ExprList conjuncts;
  SplitConjuncts(condition, &conjuncts);
  for (ExprPtr& e : conjuncts) {
    if (AsEquality(*e) != nullptr && VolatilityOf(*e) != Volatility::kVolatile) {
      out->push_back(std::move(e));
    }
  }
}

// Leaves out those that `node` does not pass on.
void KeepVisible(const LogicalNode& node, size_t begin, ExprList* equalities) {
  const std::set<ColumnId> given(node.columns.begin(), node.columns.end());
  const std::set<ColumnId> below(node.inputs[0]->columns.begin(), node.inputs[0]->columns.end());
  const auto hidden = [&](const ExprPtr& e) {
    return AnyNode(*e, [&](const Expr& n) {
      return n.kind == ExprKind::kColumn && below.contains(n.index) && !given.contains(n.index);
    });
  };
  equalities->erase(std::remove_if(equalities->begin() + static_cast<std::ptrdiff_t>(begin),
                                   equalities->end(), hidden),
                    equalities->end());
}

// Gathers terms that are equal, by column.
class Groups {
 public:
  void Add(const Expr& equality, const std::function<bool(const Expr&)>& is_value) {
    const ExprPtr& a = equality.args[0];
    const ExprPtr& b = equality.args[1];
    const bool a_column = StripRelabels(a)->kind == ExprKind::kColumn && !is_value(*a);
    const bool b_column = StripRelabels(b)->kind == ExprKind::kColumn && !is_value(*b);
    if (a_column && b_column) return Join(GroupOf(a), GroupOf(b));
    if (a_column && is_value(*b)) return SetValue(GroupOf(a), b);
    if (b_column && is_value(*a)) return SetValue(GroupOf(b), a);
  }

  std::vector<EqualTerms> Take() {
    std::erase_if(groups_, [](const EqualTerms& g) { return g.columns.empty(); });
    return std::move(groups_);
  }

 private:
  size_t GroupOf(const ExprPtr& column) {
    const ColumnId id = StripRelabels(column)->index;
    const auto [it, is_new] = group_of_.emplace(id, groups_.size());
    if (is_new) groups_.push_back({.columns = {{id, column}}, .value = nullptr});
    return it->second;
  }

  void SetValue(size_t group, const ExprPtr& value) {
    if (groups_[group].value == nullptr) groups_[group].value = value;
  }

  void Join(size_t a, size_t b) {
    if (a == b) return;
    EqualTerms from = std::exchange(groups_[b], {});
    for (EqualTerms::Column& column : from.columns) {
      group_of_[column.id] = a;
      groups_[a].columns.push_back(std::move(column));
    }
    if (from.value != nullptr) SetValue(a, from.value);
  }

  std::vector<EqualTerms> groups_;  // without columns: joined to another
  std::map<ColumnId, size_t> group_of_;
};

}  // namespace

void CollectEqualities(const LogicalNode& node, ExprList* out) {
  const size_t begin = out->size();
  switch (node.kind) {
    case LogicalKind::kScan:
      for (const ExprPtr& e : As<LogicalScan>(node).filters) AppendEqualities(e, out);
      return;
    case LogicalKind::kFilter:
      AppendEqualities(As<LogicalFilter>(node).predicate, out);
      return CollectEqualities(*node.inputs[0], out);
    case LogicalKind::kJoin: {
      const auto& join = As<LogicalJoin>(node);
      if (join.type == JoinType::kFull) return;
      if (join.type == JoinType::kRight) return CollectEqualities(*join.inputs[1], out);
      CollectEqualities(*join.inputs[0], out);
      if (join.type != JoinType::kInner) return;
      if (join.condition != nullptr) AppendEqualities(join.condition, out);
      return CollectEqualities(*join.inputs[1], out);
    }
    case LogicalKind::kProject:
    case LogicalKind::kAggregate:
      if (node.kind == LogicalKind::kAggregate && !As<LogicalAggregate>(node).sets.empty()) return;
      CollectEqualities(*node.inputs[0], out);
      return KeepVisible(node, begin, out);
    case LogicalKind::kSort:
    case LogicalKind::kLimit:
    case LogicalKind::kLock:
    case LogicalKind::kDistinct:
    case LogicalKind::kWindow:
    case LogicalKind::kProjectSet:
    case LogicalKind::kApply:
      return CollectEqualities(*node.inputs[0], out);
    case LogicalKind::kValues:
    case LogicalKind::kFunctionScan:
    case LogicalKind::kCteScan:
    case LogicalKind::kSetOp:
    case LogicalKind::kRecursiveUnion:
    case LogicalKind::kWorkTableScan:
    case LogicalKind::kInsert:
    case LogicalKind::kUpdate:
    case LogicalKind::kDelete:
    case LogicalKind::kMerge:
      return;
  }
}

std::vector<EqualTerms> GroupEqualities(const ExprList& equalities,
                                        const std::function<bool(const Expr&)>& is_value) {
  Groups groups;
  for (const ExprPtr& e : equalities) groups.Add(*e, is_value);
  return groups.Take();
}

ExprPtr MakeEquality(const ExprPtr& a, const ExprPtr& b) {
  const auto plain = [](TypeId type) {
    return ComparesBytes(CollationOf(type)) ? Uncollated(type) : type;
  };
  const FunctionDef* equal = FindOperatorExact("=", a->type.id, b->type.id);
  // A text under "C" has the usual equality.
  if (equal == nullptr) equal = FindOperatorExact("=", plain(a->type.id), plain(b->type.id));
  return equal == nullptr ? nullptr : MakeFunction(equal, Type{TypeId::kBool}, {a, b});
}

}  // namespace steno::sql
