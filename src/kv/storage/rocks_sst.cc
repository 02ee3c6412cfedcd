#include "kv/storage/rocks_sst.h"

#include <fmt/format.h>
#include <rocksdb/sst_file_reader.h>
#include <rocksdb/table.h>

#include "base/check.h"
#include "base/checksum.h"
#include "base/status_macros.h"
#include "kv/storage/rocks_util.h"

namespace steno::storage {
namespace {

constexpr char kPath[] = "/new.sst";

rocksdb::Options OptionsIn(rocksdb::Env* env, rocksdb::DB* db, rocksdb::ColumnFamilyHandle* handle,
                           bool repeatable) {
  rocksdb::Options options = db->GetOptions(handle);
  options.env = env;
  options.db_host_id.clear();
  if (!repeatable) return options;
  auto blocks = *options.table_factory->GetOptions<rocksdb::BlockBasedTableOptions>();
  blocks.checksum = rocksdb::kNoChecksum;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(blocks));
  return options;
}

absl::Status WriteEntriesOf(const std::string& path, rocksdb::DB* db,
                            rocksdb::ColumnFamilyHandle* handle) {
  CountNoComparisons();
  rocksdb::SstFileReader reader(db->GetOptions(handle));
  RETURN_IF_ERROR(ToStatus(reader.Open(path)));
  rocksdb::ReadOptions read;
  read.total_order_seek = true;
  read.fill_cache = false;
  const std::unique_ptr<rocksdb::Iterator> it(reader.NewIterator(read));
  rocksdb::WriteBatch batch;
  for (it->SeekToFirst(); it->Valid(); it->Next()) {
    RETURN_IF_ERROR(ToStatus(batch.Put(handle, it->key(), it->value())));
  }
  RETURN_IF_ERROR(ToStatus(it->status()));
  rocksdb::WriteOptions write;
  write.disableWAL = true;
  return ToStatus(db->Write(write, &batch));
}

}  // namespace

RocksSstWriter::RocksSstWriter(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* handle,
                               bool repeatable)
    : repeatable_(repeatable),
      memory_(rocksdb::NewMemEnv(rocksdb::Env::Default())),
      options_(OptionsIn(memory_.get(), db, handle, repeatable)),
      writer_(rocksdb::EnvOptions(), options_, handle, /*invalidate_page_cache=*/false),
      opened_(writer_.Open(kPath)) {}

absl::Status RocksSstWriter::Add(std::string_view key, std::string_view value) {
  CountNoComparisons();
  RETURN_IF_ERROR(ToStatus(opened_));
  return ToStatus(writer_.Put(ToSlice(key), ToSlice(value)));
}

absl::StatusOr<std::string> RocksSstWriter::Finish() {
  RETURN_IF_ERROR(ToStatus(writer_.Finish()));
  std::string sst;
  RETURN_IF_ERROR(ToStatus(rocksdb::ReadFileToString(memory_.get(), kPath, &sst)));
  if (repeatable_) RETURN_IF_ERROR(MakeRepeatable(&sst));
  return sst;
}

// RocksDB gives each file a name by chance, which its cache relies on: here it follows from the
// content.
absl::Status RocksSstWriter::MakeRepeatable(std::string* sst) const {
  rocksdb::SstFileReader reader(options_);
  RETURN_IF_ERROR(ToStatus(reader.Open(kPath)));
  const std::string name = reader.GetTableProperties()->db_session_id;
  const size_t at = sst->rfind(name);
  CHECK(!name.empty() && at != std::string::npos) << "an SST without its name";
  sst->replace(at, name.size(), name.size(), '0');
  const std::string own = fmt::format("{:0{}X}", Checksum(*sst), name.size());
  sst->replace(at, name.size(), own);
  return absl::OkStatus();
}

absl::Status WriteSstToMemtable(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* handle,
                                const std::string& path) {
  const absl::Status status = WriteEntriesOf(path, db, handle);
  // If this fails, the next Open deletes the file.
  db->GetEnv()->DeleteFile(path).PermitUncheckedError();
  return status;
}

absl::Status IngestSst(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* handle,
                       const std::string& path, ReadErrors* errors) {
  rocksdb::IngestExternalFileOptions options;
  options.move_files = true;
  options.write_global_seqno = false;  // kept in the manifest: files stay as written
  absl::Status status = ToStatus(db->IngestExternalFile(handle, {path}, options));
  if (status.ok()) return status;
  // RocksDB reads the existing files around the new one to find its level. A plain write reads
  // nothing, so the node can go on until the corrupt store is replaced.
  if (absl::IsDataLoss(status)) {
    errors->Note(status);
    status = WriteEntriesOf(path, db, handle);
  }
  db->GetEnv()->DeleteFile(path).PermitUncheckedError();
  return status;
}

}  // namespace steno::storage
