#include "sql/schema/event/ddl_effects.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/str_replace.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/catalog/objects/large_objects.h"
#include "sql/catalog/temporary.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/schema/event/listed_objects.h"
#include "sql/schema/scoped_view.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using ListedIdentity = SystemCatalog::ObjectIdentity;

// Returns the objects of these relations, or of those among them that the catalog has.
std::map<DescriptorId, ListedObjects> ListAll(const DdlEffects& effects,
                                              const CatalogSnapshot& catalog) {
  std::set<DescriptorId> ids;
  for (const auto& [id, relation] : effects.before) ids.insert(id);
  for (const CatalogObject& object : effects.changed) ids.insert(object.address.id);
  std::map<DescriptorId, ListedObjects> listed;
  ForEachRelationList(catalog, [&](const auto& list) {
    for (const auto& one : list) {
      if (ids.contains(one->id)) listed[one->id] = ObjectsListedFor(Relation(one), catalog);
    }
  });
  return listed;
}

// The statement may have waited for others, whose changes the earlier catalog lacks.
CatalogSnapshot AsLocked(CatalogSnapshot catalog, const DdlEffects& effects) {
  catalog.memos.clear();
  ForEachRelationList(catalog, [&]<typename Ptr>(std::vector<Ptr>& list) {
    std::erase_if(list, [&](const Ptr& one) { return effects.before.contains(one->id); });
    for (const auto& [id, relation] : effects.before) {
      if (relation.has_value() && std::holds_alternative<Ptr>(*relation))
        list.push_back(std::get<Ptr>(*relation));
    }
    std::ranges::sort(list, {}, [](const Ptr& one) { return one->id; });
  });
  return catalog;
}

Datum UnquotedOrNull(const std::string& name) {
  if (name.empty()) return Datum::Null();
  if (name[0] != '"') return Datum::String(name);
  return Datum::String(absl::StrReplaceAll(name.substr(1, name.size() - 2), {{"\"\"", "\""}}));
}

Datum ArrayOfNames(const std::vector<std::string>& names) {
  std::vector<Datum> values;
  values.reserve(names.size());
  for (const std::string& name : names) values.push_back(Datum::String(name));
  return Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(values)));
}

// The objects that a statement has touched, at one time.
class TouchedObjects {
 public:
  TouchedObjects(const DdlEffects& effects, const CatalogSnapshot* catalog,
                 const FunctionHost& session)
      : catalog_(*catalog),
        names_(MakeSystemCatalog(catalog, &session)),
        listed_(ListAll(effects, *catalog)) {
    for (const auto& [id, objects] : listed_) {
      for (const ListedObject& object : objects) addresses_.insert(object.address);
    }
    for (const Publication& one : PublicationsOf(*catalog, session.database_id())) {
      published_[one.oid] = ObjectsListedFor(one, *catalog);
      for (const ListedObject& object : published_[one.oid]) addresses_.insert(object.address);
    }
  }

  const CatalogSnapshot& catalog() const { return catalog_; }
  const std::map<DescriptorId, ListedObjects>& relations() const { return listed_; }
  const std::map<DescriptorId, ListedObjects>& publications() const { return published_; }
  bool Has(const ListedAddress& address) const { return addresses_.contains(address); }

  // Returns nullopt for an object that event triggers do not see.
  std::optional<ListedObject> Find(const CatalogObject& object) const {
    const auto [kind, id, part] = object.address;
    if (kind == ObjectKind::kSchema) return ListedObject{{kSchemaClass, id}, {object.name}};
    if (kind == ObjectKind::kPublication)
      return ListedObject{{kPublicationClass, id}, {object.name}};
    if (kind == ObjectKind::kLargeObject)
      return ListedObject{{kLargeObjectPagesTable, part}, {std::to_string(part)}};
    if (kind == ObjectKind::kExtension)
      return ListedObject{{kExtensionClass, FindExtension(id)->shown_oid()}, {object.name}};
    for (const auto& [holder, objects] : listed_) {
      // A function that is renamed may move to another descriptor.
      if (holder != id && kind != ObjectKind::kRoutine) continue;
      for (const ListedObject& one : objects) {
        const uint32_t number = kind == ObjectKind::kColumn ? one.address.column : one.address.oid;
        if (part == 0 || number == part) return one;
      }
    }
    return std::nullopt;
  }

