#include "sql/catalog/upgrade/pattern_users.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/trees/tree_codec.h"
#include "sql/catalog/upgrade/declared_type_users.h"
#include "sql/catalog/upgrade/hidden_names.h"
#include "sql/expr/functions/pattern_calls.h"
#include "sql/parser/parser.h"
#include "sql/parser/tree_walk.h"

namespace steno::sql {
namespace {

bool MentionsWord(std::string_view text, std::string_view word) {
  return text.find(word) != std::string_view::npos;
}

// For text that is not parsed. `text` is in lower case.
PatternChange ChangeOfSource(std::string_view text) {
  if (MentionsWord(text, "regexp_") || MentionsWord(text, "substring") ||
      MentionsWord(text, "like_regex")) {
    return PatternChange::kResults;
  }
  return MentionsWord(text, "~") || MentionsWord(text, "similar") ? PatternChange::kRareCharacters
                                                                  : PatternChange::kNone;
}

// Returns null unless it is a literal, perhaps with casts.
const ast::Literal* LiteralUnderCasts(const ast::Expr& e) {
  if (e.kind == ast::ExprKind::kTypeCast) {
    return LiteralUnderCasts(*ast::As<ast::TypeCast>(e).operand);
  }
  return e.kind == ast::ExprKind::kLiteral ? &ast::As<ast::Literal>(e) : nullptr;
}

struct PatternFinder : TreeWalk<PatternFinder> {
  using TreeWalk::Enter;
  bool Enter(const ast::FunctionCall& call) {
    const std::string& name = call.name.back();
    const std::optional<PatternCall> shape = PatternCallOf(name, call.args.size());
    // With three arguments, substring() takes positions or the syntax of SIMILAR TO.
    if (name == "similar_to_escape" || name == "similar_escape" ||
        (name == "substring" && call.args.size() == 3)) {
      if (!call.args.empty()) NoteSimilar(*call.args[name == "substring" ? 1 : 0].value);
    } else if (shape.has_value()) {
      const ast::Literal* const flags =
          shape->flags.has_value() ? LiteralUnderCasts(*call.args[*shape->flags].value) : nullptr;
      const bool selects_group = shape->flags.has_value() && call.args.size() > *shape->flags + 1;
      if (selects_group || (shape->flags.has_value() && flags == nullptr)) {
        Note(PatternChange::kResults);
      }
      const bool is_number = flags == nullptr || flags->type != ast::Literal::Type::kString;
      NotePattern(*call.args[1].value, is_number ? "" : flags->text, shape->need);
    }
    return true;
  }
  bool Enter(const ast::BinaryOp& e) {
    if (PatternCallOf(e.op.name, 2).has_value()) {
      NotePattern(*e.right, e.op.name.ends_with('*') ? "i" : "", regex::Need::kExistence);
    }
    return true;
  }
  bool Enter(const ast::QuantifiedExpr& e) {
    if (PatternCallOf(e.op.name, 2).has_value()) Note(PatternChange::kRareCharacters);
    return true;
  }
  bool Enter(const ast::LikeExpr& e) {
    if (e.op == ast::LikeExpr::Op::kSimilar) NoteSimilar(*e.pattern);
    return true;
  }
  bool Enter(const ast::Literal& e) {
    if (MentionsWord(e.text, "like_regex")) Note(PatternChange::kResults);
    return true;
  }

  void NoteSimilar(const ast::Expr& pattern) {
    const ast::Literal* const literal = LiteralUnderCasts(pattern);
    if (literal == nullptr || literal->type == ast::Literal::Type::kString) {
      Note(PatternChange::kRareCharacters);
    }
  }
  void NotePattern(const ast::Expr& pattern, std::string_view flags, regex::Need need) {
    const ast::Literal* const literal = LiteralUnderCasts(pattern);
    if (literal == nullptr) {
      Note(need == regex::Need::kExistence ? PatternChange::kRareCharacters
                                           : PatternChange::kResults);
    } else if (literal->type == ast::Literal::Type::kString) {
      Note(ChangeOfPattern(literal->text, flags, need));
      ++respellings[{literal->text, WithWordBoundaries(literal->text, flags)}];
    }
  }
  void Note(PatternChange found) { change = std::max(change, found); }

