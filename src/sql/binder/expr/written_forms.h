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
  struct Form {
    ExprPtr simplified;  // may have a form of its own
    ExprPtr source;      // the call or field; its operands are simplified
    ExprPtr written;     // the same with operands as they were written
  };

  // Until then, Note keeps nothing. Later copies share their notes.
  void Enable() { forms_ = std::make_shared<Forms>(); }
  bool is_enabled() const { return forms_ != nullptr; }
  bool empty() const { return forms_ == nullptr || forms_->empty(); }

  // Returns an expression equal to `simplified`, which remembers `source`.
  ExprPtr Note(ExprPtr simplified, ExprPtr source);
  // Returns null unless Note has returned `e`.
  const Form* Find(const ExprPtr& e) const;
  // Returns `e` without the noted simplifications.
  ExprPtr Of(const ExprPtr& e) const;
  bool AreSame(const ExprPtr& a, const ExprPtr& b) const { return Equal(*Of(a), *Of(b)); }

 private:
  using Forms = std::map<ExprPtr, Form>;  // by the identity of Note's result

  std::shared_ptr<Forms> forms_;
};

}  // namespace steno::sql
