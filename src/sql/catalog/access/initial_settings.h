// InitialSettings: what sessions begin with, by ALTER DATABASE and ALTER ROLE .. SET.
//
// All of it is one record: there is little, and each login reads it. Of several that set the same,
// the more special one holds: for everybody, of a database, of a role, of a role in a database.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct InitialSettings {
  using Values = std::map<std::string, std::string>;  // by name
  // Whom they are for; 0: all.
  struct Whom {
    DescriptorId role = 0;
    DescriptorId database = 0;
    friend auto operator<=>(const Whom&, const Whom&) = default;
  };
  std::map<Whom, Values> all;

  Values For(DescriptorId role, DescriptorId database) const;

  std::string Encode() const;
  // None: damaged, or more than this build knows.
  static std::optional<InitialSettings> Decode(std::string_view bytes);
};

kv::Key InitialSettingsKey();
// `to_change`: locks them.
Task<SqlResult<InitialSettings>> LoadInitialSettings(kv::Txn* txn, bool to_change);
void PutInitialSettings(kv::Txn* txn, const InitialSettings& settings);
// What a role or a database had, which is dropped.
Task<SqlStatus> DropInitialSettings(kv::Txn* txn, DescriptorId of);

}  // namespace steno::sql
