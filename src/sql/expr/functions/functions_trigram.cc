// The functions and operators of the extensions pg_trgm and unaccent.
#include <fmt/format.h>

#include "absl/strings/numbers.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/search_calls.h"
#include "sql/expr/trigram_threshold.h"
#include "sql/types/errors.h"
#include "sql/types/text/text_search.h"
#include "sql/types/text/trigrams.h"
#include "sql/types/text/unaccent.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;

enum class TrigramMeasure { kWhole, kWord, kStrictWord };

template <TrigramMeasure kMeasure, bool kSwapped>
float MeasureTrigrams(const CallFrame& f) {
  const std::string_view a = f.arg(kSwapped ? 1 : 0).as_string();
  const std::string_view b = f.arg(kSwapped ? 0 : 1).as_string();
  if (kMeasure == TrigramMeasure::kWhole) return Similarity(a, b);
  return WordSimilarity(a, b, kMeasure == TrigramMeasure::kStrictWord);
}
template <TrigramMeasure kMeasure>
Datum TrigramSimilarity(CallFrame& f) {
  return Datum::Double(MeasureTrigrams<kMeasure, false>(f));
}
template <TrigramMeasure kMeasure, bool kSwapped>
Datum TrigramDistance(CallFrame& f) {
  return Datum::Double(1.0F - MeasureTrigrams<kMeasure, kSwapped>(f));
}
template <TrigramMeasure kMeasure, bool kSwapped>
Datum TrigramsSimilar(CallFrame& f) {
  constexpr std::string_view kOperators[] = {"%", "<%", "<<%"};
  SqlResult<double> threshold =
      TrigramThreshold(kOperators[static_cast<size_t>(kMeasure)], f.context.session);
  if (!threshold.has_value()) return f.Fail(std::move(threshold).error());
  return Datum::Bool(MeasureTrigrams<kMeasure, kSwapped>(f) >= *threshold);
}

Datum ShowTrigrams(CallFrame& f) {
  std::vector<Datum> trigrams;
  for (const std::string& one : TrigramsOf(f.arg(0).as_string())) {
    trigrams.push_back(Datum::String(one));
  }
  return Datum::FromArray(ArrayValue::Of(kText, std::move(trigrams)));
}
Datum ShowTrigramLimit(CallFrame& f) {
  SqlResult<double> threshold = TrigramThreshold("%", f.context.session);
  if (!threshold.has_value()) return f.Fail(std::move(threshold).error());
  return Datum::Double(static_cast<float>(*threshold));
}
Datum SetTrigramLimit(CallFrame& f) {
  const std::string value = fmt::format("{}", static_cast<float>(f.arg(0).as_double()));
  SqlStatus set = f.context.session->SetSetting("pg_trgm.similarity_threshold", value, false);
  return set.has_value() ? ShowTrigramLimit(f) : f.Fail(std::move(set).error());
}

Datum UnaccentText(CallFrame& f) {
  if (f.size == 2) {
    SqlResult<DictionaryRules> dictionary = DictionaryOfCall(f);
    if (!dictionary.has_value()) return f.Fail(std::move(dictionary).error());
    if (dictionary->method != DictionaryRules::Template::kUnaccent) {
      return f.Fail(errors::FeatureNotSupported(
          "unaccent() takes only a dictionary of the template unaccent"));
    }
  }
  SqlResult<std::string> text = Unaccent(f.arg(f.size - 1).as_string());
  return text.has_value() ? Datum::String(*text) : f.Fail(std::move(text).error());
}

// `signs`: the test and the distance, each followed by its commutator.
template <TrigramMeasure kMeasure>
void AddTrigramMeasure(std::string_view name, std::array<std::string_view, 4> signs,
                       FunctionList* out) {
  out->push_back(Fn(name, {kText, kText}, kFloat4, TrigramSimilarity<kMeasure>));
  const auto add = [&](size_t side, Kernel test, Kernel distance) {
    out->push_back(Op(signs[side], {kText, kText}, kBool, test, signs[1 - side]));
    out->back().volatility = Volatility::kStable;
    out->push_back(Op(signs[2 + side], {kText, kText}, kFloat4, distance, signs[3 - side]));
  };
  add(0, TrigramsSimilar<kMeasure, false>, TrigramDistance<kMeasure, false>);
  if (signs[0] == signs[1]) return;
  add(1, TrigramsSimilar<kMeasure, true>, TrigramDistance<kMeasure, true>);
}

}  // namespace

SqlResult<double> TrigramThreshold(std::string_view op, const FunctionHost* session) {
  constexpr std::pair<std::string_view, double> kSettings[] = {
      {"pg_trgm.similarity_threshold", 0.3},
      {"pg_trgm.word_similarity_threshold", 0.6},
      {"pg_trgm.strict_word_similarity_threshold", 0.5}};
  auto [name, threshold] = kSettings[op.size() - 1];
  const std::optional<std::string> text = session == nullptr ? "" : session->setting(name);
  if (!text.has_value() || text->empty()) return threshold;
  if (absl::SimpleAtod(*text, &threshold) && threshold >= 0 && threshold <= 1) return threshold;
  return errors::InvalidParameterValue(
      fmt::format("invalid value for parameter \"{}\": \"{}\"", name, *text));
}

void AddTrigramFunctions(FunctionList* out) {
  const size_t first = out->size();
  AddTrigramMeasure<TrigramMeasure::kWhole>("similarity", {"%", "%", "<->", "<->"}, out);
  AddTrigramMeasure<TrigramMeasure::kWord>("word_similarity", {"<%", "%>", "<<->", "<->>"}, out);
  AddTrigramMeasure<TrigramMeasure::kStrictWord>("strict_word_similarity",
                                                 {"<<%", "%>>", "<<<->", "<->>>"}, out);
  out->push_back(Fn("show_trgm", {kText}, kTextArray, ShowTrigrams));
  out->push_back(Fn("show_limit", {}, kFloat4, ShowTrigramLimit, Volatility::kStable));
  out->push_back(Fn("set_limit", {kFloat4}, kFloat4, SetTrigramLimit, Volatility::kVolatile));
  out->push_back(Fn("unaccent", {kText}, kText, UnaccentText, Volatility::kStable));
  out->push_back(
      Fn("unaccent", {kRegDictionaryType, kText}, kText, UnaccentText, Volatility::kStable));
  for (size_t i = first; i < out->size(); ++i) (*out)[i].of_extension = true;
}

}  // namespace steno::sql
