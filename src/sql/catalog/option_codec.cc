#include "sql/catalog/option_codec.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "absl/strings/numbers.h"
#include "sql/catalog/foreign_key_switch.h"
#include "sql/catalog/rows/index_method.h"

namespace steno::sql {
namespace {

// SQL cannot write this name.
constexpr std::string_view kStreamedOption = "\xffstreamed";
constexpr std::string_view kLogInTablespace = "tablespace";
// Its value is the two numbers of TextRules, with a space between.
constexpr std::string_view kTextRulesOption =
    "\xff"
    "collation";
// Precedes the id of an index, a space, and the name of one of its options.
constexpr std::string_view kIndexOption = "\xffindex ";

std::string PrefixOfOptions(const IndexDescriptor& index) {
  return std::string(kIndexOption) + std::to_string(index.id) + " ";
}

void UnpackIndexOption(const std::string& name, const std::string& value, TableDescriptor* table) {
  for (IndexDescriptor& index : table->indexes) {
    const std::string prefix = PrefixOfOptions(index);
    if (name.starts_with(prefix)) index.options.emplace_back(name.substr(prefix.size()), value);
  }
}

void UnpackTextRules(const std::string& value, TextRules* rules) {
  char* rest = nullptr;
  rules->order = static_cast<Collation>(std::strtoul(value.c_str(), &rest, 10));
  rules->letters = static_cast<Collation>(std::strtoul(rest, nullptr, 10));
}

}  // namespace

NamedValues PackTableOptions(const TableDescriptor& table) {
  NamedValues fields;
  if (!table.enforces_foreign_keys) fields.push_back(ForeignKeysOffOption());
  if (table.streamed) {
    fields.emplace_back(kStreamedOption, table.logs_in_tablespace ? kLogInTablespace : "");
  }
  NamedValues stored = table.stored_order.Merge(std::move(fields), table.options);
  for (const IndexDescriptor& index : table.indexes) {
    if (IsVectorMethod(MethodOf(index).name)) continue;
    for (const auto& [name, value] : index.options)
      stored.emplace_back(PrefixOfOptions(index) + name, value);
  }
  if (const TextRules& rules = table.text_rules; rules != TextRules()) {
    stored.emplace_back(kTextRulesOption, std::to_string(static_cast<uint32_t>(rules.order)) + " " +
                                              std::to_string(static_cast<uint32_t>(rules.letters)));
  }
  return stored;
}

void UnpackTableOptions(NamedValues stored, TableDescriptor* table) {
  const auto rules = std::ranges::find(stored, kTextRulesOption, &NamedValues::value_type::first);
  if (rules != stored.end()) {
    UnpackTextRules(rules->second, &table->text_rules);
    stored.erase(rules);
  }
  for (const auto& [name, value] : stored) UnpackIndexOption(name, value, table);
  std::erase_if(stored, [](const auto& option) { return option.first.starts_with(kIndexOption); });
  const NamedValues fields = table->stored_order.Extract(
      [](const auto& option) {
        return option.first == kStreamedOption || option == ForeignKeysOffOption();
      },
      &stored);
  for (const auto& [name, value] : fields) {
    if (name == kStreamedOption) {
      table->streamed = true;
      table->logs_in_tablespace = value == kLogInTablespace;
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

}  // namespace steno::sql
