#include <utility>

#include "absl/strings/ascii.h"
#include "sql/parser/sql_printer.h"

namespace steno::sql {
namespace {

std::string_view WordOf(ast::ObjectType object) {
  static constexpr std::string_view kWords[] = {
      "TABLE",     "INDEX",       "VIEW",        "MATERIALIZED VIEW",
      "SEQUENCE",  "SCHEMA",      "DATABASE",    "TYPE",
      "DOMAIN",    "COLUMN",      "CONSTRAINT",  "ROLE",
      "FUNCTION",  "EXTENSION",   "TABLESPACE",  "LANGUAGE",
      "COLLATION", "PUBLICATION", "LARGE OBJECT"};
  return kWords[static_cast<int>(object)];
}

}  // namespace

void SqlPrinter::Node(const ast::AlterTableStatement& n) {
  part_ = n.object == ast::ObjectType::kType ? "ATTRIBUTE " : "COLUMN ";
  Add("ALTER ", WordOf(n.object), n.if_exists ? " IF EXISTS " : " ", n.only ? "ONLY " : "");
  Name(n.name);
  out_ += ' ';
  Join(n.actions, [this](const ast::AlterTableAction& action) { Action(action); });
}

void SqlPrinter::Action(const ast::AlterTableAction& action) {
  using Type = ast::AlterTableAction::Type;
  switch (action.type) {
    case Type::kAddColumn:
      Add("ADD ", part_, action.if_exists ? "IF NOT EXISTS " : "");
      Column(action.column);
      return Behavior(action.behavior);
    case Type::kDropColumn:
    case Type::kDropConstraint:
      Add("DROP ", action.type == Type::kDropColumn ? part_ : "CONSTRAINT ",
          action.if_exists ? "IF EXISTS " : "");
      Identifier(action.name);
      return Behavior(action.behavior);
    case Type::kAddConstraint:
      out_ += "ADD ";
      return Constraint(action.constraint, /*of_column=*/false);
    case Type::kValidateConstraint:
      out_ += "VALIDATE CONSTRAINT ";
      return Identifier(action.name);
    case Type::kAlterConstraint:
      out_ += "ALTER CONSTRAINT ";
      Identifier(action.name);
      if (!action.constraint.attributes.deferrable) out_ += " NOT DEFERRABLE";
      return Attributes(action.constraint.attributes);
    case Type::kOwnerTo:
      out_ += "OWNER TO ";
      return Identifier(action.text);
    case Type::kSetOptions:
      return Options("SET ", action.options, " = ");
    case Type::kResetOptions:
      return Options("RESET ", action.options, " = ");
    case Type::kSetTablespace:
      out_ += "SET TABLESPACE ";
      return Identifier(action.text);
    case Type::kRowSecurity:
      return Add(absl::AsciiStrToUpper(action.text), " ROW LEVEL SECURITY");
    case Type::kAttachPartition:
    case Type::kDetachPartition:
      out_ += action.type == Type::kAttachPartition ? "ATTACH PARTITION " : "DETACH PARTITION ";
      Name(action.partition);
      if (action.bound.has_value()) PartitionBound(*action.bound);
      return Add(action.text.empty() ? "" : " ", absl::AsciiStrToUpper(action.text));
    case Type::kReplicaIdentity:
      Add("REPLICA IDENTITY ", absl::AsciiStrToUpper(action.text));
      if (action.name.empty()) return;
      out_ += "USING INDEX ";
      return Identifier(action.name);
    case Type::kSetOfType:
      if (!action.of_type.has_value()) return Add("NOT OF");
      out_ += "OF ";
      return Name(*action.of_type);
    case Type::kStorageHint:
    case Type::kOther:
      out_ += action.text;
      return;
    case Type::kAlterType:
    case Type::kSetDefault:
    case Type::kDropDefault:
    case Type::kSetNotNull:
    case Type::kDropNotNull:
    case Type::kSetExpression:
    case Type::kDropExpression:
    case Type::kAddIdentity:
    case Type::kDropIdentity:
    case Type::kSetIdentity:
    case Type::kSetStatistics:
    case Type::kSetStorage:
      return ColumnAction(action);
  }
}

void SqlPrinter::ColumnAction(const ast::AlterTableAction& action) {
  using Kind = ast::AlterTableAction::Type;
  if (action.type == Kind::kSetNotNull && !action.text.empty()) {
    out_ += "ADD CONSTRAINT ";
    Identifier(action.text);
    out_ += " NOT NULL";
    if (action.name.empty()) return;  // of a domain
    out_ += ' ';
    return Identifier(action.name);
  }
  // A domain has one.
  if (!action.name.empty()) {
    Add("ALTER ", part_);
    Identifier(action.name);
  }
  const std::string_view exists = action.if_exists ? " IF EXISTS" : "";
  switch (action.type) {
    case Kind::kAlterType:
      out_ += " TYPE ";
      Type(action.column.type);
      if (!action.column.collation.empty()) {
        out_ += " COLLATE ";
        Dotted(action.column.collation);
      }
      OptionalExpr(" USING ", action.expr);
      return Behavior(action.behavior);
    case Kind::kSetDefault:
      return OptionalExpr(" SET DEFAULT ", action.expr);
    case Kind::kDropDefault:
      out_ += " DROP DEFAULT";
      return;
    case Kind::kSetNotNull:
      out_ += " SET NOT NULL";
      return;
    case Kind::kDropNotNull:
      out_ += " DROP NOT NULL";
      return;
    case Kind::kSetExpression:
      OptionalExpr(" SET EXPRESSION AS (", action.expr);
      return Add(")");
    case Kind::kDropExpression:
      return Add(" DROP EXPRESSION", exists);
    case Kind::kDropIdentity:
      return Add(" DROP IDENTITY", exists);
    case Kind::kAddIdentity:
      out_ += " ADD ";
      return Constraint(action.constraint, /*of_column=*/true);
    case Kind::kSetIdentity:
      if (action.always.has_value()) {
        Add(" SET GENERATED ", *action.always ? "ALWAYS" : "BY DEFAULT");
      }
      return Sequence(action.constraint.sequence, " SET ");
    case Kind::kSetStatistics:
      return Add(" SET STATISTICS ", action.text);
    default:
      out_ += " SET STORAGE ";
      return Identifier(action.text);
  }
}

void SqlPrinter::Node(const ast::AlterSequenceStatement& n) {
  out_ += n.if_exists ? "ALTER SEQUENCE IF EXISTS " : "ALTER SEQUENCE ";
  Name(n.name);
  Sequence(n.options);
}

void SqlPrinter::Node(const ast::AlterEnumStatement& n) {
  out_ += "ALTER TYPE ";
  Name(n.name);
  if (n.new_label.has_value()) {
    out_ += " RENAME VALUE ";
    String(n.label);
    out_ += " TO ";
    return String(*n.new_label);
  }
  out_ += n.if_not_exists ? " ADD VALUE IF NOT EXISTS " : " ADD VALUE ";
  String(n.label);
  if (!n.neighbor.has_value()) return;
  out_ += n.before ? " BEFORE " : " AFTER ";
  String(*n.neighbor);
}

void SqlPrinter::Node(const ast::AlterRoleStatement& n) {
  out_ += "ALTER ROLE ";
  Identifier(n.name);
  RoleOptions(n.options);
}

void SqlPrinter::Node(const ast::RenameStatement& n) {
  Add("ALTER ", WordOf(n.relation), n.if_exists ? " IF EXISTS " : " ");
  Name(n.name);
  out_ += " RENAME ";
  if (!n.sub_name.empty()) {
    out_ += n.object == ast::ObjectType::kConstraint ? "CONSTRAINT "
            : n.relation == ast::ObjectType::kType   ? "ATTRIBUTE "
                                                     : "COLUMN ";
    Identifier(n.sub_name);
    out_ += ' ';
  }
  out_ += "TO ";
  Identifier(n.new_name);
  AddIf(n.cascade, " CASCADE");
}

void SqlPrinter::Node(const ast::AlterOwnerStatement& n) {
  Add("ALTER ", WordOf(n.object), " ");
  ObjectName(n.object, n.name);
  out_ += " OWNER TO ";
  Identifier(n.owner);
}

void SqlPrinter::Node(const ast::SetSchemaStatement& n) {
  Add("ALTER ", WordOf(n.object), n.if_exists ? " IF EXISTS " : " ");
  Name(n.name);
  out_ += " SET SCHEMA ";
  Identifier(n.schema);
}

void SqlPrinter::Node(const ast::DropStatement& n) {
  Add("DROP ", WordOf(n.object), n.concurrently ? " CONCURRENTLY" : "",
      n.if_exists ? " IF EXISTS " : " ");
  NameList(n.names);
  Behavior(n.behavior);
}

void SqlPrinter::Node(const ast::TablespaceStatement& n) {
  using Op = ast::TablespaceStatement::Op;
  out_ += n.op == Op::kCreate ? "CREATE TABLESPACE " : "ALTER TABLESPACE ";
  Identifier(n.name);
  if (n.op != Op::kCreate) return Options(n.op == Op::kSet ? " SET " : " RESET ", n.options, " = ");
  if (!n.owner.empty()) {
    out_ += " OWNER ";
    Identifier(n.owner);
  }
  if (n.location.has_value()) {
    out_ += " LOCATION ";
    String(*n.location);
  }
  Options(" WITH ", n.options, " = ");
}

void SqlPrinter::Node(const ast::AllInTablespaceStatement& n) {
  Add("ALTER ", WordOf(n.object), " ALL IN TABLESPACE ");
  Identifier(n.source);
  if (!n.owners.empty()) {
    out_ += " OWNED BY ";
    Identifiers(n.owners);
  }
  out_ += " SET TABLESPACE ";
  Identifier(n.target);
  AddIf(n.nowait, " NOWAIT");
}

void SqlPrinter::Node(const ast::ReindexStatement& n) {
  if (n.refreshes_version) {
    const bool of_database = n.object == ast::ObjectType::kDatabase;
    out_ += of_database ? "ALTER DATABASE " : "ALTER COLLATION ";
    Name(n.name);
    out_ += of_database ? " REFRESH COLLATION VERSION" : " REFRESH VERSION";
    return;
  }
  out_ += n.verbose ? "REINDEX (VERBOSE) " : "REINDEX ";
  Add(n.object.has_value() ? WordOf(*n.object) : "SYSTEM");
  AddIf(n.concurrently, " CONCURRENTLY");
  if (n.name.name.empty()) return;
  out_ += ' ';
  Name(n.name);
}

void SqlPrinter::Node(const ast::DropDatabaseStatement& n) {
  out_ += n.if_exists ? "DROP DATABASE IF EXISTS " : "DROP DATABASE ";
  Identifier(n.name);
  AddIf(n.force, " WITH (FORCE)");
}

void SqlPrinter::Node(const ast::DropRoleStatement& n) {
  out_ += n.if_exists ? "DROP ROLE IF EXISTS " : "DROP ROLE ";
  Identifiers(n.names);
}

void SqlPrinter::GrantObject(const ast::GrantStatement& n) {
  if (!n.object.has_value()) return;
  out_ += " ON ";
  if (n.names.empty()) {
    // ALTER DEFAULT PRIVILEGES.
    Add(WordOf(*n.object), "S");
  } else if (!n.routines.empty()) {
    Add(n.routines == "routines" ? "ALL ROUTINES" : "ALL PROCEDURES", " IN SCHEMA ");
  } else if (n.all_in_schema) {
    Add("ALL ", WordOf(*n.object), "S IN SCHEMA ");
  } else {
    Add(WordOf(*n.object), " ");
  }
  Join(n.names, [&](const ast::QualifiedName& name) { ObjectName(*n.object, name); });
}

void SqlPrinter::ObjectName(ast::ObjectType object, const ast::QualifiedName& name) {
  if (object == ast::ObjectType::kLargeObject) return Add(name.name);
  Name(name);
}

void SqlPrinter::Node(const ast::GrantStatement& n) {
  const std::string_view option = n.object.has_value() ? "GRANT OPTION" : "ADMIN OPTION";
  out_ += n.revoke ? "REVOKE " : "GRANT ";
  if (n.option_only) Add(option, " FOR ");
  if (n.revoke && !n.options_off.empty()) Add(n.options_off[0], " OPTION FOR ");
  Join(n.privileges, [this](const ast::GrantStatement::Privilege& privilege) {
    // A privilege's words are keywords, a role's name is an identifier; both read back alike.
    const bool word = privilege.name == "all" || privilege.name == "select" ||
                      privilege.name == "references" || privilege.name == "create";
    if (word) {
      out_ += privilege.name;
    } else {
      Identifier(privilege.name);
    }
    Columns(privilege.columns);
  });
  GrantObject(n);
  out_ += n.revoke ? " FROM " : " TO ";
  Identifiers(n.roles);
  std::string_view separator = " WITH ";
  if (n.with_option) Add(std::exchange(separator, ", "), option);
  if (!n.revoke) {
    for (const std::string& name : n.options_on) Add(std::exchange(separator, ", "), name, " TRUE");
    for (const std::string& name : n.options_off)
      Add(std::exchange(separator, ", "), name, " FALSE");
  }
  if (!n.granted_by.empty()) {
    Add(" GRANTED BY ");
    Identifier(n.granted_by);
  }
  Behavior(n.behavior);
}

void SqlPrinter::Node(const ast::CommentStatement& n) {
  const bool of_domain = n.object == ast::ObjectType::kDomain && !n.sub_name.empty();
  Add("COMMENT ON ", WordOf(of_domain ? ast::ObjectType::kConstraint : n.object), " ");
  if (n.object == ast::ObjectType::kConstraint || of_domain) {
    Identifier(n.sub_name);
    out_ += of_domain ? " ON DOMAIN " : " ON ";
  }
  ObjectName(n.object, n.name);
  if (n.object == ast::ObjectType::kColumn) {
    out_ += '.';
    Identifier(n.sub_name);
  }
  out_ += " IS ";
  if (!n.text.has_value()) {
    out_ += "NULL";
  } else {
    String(*n.text);
  }
}

}  // namespace steno::sql
