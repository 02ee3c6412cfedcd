#include "sql/search/rank.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "sql/search/match.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using Kind = TsItem::Kind;
using Places = std::vector<TsPlace>;

// The sum of 1/n^2 over all n.
constexpr double kSquaresSum = 1.64493406685;

float WeightAt(const RankWeights& weights, TsPlace place) {
  return weights[static_cast<size_t>(WeightOf(place))];
}

// The words of the query, each once, in the order of their bytes.
std::vector<const TsItem*> WordsOf(const TsItems& query) {
  std::vector<const TsItem*> words;
  for (const TsItem& item : query) {
    if (item.is_operand()) words.push_back(&item);
  }
  std::ranges::stable_sort(words, {}, &TsItem::text);
  const auto rest = std::ranges::unique(words, {}, &TsItem::text);
  words.erase(rest.begin(), rest.end());
  return words;
}

struct PlacesOfLexeme {
  Places places;
  bool known = true;  // false: a document without positions
};

PlacesOfLexeme RankedPlacesOf(const TsLexeme& lexeme) {
  if (lexeme.size() == 0) return {{MakeTsPlace(kTsPositionMax, 0)}, false};
  Places places;
  for (size_t i = 0; i < lexeme.size(); ++i) places.push_back(lexeme[i]);
  return {std::move(places)};
}

// How much two words count together that are so far apart.
float Nearness(int distance) {
  if (distance > 100) return 1e-30F;
  return static_cast<float>(
      1.0 / (1.005 + 0.05 * std::exp(static_cast<double>(static_cast<float>(distance)) / 1.5 - 2)));
}

void AddPairs(const RankWeights& weights, const PlacesOfLexeme& a, const PlacesOfLexeme& b,
              float* rank) {
  for (const TsPlace x : a.places) {
    for (const TsPlace y : b.places) {
      int distance = std::abs(PositionOf(x) - PositionOf(y));
      if (distance == 0 && a.known && b.known) continue;
      if (distance == 0) distance = kTsPositionMax + 1;
      const auto pair = static_cast<float>(std::sqrt(
          static_cast<double>(WeightAt(weights, x) * WeightAt(weights, y) * Nearness(distance))));
      *rank = *rank < 0 ? pair
                        : static_cast<float>(1.0 - (1.0 - static_cast<double>(*rank)) *
                                                       (1.0 - static_cast<double>(pair)));
    }
  }
}

// Below 0: no two words stand anywhere.
float RankOfAll(const RankWeights& weights, const std::vector<TsLexeme>& document,
                const std::vector<const TsItem*>& words) {
  float rank = -1;
  // A prefix counts for the words behind it by its last lexeme.
  std::vector<PlacesOfLexeme> before;
  for (const TsItem* const word : words) {
    const TsLexemeRange range = FindLexemes(document, *word);
    std::optional<PlacesOfLexeme> places;
    for (size_t i = range.begin; i < range.end; ++i) {
      places = RankedPlacesOf(document[i]);
      for (const PlacesOfLexeme& other : before) AddPairs(weights, *places, other, &rank);
    }
    if (places.has_value()) before.push_back(*std::move(places));
  }
  return rank;
}

float RankOfAny(const RankWeights& weights, const std::vector<TsLexeme>& document,
                const std::vector<const TsItem*>& words) {
  float rank = 0;
  for (const TsItem* const word : words) {
    const TsLexemeRange range = FindLexemes(document, *word);
    for (size_t i = range.begin; i < range.end; ++i) {
      const Places places = RankedPlacesOf(document[i]).places;
      float sum = 0;
      float best = -1;
      size_t best_at = 0;
      for (size_t k = 0; k < places.size(); ++k) {
        const float weight = WeightAt(weights, places[k]);
        sum += weight / static_cast<float>((k + 1) * (k + 1));
        if (weight > best) {
          best = weight;
          best_at = k;
        }
      }
      // As if the best came first.
      const float moved = best + sum - best / static_cast<float>((best_at + 1) * (best_at + 1));
      rank =
          static_cast<float>(static_cast<double>(rank) + static_cast<double>(moved) / kSquaresSum);
    }
  }
  return words.empty() ? rank : rank / static_cast<float>(words.size());
}

