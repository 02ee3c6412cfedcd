// Answers to what a file leaves open: from whoever sits at the terminal, or not at all.
#pragma once

#include <optional>

#include "tabular/question.h"

namespace steno::import {

// Whether somebody can answer.
bool IsWatched();

// Returns nullopt if the terminal was closed.
std::optional<tabular::Question::Answer> Ask(const tabular::Question& question);

}  // namespace steno::import
