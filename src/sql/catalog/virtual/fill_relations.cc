// pg_class and what hangs on it: namespaces, columns, defaults, indexes, constraints.
#include <algorithm>

#include "sql/catalog/describe/system_objects.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/foreign_key_switch.h"
#include "sql/catalog/objects/cron_objects.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/catalog/objects/not_null_constraints.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/rows/index_collation.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/catalog/rows/partition_bounds.h"
#include "sql/catalog/temporary.h"
#include "sql/catalog/virtual/builtin_privilege_rows.h"
#include "sql/catalog/virtual/information_facts.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

constexpr int64_t kHeapAm = 2;

// Returns the highest attnum. The numbers below it that no visible column has count as dropped.
uint32_t LastColumnNumber(const TableDescriptor& table) {
  uint32_t last = 0;
  for (const ColumnDescriptor& column : table.columns) {
    if (IsShown(column)) last = std::max(last, column.id);
  }
  return last;
}

// pg_class.relpartbound of all partitions.
std::map<DescriptorId, std::string> BoundTexts(const VirtualContext& context) {
  FormatSettings settings;
  settings.own_types = context.catalog;
  if (const auto zone = FindSessionTimeZone(context.session.setting("timezone").value_or("UTC"))) {
    settings.time_zone = *zone;
  }
  std::map<DescriptorId, std::string> texts;
  ForEachTable(context, [&](const TableDescriptor& table) {
    for (const Partition& partition : table.partitioning.partitions) {
      texts[partition.id] = BoundText(table, partition, settings);
    }
  });
  return texts;
}

bool HasCheck(const ConstraintDescriptor& c) {
  return c.kind == ConstraintDescriptor::Kind::kCheck;
}

bool IsForeign(const ConstraintDescriptor& c) {
  return c.kind == ConstraintDescriptor::Kind::kForeignKey;
}

Datum OptionsOf(const std::vector<std::pair<std::string, std::string>>& options) {
  std::vector<Datum> texts;
  texts.reserve(options.size());
  for (const auto& [name, value] : options) {
    texts.push_back(Datum::String(std::string(name).append("=").append(value)));
  }
  if (texts.empty()) return Datum::Null();
  return Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(texts)));
}

Datum OptionsOf(const TableDescriptor& table) {
  NamedValues options = table.options;
  if (!table.enforces_foreign_keys) options.push_back(ForeignKeysOffOption());
  return OptionsOf(options);
}

// What WITH says before the query, and WITH CHECK OPTION behind it.
Datum OptionsOf(const ViewDescriptor& view, const RelationAccess& access) {
  std::vector<Datum> options;
  if (access.is_barrier()) options.push_back(Datum::String("security_barrier=true"));
  if (access.as_invoker) options.push_back(Datum::String("security_invoker=true"));
  if (view.check != ViewDescriptor::Check::kNone) {
    const bool local = view.check == ViewDescriptor::Check::kLocal;
    options.push_back(Datum::String(local ? "check_option=local" : "check_option=cascaded"));
  }
  if (options.empty()) return Datum::Null();
  return Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(options)));
}

void FillIndexClasses(const TableDescriptor& table, DescriptorId tablespace, RowMaker& row) {
  for (const IndexDescriptor& index : table.indexes) {
    if (!IsShown(table, index)) continue;
    row.Int("oid", index.oid)
        .Text("relname", index.name)
        .Int("relnamespace", table.schema_id)
        .Int("relowner", table.owner)
        .Int("relam", MethodOf(index).oid)
        .Int("relfilenode", index.oid)
        .Int("reltablespace", tablespace)
        .Set("reloptions", OptionsOf(index.options))
        .Char("relpersistence", IsTemporary(table.id) ? 't' : 'p')
        .Char("relkind", table.is_partitioned() ? 'I' : 'i')
        .Bool("relispartition", index.inherited_from != 0)
        .Bool("relhassubclass", !table.partitioning.partitions.empty())
        .Int("relnatts", static_cast<int64_t>(index.columns.size() + index.included.size()))
        .Bool("relispopulated", true)
        .Char("relreplident", 'n')
        .Emit();
  }
}

