#include "sql/types/text/ts_vector.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

constexpr size_t kVectorHeaderBytes = 4;
// What PostgreSQL's own form of the lexemes may take.
constexpr size_t kPackedBytesMax = (1 << 20) - 1;

SqlError TooLong(size_t bytes) {
  return errors::ProgramLimitExceeded(StrCat("string is too long for tsvector (", bytes,
                                             " bytes, max ", kPackedBytesMax, " bytes)"));
}

// Adds a lexeme to what that form takes.
size_t Packed(size_t before, size_t text_bytes, size_t places) {
  const size_t bytes = before + text_bytes;
  return places == 0 ? bytes : bytes + bytes % 2 + 2 + 2 * places;
}

void AppendU16(size_t v, std::string* out) {
  out->push_back(static_cast<char>(v >> 8));
  out->push_back(static_cast<char>(v));
}

// Sorted, each position once, with its heaviest weight.
void Unify(std::vector<TsPlace>* places) {
  std::ranges::sort(*places, [](TsPlace a, TsPlace b) {
    return PositionOf(a) != PositionOf(b) ? PositionOf(a) < PositionOf(b)
                                          : WeightOf(a) > WeightOf(b);
  });
  const auto same = [](TsPlace a, TsPlace b) { return PositionOf(a) == PositionOf(b); };
  const auto rest = std::ranges::unique(*places, same);
  places->erase(rest.begin(), rest.end());
  if (places->size() > kTsPlacesMax) places->resize(kTsPlacesMax);
}

// ":1A,2" behind a word.
SqlStatus TakePlaces(const TsWordReader& reader, std::string_view whole, std::string_view* rest,
                     std::vector<TsPlace>* places) {
  do {
    rest->remove_prefix(1);  // the colon or comma
    const size_t digits = std::min(rest->find_first_not_of("0123456789"), rest->size());
    if (digits == 0) return reader.SyntaxError();
    int64_t position = 0;
    for (const char c : rest->substr(0, digits)) {
      position = std::min<int64_t>(position * 10 + (c - '0'), kTsPositionMax);
    }
    if (position == 0) {
      return errors::Make(sqlstate::kSyntaxError,
                          StrCat("wrong position info in tsvector: \"", whole, "\""));
    }
    rest->remove_prefix(digits);
    int weight = 0;
    while (!rest->empty() && rest->front() != ',' && !absl::ascii_isspace(rest->front())) {
      const int given = rest->front() == '*' ? 3 : WeightOfLetter(rest->front());
      if (given < 0 || weight != 0) return reader.SyntaxError();
      weight = given;
      rest->remove_prefix(1);
    }
    places->push_back(MakeTsPlace(position, weight));
  } while (rest->starts_with(','));
  return {};
}

template <typename T>
int OrderOf(const T& a, const T& b) {
  return (a > b) - (a < b);
}

int CompareLexemes(const TsLexeme& a, const TsLexeme& b) {
  if (a.places.empty() != b.places.empty()) return a.places.empty() ? 1 : -1;
  if (const int order = OrderOf(a.text.compare(b.text), 0); order != 0) return order;
  if (a.size() != b.size()) return OrderOf(b.size(), a.size());
  for (size_t i = 0; i < a.size(); ++i) {
    if (const int c = OrderOf(PositionOf(b[i]), PositionOf(a[i])); c != 0) return c;
    if (const int c = OrderOf(WeightOf(b[i]), WeightOf(a[i])); c != 0) return c;
  }
  return 0;
}

size_t PackedBytes(const std::vector<TsLexeme>& lexemes) {
  size_t bytes = 0;
  for (const TsLexeme& one : lexemes) bytes = Packed(bytes, one.text.size(), one.size());
  return bytes + 4 * lexemes.size();
}

}  // namespace

int WeightOfLetter(char letter) {
  const char upper = absl::ascii_toupper(letter);
  return upper < 'A' || upper > 'D' ? -1 : 'D' - upper;
}

