// information_schema: the SQL standard's view of the same facts.
#include <algorithm>

#include "sql/catalog/temporary.h"
#include "sql/catalog/virtual/information_facts.h"
#include "sql/catalog/virtual/virtual_fill.h"

namespace steno::sql {
namespace {

void FillCatalogName(const VirtualContext& context, RowMaker& row) {
  row.Text("catalog_name", DatabaseName(context.snapshot, context.database_id)).Emit();
}

void FillSchemata(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  const auto emit = [&](std::string_view name, DescriptorId owner) {
    row.Text("catalog_name", database)
        .Text("schema_name", name)
        .Text("schema_owner", context.snapshot.roles->NameOf(owner))
        .Emit();
  };
  emit("pg_catalog", kRootRoleId);
  emit("information_schema", kRootRoleId);
  for (const SchemaDescriptor& schema : context.snapshot.schemas) {
    if (schema.database_id != context.database_id) continue;
    emit(schema.name, context.snapshot.roles->PlaceOf(schema.id).owner);
  }
}

void FillInformationTables(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  ForEachView(context, [&](const ViewDescriptor& view) {
    row.Text("table_catalog", database)
        .Text("table_schema", SchemaName(context.snapshot, view.schema_id))
        .Text("table_name", view.name)
        .Text("table_type", "VIEW")
        .Text("is_insertable_into", view.updatable ? "YES" : "NO")
        .Text("is_typed", "NO")
        .Emit();
  });
  ForEachTable(context, [&](const TableDescriptor& table) {
    // The standard knows no materialized views.
    if (table.is_materialized_view()) return;
    const auto& types = context.snapshot.types;
    const auto type = table.of_type == 0
                          ? types.end()
                          : std::ranges::find(types, table.of_type, &TypeDescriptor::id);
    if (type != types.end()) {
      row.Text("user_defined_type_catalog", database)
          .Text("user_defined_type_schema", SchemaName(context.snapshot, (*type)->schema_id))
          .Text("user_defined_type_name", (*type)->name);
    }
    row.Text("table_catalog", database)
        .Text("table_schema", SchemaName(context.snapshot, table.schema_id))
        .Text("table_name", table.name)
        .Text("table_type", table.schema_id == kInformationSchemaId ? "VIEW"
                            : IsTemporary(table.id)                 ? "LOCAL TEMPORARY"
                                                                    : "BASE TABLE")
        .Text("is_insertable_into", table.is_virtual ? "NO" : "YES")
        .Text("is_typed", table.of_type == 0 ? "NO" : "YES")
        .Emit();
  });
}

void SetIdentity(const VirtualContext& context, const ColumnDescriptor& column, RowMaker& row) {
  row.Text("is_identity", column.identity == 0 ? "NO" : "YES").Text("identity_cycle", "NO");
  if (column.identity == 0) return;
  row.Text("identity_generation", column.identity == 'a' ? "ALWAYS" : "BY DEFAULT");
  ForEachSequence(context, [&](const SequenceDescriptor& sequence) {
    if (sequence.id != column.identity_sequence) return;
    row.Text("identity_start", std::to_string(sequence.start))
        .Text("identity_increment", std::to_string(sequence.increment))
        .Text("identity_maximum", std::to_string(sequence.max))
        .Text("identity_minimum", std::to_string(sequence.min))
        .Text("identity_cycle", sequence.cycle ? "YES" : "NO");
  });
}

void FillColumns(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  const SystemCatalog* const names = context.catalog;
  ForEachView(context, [&](const ViewDescriptor& view) {
    int64_t number = 0;
    for (const ViewDescriptor::Column& column : view.columns) {
      ++number;
      row.Text("table_catalog", database)
          .Text("table_schema", SchemaName(context.snapshot, view.schema_id))
          .Text("table_name", view.name)
          .Text("column_name", column.name)
          .Int("ordinal_position", number)
          .Text("is_nullable", "YES")
          .Text("udt_catalog", database)
          .Text("udt_schema", "pg_catalog")
          .Text("dtd_identifier", std::to_string(number))
          .Text("is_self_referencing", "NO")
          .Text("is_identity", "NO")
          .Text("identity_cycle", "NO")
          .Text("is_generated", "NEVER")
          .Text("is_updatable", view.updatable ? "YES" : "NO");
      SetTypeFacts(context, column.type, column.domain, row);
      SetCollation(context, column.type.id, 0, row);
      row.Emit();
    }
  });
  ForEachTable(context, [&](const TableDescriptor& table) {
    if (table.is_materialized_view()) return;
    for (const ColumnDescriptor& column : table.columns) {
      if (!IsShown(column)) continue;
      row.Text("table_catalog", database)
          .Text("table_schema", SchemaName(context.snapshot, table.schema_id))
          .Text("table_name", table.name)
          .Text("column_name", column.name)
          .Int("ordinal_position", column.id)
          .Text("is_nullable",
                column.not_null || ForbidsNull(context, column.domain) ? "NO" : "YES")
          .Text("udt_catalog", database)
          .Text("udt_schema", "pg_catalog")
          .Text("dtd_identifier", std::to_string(column.id))
          .Text("is_self_referencing", "NO")
          .Text("is_generated", column.computed ? "ALWAYS" : "NEVER")
          .Text("is_updatable", table.is_virtual ? "NO" : "YES");
      if (column.computed) {
        row.Text("generation_expression", names->definition_texts()->Default(column, table));
      } else if (!column.default_expr.empty()) {
        row.Text("column_default", names->definition_texts()->Default(column, table));
      }
      SetIdentity(context, column, row);
      SetTypeFacts(context, column.type, column.domain, row);
      SetCollation(context, column.type.id, column.collation, row);
      row.Emit();
    }
  });
}

const char* KindName(ConstraintDescriptor::Kind kind) {
  switch (kind) {
    case ConstraintDescriptor::Kind::kPrimaryKey:
      return "PRIMARY KEY";
    case ConstraintDescriptor::Kind::kUnique:
      return "UNIQUE";
    case ConstraintDescriptor::Kind::kCheck:
      return "CHECK";
    case ConstraintDescriptor::Kind::kForeignKey:
      return "FOREIGN KEY";
    case ConstraintDescriptor::Kind::kExclusion:
      break;
  }
  return "";
}

void FillTableConstraints(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  ForEachTable(context, [&](const TableDescriptor& table) {
    const std::string schema = SchemaName(context.snapshot, table.schema_id);
    for (const ConstraintDescriptor& c : table.constraints) {
      // The standard knows no others.
      if (c.kind == ConstraintDescriptor::Kind::kExclusion) continue;
      row.Text("constraint_catalog", database)
          .Text("constraint_schema", schema)
          .Text("constraint_name", c.name)
          .Text("table_catalog", database)
          .Text("table_schema", schema)
          .Text("table_name", table.name)
          .Text("constraint_type", KindName(c.kind))
          .Text("is_deferrable", c.deferrable ? "YES" : "NO")
          .Text("initially_deferred", c.initially_deferred ? "YES" : "NO")
          .Text("enforced", "YES");
      if (c.kind == ConstraintDescriptor::Kind::kUnique) {
        row.Text("nulls_distinct", table.FindIndex(c.index_id)->nulls_not_distinct ? "NO" : "YES");
      }
      row.Emit();
    }
    ForEachNotNull(table, [&](const std::string& name, const std::string&) {
      row.Text("constraint_catalog", database)
          .Text("constraint_schema", schema)
          .Text("constraint_name", name)
          .Text("table_catalog", database)
          .Text("table_schema", schema)
          .Text("table_name", table.name)
          .Text("constraint_type", "CHECK")
          .Text("is_deferrable", "NO")
          .Text("initially_deferred", "NO")
          .Text("enforced", "YES")
          .Emit();
    });
  });
}

// Where the referenced column stands in the parent's key, from 1.
int64_t PositionInKey(const CatalogSnapshot& snapshot, const ConstraintDescriptor& c, size_t i) {
  const IndexDescriptor* index = ReferencedIndexOf(snapshot, c);
  if (index == nullptr) return 0;
  const auto at = std::ranges::find_if(index->columns, [&](const IndexColumn& column) {
    return column.column_id == c.referenced_column_ids[i];
  });
  return at - index->columns.begin() + 1;
}

const char* RuleName(char action) {
  switch (action) {
    case 'r':
      return "RESTRICT";
    case 'c':
      return "CASCADE";
    case 'n':
      return "SET NULL";
    case 'd':
      return "SET DEFAULT";
    default:
      return "NO ACTION";
  }
}

void FillReferentialConstraints(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  ForEachTable(context, [&](const TableDescriptor& table) {
    for (const ConstraintDescriptor& c : table.constraints) {
      if (c.kind != ConstraintDescriptor::Kind::kForeignKey) continue;
      row.Text("constraint_catalog", database)
          .Text("constraint_schema", SchemaName(context.snapshot, table.schema_id))
          .Text("constraint_name", c.name)
          .Text("match_option", c.match_full ? "FULL" : "NONE")
          .Text("update_rule", RuleName(c.on_update))
          .Text("delete_rule", RuleName(c.on_delete));
      const TableDescriptor* parent = FindTableById(context.snapshot, c.referenced_table);
      const IndexDescriptor* index = ReferencedIndexOf(context.snapshot, c);
      const bool of_constraint =
          index != nullptr && std::ranges::any_of(parent->constraints, [&](const auto& other) {
            return other.index_id == index->id;
          });
      if (of_constraint) {
        row.Text("unique_constraint_catalog", database)
            .Text("unique_constraint_schema", SchemaName(context.snapshot, parent->schema_id))
            .Text("unique_constraint_name", index->name);
      }
      row.Emit();
    }
  });
}

// The columns that a constraint is about: of a foreign key those of the parent.
void FillConstraintColumnUsage(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  ForEachTable(context, [&](const TableDescriptor& table) {
    for (const ConstraintDescriptor& c : table.constraints) {
      const bool foreign = c.kind == ConstraintDescriptor::Kind::kForeignKey;
      const TableDescriptor* about =
          foreign ? FindTableById(context.snapshot, c.referenced_table) : &table;
      if (about == nullptr) continue;
      for (const uint32_t id : foreign ? c.referenced_column_ids : c.column_ids) {
        row.Text("table_catalog", database)
            .Text("table_schema", SchemaName(context.snapshot, about->schema_id))
            .Text("table_name", about->name)
            .Text("column_name", about->columns[static_cast<size_t>(about->OrdinalOf(id))].name)
            .Text("constraint_catalog", database)
            .Text("constraint_schema", SchemaName(context.snapshot, table.schema_id))
            .Text("constraint_name", c.name)
            .Emit();
      }
    }
  });
}

void FillKeyColumnUsage(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  ForEachTable(context, [&](const TableDescriptor& table) {
    const std::string schema = SchemaName(context.snapshot, table.schema_id);
    for (const ConstraintDescriptor& c : table.constraints) {
      if (c.kind == ConstraintDescriptor::Kind::kCheck) continue;
      for (size_t i = 0; i < c.column_ids.size(); ++i) {
        const auto ordinal = static_cast<size_t>(table.OrdinalOf(c.column_ids[i]));
        row.Text("constraint_catalog", database)
            .Text("constraint_schema", schema)
            .Text("constraint_name", c.name)
            .Text("table_catalog", database)
            .Text("table_schema", schema)
            .Text("table_name", table.name)
            .Text("column_name", table.columns[ordinal].name)
            .Int("ordinal_position", static_cast<int64_t>(i + 1));
        if (c.kind == ConstraintDescriptor::Kind::kForeignKey) {
          row.Int("position_in_unique_constraint", PositionInKey(context.snapshot, c, i));
        }
        row.Emit();
      }
    }
  });
}

constexpr NamedFiller kInformationFillers[] = {
    {"information_schema", "information_schema_catalog_name", FillCatalogName},
    {"information_schema", "schemata", FillSchemata},
    {"information_schema", "tables", FillInformationTables},
    {"information_schema", "columns", FillColumns},
    {"information_schema", "table_constraints", FillTableConstraints},
    {"information_schema", "key_column_usage", FillKeyColumnUsage},
    {"information_schema", "referential_constraints", FillReferentialConstraints},
    {"information_schema", "constraint_column_usage", FillConstraintColumnUsage},
};

}  // namespace

std::span<const NamedFiller> InformationFillers() {
  return kInformationFillers;
}

}  // namespace steno::sql
