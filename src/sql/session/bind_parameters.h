// The statement of the protocol's Parse, and the parameters of its Bind.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sql/session/plans/prepared_statement.h"
#include "sql/session/session.h"

namespace steno::sql {

// Parses a text that has at most one statement. `types`: the OIDs that the client has declared.
// If `own` is not null, its SQL is parsed in place of `source`.
SqlResult<PreparedPtr> ParseOne(std::string_view name, std::shared_ptr<const std::string> source,
                                const OwnStatement* own, const std::vector<uint32_t>& types,
                                MemoryPool* memory);
// 22021, 22P02, 22P03 and so on.
SqlResult<Datum> DecodeParameter(Type type, WireFormat format, std::string_view bytes,
                                 const FormatSettings& settings);
// 08P01 if the number of values or formats does not fit the statement `name`.
SqlStatus CheckParameterCount(const std::string& name, const PreparedStatement& prepared,
                              size_t formats, size_t values);
// REQUIRES: CheckParameterCount.
SqlResult<std::vector<Datum>> DecodeParameters(const PreparedStatement& prepared,
                                               const std::vector<WireFormat>& formats,
                                               const std::vector<RawParameter>& raw,
                                               const FormatSettings& settings);

}  // namespace steno::sql
