#include "sql/schema/table/stored_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "base/scoped_value.h"
#include "kv/api/history_epoch.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/field_layout.h"
#include "sql/catalog/references.h"
#include "sql/expr/routine_calls.h"
#include "sql/schema/alter/row_work.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/table/column_users.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

struct FieldHolders {
  DescriptorId changed = 0;               // the type that loses the field
  size_t position = 0;                    // of the field
  std::map<DescriptorId, TypePtr> types;  // that type, and those that contain it
  std::map<DescriptorId, Relation> relations;
  std::optional<Relation> obstacle;
  bool locks = true;  // whether the relations are locked as they are found

  // Returns null unless the type, or its element type, is among `types`.
  const TypeDescriptor* Find(TypeId type) const {
    if (!IsOwnType(type)) return nullptr;
    const auto found = types.find(static_cast<DescriptorId>(EnumOf(type)));
    return found == types.end() ? nullptr : found->second.get();
  }
};

TypePtr TypeOfFieldHolder(const Relation& holder) {
  return AsType(holder) != nullptr ? AsType(holder) : RowTypeOf(holder);
}

Task<SqlResult<std::optional<Relation>>> ReadFieldHolder(DescriptorId id, bool locks,
                                                         SchemaContext* context) {
  if (locks) {
    CO_ASSIGN_OR_RETURN(Relation locked, co_await LockRelation(id, context));
    co_return std::optional<Relation>(std::move(locked));
  }
  CO_ASSIGN_OR_RETURN(auto stored,
                      co_await Catalog::ReadDescriptor(context->txn, id, /*lock=*/false));
  if (!stored.has_value()) co_return std::optional<Relation>();
  co_return RelationOf(*std::move(stored));
}

Task<SqlStatus> AddFieldHolders(TypePtr type, FieldHolders* holders, SchemaContext* context) {
  if (type == nullptr || !holders->types.emplace(type->id, type).second) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto users, co_await DependentsOf(context->txn, type->id));
  for (const DependencyEntry& user : users) {
    using enum DependencyKind;
    if (user.kind == kSignature || user.kind == kTypedTable) continue;
    CO_ASSIGN_OR_RETURN(const auto found,
                        co_await ReadFieldHolder(user.dependent, holders->locks, context));
    if (!found.has_value()) continue;
    const Relation& other = *found;
    if (user.kind == kView || user.kind == kPolicy) holders->obstacle = other;
    if (!HasValuesOfType(other, user)) continue;
    holders->relations.emplace(user.dependent, other);
    TypePtr around = TypeOfFieldHolder(other);
    CO_RETURN_IF_ERROR(co_await AddFieldHolders(std::move(around), holders, context));
  }
  co_return SqlStatus();
}

// Finds stored SQL that may construct a value with the old fields. The functions of an index count
// too, because the rewrite would compile them for the old definition.
struct OldFieldsFinder final : ReferenceVisitor {
  void VisitSql(const ReferenceOwner& owner, StoredSql* sql) override {
    const bool of_index = std::ranges::any_of(owner.parts, [](const ReferenceOwner::Part& part) {
      return part.kind == DependencyKind::kIndex || part.kind == DependencyKind::kPartitionKey;
    });
    for (const Reference& used : sql->References()) {
      found = found || (of_index && used.kind == Reference::Kind::kRoutine) ||
              (used.kind == Reference::Kind::kType && holders->Find(TypeId{used.id}) != nullptr);
    }
  }

  const FieldHolders* holders = nullptr;
  bool found = false;
};

std::optional<Relation> FindUserOfOldFields(const FieldHolders& holders) {
  OldFieldsFinder finder;
  finder.holders = &holders;
  for (const auto& [id, relation] : holders.relations) {
    VisitReferences(relation, &finder);
    if (finder.found) return relation;
  }
  return holders.obstacle;
}

