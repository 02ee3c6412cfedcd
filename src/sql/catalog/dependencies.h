// Who depends on whom: what DROP asks before it takes something away, and pg_depend shows.
//
//   object (part)       kind                    dependent (part)
//   sequence            kDefault                table (column)       nextval() in its default
//   table (column)      kOwnedSequence          sequence             serial, OWNED BY
//   table (column)      kIdentitySequence       sequence             GENERATED AS IDENTITY
//   table               kForeignKey             table (constraint)   REFERENCES
//   relation (column)   kView                   view                 its query, materialized too
//   type, collation     kColumnType             table (column)       a column of the type
//   type                kTypedTable             table                CREATE TABLE .. OF
//   functions (one)     kTrigger                table (trigger)      EXECUTE FUNCTION; views too
//   functions (one)     kEventTrigger           database (trigger)   EXECUTE FUNCTION
//   relation, type      kSignature              functions (one)      a parameter or the result
//   type                kDomain                 type (field)         in a composite type
//   functions (one)     kCheck                  table (constraint)   CHECK; all else that calls:
//                       kIndex                  table (index)        an expression, a condition
//                       kPolicy                 table (policy)
//                       kDomain                 type (check)         0: its default
//                       kDefault, kColumnType   table (column)       a default; GENERATED
//                       kView, kTrigger, kSignature                  a query, WHEN, a default
//
// Whatever else stored SQL names has the same entries as a function that it calls.
//
// Each is an entry of its own in KV (keys::Dependent), beside the descriptors: so a sequence or a
// table can gain dependents without a new version of itself, which would end transactions that use
// it. The entries follow from the dependents' descriptors and policies (references.h), and only the
// functions here write them; so they cannot say anything else.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "kv/api/txn.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct EventTrigger;  // objects/event_triggers.h
struct Publication;   // replication/publications.h

enum class DependencyKind : uint8_t {
  kDefault = 0,
  kOwnedSequence = 1,
  kIdentitySequence = 2,
  kForeignKey = 3,
  kView = 4,
  kColumnType = 5,
  kTrigger = 6,
  kSignature = 7,
  kCheck = 8,
  kIndex = 9,
  kPolicy = 10,
  kDomain = 11,
  kTypedTable = 12,
  kPartitionKey = 13,
  kPublication = 14,  // a row filter; never stored, because one record has all publications
  kViewDefault = 15,
  kEventTrigger = 32,
};

struct DependencyEntry {
  DescriptorId object = 0;
  uint32_t object_part = 0;  // the id of a column, the OID of a function; 0: the whole
  DependencyKind kind = DependencyKind::kDefault;
  DescriptorId dependent = 0;
  // For kDefault and kColumnType a column's id; for others the OID of a constraint, a trigger or a
  // function.
  uint32_t dependent_part = 0;

  friend auto operator<=>(const DependencyEntry&, const DependencyEntry&) = default;
};

// What the relation depends on, as its descriptor says; ascending.
std::vector<DependencyEntry> DependenciesOf(const Relation& relation);
std::vector<DependencyEntry> DependenciesOf(DescriptorId table, std::vector<Policy> policies);
std::vector<DependencyEntry> DependenciesOf(Publication publication);
// Whether the entry's dependent part has values of the type, and does not only name it in SQL.
bool HasValuesOfType(const Relation& dependent, const DependencyEntry& entry);

// Who depends on the object or on parts of it.
Task<SqlResult<std::vector<DependencyEntry>>> DependentsOf(kv::Txn* txn, DescriptorId object);

// Writes the descriptor, and what changes of its dependencies. `before`: what it replaces, if
// anything.
void PutRelation(kv::Txn* txn, const std::optional<Relation>& before, const Relation& relation);
// Removes the descriptor and its dependencies; those of others on it are theirs to remove.
void DeleteRelation(kv::Txn* txn, const Relation& relation);
// What changes of the dependencies of a table's policies. Before the table goes: to none.
void PutPolicyDependencies(kv::Txn* txn, DescriptorId table, const std::vector<Policy>& before,
                           const std::vector<Policy>& policies);
// The same for the event triggers of a database.
void PutEventTriggerDependencies(kv::Txn* txn, DescriptorId database,
                                 const std::vector<EventTrigger>& before,
                                 const std::vector<EventTrigger>& triggers);
// Stores the entries that relations and policies lack, and returns whether there were any.
Task<kv::KvResult<bool>> PutMissingDependencies(kv::Txn* txn);

}  // namespace steno::sql
