#include "tabular/question.h"

#include <fmt/format.h>

#include <utility>

#include "tabular/column_facts.h"

namespace steno::tabular {

Question AskAboutRow(const Row& row, std::vector<Question::Answer> answers) {
  const std::string quoted = Excerpt(row.source);
  return {.example = quoted.substr(1, quoted.size() - 2),
          .place = fmt::format("line {}", row.line),
          .answers = std::move(answers)};
}

std::string DescribeQuestion(const Question& question) {
  std::string out = fmt::format("{}: \"{}\" can be read in {} ways: ", question.place,
                                question.example, question.answers.size());
  for (size_t i = 0; i < question.answers.size(); ++i) {
    const Question::Answer& answer = question.answers[i];
    const char* const between = i == 0 ? "" : i + 1 == question.answers.size() ? " or " : ", ";
    out += fmt::format("{}{} (--{}={})", between, answer.meaning, answer.flag, answer.value);
  }
  return out;
}

}  // namespace steno::tabular
