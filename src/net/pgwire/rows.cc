#include "net/pgwire/rows.h"

#include <string>
#include <utility>
#include <vector>

#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/io.h"
#include "sql/types/text/client_values.h"
#include "sql/types/text/collation.h"
#include "sql/types/type.h"

namespace steno::pgwire {
namespace {

ErrorFields FieldsOf(std::string_view severity, const sql::SqlError& error) {
  return {.severity = severity,
          .sqlstate = error.sqlstate,
          .message = error.message,
          .detail = error.detail,
          .hint = error.hint,
          .position = error.position,
          .schema = error.schema,
          .table = error.table,
          .column = error.column,
          .data_type = error.datatype,
          .constraint = error.constraint,
          .context = error.context,
          .inner_query = error.inner_query,
          .inner_position = error.inner_position};
}

sql::SqlError TooLong() {
  return sql::errors::ProgramLimitExceeded("the row is too long to be sent");
}

// Whether its values are sent as they are, in both formats.
bool IsPlainText(sql::TypeId type) {
  return type == sql::TypeId::kText || type == sql::TypeId::kVarchar ||
         type == sql::TypeId::kBpchar;
}

// `value(i)` and `type(i)` are those of column number i.
template <typename Value, typename Type>
sql::SqlStatus WriteValues(size_t columns, Value value, Type type, const ResultFormats& formats,
                           const sql::FormatSettings& settings, BackendWriter* writer) {
  std::string& buffer = writer->buffer();
  const size_t start = buffer.size();
  const auto refuse = [&](sql::SqlError error) {
    buffer.resize(start);
    return error;
  };
  const auto is_long = [&] {
    return static_cast<int64_t>(buffer.size() - start) > sql::kValueTextBytesMax;
  };
  writer->BeginRow(columns);
  for (size_t i = 0; i < columns; ++i) {
    const sql::Datum& datum = value(i);
    if (datum.is_null()) {
      writer->Null();
      continue;
    }
    if (settings.client_encoding == nullptr && IsPlainText(type(i).id)) {
      writer->Value(datum.as_string());
      if (is_long()) return refuse(TooLong());
      continue;
    }
    writer->BeginValue();
    // An exception must not leave half a message in the buffer.
    sql::SqlStatus printed = sql::Contain([&]() -> sql::SqlStatus {
      return formats.of(i) == WireFormat::kBinary
                 ? sql::AppendClientBinary(type(i), datum, settings, &buffer)
                 : sql::AppendClientText(type(i), datum, settings, &buffer);
    });
    if (!printed.has_value()) return refuse(std::move(printed).error());
    if (is_long()) return refuse(TooLong());
    writer->EndValue();
  }
  writer->EndRow();
  return {};
}

}  // namespace

void WriteRowDescription(std::span<const sql::ResultColumn> columns, const ResultFormats& formats,
                         BackendWriter* writer) {
  std::vector<FieldDescription> fields;
  fields.reserve(columns.size());
  for (size_t i = 0; i < columns.size(); ++i) {
    const sql::ResultColumn& column = columns[i];
    const sql::TypeInfo* type = sql::FindType(column.type.id);
    fields.push_back({.name = column.name,
                      .table_oid = column.table_oid,
                      .column_number = column.column_number,
                      .type_oid = static_cast<uint32_t>(sql::Uncollated(column.type.id)),
                      .type_bytes = type == nullptr ? int16_t{-1} : type->length,
                      .type_modifier = column.type.typmod,
                      .format = static_cast<int16_t>(formats.of(i))});
  }
  writer->RowDescription(fields);
}

sql::SqlStatus WriteDataRow(const sql::Batch& batch, size_t row, const ResultFormats& formats,
                            const sql::FormatSettings& settings, BackendWriter* writer) {
  return WriteValues(
      batch.columns(), [&](size_t i) -> const sql::Datum& { return batch.column(i).Get(row); },
      [&](size_t i) { return batch.column(i).type(); }, formats, settings, writer);
}

sql::SqlStatus WriteDataRow(std::span<const sql::Datum> row,
                            std::span<const sql::ResultColumn> columns,
                            const ResultFormats& formats, const sql::FormatSettings& settings,
                            BackendWriter* writer) {
  return WriteValues(
      row.size(), [&](size_t i) -> const sql::Datum& { return row[i]; },
      [&](size_t i) { return columns[i].type; }, formats, settings, writer);
}

void WriteError(std::string_view severity, const sql::SqlError& error, BackendWriter* writer) {
  writer->ErrorResponse(FieldsOf(severity, error));
}

void WriteNotice(std::string_view severity, const sql::SqlError& notice, BackendWriter* writer) {
  writer->NoticeResponse(FieldsOf(severity, notice));
}

sql::SqlStatus WriteFunctionResult(sql::Type type, const sql::Datum& value, sql::WireFormat format,
                                   const sql::FormatSettings& settings, BackendWriter* writer) {
  if (value.is_null()) {
    writer->FunctionCallResponse(std::nullopt);
    return {};
  }
  std::string bytes;
  if (format == WireFormat::kBinary) {
    RETURN_IF_ERROR(sql::AppendClientBinary(type, value, settings, &bytes));
  } else {
    RETURN_IF_ERROR(sql::AppendClientText(type, value, settings, &bytes));
  }
  writer->FunctionCallResponse(bytes);
  return {};
}

}  // namespace steno::pgwire
