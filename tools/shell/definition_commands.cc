// The commands that print or edit the SQL that defines an object: \ddl, \sf, \sv, \ef and \ev.
#include <fmt/format.h>

#include <optional>

#include "shell/commands.h"
#include "shell/session.h"

namespace steno::shell {
namespace {

// In all queries, {0} is the relation's OID and {1} its qualified name as a literal.
constexpr std::string_view kTableParts[] = {
    R"(SELECT quote_ident(a.attname) || ' ' || format_type(a.atttypid, a.atttypmod)
  || CASE WHEN a.attcollation <> t.typcollation
     THEN ' COLLATE ' || coalesce((SELECT quote_ident(nspname) || '.' FROM pg_namespace n
       WHERE n.oid = l.collnamespace AND nspname <> 'pg_catalog'), '') || quote_ident(l.collname)
     ELSE '' END
  || CASE WHEN a.attidentity <> '' THEN
       ' GENERATED ' || CASE a.attidentity WHEN 'a' THEN 'ALWAYS' ELSE 'BY DEFAULT' END
       || ' AS IDENTITY' || coalesce((SELECT format(
         ' (START %s INCREMENT %s MINVALUE %s MAXVALUE %s CACHE %s%s)', s.seqstart, s.seqincrement,
         s.seqmin, s.seqmax, s.seqcache, CASE WHEN s.seqcycle THEN ' CYCLE' END)
         FROM pg_sequence s JOIN pg_depend p ON p.objid = s.seqrelid
         WHERE p.refobjid = a.attrelid AND p.refobjsubid = a.attnum AND p.deptype = 'i'), '')
     WHEN a.attgenerated <> '' THEN
       ' GENERATED ALWAYS AS (' || pg_get_expr(d.adbin, d.adrelid)
       || CASE a.attgenerated WHEN 's' THEN ') STORED' ELSE ') VIRTUAL' END
     ELSE coalesce(' DEFAULT ' || pg_get_expr(d.adbin, d.adrelid), '') END
  || CASE WHEN a.attnotnull THEN ' NOT NULL' ELSE '' END
FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
  LEFT JOIN pg_collation l ON l.oid = a.attcollation
  LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
WHERE a.attrelid = {0} AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum)",
    R"(SELECT 'CONSTRAINT ' || quote_ident(conname) || ' ' || pg_get_constraintdef(oid)
FROM pg_constraint WHERE conrelid = {0} AND convalidated AND contype IN ('p', 'u', 'c', 'f', 'x')
ORDER BY contype <> 'p', conname)",
};

constexpr std::string_view kOwnedSequences =
    R"(SELECT format('CREATE SEQUENCE %s AS %s START %s INCREMENT %s '
  'MINVALUE %s MAXVALUE %s CACHE %s%s',
  s.seqrelid::regclass, format_type(s.seqtypid, NULL), s.seqstart, s.seqincrement, s.seqmin,
  s.seqmax, s.seqcache, CASE WHEN s.seqcycle THEN ' CYCLE' END)
FROM pg_sequence s JOIN pg_depend p ON p.objid = s.seqrelid
WHERE p.refobjid = {0} AND p.deptype = 'a' ORDER BY 1)";

constexpr std::string_view kStatementsAfterCreate[] = {
    R"(SELECT format('ALTER SEQUENCE %s OWNED BY %s.%I', s.seqrelid::regclass, {1}, a.attname)
FROM pg_sequence s JOIN pg_depend p ON p.objid = s.seqrelid
  JOIN pg_attribute a ON a.attrelid = p.refobjid AND a.attnum = p.refobjsubid
WHERE p.refobjid = {0} AND p.deptype = 'a' ORDER BY 1)",
    R"(SELECT format('ALTER TABLE %s ADD CONSTRAINT %I %s', {1}, conname, pg_get_constraintdef(oid))
