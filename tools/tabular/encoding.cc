#include "tabular/encoding.h"

#include <fmt/format.h>
#include <iconv.h>

#include <algorithm>
#include <cerrno>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "base/utf8.h"

namespace steno::tabular {
namespace {

// In the order of their use. Those that read a file alike count as one.
constexpr const char* kCodePages[] = {
    "windows-1252", "windows-1250", "windows-1251", "windows-1253", "windows-1254", "macintosh",
    "cp850",        "shift_jis",    "gb18030",      "big5",         "euc-kr"};
constexpr size_t kLinesMax = 500;              // that code pages are tried on
constexpr size_t kReadingsMax = 4;             // more help nobody
constexpr size_t kEncodingSampleBytes = 4096;  // looked at for UTF-16 without a mark
constexpr size_t kShownCharacters = 60;

enum class Script { kNone, kAscii, kLatin, kOther };

Script ScriptOf(uint32_t code) {
  constexpr uint32_t kTimes = 0xD7;
  constexpr uint32_t kDivided = 0xF7;
  if (code < 0x80)
    return absl::ascii_isalpha(static_cast<char>(code)) ? Script::kAscii : Script::kNone;
  if (code >= 0xC0 && code < 0x250 && code != kTimes && code != kDivided) return Script::kLatin;
  const bool other = (code >= 0x370 && code < 0x5F0) || (code >= 0x3040 && code < 0xD7A4);
  return other ? Script::kOther : Script::kNone;
}

// Capitals among the letters with accents that the old code pages have.
bool IsCapital(uint32_t code) {
  return (code >= 0xC0 && code < 0xDF) || (code >= 0x100 && code % 2 == 0);
}

// Whether it is a sign that prose and tables often have. `in_word`: it stands between two letters.
bool IsUsualSign(std::string_view character, bool in_word) {
  constexpr std::string_view kAnywhere = "\u00a0’–—";
  constexpr std::string_view kBesideWords = "‘“”«»…•€£°§©®™µ²½±×";
  return kAnywhere.find(character) != std::string_view::npos ||
         (!in_word && kBesideWords.find(character) != std::string_view::npos);
}

// How many characters above ASCII there are, and how many of them may well be what was written.
// A wrong code page makes signs of letters, puts capitals into words, mixes scripts in them, or
// makes words of accented letters alone.
struct Plausibility {
  size_t all = 0;
  size_t good = 0;
  size_t signs = 0;  // usual ones, which are not among the good
  void Add(std::string_view text);

