#include "sql/redact/secret_flow.h"

#include <algorithm>
#include <type_traits>
#include <utility>
#include <vector>

#include "sql/parser/tree_walk.h"
#include "sql/redact/secret_words.h"

namespace steno::sql {
namespace {

// After so many steps from one subquery to another, all subqueries count as sources of the secret.
constexpr int kFlowRoundsMax = 8;

struct QueryOutput {
  const ast::Expr* expr;
  std::string label;
};
// One for each SELECT of a set operation, and each row of VALUES.
using OutputRows = std::vector<std::vector<QueryOutput>>;

void AddOutputs(const std::vector<ast::SelectItem>& items, OutputRows* rows) {
  std::vector<QueryOutput>& row = rows->emplace_back();
  for (const ast::SelectItem& item : items) row.push_back({item.expr.get(), item.label});
}

void AddOutputs(const ast::QueryBody& body, OutputRows* rows) {
  switch (body.kind) {
    case ast::QueryBodyKind::kSelect:
      return AddOutputs(ast::As<ast::Select>(body).items, rows);
    case ast::QueryBodyKind::kNested:
      return AddOutputs(*ast::As<ast::NestedQuery>(body).query->body, rows);
    case ast::QueryBodyKind::kSetOperation:
      AddOutputs(*ast::As<ast::SetOperation>(body).left, rows);
      return AddOutputs(*ast::As<ast::SetOperation>(body).right, rows);
    case ast::QueryBodyKind::kValues:
      for (const ast::ExprList& values : ast::As<ast::Values>(body).rows) {
        std::vector<QueryOutput>& row = rows->emplace_back();
        for (const ast::ExprPtr& value : values) {
          row.push_back({value.get(), "column" + std::to_string(row.size() + 1)});
        }
      }
  }
}

OutputRows OutputsOf(const ast::Query& query) {
  OutputRows rows;
  AddOutputs(*query.body, &rows);
  return rows;
}

OutputRows OutputsOf(const ast::Statement& statement) {
  using enum ast::StatementKind;
  if (statement.kind == kSelect) return OutputsOf(*ast::As<ast::SelectStatement>(statement).query);
  if (statement.kind == kDeclareCursor) {
    return OutputsOf(*ast::As<ast::DeclareCursorStatement>(statement).query);
  }
  OutputRows rows;
  ast::Visit(statement, [&rows](const auto& node) {
    if constexpr (requires { node.returning; }) AddOutputs(node.returning, &rows);
    if constexpr (requires { node.call; }) rows.push_back({{node.call.get(), ""}});
  });
  return rows;
}

bool IsStarOutput(const QueryOutput& output) {
  const ast::Expr& expr = *output.expr;
  if (expr.kind == ast::ExprKind::kColumnRef) return ast::As<ast::ColumnRef>(expr).star;
  return expr.kind == ast::ExprKind::kIndirection &&
         std::ranges::count(ast::As<ast::Indirection>(expr).steps,
                            ast::Indirection::Step::Type::kStar, &ast::Indirection::Step::type) > 0;
}

// Returns the operands if the expression joins strings.
std::vector<const ast::Expr*> JoinedPieces(const ast::Expr& expr) {
  std::vector<const ast::Expr*> pieces;
  if (expr.kind == ast::ExprKind::kBinaryOp) {
    const auto& op = ast::As<ast::BinaryOp>(expr);
    if (op.op.name == "||") pieces = {op.left.get(), op.right.get()};
  } else if (expr.kind == ast::ExprKind::kTypeCast) {
    pieces = {ast::As<ast::TypeCast>(expr).operand.get()};
  } else if (expr.kind == ast::ExprKind::kFunctionCall) {
    const auto& call = ast::As<ast::FunctionCall>(expr);
    const std::string& name = call.name.back();
    if (name != "format" && name != "replace" && !name.starts_with("concat")) return pieces;
    for (const auto& argument : call.args) pieces.push_back(argument.value.get());
  }
  return pieces;
}

const ast::Literal* AsConstant(const ast::Expr& expr) {
  return expr.kind == ast::ExprKind::kLiteral ? &ast::As<ast::Literal>(expr) : nullptr;
}

bool IsSecretColumn(const QueryOutput& output) {
  return output.expr->kind == ast::ExprKind::kColumnRef && !IsStarOutput(output) &&
         TakesSecrets(ast::As<ast::ColumnRef>(*output.expr).names.back());
}

// As 'smtp_password' in a table of settings.
bool IsKeyOfSecret(const ast::Expr& expr) {
  if (expr.kind == ast::ExprKind::kTypeCast) {
    return IsKeyOfSecret(*ast::As<ast::TypeCast>(expr).operand);
  }
  const ast::Literal* const key = AsConstant(expr);
  return key != nullptr && IsSecretKey(key->text) && HoldsOnlySecrets(key->text);
}

// Whether the condition, which may be null, picks rows by such a key.
bool PicksSecretRows(const ast::ExprPtr& condition) {
  if (condition == nullptr) return false;
  const auto compares = [](const ast::ExprPtr& value, const ast::ExprPtr& key) {
    return AsConstant(*value) == nullptr && IsKeyOfSecret(*key);
  };
  switch (condition->kind) {
    case ast::ExprKind::kBool:
      return std::ranges::any_of(ast::As<ast::BoolExpr>(*condition).args, PicksSecretRows);
    case ast::ExprKind::kBinaryOp: {
      const auto& test = ast::As<ast::BinaryOp>(*condition);
      return test.op.name == "=" &&
             (compares(test.left, test.right) || compares(test.right, test.left));
    }
    case ast::ExprKind::kInList: {
      const auto& test = ast::As<ast::InList>(*condition);
      const auto is_key = [&](const ast::ExprPtr& item) { return compares(test.operand, item); };
      return !test.negated && std::ranges::any_of(test.list, is_key);
    }
    default:
      return false;
  }
}

// Whether the other clauses of an INSERT show that its table has a column for a secret.
bool RevealsSecretColumn(const ast::InsertStatement& insert) {
  OutputRows returned;
  AddOutputs(insert.returning, &returned);
  const auto is_secret = [](const ast::Assignment& one) {
    return std::ranges::any_of(one.columns, TakesSecrets, &ast::TargetColumn::name);
  };
  return std::ranges::any_of(returned[0], IsSecretColumn) ||
         (insert.on_conflict.has_value() &&
          std::ranges::any_of(insert.on_conflict->set, is_secret));
}

// Finds a column, argument or key whose name says that the expression around it handles a secret.
// Conditions and subqueries are examined on their own. So are the calls that take secrets, whose
// results are none.
struct SecretNameFinder : TreeWalk<SecretNameFinder> {
  template <typename T>
  bool Enter(const T& node) {
    if constexpr (std::is_base_of_v<ast::Expr, T>) {
      if (node.kind == ast::ExprKind::kBool || node.kind == ast::ExprKind::kNot) return false;
      examined->insert(&node);
    }
    return true;
  }
  bool Enter(const ast::Query& node) {
    for (const std::vector<QueryOutput>& row : OutputsOf(node)) {
      Note(std::ranges::any_of(row, IsSecretColumn));
    }
    return false;
  }
  bool Enter(const ast::ColumnRef& node) {
    return Note(!node.star && TakesSecrets(node.names.back()));
  }
  bool Enter(const ast::Literal& node) { return Note(IsSecretKey(node.text)); }
  bool Enter(const ast::Indirection::Step& node) { return Note(TakesSecrets(node.field)); }
  bool Enter(const ast::FunctionCall& node) {
    examined->insert(&node);
    return !TakesSecrets(node.name.back());
  }
  bool Note(bool is_secret) {
    found = found || is_secret;
    return true;
  }

