// How a call of a text search function finds its configuration or dictionary. The rules of
// user-defined ones are packed into the `value` of the call (search/search_rules.h).
#pragma once

#include "sql/expr/function.h"
#include "sql/search/search_rules.h"

namespace steno::sql {

// Whether the function or operator uses default_text_search_config.
bool UsesDefaultConfiguration(const FunctionDef& function);
// Returns the configuration that the first argument names or, unless `is_given`, the session's. A
// user-defined one is kept in *storage. 42704.
SqlResult<const SearchRules*> ConfigurationOfCall(const CallFrame& frame, bool is_given,
                                                  std::optional<SearchRules>* storage);
// Returns the dictionary that the first argument names. 42704.
SqlResult<DictionaryRules> DictionaryOfCall(const CallFrame& frame);

}  // namespace steno::sql