void RemoveFieldFrom(Datum* value, TypeId type, const FieldHolders& holders) {
  const TypeDescriptor* const composite = holders.Find(type);
  if (composite == nullptr || value->is_null()) return;
  if (!IsComposite(type)) {
    ArrayValue array = value->as_array();
    for (Datum& element : array.elements) RemoveFieldFrom(&element, ElementOf(type), holders);
    *value = Datum::FromArray(std::move(array));
    return;
  }
  // An older value lacks the fields that were added since.
  RecordValue record{value->as_record().types, value->as_record().values};
  for (size_t i = 0; i < std::min(record.values.size(), composite->fields.size()); ++i) {
    RemoveFieldFrom(&record.values[i], composite->fields[i].type.id, holders);
  }
  if (composite->id == holders.changed && holders.position < record.values.size()) {
    const auto position = static_cast<std::ptrdiff_t>(holders.position);
    record.types.erase(record.types.begin() + position);
    record.values.erase(record.values.begin() + position);
  }
  *value = Datum::FromRecord(std::move(record));
}

Task<SqlStatus> RewriteFieldHolder(TablePtr before, const FieldHolders* holders,
                                   SchemaContext* context) {
  CO_RETURN_IF_ERROR(CheckNotInUse(*before, "ALTER TABLE", *context));
  TableWork* const work = WorkOfOpenTable(before->id, *context);
  const TableDescriptor* const stored = work != nullptr ? &work->stored : before.get();
  std::function<void(Row*)> drop_field = [stored, all = *holders](Row* row) {
    for (size_t i = 0; i < stored->columns.size(); ++i) {
      RemoveFieldFrom(&(*row)[i], stored->columns[i].type.id, all);
    }
  };
  if (work != nullptr) {
    work->rewrites = true;
    work->field_drops.push_back(std::move(drop_field));
    co_return SqlStatus();
  }
  std::function<SqlStatus(Row*)> map = [&drop_field](Row* row) {
    drop_field(row);
    return SqlStatus();
  };
  TableDescriptor table = *before;
  CO_RETURN_IF_ERROR(
      co_await RewriteTable(before.get(), &table, std::move(map), context, /*calls=*/false));
  PutTable(std::move(table), context);
  co_return SqlStatus();
}

bool HasLostMember(const Datum& value, TypeId type, const FieldHolders& holders) {
  const TypeDescriptor* const own = holders.Find(type);
  if (own == nullptr || value.is_null()) return false;
  if (IsEnum(type)) return LabelAt(own->labels, value.as_string()) == nullptr;
  if (!IsComposite(type)) {
    return std::ranges::any_of(value.as_array().elements, [&](const Datum& element) {
      return HasLostMember(element, ElementOf(type), holders);
    });
  }
  const std::vector<Datum>& fields = value.as_record().values;
  for (size_t i = 0; i < std::min(fields.size(), own->fields.size()); ++i) {
    if (HasLostMember(fields[i], own->fields[i].type.id, holders)) return true;
  }
  return fields.size() > own->fields.size();
}

Task<SqlStatus> CheckStoredMembers(TypePtr type, bool locks, SchemaContext* context) {
  FieldHolders holders;
  holders.locks = locks;
  CO_RETURN_IF_ERROR(co_await AddFieldHolders(type, &holders, context));
  for (const auto& [id, relation] : holders.relations) {
    const TablePtr table = AsTable(relation);
    if (table == nullptr) continue;
    std::function<SqlStatus(Row)> check = [&](Row row) -> SqlStatus {
      for (size_t i = 0; i < table->columns.size(); ++i) {
        if (!HasLostMember(row[i], table->columns[i].type.id, holders)) continue;
        return errors::Make(
                   sqlstate::kDataCorrupted,
                   fmt::format(R"(column "{}" of table "{}" has values that do not fit type "{}")",
                               table->columns[i].name, table->name, type->name))
            .WithDetail("A recovery has lost the label or field that they use.")
            .WithHint("Replace these values first.");
      }
      return {};
    };
    CO_RETURN_IF_ERROR(co_await ForEachRow(table.get(), context, std::move(check)));
  }
  co_return SqlStatus();
}

