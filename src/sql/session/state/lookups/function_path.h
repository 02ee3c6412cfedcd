#pragma once

#include <string>
#include <vector>

namespace steno::sql {

// The search_path of a function's SET clause. It hides the setting while the function runs:
// changing the setting itself would outdate all plans of the session at each call.
struct FunctionPath {
  std::string text;                  // as SHOW prints it
  std::vector<std::string> schemas;  // with "$user" resolved
  bool is_lasting = false;           // there was a plain SET, so it outlasts the function

  friend auto operator<=>(const FunctionPath&, const FunctionPath&) = default;
};

}  // namespace steno::sql
