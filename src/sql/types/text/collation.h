// Collations: the rules by which texts compare and change their case.
//
// A text under other rules than the database's is of a TypeId of its own, which holds these rules:
// so whoever compares, hashes, sorts or stores values needs nothing beside the type, all nodes read
// the same out of it, and texts without a collation pay nothing. Clients see the type below it.
//
//   bit 31      set
//   bits 30-21  the language: its place in IcuLocales(), behind kCCollation and kOpenCollation
//   bit 20      texts that differ may be equal
//   bits 19-3   how the language's own rules are changed: strength, numbers, ... (collation.cc)
//   bit 2       an array of such texts
//   bits 1-0    text, varchar or char
//
// Rules that are not deterministic take texts for equal that differ, such as 'a' and 'A'; all
// others tell them apart by their bytes in the end. What a key of an index holds of a text (its
// sort key) depends on the version of ICU.
//
// The one door to ICU. Thread-safe: each thread has collators of its own.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

// The bits of the rules.
enum class Collation : uint32_t { kDefault = 0 };

inline constexpr int kCollationLocaleShift = 21;
// By bytes, and case for ASCII alone.
inline constexpr Collation kCCollation{1U << kCollationLocaleShift};
// By bytes, and case as in Unicode: "C.utf8", in a database whose own rules are other ones.
inline constexpr Collation kCodePointCollation{1U << kCollationLocaleShift | 1U << 3};
// Nobody can say which rules: those of two columns contradict each other.
inline constexpr Collation kOpenCollation{2U << kCollationLocaleShift};
// The rules of the language at that place in IcuLocales(), as they are.
constexpr Collation CollationOfLocale(uint32_t place) {
  return Collation{(place + 3) << kCollationLocaleShift};
}

// text, varchar, char and arrays of them, with or without a collation.
bool IsCollatable(TypeId type);
// The type that clients see.
TypeId Uncollated(TypeId type);
inline Type Uncollated(Type type) {
  return IsCollated(type.id) ? Type{Uncollated(type.id), type.typmod} : type;
}
Collation CollationOf(TypeId type);
// The type under other rules. REQUIRES: IsCollatable(type).
TypeId WithCollation(TypeId type, Collation collation);
inline bool IsDeterministic(Collation collation) {
  return (static_cast<uint32_t>(collation) >> (kCollationLocaleShift - 1) & 1) == 0;
}
// Whether the rules need no ICU. For kDefault, the database's decide instead (current_rules.h).
inline bool ComparesBytes(Collation collation) {
  return collation < CollationOfLocale(0);
}
// Whether a number that comes from outside names rules.
bool AreKnownRules(Collation collation);
// In the parameters of operators: a text under any rules.
inline constexpr TypeId kAnyCollatedText{kFirstCollatedTypeId};

// The rules that CREATE COLLATION names: "de-AT", "en-u-kn-true", "und@colStrength=secondary".
// 22023 for what is no locale; 0A000 for changes of the rules that are not supported.
SqlResult<Collation> IcuCollation(std::string_view locale, bool deterministic);
// The version of ICU's rules: "153.120". Empty where keys do not depend on one.
std::string CollationVersion(Collation collation);

// Negative, zero or positive. Here and below, kDefault stands for the order of bytes.
int CompareTexts(Collation collation, std::string_view a, std::string_view b);
// Bytes that compare as the texts do, but for what tells equal ones apart.
void AppendSortKey(Collation collation, std::string_view text, std::string* out);
// A number that is no greater for a text that comes no later. REQUIRES: the rules of a language.
uint64_t SortKeyPrefix(Collation collation, std::string_view text);
// Appends the key column of a text: escaped, its sort key under a language's rules, and then itself
// if it decides among equal ones.
void AppendTextKey(Collation collation, std::string_view text, std::string* out);
// Takes the sort key, if there is one, off the front of such a key. Returns false on damage.
bool SkipSortKey(Collation collation, std::string_view* in);

struct TextRange {
  std::string low;   // inclusive
  std::string high;  // exclusive
};
// Returns a range with all texts that begin with the bytes of `prefix`, and usually few others.
// REQUIRES: the rules of a language.
std::optional<TextRange> RangeOfPrefix(Collation collation, std::string_view prefix);

enum class LetterCase { kLower, kUpper, kTitle };
// 54000 where it would be too long. REQUIRES: not kDefault.
SqlResult<std::string> ChangeCase(Collation collation, LetterCase to, std::string_view text);

}  // namespace steno::sql
