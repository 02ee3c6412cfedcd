// RAISE and ASSERT.
#include <utility>

#include "sql/plpgsql/interpreter.h"
#include "sql/plpgsql/parser.h"
#include "sql/types/errors.h"

namespace steno::sql::plpgsql {
namespace {

std::string Upper(std::string text) {
  for (char& c : text) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
  return text;
}

SqlError OptionTwice(const std::string& name) {
  return errors::SyntaxError("RAISE option already specified: " + Upper(name), 0);
}

}  // namespace

Task<SqlStatus> Interpreter::FormatMessage(const Statement* s, SqlError* error) {
  size_t next = 0;
  for (size_t i = 0; i < s->format.size(); ++i) {
    const char c = s->format[i];
    if (c != '%') {
      error->message += c;
    } else if (i + 1 < s->format.size() && s->format[i + 1] == '%') {
      error->message += '%';
      ++i;
    } else {
      bool is_null = false;
      CO_ASSIGN_OR_RETURN(const std::string text, co_await Text(&s->arguments[next++], &is_null));
      error->message += is_null ? "<NULL>" : text;
    }
  }
  co_return SqlStatus();
}

Task<SqlStatus> Interpreter::AddOptions(const Statement* s, SqlError* error, bool* has_message) {
  for (const Option& option : s->options) {
    bool is_null = false;
    CO_ASSIGN_OR_RETURN(std::string text, co_await Text(&option.value, &is_null));
    if (is_null) {
      co_return errors::Make(sqlstate::kNullValueNotAllowed,
                             "RAISE statement option cannot be null");
    }
    if (option.name == "errcode") {
      if (!error->sqlstate.empty()) co_return OptionTwice(option.name);
      std::vector<std::string> states = StatesOf("'" + text + "'");
      if (states.empty()) states = StatesOf(text);
      if (states.empty()) {
        co_return errors::Make(sqlstate::kUndefinedObject,
                               "unrecognized exception condition \"" + text + "\"");
      }
      error->sqlstate = states[0];
      if (!*has_message) error->message = std::move(text);
      continue;
    }
    if (option.name == "message") {
      if (*has_message) co_return OptionTwice(option.name);
      *has_message = true;
      error->message = std::move(text);
      continue;
    }
    const std::pair<std::string_view, std::string*> fields[] = {
        {"detail", &error->detail},     {"hint", &error->hint},
        {"column", &error->column},     {"constraint", &error->constraint},
        {"datatype", &error->datatype}, {"table", &error->table},
        {"schema", &error->schema}};
    for (const auto& [name, field] : fields) {
      if (name == option.name) *field = std::move(text);
    }
  }
  co_return SqlStatus();
}

Task<SqlStatus> Interpreter::RunRaise(const Statement* s) {
  if (s->level.empty()) {
    if (!handled_.empty()) {
      SqlError again = handled_.back();
      // Its way up begins anew.
      again.context.clear();
      co_return again;
    }
    co_return errors::Make("0Z002",
                           "RAISE without parameters cannot be used outside an exception handler");
  }
  SqlError error;
  bool has_message = s->has_format;
  if (!s->name.empty()) {
    error.sqlstate = StatesOf(s->name)[0];
    error.message = s->name[0] == '\'' ? error.sqlstate : s->name;
  }
  SqlStatus made = co_await FormatMessage(s, &error);
  CO_RETURN_IF_ERROR(made);
  made = co_await AddOptions(s, &error, &has_message);
  CO_RETURN_IF_ERROR(made);
  const bool fails = s->level == "exception";
  if (error.sqlstate.empty()) {
    error.sqlstate = fails ? "P0001" : s->level == "warning" ? "01000" : "00000";
  }
  if (error.message.empty() && !has_message) error.message = error.sqlstate;
  if (fails) co_return error;
  error.context = Where();
  const std::string outer = host_.OuterContext();
  if (!outer.empty()) error.context += "\n" + outer;
  host_.Notice(Upper(s->level), error);
  co_return SqlStatus();
}

Task<SqlStatus> Interpreter::RunAssert(const Statement* s) {
  if (!host_.ChecksAsserts()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const bool holds, co_await Condition(&s->sql));
  if (holds) co_return SqlStatus();
  std::string message = "assertion failed";
  if (!s->arguments.empty()) {
    bool is_null = false;
    CO_ASSIGN_OR_RETURN(std::string text, co_await Text(&s->arguments[0], &is_null));
    if (!is_null) message = std::move(text);
  }
  co_return errors::Make("P0004", std::move(message));
}

}  // namespace steno::sql::plpgsql
