// Sequences, who depends on whom, and comments.
#include <algorithm>
#include <set>

#include "sql/catalog/dependencies.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/cron_objects.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/objects/event_triggers.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/catalog/objects/large_objects.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/rows/vector_classes.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/virtual/builtin_privilege_rows.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/expr/relation_facts.h"
#include "sql/types/extension_types.h"
#include "sql/types/range/multirange.h"
#include "sql/types/range/own_ranges.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

void FillSequence(const VirtualContext& context, RowMaker& row) {
  ForEachSequence(context, [&](const SequenceDescriptor& s) {
    row.Int("seqrelid", s.id)
        .Int("seqtypid", static_cast<int64_t>(s.type))
        .Int("seqstart", s.start)
        .Int("seqincrement", s.increment)
        .Int("seqmax", s.max)
        .Int("seqmin", s.min)
        .Int("seqcache", s.cache)
        .Bool("seqcycle", s.cycle)
        .Emit();
  });
}

void FillSequences(const VirtualContext& context, RowMaker& row) {
  ForEachSequence(context, [&](const SequenceDescriptor& s) {
    row.Text("schemaname", SchemaName(context.snapshot, s.schema_id))
        .Text("sequencename", s.name)
        .Text("sequenceowner", context.snapshot.roles->NameOf(s.owner))
        .Int("data_type", static_cast<int64_t>(s.type))
        .Int("start_value", s.start)
        .Int("min_value", s.min)
        .Int("max_value", s.max)
        .Int("increment_by", s.increment)
        .Bool("cycle", s.cycle)
        .Int("cache_size", s.cache);
    const auto last = context.last_values.find(s.id);
    if (last != context.last_values.end()) row.Int("last_value", last->second);
    row.Emit();
  });
}

void FillStandardSequences(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  ForEachSequence(context, [&](const SequenceDescriptor& s) {
    if (s.identity) return;
    row.Text("sequence_catalog", database)
        .Text("sequence_schema", SchemaName(context.snapshot, s.schema_id))
        .Text("sequence_name", s.name)
        .Text("data_type", FormatType(s.type))
        .Int("numeric_precision", s.type == TypeId::kInt2   ? 16
                                  : s.type == TypeId::kInt4 ? 32
                                                            : 64)
        .Int("numeric_precision_radix", 2)
        .Int("numeric_scale", 0)
        .Text("start_value", std::to_string(s.start))
        .Text("minimum_value", std::to_string(s.min))
        .Text("maximum_value", std::to_string(s.max))
        .Text("increment", std::to_string(s.increment))
        .Text("cycle_option", s.cycle ? "YES" : "NO")
        .Emit();
  });
}

struct Address {
  int64_t object_class;
  DescriptorId id;
  int64_t part = 0;
};

void EmitDependency(const Address& dependent, const Address& object, char type, RowMaker& row) {
  row.Int("classid", dependent.object_class)
      .Int("objid", dependent.id)
      .Int("objsubid", dependent.part)
      .Int("refclassid", object.object_class)
      .Int("refobjid", object.id)
      .Int("refobjsubid", object.part)
      .Char("deptype", type)
      .Emit();
}

// Returns 0 unless the descriptor holds functions or definitions.
int64_t CatalogOfRoutines(const CatalogSnapshot& snapshot, DescriptorId id) {
  if (std::ranges::count(snapshot.routines, id, &RoutineDescriptor::id) > 0) return kRoutineClass;
  const auto all = std::ranges::find(snapshot.definitions, id, &DefinitionDescriptor::id);
  return all == snapshot.definitions.end() ? 0 : SystemCatalogOf((*all)->definition_class());
}

