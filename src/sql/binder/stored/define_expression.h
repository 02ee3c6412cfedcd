// Makes the definition of a default, a check, a computed column or a condition. Internal to the
// module.
#pragma once

#include <string>

#include "sql/binder/bind_context.h"
#include "sql/binder/scope.h"
#include "sql/binder/stored/lookups.h"
#include "sql/catalog/describe/query_texts.h"

namespace steno::sql {

// Binds one expression over the rows of a place. The place's descriptor must outlive it.
class PlacedExpressionBinder {
 public:
  PlacedExpressionBinder(const DefinitionPlace& place, BindContext* context);
  PlacedExpressionBinder(const PlacedExpressionBinder&) = delete;

  const Scope& scope() const { return scope_; }
  // Without subqueries. Column ids are ordinals, and for NEW they follow those of OLD.
  SqlResult<ExprPtr> Bind(const ast::Expr& written, std::string_view construct);
  // The same for a stored tree, with the conversion to the type of its column.
  SqlResult<ExprPtr> BindStored(const ast::Expr& opened);
  // Returns StoredSql::Tree::text.
  std::string TextOf(const ExprPtr& bound) const;
  // SQL that means the same over the table as it is now.
  std::string ParsableTextOf(const ExprPtr& bound) const;

 private:
  ExprPtr WithMarkedRows(const ExprPtr& bound, bool as_names) const;

  const DefinitionPlace::Kind kind_;
  BindContext& context_;
  TablePtr table_;
  Scope scope_;
};

class ExpressionDefiner {
 public:
  ExpressionDefiner(const DefinitionPlace& place, const FormatSettings& settings,
                    CatalogView* view);

  BindContext& context() { return context_; }
  const Scope& scope() const { return binder_.scope(); }
  SqlResult<ExprPtr> Bind(const ast::Expr& written, std::string_view construct) {
    return binder_.Bind(written, construct);
  }
  // `bound` is the expression after its conversion to the type that it must have. The tree has its
  // own columns by name.
  SqlResult<StoredSql> TreeOf(const ast::Expr& written, const ExprPtr& bound);
  // Returns that tree or, until the cluster can store trees, its text. 55000 for what has none.
  SqlResult<StoredSql> ForCluster(const StoredSql& tree);
  // The same for a policy, a row filter or a trigger, which have columns by id.
  SqlResult<StoredSql> ConditionForCluster(const StoredSql& tree);
  ResolutionLog& log() { return log_; }

 private:
  const DefinitionPlace place_;
  ResolutionLog log_;
  BindContext context_;
  PlacedExpressionBinder binder_;
};

// As in PostgreSQL, VALUE in a check has the "C" of the domain below, and not that of its own.
Type TypeOfValueIn(const TypeDescriptor& domain);

// 55000 until the cluster can store trees. `what`: "a view".
SqlStatus CheckMayStoreTrees(const CatalogView* view, std::string_view what);

}  // namespace steno::sql
