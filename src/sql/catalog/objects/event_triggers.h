// Event triggers: functions that run before and after the DDL of a database.
//
// All triggers of a database are one record beside the privileges. So DDL learns by one read that
// there are none, and its commit fails if one has been created meanwhile.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/txn.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct CatalogSnapshot;

// The kind of keys::Access that holds the record, by database.
inline constexpr char kEventTriggersKind = 'w';

inline constexpr std::string_view kDdlCommandStart = "ddl_command_start";
inline constexpr std::string_view kDdlCommandEnd = "ddl_command_end";
inline constexpr std::string_view kSqlDrop = "sql_drop";

struct EventTrigger {
  DescriptorId oid = 0;
  std::string name;
  DescriptorId owner = kRootRoleId;
  std::string event;
  std::vector<std::string> tags;  // WHEN TAG IN, in upper case; empty: all
  DescriptorId function = 0;      // the RoutineDescriptor's id
  DescriptorId function_oid = 0;  // of the one among its routines
  char enabled = 'O';             // as pg_event_trigger.evtenabled: O, D, R, A

  // `replica`: session_replication_role is replica.
  bool FiresFor(std::string_view tag, bool replica) const;
};
// Ordered by name, which is the order of firing.
using EventTriggers = std::vector<EventTrigger>;

// Returns nullopt if the record is corrupt or of an unknown version.
std::optional<EventTriggers> DecodeEventTriggers(std::string_view bytes);
const EventTriggers& EventTriggersOf(const CatalogSnapshot& snapshot, DescriptorId database);

Task<SqlResult<EventTriggers>> ReadEventTriggers(kv::Txn* txn, DescriptorId database, bool lock);
// Replaces `before`, with the dependencies on functions. Deletes the comments of those that go.
void PutEventTriggers(kv::Txn* txn, DescriptorId database, const EventTriggers& before,
                      EventTriggers triggers);

}  // namespace steno::sql
