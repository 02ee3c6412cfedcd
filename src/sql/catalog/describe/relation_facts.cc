#include "sql/catalog/describe/relation_facts.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sql/catalog/replication/publications.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/catalog/rows/partition_bounds.h"
#include "sql/catalog/rows/partition_hash.h"
#include "sql/catalog/temporary.h"
#include "sql/expr/stored_relations.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"
#include "sql/types/text/collation_names.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// Returns none for a whole table without generated columns. Only this list tells a subscriber of
// PostgreSQL 18 which of those are published.
std::vector<Datum> PublishedColumnNumbers(const Coverage& covered) {
  std::vector<Datum> numbers;
  if (covered.entry != nullptr) {
    for (const uint32_t id : covered.entry->columns) numbers.push_back(Datum::Int(id));
  }
  if (!numbers.empty()) return numbers;
  bool has_generated = false;
  for (const ColumnDescriptor& column : covered.published->columns) {
    if (column.hidden || column.state != ElementState::kPublic) continue;
    has_generated = has_generated || column.computed;
    if (covered.Publishes(column)) numbers.push_back(Datum::Int(column.id));
  }
  if (!has_generated) numbers.clear();
  return numbers;
}

class SnapshotFacts final : public RelationFacts {
 public:
  SnapshotFacts(const CatalogSnapshot* snapshot, const SnapshotIndex* index, QueryTextsMaker texts,
                const DefinitionTexts* definitions)
      : snapshot_(*snapshot), index_(*index), make_texts_(texts), definitions_(*definitions) {}

  std::optional<std::vector<Row>> PublicationTables(uint32_t database,
                                                    std::string_view name) const override {
    const Publication* const found = FindPublication(PublicationsOf(snapshot_, database), name);
    if (found == nullptr) return std::nullopt;
    std::vector<Row> rows;
    for (const Coverage& covered : PublishedTablesOf(snapshot_, database, *found)) {
      Row& row = rows.emplace_back(3);
      row[0] = Datum::Int(covered.published->id);
      std::vector<Datum> columns = PublishedColumnNumbers(covered);
      if (!columns.empty()) {
        row[1] = Datum::FromArray(ArrayValue::Of(TypeId::kInt2, std::move(columns), 0));
      }
      if (covered.entry == nullptr) continue;
      const StoredSql& filter = covered.entry->filter;
      if (!filter.empty()) row[2] = Datum::String(NodeTreeOf(covered.entry->table, filter));
    }
    return rows;
  }

  uint32_t ReplicaIdentityIndex(uint32_t oid) const override {
    const TableDescriptor* const table = Find(oid);
    const IndexDescriptor* const index = table == nullptr ? nullptr : IdentityIndexOf(*table);
    return index == nullptr ? 0 : index->oid;
  }

  std::optional<TreePlace> PlaceInTree(uint32_t oid) const override {
    const auto index = index_.indexes.find(oid);
    const bool is_index = index != index_.indexes.end();
    const TableDescriptor* const table = is_index ? index->second.first : Find(oid);
    if (table == nullptr) return std::nullopt;
    TreePlace place;
    place.parent = is_index ? index->second.second->inherited_from : table->partition_of;
    place.is_leaf = !table->is_partitioned();
    if (place.is_leaf && place.parent == 0) return std::nullopt;
    for (const Partition& partition : table->partitioning.partitions) {
      if (!is_index) place.children.push_back(partition.id);
      for (const IndexDescriptor& below : Find(partition.id)->indexes) {
        if (below.inherited_from == oid) place.children.push_back(below.oid);
      }
    }
    std::ranges::sort(place.children);
    return place;
  }

  std::optional<std::string> PartitionKey(uint32_t oid) const override {
    const TableDescriptor* const table = Find(oid);
    if (table == nullptr || !table->is_partitioned()) return std::nullopt;
    return definitions_.PartitionKey(*table);
  }

