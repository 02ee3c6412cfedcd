// Prints statements about functions and triggers.
#include <algorithm>

#include "sql/parser/sql_printer.h"

namespace steno::sql {
namespace {

std::string Upper(std::string_view text) {
  std::string upper(text);
  for (char& c : upper) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
  return upper;
}

std::string_view NameOf(ast::RoutineKind kind) {
  switch (kind) {
    case ast::RoutineKind::kFunction:
      return "FUNCTION ";
    case ast::RoutineKind::kProcedure:
      return "PROCEDURE ";
    case ast::RoutineKind::kAggregate:
      return "AGGREGATE ";
    case ast::RoutineKind::kRoutine:
      break;
  }
  return "ROUTINE ";
}

}  // namespace

void SqlPrinter::RoutineType(const ast::RoutineType& type) {
  AddIf(type.set, "SETOF ");
  Type(type.type);
  AddIf(type.of_column, "%TYPE");
}

static std::string_view KeywordOfMode(ast::RoutineParameter::Mode mode) {
  using Mode = ast::RoutineParameter::Mode;
  switch (mode) {
    case Mode::kOut:
      return "OUT ";
    case Mode::kInOut:
      return "INOUT ";
    case Mode::kVariadic:
      return "VARIADIC ";
    case Mode::kIn:
      return "IN ";
    case Mode::kTable:
      break;
  }
  return "";
}

void SqlPrinter::Parameter(const ast::RoutineParameter& parameter) {
  if (parameter.mode != ast::RoutineParameter::Mode::kIn) out_ += KeywordOfMode(parameter.mode);
  if (!parameter.name.empty()) {
    Identifier(parameter.name);
    out_ += ' ';
  }
  RoutineType(parameter.type);
  OptionalExpr(" DEFAULT ", parameter.value);
}

void SqlPrinter::RoutineOption(const ast::Option& option) {
  out_ += ' ';
  if (option.name == "volatility") {
    out_ += Upper(option.text);
  } else if (option.name == "strict") {
    out_ += option.text == "true" ? "STRICT" : "CALLED ON NULL INPUT";
  } else if (option.name == "leakproof") {
    out_ += option.text == "true" ? "LEAKPROOF" : "NOT LEAKPROOF";
  } else if (option.name == "security_definer") {
    out_ += option.text == "true" ? "SECURITY DEFINER" : "SECURITY INVOKER";
  } else if (option.name == "set") {
    if (option.list.empty()) {
      out_ += "RESET ALL";
      return;
    }
    out_ += "SET ";
    Identifier(option.list[0]);
    if (option.text == "current") return Add(" FROM CURRENT");
    out_ += " TO ";
    if (option.list.size() == 1) {
      out_ += "DEFAULT";
    } else if (option.list[0] == "search_path" && !option.list[1].empty()) {
      out_ += option.list[1];  // names, with their quotes
    } else {
      String(option.list[1]);
    }
  } else {
    out_ += Upper(option.name) + " ";
    const bool number =
        !option.text.empty() && option.text.find_first_not_of("0123456789.-") == std::string::npos;
    if (number) {
      out_ += option.text;
    } else {
      String(option.text);
    }
  }
}

void SqlPrinter::Aggregate(const ast::CreateRoutineStatement& n) {
  Add("CREATE ", n.or_replace ? "OR REPLACE " : "", "AGGREGATE ");
  Name(n.name);
  Add("(", n.parameters.empty() ? "*" : "");
  Join(n.parameters, [this](const ast::RoutineParameter& parameter) { Parameter(parameter); });
  out_ += ") (";
  if (n.result.has_value()) {
    out_ += "stype = ";
    RoutineType(*n.result);
    AddIf(!n.options.empty(), ", ");
  }
  // The list must not be empty, and this option adds nothing to the tree.
  AddIf(!n.result.has_value() && n.options.empty(), "basetype = any");
  Join(n.options, [this](const ast::Option& option) {
    Identifier(option.name);
    AddIf(option.value != ast::Option::Value::kNone, " = ");
    if (option.value == ast::Option::Value::kString) String(option.text);
    if (option.value == ast::Option::Value::kWord) out_ += option.text;
    for (const std::string& part : option.list) {
      AddIf(&part != option.list.data(), ".");
      Identifier(part);
    }
  });
  out_ += ')';
}

void SqlPrinter::Node(const ast::CreateRoutineStatement& n) {
  if (n.aggregate) return Aggregate(n);
  using Mode = ast::RoutineParameter::Mode;
  Add("CREATE ", n.or_replace ? "OR REPLACE " : "", n.procedure ? "PROCEDURE " : "FUNCTION ");
  Name(n.name);
  out_ += '(';
  const auto columns = std::ranges::find(n.parameters, Mode::kTable, &ast::RoutineParameter::mode);
  Join(std::ranges::subrange(n.parameters.begin(), columns),
       [this](const ast::RoutineParameter& parameter) { Parameter(parameter); });
  out_ += ')';
  if (columns != n.parameters.end()) {
    out_ += " RETURNS TABLE (";
    Join(std::ranges::subrange(columns, n.parameters.end()),
         [this](const ast::RoutineParameter& parameter) { Parameter(parameter); });
    out_ += ')';
  } else if (n.result.has_value()) {
    out_ += " RETURNS ";
    RoutineType(*n.result);
  }
  for (const ast::Option& option : n.options) RoutineOption(option);
  if (n.source.has_value()) {
    out_ += " AS ";
    String(*n.source);
  }
  if (!n.body.empty()) Add(" ", n.body);
}

void SqlPrinter::Routine(const ast::RoutineRef& routine) {
  Name(routine.name);
  if (!routine.arguments.has_value()) return;
  out_ += '(';
  for (size_t i = 0; i < routine.arguments->size(); ++i) {
    AddIf(i > 0, ", ");
    if (!routine.modes.empty()) out_ += KeywordOfMode(routine.modes[i]);
    Type((*routine.arguments)[i]);
  }
  out_ += ')';
}

void SqlPrinter::Node(const ast::RoutineStatement& n) {
  using Op = ast::RoutineStatement::Op;
  const bool revoke = n.op == Op::kRevoke;
  if (n.op == Op::kGrant || revoke) {
    out_ += revoke ? "REVOKE " : "GRANT ";
    AddIf(revoke && n.with_option, "GRANT OPTION FOR ");
    out_ += "EXECUTE ON ";
  } else {
    out_ += n.op == Op::kDrop ? "DROP " : n.op == Op::kComment ? "COMMENT ON " : "ALTER ";
  }
  out_ += NameOf(n.object);
  AddIf(n.if_exists, "IF EXISTS ");
  Join(n.routines, [this](const ast::RoutineRef& routine) { Routine(routine); });
  switch (n.op) {
    case Op::kDrop:
      break;
    case Op::kAlter:
      for (const ast::Option& option : n.options) RoutineOption(option);
      break;
    case Op::kRename:
    case Op::kOwner:
    case Op::kSetSchema:
      out_ += n.op == Op::kRename  ? " RENAME TO "
              : n.op == Op::kOwner ? " OWNER TO "
                                   : " SET SCHEMA ";
      Identifier(n.to);
      break;
    case Op::kGrant:
    case Op::kRevoke:
      out_ += revoke ? " FROM " : " TO ";
      Identifiers(n.roles);
      AddIf(!revoke && n.with_option, " WITH GRANT OPTION");
      break;
    case Op::kComment:
      out_ += " IS ";
      if (n.text.has_value()) {
        String(*n.text);
      } else {
        out_ += "NULL";
      }
      break;
  }
  Behavior(n.behavior);
}

void SqlPrinter::CreateTrigger(const ast::TriggerStatement& n) {
  using Timing = ast::TriggerStatement::Timing;
  Add("CREATE ", n.or_replace ? "OR REPLACE " : "", n.constraint ? "CONSTRAINT " : "", "TRIGGER ");
  Identifier(n.name);
  out_ += n.timing == Timing::kBefore  ? " BEFORE "
          : n.timing == Timing::kAfter ? " AFTER "
                                       : " INSTEAD OF ";
  for (size_t i = 0; i < n.events.size(); ++i) {
    Add(i == 0 ? "" : " OR ", Upper(n.events[i]));
    if (n.events[i] != "update" || n.columns.empty()) continue;
    out_ += " OF ";
    Identifiers(n.columns);
  }
  out_ += " ON ";
  Name(n.table);
  AddIf(n.attributes.deferrable, " DEFERRABLE");
  AddIf(n.attributes.initially_deferred, " INITIALLY DEFERRED");
  AddIf(!n.old_table.empty() || !n.new_table.empty(), " REFERENCING");
  for (const auto& [word, name] :
       {std::pair(" OLD TABLE AS ", &n.old_table), std::pair(" NEW TABLE AS ", &n.new_table)}) {
    if (name->empty()) continue;
    out_ += word;
    Identifier(*name);
  }
  AddIf(n.each_row, " FOR EACH ROW");
  if (n.when != nullptr) {
    out_ += " WHEN (";
    Expr(*n.when);
    out_ += ')';
  }
  out_ += " EXECUTE FUNCTION ";
  Name(n.function);
  out_ += '(';
  Join(n.arguments, [this](const std::string& argument) { String(argument); });
  out_ += ')';
}

void SqlPrinter::Node(const ast::EventTriggerStatement& n) {
  using Op = ast::EventTriggerStatement::Op;
  out_ += n.op == Op::kCreate    ? "CREATE"
          : n.op == Op::kDrop    ? "DROP"
          : n.op == Op::kComment ? "COMMENT ON"
                                 : "ALTER";
  out_ += n.if_exists ? " EVENT TRIGGER IF EXISTS " : " EVENT TRIGGER ";
  Identifiers(n.names);
  if (n.op == Op::kEnable) Add(" ", Upper(n.state));
  if (n.op == Op::kRename || n.op == Op::kOwner) {
    out_ += n.op == Op::kRename ? " RENAME TO " : " OWNER TO ";
    Identifier(n.to);
  }
  if (n.op == Op::kComment) out_ += n.text.has_value() ? " IS " : " IS NULL";
  if (n.text.has_value()) String(*n.text);
  if (n.op != Op::kCreate) return;
  out_ += " ON ";
  Identifier(n.event);
  for (const ast::Option& filter : n.filters) {
    out_ += &filter == n.filters.data() ? " WHEN " : " AND ";
    Identifier(filter.name);
    out_ += " IN (";
    Join(filter.list, [this](const std::string& value) { String(value); });
    out_ += ')';
  }
  out_ += " EXECUTE FUNCTION ";
  Name(n.function);
  out_ += "()";
}

void SqlPrinter::Node(const ast::TriggerStatement& n) {
  using Op = ast::TriggerStatement::Op;
  switch (n.op) {
    case Op::kCreate:
      return CreateTrigger(n);
    case Op::kEnable:
      out_ += "ALTER TABLE ";
      AddIf(n.if_exists, "IF EXISTS ");
      AddIf(n.only, "ONLY ");
      Name(n.table);
      Add(" ", Upper(n.state), " TRIGGER ");
      if (n.name.empty()) {
        out_ += n.only_user ? "USER" : "ALL";
      } else {
        Identifier(n.name);
      }
      return;
    case Op::kDrop:
      out_ += "DROP TRIGGER ";
      break;
    case Op::kRename:
      out_ += "ALTER TRIGGER ";
      break;
    case Op::kComment:
      out_ += "COMMENT ON TRIGGER ";
      break;
  }
  AddIf(n.if_exists, "IF EXISTS ");
  Identifier(n.name);
  out_ += " ON ";
  Name(n.table);
  if (n.op == Op::kRename) {
    out_ += " RENAME TO ";
    Identifier(n.new_name);
  } else if (n.op == Op::kComment) {
    out_ += " IS ";
    if (n.text.has_value()) {
      String(*n.text);
    } else {
      out_ += "NULL";
    }
  }
  Behavior(n.behavior);
}

void SqlPrinter::Node(const ast::DoStatement& n) {
  out_ += "DO ";
  if (n.language != "plpgsql") {
    out_ += "LANGUAGE ";
    String(n.language);
    out_ += ' ';
  }
  String(n.source);
}

void SqlPrinter::Node(const ast::CallStatement& n) {
  out_ += "CALL ";
  Expr(*n.call);
}

}  // namespace steno::sql
