// Leading entries: a transaction's TRUNCATE entries from before its first chunk of the operation
// log (changes/log_format.h).
//
// They are stored among the catalog's keys. A transaction that only truncates therefore writes
// nothing outside the catalog, and a full disk accepts it. Streams read them from the catalog's
// history, so they can be deleted at any time after their commit.
#pragma once

#include "base/encoding.h"
#include "kv/api/keys.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/replication/publications.h"

namespace steno::sql {

// The kind of keys::Access. Like the publications, it lies in DecodingCatalogSpan.
inline constexpr char kLeadingEntriesKind = 'v';
static_assert(kLeadingEntriesKind > kPublicationsKind);

inline kv::Span AllLeadingEntries() {
  return {kv::keys::Access(kLeadingEntriesKind, 0), kv::keys::Access(kLeadingEntriesKind + 1, 0)};
}

inline kv::Span LeadingEntriesOf(DescriptorId database) {
  return {kv::keys::Access(kLeadingEntriesKind, database),
          kv::keys::Access(kLeadingEntriesKind, uint64_t{database} + 1)};
}

inline kv::Key LeadingEntriesKey(DescriptorId database, const kv::TxnId& transaction) {
  kv::Key key = LeadingEntriesOf(database).start;
  EncodeUint64(transaction.high, &key);
  EncodeUint64(transaction.low, &key);
  return key;
}

}  // namespace steno::sql
