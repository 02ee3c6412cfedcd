// LIKE and its kin, and regular expressions (sql/types/text/text_functions.h).
#include <string>

#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/arithmetic.h"
#include "sql/types/errors.h"
#include "sql/types/text/text_functions.h"

namespace steno::sql {
namespace {

using enum TypeId;

template <auto kFunction>
Datum Not(CallFrame& f) {
  const Datum v = Call<kFunction>(f);
  return v.is_null() ? v : Datum::Bool(!v.as_bool());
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
void AddPair(TypeId left, std::string_view name, std::string_view negated, FunctionList* out) {
  out->push_back(Op(name, {left, kText}, kBool, Call<kFunction>, {}, negated));
  out->push_back(Op(negated, {left, kText}, kBool, Not<kFunction>, {}, name));
}

}  // namespace

void AddPatternFunctions(FunctionList* out) {
  for (TypeId left : {kText, kName, kBpchar}) {
    AddPair<kernels::Like>(left, "~~", "!~~", out);
    AddPair<kernels::ILike>(left, "~~*", "!~~*", out);
    AddPair<kernels::RegexMatches>(left, "~", "!~", out);
    AddPair<kernels::RegexMatchesI>(left, "~*", "!~*", out);
  }
  out->push_back(Fn("like_escape", {kText, kText}, kText, Call<kernels::LikeEscape>));
  out->push_back(Fn("similar_to_escape", {kText, kText}, kText, Call<kernels::SimilarToEscape>));
  out->push_back(Fn("similar_to_escape", {kText}, kText, SimilarWithoutEscape));
  out->push_back(Fn("regexp_replace", {kText, kText, kText}, kText, ReplaceWithoutFlags));
  out->push_back(
      Fn("regexp_replace", {kText, kText, kText, kText}, kText, Call<kernels::RegexReplace>));
  AddSearch("regexp_replace", {kText, kText, kText, kInt4, kInt4, kText}, 4, kText, ReplaceFrom,
            out);
  AddSearch("regexp_count", {kText, kText, kInt4, kText}, 2, kInt4, Count, out);
  AddSearch("regexp_instr", {kText, kText, kInt4, kInt4, kInt4, kText, kInt4}, 2, kInt4, Instr,
            out);
  AddSearch("regexp_substr", {kText, kText, kInt4, kInt4, kText, kInt4}, 2, kText, Substr, out);
  out->push_back(Fn("regexp_like", {kText, kText}, kBool, WithoutFlags<kernels::RegexLike>));
  out->push_back(Fn("regexp_like", {kText, kText, kText}, kBool, Call<kernels::RegexLike>));
  out->push_back(Fn("regexp_match", {kText, kText}, kTextArray, WithoutFlags<kernels::RegexMatch>));
  out->push_back(Fn("regexp_match", {kText, kText, kText}, kTextArray, Call<kernels::RegexMatch>));
  out->push_back(
      Fn("regexp_split_to_array", {kText, kText}, kTextArray, WithoutFlags<kernels::RegexSplit>));
  out->push_back(
      Fn("regexp_split_to_array", {kText, kText, kText}, kTextArray, Call<kernels::RegexSplit>));
  out->push_back(Fn("substring", {kText, kText}, kText, Call<kernels::RegexSubstring>));
}

}  // namespace steno::sql
