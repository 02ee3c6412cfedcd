#include "sql/catalog/describe/routine_text.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "sql/catalog/stored_query.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

using Part = SystemCatalog::RoutinePart;

std::string Literal(std::string_view text) {
  std::string out = "'";
  for (const char c : text) out += c == '\'' ? std::string("''") : std::string(1, c);
  return out + "'";
}

std::string WordOf(const Routine& routine, char mode) {
  switch (mode) {
    case 'o':
      return "OUT ";
    case 'b':
      return "INOUT ";
    case 'v':
      return "VARIADIC ";
    default:
      // DROP PROCEDURE wants all of them.
      return routine.procedure ? "IN " : "";
  }
}

// `table`: the columns of RETURNS TABLE, else the others. `defaults`: null to omit them.
std::string Parameters(const Routine& routine, bool table, const DefinitionTexts* defaults,
                       const TypeNamer& type_name) {
  std::string out;
  for (const Routine::Parameter& parameter : routine.parameters) {
    if ((parameter.mode == 't') != table) continue;
    if (!out.empty()) out += ", ";
    if (!table) out += WordOf(routine, parameter.mode);
    if (!parameter.name.empty()) out += QuoteIdentifier(parameter.name) + " ";
    out += type_name(parameter.type.id, parameter.row_of);
    if (defaults != nullptr && !parameter.default_expr.empty())
      out += " DEFAULT " + defaults->Expression(parameter.default_expr, {}, {.on_lines = false});
  }
  return out;
}

std::string Result(const Routine& routine, const TypeNamer& type_name) {
  const std::string columns = Parameters(routine, /*table=*/true, nullptr, type_name);
  if (!columns.empty()) return "TABLE(" + columns + ")";
  return (routine.returns_set ? "SETOF " : "") +
         type_name(routine.result.id, routine.result_row_of);
}

std::string Signature(const RoutineDescriptor& all, const Routine& routine,
                      const TypeNamer& type_name) {
  std::string out;
  for (const Routine::Parameter& parameter : routine.parameters) {
    if (parameter.mode == 'o' || parameter.mode == 't') continue;
    out += (out.empty() ? "" : ",") + type_name(parameter.type.id, parameter.row_of);
  }
  return QuoteIdentifier(RoutineName(all)) + "(" + out + ")";
}

// search_path is a list of names.
std::string Values(const std::string& name, const std::string& value) {
  if (name != "search_path") return Literal(value);
  std::string out;
  for (size_t begin = 0; begin <= value.size();) {
    const size_t end = std::min(value.find(',', begin), value.size());
    std::string one = value.substr(begin, end - begin);
    while (one.starts_with(' ')) one.erase(0, 1);
    if (one.size() > 1 && one.starts_with('"')) one = one.substr(1, one.size() - 2);
    out += (out.empty() ? "" : ", ") + Literal(one);
    begin = end + 1;
  }
  return out;
}

std::string Options(const Routine& routine) {
  std::string out;
  if (routine.volatility == 'i') out += " IMMUTABLE";
  if (routine.volatility == 's') out += " STABLE";
  if (routine.parallel == 's') out += " PARALLEL SAFE";
  if (routine.parallel == 'r') out += " PARALLEL RESTRICTED";
  if (routine.strict) out += " STRICT";
  if (routine.security_definer) out += " SECURITY DEFINER";
  if (routine.leakproof) out += " LEAKPROOF";
  if (!routine.cost.empty() && routine.cost != "100") out += " COST " + routine.cost;
  if (!routine.rows.empty() && routine.rows != "1000") out += " ROWS " + routine.rows;
  if (!out.empty()) out += "\n";
  for (const auto& [name, value] : routine.settings) {
    out += " SET " + QuoteIdentifier(name) + " TO " + Values(name, value) + "\n";
  }
  return out;
}

