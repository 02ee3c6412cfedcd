#include "sql/catalog/objects/cron_objects.h"

#include "sql/catalog/objects/extensions.h"

namespace steno::sql {

CronMembers FindCronMembers(const CatalogSnapshot& catalog, DescriptorId database) {
  CronMembers members;
  if (!catalog.comments.contains(MarkOf(*FindExtension(kCronExtension), database))) return members;
  for (const SchemaDescriptor& schema : catalog.schemas) {
    if (schema.database_id == database && schema.name == kCronSchema) members.schema = schema.id;
  }
  const auto add = [&members](const auto& relations) {
    for (const auto& one : relations) {
      if (one->schema_id != members.schema || !IsCronRelationName(one->name)) continue;
      members.relations.push_back(one->id);
      if (one->name != kCronStateTable) members.dumped_relations.push_back(one->id);
    }
  };
  add(catalog.tables);
  add(catalog.sequences);
  for (const RoutinePtr& all : catalog.routines) {
    if (all->schema_id != members.schema || !IsCronFunctionName(RoutineName(*all))) continue;
    for (const Routine& routine : all->routines) {
      if (routine.owner == kRootRoleId) members.functions.push_back(routine.oid);
    }
  }
  return members;
}

}  // namespace steno::sql
