#include "kv/storage/log_end.h"

#include <utility>

#include "base/bytes.h"
#include "base/checksum.h"
#include "base/status_macros.h"

namespace steno::storage {

std::string LogEndFile::Encode(const LogEnd& end) const {
  ByteWriter out;
  out.U64(end.segment);
  out.U64(end.offset);
  out.U64(Checksum(out.str(), store_seed_));
  return out.Take();
}

absl::StatusOr<LogEnd> LogEndFile::Open(FileSystem* fs, const std::string& dir) {
  ASSIGN_OR_RETURN(file_, fs->Open(dir + "/END", OpenMode::kCreate));
  ASSIGN_OR_RETURN(const std::string bytes, file_->ReadAt(0, Encode({}).size()));
  ByteReader in(bytes);
  LogEnd end;
  const bool is_valid = in.U64(&end.segment) && in.U64(&end.offset) && bytes == Encode(end);
  return is_valid ? end : LogEnd();
}

absl::Status LogEndFile::Record(const LogEnd& end) {
  RETURN_IF_ERROR(file_->WriteAt(0, Encode(end)));
  if (std::exchange(synced_segment_, end.segment) == end.segment) return absl::OkStatus();
  return file_->Sync();
}

}  // namespace steno::storage