// Composite types have a relation, which has their fields.
void FillTypeClass(const TypeDescriptor& type, RowMaker& row) {
  if (!type.composite) return;
  row.Int("oid", type.id)
      .Text("relname", type.name)
      .Int("relnamespace", type.schema_id)
      .Int("reltype", static_cast<int64_t>(type.type_id()))
      .Int("relowner", type.owner)
      .Char("relpersistence", 'p')
      .Char("relkind", 'c')
      .Int("relnatts", static_cast<int64_t>(type.fields.size()))
      .Bool("relispopulated", true)
      .Char("relreplident", 'n')
      .Emit();
}

// A dump must name an extension's table where PostgreSQL has it, if it has privileges to write.
DescriptorId ShownSchemaOfTable(const VirtualContext& context, const TableDescriptor& table,
                                const RelationAccess& access) {
  if (!table.is_virtual || !access.acl.has_value()) return table.schema_id;
  const std::string_view extension = ExtensionOfTable(table);
  const bool is_created =
      !extension.empty() &&
      !SchemaOfCreatedExtension(context.snapshot, context.database_id, extension).empty();
  return is_created ? SchemaOfExtension(context, extension) : table.schema_id;
}

void FillTableClasses(const VirtualContext& context, RowMaker& row) {
  const std::map<DescriptorId, std::string> bounds = BoundTexts(context);
  ForEachTable(context, [&](const TableDescriptor& table) {
    if (table.partition_of != 0) row.Text("relpartbound", bounds.at(table.id));
    const auto shown = std::count_if(table.indexes.begin(), table.indexes.end(),
                                     [&](const auto& i) { return IsShown(table, i); });
    const DescriptorId tablespace =
        ShownTablespaceOid(context.snapshot, context.database_id, table.key_id());
    const RelationAccess& access =
        AccessInDatabase(context.snapshot, context.database_id, table.id);
    row.Int("oid", table.id)
        .Text("relname", table.name)
        .Int("relnamespace", ShownSchemaOfTable(context, table, access))
        .Int("relowner", table.owner)
        .Int("reltype", table.is_virtual ? 0 : RowTypeOid(table.id))
        .Int("reloftype", table.of_type_oid())
        .Int("relam", table.is_partitioned() ? 0 : kHeapAm)
        .Int("relfilenode", table.is_partitioned() ? 0 : table.id)
        .Int("reltablespace", tablespace)
        .Bool("relispartition", table.partition_of != 0)
        .Bool("relhassubclass", !table.partitioning.partitions.empty())
        .Set("reltuples", Datum::Double(-1))
        .Set("relacl", AclDatum(context.snapshot, access.acl))
        .Bool("relrowsecurity", access.row_security)
        .Bool("relforcerowsecurity", access.forced_row_security)
        .Bool("relhasindex", shown > 0)
        .Char("relpersistence", IsTemporary(table.id) ? 't' : 'p')
        .Char("relkind", table.is_materialized_view() ? 'm'
                         : table.is_partitioned()     ? 'p'
                                                      : 'r')
        .Int("relnatts", LastColumnNumber(table))
        .Int("relchecks",
             std::count_if(table.constraints.begin(), table.constraints.end(), HasCheck))
        .Bool("relispopulated", table.populated)
        .Bool("relhasrules", table.is_materialized_view())
        .Char("relreplident", table.is_virtual ? 'n' : table.replica_identity)
        // Foreign keys work by triggers in PostgreSQL, and tools ask for them only where there are
        // some.
        .Bool("relhastriggers", !table.referencing_tables.empty() || !table.triggers.empty() ||
                                    std::ranges::any_of(table.constraints, IsForeign))
        .Set("reloptions", OptionsOf(table))
        .Emit();
    FillIndexClasses(table, tablespace, row);
  });
}

