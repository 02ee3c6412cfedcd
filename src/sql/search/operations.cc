#include "sql/search/operations.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "sql/types/errors.h"
#include "sql/types/text/text_util.h"
#include "sql/types/text/ts_vector.h"
#include "sql/types/values.h"

namespace steno::sql::kernels {
namespace {

using Kind = TsItem::Kind;

constexpr char kZeroLengthCharacterString[] = "2200F";

std::vector<TsPlace> PlacesOf(const TsLexeme& lexeme) {
  std::vector<TsPlace> places(lexeme.size());
  for (size_t i = 0; i < places.size(); ++i) places[i] = lexeme[i];
  return places;
}

SqlResult<int> WeightOfDatum(const Datum& letter) {
  const std::string_view text = letter.as_string();
  const int weight = text.empty() ? -1 : WeightOfLetter(text[0]);
  if (weight < 0) {
    return errors::InvalidParameterValue(StrCat("unrecognized weight: \"", text, "\""));
  }
  return weight;
}

// Leaves NULLs out, and sorts the rest.
std::vector<std::string_view> TextsOf(const Datum& array) {
  std::vector<std::string_view> texts;
  for (const Datum& element : array.as_array().elements) {
    if (!element.is_null()) texts.push_back(element.as_string());
  }
  std::ranges::sort(texts);
  return texts;
}

template <typename Wanted>
SqlResult<Datum> SetWeights(const Datum& vector, const Datum& letter, Wanted wanted) {
  ASSIGN_OR_RETURN(const int weight, WeightOfDatum(letter));
  TsVectorWriter writer;
  for (const TsLexeme& lexeme : LexemesOf(vector)) {
    std::vector<TsPlace> places = PlacesOf(lexeme);
    if (wanted(lexeme.text)) {
      for (TsPlace& place : places) place = MakeTsPlace(PositionOf(place), weight);
    }
    writer.Add(lexeme.text, places);
  }
  return writer.Finish();
}

template <typename Unwanted>
SqlResult<Datum> Delete(const Datum& vector, Unwanted unwanted) {
  TsVectorWriter writer;
  for (const TsLexeme& lexeme : LexemesOf(vector)) {
    if (!unwanted(lexeme.text)) writer.Add(lexeme);
  }
  return writer.Finish();
}

// Adds the places of a lexeme, `offset` farther behind, as far as there is room.
void AddPlaces(const TsLexeme& lexeme, int offset, std::vector<TsPlace>* places) {
  for (size_t i = 0; i < lexeme.size() && places->size() < kTsPlacesMax; ++i) {
    if (!places->empty() && PositionOf(places->back()) == kTsPositionMax) return;
    places->push_back(MakeTsPlace(PositionOf(lexeme[i]) + offset, WeightOf(lexeme[i])));
  }
}

// An empty one leaves the other as it is.
SqlResult<Datum> Join(const Datum& a, const Datum& b, Kind kind, int distance = 0) {
  TsItems items = ItemsOf(a);
  TsItems more = ItemsOf(b);
  if (more.empty()) return a;
  if (items.empty()) return b;
  std::ranges::move(more, std::back_inserter(items));
  items.push_back({.kind = kind, .distance = distance});
  return MakeTsQuery(items);
}

std::vector<std::string> WordsOf(const Datum& query) {
  std::vector<std::string> words;
  for (TsItem& item : ItemsOf(query)) {
    if (item.is_operand()) words.push_back(std::move(item.text));
  }
  std::ranges::sort(words);
  const auto rest = std::ranges::unique(words);
  words.erase(rest.begin(), rest.end());
  return words;
}

}  // namespace

SqlResult<Datum> TsLength(const Datum& vector) {
  return Datum::Int(static_cast<int64_t>(LexemesOf(vector).size()));
}

SqlResult<Datum> TsStrip(const Datum& vector) {
  TsVectorWriter writer;
  for (const TsLexeme& lexeme : LexemesOf(vector)) writer.Add(lexeme.text, {});
  return writer.Finish();
}

SqlResult<Datum> TsConcat(const Datum& a, const Datum& b) {
  const std::vector<TsLexeme> left = LexemesOf(a);
  const std::vector<TsLexeme> right = LexemesOf(b);
  int offset = 0;
  for (const TsLexeme& lexeme : left) {
    for (size_t i = 0; i < lexeme.size(); ++i) offset = std::max(offset, PositionOf(lexeme[i]));
  }
  TsVectorWriter writer;
  size_t l = 0;
  size_t r = 0;
  while (l < left.size() || r < right.size()) {
    const bool from_left = r == right.size() || (l < left.size() && left[l].text <= right[r].text);
    const bool from_right = l == left.size() || (r < right.size() && right[r].text <= left[l].text);
    const std::string_view text = from_left ? left[l].text : right[r].text;
    std::vector<TsPlace> places;
    if (from_left) places = PlacesOf(left[l++]);
    if (from_right) AddPlaces(right[r++], offset, &places);
    writer.Add(text, places);
  }
  return writer.Finish();
}

SqlResult<Datum> TsSetWeight(const Datum& vector, const Datum& weight) {
  return SetWeights(vector, weight, [](std::string_view) { return true; });
}

SqlResult<Datum> TsSetWeightOf(const Datum& vector, const Datum& weight, const Datum& lexemes) {
  const std::vector<std::string_view> texts = TextsOf(lexemes);
  return SetWeights(vector, weight,
                    [&](std::string_view text) { return std::ranges::binary_search(texts, text); });
}

SqlResult<Datum> TsDelete(const Datum& vector, const Datum& lexeme) {
  return Delete(vector, [&](std::string_view text) { return text == lexeme.as_string(); });
}

SqlResult<Datum> TsDeleteAll(const Datum& vector, const Datum& lexemes) {
  const std::vector<std::string_view> texts = TextsOf(lexemes);
  return Delete(vector,
                [&](std::string_view text) { return std::ranges::binary_search(texts, text); });
}

SqlResult<Datum> TsFilter(const Datum& vector, const Datum& weights) {
  int wanted = 0;
  for (const Datum& letter : weights.as_array().elements) {
    if (letter.is_null()) return errors::NullNotAllowed("weight array may not contain nulls");
    ASSIGN_OR_RETURN(const int weight, WeightOfDatum(letter));
    wanted |= 1 << weight;
  }
  TsVectorWriter writer;
  for (const TsLexeme& lexeme : LexemesOf(vector)) {
    std::vector<TsPlace> places = PlacesOf(lexeme);
    std::erase_if(places, [&](TsPlace place) { return (wanted >> WeightOf(place) & 1) == 0; });
    if (!places.empty()) writer.Add(lexeme.text, places);
  }
  return writer.Finish();
}

SqlResult<Datum> TsToArray(const Datum& vector) {
  std::vector<Datum> texts;
  for (const TsLexeme& lexeme : LexemesOf(vector)) texts.push_back(Datum::String(lexeme.text));
  return Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(texts)));
}

