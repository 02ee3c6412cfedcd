// Builds the statements about operators, casts, and text search configurations and dictionaries.
#include <algorithm>

#include "sql/parser/tree_builder.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using DefinitionOp = ast::DefinitionStatement::Op;

// `search` is null for an operator or a cast.
ast::DefinitionKind DefinitionKindOf(const antlr4::ParserRuleContext* c,
                                     const grammar::SqlParser::SearchKindContext* search) {
  using enum ast::DefinitionKind;
  if (search == nullptr)
    return c->start->getType() == grammar::SqlParser::K_CAST ? kCast : kOperator;
  return search->stop->getText() == "dictionary" ? kSearchDictionary : kSearchConfiguration;
}

}  // namespace

ast::RoutineRef TreeBuilder::OperatorRef(P::AnyOperatorContext* c) {
  ast::OperatorName op = Operator(c);
  ast::RoutineRef ref;
  ref.name.schema = std::move(op.schema);
  ref.name.name = std::move(op.name);
  ref.arguments.emplace();
  return ref;
}

ast::RoutineRef TreeBuilder::OperatorRef(P::OperatorRefContext* c) {
  const auto is_none = [](const P::TypeNameContext* type) {
    return type->start == type->stop && !Lex(type->start).quoted && Text(type->start) == "none";
  };
  ast::RoutineRef ref = OperatorRef(c->op);
  if (is_none(c->right)) Fail(errors::SyntaxError("postfix operators are not supported", 0));
  if (!is_none(c->left)) ref.arguments->push_back(Type(c->left));
  ref.arguments->push_back(Type(c->right));
  return ref;
}

ast::RoutineRef TreeBuilder::CastRef(P::CastRefContext* c) {
  ast::RoutineRef ref;
  ref.arguments.emplace().push_back(Type(c->source));
  ref.arguments->push_back(Type(c->target));
  return ref;
}

ast::Option TreeBuilder::DefinedAttribute(P::AttributeItemContext* c) {
  ast::Option option;
  option.position = Pos(c);
  option.name = Text(c->start);
  if (c->op != nullptr) {
    ast::OperatorName op = Operator(c->op);
    option.value = ast::Option::Value::kWord;
    option.text = std::move(op.name);
    if (!op.schema.empty()) option.list.push_back(std::move(op.schema));
  } else if (c->plain->value != nullptr) {
    option.value = ast::Option::Value::kString;
    option.text = ValueText(c->plain->value);
  } else if (c->start != c->stop) {
    option.value = ast::Option::Value::kList;
    option.list =
        AggregateFunction(c->plain, c->plain->type != nullptr ? c->plain->type->start : c->stop);
  }
  return option;
}

// LEFTARG and RIGHTARG become the arguments of the operator.
void TreeBuilder::OperatorAttributes(P::AttributeListContext* c, ast::DefinitionStatement* node) {
  std::optional<ast::TypeName> left;
  std::optional<ast::TypeName> right;
  for (auto* item : c->items) {
    const std::string& name = Text(item->start);
    if (name != "leftarg" && name != "rightarg") {
      node->options.push_back(DefinedAttribute(item));
    } else if (item->plain == nullptr) {
      FailNear(item->stop);
    } else {
      (name == "leftarg" ? left : right) = AggregateType(item->plain, item->stop).type;
    }
  }
  if (!right.has_value()) {
    return Fail(errors::Make(sqlstate::kInvalidFunctionDefinition,
                             left.has_value() ? "operator right argument type must be specified"
                                              : "operator argument types must be specified"));
  }
  if (left.has_value()) node->objects[0].arguments->push_back(*std::move(left));
  node->objects[0].arguments->push_back(*std::move(right));
}