void FillClass(const VirtualContext& context, RowMaker& row) {
  FillTableClasses(context, row);
  ForEachType(context, [&](const TypeDescriptor& type) { FillTypeClass(type, row); });
  ForEachView(context, [&](const ViewDescriptor& view) {
    row.Int("oid", view.id)
        .Text("relname", view.name)
        .Int("relnamespace", view.schema_id)
        .Int("relowner", view.owner)
        .Int("reltype", RowTypeOid(view.id))
        .Set("relacl", AclDatum(context.snapshot, context.snapshot.AccessOf(view.id).acl))
        .Char("relpersistence", IsTemporary(view.id) ? 't' : 'p')
        .Char("relkind", 'v')
        .Set("reloptions", OptionsOf(view, context.snapshot.AccessOf(view.id)))
        .Int("relnatts", static_cast<int64_t>(view.columns.size()))
        .Bool("relhasrules", true)
        .Bool("relhastriggers", !view.triggers.empty())
        .Bool("relispopulated", true)
        .Char("relreplident", 'n')
        .Emit();
  });
  ForEachSequence(context, [&](const SequenceDescriptor& sequence) {
    row.Int("oid", sequence.id)
        .Text("relname", sequence.name)
        .Int("relnamespace", sequence.schema_id)
        .Int("relowner", sequence.owner)
        .Set("relacl", AclDatum(context.snapshot, context.snapshot.AccessOf(sequence.id).acl))
        .Int("relfilenode", sequence.id)
        .Int("reltablespace",
             ShownTablespaceOid(context.snapshot, context.database_id, sequence.key_id()))
        .Int("relpages", 1)
        .Set("reltuples", Datum::Double(1))
        .Char("relpersistence", IsTemporary(sequence.id) ? 't' : 'p')
        .Char("relkind", 'S')
        .Int("relnatts", 3)
        .Bool("relispopulated", true)
        .Char("relreplident", 'n')
        .Emit();
  });
}

// What CREATE EXTENSION pg_cron grants. Without it, dumps would omit revocations from PUBLIC.
void EmitCronInitPrivs(const VirtualContext& context, RowMaker& row) {
  const CronMembers members = FindCronMembers(context.snapshot, context.database_id);
  const auto emit = [&](DescriptorId id, ObjectClass object, Privileges of_public) {
    if (std::ranges::count(members.dumped_relations, id) == 0) return;
    Acl acl = DefaultAcl(object, kRootRoleId);
    acl.push_back({kPublicRole, kRootRoleId, of_public, 0});
    row.Int("objoid", id)
        .Int("classoid", kRelationClass)
        .Char("privtype", 'e')
        .Set("initprivs", AclDatum(context.snapshot, acl))
        .Emit();
  };
  for (const TablePtr& table : context.snapshot.tables) {
    constexpr Privileges kOfRuns = privilege::kSelect | privilege::kDelete;
    emit(table->id, ObjectClass::kTable,
         table->name == kCronJobTable ? privilege::kSelect : kOfRuns);
  }
  for (const auto& sequence : context.snapshot.sequences) {
    emit(sequence->id, ObjectClass::kSequence, privilege::kSelect);
  }
}

// What every database begins with, and dumps therefore leave out.
void FillInitPrivs(const VirtualContext& context, RowMaker& row) {
  EmitBuiltinInitPrivs(context, row);
  EmitCronInitPrivs(context, row);
}

void FillNamespace(const VirtualContext& context, RowMaker& row) {
  for (const DescriptorId id : {kPgCatalogId, kInformationSchemaId}) {
    const BuiltinObject schema = BuiltinSchemaObject(id);
    const Acl acl = ChangedAclOf(context, schema).value_or(InitialAclOf(schema));
    row.Int("oid", id)
        .Text("nspname", schema.name)
        .Int("nspowner", kRootRoleId)
        .Set("nspacl", AclDatum(context.snapshot, acl))
        .Emit();
  }
  for (const SchemaDescriptor& schema : context.snapshot.schemas) {
    if (schema.database_id != context.database_id) continue;
    const PlaceAccess place = context.snapshot.roles->PlaceOf(schema.id);
    row.Int("oid", schema.id)
        .Text("nspname", schema.name)
        .Int("nspowner", place.owner)
        .Set("nspacl", AclDatum(context.snapshot, place.acl))
        .Emit();
  }
}

// Since PostgreSQL 17, the default statistics target is NULL.
RowMaker& WithStatisticsTarget(const VirtualContext& context, int64_t before_17, RowMaker& row) {
  return ReportedVersion(context.session) < 17 ? row.Int("attstattarget", before_17) : row;
}

