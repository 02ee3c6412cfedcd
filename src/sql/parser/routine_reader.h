// Reads one of the statements of routine_statements.h. Internal to this directory.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/parser/ast.h"
#include "sql/parser/tokens.h"

namespace steno::sql {

// Used once.
class RoutineReader {
 public:
  RoutineReader(std::string_view sql, std::vector<Token> tokens) : in_(sql, std::move(tokens)) {}

  SqlResult<ast::StatementPtr> Read();

 private:
  // A piece of the text with blanks before it, so that positions in it are those in the text.
  std::string Placed(std::string_view piece) const;
  SqlResult<ast::ExprPtr> Expression(std::string_view piece);
  SqlResult<ast::TypeName> Type(std::string_view piece);
  SqlResult<ast::QualifiedName> Qualified();
  SqlResult<ast::Names> NameList();
  SqlResult<std::string> Role();
  // A number or a word, with its sign.
  SqlResult<std::string> Value();
  // A string, and where its first character stands; 0: not as it is.
  SqlResult<std::string> Source(int* position);
  SqlStatus End();
  ast::DropBehavior Behavior();

  SqlResult<ast::StatementPtr> Create();
  SqlResult<ast::StatementPtr> CreateRoutine(bool or_replace, bool procedure);
  SqlResult<ast::StatementPtr> CreateAggregate(bool or_replace);
  SqlStatus AggregateParameters(std::vector<ast::RoutineParameter>* out);
  SqlStatus AggregateOption(ast::CreateRoutineStatement* create);
  SqlResult<ast::RoutineParameter> Parameter();
  SqlResult<ast::RoutineType> TypeUntil(std::string_view piece);
  SqlStatus Parameters(std::vector<ast::RoutineParameter>* out);
  SqlStatus Returns(ast::CreateRoutineStatement* create);
  SqlStatus Body(ast::CreateRoutineStatement* create);
  // One of CREATE and ALTER; false: none stands next.
  SqlResult<bool> TakeOption(std::vector<ast::Option>* options);
  SqlStatus SetOption(ast::Option* option);

  SqlResult<ast::RoutineRef> Ref();
  SqlResult<std::vector<ast::RoutineRef>> Refs();
  bool TakeObject(ast::RoutineKind* kind);
  SqlResult<ast::StatementPtr> DropRoutine();
  SqlResult<ast::StatementPtr> AlterRoutine();
  SqlResult<ast::StatementPtr> Grant(bool revoke);
  SqlResult<ast::StatementPtr> GrantRoutine(bool revoke);
  SqlResult<ast::StatementPtr> GrantOnNames(bool revoke);
  SqlResult<ast::StatementPtr> Comment();

  SqlResult<ast::StatementPtr> CreateTrigger(bool or_replace, bool constraint);
  SqlStatus Events(ast::TriggerStatement* trigger);
  SqlStatus TriggerClauses(ast::TriggerStatement* trigger);
  SqlStatus Referencing(ast::TriggerStatement* trigger);
  SqlStatus TriggerCall(ast::TriggerStatement* trigger);
  SqlResult<ast::StatementPtr> DropTrigger();
  SqlResult<ast::StatementPtr> AlterTrigger();
  SqlResult<ast::StatementPtr> SwitchTrigger();

  // Names of any number of parts.
  SqlResult<ast::Names> DottedName();
  SqlResult<ast::StatementPtr> CreateCollation();
  SqlResult<ast::StatementPtr> DropCollation();
  SqlResult<ast::StatementPtr> AlterCollation();

  // Reads `(option [boolean], ..)` if it is there. 42601 for an option that is not in `known`.
  SqlStatus Switches(std::string_view verb, const std::map<std::string, bool*>& known);
  SqlResult<ast::StatementPtr> Reindex();
  SqlResult<ast::StatementPtr> Check();

  // Reads `(name [= value], ..)`.
  SqlStatus OptionList(std::vector<ast::Option>* options);
  SqlResult<ast::StatementPtr> Publication();
  SqlStatus AlterPublication(ast::PublicationStatement* publication);
  SqlStatus PublishedObjects(ast::PublicationStatement* publication);
  SqlStatus PublishedTable(ast::PublicationTable* table);
  SqlResult<ast::StatementPtr> Subscription();
  SqlStatus AlterSubscription(ast::SubscriptionStatement* subscription);

  SqlResult<ast::StatementPtr> Do();
  SqlResult<ast::StatementPtr> Call();

  TokenReader in_;
};

}  // namespace steno::sql
