#include "sql/parser/json_tokens.h"

#include <algorithm>
#include <initializer_list>
#include <string_view>
#include <vector>

#include "SqlParser.h"
#include "sql/parser/keywords.h"

namespace steno::sql {
namespace {

using P = grammar::SqlParser;

class JsonMarker {
 public:
  explicit JsonMarker(std::span<Lexeme> tokens) : tokens_(tokens) {}

  void Run() {
    for (at_ = 1; at_ < tokens_.size(); ++at_) {
      const int type = tokens_[at_].type;
      if (type == P::K_IS) MarkTest();
      if (type == P::LPAREN || (type == P::LBRACKET && !brackets_.empty())) {
        Open();
      } else if (brackets_.empty()) {
        continue;
      } else if (type == P::RPAREN || type == P::RBRACKET) {
        brackets_.pop_back();
      } else if (MarkClause(brackets_.back().place)) {
        MarkCall();
      }
    }
  }

 private:
  enum class Place { kOther, kCall, kQuery, kTable, kColumns };
  struct Bracket {
    Place place;
    size_t name;
  };

  int TypeAt(size_t index) const { return index < tokens_.size() ? tokens_[index].type : 0; }
  bool IsWord(size_t index, std::initializer_list<std::string_view> words) const {
    const int type = TypeAt(index);
    return (type == P::IDENT || type > P::LPAREN_SELECT) && !tokens_[index].quoted &&
           std::ranges::find(words, tokens_[index].value) != words.end();
  }
  bool BeginsItem() const { return TypeAt(at_ - 1) == P::LPAREN || TypeAt(at_ - 1) == P::COMMA; }
  bool FollowsOperand() const { return EndsOperand(tokens_.first(at_)); }
  bool Mark(int type) {
    tokens_[at_].type = type;
    return true;
  }

  // Brackets outside of any SQL/JSON call are not tracked.
  void Open() {
    const Place place = PlaceOpened();
    if (place == Place::kOther && brackets_.empty()) return;
    brackets_.push_back({place, at_ - 1});
    if (place == Place::kQuery) MarkCall();
  }

  Place PlaceOpened() const {
    const size_t name = at_ - 1;
    if (TypeAt(name) == P::JSON_COLUMNS) return Place::kColumns;
    if (TypeAt(at_) != P::LPAREN || !tokens_[name].value.starts_with("json") ||
        (name > 0 && TypeAt(name - 1) == P::DOT)) {
      return Place::kOther;
    }
    if (IsWord(name, {"json_table"})) return Place::kTable;
    const int first = TypeAt(at_ + 1);
    const bool query = first == P::K_SELECT || first == P::K_WITH || first == P::K_TABLE ||
                       (first == P::K_VALUES && TypeAt(at_ + 2) == P::LPAREN);
    if (query) return IsWord(name, {"json_array"}) ? Place::kQuery : Place::kOther;
    return IsWord(name, {"json", "json_array", "json_arrayagg", "json_exists", "json_object",
                         "json_objectagg", "json_query", "json_serialize", "json_value"})
               ? Place::kCall
               : Place::kOther;
  }

  void MarkCall() {
    const auto [place, name] = brackets_.back();
    if (place == Place::kColumns) return;
    tokens_[name].type = place == Place::kTable ? P::JSON_TABLE_CALL : P::JSON_CALL;
  }

  // Returns whether the token shows that the call around it has a clause of SQL/JSON.
  bool MarkClause(Place place) {
    if (place == Place::kOther) return false;
    if (IsWord(at_, {"format"}) && IsWord(at_ + 1, {"json"}) && FollowsOperand()) {
      return Mark(P::JSON_FORMAT);
    }
    if (place == Place::kQuery) return false;
    if (IsWord(at_, {"columns"}) && TypeAt(at_ + 1) == P::LPAREN && FollowsOperand()) {
      return place != Place::kCall && Mark(P::JSON_COLUMNS);
    }
    if (IsWord(at_, {"wrapper"}) && !IsColumnType(place) &&
        IsWord(at_ - 1, {"with", "without", "conditional", "unconditional", "array"})) {
      return Mark(P::JSON_WRAPPER);
    }
    if (IsWord(at_, {"quotes"}) && IsWord(at_ - 1, {"keep", "omit"}) && !IsColumnType(place)) {
      return Mark(P::JSON_QUOTES);
    }
    if (place == Place::kColumns) return MarkColumnWord();
    if (IsWord(at_, {"passing"}) && FollowsOperand()) return Mark(P::JSON_PASSING);
    if (place == Place::kTable) return false;
    const int type = TypeAt(at_);
    return MarkUnique(at_) || type == P::COLON || type == P::K_RETURNING || type == P::K_ON ||
           (type == P::K_VALUE && FollowsOperand());
  }

