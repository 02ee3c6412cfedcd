#include "tabular/json_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "sql/types/json/json.h"

namespace steno::tabular {
namespace {

using sql::JsonValue;

Field FieldOf(const JsonValue& value) {
  switch (value.kind) {
    case JsonValue::Kind::kNull:
      return {};
    case JsonValue::Kind::kString:
      return {Field::Kind::kQuoted, value.string};
    case JsonValue::Kind::kNumber:
      return {Field::Kind::kNumber, value.string};
    case JsonValue::Kind::kBool:
      return {Field::Kind::kPlain, value.boolean ? "true" : "false"};
    case JsonValue::Kind::kArray:
    case JsonValue::Kind::kObject:
      return {Field::Kind::kJson, std::string(value.source)};
  }
  return {};
}

// What the parser has to say, without the words that are meant for SQL.
std::string Reason(const sql::SqlError& error) {
  return error.detail.empty() ? error.message : error.detail;
}

}  // namespace

JsonReader::JsonReader(std::string_view text, std::string_view member) : text_(text) {
  SkipBlanks();
  in_array_ = text_.substr(at_).starts_with('[');
  if (in_array_) {
    ++at_;
  } else {
    EnterMember(member);
  }
  if (!member.empty() && !in_member_) {
    error_ = fmt::format("--member={}: the file has no array of objects with that name", member);
  }
}

void JsonReader::SkipBlanks() {
  while (at_ < text_.size() && std::isspace(static_cast<unsigned char>(text_[at_])) != 0) {
    const bool pair = text_.substr(at_).starts_with("\r\n");
    if (text_[at_] == '\n' || (text_[at_] == '\r' && !pair)) ++line_;
    ++at_;
  }
}

std::string_view JsonReader::TakeValue() {
  const size_t begin = at_;
  int depth = 0;
  bool quoted = false;
  for (; at_ < text_.size(); ++at_) {
    const char c = text_[at_];
    if (c == '\n' || (c == '\r' && !text_.substr(at_).starts_with("\r\n"))) ++line_;
    if (quoted) {
      if (c == '\\') ++at_;
      if (c == '"') quoted = false;
    } else if (c == '"') {
      quoted = true;
    } else if (c == '{' || c == '[') {
      ++depth;
    } else if (c == '}' || c == ']') {
      if (--depth < 0) break;
      if (depth == 0) {
        ++at_;
        break;
      }
    } else if (depth == 0 && (c == ',' || std::isspace(static_cast<unsigned char>(c)) != 0)) {
      break;
    }
  }
  at_ = std::min(at_, text_.size());
  return text_.substr(begin, at_ - begin);
}

void JsonReader::EnterMember(std::string_view member) {
  const size_t begin = at_;
  const int64_t first_line = line_;
  const std::string_view whole = TakeValue();
  SkipBlanks();
  const bool alone = at_ == text_.size();
  at_ = begin;
  line_ = first_line;
  const auto parsed = alone ? sql::ParseJson(whole) : sql::SqlResult<JsonValue>(JsonValue());
  if (!parsed.has_value() || parsed->kind != JsonValue::Kind::kObject) return;
  const auto is_table = [member](const sql::JsonMember& one) {
    const std::vector<JsonValue>& items = one.second.items;
    return !items.empty() && items[0].kind == JsonValue::Kind::kObject &&
           (member.empty() || one.first == member);
  };
  const auto& members = parsed->members;
  const auto table = std::find_if(members.begin(), members.end(), is_table);
  if (table == members.end()) return;
  const bool several = std::count_if(members.begin(), members.end(), is_table) > 1;
  std::vector<std::string_view> names;
  for (const sql::JsonMember& one : members) {
    if (is_table(one) == several) names.push_back(one.first);
  }
  if (several) {
    remark_ =
        fmt::format("the object is loaded as one row; --member=NAME loads one of its arrays: {}",
                    fmt::join(names, ", "));
    return;
  }
  if (!names.empty() && member.empty()) {
    doubt_ = fmt::format(
        "--member={} loads that array, and skips {}; to load the object as one row, enclose it in "
        "[]",
        table->first, fmt::join(names, ", "));
  } else if (!names.empty()) {
    remark_ = fmt::format("the rows are in \"{}\"; these members are skipped: {}", table->first,
                          fmt::join(names, ", "));
  }
  in_member_ = true;
  const size_t inside = static_cast<size_t>(table->second.source.data() - text_.data());
  line_ += std::count(text_.begin() + at_, text_.begin() + inside, '\n');
  at_ = inside + 1;
  in_array_ = true;
}

bool JsonReader::Fail(int64_t line, std::string_view what) {
  error_ = fmt::format("line {}: {}", line, what);
  return false;
}

bool JsonReader::FindObject() {
  for (;;) {
    SkipBlanks();
    if (at_ == text_.size()) return in_array_ && Fail(line_, "the array has no end");
    if (!in_array_ || text_[at_] != ']') return true;
    if (in_member_) return false;
    ++at_;
    SkipBlanks();
    // Files that were concatenated have several arrays.
    in_array_ = at_ < text_.size() && text_[at_] == '[';
    if (in_array_) {
      ++at_;
    } else if (at_ < text_.size() && !text_.substr(at_).starts_with("```")) {
      return Fail(line_, "unexpected text after the end of the array");
    } else {
      at_ = text_.size();
    }
  }
}

bool JsonReader::Next(Row* row) {
  if (!error_.empty() || !FindObject() || !ReadObject(row)) return false;
  SkipBlanks();
  const bool more = at_ < text_.size() && text_[at_] == ',';
  if (more) ++at_;
  if (in_array_ && !more && at_ < text_.size() && text_[at_] != ']') {
    return Fail(line_, "expected a comma between the objects");
  }
  return true;
}

bool JsonReader::ReadObject(Row* row) {
  row->line = line_;
  row->source = TakeValue();
  const auto parsed = sql::ParseJson(row->source);
  if (!parsed.has_value()) return Fail(row->line, Reason(parsed.error()));
  if (parsed->kind != JsonValue::Kind::kObject) {
    return Fail(row->line, "expected an object, whose members are the columns");
  }
  row->fields.assign(names_.size(), Field());
  row->repeated.clear();
  std::vector<bool> seen(names_.size() + parsed->members.size());
  for (const auto& [name, value] : parsed->members) {
    const auto [place, is_new] = places_.try_emplace(name, names_.size());
    if (is_new) {
      names_.push_back(name);
      row->fields.emplace_back();
    }
    if (seen[place->second]) row->repeated = name;
    seen[place->second] = true;
    row->fields[place->second] = FieldOf(value);
  }
  return true;
}

bool LooksLikeJson(std::string_view text) {
  const size_t begin = text.find_first_not_of(" \t\r\n");
  if (begin == std::string_view::npos) return false;
  const size_t next = text.find_first_not_of(" \t\r\n", begin + 1);
  if (next == std::string_view::npos) return false;
  return (text[begin] == '{' && (text[next] == '"' || text[next] == '}')) ||
         (text[begin] == '[' && (text[next] == '{' || text[next] == ']' || text[next] == '['));
}

}  // namespace steno::tabular
