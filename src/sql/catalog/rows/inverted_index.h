// Inverted indexes (GIN): a value is split into tokens, and a row has one entry for each.
//
//   keys::IndexPrefix + escaped(column number, token) + primary key columns  ->  empty
//
// A search turns `column op value` into a TokenQuery, which every matching row satisfies. Other
// rows may satisfy it too, so the scan rechecks the condition. That lets long tokens be cut. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/types.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/batch.h"
#include "sql/types/datum.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class FunctionHost;

enum class Tokenizer {
  kNone,       // the column has no entries
  kElements,   // of an array
  kJson,       // jsonb_ops: each scalar with its path, and the top-level keys
  kJsonPaths,  // jsonb_path_ops: without the keys
  kLexemes,
  kTrigrams,
  kHstore,  // the keys, alone and with their values
  kWhole,   // btree_gin: the value itself
};
Tokenizer TokenizerOf(const TableDescriptor& table, const IndexDescriptor& index,
                      const IndexColumn& part);
// Returns whether a search for `column op value` can use the tokens.
bool CanSearch(Tokenizer tokenizer, std::string_view op, TypeId column, TypeId value);

// The keys of the row's entries, sorted and distinct.
std::vector<kv::Key> InvertedKeysOf(const TableDescriptor& table, const IndexDescriptor& index,
                                    std::span<const Datum> row);
// Returns the encoded primary key columns of an entry; empty if it is damaged.
std::string_view RowOfInvertedKey(std::string_view key);

// A row satisfies it if it has an entry in `span`, or else satisfies `at_least` of the `parts`.
struct TokenQuery {
  kv::Span span;
  size_t at_least = 0;
  std::vector<TokenQuery> parts;

  bool has_span() const { return !span.start.empty(); }
};
// REQUIRES: CanSearch. `column`: a position in the index. `session` may be null.
SqlResult<TokenQuery> TokenQueryOf(const TableDescriptor& table, const IndexDescriptor& index,
                                   size_t column, std::string_view op, const Datum& value,
                                   const FunctionHost* session);

// Appends the entries of an inverted index in which two versions of a row differ.
void ReplaceInverted(const TableDescriptor& table, const IndexDescriptor& index, const Row& old_row,
                     const Row& new_row, std::vector<kv::Key>* removed,
                     std::vector<std::pair<kv::Key, std::string>>* puts);

}  // namespace steno::sql
