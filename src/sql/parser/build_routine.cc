// Builds statements about functions and procedures, DO and CALL.
#include <algorithm>

#include "absl/strings/match.h"
#include "sql/parser/parser.h"
#include "sql/parser/tree_builder.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using P = grammar::SqlParser;

ast::RoutineKind RoutineKindOf(const antlr4::Token* token) {
  switch (token->getType()) {
    case P::K_PROCEDURE:
      return ast::RoutineKind::kProcedure;
    case P::K_ROUTINE:
      return ast::RoutineKind::kRoutine;
    case P::K_AGGREGATE:
      return ast::RoutineKind::kAggregate;
    default:
      return ast::RoutineKind::kFunction;
  }
}

ast::RoutineParameter::Mode ParameterModeOf(const P::ParameterModeContext* c) {
  using Mode = ast::RoutineParameter::Mode;
  if (c == nullptr) return Mode::kIn;
  switch (c->word->getType()) {
    case P::K_OUT:
      return Mode::kOut;
    case P::K_INOUT:
      return Mode::kInOut;
    case P::K_VARIADIC:
      return Mode::kVariadic;
    default:
      return c->out != nullptr ? Mode::kInOut : Mode::kIn;
  }
}

ast::Option OptionWithWord(std::string name, std::string word) {
  ast::Option option;
  option.name = std::move(name);
  option.value = ast::Option::Value::kWord;
  option.text = std::move(word);
  return option;
}

ast::Option OptionOfFlag(const P::RoutineFlagPhraseContext* c) {
  switch (c->word->getType()) {
    case P::K_STRICT:
    case P::K_RETURNS:
      return OptionWithWord("strict", "true");
    case P::K_CALLED:
      return OptionWithWord("strict", "false");
    case P::K_LEAKPROOF:
      return OptionWithWord("leakproof", c->neg == nullptr ? "true" : "false");
    case P::K_DEFINER:
      return OptionWithWord("security_definer", "true");
    case P::K_INVOKER:
      return OptionWithWord("security_definer", "false");
    default:
      return OptionWithWord("volatility", c->word->getText());
  }
}

}  // namespace

ast::RoutineType TreeBuilder::RoutineType(P::RoutineTypeContext* c) {
  ast::RoutineType result;
  result.type = Type(c->type);
  result.of_column = c->column != nullptr;
  if (result.of_column && result.type.names.size() < 2) FailAfter(c);
  return result;
}

ast::RoutineParameter TreeBuilder::RoutineParameter(P::RoutineParameterContext* c) {
  ast::RoutineParameter parameter;
  parameter.position = Pos(c);
  parameter.mode = ParameterModeOf(c->direction);
  parameter.name = OptionalWord(c->name);
  parameter.type = RoutineType(c->type);
  if (c->value != nullptr) parameter.value = StoredExpr(c->value);
  return parameter;
}

std::vector<ast::RoutineParameter> TreeBuilder::ArgumentList(P::ArgumentListContext* c) {
  if (c->order != nullptr) {
    Fail(errors::FeatureNotSupported("user-defined ordered-set aggregates are not supported"));
  }
  std::vector<ast::RoutineParameter> parameters;
  parameters.reserve(c->items.size());
  for (auto* item : c->items) parameters.push_back(RoutineParameter(item));
  return parameters;
}

void TreeBuilder::RoutineResult(P::RoutineResultContext* c, ast::CreateRoutineStatement* routine) {
  using Mode = ast::RoutineParameter::Mode;
  if (routine->procedure) FailNear(c->start);
  if (c->columns == nullptr) {
    ExpectNameAfter(c->setof, P::K_SETOF, c->type);
    routine->result = RoutineType(c->type);
    routine->result->set = c->setof != nullptr;
    return;
  }
  for (auto* item : c->columns->items) {
    ast::RoutineParameter column = RoutineParameter(item);
    if (column.mode != Mode::kIn || column.name.empty() || column.value != nullptr) FailAfter(c);
    column.mode = Mode::kTable;
    routine->parameters.push_back(std::move(column));
  }
}