FROM pg_constraint WHERE conrelid = {0} AND NOT convalidated ORDER BY 1)",
    R"(SELECT pg_get_indexdef(indexrelid) FROM pg_index WHERE indrelid = {0} AND indexrelid NOT IN
  (SELECT conindid FROM pg_constraint WHERE conrelid = {0} AND contype <> 'f') ORDER BY 1)",
    R"(SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE tgrelid = {0} AND NOT tgisinternal
  AND tgparentid = 0 ORDER BY tgname)",
    R"(SELECT format('ALTER TABLE %s ATTACH PARTITION %s %s', inhparent::regclass, {1},
  pg_get_expr(relpartbound, c.oid))
FROM pg_class c JOIN pg_inherits ON inhrelid = c.oid WHERE c.oid = {0} AND relispartition)",
    R"(SELECT format('ALTER TABLE %s REPLICA IDENTITY %s', {1},
  CASE t.relreplident WHEN 'f' THEN 'FULL'
    ELSE coalesce('USING INDEX ' || quote_ident(i.relname), 'NOTHING') END)
FROM pg_class t LEFT JOIN pg_index ON indrelid = t.oid AND indisreplident
  LEFT JOIN pg_class i ON i.oid = indexrelid
WHERE t.oid = {0} AND t.relkind IN ('r', 'p') AND t.relreplident <> 'd')",
    R"(SELECT format('ALTER TABLE %s %s TRIGGER %I', {1}, CASE tgenabled WHEN 'D' THEN 'DISABLE'
  WHEN 'A' THEN 'ENABLE ALWAYS' ELSE 'ENABLE REPLICA' END, tgname)
FROM pg_trigger WHERE tgrelid = {0} AND NOT tgisinternal AND tgenabled <> 'O' ORDER BY 1)",
    R"(SELECT format('ALTER TABLE %s %s ROW LEVEL SECURITY', {1}, v)
FROM pg_class, (VALUES ('ENABLE'), ('FORCE')) AS verbs (v) WHERE oid = {0}
  AND CASE v WHEN 'ENABLE' THEN relrowsecurity ELSE relforcerowsecurity END ORDER BY 1)",
    R"(SELECT format('CREATE POLICY %I ON %s AS %s FOR %s TO %s', policyname, {1}, permissive, cmd,
  (SELECT string_agg(quote_ident(r), ', ') FROM unnest(roles) r))
  || coalesce(' USING (' || qual || ')', '') || coalesce(' WITH CHECK (' || with_check || ')', '')
FROM pg_policies WHERE format('%I.%I', schemaname, tablename) = {1} ORDER BY 1)",
    R"(SELECT format('COMMENT ON %s IS %L', CASE WHEN d.objsubid > 0
  THEN format('COLUMN %s.%I', {1}, a.attname) ELSE CASE c.relkind WHEN 'v' THEN 'VIEW '
  WHEN 'm' THEN 'MATERIALIZED VIEW ' ELSE 'TABLE ' END || {1} END, d.description)
FROM pg_description d JOIN pg_class c ON c.oid = d.objoid
  LEFT JOIN pg_attribute a ON a.attrelid = d.objoid AND a.attnum = d.objsubid
WHERE d.objoid = {0} AND d.classoid = 'pg_class'::regclass ORDER BY d.objsubid)",
};

// Reads definitions from the catalog. After an error, which it keeps, it runs no more queries.
class DefinitionReader {
 public:
  explicit DefinitionReader(const CommandCall& call)
      : connection_(call.session->connection()), wanted_(call.command.rest) {
    if (wanted_.find('(') == std::string::npos) wanted_ = call.command.Argument(0);
    while (wanted_.ends_with(';')) wanted_.pop_back();
    if (wanted_.empty()) error_ = fmt::format("\\{}: a name is required", call.command.name);
  }
  const std::string& error() const { return error_; }

  std::string Function() {
    const char* const type = wanted_.find('(') == std::string::npos ? "regproc" : "regprocedure";
    return First(fmt::format("SELECT pg_get_functiondef({}::oid)", WantedOid(type)));
  }

  std::string View() {
    FindRelation();
    if (error_.empty() && kind_ != "v") error_ = fmt::format("{} is not a view", name_);
    return "CREATE OR REPLACE VIEW " + ViewBody();
  }

