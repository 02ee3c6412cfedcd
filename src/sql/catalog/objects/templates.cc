#include "sql/catalog/objects/templates.h"

#include "sql/catalog/catalog.h"
#include "sql/types/errors.h"

namespace steno::sql {

Task<SqlResult<DatabaseLocale>> ReadDefaultLocale(kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const auto read,
                      co_await Catalog::ReadDescriptor(txn, kDefaultDatabaseId, /*lock=*/false));
  const auto* const database = read.has_value() ? std::get_if<DatabaseDescriptor>(&*read) : nullptr;
  if (database == nullptr) co_return errors::DataCorrupted("the catalog lacks defaultdb");
  co_return database->locale;
}

}  // namespace steno::sql