  bool IsColumnType(Place place) const {
    return place == Place::kColumns &&
           (TypeAt(at_ - 2) == P::LPAREN || TypeAt(at_ - 2) == P::COMMA);
  }

  bool MarkColumnWord() {
    const bool path_next = IsWord(at_ + 1, {"path"}) && TypeAt(at_ + 2) == P::SCONST;
    const bool string_next = TypeAt(at_ + 1) == P::SCONST;
    if (IsWord(at_, {"nested"}) && BeginsItem() && (path_next || string_next)) {
      return Mark(P::JSON_NESTED);
    }
    return IsWord(at_, {"path"}) && string_next && Mark(P::JSON_PATH);
  }

  // WITH UNIQUE [KEYS], WITHOUT UNIQUE [KEYS].
  bool MarkUnique(size_t index) {
    const bool with = TypeAt(index) == P::K_WITH || TypeAt(index) == P::K_WITHOUT;
    if (!with || TypeAt(index + 1) != P::K_UNIQUE) return false;
    tokens_[index].type = P::JSON_UNIQUE;
    if (IsWord(index + 2, {"keys"})) tokens_[index + 2].type = P::JSON_KEYS;
    return true;
  }

  // IS [NOT] JSON [VALUE | ARRAY | OBJECT | SCALAR].
  void MarkTest() {
    size_t next = at_ + (TypeAt(at_ + 1) == P::K_NOT ? 2 : 1);
    if (!IsWord(next, {"json"}) || BeginsItem() || TypeAt(at_ - 1) == P::DOT) return;
    tokens_[next++].type = P::IS_JSON;
    if (IsWord(next, {"value", "array", "object", "scalar"})) tokens_[next++].type = P::JSON_KIND;
    MarkUnique(next);
  }

  const std::span<Lexeme> tokens_;
  size_t at_ = 0;
  std::vector<Bracket> brackets_;
};

}  // namespace

void MarkJsonTokens(std::span<Lexeme> tokens) {
  JsonMarker(tokens).Run();
}

bool UnmarkWord(std::span<Lexeme> tokens, size_t index) {
  const int type = tokens[index].type;
  const bool at_local = type == P::AT_LA && tokens[index + 1].type == P::K_LOCAL;
  if (type != P::JSON_CALL && type != P::JSON_TABLE_CALL && !at_local) return false;
  tokens[index].type = P::IDENT;
  if (at_local) return true;
  int depth = 0;
  for (Lexeme& token : tokens.subspan(index + 1)) {
    if (token.type == P::LPAREN || token.type == P::LPAREN_SELECT) ++depth;
    if (token.type == P::RPAREN && --depth == 0) break;
    if (depth == 1 && token.type >= P::JSON_FORMAT && token.type <= P::JSON_QUOTES) {
      token.type = P::IDENT;
    }
  }
  return true;
}

bool EndsOperand(std::span<const Lexeme> tokens) {
  const Lexeme& last = tokens.back();
  if (tokens.size() > 1 && tokens[tokens.size() - 2].type == P::DOT) return true;
  switch (last.type) {
    case P::IDENT:
    case P::SCONST:
    case P::ICONST:
    case P::FCONST:
    case P::BCONST:
    case P::XCONST:
    case P::PARAM:
    case P::RPAREN:
    case P::RBRACKET:
    case P::K_NULL:
    case P::K_TRUE:
    case P::K_FALSE:
    case P::K_END:
    case P::K_USER:
    case P::K_SESSION_USER:
      return true;
    case P::K_BETWEEN:
    case P::K_BY:
    case P::K_ESCAPE:
    case P::JSON_PASSING:
      return false;
    default:
      break;
  }
  if (last.type < P::NOT_LA) return false;
  if (last.value.starts_with("current_") || last.value.starts_with("localtime")) return true;
  const Keyword* const keyword = FindKeyword(last.value);
  return keyword == nullptr || keyword->category == KeywordCategory::kUnreserved ||
         keyword->category == KeywordCategory::kColumnName;
}

}  // namespace steno::sql
