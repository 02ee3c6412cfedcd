// Publications and subscriptions.
#include "sql/parser/sql_printer.h"

namespace steno::sql {

void SqlPrinter::PublishedObjects(const ast::PublicationStatement& n) {
  Join(n.tables, [&](const ast::PublicationTable& table) {
    out_ += "TABLE ";
    Name(table.name);
    Columns(table.columns);
    OptionalExpr(" WHERE (", table.filter);
    AddIf(table.filter != nullptr, ")");
  });
  AddIf(!n.tables.empty() && !n.schemas.empty(), ", ");
  Join(n.schemas, [&](const std::string& schema) {
    out_ += "TABLES IN SCHEMA ";
    if (!schema.empty()) return Identifier(schema);
    out_ += "CURRENT_SCHEMA";
  });
}

void SqlPrinter::OptionList(std::string_view prefix, const std::vector<ast::Option>& options) {
  if (options.empty()) return;
  Add(prefix, "(");
  Join(options, [&](const ast::Option& option) { Option(option, " = "); });
  out_ += ')';
}

void SqlPrinter::Node(const ast::PublicationStatement& n) {
  using Op = ast::PublicationStatement::Op;
  Add(n.op == Op::kCreate ? "CREATE" : n.op == Op::kDrop ? "DROP" : "ALTER", " PUBLICATION ");
  AddIf(n.if_exists, "IF EXISTS ");
  Identifiers(n.names);
  if (n.op == Op::kRename || n.op == Op::kOwner) {
    out_ += n.op == Op::kRename ? " RENAME TO " : " OWNER TO ";
    return Identifier(n.to);
  }
  AddIf(n.all_tables, " FOR ALL TABLES");
  AddIf(n.op == Op::kCreate && !(n.tables.empty() && n.schemas.empty()), " FOR ");
  AddIf(n.op == Op::kAdd, " ADD ");
  AddIf(n.op == Op::kSet, " SET ");
  AddIf(n.op == Op::kRemove, " DROP ");
  PublishedObjects(n);
  OptionList(n.op == Op::kCreate ? " WITH " : " SET ", n.options);
}

void SqlPrinter::Node(const ast::SubscriptionStatement& n) {
  using Op = ast::SubscriptionStatement::Op;
  Add(n.op == Op::kCreate ? "CREATE" : n.op == Op::kDrop ? "DROP" : "ALTER", " SUBSCRIPTION ");
  AddIf(n.if_exists, "IF EXISTS ");
  Identifier(n.name);
  if (n.op == Op::kRename || n.op == Op::kOwner) {
    out_ += n.op == Op::kRename ? " RENAME TO " : " OWNER TO ";
    return Identifier(n.to);
  }
  if (n.op == Op::kCreate || n.op == Op::kConnection) {
    out_ += " CONNECTION ";
    String(n.connection);
  }
  AddIf(n.op == Op::kEnable, " ENABLE");
  AddIf(n.op == Op::kDisable, " DISABLE");
  AddIf(n.op == Op::kRefresh, " REFRESH PUBLICATION");
  AddIf(n.op == Op::kSetPublications, " SET");
  AddIf(n.op == Op::kAddPublications, " ADD");
  AddIf(n.op == Op::kDropPublications, " DROP");
  AddIf(!n.publications.empty(), " PUBLICATION ");
  Identifiers(n.publications);
  OptionList(n.op == Op::kSetOptions ? " SET "
             : n.op == Op::kSkip     ? " SKIP "
                                     : " WITH ",
             n.options);
}

}  // namespace steno::sql