// Places, and lexemes without any.
size_t LengthOf(const std::vector<TsLexeme>& document) {
  size_t length = 0;
  for (const TsLexeme& lexeme : document) length += std::max<size_t>(lexeme.size(), 1);
  return length;
}

double LogOfLength(const std::vector<TsLexeme>& document) {
  return std::log(static_cast<double>(LengthOf(document) + 1));
}
double LogOfLexemes(const std::vector<TsLexeme>& document) {
  return std::log(static_cast<double>(document.size() + 1)) / std::log(2.0);
}

// A place where words of the query stand.
struct Spot {
  TsPlace place;
  size_t lexeme;
  std::vector<size_t> items;
};

std::vector<Spot> SpotsOf(const std::vector<TsLexeme>& document, const TsItems& query) {
  std::vector<Spot> spots;
  for (size_t item = 0; item < query.size(); ++item) {
    const TsItem& word = query[item];
    if (!word.is_operand()) continue;
    const TsLexemeRange range = FindLexemes(document, word);
    for (size_t i = range.begin; i < range.end; ++i) {
      for (size_t k = 0; k < document[i].size(); ++k) {
        const TsPlace place = document[i][k];
        if (word.weights != 0 && (word.weights >> WeightOf(place) & 1) == 0) continue;
        spots.push_back({place, i, {item}});
      }
    }
  }
  std::ranges::stable_sort(spots, [](const Spot& a, const Spot& b) {
    if (PositionOf(a.place) != PositionOf(b.place))
      return PositionOf(a.place) < PositionOf(b.place);
    return a.place != b.place ? WeightOf(a.place) < WeightOf(b.place) : a.lexeme < b.lexeme;
  });
  std::vector<Spot> joined;
  for (Spot& spot : spots) {
    const bool same =
        !joined.empty() && joined.back().place == spot.place && joined.back().lexeme == spot.lexeme;
    if (same) {
      joined.back().items.push_back(spot.items.front());
    } else {
      joined.push_back(std::move(spot));
    }
  }
  return joined;
}

class CoverFinder {
 public:
  CoverFinder(const std::vector<Spot>& spots, const TsItems& query)
      : spots_(spots), query_(query) {}

  // The next one: from spot `first` to `last`.
  bool Next() {
    for (; next_ < spots_.size(); ++next_) {
      // As far as it takes from here on, and then back as far as it takes from there.
      if (!Reach(next_, spots_.size(), 1, &last)) return false;
      if (!Reach(last, next_, -1, &first)) continue;
      next_ = first + 1;
      return true;
    }
    return false;
  }

  size_t first = 0;
  size_t last = 0;

 private:
  // From spot `from` on, by `step`, until what has been seen answers the query.
  bool Reach(size_t from, size_t limit, int step, size_t* reached) {
    std::vector<TsHits> hits(query_.size());
    for (size_t i = from;; i += static_cast<size_t>(step)) {
      if (step > 0 && i >= limit) return false;
      for (const size_t item : spots_[i].items) {
        const int position = PositionOf(spots_[i].place);
        std::vector<int>& positions = hits[item].positions;
        hits[item].found = true;
        const auto at = std::ranges::lower_bound(positions, position);
        if (at == positions.end() || *at != position) positions.insert(at, position);
      }
      const auto lookup = [&hits](size_t item, bool positions) {
        return positions ? hits[item] : TsHits{hits[item].found};
      };
      if (Matches(query_, lookup)) {
        *reached = i;
        return true;
      }
      if (step < 0 && i == limit) return false;
    }
  }

