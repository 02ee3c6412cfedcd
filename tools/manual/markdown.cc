// The commands and their flags, in Markdown.
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "manual/manual.h"

namespace steno::manual {
namespace {

std::string TableCell(absl::string_view text) {
  return absl::StrReplaceAll(text, {{"|", "\\|"}, {"\n", " "}});
}

std::string CodeCell(absl::string_view text) {
  return text.empty() ? "" : absl::StrCat("`", TableCell(text), "`");
}

std::string FlagRow(const Flag& flag) {
  std::string usage = absl::StrJoin(flag.names, ", ");
  if (!flag.value.empty() && usage.starts_with('-')) absl::StrAppend(&usage, "=", flag.value);
  return absl::StrCat("| ", CodeCell(usage), " | ",
                      flag.required ? "required" : CodeCell(flag.fallback), " | ",
                      CodeCell(flag.environment), " | ", TableCell(flag.help), " |\n");
}

std::string MarkdownSection(const Command& command) {
  std::string rows;
  for (const Flag& argument : command.arguments) absl::StrAppend(&rows, FlagRow(argument));
  for (const Flag& flag : command.flags) {
    if (flag.names.back() != "--help") absl::StrAppend(&rows, FlagRow(flag));
  }
  std::string out = absl::StrCat("### ", command.name, "\n\n", command.summary,
                                 command.summary.ends_with('.') ? "\n" : ".\n");
  if (!rows.empty()) {
    absl::StrAppend(&out, "\n| Flag | Default | Environment | Meaning |\n|---|---|---|---|\n",
                    rows);
  }
  return out;
}

}  // namespace

std::string Markdown(const Command& program) {
  std::vector<std::string> sections;
  for (const Command* command : program.Runnable()) {
    sections.push_back(MarkdownSection(*command));
  }
  return absl::StrJoin(sections, "\n");
}

}  // namespace steno::manual
