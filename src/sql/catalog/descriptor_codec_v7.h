// What version 7 adds to the encoding of a table. Internal to descriptor_codec.cc.
#pragma once

#include "sql/catalog/descriptor.h"
#include "sql/catalog/record_bytes.h"

namespace steno::sql {

// Partitioning, replica identity, and what cluster format 7 adds. They end the descriptor.
void WriteTableAdditions(RecordWriter& w, const TableDescriptor& table);
void ReadTableAdditions(RecordReader& r, TableDescriptor* table);
// The options of a table, or of an index of vectors.
void WriteOptions(RecordWriter& w, const std::vector<std::pair<std::string, std::string>>& options);
std::vector<std::pair<std::string, std::string>> ReadOptions(RecordReader& r);

// Returns whether the table combines older fields in a way that older readers would misread.
bool UsesNewMeanings(const TableDescriptor& table);
bool UsesNewMeanings(const Routine& routine);
void WriteAggregate(RecordWriter& w, const std::optional<Routine::Aggregate>& aggregate);
std::optional<Routine::Aggregate> ReadAggregate(RecordReader& r);

// Whether readers of older versions do not know the type. REQUIRES: it is no array.
bool IsTypeOfVersion7(TypeId type);
// The first version whose readers know the type.
uint8_t FirstVersionWithType(TypeId id);
// Whether readers of version 4 do not know the type, although older descriptors have it.
bool WasWrittenEarly(TypeId id);

// The domain that a domain narrows, and the attributes of a range.
void WriteTypeAdditions(RecordWriter& w, const TypeDescriptor& type);
void ReadTypeAdditions(RecordReader& r, TypeDescriptor* type);

}  // namespace steno::sql
