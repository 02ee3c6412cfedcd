#include "sql/schema/index/vector_definition.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "absl/strings/numbers.h"
#include "base/status_macros.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/catalog/rows/vector_classes.h"
#include "sql/types/bit_string.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

struct VectorOption {
  std::string_view method;  // empty: both
  std::string_view name;
  int lowest;
  int highest;
};
constexpr VectorOption kVectorOptions[] = {{"hnsw", "m", 2, 100},
                                           {"hnsw", "ef_construction", 4, 1000},
                                           {"ivfflat", "lists", 1, 32768},
                                           {"", "cell_size", 2, 8192}};

SqlResult<int> VectorOptionValue(std::string_view method, const ast::Option& option) {
  const auto* const known = std::ranges::find_if(kVectorOptions, [&](const VectorOption& one) {
    return one.name == option.name && (one.method.empty() || one.method == method);
  });
  if (known == std::end(kVectorOptions)) {
    return errors::InvalidParameterValue(fmt::format("unrecognized parameter \"{}\"", option.name));
  }
  const std::string text = option.value == ast::Option::Value::kNone ? "true" : option.text;
  double value = 0;
  if (!absl::SimpleAtod(text, &value) || !std::isfinite(value)) {
    return errors::InvalidParameterValue(
        fmt::format("invalid value for integer option \"{}\": {}", option.name, text));
  }
  value = std::nearbyint(value);
  if (value >= known->lowest && value <= known->highest) return static_cast<int>(value);
  return errors::InvalidParameterValue(
             fmt::format("value {} out of bounds for option \"{}\"", text, option.name))
      .WithDetail(fmt::format("Valid values are between \"{}\" and \"{}\".", known->lowest,
                              known->highest));
}

SqlStatus CheckVectorIndexForm(const ast::CreateIndexStatement& create) {
  const ast::IndexElement& element = create.elements[0];
  std::string_view lacking;
  if (element.nulls != ast::SortItem::Nulls::kDefault) lacking = "NULLS FIRST/LAST options";
  if (element.direction != ast::SortItem::Direction::kDefault) lacking = "ASC/DESC options";
  if (create.elements.size() > 1) lacking = "multicolumn indexes";
  if (!create.include.empty()) lacking = "included columns";
  if (lacking.empty()) return {};
  return errors::FeatureNotSupported(
      fmt::format("access method \"{}\" does not support {}", create.method, lacking));
}

}  // namespace

SqlResult<std::string> VectorIndexClass(std::string_view method, std::string_view operator_class,
                                        Type type) {
  const uint32_t method_oid = method == kHnswMethod.name ? kHnswMethod.oid : kIvfflatMethod.oid;
  const OperatorClass* const found = FindVectorClass(method_oid, operator_class, type.id);
  if (found == nullptr && operator_class.empty()) {
    return errors::Make(sqlstate::kUndefinedObject,
                        fmt::format("data type {} has no default operator class for access method "
                                    "\"{}\"",
                                    FormatType(type.id), method))
        .WithHint(
            "You must specify an operator class for the index or define a default operator class "
            "for the data type.");
  }
  if (found == nullptr) {
    return errors::Make(sqlstate::kUndefinedObject,
                        fmt::format("operator class \"{}\" does not exist for access method \"{}\"",
                                    operator_class, method));
  }
  if (found->type == kBitType && type.id == kVarbitType) {
    return errors::FeatureNotSupported(fmt::format("type not supported for {} index", method));
  }
  if (found->type != type.id) {
    return errors::DatatypeMismatch(fmt::format(
        "operator class \"{}\" does not accept data type {}", found->name, FormatType(type.id)));
  }
  if (type.typmod < 0) return errors::InvalidParameterValue("column does not have dimensions");
  return found->is_default ? std::string() : std::string(found->name);
}

SqlResult<std::vector<std::pair<std::string, std::string>>> VectorIndexOptions(
    const ast::CreateIndexStatement& create) {
  RETURN_IF_ERROR(CheckVectorIndexForm(create));
  std::vector<std::pair<std::string, std::string>> options;
  std::map<std::string, int> values = {{"m", 16}, {"ef_construction", 64}};
  for (const ast::Option& option : create.storage) {
    const auto is_same = [&](const auto& other) { return other.first == option.name; };
    if (std::ranges::any_of(options, is_same)) {
      return errors::InvalidParameterValue(
          fmt::format("parameter \"{}\" specified more than once", option.name));
    }
    ASSIGN_OR_RETURN(values[option.name], VectorOptionValue(create.method, option));
    options.emplace_back(option.name, std::to_string(values[option.name]));
  }
  // These two have no effect, but a dump has to load into pgvector.
  if (values["ef_construction"] < 2 * values["m"]) {
    return errors::InvalidParameterValue("ef_construction must be greater than or equal to 2 * m");
  }
  return options;
}

}  // namespace steno::sql
