#include "sql/copy/copy_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "base/utf8.h"
#include "sql/exec/exec.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/string_types.h"
#include "sql/types/text/client_values.h"
#include "sql/types/text/encoding.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

// Characters that an error shows of a value.
constexpr size_t kShownCharacters = 100;

SqlError BadValue(std::string message) {
  return errors::InvalidParameterValue(std::move(message));
}

SqlResult<char> OneCharacter(const ast::Option& option) {
  if (option.text.size() == 1) return option.text[0];
  return errors::FeatureNotSupported(
      fmt::format("COPY {} must be a single one-byte character", option.name));
}

SqlResult<bool> IsOn(const ast::Option& option, std::string_view alternative = {}) {
  const std::string text = AsciiLower(option.text);
  if (text.empty() || text == "true" || text == "on" || text == "1") return true;
  if (text == "false" || text == "off" || text == "0") return false;
  return errors::Make(sqlstate::kSyntaxError,
                      fmt::format("{} requires a Boolean value{}", option.name, alternative));
}

SqlResult<const TextEncoding*> EncodingOption(const ast::Option& option) {
  const TextEncoding* const encoding = FindEncoding(option.text);
  if (encoding == nullptr) {
    return BadValue("argument to option \"encoding\" must be a valid encoding name")
        .At(option.position);
  }
  RETURN_IF_ERROR(CheckConvertible(*encoding));
  return encoding;
}

// The binary format has no lines: the texts in its values are in the client's encoding.
const TextEncoding* EncodingOfLines(const CopyFormat& format, const FormatSettings& settings) {
  if (format.binary) return nullptr;
  if (format.encoding == nullptr) return settings.client_encoding;
  return format.encoding->converts() ? format.encoding : nullptr;
}

SqlStatus SetFormat(const ast::Option& option, CopyFormat* format) {
  if (option.text == "csv") {
    format->csv = true;
    format->delimiter = ',';
    format->null.clear();
    return {};
  }
  if (option.text == "text") return {};
  if (option.text == "binary") {
    format->binary = true;
    return {};
  }
  return BadValue("COPY format \"" + option.text + "\" not recognized").At(option.position);
}

// The options that are set where the format is known; `escape` stays as it is where it was given.
SqlStatus SetOption(const ast::Option& option, bool* escape_given, CopyFormat* format) {
  const std::string& name = option.name;
  if (name == "format") return {};
  const bool of_text =
      name == "delimiter" || name == "null" || name == "header" || name == "default";
  if (format->binary && of_text) {
    return errors::SyntaxError("cannot specify " + AsciiUpper(name) + " in BINARY mode", 0);
  }
  if (name == "delimiter") {
    ASSIGN_OR_RETURN(format->delimiter, OneCharacter(option));
  } else if (name == "null") {
    format->null = option.text;
  } else if (name == "header") {
    format->match_header = AsciiLower(option.text) == "match";
    if (format->match_header) {
      format->header = true;
      return {};
    }
    ASSIGN_OR_RETURN(format->header, IsOn(option, " or \"match\""));
  } else if (name == "freeze") {
    RETURN_IF_ERROR(IsOn(option));
  } else if (name == "quote" || name == "escape") {
    if (!format->csv) {
      return errors::FeatureNotSupported(fmt::format("COPY {} available only in CSV mode", name));
    }
    ASSIGN_OR_RETURN(const char c, OneCharacter(option));
    if (name == "escape") {
      *escape_given = true;
      format->escape = c;
    } else {
      format->quote = c;
      if (!*escape_given) format->escape = c;
    }
  } else if (name == "encoding") {
    ASSIGN_OR_RETURN(format->encoding, EncodingOption(option));
  } else if (name == "default") {
    if (option.value == ast::Option::Value::kNone)
      return errors::SyntaxError("default requires a parameter", 0);
    format->default_marker = option.text;
  } else if (name == "force_quote" || name == "force_null" || name == "force_not_null" ||
             name == "on_error" || name == "log_verbosity" || name == "reject_limit") {
    // PlaceForced and RejectedRows look at them.
  } else {
    return errors::SyntaxError("option \"" + name + "\" not recognized", option.position);
  }
  return {};
}