  std::optional<std::string> PartitionCondition(uint32_t oid,
                                                const FormatSettings& settings) const override {
    std::vector<std::string> parts;
    for (const TableDescriptor* table = Find(oid); table != nullptr && table->partition_of != 0;) {
      const TableDescriptor& parent = *Find(table->partition_of);
      const auto own = std::ranges::find(parent.partitioning.partitions, table->id, &Partition::id);
      std::vector<std::string> keys;
      for (const uint32_t id : parent.partitioning.column_ids) {
        const ColumnDescriptor& key = parent.columns[static_cast<size_t>(parent.OrdinalOf(id))];
        keys.push_back(key.hidden ? definitions_.Default(key, parent) : QuoteIdentifier(key.name));
      }
      // Its literals have markers for labels and types.
      std::string condition =
          ShownSql(BoundCondition(parent, keys, *own, settings), definitions_.names());
      if (!condition.empty()) parts.insert(parts.begin(), std::move(condition));
      table = &parent;
    }
    if (parts.empty()) return std::nullopt;
    return parts.size() == 1 ? parts[0] : fmt::format("({})", fmt::join(parts, " AND "));
  }

  SqlResult<uint64_t> HashOfKey(uint32_t oid, const std::vector<Type>& types,
                                const std::vector<Datum>& key) const override {
    const TableDescriptor* const table = Find(oid);
    if (table == nullptr || table->partitioning.strategy != 'h') {
      return errors::InvalidParameterValue("the relation is not a hash partitioned table");
    }
    const std::vector<Type> wanted = PartitionKeyTypes(*table);
    if (!std::ranges::equal(wanted, types, {}, &Type::id, &Type::id)) {
      return errors::InvalidParameterValue("the values do not match the partition key");
    }
    return PartitionHash(wanted, key);
  }

  int UpdatableEvents(uint32_t oid, bool with_triggers) const override {
    constexpr int kUpdate = 4;
    constexpr int kInsert = 8;
    constexpr int kDelete = 16;
    constexpr int kAll = kUpdate | kInsert | kDelete;
    if (const TableDescriptor* table = Find(oid)) return table->is_materialized_view() ? 0 : kAll;
    const auto view = std::ranges::find(snapshot_.views, oid, &ViewDescriptor::id);
    if (view == snapshot_.views.end()) return 0;
    int events = (*view)->updatable ? kAll : 0;
    for (const TriggerDescriptor& trigger : (*view)->triggers) {
      if (!with_triggers || trigger.timing != 'i') continue;
      events |= (trigger.updates ? kUpdate : 0) | (trigger.inserts ? kInsert : 0) |
                (trigger.deletes ? kDelete : 0);
    }
    return events;
  }

  bool IsColumnUpdatable(uint32_t oid, int column, bool with_triggers) const override {
    if (column <= 0) return false;
    if (const TableDescriptor* table = Find(oid)) return !table->is_materialized_view();
    const auto found = index_.by_id.find(oid);
    if (found == index_.by_id.end() || AsView(found->second) == nullptr) return false;
    ViewDescriptor view = *AsView(found->second);
    const auto is_replaced = [&](bool TriggerDescriptor::* event) {
      return with_triggers && std::ranges::any_of(view.triggers, [&](const TriggerDescriptor& one) {
               return one.timing == 'i' && one.*event;
             });
    };
    // PostgreSQL also requires that rows can be deleted.
    if (is_replaced(&TriggerDescriptor::updates) &&
        (view.updatable || is_replaced(&TriggerDescriptor::deletes)))
      return true;
    if (!view.updatable || make_texts_ == nullptr) return false;
    if (texts_ == nullptr) texts_ = make_texts_(&snapshot_);
    view.triggers.clear();
    return texts_->IsAssignable(view, static_cast<size_t>(column) - 1);
  }

  std::optional<bool> MethodProperty(uint32_t oid, std::string_view property) const override {
    const auto* const method = std::ranges::find(kIndexMethods, oid, &IndexMethod::oid);
    if (method == std::end(kIndexMethods)) return std::nullopt;
    const auto is_one_of = [&](std::initializer_list<std::string_view> names) {
      return std::ranges::count(names, method->name) > 0;
    };
    if (property == "can_order" || property == "can_unique") return is_one_of({"btree"});
    if (property == "can_multi_col") return is_one_of({"btree", "gist", "gin", "brin"});
    if (property == "can_exclude") return is_one_of({"btree", "hash", "gist", "spgist"});
    if (property == "can_include") return is_one_of({"btree", "gist", "spgist"});
    return std::nullopt;
  }

