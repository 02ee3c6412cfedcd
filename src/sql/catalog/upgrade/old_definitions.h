// The upgrade step that turns definitions from text into trees (ADR 44), and what it leaves.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "kv/api/txn.h"
#include "runtime/task.h"

namespace steno::sql {

struct CatalogSnapshot;

enum class ConversionStage : uint8_t {
  kStringBodies,  // standard bodies that find their names at each call become strings
  kTrees,
};

// Returns the catalog with converted definitions. Descriptors that stay keep their pointers. It
// takes the binder, which is above this module: see binder/upgrade/upgrade_definition.h.
using DefinitionConverter = CatalogSnapshot (*)(const CatalogSnapshot&, ConversionStage,
                                                std::vector<std::string>* failures);

Task<kv::KvResult<bool>> ConvertDefinitions(kv::Txn* txn, DefinitionConverter convert,
                                            ConversionStage stage);

// Describes the objects of a finalized catalog in which a definition is still text.
std::vector<std::string> FindUnconverted(const CatalogSnapshot& catalog);

}  // namespace steno::sql
