// How a stored tree names the columns of the row that it is about (ADR 44). Pure.
//
// A check or a computed column has their names, so that it holds for each table with those columns,
// such as a partition. Policies, row filters and triggers have their ids. The binder takes names.
#pragma once

#include <string>
#include <string_view>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

Reference OwnColumnNamed(std::string name);

// REQUIRES: `sql` is a tree.
StoredSql WithColumnIds(const StoredSql& sql, const Relation& relation);
// Also for the text of an expression. That of a query stays as it is.
StoredSql WithColumnNames(const StoredSql& sql, const Relation& relation);

// Whether the tree names the column. A whole row does not count.
bool NamesOwnColumn(const StoredSql& sql, std::string_view name);
// Whether it names the column of a relation, or the field of a composite type, by its id.
bool NamesColumnOrField(const StoredSql& sql, DescriptorId owner, uint32_t id);

// Its text(), with each whole row as a ROW(..) of the table's columns.
std::string TextWithPlainRows(const StoredSql& sql, const TableDescriptor& table);

// Makes the table's checks and computed columns follow a column. `to` is empty if it is dropped.
void RenameOwnColumn(std::string_view from, const std::string& to, TableDescriptor* table);

}  // namespace steno::sql
