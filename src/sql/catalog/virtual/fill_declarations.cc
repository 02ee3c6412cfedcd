// information_schema: types, what is made of them, and what uses what.
#include "sql/catalog/virtual/information_facts.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

// The first columns of most rows: in which database and schema, and what.
struct Labels {
  std::string_view catalog;
  std::string_view schema;
  std::string_view name;
};
constexpr Labels kTable = {"table_catalog", "table_schema", "table_name"};
constexpr Labels kView = {"view_catalog", "view_schema", "view_name"};
constexpr Labels kDomain = {"domain_catalog", "domain_schema", "domain_name"};
constexpr Labels kConstraint = {"constraint_catalog", "constraint_schema", "constraint_name"};
constexpr Labels kUdt = {"udt_catalog", "udt_schema", "udt_name"};

class Namer {
 public:
  Namer(const VirtualContext& context, RowMaker* row)
      : context_(context),
        database_(DatabaseName(context.snapshot, context.database_id)),
        row_(*row) {}

  RowMaker& Name(const Labels& labels, std::string_view schema, std::string_view name) {
    return row_.Text(labels.catalog, database_).Text(labels.schema, schema).Text(labels.name, name);
  }
  RowMaker& Name(const Labels& labels, DescriptorId schema, std::string_view name) {
    return Name(labels, SchemaName(context_.snapshot, schema), name);
  }
  RowMaker& NameType(const Labels& labels, Type type) {
    const TypePlace place = PlaceOf(context_, type.id);
    return Name(labels, place.schema, place.name);
  }

 private:
  const VirtualContext& context_;
  const std::string database_;
  RowMaker& row_;
};

void FillCharacterSets(const VirtualContext& context, RowMaker& row) {
  row.Text("character_set_name", "UTF8")
      .Text("character_repertoire", "UCS")
      .Text("form_of_use", "UTF8")
      .Text("default_collate_catalog", DatabaseName(context.snapshot, context.database_id))
      .Emit();
}

// --- Constraints ---

// `text` is as pg_get_constraintdef() gives it: CHECK (..).
std::string_view ClauseOf(std::string_view text) {
  return text.substr(text.find('('));
}

void FillCheckConstraints(const VirtualContext& context, RowMaker& row) {
  Namer namer(context, &row);
  const auto emit = [&](DescriptorId schema, const std::string& name, DescriptorId oid) {
    const std::optional<std::string> text = context.catalog->ConstraintDefinition(oid, false);
    if (!text.has_value()) return;
    namer.Name(kConstraint, schema, name).Text("check_clause", ClauseOf(*text)).Emit();
  };
  ForEachTable(context, [&](const TableDescriptor& table) {
    for (const ConstraintDescriptor& c : table.constraints) {
      if (c.kind == ConstraintDescriptor::Kind::kCheck) emit(table.schema_id, c.name, c.oid);
    }
    ForEachNotNull(table, [&](const std::string& name, const std::string& condition) {
      namer.Name(kConstraint, table.schema_id, name).Text("check_clause", condition).Emit();
    });
  });
  ForEachType(context, [&](const TypeDescriptor& type) {
    for (const TypeDescriptor::Check& check : type.checks) {
      emit(type.schema_id, check.name, check.oid);
    }
  });
}

// The tables that keys are of; of a foreign key the parent.
void FillConstraintTableUsage(const VirtualContext& context, RowMaker& row) {
  Namer namer(context, &row);
  ForEachTable(context, [&](const TableDescriptor& table) {
    for (const ConstraintDescriptor& c : table.constraints) {
      using Kind = ConstraintDescriptor::Kind;
      if (c.kind == Kind::kCheck || c.kind == Kind::kExclusion) continue;
      const TableDescriptor* const about = c.kind == Kind::kForeignKey
                                               ? FindTableById(context.snapshot, c.referenced_table)
                                               : &table;
      if (about == nullptr) continue;
      namer.Name(kTable, about->schema_id, about->name);
      namer.Name(kConstraint, table.schema_id, c.name).Emit();
    }
  });
}