// Returns the setting's name and, unless it is DEFAULT or FROM CURRENT, its value.
ast::Names TreeBuilder::RoutineSetting(P::RoutineSettingContext* c) {
  std::string name;
  for (auto* part : c->name->parts) name += (name.empty() ? "" : ".") + Word(part);
  if (absl::EqualsIgnoreCase(name, "search_path")) name = "search_path";
  if (Is(c->assign, P::K_ZONE)) {
    if (name != "time") FailNear(c->assign);
    name = "timezone";
  }
  ast::Names setting = {name};
  if (c->current != nullptr) return setting;
  if (Is(c->values.front()->start, P::K_DEFAULT)) {
    if (c->values.size() > 1) FailAfter(c->values.front());
    return setting;
  }
  std::string& text = setting.emplace_back();
  for (auto* item : c->values) {
    const std::string value = ValueText(item);
    if (!text.empty()) text += ", ";
    // The search path is stored as one value, and split into names again when it is applied.
    const bool is_name = name == "search_path" && (!value.empty() || c->values.size() > 1);
    text += is_name ? QuoteIdentifier(value) : value;
  }
  return setting;
}

ast::Option TreeBuilder::RoutineOption(P::RoutineOptionContext* c) {
  if (c->flag != nullptr) return OptionOfFlag(c->flag);
  if (c->value != nullptr) return OptionWithWord(Word(c), ValueText(c->value));
  ast::Option option;
  option.name = "set";
  option.value = ast::Option::Value::kList;
  if (c->setting != nullptr) {
    option.list = RoutineSetting(c->setting);
    if (c->setting->current != nullptr) option.text = "current";
  } else if (!Is(c->reset->word, P::K_ALL)) {
    option.list.push_back(Word(c->reset));
  }
  return option;
}

int TreeBuilder::SourcePosition(const antlr4::Token* token) const {
  const Lexeme& source = Lex(token);
  const std::string_view written = sql_.substr(source.begin, source.end - source.begin);
  // This counts the quote's bytes as characters, which is exact unless a tag is not ASCII.
  const size_t quote = written[0] == '$' ? written.find('$', 1) + 1 : 1;
  if (!written.substr(quote).starts_with(source.value)) return 0;
  return source.position + static_cast<int>(quote);
}

void TreeBuilder::RoutineClause(P::RoutineClauseContext* c, ast::CreateRoutineStatement* routine) {
  if (c->shared != nullptr) {
    routine->options.push_back(RoutineOption(c->shared));
  } else if (c->language != nullptr) {
    routine->options.push_back(OptionWithWord("language", ValueText(c->language)));
  } else {
    routine->source = Text(c->source);
    routine->source_position = SourcePosition(c->source);
  }
}

ast::StatementPtr TreeBuilder::CreateRoutine(P::CreateRoutineContext* c, bool or_replace) {
  auto node = MakeNode<ast::CreateRoutineStatement>(0);
  node->or_replace = or_replace;
  node->procedure = Is(c->kind, P::K_PROCEDURE);
  node->name = Qualified(c->name);
  for (auto* item : c->parameters->items) node->parameters.push_back(RoutineParameter(item));
  if (c->result != nullptr) RoutineResult(c->result, node.get());
  for (auto* clause : c->clauses) RoutineClause(clause, node.get());
  // LANGUAGE c is refused when the statement runs, after the check of the role.
  bool is_c = false;
  for (const ast::Option& option : node->options) {
    if (option.name == "language") is_c = option.text == "c";
  }
  const auto has_symbol = [](const auto* clause) { return clause->symbol != nullptr; };
  if (!is_c && std::ranges::any_of(c->clauses, has_symbol)) {
    Fail(errors::FeatureNotSupported("functions in C are not supported"));
  }
  if (c->refused != nullptr) {
    Fail(errors::FeatureNotSupported("WINDOW, SUPPORT and TRANSFORM are not supported"));
  }
  if (c->body != nullptr) {
    // The body is kept as text. Its expression is built only to find errors.
    if (c->body->value != nullptr) StoredExpr(c->body->value);
    node->body = Written(c->body);
  }
  return node;
}

ast::RoutineRef TreeBuilder::RoutineRef(P::RoutineRefContext* c) {
  ast::RoutineRef ref;
  ref.name = Qualified(c->name);
  if (c->arguments == nullptr) return ref;
  ref.arguments.emplace();
  for (ast::RoutineParameter& parameter : ArgumentList(c->arguments)) {
    if (parameter.value != nullptr || parameter.type.of_column) FailAfter(c);
    ref.arguments->push_back(std::move(parameter.type.type));
    ref.modes.push_back(parameter.mode);
  }
  const auto has_mode = [](const auto* item) { return item->direction != nullptr; };
  if (std::ranges::none_of(c->arguments->items, has_mode)) ref.modes.clear();
  return ref;
}