SqlResult<Datum> TsFromArray(const Datum& lexemes) {
  std::vector<TsWord> words;
  for (const Datum& element : lexemes.as_array().elements) {
    if (element.is_null()) return errors::NullNotAllowed("lexeme array may not contain nulls");
    if (element.as_string().empty()) {
      return errors::Make(kZeroLengthCharacterString, "lexeme array may not contain empty strings");
    }
    if (element.as_string().size() >= kLexemeBytesEnd) {  // its text could not be read again
      return errors::ProgramLimitExceeded(StrCat("word is too long (", element.as_string().size(),
                                                 " bytes, max ", kLexemeBytesEnd - 1, " bytes)"));
    }
    words.push_back({std::string(element.as_string()), {}});
  }
  return MakeTsVector(std::move(words));
}

SqlResult<Datum> TsAnd(const Datum& a, const Datum& b) {
  return Join(a, b, Kind::kAnd);
}
SqlResult<Datum> TsOr(const Datum& a, const Datum& b) {
  return Join(a, b, Kind::kOr);
}

SqlResult<Datum> TsNot(const Datum& query) {
  TsItems items = ItemsOf(query);
  if (items.empty()) return query;
  items.push_back({.kind = Kind::kNot});
  return MakeTsQuery(items);
}

SqlResult<Datum> TsPhrase(const Datum& a, const Datum& b) {
  return Join(a, b, Kind::kPhrase, 1);
}

SqlResult<Datum> TsPhraseAt(const Datum& a, const Datum& b, const Datum& distance) {
  const int64_t places = distance.as_int();
  if (places < 0 || places > kTsDistanceMax) {
    return errors::InvalidParameterValue(
        StrCat("distance in phrase operator must be an integer value between zero and ",
               kTsDistanceMax, " inclusive"));
  }
  return Join(a, b, Kind::kPhrase, static_cast<int>(places));
}

SqlResult<Datum> TsNodes(const Datum& query) {
  return Datum::Int(static_cast<int64_t>(ItemsOf(query).size()));
}

SqlResult<Datum> TsTree(const Datum& query) {
  const TsItems items = ItemsOf(query);
  if (items.empty()) return Datum::String("");
  TsItems out;
  // Where the operands begin in `out`, and whether there is anything of them.
  std::vector<std::pair<size_t, bool>> open;
  for (const TsItem& item : items) {
    if (item.is_operand()) {
      open.emplace_back(out.size(), true);
      out.push_back(item);
      continue;
    }
    if (item.kind == Kind::kNot) {
      open.back().second = false;
      out.resize(open.back().first);
      continue;
    }
    const bool right = open.back().second;
    open.pop_back();
    const bool left = open.back().second;
    if (left && right) {
      out.push_back(item);
    } else if (item.kind == Kind::kOr) {
      open.back().second = false;
      out.resize(open.back().first);
    } else {
      open.back().second = left || right;
    }
  }
  if (out.empty()) return Datum::String("T");
  std::string text;
  AppendTsQuery(MakeTsQuery(out), &text);
  return Datum::String(text);
}

SqlResult<Datum> TsContains(const Datum& a, const Datum& b) {
  return Datum::Bool(std::ranges::includes(WordsOf(a), WordsOf(b)));
}
SqlResult<Datum> TsContained(const Datum& a, const Datum& b) {
  return TsContains(b, a);
}

}  // namespace steno::sql::kernels