  std::set<const ast::Expr*>* examined = nullptr;
  bool found = false;
};

// One walk marks an expression as secret before it descends to it. Names in such an expression make
// the next walk mark the outputs of subqueries that may have these names. Scopes are ignored, which
// can only hide more.
class SecretFinder : public TreeWalk<SecretFinder> {
 public:
  explicit SecretFinder(const RedactOptions* options) : options_(*options) {}

  SecretFlow Run(const ast::Statement& statement) && {
    if (options_.hides_results) MarkOutputs(OutputsOf(statement), {}, /*whole=*/true);
    for (int round = 1;; ++round) {
      const auto before = std::pair(names().size(), any_name_);
      Look(statement);
      if (before == std::pair(names().size(), any_name_)) return std::move(flow_);
      any_name_ = any_name_ || round == kFlowRoundsMax;
    }
  }

  template <typename T>
  bool Enter(const T& node) {
    if constexpr (std::is_base_of_v<ast::Expr, T>) {
      if (!in_secret_ && IsSecret(node)) {
        flow_.has_secret = true;
        return LookAs(/*secret=*/true, node);
      }
    }
    if constexpr (std::is_same_v<T, ast::Query>) {
      // Only the results of a subquery reach the secret, and not its conditions.
      if (in_secret_) {
        MarkOutputs(OutputsOf(node), {}, /*whole=*/true);
        return LookAs(/*secret=*/false, node);
      }
    }
    Inspect(node);
    return true;
  }

