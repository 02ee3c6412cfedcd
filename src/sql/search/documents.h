// Texts as tsvector, and what people look for as tsquery: words become lexemes as a configuration
// says (dictionary.h). Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "sql/search/dictionary.h"
#include "sql/types/datum.h"
#include "sql/types/json/json.h"
#include "sql/types/sql_error.h"
#include "sql/types/text/text_search.h"
#include "sql/types/text/ts_query.h"
#include "sql/types/text/ts_vector.h"

namespace steno::sql {

// What is to be told beside the result.
struct SearchNotes {
  bool word_too_long = false;  // and is left out
  bool nothing_to_find = false;
};

// Gathers the lexemes of one document.
class DocumentBuilder {
 public:
  DocumentBuilder(const SearchRules& config, SearchNotes* notes)
      : lexizer_(config), notes_(*notes) {}

  // One more text. No phrase goes from one to the next.
  void Add(std::string_view text);
  SqlResult<Datum> Finish();

 private:
  Lexizer lexizer_;
  SearchNotes& notes_;
  int64_t position_ = 0;
  absl::flat_hash_map<std::string, std::vector<TsPlace>> places_;
};

SqlResult<Datum> ToTsVector(const SearchRules& config, std::string_view text, SearchNotes* notes);

// Which parts of a JSON document count.
struct JsonParts {
  bool strings = false;
  bool numbers = false;
  bool booleans = false;
  bool keys = false;
};
// `["string", "key"]`. 22023.
SqlResult<JsonParts> ReadJsonParts(std::string_view json);
SqlResult<Datum> JsonToTsVector(const SearchRules& config, std::string_view json,
                                const JsonParts& parts, SearchNotes* notes);

enum class QuerySyntax {
  kOperators,  // to_tsquery: 'fat & (rat | cat)'
  kPlain,      // all words, anywhere
  kPhrase,     // all words, one behind the other
  kWeb,        // '"fat rat" or cat -dog'
};
SqlResult<Datum> ToTsQuery(const SearchRules& config, std::string_view text, QuerySyntax syntax,
                           SearchNotes* notes);

}  // namespace steno::sql