ast::StatementPtr TreeBuilder::AlterRoutine(P::AlterRoutineContext* c) {
  using Op = ast::RoutineStatement::Op;
  auto node = MakeNode<ast::RoutineStatement>(0);
  if (c->change != nullptr) {
    node->op = Is(c->change->word, P::K_RENAME) ? Op::kRename : Op::kOwner;
  } else {
    node->op = c->to != nullptr ? Op::kSetSchema : Op::kAlter;
  }
  node->object = RoutineKindOf(c->kind->word);
  node->routines.push_back(RoutineRef(c->routine));
  node->to = node->op == Op::kOwner ? Role(c->to->word) : OptionalWord(c->to);
  for (auto* option : c->options) node->options.push_back(RoutineOption(option));
  return node;
}

ast::StatementPtr TreeBuilder::DropRoutine(P::DropRoutineContext* c, int position) {
  auto node = MakeNode<ast::RoutineStatement>(position);
  node->op = ast::RoutineStatement::Op::kDrop;
  node->object = RoutineKindOf(c->kind->word);
  node->if_exists = c->exists != nullptr;
  for (auto* item : c->routines->items) node->routines.push_back(RoutineRef(item));
  node->behavior = Behavior(c->behavior);
  return node;
}

ast::StatementPtr TreeBuilder::CommentOnRoutine(P::CommentStatementContext* c) {
  auto node = MakeNode<ast::RoutineStatement>(Pos(c));
  node->op = ast::RoutineStatement::Op::kComment;
  node->object = RoutineKindOf(c->kind->word);
  node->routines.push_back(RoutineRef(c->routine));
  if (c->text != nullptr) node->text = Text(c->text);
  return node;
}

void TreeBuilder::FailRoutinePrivilege(const antlr4::Token* word) {
  Fail(errors::Make("0LP01", "invalid privilege type " + Text(word) + " for function"));
}

// Code has no columns, and a routine has only one privilege.
void TreeBuilder::CheckCodePrivileges(P::PrivilegeListContext* c, bool on_routines) {
  if (on_routines && !Is(c->start, P::K_ALL) && !Is(c->start, P::K_EXECUTE)) {
    FailRoutinePrivilege(c->start);
  }
  for (auto* item : c->items) {
    if (item->columns != nullptr) FailNear(tokens_[item->columns->start->getTokenIndex() - 1]);
    if (on_routines && c->items.size() > 1) FailAfter(item);
  }
}

ast::StatementPtr TreeBuilder::GrantOnCode(std::unique_ptr<ast::GrantStatement> grant,
                                           P::PrivilegeListContext* privileges,
                                           P::CodeObjectContext* object,
                                           P::CodeGranteesContext* roles) {
  CheckCodePrivileges(privileges, object->routines != nullptr);
  for (auto* role : roles->items) {
    ExpectNameAfter(role->group, P::K_GROUP, role->name);
    grant->roles.push_back(Role(role->name->word));
  }
  if (object->routines == nullptr) {
    grant->all_in_schema = object->many != nullptr;
    grant->object = grant->all_in_schema ? ast::ObjectType::kFunction : ast::ObjectType::kLanguage;
    if (grant->all_in_schema) grant->routines = Text(object->many);
    for (auto* item : object->names->items) {
      ast::QualifiedName& name = grant->names.emplace_back();
      name.name = Word(item);
      name.position = Pos(item);
    }
    return grant;
  }
  using Op = ast::RoutineStatement::Op;
  auto node = MakeNode<ast::RoutineStatement>(grant->position);
  node->op = grant->revoke ? Op::kRevoke : Op::kGrant;
  node->object = RoutineKindOf(object->kind);
  for (auto* item : object->routines->items) node->routines.push_back(RoutineRef(item));
  node->roles = std::move(grant->roles);
  node->with_option = grant->with_option || grant->option_only;
  node->behavior = grant->behavior;
  return node;
}

ast::StatementPtr TreeBuilder::Do(P::DoStatementContext* c) {
  auto node = MakeNode<ast::DoStatement>(Pos(c));
  if (!c->languages.empty()) node->language = ValueText(c->languages.back());
  node->source = Text(c->source);
  node->source_position = SourcePosition(c->source);
  return node;
}

ast::StatementPtr TreeBuilder::CallProcedure(P::CallStatementContext* c) {
  auto node = MakeNode<ast::CallStatement>(Pos(c));
  node->call = Expr(c->call);
  if (!error_.has_value() && node->call->kind != ast::ExprKind::kFunctionCall) {
    FailNear(c->call->start);
  }
  return node;
}

}  // namespace steno::sql