 private:
  std::set<std::string>& names() { return flow_.inputs.names; }

  template <typename T>
  bool LookAs(bool secret, const T& node) {
    in_secret_ = secret;
    Look(node);
    in_secret_ = !secret;
    return false;
  }

  bool IsSecret(const ast::Expr& expr) {
    if (marked_.contains(&expr)) return true;
    if (!IsKnownSecret(expr) && !HasSecretName(expr) && !HasSecretText(expr)) return false;
    marked_.insert(&expr);
    return true;
  }

  bool IsKnownSecret(const ast::Expr& expr) const {
    const ast::Literal* const constant = AsConstant(expr);
    return constant != nullptr && options_.is_known_secret &&
           options_.is_known_secret(constant->text);
  }

  bool HasSecretName(const ast::Expr& expr) {
    // A key alone labels nothing.
    if (AsConstant(expr) != nullptr || examined_.contains(&expr)) return false;
    SecretNameFinder finder;
    finder.examined = &examined_;
    finder.Look(expr);
    return finder.found;
  }

  bool HasSecretText(const ast::Expr& expr) {
    if (joined_.contains(&expr)) return false;
    std::string text;
    JoinConstants(expr, &text);
    return !text.empty() && IsSecretText(text);
  }

  void JoinConstants(const ast::Expr& expr, std::string* text) {
    if (const ast::Literal* const constant = AsConstant(expr)) *text += constant->text + ' ';
    for (const ast::Expr* const piece : JoinedPieces(expr)) {
      if (AsConstant(*piece) == nullptr) joined_.insert(piece);
      JoinConstants(*piece, text);
    }
  }

  bool IsWanted(const std::string& name) { return any_name_ || names().contains(name); }
  bool IsAnyWanted(const ast::Names& list) {
    return std::ranges::any_of(list, [this](const std::string& name) { return IsWanted(name); });
  }

  // Returns whether any of the names is that of a secret. These are wanted from now on.
  bool WantSecretNames(const ast::Names& list) {
    bool found = false;
    for (const std::string& name : list) {
      if (!TakesSecrets(name)) continue;
      names().insert(name);
      found = true;
    }
    return found;
  }

  // Whether a column without a label may get a name that a secret uses.
  bool MayHaveWantedName(const ast::Expr& expr) {
    switch (expr.kind) {
      case ast::ExprKind::kColumnRef: {
        const auto& column = ast::As<ast::ColumnRef>(expr);
        return !column.star && IsWanted(column.names.back());
      }
      case ast::ExprKind::kFunctionCall:
        return IsWanted(ast::As<ast::FunctionCall>(expr).name.back());
      case ast::ExprKind::kTypeCast: {
        const auto& cast = ast::As<ast::TypeCast>(expr);
        return IsAnyWanted(cast.type.names) || MayHaveWantedName(*cast.operand);
      }
      case ast::ExprKind::kLiteral:
      case ast::ExprKind::kParameter:
      case ast::ExprKind::kBinaryOp:
        return IsWanted("?column?");
      default:
        return true;
    }
  }

