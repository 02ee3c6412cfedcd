// Splits the text of a regprocedure or regoperator into a name and the names of types. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace steno::sql {

struct SignatureText {
  std::vector<std::string> name;  // as SplitRelationName returns it
  // Parts of the text; nullopt if it has no parentheses.
  std::optional<std::vector<std::string_view>> types;
};

// Ignores commas and parentheses in quoted names and type modifiers.
SignatureText SplitSignature(std::string_view text);

}  // namespace steno::sql
