#include "sql/binder/expr/written_forms.h"

#include <memory>
#include <utility>

namespace steno::sql {

ExprPtr WrittenForms::Note(ExprPtr simplified, ExprPtr source) {
  if (!is_enabled()) return simplified;
  // The fields of `(row).*` share their row, so nesting doubles the size of a form at each level.
  constexpr size_t kNodesMax = 10'000;
  ExprPtr written = Of(source);
  if (CountNodes(*written, kNodesMax) >= kNodesMax) written = source;
  // The node may also be an operand of `source`.
  ExprPtr own = std::make_shared<Expr>(*simplified);
  forms_->emplace(own, Form{std::move(simplified), std::move(source), std::move(written)});
  return own;
}

const WrittenForms::Form* WrittenForms::Find(const ExprPtr& e) const {
  if (!is_enabled()) return nullptr;
  const auto found = forms_->find(e);
  return found == forms_->end() ? nullptr : &found->second;
}

ExprPtr WrittenForms::Of(const ExprPtr& e) const {
  if (empty()) return e;
  if (const Form* const form = Find(e)) return form->written;
  ExprList args;
  args.reserve(e->args.size());
  for (const ExprPtr& arg : e->args) args.push_back(Of(arg));
  if (args == e->args) return e;
  auto copy = std::make_shared<Expr>(*e);
  copy->args = std::move(args);
  return copy;
}

}  // namespace steno::sql
