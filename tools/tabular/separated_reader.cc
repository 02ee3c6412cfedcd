#include "tabular/separated_reader.h"

#include <fmt/format.h>

#include <algorithm>

namespace steno::tabular {
namespace {

bool IsBlankCharacter(char c) {
  return c == ' ' || c == '\t';
}

std::string_view Trim(std::string_view text) {
  while (!text.empty() && IsBlankCharacter(text.front())) text.remove_prefix(1);
  while (!text.empty() && IsBlankCharacter(text.back())) text.remove_suffix(1);
  return text;
}

void Unescape(std::string_view text, std::string* out) {
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\\' || i + 1 == text.size()) {
      *out += text[i];
      continue;
    }
    constexpr std::string_view kLetters = "bfnrtv";
    constexpr std::string_view kControls = "\b\f\n\r\t\v";
    const size_t letter = kLetters.find(text[++i]);
    *out += letter == std::string_view::npos ? text[i] : kControls[letter];
  }
}

}  // namespace

bool IsBlank(const Row& row) {
  const auto has_value = [](const Field& field) {
    return !field.text.empty() || !Trim(field.raw).empty();
  };
  return std::none_of(row.fields.begin(), row.fields.end(), has_value);
}

bool SeparatedReader::IsFence(const Row& row) const {
  if (row.fields.size() != 1) return false;
  const std::string_view text = Trim(row.fields[0].raw);
  if (row.line <= dialect_.keeps_fences_below) return text.starts_with("```");
  return text == "```" && text_.find_first_not_of(" \t\r\n", at_) == std::string_view::npos;
}

bool SeparatedReader::Next(Row* row) {
  while (at_ < text_.size() && error_.empty()) {
    ReadRow(row);
    if (!error_.empty() || IsBlank(*row) || IsFence(*row)) continue;
    if (row->fields.size() < dialect_.padded_width) row->fields.resize(dialect_.padded_width);
    if (std::ranges::find(ignored_, row->line) == ignored_.end()) return true;
  }
  return false;
}

void SeparatedReader::ReadRow(Row* row) {
  row->line = line_;
  const size_t begin = at_;
  size_t count = 0;
  for (bool more = true; more;) {
    // What the row before has allocated is used again.
    if (count == row->fields.size()) row->fields.emplace_back();
    ReadField(&row->fields[count++]);
    more = at_ < text_.size() && text_[at_] == dialect_.separator;
    if (more) ++at_;
  }
  row->fields.resize(count);
  row->source = text_.substr(begin, at_ - begin);
  TakeLineEnd(nullptr);
}

bool SeparatedReader::TakeLineEnd(std::string* out) {
  const std::string_view rest = text_.substr(at_);
  const size_t bytes = rest.starts_with("\r\n")                           ? 2
                       : rest.starts_with('\n') || rest.starts_with('\r') ? 1
                                                                          : 0;
  if (bytes == 0) return false;
  if (out != nullptr) *out += rest.substr(0, bytes);
  at_ += bytes;
  ++line_;
  return true;
}

std::string_view SeparatedReader::TakePlain() {
  const size_t begin = at_;
  while (at_ < text_.size() && text_[at_] != dialect_.separator && text_[at_] != '\n' &&
         text_[at_] != '\r') {
    ++at_;
  }
  return text_.substr(begin, at_ - begin);
}

void SeparatedReader::ReadField(Field* field) {
  field->text.clear();
  field->raw = {};
  if (dialect_.quotes && ReadQuoted(field)) return;
  field->raw = TakePlain();
  const std::string_view plain = dialect_.verbatim ? field->raw : Trim(field->raw);
  const bool missing = plain.empty() || (plain == "\\N" && !dialect_.verbatim);
  field->kind = missing ? Field::Kind::kMissing : Field::Kind::kPlain;
  if (missing) return;
  if (dialect_.escapes) {
    Unescape(plain, &field->text);
  } else {
    field->text = plain;
  }
}

bool SeparatedReader::ReadQuoted(Field* field) {
  const size_t begin = at_;
  size_t quote = at_;
  while (quote < text_.size() && IsBlankCharacter(text_[quote]) &&
         text_[quote] != dialect_.separator) {
    ++quote;
  }
  if (quote == text_.size() || text_[quote] != '"') return false;
  field->kind = Field::Kind::kQuoted;
  const int64_t first_line = line_;
  at_ = quote + 1;
  while (at_ < text_.size()) {
    if (TakeLineEnd(&field->text)) continue;
    const char c = text_[at_++];
    if (c != '"' || (at_ < text_.size() && text_[at_] == '"')) {
      field->text += c;
      if (c == '"') ++at_;
      continue;
    }
    if (Trim(TakePlain()).empty()) return true;
    if (line_ == first_line && !field->text.ends_with('\\')) {
      at_ = begin;
      field->text.clear();
      return false;
    }
    error_ = fmt::format(
        "line {}: the quote that opens here closes in the middle of a field in line {}; close it, "
        "or write a quote inside quotes as \"\"",
        first_line, line_);
    return true;
  }
  error_ = fmt::format("line {}: the quote that begins here has no end", first_line);
  return true;
}

}  // namespace steno::tabular
