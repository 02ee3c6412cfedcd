// Trigrams, as the extension pg_trgm defines them: a text is split into words of letters and
// digits, and each word is lowercased and padded with two spaces in front and one behind. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace steno::sql {

// All return sorted, distinct trigrams.
std::vector<std::string> TrigramsOf(std::string_view text);
// Trigrams that every text has which matches the pattern, in any case.
std::vector<std::string> TrigramsOfLike(std::string_view pattern);
std::vector<std::string> TrigramsOfRegex(std::string_view pattern);

// The shared trigrams, divided by all trigrams of both texts.
float Similarity(std::string_view a, std::string_view b);
// The greatest similarity between `word` and a contiguous run of the trigrams of `text`. If
// `strict`, the run consists of whole words.
float WordSimilarity(std::string_view word, std::string_view text, bool strict);

}  // namespace steno::sql
