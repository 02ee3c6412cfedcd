// What the encodings of scan programs and update programs share. Internal to this directory. Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "base/bytes.h"
#include "sql/catalog/descriptor.h"
#include "sql/exec/pushdown/expr_codec.h"

namespace steno::sql {

template <typename T, typename Encode>
void EncodeList(const std::vector<T>& list, ByteWriter* out, Encode encode) {
  out->Varint(list.size());
  for (const T& element : list) encode(element);
}

template <typename T, typename Decode>
bool DecodeList(ByteReader* in, std::vector<T>* list, Decode decode) {
  uint64_t count = 0;
  if (!in->Varint(&count)) return false;
  while (list->size() < count) {
    if (!decode(&list->emplace_back())) return false;
  }
  return true;
}

bool DecodeFlag(ByteReader* in, bool* flag);

// Whether another node can decode the index's keys.
bool HasPortableKey(const TableDescriptor& table, const IndexDescriptor& index);
// Writes only what a RowReader of the index `read` needs.
void EncodeLayout(const TableDescriptor& table, const IndexDescriptor& read, ByteWriter* out);
// The index that is read comes last. Returns null for malformed bytes.
std::shared_ptr<TableDescriptor> DecodeLayout(ByteReader* in);

// `e` may be null.
void EncodeOptional(const ExprPtr& e, ByteWriter* out);

}  // namespace steno::sql
