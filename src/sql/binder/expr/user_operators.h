// User-defined operators in expressions. Each becomes a call of its function.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "sql/binder/expr_binder.h"

namespace steno::sql {

// Whether a built-in operator takes the operands as they are, or converts them only among the
// numbers, the strings or the times. The catalog is then not asked for another, so most plans do
// not depend on it.
bool IsSettledOperator(std::string_view name, std::span<const TypeId> operands);

// One use of an operator. The methods return null if it does not mean a user-defined one.
class UserOperator {
 public:
  UserOperator(BindContext* context, ExprBinder* binder, const ast::OperatorName* written,
               int position)
      : context_(*context),
        binder_(*binder),
        written_(written),
        schema_(written->schema),
        name_(written->name),
        position_(position) {}
  // For syntax that implies the operator, such as IN.
  UserOperator(BindContext* context, ExprBinder* binder, std::string_view name, int position)
      : context_(*context), binder_(*binder), name_(name), position_(position) {}

  // Returns whether it means one.
  SqlResult<bool> Find(const ExprList& operands);
  SqlResult<ExprPtr> Apply(ExprList operands);
  SqlResult<ExprPtr> ApplyToElements(const ExprPtr& left, ExprPtr array, bool all);
  SqlResult<ExprPtr> IsDistinct(ExprList operands);
  SqlResult<ExprPtr> NullIf(ExprList operands);

 private:
  struct Overload {
    DefinitionPtr all;  // null: it is built in
    const CatalogDefinition* op = nullptr;
    std::vector<TypeId> types;
  };

  // The operators that the name may mean, without the ones that earlier schemas hide.
  SqlResult<std::vector<Overload>> Overloads(const ExprList& operands) const;
  std::string Signature(const std::vector<TypeId>& types) const;
  // Returns the operator that a stored tree or old text names by its id, if any.
  std::optional<Reference> StoredOperator(const ExprList& operands) const;
  SqlStatus NoteUse(const ExprList& operands) const;
  // The rest require that Find has found one.
  SqlStatus Coerce(ExprList* operands) const;
  SqlResult<ExprPtr> Call(ExprList operands) const;
  SqlResult<ExprPtr> Test(ExprList operands) const;
  SqlStatus CheckRepeatable(const Expr& operand, size_t copies) const;

  BindContext& context_;
  ExprBinder& binder_;
  const ast::OperatorName* const written_ = nullptr;
  const std::string_view schema_;
  const std::string_view name_;
  const int position_;
  Overload found_;  // without polymorphic types
};

}  // namespace steno::sql
