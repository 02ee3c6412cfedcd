// Publications: which changes of which tables a logical replication stream carries.
//
// All publications of a database are one record beside the privileges, so a CatalogSnapshot has
// them as of its time. Entries of dropped tables and schemas may remain in the record; ids are
// never reused, and readers skip them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

struct CatalogSnapshot;

// The kind of keys::Access that holds the record, by database.
inline constexpr char kPublicationsKind = 'u';

// How far the LSN of a change can be below that of its commit (changes/message_queue.h).
inline constexpr uint64_t kChangeLsnSpan = uint64_t{1} << 32;

// TRUNCATE adds 1 to TableDescriptor::truncations. A rewrite after which streams cannot decode the
// transaction's earlier changes adds this.
inline constexpr uint32_t kTruncationsOfRewrite = 1 << 24;

struct Publication {
  // Bits of `actions`.
  enum Action : uint8_t { kInsert = 1, kUpdate = 2, kDelete = 4, kTruncate = 8, kAll = 15 };
  struct Table {
    DescriptorId oid = 0;
    DescriptorId table = 0;
    std::vector<uint32_t> columns;  // ids, ascending; empty: all
    StoredSql filter;               // stored like the condition of a policy; empty: all rows
    std::vector<uint32_t> filter_columns;
  };
  struct Schema {
    DescriptorId oid = 0;
    DescriptorId schema = 0;
  };

  DescriptorId oid = 0;
  std::string name;
  DescriptorId owner = kRootRoleId;
  bool all_tables = false;
  bool via_root = false;        // publish_via_partition_root
  bool with_generated = false;  // publish_generated_columns = stored
  uint8_t actions = kAll;
  std::vector<Table> tables;
  std::vector<Schema> schemas;
};
using Publications = std::vector<Publication>;

std::string EncodePublications(const Publications& publications);
// Returns nullopt if the record is corrupt or of an unknown version.
std::optional<Publications> DecodePublications(std::string_view bytes);

const Publications& PublicationsOf(const CatalogSnapshot& snapshot, DescriptorId database);
// Returns null if there is none.
const Publication* FindPublication(const Publications& publications, std::string_view name);
bool IsPublishable(const TableDescriptor& table);

// How a publication covers one table that stores rows. The pointers point into the snapshot.
struct Coverage {
  TablePtr stored;
  TablePtr published;  // `stored`, or the ancestor that its changes are attributed to
  int level = 0;       // of `published` above `stored`
  const Publication::Table* entry = nullptr;  // its columns and filter; null: all of it
  bool with_generated = false;  // the publication's option, which a column list overrides

  // `column` belongs to `published`.
  bool Publishes(const ColumnDescriptor& column) const;
};
// Ordered by the id of the stored table.
std::vector<Coverage> CoverageOf(const CatalogSnapshot& snapshot, DescriptorId database,
                                 const Publication& publication);
// The same with one entry per published table.
std::vector<Coverage> PublishedTablesOf(const CatalogSnapshot& snapshot, DescriptorId database,
                                        const Publication& publication);

// Returns the index whose columns identify a row to consumers, or null if there is none.
const IndexDescriptor* IdentityIndexOf(const TableDescriptor& table);

}  // namespace steno::sql
