#include "sql/catalog/option_codec.h"

#include <utility>

#include "sql/catalog/foreign_key_switch.h"
#include "sql/catalog/rows/index_method.h"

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
  if (index.method == IndexMethodId::kBtree) return column.operator_class;
  return std::string(MethodOf(index).name) + " " + column.operator_class;
}

std::string UnpackOperatorClass(const std::string& stored, IndexMethodId* method) {
  const size_t end = stored.find(' ');
  const auto found =
      end == std::string::npos ? std::nullopt : FindIndexMethod(stored.substr(0, end));
  if (!found.has_value()) return stored;
  *method = *found;
  return stored.substr(end + 1);
}

}  // namespace steno::sql
