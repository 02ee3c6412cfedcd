// PageCheck: compares one page of a table's rows, or of an index, with what has to match it, in
// the transaction that the context has. Internal to this directory. Thread-compatible.
#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sql/schema/index/index_expressions.h"

namespace steno::sql {

struct Damage {
  enum class Kind {
    kStrayEntry,    // an index entry that no row accounts for
    kMissingEntry,  // a row without its index entry
    kDuplicateKey,  // a row whose unique key belongs to another row
    kOrphan,        // a row whose foreign key has no parent
    kUnreadableRow,
  };
  Kind kind = Kind::kStrayEntry;
  std::string object;   // the name of the index or constraint
  std::string example;  // "(a, b)=(1, 2)"
  kv::Key unique_key;   // of a missing entry that must be unique
};

class PageCheck {
 public:
  // All outlive it. With `repairs`, it deletes stray entries and adds missing ones, and fails with
  // 23505 on a duplicate key.
  PageCheck(const TableDescriptor* table, bool repairs, SchemaContext* context)
      : table_(*table), repairs_(repairs), context_(*context), expressions_(table, context) {}

  // Finds the stray entries among those of the page.
  Task<SqlStatus> Entries(const IndexDescriptor* index, const kv::ScanReply* page);
  // Finds what the rows of the page lack in `indexes` and, unless it repairs, in their parents.
  // Returns how many of the rows it has looked at: not all if their index expressions are long.
  Task<SqlResult<size_t>> Rows(std::vector<const IndexDescriptor*> indexes,
                               const kv::ScanReply* page);

  // Adds the primary keys that the stray entries of the page lead to.
  Task<SqlStatus> FindRowsOfStrays(const IndexDescriptor* index, const kv::ScanReply* page,
                                   std::set<kv::Key>* rows);
  // Locks the primary keys. Returns the rows that exist, with what indexes compute of them.
  Task<SqlResult<std::vector<Row>>> LockRows(std::vector<kv::Key> keys);
  // Finds the entries that such rows lack.
  Task<SqlStatus> FindMissing(const IndexDescriptor* index, const std::vector<Row>* rows);

  std::vector<Damage> TakeDamage() { return std::move(damage_); }

 private:
  struct Entry {
    kv::Key key;
    std::string value;
    kv::Key row;         // the primary key that it leads to; empty if it is unreadable
    bool valid = false;  // that row has exactly this entry
  };

  Task<SqlResult<std::vector<Entry>>> StraysIn(const IndexDescriptor* index,
                                               const kv::ScanReply* page);
  Task<SqlStatus> Validate(const IndexDescriptor* index, std::vector<Entry>* entries);
  Task<SqlStatus> CompareWithRows(const IndexDescriptor* index, std::span<Entry* const> readable,
                                  std::span<const kv::GetResult> stored);
  Task<SqlStatus> FindOrphans(const ConstraintDescriptor* constraint, const std::vector<Row>* rows);
  Task<SqlResult<std::vector<kv::GetResult>>> Get(std::vector<kv::Key> keys, bool lock);
  std::string Describe(const IndexDescriptor& index, const Row& row) const;

  const TableDescriptor& table_;
  const bool repairs_;
  SchemaContext& context_;
  IndexExpressions expressions_;
  std::vector<Damage> damage_;
};

}  // namespace steno::sql
