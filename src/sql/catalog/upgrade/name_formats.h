// The cluster format under which each relation, type and overload got its name. Only stored
// text (binder/upgrade/stored_names.h) and the nodes of release 0.5 ask for it.
//
// This is stored like a comment on the object, so copies and backups keep it.
// Whatever raises the format writes these records. The record of object 0 holds the format of all
// names that have none. Without it, the age follows from the versions of the catalog's keys.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/cluster_format.h"
#include "kv/api/access.h"
#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/catalog/catalog_view.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// `overload` is the OID of one of the object's routines, or else 0.
NamedObject NamedObjectOf(const Relation& object, DescriptorId overload);

Task<SqlResult<ClusterFormat>> ReadNameFormat(kv::Txn* txn, NamedObject object);

// Deletes the records of an object that gets another name or schema, and of dropped overloads.
void ForgetOldNames(kv::Txn* txn, const Relation& before, const Relation& after);

// Makes `format` that of the names without a record.
kv::Write NewNamesFormatWrite(ClusterFormat format);

// Finds the formats of all names in a catalog, which may be that of a backup.
class NameFormats {
 public:
  // Takes steno.format and the keys of the catalog in any order, and ignores all others.
  void Take(kv::KeyView key, std::string_view value, kv::Timestamp version);
  Task<kv::KvResult<bool>> TakeAll(kv::Txn* txn);

  // Writes the records that the catalog needs under `format`.
  void Record(ClusterFormat format, kv::Txn* txn) const;

 private:
  void TakeDescriptor(std::string_view value);
  bool IsOlder(const NamedObject& object, ClusterFormat format) const;
  ClusterFormat FormatOf(const NamedObject& object) const;

  ClusterFormat format_ = ClusterFormat::kFirst;
  kv::Timestamp format_at_;
  std::optional<ClusterFormat> of_new_names_;
  std::vector<NamedObject> objects_;
  std::map<kv::Key, kv::Timestamp> versions_;  // of names, descriptors and records
};

}  // namespace steno::sql
