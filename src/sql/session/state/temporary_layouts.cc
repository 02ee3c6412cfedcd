#include "sql/session/state/temporary_layouts.h"

#include <fmt/format.h>

#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/field_layout.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlStatus TemporaryLayouts::Check(CatalogView* view, const TemporaryStore& store) {
  if (!store.is_open()) return {};
  for (const Dependency& used : view->dependencies()) {
    if (!IsTemporary(used.id) || used.kind != Dependency::Kind::kTable) continue;
    ASSIGN_OR_RETURN(const TablePtr table,
                     used.prunable ? view->FindPrunable(used.id) : view->FindTable(used.id));
    for (const ColumnDescriptor& column : table->columns)
      RETURN_IF_ERROR(CheckType(*table, column.type.id, *view, store));
  }
  return {};
}

SqlStatus TemporaryLayouts::CheckType(const TableDescriptor& table, TypeId id,
                                      const CatalogView& view, const TemporaryStore& store) {
  if (!IsOwnType(id)) return {};
  const TypePtr type = view.KnownType(static_cast<DescriptorId>(EnumOf(id)));
  if (type == nullptr || !type->composite) return {};
  TypePtr& last = types_[table.id][type->id];
  // An older version follows a rollback, which has undone the rows too.
  if (last != nullptr && last->version <= type->version && !HasSameFields(*last, *type)) {
    const auto page =
        store.Scan(kv::keys::IndexSpan(table.id, table.primary().id), {.max_rows = 1});
    if (!page.has_value()) return FromKvError(page.error());
    if (!page->rows.rows.empty()) {
      return errors::Make(
                 sqlstate::kObjectNotInPrerequisiteState,
                 fmt::format(R"(another session has changed type "{}" of temporary table "{}")",
                             type->name, table.name))
          .WithHint("Truncate or drop the table.");
    }
  }
  last = type;
  for (const TypeField& field : type->fields)
    RETURN_IF_ERROR(CheckType(table, field.type.id, view, store));
  return {};
}

void TemporaryLayouts::Follow(const std::map<DescriptorId, Relation>& relations) {
  if (types_.empty()) return;
  for (const auto& [id, relation] : relations) {
    const TypePtr type = AsType(relation) != nullptr ? AsType(relation) : RowTypeOf(relation);
    if (type == nullptr) continue;
    for (auto& [table, held] : types_) {
      const auto last = held.find(type->id);
      if (last == held.end()) continue;
      if (relations.contains(table) || HasSameFields(*last->second, *type)) last->second = type;
    }
  }
}

void TemporaryLayouts::Prune(const TemporaryStore& store) {
  std::erase_if(types_, [&](const auto& entry) {
    const auto stored = store.Get(kv::keys::Descriptor(entry.first));
    return stored.has_value() && !stored->value.has_value();
  });
}

}  // namespace steno::sql
