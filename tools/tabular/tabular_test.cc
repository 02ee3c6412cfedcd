// Runs testdata/*.td, in input mode.
//   import [as=ENCODING] [mark] [crlf] [encoding=E] [separator=S] [header=on|off]
//          [decimal=point|comma] [dates=day-first|month-first] [key=(a, b)] [text=(a, b)]
//          [total=on|off] [into=(name:oid, ...)] [verbatim] [member=NAME] [remarks]
//          [header_line=N] [skip_errors] [units=on|off] [quotes=on|off]
//     The input is a file: stored in ENCODING, with a byte-order mark, with CRLF. Prints how it is
//     read, the questions, or the table, COPY's data and the rows that are refused; with
//     `remarks` also what is skipped and rewritten.
//   number decimal=point|comma | moment dates=day-first|month-first | name
//     Each input line is a value; prints what is made of it.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <iconv.h>

#include <sstream>
#include <string>

#include "tabular/moment.h"
#include "tabular/names.h"
#include "tabular/number.h"
#include "tabular/proposal.h"
#include "tabular/rows_as_copy.h"
#include "tabular/source.h"
#include "testing/datadriven.h"

namespace steno::tabular {
namespace {

std::string Encode(std::string text, const std::string& encoding) {
  const iconv_t converter = iconv_open(encoding.c_str(), "UTF-8");
  std::string out(text.size() * 4 + 4, '\0');
  char* in = text.data();
  size_t left = text.size();
  char* to = out.data();
  size_t room = out.size();
  EXPECT_NE(iconv(converter, &in, &left, &to, &room), static_cast<size_t>(-1)) << text;
  iconv_close(converter);
  out.resize(out.size() - room);
  return out;
}

std::string BytesOf(const datadriven::Command& command) {
  std::string text = command.input;
  if (command.Flag("crlf")) {
    for (size_t at = 0; (at = text.find('\n', at)) != std::string::npos; at += 2) {
      text.insert(at, 1, '\r');
    }
  }
  if (command.Flag("mark")) text.insert(0, "\ufeff");
  return Encode(text, command.Arg("as", "UTF-8"));
}

char DecimalOf(const datadriven::Command& command) {
  return command.Arg("decimal") == "comma" ? ',' : '.';
}

DateOrder DatesOf(const datadriven::Command& command) {
  return command.Arg("dates") == "day-first" ? DateOrder::kDayFirst : DateOrder::kMonthFirst;
}

ProposalOptions ProposalOptionsOf(const datadriven::Command& command) {
  ProposalOptions options;
  if (command.Has("decimal")) options.decimal = DecimalOf(command);
  if (command.Has("dates")) options.dates = DatesOf(command);
  if (command.Has("key")) options.key = command.ListArg("key");
  options.skips_errors = command.Flag("skip_errors");
  options.text = command.ListArg("text");
  return options;
}

std::vector<ExistingColumn> ExistingOf(const datadriven::Command& command) {
  std::vector<ExistingColumn> columns;
  for (const std::string& text : command.ListArg("into")) {
    const size_t colon = text.find(':');
    columns.push_back(
        {text.substr(0, colon), {static_cast<sql::TypeId>(std::stoi(text.substr(colon + 1)))}});
  }
  return columns;
}

std::string DescribeSource(const Source& source) {
  std::string out = source.encoding();
  if (source.is_json()) {
    out += ", JSON";
  } else {
    const Layout& layout = source.layout();
    const char separator = layout.dialect.separator;
    out += separator == '\t' ? ", tabs" : fmt::format(", '{}'", separator);
    if (layout.has_names) out += fmt::format(", names in line {}", layout.first_line);
  }
  out += '\n';
  return out;
}

std::string Import(const datadriven::Command& command) {
  SourceOptions options;
  options.encoding = command.Arg("encoding", "");
  if (command.Has("separator")) options.separator = ParseSeparator(command.Arg("separator"));
  if (command.Has("header")) options.has_names = command.Arg("header") == "on";
  options.header_line = std::stoi(command.Arg("header_line", "0"));
  if (command.Has("quotes")) options.quotes = command.Arg("quotes") == "on";
  Margins margins;
  if (command.Has("units")) margins.has_units = command.Arg("units") == "on";
  options.verbatim = command.Flag("verbatim");
  options.member = command.Arg("member", "");
  const bool remarks = command.Flag("remarks");
  const std::string bytes = BytesOf(command);
  const ProposalOptions wishes = ProposalOptionsOf(command);
  const std::vector<ExistingColumn> existing = ExistingOf(command);
  Source source;
  const std::string error = source.Open(bytes, options);
  if (!error.empty()) return "error: " + error + "\n";
  if (source.question().has_value()) return "? " + DescribeQuestion(*source.question()) + "\n";
  std::string out = DescribeSource(source);
  if (command.Has("total")) {
    // As somebody does who is asked.
    LookAtRows(&source, margins, [](size_t) {});
    margins.has_total = command.Arg("total") == "on";
  }
  const Survey survey = LookAtRows(&source, margins, [](size_t) {});
  if (!survey.error.empty()) return out + "error: " + survey.error + "\n";
  if (survey.units_line != 0) out += fmt::format("units in line {}\n", survey.units_line);
  if (survey.question.has_value()) return out + "? " + DescribeQuestion(*survey.question) + "\n";
  Proposal proposal{.table = "t", .columns = {}, .key = {}, .questions = {}};
  const std::string problem = existing.empty() ? ProposeTable(survey, wishes, &proposal)
                                               : FitIntoTable(survey, wishes, existing, &proposal);
  if (!problem.empty()) return out + "error: " + problem + "\n";
  for (const Question& question : proposal.questions)
    out += "? " + DescribeQuestion(question) + "\n";
  if (!proposal.questions.empty()) return out;
  if (existing.empty()) out += CreateStatements(proposal);
  LineMap lines;
  Rewrites rewrites(!existing.empty());
  const std::string end = CopyRows(source, proposal,
                                   {.on_text =
                                        [&](std::string_view text) {
                                          out += text;
                                          return true;
                                        },
                                    .on_refused =
                                        [&](const Row& row, const std::string& why) {
                                          out += fmt::format("line {}: {}\n", row.line, why);
                                        }},
                                   &lines, &rewrites);
  for (const auto& said : {source.Remarks(), proposal.remarks, rewrites.Describe()}) {
    if (remarks && !said.empty()) out += fmt::format("{}\n", fmt::join(said, "\n"));
  }
  return end.empty() ? out : out + "error: " + end + "\n";
}

std::string ReadLine(const datadriven::Command& command, const std::string& line) {
  if (command.name == "name") return MakeName(line);
  if (command.name == "moment") {
    const auto moment = ReadMoment(line, DatesOf(command));
    return moment.has_value() ? moment->text : "none";
  }
  const auto number = ReadNumber(line, DecimalOf(command));
  if (!number.has_value()) return IsCode(line) ? "code" : "none";
  return number->text + (number->whole ? " whole" : "");
}

class TabularRunner : public datadriven::Runner {
 public:
  Mode mode() const override { return Mode::kInput; }

