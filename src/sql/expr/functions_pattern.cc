// LIKE and its kin, and regular expressions (sql/types/text/text_functions.h).
#include <string>
#include <vector>

#include "base/utf8.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/arithmetic.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/current_rules.h"
#include "sql/types/text/regex.h"
#include "sql/types/text/text_functions.h"

namespace steno::sql {
namespace {

using enum TypeId;

template <auto kFunction>
Datum Not(CallFrame& f) {
  const Datum v = Call<kFunction>(f);
  return v.is_null() ? v : Datum::Bool(!v.as_bool());
}

// The pattern's type has the collation of the call.
template <bool kMatches>
Datum LikeIgnoringCase(CallFrame& f) {
  const Collation rules = LettersOf(f.arg_type(1).id);
  if (rules == Collation::kDefault)
    return kMatches ? Call<kernels::ILike>(f) : Not<kernels::ILike>(f);
  Datum lower[2];
  for (size_t i = 0; i < 2; ++i) {
    const SqlResult<std::string> text = ChangeCase(rules, LetterCase::kLower, f.arg(i).as_string());
    if (!text.has_value()) return f.Fail(text.error());
    lower[i] = Datum::String(*text);
  }
  CallFrame frame{lower, 2, f.call, f.context};
  return kMatches ? Call<kernels::Like>(frame) : Not<kernels::Like>(frame);
}

// Likewise for a regular expression.
template <Kernel kKernel>
Datum ByCollation(CallFrame& f) {
  const RegexCollationScope scope(LettersOf(f.arg_type(1).id) == kCCollation);
  return kKernel(f);
}

Datum NoFlags() {
  return Datum::String("");
}
template <Kernel3 kFunction>
Datum WithoutFlags(CallFrame& f) {
  return Give(f, kFunction(f.arg(0), f.arg(1), NoFlags()));
}
Datum ReplaceWithoutFlags(CallFrame& f) {
  return Give(f, kernels::RegexReplace(f.arg(0), f.arg(1), f.arg(2), NoFlags()));
}
Datum SimilarWithoutEscape(CallFrame& f) {
  return Give(f, kernels::SimilarToEscape(f.arg(0), Datum::String("\\")));
}

// Dumps of PostgreSQL 12 and older call it, with NULL for the default escape.
Datum SimilarEscape(CallFrame& f) {
  if (f.arg(0).is_null()) return Datum::Null();
  return f.arg(1).is_null() ? SimilarWithoutEscape(f) : Call<kernels::SimilarToEscape>(f);
}

Datum LikeEscapeBytes(CallFrame& f) {
  const std::string_view escape = f.arg(1).as_string();
  if (escape.size() > 1) {
    return f.Fail(errors::InvalidEscape("invalid escape string",
                                        "Escape string must be empty or one character."));
  }
  std::string pattern;
  bool is_escaped = false;
  for (const char byte : f.arg(0).as_string()) {
    const bool escapes = !is_escaped && escape.starts_with(byte);
    if (escapes || (byte == '\\' && !is_escaped)) pattern += '\\';
    if (!escapes) pattern += byte;
    is_escaped = escapes;
  }
  return Datum::String(pattern);
}

// Returns the regular expressions for the three parts that the escaped double quotes separate.
SqlResult<std::vector<Datum>> SimilarParts(std::string_view pattern, const Datum& escape) {
  const std::string_view mark = escape.as_string();
  std::vector<std::string> parts(1);
  while (!pattern.empty()) {
    const size_t escaped = !mark.empty() && pattern.starts_with(mark) ? mark.size() : 0;
    const std::string_view piece = pattern.substr(0, escaped + 1);
    if (escaped > 0 && piece.substr(escaped) == "\"") {
      parts.emplace_back();
    } else {
      parts.back() += piece;
    }
    pattern.remove_prefix(piece.size());
  }
  if (parts.size() > 3) {
    return errors::Make(
        "2200C",
        "SQL regular expression may not contain more than two escape-double-quote separators");
  }
  if (parts.size() == 1) parts.insert(parts.begin(), "");
  parts.resize(3);
  std::vector<Datum> expressions;
  for (const std::string& part : parts) {
    ASSIGN_OR_RETURN(expressions.emplace_back(),
                     kernels::SimilarToEscape(Datum::String(part), escape));
  }
  return expressions;
}

// The first part matches as little as possible, and then the second as much as possible.
SqlResult<Datum> SubstringSimilar(const Datum& value, const Datum& pattern, const Datum& escape) {
  ASSIGN_OR_RETURN(const std::vector<Datum> parts, SimilarParts(pattern.as_string(), escape));
  const std::string_view text = value.as_string();
  const auto matches = [&](size_t part, size_t begin, size_t end) {
    PollCancel();
    return kernels::RegexMatches(Datum::String(text.substr(begin, end - begin)), parts[part]);
  };
  std::vector<size_t> begins;
  std::vector<size_t> ends;
  for (size_t at = 0;; at += utf8::PrefixBytes(text.substr(at), 1)) {
    ASSIGN_OR_RETURN(const Datum may_begin, matches(0, 0, at));
    ASSIGN_OR_RETURN(const Datum may_end, matches(2, at, text.size()));
    if (may_begin.as_bool()) begins.push_back(at);
    if (may_end.as_bool()) ends.push_back(at);
    if (at == text.size()) break;
  }
  for (const size_t begin : begins) {
    for (auto end = ends.rbegin(); end != ends.rend() && *end >= begin; ++end) {
      ASSIGN_OR_RETURN(const Datum found, matches(1, begin, *end));
      if (found.as_bool()) return Datum::String(text.substr(begin, *end - begin));
    }
  }
  return Datum::Null();
}

// Makes a character of each byte, so that `_` matches one byte.
Datum AsLatin1(const Datum& bytes) {
  std::string text;
  for (const char c : bytes.as_string()) {
    const auto byte = static_cast<uint8_t>(c);
    if (byte >= 0x80) text.push_back(static_cast<char>(0xC0 | byte >> 6));
    text.push_back(static_cast<char>(byte < 0x80 ? byte : byte & 0xBF));
  }
  return Datum::String(text);
}
SqlResult<Datum> BytesLike(const Datum& bytes, const Datum& pattern) {
  return kernels::Like(AsLatin1(bytes), AsLatin1(pattern));
}

kernels::RegexSearch SearchOf(const CallFrame& f, size_t start) {
  kernels::RegexSearch search;
  if (f.size > start) search.start = f.arg(start).as_int();
  return search;
}
// regexp_replace(text, pattern, replacement, start [, number [, flags]])
Datum ReplaceFrom(CallFrame& f) {
  kernels::RegexSearch search = SearchOf(f, 3);
  if (f.size > 4) search.number = f.arg(4).as_int();
  if (f.size > 5) search.flags = f.arg(5);
  return Give(f, kernels::RegexReplaceFrom(f.arg(0), f.arg(1), f.arg(2), search));
}
// regexp_count(text, pattern [, start [, flags]])
Datum Count(CallFrame& f) {
  kernels::RegexSearch search = SearchOf(f, 2);
  if (f.size > 3) search.flags = f.arg(3);
  return Give(f, kernels::RegexCount(f.arg(0), f.arg(1), search));
}
// regexp_instr(text, pattern [, start [, number [, behind [, flags [, group]]]]])
Datum Instr(CallFrame& f) {
  kernels::RegexSearch search = SearchOf(f, 2);
  if (f.size > 3) search.number = f.arg(3).as_int();
  const int64_t behind = f.size > 4 ? f.arg(4).as_int() : 0;
  if (behind != 0 && behind != 1) {
    return f.Fail(errors::InvalidParameterValue("invalid value for parameter \"endoption\": " +
                                                std::to_string(behind)));
  }
  if (f.size > 5) search.flags = f.arg(5);
  if (f.size > 6) search.group = f.arg(6).as_int();
  return Give(f, kernels::RegexInstr(f.arg(0), f.arg(1), search, behind == 1));
}
// regexp_substr(text, pattern [, start [, number [, flags [, group]]]])
Datum Substr(CallFrame& f) {
  kernels::RegexSearch search = SearchOf(f, 2);
  if (f.size > 3) search.number = f.arg(3).as_int();
  if (f.size > 4) search.flags = f.arg(4);
  if (f.size > 5) search.group = f.arg(5).as_int();
  return Give(f, kernels::RegexSubstr(f.arg(0), f.arg(1), search));
}

// A definition for each number of arguments from `least` on.
void AddSearch(std::string_view name, std::vector<TypeId> params, size_t least, TypeId result,
               Kernel kernel, FunctionList* out) {
  for (size_t count = least; count <= params.size(); ++count) {
    const auto end = params.begin() + static_cast<std::ptrdiff_t>(count);
    out->push_back(Fn(name, std::vector<TypeId>(params.begin(), end), result, kernel));
  }
}

template <auto kFunction>
void AddRegexPair(TypeId left, std::string_view name, std::string_view negated, FunctionList* out) {
  out->push_back(Op(name, {left, kText}, kBool, ByCollation<Call<kFunction>>, {}, negated));
  out->push_back(Op(negated, {left, kText}, kBool, ByCollation<Not<kFunction>>, {}, name));
}

}  // namespace

void AddPatternFunctions(FunctionList* out) {
  for (TypeId left : {kText, kName, kBpchar}) {
    out->push_back(Op("~~", {left, kText}, kBool, Call<kernels::Like>, {}, "!~~"));
    out->push_back(Op("!~~", {left, kText}, kBool, Not<kernels::Like>, {}, "~~"));
    out->push_back(Op("~~*", {left, kText}, kBool, LikeIgnoringCase<true>, {}, "!~~*"));
    out->push_back(Op("!~~*", {left, kText}, kBool, LikeIgnoringCase<false>, {}, "~~*"));
    AddRegexPair<kernels::RegexMatches>(left, "~", "!~", out);
    AddRegexPair<kernels::RegexMatchesI>(left, "~*", "!~*", out);
  }
  out->push_back(Op("~~", {kBytea, kBytea}, kBool, Call<BytesLike>, {}, "!~~"));
  out->push_back(Op("!~~", {kBytea, kBytea}, kBool, Not<BytesLike>, {}, "~~"));
  out->push_back(
      Fn("substring", {kText, kText, kText}, kText, ByCollation<Call<SubstringSimilar>>));
  out->push_back(Fn("like_escape", {kText, kText}, kText, Call<kernels::LikeEscape>));
  out->push_back(Fn("similar_to_escape", {kText, kText}, kText, Call<kernels::SimilarToEscape>));
  out->push_back(Fn("similar_to_escape", {kText}, kText, SimilarWithoutEscape));
  for (const FunctionDef& def : {LaxFn("similar_escape", {kText, kText}, kText, SimilarEscape),
                                 Fn("like_escape", {kBytea, kBytea}, kBytea, LikeEscapeBytes)}) {
    out->emplace_back(def).added_in = ClusterFormat::kBoundRoutines;
  }
  out->push_back(
      Fn("regexp_replace", {kText, kText, kText}, kText, ByCollation<ReplaceWithoutFlags>));
  out->push_back(Fn("regexp_replace", {kText, kText, kText, kText}, kText,
                    ByCollation<Call<kernels::RegexReplace>>));
  AddSearch("regexp_replace", {kText, kText, kText, kInt4, kInt4, kText}, 4, kText,
            ByCollation<ReplaceFrom>, out);
  AddSearch("regexp_count", {kText, kText, kInt4, kText}, 2, kInt4, ByCollation<Count>, out);
  AddSearch("regexp_instr", {kText, kText, kInt4, kInt4, kInt4, kText, kInt4}, 2, kInt4,
            ByCollation<Instr>, out);
  AddSearch("regexp_substr", {kText, kText, kInt4, kInt4, kText, kInt4}, 2, kText,
            ByCollation<Substr>, out);
  out->push_back(
      Fn("regexp_like", {kText, kText}, kBool, ByCollation<WithoutFlags<kernels::RegexLike>>));
  out->push_back(
      Fn("regexp_like", {kText, kText, kText}, kBool, ByCollation<Call<kernels::RegexLike>>));
  out->push_back(Fn("regexp_match", {kText, kText}, kTextArray,
                    ByCollation<WithoutFlags<kernels::RegexMatch>>));
  out->push_back(Fn("regexp_match", {kText, kText, kText}, kTextArray,
                    ByCollation<Call<kernels::RegexMatch>>));
  out->push_back(Fn("regexp_split_to_array", {kText, kText}, kTextArray,
                    ByCollation<WithoutFlags<kernels::RegexSplit>>));
  out->push_back(Fn("regexp_split_to_array", {kText, kText, kText}, kTextArray,
                    ByCollation<Call<kernels::RegexSplit>>));
  out->push_back(
      Fn("substring", {kText, kText}, kText, ByCollation<Call<kernels::RegexSubstring>>));
}

}  // namespace steno::sql
