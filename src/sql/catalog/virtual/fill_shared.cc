// What fillers and catalog functions share: names by id, and definitions as SQL.
#include <algorithm>
#include <set>

#include "fmt/format.h"
#include "sql/catalog/rows/index_collation.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/expr/extension_names.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

const char* ActionName(char action) {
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
      return "";
  }
}

std::string ColumnList(const TableDescriptor& table, const std::vector<uint32_t>& ids) {
  std::string out;
  for (uint32_t id : ids) {
    const int ordinal = table.OrdinalOf(id);
    if (!out.empty()) out += ", ";
    if (ordinal >= 0) out += QuoteIdentifier(table.columns[static_cast<size_t>(ordinal)].name);
  }
  return out;
}

// Returns the schema that the session needs before the operator class of an extension.
std::string PrefixOfOperatorClass(const IndexDescriptor& index, std::string_view name,
                                  const RegNames& names) {
  if (IsVectorMethod(MethodOf(index).name)) return ExtensionPrefix("vector", names);
  return name.ends_with("_trgm_ops") ? ExtensionPrefix("pg_trgm", names) : "";
}

// `whole`: as it stands in the definition of the index, with its order.
std::string IndexColumnText(const CatalogSnapshot& snapshot, const TableDescriptor& table,
                            const IndexDescriptor& index, const IndexColumn& part, bool whole,
                            bool pretty, const DefinitionTexts& texts) {
  const ColumnDescriptor& column =
      table.columns[static_cast<size_t>(table.OrdinalOf(part.column_id))];
  auto [out, collation] = texts.Key(column, table, pretty);
  if (!whole) return out;
  const auto place = static_cast<size_t>(&part - index.columns.data());
  if (const NamedCollation* const named = ShownCollation(snapshot, table, index, place))
    collation = " COLLATE " + texts.names()
                                  .NameOf(TypeId::kRegCollation, named->oid)
                                  .value_or(QuoteIdentifier(named->name));
  out += collation;
  if (const std::string_view given = part.operator_class; !given.empty())
    out.append(" ").append(PrefixOfOperatorClass(index, given, texts.names())).append(given);
  if (part.descending) out += " DESC";
  if (part.nulls_moved) out += part.descending ? " NULLS LAST" : " NULLS FIRST";
  return out;
}

std::string IncludeText(const TableDescriptor& table, const IndexDescriptor* index) {
  if (index == nullptr || index->included.empty()) return "";
  return " INCLUDE (" + ColumnList(table, index->included) + ")";
}

std::string PredicateText(const TableDescriptor& table, const IndexDescriptor& index, bool pretty,
                          const DefinitionTexts& texts) {
  const StoredSql* const predicate = PredicateOf(table, index);
  if (predicate == nullptr) return "";
  return texts.Expression(*predicate, DefinitionPlace::In(table), {.pretty = pretty});
}

}  // namespace

const StoredSql* PredicateOf(const TableDescriptor& table, const IndexDescriptor& index) {
  if (!index.partial()) return nullptr;
  const auto ordinal = static_cast<size_t>(table.OrdinalOf(index.predicate_column));
  const StoredSql& predicate = table.columns[ordinal].default_expr;
  // This one keeps an unfilled inverted index empty.
  const bool is_own = index.method != IndexMethodId::kBtree && predicate.text() == "false";
  return is_own ? nullptr : &predicate;
}

std::string CheckText(std::string_view condition, bool validated) {
  return fmt::format("CHECK ({}){}", condition, validated ? "" : " NOT VALID");
}

void ForEachTable(const VirtualContext& context,
                  const std::function<void(const TableDescriptor&)>& fn) {
  for (const TablePtr& table : context.snapshot.tables) {
    if (table->database_id == context.database_id) fn(*table);
  }
  for (const VirtualTable* table : AllVirtualTables()) fn(*DescriptorOf(*table));
}

