#include "sql/types/own_types.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "sql/stored/reference.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

// Places are written with the digits 1 to 255, so that no byte of a key needs an escape, and end
// with none of the least ones: so there is always room before them.
constexpr int kFirstDigit = 1;
constexpr int kDigitsEnd = 256;

int DigitAt(std::string_view place, size_t i) {
  return i < place.size() ? static_cast<uint8_t>(place[i]) : 0;
}

bool NeedsQuotesInArray(std::string_view text) {
  return text.empty() || EqualsIgnoringCase(text, "null") ||
         text.find_first_of("\"\\{}, \t\n\r\v\f") != std::string_view::npos;
}

}  // namespace

std::string InLiteral(std::string_view value, bool in_array) {
  std::string out;
  const bool quoted = in_array && NeedsQuotesInArray(value);
  if (quoted) out += '"';
  for (const char c : value) {
    if (quoted && (c == '"' || c == '\\')) out += '\\';
    if (c == '\'') out += c;
    out += c;
  }
  if (quoted) out += '"';
  return out;
}

const EnumLabel* LabelAt(const std::vector<EnumLabel>& labels, std::string_view place) {
  const auto it = std::ranges::lower_bound(
      labels, place, std::less<>(),
      [](const EnumLabel& label) { return std::string_view(label.place); });
  return it == labels.end() || it->place != place ? nullptr : &*it;
}

const EnumLabel* LabelOf(const std::vector<EnumLabel>& labels, std::string_view text) {
  const auto it = std::ranges::find(labels, text, &EnumLabel::text);
  return it == labels.end() ? nullptr : &*it;
}

std::string PlaceBetween(std::string_view before, std::string_view after) {
  DCHECK(after.empty() || before < after);
  std::string place;
  bool below_after = after.empty();
  for (size_t i = 0;; ++i) {
    const int low = DigitAt(before, i);
    const int high = below_after ? kDigitsEnd : DigitAt(after, i);
    const int middle = low + (high - low + 1) / 2;
    if (middle > kFirstDigit && middle > low && middle < high) {
      place.push_back(static_cast<char>(middle));
      return place;
    }
    // There is no room at this digit: the next one decides.
    const int digit = std::max(low, kFirstDigit);
    place.push_back(static_cast<char>(digit));
    below_after = below_after || digit < high;
  }
}

std::vector<std::string> PlacesFor(size_t count) {
  // As many digits as leave half of the numbers between two of them free.
  size_t digits = 1;
  uint64_t numbers = kDigitsEnd - 1;
  while (numbers < 4 * (count + 1)) {
    numbers *= kDigitsEnd - 1;
    ++digits;
  }
  std::vector<std::string> places;
  for (size_t i = 1; i <= count; ++i) {
    uint64_t number = numbers * i / (count + 1);
    // None ends with the least digit.
    if (number % (kDigitsEnd - 1) == 0) ++number;
    std::string place(digits, '\0');
    for (size_t d = digits; d-- > 0; number /= kDigitsEnd - 1) {
      place[d] = static_cast<char>(kFirstDigit + static_cast<int>(number % (kDigitsEnd - 1)));
    }
    places.push_back(std::move(place));
  }
  return places;
}

std::string TypeMarker(TypeId type) {
  return ToMarker({Reference::Kind::kType, static_cast<uint32_t>(type)});
}

std::string CollationMarker(uint32_t oid, Collation rules) {
  return ToMarker({Reference::Kind::kCollation, oid, static_cast<uint32_t>(rules)});
}

std::string LabelMarker(TypeId type, std::string_view place) {
  return ToMarker({Reference::Kind::kLabel, static_cast<uint32_t>(type), 0, std::string(place)});
}

std::optional<std::string> PlaceInMarker(TypeId type, std::string_view marker) {
  if (marker.empty() || !IsEndOfMarker(marker.back())) return std::nullopt;
  for (Occurrence& found : ScanReferences(marker)) {
    if (found.begin == 0 && found.end == marker.size() &&
        found.reference.kind == Reference::Kind::kLabel && TypeId{found.reference.id} == type)
      return std::move(found.reference.detail);
  }
  return std::nullopt;
}

std::string WithOwnNames(std::string_view text, const OwnTypes& types, MarkerContext context) {
  if (std::ranges::none_of(text, IsEndOfMarker)) return std::string(text);
  return PrintOccurrences(text, [&](const Occurrence& found) -> std::optional<std::string> {
    using enum Reference::Kind;
    // A user wrote these bytes, and what they would stand for could end the quoted name.
    if (context == MarkerContext::kSql && found.in_name) return std::nullopt;
    const Reference& reference = found.reference;
    if (reference.kind == kRoutine && !reference.detail.empty()) return reference.detail;
    const TypeId type{reference.id};
    // The domains of information_schema are neither user-defined nor in the table of types.
    const bool is_of_catalog =
        IsOwnType(type) || (reference.kind == kType && FindType(type) == nullptr);
    if (!is_of_catalog || IsTrueArray(type)) return std::nullopt;
    if (reference.kind == kType || reference.kind == kCollation) {
      std::string name = types.OwnTypeName(type);
      if (name.empty()) return std::nullopt;
      return name;
    }
    const auto* const labels = reference.kind == kLabel ? types.LabelsOf(type) : nullptr;
    const EnumLabel* const label = labels == nullptr ? nullptr : LabelAt(*labels, reference.detail);
    if (label == nullptr) return std::nullopt;
    return context == MarkerContext::kSql ? InLiteral(label->text, found.is_element) : label->text;
  });
}

}  // namespace steno::sql