  // `aliases` rename the first columns.
  void MarkOutputs(const OutputRows& rows, const ast::Names& aliases, bool whole) {
    whole = whole || any_name_;
    if (rows.empty() || (!whole && names().empty())) return;
    // A star leaves the positions of the columns unknown.
    const auto has_star = [](const auto& row) { return std::ranges::any_of(row, IsStarOutput); };
    if (std::ranges::any_of(rows, has_star) && (rows.size() > 1 || IsAnyWanted(aliases))) {
      whole = true;
    }
    const auto is_wanted = [&](size_t i) {
      if (i < aliases.size() && IsWanted(aliases[i])) return true;
      if (i >= rows[0].size()) return false;
      const QueryOutput& first = rows[0][i];
      return first.label.empty() ? MayHaveWantedName(*first.expr) : IsWanted(first.label);
    };
    for (const std::vector<QueryOutput>& row : rows) {
      for (size_t i = 0; i < row.size(); ++i) {
        if (whole || is_wanted(i)) marked_.insert(row[i].expr);
      }
    }
  }

  void MarkAssigned(const std::vector<ast::Assignment>& assignments) {
    const auto is_wanted = [this](const ast::TargetColumn& one) { return IsWanted(one.name); };
    for (const ast::Assignment& one : assignments) {
      if (std::ranges::any_of(one.columns, is_wanted)) marked_.insert(one.value.get());
    }
  }

  void MarkInserted(const ast::InsertStatement& insert) {
    if (insert.on_conflict.has_value()) MarkAssigned(insert.on_conflict->set);
    if (insert.source == nullptr) return;
    ast::Names columns;
    for (const ast::TargetColumn& column : insert.columns) columns.push_back(column.name);
    MarkOutputs(OutputsOf(*insert.source), columns, /*whole=*/columns.empty());
  }

  // Marks what a change writes to the columns that it may return to a secret.
  void MarkWritten(const ast::Statement& change) {
    using enum ast::StatementKind;
    if (change.kind == kInsert) MarkInserted(ast::As<ast::InsertStatement>(change));
    if (change.kind == kUpdate) MarkAssigned(ast::As<ast::UpdateStatement>(change).set);
    if (change.kind != kMerge) return;
    for (const ast::MergeWhen& when : ast::As<ast::MergeStatement>(change).whens) {
      MarkAssigned(when.set);
      if (when.insert != nullptr) MarkInserted(*when.insert);
    }
  }

  template <typename T>
  void Inspect(const T& /*node*/) {}

  void Inspect(const ast::Literal& node) {
    (in_secret_ ? flow_.hidden : flow_.shown).insert(node.position);
    if (in_secret_) flow_.values.insert(node.text);
  }
  void Inspect(const ast::Parameter& node) {
    if (in_secret_) flow_.inputs.parameters.insert(node.number);
  }
  void Inspect(const ast::ColumnRef& node) {
    if (!in_secret_) return;
    if (!node.names.empty()) names().insert(node.names.back());
    any_name_ = any_name_ || (node.star && node.names.empty());
  }

  void Inspect(const ast::FunctionCall& node) {
    const std::string& name = node.name.back();
    bool hides_all = TakesSecrets(name);
    const ast::Literal* setting = nullptr;
    if (name == "set_config" && !node.args.empty()) {
      if (node.args[0].name.empty()) setting = AsConstant(*node.args[0].value);
      hides_all = setting == nullptr || IsSecretSetting(setting->text);
    }
    for (const ast::FunctionCall::Argument& argument : node.args) {
      const ast::Literal* const constant = AsConstant(*argument.value);
      if (constant != nullptr && constant == setting) continue;
      const bool is_command =
          TakesCommand(name) && (constant == nullptr || FragmentHandlesSecrets(constant->text));
      if (hides_all || is_command || TakesSecrets(argument.name)) {
        marked_.insert(argument.value.get());
      }
    }
  }

