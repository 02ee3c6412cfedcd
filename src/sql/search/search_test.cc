// Runs testdata/*.td, whose expectations come from PostgreSQL 15. Each line of input is a case; the
// first line is the command:
//   words                 the kinds and texts of all words: ts_parse()
//   vector CONFIG         to_tsvector()
//   query CONFIG SYNTAX   to_tsquery() and, by `plain`, `phrase` and `web`, its kin
//   match CONFIG          TEXT | QUERY: the query, whether it matches, ts_rank and ts_rank_cd
//   headline CONFIG       TEXT | QUERY | OPTIONS
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>
#include <vector>

#include "sql/search/documents.h"
#include "sql/search/headline.h"
#include "sql/search/match.h"
#include "sql/search/rank.h"
#include "sql/types/io.h"
#include "testing/datadriven.h"

namespace steno::sql {
namespace {

std::string Shown(TypeId type, const SqlResult<Datum>& value) {
  if (!value.has_value()) return value.error().sqlstate + " " + value.error().message;
  return TextOut(Type{type}, *value).value();
}

std::vector<std::string> Parts(const std::string& line) {
  std::vector<std::string> parts;
  for (size_t begin = 0; begin <= line.size();) {
    const size_t end = std::min(line.find(" | ", begin), line.size());
    parts.push_back(line.substr(begin, end - begin));
    begin = end + 3;
  }
  parts.resize(std::max<size_t>(parts.size(), 3));
  return parts;
}

class SearchRunner final : public datadriven::Runner {
 public:
  Mode mode() const override { return Mode::kInput; }

  std::string Run(const datadriven::Command& command) override {
    const SearchRules* const config =
        command.words() == 0 ? nullptr
                             : BuiltinSearchRules(SearchConfigOf(command.Word(0)).value()->oid);
    const std::string syntax = command.name == "query" ? command.Word(1) : "";
    std::istringstream lines(command.input);
    std::string out;
    for (std::string line; std::getline(lines, line);) {
      if (command.name == "words") {
        out += Words(line);
      } else if (command.name == "vector") {
        out += Shown(kTsVectorType, ToTsVector(*config, line, &notes_));
      } else if (command.name == "query") {
        out += Shown(kTsQueryType, ToTsQuery(*config, line, SyntaxOf(syntax), &notes_));
      } else if (command.name == "match") {
        out += Match(*config, Parts(line));
      } else if (command.name == "headline") {
        out += HeadlineFor(*config, Parts(line));
      } else {
        return command.Unknown();
      }
      out += "\n";
    }
    return out;
  }

 private:
  static QuerySyntax SyntaxOf(const std::string& name) {
    return name == "plain"    ? QuerySyntax::kPlain
           : name == "phrase" ? QuerySyntax::kPhrase
           : name == "web"    ? QuerySyntax::kWeb
                              : QuerySyntax::kOperators;
  }

  static std::string Words(const std::string& line) {
    std::string out;
    WordScanner scanner(line);
    for (Word word; scanner.Next(&word);) {
      out += fmt::format("{}{}:{}", out.empty() ? "" : "|", NameOf(word.kind), word.text);
    }
    return out;
  }

  std::string Match(const SearchRules& config, const std::vector<std::string>& parts) {
    const Datum document = ToTsVector(config, parts[0], &notes_).value();
    const SqlResult<Datum> query = ToTsQuery(config, parts[1], QuerySyntax::kOperators, &notes_);
    if (!query.has_value()) return Shown(kTsQueryType, query);
    const std::vector<TsLexeme> lexemes = LexemesOf(document);
    const TsItems items = ItemsOf(*query);
    std::string out = Matches(lexemes, items) ? "t" : "f";
    for (const float rank :
         {Rank(kRankWeights, lexemes, items, 0), RankByCovers(kRankWeights, lexemes, items, 0)}) {
      out += " ";
      AppendFloat4(rank, 1, &out);
    }
    return out;
  }

  static std::string HeadlineFor(const SearchRules& config, const std::vector<std::string>& parts) {
    SearchNotes notes;
    const Datum query = ToTsQuery(config, parts[1], QuerySyntax::kOperators, &notes).value();
    const SqlResult<HeadlineOptions> options = ReadHeadlineOptions(parts[2]);
    if (!options.has_value()) return options.error().sqlstate + " " + options.error().message;
    return Headline(config, parts[0], ItemsOf(query), *options);
  }

  SearchNotes notes_;
};

STENO_REGISTER_DATA_TESTS(Search, "testdata", SearchRunner);

// Each @ may stand before the host of an address, which is looked for at once.
TEST(Words, TakeAnyNumberOfAddressSigns) {
  constexpr int kCount = 200'000;
  std::string text;
  for (int i = 0; i < kCount; ++i) text += "a1@";
  int words = 0;
  WordScanner scanner(text);
  for (Word word; scanner.Next(&word);) words += word.kind == WordKind::kNumWord ? 1 : 0;
  EXPECT_EQ(words, kCount);
}

}  // namespace
}  // namespace steno::sql