// What would make lines that cannot be read back.
SqlStatus CheckFormat(const CopyFormat& format) {
  const auto breaks_lines = [](char c) { return c == '\r' || c == '\n'; };
  if (breaks_lines(format.delimiter)) {
    return BadValue("COPY delimiter cannot be newline or carriage return");
  }
  if (format.null.find_first_of("\r\n") != std::string::npos) {
    return BadValue("COPY null representation cannot use newline or carriage return");
  }
  constexpr std::string_view kReserved = "\\.abcdefghijklmnopqrstuvwxyz0123456789";
  if (!format.csv && kReserved.find(format.delimiter) != std::string_view::npos) {
    return BadValue(fmt::format("COPY delimiter cannot be \"{}\"", format.delimiter));
  }
  if (format.csv && format.delimiter == format.quote) {
    return BadValue("COPY delimiter and quote must be different");
  }
  if (format.null.find(format.delimiter) != std::string::npos) {
    return errors::FeatureNotSupported("COPY delimiter must not appear in the NULL specification");
  }
  if (format.csv && format.null.find(format.quote) != std::string::npos) {
    return errors::FeatureNotSupported(
        "CSV quote character must not appear in the NULL specification");
  }
  return {};
}

SqlStatus CheckDefaultMarker(const std::string& marker, const CopyFormat& format, bool from) {
  if (marker.find_first_of("\r\n") != std::string::npos) {
    return BadValue("COPY default representation cannot use newline or carriage return");
  }
  const auto has = [&](char c) { return marker.find(c) != std::string::npos; };
  const char* const problem =
      !from ? "COPY DEFAULT cannot be used with COPY TO"
      : has(format.delimiter)
          ? "COPY delimiter character must not appear in the DEFAULT specification"
      : format.csv && has(format.quote)
          ? "CSV quote character must not appear in the DEFAULT specification"
      : marker == format.null ? "NULL specification and DEFAULT specification cannot be the same"
                              : nullptr;
  if (problem == nullptr) return {};
  return errors::FeatureNotSupported(problem);
}

}  // namespace

SqlResult<CopyFormat> CopyFormatOf(const ast::CopyStatement& copy) {
  CopyFormat format;
  std::set<std::string_view> seen;
  for (const ast::Option& option : copy.options) {
    if (!seen.insert(option.name).second) {
      return errors::SyntaxError("conflicting or redundant options", option.position);
    }
    if (option.name == "format") RETURN_IF_ERROR(SetFormat(option, &format));
  }
  bool escape_given = false;
  for (const ast::Option& option : copy.options) {
    RETURN_IF_ERROR(SetOption(option, &escape_given, &format));
  }
  if (format.match_header && !copy.from) {
    return errors::FeatureNotSupported("cannot use \"match\" with HEADER in COPY TO");
  }
  if (!format.binary) RETURN_IF_ERROR(CheckFormat(format));
  if (format.default_marker.has_value()) {
    RETURN_IF_ERROR(CheckDefaultMarker(*format.default_marker, format, copy.from));
  }
  return format;
}

SqlStatus PlaceForced(const ast::CopyStatement& copy, const std::vector<std::string>& names,
                      CopyFormat* format) {
  struct Forced {
    std::string_view option;
    std::string_view words;
    bool from;
    std::vector<bool> CopyFormat::* places;
  };
  static constexpr Forced kForced[] = {
      {"force_quote", "force quote", false, &CopyFormat::force_quote},
      {"force_not_null", "force not null", true, &CopyFormat::force_not_null},
      {"force_null", "force null", true, &CopyFormat::force_null}};
  for (const ast::Option& option : copy.options) {
    const auto* const forced = std::ranges::find(kForced, option.name, &Forced::option);
    if (forced == std::end(kForced)) continue;
    if (!format->csv) {
      return errors::FeatureNotSupported(
          fmt::format("COPY {} available only in CSV mode", forced->words));
    }
    if (copy.from != forced->from) {
      return errors::FeatureNotSupported(fmt::format("COPY {} only available using COPY {}",
                                                     forced->words, forced->from ? "FROM" : "TO"));
    }
    std::vector<bool>& places = format->*forced->places;
    places.assign(names.size(), option.value == ast::Option::Value::kStar);
    // A single name may come without a list.
    ast::Names given = option.list;
    if (option.value == ast::Option::Value::kWord) given.push_back(option.text);
    for (const std::string& name : given) {
      const auto at = std::ranges::find(names, name);
      if (at == names.end()) {
        return errors::Make(
            sqlstate::kInvalidColumnReference,
            fmt::format("{} column \"{}\" not referenced by COPY", AsciiUpper(option.name), name));
      }
      places[static_cast<size_t>(at - names.begin())] = true;
    }
  }
  return {};
}

CopyRowReader::CopyRowReader(const PlannedCopy* plan, CopyFormat format, RejectedRows* rejected,
                             EvalContext* eval)
    : plan_(*plan),
      table_(*plan->insert->table),
      format_(format),
      header_(format.header),
      rejected_(*rejected),
      eval_(eval),
      encoding_(EncodingOfLines(format_, *eval->settings)),
      parser_(std::move(format)) {
  ExprList values = plan->field_defaults;
  for (const Assignment& missing : plan->defaults) values.push_back(missing.value);
  awaited_ = Awaited::By(values);
}

