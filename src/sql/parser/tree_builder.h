// Makes syntax trees (ast.h) of ANTLR's parse trees. Internal to this directory.
//
// One method for each rule of the grammar, by its name. A rule's text that the grammar lets through
// but PostgreSQL refuses (a second LIMIT, `1 < 2 < 3`) is an error here: the first one is kept in
// error(), and building goes on with whatever fits, so methods need no error paths. Depth is
// counted on the way down against kExpressionDepthMax. Used once, for one statement.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "SqlParser.h"
#include "sql/parser/antlr_tokens.h"
#include "sql/parser/ast.h"
#include "sql/parser/lexer.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class TreeBuilder {
 public:
  using P = grammar::SqlParser;

  // `tokens` are the ones that the parse tree was made of, `sql` the text they are from.
  TreeBuilder(std::string_view sql, std::span<const Lexeme> tokens) : sql_(sql), tokens_(tokens) {}

  ast::StatementPtr Statement(P::StatementContext* c);
  ast::ExprPtr Expr(P::ExprContext* c);
  ast::TypeName Type(P::TypeNameContext* c);

  const std::optional<SqlError>& error() const { return error_; }
  int parameter_count() const { return parameter_count_; }

 private:
  friend class OperatorParser;

  // Counts levels of the tree while in scope.
  class Depth {
   public:
    Depth(TreeBuilder* builder, size_t levels);
    ~Depth() { builder_->depth_ -= levels_; }
    Depth(const Depth&) = delete;
    Depth& operator=(const Depth&) = delete;
    bool exceeded() const;

   private:
    TreeBuilder* builder_;
    size_t levels_;
  };

  // --- Words and errors (tree_builder.cc) ---
  static const Lexeme& Lex(const antlr4::Token* token) {
    return static_cast<const AntlrToken*>(token)->lexeme();
  }
  static int Pos(const antlr4::Token* token) { return Lex(token).position; }
  static int Pos(const antlr4::ParserRuleContext* c) { return Pos(c->start); }
  static const std::string& Text(const antlr4::Token* token) { return Lex(token).value; }
  template <typename Context>
  static const std::string& Word(Context* c) {
    return Text(c->word);
  }
  template <typename Context>
  static std::string OptionalWord(Context* c) {
    return c == nullptr ? std::string() : Word(c);
  }
  static bool Is(const antlr4::Token* token, size_t type) {
    return token != nullptr && token->getType() == type;
  }
  void Fail(SqlError error);
  void FailNear(const Lexeme& token);
  void FailNear(const antlr4::Token* token) { FailNear(Lex(token)); }
  // `message at or near "token"`.
  void FailNear(std::string message, const Lexeme& token);
  // At the token behind the rule's last.
  void FailAfter(const antlr4::ParserRuleContext* c);
  const Lexeme& LexemeAfter(const antlr4::ParserRuleContext* c) const;
  const Lexeme& LexemeAfter(const antlr4::Token* token) const;
  // The grammar reads an optional keyword as the name if no name follows it. Fails in that case:
  // if `keyword` is null and `name` starts with a token of its `type`.
  void ExpectNameAfter(const antlr4::Token* keyword, size_t type,
                       const antlr4::ParserRuleContext* name);
  // The rule's text as it is written.
  std::string_view Written(const antlr4::ParserRuleContext* c) const;
  int Integer(const antlr4::Token* token);
  std::string Number(P::SignedNumberContext* c);
  static std::string ValueText(P::PlainValueContext* c);
  ast::QualifiedName LargeObjectName(P::PlainValueContext* c);

  ast::Names NameParts(P::AnyNameContext* c);
  ast::QualifiedName Qualified(P::QualifiedNameContext* c);
  ast::QualifiedName Qualified(P::ObjectNameContext* c);
  ast::QualifiedName Qualified(ast::Names parts, int position);
  std::vector<ast::QualifiedName> QualifiedList(P::QualifiedNamesContext* c);
  ast::Names NameList(P::NameListContext* c);
  static ast::Names Labels(const std::vector<P::ColLabelContext*>& words);
  static std::string Role(const antlr4::Token* token);
  std::string Role(P::RoleNameContext* c);
  ast::Names Roles(P::RoleNamesContext* c);
  ast::Option MakeOption(const antlr4::Token* name, P::OptionValueContext* value);
  std::vector<ast::Option> Options(P::OptionListContext* c);
  std::vector<ast::Option> Storage(P::StorageListContext* c);
  static std::vector<ast::Option> Definitions(P::DefinitionListContext* c);
  static ast::DropBehavior Behavior(P::DropBehaviorContext* c);

  // --- Expressions (build_expression.cc, build_operand.cc, build_type.cc) ---
  // An expression that a definition stores. Its $n are not parameters of the statement.
  ast::ExprPtr StoredExpr(P::ExprContext* c);
  ast::ExprPtr Restricted(P::RestrictedExprContext* c);
  ast::ExprList Exprs(P::ExprListContext* c);
  ast::ExprPtr Operand(P::OperandContext* c);
  ast::ExprPtr Constant(const antlr4::Token* token);
  ast::ExprPtr Param(const antlr4::Token* token);
  ast::ExprPtr Parenthesized(P::OperandContext* c);
  ast::ExprPtr Name(P::NameExprContext* c);
  void NameForm(ast::FunctionCall* call);
  ast::ExprPtr Steps(ast::ExprPtr operand, const std::vector<P::IndirectionContext*>& steps,
                     size_t first);
  ast::Indirection::Step Step(P::IndirectionContext* c);
  std::unique_ptr<ast::FunctionCall> Call(ast::Names name, P::CallSuffixContext* c);
  void Arguments(const std::vector<P::FunctionArgContext*>& args, ast::FunctionCall* call);
  ast::ExprPtr Special(P::SpecialExprContext* c);
  ast::ExprPtr SpecialFunction(P::SpecialExprContext* c);
  ast::ExprPtr SqlValue(P::SqlValueContext* c);
  ast::ExprPtr Case(P::CaseExprContext* c);
  ast::ExprPtr Array(P::ArrayBodyContext* c);
  ast::ExprPtr Subquery(P::SubqueryContext* c, ast::SubqueryExpr::Type type);
  ast::OperatorName Operator(P::AnyOperatorContext* c);
  std::vector<ast::SortItem> OrderBy(P::OrderByContext* c);
  ast::SortItem Sort(P::SortItemContext* c);
  ast::WindowSpec Window(P::WindowSpecContext* c);
  std::unique_ptr<ast::WindowSpec> Over(P::OverClauseContext* c);
  ast::WindowFrame Frame(P::FrameClauseContext* c);
  ast::FrameBound Bound(P::FrameBoundContext* c);

  ast::TypeName NamedType(ast::Names names, bool quoted, P::ExprListContext* mods, int position);
  ast::TypeName SimpleType(P::SimpleTypeContext* c);
  ast::TypeName KeywordType(P::KeywordTypeContext* c);
  std::vector<int> Modifiers(P::ExprListContext* c);
  void IntervalFields(P::IntervalFieldsContext* c, ast::TypeName* type);

  // --- SQL/JSON (build_json.cc) ---
  ast::ExprPtr JsonCall(P::JsonCallContext* c);
  ast::ExprPtr JsonArrayQuery(P::JsonCallContext* c);
  ast::TableRefPtr JsonTable(P::JsonTableContext* c);
  std::vector<ast::JsonClauses> JsonColumns(P::JsonColumnsContext* c);
  void JsonTest(P::JsonTestContext* c, ast::IsTest* test);
  ast::FunctionCall::Argument JsonArgument(P::JsonValueContext* c);
  ast::JsonFormat JsonFormat(P::JsonFormatContext* c);
  void JsonPassing(P::JsonPassingContext* c, ast::JsonClauses* out);
  ast::JsonBehavior JsonBehavior(P::JsonBehaviorContext* c);
  // `allowed` has a letter for each clause that may stand here, in their order.
  void JsonClauses(const std::vector<P::JsonClauseContext*>& clauses, std::string_view allowed,
                   ast::JsonClauses* out);
  void JsonClause(P::JsonClauseContext* c, ast::JsonClauses* out);

  // --- Queries (build_query.cc, build_from.cc) ---
  ast::QueryPtr Query(P::QueryContext* c);
  ast::QueryPtr Query(P::QueryExprContext* c);
  ast::QueryBodyPtr Body(P::QueryExprContext* c);
  ast::QueryBodyPtr Term(P::QueryTermContext* c);
  ast::QueryBodyPtr SelectBody(P::SelectCoreContext* c);
  void Clause(P::QueryClauseContext* c, ast::Query* query);
  ast::LockingClause Locking(P::QueryClauseContext* c);
  ast::WithClause With(P::WithClauseContext* c);
  ast::SearchClause Search(P::SearchClauseContext* c);
  ast::CycleClause Cycle(P::CycleClauseContext* c);
  ast::StatementPtr Data(P::DataStatementContext* c);
  ast::SelectItem Item(P::SelectItemContext* c);
  ast::ExprPtr GroupItem(P::GroupItemContext* c);

  std::vector<ast::TableRefPtr> From(const std::vector<P::TableRefContext*>& items);
  ast::TableRefPtr Table(P::TableRefContext* c);
  ast::TableRefPtr JoinTables(ast::TableRefPtr left, P::JoinTailContext* c);
  ast::TableRefPtr Primary(P::TablePrimaryContext* c);
  ast::TableRefPtr Aliased(P::TablePrimaryContext* c);
  std::string NewSubqueryName();
  void CheckClauses(P::QueryExprContext* c);
  ast::TableRefPtr Source(P::TableSourceContext* c, bool lateral);
  ast::FunctionRef::Member TableFunction(P::TableFunctionContext* c);
  ast::ExprPtr TableCall(ast::Names name, P::FunctionArgsContext* c, int position);
  ast::Alias Alias(P::AliasClauseContext* c, std::vector<ast::ColumnDefinition>* columns);
  std::vector<ast::ColumnDefinition> AliasColumns(const std::vector<P::AliasColumnContext*>& list);
  std::optional<ast::TableSample> Sample(P::SampleClauseContext* c);
  ast::QualifiedName Relation(P::RelationExprContext* c, bool* only);

  // --- Changes (build_changes.cc) ---
  ast::StatementPtr Insert(P::InsertStatementContext* c);
  ast::StatementPtr Update(P::UpdateStatementContext* c);
  ast::StatementPtr Delete(P::DeleteStatementContext* c);
  ast::StatementPtr Copy(P::CopyStatementContext* c);
  ast::StatementPtr Truncate(P::TruncateStatementContext* c);
  ast::OnConflict Conflict(P::OnConflictContext* c);
  ast::TargetColumn Target(P::TargetColumnContext* c);
  ast::Assignment Assign(P::AssignmentContext* c);
  ast::ExprPtr Where(P::WhereOrCurrentContext* c);
  std::vector<ast::SelectItem> Returning(P::ReturningListContext* c, ast::ReturningNames* names);
  ast::Option OldCopyOption(P::CopyOptionContext* c);

  // --- MERGE (build_merge.cc) ---
  ast::StatementPtr Merge(P::MergeStatementContext* c);
  ast::MergeWhen When(P::MergeWhenContext* c);
  std::unique_ptr<ast::InsertStatement> MergeInsert(P::MergeInsertContext* c);

  // --- Definitions (build_create.cc, build_table.cc, build_alter.cc) ---
  ast::StatementPtr Create(P::CreateStatementContext* c);
  ast::StatementPtr CreateObject(P::CreateObjectContext* c);
  ast::StatementPtr CreateLanguage(P::CreateLanguageContext* c, bool or_replace);
  ast::StatementPtr CreateTable(P::CreateTableContext* c, ast::Persistence persistence);
  std::unique_ptr<ast::CreateTableAsStatement> CreateAs(P::CreateAsSourceContext* c);
  void TableTail(P::TableTailContext* c, ast::CreateTableStatement* table);
  ast::ColumnDef Column(P::ColumnDefContext* c);
  void ColumnConstraints(const std::vector<P::ColumnConstraintContext*>& list,
                         ast::ColumnDef* column);
  ast::Constraint ColumnConstraint(P::ColumnConstraintBodyContext* c);
  ast::Constraint TableConstraint(P::TableConstraintContext* c);
  void MoveNotNullToColumns(ast::CreateTableStatement* table);
  void Exclusion(P::TableConstraintBodyContext* c, ast::Constraint* constraint);
  void Attribute(P::ConstraintAttributeContext* c, ast::ConstraintAttributes* attributes);
  void Attribute(P::TableConstraintAttributeContext* c, ast::Constraint* constraint);
  void IndexTail(P::ConstraintIndexContext* c, ast::Constraint* constraint);
  ast::References ForeignKey(P::ReferencesContext* c);
  ast::PartitionBound PartitionBound(P::PartitionBoundContext* c);
  ast::PartitionBy PartitionBy(P::PartitionByContext* c);
  ast::IndexElement Element(P::IndexElementContext* c);
  ast::SequenceOptions Sequence(const std::vector<P::SequenceOptionContext*>& options);
  ast::StatementPtr CreateIndex(P::CreateIndexContext* c, bool unique);
  ast::StatementPtr CreateView(P::CreateObjectContext* c);
  ast::StatementPtr CreateMaterialized(P::CreateMaterializedViewContext* c);
  ast::StatementPtr Database(P::ColIdContext* name,
                             const std::vector<P::DatabaseOptionContext*>& options, bool alters);
  ast::StatementPtr CreateRole(P::CreateObjectContext* c);
  ast::StatementPtr CreateDomain(P::CreateObjectContext* c);
  ast::StatementPtr CreateRange(P::CreateObjectContext* c);
  ast::StatementPtr CreateCollation(P::CreateCollationContext* c);
  ast::StatementPtr CreateComposite(P::CreateObjectContext* c);
  ast::ColumnDef Field(P::TypeFieldContext* c);
  ast::StatementPtr AlterDomain(P::AlterDomainContext* c);
  ast::Option RoleOption(P::RoleOptionContext* c);

  ast::StatementPtr Alter(P::AlterStatementContext* c);
  ast::StatementPtr AlterRelation(P::AlterRelationContext* c, ast::ObjectType object);
  ast::StatementPtr SplitAt(P::AlterRelationContext* c, ast::ObjectType object);
  ast::AlterTableAction Action(P::AlterActionContext* c);
  void AddAction(P::AlterActionContext* c, ast::AlterTableAction* action);
  void ColumnAction(P::AlterColumnContext* c, ast::AlterTableAction* action);
  void IdentityAction(const std::vector<P::IdentityChangeContext*>& changes,
                      ast::AlterTableAction* action);
  ast::StatementPtr AlterSequence(P::AlterSequenceContext* c);
  ast::StatementPtr AlterType(P::AlterTypeContext* c);
  ast::StatementPtr AlterCollation(P::AlterCollationContext* c);
  ast::AlterTableAction FieldAction(P::FieldActionContext* c);
  ast::StatementPtr Drop(P::DropStatementContext* c);
  ast::StatementPtr AlterExtension(P::AlterExtensionContext* c, int position);
  ast::StatementPtr DropExtension(P::DropExtensionContext* c, int position);
  ast::StatementPtr DropCollation(P::DropCollationContext* c, int position);
  ast::StatementPtr Grant(P::GrantStatementContext* c);
  ast::StatementPtr Revoke(P::RevokeStatementContext* c);
  void GrantObject(P::GrantObjectContext* c, ast::GrantStatement* grant);
  std::vector<ast::GrantStatement::Privilege> Privileges(P::PrivilegeListContext* c);
  ast::Names Grantees(P::GranteeListContext* c);
  static ast::StatementPtr WithTable(ast::StatementPtr statement);
  ast::StatementPtr Comment(P::CommentStatementContext* c);

  // --- Tablespaces (build_tablespace.cc) ---
  ast::StatementPtr CreateTablespace(P::CreateTablespaceContext* c);
  ast::StatementPtr AlterTablespace(P::AlterTablespaceContext* c, int position);
  ast::StatementPtr AllInTablespace(P::AllInTablespaceContext* c, int position);
  static ast::StatementPtr DropTablespace(P::DropTablespaceContext* c, int position);

  // --- Who may do what (build_access.cc) ---
  // Fails unless the word is this one.
  void Expect(const antlr4::Token* word, std::string_view text);
  ast::StatementPtr DefaultPrivileges(P::DefaultPrivilegesContext* c);
  ast::StatementPtr Reassign(P::ReassignStatementContext* c);
  ast::StatementPtr CreatePolicy(P::CreatePolicyContext* c);
  ast::StatementPtr AlterPolicy(P::AlterPolicyContext* c);
  ast::StatementPtr DropPolicy(P::DropPolicyContext* c);
  void PolicyRows(P::PolicyRowsContext* c, ast::PolicyStatement* policy);
  ast::StatementPtr Refresh(P::RefreshStatementContext* c);

  // --- REINDEX and CHECK (build_reindex.cc) ---
  ast::StatementPtr Reindex(P::ReindexStatementContext* c);
  ast::StatementPtr RefreshVersion(ast::ObjectType object, ast::QualifiedName name,
                                   const antlr4::Token* version);
  ast::StatementPtr CheckTables(P::CheckStatementContext* c);
  // Sets the flags that `c` names, if it is not null. Fails for an option that is not in `known`.
  void BooleanOptions(P::BooleanOptionsContext* c, std::string_view verb,
                      const std::map<std::string, bool*>& known);

  // --- Publications and subscriptions (build_replication.cc) ---
  ast::StatementPtr CreatePublication(P::CreatePublicationContext* c);
  ast::StatementPtr AlterPublication(P::AlterPublicationContext* c);
  static ast::StatementPtr DropPublication(P::DropPublicationContext* c, int position);
  void PublishedObjects(P::PublishedObjectsContext* c, ast::PublicationStatement* publication);
  ast::PublicationTable PublishedTable(P::PublishedTableContext* c);
  static ast::StatementPtr CreateSubscription(P::CreateSubscriptionContext* c);
  static ast::StatementPtr AlterSubscription(P::AlterSubscriptionContext* c);
  static ast::StatementPtr DropSubscription(P::DropSubscriptionContext* c, int position);

  // --- Triggers (build_trigger.cc) ---
  ast::StatementPtr CreateTrigger(P::CreateTriggerContext* c, bool or_replace);
  void TriggerEvent(P::TriggerEventContext* c, ast::TriggerStatement* trigger);
  void TransitionTable(P::TransitionTableContext* c, ast::TriggerStatement* trigger);
  ast::StatementPtr AlterTrigger(P::AlterTriggerContext* c);
  ast::StatementPtr EnableTrigger(P::EnableTriggerContext* c);
  ast::StatementPtr DropTrigger(P::DropTriggerContext* c, int position);
  ast::StatementPtr CommentOnTrigger(P::CommentStatementContext* c);
  ast::StatementPtr CreateEventTrigger(P::CreateEventTriggerContext* c);
  ast::StatementPtr AlterEventTrigger(P::AlterEventTriggerContext* c, int position);
  static ast::StatementPtr DropEventTrigger(P::DropEventTriggerContext* c, int position);
  static ast::StatementPtr CommentOnEventTrigger(P::CommentStatementContext* c);

  // --- Routines, DO and CALL (build_routine.cc, build_aggregate.cc) ---
  ast::StatementPtr CreateRoutine(P::CreateRoutineContext* c, bool or_replace);
  ast::RoutineType RoutineType(P::RoutineTypeContext* c);
  ast::RoutineParameter RoutineParameter(P::RoutineParameterContext* c);
  std::vector<ast::RoutineParameter> ArgumentList(P::ArgumentListContext* c);
  void RoutineResult(P::RoutineResultContext* c, ast::CreateRoutineStatement* routine);
  void RoutineClause(P::RoutineClauseContext* c, ast::CreateRoutineStatement* routine);
  ast::Option RoutineOption(P::RoutineOptionContext* c);
  ast::Names RoutineSetting(P::RoutineSettingContext* c);
  // The position of a string's first character, or 0 if the string is written with escapes.
  int SourcePosition(const antlr4::Token* token) const;
  ast::RoutineRef RoutineRef(P::RoutineRefContext* c);
  ast::StatementPtr AlterRoutine(P::AlterRoutineContext* c);
  ast::StatementPtr DropRoutine(P::DropRoutineContext* c, int position);
  ast::StatementPtr CommentOnRoutine(P::CommentStatementContext* c);
  // Completes a GRANT or REVOKE whose privileges and options are already in `grant`.
  ast::StatementPtr GrantOnCode(std::unique_ptr<ast::GrantStatement> grant,
                                P::PrivilegeListContext* privileges, P::CodeObjectContext* object,
                                P::CodeGranteesContext* roles);
  void CheckCodePrivileges(P::PrivilegeListContext* c, bool on_routines);
  void FailRoutinePrivilege(const antlr4::Token* word);
  ast::StatementPtr Do(P::DoStatementContext* c);
  ast::StatementPtr CallProcedure(P::CallStatementContext* c);

  ast::StatementPtr CreateAggregate(P::CreateAggregateContext* c, bool or_replace);
  void AggregateOption(P::AggregateOptionContext* c, ast::CreateRoutineStatement* aggregate);
  // The option's value, read as one kind of value. `first` is its first token.
  ast::RoutineType AggregateType(P::AggregateOptionContext* c, const antlr4::Token* first);
  ast::Names AggregateFunction(P::AggregateOptionContext* c, const antlr4::Token* first);
  std::string AggregateValue(P::AggregateOptionContext* c, const antlr4::Token* first);

  // --- Operators, casts and text search (build_operators.cc) ---
  ast::StatementPtr CreateDefinition(P::CreateDefinitionContext* c, int position);
  ast::StatementPtr AlterDefinition(P::AlterDefinitionContext* c, int position);
  ast::StatementPtr DropDefinition(P::DropDefinitionContext* c, int position);
  ast::StatementPtr CommentOnDefinition(P::CommentStatementContext* c);
  ast::RoutineRef OperatorRef(P::AnyOperatorContext* c);
  ast::RoutineRef OperatorRef(P::OperatorRefContext* c);
  ast::RoutineRef CastRef(P::CastRefContext* c);
  ast::Option DefinedAttribute(P::AttributeItemContext* c);
  void OperatorAttributes(P::AttributeListContext* c, ast::DefinitionStatement* node);
  void MappingChange(P::MappingChangeContext* c, ast::DefinitionStatement* node);

  // --- Sessions (build_session.cc, build_cursor.cc) ---
  ast::StatementPtr Transaction(P::TransactionStatementContext* c);
  ast::TransactionModes Modes(P::TransactionModesContext* c);
  ast::StatementPtr Set(P::SetStatementContext* c);
  void Setting(P::SettingRestContext* c, ast::SetStatement* set);
  std::vector<ast::SetStatement::Value> SettingValues(P::SettingValuesContext* c);
  ast::StatementPtr AlterSystem(P::AlterSystemContext* c);
  ast::StatementPtr AlterSetting(P::AlterStatementContext* c);
  ast::StatementPtr Reset(P::ResetStatementContext* c);
  void Zone(P::ZoneValueContext* c, ast::SetStatement* set);
  std::string SettingName(P::SettingNameContext* c);
  ast::StatementPtr Show(P::ShowStatementContext* c);
  template <typename Context>
  std::string VariableName(Context* c);
  ast::StatementPtr Prepare(P::PrepareStatementContext* c);
  ast::StatementPtr Execute(P::ExecuteStatementContext* c);
  ast::StatementPtr Declare(P::DeclareStatementContext* c);
  ast::StatementPtr Fetch(P::FetchStatementContext* c);
  ast::StatementPtr Explain(P::ExplainStatementContext* c);
  ast::StatementPtr Vacuum(P::VacuumStatementContext* c);
  ast::StatementPtr Lock(P::LockStatementContext* c);
  ast::StatementPtr Notify(P::NotifyStatementContext* c);
  ast::StatementPtr Session(P::StatementContext* c);

  const std::string_view sql_;
  const std::span<const Lexeme> tokens_;
  std::optional<SqlError> error_;
  size_t depth_ = 0;
  int parameter_count_ = 0;
  int unnamed_subqueries_ = 0;
};

// A new node with its position.
template <typename Node>
std::unique_ptr<Node> MakeNode(int position) {
  auto node = std::make_unique<Node>();
  node->position = position;
  return node;
}

}  // namespace steno::sql
