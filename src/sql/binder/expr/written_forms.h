// Remembers how the expressions were written that the binder has simplified, such as an inlined
// call or a field of ROW(..). Under grouping sets, `a` and `f(a)` are different keys, which are
// NULL in different groups, even if both have become `a`.
#pragma once

#include <map>
#include <memory>

#include "sql/expr/expr.h"

namespace steno::sql {

class WrittenForms {
 public:
  // Until then, Note keeps nothing. Later copies share their notes.
  void Enable() { forms_ = std::make_shared<Forms>(); }
  bool is_enabled() const { return forms_ != nullptr; }
  bool empty() const { return forms_ == nullptr || forms_->empty(); }

  // Returns an expression equal to `simplified`, which Of turns into `written`.
  ExprPtr Note(ExprPtr simplified, const ExprPtr& written);
  bool Has(const ExprPtr& e) const { return is_enabled() && forms_->contains(e); }
  // Returns `e` without the noted simplifications.
  ExprPtr Of(const ExprPtr& e) const;
  bool AreSame(const ExprPtr& a, const ExprPtr& b) const { return Equal(*Of(a), *Of(b)); }

 private:
  using Forms = std::map<ExprPtr, ExprPtr>;  // by the identity of the simplified node

  std::shared_ptr<Forms> forms_;
};

}  // namespace steno::sql
