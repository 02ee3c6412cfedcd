// FactorOr: (a AND b) OR (a AND c) becomes a AND (b OR c), so that `a` can be a join key or select
// an index. DeriveFromOr: if every branch of a join's OR restricts one table, their OR filters that
// table before the join.
#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "sql/expr/routine_calls.h"
#include "sql/optimizer/rules.h"

namespace steno::sql {
namespace {

// Branches are compared with each other, so generated conditions with thousands are left alone.
constexpr size_t kOrTermsMax = 512;

// Returns the conjuncts of each branch, or nothing if `e` is no OR that may be taken apart.
std::vector<ExprList> BranchesOf(const Expr& e) {
  if (e.kind != ExprKind::kOr || VolatilityOf(e) == Volatility::kVolatile || CallsRoutines(e)) {
    return {};
  }
  std::vector<ExprList> branches;
  size_t terms = 0;
  for (const ExprPtr& branch : e.args) {
    SplitConjuncts(branch, &branches.emplace_back());
    terms += branches.back().size();
    if (terms > kOrTermsMax) return {};
  }
  return branches;
}

ExprPtr OrOf(std::vector<ExprList> branches) {
  ExprList args;
  for (ExprList& branch : branches) args.push_back(MakeAnd(std::move(branch)));
  return MakeOr(std::move(args));
}

// Appends the factors of `conjunct`. Returns false if that is `conjunct` itself.
bool AppendFactors(const ExprPtr& conjunct, ExprList* out) {
  std::vector<ExprList> branches = BranchesOf(*conjunct);
  const size_t before = out->size();
  for (const ExprPtr& term : branches.empty() ? ExprList() : branches[0]) {
    const auto is_term = [&term](const ExprPtr& e) { return Equal(*e, *term); };
    const auto has_term = [&](const ExprList& all) { return std::ranges::any_of(all, is_term); };
    if (!std::ranges::all_of(branches, has_term)) continue;
    for (ExprList& branch : branches) std::erase_if(branch, is_term);
    out->push_back(term);
  }
  if (out->size() == before) {
    out->push_back(conjunct);
    return false;
  }
  // A branch without further terms is true.
  if (std::ranges::none_of(branches, &ExprList::empty)) out->push_back(OrOf(std::move(branches)));
  return true;
}

void FactorCondition(ExprPtr* condition) {
  if (*condition == nullptr) return;
  ExprList conjuncts;
  SplitConjuncts(*condition, &conjuncts);
  ExprList factors;
  bool changed = false;
  for (const ExprPtr& conjunct : conjuncts) changed = AppendFactors(conjunct, &factors) || changed;
  if (changed) *condition = MakeAnd(std::move(factors));
}

void FactorBelow(LogicalNode& node) {
  if (node.kind == LogicalKind::kFilter) FactorCondition(&As<LogicalFilter>(node).predicate);
  if (node.kind == LogicalKind::kJoin) FactorCondition(&As<LogicalJoin>(node).condition);
  for (LogicalPtr& input : node.inputs) FactorBelow(*input);
}

bool IsInnerJoin(const LogicalNode& node) {
  return node.kind == LogicalKind::kJoin && As<LogicalJoin>(node).type == JoinType::kInner;
}

// Adds what follows from `branches` to each scan that is inner-joined at or below `node`.
void RestrictScans(const std::vector<ExprList>& branches, LogicalNode& node) {
  if (IsInnerJoin(node)) {
    for (LogicalPtr& input : node.inputs) RestrictScans(branches, *input);
  }
  // Under row security a condition must not see a row before the policies have.
  if (node.kind != LogicalKind::kScan || As<LogicalScan>(node).secured) return;
  const std::set<ColumnId> own(node.columns.begin(), node.columns.end());
  const auto is_foreign = [&own](const ExprPtr& term) {
    const auto is_column = [](const Expr& e) { return e.kind == ExprKind::kColumn; };
    return !AnyNode(*term, is_column) ||
           AnyNode(*term, [&](const Expr& e) { return is_column(e) && !own.contains(e.index); });
  };
  std::vector<ExprList> restricted = branches;
  for (ExprList& branch : restricted) std::erase_if(branch, is_foreign);
  if (std::ranges::any_of(restricted, &ExprList::empty)) return;
  As<LogicalScan>(node).filters.push_back(OrOf(std::move(restricted)));
}

void DeriveBelow(LogicalNode& node) {
  if (IsInnerJoin(node) && As<LogicalJoin>(node).condition != nullptr) {
    ExprList conjuncts;
    SplitConjuncts(As<LogicalJoin>(node).condition, &conjuncts);
    for (const ExprPtr& conjunct : conjuncts) {
      const std::vector<ExprList> branches = BranchesOf(*conjunct);
      if (!branches.empty()) RestrictScans(branches, node);
    }
  }
  for (LogicalPtr& input : node.inputs) DeriveBelow(*input);
}

}  // namespace

void FactorOr(LogicalStatement* statement) {
  ForEachRoot(statement, [](LogicalPtr& root) { FactorBelow(*root); });
}

void DeriveFromOr(LogicalStatement* statement) {
  ForEachRoot(statement, [](LogicalPtr& root) { DeriveBelow(*root); });
}

}  // namespace steno::sql
