// Runs the text in backquotes within the argument of a backslash command, as psql does.
#pragma once

#include <string>
#include <string_view>

#include "shell/substitute.h"

namespace steno::shell {

// Takes `command` off the front of *in, runs it in the system's shell, and appends its output to
// *out without the last newline. :name stands for a variable, and :'name' for one that is quoted
// for that shell. Returns the error, or an empty string. The command's exit status is ignored.
std::string TakeBackquoted(std::string_view* in, const VariableLookup& variables, std::string* out);

}  // namespace steno::shell
