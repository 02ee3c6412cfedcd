// REINDEX and CHECK.
#include <memory>

#include "sql/parser/routine_reader.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlStatus RoutineReader::Switches(std::string_view verb,
                                  const std::map<std::string, bool*>& known) {
  if (!in_.TakeSymbol("(")) return {};
  do {
    const int position = in_.Peek().position;
    ASSIGN_OR_RETURN(const std::string name, in_.Name());
    if (name == "tablespace") {
      return errors::FeatureNotSupported("tablespaces are not supported").At(position);
    }
    const auto option = known.find(name);
    if (option == known.end()) {
      return errors::SyntaxError("unrecognized " + std::string(verb) + " option \"" + name + "\"",
                                 position);
    }
    *option->second = true;
    if (in_.Peek().IsSymbol(",") || in_.Peek().IsSymbol(")")) continue;
    ASSIGN_OR_RETURN(const std::string value, Value());
    *option->second = value == "true" || value == "on" || value == "1";
    if (!*option->second && value != "false" && value != "off" && value != "0") {
      return errors::SyntaxError(name + " requires a Boolean value", position);
    }
  } while (in_.TakeSymbol(","));
  return in_.ExpectSymbol(")");
}

SqlResult<ast::StatementPtr> RoutineReader::Reindex() {
  using Object = ast::ObjectType;
  auto reindex = std::make_unique<ast::ReindexStatement>();
  RETURN_IF_ERROR(Switches(
      "REINDEX", {{"verbose", &reindex->verbose}, {"concurrently", &reindex->concurrently}}));
  constexpr std::pair<std::string_view, Object> kObjects[] = {{"index", Object::kIndex},
                                                              {"table", Object::kTable},
                                                              {"schema", Object::kSchema},
                                                              {"database", Object::kDatabase}};
  for (const auto& [word, object] : kObjects) {
    if (!reindex->object.has_value() && in_.Take(word)) reindex->object = object;
  }
  if (!reindex->object.has_value()) RETURN_IF_ERROR(in_.Expect("system"));
  if (in_.Take("concurrently")) reindex->concurrently = true;
  const Object object = reindex->object.value_or(Object::kDatabase);
  if (object == Object::kIndex || object == Object::kTable) {
    ASSIGN_OR_RETURN(reindex->name, Qualified());
  } else if (object == Object::kSchema || in_.Peek().is_name()) {
    ASSIGN_OR_RETURN(reindex->name.name, in_.Name());
  }
  return ast::StatementPtr(std::move(reindex));
}

SqlResult<ast::StatementPtr> RoutineReader::Check() {
  auto check = std::make_unique<ast::CheckStatement>();
  RETURN_IF_ERROR(Switches("CHECK", {{"verbose", &check->verbose}}));
  if (!in_.Take("database")) {
    RETURN_IF_ERROR(in_.Expect("table"));
    do {
      ASSIGN_OR_RETURN(check->tables.emplace_back(), Qualified());
    } while (in_.TakeSymbol(","));
  }
  return ast::StatementPtr(std::move(check));
}

}  // namespace steno::sql
