// Each table file of Cf::kData records its newest timestamp, so that a search for recent versions
// can skip the old files. Included by *.cc files of this module only.
#pragma once

#include <rocksdb/table_properties.h>

#include <memory>

#include "kv/hlc/timestamp.h"

namespace steno::storage {

std::shared_ptr<rocksdb::TablePropertiesCollectorFactory> NewFileTimeRecorder();

// Returns true also for a file of an older release, which has no such record.
bool MayHaveVersionsAbove(const rocksdb::TableProperties& file, hlc::Timestamp ts);

}  // namespace steno::storage