void EmitAttribute(const VirtualContext& context, RowMaker& row, DescriptorId relation,
                   int64_t number, const ColumnDescriptor& column, bool in_index,
                   Datum acl = Datum::Null(), bool inherited = false) {
  const TypeInfo* info = FindType(column.type.id);
  const bool identity = column.identity != 0 && !in_index;
  WithStatisticsTarget(context, -1, row)
      .Int("attrelid", relation)
      .Text("attname", column.name)
      .Int("atttypid",
           column.domain != 0 ? column.domain : static_cast<int64_t>(Uncollated(column.type.id)))
      .Int("attlen", info == nullptr ? -1 : info->length)
      .Int("attnum", number)
      .Int("attndims", IsTrueArray(column.type.id) ? 1 : 0)
      .Int("attcacheoff", -1)
      .Int("atttypmod", column.domain != 0 ? -1 : column.type.typmod)
      .Bool("attbyval", info != nullptr && info->by_value)
      .Char("attalign", info == nullptr ? 'i' : info->align)
      .Char("attstorage", info == nullptr ? 'x' : info->storage)
      .Bool("attnotnull", column.not_null && !in_index)
      .Bool("atthasdef", !column.default_expr.empty() && !in_index)
      .Bool("atthasmissing", !column.missing_value.empty() && !in_index)
      .Set("attidentity", Datum::String(std::string_view(&column.identity, identity ? 1 : 0)))
      .Bool("attislocal", !inherited)
      .Int("attinhcount", inherited ? 1 : 0)
      .Set("attacl", std::move(acl))
      .Int("attcollation", CollationOidOf(context, column.type.id, column.collation))
      .Emit();
}

// A view below may have been replaced, and the domain dropped.
DescriptorId ShownDomainOf(const VirtualContext& context, const ViewDescriptor::Column& column) {
  if (column.domain < kFirstUserId) return column.domain;
  return FindOwnType(context, StoredDomainOf(column.domain)) != nullptr ? column.domain : 0;
}

// Tools such as pg_dump rely on attnums without gaps.
void EmitDroppedAttribute(const VirtualContext& context, RowMaker& row, DescriptorId relation,
                          uint32_t number) {
  WithStatisticsTarget(context, 0, row)
      .Int("attrelid", relation)
      .Text("attname", "........pg.dropped." + std::to_string(number) + "........")
      .Int("attlen", -1)
      .Int("attnum", number)
      .Int("attcacheoff", -1)
      .Int("atttypmod", -1)
      .Char("attalign", 'i')
      .Char("attstorage", 'x')
      .Bool("attisdropped", true)
      .Bool("attislocal", true)
      .Emit();
}

void FillAttribute(const VirtualContext& context, RowMaker& row) {
  const auto acl_of = [&](DescriptorId relation, uint32_t column) {
    const std::map<uint32_t, Acl>& columns =
        AccessInDatabase(context.snapshot, context.database_id, relation).columns;
    const auto acl = columns.find(column);
    return acl == columns.end() ? Datum::Null() : AclDatum(context.snapshot, acl->second);
  };
  ForEachTable(context, [&](const TableDescriptor& table) {
    uint32_t next = 1;
    for (const ColumnDescriptor& column : table.columns) {
      if (!IsShown(column)) continue;
      for (; next < column.id; ++next) EmitDroppedAttribute(context, row, table.id, next);
      next = column.id + 1;
      // Older clients take any letter but "s" for a plain default.
      if (column.computed)
        row.Text("attgenerated",
                 column.is_virtual && ReportsVersion18(context.session) ? "v" : "s");
      EmitAttribute(context, row, table.id, column.id, column, false, acl_of(table.id, column.id),
                    table.partition_of != 0);
    }
    for (const IndexDescriptor& index : table.indexes) {
      if (!IsShown(table, index)) continue;
      int64_t number = 0;
      for (const IndexColumn& part : index.columns) {
        const auto ordinal = static_cast<size_t>(table.OrdinalOf(part.column_id));
        EmitAttribute(context, row, index.oid, ++number, table.columns[ordinal], true);
      }
      for (const uint32_t id : index.included) {
        const auto ordinal = static_cast<size_t>(table.OrdinalOf(id));
        EmitAttribute(context, row, index.oid, ++number, table.columns[ordinal], true);
      }
    }
  });
  ForEachView(context, [&](const ViewDescriptor& view) {
    int64_t number = 0;
    for (const ViewDescriptor::Column& from : view.columns) {
      ColumnDescriptor column;
      column.name = from.name;
      column.type = from.type;
      column.default_expr = from.default_expr;
      column.domain = ShownDomainOf(context, from);
      ++number;
      EmitAttribute(context, row, view.id, number, column, false,
                    acl_of(view.id, static_cast<uint32_t>(number)));
    }
  });
  ForEachType(context, [&](const TypeDescriptor& type) {
    int64_t number = 0;
    for (const TypeField& field : type.fields) {
      ColumnDescriptor column;
      column.name = field.name;
      column.type = field.type;
      column.domain = field.domain;
      EmitAttribute(context, row, type.id, ++number, column, false);
    }
  });
  ForEachSequence(context, [&](const SequenceDescriptor& sequence) {
    int64_t number = 0;
    for (const auto& [name, type] :
         {std::pair("last_value", TypeId::kInt8), std::pair("log_cnt", TypeId::kInt8),
          std::pair("is_called", TypeId::kBool)}) {
      ColumnDescriptor column;
      column.name = name;
      column.type = Type{type};
      column.not_null = true;
      EmitAttribute(context, row, sequence.id, ++number, column, false);
    }
  });
}

