// ts_headline(): the parts of a text that show what was found in it, with the words marked.
#pragma once

#include <string>
#include <string_view>

#include "sql/search/documents.h"
#include "sql/search/search_rules.h"
#include "sql/types/sql_error.h"
#include "sql/types/text/text_search.h"
#include "sql/types/text/ts_query.h"

namespace steno::sql {

struct HeadlineOptions {
  std::string begin_mark = "<b>";
  std::string end_mark = "</b>";
  std::string between_fragments = " ... ";
  int max_words = 35;
  int min_words = 15;
  int short_word = 3;     // a headline does not end with words so short
  int max_fragments = 0;  // 0: one stretch, chosen in another way
  bool all = false;       // the whole text
};
// `MaxWords=10, StartSel='<em>'`. 42601, 22023.
SqlResult<HeadlineOptions> ReadHeadlineOptions(std::string_view text);

std::string Headline(const SearchRules& config, std::string_view text, const TsItems& query,
                     const HeadlineOptions& options);
// The document with a headline for each of its texts. `jsonb`: in its normal form.
SqlResult<std::string> JsonHeadline(const SearchRules& config, std::string_view json, bool jsonb,
                                    const TsItems& query, const HeadlineOptions& options);

}  // namespace steno::sql
