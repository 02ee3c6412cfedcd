// The commands that set variables and how results look.
#include <fmt/format.h>

#include "shell/commands.h"
#include "shell/session.h"

namespace steno::shell {
namespace {

std::optional<std::string> OptionalArgument(const BackslashCommand& command, size_t i) {
  if (i >= command.arguments.size()) return std::nullopt;
  return command.arguments[i];
}

bool SetAndTell(const CommandCall& call, std::string_view name,
                const std::optional<std::string>& value) {
  const Answer answer = SetPrint(name, value, &call.session->print());
  if (!answer.ok) return call.session->Fail(answer.text);
  call.session->Remark(answer.text);
  return true;
}

bool SetAnyPrint(const CommandCall& call) {
  const std::string name = call.command.Argument(0);
  if (!name.empty()) return SetAndTell(call, name, OptionalArgument(call.command, 1));
  call.session->output().Write(DescribePrint(call.session->print()));
  return true;
}

bool ExpandedCommand(const CommandCall& call) {
  return SetAndTell(call, "expanded", OptionalArgument(call.command, 0));
}

bool SetTuplesOnly(const CommandCall& call) {
  const Answer answer =
      SetPrint("tuples_only", OptionalArgument(call.command, 0), &call.session->print());
  if (!answer.ok) return call.session->Fail(answer.text);
  // A script that asks for rows only wants no remarks.
  if (call.session->interactive()) call.session->Remark(answer.text);
  return true;
}

bool SetFieldSeparator(const CommandCall& call) {
  return SetAndTell(call, "fieldsep", OptionalArgument(call.command, 0));
}

bool ToggleAligned(const CommandCall& call) {
  const bool aligned = call.session->print().table.format == PrintFormat::kAligned;
  return SetAndTell(call, "format", aligned ? "unaligned" : "aligned");
}

bool SetTiming(const CommandCall& call) {
  const std::string argument = call.command.Argument(0);
  const std::optional<bool> on =
      argument.empty() ? !call.session->timing() : ParseBoolean(argument);
  if (!on.has_value()) {
    return call.session->Fail(
        fmt::format("unrecognized value \"{}\" for \"\\timing\": Boolean expected", argument));
  }
  call.session->set_timing(*on);
  call.session->Remark(fmt::format("Timing is {}.", *on ? "on" : "off"));
  return true;
}

bool SetVariable(const CommandCall& call) {
  Variables& variables = call.session->variables();
  if (call.command.arguments.empty()) {
    for (const auto& [name, value] : variables.all()) {
      call.session->output().Write(fmt::format("{} = '{}'\n", name, value));
    }
    return true;
  }
  const std::string name = call.command.Argument(0);
  std::optional<std::string> value;
  for (size_t i = 1; i < call.command.arguments.size(); ++i) {
    value = value.value_or("") + call.command.arguments[i];
  }
  const std::string error = variables.Set(name, value);
  if (!error.empty()) return call.session->Fail(error);
  // Scripts made for psql set them, and are to go on.
  if (Variables::IsIgnored(name)) {
    call.session->Fail(fmt::format("\\set: {} steers psql, and changes nothing here", name));
  }
  return true;
}

bool UnsetVariable(const CommandCall& call) {
  if (call.command.arguments.empty()) {
    return call.session->Fail("\\unset: missing required argument");
  }
  call.session->variables().Unset(call.command.Argument(0));
  return true;
}

bool SetEncoding(const CommandCall& call) {
  PGconn* const conn = call.session->connection().raw();
  const std::string name = call.command.Argument(0);
  if (name.empty()) {
    call.session->output().Write(fmt::format("{}\n", pg_encoding_to_char(PQclientEncoding(conn))));
    return true;
  }
  return PQsetClientEncoding(conn, name.c_str()) == 0 ||
         call.session->Fail(
             fmt::format("{}: invalid encoding name or conversion procedure not found", name));
}

constexpr CommandEntry kSettingCommands[] = {
    {"x", "\\x [on|off|auto]", "expanded tables; auto: those too wide for the terminal",
     ExpandedCommand},
    {"a", "\\a", "aligned or unaligned", ToggleAligned},
    {"t", "\\t [on|off]", "rows only", SetTuplesOnly},
    {"f", "\\f [TEXT]", "what separates unaligned fields", SetFieldSeparator},
    {"pset", "\\pset [NAME [VALUE]]", "format (aligned, csv, unaligned), null, pager, and more",
     SetAnyPrint},
    {"timing", "\\timing [on|off]", "time each statement", SetTiming},
    {"encoding", "\\encoding [NAME]", "the client's encoding", SetEncoding},
    {"set", "\\set [NAME [VALUE]]",
     "variables: :NAME, :'NAME' and :\"NAME\" stand for them; AUTOCOMMIT and others steer the "
     "shell",
     SetVariable},
    {"unset", "\\unset NAME", "forget a variable", UnsetVariable},
};

}  // namespace

std::span<const CommandEntry> SettingCommands() {
  return kSettingCommands;
}

}  // namespace steno::shell
