#include "import/dialogue.h"

#include <fmt/format.h>
#include <unistd.h>

#include <charconv>
#include <cstdio>
#include <iostream>

namespace steno::import {

bool IsWatched() {
  return isatty(STDIN_FILENO) != 0 && isatty(STDERR_FILENO) != 0;
}

std::optional<tabular::Question::Answer> Ask(const tabular::Question& question) {
  std::string text = fmt::format("{}: {} can be read in {} ways:\n", question.place,
                                 question.example, question.answers.size());
  for (size_t i = 0; i < question.answers.size(); ++i) {
    const tabular::Question::Answer& answer = question.answers[i];
    text += fmt::format("  {}  {}  (--{}={})\n", i + 1, answer.meaning, answer.flag, answer.value);
  }
  std::fputs(text.c_str(), stderr);
  for (;;) {
    std::fputs("Which one? ", stderr);
    std::string line;
    if (!std::getline(std::cin, line)) return std::nullopt;
    size_t chosen = 0;
    const auto [end, error] = std::from_chars(line.data(), line.data() + line.size(), chosen);
    const bool is_one = error == std::errc() && end == line.data() + line.size() && chosen > 0 &&
                        chosen <= question.answers.size();
    if (is_one) return question.answers[chosen - 1];
  }
}

}  // namespace steno::import