 private:
  bool lower_before_ = false;
  void EndWord(size_t accents, size_t letters) {
    constexpr size_t kAccentsMax = 2;
    if (accents < letters || accents <= kAccentsMax) good += accents;
  }
};

void Plausibility::Add(std::string_view text) {
  size_t accents = 0;
  size_t letters = 0;
  Script before = Script::kNone;
  while (!text.empty()) {
    const std::string_view character = utf8::FirstCharacter(text);
    text.remove_prefix(character.size());
    const uint32_t code = utf8::Decode(character);
    const Script script = ScriptOf(code);
    if (character.size() > 1) {
      ++all;
      const bool letter_follows =
          !text.empty() && ScriptOf(utf8::Decode(utf8::FirstCharacter(text))) != Script::kNone;
      if (IsUsualSign(character, before != Script::kNone && letter_follows)) ++signs;
    }
    if (script == Script::kNone || script == Script::kOther) {
      EndWord(accents, letters);
      accents = letters = 0;
      const bool in_latin = before == Script::kAscii || before == Script::kLatin;
      if (script == Script::kOther && !in_latin) ++good;
    } else {
      const bool capital_inside = script == Script::kLatin && IsCapital(code) && letters > 0 &&
                                  before == Script::kAscii && lower_before_;
      ++letters;
      if (script == Script::kLatin && !capital_inside && before != Script::kOther) ++accents;
    }
    lower_before_ = character.size() == 1 && absl::ascii_islower(character[0]);
    before = script;
  }
  EndWord(accents, letters);
}

// The bytes that are no UTF-8, where zero bytes may be: they are the converter's to complain about.
std::string_view FindInvalid(std::string_view text) {
  for (;;) {
    const std::string_view invalid = utf8::FindInvalid(text);
    if (invalid.empty() || invalid[0] != '\0') return invalid;
    text.remove_prefix(static_cast<size_t>(invalid.data() - text.data()) + 1);
  }
}

struct Line {
  int64_t number = 0;
  std::string_view text;
};

// The first lines that hold more than ASCII.
std::vector<Line> LinesBeyondAscii(std::string_view bytes) {
  std::vector<Line> lines;
  for (int64_t number = 1; !bytes.empty() && lines.size() < kLinesMax; ++number) {
    const size_t end = std::min(bytes.find_first_of("\r\n"), bytes.size());
    const std::string_view line = bytes.substr(0, end);
    const bool beyond =
        std::any_of(line.begin(), line.end(), [](char c) { return (c & 0x80) != 0; });
    if (beyond) lines.push_back({number, line});
    const bool both = bytes.substr(end).starts_with("\r\n");
    bytes.remove_prefix(std::min(bytes.size(), end + (both ? 2 : 1)));
  }
  return lines;
}

std::optional<std::vector<std::string>> ReadAs(const std::vector<Line>& lines,
                                               const std::string& encoding) {
  std::vector<std::string> texts;
  Plausibility plausibility;
  for (const Line& line : lines) {
    std::string& text = texts.emplace_back();
    if (!DecodeText(line.text, encoding, &text).empty()) return std::nullopt;
    plausibility.Add(text);
  }
  // Some other code page makes a letter of any sign, which must not rule out the most common one.
  const size_t signs = encoding == kCodePages[0] ? plausibility.signs : 0;
  if ((plausibility.good + signs) * 10 < plausibility.all * 9) return std::nullopt;
  return texts;
}

void FindReadings(std::string_view bytes, EncodingGuess* guess) {
  const std::vector<Line> lines = LinesBeyondAscii(bytes);
  std::vector<std::pair<std::string, std::vector<std::string>>> found;
  for (const char* encoding : kCodePages) {
    auto texts = ReadAs(lines, encoding);
    const auto same = [&](const auto& other) { return other.second == *texts; };
    if (!texts.has_value() || std::any_of(found.begin(), found.end(), same)) continue;
    found.emplace_back(encoding, std::move(*texts));
    if (found.size() == kReadingsMax) break;
  }
  if (found.empty()) {
    // Signs rather than letters, then: as Windows has it in most places.
    found.emplace_back(kCodePages[0], std::vector<std::string>());
    for (const Line& line : lines)
      DecodeText(line.text, kCodePages[0], &found[0].second.emplace_back());
  }
  size_t shown = 0;
  const auto differ = [&](size_t i) {
    return std::any_of(found.begin(), found.end(),
                       [&](const auto& one) { return one.second[i] != found[0].second[i]; });
  };
  while (shown + 1 < lines.size() && found.size() > 1 && !differ(shown)) ++shown;
  guess->line = lines[shown].number;
  for (auto& [encoding, texts] : found) {
    const std::string& text = texts[shown];
    guess->readings.push_back(
        {encoding, text.substr(0, utf8::PrefixBytes(text, kShownCharacters))});
  }
}

// UTF-16 without a mark: every other byte of what is mostly ASCII is zero.
std::string GuessWide(std::string_view bytes) {
  bytes = bytes.substr(0, kEncodingSampleBytes);
  size_t zeros[2] = {0, 0};
  for (size_t i = 0; i < bytes.size(); ++i) zeros[i % 2] += bytes[i] == '\0' ? 1 : 0;
  const size_t half = bytes.size() / 2;
  if (half == 0) return {};
  if (zeros[1] * 2 > half && zeros[0] * 10 < half) return "UTF-16LE";
  if (zeros[0] * 2 > half && zeros[1] * 10 < half) return "UTF-16BE";
  return {};
}

bool IsShiftJis(const std::string& encoding) {
  constexpr std::string_view kNames[] = {"shift_jis", "shift-jis", "sjis", "ms_kanji"};
  return std::ranges::count(kNames, absl::AsciiStrToLower(encoding)) > 0;
}

}  // namespace

EncodingGuess GuessEncoding(std::string_view bytes) {
  constexpr std::pair<std::string_view, const char*> kMarks[] = {
      {"\xef\xbb\xbf", "UTF-8"},
      {std::string_view("\xff\xfe\0\0", 4), "UTF-32LE"},
      {"\xff\xfe", "UTF-16LE"},
      {"\xfe\xff", "UTF-16BE"}};
  EncodingGuess guess;
  for (const auto& [mark, name] : kMarks) {
    if (!bytes.starts_with(mark)) continue;
    guess.name = name;
    guess.mark_bytes = mark.size();
    break;
  }
  if (guess.name.empty()) guess.name = GuessWide(bytes);
  if (!guess.name.empty() && guess.name != "UTF-8") return guess;
  const std::string_view invalid = FindInvalid(bytes);
  if (invalid.empty()) {
    guess.name = "UTF-8";
    return guess;
  }
  // Letters of two bytes and more that are valid do not come about by chance.
  const size_t at = static_cast<size_t>(invalid.data() - bytes.data());
  const auto is_plain = [](char c) { return (c & 0x80) == 0; };
  const bool mixed =
      guess.mark_bytes > 0 || !std::all_of(bytes.begin(), bytes.begin() + at, is_plain);
  if (!mixed) {
    guess.name.clear();
    FindReadings(bytes, &guess);
    return guess;
  }
  guess.line = 1 + std::count(bytes.begin(), bytes.begin() + at, '\n');
  guess.error = fmt::format("the file is UTF-8, but for the byte 0x{:02x} in line {}",
                            static_cast<unsigned char>(invalid[0]), guess.line);
  return guess;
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
  const size_t at = bytes.size() - left;
  return fmt::format("line {} is not {}: byte 0x{:02x}",
                     1 + std::count(bytes.begin(), bytes.begin() + at, '\n'), encoding,
                     static_cast<unsigned char>(bytes[at]));
}

}  // namespace steno::tabular