void FillAttrdef(const VirtualContext& context, RowMaker& row) {
  ForEachTable(context, [&](const TableDescriptor& table) {
    for (const ColumnDescriptor& column : table.columns) {
      if (!IsShown(column) || column.default_expr.empty()) continue;
      row.Int("oid", DefaultOid(table.id, column.id))
          .Int("adrelid", table.id)
          .Int("adnum", column.id)
          .Text("adbin", NodeTreeOf(table.id, column.default_expr))
          .Emit();
    }
  });
  ForEachView(context, [&](const ViewDescriptor& view) {
    uint32_t number = 0;
    for (const ViewDescriptor::Column& column : view.columns) {
      ++number;
      if (column.default_expr.empty()) continue;
      row.Int("oid", DefaultOid(view.id, number))
          .Int("adrelid", view.id)
          .Int("adnum", number)
          .Text("adbin", NodeTreeOf(view.id, column.default_expr))
          .Emit();
    }
  });
}

void FillIndex(const VirtualContext& context, RowMaker& row) {
  ForEachTable(context, [&](const TableDescriptor& table) {
    for (const IndexDescriptor& index : table.indexes) {
      if (!IsShown(table, index)) continue;
      std::vector<int64_t> keys;
      std::vector<int64_t> options;
      std::vector<int64_t> classes;
      std::vector<int64_t> collations;
      std::vector<const StoredSql*> expressions;
      for (const IndexColumn& part : index.columns) {
        const ColumnDescriptor& column =
            table.columns[static_cast<size_t>(table.OrdinalOf(part.column_id))];
        keys.push_back(column.only_in_indexes() ? 0 : part.column_id);
        classes.push_back(
            OperatorClassFor(MethodOf(index).oid, part.operator_class, column.type.id));
        const NamedCollation* const named =
            ShownCollation(context.snapshot, table, index, collations.size());
        collations.push_back(CollationOidOf(context, column.type.id,
                                            named != nullptr ? named->oid : column.collation));
        if (column.only_in_indexes()) expressions.push_back(&column.default_expr);
        constexpr int kDescending = 1;  // INDOPTION_DESC
        constexpr int kNullsFirst = 2;
        options.push_back((part.descending ? kDescending : 0) +
                          (part.descending != part.nulls_moved ? kNullsFirst : 0));
      }
      const auto width = static_cast<int64_t>(keys.size());
      keys.insert(keys.end(), index.included.begin(), index.included.end());
      if (!expressions.empty()) row.Text("indexprs", NodeTreeOf(table.id, expressions));
      if (const StoredSql* const predicate = PredicateOf(table, index))
        row.Text("indpred", NodeTreeOf(table.id, *predicate));
      const auto key =
          std::ranges::find(table.constraints, index.id, &ConstraintDescriptor::index_id);
      const bool constrained = key != table.constraints.end();
      row.Int("indexrelid", index.oid)
          .Int("indrelid", table.id)
          .Int("indnatts", static_cast<int64_t>(keys.size()))
          .Int("indnkeyatts", width)
          .Bool("indisunique", IsShownUnique(table, index))
          .Bool("indnullsnotdistinct", index.nulls_not_distinct)
          .Bool("indisprimary", constrained && key->kind == ConstraintDescriptor::Kind::kPrimaryKey)
          .Bool("indisexclusion",
                constrained && key->kind == ConstraintDescriptor::Kind::kExclusion)
          .Bool("indimmediate", !constrained || !key->deferrable)
          // pg_dump leaves out an invalid index, and with it the constraint.
          .Bool("indisvalid", index.state == ElementState::kPublic || index.stale)
          .Bool("indisready", true)
          .Bool("indislive", true)
          .Bool("indisreplident", index.oid == table.identity_index)
          .Set("indkey", Int2Vector(keys))
          .Set("indoption", Int2Vector(options))
          .Set("indclass", OidVector(classes))
          .Set("indcollation", OidVector(collations))
          .Emit();
    }
  });
}