std::string SchemaName(const CatalogSnapshot& snapshot, DescriptorId id) {
  if (id == kPgCatalogId) return "pg_catalog";
  if (id == kInformationSchemaId) return "information_schema";
  for (const SchemaDescriptor& schema : snapshot.schemas) {
    if (schema.id == id) return schema.name;
  }
  return "";
}

std::string DatabaseName(const CatalogSnapshot& snapshot, DescriptorId id) {
  for (const DatabaseDescriptor& database : snapshot.databases) {
    if (database.id == id) return database.name;
  }
  return "";
}

const TableDescriptor* FindTableById(const CatalogSnapshot& snapshot, DescriptorId id) {
  const auto table = std::ranges::lower_bound(snapshot.tables, id, {}, &TableDescriptor::id);
  if (table != snapshot.tables.end() && (*table)->id == id) return table->get();
  const VirtualTable* found = FindVirtualTable(id);
  return found == nullptr ? nullptr : DescriptorOf(*found).get();
}

const IndexDescriptor* ReferencedIndexOf(const CatalogSnapshot& snapshot,
                                         const ConstraintDescriptor& constraint) {
  const TableDescriptor* parent = FindTableById(snapshot, constraint.referenced_table);
  if (parent == nullptr) return nullptr;
  const std::set<uint32_t> wanted(constraint.referenced_column_ids.begin(),
                                  constraint.referenced_column_ids.end());
  for (const IndexDescriptor& index : parent->indexes) {
    std::set<uint32_t> has;
    for (const IndexColumn& column : index.columns) has.insert(column.column_id);
    if (index.unique && !index.partial() && has == wanted) return &index;
  }
  return nullptr;
}

bool IsShown(const TableDescriptor& table, const IndexDescriptor& index) {
  return index.state != ElementState::kDeleteOnly && table.IsNamed(index);
}

bool IsShownUnique(const TableDescriptor& table, const IndexDescriptor& index) {
  return index.unique || std::ranges::any_of(table.constraints, [&](const auto& constraint) {
           return constraint.index_id == index.id && constraint.is_deferrable_key();
         });
}

Datum Int2Vector(const std::vector<int64_t>& values) {
  std::vector<Datum> elements;
  elements.reserve(values.size());
  for (int64_t v : values) elements.push_back(Datum::Int(v));
  return Datum::FromArray(ArrayValue::Of(TypeId::kInt2, std::move(elements), 0));
}

Datum OidVector(const std::vector<int64_t>& oids) {
  std::vector<Datum> elements;
  elements.reserve(oids.size());
  for (const int64_t oid : oids) elements.push_back(Datum::Int(oid));
  return Datum::FromArray(ArrayValue::Of(TypeId::kOid, std::move(elements), 0));
}

std::string IndexDefinitionOf(const CatalogSnapshot& snapshot, const TableDescriptor& table,
                              const IndexDescriptor& index, int column, bool pretty,
                              const DefinitionTexts& texts, bool omits_schema) {
  if (column > 0) {
    const auto at = static_cast<size_t>(column - 1);
    if (at < index.columns.size())
      return IndexColumnText(snapshot, table, index, index.columns[at], false, pretty, texts);
    const size_t included = at - index.columns.size();
    return included < index.included.size() ? ColumnList(table, {index.included[included]}) : "";
  }
  std::string columns;
  for (const IndexColumn& part : index.columns) {
    columns += (columns.empty() ? "" : ", ") +
               IndexColumnText(snapshot, table, index, part, true, pretty, texts);
  }
  std::string relation = QuoteIdentifier(table.name);
  if (!omits_schema)
    relation = QuoteIdentifier(SchemaName(snapshot, table.schema_id)) + "." + relation;
  if (table.is_partitioned()) relation.insert(0, "ONLY ");
  std::string predicate = PredicateText(table, index, pretty, texts);
  if (!predicate.empty()) predicate = " WHERE " + predicate;
  if (index.nulls_not_distinct) predicate.insert(0, " NULLS NOT DISTINCT");
  std::string options;
  for (const auto& [name, value] : index.options) {
    options += fmt::format("{}{}='{}'", options.empty() ? "" : ", ", name, value);
  }
  if (!options.empty()) predicate.insert(0, " WITH (" + options + ")");
  return fmt::format("CREATE {}INDEX {} ON {} USING {} ({}){}{}",
                     IsShownUnique(table, index) ? "UNIQUE " : "", QuoteIdentifier(index.name),
                     relation, MethodOf(index).name, columns, IncludeText(table, &index),
                     predicate);
}

