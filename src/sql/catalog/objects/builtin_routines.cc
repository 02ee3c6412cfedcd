#include "sql/catalog/objects/builtin_routines.h"

#include <algorithm>
#include <memory>
#include <string>

#include "sql/catalog/describe/object_address_sources.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/parser/parser.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

// The UNION requires one column of type tsvector.
constexpr std::string_view kWordStatisticsSource = R"sql(BEGIN
  RETURN QUERY EXECUTE $q$
    SELECT w.lexeme, pg_catalog.count(*)::integer, pg_catalog.sum(w.entries)::integer
    FROM (SELECT u.lexeme, CASE WHEN $1 = '' THEN coalesce(pg_catalog.cardinality(u.positions), 1)
            ELSE pg_catalog.regexp_count(pg_catalog.array_to_string(u.weights, ''),
                                         '[_' || $1 || ']') END AS entries
          FROM (SELECT NULL::pg_catalog.tsvector UNION ALL ($q$
                || pg_catalog.rtrim(query, E'; \t\r\n') || $q$
               )) AS d (v), pg_catalog.unnest(d.v) AS u) AS w
    WHERE w.entries > 0 GROUP BY 1 ORDER BY 1 DESC$q$
  USING pg_catalog.regexp_replace(pg_catalog.upper(weights), '[^A-D]', '', 'g');
END)sql";

// A query never contains its own negation, so the last call only sorts the operands.
constexpr std::string_view kRewriteByRulesSource = R"sql(DECLARE
  result pg_catalog.tsquery := $1; target pg_catalog.tsquery; substitute pg_catalog.tsquery;
BEGIN
  IF pg_catalog.numnode(result) = 0 THEN RETURN result; END IF;
  FOR target, substitute IN EXECUTE
      'SELECT NULL::pg_catalog.tsquery, NULL::pg_catalog.tsquery UNION ALL ('
      || pg_catalog.rtrim($2, E'; \t\r\n') || E'\n)' LOOP
    result := coalesce(pg_catalog.ts_rewrite(result, target, substitute), result);
  END LOOP;
  RETURN pg_catalog.ts_rewrite(result, !! result, result);
END)sql";

constexpr std::string_view kSequenceParametersSource = R"sql(BEGIN
  IF NOT has_sequence_privilege($1, 'SELECT, UPDATE, USAGE') THEN
    RAISE insufficient_privilege USING MESSAGE =
      'permission denied for sequence ' || (SELECT relname FROM pg_class WHERE oid = $1);
  END IF;
  SELECT seqstart, seqmin, seqmax, seqincrement, seqcycle, seqcache, seqtypid
  INTO start_value, minimum_value, maximum_value, increment, cycle_option, cache_size, data_type
  FROM pg_sequence WHERE seqrelid = $1;
  IF NOT FOUND THEN
    RAISE undefined_table USING MESSAGE = format('relation with OID %s does not exist', $1);
  END IF;
END)sql";

class BuiltinRoutineList {
 public:
  using enum TypeId;

  BuiltinRoutineList() {
    AddSearch();
    AddCatalog();
    AddStatements();
  }
  const std::vector<RoutinePtr>& all() const { return all_; }

 private:
  using Columns = std::vector<VirtualColumn>;

  // Stored expressions contain the OIDs. Overloads must follow each other.
  Routine& Add(DescriptorId oid, std::string_view name, const Columns& inputs,
               const Columns& results, std::string_view source) {
    if (last_ == nullptr || RoutineName(*last_) != name) {
      last_ = std::make_shared<RoutineDescriptor>();
      last_->id = oid;
      last_->schema_id = kPgCatalogId;
      last_->name = RoutineKey(name);
      all_.push_back(last_);
    }
    Routine& routine = last_->routines.emplace_back();
    routine.oid = oid;
    routine.strict = true;
    routine.source = source;
    routine.plpgsql = !source.starts_with("SELECT");
    routine.result = Type{results.size() == 1 ? results[0].type : kRecord};
    const auto add = [&routine](const Columns& columns, char mode) {
      for (const VirtualColumn& column : columns) {
        routine.parameters.push_back({std::string(column.name), Type{column.type}, 0, mode, {}});
      }
    };
    add(inputs, 'i');
    if (results.size() > 1) add(results, 'o');
    return routine;
  }