  PatternChange change = PatternChange::kNone;
  // How often each constant pattern occurs, as it is and as it is written today.
  std::map<std::pair<std::string, std::string>, int> respellings;
};

PatternChange OwnChangeOf(const StoredSql& sql) {
  const PatternChange at_most = ChangeOfSource(absl::AsciiStrToLower(SearchableTextOf(sql)));
  if (at_most == PatternChange::kNone || sql.form() != StoredSql::Form::kExpression) return at_most;
  const SqlResult<ast::ExprPtr> parsed = ParseExpression(ToParsable(sql), TextOrigin::kInternal);
  if (!parsed.has_value()) return at_most;
  PatternFinder finder;
  finder.Look(**parsed);
  return finder.change;
}

// What a function, an operator or the like does by itself, and what it uses.
struct PatternUses : ReferenceVisitor {
  void VisitSql(const ReferenceOwner& owner, StoredSql* sql) override {
    own = std::max(own, OwnChangeOf(*sql));
    for (const Reference& reference : sql->References()) ids.insert(reference.id);
    if (owner.routine != nullptr && sql == &owner.routine->body) {
      sources += absl::AsciiStrToLower(owner.routine->source + SearchableTextOf(*sql));
    }
  }

  PatternChange own = PatternChange::kNone;
  std::set<DescriptorId> ids;
  std::string sources;  // in lower case; they may use objects by name
};

bool IndexUsesColumn(const IndexDescriptor& index, const ColumnDescriptor& column) {
  return index.predicate_column == column.id ||
         std::ranges::count(index.columns, column.id, &IndexColumn::column_id) > 0;
}

// Such a column is computed when it is read, so its stored rows change with the rules.
bool TestsChangedVirtualColumn(const TableDescriptor& table, const ConstraintDescriptor& check) {
  return check.kind == ConstraintDescriptor::Kind::kCheck &&
         std::ranges::any_of(table.columns, [&check](const ColumnDescriptor& column) {
           return column.is_virtual && column.has_old_patterns &&
                  std::ranges::count(check.column_ids, column.id) > 0;
         });
}

class PatternProblemFinder {
 public:
  explicit PatternProblemFinder(const CatalogSnapshot& catalog) : catalog_(catalog) {}

  std::vector<PatternProblem> Run() && {
    for (const TablePtr& table : catalog_.tables) {
      for (const ColumnDescriptor& column : table->columns) {
        if (column.has_old_patterns) AddColumn(*table, column);
      }
      for (const IndexDescriptor& index : table->indexes) {
        if (index.stale) AddIndex(*table, index);
      }
      for (const ConstraintDescriptor& check : table->constraints) {
        if (check.validated || check.inherited_from != 0) continue;
        if (TestsChangedVirtualColumn(*table, check) || Changes(check.check_expr)) {
          AddCheck("TABLE", table->schema_id, table->name, check.name);
        }
      }
    }
    for (const TypePtr& type : catalog_.types) {
      for (const TypeDescriptor::Check& check : type->checks) {
        if (check.validated || !Changes(check.expr)) continue;
        AddCheck("DOMAIN", type->schema_id, type->name, check.name);
      }
    }
    return std::move(problems_);
  }

 private:
  std::string FullName(DescriptorId schema_id, const std::string& name) const {
    const auto schema = std::ranges::find(catalog_.schemas, schema_id, &SchemaDescriptor::id);
    return QuoteIdentifier(schema == catalog_.schemas.end() ? "public" : schema->name) + "." +
           QuoteIdentifier(name);
  }

