// What a file leaves open: a value that can be read in two ways, and the flag that decides it.
#pragma once

#include <string>
#include <vector>

#include "tabular/row.h"

namespace steno::tabular {

struct Question {
  struct Answer {
    std::string flag;  // without dashes
    std::string value;
    std::string meaning;  // what the example is then
  };
  std::string example;
  std::string place;  // of the example: `line 3, column "due"`
  std::vector<Answer> answers;
};

Question AskAboutRow(const Row& row, std::vector<Question::Answer> answers);

// In one line, with the flags: how a program that nobody watches refuses the file.
std::string DescribeQuestion(const Question& question);

}  // namespace steno::tabular
