#include "server/disk/txn_overflow.h"

#include <string>
#include <string_view>
#include <utility>

#include "base/status_macros.h"
#include "sql/types/sqlstate.h"

namespace steno::server {
namespace {

kv::Error ToKv(const sql::SqlError& error) {
  const bool failed = error.sqlstate == sql::sqlstate::kIoError;
  return {.kind = failed ? kv::ErrorKind::kInternal : kv::ErrorKind::kDiskFull,
          .message = error.message};
}

class File final : public txn::OverflowFile {
 public:
  explicit File(std::unique_ptr<sql::SpillFile> file) : file_(std::move(file)) {}
  kv::KvResult<bool> Append(std::string_view bytes) override {
    const sql::SqlStatus put = file_->Append(bytes);
    if (!put.has_value()) return ToKv(put.error());
    return true;
  }
  kv::KvResult<std::string> Read(uint64_t offset, size_t bytes) const override {
    sql::SqlResult<std::string> got = file_->Read(offset, bytes);
    if (!got.has_value()) return ToKv(got.error());
    return *std::move(got);
  }

 private:
  const std::unique_ptr<sql::SpillFile> file_;
};

}  // namespace

kv::KvResult<std::unique_ptr<txn::OverflowFile>> TxnOverflow::NewFile() {
  sql::SqlResult<std::unique_ptr<sql::SpillFile>> file = space_->NewFile();
  if (!file.has_value()) return ToKv(file.error());
  return std::unique_ptr<txn::OverflowFile>(std::make_unique<File>(*std::move(file)));
}

}  // namespace steno::server
