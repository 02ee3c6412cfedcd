// Triggers.
#include <algorithm>

#include "sql/parser/routine_reader.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Trigger = ast::TriggerStatement;

SqlResult<ast::StatementPtr> Done(std::unique_ptr<Trigger> statement) {
  return ast::StatementPtr(std::move(statement));
}

}  // namespace

SqlStatus RoutineReader::Events(Trigger* trigger) {
  do {
    const Token event = in_.Peek();
    constexpr std::string_view kEvents[] = {"insert", "update", "delete", "truncate"};
    const bool known = event.kind == Token::Kind::kWord && std::ranges::count(kEvents, event.text);
    if (!known) return in_.Unexpected();
    in_.Next();
    if (std::ranges::count(trigger->events, event.text) > 0) {
      return errors::SyntaxError("duplicate trigger events specified", event.position);
    }
    trigger->events.push_back(event.text);
    if (event.Is("update") && in_.Take("of")) {
      ASSIGN_OR_RETURN(trigger->columns, NameList());
    }
  } while (in_.Take("or"));
  return {};
}

SqlStatus RoutineReader::Referencing(Trigger* trigger) {
  while (in_.Peek().Is("old") || in_.Peek().Is("new")) {
    const bool old = in_.Next().Is("old");
    if (in_.Peek().Is("row")) {
      return errors::FeatureNotSupported(
                 "ROW variable naming in the REFERENCING clause is not supported")
          .WithHint("Use OLD TABLE or NEW TABLE for naming transition tables.");
    }
    RETURN_IF_ERROR(in_.Expect("table"));
    in_.Take("as");
    ASSIGN_OR_RETURN((old ? trigger->old_table : trigger->new_table), in_.Name());
  }
  return {};
}

// Behind the table's name.
SqlStatus RoutineReader::TriggerClauses(Trigger* trigger) {
  if (in_.Take("from")) RETURN_IF_ERROR(Qualified());
  for (;;) {
    if (in_.Take({"not", "deferrable"})) {
      trigger->attributes.deferrable = false;
    } else if (in_.Take("deferrable")) {
      trigger->attributes.deferrable = true;
    } else if (in_.Take({"initially", "deferred"})) {
      trigger->attributes.deferrable = trigger->attributes.initially_deferred = true;
    } else if (!in_.Take({"initially", "immediate"})) {
      break;
    }
  }
  if (in_.Take("referencing")) RETURN_IF_ERROR(Referencing(trigger));
  if (in_.Take("for")) {
    in_.Take("each");
    trigger->each_row = in_.Take("row");
    if (!trigger->each_row) RETURN_IF_ERROR(in_.Expect("statement"));
  }
  if (!in_.Take("when")) return {};
  RETURN_IF_ERROR(in_.ExpectSymbol("("));
  ASSIGN_OR_RETURN(trigger->when,
                   Expression(in_.Until([](const Token& token) { return token.IsSymbol(")"); })));
  return in_.ExpectSymbol(")");
}

SqlStatus RoutineReader::TriggerCall(Trigger* trigger) {
  RETURN_IF_ERROR(in_.Expect("execute"));
  if (!in_.Take("function")) RETURN_IF_ERROR(in_.Expect("procedure"));
  ASSIGN_OR_RETURN(trigger->function, Qualified());
  RETURN_IF_ERROR(in_.ExpectSymbol("("));
  if (in_.TakeSymbol(")")) return {};
  do {
    ASSIGN_OR_RETURN(trigger->arguments.emplace_back(), Value());
  } while (in_.TakeSymbol(","));
  return in_.ExpectSymbol(")");
}

SqlResult<ast::StatementPtr> RoutineReader::CreateTrigger(bool or_replace, bool constraint) {
  auto trigger = std::make_unique<Trigger>();
  trigger->or_replace = or_replace;
  trigger->constraint = constraint;
  ASSIGN_OR_RETURN(trigger->name, in_.Name());
  if (in_.Take("after")) {
    trigger->timing = Trigger::Timing::kAfter;
  } else if (in_.Take({"instead", "of"})) {
    trigger->timing = Trigger::Timing::kInsteadOf;
  } else {
    RETURN_IF_ERROR(in_.Expect("before"));
  }
  RETURN_IF_ERROR(Events(trigger.get()));
  RETURN_IF_ERROR(in_.Expect("on"));
  ASSIGN_OR_RETURN(trigger->table, Qualified());
  RETURN_IF_ERROR(TriggerClauses(trigger.get()));
  RETURN_IF_ERROR(TriggerCall(trigger.get()));
  return Done(std::move(trigger));
}

SqlResult<ast::StatementPtr> RoutineReader::DropTrigger() {
  auto drop = std::make_unique<Trigger>();
  drop->op = Trigger::Op::kDrop;
  drop->if_exists = in_.Take({"if", "exists"});
  ASSIGN_OR_RETURN(drop->name, in_.Name());
  RETURN_IF_ERROR(in_.Expect("on"));
  ASSIGN_OR_RETURN(drop->table, Qualified());
  drop->behavior = Behavior();
  return Done(std::move(drop));
}

SqlResult<ast::StatementPtr> RoutineReader::AlterTrigger() {
  auto rename = std::make_unique<Trigger>();
  rename->op = Trigger::Op::kRename;
  ASSIGN_OR_RETURN(rename->name, in_.Name());
  RETURN_IF_ERROR(in_.Expect("on"));
  ASSIGN_OR_RETURN(rename->table, Qualified());
  RETURN_IF_ERROR(in_.Expect({"rename", "to"}));
  ASSIGN_OR_RETURN(rename->new_name, in_.Name());
  return Done(std::move(rename));
}

SqlResult<ast::StatementPtr> RoutineReader::SwitchTrigger() {
  auto change = std::make_unique<Trigger>();
  change->op = Trigger::Op::kEnable;
  change->if_exists = in_.Take({"if", "exists"});
  in_.Take("only");
  ASSIGN_OR_RETURN(change->table, Qualified());
  in_.TakeSymbol("*");
  change->state = in_.Peek().text;
  if (!in_.Take("enable")) {
    RETURN_IF_ERROR(in_.Expect("disable"));
  } else if (in_.Peek().Is("always") || in_.Peek().Is("replica")) {
    change->state += " " + in_.Next().text;
  }
  RETURN_IF_ERROR(in_.Expect("trigger"));
  change->only_user = in_.Take("user");
  if (change->only_user || in_.Take("all")) return Done(std::move(change));
  ASSIGN_OR_RETURN(change->name, in_.Name());
  return Done(std::move(change));
}

}  // namespace steno::sql
