// Functions that are other names of a function or an operator. Definitions of aggregates, operators
// and indexes name them.
#include <algorithm>

#include "base/check.h"
#include "sql/expr/function_lists.h"
#include "sql/types/geometry/shape.h"
#include "sql/types/hstore.h"

namespace steno::sql {

void AddFunctionAliases(FunctionList* out) {
  using enum TypeId;
  const auto alias = [out](std::string_view name, std::string_view original,
                           const std::vector<TypeId>& params) {
    const auto found = std::ranges::find_if(
        *out, [&](const FunctionDef& def) { return def.name == original && def.params == params; });
    CHECK(found != out->end()) << original;
    FunctionDef def = *found;
    def.name = name;
    def.is_operator = false;
    def.commutator = def.negator = {};
    out->push_back(std::move(def));
  };
  for (const TypeId left : {kText, kName, kBytea}) {
    alias("like", "~~", {left, left == kName ? kText : left});
    alias("notlike", "!~~", {left, left == kName ? kText : left});
  }
  alias("textlen", "length", {kText});
  alias("getpgusername", "current_user", {});
  alias("isexists", "exist", {kHstoreType, kText});
  alias("isdefined", "defined", {kHstoreType, kText});
  alias("tconvert", "hstore", {kText, kText});
  alias("circle_center", "@@", {kCircleType});
  alias("poly_center", "@@", {kPolygonType});
}

}  // namespace steno::sql
