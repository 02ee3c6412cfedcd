#include "sql/search/rewrite.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <vector>

#include "sql/types/errors.h"
#include "sql/types/limits.h"
#include "sql/types/text/ts_query.h"

namespace steno::sql {
namespace {

struct QueryTree {
  TsItem item;
  std::vector<QueryTree> operands = {};  // from right to left
  int height = 1;
  bool is_substitute = false;

  bool commutes() const {
    return item.kind == TsItem::Kind::kAnd || item.kind == TsItem::Kind::kOr;
  }
};

// PostgreSQL's order, which shows in the result.
int CompareTrees(const QueryTree& a, const QueryTree& b) {
  if (const int order = CompareTsItems(a.item, b.item)) return order;
  if (a.operands.size() != b.operands.size()) return a.operands.size() > b.operands.size() ? -1 : 1;
  for (size_t i = 0; i < a.operands.size(); ++i) {
    if (const int order = CompareTrees(a.operands[i], b.operands[i])) return order;
  }
  return b.item.distance - a.item.distance;
}

bool TreePrecedes(const QueryTree& a, const QueryTree& b) {
  return CompareTrees(a, b) < 0;
}

void SortOperands(QueryTree* tree) {
  for (QueryTree& operand : tree->operands) SortOperands(&operand);
  if (tree->commutes()) std::ranges::stable_sort(tree->operands, TreePrecedes);
}

void ReverseOperands(QueryTree* tree) {
  for (QueryTree& operand : tree->operands) ReverseOperands(&operand);
  std::ranges::reverse(tree->operands);
}

// `canonical`: a chain of & or of | is one node with sorted operands. REQUIRES: !items.empty().
SqlResult<QueryTree> TreeOfQuery(const TsItems& items, bool canonical) {
  std::vector<QueryTree> stack;
  for (const TsItem& item : items) {
    QueryTree node{item};
    const size_t first = stack.size() - (item.is_operand() ? 0 : item.is_binary() ? 2 : 1);
    for (size_t i = first; i < stack.size(); ++i) {
      QueryTree& operand = stack[i];
      const bool merges = canonical && node.commutes() && operand.item.kind == item.kind;
      node.height = std::max(node.height, operand.height + (merges ? 0 : 1));
      if (!merges) {
        node.operands.push_back(std::move(operand));
      } else if (i == first) {
        node.operands = std::move(operand.operands);
      } else {
        std::ranges::move(operand.operands, std::back_inserter(node.operands));
      }
    }
    if (node.height > kNestingMax) {
      return errors::Make(sqlstate::kStatementTooComplex, "tsquery is nested too deeply");
    }
    stack.resize(first);
    stack.push_back(std::move(node));
  }
  ReverseOperands(&stack.back());
  if (canonical) SortOperands(&stack.back());
  return std::move(stack.back());
}

// Groups the operands of a chain as PostgreSQL does.
void AppendTree(const QueryTree& tree, TsItems* items) {
  const size_t count = tree.operands.size();
  for (size_t i = 2; i < count; ++i) AppendTree(tree.operands[i], items);
  for (size_t i = std::min<size_t>(count, 2); i > 0; --i) AppendTree(tree.operands[i - 1], items);
  items->insert(items->end(), std::max<size_t>(count, 2) - 1, tree.item);
}

struct QueryRewriter {
  QueryTree target;
  std::optional<QueryTree> substitute = {};
  int64_t replacements_left = 0;  // negative once the result would be too large

  std::optional<QueryTree> NextSubstitute() {
    return --replacements_left < 0 ? std::nullopt : substitute;
  }

  // Returns nullopt if nothing is left.
  std::optional<QueryTree> Apply(QueryTree tree) {
    if (tree.is_substitute) return tree;
    if (CompareTrees(tree, target) == 0) return NextSubstitute();
    if (tree.item.is_operand()) return tree;
    if (tree.commutes() && tree.item.kind == target.item.kind &&
        std::ranges::includes(tree.operands, target.operands, TreePrecedes)) {
      std::vector<QueryTree> others;
      std::ranges::set_difference(tree.operands, target.operands, std::back_inserter(others),
                                  TreePrecedes);
      if (std::optional<QueryTree> next = NextSubstitute()) others.push_back(*std::move(next));
      tree.operands = std::move(others);
      SortOperands(&tree);
    }
    for (QueryTree& operand : std::exchange(tree.operands, {})) {
      if (auto kept = Apply(std::move(operand))) tree.operands.push_back(*std::move(kept));
    }
    if (tree.operands.empty()) return std::nullopt;
    if (tree.operands.size() == 1 && tree.item.is_binary()) return std::move(tree.operands[0]);
    return tree;
  }
};

}  // namespace

SqlResult<Datum> RewriteTsQuery(const Datum& query, const Datum& target, const Datum& substitute) {
  constexpr size_t kAddedBytesMax = 4 << 20;
  const TsItems items = ItemsOf(query);
  const TsItems wanted = ItemsOf(target);
  if (items.empty() || wanted.empty()) return query;
  QueryRewriter rewriter;
  rewriter.replacements_left = static_cast<int64_t>(kAddedBytesMax / substitute.as_string().size());
  ASSIGN_OR_RETURN(rewriter.target, TreeOfQuery(wanted, /*canonical=*/true));
  if (const TsItems added = ItemsOf(substitute); !added.empty()) {
    ASSIGN_OR_RETURN(rewriter.substitute, TreeOfQuery(added, /*canonical=*/false));
    rewriter.substitute->is_substitute = true;
  }
  ASSIGN_OR_RETURN(QueryTree tree, TreeOfQuery(items, /*canonical=*/true));
  const std::optional<QueryTree> rewritten = rewriter.Apply(std::move(tree));
  if (rewriter.replacements_left < 0) {
    return errors::Make(sqlstate::kProgramLimitExceeded, "tsquery is too large");
  }
  TsItems result;
  if (rewritten.has_value()) AppendTree(*rewritten, &result);
  return MakeTsQuery(result);
}

}  // namespace steno::sql
