// CREATE TABLE (LIKE other INCLUDING ..): what comes along from the other table.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sql/schema/statements.h"

namespace steno::sql {

struct Pattern {
  size_t columns_before = 0;  // of the statement's own
  TableDescriptor table;      // of a view: its columns alone
  // "defaults", "constraints", "identity", "generated", "indexes", "comments".
  std::set<std::string> including;

  bool Includes(const std::string& what) const { return including.contains(what); }
};

// Returns a copy of an index of `source` for `table`, which gains the hidden columns that it needs.
// `*names`: what its name is made of.
IndexDescriptor CopyIndex(const TableDescriptor& source, const IndexDescriptor& index,
                          TableDescriptor* table, std::string* names);
// Returns the ids in `table` of the columns of `source` with the same names.
std::vector<uint32_t> IdsIn(const TableDescriptor& table, const TableDescriptor& source,
                            const std::vector<uint32_t>& ids);

Pattern PatternOf(const TypeDescriptor& composite);
// The tables that LIKE names, or the parent of PARTITION OF. 42P01, 42809.
Task<SqlResult<std::vector<Pattern>>> PatternsOf(const ast::CreateTableStatement* create,
                                                 SchemaContext* context);

// Columns go behind those that the table has. 42701.
SqlStatus CopyColumns(const Pattern& pattern, TableDescriptor* table);
SqlStatus CopyChecks(const Pattern& pattern, TableDescriptor* table);
// Keys and other indexes, with names of their own; their OIDs are still to be given.
Task<SqlStatus> CopyIndexes(const Pattern* pattern, TableDescriptor* table,
                            std::vector<std::string>* names, SchemaContext* context);
// Adds a sequence with the same options for each identity column; their ids are still to be given.
Task<SqlStatus> CopyIdentities(const Pattern* pattern, const TableDescriptor* table,
                               std::vector<std::string>* names,
                               std::vector<SequenceDescriptor>* sequences, SchemaContext* context);
// Copies the comments on columns. REQUIRES: the table has its id.
Task<SqlStatus> CopyComments(const Pattern* pattern, const TableDescriptor* table,
                             SchemaContext* context);

}  // namespace steno::sql