  std::optional<bool> IndexProperty(uint32_t oid, int column,
                                    std::string_view property) const override {
    const auto found = index_.indexes.find(oid);
    if (found == index_.indexes.end()) return std::nullopt;
    const IndexDescriptor& index = *found->second.second;
    const bool ordered = MethodOf(index).name == "btree";
    std::map<std::string_view, bool> known = {{"clusterable", ordered},
                                              {"index_scan", !index.inverted},
                                              {"bitmap_scan", true},
                                              {"backward_scan", ordered}};
    if (static_cast<size_t>(column) > index.columns.size()) return std::nullopt;
    if (column > 0) {
      const IndexColumn& part = index.columns[static_cast<size_t>(column) - 1];
      const bool nulls_first = part.descending != part.nulls_moved;
      known = {{"asc", ordered && !part.descending},
               {"desc", ordered && part.descending},
               {"nulls_first", ordered && nulls_first},
               {"nulls_last", ordered && !nulls_first},
               {"orderable", ordered},
               {"distance_orderable", false},
               {"returnable", ordered},
               {"search_array", ordered},
               {"search_nulls", ordered}};
    }
    const auto answer = known.find(property);
    return answer == known.end() ? std::nullopt : std::optional(answer->second);
  }

  uint32_t TemporarySchema() const override {
    const bool has =
        std::ranges::count(snapshot_.schemas, kTemporarySchemaId, &SchemaDescriptor::id) > 0;
    return has ? kTemporarySchemaId : 0;
  }

  std::vector<uint32_t> KeysGroupedBy(uint32_t oid) const override {
    std::vector<uint32_t> keys;
    if (make_texts_ == nullptr) return keys;
    if (texts_ == nullptr) texts_ = make_texts_(&snapshot_);
    const auto all = index_.routines.find(oid);
    const std::set<DescriptorId> tables =
        all == index_.routines.end()
            ? texts_->TablesGroupedByKeyIn(oid)
            : texts_->TablesGroupedByKeyIn(*all->second, *all->second->Find(oid));
    for (const DescriptorId id : tables) {
      for (const ConstraintDescriptor& key : FindTableById(snapshot_, id)->constraints) {
        if (key.kind == ConstraintDescriptor::Kind::kPrimaryKey) keys.push_back(key.oid);
      }
    }
    return keys;
  }

  std::optional<std::string> ParameterDefault(uint32_t oid, int64_t number) const override {
    const auto found = index_.routines.find(oid);
    if (found == index_.routines.end()) return std::nullopt;
    const std::vector<Routine::Parameter>& parameters = found->second->Find(oid)->parameters;
    if (number < 1 || number > std::ssize(parameters)) return std::nullopt;
    const StoredSql& value = parameters[static_cast<size_t>(number) - 1].default_expr;
    if (value.empty()) return std::nullopt;
    return definitions_.Expression(value, {}, {.on_lines = false});
  }

  uint32_t CollationOfType(TypeId type) const override {
    return CollationOidOf(snapshot_, IsTrueArray(type) ? ElementOf(type) : type);
  }

  std::optional<std::string> VersionOfCollation(uint32_t oid) const override {
    if (const NamedCollation* const known = FindNamedCollation(oid))
      return CollationVersion(known->rules);
    const CollationDescriptor* const own = FindOwnCollation(snapshot_, oid);
    if (own == nullptr) return std::nullopt;
    return CollationVersion(own->rules);
  }

  bool IsSuperuser(uint32_t role) const override { return snapshot_.roles->IsSuperuser(role); }

  bool HasRowSecurity(uint32_t oid, uint32_t role) const override {
    const TableDescriptor* const table = Find(oid);
    return table != nullptr &&
           PoliciesHold(*snapshot_.roles, role, *table, snapshot_.AccessOf(oid));
  }

 private:
  const TableDescriptor* Find(uint32_t oid) const {
    const auto found = index_.by_id.find(oid);
    return found == index_.by_id.end() ? nullptr : AsTable(found->second).get();
  }

  const CatalogSnapshot& snapshot_;
  const SnapshotIndex& index_;
  const QueryTextsMaker make_texts_;
  const DefinitionTexts& definitions_;
  mutable std::unique_ptr<QueryTexts> texts_;  // made on first use
};

}  // namespace

std::unique_ptr<RelationFacts> MakeRelationFacts(const CatalogSnapshot* snapshot,
                                                 const SnapshotIndex* index, QueryTextsMaker texts,
                                                 const DefinitionTexts* definitions) {
  return std::make_unique<SnapshotFacts>(snapshot, index, texts, definitions);
}

}  // namespace steno::sql
