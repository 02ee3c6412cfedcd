// The tokens of a text, for the PL/pgSQL parser (sql/plpgsql). It passes the expressions, types and
// statements between them, as pieces of the text, to the functions of parser.h.
//
// Pure. Thread-compatible.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/types/sql_error.h"

namespace steno::sql {

struct Token {
  enum class Kind {
    kWord,       // folded, also keywords
    kQuoted,     // an identifier in double quotes
    kString,     // unescaped
    kInteger,    // digits
    kNumber,     // others
    kParameter,  // digits of $1
    kSymbol,     // an operator or a sign, as written
    kEnd,
  };
  Kind kind = Kind::kEnd;
  std::string text;
  size_t begin = 0;  // bytes [begin, end) of the text
  size_t end = 0;
  int position = 0;  // 1-based, in characters

  bool Is(std::string_view word) const { return kind == Kind::kWord && text == word; }
  bool IsSymbol(std::string_view sign) const { return kind == Kind::kSymbol && text == sign; }
  bool is_name() const { return kind == Kind::kWord || kind == Kind::kQuoted; }
};

// Ends with one of kEnd. The lexer's errors.
SqlResult<std::vector<Token>> Tokenize(std::string_view text);

// Goes through tokens. What it takes is behind it; at the end it stays.
class TokenReader {
 public:
  // `text` outlives it; the last token is of kEnd.
  TokenReader(std::string_view text, std::vector<Token> tokens)
      : text_(text), tokens_(std::move(tokens)) {}

  const Token& Peek(size_t ahead = 0) const {
    return tokens_[at_ + ahead < tokens_.size() ? at_ + ahead : tokens_.size() - 1];
  }
  Token Next() {
    Token token = Peek();
    if (at_ + 1 < tokens_.size()) ++at_;
    return token;
  }
  bool AtEnd() const { return Peek().kind == Token::Kind::kEnd; }
  size_t at() const { return at_; }
  void GoTo(size_t at) { at_ = at; }

  // The words, if all of them stand next; else takes nothing.
  bool Take(std::initializer_list<std::string_view> words);
  bool Take(std::string_view word) { return Take({word}); }
  bool TakeSymbol(std::string_view sign);
  // 42601 where they do not stand next.
  SqlStatus Expect(std::initializer_list<std::string_view> words);
  SqlStatus Expect(std::string_view word) { return Expect({word}); }
  SqlStatus ExpectSymbol(std::string_view sign);
  // An identifier. `what` is for who reads the code.
  SqlResult<std::string> Name();

  // Goes to the next token outside of all parentheses, brackets and CASEs for which `stop` holds,
  // or to the end, and gives the text in between, without blanks around it.
  template <typename Stop>
  std::string_view Until(Stop stop) {
    const size_t first = at_;
    for (int depth = 0; !AtEnd(); ++at_) {
      const Token& token = Peek();
      if (depth == 0 && stop(token)) break;
      if (token.IsSymbol("(") || token.IsSymbol("[") || token.Is("case")) ++depth;
      const bool closes = token.IsSymbol(")") || token.IsSymbol("]") || token.Is("end");
      if (closes && depth > 0) --depth;
    }
    return Between(first, at_);
  }
  std::string_view Between(size_t first, size_t last) const {
    if (first >= last) return {};
    return text_.substr(tokens_[first].begin, tokens_[last - 1].end - tokens_[first].begin);
  }
  std::string_view text() const { return text_; }

  // 42601 at the next token, or at the one given.
  SqlError Unexpected() const { return Unexpected(Peek()); }
  SqlError Unexpected(const Token& token) const;

 private:
  const std::string_view text_;
  const std::vector<Token> tokens_;
  size_t at_ = 0;
};

}  // namespace steno::sql