std::string Definition(const RoutineDescriptor& all, const Routine& routine,
                       const std::string& schema, const DefinitionTexts& texts,
                       const TypeNamer& type_name) {
  const std::string kind = routine.procedure ? "procedure" : "function";
  std::string out =
      routine.procedure ? "CREATE OR REPLACE PROCEDURE " : "CREATE OR REPLACE FUNCTION ";
  out += QuoteIdentifier(schema) + "." + QuoteIdentifier(RoutineName(all)) + "(" +
         Parameters(routine, false, &texts, type_name) + ")\n";
  if (!routine.procedure) out += " RETURNS " + Result(routine, type_name) + "\n";
  out +=
      std::string(" LANGUAGE ") + (routine.plpgsql ? "plpgsql" : "sql") + "\n" + Options(routine);
  if (routine.has_standard_body()) return out + texts.Body(all, routine) + "\n";
  std::string quote = "$" + kind;
  while (routine.source.find(quote + "$") != std::string::npos) quote += "x";
  quote += "$";
  return out + "AS " + quote + routine.source + quote + "\n";
}

}  // namespace

std::string RoutineTextOf(const RoutineDescriptor& all, const Routine& routine, Part part,
                          const std::string& schema, const DefinitionTexts& texts,
                          const TypeNamer& type_name) {
  switch (part) {
    case Part::kDefinition:
      return Definition(all, routine, schema, texts, type_name);
    case Part::kArguments:
      return Parameters(routine, false, &texts, type_name);
    case Part::kIdentity:
      return Parameters(routine, false, /*defaults=*/nullptr, type_name);
    case Part::kResult:
      return Result(routine, type_name);
    case Part::kBody:
      return texts.Body(all, routine);
    case Part::kSignature:
      break;
  }
  return Signature(all, routine, type_name);
}

std::string TriggerTextOf(const TriggerDescriptor& trigger, const Relation& relation,
                          const std::string& table, const std::string& function,
                          const DefinitionTexts& texts, bool pretty) {
  std::string events;
  const auto add = [&](bool fires, const std::string& event) {
    if (fires) events += (events.empty() ? " " : " OR ") + event;
  };
  add(trigger.inserts, "INSERT");
  add(trigger.deletes, "DELETE");
  std::string update = "UPDATE";
  for (size_t i = 0; i < trigger.columns.size(); ++i) {
    update += (i == 0 ? " OF " : ", ") + QuoteIdentifier(ColumnName(relation, trigger.columns[i]));
  }
  add(trigger.updates, update);
  add(trigger.truncates, "TRUNCATE");
  std::string out = std::string("CREATE ") + (trigger.constraint ? "CONSTRAINT " : "") +
                    "TRIGGER " + QuoteIdentifier(trigger.name);
  out += trigger.timing == 'b' ? " BEFORE" : trigger.timing == 'a' ? " AFTER" : " INSTEAD OF";
  out += events + " ON " + table + " ";
  if (trigger.constraint) {
    out += std::string(trigger.deferrable ? "" : "NOT ") + "DEFERRABLE INITIALLY " +
           (trigger.initially_deferred ? "DEFERRED " : "IMMEDIATE ");
  }
  if (!trigger.old_table.empty() || !trigger.new_table.empty()) {
    out += "REFERENCING ";
    if (!trigger.old_table.empty())
      out += "OLD TABLE AS " + QuoteIdentifier(trigger.old_table) + " ";
    if (!trigger.new_table.empty())
      out += "NEW TABLE AS " + QuoteIdentifier(trigger.new_table) + " ";
  }
  out += trigger.each_row ? "FOR EACH ROW " : "FOR EACH STATEMENT ";
  if (!trigger.condition.empty()) {
    const DefinitionPlace place{DefinitionPlace::Kind::kOldAndNew, relation};
    out += "WHEN (" + texts.Expression(trigger.condition, place, {.pretty = pretty}) + ") ";
  }
  return out + TriggerActionOf(trigger, function);
}

std::string TriggerActionOf(const TriggerDescriptor& trigger, const std::string& function) {
  std::string out = "EXECUTE FUNCTION " + function + "(";
  for (size_t i = 0; i < trigger.arguments.size(); ++i) {
    out += (i == 0 ? "" : ", ") + Literal(trigger.arguments[i]);
  }
  return out + ")";
}

}  // namespace steno::sql