  void Inspect(const ast::SelectItem& node) {
    if (TakesSecrets(node.label)) marked_.insert(node.expr.get());
  }
  void Inspect(const ast::Assignment& node) {
    for (const ast::TargetColumn& column : node.columns) {
      SecretNameFinder finder;
      finder.examined = &examined_;
      finder.Look(column.steps);
      if (finder.found || TakesSecrets(column.name)) marked_.insert(node.value.get());
    }
  }
  void Inspect(const ast::InsertStatement& node) {
    ast::Names columns;
    for (const ast::TargetColumn& column : node.columns) columns.push_back(column.name);
    if (node.source == nullptr) return;
    const bool whole =
        HoldsOnlySecrets(node.table.name) || (columns.empty() && RevealsSecretColumn(node));
    const OutputRows rows = OutputsOf(*node.source);
    if (WantSecretNames(columns) || whole) MarkOutputs(rows, columns, whole);
    if (!node.on_conflict.has_value()) return;
    const auto has_key = [](const std::vector<QueryOutput>& row) {
      return std::ranges::any_of(row, [](const auto& one) { return IsKeyOfSecret(*one.expr); });
    };
    if (HoldsOnlySecrets(node.table.name) || std::ranges::any_of(rows, has_key) ||
        PicksSecretRows(node.on_conflict->where)) {
      MarkAll(node.on_conflict->set);
    }
  }
  // As in a table of settings: ('smtp_password', 'x').
  void Inspect(const ast::Values& node) {
    for (const ast::ExprList& row : node.rows) {
      for (size_t i = 1; i < row.size(); ++i) {
        if (IsKeyOfSecret(*row[i - 1])) marked_.insert(row[i].get());
      }
    }
  }
  void Inspect(const ast::UpdateStatement& node) {
    if (HoldsOnlySecrets(node.table.name) || PicksSecretRows(node.where)) MarkAll(node.set);
  }
  void Inspect(const ast::MergeStatement& node) {
    const bool whole = HoldsOnlySecrets(node.table.name) || PicksSecretRows(node.on);
    for (const ast::MergeWhen& when : node.whens) {
      if (!whole && !PicksSecretRows(when.condition)) continue;
      MarkAll(when.set);
      if (when.insert != nullptr && when.insert->source != nullptr) {
        MarkOutputs(OutputsOf(*when.insert->source), {}, /*whole=*/true);
      }
    }
  }
  void MarkAll(const std::vector<ast::Assignment>& assignments) {
    for (const ast::Assignment& one : assignments) marked_.insert(one.value.get());
  }
  void Inspect(const ast::ColumnDef& node) {
    if (!TakesSecrets(node.name)) return;
    for (const ast::Constraint& one : node.constraints) marked_.insert(one.expr.get());
  }
  void Inspect(const ast::AlterTableAction& node) {
    if (TakesSecrets(node.name)) marked_.insert(node.expr.get());
  }
  void Inspect(const ast::RoutineParameter& node) {
    if (TakesSecrets(node.name)) marked_.insert(node.value.get());
  }

  void Inspect(const ast::CommonTableExpr& node) {
    WantSecretNames(node.columns);
    const OutputRows rows = OutputsOf(*node.statement);
    MarkOutputs(rows, node.columns, IsWanted(node.name));
    if (rows.empty() || (names().empty() && !any_name_)) return;
    const auto is_returned = [this](const QueryOutput& one) {
      return marked_.contains(one.expr) || IsStarOutput(one);
    };
    if (std::ranges::any_of(rows[0], is_returned)) MarkWritten(*node.statement);
  }
  void Inspect(const ast::SubqueryRef& node) {
    WantSecretNames(node.alias.columns);
    MarkOutputs(OutputsOf(*node.query), node.alias.columns, IsWanted(node.alias.name));
  }
  // An alias may stand for a whole row, or rename the columns of a WITH query.
  void Inspect(const ast::TableName& node) {
    if (IsWanted(node.alias.name)) names().insert(node.name.name);
    any_name_ = any_name_ || IsAnyWanted(node.alias.columns);
  }
  void Inspect(const ast::Join& node) {
    any_name_ = any_name_ || IsWanted(node.alias.name) || IsAnyWanted(node.alias.columns);
  }
  void Inspect(const ast::FunctionRef& node) {
    if (names().empty() && !any_name_) return;
    ast::Names columns = node.alias.columns;
    for (const ast::ColumnDefinition& column : node.columns) columns.push_back(column.name);
    for (const ast::FunctionRef::Member& member : node.members) {
      // Only the catalog knows what other functions call their columns.
      const bool is_unnest = member.call->kind == ast::ExprKind::kFunctionCall &&
                             ast::As<ast::FunctionCall>(*member.call).name.back() == "unnest";
      const bool has_known_columns = !node.columns.empty() || (is_unnest && !columns.empty());
      if (!has_known_columns || IsWanted(node.alias.name) || IsAnyWanted(columns)) {
        marked_.insert(member.call.get());
      }
    }
  }

