#include "sql/session/bind_parameters.h"

#include <fmt/format.h>

#include <utility>

#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/io.h"
#include "sql/types/missing_types.h"
#include "sql/types/text/client_values.h"

namespace steno::sql {
namespace {

SqlError ProtocolViolation(std::string message) {
  return errors::Make(sqlstate::kProtocolViolation, std::move(message));
}

}  // namespace

SqlResult<PreparedPtr> ParseOne(std::string_view name, std::shared_ptr<const std::string> source,
                                const OwnStatement* own, const std::vector<uint32_t>& types,
                                MemoryPool* memory) {
  RETURN_IF_ERROR(ValidateUtf8(name));
  auto prepared = std::make_shared<PreparedStatement>();
  prepared->memory.DrawOn(memory);
  prepared->is_own = own != nullptr;
  ASSIGN_OR_RETURN(std::vector<ParsedStatement> parsed,
                   own == nullptr ? ParseSent(&prepared->memory, *source)
                                  : ParseSent(&prepared->memory, own->sql, TextOrigin::kInternal));
  prepared->source = std::move(source);
  if (parsed.size() > 1) {
    return errors::Make(sqlstate::kSyntaxError,
                        "cannot insert multiple commands into a prepared statement");
  }
  if (!parsed.empty()) prepared->parsed = std::move(parsed[0]);
  if (own != nullptr) prepared->parsed.end = prepared->source->size();
  for (uint32_t oid : types) {
    const auto id = static_cast<TypeId>(oid);
    // Rules of order are in the numbers of types here, but clients know of none.
    const bool known = FindType(id) != nullptr && !IsCollated(id);
    if (oid != 0 && !known) return UnknownTypeOid(oid);
    prepared->declared.push_back(id == TypeId::kUnknown ? TypeId::kInvalid : id);
  }
  return PreparedPtr(std::move(prepared));
}

SqlResult<Datum> DecodeParameter(Type type, WireFormat format, std::string_view bytes,
                                 const FormatSettings& settings) {
  return Contain([&]() -> SqlResult<Datum> {
    const EvaluationScope scope;
    if (format == WireFormat::kBinary) return ClientBinaryIn(type, bytes, settings);
    return ClientTextIn(type, bytes, settings);
  });
}

SqlStatus CheckParameterCount(const std::string& name, const PreparedStatement& prepared,
                              size_t formats, size_t values) {
  if (values != prepared.parameters.size()) {
    return ProtocolViolation(fmt::format(
        "bind message supplies {} parameters, but prepared statement \"{}\" requires {}", values,
        name, prepared.parameters.size()));
  }
  if (formats <= 1 || formats == values) return {};
  return ProtocolViolation(
      fmt::format("bind message has {} parameter formats but {} parameters", formats, values));
}

SqlResult<std::vector<Datum>> DecodeParameters(const PreparedStatement& prepared,
                                               const std::vector<WireFormat>& formats,
                                               const std::vector<RawParameter>& raw,
                                               const FormatSettings& settings) {
  std::vector<Datum> values;
  values.reserve(raw.size());
  for (size_t i = 0; i < raw.size(); ++i) {
    if (!raw[i].has_value()) {
      values.push_back(Datum::Null());
      continue;
    }
    const WireFormat format = formats.empty()       ? WireFormat::kText
                              : formats.size() == 1 ? formats[0]
                                                    : formats[i];
    ASSIGN_OR_RETURN(Datum value,
                     DecodeParameter(prepared.parameters[i], format, *raw[i], settings));
    values.push_back(std::move(value));
  }
  return values;
}

}  // namespace steno::sql
