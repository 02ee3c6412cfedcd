#include "sql/catalog/option_codec.h"

#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sql/catalog/foreign_key_switch.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

// SQL cannot write this name.
constexpr std::string_view kStreamedOption = "\xffstreamed";

}  // namespace

NamedValues PackTableOptions(const TableDescriptor& table) {
  NamedValues fields;
  if (!table.enforces_foreign_keys) fields.push_back(ForeignKeysOffOption());
  if (table.streamed) fields.emplace_back(kStreamedOption, "");
  return table.stored_order.Merge(std::move(fields), table.options);
}

void UnpackTableOptions(NamedValues stored, TableDescriptor* table) {
  const NamedValues fields = table->stored_order.Extract(
      [](const auto& option) {
        return option.first == kStreamedOption || option == ForeignKeysOffOption();
      },
      &stored);
  for (const auto& [name, value] : fields) {
    if (name == kStreamedOption) {
      table->streamed = true;
    } else {
      table->enforces_foreign_keys = false;
    }
  }
  table->options = std::move(stored);
}

std::string PackOperatorClass(const IndexDescriptor& index, const IndexColumn& column) {
  std::string stored;
  if (index.method != IndexMethodId::kBtree) stored = std::string(MethodOf(index).name) + " ";
  if (column.collation != 0) stored += std::to_string(column.collation) + ":";
  return stored + column.operator_class;
}

void UnpackOperatorClass(std::string stored, IndexMethodId* method, IndexColumn* column) {
  const size_t end = stored.find(' ');
  const auto found =
      end == std::string::npos ? std::nullopt : FindIndexMethod(stored.substr(0, end));
  if (found.has_value()) {
    *method = *found;
    stored.erase(0, end + 1);
  }
  const size_t colon = stored.find(':');
  if (colon != std::string::npos && absl::SimpleAtoi(stored.substr(0, colon), &column->collation))
    stored.erase(0, colon + 1);
  column->operator_class = std::move(stored);
}

NamedValues::value_type UnpackRoutineSetting(std::string name, std::string value) {
  constexpr char kPath[] = "search_path";
  if (name == kPath || !absl::EqualsIgnoreCase(name, kPath))
    return {std::move(name), std::move(value)};
  // FROM CURRENT has stored the quotes.
  if (absl::StrContains(value, '"')) return {kPath, std::move(value)};
  std::vector<std::string> schemas = absl::StrSplit(value, ',', absl::SkipWhitespace());
  for (std::string& schema : schemas) {
    absl::StripAsciiWhitespace(&schema);
    schema = QuoteIdentifier(schema);
  }
  return {kPath, absl::StrJoin(schemas, ", ")};
}

}  // namespace steno::sql