void FillTriggeredColumns(const VirtualContext& context, RowMaker& row) {
  constexpr Labels kTrigger = {"trigger_catalog", "trigger_schema", "trigger_name"};
  constexpr Labels kObject = {"event_object_catalog", "event_object_schema", "event_object_table"};
  Namer namer(context, &row);
  ForEachTable(context, [&](const TableDescriptor& table) {
    for (const TriggerDescriptor& trigger : table.triggers) {
      for (const uint32_t id : trigger.columns) {
        const ColumnDescriptor& column = table.columns[static_cast<size_t>(table.OrdinalOf(id))];
        namer.Name(kTrigger, table.schema_id, trigger.name);
        namer.Name(kObject, table.schema_id, table.name)
            .Text("event_object_column", column.name)
            .Emit();
      }
    }
  });
}

// --- Types ---

void FillDomains(const VirtualContext& context, RowMaker& row) {
  Namer namer(context, &row);
  ForEachType(context, [&](const TypeDescriptor& type) {
    if (!type.is_domain()) return;
    namer.Name(kDomain, type.schema_id, type.name).Text("dtd_identifier", "1");
    namer.NameType(kUdt, type.base);
    SetTypeFacts(context, type.base, 0, row);
    if (!type.default_expr.empty()) {
      row.Text("domain_default",
               context.catalog->definition_texts()->Expression(type.default_expr));
    }
    row.Emit();
  });
}

void FillDomainConstraintsView(const VirtualContext& context, RowMaker& row) {
  Namer namer(context, &row);
  ForEachType(context, [&](const TypeDescriptor& type) {
    for (const TypeDescriptor::Check& check : type.checks) {
      namer.Name(kConstraint, type.schema_id, check.name);
      namer.Name(kDomain, type.schema_id, type.name)
          .Text("is_deferrable", "NO")
          .Text("initially_deferred", "NO")
          .Emit();
    }
  });
}

void FillDomainTypes(const VirtualContext& context, RowMaker& row) {
  Namer namer(context, &row);
  ForEachType(context, [&](const TypeDescriptor& type) {
    if (!type.is_domain()) return;
    namer.NameType(kUdt, type.base);
    namer.Name(kDomain, type.schema_id, type.name).Emit();
  });
}

void FillOwnTypes(const VirtualContext& context, RowMaker& row) {
  constexpr Labels kOwn = {"user_defined_type_catalog", "user_defined_type_schema",
                           "user_defined_type_name"};
  Namer namer(context, &row);
  ForEachType(context, [&](const TypeDescriptor& type) {
    if (!type.composite) return;
    namer.Name(kOwn, type.schema_id, type.name)
        .Text("user_defined_type_category", "STRUCTURED")
        .Text("is_instantiable", "YES")
        .Emit();
  });
}

// --- Columns ---

struct AnyColumn {
  DescriptorId schema;
  std::string_view table;
  std::string_view name;
  int64_t number;
  Type type;
  DescriptorId domain = 0;
};

// Calls `fn` for those of tables and views, not of materialized ones.
template <typename Do>
void ForEachColumn(const VirtualContext& context, Do fn) {
  ForEachView(context, [&](const ViewDescriptor& view) {
    int64_t number = 0;
    for (const ViewDescriptor::Column& column : view.columns) {
      fn(AnyColumn{view.schema_id, view.name, column.name, ++number, column.type});
    }
  });
  ForEachTable(context, [&](const TableDescriptor& table) {
    if (table.is_materialized_view()) return;
    for (const ColumnDescriptor& column : table.columns) {
      if (!IsShown(column)) continue;
      fn(AnyColumn{table.schema_id, table.name, column.name, column.id, column.type,
                   column.domain});
    }
  });
}

void FillColumnTypes(const VirtualContext& context, RowMaker& row) {
  Namer namer(context, &row);
  ForEachColumn(context, [&](const AnyColumn& column) {
    namer.NameType(kUdt, column.type);
    namer.Name(kTable, column.schema, column.table).Text("column_name", column.name).Emit();
  });
}

