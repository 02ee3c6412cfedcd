#include "sql/catalog/rows/row_version.h"

#include <memory>

namespace steno::sql {

bool HasRowVersions(const TableDescriptor& table) {
  return table.id >= kFirstUserId && !table.is_virtual && !table.is_view;
}

RowVersion RowVersionFor(const TableDescriptor& table, const FunctionHost* session) {
  if (session == nullptr || !HasRowVersions(table) ||
      session->cluster_format() < ClusterFormat::kNinth) {
    return RowVersion::kNone;
  }
  constexpr uint64_t kFirst = 3;  // PostgreSQL reserves the lower numbers
  // Sessions can start a transaction in the same microsecond, and the transactions of one query
  // string share their start. With large steps, no small difference in time cancels these terms.
  constexpr uint64_t kSessionStep = 0x9E37'79B9;
  constexpr uint64_t kCommitStep = 0x6A09'E667;
  const uint64_t number = static_cast<uint64_t>(session->transaction_time()) +
                          (static_cast<uint32_t>(session->process_id()) * kSessionStep) +
                          (session->commit_count() * kCommitStep);
  return static_cast<RowVersion>((number % (UINT32_MAX - kFirst)) + kFirst);
}

TablePtr WithRowVersion(const TableDescriptor& table) {
  auto copy = std::make_shared<TableDescriptor>(table);
  ColumnDescriptor& column = copy->columns.emplace_back();
  column.id = kRowVersionId;
  column.name = "xmin";
  column.type = Type{TypeId::kXid};
  column.hidden = true;
  column.computed = true;
  return copy;
}

}  // namespace steno::sql
