#include "sql/types/text/collation.h"

#include <unicode/uchar.h>
#include <unicode/ucol.h>
#include <unicode/uenum.h>
#include <unicode/uiter.h>
#include <unicode/uloc.h>
#include <unicode/uset.h>
#include <unicode/ustring.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "base/check.h"
#include "base/encoding.h"
#include "base/utf8.h"
#include "sql/types/errors.h"
#include "sql/types/text/collation_names.h"
#include "sql/types/text/text_util.h"
#include "sql/types/text/unicode.h"

namespace steno::sql {
namespace {

constexpr TypeId kKinds[] = {TypeId::kText, TypeId::kVarchar, TypeId::kBpchar};
constexpr TypeId kArrayKinds[] = {TypeId::kTextArray, TypeId::kVarcharArray, TypeId::kBpcharArray};
constexpr uint32_t kKindMask = 3;
constexpr uint32_t kArrayBit = 4;
constexpr uint32_t kTypeMask = kKindMask | kArrayBit;
constexpr uint32_t kNotDeterministicBit = 1U << (kCollationLocaleShift - 1);
constexpr uint32_t kFirstLocale =
    static_cast<uint32_t>(CollationOfLocale(0)) >> kCollationLocaleShift;

// How the rules of a language may be changed: a keyword of ICU's locales, and its values, whose
// places in the list are the bits. What is no change is left out.
struct Change {
  std::string_view keyword;
  int shift;
  int bits;
  std::span<const std::string_view> values;
  std::string_view usual = {};  // says what holds anyway
};
constexpr std::string_view kStrengths[] = {"primary", "secondary", "tertiary", "quaternary",
                                           "identical"};
constexpr std::string_view kAlternates[] = {"non-ignorable", "shifted"};
constexpr std::string_view kYesOrNo[] = {"yes", "no"};
constexpr std::string_view kYes[] = {"yes"};
constexpr std::string_view kCases[] = {"upper", "lower", "no"};
constexpr std::string_view kVariants[] = {
    "standard", "phonebook", "search", "traditional", "pinyin",   "stroke", "zhuyin",
    "unihan",   "compat",    "eor",    "dictionary",  "reformed", "emoji",  "searchjl"};
constexpr Change kChanges[] = {
    {"collation", 3, 4, kVariants},        {"colstrength", 7, 3, kStrengths},
    {"colalternate", 10, 2, kAlternates},  {"colbackwards", 12, 2, kYesOrNo},
    {"colcaselevel", 14, 1, kYes, "no"},   {"colcasefirst", 15, 2, kCases},
    {"colnormalization", 17, 2, kYesOrNo}, {"colnumeric", 19, 1, kYes, "no"},
};

uint32_t Bits(Collation collation) {
  return static_cast<uint32_t>(collation);
}

uint32_t LocaleOf(Collation collation) {
  return Bits(collation) >> kCollationLocaleShift & 0x3FF;
}

// The language as ICU's own functions want it: "de_AT".
std::string LanguageOf(Collation collation) {
  const auto locales = IcuLocales();
  const size_t place = LocaleOf(collation) - kFirstLocale;
  CHECK(place < locales.size()) << "a collation of a later release: " << Bits(collation);
  char id[ULOC_FULLNAME_CAPACITY];
  UErrorCode status = U_ZERO_ERROR;
  uloc_forLanguageTag(std::string(locales[place]).c_str(), id, sizeof id, nullptr, &status);
  CHECK(U_SUCCESS(status)) << u_errorName(status);
  return id;
}

// "de_AT@collation=phonebook;colnumeric=yes".
std::string IcuNameOf(Collation collation) {
  std::string name = LanguageOf(collation);
  char separator = '@';
  for (const Change& change : kChanges) {
    const uint32_t value = Bits(collation) >> change.shift & ((1U << change.bits) - 1);
    if (value == 0 || value > change.values.size()) continue;
    StrAppend(&name, std::exchange(separator, ';'), change.keyword, '=', change.values[value - 1]);
  }
  return name;
}

struct Closer {
  void operator()(UCollator* collator) const { ucol_close(collator); }
};
using CollatorPtr = std::unique_ptr<UCollator, Closer>;

CollatorPtr OpenCollator(Collation collation, UErrorCode* status) {
  return CollatorPtr(ucol_open(IcuNameOf(collation).c_str(), status));
}

// A few at a time: statements seldom use more than one.
const UCollator* CollatorFor(Collation collation) {
  struct Entry {
    Collation collation;
    CollatorPtr collator;
  };
  constexpr size_t kOpenMax = 32;
  thread_local std::vector<Entry> open;
  thread_local size_t last = 0;
  if (last < open.size() && open[last].collation == collation) return open[last].collator.get();
  const auto known = std::ranges::find(open, collation, &Entry::collation);
  last = static_cast<size_t>(known - open.begin());
  if (known != open.end()) return known->collator.get();
  if (open.size() == kOpenMax) {
    open.clear();
    last = 0;
  }
  UErrorCode status = U_ZERO_ERROR;
  CollatorPtr collator = OpenCollator(collation, &status);
  CHECK(collator != nullptr && U_SUCCESS(status)) << u_errorName(status);
  open.push_back({collation, std::move(collator)});
  return open.back().collator.get();
}

// A text is of valid UTF-8, and so has at most as many units as bytes.
using Units = absl::InlinedVector<UChar, 128>;
Units ToUnits(std::string_view text) {
  Units units(text.size());
  int32_t size = 0;
  UErrorCode status = U_ZERO_ERROR;
  u_strFromUTF8(units.data(), static_cast<int32_t>(units.size()), &size, text.data(),
                static_cast<int32_t>(text.size()), &status);
  // What is no UTF-8 cannot come here; should it, it still has an order.
  units.resize(U_SUCCESS(status) ? static_cast<size_t>(size) : 0);
  return units;
}

SqlError NoLocale(std::string_view locale) {
  return errors::InvalidParameterValue(
      StrCat("could not open collator for locale \"", locale, "\": U_ILLEGAL_ARGUMENT_ERROR"));
}

// The place of the language, or of the one that it is a dialect of: those that ICU does not know
// sort like "und".
uint32_t PlaceOf(std::string tag) {
  const auto locales = IcuLocales();
  for (;;) {
    const auto found = std::ranges::find(locales, std::string_view(tag));
    if (found != locales.end()) return static_cast<uint32_t>(found - locales.begin());
    const size_t end = tag.rfind('-');
    if (end == std::string::npos) return 0;
    tag.resize(end);
  }
}

SqlResult<uint32_t> BitsOf(std::string_view keyword, std::string_view value,
                           std::string_view locale) {
  const auto* const change = std::ranges::find(kChanges, keyword, &Change::keyword);
  if (change == std::end(kChanges)) {
    // Calendars and numbers have no say in the order of texts.
    if (!keyword.starts_with("col") && keyword != "kv" && keyword != "variabletop") return 0U;
    return errors::FeatureNotSupported(
        StrCat("the locale keyword \"", keyword, "\" of a collation is not supported"));
  }
  if (!value.empty() && value == change->usual) return 0U;
  const auto found = std::ranges::find(change->values, value);
  if (found != change->values.end()) {
    return static_cast<uint32_t>(found - change->values.begin() + 1) << change->shift;
  }
  if (keyword != "collation") return NoLocale(locale);
  return errors::FeatureNotSupported(
      StrCat("the variant \"", value, "\" of a collation is not supported"));
}

}  // namespace

bool IsCollatable(TypeId type) {
  return IsCollated(type) || std::ranges::count(kKinds, type) != 0 ||
         std::ranges::count(kArrayKinds, type) != 0;
}

TypeId Uncollated(TypeId type) {
  if (!IsCollated(type)) return type;
  const auto bits = static_cast<uint32_t>(type);
  const size_t kind = std::min<size_t>(bits & kKindMask, std::size(kKinds) - 1);
  return (bits & kArrayBit) != 0 ? kArrayKinds[kind] : kKinds[kind];
}

Collation CollationOf(TypeId type) {
  if (!IsCollated(type)) return Collation::kDefault;
  return Collation{static_cast<uint32_t>(type) & ~kFirstCollatedTypeId & ~kTypeMask};
}

TypeId WithCollation(TypeId type, Collation collation) {
  const TypeId plain = Uncollated(type);
  if (collation == Collation::kDefault) return plain;
  uint32_t bits = kFirstCollatedTypeId | Bits(collation);
  const auto* kind = std::ranges::find(kKinds, plain);
  if (kind != std::end(kKinds)) {
    return TypeId{bits | static_cast<uint32_t>(kind - std::begin(kKinds))};
  }
  kind = std::ranges::find(kArrayKinds, plain);
  CHECK(kind != std::end(kArrayKinds)) << "no collation of type " << type;
  return TypeId{bits | kArrayBit | static_cast<uint32_t>(kind - std::begin(kArrayKinds))};
}

bool AreKnownRules(Collation collation) {
  if (ComparesBytes(collation)) {
    return collation == Collation::kDefault || collation == kCCollation ||
           collation == kCodePointCollation;
  }
  const uint32_t behind = Bits(collation) - Bits(CollationOfLocale(0));
  return (Bits(collation) & kTypeMask) == 0 &&
         behind >> kCollationLocaleShift < IcuLocales().size();
}

SqlResult<Collation> IcuCollation(std::string_view locale, bool deterministic) {
  const std::string name(locale);
  char base[ULOC_FULLNAME_CAPACITY];
  char tag[ULOC_FULLNAME_CAPACITY];
  UErrorCode status = U_ZERO_ERROR;
  uloc_getBaseName(name.c_str(), base, sizeof base, &status);
  uloc_toLanguageTag(base, tag, sizeof tag, /*strict=*/0, &status);
  if (U_FAILURE(status) || status == U_STRING_NOT_TERMINATED_WARNING) return NoLocale(locale);
  uint32_t bits = Bits(CollationOfLocale(PlaceOf(tag)));
  const std::unique_ptr<UEnumeration, decltype(&uenum_close)> keywords(
      uloc_openKeywords(name.c_str(), &status), &uenum_close);
  if (U_FAILURE(status)) return NoLocale(locale);
  // None at all is no list.
  while (keywords != nullptr) {
    int32_t size = 0;
    const char* const keyword = uenum_next(keywords.get(), &size, &status);
    if (keyword == nullptr || U_FAILURE(status)) break;
    char value[ULOC_KEYWORDS_CAPACITY];
    uloc_getKeywordValue(name.c_str(), keyword, value, sizeof value, &status);
    if (U_FAILURE(status)) break;
    ASSIGN_OR_RETURN(const uint32_t more, BitsOf(AsciiLower({keyword, static_cast<size_t>(size)}),
                                                 AsciiLower(value), locale));
    bits |= more;
  }
  if (U_FAILURE(status)) return NoLocale(locale);
  if (!deterministic) bits |= kNotDeterministicBit;
  const Collation collation{bits};
  const CollatorPtr collator = OpenCollator(collation, &status);
  if (U_FAILURE(status)) return NoLocale(locale);
  return collation;
}

std::string UnicodeVersionOfCollations() {
  return U_UNICODE_VERSION;
}

std::string CollationVersion(Collation collation) {
  if (ComparesBytes(collation)) return {};
  UVersionInfo version;
  ucol_getVersion(CollatorFor(collation), version);
  char text[U_MAX_VERSION_STRING_LENGTH];
  u_versionToString(version, text);
  return text;
}

int CompareTexts(Collation collation, std::string_view a, std::string_view b) {
  const auto bytes = [&] {
    const int order = a.compare(b);
    return (order > 0) - (order < 0);
  };
  if (ComparesBytes(collation)) return bytes();
  UErrorCode status = U_ZERO_ERROR;
  const UCollationResult order =
      ucol_strcollUTF8(CollatorFor(collation), a.data(), static_cast<int32_t>(a.size()), b.data(),
                       static_cast<int32_t>(b.size()), &status);
  if (order != UCOL_EQUAL) return order;
  return IsDeterministic(collation) ? bytes() : 0;
}

void AppendSortKey(Collation collation, std::string_view text, std::string* out) {
  if (ComparesBytes(collation)) {
    out->append(text);
    return;
  }
  const UCollator* const collator = CollatorFor(collation);
  const Units units = ToUnits(text);
  const auto length = static_cast<int32_t>(units.size());
  std::array<uint8_t, 512> first;
  const int32_t size = ucol_getSortKey(collator, units.data(), length, first.data(),
                                       static_cast<int32_t>(first.size()));
  CHECK(size > 0) << "no sort key";
  // The last byte is 0, and only that one.
  const auto kept = static_cast<size_t>(size) - 1;
  if (kept < first.size()) {
    out->append(reinterpret_cast<const char*>(first.data()), kept);
    return;
  }
  const size_t from = out->size();
  out->resize(from + kept + 1);
  ucol_getSortKey(collator, units.data(), length, reinterpret_cast<uint8_t*>(out->data() + from),
                  size);
  out->pop_back();
}

uint64_t SortKeyPrefix(Collation collation, std::string_view text) {
  UCharIterator characters;
  uiter_setUTF8(&characters, text.empty() ? "" : text.data(), static_cast<int32_t>(text.size()));
  std::array<uint32_t, 2> state = {};
  std::array<uint8_t, sizeof(uint64_t)> bytes = {};
  UErrorCode status = U_ZERO_ERROR;
  ucol_nextSortKeyPart(CollatorFor(collation), &characters, state.data(), bytes.data(),
                       static_cast<int32_t>(bytes.size()), &status);
  CHECK(U_SUCCESS(status)) << u_errorName(status);
  uint64_t prefix = 0;
  for (const uint8_t byte : bytes) prefix = prefix << 8 | byte;
  return prefix;
}

// A sort key has no zero, which is the only byte that is escaped.
constexpr std::string_view kSortKeyEnd("\x00\x01", 2);

void AppendTextKey(Collation collation, std::string_view text, std::string* out) {
  if (!ComparesBytes(collation)) {
    AppendSortKey(collation, text, out);
    out->append(kSortKeyEnd);
  }
  if (IsDeterministic(collation)) EncodeBytes(text, out);
}

bool SkipSortKey(Collation collation, std::string_view* in) {
  if (ComparesBytes(collation)) return true;
  const size_t end = in->find('\0');
  if (end == std::string_view::npos || !in->substr(end).starts_with(kSortKeyEnd)) return false;
  in->remove_prefix(end + kSortKeyEnd.size());
  return true;
}

namespace {

// The characters that sort as one letter with a following one, as the c of the Czech ch does.
const std::set<UChar32>& JoiningCharacters(Collation collation) {
  constexpr size_t kKnownMax = 32;
  thread_local std::map<Collation, std::set<UChar32>> known;
  if (const auto found = known.find(collation); found != known.end()) return found->second;
  const std::unique_ptr<USet, decltype(&uset_close)> contractions(uset_openEmpty(), &uset_close);
  UErrorCode status = U_ZERO_ERROR;
  ucol_getContractionsAndExpansions(CollatorFor(collation), contractions.get(), nullptr,
                                    /*addPrefixes=*/0, &status);
  std::set<UChar32> joining;
  for (int32_t item = 0; item < uset_getItemCount(contractions.get()); ++item) {
    std::array<UChar, 64> units;
    UChar32 first = 0;
    UChar32 last = 0;
    const int32_t size = uset_getItem(contractions.get(), item, &first, &last, units.data(),
                                      static_cast<int32_t>(units.size()), &status);
    CHECK(U_SUCCESS(status)) << u_errorName(status);
    std::array<UChar32, 64> characters;
    int32_t count = 0;
    u_strToUTF32(characters.data(), static_cast<int32_t>(characters.size()), &count, units.data(),
                 size, &status);
    if (count > 0) joining.insert(characters.begin(), characters.begin() + count - 1);
  }
  CHECK(U_SUCCESS(status)) << u_errorName(status);
  if (known.size() == kKnownMax) known.clear();
  return known[collation] = std::move(joining);
}

// Whether what follows the character can change how it sorts.
bool DependsOnNext(Collation collation, UChar32 character) {
  UErrorCode status = U_ZERO_ERROR;
  const bool reads_numbers =
      ucol_getAttribute(CollatorFor(collation), UCOL_NUMERIC_COLLATION, &status) == UCOL_ON;
  return (reads_numbers && u_isdigit(character) != 0) ||
         u_getIntPropertyValue(character, UCHAR_TRAIL_CANONICAL_COMBINING_CLASS) != 0 ||
         JoiningCharacters(collation).contains(character);
}

// The part of the sort key that has the letters, without their accents and case.
std::string PrimaryWeightsOf(Collation collation, std::string_view text) {
  std::string key;
  AppendSortKey(collation, text, &key);
  return key.substr(0, key.find('\x01'));
}

}  // namespace

// The weights of every such text begin with those of the prefix. So any text is an upper bound
// whose weights are greater and do not begin so.
std::optional<TextRange> RangeOfPrefix(Collation collation, std::string_view prefix) {
  constexpr uint32_t kLastInAllLanguages = 0xFFFF;
  constexpr size_t kPrefixBytesMax = 256;
  prefix = utf8::Truncate(prefix, kPrefixBytesMax);
  for (size_t last = 0; !prefix.empty(); prefix = prefix.substr(0, last)) {
    last = prefix.size() - 1;
    while (last > 0 && utf8::IsContinuation(prefix[last])) --last;
    const uint32_t character = utf8::Decode(prefix.substr(last));
    if (DependsOnNext(collation, static_cast<UChar32>(character))) continue;
    const std::string weights = PrimaryWeightsOf(collation, prefix);
    for (const uint32_t next :
         {character + 1, character + 2, uint32_t{'0'}, uint32_t{'a'}, kLastInAllLanguages}) {
      if (next > 0x10FFFF || (next >= 0xD800 && next < 0xE000)) continue;
      std::string high(prefix.substr(0, last));
      utf8::Append(next, &high);
      const std::string above = PrimaryWeightsOf(collation, high);
      if (above > weights && !above.starts_with(weights))
        return TextRange{std::string(prefix), std::move(high)};
    }
  }
  return std::nullopt;
}

namespace {

// Whether ICU would give what ChangeAsciiCase does, which is many times faster.
bool HasAsciiCase(Collation collation, LetterCase to, std::string_view text) {
  const std::string_view tag = IcuLocales()[LocaleOf(collation) - kFirstLocale];
  return to != LetterCase::kTitle && !tag.starts_with("tr") && !tag.starts_with("az") &&
         std::ranges::all_of(text, [](char c) { return static_cast<uint8_t>(c) < 0x80; });
}

std::string ChangeAsciiCase(LetterCase to, std::string_view text) {
  if (to == LetterCase::kLower) return AsciiLower(text);
  if (to == LetterCase::kUpper) return AsciiUpper(text);
  std::string out(text);
  bool in_word = false;
  for (char& c : out) {
    c = in_word ? absl::ascii_tolower(c) : absl::ascii_toupper(c);
    in_word = absl::ascii_isalnum(static_cast<unsigned char>(c));
  }
  return out;
}

}  // namespace

SqlResult<std::string> ChangeCase(Collation collation, LetterCase to, std::string_view text) {
  if (ComparesBytes(collation) || HasAsciiCase(collation, to, text))
    return ChangeAsciiCase(to, text);
  const std::string locale = LanguageOf(collation);
  const Units units = ToUnits(text);
  const auto length = static_cast<int32_t>(units.size());
  // A letter may become three: ß, SS.
  std::vector<UChar> changed(units.size() + 16);
  int32_t size = 0;
  for (;;) {
    UErrorCode status = U_ZERO_ERROR;
    const auto room = static_cast<int32_t>(changed.size());
    size = to == LetterCase::kLower
               ? u_strToLower(changed.data(), room, units.data(), length, locale.c_str(), &status)
           : to == LetterCase::kUpper
               ? u_strToUpper(changed.data(), room, units.data(), length, locale.c_str(), &status)
               : u_strToTitle(changed.data(), room, units.data(), length, nullptr, locale.c_str(),
                              &status);
    if (status != U_BUFFER_OVERFLOW_ERROR) {
      if (U_FAILURE(status)) return errors::ProgramLimitExceeded("the text is too long");
      break;
    }
    changed.resize(static_cast<size_t>(size));
  }
  // A unit takes up to three bytes.
  std::string out(static_cast<size_t>(size) * 3, '\0');
  int32_t bytes = 0;
  UErrorCode status = U_ZERO_ERROR;
  u_strToUTF8(out.data(), static_cast<int32_t>(out.size()), &bytes, changed.data(), size, &status);
  if (U_FAILURE(status)) return errors::ProgramLimitExceeded("the text is too long");
  out.resize(static_cast<size_t>(bytes));
  return out;
}

}  // namespace steno::sql