void CopyRowReader::Feed(std::string_view bytes) {
  bytes_ += static_cast<int64_t>(bytes.size());
  if (encoding_ == nullptr) return format_.binary ? binary_.Feed(bytes) : parser_.Feed(bytes);
  if (!decoded_.has_value()) return;
  undecoded_.append(bytes);
  std::string_view rest = undecoded_;
  std::string text;
  decoded_ = DecodeSome(*encoding_, &rest, &text);
  undecoded_.erase(0, undecoded_.size() - rest.size());
  parser_.Feed(text);
}

void CopyRowReader::Finish() {
  if (undecoded_.empty()) return format_.binary ? binary_.Finish() : parser_.Finish();
  if (decoded_.has_value()) decoded_ = DecodeText(*encoding_, undecoded_).error();
}

// Where in the input an error arose, as PostgreSQL's CONTEXT tells it.
SqlError CopyRowReader::AtLine(SqlError error, const std::string& column,
                               std::string_view value) const {
  std::string where =
      fmt::format("COPY {}, line {}", table_.name, format_.binary ? binary_.row() : parser_.line());
  if (!column.empty()) where += fmt::format(", column {}", column);
  if (!value.empty()) {
    const std::string_view shown = value.substr(0, utf8::PrefixBytes(value, kShownCharacters));
    where += fmt::format(": \"{}{}\"", shown, shown.size() < value.size() ? "..." : "");
  }
  if (!error.context.empty()) error.context += "\n";
  error.context += where;
  return error;
}

SqlStatus CopyRowReader::CheckHeader() const {
  const auto fail = [](std::string message) {
    return errors::Make(sqlstate::kBadCopyFileFormat, std::move(message));
  };
  const size_t expected = plan_.ordinals.size();
  if (fields_.size() != expected) {
    return fail(fmt::format("wrong number of fields in header line: got {}, expected {}",
                            fields_.size(), expected));
  }
  for (size_t i = 0; i < expected; ++i) {
    const std::string& name = table_.columns[static_cast<size_t>(plan_.ordinals[i])].name;
    if (fields_[i] == name) continue;
    const std::string got = fields_[i].has_value() ? "\"" + *fields_[i] + "\""
                                                   : "null value (\"" + format_.null + "\")";
    return fail(fmt::format("column name mismatch in header line field {}: got {}, expected \"{}\"",
                            i + 1, got, name));
  }
  return {};
}

SqlResult<bool> CopyRowReader::TakeFields(Row* row) {
  if (format_.binary && fields_.size() != plan_.ordinals.size()) {
    return AtLine(errors::Make(
        sqlstate::kBadCopyFileFormat,
        fmt::format("row field count is {}, expected {}", fields_.size(), plan_.ordinals.size())));
  }
  // The line of a table without columns is empty.
  const bool is_empty_line = fields_.size() == 1 && fields_[0].value_or("").empty();
  if (fields_.size() > plan_.ordinals.size() && !is_empty_line) {
    return AtLine(
        errors::Make(sqlstate::kBadCopyFileFormat, "extra data after last expected column"));
  }
  for (size_t i = 0; i < plan_.ordinals.size(); ++i) {
    const auto ordinal = static_cast<size_t>(plan_.ordinals[i]);
    const ColumnDescriptor& column = table_.columns[ordinal];
    if (i >= fields_.size()) {
      return AtLine(errors::Make(sqlstate::kBadCopyFileFormat,
                                 fmt::format("missing data for column \"{}\"", column.name)));
    }
    if (!fields_[i].has_value()) continue;
    if (format_.binary) {
      SqlResult<Datum> value = ClientBinaryIn(column.type, *fields_[i], *eval_->settings);
      if (!value.has_value()) return AtLine(value.error(), column.name);
      (*row)[ordinal] = *std::move(value);
      continue;
    }
    SqlStatus valid = ValidateUtf8(*fields_[i]);
    if (!valid.has_value()) return AtLine(valid.error(), column.name);
    SqlResult<Datum> value = TextIn(column.type, *fields_[i], *eval_->settings);
    if (!value.has_value()) {
      const SqlStatus skipped = rejected_.Reject(value.error(), parser_.line(), column.name);
      if (skipped.has_value()) return false;
      return AtLine(skipped.error(), column.name, *fields_[i]);
    }
    (*row)[ordinal] = *std::move(value);
  }
  for (const size_t field : parser_.defaulted()) {
    if (!IsNullConstant(*plan_.field_defaults[field])) continue;
    return AtLine(
        errors::Make(sqlstate::kBadCopyFileFormat, "unexpected default marker in COPY data")
            .WithDetail("The column has no default."));
  }
  return true;
}

