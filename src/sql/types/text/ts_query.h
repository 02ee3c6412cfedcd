// tsquery: what a document has to have, such as `'cat' & ( 'dog':A | !'bird' ) & 'red' <-> 'fox'`.
//
// A query is a list of items with each operator behind its operands, so that it is worked through
// from the front with a stack, however deep it is:  a b & c |  is  a & b | c.
//
// A value is a string in the form of PostgreSQL's binary protocol, which has the items from the
// last to the first; numbers begin with their highest byte:
//
//   tsquery := u32 count, item*
//   item    := 0x01 weights prefix text 0x00
//            | 0x02 (0x01 not | 0x02 and | 0x03 or | 0x04 phrase, u16 distance)
//
// Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

inline constexpr int kTsDistanceMax = 16384;

struct TsItem {
  enum class Kind : uint8_t {
    kLexeme,
    kStop,  // a word that no document has; only until RemoveStops()
    kNot,
    kAnd,
    kOr,
    kPhrase,
  };

  Kind kind = Kind::kLexeme;
  uint8_t weights = 0;  // a bit for each that counts, the highest for A; 0: all do
  bool prefix = false;
  int distance = 0;  // of phrases: how many places the right operand is behind the left one
  std::string text = {};

  bool is_operand() const { return kind == Kind::kLexeme || kind == Kind::kStop; }
  bool is_binary() const { return !is_operand() && kind != Kind::kNot; }
};
using TsItems = std::vector<TsItem>;

Datum MakeTsQuery(const TsItems& items);
TsItems ItemsOf(const Datum& query);
// Where the operands of each item begin: its own place for a lexeme.
std::vector<size_t> BeginningsOf(const TsItems& items);

// Appends what a word in a text stands for: one whole operand.
using TsOperand =
    std::function<SqlStatus(std::string_view word, uint8_t weights, bool prefix, TsItems* items)>;
// `a & (b | !c)`. 42601, 22023. Empty where there is no operand.
SqlResult<TsItems> ReadTsQuery(std::string_view text, const TsOperand& operand);
// As search engines have it, `"red fox" or cat -dog`, which takes anything.
SqlResult<TsItems> ReadWebQuery(std::string_view text, const TsOperand& operand);
// 54000 for a word that is too long.
SqlStatus AppendLexeme(std::string_view whole, std::string_view word, uint8_t weights, bool prefix,
                       TsItems* items);
// Leaves kStop items out, and the operators that have nothing left to do. A phrase goes on
// counting the places where they were.
TsItems RemoveStops(const TsItems& items);

SqlResult<Datum> ParseTsQuery(std::string_view text);
void AppendTsQuery(const Datum& value, std::string* out);
SqlResult<Datum> TsQueryFromWire(std::string_view bytes);
// The order of two items but for distances.
int CompareTsItems(const TsItem& a, const TsItem& b);
int CompareTsQueries(const Datum& a, const Datum& b);
// Agrees with it: neither looks at weights.
size_t HashTsQuery(const Datum& value);

}  // namespace steno::sql
