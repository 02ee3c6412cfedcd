// The binder's lookups of names (ADR 44). Internal to the module.
//
// A node of a stored tree answers for itself, and no search path is consulted. For any other node
// the catalog answers, and while a tree is being defined the answer goes into the ResolutionLog.
//
// Names within a tree need no such answers: each item of FROM keeps the names that it and its
// columns had (NameColumns), so Scope finds the same column every time.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sql/binder/bind_context.h"
#include "sql/binder/expr/collations.h"
#include "sql/binder/scope.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/trees/tree_codec.h"
#include "sql/expr/function.h"
#include "sql/stored/resolved.h"
#include "sql/stored/row_lists.h"

namespace steno::sql {

// A column or a field, and the name by which a definition knows it.
struct NamedOrigin {
  Reference origin;  // kText if it has no identity but its name
  Reference name;    // kName
};

// Collects the answers for one tree. The nodes of other trees that are bound meanwhile do no harm,
// because only those of the tree are stored.
class ResolutionLog {
 public:
  // A member of WITH can be bound several times. Encode fails if the answers differ.
  void Note(const ast::Resolution& node, std::vector<Reference> references);
  void NoteAnswer(const Reference& key, std::vector<Reference> answer);
  void AddToAnswer(const Reference& key, const Reference& one);
  // The type that an expression has been converted to for its place.
  void NoteTargetType(Type type);
  // Adds to the list that follows the node's references.
  void NoteColumn(const ast::Resolution& node, const NamedOrigin& column, bool is_used);
  void NoteSchema(const ast::Resolution& item, const std::string& schema);
  // For a node that the binder has made in the place of `node`.
  void MoveNotes(const ast::Resolution& made, const ast::Resolution& node);

  // The ids of columns start again with each statement.
  void BeginStatement();
  void AddItemColumn(ColumnId id, const ast::Resolution& item, NamedOrigin column);
  // The tables of the scope are the rows that the definition is about. It must outlive the binding.
  void SetOwnRows(const Scope* scope) { own_rows_ = scope; }
  // Notes that the definition needs the column, if it is one of an item of FROM.
  void NoteUse(ColumnId id);
  // For the field `name` of a whole row. Returns kText if that name never changes.
  Reference OriginOfField(const Expr& field, const std::string& name) const;
  // The whole rows of subqueries and joins, whose fields have names that never change.
  std::set<ExprPtr>& rows_with_fixed_names() { return rows_with_fixed_names_; }
  // Returns the kOwnRow that has the column, or that is the table; nullopt for any other.
  std::optional<Reference> OwnRowOf(const ScopeColumn* column) const;
  std::optional<Reference> OwnRowOf(const ScopeTable* table) const;
  // The origins of the fields of columns whose type is record.
  std::map<ColumnId, std::vector<Reference>>& record_fields() { return record_fields_; }

  SqlResult<StoredSql> Encode(StoredSql::Form form, const TreeRoots& roots,
                              std::string text = {}) const;

 private:
  struct ListedColumn {
    NamedOrigin column;
    bool is_used = false;
  };
  const ScopeColumn* FindOwnColumn(ColumnId id) const;

  TreeResolutions found_;
  std::map<const ast::Resolution*, std::string> schemas_;
  std::map<const ast::Resolution*, std::vector<ListedColumn>> lists_;
  std::map<ColumnId, std::pair<const ast::Resolution*, NamedOrigin>> item_columns_;
  std::map<ColumnId, std::vector<Reference>> record_fields_;
  std::set<ExprPtr> rows_with_fixed_names_;
  const Scope* own_rows_ = nullptr;
  bool has_conflict_ = false;
};

// These do nothing unless a tree is being defined.
void NoteResolved(const BindContext& context, const ast::Resolution& node, Reference reference);
void NoteColumnUse(const BindContext& context, ColumnId id);
// `column` and `table` are elements of the scope that has them. `table` is null for a bare star.
void NoteColumnRef(const BindContext& context, const ast::ColumnRef& ref,
                   const ScopeColumn& column);
void NoteStar(const BindContext& context, const ast::ColumnRef& star,
              const std::vector<ScopeColumn>& columns, const ScopeTable* table);

// Returns null unless the node that is being bound is of a stored tree with such an answer.
const std::vector<Reference>* FindAnswer(const BindContext& context, const Reference& key);
// The list that NoteColumn has made.
std::vector<NamedOrigin> ListedOrigins(const Resolved& node);

SqlResult<Relation> LookUpRelation(const BindContext& context, const ast::QualifiedName& name);
// The name by which a query knows a relation that has no alias.
const std::string& NameOfItem(const ast::QualifiedName& name, const Relation& relation);
// As BindType.
SqlResult<Type> LookUpType(const BindContext& context, const ast::TypeName& name,
                           TypePtr* domain = nullptr, RowTypes rows = RowTypes::kPermanent);
// As FindCollation. `node` has the name.
SqlResult<FoundCollation> LookUpCollation(const BindContext& context, const ast::Names& name,
                                          const ast::Resolution& node);
// `found` is what the arguments select today. Returns it, unless a stored tree has chosen another
// built-in function or operator of that name before a later release added this one.
SqlResult<ResolvedCall> KeepBuiltInChoice(const BindContext& context, std::string_view name,
                                          bool is_operator, std::span<const TypeId> arguments,
                                          SqlResult<ResolvedCall> found);

// For a relation's visible columns, or a composite type's fields.
std::vector<Reference> OriginsOfColumns(const Relation& relation);
// 42703 if it has been dropped.
SqlResult<std::string> PresentNameOf(const Reference& origin, CatalogView* view);

inline bool KeepsColumnNames(const BindContext& context, const ast::Resolution& item) {
  return item != nullptr || context.resolutions != nullptr;
}
// `*scope` has one item of FROM, with a column for each of `origins`, whose `name` only tells the
// call. In a stored tree the columns have their present names, and get those that they had; the
// ones that it does not use are hidden. Otherwise the first `aliased` have their aliases.
SqlStatus NameColumns(const BindContext& context, const ast::Resolution& item,
                      std::vector<NamedOrigin> origins, size_t aliased, Scope* scope);
// The same for a table or a view, if KeepsColumnNames.
SqlStatus NameColumns(const BindContext& context, const ast::QualifiedName& name,
                      const Relation& relation, size_t aliased, Scope* scope);

// Old text has a whole row as ROW(a, b, marker): see stored/row_lists.h.
bool IsRowList(const ast::RowExpr& e);

}  // namespace steno::sql