SqlResult<bool> CopyRowReader::Next(std::vector<Row>* rows) {
  for (;;) {
    SqlResult<bool> more = format_.binary ? binary_.Next(&fields_) : parser_.Next(&fields_);
    if (!more.has_value()) return AtLine(more.error());
    if (!*more && !decoded_.has_value() && !parser_.ended()) {
      SqlError error = decoded_.error();
      error.context = fmt::format("COPY {}, line {}", table_.name, parser_.line() + 1);
      return error;
    }
    if (!*more) return false;
    if (!header_) break;
    header_ = false;
    if (!format_.match_header) continue;
    SqlStatus named = CheckHeader();
    if (!named.has_value()) return AtLine(named.error());
  }
  Row row(table_.columns.size());
  ASSIGN_OR_RETURN(const bool taken, TakeFields(&row));
  if (!taken) return true;
  if (format_.default_marker.has_value()) defaulted_.push_back(parser_.defaulted());
  rows->push_back(std::move(row));
  return true;
}

SqlStatus CopyRowReader::SetDefaults(std::span<Row> rows) const {
  auto marked = defaulted_.begin();
  for (Row& row : rows) {
    if (marked != defaulted_.end()) {
      for (const size_t field : *marked++) {
        ASSIGN_OR_RETURN(row[static_cast<size_t>(plan_.ordinals[field])],
                         EvaluateConstant(*plan_.field_defaults[field], *eval_));
      }
    }
    for (const Assignment& missing : plan_.defaults) {
      ASSIGN_OR_RETURN(row[static_cast<size_t>(missing.ordinal)],
                       EvaluateConstant(*missing.value, *eval_));
    }
  }
  return {};
}

SqlStatus CopyRowReader::Filter(std::vector<Row>* rows) {
  if (!defaulted_.empty())
    defaulted_.erase(defaulted_.begin(), defaulted_.begin() + std::ssize(*rows));
  if (condition_ == nullptr) return {};
  std::vector<Row> wanted;
  for (Row& row : *rows) {
    ASSIGN_OR_RETURN(const Datum holds, EvaluateOn(*condition_, row, *eval_));
    if (!holds.is_null() && holds.as_bool()) wanted.push_back(std::move(row));
  }
  excluded_ += static_cast<int64_t>(rows->size() - wanted.size());
  *rows = std::move(wanted);
  return {};
}

CopyRowWriter::CopyRowWriter(const CopyFormat* format, const FormatSettings& settings)
    : format_(*format), encoding_(EncodingOfLines(*format, settings)) {}

SqlStatus CopyRowWriter::AppendLine(const CopyFormat& format, const CopyFields& fields,
                                    CopyRows* out) const {
  const size_t start = out->text.size();
  AppendCopyLine(format, fields, &out->text);
  if (encoding_ != nullptr) RETURN_IF_ERROR(EncodeTail(*encoding_, start, &out->text));
  out->ends.push_back(out->text.size());
  return {};
}

void CopyRowWriter::AppendTrailer(CopyRows* out) const {
  if (!format_.binary) return;
  AppendBinaryTrailer(&out->text);
  out->ends.push_back(out->text.size());
}

SqlStatus CopyRowWriter::AppendHeader(const std::vector<std::string>& names, CopyRows* out) const {
  // It goes in one message with the first row, or with the end: clients count on that.
  if (format_.binary) AppendBinaryHeader(&out->text);
  if (!format_.header) return {};
  CopyFormat as_needed = format_;
  as_needed.force_quote.clear();
  return AppendLine(as_needed, CopyFields(names.begin(), names.end()), out);
}

SqlStatus CopyRowWriter::Append(const Batch& batch, size_t row, const FormatSettings& settings,
                                CopyRows* out) {
  fields_.resize(batch.columns());
  int64_t bytes = 0;
  for (size_t c = 0; c < batch.columns(); ++c) {
    const Datum& value = batch.Get(c, row);
    std::optional<std::string>& field = fields_[c];
    if (value.is_null()) {
      field.reset();
      continue;
    }
    if (field.has_value()) {
      field->clear();
    } else {
      field.emplace();
    }
    if (format_.binary) {
      RETURN_IF_ERROR(AppendClientBinary(batch.column(c).type(), value, settings, &*field));
    } else {
      RETURN_IF_ERROR(AppendText(batch.column(c).type(), value, settings, &*field));
    }
    bytes += static_cast<int64_t>(field->size());
    // Escaping may double it.
    if (bytes > kValueTextBytesMax / 2) {
      return errors::ProgramLimitExceeded("the row is too long to be sent");
    }
  }
  if (!format_.binary) return AppendLine(format_, fields_, out);
  AppendBinaryRow(fields_, &out->text);
  out->ends.push_back(out->text.size());
  return {};
}

}  // namespace steno::sql
