// Reads and writes the slots of the files that hold a node's monitoring history. Nothing is synced:
// a power cut may cost the last writes, which the slots' checksums detect.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "monitor/history.h"

namespace steno::server {

// Returns fewer bytes, or none, if the file is shorter or cannot be read.
std::string ReadRingFile(const std::string& path, size_t offset, size_t bytes);
// Creates the file if necessary. Returns errno, or 0.
int WriteRingFile(const std::string& path, const std::vector<monitor::FileWrite>& writes);

}  // namespace steno::server