// Reads the type again, because the statement's transaction may have created or changed it.
Task<SqlStatus> CheckMembersInSnapshot(DescriptorId type, SchemaContext* context) {
  const kv::KvResult<kv::Timestamp> fixed = co_await context->txn->FixReadTime();
  if (!fixed.has_value()) co_return FromKvError(fixed.error());
  const DescriptorId table = RelationOfRowType(type);
  const DescriptorId id = table != 0 ? table : type;
  CO_ASSIGN_OR_RETURN(const auto found, co_await ReadFieldHolder(id, /*locks=*/false, context));
  if (!found.has_value()) co_return SqlStatus();
  TypePtr committed = TypeOfFieldHolder(*found);
  co_return co_await CheckStoredMembers(std::move(committed), /*locks=*/false, context);
}

}  // namespace

Task<SqlStatus> CheckNoLostMembers(TypePtr type, SchemaContext* context) {
  const kv::KvResult<kv::Timestamp> recovered = co_await kv::ReadHistoryEpoch(context->txn);
  if (!recovered.has_value()) co_return FromKvError(recovered.error());
  if (recovered->empty()) co_return SqlStatus();
  // Writers can only copy a lost member, so a snapshot without any need not keep them off.
  const std::unique_ptr<kv::Txn> snapshot =
      context->db->Begin({.label = "lost members", .read_only = true});
  SqlStatus fits;
  {
    const ScopedValue in_snapshot(&context->txn, snapshot.get());
    fits = co_await CheckMembersInSnapshot(type->id, context);
  }
  co_await snapshot->Rollback();
  if (fits.has_value() || fits.error().sqlstate != sqlstate::kDataCorrupted) co_return fits;
  // The statement's transaction may have replaced those values.
  co_return co_await CheckStoredMembers(std::move(type), /*locks=*/true, context);
}

Task<SqlResult<bool>> DropStoredField(TypePtr type, std::string field, SchemaContext* context) {
  const auto dropped = std::ranges::find(type->fields, field, &TypeField::name);
  if (dropped == type->fields.end()) co_return false;
  FieldHolders holders;
  holders.changed = type->id;
  holders.position = static_cast<size_t>(dropped - type->fields.begin());
  CO_RETURN_IF_ERROR(co_await AddFieldHolders(type, &holders, context));
  std::vector<TablePtr> tables;
  for (const auto& [id, relation] : holders.relations) {
    if (TablePtr table = AsTable(relation)) tables.push_back(std::move(table));
  }
  if (tables.empty()) co_return false;
  const std::string refusal = fmt::format(R"(cannot drop field "{}" of "{}")", field, type->name);
  if (const std::optional<Relation> user = FindUserOfOldFields(holders)) {
    co_return errors::FeatureNotSupported(
        fmt::format(R"({} because the definition of {} "{}" may rely on it)", refusal,
                    KindOf(*user), NameOf(*user)));
  }
  // Its variables may hold values with the old fields.
  if (context->in_routine) {
    co_return errors::FeatureNotSupported(refusal + " in a function while a column uses the type");
  }
  // So may the rows that wait for deferred triggers.
  if (context->has_pending_triggers) {
    co_return errors::Make("55006", refusal + " while trigger events are pending")
        .WithHint("Run SET CONSTRAINTS ALL IMMEDIATE first.");
  }
  CO_RETURN_IF_ERROR(co_await CheckFieldIsUnused(type.get(), field, /*drops=*/true, context));
  // Index expressions are computed from the rewritten values.
  TypeDescriptor after = *type;
  EraseFieldAt(holders.position, &after);
  CatalogView::Loaded loaded;
  loaded.relation = std::make_shared<const TypeDescriptor>(std::move(after));
  context->view->Provide(type->id, std::move(loaded));
  for (const TablePtr& table : tables) {
    CO_RETURN_IF_ERROR(co_await RewriteFieldHolder(table, &holders, context));
  }
  co_return true;
}

}  // namespace steno::sql
