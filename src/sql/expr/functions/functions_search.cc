// Functions and operators of full text search. What they compute is in sql/search.
#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/expr/listed_rows.h"
#include "sql/expr/search_calls.h"
#include "sql/search/documents.h"
#include "sql/search/headline.h"
#include "sql/search/match.h"
#include "sql/search/operations.h"
#include "sql/search/rank.h"
#include "sql/search/rewrite.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;
constexpr TypeId kVector = kTsVectorType;
constexpr TypeId kQuery = kTsQueryType;
constexpr TypeId kConfig = kRegConfigType;
// The SQLSTATE of what is told beside a result.
constexpr char kNotice[] = "00000";

void Tell(const CallFrame& f, const SearchNotes& notes) {
  if (f.context.session == nullptr) return;
  if (notes.word_too_long) {
    f.context.session->Warn(errors::Make(kNotice, "word is too long to be indexed")
                                .WithDetail("Words longer than 2047 characters are ignored."));
  }
  if (notes.nothing_to_find) {
    f.context.session->Warn(errors::Make(
        kNotice, "text-search query contains only stop words or doesn't contain lexemes, ignored"));
  }
}

// Calls `make` with the configuration, the number of the next argument, and notes.
template <bool kGiven, typename Make>
Datum WithConfig(CallFrame& f, Make make) {
  if (!GoesOn(f)) return Datum::Null();
  std::optional<SearchRules> own;
  SqlResult<const SearchRules*> config = ConfigurationOfCall(f, kGiven, &own);
  if (!config.has_value()) return f.Fail(std::move(config).error());
  SearchNotes notes;
  SqlResult<Datum> result = make(**config, size_t{kGiven ? 1 : 0}, &notes);
  Tell(f, notes);
  return Give(f, std::move(result));
}

template <bool kGiven>
Datum TextToVector(CallFrame& f) {
  return WithConfig<kGiven>(f, [&](const SearchRules& config, size_t next, SearchNotes* notes) {
    return ToTsVector(config, f.arg(next).as_string(), notes);
  });
}

template <bool kGiven>
Datum JsonTextsToVector(CallFrame& f) {
  return WithConfig<kGiven>(f, [&](const SearchRules& config, size_t next, SearchNotes* notes) {
    return JsonToTsVector(config, f.arg(next).as_string(), {.strings = true}, notes);
  });
}

template <bool kGiven>
Datum JsonPartsToVector(CallFrame& f) {
  return WithConfig<kGiven>(
      f, [&](const SearchRules& config, size_t next, SearchNotes* notes) -> SqlResult<Datum> {
        ASSIGN_OR_RETURN(const JsonParts parts, ReadJsonParts(f.arg(next + 1).as_string()));
        return JsonToTsVector(config, f.arg(next).as_string(), parts, notes);
      });
}

template <bool kGiven, QuerySyntax kSyntax>
Datum TextToQuery(CallFrame& f) {
  return WithConfig<kGiven>(f, [&](const SearchRules& config, size_t next, SearchNotes* notes) {
    return ToTsQuery(config, f.arg(next).as_string(), kSyntax, notes);
  });
}

template <bool kGiven, TypeId kType>
Datum HeadlineOf(CallFrame& f) {
  return WithConfig<kGiven>(
      f, [&](const SearchRules& config, size_t next, SearchNotes*) -> SqlResult<Datum> {
        HeadlineOptions options;
        if (f.size > next + 2) {
          ASSIGN_OR_RETURN(options, ReadHeadlineOptions(f.arg(next + 2).as_string()));
        }
        const TsItems query = ItemsOf(f.arg(next + 1));
        const std::string_view text = f.arg(next).as_string();
        if (kType == kText) return Datum::String(Headline(config, text, query, options));
        ASSIGN_OR_RETURN(const std::string json,
                         JsonHeadline(config, text, kType == kJsonb, query, options));
        return Datum::String(json);
      });
}

// ts_rank([weights,] document, query [, normalization])
template <auto kRank>
Datum RankOf(CallFrame& f) {
  const bool weighted = f.arg(0).kind() == Datum::Kind::kArray;
  const size_t next = weighted ? 1 : 0;
  RankWeights weights = kRankWeights;
  if (weighted) {
    SqlResult<RankWeights> given = ReadRankWeights(f.arg(0));
    if (!given.has_value()) return f.Fail(std::move(given).error());
    weights = *given;
  }
  const auto normalization =
      f.size > next + 2 ? static_cast<int32_t>(f.arg(next + 2).as_int()) : int32_t{0};
  const float rank =
      kRank(weights, LexemesOf(f.arg(next)), ItemsOf(f.arg(next + 1)), normalization);
  return Datum::Double(static_cast<double>(rank));
}