  void AddSearch() {
    const Columns counts = {{"word", kText}, {"ndoc", kInt4}, {"nentry", kInt4}};
    Add(3689, "ts_stat", {{"query", kText}}, counts, "SELECT * FROM pg_catalog.ts_stat($1, '')")
        .returns_set = true;
    Add(3690, "ts_stat", {{"query", kText}, {"weights", kText}}, counts, kWordStatisticsSource)
        .returns_set = true;
    Add(3685, "ts_rewrite", {{"", kTsQueryType}, {"", kText}}, {{"", kTsQueryType}},
        kRewriteByRulesSource);
  }

  // Adds a function whose result does not depend on the caller's search path.
  Routine& AddLookup(DescriptorId oid, std::string_view name, const Columns& inputs,
                     const Columns& results, std::string_view source) {
    Routine& routine = Add(oid, name, inputs, results, source);
    routine.volatility = 's';
    routine.settings.emplace_back("search_path", "pg_catalog, pg_temp");
    return routine;
  }

  void AddCatalog() {
    const Columns address = {{"classid", kOid}, {"objid", kOid}, {"objsubid", kInt4}};
    const Columns names = {
        {"type", kText}, {"object_names", kTextArray}, {"object_args", kTextArray}};
    Add(3954, "pg_get_object_address", names, address, kAddressOfNamesSource).volatility = 's';
    AddLookup(3382, "pg_identify_object_as_address", address, names, kNamesOfAddressSource);
    AddLookup(6385, "pg_get_acl", address, {{"", kAclItemArray}}, kAclOfAddressSource);
    AddLookup(3078, "pg_sequence_parameters", {{"sequence_oid", kOid}},
              {{"start_value", kInt8},
               {"minimum_value", kInt8},
               {"maximum_value", kInt8},
               {"increment", kInt8},
               {"cycle_option", kBool},
               {"cache_size", kInt8},
               {"data_type", kOid}},
              kSequenceParametersSource);
    AddLookup(
        2556, "pg_tablespace_databases", {{"", kOid}}, {{"", kOid}},
        "SELECT oid FROM pg_database WHERE dattablespace = $1 OR datname = current_database() "
        "AND $1 <> 0 AND EXISTS (SELECT FROM pg_class WHERE reltablespace = $1)")
        .returns_set = true;
    AddLookup(9001, "_pg_index_position", {{"", kOid}, {"", kInt2}}, {{"", kInt4}},
              "SELECT k.n::int4 FROM pg_index, unnest(indkey) WITH ORDINALITY AS k (attnum, n) "
              "WHERE indexrelid = $1 AND k.attnum = $2 ORDER BY 1");
    last_->schema_id = kInformationSchemaId;
  }

  void AddStatements() {
    const Columns& columns = FindVirtualTable(kPgCatalogId, "pg_stat_statements")->columns;
    std::string source;
    for (const VirtualColumn& column : columns) {
      source += source.empty() ? "SELECT " : ", ";
      source += column.name == "query" ? "CASE WHEN $1 THEN s.query END"
                                       : "s." + QuoteIdentifier(column.name);
    }
    source += " FROM pg_catalog.pg_stat_statements AS s";
    Add(9002, "pg_stat_statements", {{"showtext", kBool}}, columns, source).returns_set = true;
  }

  std::vector<RoutinePtr> all_;
  std::shared_ptr<RoutineDescriptor> last_;
};

}  // namespace

const std::vector<RoutinePtr>& BuiltinRoutines() {
  static const auto* const list = new BuiltinRoutineList();
  return list->all();
}

RoutinePtr BuiltinRoutine(DescriptorId id) {
  if (id >= kFirstUserId) return nullptr;
  const auto found = std::ranges::find(BuiltinRoutines(), id, &RoutineDescriptor::id);
  return found == BuiltinRoutines().end() ? nullptr : *found;
}

RoutinePtr BuiltinRoutine(std::string_view schema, std::string_view name) {
  // PostgreSQL has the functions of extensions in the schema public.
  const bool in_catalog = schema.empty() || schema == "pg_catalog" ||
                          (schema == "public" && name == "pg_stat_statements");
  for (const RoutinePtr& all : BuiltinRoutines()) {
    if (RoutineName(*all) != name) continue;
    if (all->schema_id == kPgCatalogId ? in_catalog : schema == "information_schema") return all;
  }
  return nullptr;
}

}  // namespace steno::sql
