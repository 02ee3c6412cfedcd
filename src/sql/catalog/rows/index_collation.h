// The COLLATE of an index column that compares as the table's column does, such as "C" on text.
// It changes no key, but definitions show it, because the two can differ in PostgreSQL. Pure.
#pragma once

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/collation_names.h"

namespace steno::sql {

// Returns the built-in collation `oid` if it is not the column's own but compares like it, or else
// null. ALTER COLUMN TYPE can change the answer.
inline const NamedCollation* EquivalentCollation(uint32_t oid, const ColumnDescriptor& column) {
  const NamedCollation* const named = oid == 0 ? nullptr : FindNamedCollation(oid);
  const TypeId type = column.type.id;
  const bool is_text = IsCollatable(type) || type == TypeId::kName || IsCitext(type);
  if (named == nullptr || !is_text) return nullptr;
  const uint32_t of_type = type == TypeId::kName ? kCCollationOid : kDefaultCollationOid;
  if (oid == (column.collation != 0 ? column.collation : of_type)) return nullptr;
  const Collation rules = named->rules == kCCollation ? Collation::kDefault : named->rules;
  return rules == CollationOf(type) ? named : nullptr;
}

// Returns null if the definition shows none for the index's column at `place`. PostgreSQL restores
// a dump only if the indexes of partitions have the collations of their parent's, and if a unique
// one has those of the partition keys. Here equivalent collations are enough.
const NamedCollation* ShownCollation(const CatalogSnapshot& snapshot, const TableDescriptor& table,
                                     const IndexDescriptor& index, size_t place);

}  // namespace steno::sql