Datum VectorMatches(CallFrame& f) {
  return Datum::Bool(Matches(LexemesOf(f.arg(0)), ItemsOf(f.arg(1))));
}
Datum QueryMatches(CallFrame& f) {
  return Datum::Bool(Matches(LexemesOf(f.arg(1)), ItemsOf(f.arg(0))));
}
// Takes a text by the session's configuration.
template <bool kIsQuery>
Datum TextMatches(CallFrame& f) {
  return WithConfig<false>(
      f, [&](const SearchRules& config, size_t, SearchNotes* notes) -> SqlResult<Datum> {
        ASSIGN_OR_RETURN(const Datum vector, ToTsVector(config, f.arg(0).as_string(), notes));
        Datum query = f.arg(1);
        if (!kIsQuery) {
          ASSIGN_OR_RETURN(query,
                           ToTsQuery(config, f.arg(1).as_string(), QuerySyntax::kPlain, notes));
        }
        return Datum::Bool(Matches(LexemesOf(vector), ItemsOf(query)));
      });
}

Datum CurrentConfig(CallFrame& f) {
  return WithConfig<false>(f,
                           [](const SearchRules& config, size_t, SearchNotes*) -> SqlResult<Datum> {
                             return Datum::Int(config.oid);
                           });
}

Datum TextArray(std::vector<Datum> texts) {
  return Datum::FromArray(ArrayValue::Of(kText, std::move(texts)));
}

// NULL if the dictionary does not know the word.
Datum LexemesBy(const DictionaryRules& dictionary, std::string_view word) {
  const std::optional<std::string> lexeme = SearchDictionary(&dictionary).Lexeme(word);
  if (!lexeme.has_value()) return Datum::Null();
  return TextArray(lexeme->empty() ? std::vector<Datum>()
                                   : std::vector<Datum>{Datum::String(*lexeme)});
}

Datum Lexize(CallFrame& f) {
  SqlResult<DictionaryRules> dictionary = DictionaryOfCall(f);
  if (!dictionary.has_value()) return f.Fail(std::move(dictionary).error());
  return LexemesBy(*dictionary, f.arg(1).as_string());
}

// There is one parser, which has a name and a number.
bool IsParser(CallFrame& f) {
  if (f.arg(0).kind() == Datum::Kind::kInt) {
    constexpr int64_t kDefaultParser = 3722;  // as in pg_ts_parser
    const int64_t oid = f.arg(0).as_int();
    if (oid == kDefaultParser) return true;
    f.Fail(errors::UndefinedObject("text search parser", std::to_string(oid)));
    return false;
  }
  const std::string_view name = f.arg(0).as_string();
  if (name == "default" || name == "pg_catalog.default") return true;
  f.Fail(errors::UndefinedObject("text search parser", name));
  return false;
}

std::unique_ptr<SetGenerator> TokenTypes(CallFrame& f) {
  if (!IsParser(f)) return nullptr;
  std::vector<Row> rows;
  for (int i = 1; i <= kWordKinds; ++i) {
    const WordKind kind{static_cast<uint8_t>(i)};
    rows.push_back(
        {Datum::Int(i), Datum::String(NameOf(kind)), Datum::String(DescriptionOf(kind))});
  }
  return std::make_unique<ListedRows>(std::move(rows));
}

// A row for each word of a text, as `describe` has it.
class WordRows final : public SetGenerator {
 public:
  using Describe = std::function<Row(const Word&)>;
  WordRows(std::string_view text, Describe describe)
      : text_(text), scanner_(text_), describe_(std::move(describe)) {}
  SqlResult<bool> Next(Row* row) override {
    Word word;
    if (!scanner_.Next(&word)) return false;
    *row = describe_(word);
    return true;
  }

 private:
  const std::string text_;
  WordScanner scanner_;
  const Describe describe_;
};

std::unique_ptr<SetGenerator> Parse(CallFrame& f) {
  if (!IsParser(f)) return nullptr;
  return std::make_unique<WordRows>(f.arg(1).as_string(), [](const Word& word) {
    return Row{Datum::Int(static_cast<int>(word.kind)), Datum::String(word.text)};
  });
}

// What ts_debug() says of a word.
Row DescribeWord(const Word& word, const SearchRules& rules) {
  std::vector<Datum> dictionaries;
  Datum dictionary;
  Datum lexemes;
  for (const uint32_t place : rules.MappingOf(word.kind)) {
    dictionaries.push_back(Datum::Int(rules.dictionaries[place].oid));
    if (!lexemes.is_null()) continue;
    lexemes = LexemesBy(rules.dictionaries[place], word.text);
    if (!lexemes.is_null()) dictionary = dictionaries.back();
  }
  return {Datum::String(NameOf(word.kind)),
          Datum::String(DescriptionOf(word.kind)),
          Datum::String(word.text),
          Datum::FromArray(ArrayValue::Of(kRegDictionaryType, std::move(dictionaries))),
          dictionary,
          lexemes};
}