  SqlResult<ListedIdentity> Identify(const ListedAddress& address) const {
    if (address.catalog == kLargeObjectPagesTable)
      return ListedIdentity{.kind = "large object", .identity = std::to_string(address.oid)};
    return names_->Identify(static_cast<uint32_t>(address.catalog), address.oid, address.column);
  }

 private:
  const CatalogSnapshot& catalog_;
  const std::unique_ptr<SystemCatalog> names_;
  const std::map<DescriptorId, ListedObjects> listed_;
  std::map<DescriptorId, ListedObjects> published_;
  std::set<ListedAddress> addresses_;
};

// Makes the rows of pg_event_trigger_ddl_commands(), in PostgreSQL's order.
class CommandReport {
 public:
  // `before` may be null.
  CommandReport(const DdlEvents& events, const DdlEffects& effects, const TouchedObjects* before,
                const TouchedObjects& after)
      : tag_(events.tag), events_(events), effects_(effects), before_(before), after_(after) {}

  SqlResult<std::vector<Row>> Run() {
    if (!events_.privileges_on.empty()) {
      return std::vector<Row>{{Datum::Null(), Datum::Null(), Datum::Null(), Datum::String(tag_),
                               Datum::String(events_.privileges_on), Datum::Null(), Datum::Null(),
                               Datum::Bool(false), Datum::Null()}};
    }
    if (tag_ == "CREATE SCHEMA") AddNamed();
    AddNewSequences(/*as_owned=*/false);
    AddNewRelations();
    AddNamed();
    AddKeysOfNewTables();
    AddNewSequences(/*as_owned=*/true);
    std::vector<Row> rows;
    for (const auto& [tag, address] : commands_) {
      ASSIGN_OR_RETURN(const ListedIdentity object, after_.Identify(address));
      if (object.identity.empty()) continue;
      rows.push_back({Datum::Int(address.catalog), Datum::Int(address.oid),
                      Datum::Int(address.column), Datum::String(tag), Datum::String(object.kind),
                      UnquotedOrNull(object.schema), Datum::String(object.identity),
                      Datum::Bool(false), Datum::Null()});
    }
    return rows;
  }

 private:
  void Add(const std::string& tag, const ListedAddress& address) {
    const std::pair command(tag, address);
    if (std::ranges::count(commands_, command) == 0) commands_.push_back(command);
  }

  bool IsNew(DescriptorId id) const {
    const auto found = effects_.before.find(id);
    return found != effects_.before.end() && !found->second.has_value();
  }

  void AddNewSequences(bool as_owned) {
    for (const SequencePtr& sequence : after_.catalog().sequences) {
      if (!IsNew(sequence->id)) continue;
      if (as_owned && (sequence->owner_table == 0 || tag_ == "CREATE SEQUENCE")) continue;
      Add(as_owned ? "ALTER SEQUENCE" : "CREATE SEQUENCE", {kRelationClass, sequence->id});
    }
  }

  void AddNewRelations() {
    const bool are_elements = tag_ == "CREATE SCHEMA";
    for (const TablePtr& table : after_.catalog().tables) {
      if (IsNew(table->id)) Add(are_elements ? "CREATE TABLE" : tag_, {kRelationClass, table->id});
    }
    for (const ViewPtr& view : after_.catalog().views) {
      const auto found = effects_.before.find(view->id);
      if (found == effects_.before.end()) continue;
      // Only OR REPLACE writes a view that was there.
      if (!found->second.has_value() ||
          (tag_ == "CREATE VIEW" && AsView(*found->second)->version != view->version))
        Add("CREATE VIEW", {kRelationClass, view->id});
    }
    for (const CollationPtr& collation : after_.catalog().collations) {
      if (IsNew(collation->id)) Add(tag_, {kCollationClass, collation->id});
    }
    for (const TypePtr& type : after_.catalog().types) {
      if (!IsNew(type->id)) continue;
      const ListedObject& listed = after_.relations().at(type->id)[0];
      if (listed.part_of == 0) Add(tag_, listed.address);
    }
  }

  void AddNamed() {
    for (const CatalogObject& object : effects_.changed) {
      const std::optional<ListedObject> listed = after_.Find(object);
      const bool is_element = tag_ == "CREATE SCHEMA" && object.address.kind != ObjectKind::kSchema;
      if (!listed.has_value() || is_element) continue;
      if (listed->address.catalog == kPublicationClass && before_ != nullptr) {
        AddPublication(listed->address);
      } else if (tag_ == "REINDEX" && object.address.kind != ObjectKind::kIndex) {
        AddIndexesOf(object.address.id, tag_);
      } else {
        Add(tag_, NamedPartOf(object.address.id).value_or(listed->address));
      }
    }
  }

