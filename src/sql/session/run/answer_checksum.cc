#include "sql/session/run/answer_checksum.h"

#include <cstring>
#include <string>

#include "sql/types/io.h"

namespace steno::sql {
namespace {

// Adds bytes to a sum that only has to tell answers of this process apart: a few instructions for
// each 16 of them.
uint64_t Mix(uint64_t a, uint64_t b) {
  const auto product = static_cast<unsigned __int128>(a) * b;
  return static_cast<uint64_t>(product) ^ static_cast<uint64_t>(product >> 64);
}
uint64_t SumOf(std::string_view text, uint64_t sum) {
  constexpr uint64_t kFirst = 0x9e3779b97f4a7c15;
  constexpr uint64_t kSecond = 0xd6e8feb86659fd93;
  const size_t size = text.size();
  const char* at = text.data();
  const auto load = [](const char* from) {
    uint64_t word;
    std::memcpy(&word, from, sizeof word);
    return word;
  };
  size_t left = size;
  for (; left >= 16; left -= 16, at += 16) sum = Mix(load(at) ^ kFirst, load(at + 8) ^ sum);
  char last[16] = {};
  if (left > 0) std::memcpy(last, at, left);
  return Mix(load(last) ^ kSecond ^ size, load(last + 8) ^ sum ^ kFirst);
}

// Whether the value always prints the same, so that it need not be printed.
bool IsPlainText(TypeId type) {
  return type == TypeId::kText || type == TypeId::kVarchar || type == TypeId::kBpchar;
}

}  // namespace

void AnswerChecksum::Add(std::string_view text) {
  sum_ = SumOf(text, sum_ + 1);
  bytes_ += static_cast<int64_t>(text.size());
}

void AnswerChecksum::AddValue(const Datum& value, Type type, const FormatSettings& settings) {
  constexpr uint64_t kNull = 0xa0761d6478bd642f;
  constexpr uint64_t kInteger = 0xe7037ed1a0b428db;
  if (value.is_null()) {
    sum_ = Mix(sum_ ^ kNull, kInteger);
    ++bytes_;
  } else if (value.kind() == Datum::Kind::kInt && !IsReg(type.id)) {
    sum_ = Mix(sum_ ^ kInteger, static_cast<uint64_t>(value.as_int()) ^ kNull);
    bytes_ += static_cast<int64_t>(sizeof(int64_t));
  } else if (IsPlainText(type.id)) {
    Add(value.as_string());
  } else {
    std::string text;
    // What cannot be printed will not get to the client either.
    if (!AppendText(type, value, settings, &text).has_value()) bytes_ = kBytesMax + 1;
    Add(text);
  }
}

void AnswerChecksum::Add(const Batch& batch, const FormatSettings& settings) {
  for (size_t row = 0; row < batch.rows() && !overflown(); ++row) {
    for (size_t c = 0; c < batch.columns(); ++c) {
      AddValue(batch.Get(c, row), batch.column(c).type(), settings);
    }
    ++bytes_;
  }
}

void AnswerChecksum::Add(std::span<const Datum> row, std::span<const Type> types,
                         const FormatSettings& settings) {
  for (size_t i = 0; i < row.size(); ++i) AddValue(row[i], types[i], settings);
  ++bytes_;
}

}  // namespace steno::sql
