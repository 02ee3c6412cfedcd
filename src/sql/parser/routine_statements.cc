#include "sql/parser/routine_statements.h"

#include <algorithm>
#include <utility>

#include "SqlParser.h"
#include "sql/parser/keywords.h"
#include "sql/parser/parser.h"
#include "sql/parser/routine_reader.h"

namespace steno::sql {
namespace {

using P = grammar::SqlParser;

// The word at `index`, or "" for what is none.
std::string_view WordAt(std::span<const Lexeme> tokens, size_t index) {
  if (index >= tokens.size()) return {};
  const Lexeme& token = tokens[index];
  const bool word = token.type == P::IDENT || token.type > P::LPAREN_SELECT;
  return word && !token.quoted ? std::string_view(token.value) : std::string_view();
}

bool IsRoutineWord(std::string_view word) {
  return word == "function" || word == "procedure" || word == "routine" || word == "aggregate";
}

// The place of the word behind CREATE [OR REPLACE] [CONSTRAINT].
size_t ObjectAt(std::span<const Lexeme> tokens) {
  size_t at = 1;
  if (WordAt(tokens, at) == "or") at += 2;
  return at;
}

// ALTER TABLE .. ENABLE TRIGGER and its kin.
bool SwitchesTriggers(std::span<const Lexeme> tokens) {
  for (size_t at = 2; at + 1 < tokens.size(); ++at) {
    const std::string_view word = WordAt(tokens, at);
    if (word != "enable" && word != "disable") continue;
    const std::string_view next = WordAt(tokens, at + 1);
    const bool state = next == "always" || next == "replica";
    const size_t name = at + (state ? 3 : 2);
    // With other actions it is for the grammar.
    const bool alone =
        name + 1 < tokens.size() &&
        (tokens[name + 1].type == P::SEMI || tokens[name + 1].type == static_cast<int>(P::EOF));
    return alone && WordAt(tokens, name - 1) == "trigger";
  }
  return false;
}

}  // namespace

size_t EndOfStatement(std::span<const Lexeme> tokens) {
  const bool defines =
      WordAt(tokens, 0) == "create" && IsRoutineWord(WordAt(tokens, ObjectAt(tokens)));
  int depth = 0;
  for (size_t i = 0;; ++i) {
    const Lexeme& token = tokens[i];
    if (token.type == static_cast<int>(P::EOF)) return i;
    if (token.type == P::SEMI && depth == 0) return i;
    if (!defines) continue;
    const std::string_view word = WordAt(tokens, i);
    if (word == "begin" && WordAt(tokens, i + 1) == "atomic") ++depth;
    if (depth > 0 && word == "case") ++depth;
    if (depth > 0 && word == "end") --depth;
  }
}

bool IsRoutineStatement(std::span<const Lexeme> tokens) {
  const std::string_view verb = WordAt(tokens, 0);
  const std::string_view next = WordAt(tokens, 1);
  if (verb == "do" || verb == "call" || verb == "reindex" || verb == "check") return true;
  if (next == "collation" || next == "publication" || next == "subscription") {
    return verb == "create" || verb == "drop" || verb == "alter";
  }
  if (verb == "create") {
    const size_t at = ObjectAt(tokens);
    const std::string_view object = WordAt(tokens, at);
    return object == "function" || object == "procedure" || object == "aggregate" ||
           object == "trigger" || (object == "constraint" && WordAt(tokens, at + 1) == "trigger");
  }
  if (verb == "drop") return IsRoutineWord(next) || next == "trigger";
  if (verb == "alter") {
    return IsRoutineWord(next) || next == "trigger" ||
           (next == "table" && SwitchesTriggers(tokens));
  }
  if (verb == "comment") {
    const std::string_view object = WordAt(tokens, 2);
    return IsRoutineWord(object) || object == "trigger" || object == "collation" ||
           object == "publication";
  }
  if (verb != "grant" && verb != "revoke") return false;
  for (size_t at = 1; at + 1 < tokens.size(); ++at) {
    if (WordAt(tokens, at) != "on") continue;
    const std::string_view object = WordAt(tokens, at + 1);
    const std::string_view many = WordAt(tokens, at + 2);
    if (object == "all") return many == "procedures" || many == "routines";
    if (object != "language" || at + 2 >= tokens.size())
      return IsRoutineWord(object) && object != "aggregate";
    // A table or its schema may have the name, too.
    const bool is_name = tokens[at + 2].type == P::COMMA || tokens[at + 2].type == P::DOT;
    const std::string_view behind = WordAt(tokens, at + 2);
    return !is_name && behind != "to" && behind != "from";
  }
  return false;
}

SqlResult<ast::StatementPtr> ParseRoutineStatement(std::string_view sql,
                                                   std::span<const Lexeme> tokens) {
  RoutineReader reader(sql, TokensOf(sql, tokens));
  return reader.Read();
}

}  // namespace steno::sql
