// Rows as the server reads them: COPY's text format, with each value as SQL writes it.
#pragma once

#include <string>

#include "tabular/proposal.h"
#include "tabular/rewrites.h"
#include "tabular/row.h"

namespace steno::tabular {

// Appends `row`, which has `width` fields unless it is an object of JSON. What is wrong with it, or
// empty; then nothing is appended.
std::string AppendRow(const Row& row, const Proposal& proposal, size_t width, Rewrites* rewrites,
                      std::string* out);

}  // namespace steno::tabular
