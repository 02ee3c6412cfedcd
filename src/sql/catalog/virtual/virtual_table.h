// Virtual tables: the relations of pg_catalog and information_schema, made on demand from a
// CatalogSnapshot and the session.
//
// Each has PostgreSQL 15's columns; those that Steno has nothing to put in have no rows. To the
// binder they are TableDescriptors like all others (is_virtual, ids below kFirstUserId). Everything
// here is constant and thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/describe/query_texts.h"
#include "sql/catalog/descriptor.h"
#include "sql/expr/function_host.h"
#include "sql/types/batch.h"

namespace steno::sql {

struct ServerView;  // server_view.h

struct VirtualContext {
  const CatalogSnapshot& snapshot;
  const FunctionHost& session;
  const ServerView& server;  // has the topics that ServerTopicsOf returns for the table
  DescriptorId database_id;
  // By sequence, where it has given one; only pg_sequences shows them.
  std::map<DescriptorId, int64_t> last_values = {};
  // The same as functions see it. REQUIRES: not null where rows are made.
  const SystemCatalog* catalog = nullptr;
};

struct VirtualColumn {
  std::string_view name;
  TypeId type;
};

struct VirtualTable {
  DescriptorId id;
  DescriptorId schema_id;  // kPgCatalogId or kInformationSchemaId
  std::string_view name;
  std::vector<VirtualColumn> columns;
};

std::span<const VirtualTable* const> AllVirtualTables();
// Null where there is none.
const VirtualTable* FindVirtualTable(DescriptorId id);
const VirtualTable* FindVirtualTable(DescriptorId schema_id, std::string_view name);
TablePtr DescriptorOf(const VirtualTable& table);
// The same for the current statement: as in PostgreSQL, the catalog's texts sort by bytes in any
// database.
TablePtr DescriptorToBind(const VirtualTable& table);
// What it shows of the cluster's nodes (expr/server_view.h); also of an id that is none of these.
uint16_t ServerTopicsOf(DescriptorId id);
// Whether the table shows VirtualContext::last_values.
bool ShowsLastValues(const VirtualTable& table);

// The rows of the table, for the scan operator.
std::vector<Row> FillVirtualTable(const VirtualTable& table, const VirtualContext& context);

// The catalog as functions see it, over a snapshot. Both must outlive the result. Without `texts`
// definitions read as the catalog keeps them.
std::unique_ptr<SystemCatalog> MakeSystemCatalog(const CatalogSnapshot* snapshot,
                                                 const FunctionHost* session,
                                                 QueryTextsMaker texts = nullptr);

}  // namespace steno::sql