Address ReferencedObject(const VirtualContext& context, const DependencyEntry& entry) {
  // A part that is no column is an OID: that of an index, a function, or a type in a literal.
  const uint32_t column = entry.object_part < kFirstUserId ? entry.object_part : 0;
  Address object = {kRelationClass, entry.object, column};
  if (column != entry.object_part && RelationOfRowType(entry.object_part) == 0)
    object.id = entry.object_part;
  const auto used = std::ranges::find(context.snapshot.types, entry.object, &TypeDescriptor::id);
  if (used != context.snapshot.types.end()) {
    object = {kTypeClass, static_cast<DescriptorId>((*used)->type_id())};
  }
  if (FindOwnCollation(context.snapshot, entry.object) != nullptr)
    object = {kCollationClass, entry.object};
  if (const int64_t catalog = CatalogOfRoutines(context.snapshot, entry.object))
    object = {catalog, entry.object_part};
  if (std::ranges::binary_search(context.snapshot.schemas, entry.object, {},
                                 &SchemaDescriptor::id)) {
    object = {kSchemaClass, entry.object};
  }
  // The relation makes its row type.
  if (const DescriptorId of = RelationOfRowType(entry.object)) object = {kRelationClass, of};
  return object;
}

// `relation` is null for a policy or a publication.
Address DependentObject(const DependencyEntry& entry, const Relation* relation) {
  constexpr int64_t kPolicyClass = 3256;
  constexpr int64_t kPublishedTableClass = 6106;
  const uint32_t part = entry.dependent_part;
  switch (entry.kind) {
    case DependencyKind::kView:
      return {kRewriteClass, RuleOid(entry.dependent)};
    case DependencyKind::kDefault:
    case DependencyKind::kViewDefault:
      return {kAttrdefClass, DefaultOid(entry.dependent, part)};
    case DependencyKind::kTrigger:
      return {kTriggerClass, part};
    case DependencyKind::kSignature:
      if (const DefinitionPtr all = AsDefinition(*relation))
        return {SystemCatalogOf(all->definition_class()), part};
      return {kRoutineClass, part};
    case DependencyKind::kCheck:
    case DependencyKind::kForeignKey:
      return {kConstraintClass, part};
    case DependencyKind::kIndex:
      return {kRelationClass, part};
    case DependencyKind::kPolicy:
      return {kPolicyClass, part};
    case DependencyKind::kPublication:
      return {kPublishedTableClass, part};
    case DependencyKind::kDomain:
      if (AsType(*relation)->composite) break;
      return part != 0 ? Address{kConstraintClass, part} : Address{kTypeClass, entry.dependent};
    case DependencyKind::kColumnType:
    case DependencyKind::kTypedTable:
    case DependencyKind::kPartitionKey:
    case DependencyKind::kOwnedSequence:
    case DependencyKind::kIdentitySequence:
    case DependencyKind::kEventTrigger:  // FillDepend lists these itself
      break;
  }
  return {kRelationClass, entry.dependent, part};
}

void EmitEntries(const VirtualContext& context, const std::vector<DependencyEntry>& entries,
                 const Relation* relation, RowMaker& row) {
  using enum DependencyKind;
  std::set<std::pair<DependencyKind, uint32_t>> parts;
  for (const DependencyEntry& entry : entries) {
    if (entry.kind == kForeignKey) continue;  // EmitKeys() knows its columns
    const Address dependent = DependentObject(entry, relation);
    const bool is_default = entry.kind == kDefault || entry.kind == kViewDefault;
    if ((is_default || entry.kind == kTrigger || entry.kind == kPolicy) &&
        parts.emplace(entry.kind, entry.dependent_part).second) {
      EmitDependency(dependent,
                     {kRelationClass, entry.dependent, is_default ? entry.dependent_part : 0}, 'a',
                     row);
    }
    const char type = entry.kind == kOwnedSequence      ? 'a'
                      : entry.kind == kIdentitySequence ? 'i'
                                                        : 'n';
    EmitDependency(dependent, ReferencedObject(context, entry), type, row);
  }
}

void EmitDependencies(const VirtualContext& context, const Relation& relation, RowMaker& row) {
  EmitEntries(context, DependenciesOf(relation), &relation, row);
}

