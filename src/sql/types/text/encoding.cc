#include "sql/types/text/encoding.h"

#include <fmt/format.h>
#include <iconv.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <memory>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "base/utf8.h"
#include "sql/types/errors.h"
#include "sql/types/text/encoding_exceptions.h"

namespace steno::sql {
namespace {

using EncodingLayout = TextEncoding::Layout;

// In the order of PostgreSQL's numbers.
constexpr TextEncoding kTextEncodings[] = {
    {"SQL_ASCII"},
    {"EUC_JP", "EUC-JP-MS", "", EncodingLayout::kEuc, 3},
    {"EUC_CN", "EUC-CN", "", EncodingLayout::kEuc, 3},
    {"EUC_KR", "EUC-KR", "", EncodingLayout::kEuc, 3},
    {"EUC_TW", "EUC-TW", "", EncodingLayout::kEucTaiwan, 4},
    {"EUC_JIS_2004", "EUC-JISX0213", "", EncodingLayout::kEuc, 3},
    {"UTF8", nullptr, "unicode", EncodingLayout::kOneByte, 4},
    // It has no conversion to Unicode, and iconv does not know the name.
    {"MULE_INTERNAL", "MULE-INTERNAL", "", EncodingLayout::kOneByte, 4},
    {"LATIN1", "ISO-8859-1", "iso88591"},
    {"LATIN2", "ISO-8859-2", "iso88592"},
    {"LATIN3", "ISO-8859-3", "iso88593"},
    {"LATIN4", "ISO-8859-4", "iso88594"},
    {"LATIN5", "ISO-8859-9", "iso88599"},
    {"LATIN6", "ISO-8859-10", "iso885910"},
    {"LATIN7", "ISO-8859-13", "iso885913"},
    {"LATIN8", "ISO-8859-14", "iso885914"},
    {"LATIN9", "ISO-8859-15", "iso885915"},
    {"LATIN10", "ISO-8859-16", "iso885916"},
    {"WIN1256", "CP1256", "windows1256"},
    {"WIN1258", "CP1258", "windows1258 abc tcvn tcvn5712 vscii"},
    {"WIN866", "CP866", "windows866 alt"},
    {"WIN874", "CP874", "windows874"},
    {"KOI8R", "KOI8-R", "koi8"},
    {"WIN1251", "CP1251", "windows1251 win"},
    {"WIN1252", "CP1252", "windows1252"},
    {"ISO_8859_5", "ISO-8859-5"},
    {"ISO_8859_6", "ISO-8859-6"},
    {"ISO_8859_7", "ISO-8859-7"},
    {"ISO_8859_8", "ISO-8859-8"},
    {"WIN1250", "CP1250", "windows1250"},
    {"WIN1253", "CP1253", "windows1253"},
    {"WIN1254", "CP1254", "windows1254"},
    {"WIN1255", "CP1255", "windows1255"},
    {"WIN1257", "CP1257", "windows1257"},
    {"KOI8U", "KOI8-U"},
    {"SJIS", "CP932", "shiftjis mskanji win932 windows932", EncodingLayout::kShiftJis, 2},
    {"BIG5", "BIG5", "win950 windows950", EncodingLayout::kTwoBytes, 2},
    {"GBK", "GBK", "win936 windows936", EncodingLayout::kTwoBytes, 2},
    {"UHC", "UHC", "win949 windows949", EncodingLayout::kTwoBytes, 2},
    {"GB18030", "GB18030", "", EncodingLayout::kGb18030, 4},
    {"JOHAB", "JOHAB", "", EncodingLayout::kTwoBytes, 3},
    {"SHIFT_JIS_2004", "SHIFT_JISX0213", "", EncodingLayout::kShiftJis, 2},
};

std::string BareEncodingName(std::string_view name) {
  std::string bare;
  for (const unsigned char c : name) {
    if (absl::ascii_isalnum(c)) bare += absl::ascii_tolower(c);
  }
  return bare;
}

bool IsAsciiByte(char c) {
  return static_cast<uint8_t>(c) < 0x80;
}

// Removes the bytes at the front that are ASCII, or those that are not, and returns them.
std::string_view TakeByteRun(bool ascii, std::string_view* text) {
  size_t size = 0;
  while (size < text->size() && IsAsciiByte((*text)[size]) == ascii) ++size;
  const std::string_view run = text->substr(0, size);
  text->remove_prefix(size);
  return run;
}

// One direction of one encoding. It is given no ASCII: some of iconv's tables have another
// character in place of the backslash, or join a letter with the accent that follows.
class Iconv {
 public:
  Iconv(const char* to, const char* from) : handle_(iconv_open(to, from)) {}
  ~Iconv() {
    if (is_open()) iconv_close(handle_);
  }
  Iconv(const Iconv&) = delete;

  bool is_open() const { return reinterpret_cast<intptr_t>(handle_) != -1; }

