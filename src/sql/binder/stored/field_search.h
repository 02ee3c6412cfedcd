// Stored SQL takes the fields of a row by name, so a rename has to find and rewrite these uses.
// Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "sql/catalog/catalog_view.h"
#include "sql/expr/expr.h"
#include "sql/parser/ast.h"

namespace steno::sql {

// Renames a composite type's field, or a column, which is also a field of its relation's row type.
struct FieldRename {
  DescriptorId type = 0;  // the composite type, or the RowTypeId of the relation
  std::string from;
  std::string to;
  std::optional<Relation> relation = {};  // with the old name
  uint32_t column = 0;
  bool only_finds = false;  // the caller only asks what takes the field, and stores nothing
  std::optional<size_t> dropped_position = {};  // set if the field is about to be dropped

  // Returns false if printed SQL certainly neither takes the field nor joins by the column's name.
  bool MayAffect(const StoredSql& sql) const;
  // Whether the field `name` of the value `row` is this one. `view` is needed for a function call.
  SqlResult<bool> IsField(const Expr& row, const std::string& name, CatalogView* view) const;
};

// Collects the uses of a field while a tree is bound.
struct FieldSearch {
  const FieldRename* rename = nullptr;
  // Some are of other trees, which may be gone, so they are only compared.
  std::set<const std::string*> uses = {};
  // The calls whose rows the current statement's columns of type record hold.
  std::map<int, Expr> calls = {};

  void NoteColumn(int column, const Expr& value);
  const Expr& SourceOf(const Expr& row) const;
  // `written` is the name in the tree.
  SqlStatus Note(const Expr& row, const std::string& written, CatalogView* view);
  // 0A000 if the cast gives a dropped field a value by its position.
  SqlStatus CheckCast(const Expr& operand, TypeId target, CatalogView* view) const;
  bool IsIn(const ast::Query& query) const;
  bool IsIn(const ast::Statement& statement) const;
  // These two return whether the tree has any use.
  bool Rename(ast::Query* query) const;
  bool Rename(ast::Statement* statement) const;
};

}  // namespace steno::sql