  void Add(const std::string& subject, DescriptorId schema_id, const std::string& owner,
           std::string remedy) {
    const auto schema = std::ranges::find(catalog_.schemas, schema_id, &SchemaDescriptor::id);
    const DescriptorId id =
        schema == catalog_.schemas.end() ? kDefaultDatabaseId : schema->database_id;
    const auto database = std::ranges::find(catalog_.databases, id, &DatabaseDescriptor::id);
    problems_.push_back(
        {fmt::format("{} of {} in database {} may have other results than in release 0.5, "
                     "because of a regular expression, collation \"C\", an overload, or a name "
                     "that is also built in",
                     subject, FullName(schema_id, owner),
                     database == catalog_.databases.end() ? kDefaultDatabase : database->name),
         std::move(remedy)});
  }

  void AddColumn(const TableDescriptor& table, const ColumnDescriptor& column) {
    if (!column.hidden && table.partition_of == 0) {
      Add("Generated column " + QuoteIdentifier(column.name), table.schema_id, table.name,
          fmt::format("Compute it again: ALTER TABLE {} ALTER {} SET EXPRESSION AS (...);",
                      FullName(table.schema_id, table.name), QuoteIdentifier(column.name)));
    }
    if (!column.hidden) return;
    if (std::ranges::count(table.partitioning.column_ids, column.id) > 0) {
      Add("The partition key", table.schema_id, table.name,
          "Rows may be in the wrong partition, so queries read all partitions. Copy the rows into "
          "a new table");
    }
  }

  void AddIndex(const TableDescriptor& table, const IndexDescriptor& index) {
    Add("Index " + QuoteIdentifier(index.name), table.schema_id, table.name,
        fmt::format("Until it is rebuilt, queries do not use it, and its constraint takes no new "
                    "keys. If steno.jobs shows no build, delete the rows that this reports, and "
                    "repeat it: REINDEX INDEX {};",
                    FullName(table.schema_id, index.name)));
  }

  bool Changes(const StoredSql& condition) {
    if (condition.empty()) return false;
    if (!users_.has_value()) {
      std::vector<Relation> all;
      ForEachRelationList(
          catalog_, [&all](const auto& list) { all.insert(all.end(), list.begin(), list.end()); });
      users_.emplace(all);
    }
    return users_->ChangeOf(condition) == PatternChange::kResults;
  }

  void AddCheck(std::string_view kind, DescriptorId schema_id, const std::string& owner,
                const std::string& name) {
    Add("Check " + QuoteIdentifier(name), schema_id, owner,
        fmt::format("Test the stored rows: ALTER {} {} VALIDATE CONSTRAINT {};", kind,
                    FullName(schema_id, owner), QuoteIdentifier(name)));
  }

