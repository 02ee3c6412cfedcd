#include "sql/search/match.h"

#include <algorithm>
#include <limits>

#include "sql/types/evaluation_scope.h"

namespace steno::sql {
namespace {

using Kind = TsItem::Kind;

// Where a part of a phrase is: at the positions, or, if `negated`, anywhere else. Positions are
// those of a match's last word; `width` is how far before it the first one stands.
struct Spots {
  enum class Answer { kNo, kUnsure, kYes };

  Answer answer = Answer::kNo;
  bool negated = false;
  int width = 0;
  std::vector<int> positions = {};
};
using Answer = Spots::Answer;

// What an operand is by itself, and as a part of a phrase.
struct Part {
  bool matches = false;
  Spots spots = {};
};

// The positions that are in some of the two lists, moved to the right.
std::vector<int> Merge(const Spots& left, int left_offset, const Spots& right, int right_offset,
                       bool only_left, bool both, bool only_right) {
  constexpr int kNone = std::numeric_limits<int>::max();
  std::vector<int> out;
  size_t l = 0;
  size_t r = 0;
  while (l < left.positions.size() || r < right.positions.size()) {
    const int a = l < left.positions.size() ? left.positions[l] + left_offset : kNone;
    const int b = r < right.positions.size() ? right.positions[r] + right_offset : kNone;
    if (a < b ? only_left : a == b ? both : only_right) out.push_back(std::min(a, b));
    l += a <= b ? 1 : 0;
    r += b <= a ? 1 : 0;
  }
  return out;
}

Spots Yes(std::vector<int> positions, bool negated, int width) {
  const bool none = positions.empty() && !negated;
  return {none ? Answer::kNo : Answer::kYes, negated, width, std::move(positions)};
}

// Both, the right one `distance` behind the left one, or at one place where that is not asked for.
Spots Both(const Spots& left, const Spots& right, bool phrase, int distance) {
  if (left.answer == Answer::kNo || right.answer == Answer::kNo) return {};
  if (left.answer == Answer::kUnsure || right.answer == Answer::kUnsure) {
    return {.answer = Answer::kUnsure};
  }
  int width = std::max(left.width, right.width);
  int left_offset = width - left.width;
  int right_offset = width - right.width;
  if (phrase) {
    width = distance + left.width + right.width;
    left_offset = distance + right.width;
    right_offset = 0;
  }
  const bool l = left.negated;
  const bool r = right.negated;
  return Yes(Merge(left, left_offset, right, right_offset, r, l == r, l), l && r, width);
}

Spots Either(const Spots& left, const Spots& right) {
  if (left.answer == Answer::kNo && right.answer == Answer::kNo) return {};
  if (left.answer == Answer::kUnsure || right.answer == Answer::kUnsure) {
    return {.answer = Answer::kUnsure};
  }
  const int left_width = left.answer == Answer::kNo ? 0 : left.width;
  const int right_width = right.answer == Answer::kNo ? 0 : right.width;
  const int width = std::max(left_width, right_width);
  const bool l = left.negated;
  const bool r = right.negated;
  return Yes(Merge(left, width - left_width, right, width - right_width, !r, l == r, !l), l || r,
             width);
}

Spots Not(Spots spots) {
  if (spots.answer == Answer::kUnsure) return spots;
  if (spots.answer == Answer::kNo) return {.answer = Answer::kYes, .negated = true};
  return Yes(std::move(spots.positions), !spots.negated, spots.width);
}

Part Join(const TsItem& item, const Part& left, const Part& right, bool phrases) {
  Part out;
  if (phrases) {
    out.spots = item.kind == Kind::kOr
                    ? Either(left.spots, right.spots)
                    : Both(left.spots, right.spots, item.kind == Kind::kPhrase, item.distance);
  }
  switch (item.kind) {
    case Kind::kPhrase:
      out.matches = out.spots.answer == Answer::kYes;
      break;
    case Kind::kAnd:
      out.matches = left.matches && right.matches;
      break;
    default:
      out.matches = left.matches || right.matches;
  }
  return out;
}

bool HasWeight(const TsItem& word, TsPlace place) {
  return word.weights == 0 || (word.weights >> WeightOf(place) & 1) != 0;
}

// A document without positions matches whatever weights are asked for.
TsHits HitsOf(const std::vector<TsLexeme>& document, const TsItem& word, bool positions) {
  TsHits hits;
  const TsLexemeRange range = FindLexemes(document, word);
  for (size_t i = range.begin; i < range.end; ++i) {
    const TsLexeme& lexeme = document[i];
    if (lexeme.size() == 0) return {.found = true};
    for (size_t k = 0; k < lexeme.size(); ++k) {
      if (!HasWeight(word, lexeme[k])) continue;
      hits.found = true;
      if (!positions) return hits;
      hits.positions.push_back(PositionOf(lexeme[k]));
    }
  }
  if (range.end - range.begin > 1) {
    std::ranges::sort(hits.positions);
    const auto rest = std::ranges::unique(hits.positions);
    hits.positions.erase(rest.begin(), rest.end());
  }
  return hits;
}

}  // namespace

bool Matches(const TsItems& query, const TsLookup& lookup) {
  if (query.empty()) return false;
  const bool phrases =
      std::ranges::any_of(query, [](const TsItem& item) { return item.kind == Kind::kPhrase; });
  std::vector<Part> parts;
  for (size_t i = 0; i < query.size(); ++i) {
    PollCancel();
    const TsItem& item = query[i];
    if (item.is_operand()) {
      TsHits hits = lookup(i, phrases);
      Part part{.matches = hits.found};
      if (hits.found) {
        part.spots.answer = hits.positions.empty() ? Answer::kUnsure : Answer::kYes;
        part.spots.positions = std::move(hits.positions);
      }
      parts.push_back(std::move(part));
    } else if (item.kind == Kind::kNot) {
      parts.back().matches = !parts.back().matches;
      parts.back().spots = Not(std::move(parts.back().spots));
    } else {
      const Part right = std::move(parts.back());
      parts.pop_back();
      parts.back() = Join(item, parts.back(), right, phrases);
    }
  }
  return parts.back().matches;
}

bool Matches(const std::vector<TsLexeme>& document, const TsItems& query) {
  return Matches(
      query, [&](size_t item, bool positions) { return HitsOf(document, query[item], positions); });
}

TsLexemeRange FindLexemes(const std::vector<TsLexeme>& document, const TsItem& word) {
  const auto begin =
      std::ranges::lower_bound(document, std::string_view(word.text), {}, &TsLexeme::text);
  auto end = begin;
  const auto fits = [&](const TsLexeme& lexeme) {
    return word.prefix ? lexeme.text.starts_with(word.text) : lexeme.text == word.text;
  };
  while (end != document.end() && fits(*end)) ++end;
  return {static_cast<size_t>(begin - document.begin()),
          static_cast<size_t>(end - document.begin())};
}

}  // namespace steno::sql
