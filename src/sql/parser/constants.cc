#include "sql/parser/constants.h"

#include <algorithm>
#include <cstdint>

#include "SqlParser.h"
#include "absl/strings/numbers.h"
#include "base/utf8.h"
#include "sql/parser/lexer.h"

namespace steno::sql {
namespace {

using P = grammar::SqlParser;

bool IsConstant(const Lexeme& lexeme) {
  return lexeme.type == static_cast<int>(P::SCONST) || lexeme.type == static_cast<int>(P::ICONST) ||
         lexeme.type == static_cast<int>(P::FCONST) || lexeme.type == static_cast<int>(P::BCONST) ||
         lexeme.type == static_cast<int>(P::XCONST);
}

// Columns may be named by their number behind ORDER BY and GROUP BY.
class ColumnNumbers {
 public:
  // Whether the lexeme is such a number.
  bool Take(const Lexeme& lexeme) {
    if (lexeme.value == "by" && !lexeme.quoted) {
      expected_ = true;
    } else if (expected_ && lexeme.type == static_cast<int>(P::ICONST)) {
      expected_ = false;
      listing_ = true;
      return true;
    } else if (lexeme.type == static_cast<int>(P::COMMA)) {
      expected_ = listing_;
    } else {
      expected_ = false;
      listing_ = listing_ && (lexeme.value == "asc" || lexeme.value == "desc");
    }
    return false;
  }

 private:
  bool expected_ = false;
  bool listing_ = false;
};

}  // namespace

std::string WithoutConstants(std::string_view sql) {
  const bool cut = sql.size() > kCountedTextBytesMax;
  if (cut) sql = utf8::Truncate(sql, kCountedTextBytesMax);
  LexResult lexed;
  Lex(sql, &lexed);
  int32_t highest = 0;
  for (const Lexeme& lexeme : lexed.tokens) {
    int32_t number = 0;
    if (lexeme.type == static_cast<int>(P::PARAM) && absl::SimpleAtoi(lexeme.value, &number)) {
      highest = std::max(highest, number);
    }
  }
  std::string out;
  size_t copied = 0;
  ColumnNumbers columns;
  for (const Lexeme& lexeme : lexed.tokens) {
    // A string that is cut in the middle ends the tokens, and is not to be seen.
    if (lexeme.type == static_cast<int>(P::INVALID) || lexeme.type == static_cast<int>(P::EOF)) {
      break;
    }
    const bool names_column = columns.Take(lexeme);
    out += sql.substr(copied, lexeme.begin - copied);
    copied = lexeme.end;
    if (IsConstant(lexeme) && !names_column) {
      out += '$' + std::to_string(++highest);
    } else {
      out += sql.substr(lexeme.begin, lexeme.end - lexeme.begin);
    }
  }
  return cut ? out + " ..." : out;
}

std::string WithoutComments(std::string_view text) {
  const auto may_have_comment = [](std::string_view part) {
    return part.find("--") != std::string_view::npos || part.find("/*") != std::string_view::npos;
  };
  if (!may_have_comment(text)) return std::string(text);
  LexResult lexed;
  Lex(text, &lexed);
  std::string out;
  size_t copied = 0;
  for (const Lexeme& lexeme : lexed.tokens) {
    if (lexeme.type == static_cast<int>(P::INVALID) || lexeme.type == static_cast<int>(P::EOF)) {
      break;
    }
    const std::string_view gap = text.substr(copied, lexeme.begin - copied);
    if (!may_have_comment(gap)) {
      out += gap;
    } else if (!out.empty()) {
      out += ' ';
    }
    out += text.substr(lexeme.begin, lexeme.end - lexeme.begin);
    copied = lexeme.end;
  }
  return out;
}

}  // namespace steno::sql
