#include "sql/routines/table_use.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "sql/catalog/trees/tree_codec.h"
#include "sql/expr/function.h"
#include "sql/parser/keywords.h"
#include "sql/parser/tokens.h"

namespace steno::sql {

bool MayUseTables(const Routine& routine) {
  if (!routine.plpgsql || routine.security_definer || !routine.settings.empty()) return true;
  const SqlResult<std::vector<Token>> tokens = Tokenize(routine.source);
  if (!tokens.has_value()) return true;
  constexpr std::string_view kVerbs[] = {"alter",  "analyze", "call",    "copy",     "create",
                                         "delete", "do",      "drop",    "execute",  "fetch",
                                         "insert", "merge",   "perform", "refresh",  "reset",
                                         "select", "set",     "table",   "truncate", "update"};
  for (size_t i = 1; i < tokens->size(); ++i) {
    const Token& before = (*tokens)[i - 1];
    const Token& token = (*tokens)[i];
    if (token.kind != Token::Kind::kWord) continue;
    // An expression may have a FROM clause of its own.
    const bool reads = token.Is("from") && !before.Is("distinct");
    const bool catches = token.Is("when") && before.Is("exception");
    // Like SET, it must follow the trigger conditions of earlier rows.
    const bool sets = token.Is("set_config");
    if (reads || catches || sets || std::ranges::count(kVerbs, token.text) > 0) return true;
  }
  return false;
}

// `name` stands before a parenthesis.
static SessionUse SessionUseOfCall(const Token& name) {
  const auto functions = FindFunctions(name.text);
  if (functions.empty()) {
    constexpr std::string_view kSyntax[] = {"assert", "elseif",  "elsif", "if",
                                            "return", "varying", "while"};
    const Keyword* const keyword = FindKeyword(name.text);
    const bool is_syntax =
        std::ranges::count(kSyntax, name.text) > 0 ||
        (keyword != nullptr && keyword->category != KeywordCategory::kUnreserved);
    return is_syntax && name.kind == Token::Kind::kWord ? SessionUse::kNone
                                                        : SessionUse::kSequences;
  }
  if (std::ranges::any_of(functions, &FunctionDef::calls_host)) return SessionUse::kSequences;
  const bool varies =
      name.text == "current_setting" ||
      std::ranges::count(functions, Volatility::kVolatile, &FunctionDef::volatility) > 0;
  return varies ? SessionUse::kSettings : SessionUse::kNone;
}

static SessionUse SessionUseOfText(std::string_view text) {
  const SqlResult<std::vector<Token>> tokens = Tokenize(text);
  if (!tokens.has_value()) return SessionUse::kSequences;
  SessionUse use = SessionUse::kNone;
  for (size_t i = 0; i + 1 < tokens->size(); ++i) {
    const Token& token = (*tokens)[i];
    const Token& next = (*tokens)[i + 1];
    if (token.Is("raise") && (next.Is("info") || next.Is("notice") || next.Is("warning"))) {
      use = std::max(use, SessionUse::kSettings);
    }
    if (!token.is_name() || !next.IsSymbol("(")) continue;
    const bool is_in_user_schema =
        i >= 2 && (*tokens)[i - 1].IsSymbol(".") && (*tokens)[i - 2].text != "pg_catalog";
    use = std::max(use, is_in_user_schema ? SessionUse::kSequences : SessionUseOfCall(token));
  }
  return use;
}

SessionUse SessionUseOf(const Routine& routine) {
  return MayUseTables(routine) ? SessionUse::kSequences : SessionUseOfText(routine.source);
}

SessionUse SessionUseOf(const StoredSql& condition) {
  if (condition.empty()) return SessionUse::kNone;
  return SessionUseOfText(condition.Printed([](const Reference&) { return " x "; }));
}

bool ChangesRowsItself(const Routine& routine) {
  const SqlResult<std::vector<Token>> tokens =
      Tokenize(routine.has_standard_body() ? PrintReferences(SearchableTextOf(routine.body),
                                                             [](const Reference&) { return " x "; })
                                           : routine.source);
  if (!tokens.has_value()) return false;
  bool is_lock_mode = false;  // FOR UPDATE, FOR NO KEY UPDATE
  for (const Token& token : *tokens) {
    if (token.Is("insert") || token.Is("delete") || token.Is("merge")) return true;
    if (token.Is("update") && !is_lock_mode) return true;
    is_lock_mode = token.Is("for") || token.Is("key");
  }
  return false;
}

static bool HasChangeInWith(const ast::Query& query) {
  const auto changes = [](const ast::CommonTableExpr& cte) {
    return MayChangeRows(*cte.statement);
  };
  if (query.with.has_value() && std::ranges::any_of(query.with->ctes, changes)) return true;
  return query.body->kind == ast::QueryBodyKind::kNested &&
         HasChangeInWith(*ast::As<ast::NestedQuery>(*query.body).query);
}

bool MayChangeRows(const ast::Statement& statement) {
  using Kind = ast::StatementKind;
  switch (statement.kind) {
    case Kind::kInsert:
    case Kind::kUpdate:
    case Kind::kDelete:
    case Kind::kMerge:
    case Kind::kExecute:
      return true;
    case Kind::kSelect:
      return HasChangeInWith(*ast::As<ast::SelectStatement>(statement).query);
    case Kind::kExplain: {
      const auto& explain = ast::As<ast::ExplainStatement>(statement);
      return std::ranges::count(explain.options, "analyze", &ast::Option::name) > 0 &&
             MayChangeRows(*explain.statement);
    }
    default:
      return false;
  }
}

bool MayEndTransaction(const Routine& routine) {
  if (!routine.plpgsql || routine.security_definer || !routine.settings.empty()) return false;
  const SqlResult<std::vector<Token>> tokens = Tokenize(routine.source);
  return tokens.has_value() && std::ranges::any_of(*tokens, [](const Token& token) {
           return token.Is("commit") || token.Is("rollback") || token.Is("call") || token.Is("do");
         });
}

}  // namespace steno::sql
