// Values from clients, in text and in binary: a reader refuses, or the value prints to what reads
// back as an equal one, in both formats. The first byte chooses the type and the format, or
// FuzzAnyType.
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>

#include "base/check.h"
#include "sql/types/compare.h"
#include "sql/types/io.h"

namespace {

using namespace steno::sql;  // NOLINT

constexpr Type kTypes[] = {
    {TypeId::kBool},   {TypeId::kInt2},      {TypeId::kInt4},        {TypeId::kInt8},
    {TypeId::kFloat4}, {TypeId::kFloat8},    {TypeId::kNumeric},     {TypeId::kText},
    {TypeId::kBpchar}, {TypeId::kBytea},     {TypeId::kDate},        {TypeId::kTime},
    {TypeId::kTimeTz}, {TypeId::kTimestamp}, {TypeId::kTimestampTz}, {TypeId::kInterval},
    {TypeId::kUuid},   {TypeId::kInt4Array}, {TypeId::kTextArray},   {TypeId::kNumericArray},
    {TypeId::kJson},   {TypeId::kJsonb},
};

constexpr uint8_t kAnyType = 0xFF;

// Reads `bytes` in binary, and prints the value if it is accepted.
void ReadBinary(Type type, std::string_view bytes) {
  const SqlResult<Datum> value = BinaryIn(type, bytes);
  if (!value.has_value()) return;
  const SqlResult<std::string> text = TextOut(type, *value);
  CHECK(!text.has_value() || ValidateUtf8(*text).has_value()) << FormatType(type);
}

// The first three bytes are a type, a position and a value. The rest is read in binary, and as a
// text whose binary form is then damaged at that position.
void FuzzAnyType(std::string_view input) {
  if (input.size() < 3) return;
  const TypeInfo& info = AllTypes()[static_cast<uint8_t>(input[0]) % AllTypes().size()];
  if (info.kind == 'p') return;
  const Type type{info.id};
  const std::string_view rest = input.substr(3);
  ReadBinary(type, rest);
  if (!ValidateUtf8(rest).has_value()) return;
  const SqlResult<Datum> value = TextIn(type, rest);
  if (!value.has_value()) return;
  std::string sent;
  AppendBinary(type, *value, FormatSettings::Default(), &sent);
  if (sent.empty()) return;
  const size_t position = static_cast<uint8_t>(input[1]) % sent.size();
  ReadBinary(type, sent.substr(0, position));
  sent[position] = input[2];
  ReadBinary(type, sent);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  if (data[0] == kAnyType) {
    FuzzAnyType(bytes);
    return 0;
  }
  const Type type = kTypes[data[0] / 2 % std::size(kTypes)];
  const bool binary = data[0] % 2 == 1;
  if (!binary && !ValidateUtf8(bytes).has_value()) return 0;  // stopped at the wire

  const SqlResult<Datum> value = binary ? BinaryIn(type, bytes) : TextIn(type, bytes);
  if (!value.has_value()) {
    CHECK(value.error().sqlstate.size() == 5);
    return 0;
  }
  const std::string text = *TextOut(type, *value);
  const SqlResult<Datum> from_text = TextIn(type, text);
  CHECK(from_text.has_value()) << text << "\n" << from_text.error();
  CHECK(*TextOut(type, *from_text) == text) << text;

  std::string sent;
  AppendBinary(type, *value, FormatSettings::Default(), &sent);
  const SqlResult<Datum> from_binary = BinaryIn(type, sent);
  CHECK(from_binary.has_value()) << text << "\n" << from_binary.error();
  CHECK(*TextOut(type, *from_binary) == text) << text;
  if (type.id != TypeId::kJson) {  // json has no equality
    CHECK(CompareNullsLast(type.id, *value, *from_text) == 0) << text;
    CHECK(CompareNullsLast(type.id, *value, *from_binary) == 0) << text;
  }
  return 0;
}
