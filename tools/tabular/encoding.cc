#include "tabular/encoding.h"

#include <fmt/format.h>
#include <iconv.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "base/utf8.h"

namespace steno::tabular {
namespace {

// `before` is all text before the byte. Lines end with LF, CRLF or CR.
std::string DescribeBadByte(std::string_view before, std::string_view encoding, char byte) {
  int64_t line = 1;
  for (size_t i = 0; i < before.size(); ++i) {
    if (before[i] == '\n' || (before[i] == '\r' && !before.substr(i).starts_with("\r\n"))) ++line;
  }
  return fmt::format("line {} is not {}: byte 0x{:02x}", line, encoding,
                     static_cast<unsigned char>(byte));
}

bool IsShiftJis(const std::string& encoding) {
  constexpr std::string_view kNames[] = {"shift_jis", "shift-jis", "sjis", "ms_kanji"};
  return std::ranges::count(kNames, absl::AsciiStrToLower(encoding)) > 0;
}

}  // namespace

std::string_view EncodingOfMark(std::string_view bytes) {
  constexpr std::pair<std::string_view, std::string_view> kMarks[] = {
      {"\xef\xbb\xbf", "UTF-8"},
      {std::string_view("\xff\xfe\0\0", 4), "UTF-32LE"},
      {std::string_view("\0\0\xfe\xff", 4), "UTF-32BE"},
      {"\xff\xfe", "UTF-16LE"},
      {"\xfe\xff", "UTF-16BE"}};
  for (const auto& [mark, name] : kMarks) {
    if (bytes.starts_with(mark)) return name;
  }
  return {};
}

std::string CheckUtf8(std::string_view bytes) {
  const std::string_view invalid = utf8::FindInvalid(bytes);
  if (invalid.empty()) return {};
  const auto at = static_cast<size_t>(invalid.data() - bytes.data());
  return DescribeBadByte(bytes.substr(0, at), "UTF-8 text", invalid[0]);
}

std::string DecodeText(std::string_view bytes, const std::string& encoding, std::string* out) {
  const iconv_t converter = iconv_open("UTF-8", encoding.c_str());
  // NOLINTNEXTLINE(performance-no-int-to-ptr): this is how iconv says it
  if (converter == reinterpret_cast<iconv_t>(-1)) {
    return fmt::format("the encoding \"{}\" is not known", encoding);
  }
  char buffer[1 << 16];
  char* in = const_cast<char*>(bytes.data());  // iconv does not write there
  size_t left = bytes.size();
  bool failed = false;
  // A last call without input releases a letter that the converter holds back for its accents.
  for (bool is_last = false; !is_last && !failed;) {
    is_last = left == 0;
    char* to = buffer;
    size_t room = sizeof buffer;
    const size_t result = iconv(converter, is_last ? nullptr : &in, &left, &to, &room);
    failed = result == static_cast<size_t>(-1) && errno != E2BIG;
    out->append(buffer, sizeof buffer - room);
  }
  iconv_close(converter);
  // Unlike Windows and COPY, iconv reads two ASCII bytes as a yen sign and an overline.
  if (IsShiftJis(encoding)) absl::StrReplaceAll({{"\u00a5", "\\"}, {"\u203e", "~"}}, out);
  if (!failed) return {};
  return DescribeBadByte(*out, encoding, bytes[std::min(bytes.size() - left, bytes.size() - 1)]);
}

}  // namespace steno::tabular
