// Builds ALTER, DROP, GRANT, REVOKE and COMMENT.
#include "sql/parser/parser.h"
#include "sql/parser/tree_builder.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using P = grammar::SqlParser;

ast::ObjectType ObjectOf(const antlr4::Token* token) {
  switch (token->getType()) {
    case P::K_INDEX:
      return ast::ObjectType::kIndex;
    case P::K_VIEW:
      return ast::ObjectType::kView;
    case P::K_SEQUENCE:
      return ast::ObjectType::kSequence;
    case P::K_SCHEMA:
      return ast::ObjectType::kSchema;
    case P::K_DATABASE:
      return ast::ObjectType::kDatabase;
    case P::K_TYPE:
      return ast::ObjectType::kType;
    case P::K_DOMAIN:
      return ast::ObjectType::kDomain;
    case P::K_COLUMN:
      return ast::ObjectType::kColumn;
    case P::K_CONSTRAINT:
      return ast::ObjectType::kConstraint;
    case P::K_ROLE:
    case P::K_USER:
    case P::K_GROUP:
      return ast::ObjectType::kRole;
    case P::K_FUNCTIONS:
      return ast::ObjectType::kFunction;
    case P::K_EXTENSION:
      return ast::ObjectType::kExtension;
    case P::K_TABLESPACE:
      return ast::ObjectType::kTablespace;
    case P::K_COLLATION:
      return ast::ObjectType::kCollation;
    case P::K_PUBLICATION:
      return ast::ObjectType::kPublication;
    default:
      return ast::ObjectType::kTable;
  }
}

std::unique_ptr<ast::RenameStatement> Rename(ast::ObjectType object, ast::QualifiedName name,
                                             std::string new_name) {
  auto node = MakeNode<ast::RenameStatement>(0);
  node->object = object;
  node->relation = object;
  node->name = std::move(name);
  node->new_name = std::move(new_name);
  return node;
}

ast::StatementPtr RenameRole(ast::QualifiedName name, std::string to) {
  return Rename(ast::ObjectType::kRole, std::move(name), std::move(to));
}

std::unique_ptr<ast::AlterOwnerStatement> Owner(ast::ObjectType object, ast::QualifiedName name,
                                                std::string owner) {
  auto node = MakeNode<ast::AlterOwnerStatement>(0);
  node->object = object;
  node->name = std::move(name);
  node->owner = std::move(owner);
  return node;
}

ast::QualifiedName Plain(std::string name, int position) {
  ast::QualifiedName result;
  result.name = std::move(name);
  result.position = position;
  return result;
}

}  // namespace

