// The man page, in troff.
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "manual/manual.h"

namespace steno::manual {
namespace {

// Text as it is meant: no escapes, no requests, hyphens that can be searched for and copied.
std::string Text(absl::string_view text) {
  std::string out = absl::StrReplaceAll(text, {{"\\", "\\e"}, {"-", "\\-"}});
  if (absl::StartsWith(out, ".") || absl::StartsWith(out, "'")) out.insert(0, "\\&");
  return out;
}

std::string Bold(absl::string_view text) {
  return absl::StrCat("\\fB", Text(text), "\\fR");
}

std::string Sentence(absl::string_view text) {
  return absl::StrCat(Text(text), absl::EndsWith(text, ".") ? "\n" : ".\n");
}

std::string Names(const Flag& flag) {
  std::vector<std::string> names;
  for (const std::string& name : flag.names) names.push_back(Bold(name));
  std::string out = absl::StrJoin(names, ", ");
  if (!flag.value.empty()) absl::StrAppend(&out, " \\fI", Text(flag.value), "\\fR");
  return out;
}

std::string FlagEntry(const Flag& flag) {
  std::string out = absl::StrCat(".TP\n", Names(flag), "\n", Sentence(flag.help));
  if (flag.required) absl::StrAppend(&out, "Required.\n");
  if (!flag.fallback.empty()) absl::StrAppend(&out, "Default: ", Text(flag.fallback), ".\n");
  if (!flag.environment.empty()) {
    absl::StrAppend(&out, "Environment: ", Text(flag.environment), ".\n");
  }
  return out;
}

std::string CommandSection(const Command& command) {
  std::string out = absl::StrCat(".SS ", Text(command.name));
  for (const Flag& argument : command.arguments) {
    absl::StrAppend(&out, " [", Text(argument.names[0]), "]");
  }
  absl::StrAppend(&out, "\n", Sentence(command.summary));
  for (const Flag& argument : command.arguments) absl::StrAppend(&out, FlagEntry(argument));
  for (const Flag& flag : command.flags) {
    // Said once, in the description.
    if (flag.names.back() != "--help") absl::StrAppend(&out, FlagEntry(flag));
  }
  return out;
}

std::string FreeSection(const std::string& title, const std::string& text) {
  std::string out = absl::StrCat(".SH ", absl::AsciiStrToUpper(title), "\n");
  bool paragraph = false;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    const std::pair<absl::string_view, absl::string_view> entry =
        absl::StrSplit(line, absl::MaxSplits('\t', 1));
    if (line.empty()) {
      paragraph = true;
    } else if (absl::StrContains(line, '\t')) {
      absl::StrAppend(&out, ".TP\n", Bold(entry.first), "\n", Text(entry.second), "\n");
    } else {
      absl::StrAppend(&out, paragraph ? ".PP\n" : "", Text(line), "\n");
      paragraph = false;
    }
  }
  return out;
}

}  // namespace

std::string ManPage(const Command& program, const PageFrame& frame) {
  std::string out = absl::StrCat(".TH ", absl::AsciiStrToUpper(program.name), " 1 \"", frame.date,
                                 "\" \"", frame.version, "\" \"User Commands\"\n");
  absl::StrAppend(&out, ".SH NAME\n", Text(program.name), " \\- ", Text(program.summary), "\n");
  absl::StrAppend(&out, ".SH SYNOPSIS\n.B ", Text(program.name),
                  "\n.I COMMAND\n[\\fIFLAG\\fR ...]\n");
  absl::StrAppend(&out, FreeSection("description", frame.description), ".SH COMMANDS\n");
  for (const Command* command : program.Runnable()) {
    absl::StrAppend(&out, CommandSection(*command));
  }
  for (const auto& [title, text] : frame.sections) absl::StrAppend(&out, FreeSection(title, text));
  return out;
}

}  // namespace steno::manual