  // Appends all of `text`, or nothing and returns false.
  bool Append(std::string_view text, std::string* out) {
    if (!is_open()) return false;
    constexpr size_t kGrowthMax = 4;
    constexpr auto kFailed = static_cast<size_t>(-1);
    const size_t start = out->size();
    size_t room = text.size() * kGrowthMax;
    out->resize(start + room);
    char* from = const_cast<char*>(text.data());  // iconv does not write there
    size_t left = text.size();
    char* to = out->data() + start;
    const bool converted = iconv(handle_, &from, &left, &to, &room) != kFailed;
    const bool flushed = iconv(handle_, nullptr, nullptr, &to, &room) != kFailed;
    out->resize(converted && flushed ? out->size() - room : start);
    return converted && flushed;
  }

 private:
  iconv_t handle_;
};

// Both directions of one encoding, with its exceptions. Both append all of the text, or nothing and
// return false.
class Converter {
 public:
  explicit Converter(const TextEncoding& encoding)
      : decoder_("UTF-8", encoding.iconv_name), encoder_(encoding.iconv_name, "UTF-8") {
    for (const EncodingException& run : ExceptionsOfEncoding(encoding.name)) {
      for (uint32_t i = 0; i < run.count; ++i) {
        std::string bytes;
        for (uint32_t rest = run.code + i; rest != 0; rest >>= 8)
          bytes.insert(0, 1, static_cast<char>(rest));
        std::string character;
        if (run.character != 0) utf8::Append(run.character + i, &character);
        if (run.direction != EncodingException::Direction::kWrite) read_[bytes] = character;
        if (run.direction != EncodingException::Direction::kRead) written_[character] = bytes;
      }
    }
  }

  bool is_open() const { return decoder_.is_open() && encoder_.is_open(); }

  bool DecodeCharacter(std::string_view bytes, std::string* out) {
    const auto exception = read_.find(bytes);
    if (exception == read_.end()) return decoder_.Append(bytes, out);
    out->append(exception->second);
    return !exception->second.empty();
  }

  // Between the exceptions iconv gets whole runs, since it joins some characters.
  bool Encode(std::string_view text, std::string* out) {
    const size_t start = out->size();
    bool encoded = true;
    for (size_t at = 0; encoded && !written_.empty() && at < text.size();) {
      const std::string_view character = text.substr(at, utf8::CharacterBytes(text[at]));
      const auto exception = written_.find(character);
      if (exception == written_.end()) {
        at += character.size();
        continue;
      }
      encoded = encoder_.Append(text.substr(0, at), out);
      out->append(exception->second);
      text.remove_prefix(std::exchange(at, 0) + character.size());
    }
    if (encoded && encoder_.Append(text, out)) return true;
    out->resize(start);
    return false;
  }

