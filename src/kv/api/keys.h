// The one ordered keyspace: who owns which prefix, in sort order.
//
//   prefix            holds                                              replicated as
//   \x01 r <range>    range-local state: applied index, descriptor,      kLocal column family,
//                     lease, transaction records                         no versions
//   \x01 k <key>      what transactions over several ranges leave at a   likewise
//                     key until they are settled
//   \x02              range addressing (meta), for many ranges           versions
//   \x04 ...          system: settings, nodes, id counters, what is to   versions
//                     be cleared
//   \x06 n <parent><name>   namespace: name -> descriptor id             versions
//   \x06 d <id>       descriptors of databases, schemas, relations       versions
//   \x06 p <object><part><kind><dependent><part>   who depends on whom   versions
//   \x06 b <kind><id>       who may do what: roles, privileges           versions
//   \x06 c <object><part>   comments                                     versions
//   \x10 <table><index><columns...>   rows and index entries             versions
//
// The upper half of <table> is its tablespace, so each tablespace is one span, which ends with its
// operation logs. That of pg_default comes first. Tables are in the order of their ids only within
// a tablespace.
//
// Integers in keys are order-preserving (base/encoding.h). Everything from kGlobalMin on is user
// visible keyspace that ranges divide; what is below is addressed by range id.
#pragma once

#include <compare>
#include <cstdint>
#include <string>

#include "kv/api/types.h"

namespace steno::kv::keys {

inline constexpr char kLocalPrefix = '\x01';
inline constexpr char kByKeyTag = 'k';  // behind kLocalPrefix
inline constexpr char kMetaPrefix = '\x02';
inline constexpr char kSystemPrefix = '\x04';
inline constexpr char kCatalogPrefix = '\x06';
inline constexpr char kTablePrefix = '\x10';

// The global keyspace: [kGlobalMin, kGlobalMax).
inline const Key kGlobalMin = "\x02";
inline const Key kGlobalMax = "\xff";

// --- range-local (kLocal column family) ---
Key RangeApplied(RangeId range);                // applied index and term, lease_until
Key RangeDescriptor(RangeId range);             // span and replicas
Key TxnRecord(RangeId range, const TxnId& id);  // commit timestamp, expiry
Span TxnRecords(RangeId range);
Key ClearedSpan(RangeId range, KeyView start);  // the end, and when it was cleared
Span ClearedSpans(RangeId range);
Key GcThreshold(RangeId range);  // below it versions are collected
Span RangeLocal(RangeId range);

// --- local, but addressed by key: whichever range holds the key has it (kLocal column family) ---
Span ByKey(const Span& span);                       // all of it, of the keys of a range
Key Intent(KeyView key);                            // a write that waits for its transaction's end
Key StagedRecord(KeyView anchor, const TxnId& id);  // of a transaction that has such writes
Key Trace(KeyView key, const TxnId& id);            // of an intent that another has settled
inline bool IsByKey(KeyView local) {
  return local.size() > 1 && local[0] == kLocalPrefix && local[1] == kByKeyTag;
}
enum class ByKeyKind : uint8_t { kIntent, kRecord, kTrace };
// Which key one of these belongs to, and which it is.
bool DecodeByKey(KeyView local, Key* key, ByKeyKind* kind);

// --- system ---
Key Setting(std::string_view name);
Key InitialSettings();  // of roles and databases
// The value is a Timestamp::raw() in decimal. Until the key is deleted, and for a day at most, the
// garbage collector keeps what is needed to read at that time or later. The time must not be more
// than steno.gc_ttl before the commit that first writes the key.
Key ProtectedTime(std::string_view owner);
Span ProtectedTimes();
Key IdCounter(std::string_view name);  // the next unused id of a kind
Span IdCounters();
Key NodeEntry(NodeId node);
Span NodeEntries();
Key DroppedSpan(KeyView start);  // where it ends, and when it was dropped
Span DroppedSpans();

// --- catalog ---
Key Namespace(uint64_t parent_id, std::string_view name);
Span NamespaceOf(uint64_t parent_id);
Key Descriptor(uint64_t id);
Span Descriptors();
// A part of `dependent` depends on a part of `object`; what parts and kinds are, SQL says.
struct DependentId {
  uint64_t object = 0;
  uint64_t object_part = 0;
  uint64_t kind = 0;
  uint64_t dependent = 0;
  uint64_t dependent_part = 0;
};
Key Dependent(const DependentId& id);
Span DependentsOf(uint64_t object);
bool DecodeDependent(KeyView key, DependentId* id);
// A record about who may do what; what kinds there are, SQL says.
Key Access(char kind, uint64_t id);
Span AllAccess();
bool DecodeAccess(KeyView key, char* kind, uint64_t* id);
// The comment on an object, or on a part of one; what parts are, SQL says.
Key Comment(uint64_t object, uint64_t part);
Span Comments();
Span CommentsOn(uint64_t object);
bool DecodeComment(KeyView key, uint64_t* object, uint64_t* part);
// Whether there are schema leases on the key (HoldRequest).
inline bool MayBeLeased(KeyView key) {
  return key.starts_with(kCatalogPrefix) ||
         (key.starts_with(kSystemPrefix) && key == InitialSettings());
}

// --- tables: <tablespace, table id><index id>, then what sql/types/row_codec.h appends ---
// Where the keys of a table or a sequence are; descriptors have it as key_id(). It sorts as the
// keys do. An id alone does not convert, since it would address rows in the wrong tablespace.
struct TableKeyId {
  constexpr TableKeyId() = default;
  constexpr TableKeyId(TablespaceId in_tablespace, uint32_t table_id)
      : tablespace(in_tablespace), id(table_id) {}

  // As one integer, which for pg_default is the id.
  constexpr uint64_t packed() const { return uint64_t{tablespace} << 32 | id; }
  static constexpr TableKeyId Unpack(uint64_t packed) {
    return {static_cast<TablespaceId>(packed >> 32), static_cast<uint32_t>(packed)};
  }
  friend constexpr auto operator<=>(const TableKeyId&, const TableKeyId&) = default;

  TablespaceId tablespace = kDefaultTablespace;
  uint32_t id = 0;
};
// For what is never anywhere else: table locks, large objects, and system and temporary tables.
constexpr TableKeyId InDefaultTablespace(uint32_t id) {
  return {kDefaultTablespace, id};
}
Key IndexPrefix(TableKeyId table, uint64_t index_id);
Span IndexSpan(TableKeyId table, uint64_t index_id);
Span TableSpan(TableKeyId table);
// The keys of all its tables. The spans of consecutive ids have no gap between them.
Span TablespaceSpan(TablespaceId tablespace);
// Covers all tablespaces but pg_default.
Span NamedTablespaces();
// Returns kDefaultTablespace for every key outside NamedTablespaces(), such as the catalog's.
TablespaceId TablespaceOf(KeyView key);
// The start of `key` that it shares with all of its index; of keys that are not in tables: with all
// of their kind.
KeyView IndexPrefixOf(KeyView key);
// These return the id 0 if the key is in no table.
TableKeyId TableKeyIdOf(KeyView key);
inline uint32_t TableIdOf(KeyView key) {
  return TableKeyIdOf(key).id;
}

// "/table/52/1/..." for every key of the keyspace, for people; "/table/52@16400/1/..." in the
// tablespace 16400.
std::string PrettyKey(KeyView key);

}  // namespace steno::kv::keys
