// Views and materialized views: pg_views, pg_matviews, pg_rewrite, information_schema.views.
#include <array>
#include <set>

#include "absl/strings/str_replace.h"
#include "sql/catalog/describe/definition_names.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/virtual/steno_tables.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/expr/function_host.h"
#include "sql/expr/stored_relations.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

std::string_view InsteadOf(const ViewDescriptor& view, bool TriggerDescriptor::* event) {
  const auto handles = [event](const TriggerDescriptor& one) {
    return one.timing == 'i' && one.*event;
  };
  return std::ranges::any_of(view.triggers, handles) ? "YES" : "NO";
}

void FillViews(const VirtualContext& context, RowMaker& row) {
  const SystemCatalog* const names = context.catalog;
  ForEachView(context, [&](const ViewDescriptor& view) {
    row.Text("schemaname", SchemaName(context.snapshot, view.schema_id))
        .Text("viewname", view.name)
        .Text("viewowner", context.snapshot.roles->NameOf(view.owner))
        .Text("definition", *names->ViewDefinition(view.id, false))
        .Emit();
  });
}

void FillMatviews(const VirtualContext& context, RowMaker& row) {
  const SystemCatalog* const names = context.catalog;
  ForEachTable(context, [&](const TableDescriptor& table) {
    if (!table.is_materialized_view()) return;
    bool indexed = false;
    for (const IndexDescriptor& index : table.indexes) indexed = indexed || IsShown(table, index);
    row.Text("schemaname", SchemaName(context.snapshot, table.schema_id))
        .Text("matviewname", table.name)
        .Text("matviewowner", context.snapshot.roles->NameOf(table.owner))
        .Set("tablespace", TablespaceDatum(context, table))
        .Bool("hasindexes", indexed)
        .Bool("ispopulated", table.populated)
        .Text("definition", *names->ViewDefinition(table.id, false))
        .Emit();
  });
}

void FillRewrite(const VirtualContext& context, RowMaker& row) {
  const auto emit = [&](DescriptorId view) {
    row.Int("oid", RuleOid(view))
        .Text("rulename", "_RETURN")
        .Int("ev_class", view)
        .Char("ev_type", '1')
        .Char("ev_enabled", 'O')
        .Bool("is_instead", true)
        .Text("ev_qual", "<>")
        .Text("ev_action", "<>")
        .Emit();
  };
  ForEachView(context, [&](const ViewDescriptor& view) { emit(view.id); });
  ForEachTable(context, [&](const TableDescriptor& table) {
    if (table.is_materialized_view()) emit(table.id);
  });
}

const char* CheckName(ViewDescriptor::Check check) {
  switch (check) {
    case ViewDescriptor::Check::kLocal:
      return "LOCAL";
    case ViewDescriptor::Check::kCascaded:
      return "CASCADED";
    case ViewDescriptor::Check::kNone:
      break;
  }
  return "NONE";
}

void FillStandardViews(const VirtualContext& context, RowMaker& row) {
  const std::string database = DatabaseName(context.snapshot, context.database_id);
  const SystemCatalog* const names = context.catalog;
  ForEachView(context, [&](const ViewDescriptor& view) {
    const char* const updatable = view.updatable ? "YES" : "NO";
    row.Text("table_catalog", database)
        .Text("table_schema", SchemaName(context.snapshot, view.schema_id))
        .Text("table_name", view.name)
        .Text("view_definition", *names->ViewDefinition(view.id, false))
        .Text("check_option", CheckName(view.check))
        .Text("is_updatable", updatable)
        .Text("is_insertable_into", updatable)
        .Text("is_trigger_updatable", InsteadOf(view, &TriggerDescriptor::updates))
        .Text("is_trigger_deletable", InsteadOf(view, &TriggerDescriptor::deletes))
        .Text("is_trigger_insertable_into", InsteadOf(view, &TriggerDescriptor::inserts))
        .Emit();
  });
}

std::string RoutineInQuery(const CatalogSnapshot& snapshot, DescriptorId oid,
                           const RegNames& names) {
  const DefinitionDescriptor* const all = HolderOfDefinition(snapshot, oid);
  if (all == nullptr) return names.NameOf(TypeId::kRegProc, oid).value_or(std::to_string(oid));
  if (IsSearchClass(all->definition_class())) return SearchNameInLiteral(oid, names);
  // The parentheses rely on the precedence of OPERATOR(..); quotes keep that from being removed.
  const std::string schema = SchemaName(snapshot, all->schema_id);
  return schema == "public" ? "\"public\"" : QuoteIdentifier(schema);
}

constexpr NamedFiller kViewFillers[] = {
    {"pg_catalog", "pg_views", FillViews},
    {"pg_catalog", "pg_matviews", FillMatviews},
    {"pg_catalog", "pg_rewrite", FillRewrite},
    {"information_schema", "views", FillStandardViews},
};

}  // namespace

