// FROM: its members with the names that tell them apart from those of the queries around.
#include <algorithm>
#include <charconv>
#include <utility>

#include "sql/binder/expr/bind_json.h"
#include "sql/catalog/stored_query.h"
#include "sql/deparse/query_printer.h"
#include "sql/expr/function.h"
#include "sql/parser/parser.h"

namespace steno::sql {

static void TakeJoinAliases(const ast::TableRef& ref, std::vector<std::string>* taken) {
  if (ref.kind != ast::TableRefKind::kJoin) return;
  if (!ref.alias.name.empty()) taken->push_back(ref.alias.name);
  TakeJoinAliases(*ast::As<ast::Join>(ref).left, taken);
  TakeJoinAliases(*ast::As<ast::Join>(ref).right, taken);
}

void QueryPrinter::NameTables(const TableRefs& from) {
  columns_.Assign(from);
  for (const ast::TableRefPtr& ref : from) TakeJoinAliases(*ref, &taken_);
  std::map<std::string, int> counts;
  for (const std::string& name : taken_) counts[name] = 0;
  for (const ast::TableRef* const ref : MembersOfFrom(from)) {
    const auto member = log_.members.find(ref);
    complete_ = complete_ && member != log_.members.end();
    if (!complete_) return;
    const std::string& wanted = member->second.alias;
    std::string name = wanted;
    while (!counts.try_emplace(name, 0).second) {
      name = wanted + "_" + std::to_string(++counts[wanted]);
    }
    aliases_[ref] = name;
    taken_.push_back(std::move(name));
    here_.insert(ref);
  }
}

void QueryPrinter::From(const TableRefs& from, std::string_view word) {
  if (from.empty()) return;
  Clause(word, 2);
  Lines(from.size(), [&](size_t i) { Table(*from[i]); });
}

void QueryPrinter::Table(const ast::TableRef& ref) {
  switch (ref.kind) {
    case ast::TableRefKind::kTable:
      return Relation(ast::As<ast::TableName>(ref));
    case ast::TableRefKind::kSubquery: {
      const auto& subquery = ast::As<ast::SubqueryRef>(ref);
      Add(subquery.lateral ? "LATERAL (" : "(");
      Query(*subquery.query, {});
      out_ += ')';
      return Alias(ref, /*always=*/true, !ref.alias.columns.empty(), /*typed=*/false);
    }
    case ast::TableRefKind::kFunction:
      return Function(ast::As<ast::FunctionRef>(ref));
    case ast::TableRefKind::kJoin:
      return Join(ast::As<ast::Join>(ref));
  }
}

void QueryPrinter::Relation(const ast::TableName& ref) {
  if (ref.only) out_ += "ONLY ";
  const auto member = log_.members.find(&ref);
  if (member == log_.members.end()) {
    complete_ = false;
    return;
  }
  bool columns = !ref.alias.columns.empty();
  if (ref.name.schema == kByIdSchema) {
    const std::string& id = ref.name.name;
    uint32_t oid = 0;
    std::from_chars(id.data(), id.data() + id.size(), oid);
    out_ += names_.NameOf(TypeId::kRegClass, oid).value_or(id);
    columns = columns && std::ranges::any_of(member->second.columns, &QueryLog::Column::renamed);
  } else {
    out_ += QuoteIdentifier(ref.name.name);  // of WITH
  }
  const bool renamed = aliases_[&ref] != member->second.alias;
  Alias(ref, renamed || !ref.alias.name.empty(), columns, /*typed=*/false);
  if (!ref.sample.has_value()) return;
  Add(" TABLESAMPLE ", ref.sample->method.back(), " (");
  for (const ast::ExprPtr& argument : ref.sample->args) Written(*argument, true);
  out_ += ')';
  if (ref.sample->repeatable == nullptr) return;
  out_ += " REPEATABLE (";
  Written(*ref.sample->repeatable, true);
  out_ += ')';
}

void QueryPrinter::Alias(const ast::TableRef& ref, bool always, bool columns, bool typed) {
  const auto member = log_.members.find(&ref);
  if (!complete_ || member == log_.members.end()) return;
  const std::vector<QueryLog::Column>& own = member->second.columns;
  const ast::Names& names = columns_.Of(ref);
  columns = columns || !std::ranges::equal(names, own, {}, {}, &QueryLog::Column::name);
  if (always || columns) Add(" ", QuoteIdentifier(aliases_[&ref]));
  if (!columns || names.empty()) return;
  for (size_t i = 0; i < names.size(); ++i) {
    Add(i == 0 ? "(" : ", ", QuoteIdentifier(names[i]));
    if (typed) Add(" ", NameOfType(own[i].type));
  }
  out_ += ')';
}

// Some calls are taken apart when they are bound: their arguments alone are known then.
void QueryPrinter::Call(const ast::Expr& call) {
  const auto bound = log_.exprs.find(&call);
  if (bound != log_.exprs.end() || call.kind != ast::ExprKind::kFunctionCall) {
    return Print(*BoundOf(call), true);
  }
  const auto& function = ast::As<ast::FunctionCall>(call);
  const bool arrays = function.name.back() == "unnest";
  ExprList args;
  for (const ast::FunctionCall::Argument& arg : function.args) args.push_back(BoundOf(*arg.value));
  // Only the bare name takes several arrays.
  if (const auto all = FindFunctions(function.name.back());
      !all.empty() && (!arrays || args.size() == 1))
    out_ += PrefixOf(*all[0], args);
  Add(arrays ? "UNNEST" : QuoteIdentifier(function.name.back()), "(");
  for (size_t i = 0; i < function.args.size(); ++i) {
    if (i > 0) out_ += ", ";
    Written(*function.args[i].value, true);
  }
  out_ += ')';
}

void QueryPrinter::Function(const ast::FunctionRef& ref) {
  const auto is_lateral = [this](const ast::FunctionRef::Member& member) {
    const auto bound = log_.exprs.find(member.call.get());
    if (bound != log_.exprs.end()) return UsesMembers(*bound->second, here_, log_);
    if (member.call->kind != ast::ExprKind::kFunctionCall) return false;
    return std::ranges::any_of(ast::As<ast::FunctionCall>(*member.call).args,
                               [this](const ast::FunctionCall::Argument& argument) {
                                 return UsesMembers(*BoundOf(*argument.value), here_, log_);
                               });
  };
  if (ref.lateral || std::ranges::any_of(ref.members, is_lateral)) out_ += "LATERAL ";
  const std::vector<ast::ColumnDefinition>& typed =
      ref.columns.empty() ? ref.members[0].columns : ref.columns;
  const bool single = ref.members.size() == 1 && (typed.empty() || !ref.ordinality);
  if (!single) out_ += "ROWS FROM(";
  for (const ast::FunctionRef::Member& member : ref.members) {
    if (&member != &ref.members[0]) out_ += ", ";
    Call(*member.call);
    if (single || member.columns.empty()) continue;
    for (const ast::ColumnDefinition& column : member.columns) {
      Add(&column == &member.columns[0] ? " AS (" : ", ", QuoteIdentifier(column.name), " ",
          NameOfType(log_.defined_columns.at(&column)));
    }
    out_ += ')';
  }
  if (!single) out_ += ')';
  if (ref.ordinality) out_ += " WITH ORDINALITY";
  // JSON_TABLE names its columns itself.
  const bool columns = !IsJsonTable(*ref.members[0].call) || !ref.alias.columns.empty();
  Alias(ref, /*always=*/true, columns, single && !typed.empty());
}

void QueryPrinter::Join(const ast::Join& join) {
  static constexpr std::string_view kWords[] = {" JOIN ", " LEFT JOIN ", " RIGHT JOIN ",
                                                " FULL JOIN ", " CROSS JOIN "};
  const auto merged = log_.merged.find(&join);
  const bool has_using = merged != log_.merged.end() && !merged->second.empty();
  const bool plain = join.on == nullptr && !has_using;
  const auto type =
      plain && join.type == ast::Join::Type::kInner ? ast::Join::Type::kCross : join.type;
  const bool has_alias = !join.alias.name.empty();
  has_alias ? Add("(") : Open();
  Table(*join.left);
  Clause(kWords[static_cast<int>(type)], kItemIndent);
  const bool group = style_.pretty && join.right->kind == ast::TableRefKind::kJoin;
  if (group) out_ += '(';
  Table(*join.right);
  if (group) out_ += ')';
  if (has_using) {
    out_ += " USING (";
    Names(merged->second);
    out_ += ')';
    if (!join.using_alias.empty()) Add(" AS ", QuoteIdentifier(join.using_alias));
  } else if (join.on != nullptr) {
    out_ += " ON ";
    Open();
    Written(*join.on, false);
    Close();
  } else if (type != ast::Join::Type::kCross) {
    out_ += " ON TRUE";
  }
  if (!has_alias) return Close();
  Add(") ", QuoteIdentifier(join.alias.name));
  if (join.alias.columns.empty()) return;
  out_ += '(';
  Names(join.alias.columns);
  out_ += ')';
}

}  // namespace steno::sql
