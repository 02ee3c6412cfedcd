// What becomes of a word: its stem, by Snowball's rules of the language, or nothing, if it is a
// stop word, such as "the".
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "sql/search/words.h"
#include "sql/types/text/text_search.h"

struct sb_stemmer;

namespace steno::sql {

// The dictionary of one language; `simple` only writes words in lower case. Not thread-safe: a
// stemmer keeps the word that it works on.
class SearchDictionary {
 public:
  explicit SearchDictionary(std::string_view language);

  // Empty: it is a stop word.
  std::string Lexeme(std::string_view word);

 private:
  struct Free {
    void operator()(sb_stemmer* stemmer) const;
  };

  const std::string_view language_;
  const std::unique_ptr<sb_stemmer, Free> stemmer_;  // null: of `simple`
};

// How a configuration treats words by their kinds.
class Lexizer {
 public:
  explicit Lexizer(const SearchConfig& config);

  // nullopt: there is nothing in words of that kind, such as blanks.
  std::optional<std::string> Lexeme(const Word& word);
  // The name of the dictionary that does it; empty: none.
  std::string DictionaryOf(WordKind kind) const;

 private:
  // Which of the dictionaries below; nullptr: none.
  SearchDictionary* Choose(WordKind kind);

  const SearchConfig& config_;
  SearchDictionary words_;
  SearchDictionary ascii_words_;
  SearchDictionary others_;
};

// Whether the language has the word in its list; `word` is in lower case.
bool IsStopWord(std::string_view language, std::string_view word);

}  // namespace steno::sql
