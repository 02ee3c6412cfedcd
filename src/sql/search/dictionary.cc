#include "sql/search/dictionary.h"

#include <libstemmer.h>

#include "base/check.h"
#include "sql/types/datum.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/text/text_functions.h"
#include "sql/types/text/ts_vector.h"
#include "sql/types/text/unaccent.h"

namespace steno::sql {
namespace {

// What is longer is no word of any language.
constexpr size_t kStemmedBytesMax = 1000;

sb_stemmer* NewStemmer(const DictionaryRules& rules) {
  if (rules.method != DictionaryRules::Template::kSnowball) return nullptr;
  sb_stemmer* const stemmer = sb_stemmer_new(rules.language.c_str(), nullptr);
  CHECK(stemmer != nullptr) << "no stemmer for " << rules.language;
  return stemmer;
}

// Returns nullopt if the word has none.
std::optional<std::string> WithoutAccents(std::string_view word) {
  SqlResult<std::string> plain = Unaccent(word);
  if (!plain.has_value()) AbortStatement(std::move(plain).error());
  if (*plain == word) return std::nullopt;
  return *std::move(plain);
}

}  // namespace

void SearchDictionary::Free::operator()(sb_stemmer* stemmer) const {
  sb_stemmer_delete(stemmer);
}

SearchDictionary::SearchDictionary(const DictionaryRules* rules)
    : rules_(rules), stemmer_(NewStemmer(*rules)) {}

std::optional<std::string> SearchDictionary::Lexeme(std::string_view word) {
  if (is_filter()) return WithoutAccents(word);
  std::string lower(kernels::Lower(Datum::String(word)).value().as_string());
  if (!rules_->stop_words.empty() && IsStopWord(rules_->stop_words, lower)) return "";
  if (!rules_->accepts) return std::nullopt;
  if (stemmer_ == nullptr || lower.size() > kStemmedBytesMax) return lower;
  const sb_symbol* const stem =
      sb_stemmer_stem(stemmer_.get(), reinterpret_cast<const sb_symbol*>(lower.data()),
                      static_cast<int>(lower.size()));
  CHECK(stem != nullptr) << "out of memory";
  return std::string(reinterpret_cast<const char*>(stem),
                     static_cast<size_t>(sb_stemmer_length(stemmer_.get())));
}

Lexizer::Lexizer(const SearchRules& rules) : rules_(rules) {
  dictionaries_.reserve(rules.dictionaries.size());
  for (const DictionaryRules& dictionary : rules.dictionaries)
    dictionaries_.emplace_back(&dictionary);
}

std::optional<std::string> Lexizer::Lexeme(const Word& word) {
  std::optional<std::string> filtered;
  for (const uint32_t place : rules_.MappingOf(word.kind)) {
    SearchDictionary& dictionary = dictionaries_[place];
    std::optional<std::string> lexeme =
        dictionary.Lexeme(filtered.has_value() ? std::string_view(*filtered) : word.text);
    if (!lexeme.has_value()) continue;
    // Removing accents can make a word longer than a lexeme may be.
    if (filtered.has_value() && lexeme->size() >= kLexemeBytesEnd) break;
    if (!dictionary.is_filter()) return lexeme;
    filtered = std::move(lexeme);
  }
  return std::nullopt;
}

}  // namespace steno::sql
