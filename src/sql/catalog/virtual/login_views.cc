#include "sql/catalog/virtual/login_views.h"

#include <initializer_list>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "monitor/tables.h"

namespace steno::sql {
namespace {

enum class RuleCell { kNumber, kText, kList };
using RuleColumns = std::initializer_list<std::pair<std::string_view, RuleCell>>;

Datum DatumOfRuleCell(RuleCell kind, const std::string& cell) {
  if (kind == RuleCell::kText) return Datum::String(cell);
  if (kind == RuleCell::kNumber) return Datum::Int(static_cast<int64_t>(monitor::NumberIn(cell)));
  std::vector<Datum> elements;
  for (const absl::string_view element : absl::StrSplit(cell, '\n')) {
    elements.push_back(Datum::String(std::string(element)));
  }
  return Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(elements)));
}

// `columns` are in the order of the cells; see auth/rules/rule_rows.h.
void FillRuleRows(const VirtualContext& context, const std::string& view, RuleColumns columns,
                  RowMaker& row) {
  const monitor::Tables& tables = context.server.monitor;
  const auto found = tables.find(view);
  if (found == tables.end()) return;
  for (const monitor::TextRow& cells : found->second) {
    size_t next = 0;
    for (const auto& [name, kind] : columns) {
      const std::string& cell = cells.at(next++);
      if (!cell.empty()) row.Set(name, DatumOfRuleCell(kind, cell));
    }
    row.Emit();
  }
}

void FillHbaRules(const VirtualContext& context, RowMaker& row) {
  using enum RuleCell;
  FillRuleRows(context, "pg_hba_file_rules",
               {{"line_number", kNumber},
                {"type", kText},
                {"database", kList},
                {"user_name", kList},
                {"address", kText},
                {"netmask", kText},
                {"auth_method", kText},
                {"options", kList},
                {"error", kText},
                {"rule_number", kNumber},
                {"file_name", kText}},
               row);
}

void FillIdentMappings(const VirtualContext& context, RowMaker& row) {
  using enum RuleCell;
  FillRuleRows(context, "pg_ident_file_mappings",
               {{"line_number", kNumber},
                {"map_name", kText},
                {"sys_name", kText},
                {"pg_username", kText},
                {"error", kText},
                {"map_number", kNumber},
                {"file_name", kText}},
               row);
}

constexpr NamedFiller kLoginViewFillers[] = {
    {"pg_catalog", "pg_hba_file_rules", FillHbaRules},
    {"pg_catalog", "pg_ident_file_mappings", FillIdentMappings},
};

}  // namespace

std::span<const NamedFiller> LoginViewFillers() {
  return kLoginViewFillers;
}

}  // namespace steno::sql