ast::StatementPtr TreeBuilder::Alter(P::AlterStatementContext* c) {
  if (c->eventTrigger != nullptr) return AlterEventTrigger(c->eventTrigger, Pos(c));
  if (c->definition != nullptr) return AlterDefinition(c->definition, Pos(c));
  if (c->extension != nullptr) return AlterExtension(c->extension, Pos(c));
  if (c->tablespace != nullptr) return AlterTablespace(c->tablespace, Pos(c));
  ast::StatementPtr statement;
  if (c->alter != nullptr) {
    const bool materialized = tokens_[c->start->getTokenIndex() + 1].type == P::K_MATERIALIZED;
    const auto object = materialized ? ast::ObjectType::kMaterializedView : ObjectOf(c->object);
    statement = AlterRelation(c->alter, object);
  } else if (c->sequence != nullptr) {
    statement = AlterSequence(c->sequence);
  } else if (c->type != nullptr) {
    statement = AlterType(c->type);
  } else if (c->domain != nullptr) {
    statement = AlterDomain(c->domain);
  } else if (c->version != nullptr) {
    statement = RefreshVersion(ObjectOf(c->holder), Plain(Word(c->name), Pos(c->name)), c->version);
  } else if (!c->databaseOptions.empty()) {
    if (Is(c->holder, P::K_SCHEMA)) FailAfter(c->name);
    statement = Database(c->name, c->databaseOptions, /*alters=*/true);
  } else if (c->largeObject != nullptr) {
    statement =
        Owner(ast::ObjectType::kLargeObject, LargeObjectName(c->largeObject), Role(c->role));
  } else if (c->system != nullptr) {
    statement = AlterSystem(c->system);
  } else if (c->defaults != nullptr) {
    statement = DefaultPrivileges(c->defaults);
  } else if (c->collation != nullptr) {
    statement = AlterCollation(c->collation);
  } else if (c->publication != nullptr) {
    statement = AlterPublication(c->publication);
  } else if (c->subscription != nullptr) {
    statement = AlterSubscription(c->subscription);
  } else if (c->trigger != nullptr) {
    statement = AlterTrigger(c->trigger);
  } else if (c->enable != nullptr) {
    statement = EnableTrigger(c->enable);
  } else if (c->routine != nullptr) {
    statement = AlterRoutine(c->routine);
  } else if (c->policy != nullptr) {
    statement = AlterPolicy(c->policy);
  } else if (c->change != nullptr) {
    if (c->holder != nullptr && !Is(c->holder, P::K_DATABASE)) FailNear(c->change->start);
    statement = AlterSetting(c);
  } else if (c->holder != nullptr && c->rename != nullptr) {
    statement = Rename(ObjectOf(c->holder), Plain(Word(c->name), Pos(c->name)), Word(c->newName));
  } else if (c->holder != nullptr) {
    statement = Owner(ObjectOf(c->holder), Plain(Word(c->name), Pos(c->name)), Role(c->role));
  } else if (c->membership != nullptr) {
    if (!Is(c->user, P::K_GROUP)) FailNear(c->membership);
    auto node = MakeNode<ast::GrantStatement>(0);
    node->revoke = Is(c->membership, P::K_DROP);
    node->privileges.push_back({Role(c->role), {}});
    for (auto* member : c->members->items) node->roles.push_back(Role(member));
    statement = std::move(node);
  } else if (c->rename != nullptr) {
    if (c->role->special != nullptr) FailNear(c->role->special);
    statement = RenameRole(Plain(Role(c->role), Pos(c->role)), Word(c->newName));
  } else {
    auto node = MakeNode<ast::AlterRoleStatement>(0);
    node->name = Role(c->role);
    for (auto* option : c->roleOptions) node->options.push_back(RoleOption(option));
    statement = std::move(node);
  }
  statement->position = Pos(c);
  return statement;
}

ast::StatementPtr TreeBuilder::SplitAt(P::AlterRelationContext* c, ast::ObjectType object) {
  if (object != ast::ObjectType::kTable && object != ast::ObjectType::kIndex) FailNear(c->split);
  auto node = MakeNode<ast::SplitAtStatement>(0);
  node->object = object;
  node->if_exists = c->exists != nullptr;
  bool only = false;
  node->name = Relation(c->table, &only);
  node->unsplit = Is(c->split, P::UNSPLIT);
  if (c->points == nullptr) return node;
  for (auto* row : c->points->rows) node->points.push_back(Exprs(row->items));
  return node;
}

ast::StatementPtr TreeBuilder::AlterRelation(P::AlterRelationContext* c, ast::ObjectType object) {
  if (c->split != nullptr) return SplitAt(c, object);
  bool only = false;
  ast::QualifiedName name = Relation(c->table, &only);
  if (c->rename != nullptr) {
    auto node = Rename(object, std::move(name), Word(c->rename->newName));
    node->if_exists = c->exists != nullptr;
    node->sub_name = OptionalWord(c->rename->old);
    if (c->rename->constraint != nullptr) {
      node->object = ast::ObjectType::kConstraint;
    } else if (c->rename->old != nullptr) {
      node->object = ast::ObjectType::kColumn;
    }
    return node;
  }
  if (c->schema != nullptr) {
    auto node = MakeNode<ast::SetSchemaStatement>(0);
    node->object = object;
    node->if_exists = c->exists != nullptr;
    node->name = std::move(name);
    node->schema = Word(c->schema);
    return node;
  }
  auto node = MakeNode<ast::AlterTableStatement>(0);
  node->object = object;
  node->if_exists = c->exists != nullptr;
  node->only = only;
  node->name = std::move(name);
  for (auto* action : c->actions) node->actions.push_back(Action(action));
  return node;
}