// By these pg_dump creates a view's query after the primary keys that its GROUP BY relies on.
void EmitGroupingKeys(const VirtualContext& context, DescriptorId view, RowMaker& row) {
  for (const uint32_t key : context.catalog->relation_facts()->KeysGroupedBy(view))
    EmitDependency({kRewriteClass, RuleOid(view)}, {kConstraintClass, key}, 'n', row);
}

// Likewise for a standard body, also with the keys that it names in ON CONFLICT ON CONSTRAINT.
void EmitNamedKeys(const VirtualContext& context, const Routine& routine, RowMaker& row) {
  std::set<uint32_t> keys;
  if (routine.has_standard_body()) {
    for (const uint32_t key : context.catalog->relation_facts()->KeysGroupedBy(routine.oid))
      keys.insert(key);
  }
  for (const Reference& name : routine.body.References()) {
    const TableDescriptor* const table = FindTableById(context.snapshot, name.id);
    if (table == nullptr) continue;
    if (const ConstraintDescriptor* const key = FindKey(*table, name)) keys.insert(key->oid);
  }
  for (const uint32_t key : keys)
    EmitDependency({kRoutineClass, routine.oid}, {kConstraintClass, key}, 'n', row);
}

// By these pg_restore knows in which order it may make keys, indexes and foreign keys, several at a
// time.
void EmitKeys(const VirtualContext& context, const TableDescriptor& table, RowMaker& row) {
  std::set<uint32_t> of_constraints;
  for (const ConstraintDescriptor& c : table.constraints) {
    const Address constraint = {kConstraintClass, c.oid};
    const bool foreign = c.kind == ConstraintDescriptor::Kind::kForeignKey;
    const IndexDescriptor* const index = foreign           ? ReferencedIndexOf(context.snapshot, c)
                                         : c.index_id == 0 ? nullptr
                                                           : table.FindIndex(c.index_id);
    if (index == nullptr) continue;
    for (const uint32_t column : c.column_ids) {
      EmitDependency(constraint, {kRelationClass, table.id, column}, 'a', row);
    }
    if (!foreign) {
      of_constraints.insert(index->id);
      EmitDependency({kRelationClass, index->oid}, constraint, 'i', row);
      continue;
    }
    EmitDependency(constraint, {kRelationClass, index->oid}, 'n', row);
    for (const uint32_t column : c.referenced_column_ids) {
      EmitDependency(constraint, {kRelationClass, c.referenced_table, column}, 'n', row);
    }
  }
  for (const IndexDescriptor& index : table.indexes) {
    if (!IsShown(table, index) || of_constraints.contains(index.id)) continue;
    for (const IndexColumn& part : index.columns) {
      const ColumnDescriptor& column =
          table.columns[static_cast<size_t>(table.OrdinalOf(part.column_id))];
      // An expression depends on the table.
      const uint32_t number = column.only_in_indexes() ? 0 : column.id;
      EmitDependency({kRelationClass, index.oid}, {kRelationClass, table.id, number}, 'a', row);
    }
  }
}

// pg_dump must create the parent's trigger before it enables or disables a partition's copy.
void EmitInheritedTriggers(const TableDescriptor& table, RowMaker& row) {
  for (const TriggerDescriptor& trigger : table.triggers) {
    if (trigger.inherited_from == 0) continue;
    const Address copy = {kTriggerClass, trigger.oid};
    EmitDependency(copy, {kTriggerClass, trigger.inherited_from}, 'P', row);
    EmitDependency(copy, {kRelationClass, table.id}, 'S', row);
  }
}

void EmitVectorClasses(const VirtualContext& context, RowMaker& row) {
  constexpr int64_t kOperatorClassClass = 2616;
  constexpr int64_t kOperatorFamilyClass = 2753;
  const Extension& owner = *FindExtension(ExtensionOfType(kVectorType));
  if (!context.snapshot.comments.contains(MarkOf(owner, context.database_id))) return;
  for (const OperatorClass& one : VectorClasses()) {
    EmitDependency({kOperatorClassClass, one.oid}, {kExtensionClass, owner.oid}, 'e', row);
    EmitDependency({kOperatorFamilyClass, one.family}, {kExtensionClass, owner.oid}, 'e', row);
  }
}