void FillColumnDomains(const VirtualContext& context, RowMaker& row) {
  Namer namer(context, &row);
  ForEachColumn(context, [&](const AnyColumn& column) {
    const TypeDescriptor* const domain =
        column.domain == 0 ? nullptr : FindOwnType(context, column.domain);
    if (domain == nullptr) return;
    namer.Name(kDomain, domain->schema_id, domain->name);
    namer.Name(kTable, column.schema, column.table).Text("column_name", column.name).Emit();
  });
}

// What arrays are made of; nothing else is said about it.
void FillElementTypes(const VirtualContext& context, RowMaker& row) {
  constexpr Labels kObject = {"object_catalog", "object_schema", "object_name"};
  Namer namer(context, &row);
  ForEachColumn(context, [&](const AnyColumn& column) {
    if (!IsTrueArray(Uncollated(column.type).id)) return;
    const TypeId element = ElementOf(Uncollated(column.type).id);
    const std::string number = std::to_string(column.number);
    namer.Name(kObject, column.schema, column.table)
        .Text("object_type", "TABLE")
        .Text("collection_type_identifier", number)
        .Text("data_type", IsOwnType(element) ? "USER-DEFINED" : FormatType(element))
        .Text("dtd_identifier", "a" + number);
    namer.NameType(kUdt, Type{element}).Emit();
  });
}

// --- What views use ---

// `fn` gets the relation that is used, and the numbers of its columns.
template <typename Do>
void ForEachUse(const VirtualContext& context, Do fn) {
  ForEachView(context, [&](const ViewDescriptor& view) {
    for (const StoredQuery::Use& use : view.query.uses) {
      if (const TableDescriptor* table = FindTableById(context.snapshot, use.relation)) {
        std::vector<std::string> columns;
        for (const uint32_t id : use.column_ids) {
          columns.push_back(table->columns[static_cast<size_t>(table->OrdinalOf(id))].name);
        }
        fn(view, table->schema_id, table->name, columns);
        continue;
      }
      ForEachView(context, [&](const ViewDescriptor& below) {
        if (below.id != use.relation) return;
        std::vector<std::string> columns;
        for (const uint32_t id : use.column_ids) columns.push_back(below.columns[id - 1].name);
        fn(view, below.schema_id, below.name, columns);
      });
    }
  });
}

void FillViewTables(const VirtualContext& context, RowMaker& row) {
  Namer namer(context, &row);
  ForEachUse(context, [&](const ViewDescriptor& view, DescriptorId schema, std::string_view table,
                          const std::vector<std::string>&) {
    namer.Name(kView, view.schema_id, view.name);
    namer.Name(kTable, schema, table).Emit();
  });
}

void FillViewColumns(const VirtualContext& context, RowMaker& row) {
  Namer namer(context, &row);
  ForEachUse(context, [&](const ViewDescriptor& view, DescriptorId schema, std::string_view table,
                          const std::vector<std::string>& columns) {
    for (const std::string& column : columns) {
      namer.Name(kView, view.schema_id, view.name);
      namer.Name(kTable, schema, table).Text("column_name", column).Emit();
    }
  });
}

constexpr NamedFiller kDeclarationFillers[] = {
    {"information_schema", "character_sets", FillCharacterSets},
    {"information_schema", "check_constraints", FillCheckConstraints},
    {"information_schema", "column_domain_usage", FillColumnDomains},
    {"information_schema", "column_udt_usage", FillColumnTypes},
    {"information_schema", "constraint_table_usage", FillConstraintTableUsage},
    {"information_schema", "domain_constraints", FillDomainConstraintsView},
    {"information_schema", "domain_udt_usage", FillDomainTypes},
    {"information_schema", "domains", FillDomains},
    {"information_schema", "element_types", FillElementTypes},
    {"information_schema", "triggered_update_columns", FillTriggeredColumns},
    {"information_schema", "user_defined_types", FillOwnTypes},
    {"information_schema", "view_column_usage", FillViewColumns},
    {"information_schema", "view_table_usage", FillViewTables},
};

}  // namespace

std::span<const NamedFiller> DeclarationFillers() {
  return kDeclarationFillers;
}

}  // namespace steno::sql
