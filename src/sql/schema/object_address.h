// One address for every catalog object, and one row of operations for each kind of object.
// DROP, RENAME, SET SCHEMA, OWNER TO, COMMENT, REASSIGN OWNED and DROP OWNED are written once over
// these rows (object_commands.cc, owner.cc). Internal to the module.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/schema/statements.h"

namespace steno::sql {

// DROP OWNED drops in this order.
enum class ObjectKind : uint8_t {
  kEventTrigger,  // a part of its database
  kPublication,
  kTable,
  kMaterializedView,
  kView,
  kSequence,
  kType,
  kDomain,
  kCollation,
  kRoutine,
  kDefinition,   // only in an ObjectRef; what it finds is a kRoutine
  kLargeObject,  // a part of its database
  kSchema,
  kDatabase,
  kTablespace,
  kSubscription,
  kIndex,
  kColumn,
  kConstraint,
  kTrigger,
  kPolicy,
  kRole,
  kExtension,
};
inline constexpr int kObjectKinds = static_cast<int>(ObjectKind::kExtension) + 1;

struct ObjectAddress {
  ObjectKind kind = ObjectKind::kTable;
  DescriptorId id = 0;  // of the descriptor that holds the object, or else its OID
  uint32_t part = 0;    // within that descriptor: a column's number, or an OID
  friend bool operator==(const ObjectAddress&, const ObjectAddress&) = default;
};

struct CatalogObject {
  ObjectAddress address;
  std::string name;
  DescriptorId owner = kRootRoleId;  // for a part of a relation, the relation's
  std::string owned_as = {};         // completes "must be owner of": "table t"
  DescriptorId schema = 0;           // set if the schema's owner may drop the object
};

// An object as a statement names it.
struct ObjectRef {
  ObjectKind kind = ObjectKind::kTable;
  ast::QualifiedName name = {};
  std::string part = {};  // a column, constraint, trigger or policy of the relation `name`
  const ast::RoutineRef* routine = nullptr;
  ast::RoutineKind routine_kind = ast::RoutineKind::kRoutine;
  ast::DefinitionKind definition_kind = ast::DefinitionKind::kOperator;
};

// A statement that applies to all kinds of object alike.
struct ObjectCommand {
  // kAlter stands for any other change, which only resolves the object and checks its owner here.
  enum class Verb : uint8_t { kDrop, kRename, kSetSchema, kSetOwner, kComment, kAlter };
  Verb verb = Verb::kAlter;
  std::vector<ObjectRef> objects = {};
  bool if_exists = false;
  std::string argument = {};  // the new name, schema, owner or comment
  ast::DropBehavior behavior = ast::DropBehavior::kDefault;
  bool force = false;  // DROP DATABASE
};

using ResolvedObject = SqlResult<std::optional<CatalogObject>>;
using CatalogObjects = std::vector<CatalogObject>;

// A null operation is one that the kind does not have.
struct ObjectOperations {
  std::string_view noun;
  // Finds and locks the object. Returns nullopt if IF EXISTS skips it.
  Task<ResolvedObject> (*resolve)(const ObjectCommand*, const ObjectRef*, SchemaContext*) = nullptr;
  // Replaces the ownership check, for kinds without an owner.
  Task<SqlStatus> (*check)(const ObjectCommand*, CatalogObject, SchemaContext*) = nullptr;
  // Objects that are dropped in one call may depend on each other.
  Task<SqlStatus> (*drop)(const ObjectCommand*, CatalogObjects, SchemaContext*) = nullptr;
  Task<SqlStatus> (*rename)(CatalogObject, std::string name, SchemaContext*) = nullptr;
  Task<SqlStatus> (*set_schema)(CatalogObject, std::string schema, SchemaContext*) = nullptr;
  Task<SqlStatus> (*set_owner)(CatalogObject, DescriptorId owner, SchemaContext*) = nullptr;
  // Returns the objects of this kind in the current database, or in the cluster if `is_shared`.
  Task<SqlResult<CatalogObjects>> (*list)(ObjectKind, const CatalogSnapshot*,
                                          SchemaContext*) = nullptr;
  bool is_shared = false;
  std::optional<CommentedObject::Part> comment = {};
};

ObjectOperations OperationsOf(ObjectKind kind);

// The rows. Each is defined beside the other statements of its kind.
ObjectOperations RelationOperations(std::string_view noun);
ObjectOperations IndexOperations();
ObjectOperations ColumnOperations();
ObjectOperations ConstraintOperations();
ObjectOperations RoutineOperations();
ObjectOperations DefinitionOperations();
ObjectOperations LargeObjectOperations();
ObjectOperations TriggerOperations();
ObjectOperations EventTriggerOperations();
ObjectOperations PolicyOperations();
ObjectOperations SchemaOperations();
ObjectOperations DatabaseOperations();
ObjectOperations TablespaceOperations();
ObjectOperations RoleOperations();
ObjectOperations ExtensionOperations();
// For a schema that is dropped: its extensions go with it under CASCADE, and else move to public.
Task<SqlStatus> ReleaseExtensionsIn(DescriptorId schema, const ObjectCommand* drop,
                                    SchemaContext* context);
ObjectOperations PublicationOperations();
ObjectOperations SubscriptionOperations();

// --- For the rows ---
// Returns `missing`, or reports it as a notice if the command has IF EXISTS.
ResolvedObject SkipMissing(SqlError missing, const ObjectCommand& command, SchemaContext* context);
CatalogObject ObjectOf(const Relation& relation);
CatalogObject ObjectOfRoutine(const RoutineDescriptor& all, const Routine& routine);
// A column, constraint, trigger or policy.
CatalogObject PartOf(const Relation& relation, ObjectKind kind, uint32_t part, std::string name);
Task<SqlStatus> RenameRelation(CatalogObject object, std::string name, SchemaContext* context);
Task<SqlStatus> MoveRelation(CatalogObject object, std::string name, SchemaContext* context);
Task<SqlStatus> SetRelationOwner(CatalogObject object, DescriptorId owner, SchemaContext* context);
// For schemas and databases.
Task<SqlStatus> SetContainerOwner(CatalogObject object, DescriptorId owner, SchemaContext* context);

// --- Statements ---
// Returns nullopt for other statements. The result points into `statement`.
std::optional<ObjectCommand> ObjectCommandOf(const ast::Statement& statement);
// Resolves the command's objects, and fails with 42501 unless the user may apply it to each.
Task<SqlResult<CatalogObjects>> ResolveAndCheck(const ObjectCommand* command,
                                                SchemaContext* context);
Task<SqlStatus> RunObjectCommand(const ObjectCommand* command, SchemaContext* context);
// Returns the role `name`, or 42501 unless the user may make it the object's owner.
Task<SqlResult<DescriptorId>> FindNewOwner(CatalogObject object, std::string name,
                                           SchemaContext* context);

}  // namespace steno::sql
