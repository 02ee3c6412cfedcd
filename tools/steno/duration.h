// Flags that are a time: 500ms, 10s, 5m, 2h, 30d; a bare number is seconds.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "steno/command.h"

namespace steno::tool {

// `ms` outlives the command.
inline CLI::Option* AddDuration(CLI::App* command, const std::string& name, int64_t* ms,
                                const std::string& help) {
  const auto set = [ms](const std::string& text) {
    static const std::map<std::string, int64_t> units = {
        {"ms", 1}, {"s", 1000}, {"", 1000}, {"m", 60'000}, {"h", 3'600'000}, {"d", 86'400'000}};
    constexpr size_t kDigitsMax = 9;
    const size_t digits = text.find_first_not_of("0123456789");
    const std::string number = text.substr(0, digits);
    const auto unit = units.find(digits == std::string::npos ? "" : text.substr(digits));
    if (number.empty() || number.size() > kDigitsMax || unit == units.end()) {
      throw CLI::ValidationError(text, "is no time such as 500ms, 10s, 5m, 2h or 30d");
    }
    *ms = std::stoll(number) * unit->second;
  };
  return command->add_option_function<std::string>("--" + name, set, help)->type_name("TIME");
}

}  // namespace steno::tool
