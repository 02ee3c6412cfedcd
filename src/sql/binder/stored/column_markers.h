// Stored expressions that name their table's columns by number, and so follow a rename. Pure.
#pragma once

#include <memory>

#include "sql/binder/standalone.h"
#include "sql/stored/reference.h"

namespace steno::sql {

// REQUIRES: column ids are ordinals.
inline StoredSql StoredWithColumnMarkers(const ExprPtr& bound, const TableDescriptor& table) {
  const ExprPtr marked = Rewrite(bound, [&](const ExprPtr& node) -> ExprPtr {
    if (node->kind != ExprKind::kColumn) return nullptr;
    auto column = std::make_shared<Expr>(*node);
    column->name = ToMarker(
        {Reference::Kind::kColumn, table.id, table.columns[static_cast<size_t>(node->index)].id});
    return column;
  });
  return StoredText(marked);
}

}  // namespace steno::sql