ast::AlterTableAction TreeBuilder::Action(P::AlterActionContext* c) {
  using Type = ast::AlterTableAction::Type;
  ast::AlterTableAction action;
  action.position = Pos(c);
  action.name = OptionalWord(c->name);
  action.if_exists = c->exists != nullptr || c->notExists != nullptr;
  action.behavior = Behavior(c->behavior);
  if (c->add != nullptr) {
    AddAction(c, &action);
  } else if (c->drop != nullptr) {
    action.type = c->what != nullptr ? Type::kDropConstraint : Type::kDropColumn;
  } else if (c->alter != nullptr && c->change != nullptr) {
    ColumnAction(c->change, &action);
  } else if (c->alter != nullptr) {
    action.type = Type::kAlterConstraint;
    for (auto* attribute : c->attributes) Attribute(attribute, &action.constraint);
  } else if (c->validate != nullptr) {
    action.type = Type::kValidateConstraint;
  } else if (c->owner != nullptr) {
    action.type = Type::kOwnerTo;
    action.text = Role(c->role);
  } else if (c->space != nullptr) {
    action.type = Type::kSetTablespace;
    action.text = std::move(action.name);
    action.name.clear();
  } else if (c->storage != nullptr) {
    action.type = c->set != nullptr ? Type::kSetOptions : Type::kResetOptions;
    action.options = Storage(c->storage);
  } else if (c->attach != nullptr || c->detach != nullptr) {
    action.type = c->attach != nullptr ? Type::kAttachPartition : Type::kDetachPartition;
    action.partition = Qualified(c->parent);
    if (c->bound != nullptr) action.bound = PartitionBound(c->bound);
    if (c->detach != nullptr && c->stop != c->parent->stop) action.text = Text(c->stop);
  } else if (c->typed != nullptr) {
    action.type = Type::kSetOfType;
    if (c->parent != nullptr) action.of_type = Qualified(c->parent);
  } else if (c->replica != nullptr) {
    action.type = Type::kReplicaIdentity;
    if (action.name.empty()) action.text = Text(c->stop);
  } else {
    const bool hint = c->logged != nullptr || c->cluster != nullptr;
    action.type = hint ? Type::kStorageHint : Type::kOther;
    const size_t begin = Lex(c->start).begin;
    action.text = sql_.substr(begin, Lex(c->stop).end - begin);
    const bool rows = c->words.size() == 3 && Word(c->words[0]) == "row" &&
                      Word(c->words[1]) == "level" && Word(c->words[2]) == "security";
    if (rows) {
      action.type = Type::kRowSecurity;
      action.text = c->forced == nullptr    ? Text(c->trigger)
                    : c->forced == c->start ? "force"
                                            : "no force";
    }
  }
  return action;
}

void TreeBuilder::AddAction(P::AlterActionContext* c, ast::AlterTableAction* action) {
  if (c->constraint != nullptr) {
    action->type = ast::AlterTableAction::Type::kAddConstraint;
    action->constraint = TableConstraint(c->constraint);
    if (action->constraint.type == ast::Constraint::Type::kNotNull) {
      action->type = ast::AlterTableAction::Type::kSetNotNull;
      action->name = action->constraint.columns[0];
      action->text = std::exchange(action->constraint, {}).name;
    }
  } else {
    action->type = ast::AlterTableAction::Type::kAddColumn;
    action->column = Column(c->column);
  }
}

void TreeBuilder::ColumnAction(P::AlterColumnContext* c, ast::AlterTableAction* action) {
  using Type = ast::AlterTableAction::Type;
  const bool drop = c->drop != nullptr;
  action->if_exists = c->exists != nullptr;
  if (!c->identity.empty()) {
    IdentityAction(c->identity, action);
    return;
  }
  switch (c->kind->getType()) {
    case P::K_TYPE:
      action->type = Type::kAlterType;
      action->column.type = this->Type(c->type);
      if (c->collation != nullptr) action->column.collation = NameParts(c->collation);
      if (c->value != nullptr) action->expr = Expr(c->value);
      break;
    case P::K_DEFAULT:
      action->type = drop ? Type::kDropDefault : Type::kSetDefault;
      if (c->value != nullptr) action->expr = Expr(c->value);
      break;
    case P::K_NOT:
      action->type = drop ? Type::kDropNotNull : Type::kSetNotNull;
      break;
    case P::K_EXPRESSION:
      action->type = drop ? Type::kDropExpression : Type::kSetExpression;
      if (!drop) action->expr = Expr(c->value);
      break;
    case P::K_IDENTITY:
      action->type = Type::kDropIdentity;
      break;
    case P::K_GENERATED:
      action->type = Type::kAddIdentity;
      action->constraint.type = ast::Constraint::Type::kIdentity;
      action->constraint.identity_always = c->always != nullptr;
      action->constraint.sequence = Sequence(c->sequence);
      break;
    case P::K_STATISTICS:
      action->type = Type::kSetStatistics;
      action->text = c->number == nullptr ? "-1" : Number(c->number);
      break;
    case P::K_STORAGE:
      action->type = Type::kSetStorage;
      action->text = c->word == nullptr ? "default" : Word(c->word);
      break;
    default:
      action->type = Type::kStorageHint;
      action->text = "ALTER COLUMN " + QuoteIdentifier(action->name) + " ";
      action->text += sql_.substr(Lex(c->start).begin, Lex(c->stop).end - Lex(c->start).begin);
      action->name.clear();
      break;
  }
}