  std::string Run(const datadriven::Command& command) override {
    if (command.name == "import") return Import(command);
    if (command.name != "number" && command.name != "moment" && command.name != "name") {
      return command.Unknown();
    }
    std::string out;
    std::istringstream in(command.input);
    for (std::string line; std::getline(in, line);) {
      out += fmt::format("{} -> {}\n", line, ReadLine(command, line));
    }
    return out;
  }
};

STENO_REGISTER_DATA_TESTS(Tabular, "testdata", TabularRunner);

TEST(Source, NamesTheFirstLineThatIsNotUtf8) {
  for (const char* bytes : {"a\nb\n\xe9\n", "a\r\nb\r\n\xe9", "a\rb\r\xe9\r"}) {
    Source source;
    EXPECT_TRUE(source.Open(bytes, {}).starts_with("line 3 is not UTF-8 text: byte 0xe9")) << bytes;
    EXPECT_TRUE(source.needs_flag());
  }
}

TEST(LineMap, FindsTheLinesOfTheFile) {
  LineMap lines;
  for (const int64_t line : {3, 4, 7, 8, 9, 20}) lines.Add(line);
  EXPECT_EQ(lines.Find(0), 0);
  EXPECT_EQ(lines.Find(1), 3);
  EXPECT_EQ(lines.Find(2), 4);
  EXPECT_EQ(lines.Find(3), 7);
  EXPECT_EQ(lines.Find(5), 9);
  EXPECT_EQ(lines.Find(6), 20);
  EXPECT_EQ(lines.Find(7), 0);
}

}  // namespace
}  // namespace steno::tabular