 private:
  Iconv decoder_;
  Iconv encoder_;
  std::map<std::string, std::string, std::less<>> read_;
  std::map<std::string, std::string, std::less<>> written_;
};

// A handle has state, and is slow to open.
Converter& ConverterOf(const TextEncoding& encoding) {
  thread_local std::array<std::unique_ptr<Converter>, std::size(kTextEncodings)> open;
  std::unique_ptr<Converter>& converter = open[static_cast<size_t>(NumberOfEncoding(encoding))];
  if (converter == nullptr || !converter->is_open())
    converter = std::make_unique<Converter>(encoding);
  return *converter;
}

// REQUIRES: the first byte is not ASCII.
size_t EncodedCharacterBytes(EncodingLayout layout, std::string_view bytes) {
  const auto lead = static_cast<uint8_t>(bytes[0]);
  switch (layout) {
    case EncodingLayout::kOneByte:
      return 1;
    case EncodingLayout::kTwoBytes:
      return 2;
    case EncodingLayout::kEuc:
      return lead == 0x8f ? 3 : 2;
    case EncodingLayout::kEucTaiwan:
      return lead == 0x8e ? 4 : 2;
    case EncodingLayout::kShiftJis:
      return lead >= 0xa1 && lead <= 0xdf ? 1 : 2;
    case EncodingLayout::kGb18030:
      break;
  }
  return bytes.size() > 1 && bytes[1] >= '0' && bytes[1] <= '9' ? 4 : 2;
}

std::string ListOfBytes(std::string_view bytes) {
  std::string list;
  for (const unsigned char c : bytes) fmt::format_to(std::back_inserter(list), " 0x{:02x}", c);
  return list;
}

SqlError MalformedCharacter(std::string_view bytes, const TextEncoding& encoding) {
  return errors::Make(sqlstate::kCharacterNotInRepertoire,
                      fmt::format("invalid byte sequence for encoding \"{}\":{}", encoding.name,
                                  ListOfBytes(bytes)));
}

SqlError NoEquivalent(std::string_view bytes, std::string_view from, std::string_view to) {
  return errors::Make(sqlstate::kUntranslatableCharacter,
                      fmt::format("character with byte sequence{} in encoding \"{}\" has no "
                                  "equivalent in encoding \"{}\"",
                                  ListOfBytes(bytes), from, to));
}

// Appends text without ASCII, or nothing and returns false. No character may become ASCII, as the
// yen sign becomes a backslash in some tables, or take in the byte that follows: the text may have
// been escaped already.
bool AppendEncodedRun(const TextEncoding& encoding, std::string_view run, std::string* out) {
  const size_t start = out->size();
  if (!ConverterOf(encoding).Encode(run, out)) return false;
  size_t at = start;
  while (at < out->size() && !IsAsciiByte((*out)[at])) {
    at += EncodedCharacterBytes(encoding.layout, std::string_view(*out).substr(at));
  }
  if (at == out->size() && at > start) return true;
  out->resize(start);
  return false;
}

// Appends the encoded text, and returns the first character that became '?', if any.
std::string_view AppendEncoded(const TextEncoding& encoding, std::string_view text,
                               std::string* out) {
  std::string_view replaced;
  while (!text.empty()) {
    out->append(TakeByteRun(/*ascii=*/true, &text));
    std::string_view run = TakeByteRun(/*ascii=*/false, &text);
    if (run.empty() || AppendEncodedRun(encoding, run, out)) continue;
    while (!run.empty()) {
      const std::string_view character = run.substr(0, utf8::CharacterBytes(run[0]));
      run.remove_prefix(character.size());
      if (AppendEncodedRun(encoding, character, out)) continue;
      out->push_back('?');
      if (replaced.empty()) replaced = character;
    }
  }
  return replaced;
}

}  // namespace

const TextEncoding* FindEncoding(std::string_view name) {
  const std::string bare = BareEncodingName(name);
  for (const TextEncoding& encoding : kTextEncodings) {
    if (BareEncodingName(encoding.name) == bare) return &encoding;
    const std::string aliases(encoding.aliases);
    for (const auto alias : absl::StrSplit(aliases, ' ', absl::SkipEmpty())) {
      if (alias == bare) return &encoding;
    }
  }
  return nullptr;
}

const TextEncoding* EncodingByNumber(int64_t number) {
  return number >= 0 && number < std::ssize(kTextEncodings) ? &kTextEncodings[number] : nullptr;
}

int NumberOfEncoding(const TextEncoding& encoding) {
  return static_cast<int>(&encoding - kTextEncodings);
}

SqlStatus CheckConvertible(const TextEncoding& encoding) {
  if (!encoding.converts() || ConverterOf(encoding).is_open()) return {};
  return errors::FeatureNotSupported(
      fmt::format("conversion between {} and UTF8 is not supported", encoding.name));
}

SqlStatus DecodeSome(const TextEncoding& encoding, std::string_view* bytes, std::string* out) {
  if (!encoding.converts()) {
    out->append(*bytes);
    *bytes = {};
    return {};
  }
  Converter& converter = ConverterOf(encoding);
  for (;;) {
    out->append(TakeByteRun(/*ascii=*/true, bytes));
    if (bytes->empty()) return {};
    const size_t size = EncodedCharacterBytes(encoding.layout, *bytes);
    if (size > bytes->size()) return {};
    const std::string_view character = bytes->substr(0, size);
    const size_t start = out->size();
    // A character that became a quote or a backslash would undo the client's escaping.
    // Some tables also read 0x80 as a whole character, and pass on the quote behind it.
    if (!converter.DecodeCharacter(character, out) || out->size() == start ||
        std::ranges::any_of(std::string_view(*out).substr(start), IsAsciiByte)) {
      out->resize(start);
      if (IsAsciiByte(character.back())) return MalformedCharacter(character, encoding);
      return NoEquivalent(character, encoding.name, "UTF8");
    }
    bytes->remove_prefix(size);
  }
}

SqlResult<std::string> DecodeText(const TextEncoding& encoding, std::string_view bytes) {
  std::string text;
  RETURN_IF_ERROR(DecodeSome(encoding, &bytes, &text));
  if (!bytes.empty()) return MalformedCharacter(bytes, encoding);
  return text;
}

SqlStatus EncodeTail(const TextEncoding& encoding, size_t start, std::string* buffer) {
  const std::string_view text = std::string_view(*buffer).substr(start);
  if (!encoding.converts() || std::ranges::all_of(text, IsAsciiByte)) return {};
  std::string encoded;
  const std::string_view replaced = AppendEncoded(encoding, text, &encoded);
  if (!replaced.empty()) return NoEquivalent(replaced, "UTF8", encoding.name);
  buffer->resize(start);
  buffer->append(encoded);
  return {};
}

std::string EncodeOrReplace(const TextEncoding& encoding, std::string_view text) {
  if (!encoding.converts()) return std::string(text);
  std::string encoded;
  AppendEncoded(encoding, text, &encoded);
  return encoded;
}

}  // namespace steno::sql