void TreeBuilder::IdentityAction(const std::vector<P::IdentityChangeContext*>& changes,
                                 ast::AlterTableAction* action) {
  action->type = ast::AlterTableAction::Type::kSetIdentity;
  std::vector<P::SequenceOptionContext*> options;
  for (auto* change : changes) {
    if (change->setting != nullptr) options.push_back(change->setting);
    if (change->setting != nullptr || change->restart != nullptr) continue;
    if (action->always.has_value()) {
      Fail(errors::SyntaxError("conflicting or redundant options", Pos(change)));
    }
    action->always = change->always != nullptr;
  }
  action->constraint.type = ast::Constraint::Type::kIdentity;
  ast::SequenceOptions& sequence = action->constraint.sequence;
  sequence = Sequence(options);
  for (auto* change : changes) {
    if (change->restart == nullptr) continue;
    if (sequence.restart) {
      Fail(errors::SyntaxError("conflicting or redundant options", Pos(change)));
    }
    sequence.restart = true;
    if (change->number != nullptr) sequence.restart_with = Number(change->number);
  }
}

ast::StatementPtr TreeBuilder::AlterSequence(P::AlterSequenceContext* c) {
  const ast::ObjectType object = ast::ObjectType::kSequence;
  ast::QualifiedName name = Qualified(c->name);
  const bool if_exists = c->exists != nullptr;
  if (c->rename != nullptr) {
    auto node = Rename(object, std::move(name), Word(c->newName));
    node->if_exists = if_exists;
    return node;
  }
  if (c->schema != nullptr) {
    auto node = MakeNode<ast::SetSchemaStatement>(0);
    node->object = object;
    node->if_exists = if_exists;
    node->name = std::move(name);
    node->schema = Word(c->schema);
    return node;
  }
  if (c->owner != nullptr) {
    auto node = MakeNode<ast::AlterTableStatement>(0);
    node->object = object;
    node->if_exists = if_exists;
    node->name = std::move(name);
    ast::AlterTableAction action;
    action.type = ast::AlterTableAction::Type::kOwnerTo;
    action.text = Role(c->role);
    node->actions.push_back(std::move(action));
    return node;
  }
  auto node = MakeNode<ast::AlterSequenceStatement>(0);
  node->if_exists = if_exists;
  node->name = std::move(name);
  node->options = Sequence(c->options);
  return node;
}

ast::AlterTableAction TreeBuilder::FieldAction(P::FieldActionContext* c) {
  using ActionType = ast::AlterTableAction::Type;
  Expect(c->word, "attribute");
  ast::AlterTableAction action;
  action.position = Pos(c);
  action.behavior = Behavior(c->behavior);
  if (c->add != nullptr) {
    action.type = ActionType::kAddColumn;
    action.column = Field(c->field);
    return action;
  }
  action.name = Word(c->name);
  action.if_exists = c->exists != nullptr;
  action.type = c->drop != nullptr ? ActionType::kDropColumn : ActionType::kAlterType;
  if (c->type != nullptr) action.column.type = Type(c->type);
  if (c->collation != nullptr) action.column.collation = NameParts(c->collation);
  return action;
}

