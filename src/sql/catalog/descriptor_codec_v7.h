// Parts of the encoding of tables, routines and types. Internal to descriptor_codec.cc.
#pragma once

#include "sql/catalog/descriptor.h"
#include "sql/catalog/record_bytes.h"

namespace steno::sql {

// Partitioning and replica identity, then fields that are left out if they have their defaults.
void WriteTableAdditions(RecordWriter& w, const TableDescriptor& table);
void ReadTableAdditions(RecordReader& r, TableDescriptor* table);
// The options of a table, or of an index of vectors.
void WriteOptions(RecordWriter& w, const std::vector<std::pair<std::string, std::string>>& options);
std::vector<std::pair<std::string, std::string>> ReadOptions(RecordReader& r);

void WriteAggregate(RecordWriter& w, const std::optional<Routine::Aggregate>& aggregate);
std::optional<Routine::Aggregate> ReadAggregate(RecordReader& r);

// The domain that a domain narrows, and the attributes of a range.
void WriteTypeAdditions(RecordWriter& w, const TypeDescriptor& type);
void ReadTypeAdditions(RecordReader& r, TypeDescriptor* type);

}  // namespace steno::sql