template <bool kGiven>
std::unique_ptr<SetGenerator> Debug(CallFrame& f) {
  std::optional<SearchRules> own;
  SqlResult<const SearchRules*> config = ConfigurationOfCall(f, kGiven, &own);
  if (!config.has_value()) {
    f.Fail(std::move(config).error());
    return nullptr;
  }
  return std::make_unique<WordRows>(
      f.arg(kGiven ? 1 : 0).as_string(),
      [rules = **config](const Word& word) { return DescribeWord(word, rules); });
}

std::unique_ptr<SetGenerator> UnnestLexemes(CallFrame& f) {
  std::vector<Row> rows;
  for (const TsLexeme& lexeme : LexemesOf(f.arg(0))) {
    std::vector<Datum> positions;
    std::vector<Datum> weights;
    for (size_t i = 0; i < lexeme.size(); ++i) {
      positions.push_back(Datum::Int(PositionOf(lexeme[i])));
      const char weight = static_cast<char>('D' - WeightOf(lexeme[i]));
      weights.push_back(Datum::String(std::string_view(&weight, 1)));
    }
    const bool known = !positions.empty();
    rows.push_back(
        {Datum::String(lexeme.text),
         known ? Datum::FromArray(ArrayValue::Of(kInt2, std::move(positions))) : Datum::Null(),
         known ? TextArray(std::move(weights)) : Datum::Null()});
  }
  return std::make_unique<ListedRows>(std::move(rows));
}

// The function with the configuration as its first argument, and without.
void AddBoth(FunctionList* out, std::string_view name, std::vector<TypeId> params, TypeId result,
             Kernel given, Kernel current) {
  out->push_back(Fn(name, params, result, current, Volatility::kStable));
  params.insert(params.begin(), kConfig);
  out->push_back(Fn(name, std::move(params), result, given));
}

template <QuerySyntax kSyntax>
void AddQueryFunction(FunctionList* out, std::string_view name) {
  AddBoth(out, name, {kText}, kQuery, TextToQuery<true, kSyntax>, TextToQuery<false, kSyntax>);
}

template <TypeId kType>
void AddHeadline(FunctionList* out) {
  for (const std::vector<TypeId>& params :
       {std::vector<TypeId>{kType, kQuery}, std::vector<TypeId>{kType, kQuery, kText}}) {
    AddBoth(out, "ts_headline", params, kType, HeadlineOf<true, kType>, HeadlineOf<false, kType>);
  }
}

template <auto kRank>
void AddRank(FunctionList* out, std::string_view name) {
  for (std::vector<TypeId> params :
       {std::vector<TypeId>{kVector, kQuery}, std::vector<TypeId>{kVector, kQuery, kInt4}}) {
    out->push_back(Fn(name, params, kFloat4, RankOf<kRank>));
    params.insert(params.begin(), kFloat4Array);
    out->push_back(Fn(name, std::move(params), kFloat4, RankOf<kRank>));
  }
}

void AddRows(FunctionList* out, std::string_view name, std::vector<TypeId> params, SetKernel kernel,
             std::vector<std::string_view> columns, std::vector<TypeId> types) {
  FunctionDef def = Fn(name, std::move(params), kRecord, nullptr);
  def.set_kernel = kernel;
  def.set_columns = std::move(columns);
  def.set_types = std::move(types);
  out->push_back(std::move(def));
}

void AddTsVectorFunctions(FunctionList* out) {
  out->push_back(Fn("length", {kVector}, kInt4, Call<kernels::TsLength>));
  out->push_back(Fn("strip", {kVector}, kVector, Call<kernels::TsStrip>));
  out->push_back(Fn("setweight", {kVector, kChar}, kVector, Call<kernels::TsSetWeight>));
  out->push_back(
      Fn("setweight", {kVector, kChar, kTextArray}, kVector, Call<kernels::TsSetWeightOf>));
  out->push_back(Fn("ts_delete", {kVector, kText}, kVector, Call<kernels::TsDelete>));
  out->push_back(Fn("ts_delete", {kVector, kTextArray}, kVector, Call<kernels::TsDeleteAll>));
  out->push_back(Fn("ts_filter", {kVector, kCharArray}, kVector, Call<kernels::TsFilter>));
  out->push_back(Fn("tsvector_to_array", {kVector}, kTextArray, Call<kernels::TsToArray>));
  out->push_back(Fn("array_to_tsvector", {kTextArray}, kVector, Call<kernels::TsFromArray>));
  out->push_back(Op("||", {kVector, kVector}, kVector, Call<kernels::TsConcat>));
  AddRank<Rank>(out, "ts_rank");
  AddRank<RankByCovers>(out, "ts_rank_cd");
}