std::vector<TsLexeme> LexemesOf(const Datum& vector) {
  std::string_view rest = vector.as_string();
  std::vector<TsLexeme> lexemes;
  if (rest.size() <= kVectorHeaderBytes) return lexemes;
  rest.remove_prefix(kVectorHeaderBytes);
  while (!rest.empty()) {
    const size_t end = rest.find('\0');
    if (end == std::string_view::npos || rest.size() < end + 3) break;
    const TsLexeme head{.text = {}, .places = rest.substr(end + 1, 2)};
    const size_t bytes = size_t{head[0]} * 2;
    if (rest.size() < end + 3 + bytes) break;
    lexemes.push_back({rest.substr(0, end), rest.substr(end + 3, bytes)});
    rest.remove_prefix(end + 3 + bytes);
  }
  return lexemes;
}

void TsVectorWriter::Add(std::string_view text, std::span<const TsPlace> places) {
  ++count_;
  packed_bytes_ = Packed(packed_bytes_, text.size(), places.size());
  out_.append(text).push_back('\0');
  AppendU16(places.size(), &out_);
  for (const TsPlace place : places) AppendU16(place, &out_);
}

void TsVectorWriter::Add(const TsLexeme& lexeme) {
  ++count_;
  packed_bytes_ = Packed(packed_bytes_, lexeme.text.size(), lexeme.size());
  out_.append(lexeme.text).push_back('\0');
  AppendU16(lexeme.size(), &out_);
  out_.append(lexeme.places);
}

SqlResult<Datum> TsVectorWriter::Finish() {
  if (packed_bytes_ > kPackedBytesMax) return TooLong(packed_bytes_);
  for (size_t i = 0; i < kVectorHeaderBytes; ++i) {
    out_[i] = static_cast<char>(count_ >> (8 * (kVectorHeaderBytes - 1 - i)));
  }
  return Datum::String(out_);
}

SqlResult<Datum> MakeTsVector(std::vector<TsWord> words) {
  std::ranges::stable_sort(words, {}, &TsWord::text);
  TsVectorWriter writer;
  for (size_t i = 0; i < words.size();) {
    TsWord& word = words[i];
    for (++i; i < words.size() && words[i].text == word.text; ++i) {
      word.places.insert(word.places.end(), words[i].places.begin(), words[i].places.end());
    }
    Unify(&word.places);
    writer.Add(word.text, word.places);
  }
  return writer.Finish();
}

SqlResult<Datum> ParseTsVector(std::string_view text) {
  TsWordReader reader(text, TsWordReader::Syntax::kVector);
  std::vector<TsWord> words;
  std::string_view rest = text;
  size_t bytes = 0;
  for (;;) {
    TsWord word;
    ASSIGN_OR_RETURN(const bool found, reader.Next(&rest, &word.text));
    if (!found) return MakeTsVector(std::move(words));
    if (word.text.size() >= kLexemeBytesEnd) {
      return errors::ProgramLimitExceeded(StrCat("word is too long (", word.text.size(),
                                                 " bytes, max ", kLexemeBytesEnd - 1, " bytes)"));
    }
    bytes += word.text.size();
    if (bytes > kPackedBytesMax) return TooLong(bytes);
    if (rest.starts_with(':')) RETURN_IF_ERROR(TakePlaces(reader, text, &rest, &word.places));
    words.push_back(std::move(word));
  }
}

void AppendTsWord(std::string_view word, std::string* out) {
  out->push_back('\'');
  for (const char c : word) {
    if (c == '\'' || c == '\\') out->push_back(c);
    out->push_back(c);
  }
  out->push_back('\'');
}

void AppendTsVector(const Datum& value, std::string* out) {
  constexpr std::string_view kWeights[] = {"", "C", "B", "A"};
  bool first = true;
  for (const TsLexeme& lexeme : LexemesOf(value)) {
    if (!first) out->push_back(' ');
    first = false;
    AppendTsWord(lexeme.text, out);
    for (size_t i = 0; i < lexeme.size(); ++i) {
      StrAppend(out, i == 0 ? ':' : ',', PositionOf(lexeme[i]),
                kWeights[static_cast<size_t>(WeightOf(lexeme[i]))]);
    }
  }
}

