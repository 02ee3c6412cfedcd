#include "tabular/source.h"

#include <fmt/format.h>

#include <utility>

#include "absl/strings/match.h"
#include "base/utf8.h"
#include "tabular/encoding.h"
#include "tabular/json_reader.h"

namespace steno::tabular {
namespace {

constexpr std::string_view kCommonCodePage = "windows-1252";

// What people take for a table although it is none, by its first bytes.
std::string DescribeOther(std::string_view bytes) {
  constexpr std::pair<std::string_view, const char*> kKinds[] = {
      {"PK\x03\x04", "it is a spreadsheet or an archive: save it as CSV"},
      {"\xd0\xcf\x11\xe0", "it is an old Excel file: save it as CSV"},
      {"\x28\xb5\x2f\xfd", "it is compressed: zstd -dc FILE | steno import - --table=NAME"},
      {"%PDF", "it is a PDF"},
      {"SQLite format 3", "it is an SQLite database: export its tables as CSV"}};
  for (const auto& [beginning, description] : kKinds) {
    if (bytes.starts_with(beginning)) return description;
  }
  return {};
}

std::string DescribeDoubt(const EncodingGuess& guess) {
  std::string out = fmt::format("read as {}, so that line {} is \"{}\"", guess.readings[0].encoding,
                                guess.line, guess.readings[0].text);
  for (size_t i = 1; i < guess.readings.size(); ++i) {
    out += fmt::format("; --encoding={} makes it \"{}\"", guess.readings[i].encoding,
                       guess.readings[i].text);
  }
  return out;
}

Question AskForEncoding(const EncodingGuess& guess) {
  Question question{.flag = "encoding",
                    .example = "text that is not UTF-8",
                    .place = fmt::format("line {}", guess.line),
                    .answers = {}};
  for (const EncodingGuess::Reading& reading : guess.readings) {
    question.answers.push_back({reading.encoding, "\"" + reading.text + "\""});
  }
  return question;
}

}  // namespace

std::string Source::FindEncoding(std::string_view* bytes) {
  const EncodingGuess guess = GuessEncoding(*bytes);
  if (!guess.error.empty()) return guess.error + "; --encoding names another one";
  encoding_ = guess.name;
  bytes->remove_prefix(guess.mark_bytes);
  if (!encoding_.empty()) return {};
  const EncodingGuess::Reading& likeliest = guess.readings[0];
  if (guess.readings.size() > 1 && likeliest.encoding != kCommonCodePage) {
    question_ = AskForEncoding(guess);
    return {};
  }
  encoding_ = likeliest.encoding;
  doubt_ = DescribeDoubt(guess);
  return {};
}

std::string Source::Open(std::string_view bytes, const SourceOptions& options) {
  question_.reset();
  ignored_lines_.clear();
  doubt_.clear();
  std::string other = DescribeOther(bytes);
  if (!other.empty()) return other;
  encoding_ = options.encoding;
  if (encoding_.empty()) {
    std::string error = FindEncoding(&bytes);
    if (!error.empty() || question_.has_value()) return error;
  }
  text_ = bytes;
  if (!absl::EqualsIgnoreCase(encoding_, "UTF-8")) {
    decoded_.clear();
    std::string error = DecodeText(bytes, encoding_, &decoded_);
    if (!error.empty()) return error;
    text_ = decoded_;
  }
  // Converters leave the mark of UTF-16 where they were told which kind it is.
  constexpr std::string_view kMark = "\ufeff";
  if (text_.starts_with(kMark)) text_.remove_prefix(kMark.size());
  const std::string_view invalid = utf8::FindInvalid(text_);
  if (!invalid.empty()) {
    return fmt::format("the file is not text: it has a byte 0x{:02x}",
                       static_cast<unsigned char>(invalid[0]));
  }
  is_json_ = LooksLikeJson(text_);
  member_ = options.member;
  if (is_json_) return {};
  if (!member_.empty()) return "--member applies only to JSON";
  layout_ = FindLayout(text_, options);
  if (options.header_line > 0 && !layout_.has_names) {
    return fmt::format("--header-line: none of the first rows begins in line {}",
                       options.header_line);
  }
  question_ = layout_.question;
  return {};
}

std::vector<std::string> Source::Remarks() const {
  if (!is_json_) return layout_.remarks;
  const JsonReader reader(text_, member_);
  if (reader.remark().empty()) return {};
  return {reader.remark()};
}

std::unique_ptr<RowReader> Source::NewReader() const {
  if (is_json_) return std::make_unique<JsonReader>(text_, member_);
  auto reader =
      std::make_unique<SeparatedReader>(text_, layout_.dialect, layout_.names, ignored_lines_);
  Row above;
  for (size_t i = 0; i < layout_.skipped + (layout_.has_names ? 1 : 0); ++i) reader->Next(&above);
  return reader;
}

}  // namespace steno::tabular
