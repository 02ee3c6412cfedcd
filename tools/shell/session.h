// One run of the shell: its connection, variables and settings, and what each piece of input does.
//
// Input arrives as lines (from a terminal, a file or standard input) or as whole -c strings; a
// splitter cuts lines into statements and backslash commands. Statements are run here, commands by
// the functions of commands.h, which work through this class. Knows no line editor. Not
// thread-safe.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "shell/backslash.h"
#include "shell/conditionals.h"
#include "shell/connection.h"
#include "shell/line_source.h"
#include "shell/output.h"
#include "shell/print_settings.h"
#include "shell/shell.h"
#include "shell/statement_splitter.h"
#include "shell/variables.h"

namespace steno::shell {

class CopyFile;

class ShellSession {
 public:
  ShellSession();
  ~ShellSession();
  ShellSession(const ShellSession&) = delete;

  // --- For who has input ---

  // A splitter that knows this session's variables.
  StatementSplitter NewSplitter() const;
  // Carries out a -c string: a backslash command, or SQL sent as one Query. False on an error.
  bool RunCommand(const std::string& text);
  // Carries out the lines of `in`, naming `source` in errors unless it is empty. False if an error
  // ended it early.
  bool RunLines(LineSource* in, const std::string& source);
  // Carries out one piece of what `splitter` has cut. False on an error.
  bool RunPiece(const Piece& piece, StatementSplitter* splitter);

  // \q was typed at the prompt. In a script or a -c command, it ends only that input.
  bool quit() const { return quit_; }
  // The connection is gone and could not be made again.
  bool lost() const { return lost_; }
  bool interactive() const { return interactive_; }
  void set_interactive() { interactive_ = true; }

  // --- For backslash commands ---

  using OnRows = std::function<bool(const PGresult*)>;
  // Sends `sql` and shows what comes back; `on_rows` takes the results with rows instead. False on
  // an error.
  bool RunSql(const std::string& sql, const OnRows& on_rows = {});
  // The same, with the rows going to a file or `|command`, which is opened only once they arrive.
  bool RunSqlInto(const std::string& sql, const std::string& target);
  // Runs \copy.
  bool RunCopy(const CopyCommand& copy);
  // Drops the data that follows `copies` COPY .. FROM STDIN statements that have not read it. It
  // would otherwise run as SQL.
  void SkipCopyData(int copies);
  // Runs a file.
  bool Include(const std::string& path);

  Connection& connection() { return connection_; }
  Variables& variables() { return variables_; }
  PrintSettings& print() { return print_; }
  Output& output() { return output_; }
  Conditionals& conditionals() { return conditionals_; }
  const ExtraCommand& extra_command() const { return extra_command_; }
  void set_extra_command(ExtraCommand command) { extra_command_ = std::move(command); }
  // The path of the script that is running; empty outside of one.
  const std::string& source() const { return source_; }
  // The server's last error with all its fields; empty if there was none.
  const std::string& last_error() const { return last_error_; }
  // The statement before the one that is being typed.
  const std::string& last_sql() const { return last_sql_; }
  void set_last_sql(std::string sql) { last_sql_ = std::move(sql); }
  void set_timing(bool on) { timing_ = on; }
  bool timing() const { return timing_; }
  void Quit() { quit_ = true; }
  // Ends the running scripts after this piece, whatever ON_ERROR_STOP says.
  void StopScripts() { stops_scripts_ = true; }
  // The key of \restrict; empty outside restricted mode.
  const std::string& restrict_key() const { return restrict_key_; }
  void set_restrict_key(std::string key) { restrict_key_ = std::move(key); }

  // Prints a table as the settings say.
  void ShowTable(const Table& table) { ShowTable(table, print_.table); }
  void ShowTable(const Table& table, PrintOptions options);
  // Writes a result, through the pager if it is long.
  void Show(std::string_view text);
  // Tells what a command did, a line, unless QUIET is set.
  void Remark(std::string_view text);
  // Writes an error, with the place in the script. False, for who returns it.
  bool Fail(std::string_view message);
  // Makes a lost connection again, if somebody is there to see it.
  void CheckConnection();

 private:
  // Whether a statement may go: makes what AUTOCOMMIT and ON_ERROR_ROLLBACK want before it.
  bool Prepare(const std::string& sql, bool* savepoint);
  void EndSavepoint();
  bool Send(const std::string& sql, const std::function<bool(const Result&)>& show);
  bool ShowResult(const Result& result, const OnRows& on_rows);
  // Returns `ok`, or false after an error if results could not be written.
  bool CheckOutput(bool ok);
  bool TakeCopyIn();
  bool GiveCopyOut();
  void ShowTiming(double ms);
  void ShowNotifications();

  Connection connection_{Connection::Use::kUser};
  PrintSettings print_;
  Variables variables_;
  const VariableLookup lookup_ = [this](std::string_view name) { return variables_.Find(name); };
  Output output_;
  LineSource* script_ = nullptr;  // the lines that COPY FROM STDIN goes on reading
  std::string source_;            // the script's name, for errors
  int line_ = 0;
  int include_depth_ = 0;
  Conditionals conditionals_;  // each file has its own
  ExtraCommand extra_command_;
  std::string last_sql_;
  std::string last_error_;
  std::string restrict_key_;
  bool timing_ = false;
  bool quit_ = false;
  bool stops_scripts_ = false;
  bool lost_ = false;
  bool interactive_ = false;
  CopyFile* copy_file_ = nullptr;  // of the \copy that is running
  int copies_read_ = 0;            // by the statements that RunSql has sent
  std::string last_tag_;           // of the result that was shown last
  bool tag_hidden_ = false;        // of a COPY whose data went where its tag would
};

}  // namespace steno::shell