  void Inspect(const ast::ExecuteStatement& node) {
    for (size_t i = 0; i < node.args.size(); ++i) {
      const ast::Literal* const constant = AsConstant(*node.args[i]);
      const bool is_secret =
          options_.executed == nullptr
              ? constant == nullptr || constant->type == ast::Literal::Type::kString
              : options_.executed->parameters.contains(static_cast<int>(i) + 1);
      if (is_secret) marked_.insert(node.args[i].get());
    }
  }

  void Inspect(const ast::CreateRoleStatement& node) { NoteRoleOptions(node.options); }
  void Inspect(const ast::AlterRoleStatement& node) { NoteRoleOptions(node.options); }
  void NoteRoleOptions(const std::vector<ast::Option>& options) {
    if (std::ranges::count(options, "password", &ast::Option::name) > 0) NoteKeyword("password");
  }
  void Inspect(const ast::SubscriptionStatement& node) {
    if (!node.connection.empty()) NoteKeyword("connection");
  }
  void NoteKeyword(std::string_view keyword) {
    flow_.has_secret = true;
    flow_.keyword = keyword;
  }

  void Inspect(const ast::SetStatement& node) { NoteSetting(node.name); }
  void Inspect(const ast::AlterSystemStatement& node) { NoteSetting(node.name); }
  void Inspect(const ast::RoutineStatement& node) { NoteSetClauses(node.options); }
  void NoteSetting(const std::string& name) {
    if (IsSecretSetting(name)) flow_.has_secret = flow_.hides_setting = true;
  }
  void NoteSetClauses(const std::vector<ast::Option>& options) {
    for (const ast::Option& option : options) {
      if (option.name == "set" && option.list.size() > 1 && IsSecretSetting(option.list[0])) {
        flow_.has_secret = true;
        if (flow_.body.empty()) flow_.body = source_;
      }
    }
  }

  // A variable can carry any string of a body to a secret's place.
  void Inspect(const ast::DoStatement& node) {
    if (!HandlesSecrets(node.source)) return;
    flow_.has_secret = true;
    flow_.body = node.source;
  }
  void Inspect(const ast::CreateRoutineStatement& node) {
    source_ = node.source.value_or("");
    NoteSetClauses(node.options);
    if (!TakesSecrets(node.name.name) && !HandlesSecrets(source_) && !HandlesSecrets(node.body)) {
      return;
    }
    flow_.has_secret = true;
    flow_.body = source_;
    for (const ast::RoutineParameter& one : node.parameters) marked_.insert(one.value.get());
  }

  void Inspect(const ast::CopyStatement& node) {
    if (node.endpoint == ast::CopyStatement::Endpoint::kProgram) flow_.has_secret = true;
  }

  const RedactOptions& options_;
  SecretFlow flow_;
  std::set<const ast::Expr*> marked_;
  std::set<const ast::Expr*> joined_;    // examined as part of a longer string
  std::set<const ast::Expr*> examined_;  // by a SecretNameFinder, as part of a larger one
  std::string source_;                   // of CREATE FUNCTION
  bool in_secret_ = false;
  bool any_name_ = false;  // a secret may come from any column
};

}  // namespace

SecretFlow FindSecretFlow(const ast::Statement& statement, const RedactOptions& options) {
  return SecretFinder(&options).Run(statement);
}

}  // namespace steno::sql
