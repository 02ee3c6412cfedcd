#include "sql/types/text/trigrams.h"

#include <utf8proc.h>

#include <algorithm>
#include <iterator>

#include "absl/strings/ascii.h"
#include "base/utf8.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/text/citext.h"

namespace steno::sql {
namespace {

bool IsTrigramCharacter(std::string_view character) {
  if (character.size() == 1) return absl::ascii_isalnum(character[0]);
  switch (utf8proc_category(static_cast<utf8proc_int32_t>(utf8::Decode(character)))) {
    case UTF8PROC_CATEGORY_LU:
    case UTF8PROC_CATEGORY_LL:
    case UTF8PROC_CATEGORY_LT:
    case UTF8PROC_CATEGORY_LM:
    case UTF8PROC_CATEGORY_LO:
    case UTF8PROC_CATEGORY_MC:
    case UTF8PROC_CATEGORY_ND:
    case UTF8PROC_CATEGORY_NL:
      return true;
    default:
      return false;
  }
}

// Appends the trigrams of a piece of text in their order. A word that touches an open end may
// continue beyond it, and so is not padded there.
void AppendTrigrams(std::string_view piece, bool open_start, bool open_end,
                    std::vector<std::string>* out) {
  const std::string folded = FoldCase(piece);
  std::string_view first = open_start ? "" : " ";
  std::string_view second = first;
  bool in_word = false;
  const auto add = [&](std::string_view third) {
    if (!first.empty()) out->emplace_back(first).append(second).append(third);
    first = second;
    second = third;
  };
  for (std::string_view rest = folded; !rest.empty();) {
    const std::string_view character = utf8::FirstCharacter(rest);
    rest.remove_prefix(character.size());
    if (IsTrigramCharacter(character)) {
      add(character);
      in_word = true;
      continue;
    }
    if (in_word) add(" ");
    in_word = false;
    first = second = " ";
  }
  if (in_word && !open_end) add(" ");
}

std::vector<std::string> DistinctTrigrams(std::vector<std::string> trigrams) {
  std::ranges::sort(trigrams);
  trigrams.erase(std::unique(trigrams.begin(), trigrams.end()), trigrams.end());
  return trigrams;
}

float SharedPart(size_t shared, size_t a, size_t b) {
  return shared == 0 ? 0 : static_cast<float>(shared) / static_cast<float>(a + b - shared);
}

}  // namespace

std::vector<std::string> TrigramsOf(std::string_view text) {
  std::vector<std::string> trigrams;
  AppendTrigrams(text, /*open_start=*/false, /*open_end=*/false, &trigrams);
  return DistinctTrigrams(std::move(trigrams));
}

std::vector<std::string> TrigramsOfLike(std::string_view pattern) {
  std::vector<std::string> trigrams;
  std::string literal;
  bool open_start = false;
  for (size_t i = 0; i < pattern.size(); ++i) {
    if (pattern[i] == '%' || pattern[i] == '_') {
      AppendTrigrams(literal, open_start, /*open_end=*/true, &trigrams);
      literal.clear();
      open_start = true;
      continue;
    }
    if (pattern[i] == '\\' && i + 1 < pattern.size()) ++i;
    literal += pattern[i];
  }
  AppendTrigrams(literal, open_start, /*open_end=*/false, &trigrams);
  return DistinctTrigrams(std::move(trigrams));
}

// Takes the runs of ASCII literals before the first group, bracket or escape. Other characters
// have case variants that lowercasing does not join.
std::vector<std::string> TrigramsOfRegex(std::string_view pattern) {
  if (pattern.find('|') != std::string_view::npos || pattern.starts_with("***")) return {};
  std::vector<std::string> trigrams;
  std::string literal;
  for (const char c : pattern) {
    if (absl::ascii_isalnum(c) || c == ' ') {
      literal += c;
      continue;
    }
    // A quantifier may leave out the last character, also behind a comment in parentheses.
    const bool optional = c == '*' || c == '?' || c == '{' || c == '(';
    if (optional && !literal.empty()) literal.pop_back();
    AppendTrigrams(literal, /*open_start=*/true, /*open_end=*/true, &trigrams);
    literal.clear();
    if (c == '(' || c == '[' || c == '{' || c == '\\') break;
  }
  AppendTrigrams(literal, /*open_start=*/true, /*open_end=*/true, &trigrams);
  return DistinctTrigrams(std::move(trigrams));
}

float Similarity(std::string_view a, std::string_view b) {
  const std::vector<std::string> left = TrigramsOf(a);
  const std::vector<std::string> right = TrigramsOf(b);
  std::vector<std::string> shared;
  std::ranges::set_intersection(left, right, std::back_inserter(shared));
  return SharedPart(shared.size(), left.size(), right.size());
}

float WordSimilarity(std::string_view word, std::string_view text, bool strict) {
  const std::vector<std::string> wanted = TrigramsOf(word);
  std::vector<std::string> run;
  AppendTrigrams(text, /*open_start=*/false, /*open_end=*/false, &run);
  const std::vector<std::string> distinct = DistinctTrigrams(run);
  std::vector<size_t> numbers;
  std::vector<bool> matches;
  for (const std::string& trigram : run) {
    numbers.push_back(
        static_cast<size_t>(std::ranges::lower_bound(distinct, trigram) - distinct.begin()));
    matches.push_back(std::ranges::binary_search(wanted, trigram));
  }
  std::vector<size_t> seen_from(distinct.size(), run.size());
  float best = 0;
  for (size_t begin = 0; begin < run.size(); ++begin) {
    if (strict ? !run[begin].starts_with("  ") : !matches[begin]) continue;
    AbortIfCancelled();
    size_t shared = 0;
    size_t others = 0;
    for (size_t end = begin; end < run.size(); ++end) {
      if (seen_from[numbers[end]] != begin) ++(matches[end] ? shared : others);
      seen_from[numbers[end]] = begin;
      if (SharedPart(wanted.size(), wanted.size(), wanted.size() + others) <= best) break;
      if (strict && !run[end].ends_with(' ')) continue;
      best = std::max(best, SharedPart(shared, wanted.size(), shared + others));
    }
  }
  return best;
}

}  // namespace steno::sql
