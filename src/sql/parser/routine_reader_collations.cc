// Collations.
#include "sql/parser/routine_reader.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlResult<ast::Names> RoutineReader::DottedName() {
  ast::Names names;
  do {
    ASSIGN_OR_RETURN(names.emplace_back(), in_.Name());
  } while (in_.TakeSymbol("."));
  return names;
}

SqlResult<ast::StatementPtr> RoutineReader::CreateCollation() {
  auto create = std::make_unique<ast::CreateCollationStatement>();
  create->if_not_exists = in_.Take({"if", "not", "exists"});
  ASSIGN_OR_RETURN(create->name, Qualified());
  if (in_.Take("from")) {
    ASSIGN_OR_RETURN(create->from, DottedName());
    return ast::StatementPtr(std::move(create));
  }
  RETURN_IF_ERROR(OptionList(&create->options));
  return ast::StatementPtr(std::move(create));
}

SqlResult<ast::StatementPtr> RoutineReader::DropCollation() {
  auto drop = std::make_unique<ast::DropStatement>();
  drop->object = ast::ObjectType::kCollation;
  drop->if_exists = in_.Take({"if", "exists"});
  do {
    ASSIGN_OR_RETURN(drop->names.emplace_back(), Qualified());
  } while (in_.TakeSymbol(","));
  drop->behavior = Behavior();
  return ast::StatementPtr(std::move(drop));
}

SqlResult<ast::StatementPtr> RoutineReader::AlterCollation() {
  ASSIGN_OR_RETURN(ast::QualifiedName name, Qualified());
  if (in_.Take({"owner", "to"})) {
    auto alter = std::make_unique<ast::AlterOwnerStatement>();
    alter->object = ast::ObjectType::kCollation;
    alter->name = std::move(name);
    ASSIGN_OR_RETURN(alter->owner, in_.Name());
    return ast::StatementPtr(std::move(alter));
  }
  if (in_.Take({"rename", "to"})) {
    auto rename = std::make_unique<ast::RenameStatement>();
    rename->object = rename->relation = ast::ObjectType::kCollation;
    rename->name = std::move(name);
    ASSIGN_OR_RETURN(rename->new_name, in_.Name());
    return ast::StatementPtr(std::move(rename));
  }
  if (in_.Take({"set", "schema"})) {
    auto move = std::make_unique<ast::SetSchemaStatement>();
    move->object = ast::ObjectType::kCollation;
    move->name = std::move(name);
    ASSIGN_OR_RETURN(move->schema, in_.Name());
    return ast::StatementPtr(std::move(move));
  }
  if (in_.Peek().Is("refresh")) {
    return errors::FeatureNotSupported("this form of ALTER COLLATION is not supported");
  }
  return in_.Unexpected();
}

}  // namespace steno::sql