void EmitUnaccent(const VirtualContext& context, RowMaker& row) {
  constexpr int64_t kTemplateClass = 3764;
  const Extension& owner = *FindExtension("unaccent");
  if (!context.snapshot.comments.contains(MarkOf(owner, context.database_id))) return;
  const Address extension = {kExtensionClass, owner.shown_oid()};
  EmitDependency({SystemCatalogOf(DefinitionClass::kSearchDictionary), kUnaccentDictionary},
                 extension, 'e', row);
  EmitDependency({kTemplateClass, static_cast<DescriptorId>(DictionaryRules::Template::kUnaccent)},
                 extension, 'e', row);
}

// What pg_proc and pg_class show in an extension's schema. Dumps have only their privileges.
void EmitChangedMembers(const VirtualContext& context, RowMaker& row) {
  ForEachChangedFunction(context, [&](const BuiltinFunction& function) {
    if (const Extension* const owner = ShownExtensionOf(context, function))
      EmitDependency({kRoutineClass, function.oid}, {kExtensionClass, owner->shown_oid()}, 'e',
                     row);
  });
  const BuiltinAccess& access = BuiltinAccessOf(*context.snapshot.roles, context.database_id);
  for (const auto& [object, acl] : access.acls()) {
    const TablePtr table = object.column.empty() ? TableOfBuiltin(object) : nullptr;
    const Extension* const owner =
        table == nullptr ? nullptr : FindExtension(ExtensionOfTable(*table));
    if (owner == nullptr ||
        !context.snapshot.comments.contains(MarkOf(*owner, context.database_id)))
      continue;
    EmitDependency({kRelationClass, table->id}, {kExtensionClass, owner->shown_oid()}, 'e', row);
  }
}

void EmitCronMembers(const VirtualContext& context, RowMaker& row) {
  const CronMembers members = FindCronMembers(context.snapshot, context.database_id);
  if (members.schema == 0) return;
  const Address extension = {kExtensionClass, FindExtension(kCronExtension)->shown_oid()};
  EmitDependency({kSchemaClass, members.schema}, extension, 'e', row);
  for (const DescriptorId id : members.relations) {
    EmitDependency({kRelationClass, id}, extension, 'e', row);
  }
  for (const DescriptorId id : members.functions) {
    EmitDependency({kRoutineClass, id}, extension, 'e', row);
  }
}