SqlResult<Datum> TsVectorFromWire(std::string_view bytes) {
  const SqlError broken = errors::InvalidBinary("invalid binary representation of tsvector");
  if (bytes.size() < kVectorHeaderBytes) return broken;
  uint32_t count = 0;
  for (const char c : bytes.substr(0, kVectorHeaderBytes))
    count = count << 8 | static_cast<uint8_t>(c);
  const Datum given = Datum::String(bytes);
  std::vector<TsWord> words;
  size_t read = kVectorHeaderBytes;
  for (const TsLexeme& lexeme : LexemesOf(given)) {
    RETURN_IF_ERROR(ValidateUtf8(lexeme.text));
    if (lexeme.text.size() >= kLexemeBytesEnd || lexeme.size() > kTsPlacesMax) return broken;
    read += lexeme.text.size() + 3 + lexeme.places.size();
    TsWord word{std::string(lexeme.text), {}};
    for (size_t i = 0; i < lexeme.size(); ++i) {
      if (PositionOf(lexeme[i]) == 0) return broken;
      word.places.push_back(lexeme[i]);
    }
    words.push_back(std::move(word));
  }
  if (words.size() != count || read != bytes.size()) return broken;
  return MakeTsVector(std::move(words));
}

int CompareTsVectors(const Datum& a, const Datum& b) {
  const std::vector<TsLexeme> x = LexemesOf(a);
  const std::vector<TsLexeme> y = LexemesOf(b);
  if (const int order = OrderOf(PackedBytes(x), PackedBytes(y)); order != 0) return order;
  if (x.size() != y.size()) return OrderOf(x.size(), y.size());
  for (size_t i = 0; i < x.size(); ++i) {
    if (const int order = CompareLexemes(x[i], y[i]); order != 0) return order;
  }
  return 0;
}

SqlError TsWordReader::SyntaxError() const {
  const std::string_view type = syntax_ == Syntax::kVector ? "tsvector" : "tsquery";
  return errors::Make(sqlstate::kSyntaxError,
                      StrCat("syntax error in ", type, ": \"", whole_, "\""));
}

bool TsWordReader::EndsWord(char c) const {
  if (absl::ascii_isspace(c) || c == ':') return true;
  if (syntax_ == Syntax::kVector) return false;
  return std::string_view("!&|()<").find(c) != std::string_view::npos ||
         (c == '"' && syntax_ == Syntax::kWeb);
}

SqlStatus TsWordReader::TakeEscaped(std::string_view* rest, std::string* word) {
  rest->remove_prefix(1);
  if (rest->empty()) {
    return errors::Make(sqlstate::kSyntaxError,
                        StrCat("there is no escaped character: \"", whole_, "\""));
  }
  word->push_back(rest->front());
  rest->remove_prefix(1);
  return {};
}

SqlResult<bool> TsWordReader::NextQuoted(std::string_view* rest, std::string* word) {
  for (rest->remove_prefix(1); !rest->empty();) {
    const char c = rest->front();
    if (c == '\\') {
      RETURN_IF_ERROR(TakeEscaped(rest, word));
      continue;
    }
    rest->remove_prefix(1);
    if (c == '\'') {
      if (!rest->starts_with('\'')) {
        if (word->empty()) return SyntaxError();
        return true;
      }
      rest->remove_prefix(1);
    }
    word->push_back(c);
  }
  return SyntaxError();
}

SqlResult<bool> TsWordReader::Next(std::string_view* rest, std::string* word) {
  while (!rest->empty() && absl::ascii_isspace(rest->front())) rest->remove_prefix(1);
  if (rest->empty()) return false;
  const bool web = syntax_ == Syntax::kWeb;
  if (rest->front() == '\'' && !web) return NextQuoted(rest, word);
  if (rest->front() == ':') {
    word->push_back(':');
    rest->remove_prefix(1);
  } else if (EndsWord(rest->front())) {
    return SyntaxError();
  }
  while (!rest->empty() && !EndsWord(rest->front())) {
    if (rest->front() == '\\' && !web) {
      RETURN_IF_ERROR(TakeEscaped(rest, word));
      continue;
    }
    word->push_back(rest->front());
    rest->remove_prefix(1);
  }
  return true;
}

}  // namespace steno::sql