  const CatalogSnapshot& catalog_;
  std::optional<PatternUsers> users_;
  std::vector<PatternProblem> problems_;
};

}  // namespace

PatternUsers::PatternUsers(const std::vector<Relation>& all) {
  std::vector<std::pair<const Relation*, PatternUses>> callers;
  std::vector<const Relation*> changed;  // whose callers have yet to follow
  const auto raise = [&](const Relation* relation, PatternChange change) {
    PatternChange& known = changes_[IdOf(*relation)];
    if (change > known) changed.push_back(relation);
    known = std::max(known, change);
  };
  const HiddenNames hidden(all);
  const std::set<DescriptorId> of_declared_types = FindDeclaredTypeUsers(all);
  for (const Relation& relation : all) {
    if (AsRoutine(relation) == nullptr && AsDefinition(relation) == nullptr) continue;
    PatternUses uses;
    VisitReferences(relation, &uses);
    raise(&relation, std::max(uses.own, ChangeOfSource(uses.sources)));
    if (of_declared_types.contains(IdOf(relation))) raise(&relation, PatternChange::kResults);
    // As when a function is replaced, stored values and tested rows stay. Only keys must be exact.
    if (hidden.AreIn(relation, uses.sources)) raise(&relation, PatternChange::kRareCharacters);
    callers.emplace_back(&relation, std::move(uses));
  }
  while (!changed.empty()) {
    const Relation& callee = *changed.back();
    changed.pop_back();
    const std::string name = absl::AsciiStrToLower(std::string(NameInKey(NameOf(callee))));
    const PatternChange change = changes_[IdOf(callee)];
    for (const auto& [caller, uses] : callers) {
      if (uses.ids.contains(IdOf(callee)) || MentionsWord(uses.sources, name)) {
        raise(caller, change);
      }
    }
  }
}

PatternChange PatternUsers::ChangeOf(const StoredSql& expression) const {
  PatternChange change = OwnChangeOf(expression);
  for (const Reference& reference : expression.References()) {
    const auto callee = changes_.find(reference.id);
    if (callee != changes_.end()) change = std::max(change, callee->second);
  }
  return change;
}

// What finds rows must be exact. What only computes or tests them is worth the user's time if
// ordinary text has other results.
std::vector<DescriptorId> MarkPatternChanges(const PatternUsers& users, TableDescriptor* table) {
  std::vector<DescriptorId> stale;
  for (ColumnDescriptor& column : table->columns) {
    const PatternChange least =
        column.hidden ? PatternChange::kRareCharacters : PatternChange::kResults;
    if (!column.computed || users.ChangeOf(column.default_expr) < least) continue;
    column.has_old_patterns = true;
    if (!column.hidden || table->is_partitioned()) continue;
    for (IndexDescriptor& index : table->indexes) {
      if (index.state == ElementState::kDeleteOnly || !IndexUsesColumn(index, column)) continue;
      index.stale = index.stale || index.state == ElementState::kPublic;
      index.state = ElementState::kWriteOnly;
      index.filled = false;
      if (std::ranges::count(stale, index.oid) == 0) stale.push_back(index.oid);
    }
  }
  for (ConstraintDescriptor& check : table->constraints) {
    if (users.ChangeOf(check.check_expr) == PatternChange::kResults ||
        TestsChangedVirtualColumn(*table, check)) {
      check.validated = false;
    }
  }
  return stale;
}

void MarkPatternChanges(const PatternUsers& users, TypeDescriptor* domain) {
  for (TypeDescriptor::Check& check : domain->checks) {
    if (users.ChangeOf(check.expr) == PatternChange::kResults) check.validated = false;
  }
}

void MarkTemporaryPatterns(TableDescriptor* table) {
  for (ColumnDescriptor& column : table->columns) {
    if (!column.only_in_indexes()) continue;
    column.has_old_patterns = OwnChangeOf(column.default_expr) != PatternChange::kNone ||
                              column.default_expr.Find(Reference::Kind::kRoutine).has_value();
  }
}

void WordBoundaryRespeller::VisitSql(const ReferenceOwner&, StoredSql* sql) {
  if (sql->form() != StoredSql::Form::kExpression || sql->is_tree()) return;
  if (!MentionsWord(sql->bytes(), "\\b") && !MentionsWord(sql->bytes(), "\\B")) return;
  const SqlResult<ast::ExprPtr> parsed = ParseExpression(ToParsable(*sql), TextOrigin::kInternal);
  if (!parsed.has_value()) return;
  PatternFinder finder;
  finder.Look(**parsed);
  const auto quoted = [](const std::string& text) {
    return "'" + absl::StrReplaceAll(text, {{"'", "''"}}) + "'";
  };
  for (const auto& [spellings, count] : finder.respellings) {
    std::string bytes = sql->bytes();
    const int replaced =
        absl::StrReplaceAll({{quoted(spellings.first), quoted(spellings.second)}}, &bytes);
    // If the same constant is also a plain text, it is left to the binder.
    if (replaced == count) *sql = StoredSql::Expression(std::move(bytes));
  }
}

std::vector<PatternProblem> FindPatternProblems(const CatalogSnapshot& catalog) {
  return PatternProblemFinder(catalog).Run();
}

}  // namespace steno::sql
