// For codecs that store one kind of descriptor in the record of another.
#pragma once

namespace steno::sql {

// Returns a descriptor with only the fields that all objects in a schema have.
template <typename To, typename From>
To WithHeadOf(const From& from) {
  To to;
  to.id = from.id;
  to.schema_id = from.schema_id;
  to.database_id = from.database_id;
  to.name = from.name;
  to.owner = from.owner;
  to.version = from.version;
  return to;
}

}  // namespace steno::sql
