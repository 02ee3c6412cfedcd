#include "tabular/source.h"

#include <fmt/format.h>

#include <utility>

#include "absl/strings/match.h"
#include "tabular/encoding.h"
#include "tabular/json_reader.h"

namespace steno::tabular {
namespace {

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

}  // namespace

std::string Source::Decode(std::string_view bytes, const std::string& given_encoding) {
  // A mark wins, so that one --encoding serves files with and without one.
  encoding_ = EncodingOfMark(bytes);
  if (encoding_.empty()) encoding_ = given_encoding;
  const bool is_assumed = encoding_.empty();
  if (is_assumed) encoding_ = "UTF-8";
  text_ = bytes;
  if (!absl::EqualsIgnoreCase(encoding_, "UTF-8")) {
    decoded_.clear();
    std::string error = DecodeText(bytes, encoding_, &decoded_);
    if (!error.empty()) return error;
    text_ = decoded_;
  }
  constexpr std::string_view kMark = "\ufeff";
  if (text_.starts_with(kMark)) text_.remove_prefix(kMark.size());
  std::string error = CheckUtf8(text_);
  if (error.empty() || !is_assumed) return error;
  needs_flag_ = true;
  return error + "; name the encoding, such as --encoding=windows-1252, windows-1250 or UTF-16LE";
}

std::string Source::Open(std::string_view bytes, const SourceOptions& options) {
  question_.reset();
  ignored_lines_.clear();
  needs_flag_ = false;
  std::string error = DescribeOther(bytes);
  if (error.empty()) error = Decode(bytes, options.encoding);
  if (!error.empty()) return error;
  is_json_ = LooksLikeJson(text_);
  member_ = options.member;
  if (is_json_) {
    error = JsonReader(text_, member_).doubt();
    needs_flag_ = !error.empty();
    return error;
  }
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