  std::optional<ListedAddress> NamedPartOf(DescriptorId relation) const {
    if (events_.part_catalog == 0) return std::nullopt;
    for (const ListedObject& one : after_.relations().at(relation)) {
      if (one.address.catalog == events_.part_catalog && one.names.size() == 2 &&
          one.names[1] == events_.part) {
        return one.address;
      }
    }
    return std::nullopt;
  }

  // An ALTER that adds members reports only these.
  void AddPublication(const ListedAddress& publication) {
    if (tag_ == "CREATE PUBLICATION") Add(tag_, publication);
    for (const ListedObject& member : after_.publications().at(publication.oid)) {
      if (!before_->Has(member.address)) Add(tag_, member.address);
    }
    if (commands_.empty()) Add(tag_, publication);
  }

  void AddIndexesOf(DescriptorId id, const std::string& tag) {
    const TableDescriptor* const table = FindTableById(after_.catalog(), id);
    if (table == nullptr) return;
    for (const IndexDescriptor& index : table->indexes) {
      if (IsShown(*table, index)) Add(tag, {kRelationClass, index.oid});
    }
  }

  // PostgreSQL lists the keys of a new table as commands, unless a partition inherits them.
  void AddKeysOfNewTables() {
    for (const TablePtr& table : after_.catalog().tables) {
      const DescriptorId id = table->id;
      if (!IsNew(id) || table->partition_of != 0) continue;
      AddIndexesOf(id, "CREATE INDEX");
      if (std::ranges::count(table->constraints, ConstraintDescriptor::Kind::kForeignKey,
                             &ConstraintDescriptor::kind) > 0) {
        Add("ALTER TABLE", {kRelationClass, id});
      }
    }
  }

  const std::string& tag_;
  const DdlEvents& events_;
  const DdlEffects& effects_;
  const TouchedObjects* const before_;
  const TouchedObjects& after_;
  std::vector<std::pair<std::string, ListedAddress>> commands_;
};

// Makes the rows of pg_event_trigger_dropped_objects().
class DropReport {
 public:
  DropReport(const DdlEvents& events, const DdlEffects& effects, const TouchedObjects& before,
             const TouchedObjects& after)
      : events_(events), effects_(effects), before_(before), after_(after) {
    for (const CatalogObjects* objects : {&effects.changed, &effects.dropped}) {
      for (const CatalogObject& object : *objects) named_.insert(object.address.id);
    }
  }

  SqlResult<std::vector<Row>> Run() {
    for (const CatalogObject& object : effects_.dropped) {
      const std::optional<ListedObject> listed = before_.Find(object);
      if (listed.has_value()) RETURN_IF_ERROR(Add(*listed, /*original=*/true, /*normal=*/false));
    }
    for (const auto& [id, objects] : before_.relations()) {
      // Others may have changed a relation that the statement has not locked.
      if (!effects_.before.contains(id)) continue;
      for (const ListedObject& object : objects) RETURN_IF_ERROR(AddIfGone(id, object));
    }
    for (const auto& [oid, members] : before_.publications()) {
      for (const ListedObject& member : members) {
        const bool is_touched = named_.contains(oid) || named_.contains(member.part_of) ||
                                effects_.before.contains(member.part_of);
        if (!is_touched || after_.Has(member.address)) continue;
        const bool original = named_.contains(oid) && after_.publications().contains(oid);
        RETURN_IF_ERROR(Add(member, original, /*normal=*/false));
      }
    }
    return std::move(rows_);
  }

 private:
  SqlStatus AddIfGone(DescriptorId holder, const ListedObject& object) {
    const ListedAddress& address = object.address;
    if (after_.Has(address)) return {};
    // The columns of a dropped relation are not listed.
    if (address.column != 0 && !after_.relations().contains(holder)) return {};
    const bool is_in_named = named_.contains(object.part_of);
    const bool original = is_in_named && object.names.size() == 2 &&
                          (address.column != 0 || address.catalog == kConstraintClass) &&
                          events_.dropped_parts.contains(object.names[1]);
    const bool goes_with_whole =
        is_in_named || (object.part_of != 0 && !after_.relations().contains(object.part_of));
    return Add(object, original, /*normal=*/!goes_with_whole);
  }

