#include "sql/types/spill/spill_codec.h"

#include <utility>

#include "base/checksum.h"
#include "base/status_macros.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// Tuples have no names of fields, which row values may need yet: on disk they are a last field.
enum class FieldNames { kInside, kOutside };
Datum WithFieldNames(FieldNames place, const Datum& value) {
  if (value.kind() == Datum::Kind::kArray && value.as_array().element == TypeId::kRecord) {
    ArrayValue array = value.as_array();
    for (Datum& element : array.elements) element = WithFieldNames(place, element);
    return Datum::FromArray(std::move(array));
  }
  if (value.kind() != Datum::Kind::kRecord) return value;
  RecordValue record = value.as_record();
  if (place == FieldNames::kOutside) {
    record.names = std::move(record.values.back());
    record.values.pop_back();
    record.types.pop_back();
  }
  for (Datum& field : record.values) field = WithFieldNames(place, field);
  if (place == FieldNames::kInside) {
    record.types.push_back(Type{TypeId::kTextArray});
    record.values.push_back(std::exchange(record.names, Datum()));
  }
  return Datum::FromRecord(std::move(record));
}

}  // namespace

void EncodeSpilled(uint32_t id, const Datum& value, ValueEncoder* encoder) {
  if (value.kind() < Datum::Kind::kArray) return encoder->Add(id, value);
  encoder->Add(id, WithFieldNames(FieldNames::kInside, value));
}

bool DecodeSpilled(ValueDecoder* decoder, Datum* value) {
  if (!decoder->Read(value)) return false;
  if (value->kind() >= Datum::Kind::kArray) *value = WithFieldNames(FieldNames::kOutside, *value);
  return true;
}

SqlError DamagedSpillFile() {
  return errors::DataCorrupted("a damaged temporary file");
}

SqlResult<BlockFile::Block> BlockFile::Append(std::string_view bytes) {
  if (file_ == nullptr) {
    ASSIGN_OR_RETURN(file_, space_->NewFile());
  }
  RETURN_IF_ERROR(file_->Append(bytes));
  return Block{std::exchange(end_, end_ + bytes.size()), bytes.size(), Checksum(bytes)};
}

SqlResult<std::string> BlockFile::Read(const Block& block) const {
  ASSIGN_OR_RETURN(std::string bytes, file_->Read(block.offset, block.size));
  if (Checksum(bytes) != block.checksum) return DamagedSpillFile();
  return bytes;
}

}  // namespace steno::sql