void FillDepend(const VirtualContext& context, RowMaker& row) {
  EmitCronMembers(context, row);
  EmitUnaccent(context, row);
  EmitVectorClasses(context, row);
  EmitChangedMembers(context, row);
  for (const EventTrigger& one : EventTriggersOf(context.snapshot, context.database_id)) {
    EmitDependency({kEventTriggerClass, one.oid}, {kRoutineClass, one.function_oid}, 'n', row);
  }
  for (const TypeId element : kExtensionTypes) {
    const Extension& owner = *FindExtension(ExtensionOfType(element));
    if (!context.snapshot.comments.contains(MarkOf(owner, context.database_id))) continue;
    // Dumps leave out what comes with an extension.
    for (const TypeId type : {element, ArrayOf(element)}) {
      EmitDependency({kTypeClass, static_cast<DescriptorId>(type)}, {kExtensionClass, owner.oid},
                     'e', row);
    }
  }
  for (const TablePtr& table : context.snapshot.tables) {
    if (table->database_id != context.database_id) continue;
    EmitDependencies(context, table, row);
    EmitKeys(context, *table, row);
    EmitInheritedTriggers(*table, row);
    EmitEntries(context, DependenciesOf(table->id, context.snapshot.AccessOf(table->id).policies),
                nullptr, row);
    if (!table->is_materialized_view()) continue;
    EmitGroupingKeys(context, table->id, row);
    // pg_dump orders the refreshes only of those views that depend on something as relations.
    EmitDependency({kRelationClass, table->id}, {kSchemaClass, table->schema_id}, 'n', row);
  }
  for (const SequencePtr& sequence : context.snapshot.sequences) {
    if (sequence->database_id == context.database_id) EmitDependencies(context, sequence, row);
  }
  for (const TypePtr& type : context.snapshot.types) {
    if (type->database_id != context.database_id) continue;
    EmitDependencies(context, type, row);
    if (IsMultirange(type->type_id())) {
      EmitDependency({kTypeClass, type->id}, {kTypeClass, RangePartnerOf(type->id)}, 'i', row);
    }
    if (!type->composite) continue;
    // By this pg_dump knows that the type needs what its fields need.
    EmitDependency({kRelationClass, type->id},
                   {kTypeClass, static_cast<DescriptorId>(type->type_id())}, 'i', row);
  }
  for (const ViewPtr& view : context.snapshot.views) {
    if (view->database_id != context.database_id) continue;
    EmitDependency({kRewriteClass, RuleOid(view->id)}, {kRelationClass, view->id}, 'i', row);
    EmitDependencies(context, view, row);
    EmitGroupingKeys(context, view->id, row);
  }
  for (const Publication& publication : PublicationsOf(context.snapshot, context.database_id))
    EmitEntries(context, DependenciesOf(publication), nullptr, row);
  for (const RoutinePtr& routines : context.snapshot.routines) {
    if (routines->database_id != context.database_id) continue;
    EmitDependencies(context, routines, row);
    for (const Routine& routine : routines->routines) EmitNamedKeys(context, routine, row);
  }
  for (const DefinitionPtr& all : context.snapshot.definitions) {
    if (all->database_id == context.database_id) EmitDependencies(context, all, row);
  }
}

std::set<DescriptorId> CommentedInOtherDatabases(const CatalogSnapshot& snapshot,
                                                 DescriptorId database_id) {
  std::set<DescriptorId> ids;
  const auto add = [&](DescriptorId id, DescriptorId database) {
    if (database == database_id) return;
    const auto first = snapshot.comments.lower_bound({id});
    if (first != snapshot.comments.end() && first->first.object == id) ids.insert(id);
  };
  const auto add_all = [&](const auto& objects) {
    for (const auto& one : objects) add(one->id, one->database_id);
  };
  ForEachRelationList(snapshot, add_all);
  for (const SchemaDescriptor& schema : snapshot.schemas) add(schema.id, schema.database_id);
  for (const auto& [database, publications] : snapshot.publications) {
    for (const Publication& publication : *publications) add(publication.oid, database);
  }
  return ids;
}

// The catalog of the schema, database, role or tablespace with the OID.
std::optional<int64_t> ClassOutsideSchemas(const CatalogSnapshot& snapshot, DescriptorId oid) {
  const auto is_it = [oid](const auto& one) { return one.id == oid; };
  if (snapshot.roles->Find(oid) != nullptr) return kRoleClass;
  if (std::ranges::any_of(snapshot.databases, is_it)) return kDatabaseClass;
  if (std::ranges::any_of(snapshot.schemas, is_it)) return kSchemaClass;
  if (TablespaceIn(snapshot, TablespaceWithOid(oid)) != nullptr) return kTablespaceClass;
  return std::nullopt;
}

// Whether it is on an object that all databases have.
bool IsShared(const Comment& comment) {
  return comment.object_class == kDatabaseClass || comment.object_class == kRoleClass ||
         comment.object_class == kTablespaceClass;
}

void FillDescription(const VirtualContext& context, RowMaker& row) {
  for (const Comment& comment : CommentsOf(context.snapshot, context.database_id)) {
    if (IsShared(comment)) continue;
    row.Int("objoid", comment.oid)
        .Int("classoid", comment.object_class)
        .Int("objsubid", comment.column)
        .Text("description", comment.text)
        .Emit();
  }
}

