#include "shell/session.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <chrono>
#include <fstream>
#include <utility>

#include "shell/autocommit.h"
#include "shell/commands.h"
#include "shell/copy_data.h"

namespace steno::shell {
namespace {

constexpr int kIncludeDepthMax = 16;

std::string FormatTiming(double ms) {
  std::string out = fmt::format("Time: {:.3f} ms", ms);
  if (ms < 1000) return out;
  const auto minutes = static_cast<int64_t>(ms / 60000);
  return out + fmt::format(" ({:02}:{:06.3f})", minutes, (ms - double(minutes) * 60000) / 1000);
}

bool IsUtf16(std::string_view text) {
  return text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff");
}

// libpq sends only what precedes a NUL, which could be a DELETE without its WHERE.
bool IsCutByNul(std::string_view sql) {
  constexpr std::string_view kPadding("\0 \t\r\n;", 6);
  return sql.find_first_not_of(kPadding, sql.find('\0')) != std::string_view::npos;
}

// INSERT ... RETURNING says both its rows and its tag.
bool HasTagToShow(std::string_view tag) {
  for (const std::string_view read : {"SELECT", "SHOW", "EXPLAIN", "FETCH"}) {
    if (tag.starts_with(read)) return false;
  }
  return true;
}

}  // namespace

ShellSession::ShellSession() = default;
ShellSession::~ShellSession() = default;

StatementSplitter ShellSession::NewSplitter() const {
  return StatementSplitter(lookup_);
}

void ShellSession::Show(std::string_view text) {
  output_.Show(text, print_);
}

void ShellSession::ShowTable(const Table& table, PrintOptions options) {
  if (output_.is_standard()) options.terminal_columns = SizeOfTerminal().columns;
  Show(PrintTable(table, options));
}

void ShellSession::Remark(std::string_view text) {
  if (variables_.IsOn("QUIET")) return;
  std::fputs(fmt::format("{}\n", text).c_str(), stdout);
  std::fflush(stdout);
}

bool ShellSession::Fail(std::string_view message) {
  std::fflush(output_.file());
  std::string text;
  if (!source_.empty()) text = fmt::format("steno:{}:{}: ", source_, line_);
  text += message;
  if (!text.ends_with('\n')) text += '\n';
  std::fwrite(text.data(), 1, text.size(), stderr);
  return false;
}

bool ShellSession::RunCommand(const std::string& text) {
  if (text.starts_with('\\')) {
    StatementSplitter splitter = NewSplitter();
    const bool ok = RunPiece({Piece::Kind::kBackslash, text.substr(1)}, &splitter);
    quit_ = false;
    return ok;
  }
  return !conditionals_.active() || CheckOutput(RunSql(text));
}

bool ShellSession::CheckOutput(bool ok) {
  const std::string error = output_.TakeError();
  return error.empty() ? ok : Fail("the output could not be written: " + error);
}

bool ShellSession::RunLines(LineSource* in, const std::string& source) {
  LineSource* const outer_script = std::exchange(script_, in);
  const std::string outer_source = std::exchange(source_, source);
  const int outer_line = std::exchange(line_, 0);
  Conditionals outer_conditionals = std::exchange(conditionals_, {});
  StatementSplitter splitter = NewSplitter();
  bool stopped = false;
  const auto run = [&](const Piece& piece) {
    stops_scripts_ = false;
    const bool ok = RunPiece(piece, &splitter);
    stopped = lost_ || stops_scripts_ || (!ok && variables_.IsOn("ON_ERROR_STOP"));
    return !stopped && !quit_;
  };
  for (std::string text; !stopped && !quit_ && in->Next(&text);) {
    line_ += in->TakeSkippedLines();
    if (++line_ == 1 && IsUtf16(text)) {
      stopped = !Fail("the file is UTF-16: save it as UTF-8");
      break;
    }
    if (variables_.Find("ECHO") == "all") Output().Write(text + "\n");
    splitter.AddLine(text);
    while (const auto piece = splitter.Next()) {
      if (!run(*piece)) break;
    }
  }
  if (!stopped && !in->ok()) stopped = !Fail("the input could not be read to its end");
  // The last statement of a script needs no semicolon. The server reports an unclosed comment.
  if (!stopped && !quit_ && (splitter.has_pending() || splitter.prompt() == '*')) {
    run({Piece::Kind::kStatement, splitter.pending()});
  }
  if (!stopped && !quit_ && !conditionals_.empty()) {
    Fail("reached EOF without finding closing \\endif(s)");
    stopped = variables_.IsOn("ON_ERROR_STOP");
  }
  quit_ = false;
  conditionals_ = std::move(outer_conditionals);
  script_ = outer_script;
  source_ = outer_source;
  line_ = outer_line;
  return !stopped;
}

bool ShellSession::Include(const std::string& path) {
  if (include_depth_ >= kIncludeDepthMax) return Fail("\\i: files include each other too deeply");
  std::ifstream file(path);
  struct stat status{};
  if (!file) return Fail(fmt::format("{}: No such file or directory", path));
  if (stat(path.c_str(), &status) == 0 && S_ISDIR(status.st_mode)) {
    return Fail(fmt::format("{}: is a directory", path));
  }
  ++include_depth_;
  StreamLines lines(&file);
  const bool ok = RunLines(&lines, path);
  --include_depth_;
  if (interactive_) CheckConnection();
  return ok;
}

bool ShellSession::RunPiece(const Piece& piece, StatementSplitter* splitter) {
  if (piece.kind == Piece::Kind::kBackslash) {
    return CheckOutput(RunBackslash(ParseBackslash(piece.text, lookup_), this, splitter));
  }
  if (conditionals_.active()) return CheckOutput(RunSql(piece.text));
  SkipCopyData(CountCopiesFromStdin(piece.text));
  if (interactive_ && script_ == nullptr)
    Remark("query ignored; use \\endif to leave the \\if block");
  return true;
}

bool ShellSession::Prepare(const std::string& sql, bool* savepoint) {
  const auto quietly = [this](const char* statement) {
    bool ok = true;
    connection_.Run(statement, [&](const Result& result) {
      ok = PQresultStatus(result.get()) == PGRES_COMMAND_OK || ShowResult(result, {});
    });
    return ok;
  };
  const bool idle = PQtransactionStatus(connection_.raw()) == PQTRANS_IDLE;
  const bool manages = ManagesTransactions(sql);
  if (idle && !manages && !variables_.IsOn("AUTOCOMMIT") && !quietly("BEGIN")) return false;
  const std::string rollback = variables_.Find("ON_ERROR_ROLLBACK").value_or("");
  const bool is_typed = interactive_ && include_depth_ == 0;
  const bool wanted = rollback == "on" || (rollback == "interactive" && is_typed);
  if (!wanted || manages || PQtransactionStatus(connection_.raw()) != PQTRANS_INTRANS) return true;
  *savepoint = quietly("SAVEPOINT pg_psql_temporary_savepoint");
  return *savepoint;
}

// Goes back to the savepoint of ON_ERROR_ROLLBACK where the statement has failed.
void ShellSession::EndSavepoint() {
  const PGTransactionStatusType status = PQtransactionStatus(connection_.raw());
  // These have done away with it.
  const bool gone = last_tag_ == "SAVEPOINT" || last_tag_ == "RELEASE" || last_tag_ == "ROLLBACK";
  const char* const sql = status == PQTRANS_INERROR ? "ROLLBACK TO pg_psql_temporary_savepoint"
                          : status == PQTRANS_INTRANS && !gone
                              ? "RELEASE pg_psql_temporary_savepoint"
                              : nullptr;
  if (sql == nullptr) return;
  connection_.Run(sql, [this](const Result& result) {
    if (PQresultStatus(result.get()) != PGRES_COMMAND_OK) ShowResult(result, {});
  });
}

bool ShellSession::RunSql(const std::string& sql, const OnRows& on_rows) {
  return Send(sql, [&](const Result& result) { return ShowResult(result, on_rows); });
}

bool ShellSession::RunSqlInto(const std::string& sql, const std::string& target) {
  // Checked first, because the rows of a DELETE .. RETURNING cannot be fetched again.
  std::string error = Output::CheckTarget(target);
  if (!error.empty()) return Fail(error);
  Output file;
  const bool ok = Send(sql, [&](const Result& result) {
    const ExecStatusType status = PQresultStatus(result.get());
    if (status != PGRES_TUPLES_OK && status != PGRES_COPY_OUT) return ShowResult(result, {});
    if (file.is_standard() && error.empty()) error = file.Redirect(target);
    std::swap(output_, file);
    const bool shown = ShowResult(result, {});
    std::swap(output_, file);
    return shown;
  });
  if (error.empty()) error = file.Close();
  return error.empty() ? ok : Fail(error);
}

bool ShellSession::Send(const std::string& sql, const std::function<bool(const Result&)>& show) {
  const auto start = std::chrono::steady_clock::now();
  const std::string echo = variables_.Find("ECHO").value_or("");
  if (echo == "queries") Output().Write(sql + "\n");
  connection_.SetErrorDetail(variables_.Find("VERBOSITY").value_or(""),
                             variables_.Find("SHOW_CONTEXT").value_or(""));
  last_sql_ = sql;
  last_tag_.clear();
  tag_hidden_ = false;
  copies_read_ = 0;
  bool savepoint = false;
  bool ok = IsCutByNul(sql) ? Fail("the statement contains a NUL byte") : Prepare(sql, &savepoint);
  if (ok) {
    connection_.Run(sql, [&](const Result& result) { ok = show(result) && ok; });
    if (CancelOnInterrupt::fired()) StopScripts();
  }
  if (!ok && copy_file_ == nullptr) SkipCopyData(CountCopiesFromStdin(sql) - copies_read_);
  if (savepoint) EndSavepoint();
  if (!ok && echo == "errors") Fail("STATEMENT:  " + sql);
  if (timing_) {
    const std::chrono::duration<double, std::milli> elapsed =
        std::chrono::steady_clock::now() - start;
    std::fputs((FormatTiming(elapsed.count()) + "\n").c_str(), stdout);
  }
  ShowNotifications();
  CheckConnection();
  return ok;
}

bool ShellSession::ShowResult(const Result& result, const OnRows& on_rows) {
  const ExecStatusType status = PQresultStatus(result.get());
  const bool shows_tags = !print_.table.tuples_only && !variables_.IsOn("QUIET");
  switch (status) {
    case PGRES_TUPLES_OK:
    case PGRES_COMMAND_OK: {
      last_tag_ = PQcmdStatus(result.get());
      const bool rows = status == PGRES_TUPLES_OK;
      if (rows && on_rows) return on_rows(result.get());
      if (rows) ShowTable(TableOf(result.get()));
      const bool hidden = std::exchange(tag_hidden_, false) || (rows && !HasTagToShow(last_tag_));
      if (shows_tags && !hidden) output_.Write(last_tag_ + "\n");
      return true;
    }
    case PGRES_EMPTY_QUERY:
      return true;
    case PGRES_COPY_IN:
      return TakeCopyIn();
    case PGRES_COPY_OUT:
      return GiveCopyOut();
    default:
      break;
  }
  if (char* const verbose =
          PQresultVerboseErrorMessage(result.get(), PQERRORS_VERBOSE, PQSHOW_CONTEXT_ALWAYS)) {
    last_error_ = verbose;
    PQfreemem(verbose);
  }
  const std::string message = PQresultErrorMessage(result.get());
  return Fail(message.empty() ? PQerrorMessage(connection_.raw()) : message.c_str());
}

void ShellSession::SkipCopyData(int copies) {
  // At a terminal, the user waits for the prompt before typing the data.
  if (copies <= 0 || (interactive_ && script_ == nullptr)) return;
  (script_ != nullptr ? script_ : StandardInput())->SkipCopyData(copies);
}

bool ShellSession::TakeCopyIn() {
  ++copies_read_;
  PGconn* const conn = connection_.raw();
  if (copy_file_ != nullptr) return SendFile(conn, copy_file_->file(), copy_file_->bytes());
  if (interactive_ && script_ == nullptr) {
    Remark(
        "Enter data to be copied followed by a newline.\n"
        "End with a backslash and a period on a line by itself, or an EOF signal.");
  }
  return SendLines(conn, script_ != nullptr ? script_ : StandardInput(), &line_);
}

bool ShellSession::GiveCopyOut() {
  tag_hidden_ = copy_file_ == nullptr;
  return ReceiveData(connection_.raw(), tag_hidden_ ? output_.file() : copy_file_->file()) ||
         Fail("the copied data could not be written");
}

bool ShellSession::RunCopy(const CopyCommand& copy) {
  if (copy.from_process && script_ != nullptr && script_ != StandardInput()) {
    LineSource* const script = std::exchange(script_, nullptr);
    const int line = line_;
    const bool ok = RunSql(copy.Sql());
    script_ = script;
    line_ = line;
    return ok;
  }
  if (copy.to_process) {
    Output redirected = std::exchange(output_, Output());
    const bool ok = RunSql(copy.Sql());
    output_ = std::move(redirected);
    return ok;
  }
  if (copy.file.empty()) return RunSql(copy.Sql());
  // Opened before the server is asked, so that a typing error changes nothing.
  CopyFile file;
  const std::string error = file.Open(copy);
  if (!error.empty()) return Fail(error);
  copy_file_ = &file;
  const bool ok = RunSql(copy.Sql());
  copy_file_ = nullptr;
  const std::string unfinished = file.Close();
  return unfinished.empty() ? ok : Fail(unfinished);
}

void ShellSession::ShowNotifications() {
  PQconsumeInput(connection_.raw());
  while (PGnotify* notify = PQnotifies(connection_.raw())) {
    const std::string payload =
        notify->extra[0] == '\0' ? "" : fmt::format(" with payload \"{}\"", notify->extra);
    output_.Write(
        fmt::format("Asynchronous notification \"{}\"{} received from server process with PID "
                    "{}.\n",
                    notify->relname, payload, notify->be_pid));
    PQfreemem(notify);
  }
}

void ShellSession::CheckConnection() {
  if (!connection_.lost()) return;
  if (!interactive_) {
    lost_ = true;
    Fail("connection to server was lost");
    return;
  }
  // The rest of a script needs the lost session's transaction, role and settings.
  if (include_depth_ > 0) return StopScripts();
  std::fputs("The connection to the server was lost. Attempting reset: ", stderr);
  const bool again = connection_.Reset();
  std::fputs(again ? "Succeeded.\n" : "Failed.\n", stderr);
}

}  // namespace steno::shell