ast::StatementPtr TreeBuilder::AlterType(P::AlterTypeContext* c) {
  const ast::ObjectType object = ast::ObjectType::kType;
  ast::QualifiedName name = Qualified(c->name);
  if (!c->fields.empty()) {
    auto node = MakeNode<ast::AlterTableStatement>(0);
    node->object = object;
    node->name = std::move(name);
    for (auto* field : c->fields) node->actions.push_back(FieldAction(field));
    return node;
  }
  if (c->renameField != nullptr) {
    Expect(c->word, "attribute");
    auto node = Rename(object, std::move(name), Word(c->renamed));
    node->cascade = Behavior(c->behavior) == ast::DropBehavior::kCascade;
    node->relation = object;
    node->object = ast::ObjectType::kColumn;
    node->sub_name = Word(c->old);
    return node;
  }
  if (c->rename != nullptr) return Rename(object, std::move(name), Word(c->newName));
  if (c->owner != nullptr) return Owner(object, std::move(name), Role(c->role));
  if (c->schema != nullptr) {
    auto node = MakeNode<ast::SetSchemaStatement>(0);
    node->object = object;
    node->name = std::move(name);
    node->schema = Word(c->schema);
    return node;
  }
  auto node = MakeNode<ast::AlterEnumStatement>(0);
  node->name = std::move(name);
  node->if_not_exists = c->exists != nullptr;
  node->label = Text(c->label);
  if (c->newLabel != nullptr) node->new_label = Text(c->newLabel);
  if (c->neighbor != nullptr) node->neighbor = Text(c->neighbor);
  node->before = Is(c->where, P::K_BEFORE);
  return node;
}

ast::StatementPtr TreeBuilder::AlterDomain(P::AlterDomainContext* c) {
  using Type = ast::AlterTableAction::Type;
  const ast::ObjectType object = ast::ObjectType::kDomain;
  ast::QualifiedName name = Qualified(c->name);
  if (c->newName != nullptr) {
    auto node = Rename(object, std::move(name), Word(c->newName));
    node->sub_name = OptionalWord(c->old);
    if (c->old != nullptr) node->object = ast::ObjectType::kConstraint;
    return node;
  }
  if (c->role != nullptr) return Owner(object, std::move(name), Role(c->role));
  if (c->schema != nullptr) {
    auto node = MakeNode<ast::SetSchemaStatement>(0);
    node->object = object;
    node->name = std::move(name);
    node->schema = Word(c->schema);
    return node;
  }
  auto node = MakeNode<ast::AlterTableStatement>(0);
  node->object = object;
  node->name = std::move(name);
  ast::AlterTableAction& action = node->actions.emplace_back();
  action.position = Pos(c);
  action.name = OptionalWord(c->old);
  action.if_exists = c->exists != nullptr;
  action.behavior = Behavior(c->behavior);
  const bool set = !Is(c->change, P::K_DROP);
  if (c->constraint != nullptr) {
    action.type = Type::kAddConstraint;
    action.constraint = TableConstraint(c->constraint);
    if (action.constraint.type == ast::Constraint::Type::kNotNull) FailAfter(c->constraint);
  } else if (Is(c->change, P::K_VALIDATE)) {
    action.type = Type::kValidateConstraint;
  } else if (Is(c->kind, P::K_CONSTRAINT)) {
    action.type = Type::kDropConstraint;
  } else if (Is(c->kind, P::K_NOT)) {
    action.type = set ? Type::kSetNotNull : Type::kDropNotNull;
    action.text = OptionalWord(c->label);
  } else {
    action.type = set ? Type::kSetDefault : Type::kDropDefault;
    if (c->value != nullptr) action.expr = Expr(c->value);
  }
  return node;
}

ast::StatementPtr TreeBuilder::AlterCollation(P::AlterCollationContext* c) {
  const ast::ObjectType object = ast::ObjectType::kCollation;
  if (c->version != nullptr) return RefreshVersion(object, Qualified(c->name), c->version);
  if (c->change == nullptr) {
    auto node = MakeNode<ast::SetSchemaStatement>(0);
    node->object = object;
    node->name = Qualified(c->name);
    node->schema = OptionalWord(c->to);
    return node;
  }
  if (Is(c->change->word, P::K_RENAME)) return Rename(object, Qualified(c->name), Word(c->to));
  return Owner(object, Qualified(c->name), Role(c->to->word));
}

ast::StatementPtr TreeBuilder::Refresh(P::RefreshStatementContext* c) {
  auto node = MakeNode<ast::RefreshStatement>(Pos(c));
  node->concurrently = c->concurrently != nullptr;
  node->name = Qualified(c->name);
  node->with_data = c->no == nullptr;
  return node;
}