void FillSharedDescription(const VirtualContext& context, RowMaker& row) {
  for (const Comment& comment : CommentsOf(context.snapshot, context.database_id)) {
    if (!IsShared(comment)) continue;
    row.Int("objoid", comment.oid)
        .Int("classoid", comment.object_class)
        .Text("description", comment.text)
        .Emit();
  }
}

constexpr NamedFiller kSequenceFillers[] = {
    {"pg_catalog", "pg_sequence", FillSequence},
    {"pg_catalog", "pg_sequences", FillSequences},
    {"information_schema", "sequences", FillStandardSequences},
    {"pg_catalog", "pg_depend", FillDepend},
    {"pg_catalog", "pg_description", FillDescription},
    {"pg_catalog", "pg_shdescription", FillSharedDescription},
};

}  // namespace

std::span<const NamedFiller> SequenceFillers() {
  return kSequenceFillers;
}

void ForEachSequence(const VirtualContext& context,
                     const std::function<void(const SequenceDescriptor&)>& fn) {
  for (const SequencePtr& sequence : context.snapshot.sequences) {
    if (sequence->database_id == context.database_id) fn(*sequence);
  }
}

std::vector<Comment> CommentsOf(const CatalogSnapshot& snapshot, DescriptorId database_id) {
  using Part = CommentedObject::Part;
  std::vector<Comment> out;
  const std::set<DescriptorId> elsewhere = CommentedInOtherDatabases(snapshot, database_id);
  for (const auto& [about, text] : snapshot.comments) {
    // Each database that has an extension has one on it.
    const Extension* const extension = FindExtension(about.object);
    if (extension != nullptr ? about != MarkOf(*extension, database_id)
                             : elsewhere.contains(about.object))
      continue;
    Comment comment = {about.object, kRelationClass, 0, text};
    switch (about.part) {
      case Part::kColumn:
        comment.column = about.part_id;
        break;
      case Part::kIndex:
        comment.oid = about.part_id;
        break;
      case Part::kConstraint:
        comment.oid = about.part_id;
        comment.object_class = kConstraintClass;
        break;
      case Part::kRoutine:
        comment.oid = about.part_id;
        comment.object_class = CatalogOfRoutines(snapshot, about.object);
        break;
      case Part::kNameFormat:
      case Part::kExtensionSchema:
        continue;
      case Part::kLargeObject:
        if (about.object != database_id) continue;
        comment = {about.part_id, kLargeObjectPagesTable, 0, text};
        break;
      case Part::kEventTrigger:
        if (about.object != database_id) continue;
        comment = {about.part_id, kEventTriggerClass, 0, text};
        break;
      case Part::kTrigger:
        comment = {about.part_id, kTriggerClass, 0, text};
        break;
      case Part::kWhole:
        comment.object_class = ClassOutsideSchemas(snapshot, about.object).value_or(kRelationClass);
        if (extension != nullptr) {
          comment.oid = extension->shown_oid();
          comment.object_class = kExtensionClass;
        }
        if (const auto type = std::ranges::find(snapshot.types, about.object, &TypeDescriptor::id);
            type != snapshot.types.end())
          comment = {static_cast<DescriptorId>((*type)->type_id()), kTypeClass, 0, text};
        if (FindOwnCollation(snapshot, about.object) != nullptr)
          comment.object_class = kCollationClass;
        for (const auto& [database, publications] : snapshot.publications) {
          if (std::ranges::count(*publications, about.object, &Publication::oid) > 0)
            comment.object_class = kPublicationClass;
        }
        break;
    }
    out.push_back(std::move(comment));
  }
  // As PostgreSQL's initdb leaves it; dumps tell by it that there is nothing to dump.
  for (const SchemaDescriptor& schema : snapshot.schemas) {
    const bool commented = snapshot.comments.contains({schema.id});
    if (schema.name != "public" || schema.database_id != database_id || commented) continue;
    out.push_back({schema.id, kSchemaClass, 0, "standard public schema"});
  }
  return out;
}

}  // namespace steno::sql
