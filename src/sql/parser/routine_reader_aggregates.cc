// CREATE AGGREGATE.
#include "absl/strings/ascii.h"
#include "sql/parser/routine_reader.h"
#include "sql/types/errors.h"

namespace steno::sql {

// Like those of a function, or (*) for none.
SqlStatus RoutineReader::AggregateParameters(std::vector<ast::RoutineParameter>* out) {
  if (in_.Peek(1).IsSymbol("*")) {
    RETURN_IF_ERROR(in_.ExpectSymbol("("));
    in_.Next();
    return in_.ExpectSymbol(")");
  }
  for (size_t i = 0; !in_.Peek(i).IsSymbol(")") && in_.Peek(i).kind != Token::Kind::kEnd; ++i) {
    if (in_.Peek(i).Is("order") && in_.Peek(i + 1).Is("by")) {
      return errors::FeatureNotSupported("user-defined ordered-set aggregates are not supported");
    }
  }
  return Parameters(out);
}

SqlStatus RoutineReader::AggregateOption(ast::CreateRoutineStatement* create) {
  const auto ends = [](const Token& token) { return token.IsSymbol(",") || token.IsSymbol(")"); };
  ast::Option option;
  option.position = in_.Peek().position;
  ASSIGN_OR_RETURN(option.name, in_.Name());
  // The oldest syntax numbers them.
  if (option.name == "sfunc1" || option.name == "stype1" || option.name == "initcond1") {
    option.name.pop_back();
  }
  if (!in_.TakeSymbol("=")) {
    create->options.push_back(std::move(option));
    return {};
  }
  if (option.name == "stype") {
    ASSIGN_OR_RETURN(create->result, TypeUntil(in_.Until(ends)));
    return {};
  }
  if (option.name == "basetype") {
    if (absl::AsciiStrToLower(in_.Peek().text) == "any") {
      in_.Next();
      return {};
    }
    ASSIGN_OR_RETURN(create->parameters.emplace_back().type, TypeUntil(in_.Until(ends)));
    return {};
  }
  if (option.name.ends_with("func")) {
    option.value = ast::Option::Value::kList;
    ASSIGN_OR_RETURN(option.list, DottedName());
  } else if (option.name == "mstype" || option.name == "sortop") {
    option.value = ast::Option::Value::kWord;
    option.text = in_.Until(ends);
  } else {
    option.value = ast::Option::Value::kString;
    ASSIGN_OR_RETURN(option.text, Value());
  }
  create->options.push_back(std::move(option));
  return {};
}

SqlResult<ast::StatementPtr> RoutineReader::CreateAggregate(bool or_replace) {
  auto create = std::make_unique<ast::CreateRoutineStatement>();
  create->or_replace = or_replace;
  create->aggregate = true;
  ASSIGN_OR_RETURN(create->name, Qualified());
  // The old syntax has the argument among the options, as BASETYPE.
  if (!in_.Peek(2).IsSymbol("=")) RETURN_IF_ERROR(AggregateParameters(&create->parameters));
  RETURN_IF_ERROR(in_.ExpectSymbol("("));
  do {
    RETURN_IF_ERROR(AggregateOption(create.get()));
  } while (in_.TakeSymbol(","));
  RETURN_IF_ERROR(in_.ExpectSymbol(")"));
  return ast::StatementPtr(std::move(create));
}

}  // namespace steno::sql
