// Texts of statements without their constants, to count together what differs in them alone:
//
//   SELECT * FROM t WHERE a = 'x' LIMIT 10   ►   SELECT * FROM t WHERE a = $1 LIMIT $2
//
// Numbers go on from the highest parameter that the text has. What a long text says beyond
// kCountedTextBytesMax is cut off. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace steno::sql {

inline constexpr size_t kCountedTextBytesMax = 4096;

std::string WithoutConstants(std::string_view sql);
// Replaces each comment, and the blanks around it, with one blank, or with none at the start.
// `text` is a result of WithoutConstants.
std::string WithoutComments(std::string_view text);

}  // namespace steno::sql
