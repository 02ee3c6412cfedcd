// Publications and subscriptions.
#include <memory>

#include "sql/parser/routine_reader.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlStatus RoutineReader::OptionList(std::vector<ast::Option>* options) {
  RETURN_IF_ERROR(in_.ExpectSymbol("("));
  do {
    ast::Option& option = options->emplace_back();
    option.position = in_.Peek().position;
    ASSIGN_OR_RETURN(option.name, in_.Name());
    if (!in_.TakeSymbol("=")) continue;
    option.value = ast::Option::Value::kString;
    ASSIGN_OR_RETURN(option.text, Value());
  } while (in_.TakeSymbol(","));
  return in_.ExpectSymbol(")");
}

SqlStatus RoutineReader::PublishedTable(ast::PublicationTable* table) {
  in_.Take("only");  // tables have no children, and partitions are always included
  ASSIGN_OR_RETURN(table->name, Qualified());
  in_.TakeSymbol("*");
  if (in_.TakeSymbol("(")) {
    ASSIGN_OR_RETURN(table->columns, NameList());
    RETURN_IF_ERROR(in_.ExpectSymbol(")"));
  }
  if (!in_.Take("where")) return {};
  RETURN_IF_ERROR(in_.ExpectSymbol("("));
  const std::string_view filter = in_.Until([](const Token& t) { return t.IsSymbol(")"); });
  ASSIGN_OR_RETURN(table->filter, Expression(filter));
  return in_.ExpectSymbol(")");
}

SqlStatus RoutineReader::PublishedObjects(ast::PublicationStatement* publication) {
  if (!in_.Peek().Is("table") && !in_.Peek().Is("tables")) return in_.Unexpected();
  bool schemas = false;
  do {
    if (in_.Take({"tables", "in", "schema"})) {
      schemas = true;
    } else if (in_.Take("table")) {
      schemas = false;
    }
    if (!schemas) {
      RETURN_IF_ERROR(PublishedTable(&publication->tables.emplace_back()));
      continue;
    }
    std::string& schema = publication->schemas.emplace_back();
    if (in_.Take("current_schema")) continue;
    ASSIGN_OR_RETURN(schema, in_.Name());
  } while (in_.TakeSymbol(","));
  return {};
}

SqlStatus RoutineReader::AlterPublication(ast::PublicationStatement* publication) {
  using Op = ast::PublicationStatement::Op;
  const bool renames = in_.Take({"rename", "to"});
  if (renames || in_.Take({"owner", "to"})) {
    publication->op = renames ? Op::kRename : Op::kOwner;
    ASSIGN_OR_RETURN(publication->to, in_.Name());
    return {};
  }
  if (in_.Take("add")) {
    publication->op = Op::kAdd;
  } else if (in_.Take("drop")) {
    publication->op = Op::kRemove;
  } else {
    RETURN_IF_ERROR(in_.Expect("set"));
    publication->op = in_.Peek().IsSymbol("(") ? Op::kSetOptions : Op::kSet;
  }
  return publication->op == Op::kSetOptions ? OptionList(&publication->options)
                                            : PublishedObjects(publication);
}

SqlResult<ast::StatementPtr> RoutineReader::Publication() {
  auto publication = std::make_unique<ast::PublicationStatement>();
  const Token verb = in_.Next();
  in_.Next();
  if (verb.Is("drop")) {
    publication->op = ast::PublicationStatement::Op::kDrop;
    publication->if_exists = in_.Take({"if", "exists"});
    ASSIGN_OR_RETURN(publication->names, NameList());
    Behavior();  // nothing depends on a publication
    return ast::StatementPtr(std::move(publication));
  }
  ASSIGN_OR_RETURN(publication->names.emplace_back(), in_.Name());
  if (verb.Is("alter")) {
    RETURN_IF_ERROR(AlterPublication(publication.get()));
    return ast::StatementPtr(std::move(publication));
  }
  publication->all_tables = in_.Take({"for", "all", "tables"});
  if (!publication->all_tables && in_.Take("for")) {
    RETURN_IF_ERROR(PublishedObjects(publication.get()));
  }
  if (in_.Take("with")) RETURN_IF_ERROR(OptionList(&publication->options));
  return ast::StatementPtr(std::move(publication));
}

SqlStatus RoutineReader::AlterSubscription(ast::SubscriptionStatement* subscription) {
  using Op = ast::SubscriptionStatement::Op;
  const auto is = [&](std::initializer_list<std::string_view> words, Op op) {
    const bool found = in_.Take(words);
    if (found) subscription->op = op;
    return found;
  };
  if (is({"enable"}, Op::kEnable) || is({"disable"}, Op::kDisable)) return {};
  if (is({"connection"}, Op::kConnection)) {
    int position = 0;
    ASSIGN_OR_RETURN(subscription->connection, Source(&position));
    return {};
  }
  if (is({"rename", "to"}, Op::kRename) || is({"owner", "to"}, Op::kOwner)) {
    ASSIGN_OR_RETURN(subscription->to, in_.Name());
    return {};
  }
  if (is({"set", "publication"}, Op::kSetPublications) ||
      is({"add", "publication"}, Op::kAddPublications) ||
      is({"drop", "publication"}, Op::kDropPublications)) {
    ASSIGN_OR_RETURN(subscription->publications, NameList());
  } else if (is({"set"}, Op::kSetOptions) || is({"skip"}, Op::kSkip)) {
    return OptionList(&subscription->options);
  } else if (!is({"refresh", "publication"}, Op::kRefresh)) {
    return in_.Unexpected();
  }
  return in_.Take("with") ? OptionList(&subscription->options) : SqlStatus();
}

SqlResult<ast::StatementPtr> RoutineReader::Subscription() {
  auto subscription = std::make_unique<ast::SubscriptionStatement>();
  const Token verb = in_.Next();
  in_.Next();
  subscription->if_exists = verb.Is("drop") && in_.Take({"if", "exists"});
  ASSIGN_OR_RETURN(subscription->name, in_.Name());
  if (verb.Is("drop")) {
    subscription->op = ast::SubscriptionStatement::Op::kDrop;
    Behavior();  // nothing depends on a subscription
  } else if (verb.Is("alter")) {
    RETURN_IF_ERROR(AlterSubscription(subscription.get()));
  } else {
    int position = 0;
    RETURN_IF_ERROR(in_.Expect("connection"));
    ASSIGN_OR_RETURN(subscription->connection, Source(&position));
    RETURN_IF_ERROR(in_.Expect("publication"));
    ASSIGN_OR_RETURN(subscription->publications, NameList());
    if (in_.Take("with")) RETURN_IF_ERROR(OptionList(&subscription->options));
  }
  return ast::StatementPtr(std::move(subscription));
}

}  // namespace steno::sql
