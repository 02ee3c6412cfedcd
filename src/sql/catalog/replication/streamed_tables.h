// Streamed tables: those whose writers record their operations in the operation log (ADR 13).
//
// The mark is part of the descriptor, so a writer that has missed it cannot commit. It is one of
// the table's options, which every release can read and keep, under a name that SQL cannot write.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "kv/api/keys.h"
#include "kv/api/operation_log_keys.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/temporary.h"
#include "sql/types/id_ranges.h"

namespace steno::sql {

inline constexpr std::string_view kStreamedOption = "\xffstreamed";

inline bool IsStreamed(const TableDescriptor& table) {
  return std::ranges::any_of(table.options,
                             [](const auto& option) { return option.first == kStreamedOption; });
}

inline void SetStreamed(TableDescriptor* table, bool streamed) {
  std::erase_if(table->options, [](const auto& option) { return option.first == kStreamedOption; });
  if (streamed) table->options.emplace_back(kStreamedOption, "");
}

// The operation logs follow all tables, with the database in the place of the index.
inline constexpr DescriptorId kOperationLogId = kComputedIds.first;
static_assert(kOperationLogId == kv::kOperationLogTable);

inline kv::Span OperationLogs() {
  return kv::keys::TableSpan(kOperationLogId);
}

}  // namespace steno::sql
