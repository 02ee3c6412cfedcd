// tsvector: the lexemes of a document in the order of their bytes, each once, with the places where
// it stands in the text.
//
// A value is a string in the form of PostgreSQL's binary protocol, which is on disk, too; numbers
// begin with their highest byte:
//
//   tsvector := u32 count, lexeme*
//   lexeme   := text 0x00 u16 places, place*      a place has 2 bits of weight, 14 of position
//
// Positions begin at 1 and end at 16383, which stands for all behind it. Weights are 3 (A) to 0
// (D). Limits are PostgreSQL's, so that what fits here fits there. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Words of so many bytes and more are no lexemes.
inline constexpr size_t kLexemeBytesEnd = 2047;
inline constexpr int kTsPositionMax = 16383;
inline constexpr size_t kTsPlacesMax = 256;  // of one lexeme

using TsPlace = uint16_t;
inline TsPlace MakeTsPlace(int64_t position, int weight) {
  return static_cast<TsPlace>(weight << 14 |
                              (position > kTsPositionMax ? kTsPositionMax : position));
}
inline int PositionOf(TsPlace place) {
  return place & kTsPositionMax;
}
inline int WeightOf(TsPlace place) {
  return place >> 14;
}
// 3 to 0 for A to D in either case; -1 for others.
int WeightOfLetter(char letter);

// A lexeme of a value, which it points into.
struct TsLexeme {
  std::string_view text;
  std::string_view places;

  size_t size() const { return places.size() / 2; }
  TsPlace operator[](size_t i) const {
    return static_cast<TsPlace>(static_cast<uint8_t>(places[2 * i]) << 8 |
                                static_cast<uint8_t>(places[2 * i + 1]));
  }
};
std::vector<TsLexeme> LexemesOf(const Datum& vector);

// Writes a value, lexeme by lexeme. REQUIRES: these come in order.
class TsVectorWriter {
 public:
  void Add(std::string_view text, std::span<const TsPlace> places);
  void Add(const TsLexeme& lexeme);
  // 54000 where PostgreSQL could not hold it.
  SqlResult<Datum> Finish();

 private:
  std::string out_ = std::string(4, '\0');
  uint32_t count_ = 0;
  size_t packed_bytes_ = 0;
};

struct TsWord {
  std::string text;
  std::vector<TsPlace> places;
};
// The value that has these words, in any order; the heavier of two weights at one place counts.
SqlResult<Datum> MakeTsVector(std::vector<TsWord> words);

SqlResult<Datum> ParseTsVector(std::string_view text);
void AppendTsVector(const Datum& value, std::string* out);
SqlResult<Datum> TsVectorFromWire(std::string_view bytes);
// First by size, as PostgreSQL has it.
int CompareTsVectors(const Datum& a, const Datum& b);

// `'it''s'`, as both types print words.
void AppendTsWord(std::string_view word, std::string* out);

// Reads words of both types' texts. `'` quotes, `\` takes the next character as it is.
class TsWordReader {
 public:
  enum class Syntax { kVector, kQuery, kWeb };

  TsWordReader(std::string_view text, Syntax syntax) : whole_(text), syntax_(syntax) {}

  // The word at the front of *rest, behind blanks; false: there is none. 42601.
  SqlResult<bool> Next(std::string_view* rest, std::string* word);
  SqlError SyntaxError() const;

 private:
  SqlResult<bool> NextQuoted(std::string_view* rest, std::string* word);
  SqlStatus TakeEscaped(std::string_view* rest, std::string* word);
  bool EndsWord(char c) const;

  const std::string_view whole_;
  const Syntax syntax_;
};

}  // namespace steno::sql
