// Statements that run queries, return values or raise errors.
#include <algorithm>
#include <map>

#include "sql/plpgsql/statement_parser.h"
#include "sql/types/errors.h"

namespace steno::sql::plpgsql {
namespace {

bool IsLevel(const Token& token) {
  constexpr std::string_view kLevels[] = {"debug", "log", "info", "notice", "warning", "exception"};
  return token.kind == Token::Kind::kWord && std::ranges::count(kLevels, token.text) > 0;
}

// So many values does the format of RAISE want.
size_t PlacesIn(std::string_view format) {
  size_t places = 0;
  for (size_t i = 0; i < format.size(); ++i) {
    if (format[i] != '%') continue;
    if (i + 1 < format.size() && format[i + 1] == '%') {
      ++i;
    } else {
      ++places;
    }
  }
  return places;
}

}  // namespace

SqlStatus StatementParser::Using(Statement* out) {
  if (!in_.Take("using")) return {};
  ASSIGN_OR_RETURN(out->arguments, Expressions({"into"}));
  return {};
}

SqlStatus StatementParser::Into(Statement* out) {
  if (!in_.Take("into")) return {};
  out->strict = in_.Take("strict");
  ASSIGN_OR_RETURN(out->targets, Targets());
  return {};
}

SqlStatus StatementParser::Return(Statement* out) {
  const Token begin = in_.Next();
  if (in_.Take("next")) {
    out->kind = Kind::kReturnNext;
    if (!signature_.returns_set) {
      return errors::DatatypeMismatch("cannot use RETURN NEXT in a non-SETOF function")
          .At(begin.position);
    }
    return ReturnValue(out);
  }
  if (!in_.Take("query")) {
    out->kind = Kind::kReturn;
    return ReturnValue(out);
  }
  out->kind = Kind::kReturnQuery;
  if (!signature_.returns_set) {
    return errors::DatatypeMismatch("cannot use RETURN QUERY in a non-SETOF function")
        .At(begin.position);
  }
  out->flag = in_.Take("execute");
  ASSIGN_OR_RETURN(out->sql, out->flag ? Expression({"using"}) : Expression({}));
  out->sql.is_expression = out->flag;
  if (out->flag) RETURN_IF_ERROR(Using(out));
  return Semicolon();
}

// The value is a variable as it is, so that a row need not be taken apart, or an expression.
SqlStatus StatementParser::ReturnValue(Statement* out) {
  const Token first = in_.Peek();
  const bool needs_value =
      signature_.returns_value && (out->kind == Kind::kReturnNext || !signature_.returns_set);
  if (first.IsSymbol(";")) {
    if (needs_value) {
      return errors::SyntaxError("missing expression at or near \";\"", first.position);
    }
    return Semicolon();
  }
  if (!needs_value) {
    const std::string_view what =
        out->kind == Kind::kReturnNext
            ? "RETURN NEXT cannot have a parameter in function with OUT parameters"
        : signature_.returns_set ? "RETURN cannot have a parameter in function returning set"
                                 : "RETURN cannot have a parameter in function returning void";
    SqlError error = errors::DatatypeMismatch(std::string(what)).At(first.position);
    if (signature_.returns_set) error.hint = "Use RETURN NEXT or RETURN QUERY.";
    return error;
  }
  if (first.is_name() && in_.Peek(1).IsSymbol(";")) {
    out->variable = out_.Find(scope_, first.text);
    if (out->variable >= 0) {
      in_.Next();
      return Semicolon();
    }
  }
  ASSIGN_OR_RETURN(out->sql, Expression({}));
  return Semicolon();
}

SqlStatus StatementParser::Raise(Statement* out) {
  out->kind = Kind::kRaise;
  in_.Next();
  out->level = "exception";
  if (in_.TakeSymbol(";")) {
    out->level.clear();  // the error that is being handled, again
    return {};
  }
  if (IsLevel(in_.Peek())) out->level = in_.Next().text;
  const Token next = in_.Peek();
  if (next.kind == Token::Kind::kString) {
    RETURN_IF_ERROR(RaiseFormat(out));
  } else if (in_.Take("sqlstate")) {
    if (in_.Peek().kind != Token::Kind::kString) return in_.Unexpected();
    out->name = "'" + in_.Next().text + "'";
    if (StatesOf(out->name).empty()) {
      return errors::SyntaxError("invalid SQLSTATE code", next.position);
    }
  } else if (next.is_name() && !next.Is("using")) {
    out->name = in_.Next().text;
    if (StatesOf(out->name).empty()) {
      return errors::Make(sqlstate::kUndefinedObject,
                          "unrecognized exception condition \"" + out->name + "\"")
          .At(next.position);
    }
  }
  if (in_.Take("using")) RETURN_IF_ERROR(RaiseOptions(out));
  return Semicolon();
}

SqlStatus StatementParser::RaiseFormat(Statement* out) {
  const Token format = in_.Next();
  out->format = format.text;
  out->has_format = true;
  if (in_.TakeSymbol(",")) {
    ASSIGN_OR_RETURN(out->arguments, Expressions({"using"}));
  }
  const size_t places = PlacesIn(out->format);
  if (places == out->arguments.size()) return {};
  return errors::SyntaxError(places < out->arguments.size()
                                 ? "too many parameters specified for RAISE"
                                 : "too few parameters specified for RAISE",
                             0);
}

SqlStatus StatementParser::RaiseOptions(Statement* out) {
  constexpr std::string_view kOptions[] = {"errcode",    "message",  "detail", "hint",  "column",
                                           "constraint", "datatype", "table",  "schema"};
  do {
    const Token name = in_.Next();
    if (name.kind != Token::Kind::kWord || std::ranges::count(kOptions, name.text) == 0) {
      return errors::SyntaxError(
          "unrecognized RAISE statement option at or near \"" + name.text + "\"", name.position);
    }
    if (!in_.TakeSymbol("=")) RETURN_IF_ERROR(in_.ExpectSymbol(":="));
    const Token begin = in_.Peek();
    const std::string_view value =
        in_.Until([](const Token& token) { return token.IsSymbol(",") || token.IsSymbol(";"); });
    if (value.empty()) return in_.Unexpected();
    out->options.push_back({name.text, MakeSql(begin, std::string(value), true)});
  } while (in_.TakeSymbol(","));
  return {};
}

SqlStatus StatementParser::Assert(Statement* out) {
  out->kind = Kind::kAssert;
  in_.Next();
  ASSIGN_OR_RETURN(std::vector<Sql> parts, Expressions({}));
  if (parts.size() > 2) return in_.Unexpected();
  out->sql = std::move(parts[0]);
  if (parts.size() == 2) out->arguments.push_back(std::move(parts[1]));
  return Semicolon();
}

SqlStatus StatementParser::Perform(Statement* out) {
  out->kind = Kind::kPerform;
  in_.Next();
  ASSIGN_OR_RETURN(out->sql, Expression({}));
  constexpr std::string_view kSelect = "SELECT ";
  out->sql.text = std::string(kSelect) + out->sql.text;
  out->sql.is_expression = false;
  out->sql.position -= static_cast<int>(kSelect.size());
  return Semicolon();
}

SqlStatus StatementParser::Execute(Statement* out) {
  out->kind = Kind::kExecute;
  in_.Next();
  ASSIGN_OR_RETURN(out->sql, Expression({"into", "using"}));
  // Either may come first.
  RETURN_IF_ERROR(Into(out));
  RETURN_IF_ERROR(Using(out));
  if (out->targets.empty()) RETURN_IF_ERROR(Into(out));
  return Semicolon();
}

// A statement of SQL, out of which INTO is taken. Blanks stand in its place, so that what comes
// behind is where it was written.
SqlStatus StatementParser::PlainSql(Statement* out) {
  out->kind = Kind::kSql;
  const Token first = in_.Peek();
  std::string text;
  size_t from = first.begin;
  size_t end = first.begin;
  Token before;
  while (!in_.Peek().IsSymbol(";")) {
    if (in_.AtEnd()) return in_.Unexpected();
    const Token token = in_.Peek();
    const bool into = token.Is("into") && !before.Is("insert") && !before.Is("merge");
    if (into && !out->targets.empty()) {
      return errors::SyntaxError("INTO specified more than once", token.position);
    }
    if (into) {
      text += in_.text().substr(from, token.begin - from);
      RETURN_IF_ERROR(Into(out));
      from = in_.Peek().begin;
      text.append(from - token.begin, ' ');
      end = std::max(end, from);
      continue;
    }
    before = in_.Next();
    end = before.end;
  }
  if (end > from) text += in_.text().substr(from, end - from);
  while (text.ends_with(' ')) text.pop_back();
  out->sql = MakeSql(first, std::move(text), false);
  return Semicolon();
}

// Its arguments are also where the procedure's results go.
SqlStatus StatementParser::Call(Statement* out) {
  const size_t begin = in_.at();
  in_.Until([](const Token& token) { return token.IsSymbol("(") || token.IsSymbol(";"); });
  if (in_.TakeSymbol("(") && !in_.Peek().IsSymbol(")")) {
    do {
      const bool named = in_.Peek(1).IsSymbol("=>") || in_.Peek(1).IsSymbol(":=");
      out->items.push_back(named ? in_.Next().text : "");
      if (named) in_.Next();
      const auto ends = [](const Token& token) {
        return token.IsSymbol(",") || token.IsSymbol(")") || token.IsSymbol(";");
      };
      SqlResult<Target> target = ReadTarget();
      const bool whole = target.has_value() && target->parts.empty() && ends(in_.Peek());
      out->targets.push_back(whole ? *std::move(target) : Target());
      in_.Until(ends);
    } while (in_.TakeSymbol(","));
  }
  in_.GoTo(begin);
  const Token first = in_.Peek();
  const std::string_view text = in_.Until([](const Token& token) { return token.IsSymbol(";"); });
  out->kind = Kind::kCall;
  out->sql = MakeSql(first, std::string(text), false);
  return Semicolon();
}

SqlStatus StatementParser::Diagnostics(Statement* out) {
  out->kind = Kind::kGetDiagnostics;
  in_.Next();
  out->flag = in_.Take("stacked");
  if (!out->flag) in_.Take("current");
  RETURN_IF_ERROR(in_.Expect("diagnostics"));
  do {
    ASSIGN_OR_RETURN(out->targets.emplace_back(), ReadTarget());
    if (!in_.TakeSymbol("=")) RETURN_IF_ERROR(in_.ExpectSymbol(":="));
    const Token item = in_.Next();
    constexpr std::string_view kCurrent[] = {"row_count", "pg_context"};
    constexpr std::string_view kStacked[] = {
        "returned_sqlstate", "message_text",         "pg_exception_detail", "pg_exception_hint",
        "column_name",       "pg_exception_context", "constraint_name",     "pg_datatype_name",
        "table_name",        "schema_name"};
    const bool current = std::ranges::count(kCurrent, item.text) > 0;
    const bool stacked = std::ranges::count(kStacked, item.text) > 0;
    if (!current && !stacked) {
      return errors::SyntaxError(
          "unrecognized GET DIAGNOSTICS item at or near \"" + item.text + "\"", item.position);
    }
    if (current == out->flag) {
      return errors::SyntaxError("diagnostics item " + item.text + " is not allowed in GET " +
                                     (out->flag ? "STACKED" : "CURRENT") + " DIAGNOSTICS",
                                 item.position);
    }
    out->items.push_back(item.text);
  } while (in_.TakeSymbol(","));
  return Semicolon();
}

SqlStatus StatementParser::CursorName(Statement* out) {
  const Token name = in_.Peek();
  ASSIGN_OR_RETURN(const std::string text, in_.Name());
  out->variable = out_.Find(scope_, text);
  if (out->variable >= 0) return {};
  return errors::SyntaxError("\"" + text + "\" is not a known variable", name.position);
}

// Puts named arguments into the order of the cursor's parameters.
SqlStatus StatementParser::CursorArguments(int cursor, std::vector<Sql>* out) {
  const Variable& declared = out_.variables[static_cast<size_t>(cursor)];
  const auto name_of = [this](int variable) {
    return out_.variables[static_cast<size_t>(variable)].name;
  };
  std::map<size_t, Sql> by_place;
  do {
    const Token first = in_.Peek();
    size_t place = by_place.size();
    if (in_.Peek(1).IsSymbol(":=") || in_.Peek(1).IsSymbol("=>")) {
      place = static_cast<size_t>(std::ranges::find(declared.parameters, first.text, name_of) -
                                  declared.parameters.begin());
      if (place == declared.parameters.size()) {
        return errors::SyntaxError(
            "cursor \"" + declared.name + "\" has no argument named \"" + first.text + "\"",
            first.position);
      }
      in_.Next();
      in_.Next();
    }
    ASSIGN_OR_RETURN(Sql value, Expression({",", ")"}));
    if (!by_place.emplace(place, std::move(value)).second) {
      return errors::SyntaxError("value for parameter \"" + name_of(declared.parameters[place]) +
                                     "\" of cursor \"" + declared.name +
                                     "\" specified more than once",
                                 first.position);
    }
  } while (in_.TakeSymbol(","));
  if (by_place.rbegin()->first >= by_place.size()) {
    return errors::SyntaxError("not enough arguments for cursor \"" + declared.name + "\"",
                               in_.Peek().position);
  }
  for (auto& [place, value] : by_place) out->push_back(std::move(value));
  return {};
}

SqlStatus StatementParser::Open(Statement* out) {
  out->kind = Kind::kOpen;
  in_.Next();
  RETURN_IF_ERROR(CursorName(out));
  in_.Take("no");
  in_.Take("scroll");
  if (in_.Take("for")) {
    out->flag = in_.Take("execute");
    ASSIGN_OR_RETURN(out->sql, out->flag ? Expression({"using"}) : Expression({}));
    out->sql.is_expression = out->flag;
    RETURN_IF_ERROR(Using(out));
  } else if (in_.TakeSymbol("(") && !in_.TakeSymbol(")")) {
    RETURN_IF_ERROR(CursorArguments(out->variable, &out->arguments));
    RETURN_IF_ERROR(in_.ExpectSymbol(")"));
  }
  return Semicolon();
}

// FETCH [direction] [FROM | IN] cursor INTO targets, and MOVE.
SqlStatus StatementParser::Fetch(Statement* out) {
  const bool moves = in_.Next().Is("move");
  out->kind = moves ? Kind::kMove : Kind::kFetch;
  constexpr std::string_view kPlain[] = {"next", "prior", "first", "last"};
  constexpr std::string_view kCounted[] = {"absolute", "relative", "forward", "backward"};
  const Token first = in_.Peek();
  const bool named = in_.Peek(1).IsSymbol(";") || in_.Peek(1).Is("into");
  out->direction = "next";
  if (!named && std::ranges::count(kPlain, first.text) > 0) {
    out->direction = in_.Next().text;
  } else if (!named && !first.Is("from") && !first.Is("in")) {
    out->direction = std::ranges::count(kCounted, first.text) > 0 ? in_.Next().text : "forward";
    if (moves && in_.Take("all")) {
      out->sql = MakeSql(first, std::to_string(INT64_MAX), true);
    } else if (!in_.Peek().Is("from") && !in_.Peek().Is("in")) {
      ASSIGN_OR_RETURN(out->sql, Expression({"from", "in"}));
    }
  }
  if (!in_.Take("from")) in_.Take("in");
  RETURN_IF_ERROR(CursorName(out));
  if (!moves) {
    if (!in_.Peek().Is("into")) return in_.Unexpected();
    RETURN_IF_ERROR(Into(out));
  }
  return Semicolon();
}

}  // namespace steno::sql::plpgsql