ast::StatementPtr TreeBuilder::Drop(P::DropStatementContext* c) {
  if (c->definition != nullptr) return DropDefinition(c->definition, Pos(c));
  if (c->database != nullptr) {
    auto node = MakeNode<ast::DropDatabaseStatement>(Pos(c));
    node->if_exists = c->exists != nullptr;
    node->name = Word(c->name);
    node->force = c->force != nullptr;
    return node;
  }
  if (c->role != nullptr) {
    auto node = MakeNode<ast::DropRoleStatement>(Pos(c));
    node->if_exists = c->exists != nullptr;
    node->names = Roles(c->roles);
    return node;
  }
  if (c->owned != nullptr) {
    auto node = MakeNode<ast::OwnedStatement>(Pos(c));
    node->roles = Roles(c->roles);
    node->behavior = Behavior(c->behavior);
    return node;
  }
  if (c->policy != nullptr) return DropPolicy(c->policy);
  if (c->tablespace != nullptr) return DropTablespace(c->tablespace, Pos(c));
  if (c->extension != nullptr) return DropExtension(c->extension, Pos(c));
  if (c->collation != nullptr) return DropCollation(c->collation, Pos(c));
  if (c->publication != nullptr) return DropPublication(c->publication, Pos(c));
  if (c->subscription != nullptr) return DropSubscription(c->subscription, Pos(c));
  if (c->trigger != nullptr) return DropTrigger(c->trigger, Pos(c));
  if (c->eventTrigger != nullptr) return DropEventTrigger(c->eventTrigger, Pos(c));
  if (c->routine != nullptr) return DropRoutine(c->routine, Pos(c));
  auto node = MakeNode<ast::DropStatement>(Pos(c));
  node->object = ObjectOf(c->object);
  if (tokens_[c->start->getTokenIndex() + 1].type == P::K_MATERIALIZED) {
    if (node->object != ast::ObjectType::kView) FailNear(c->object);
    node->object = ast::ObjectType::kMaterializedView;
  }
  node->concurrently = c->concurrently != nullptr;
  node->if_exists = c->exists != nullptr;
  node->names = QualifiedList(c->names);
  node->behavior = Behavior(c->behavior);
  return node;
}

ast::StatementPtr TreeBuilder::DropExtension(P::DropExtensionContext* c, int position) {
  auto node = MakeNode<ast::DropStatement>(position);
  node->object = ast::ObjectType::kExtension;
  node->if_exists = c->exists != nullptr;
  for (auto* name : c->names->items) node->names.push_back(Plain(Word(name), Pos(name)));
  if (Behavior(c->behavior) == ast::DropBehavior::kCascade) {
    node->behavior = ast::DropBehavior::kCascade;
  }
  return node;
}

ast::StatementPtr TreeBuilder::DropCollation(P::DropCollationContext* c, int position) {
  auto node = MakeNode<ast::DropStatement>(position);
  node->object = ast::ObjectType::kCollation;
  node->if_exists = c->exists != nullptr;
  for (auto* name : c->names) node->names.push_back(Qualified(name));
  node->behavior = Behavior(c->behavior);
  return node;
}

std::vector<ast::GrantStatement::Privilege> TreeBuilder::Privileges(P::PrivilegeListContext* c) {
  std::vector<ast::GrantStatement::Privilege> privileges;
  for (auto* item : c->items) {
    ast::GrantStatement::Privilege privilege;
    privilege.name = item->all != nullptr    ? "all"
                     : item->word != nullptr ? Text(item->word)
                                             : Word(item->name);
    privilege.columns = NameList(item->columns);
    privileges.push_back(std::move(privilege));
  }
  return privileges;
}

ast::QualifiedName TreeBuilder::LargeObjectName(P::PlainValueContext* c) {
  std::string oid = ValueText(c);
  if (oid.empty() || oid.find_first_not_of("0123456789") != std::string::npos) FailNear(c->start);
  return Plain(std::move(oid), Pos(c));
}

void TreeBuilder::GrantObject(P::GrantObjectContext* c, ast::GrantStatement* grant) {
  if (!c->largeObjects.empty()) {
    grant->object = ast::ObjectType::kLargeObject;
    for (auto* oid : c->largeObjects) grant->names.push_back(LargeObjectName(oid));
    return;
  }
  grant->names = QualifiedList(c->names);
  if (c->many != nullptr) {
    grant->all_in_schema = true;
    grant->object = Is(c->many, P::K_SEQUENCES)   ? ast::ObjectType::kSequence
                    : Is(c->many, P::K_FUNCTIONS) ? ast::ObjectType::kFunction
                                                  : ast::ObjectType::kTable;
  } else {
    grant->object = c->kind != nullptr ? ObjectOf(c->kind) : ast::ObjectType::kTable;
  }
}