ast::StatementPtr TreeBuilder::CreateDefinition(P::CreateDefinitionContext* c, int position) {
  auto node = MakeNode<ast::DefinitionStatement>(position);
  node->object = DefinitionKindOf(c, c->kind);
  if (c->op != nullptr) {
    node->objects.push_back(OperatorRef(c->op));
    OperatorAttributes(c->attributes, node.get());
  } else if (c->cast != nullptr) {
    node->objects.push_back(CastRef(c->cast));
    if (c->function != nullptr) node->function = RoutineRef(c->function);
    node->inout = c->inout != nullptr;
    node->context = OptionalWord(c->context);
    if (c->context != nullptr && node->context != "implicit" && node->context != "assignment")
      FailNear(c->context->start);
  } else {
    node->objects.emplace_back().name = Qualified(c->name);
    for (auto* item : c->attributes->items) node->options.push_back(DefinedAttribute(item));
  }
  return node;
}

void TreeBuilder::MappingChange(P::MappingChangeContext* c, ast::DefinitionStatement* node) {
  if (node->object != ast::DefinitionKind::kSearchConfiguration) FailNear(c->start);
  node->op = Is(c->verb, P::K_ADD)    ? DefinitionOp::kAddMapping
             : Is(c->verb, P::K_DROP) ? DefinitionOp::kDropMapping
             : c->replace != nullptr  ? DefinitionOp::kReplaceMapping
                                      : DefinitionOp::kAlterMapping;
  node->if_exists = c->exists != nullptr;
  if (c->kinds != nullptr) node->token_types = Labels(c->kinds->items);
  for (auto* name : c->names) node->dictionaries.push_back(Qualified(name));
}

ast::StatementPtr TreeBuilder::AlterDefinition(P::AlterDefinitionContext* c, int position) {
  auto node = MakeNode<ast::DefinitionStatement>(position);
  node->object = DefinitionKindOf(c, c->kind);
  if (c->op != nullptr) node->objects.push_back(OperatorRef(c->op));
  if (c->name != nullptr) node->objects.emplace_back().name = Qualified(c->name);
  if (c->mapping != nullptr) {
    MappingChange(c->mapping, node.get());
  } else if (c->attributes != nullptr) {
    if (node->object == ast::DefinitionKind::kSearchConfiguration) FailNear(c->attributes->start);
    node->op = DefinitionOp::kAlter;
    for (auto* item : c->attributes->items) node->options.push_back(DefinedAttribute(item));
  } else {
    node->op = c->rename != nullptr  ? DefinitionOp::kRename
               : c->owner != nullptr ? DefinitionOp::kOwner
                                     : DefinitionOp::kSetSchema;
    node->to = c->owner != nullptr ? Role(c->to->word) : Word(c->to);
  }
  return node;
}

ast::StatementPtr TreeBuilder::DropDefinition(P::DropDefinitionContext* c, int position) {
  auto node = MakeNode<ast::DefinitionStatement>(position);
  node->op = DefinitionOp::kDrop;
  node->object = DefinitionKindOf(c, c->kind);
  node->if_exists = c->exists != nullptr;
  for (auto* op : c->ops) node->objects.push_back(OperatorRef(op));
  if (c->cast != nullptr) node->objects.push_back(CastRef(c->cast));
  for (auto* name : c->names) node->objects.emplace_back().name = Qualified(name);
  node->behavior = Behavior(c->behavior);
  return node;
}

ast::StatementPtr TreeBuilder::CommentOnDefinition(P::CommentStatementContext* c) {
  auto node = MakeNode<ast::DefinitionStatement>(Pos(c));
  const P::DefinitionRefContext* const ref = c->definition;
  node->op = DefinitionOp::kComment;
  node->object = DefinitionKindOf(ref, ref->kind);
  if (ref->op != nullptr) node->objects.push_back(OperatorRef(ref->op));
  if (ref->cast != nullptr) node->objects.push_back(CastRef(ref->cast));
  if (ref->name != nullptr) node->objects.emplace_back().name = Qualified(ref->name);
  if (c->text != nullptr) node->text = Text(c->text);
  return node;
}

}  // namespace steno::sql