  std::string Relation() {
    FindRelation();
    std::string out;
    if (kind_ == "v" || kind_ == "m") {
      out = fmt::format("CREATE {}VIEW {};\n", kind_ == "m" ? "MATERIALIZED " : "", ViewBody());
    } else if (kind_ == "r" || kind_ == "p") {
      for (const std::string& statement : Lines(kOwnedSequences)) out += statement + ";\n";
      std::vector<std::string> parts;
      for (const std::string_view query : kTableParts) {
        for (std::string& part : Lines(query)) parts.push_back(std::move(part));
      }
      out += fmt::format("CREATE TABLE {} (\n  {}\n){};\n", name_, fmt::join(parts, ",\n  "),
                         options_);
    } else if (error_.empty()) {
      error_ = fmt::format("{} is not a table or view", name_);
    }
    for (const std::string_view query : kStatementsAfterCreate) {
      for (const std::string& statement : Lines(query)) out += statement + ";\n";
    }
    return out;
  }

 private:
  std::string WantedOid(std::string_view type) {
    std::string oid = "0";
    if (error_.empty()) connection_.FindOid(wanted_, type, &oid, &error_);
    return oid;
  }
  Table Select(const std::string& sql) {
    Table table;
    if (error_.empty()) connection_.Select(sql, &table, &error_);
    return table;
  }
  std::string First(const std::string& sql) {
    const Table table = Select(sql);
    if (!table.rows.empty() && table.rows[0][0].has_value()) return table.rows[0][0].value_or("");
    if (error_.empty()) error_ = fmt::format("{} has no definition in SQL", wanted_);
    return {};
  }
  std::vector<std::string> Lines(std::string_view query) {
    std::vector<std::string> lines;
    const Table table = Select(fmt::format(fmt::runtime(query), oid_, connection_.Literal(name_)));
    lines.reserve(table.rows.size());
    for (const auto& row : table.rows) lines.push_back(row[0].value_or(""));
    return lines;
  }
  void FindRelation() {
    const Table found =
        Select(fmt::format("SELECT c.oid, format('%I.%I', n.nspname, c.relname), c.relkind, "
                           "concat(' PARTITION BY ' || pg_get_partkeydef(c.oid), "
                           "' WITH (' || array_to_string(c.reloptions, ', ') || ')', "
                           "' TABLESPACE ' || quote_ident(s.spcname)) FROM pg_class c "
                           "LEFT JOIN pg_tablespace s ON s.oid = c.reltablespace "
                           "JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.oid = {}",
                           WantedOid("regclass")));
    name_ = wanted_;
    if (found.rows.empty()) return;
    oid_ = found.rows[0][0].value_or("");
    name_ = found.rows[0][1].value_or("");
    kind_ = found.rows[0][2].value_or("");
    options_ = found.rows[0][3].value_or("");
  }
  std::string ViewBody() {
    std::string query = First(fmt::format("SELECT pg_get_viewdef({}::oid, true)", oid_));
    if (query.ends_with(';')) query.pop_back();
    return fmt::format("{}{} AS\n{}", name_, options_, query);
  }

  Connection& connection_;
  std::string wanted_;
  std::string error_;
  std::string oid_ = "0";
  std::string name_;
  std::string kind_;
  std::string options_;
};

bool ShowDefinition(const CommandCall& call) {
  DefinitionReader reader(call);
  const std::string& name = call.command.name;
  std::string text = name.starts_with("ddl") ? reader.Relation()
                     : name[1] == 'f'        ? reader.Function()
                                             : reader.View();
  if (!reader.error().empty()) return call.session->Fail(reader.error());
  while (text.ends_with('\n')) text.pop_back();
  if (name[0] == 'e') return EditStatement(call, text);
  call.session->Show(text + "\n");
  return true;
}

constexpr CommandEntry kDefinitionCommands[] = {
    {"ddl", "\\ddl TABLE", "the statements that create a table or view", ShowDefinition},
    {"sf sv", "\\sf FUNCTION, \\sv VIEW", "the definition of a function or view", ShowDefinition},
    {"ef ev", "\\ef FUNCTION, \\ev VIEW", "edit it with $EDITOR; a semicolon runs it",
     ShowDefinition},
};

}  // namespace

std::span<const CommandEntry> DefinitionCommands() {
  return kDefinitionCommands;
}

}  // namespace steno::shell