ast::Names TreeBuilder::Grantees(P::GranteeListContext* c) {
  ast::Names names;
  for (auto* item : c->items) names.push_back(Role(item->name));
  return names;
}

ast::StatementPtr TreeBuilder::Grant(P::GrantStatementContext* c) {
  auto node = MakeNode<ast::GrantStatement>(Pos(c));
  node->privileges = Privileges(c->privileges);
  node->with_option = c->withOption != nullptr || c->codeOption != nullptr;
  if (c->code != nullptr) return GrantOnCode(std::move(node), c->privileges, c->code, c->codeRoles);
  if (c->object != nullptr) GrantObject(c->object, node.get());
  node->roles = Grantees(c->roles);
  // The last mention of an option counts.
  for (auto* option : c->roleOptions) {
    const std::string name = Text(option->name);
    const bool on = !Is(option->value, P::K_FALSE);
    std::erase(node->options_on, name);
    std::erase(node->options_off, name);
    if (name == "admin") node->with_option = on;
    if (name != "admin" || !on) (on ? node->options_on : node->options_off).push_back(name);
  }
  if (c->object == nullptr && c->grantor != nullptr) node->granted_by = Role(c->grantor);
  return node;
}

ast::StatementPtr TreeBuilder::Revoke(P::RevokeStatementContext* c) {
  auto node = MakeNode<ast::GrantStatement>(Pos(c));
  node->revoke = true;
  const bool of_roles = c->code == nullptr && c->object == nullptr;
  if (Is(c->only, P::K_INHERIT) || Is(c->only, P::K_SET)) {
    if (!of_roles) FailNear(c->only);
    node->options_off.push_back(Text(c->only));
  } else {
    node->option_only = c->only != nullptr;
  }
  if (of_roles && c->grantor != nullptr) node->granted_by = Role(c->grantor);
  node->privileges = Privileges(c->privileges);
  node->behavior = Behavior(c->behavior);
  if (c->code != nullptr) {
    if (Is(c->only, P::K_ADMIN)) {
      // ADMIN OPTION is about roles, so ADMIN counts as a privilege here.
      if (c->code->routines != nullptr) FailRoutinePrivilege(c->only);
      FailNear(LexemeAfter(c->only));
    }
    return GrantOnCode(std::move(node), c->privileges, c->code, c->codeRoles);
  }
  if (c->object != nullptr) GrantObject(c->object, node.get());
  node->roles = Grantees(c->roles);
  return node;
}

ast::StatementPtr TreeBuilder::Comment(P::CommentStatementContext* c) {
  if (c->trigger != nullptr) return CommentOnTrigger(c);
  if (c->eventTrigger != nullptr) return CommentOnEventTrigger(c);
  if (c->routine != nullptr) return CommentOnRoutine(c);
  if (c->definition != nullptr) return CommentOnDefinition(c);
  auto node = MakeNode<ast::CommentStatement>(Pos(c));
  node->object = c->largeObject != nullptr ? ast::ObjectType::kLargeObject : ObjectOf(c->object);
  if (node->object == ast::ObjectType::kView &&
      tokens_[c->object->getTokenIndex() - 1].type == P::K_MATERIALIZED) {
    node->object = ast::ObjectType::kMaterializedView;
  }
  if (c->largeObject != nullptr) {
    node->name = LargeObjectName(c->largeObject);
  } else if (node->object == ast::ObjectType::kColumn) {
    // The last part is the column.
    ast::Names parts = {Word(c->name->head)};
    for (auto* part : c->name->rest) parts.push_back(Word(part));
    if (parts.size() < 2) {
      Fail(errors::SyntaxError("column name must be qualified", Pos(c->name)));
    } else {
      node->sub_name = std::move(parts.back());
      parts.pop_back();
    }
    node->name = Qualified(std::move(parts), Pos(c->name));
  } else if (c->collation != nullptr) {
    node->name = Qualified(c->collation);
  } else if (c->publication != nullptr) {
    node->name.name = Word(c->publication);
  } else {
    node->name = Qualified(c->name);
    node->sub_name = OptionalWord(c->sub);
    if (c->domain != nullptr) node->object = ast::ObjectType::kDomain;
  }
  if (c->text != nullptr) node->text = Text(c->text);
  return node;
}

}  // namespace steno::sql
