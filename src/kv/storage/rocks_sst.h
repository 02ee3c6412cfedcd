// SSTs that travel: RocksDB's files, made in memory by one engine and taken in by others. Included
// by *.cc files of this module only.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/options.h>
#include <rocksdb/sst_file_writer.h>

#include <memory>
#include <string>
#include <string_view>

#include "kv/storage/engine.h"
#include "kv/storage/rocks_reads.h"

namespace steno::storage {

class RocksSstWriter final : public SstWriter {
 public:
  // `repeatable`: the same entries give the same bytes, as simulated runs have to repeat. Blocks
  // have no checksums then.
  RocksSstWriter(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* handle, bool repeatable);
  absl::Status Add(std::string_view key, std::string_view value) override;
  absl::StatusOr<std::string> Finish() override;

 private:
  absl::Status MakeRepeatable(std::string* sst) const;

  const bool repeatable_;
  const std::unique_ptr<rocksdb::Env> memory_;  // where the file is while it is written
  const rocksdb::Options options_;
  rocksdb::SstFileWriter writer_;
  const rocksdb::Status opened_;
};

// Writes the entries of the SST at `path` to the memtable, and deletes it.
absl::Status WriteSstToMemtable(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* handle,
                                const std::string& path);

// Moves the SST at `path` into the database.
absl::Status IngestSst(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* handle,
                       const std::string& path, ReadErrors* errors);

}  // namespace steno::storage
