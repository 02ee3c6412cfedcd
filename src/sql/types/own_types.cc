#include "sql/types/own_types.h"

#include <algorithm>
#include <charconv>

#include "base/check.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

constexpr char kBegin = '\x02';
constexpr char kEnd = '\x03';
constexpr char kTypeKind = 't';
constexpr char kLabelKind = 'l';
constexpr char kCollationKind = 'k';

// Places are written with the digits 1 to 255, so that no byte of a key needs an escape, and end
// with none of the least ones: so there is always room before them.
constexpr int kFirstDigit = 1;
constexpr int kDigitsEnd = 256;

int DigitAt(std::string_view place, size_t i) {
  return i < place.size() ? static_cast<uint8_t>(place[i]) : 0;
}

void AppendPlaceInHex(std::string_view bytes, std::string* out) {
  constexpr char kHex[] = "0123456789abcdef";
  for (const char c : bytes) {
    const auto byte = static_cast<uint8_t>(c);
    out->push_back(kHex[byte >> 4]);
    out->push_back(kHex[byte & 15]);
  }
}

bool ReadHex(std::string_view text, std::string* out) {
  if (text.size() % 2 != 0) return false;
  for (size_t i = 0; i < text.size(); i += 2) {
    uint8_t byte = 0;
    const auto read = std::from_chars(text.data() + i, text.data() + i + 2, byte, 16);
    if (read.ec != std::errc() || read.ptr != text.data() + i + 2) return false;
    out->push_back(static_cast<char>(byte));
  }
  return true;
}

struct Marker {
  size_t begin = 0;
  size_t end = 0;  // behind it
  char kind = 0;
  TypeId type = TypeId::kInvalid;
  std::string place;
};

// The first marker of a type or a label from `from` on.
std::optional<Marker> FindMarker(std::string_view text, size_t from) {
  for (;;) {
    Marker marker;
    marker.begin = text.find(kBegin, from);
    if (marker.begin == std::string_view::npos) return std::nullopt;
    const size_t end = text.find(kEnd, marker.begin);
    if (end == std::string_view::npos) return std::nullopt;
    from = marker.begin + 1;
    marker.end = end + 1;
    const std::string_view inside = text.substr(from, end - from);
    if (inside.empty()) continue;
    marker.kind = inside[0];
    uint32_t oid = 0;
    const char* const last = inside.data() + inside.size();
    const auto read = std::from_chars(inside.data() + 1, last, oid);
    marker.type = TypeId{oid};
    // The domains of information_schema are neither user-defined nor in the table of types.
    const bool is_of_catalog =
        IsOwnType(marker.type) || (marker.kind == kTypeKind && FindType(marker.type) == nullptr);
    if (read.ec != std::errc() || !is_of_catalog || IsTrueArray(marker.type)) {
      continue;
    }
    const std::string_view rest(read.ptr, static_cast<size_t>(last - read.ptr));
    if (marker.kind == kTypeKind && rest.empty()) return marker;
    if (marker.kind == kCollationKind && rest.starts_with('.')) return marker;
    const bool label = marker.kind == kLabelKind && rest.starts_with('.');
    if (label && ReadHex(rest.substr(1), &marker.place)) return marker;
  }
}

bool NeedsQuotesInArray(std::string_view text) {
  return text.empty() || EqualsIgnoringCase(text, "null") ||
         text.find_first_of("\"\\{}, \t\n\r\v\f") != std::string_view::npos;
}

std::string InSql(std::string_view label, bool in_array) {
  std::string out;
  const bool quoted = in_array && NeedsQuotesInArray(label);
  if (quoted) out += '"';
  for (const char c : label) {
    if (quoted && (c == '"' || c == '\\')) out += '\\';
    if (c == '\'') out += c;
    out += c;
  }
  if (quoted) out += '"';
  return out;
}

}  // namespace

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
  return StrCat(kBegin, kTypeKind, static_cast<uint32_t>(type), kEnd);
}

std::string CollationMarker(uint32_t oid, Collation rules) {
  return StrCat(kBegin, kCollationKind, oid, '.', static_cast<uint32_t>(rules), kEnd);
}

std::string LabelMarker(TypeId type, std::string_view place) {
  std::string out = StrCat(kBegin, kLabelKind, static_cast<uint32_t>(type), '.');
  AppendPlaceInHex(place, &out);
  out.push_back(kEnd);
  return out;
}

std::optional<std::string> PlaceInMarker(TypeId type, std::string_view marker) {
  if (!marker.starts_with(kBegin)) return std::nullopt;
  const std::optional<Marker> found = FindMarker(marker, 0);
  const bool whole = found.has_value() && found->begin == 0 && found->end == marker.size();
  if (!whole || found->kind != kLabelKind || found->type != type) return std::nullopt;
  return found->place;
}

namespace {

// The numbers in markers of collations, or in all others.
std::vector<TypeId> IdsIn(std::string_view text, bool collations) {
  std::vector<TypeId> found;
  for (auto marker = FindMarker(text, 0); marker.has_value();
       marker = FindMarker(text, marker->end)) {
    if ((marker->kind == kCollationKind) == collations) found.push_back(marker->type);
  }
  std::ranges::sort(found);
  const auto repeated = std::ranges::unique(found);
  found.erase(repeated.begin(), repeated.end());
  return found;
}

}  // namespace

std::vector<TypeId> OwnTypesIn(std::string_view text) {
  return IdsIn(text, /*collations=*/false);
}

std::vector<uint32_t> CollationsIn(std::string_view text) {
  std::vector<uint32_t> out;
  for (const TypeId id : IdsIn(text, /*collations=*/true)) out.push_back(static_cast<uint32_t>(id));
  return out;
}

std::string WithOwnNames(std::string_view text, const OwnTypes& types, MarkerContext context) {
  std::string out;
  size_t copied = 0;
  for (auto marker = FindMarker(text, 0); marker.has_value();
       marker = FindMarker(text, marker->end)) {
    std::string name;
    if (marker->kind != kLabelKind) {
      name = types.OwnTypeName(marker->type);
      if (name.empty()) continue;
    } else {
      const std::vector<EnumLabel>* const labels = types.LabelsOf(marker->type);
      const EnumLabel* const label = labels == nullptr ? nullptr : LabelAt(*labels, marker->place);
      if (label == nullptr) continue;
      const char before = marker->begin == 0 ? ' ' : text[marker->begin - 1];
      const bool in_array = before == '{' || before == ',';
      name = context == MarkerContext::kSql ? InSql(label->text, in_array) : label->text;
    }
    out.append(text.substr(copied, marker->begin - copied)).append(name);
    copied = marker->end;
  }
  return out.append(text.substr(copied));
}

}  // namespace steno::sql