void AddQueryOperations(FunctionList* out) {
  out->push_back(Fn("numnode", {kQuery}, kInt4, Call<kernels::TsNodes>));
  out->push_back(Fn("querytree", {kQuery}, kText, Call<kernels::TsTree>));
  out->push_back(Fn("ts_rewrite", {kQuery, kQuery, kQuery}, kQuery, Call<RewriteTsQuery>));
  out->back().added_in = ClusterFormat::kBoundRoutines;
  out->push_back(Fn("tsquery_phrase", {kQuery, kQuery}, kQuery, Call<kernels::TsPhrase>));
  out->push_back(Fn("tsquery_phrase", {kQuery, kQuery, kInt4}, kQuery, Call<kernels::TsPhraseAt>));
  out->push_back(Op("&&", {kQuery, kQuery}, kQuery, Call<kernels::TsAnd>));
  out->push_back(Op("||", {kQuery, kQuery}, kQuery, Call<kernels::TsOr>));
  out->push_back(Op("<->", {kQuery, kQuery}, kQuery, Call<kernels::TsPhrase>));
  out->push_back(Op("!!", {kQuery}, kQuery, Call<kernels::TsNot>));
  out->push_back(Op("@>", {kQuery, kQuery}, kBool, Call<kernels::TsContains>, "<@"));
  out->push_back(Op("<@", {kQuery, kQuery}, kBool, Call<kernels::TsContained>, "@>"));
}

}  // namespace

void AddSearchFunctions(FunctionList* out) {
  AddBoth(out, "to_tsvector", {kText}, kVector, TextToVector<true>, TextToVector<false>);
  for (const TypeId json : {kJson, kJsonb}) {
    AddBoth(out, "to_tsvector", {json}, kVector, JsonTextsToVector<true>, JsonTextsToVector<false>);
    AddBoth(out, json == kJson ? "json_to_tsvector" : "jsonb_to_tsvector", {json, kJsonb}, kVector,
            JsonPartsToVector<true>, JsonPartsToVector<false>);
  }
  AddQueryFunction<QuerySyntax::kOperators>(out, "to_tsquery");
  AddQueryFunction<QuerySyntax::kPlain>(out, "plainto_tsquery");
  AddQueryFunction<QuerySyntax::kPhrase>(out, "phraseto_tsquery");
  AddQueryFunction<QuerySyntax::kWeb>(out, "websearch_to_tsquery");
  AddHeadline<kText>(out);
  AddHeadline<kJson>(out);
  AddHeadline<kJsonb>(out);
  AddTsVectorFunctions(out);
  AddQueryOperations(out);
  for (const std::string_view sign : {"@@", "@@@"}) {
    out->push_back(Op(sign, {kVector, kQuery}, kBool, VectorMatches, sign));
    out->push_back(Op(sign, {kQuery, kVector}, kBool, QueryMatches, sign));
  }
  for (const TypeId query : {kQuery, kText}) {
    FunctionDef def =
        Op("@@", {kText, query}, kBool, query == kQuery ? TextMatches<true> : TextMatches<false>);
    def.volatility = Volatility::kStable;
    out->push_back(std::move(def));
  }
  out->push_back(Fn("get_current_ts_config", {}, kConfig, CurrentConfig, Volatility::kStable));
  out->push_back(Fn("ts_lexize", {kRegDictionaryType, kText}, kTextArray, Lexize));
  for (const TypeId parser : {kText, kOid}) {
    AddRows(out, "ts_token_type", {parser}, TokenTypes, {"tokid", "alias", "description"},
            {kInt4, kText, kText});
    AddRows(out, "ts_parse", {parser, kText}, Parse, {"tokid", "token"}, {kInt4, kText});
  }
  AddRows(out, "unnest", {kVector}, UnnestLexemes, {"lexeme", "positions", "weights"},
          {kText, kInt2Array, kTextArray});
  const std::vector<std::string_view> columns = {"alias",        "description", "token",
                                                 "dictionaries", "dictionary",  "lexemes"};
  const std::vector<TypeId> types = {
      kText, kText, kText, kRegDictionaryArrayType, kRegDictionaryType, kTextArray};
  AddRows(out, "ts_debug", {kConfig, kText}, Debug<true>, columns, types);
  AddRows(out, "ts_debug", {kText}, Debug<false>, columns, types);
  out->back().volatility = Volatility::kStable;
}

}  // namespace steno::sql
