#include "sql/binder/stored/open.h"

#include <memory>
#include <utility>

#include "sql/binder/upgrade/parse_stored.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/trees/own_columns.h"
#include "sql/catalog/trees/tree_codec.h"
#include "sql/parser/ast_print.h"

namespace steno::sql {
namespace {

template <typename Node>
SqlResult<std::unique_ptr<Node>> RootOf(const StoredSql& stored,
                                        std::unique_ptr<Node> SyntaxTree::* root) {
  ASSIGN_OR_RETURN(SyntaxTree tree, DecodeTree(stored));
  if (tree.*root == nullptr) return errors::DataCorrupted("a definition is of the wrong kind");
  return std::move(tree.*root);
}

ast::QueryPtr QuerySelecting(ast::ExprPtr expression) {
  auto query = std::make_unique<ast::Query>();
  query->resolved = expression->resolved;
  auto select = std::make_unique<ast::Select>();
  select->items.emplace_back().expr = std::move(expression);
  query->body = std::move(select);
  return query;
}

}  // namespace

SqlResult<ast::ExprPtr> OpenExpression(const StoredSql& stored) {
  if (!stored.is_tree()) return ParseStoredExpression(stored);
  return RootOf(stored, &SyntaxTree::expression);
}

SqlResult<ast::QueryPtr> OpenQuery(const StoredQuery& query, CatalogView* view,
                                   OwnAliases aliases) {
  if (!query.text.is_tree()) {
    if (aliases == OwnAliases::kKept) return ParseStoredQuery(query, view);
    return ParseStoredQuery({WithoutOwnAliases(query.text), query.uses}, view);
  }
  // All that is missing is asked for at once.
  bool is_missing = false;
  for (const StoredQuery::Use& use : query.uses) {
    const SqlResult<Relation> found = view->FindRelation(use.relation);
    is_missing = is_missing || (!found.has_value() && IsNeedsLoading(found.error()));
  }
  if (is_missing) return NeedsLoading();
  return RootOf(query.text, &SyntaxTree::query);
}

SqlResult<ast::QueryPtr> OpenPolicy(const StoredSql& stored, const TableDescriptor& table,
                                    CatalogView* view, OwnAliases aliases) {
  if (!stored.is_tree()) return OpenQuery(WithUses(stored), view, aliases);
  const TablePtr unowned(std::shared_ptr<void>(), &table);
  ASSIGN_OR_RETURN(ast::ExprPtr condition, OpenExpression(WithColumnNames(stored, unowned)));
  ast::QueryPtr query = QuerySelecting(std::move(condition));
  auto from = std::make_unique<ast::TableName>();
  from->name = {.schema = std::string(kByIdSchema), .name = std::to_string(table.id)};
  ast::As<ast::Select>(*query->body).from.push_back(std::move(from));
  return query;
}

SqlResult<ast::QueryPtr> OpenPolicyOfPast(const StoredSql& stored, const TableDescriptor& table,
                                          CatalogView* view) {
  return stored.is_tree() ? OpenPolicy(stored, table, view)
                          : ParseStoredPolicy(stored, table, view);
}

SqlResult<OpenedBody> OpenBody(const Routine& routine, CatalogView* view, OwnAliases aliases) {
  OpenedBody body;
  if (!routine.has_standard_body()) {
    ASSIGN_OR_RETURN(body.statements, Parse(routine.source));
    return body;
  }
  if (!routine.body.is_tree()) {
    return ParseStoredBody(
        aliases == OwnAliases::kKept ? routine.body : WithoutOwnAliases(routine.body), view);
  }
  ASSIGN_OR_RETURN(SyntaxTree tree, DecodeTree(routine.body));
  body.is_return = tree.is_return;
  for (ast::StatementPtr& one : tree.statements) body.statements.push_back({std::move(one)});
  return body;
}

ast::StatementPtr StatementSelecting(ast::ExprPtr expression) {
  auto statement = std::make_unique<ast::SelectStatement>();
  statement->query = QuerySelecting(std::move(expression));
  return statement;
}

std::string ShownTextOf(const ast::Statement& statement) {
  std::string text = ToSql(statement);
  std::erase(text, '\0');
  return text;
}

SqlResult<ParsedStatement> OpenHelperQuery(std::string_view argument) {
  // Internal names begin with a zero byte too, but in quotes.
  const size_t end = argument.find('\0');
  if (end != std::string_view::npos && argument[end - 1] == ';') {
    ASSIGN_OR_RETURN(SyntaxTree tree,
                     DecodeTree(StoredSql::Query(std::string(argument.substr(end)))));
    return ParsedStatement{std::move(tree.statements.at(0)), 0, end - 1};
  }
  ASSIGN_OR_RETURN(std::vector<ParsedStatement> parsed, Parse(argument, TextOrigin::kInternal));
  // It calls an aggregate's function, which the session's search path must not change.
  MarkStored(parsed[0].statement.get());
  return std::move(parsed[0]);
}

}  // namespace steno::sql
