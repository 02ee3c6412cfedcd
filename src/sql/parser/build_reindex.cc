// Builds REINDEX and CHECK.
#include "sql/parser/tree_builder.h"
#include "sql/types/errors.h"

namespace steno::sql {

void TreeBuilder::BooleanOptions(P::BooleanOptionsContext* c, std::string_view verb,
                                 const std::map<std::string, bool*>& known) {
  if (c == nullptr) return;
  for (auto* item : c->items) {
    const std::string& name = Word(item->name);
    if (name == "tablespace") {
      return Fail(errors::FeatureNotSupported("an index cannot be moved apart from its table")
                      .At(Pos(item)));
    }
    const auto flag = known.find(name);
    if (flag == known.end()) {
      return Fail(errors::SyntaxError(
          "unrecognized " + std::string(verb) + " option \"" + name + "\"", Pos(item)));
    }
    const std::string value = item->value != nullptr ? ValueText(item->value) : "true";
    *flag->second = value == "true" || value == "on" || value == "1";
    if (!*flag->second && value != "false" && value != "off" && value != "0") {
      return Fail(errors::SyntaxError(name + " requires a Boolean value", Pos(item)));
    }
  }
}

ast::StatementPtr TreeBuilder::Reindex(P::ReindexStatementContext* c) {
  auto node = MakeNode<ast::ReindexStatement>(Pos(c));
  BooleanOptions(c->options, "REINDEX",
                 {{"verbose", &node->verbose}, {"concurrently", &node->concurrently}});
  if (c->concurrently != nullptr) node->concurrently = true;
  if (Is(c->object, P::K_INDEX)) node->object = ast::ObjectType::kIndex;
  if (Is(c->object, P::K_TABLE)) node->object = ast::ObjectType::kTable;
  if (Is(c->object, P::K_SCHEMA)) node->object = ast::ObjectType::kSchema;
  if (Is(c->object, P::K_DATABASE)) node->object = ast::ObjectType::kDatabase;
  if (c->name == nullptr) {
    if (!Is(c->object, P::K_DATABASE) && !Is(c->object, P::K_SYSTEM)) FailAfter(c);
  } else if (Is(c->object, P::K_INDEX) || Is(c->object, P::K_TABLE)) {
    node->name = Qualified(c->name);
  } else {
    if (c->name->parts.size() > 1) FailAfter(c->name->parts.front());
    node->name.name = Word(c->name->parts.front());
  }
  return node;
}

ast::StatementPtr TreeBuilder::RefreshVersion(ast::ObjectType object, ast::QualifiedName name,
                                              const antlr4::Token* version) {
  if (object == ast::ObjectType::kSchema || Text(version) != "version") FailNear(version);
  auto node = MakeNode<ast::ReindexStatement>(0);
  node->object = object;
  node->name = std::move(name);
  node->refreshes_version = true;
  return node;
}

ast::StatementPtr TreeBuilder::CheckTables(P::CheckStatementContext* c) {
  auto node = MakeNode<ast::CheckStatement>(Pos(c));
  BooleanOptions(c->options, "CHECK", {{"verbose", &node->verbose}});
  for (auto* table : c->tables) node->tables.push_back(Qualified(table));
  return node;
}

}  // namespace steno::sql