  SqlStatus Add(const ListedObject& listed, bool original, bool normal) {
    const ListedAddress& address = listed.address;
    if (!added_.insert(address).second) return {};
    ASSIGN_OR_RETURN(const ListedIdentity object, before_.Identify(address));
    if (object.identity.empty()) return {};
    std::vector<std::string> names = listed.names;
    const std::string schema = SchemaName(before_.catalog(), listed.schema);
    if (!schema.empty()) names.insert(names.begin(), schema);
    if (address.catalog == kTypeClass) names = {object.identity};
    std::vector<std::string> arguments;
    for (const TypeId type : listed.arguments) {
      ASSIGN_OR_RETURN(const ListedIdentity argument,
                       before_.Identify({kTypeClass, static_cast<uint32_t>(type)}));
      arguments.push_back(argument.identity);
    }
    rows_.push_back({Datum::Int(address.catalog), Datum::Int(address.oid),
                     Datum::Int(address.column), Datum::Bool(original), Datum::Bool(normal),
                     Datum::Bool(IsTemporary(listed.schema)), Datum::String(object.kind),
                     UnquotedOrNull(object.schema),
                     UnquotedOrNull(address.column == 0 ? object.name : std::string()),
                     Datum::String(object.identity), ArrayOfNames(names), ArrayOfNames(arguments)});
    return {};
  }

  const DdlEvents& events_;
  const DdlEffects& effects_;
  const TouchedObjects& before_;
  const TouchedObjects& after_;
  std::set<DescriptorId> named_;  // the descriptors of the objects that the statement names
  std::set<ListedAddress> added_;
  std::vector<Row> rows_;
};

}  // namespace

void NoteObjects(const CatalogObjects& objects, bool dropped, SchemaContext* context) {
  if (context->effects == nullptr) return;
  CatalogObjects& noted = dropped ? context->effects->dropped : context->effects->changed;
  noted.insert(noted.end(), objects.begin(), objects.end());
}

Task<SqlStatus> NoteSubject(const DdlEvents* events, SchemaContext* context) {
  if (context->effects == nullptr) co_return SqlStatus();
  CatalogObjects& changed = context->effects->changed;
  if (events->object.has_value()) {
    // The statement's own view may remember that the object was missing.
    const ScopedView view(context);
    const ObjectCommand command;
    const ObjectRef* const ref = &*events->object;
    const ResolvedObject found = co_await OperationsOf(ref->kind).resolve(&command, ref, context);
    CO_RETURN_IF_ERROR(found);
    if (found->has_value()) changed.push_back(**found);
  }
  if (!events->relation.has_value()) co_return SqlStatus();
  const auto found = co_await FindRelation(*events->relation, context, /*lock=*/false);
  // The statement has succeeded, so it has IF EXISTS.
  if (!found.has_value() && found.error().sqlstate == sqlstate::kInvalidSchemaName)
    co_return SqlStatus();
  CO_RETURN_IF_ERROR(found);
  if (!found->has_value()) co_return SqlStatus();
  const NamespaceEntry& entry = (*found)->entry;
  const ObjectKind kind = entry.index_oid != 0 ? ObjectKind::kIndex : ObjectKind::kTable;
  changed.push_back({{kind, entry.id, entry.index_oid}, events->relation->name});
  co_return SqlStatus();
}

bool NeedsCatalogBefore(const DdlEvents& events, bool reports_drops) {
  return (reports_drops && events.may_drop) ||
         (events.object.has_value() && events.object->kind == ObjectKind::kPublication);
}

SqlResult<DdlReport> ReportEffects(const DdlEvents& events, const DdlEffects& effects,
                                   DdlCatalogs catalogs, const FunctionHost& session) {
  const TouchedObjects after(effects, catalogs.after, session);
  DdlReport report;
  if (catalogs.before == nullptr) {
    ASSIGN_OR_RETURN(report.commands, CommandReport(events, effects, nullptr, after).Run());
    return report;
  }
  const CatalogSnapshot locked = AsLocked(*catalogs.before, effects);
  const TouchedObjects before(effects, &locked, session);
  ASSIGN_OR_RETURN(report.commands, CommandReport(events, effects, &before, after).Run());
  ASSIGN_OR_RETURN(report.dropped, DropReport(events, effects, before, after).Run());
  return report;
}

}  // namespace steno::sql
