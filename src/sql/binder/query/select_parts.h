// Helpers of SelectBinder that need none of its state. Internal to the module.
#pragma once

#include <algorithm>
#include <memory>
#include <utility>

#include "sql/binder/query_binder.h"

namespace steno::sql {

inline LogicalPtr FilterOf(LogicalPtr input, ExprPtr predicate) {
  auto filter = std::make_unique<LogicalFilter>();
  filter->columns = input->columns;
  filter->predicate = std::move(predicate);
  filter->inputs.push_back(std::move(input));
  return filter;
}

// The scan that gives the column; null: none does.
inline LogicalScan* ScanOf(LogicalNode* node, ColumnId column) {
  if (node->kind == LogicalKind::kScan) {
    auto& scan = As<LogicalScan>(*node);
    return std::ranges::count(scan.columns, column) > 0 ? &scan : nullptr;
  }
  for (const LogicalPtr& input : node->inputs) {
    if (LogicalScan* const found = ScanOf(input.get(), column)) return found;
  }
  return nullptr;
}

// (row).*
inline bool ShowsAllFields(const ast::Expr& e) {
  return e.kind == ast::ExprKind::kIndirection &&
         ast::As<ast::Indirection>(e).steps.back().type == ast::Indirection::Step::Type::kStar;
}

}  // namespace steno::sql
