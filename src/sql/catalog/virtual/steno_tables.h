// The relations of the schema steno, which every database has: what coord/ keeps, as tables.
//
//   steno.kv             the keys that SQL and etcd's API share
//   steno.kv_history     each change of them, by revision
//   steno.locks          who holds locks and leads elections, and who waits (a view of steno.kv)
//   steno.leases         how long keys that go with somebody stay
//   steno.log            what steno.append() has written
//   steno.notifications  what NOTIFY has sent lately
//
// They are made by no statement and stored nowhere: their rows are in KV under the ids below, and
// there are none before somebody uses them. Only steno.kv can be written to. They belong to root,
// and are not in pg_class, so that dumps leave them out. Constant and thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sql/catalog/descriptor.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

inline constexpr char kStenoSchema[] = "steno";
inline constexpr DescriptorId kStenoSchemaId = 16000;

const TablePtr& KeysTable();
const TablePtr& KeyHistoryTable();
const TablePtr& LeasesTable();
// Which keys go with which lease, and since when they exist. Has no name.
const TablePtr& LeaseKeysTable();
const TablePtr& LogTable();
const TablePtr& NotificationsTable();

// nullopt where there is none.
std::optional<Relation> FindStenoRelation(std::string_view name);
std::optional<Relation> FindStenoRelation(DescriptorId id);
// The name with its schema, as SQL; nullopt for a relation of another schema.
std::optional<std::string> NameOfStenoRelation(DescriptorId id);
// Whether the rows of the table are written by the server alone.
bool IsWrittenByServer(const TableDescriptor& table);
// 42501 if they are.
SqlStatus CheckNotWrittenByServer(const TableDescriptor& table);

}  // namespace steno::sql