char KindLetter(ConstraintDescriptor::Kind kind) {
  switch (kind) {
    case ConstraintDescriptor::Kind::kPrimaryKey:
      return 'p';
    case ConstraintDescriptor::Kind::kUnique:
      return 'u';
    case ConstraintDescriptor::Kind::kCheck:
      return 'c';
    case ConstraintDescriptor::Kind::kForeignKey:
      return 'f';
    case ConstraintDescriptor::Kind::kExclusion:
      return 'x';
  }
  return '?';
}

Datum Int2Array(const std::vector<uint32_t>& ids) {
  if (ids.empty()) return Datum::Null();
  std::vector<Datum> elements;
  for (uint32_t id : ids) elements.push_back(Datum::Int(id));
  return Datum::FromArray(ArrayValue::Of(TypeId::kInt2, std::move(elements)));
}

void FillDomainConstraints(const VirtualContext& context, RowMaker& row) {
  ForEachType(context, [&](const TypeDescriptor& type) {
    const auto emit = [&](DescriptorId oid, const std::string& name, char kind, bool validated) {
      row.Int("oid", oid)
          .Text("conname", name)
          .Int("connamespace", type.schema_id)
          .Char("contype", kind)
          .Bool("convalidated", validated)
          .Bool("conenforced", true)
          .Int("contypid", type.id)
          .Bool("conislocal", true)
          .Char("confupdtype", ' ')
          .Char("confdeltype", ' ')
          .Char("confmatchtype", ' ')
          .Emit();
    };
    for (const TypeDescriptor::Check& check : type.checks) {
      row.Text("conbin", NodeTreeOf(type.id, check.expr));
      emit(check.oid, check.name, 'c', check.validated);
    }
    if (type.not_null && ReportsVersion18(context.session)) {
      emit(NotNullOid(type), NotNullName(type), 'n', /*validated=*/true);
    }
  });
}

void FillNotNullConstraints(const VirtualContext& context, RowMaker& row) {
  ForEachTable(context, [&](const TableDescriptor& table) {
    const TableDescriptor* const parent =
        table.partition_of == 0 ? nullptr : FindTableById(context.snapshot, table.partition_of);
    for (const ColumnDescriptor& column : table.columns) {
      if (!column.not_null || !IsShown(column) || table.is_virtual) continue;
      const ColumnDescriptor* const above =
          parent == nullptr ? nullptr : parent->FindColumn(column.name);
      const bool inherited = above != nullptr && above->not_null;
      row.Int("oid", NotNullOid(table.id, column.id))
          .Text("conname", NotNullName(table, column))
          .Int("connamespace", table.schema_id)
          .Char("contype", 'n')
          .Bool("convalidated", true)
          .Bool("conenforced", true)
          .Int("conrelid", table.id)
          .Bool("conislocal", !inherited)
          .Int("coninhcount", inherited ? 1 : 0)
          .Set("conkey", Int2Array({column.id}))
          .Char("confupdtype", ' ')
          .Char("confdeltype", ' ')
          .Char("confmatchtype", ' ')
          .Emit();
    }
  });
}

