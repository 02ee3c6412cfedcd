#include "sql/session/state/temporary_layouts.h"

#include <fmt/format.h>

#include <algorithm>

#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/field_layout.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlStatus TemporaryLayouts::Check(CatalogView* view, const TemporaryStore& store) {
  if (!store.is_open()) return {};
  for (const Dependency& used : view->dependencies()) {
    if (views_.contains(used.id)) {
      ASSIGN_OR_RETURN(const Relation relation, view->FindRelation(used.id));
      if (const ViewPtr one = AsView(relation)) RETURN_IF_ERROR(CheckNames(*one, *view));
    }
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
        store.Scan(kv::keys::IndexSpan(table.key_id(), table.primary().id), {.max_rows = 1});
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

SqlStatus TemporaryLayouts::CheckNames(const ViewDescriptor& view, const CatalogView& catalog) {
  ViewTypes& seen = views_.at(view.id);
  // A rollback has brought back an older query.
  if (seen.query != view.query.text) seen = {view.query.text, {}};
  for (const TypePtr& type : catalog.types()) {
    TypePtr& first = seen.types[type->id];
    if (first == nullptr || first->version > type->version) first = type;
    for (size_t i = 0; first != type && i < first->fields.size(); ++i) {
      const std::string& name = first->fields[i].name;
      const auto now = std::ranges::find(type->fields, name, &TypeField::name);
      if (now == type->fields.end() ||
          FieldIdAt(*type, static_cast<size_t>(now - type->fields.begin())) ==
              FieldIdAt(*first, i) ||
          seen.query.is_tree() ||
          seen.query.bytes().find(")." + QuoteIdentifier(name)) == std::string::npos) {
        continue;
      }
      return errors::Make(
                 sqlstate::kObjectNotInPrerequisiteState,
                 fmt::format(R"(another session has changed type "{}" of temporary view "{}")",
                             type->name, view.name))
          .WithHint("Drop the view, and create it again.");
    }
  }
  return {};
}

void TemporaryLayouts::Follow(const std::map<DescriptorId, Relation>& relations,
                              const CatalogView& view) {
  for (const auto& [id, relation] : relations) {
    const ViewPtr changed = IsTemporary(id) ? AsView(relation) : nullptr;
    if (changed == nullptr || views_[id].query == changed->query.text) continue;
    ViewTypes& seen = views_[id] = {changed->query.text, {}};
    for (const TypePtr& type : view.types()) seen.types[type->id] = type;
    for (const auto& [other_id, other] : relations) {
      const TypePtr type = AsType(other) != nullptr ? AsType(other) : RowTypeOf(other);
      if (type != nullptr) seen.types[type->id] = type;
    }
  }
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
  const auto is_dropped = [&](const auto& entry) {
    const auto stored = store.Get(kv::keys::Descriptor(entry.first));
    return stored.has_value() && !stored->value.has_value();
  };
  std::erase_if(types_, is_dropped);
  std::erase_if(views_, is_dropped);
}

}  // namespace steno::sql
