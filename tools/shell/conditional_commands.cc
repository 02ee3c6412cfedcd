// \if, \elif, \else and \endif.
#include <fmt/format.h>

#include "shell/commands.h"
#include "shell/session.h"

namespace steno::shell {
namespace {

bool Branch(const CommandCall& call) {
  Conditionals& conditionals = call.session->conditionals();
  const std::string& name = call.command.name;
  const bool was_active = conditionals.active();
  std::string error;
  bool condition = false;
  if (name == "if" ? was_active : name == "elif" && conditionals.searching()) {
    const std::string text = fmt::format("{}", fmt::join(call.command.arguments, " "));
    const std::optional<bool> value = ParseBoolean(text);
    condition = value.value_or(false);
    if (!value.has_value()) error = fmt::format("\"{}\" is not a Boolean value", text);
  }
  std::string misplaced;
  if (name == "if") {
    conditionals.If(condition);
  } else if (name == "elif") {
    misplaced = conditionals.Elif(condition);
  } else {
    misplaced = name == "else" ? conditionals.Else() : conditionals.Endif();
  }
  // A block may stand in the middle of a statement, which does not get the inactive text.
  if (was_active && !conditionals.active()) {
    conditionals.interrupted_statement = call.splitter->TakePending();
  } else if (!was_active && conditionals.active()) {
    call.splitter->RestorePending(conditionals.interrupted_statement);
  }
  if (error.empty()) error = misplaced;
  return error.empty() || call.session->Fail(fmt::format("\\{}: {}", name, error));
}

constexpr CommandEntry kConditionalCommands[] = {
    {"if elif else endif", "\\if, \\elif VALUE, \\else, \\endif",
     "run a block if a value such as :flag or :{?name} is true", Branch},
};

}  // namespace

std::span<const CommandEntry> ConditionalCommands() {
  return kConditionalCommands;
}

}  // namespace steno::shell
