// Builds CREATE AGGREGATE. The grammar reads an option's value as a type if it can, so a function's
// name or a single word may arrive here as one.
#include "absl/strings/match.h"
#include "sql/parser/tree_builder.h"

namespace steno::sql {

ast::RoutineType TreeBuilder::AggregateType(P::AggregateOptionContext* c,
                                            const antlr4::Token* first) {
  if (c->type != nullptr) return RoutineType(c->type);
  FailNear(first);
  return {};
}

ast::Names TreeBuilder::AggregateFunction(P::AggregateOptionContext* c,
                                          const antlr4::Token* first) {
  if (c->names != nullptr) return Labels(c->names->parts);
  if (c->type == nullptr) {
    FailNear(first);
    return {};
  }
  const std::vector<P::ColLabelContext*>& rest = c->type->type->simple->attributes;
  const antlr4::Token* const last = rest.empty() ? first : rest.back()->word;
  if (last != c->stop) FailNear(LexemeAfter(last));
  ast::Names names = Labels(rest);
  names.insert(names.begin(), Text(first));
  return names;
}

std::string TreeBuilder::AggregateValue(P::AggregateOptionContext* c, const antlr4::Token* first) {
  if (c->value != nullptr) return ValueText(c->value);
  if (first != c->stop) FailNear(LexemeAfter(first));
  return Text(first);
}

void TreeBuilder::AggregateOption(P::AggregateOptionContext* c,
                                  ast::CreateRoutineStatement* aggregate) {
  ast::Option option;
  option.position = Pos(c);
  option.name = Text(c->start);
  // The oldest syntax numbers these options.
  if (option.name == "sfunc1" || option.name == "stype1" || option.name == "initcond1") {
    option.name.pop_back();
  }
  const antlr4::Token* const first = c->type != nullptr    ? c->type->start
                                     : c->names != nullptr ? c->names->start
                                     : c->value != nullptr ? c->value->start
                                                           : nullptr;
  if (first == nullptr) {
    if (c->verbatim != nullptr) {
      option.value = ast::Option::Value::kWord;
      option.text = Written(c->verbatim);
    }
  } else if (option.name == "stype") {
    aggregate->result = AggregateType(c, first);
    return;
  } else if (option.name == "basetype") {
    if (!absl::EqualsIgnoreCase(Text(first), "any")) {
      aggregate->parameters.emplace_back().type = AggregateType(c, first);
    } else if (first != c->stop) {
      FailNear(LexemeAfter(first));
    }
    return;
  } else if (option.name.ends_with("func")) {
    option.value = ast::Option::Value::kList;
    option.list = AggregateFunction(c, first);
  } else {
    option.value = ast::Option::Value::kString;
    option.text = AggregateValue(c, first);
  }
  aggregate->options.push_back(std::move(option));
}

ast::StatementPtr TreeBuilder::CreateAggregate(P::CreateAggregateContext* c, bool or_replace) {
  auto node = MakeNode<ast::CreateRoutineStatement>(0);
  node->or_replace = or_replace;
  node->aggregate = true;
  node->name = Qualified(c->name);
  if (c->arguments != nullptr) {
    node->parameters = ArgumentList(c->arguments);
  } else if (c->options.front()->start == c->options.front()->stop) {
    // The old syntax starts with `name = value`. This is an argument list without options.
    FailAfter(c);
  }
  for (auto* option : c->options) AggregateOption(option, node.get());
  return node;
}

}  // namespace steno::sql
