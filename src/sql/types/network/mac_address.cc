#include "sql/types/network/mac_address.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "sql/types/errors.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

constexpr size_t kMacBytes = 6;
constexpr size_t kMac8Bytes = 8;
constexpr size_t kVendorBytes = 3;
constexpr std::string_view kMacFiller = "\xFF\xFE";

// `lone_digits`: a byte may have one digit if every byte stands alone, as in 8:0:2b:1:2:3.
std::optional<std::string> MacBytesOf(std::string_view text, bool lone_digits) {
  const size_t first = text.find_first_of(":-.");
  const std::vector<std::string_view> groups =
      SplitAny(text, first == std::string_view::npos ? ":" : text.substr(first, 1));
  std::string bytes;
  for (std::string_view group : groups) {
    const bool lone = lone_digits && groups.size() == kMacBytes && group.size() == 1;
    if (group.empty() || (group.size() % 2 != 0 && !lone)) return std::nullopt;
    while (!group.empty()) {
      const std::string_view digits = group.substr(0, 2);
      uint8_t byte = 0;
      const char* const end = digits.data() + digits.size();
      if (std::from_chars(digits.data(), end, byte, 16).ptr != end) return std::nullopt;
      bytes.push_back(static_cast<char>(byte));
      group.remove_prefix(digits.size());
    }
  }
  return bytes;
}

bool IsMacLength(size_t bytes, TypeId type) {
  return bytes == kMacBytes || (bytes == kMac8Bytes && type == kMac8Type);
}

}  // namespace

SqlResult<Datum> ParseMacAddress(std::string_view text, TypeId type) {
  const std::optional<std::string> bytes = MacBytesOf(StripBlanks(text), type == kMacType);
  if (!bytes.has_value() || !IsMacLength(bytes->size(), type))
    return errors::InvalidText(text, type);
  return ConvertMacAddress(*bytes, type);
}

std::string MacAddressText(const Datum& value) {
  std::string text;
  for (const char byte : value.as_string()) {
    text += fmt::format("{}{:02x}", text.empty() ? "" : ":", static_cast<uint8_t>(byte));
  }
  return text;
}

SqlResult<Datum> MacAddressFromWire(std::string_view bytes, TypeId type) {
  if (!IsMacLength(bytes.size(), type))
    return errors::InvalidBinary("invalid length of a MAC address");
  return ConvertMacAddress(bytes, type);
}

SqlResult<Datum> ConvertMacAddress(std::string_view bytes, TypeId to) {
  if (bytes.size() == (to == kMacType ? kMacBytes : kMac8Bytes)) return Datum::String(bytes);
  std::string converted(bytes);
  if (to == kMac8Type) return Datum::String(converted.insert(kVendorBytes, kMacFiller));
  if (bytes.substr(kVendorBytes, kMacFiller.size()) != kMacFiller) {
    return errors::Make(sqlstate::kNumericValueOutOfRange,
                        "macaddr8 data out of range to convert to macaddr")
        .WithHint("The fourth and fifth bytes must be FF and FE.");
  }
  return Datum::String(converted.erase(kVendorBytes, kMacFiller.size()));
}

}  // namespace steno::sql
