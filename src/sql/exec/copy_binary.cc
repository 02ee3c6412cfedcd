#include "sql/exec/copy_binary.h"

#include <fmt/format.h>

#include "sql/types/errors.h"
#include "sql/types/limits.h"

namespace steno::sql {
namespace {

constexpr std::string_view kSignature("PGCOPY\n\377\r\n\0", 11);
constexpr size_t kHeaderBytes = 19;  // with the flags and the extension's length
constexpr uint32_t kCriticalFlags = 0xFFFF'0000;
constexpr size_t kBinaryCompactBytes = 1 << 20;
constexpr size_t kBinaryRowBytesMax = kStatementBytesMax;  // as of a line of text

SqlError BadBinaryFormat(std::string message) {
  return errors::Make(sqlstate::kBadCopyFileFormat, std::move(message));
}

uint32_t ReadNumber(std::string_view bytes, size_t size) {
  uint32_t number = 0;
  for (size_t i = 0; i < size; ++i) number = number << 8 | static_cast<uint8_t>(bytes[i]);
  return number;
}

void AppendNumber(uint32_t number, size_t size, std::string* out) {
  for (size_t i = size; i-- > 0;) out->push_back(static_cast<char>(number >> (8 * i) & 0xFF));
}

}  // namespace

void CopyBinaryParser::Feed(std::string_view bytes) {
  if (at_ > kBinaryCompactBytes) {
    buffer_.erase(0, at_);
    at_ = 0;
  }
  buffer_.append(bytes);
}

SqlResult<bool> CopyBinaryParser::Wait() const {
  if (finished_) return BadBinaryFormat("unexpected EOF in COPY data");
  if (buffer_.size() - at_ > kBinaryRowBytesMax) {
    return errors::ProgramLimitExceeded("a row of COPY data is longer than " +
                                        std::to_string(kBinaryRowBytesMax >> 20) + " MiB");
  }
  return false;
}

SqlResult<bool> CopyBinaryParser::ReadHeader() {
  const std::string_view seen = std::string_view(buffer_).substr(0, kSignature.size());
  if (seen != kSignature.substr(0, seen.size()) || (finished_ && seen != kSignature)) {
    return BadBinaryFormat("COPY file signature not recognized");
  }
  if (buffer_.size() < kHeaderBytes) return Wait();
  const std::string_view rest = std::string_view(buffer_).substr(kSignature.size());
  if ((ReadNumber(rest, 4) & kCriticalFlags) != 0) {
    return BadBinaryFormat("unrecognized critical flags in COPY file header");
  }
  const size_t extension = ReadNumber(rest.substr(4), 4);
  if (buffer_.size() - kHeaderBytes < extension) return Wait();
  at_ = kHeaderBytes + extension;
  begun_ = true;
  return true;
}

SqlResult<bool> CopyBinaryParser::Next(CopyFields* fields) {
  if (!begun_) {
    ASSIGN_OR_RETURN(const bool begun, ReadHeader());
    if (!begun) return false;
  }
  std::string_view rest = std::string_view(buffer_).substr(at_);
  if (ended_) {
    if (rest.empty()) return false;
    return BadBinaryFormat("received copy data after EOF marker");
  }
  if (rest.empty()) return false;
  if (rest.size() < 2) return Wait();
  const auto count = static_cast<int16_t>(ReadNumber(rest, 2));
  rest.remove_prefix(2);
  if (count == -1) {
    ended_ = true;
    at_ += 2;
    return Next(fields);
  }
  // They are copied once all of them are there.
  std::vector<std::optional<std::string_view>> found;
  for (int i = 0; i < count; ++i) {
    if (rest.size() < 4) return Wait();
    const auto size = static_cast<int32_t>(ReadNumber(rest, 4));
    rest.remove_prefix(4);
    if (size == -1) {
      found.emplace_back();
      continue;
    }
    if (size < 0) return BadBinaryFormat("invalid field size");
    if (rest.size() < static_cast<size_t>(size)) return Wait();
    found.emplace_back(rest.substr(0, static_cast<size_t>(size)));
    rest.remove_prefix(static_cast<size_t>(size));
  }
  fields->clear();
  for (const std::optional<std::string_view>& field : found) {
    fields->push_back(field.has_value() ? std::optional(std::string(*field)) : std::nullopt);
  }
  at_ = buffer_.size() - rest.size();
  ++row_;
  return true;
}

void AppendBinaryHeader(std::string* out) {
  out->append(kSignature);
  AppendNumber(0, 4, out);
  AppendNumber(0, 4, out);
}

void AppendBinaryRow(const CopyFields& fields, std::string* out) {
  AppendNumber(static_cast<uint32_t>(fields.size()), 2, out);
  for (const std::optional<std::string>& field : fields) {
    AppendNumber(field.has_value() ? static_cast<uint32_t>(field->size()) : UINT32_MAX, 4, out);
    if (field.has_value()) out->append(*field);
  }
}

void AppendBinaryTrailer(std::string* out) {
  AppendNumber(UINT32_MAX, 2, out);
}

}  // namespace steno::sql
