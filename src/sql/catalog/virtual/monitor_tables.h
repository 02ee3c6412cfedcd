// The monitoring relations of the schema steno: a virtual table for each of monitor/tables.h, and
// the views steno.problems and steno.jobs over them. Like the other relations of that schema they
// are not in pg_class. They have rows only for members of pg_read_all_stats, except that every
// role sees its own plans; fill_statistics.cc fills the statement history. Internal to the module.
#pragma once

#include <optional>
#include <string_view>

#include "sql/catalog/descriptor.h"
#include "sql/catalog/virtual/virtual_fill.h"

namespace steno::sql {

void FillMonitorTable(const VirtualTable& table, const VirtualContext& context, RowMaker& row);
// Returns the topic of expr/server_view.h under which the session fetches the table's rows.
uint16_t MonitorTopicOf(const VirtualTable& table);

std::optional<Relation> FindMonitorRelation(std::string_view name);
std::optional<Relation> FindMonitorView(DescriptorId id);

}  // namespace steno::sql
