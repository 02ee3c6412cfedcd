// What becomes of a word: its stem, by Snowball's rules of the language, or nothing, if it is a
// stop word, such as "the".
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/search/search_rules.h"
#include "sql/search/words.h"
#include "sql/types/text/text_search.h"

struct sb_stemmer;

namespace steno::sql {

// Not thread-safe: a stemmer keeps the word that it works on.
class SearchDictionary {
 public:
  // `rules` outlives it.
  explicit SearchDictionary(const DictionaryRules* rules);

  // Empty: it is a stop word. nullopt: the dictionary does not know it.
  std::optional<std::string> Lexeme(std::string_view word);
  // Whether its result goes on to the next dictionary.
  bool is_filter() const { return rules_->method == DictionaryRules::Template::kUnaccent; }

 private:
  struct Free {
    void operator()(sb_stemmer* stemmer) const;
  };
  const DictionaryRules* rules_;
  std::unique_ptr<sb_stemmer, Free> stemmer_;  // null: it does not stem
};

// Passes words through the dictionaries of a configuration.
class Lexizer {
 public:
  explicit Lexizer(const SearchRules& rules);

  // nullopt: no dictionary knows the word, so it takes no position.
  std::optional<std::string> Lexeme(const Word& word);

 private:
  const SearchRules& rules_;
  std::vector<SearchDictionary> dictionaries_;
};

bool HasStopWords(std::string_view language);
// Whether the language has the word in its list; `word` is in lower case.
bool IsStopWord(std::string_view language, std::string_view word);

}  // namespace steno::sql
