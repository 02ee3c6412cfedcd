#include "sql/binder/expr/written_forms.h"

#include <memory>
#include <utility>

namespace steno::sql {

ExprPtr WrittenForms::Note(ExprPtr simplified, const ExprPtr& written) {
  if (!is_enabled()) return simplified;
  // The node may also be an argument of `written`.
  ExprPtr own = std::make_shared<Expr>(*simplified);
  forms_->emplace(own, Of(written));
  return own;
}

ExprPtr WrittenForms::Of(const ExprPtr& e) const {
  if (empty()) return e;
  if (const auto found = forms_->find(e); found != forms_->end()) return found->second;
  ExprList args;
  args.reserve(e->args.size());
  for (const ExprPtr& arg : e->args) args.push_back(Of(arg));
  if (args == e->args) return e;
  auto copy = std::make_shared<Expr>(*e);
  copy->args = std::move(args);
  return copy;
}

}  // namespace steno::sql
