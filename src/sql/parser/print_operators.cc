// Prints the statements about operators, casts, and text search configurations and dictionaries.
#include "sql/parser/sql_printer.h"

namespace steno::sql {

void SqlPrinter::DefinedObject(const ast::DefinitionStatement& n, const ast::RoutineRef& ref) {
  if (!ref.arguments.has_value()) return Name(ref.name);
  const bool is_cast = n.object == ast::DefinitionKind::kCast;
  if (!is_cast) {
    if (!ref.name.schema.empty()) Identifier(ref.name.schema);
    Add(ref.name.schema.empty() ? "" : ".", ref.name.name);
    if (n.op == ast::DefinitionStatement::Op::kCreate) return;
  }
  Add(is_cast ? "(" : " (", ref.arguments->size() == 1 ? "NONE" : "");
  if (ref.arguments->size() > 1) Type(ref.arguments->front());
  out_ += is_cast ? " AS " : ", ";
  Type(ref.arguments->back());
  out_ += ')';
}

void SqlPrinter::DefinedAttributes(const ast::DefinitionStatement& n) {
  const auto& operands = n.objects[0].arguments;
  const bool creates = n.op == ast::DefinitionStatement::Op::kCreate;
  out_ += operands.has_value() && !creates ? " SET (" : " (";
  if (operands.has_value() && creates) {
    Join(*operands, [&](const ast::TypeName& type) {
      out_ += &type == &operands->back() ? "rightarg = " : "leftarg = ";
      Type(type);
    });
    AddIf(!n.options.empty(), ", ");
  }
  AttributeValues(n.options);
  out_ += ')';
}

void SqlPrinter::AttributeValues(const std::vector<ast::Option>& options) {
  using Value = ast::Option::Value;
  Join(options, [this](const ast::Option& option) {
    Identifier(option.name);
    AddIf(option.value != Value::kNone, " = ");
    if (option.value == Value::kString) String(option.text);
    if (option.value == Value::kList) Dotted(option.list);
    if (option.value == Value::kWord)
      Operator({option.list.empty() ? "" : option.list[0], option.text});
  });
}

void SqlPrinter::Node(const ast::CreateRangeStatement& n) {
  out_ += "CREATE TYPE ";
  Name(n.name);
  out_ += " AS RANGE (subtype = ";
  Type(n.subtype);
  AddIf(!n.options.empty(), ", ");
  AttributeValues(n.options);
  out_ += ')';
}

void SqlPrinter::CastMethod(const ast::DefinitionStatement& n) {
  out_ += n.function.has_value() ? " WITH FUNCTION "
          : n.inout              ? " WITH INOUT"
                                 : " WITHOUT FUNCTION";
  if (n.function.has_value()) Routine(*n.function);
  if (!n.context.empty()) out_ += n.context == "implicit" ? " AS IMPLICIT" : " AS ASSIGNMENT";
}

void SqlPrinter::Mapping(const ast::DefinitionStatement& n) {
  using Op = ast::DefinitionStatement::Op;
  Add(n.op == Op::kAddMapping ? " ADD" : n.op == Op::kDropMapping ? " DROP" : " ALTER", " MAPPING");
  AddIf(n.if_exists, " IF EXISTS");
  AddIf(!n.token_types.empty(), " FOR ");
  Identifiers(n.token_types);
  if (n.op == Op::kReplaceMapping) {
    out_ += " REPLACE ";
    Name(n.dictionaries[0]);
    out_ += " WITH ";
    return Name(n.dictionaries[1]);
  }
  AddIf(!n.dictionaries.empty(), " WITH ");
  NameList(n.dictionaries);
}

void SqlPrinter::Node(const ast::DefinitionStatement& n) {
  using Op = ast::DefinitionStatement::Op;
  out_ += n.op == Op::kCreate    ? "CREATE "
          : n.op == Op::kDrop    ? "DROP "
          : n.op == Op::kComment ? "COMMENT ON "
                                 : "ALTER ";
  Add(ast::KeywordsOf(n.object), n.op == Op::kDrop && n.if_exists ? " IF EXISTS " : " ");
  Join(n.objects, [&](const ast::RoutineRef& ref) { DefinedObject(n, ref); });
  switch (n.op) {
    case Op::kCreate:
    case Op::kAlter:
      return n.object == ast::DefinitionKind::kCast ? CastMethod(n) : DefinedAttributes(n);
    case Op::kDrop:
      return Behavior(n.behavior);
    case Op::kRename:
    case Op::kOwner:
    case Op::kSetSchema:
      out_ += n.op == Op::kRename  ? " RENAME TO "
              : n.op == Op::kOwner ? " OWNER TO "
                                   : " SET SCHEMA ";
      return Identifier(n.to);
    case Op::kComment:
      out_ += " IS ";
      return n.text.has_value() ? String(*n.text) : Add("NULL");
    default:
      return Mapping(n);
  }
}

}  // namespace steno::sql
