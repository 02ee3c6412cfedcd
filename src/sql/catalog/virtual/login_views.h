// pg_hba_file_rules and pg_ident_file_mappings, which show the files of the session's own node.
#pragma once

#include <span>

#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/expr/server_view.h"

namespace steno::sql {

// The highest bit. The gateway adds the views' rows to ServerView::monitor, and asks no other node.
inline constexpr ServerTopics kLoginRulesTopic = 0x8000;

std::span<const NamedFiller> LoginViewFillers();

}  // namespace steno::sql
