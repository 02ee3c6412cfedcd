// Functions and operators of citext: those of text, without regard to case.
#include <string>

#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/current_rules.h"
#include "sql/types/text/regex.h"
#include "sql/types/text/text_functions.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;
constexpr TypeId kCitext = kCitextType;

// In a database with the locale C, a regular expression knows the case of ASCII alone.
template <Kernel kKernel>
Datum InLocale(CallFrame& f) {
  const RegexCollationScope scope(CurrentTextRules().letters == kCCollation);
  return kKernel(f);
}

template <auto kFunction>
Datum NegatedMatch(CallFrame& f) {
  const Datum v = Call<kFunction>(f);
  return v.is_null() ? v : Datum::Bool(!v.as_bool());
}

template <auto kFunction>
void AddPair(std::string_view name, std::string_view negated, FunctionList* out) {
  for (const TypeId right : {kCitext, kText}) {
    out->push_back(Op(name, {kCitext, right}, kBool, InLocale<Call<kFunction>>, {}, negated));
    out->push_back(
        Op(negated, {kCitext, right}, kBool, InLocale<NegatedMatch<kFunction>>, {}, name));
  }
}

// The flags of a regular expression, which ask for case only with a `c` of their own.
Datum FlagsOf(const CallFrame& f, size_t at) {
  std::string flags(f.size > at ? f.arg(at).as_string() : std::string_view());
  if (flags.find('c') == std::string::npos) flags += 'i';
  return Datum::String(flags);
}

template <SqlResult<Datum> (*kFunction)(const Datum&, const Datum&, const Datum&)>
Datum Search(CallFrame& f) {
  return Give(f, kFunction(f.arg(0), f.arg(1), FlagsOf(f, 2)));
}
Datum ReplaceMatch(CallFrame& f) {
  return Give(f, kernels::RegexReplace(f.arg(0), f.arg(1), f.arg(2), FlagsOf(f, 3)));
}

Datum SmallLetters(const Datum& text) {
  return Datum::String(FoldCase(text.as_string(), CurrentTextRules().letters));
}

SqlResult<Datum> CapitalLetters(const Datum& text) {
  const Collation letters = CurrentTextRules().letters;
  if (letters == Collation::kDefault) return kernels::Upper(text);
  ASSIGN_OR_RETURN(const std::string upper,
                   ChangeCase(letters, LetterCase::kUpper, text.as_string()));
  return Datum::String(upper);
}

Datum Strpos(CallFrame& f) {
  return Give(f, kernels::Strpos(SmallLetters(f.arg(0)), SmallLetters(f.arg(1))));
}

SqlResult<Datum> CitextLike(const Datum& text, const Datum& pattern) {
  return kernels::Like(SmallLetters(text), SmallLetters(pattern));
}

// A regular expression for exactly that text.
Datum Literally(const Datum& text) {
  std::string out;
  for (const char c : text.as_string()) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                       c == '_' || static_cast<signed char>(c) < 0;
    if (!plain) out += '\\';
    out += c;
  }
  return Datum::String(out);
}

Datum Replace(CallFrame& f) {
  return Give(f,
              kernels::RegexReplace(f.arg(0), Literally(f.arg(1)), f.arg(2), Datum::String("gi")));
}

Datum SplitPart(CallFrame& f) {
  const Datum parts =
      Give(f, kernels::RegexSplit(f.arg(0), Literally(f.arg(1)), Datum::String("i")));
  if (parts.is_null()) return parts;
  const std::vector<Datum>& all = parts.as_array().elements;
  const int64_t n = f.arg(2).as_int();
  return n < 1 || n > static_cast<int64_t>(all.size()) ? Datum::Null()
                                                       : all[static_cast<size_t>(n - 1)];
}

Datum Translate(CallFrame& f) {
  const Datum once = Give(f, kernels::Translate(f.arg(0), SmallLetters(f.arg(1)), f.arg(2)));
  const Datum large = Give(f, CapitalLetters(f.arg(1)));
  if (once.is_null() || large.is_null()) return Datum::Null();
  return Give(f, kernels::Translate(once, large, f.arg(2)));
}

}  // namespace

void AddCitextFunctions(FunctionList* out) {
  AddPair<CitextLike>("~~", "!~~", out);
  AddPair<CitextLike>("~~*", "!~~*", out);
  AddPair<kernels::RegexMatchesI>("~", "!~", out);
  AddPair<kernels::RegexMatchesI>("~*", "!~*", out);
  for (const bool with_flags : {false, true}) {
    std::vector<TypeId> search = {kCitext, kCitext};
    std::vector<TypeId> replace = {kCitext, kCitext, kText};
    if (with_flags) {
      search.push_back(kText);
      replace.push_back(kText);
    }
    out->push_back(Fn("regexp_match", search, kTextArray, InLocale<Search<kernels::RegexMatch>>));
    out->push_back(
        Fn("regexp_split_to_array", search, kTextArray, InLocale<Search<kernels::RegexSplit>>));
    out->push_back(Fn("regexp_replace", replace, kText, InLocale<ReplaceMatch>));
  }
  out->push_back(Fn("strpos", {kCitext, kCitext}, kInt4, Strpos));
  out->push_back(Fn("replace", {kCitext, kCitext, kCitext}, kText, InLocale<Replace>));
  out->push_back(Fn("split_part", {kCitext, kCitext, kInt4}, kText, InLocale<SplitPart>));
  out->push_back(Fn("translate", {kCitext, kCitext, kText}, kText, Translate));
}

}  // namespace steno::sql
