// How values and blocks of them are written to temporary files.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "sql/types/datum.h"
#include "sql/types/row_codec.h"
#include "sql/types/spill/spill.h"

namespace steno::sql {

// Like ValueEncoder::Add and ValueDecoder::Read, but row values keep the names of their fields.
void EncodeSpilled(uint32_t id, const Datum& value, ValueEncoder* encoder);
bool DecodeSpilled(ValueDecoder* decoder, Datum* value);

SqlError DamagedSpillFile();

// A temporary file of blocks with checksums, which is created with the first one.
// Thread-compatible.
class BlockFile {
 public:
  struct Block {
    uint64_t offset = 0;
    size_t size = 0;
    uint64_t checksum = 0;
  };

  // `space` outlives it.
  explicit BlockFile(SpillSpace* space) : space_(space) {}

  // After a failure nothing more may be appended, but the earlier blocks can be read.
  SqlResult<Block> Append(std::string_view bytes);
  SqlResult<std::string> Read(const Block& block) const;

 private:
  SpillSpace* const space_;
  std::unique_ptr<SpillFile> file_;
  uint64_t end_ = 0;
};

}  // namespace steno::sql