void FillConstraint(const VirtualContext& context, RowMaker& row) {
  ForEachTable(context, [&](const TableDescriptor& table) {
    for (const ConstraintDescriptor& c : table.constraints) {
      const bool foreign = IsForeign(c);
      const IndexDescriptor* index = c.index_id == 0 ? nullptr : table.FindIndex(c.index_id);
      if (foreign) index = ReferencedIndexOf(context.snapshot, c);
      row.Int("oid", c.oid)
          .Text("conname", c.name)
          .Int("connamespace", table.schema_id)
          .Char("contype", KindLetter(c.kind))
          .Bool("convalidated", c.validated)
          .Bool("conenforced", true)
          .Int("conrelid", table.id)
          .Int("conindid", index == nullptr ? 0 : index->oid)
          .Bool("conislocal", c.inherited_from == 0)
          .Int("coninhcount", c.inherited_from == 0 ? 0 : 1)
          .Int("conparentid", HasCheck(c) ? 0 : c.inherited_from)
          .Bool("connoinherit", !HasCheck(c) && c.inherited_from == 0)
          .Bool("condeferrable", c.deferrable)
          .Bool("condeferred", c.initially_deferred)
          .Set("conkey", Int2Array(c.column_ids));
      if (foreign) {
        row.Int("confrelid", c.referenced_table)
            .Set("confkey", Int2Array(c.referenced_column_ids))
            .Char("confupdtype", c.on_update)
            .Char("confdeltype", c.on_delete)
            .Char("confmatchtype", c.match_full ? 'f' : 's')
            .Set("confdelsetcols", Int2Array(c.on_delete_columns));
      } else {
        row.Char("confupdtype", ' ').Char("confdeltype", ' ').Char("confmatchtype", ' ');
      }
      if (HasCheck(c)) row.Text("conbin", NodeTreeOf(table.id, c.check_expr));
      row.Emit();
    }
  });
  FillDomainConstraints(context, row);
  if (ReportsVersion18(context.session)) FillNotNullConstraints(context, row);
}

void FillTables(const VirtualContext& context, RowMaker& row) {
  ForEachTable(context, [&](const TableDescriptor& table) {
    if (table.is_materialized_view()) return;
    row.Text("schemaname", SchemaName(context.snapshot, table.schema_id))
        .Text("tablename", table.name)
        .Text("tableowner", context.snapshot.roles->NameOf(table.owner))
        .Set("tablespace", TablespaceDatum(context, table))
        .Bool("hasindexes", !table.is_virtual)
        .Bool("hasrules", false)
        .Bool("hastriggers", false)
        .Bool("rowsecurity", context.snapshot.AccessOf(table.id).row_security)
        .Emit();
  });
}

void FillIndexes(const VirtualContext& context, RowMaker& row) {
  const SystemCatalog* const names = context.catalog;
  ForEachTable(context, [&](const TableDescriptor& table) {
    for (const IndexDescriptor& index : table.indexes) {
      if (!IsShown(table, index)) continue;
      row.Text("schemaname", SchemaName(context.snapshot, table.schema_id))
          .Text("tablename", table.name)
          .Text("indexname", index.name)
          .Set("tablespace", TablespaceDatum(context, table))
          .Text("indexdef", *names->IndexDefinition(index.oid, 0, false))
          .Emit();
    }
  });
}

constexpr NamedFiller kRelationFillers[] = {
    {"pg_catalog", "pg_class", FillClass},           {"pg_catalog", "pg_namespace", FillNamespace},
    {"pg_catalog", "pg_init_privs", FillInitPrivs},  {"pg_catalog", "pg_attribute", FillAttribute},
    {"pg_catalog", "pg_attrdef", FillAttrdef},       {"pg_catalog", "pg_index", FillIndex},
    {"pg_catalog", "pg_constraint", FillConstraint}, {"pg_catalog", "pg_tables", FillTables},
    {"pg_catalog", "pg_indexes", FillIndexes},
};

}  // namespace

std::span<const NamedFiller> RelationFillers() {
  return kRelationFillers;
}

}  // namespace steno::sql