namespace {

// EXCLUDE USING gist (room WITH =, during WITH &&) WHERE (..).
std::string ExclusionText(const CatalogSnapshot& snapshot, const TableDescriptor& table,
                          const ConstraintDescriptor& constraint, bool pretty,
                          const DefinitionTexts& texts) {
  const IndexDescriptor& index = *table.FindIndex(constraint.index_id);
  std::string out = fmt::format("EXCLUDE USING {} (", MethodOf(index).name);
  for (size_t i = 0; i < constraint.column_ids.size(); ++i) {
    const auto part =
        std::ranges::find(index.columns, constraint.column_ids[i], &IndexColumn::column_id);
    if (part == index.columns.end()) continue;
    out += (i == 0 ? "" : ", ") +
           IndexColumnText(snapshot, table, index, *part, /*whole=*/true, pretty, texts) +
           " WITH " + constraint.operators[i];
  }
  out += ")" + IncludeText(table, &index);
  const std::string predicate = PredicateText(table, index, pretty, texts);
  if (predicate.empty()) return out;
  return out + " WHERE (" + predicate + ")";
}

}  // namespace

std::string ConstraintDefinitionOf(const CatalogSnapshot& snapshot, const TableDescriptor& table,
                                   const ConstraintDescriptor& constraint, bool pretty,
                                   const DefinitionTexts& texts) {
  const std::string columns = ColumnList(table, constraint.column_ids);
  const std::string timing = std::string(constraint.deferrable ? " DEFERRABLE" : "") +
                             (constraint.initially_deferred ? " INITIALLY DEFERRED" : "");
  const IndexDescriptor* const index = table.FindIndex(constraint.index_id);
  switch (constraint.kind) {
    case ConstraintDescriptor::Kind::kPrimaryKey:
      return "PRIMARY KEY (" + columns + ")" + IncludeText(table, index) + timing;
    case ConstraintDescriptor::Kind::kUnique:
      return (index->nulls_not_distinct ? "UNIQUE NULLS NOT DISTINCT (" : "UNIQUE (") + columns +
             ")" + IncludeText(table, index) + timing;
    case ConstraintDescriptor::Kind::kCheck:
      return CheckText(
          texts.Expression(constraint.check_expr, DefinitionPlace::In(table), {.pretty = pretty}),
          constraint.validated);
    case ConstraintDescriptor::Kind::kExclusion:
      return ExclusionText(snapshot, table, constraint, pretty, texts) + timing;
    case ConstraintDescriptor::Kind::kForeignKey:
      break;
  }
  const TableDescriptor* referenced = FindTableById(snapshot, constraint.referenced_table);
  std::string text = "FOREIGN KEY (" + columns + ") REFERENCES ";
  if (referenced != nullptr) {
    text += texts.names().NameOf(TypeId::kRegClass, referenced->id).value_or(referenced->name) +
            "(" + ColumnList(*referenced, constraint.referenced_column_ids) + ")";
  }
  if (constraint.match_full) text += " MATCH FULL";
  if (*ActionName(constraint.on_update) != '\0') {
    text += std::string(" ON UPDATE ") + ActionName(constraint.on_update);
  }
  if (*ActionName(constraint.on_delete) != '\0') {
    text += std::string(" ON DELETE ") + ActionName(constraint.on_delete);
    if (!constraint.on_delete_columns.empty()) {
      text += " (" + ColumnList(table, constraint.on_delete_columns) + ")";
    }
  }
  return text + timing + (constraint.validated ? "" : " NOT VALID");
}

}  // namespace steno::sql