std::span<const NamedFiller> ViewFillers() {
  return kViewFillers;
}

std::string RuleText(std::string_view schema, std::string_view view, std::string_view query) {
  std::string name = QuoteIdentifier(view);
  if (!schema.empty()) name.insert(0, QuoteIdentifier(schema) + ".");
  return "CREATE RULE \"_RETURN\" AS\n    ON SELECT TO " + name + " DO INSTEAD " +
         std::string(query);
}

void ForEachView(const VirtualContext& context,
                 const std::function<void(const ViewDescriptor&)>& fn) {
  for (const ViewPtr& view : context.snapshot.views) {
    if (view->database_id == context.database_id) fn(*view);
  }
}

std::string DefinitionOf(const CatalogSnapshot& snapshot, const StoredQuery& query,
                         const RegNames& names, const OuterTable& outer) {
  using Kind = Reference::Kind;
  const auto find = [&](DescriptorId id) -> std::optional<Relation> {
    for (const TablePtr& table : snapshot.tables) {
      if (table->id == id) return table;
    }
    for (const ViewPtr& view : snapshot.views) {
      if (view->id == id) return view;
    }
    for (const SequencePtr& sequence : snapshot.sequences) {
      if (sequence->id == id) return sequence;
    }
    if (const VirtualTable* table = FindVirtualTable(id)) return DescriptorOf(*table);
    return FindStenoRelation(id);
  };
  const auto name_of = [&](DescriptorId id) {
    const std::optional<Relation> relation = find(id);
    return relation.has_value() ? NameOf(*relation) : std::to_string(id);
  };
  const std::string text = absl::StrReplaceAll(WithDistinctAliases(query.text, name_of, outer),
                                               {{", " + ToMarker({Kind::kEndOfRow}), ""}});
  const std::string named = PrintReferences(text, [&](const Reference& name) -> std::string {
    const std::string unknown = std::to_string(name.id);
    if (name.kind == Kind::kRelation) {
      return names.NameOf(TypeId::kRegClass, name.id).value_or(unknown);
    }
    if (name.kind == Kind::kType) {
      return names.NameOf(TypeId::kRegType, name.id).value_or(unknown);
    }
    if (name.kind == Kind::kRoutine) return RoutineInQuery(snapshot, name.part, names);
    if (name.kind == Kind::kLateBound) return "";
    const bool is_key = name.kind == Kind::kConstraint || name.kind == Kind::kKey;
    if (name.kind != Kind::kOwnName && name.kind != Kind::kColumn && !is_key) return ToMarker(name);
    const std::optional<Relation> relation = find(name.id);
    if (!relation.has_value()) return unknown;
    return NameInRelation(*relation, name);
  });
  return " " + ShownSql(named, names) + ";";
}

// A parameter is shown by its number if a column that the body sees has its name.
static std::string WithParameterNames(const CatalogSnapshot& snapshot, const Routine& routine) {
  std::set<std::string> columns;
  for (const Reference& name : routine.body.References()) {
    const auto add = [&](const auto& relations) {
      for (const auto& relation : relations) {
        if (relation == nullptr || relation->id != name.id) continue;
        for (const auto& column : relation->columns) columns.insert(column.name);
      }
    };
    if (name.kind == Reference::Kind::kRelation) {
      add(snapshot.tables);
      add(snapshot.views);
      if (const VirtualTable* table = FindVirtualTable(name.id)) {
        add(std::array{DescriptorOf(*table)});
      } else if (const std::optional<Relation> built_in = FindStenoRelation(name.id)) {
        add(std::array{AsTable(*built_in)});
        add(std::array{AsView(*built_in)});
      }
    }
  }
  std::vector<std::string> inputs;
  for (const Routine::Parameter& parameter : routine.parameters) {
    const bool is_output = parameter.mode == 'o' || parameter.mode == 't';
    if (routine.procedure || !is_output) inputs.push_back(parameter.name);
  }
  return routine.body.Printed([&](const Reference& name) {
    if (name.kind != Reference::Kind::kParameter) return ToMarker(name);
    const bool has_name = name.id - 1 < inputs.size() && !columns.contains(inputs[name.id - 1]);
    return has_name ? QuoteIdentifier(inputs[name.id - 1]) : "$" + std::to_string(name.id);
  });
}

Routine WithPrintedBody(const CatalogSnapshot& snapshot, Routine routine, const RegNames& names) {
  if (!routine.has_standard_body()) return routine;
  const std::string builtin = ToMarker({Reference::Kind::kBuiltIn}) + ".";
  const StoredQuery body{
      StoredSql::Body(absl::StrReplaceAll(WithParameterNames(snapshot, routine), {{builtin, ""}})),
      {}};
  const std::string printed = DefinitionOf(snapshot, body, names);
  routine.body = StoredSql::Body(printed.substr(1, printed.size() - 2));
  return routine;
}

}  // namespace steno::sql
