#include "sql/parser/tokens.h"

#include <span>

#include "SqlParser.h"
#include "base/utf8.h"
#include "sql/parser/lexer.h"
#include "sql/types/errors.h"
#include "sql/types/limits.h"

namespace steno::sql {
namespace {

using P = grammar::SqlParser;

Token::Kind KindOf(const Lexeme& lexeme) {
  switch (lexeme.type) {
    case P::SCONST:
      return Token::Kind::kString;
    case P::ICONST:
      return Token::Kind::kInteger;
    case P::FCONST:
    case P::BCONST:
    case P::XCONST:
      return Token::Kind::kNumber;
    case P::PARAM:
      return Token::Kind::kParameter;
    default:
      break;
  }
  if (lexeme.quoted) return Token::Kind::kQuoted;
  // Words have their text as a value, signs may have none.
  const char first = lexeme.value.empty() ? '\0' : lexeme.value[0];
  const bool word = (first >= 'a' && first <= 'z') || first == '_' || (first & 0x80) != 0;
  return word ? Token::Kind::kWord : Token::Kind::kSymbol;
}

std::vector<Token> TokensOf(std::string_view text, std::span<const Lexeme> lexemes) {
  std::vector<Token> tokens;
  for (const Lexeme& lexeme : lexemes) {
    if (lexeme.type == static_cast<int>(P::EOF)) break;
    Token& token = tokens.emplace_back();
    token.kind = KindOf(lexeme);
    token.begin = lexeme.begin;
    token.end = lexeme.end;
    token.position = lexeme.position;
    token.text = token.kind == Token::Kind::kSymbol
                     ? std::string(text.substr(lexeme.begin, lexeme.end - lexeme.begin))
                     : lexeme.value;
  }
  Token& end = tokens.emplace_back();
  if (lexemes.empty()) return tokens;
  end.begin = end.end = lexemes.back().begin;
  end.position = lexemes.back().position;
  return tokens;
}

}  // namespace

SqlResult<std::vector<Token>> Tokenize(std::string_view text) {
  if (text.size() > static_cast<size_t>(kStatementBytesMax)) {
    return errors::ProgramLimitExceeded("the text is too long");
  }
  if (const std::string_view bad = utf8::FindInvalid(text); !bad.empty()) {
    return errors::InvalidEncoding(bad);
  }
  LexResult lexed;
  Lex(text, &lexed);
  if (lexed.error.has_value()) return *std::move(lexed.error);
  if (lexed.tokens.size() > kTokensMax) {
    return errors::ProgramLimitExceeded("the text has too many words");
  }
  return TokensOf(text, lexed.tokens);
}

bool TokenReader::Take(std::initializer_list<std::string_view> words) {
  size_t ahead = 0;
  for (const std::string_view word : words) {
    if (!Peek(ahead++).Is(word)) return false;
  }
  at_ += words.size();
  return true;
}

bool TokenReader::TakeSymbol(std::string_view sign) {
  if (!Peek().IsSymbol(sign)) return false;
  ++at_;
  return true;
}

SqlStatus TokenReader::Expect(std::initializer_list<std::string_view> words) {
  for (const std::string_view word : words) {
    if (!Take(word)) return Unexpected();
  }
  return {};
}

SqlStatus TokenReader::ExpectSymbol(std::string_view sign) {
  if (!TakeSymbol(sign)) return Unexpected();
  return {};
}

SqlResult<std::string> TokenReader::Name() {
  if (!Peek().is_name()) return Unexpected();
  return Next().text;
}

SqlError TokenReader::Unexpected(const Token& token) const {
  return errors::SyntaxErrorNear(text_.substr(token.begin, token.end - token.begin),
                                 token.position);
}

}  // namespace steno::sql
