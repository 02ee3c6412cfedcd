// Finds subqueries that one SELECT has several times. Each is bound to a column or parameter of its
// own, so a key of GROUP BY or of a window would not be equal to its repetition. Pure.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "sql/expr/expr.h"

namespace steno::sql {

class RepeatedSubqueries {
 public:
  // `value` is the column or parameter of the subquery that is written as `text`.
  void Note(std::string text, const ExprPtr& value) {
    const auto [first, is_new] = by_text_.try_emplace(std::move(text), value);
    if (!is_new) first_[{value->kind, value->index}] = first->second;
  }

  bool empty() const { return first_.empty(); }

  // Like Equal, but subqueries with the same text are equal too.
  bool Match(const ExprPtr& a, const ExprPtr& b) const {
    if (empty() || a->args.size() != b->args.size()) return Equal(*a, *b);
    return Equal(*WithFirst(a), *WithFirst(b));
  }

 private:
  ExprPtr WithFirst(const ExprPtr& e) const {
    return Rewrite(e, [this](const ExprPtr& node) {
      const auto first = first_.find({node->kind, node->index});
      return first == first_.end() ? nullptr : first->second;
    });
  }

  std::map<std::string, ExprPtr> by_text_;
  std::map<std::pair<ExprKind, int>, ExprPtr> first_;  // by the value of a repetition
};

}  // namespace steno::sql
