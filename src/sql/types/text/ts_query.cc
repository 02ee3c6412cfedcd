// The value of a tsquery, and its order. Its text is in ts_query_text.cc.
#include "sql/types/text/ts_query.h"

#include <algorithm>
#include <array>

#include "absl/hash/hash.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/text/ts_vector.h"

namespace steno::sql {
namespace {

using ItemKind = TsItem::Kind;

constexpr size_t kHeaderBytes = 4;
constexpr char kOperand = 1;
constexpr char kOperator = 2;

void AppendItem(const TsItem& item, std::string* out) {
  if (item.is_operand()) {
    *out += {kOperand, static_cast<char>(item.weights), item.prefix ? '\x01' : '\x00'};
    out->append(item.text).push_back('\0');
    return;
  }
  const int code = static_cast<int>(item.kind) - static_cast<int>(ItemKind::kNot) + 1;
  *out += {kOperator, static_cast<char>(code)};
  if (item.kind != ItemKind::kPhrase) return;
  *out += {static_cast<char>(item.distance >> 8), static_cast<char>(item.distance)};
}

// Takes an item off the front; false: there is none.
bool TakeItem(std::string_view* in, TsItem* item) {
  if (in->size() < 2) return false;
  const char type = (*in)[0];
  if (type == kOperand) {
    const size_t end = in->size() < 4 ? in->npos : in->find('\0', 3);
    if (end == in->npos) return false;
    item->weights = static_cast<uint8_t>((*in)[1]);
    item->prefix = (*in)[2] != 0;
    item->text = in->substr(3, end - 3);
    in->remove_prefix(end + 1);
    return item->weights < 16;
  }
  const int code = (*in)[1];
  if (type != kOperator || code < 1 || code > 4) return false;
  item->kind = static_cast<ItemKind>(static_cast<int>(ItemKind::kNot) + code - 1);
  in->remove_prefix(2);
  if (item->kind != ItemKind::kPhrase) return true;
  if (in->size() < 2) return false;
  item->distance = static_cast<uint8_t>((*in)[0]) << 8 | static_cast<uint8_t>((*in)[1]);
  in->remove_prefix(2);
  return true;
}

TsItems TakeItems(std::string_view* in) {
  in->remove_prefix(std::min(in->size(), kHeaderBytes));
  TsItems items;
  for (TsItem item; TakeItem(in, &item); item = TsItem()) items.push_back(std::move(item));
  std::ranges::reverse(items);
  return items;
}

// Whether each operator has its operands, and nothing is left over.
bool IsWhole(const TsItems& items) {
  size_t depth = 0;
  for (const TsItem& item : items) {
    const size_t operands = item.is_operand() ? 0 : item.is_binary() ? 2 : 1;
    if (depth < operands) return false;
    depth += 1 - operands;
  }
  return depth == (items.empty() ? 0 : 1);
}

// PostgreSQL orders words by this sum, which takes the table of CRC-32 the other way round.
int32_t SumOf(std::string_view text) {
  static const auto* const table = [] {
    auto* out = new std::array<uint32_t, 256>();
    for (uint32_t i = 0; i < out->size(); ++i) {
      uint32_t v = i;
      for (int bit = 0; bit < 8; ++bit) v = v >> 1 ^ (v % 2 == 0 ? 0 : 0xEDB88320);
      (*out)[i] = v;
    }
    return out;
  }();
  uint32_t sum = ~uint32_t{0};
  for (const char c : text) sum = (*table)[(sum >> 24) ^ static_cast<uint8_t>(c)] ^ sum << 8;
  return static_cast<int32_t>(~sum);
}

size_t PackedBytes(const TsItems& items) {
  constexpr size_t kItemBytes = 12;
  size_t bytes = kItemBytes * items.size();
  for (const TsItem& item : items) bytes += item.is_operand() ? item.text.size() + 1 : 0;
  return bytes;
}

}  // namespace

Datum MakeTsQuery(const TsItems& items) {
  std::string out;
  for (size_t i = 0; i < kHeaderBytes; ++i) {
    out.push_back(static_cast<char>(items.size() >> (8 * (kHeaderBytes - 1 - i))));
  }
  std::for_each(items.rbegin(), items.rend(),
                [&out](const TsItem& item) { AppendItem(item, &out); });
  return Datum::String(out);
}

TsItems ItemsOf(const Datum& query) {
  std::string_view in = query.as_string();
  return TakeItems(&in);
}

std::vector<size_t> BeginningsOf(const TsItems& items) {
  std::vector<size_t> beginnings(items.size());
  for (size_t i = 0; i < items.size(); ++i) {
    beginnings[i] = items[i].is_operand() ? i : beginnings[i - 1];
    if (items[i].is_binary()) beginnings[i] = beginnings[beginnings[i] - 1];
  }
  return beginnings;
}

SqlResult<Datum> TsQueryFromWire(std::string_view bytes) {
  const SqlError broken = errors::InvalidBinary("invalid binary representation of tsquery");
  if (bytes.size() < kHeaderBytes) return broken;
  uint32_t count = 0;
  for (const char c : bytes.substr(0, kHeaderBytes)) count = count << 8 | static_cast<uint8_t>(c);
  std::string_view rest = bytes;
  const TsItems items = TakeItems(&rest);
  if (!rest.empty() || items.size() != count || !IsWhole(items)) return broken;
  for (const TsItem& item : items) {
    RETURN_IF_ERROR(ValidateUtf8(item.text));
    if (item.text.size() >= kLexemeBytesEnd || item.distance > kTsDistanceMax) return broken;
  }
  return MakeTsQuery(items);
}

int CompareTsItems(const TsItem& a, const TsItem& b) {
  // The higher of their numbers in the binary form comes first.
  if (a.is_operand() != b.is_operand()) return a.is_operand() ? 1 : -1;
  if (a.kind != b.kind) return a.kind > b.kind ? -1 : 1;
  if (!a.is_operand()) return 0;
  const int32_t x = SumOf(a.text);
  const int32_t y = SumOf(b.text);
  if (x != y) return x > y ? -1 : 1;
  const int order = a.text.compare(b.text);
  return (order > 0) - (order < 0);
}

int CompareTsQueries(const Datum& a, const Datum& b) {
  TsItems x = ItemsOf(a);
  TsItems y = ItemsOf(b);
  if (x.size() != y.size()) return x.size() < y.size() ? -1 : 1;
  const size_t x_bytes = PackedBytes(x);
  const size_t y_bytes = PackedBytes(y);
  if (x_bytes != y_bytes) return x_bytes < y_bytes ? -1 : 1;
  // From the root on. A distance counts behind all that is below its phrase.
  const std::vector<size_t> beginnings = BeginningsOf(x);
  size_t differs = x.size();
  while (differs > 0 && CompareTsItems(x[differs - 1], y[differs - 1]) == 0) --differs;
  size_t first = x.size();
  for (size_t i = differs; i < x.size(); ++i) {
    if (x[i].distance == y[i].distance || beginnings[i] < differs) continue;
    if (first == x.size() || beginnings[i] > beginnings[first]) first = i;
  }
  if (first < x.size()) return x[first].distance > y[first].distance ? -1 : 1;
  return differs == 0 ? 0 : CompareTsItems(x[differs - 1], y[differs - 1]);
}

size_t HashTsQuery(const Datum& value) {
  size_t hash = 0;
  for (const TsItem& item : ItemsOf(value)) {
    hash = absl::HashOf(hash, static_cast<int>(item.kind), item.distance, item.text);
  }
  return hash;
}

}  // namespace steno::sql