  const std::vector<Spot>& spots_;
  const TsItems& query_;
  size_t next_ = 0;
};

}  // namespace

SqlResult<RankWeights> ReadRankWeights(const Datum& array) {
  const ArrayValue& given = array.as_array();
  if (given.dimensions.size() != 1) {
    return errors::Make(sqlstate::kArraySubscriptError, "array of weight must be one-dimensional");
  }
  if (given.elements.size() < kRankWeights.size()) {
    return errors::Make(sqlstate::kArraySubscriptError, "array of weight is too short");
  }
  if (std::ranges::any_of(given.elements, &Datum::is_null)) {
    return errors::NullNotAllowed("array of weight must not contain nulls");
  }
  RankWeights weights = kRankWeights;
  for (size_t i = 0; i < weights.size(); ++i) {
    const auto weight = static_cast<float>(given.elements[i].as_double());
    if (weight >= 0) weights[i] = weight;
    if (weights[i] > 1) return errors::InvalidParameterValue("weight out of range");
  }
  return weights;
}

float Rank(const RankWeights& weights, const std::vector<TsLexeme>& document, const TsItems& query,
           int32_t normalization) {
  if (document.empty() || query.empty()) return 0;
  const std::vector<const TsItem*> words = WordsOf(query);
  const bool all = query.back().kind == Kind::kAnd || query.back().kind == Kind::kPhrase;
  float rank = all && words.size() > 1 ? RankOfAll(weights, document, words)
                                       : RankOfAny(weights, document, words);
  if (rank < 0) rank = 1e-20F;
  const auto divide = [&rank](double by) {
    rank = static_cast<float>(static_cast<double>(rank) / by);
  };
  if ((normalization & kByLogLength) != 0) divide(LogOfLength(document) / std::log(2.0));
  if ((normalization & kByLength) != 0) rank /= static_cast<float>(LengthOf(document));
  if ((normalization & kByLexemes) != 0) rank /= static_cast<float>(document.size());
  if ((normalization & kByLogLexemes) != 0) divide(LogOfLexemes(document));
  if ((normalization & kByItselfPlusOne) != 0) rank /= rank + 1;
  return rank;
}

float RankByCovers(const RankWeights& weights, const std::vector<TsLexeme>& document,
                   const TsItems& query, int32_t normalization) {
  const std::vector<Spot> spots = SpotsOf(document, query);
  double rank = 0;
  double nearness = 0;
  double middle_before = 0;
  int covers = 0;
  for (CoverFinder cover(spots, query); cover.Next(); ++covers) {
    double inverse_weights = 0;
    for (size_t i = cover.first; i <= cover.last; ++i) {
      inverse_weights += 1.0 / static_cast<double>(WeightAt(weights, spots[i].place));
    }
    const int begin = PositionOf(spots[cover.first].place);
    const int end = PositionOf(spots[cover.last].place);
    const int between = static_cast<int>(cover.last - cover.first);
    // Behind the last position that there is, places say nothing of how far it is.
    const int noise = end - begin < between ? between / 2 : end - begin - between;
    rank += (between + 1) / inverse_weights / (1 + noise);
    const double middle = (end + begin) / 2.0;
    if (covers > 0 && middle > middle_before) nearness += 1.0 / (middle - middle_before);
    middle_before = middle;
  }
  if (covers == 0) return 0;
  if ((normalization & kByLogLength) != 0) rank /= LogOfLength(document);
  if ((normalization & kByLength) != 0) rank /= static_cast<double>(LengthOf(document));
  if ((normalization & kByDistance) != 0 && nearness > 0) rank /= covers / nearness;
  if ((normalization & kByLexemes) != 0) rank /= static_cast<double>(document.size());
  if ((normalization & kByLogLexemes) != 0) rank /= LogOfLexemes(document);
  if ((normalization & kByItselfPlusOne) != 0) rank /= rank + 1;
  return static_cast<float>(rank);
}

}  // namespace steno::sql
