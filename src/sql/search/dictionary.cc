#include "sql/search/dictionary.h"

#include <libstemmer.h>

#include "base/check.h"
#include "sql/types/datum.h"
#include "sql/types/text/text_functions.h"

namespace steno::sql {
namespace {

constexpr std::string_view kSimple = "simple";
// What is longer is no word of any language.
constexpr size_t kStemmedBytesMax = 1000;

sb_stemmer* NewStemmer(std::string_view language) {
  if (language == kSimple) return nullptr;
  sb_stemmer* const stemmer = sb_stemmer_new(std::string(language).c_str(), nullptr);
  CHECK(stemmer != nullptr) << "no stemmer for " << language;
  return stemmer;
}

enum class Treatment { kNone, kSimple, kAscii, kWord };

Treatment TreatmentOf(WordKind kind) {
  switch (kind) {
    case WordKind::kAsciiWord:
    case WordKind::kHyphenatedAsciiWord:
    case WordKind::kHyphenatedAsciiPart:
      return Treatment::kAscii;
    case WordKind::kWord:
    case WordKind::kHyphenatedWord:
    case WordKind::kHyphenatedPart:
      return Treatment::kWord;
    case WordKind::kBlank:
    case WordKind::kTag:
    case WordKind::kProtocol:
    case WordKind::kEntity:
      return Treatment::kNone;
    default:
      return Treatment::kSimple;
  }
}

}  // namespace

void SearchDictionary::Free::operator()(sb_stemmer* stemmer) const {
  sb_stemmer_delete(stemmer);
}

SearchDictionary::SearchDictionary(std::string_view language)
    : language_(language), stemmer_(NewStemmer(language)) {}

std::string SearchDictionary::Lexeme(std::string_view word) {
  std::string lower(kernels::Lower(Datum::String(word)).value().as_string());
  if (stemmer_ == nullptr || lower.size() > kStemmedBytesMax) return lower;
  if (IsStopWord(language_, lower)) return "";
  const sb_symbol* const stem =
      sb_stemmer_stem(stemmer_.get(), reinterpret_cast<const sb_symbol*>(lower.data()),
                      static_cast<int>(lower.size()));
  CHECK(stem != nullptr) << "out of memory";
  return std::string(reinterpret_cast<const char*>(stem),
                     static_cast<size_t>(sb_stemmer_length(stemmer_.get())));
}

Lexizer::Lexizer(const SearchConfig& config)
    : config_(config), words_(config.name), ascii_words_(config.ascii_language), others_(kSimple) {}

SearchDictionary* Lexizer::Choose(WordKind kind) {
  switch (TreatmentOf(kind)) {
    case Treatment::kNone:
      return nullptr;
    case Treatment::kSimple:
      return &others_;
    case Treatment::kAscii:
      return &ascii_words_;
    case Treatment::kWord:
      return &words_;
  }
  return nullptr;
}

std::optional<std::string> Lexizer::Lexeme(const Word& word) {
  SearchDictionary* const dictionary = Choose(word.kind);
  if (dictionary == nullptr) return std::nullopt;
  return dictionary->Lexeme(word.text);
}

std::string Lexizer::DictionaryOf(WordKind kind) const {
  const Treatment treatment = TreatmentOf(kind);
  if (treatment == Treatment::kNone) return "";
  if (treatment == Treatment::kSimple) return std::string(kSimple);
  const std::string_view language =
      treatment == Treatment::kAscii ? config_.ascii_language : config_.name;
  return SearchConfigOf(language).value()->dictionary_name();
}

}  // namespace steno::sql
