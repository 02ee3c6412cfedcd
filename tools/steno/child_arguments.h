// The command line of a program that a subcommand runs.
#pragma once

#include <string>
#include <vector>

#include <CLI/CLI.hpp>

namespace steno::tool {

// Takes all remaining positional arguments verbatim. CLI11 would split an "extra" argument such as
// [a,b] into a list, so the option expects any number of ordinary ones instead.
inline CLI::Option* AddChildArguments(CLI::App* command, std::vector<std::string>* arguments,
                                      const std::string& help) {
  constexpr int kAny = CLI::detail::expected_max_vector_size;
  return command->add_option("command", *arguments, help)
      ->expected(kAny, kAny)
      ->allow_extra_args(false)
      ->take_all();
}

}  // namespace steno::tool
