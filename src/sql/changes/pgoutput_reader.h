// Reads the messages of a publisher's pgoutput plugin: protocol version 1, with values as text.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/sql_error.h"

namespace steno::sql {

struct RemoteRelation {
  struct Column {
    std::string name;
    bool is_key = false;
  };
  std::string schema;
  std::string name;
  bool full_identity = false;  // the key columns need not be unique
  std::vector<Column> columns;
};

struct RemoteValue {
  std::optional<std::string> text;  // nullopt: NULL, or unchanged
  bool unchanged = false;           // a large value that the update has left alone
  friend bool operator==(const RemoteValue&, const RemoteValue&) = default;
};
using RemoteRow = std::vector<RemoteValue>;

struct PgoutputMessage {
  // 'B'egin, 'C'ommit, 'R'elation, 'I'nsert, 'U'pdate, 'D'elete, 'T'runcate; or 'O'rigin and 'Y'
  // for a type, whose contents are not read.
  char type = 0;
  uint64_t lsn = 0;         // B: of the commit; C: of its end
  int64_t commit_time = 0;  // B and C
  std::vector<uint32_t> relations;
  RemoteRelation relation;
  std::optional<RemoteRow> old_row;
  RemoteRow new_row;
  bool restart_identity = false;
};

// 08P01.
SqlResult<PgoutputMessage> ReadPgoutput(std::string_view bytes);

}  // namespace steno::sql
