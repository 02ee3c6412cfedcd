#include "sql/binder/stored/lookups.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/objects/field_layout.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/trees/own_columns.h"
#include "sql/parser/ast_print.h"
#include "sql/types/coercion.h"

namespace steno::sql {
namespace {

std::string PrintedRoots(const ast::Expr* expression, const ast::Query* query,
                         const auto& statements) {
  std::string text = expression != nullptr ? ToSql(*expression) : "";
  if (query != nullptr) text += ToSql(*query);
  for (const auto& statement : statements) text += ToSql(*statement);
  return text;
}

Reference SignatureOfBuiltIn(const FunctionDef& function) {
  const auto write = [](std::string* out, TypeId type) {
    out->append(std::to_string(static_cast<uint32_t>(type)));
  };
  return {Reference::Kind::kText, 0, 0, absl::StrJoin(function.params, ",", write)};
}

bool IsSameOrigin(const NamedOrigin& stored, const NamedOrigin& present) {
  Reference origin = stored.origin;
  if (origin.kind == Reference::Kind::kUnusedColumn) origin.kind = present.origin.kind;
  return origin == present.origin && stored.name.part == present.name.part;
}

SqlError DroppedFromDefinition(std::string_view name) {
  return errors::Make(sqlstate::kUndefinedColumn,
                      "column \"" + std::string(name) + "\" of a definition has been dropped");
}

}  // namespace

void ResolutionLog::Note(const ast::Resolution& node, std::vector<Reference> references) {
  const auto [known, is_new] = found_.nodes.try_emplace(&node, references);
  has_conflict_ = has_conflict_ || (!is_new && known->second != references);
}

void ResolutionLog::NoteAnswer(const Reference& key, std::vector<Reference> answer) {
  const auto [known, is_new] = found_.answers.try_emplace(key, answer);
  has_conflict_ = has_conflict_ || (!is_new && known->second != answer);
}

void ResolutionLog::NoteTargetType(Type type) {
  NoteAnswer({Reference::Kind::kTargetType},
             {{Reference::Kind::kLiteral, static_cast<uint32_t>(Uncollated(type.id)),
               static_cast<uint32_t>(type.typmod + 1)}});
}

void ResolutionLog::AddToAnswer(const Reference& key, const Reference& one) {
  std::vector<Reference>& answer = found_.answers[key];
  if (std::ranges::count(answer, one) == 0) answer.push_back(one);
}

void ResolutionLog::NoteColumn(const ast::Resolution& node, const NamedOrigin& column,
                               bool is_used) {
  std::vector<ListedColumn>& list = lists_[&node];
  const auto known = std::ranges::find_if(list, [&column](const ListedColumn& one) {
    return one.column.origin == column.origin && one.column.name == column.name;
  });
  if (known == list.end()) return list.push_back({column, is_used});
  known->is_used = known->is_used || is_used;
}

void ResolutionLog::NoteSchema(const ast::Resolution& item, const std::string& schema) {
  schemas_.emplace(&item, schema);
}

void ResolutionLog::MoveNotes(const ast::Resolution& made, const ast::Resolution& node) {
  auto notes = found_.nodes.extract(&made);
  if (notes.empty()) return;
  std::vector<Reference>& own = found_.nodes[&node];
  for (Reference& one : notes.mapped()) {
    if (std::ranges::count(own, one) == 0) own.push_back(std::move(one));
  }
}

void ResolutionLog::BeginStatement() {
  item_columns_.clear();
  record_fields_.clear();
}

void ResolutionLog::AddItemColumn(ColumnId id, const ast::Resolution& item, NamedOrigin column) {
  if (column.name.id != 0) NoteColumn(item, column, /*is_used=*/false);
  item_columns_.insert_or_assign(id, std::pair(&item, std::move(column)));
}

void ResolutionLog::NoteUse(ColumnId id) {
  const auto found = item_columns_.find(id);
  if (found == item_columns_.end()) return;
  NoteColumn(*found->second.first, found->second.second, /*is_used=*/true);
}

const ScopeColumn* ResolutionLog::FindOwnColumn(ColumnId id) const {
  if (own_rows_ == nullptr) return nullptr;
  const auto found = std::ranges::find(own_rows_->columns(), id, &ScopeColumn::id);
  return found == own_rows_->columns().end() ? nullptr : &*found;
}

Reference ResolutionLog::OriginOfField(const Expr& field, const std::string& field_name) const {
  using enum Reference::Kind;
  if (field.kind != ExprKind::kColumn) return {kText};
  const ColumnId id = field.index;
  const ScopeColumn* const own = FindOwnColumn(id);
  if (own != nullptr && own->name == field_name) return OwnColumnNamed(field_name);

  const auto found = item_columns_.find(id);
  if (found == item_columns_.end()) return {kText};
  // The field of a whole row has the column's alias, which never changes.
  const auto& [origin, name] = found->second.second;
  const bool follows = name.id == 0 && name.detail == field_name &&
                       (origin.kind == kItemColumn || origin.kind == kField);
  return follows ? origin : Reference{kText};
}

std::optional<Reference> ResolutionLog::OwnRowOf(const ScopeColumn* column) const {
  // By its address, since a subquery can pass the column on with the same id.
  if (FindOwnColumn(column->id) != column) return std::nullopt;
  return OwnRowOf(&*std::ranges::find(own_rows_->tables(), column->table, &ScopeTable::alias));
}

std::optional<Reference> ResolutionLog::OwnRowOf(const ScopeTable* table) const {
  if (own_rows_ == nullptr) return std::nullopt;
  // One table is the table's row, and two are OLD and NEW.
  const std::vector<ScopeTable>& rows = own_rows_->tables();
  for (uint32_t i = 0; i < rows.size(); ++i) {
    if (&rows[i] == table) return Reference{Reference::Kind::kOwnRow, rows.size() == 1 ? 0 : i + 1};
  }
  return std::nullopt;
}

SqlResult<StoredSql> ResolutionLog::Encode(StoredSql::Form form, const TreeRoots& roots,
                                           std::string text) const {
  using enum Reference::Kind;
  if (has_conflict_) {
    return errors::FeatureNotSupported("a name in this definition has more than one meaning")
        .WithHint("Cast the arguments of its calls and operators.");
  }
  TreeResolutions all = found_;
  for (const auto& [item, schema] : schemas_)
    all.nodes[item].push_back({kSchemaName, 0, 0, schema});
  for (const auto& [node, list] : lists_) {
    std::vector<Reference>& own = all.nodes[node];
    for (const auto& [column, is_used] : list) {
      Reference& origin = own.emplace_back(column.origin);
      if (!is_used && (origin.kind == kItemColumn || origin.kind == kField))
        origin.kind = kUnusedColumn;
      own.push_back(column.name);
    }
  }
  ASSIGN_OR_RETURN(StoredSql stored, EncodeTree(form, roots, &all, std::move(text)));
  // This fails for syntax that has been added to the parser, but not to tree_layout.h.
  ASSIGN_OR_RETURN(const SyntaxTree read, DecodeTree(stored));
  if (PrintedRoots(read.expression.get(), read.query.get(), read.statements) !=
      PrintedRoots(roots.expression, roots.query, roots.statements)) {
    return errors::FeatureNotSupported("a definition cannot have this syntax");
  }
  return stored;
}

void NoteResolved(const BindContext& context, const ast::Resolution& node, Reference reference) {
  if (context.resolutions != nullptr) context.resolutions->Note(node, {std::move(reference)});
}

void NoteColumnUse(const BindContext& context, ColumnId id) {
  if (context.resolutions != nullptr) context.resolutions->NoteUse(id);
}

void NoteColumnRef(const BindContext& context, const ast::ColumnRef& ref,
                   const ScopeColumn& column) {
  ResolutionLog* const log = context.resolutions;
  if (log == nullptr) return;
  log->NoteUse(column.id);

  if (const std::optional<Reference> row = log->OwnRowOf(&column))
    log->Note(ref.resolved, {*row, OwnColumnNamed(column.name)});
}

void NoteStar(const BindContext& context, const ast::ColumnRef& star,
              const std::vector<ScopeColumn>& columns, const ScopeTable* table) {
  ResolutionLog* const log = context.resolutions;
  if (log == nullptr) return;
  const std::optional<Reference> row = log->OwnRowOf(table);
  if (row.has_value()) log->Note(star.resolved, {*row});
  for (const ScopeColumn& column : columns) {
    log->NoteUse(column.id);
    if (!row.has_value()) continue;
    const Reference name{Reference::Kind::kName, 0, 0, column.name};
    log->NoteColumn(star.resolved, {OwnColumnNamed(column.name), name}, /*is_used=*/true);
  }
}

const std::vector<Reference>* FindAnswer(const BindContext& context, const Reference& key) {
  if (context.mode.tree == nullptr) return nullptr;
  const Answers& answers = *context.mode.tree->answers;
  const auto found = answers.find(key);
  return found == answers.end() ? nullptr : &found->second;
}

std::vector<NamedOrigin> ListedOrigins(const Resolved& node) {
  std::vector<NamedOrigin> list;
  for (size_t i = 1; i < node.own.size(); ++i) {
    if (node.own[i].kind == Reference::Kind::kName) list.push_back({node.own[i - 1], node.own[i]});
  }
  return list;
}

SqlResult<Relation> LookUpRelation(const BindContext& context, const ast::QualifiedName& name) {
  using enum Reference::Kind;
  if (name.resolved != nullptr) {
    const Reference* const stored = name.resolved->Find(kRelation);
    if (stored == nullptr) return errors::UndefinedTable(name.name);
    return context.view->FindRelation("", kByIdSchema, std::to_string(stored->id));
  }
  ASSIGN_OR_RETURN(Relation found,
                   context.view->FindRelation(name.catalog, name.schema, name.name));
  NoteResolved(context, name.resolved, {kRelation, IdOf(found), 0, NameOf(found)});
  return found;
}

const std::string& NameOfItem(const ast::QualifiedName& name, const Relation& relation) {
  const Reference* const stored = FindResolved(name.resolved, Reference::Kind::kRelation);
  return stored != nullptr ? stored->detail : NameOf(relation);
}

SqlResult<Type> LookUpType(const BindContext& context, const ast::TypeName& name, TypePtr* domain,
                           RowTypes rows) {
  ASSIGN_OR_RETURN(const Type type, BindType(name, context.view, domain, rows));
  const bool is_domain = domain != nullptr && *domain != nullptr;
  if (context.resolutions == nullptr || (!is_domain && !IsOwnType(type.id))) return type;
  const DescriptorId id =
      is_domain ? StoredDomainOf((*domain)->id) : static_cast<DescriptorId>(EnumOf(type.id));
  const bool is_array = is_domain ? IsDomainArray((*domain)->id) : IsTrueArray(type.id);
  const uint32_t names_array = is_array && name.array_bounds.empty() ? 1 : 0;
  NoteResolved(context, name.resolved, {Reference::Kind::kType, id, names_array});
  return type;
}

SqlResult<FoundCollation> LookUpCollation(const BindContext& context, const ast::Names& name,
                                          const ast::Resolution& node) {
  if (const Reference* const stored = FindResolved(node, Reference::Kind::kCollation))
    return FoundCollation{stored->id, Collation{stored->part}};
  const ast::Names in_catalog = {"pg_catalog", name.back()};
  // Old text has the collations of users by their ids.
  const bool is_built_in =
      name[0] != kByIdSchema && (node != nullptr || (context.mode.in_stored_text &&
                                                     FindCollation(name, nullptr).has_value()));
  ASSIGN_OR_RETURN(const FoundCollation found,
                   FindCollation(is_built_in ? in_catalog : name, context.view));
  if (found.oid >= kFirstUserId || name[0] == kByIdSchema) {
    NoteResolved(context, node,
                 {Reference::Kind::kCollation, found.oid, static_cast<uint32_t>(found.rules)});
  }
  return found;
}

SqlResult<ResolvedCall> KeepBuiltInChoice(const BindContext& context, std::string_view name,
                                          bool is_operator, std::span<const TypeId> arguments,
                                          SqlResult<ResolvedCall> found) {
  if (context.resolutions == nullptr && context.mode.tree == nullptr) return found;
  const Reference key{Reference::Kind::kSignatures, is_operator ? 1U : 0U, 0, std::string(name)};
  if (context.resolutions != nullptr && found.has_value())
    context.resolutions->AddToAnswer(key, SignatureOfBuiltIn(*found->function));
  const std::vector<Reference>* const chosen = FindAnswer(context, key);
  const auto was_chosen = [chosen](const FunctionDef* function) {
    return std::ranges::count(*chosen, SignatureOfBuiltIn(*function)) > 0;
  };
  if (chosen == nullptr || (found.has_value() && was_chosen(found->function))) return found;
  // The binder adds calls of its own, whose choice has been noted only where they were needed.
  if (found.has_value() && found->function->added_in <= ClusterFormat::kNinth) return found;
  std::vector<std::span<const TypeId>> lists;
  for (const FunctionDef* const one : is_operator ? FindOperators(name) : FindFunctions(name)) {
    if (was_chosen(one) && one->params.size() >= arguments.size())
      lists.push_back(std::span(one->params).first(arguments.size()));
  }
  const OverloadResult best = ResolveOverload(arguments, lists);
  if (best.outcome != OverloadOutcome::kFound) return found;
  std::vector<TypeId> exact(arguments.begin(), arguments.end());
  for (size_t i = 0; i < exact.size(); ++i) {
    const TypeId wanted = lists[best.index][i];
    if (!IsPolymorphic(wanted) && wanted != TypeId::kAny) exact[i] = wanted;
  }
  return is_operator ? ResolveOperatorCall(name, exact) : ResolveFunction(name, exact);
}

std::vector<Reference> OriginsOfColumns(const Relation& relation) {
  using enum Reference::Kind;
  const DescriptorId id = IdOf(relation);
  std::vector<Reference> origins;
  const auto add = [&](uint32_t number, const std::string& name) {
    origins.push_back(id < kFirstUserId ? Reference{kCatalogColumn, 0, 0, name}
                                        : Reference{kItemColumn, id, number});
  };
  if (const TablePtr table = AsTable(relation)) {
    for (const ColumnDescriptor& column : table->columns) {
      if (!column.hidden && column.state == ElementState::kPublic) add(column.id, column.name);
    }
  } else if (const ViewPtr view = AsView(relation)) {
    for (uint32_t i = 0; i < view->columns.size(); ++i) add(i + 1, view->columns[i].name);
  } else if (const TypePtr type = AsType(relation)) {
    const DescriptorId row_of = RelationOfRowType(id);
    for (size_t i = 0; i < type->fields.size(); ++i) {
      const uint32_t field = FieldIdAt(*type, i);
      origins.push_back(row_of != 0 ? Reference{kItemColumn, row_of, field}
                                    : Reference{kField, id, field});
    }
  }
  return origins;
}

SqlResult<std::string> PresentNameOf(const Reference& origin, CatalogView* view) {
  using enum Reference::Kind;
  if (origin.kind != kItemColumn && origin.kind != kField) return origin.detail;
  ASSIGN_OR_RETURN(const Relation owner, view->FindRelation(origin.id));
  const std::vector<Reference> all = OriginsOfColumns(owner);
  const auto found = std::ranges::find(all, origin);
  if (found == all.end()) return DroppedFromDefinition(NameOf(owner) + ".?");
  return FieldsOf(owner)[static_cast<size_t>(found - all.begin())].name;
}

SqlStatus NameColumns(const BindContext& context, const ast::Resolution& item,
                      std::vector<NamedOrigin> origins, size_t aliased, Scope* scope) {
  using enum Reference::Kind;
  if (origins.size() != scope->columns().size())
    return errors::Internal("the columns of a definition do not match their relation");
  Scope named(scope->parent());
  ScopeTable table = scope->tables()[0];
  table.keeps_names = true;
  if (const Reference* const schema = FindResolved(item, kSchemaName))
    table.schema = schema->detail;
  if (item == nullptr && !table.schema.empty()) context.resolutions->NoteSchema(item, table.schema);
  named.AddTable(std::move(table));
  std::vector<NamedOrigin> stored =
      item == nullptr ? std::vector<NamedOrigin>() : ListedOrigins(*item);
  for (size_t i = 0; i < origins.size(); ++i) {
    ScopeColumn column = scope->columns()[i];
    const auto found = std::ranges::find_if(
        stored, [&](const NamedOrigin& one) { return IsSameOrigin(one, origins[i]); });
    if (item == nullptr) {
      origins[i].name = {kName, i < aliased ? 1U : 0U, origins[i].name.part, column.name};
      context.resolutions->AddItemColumn(column.id, item, std::move(origins[i]));
    } else if (found == stored.end()) {
      column.is_new = true;
      column.in_star = column.bare = false;
    } else {
      column.is_aliased = found->name.id != 0;
      if (found->name.detail != column.name) {
        column.present_name = std::exchange(column.name, found->name.detail);
        if (column.is_aliased) column.source = {};
      }
      stored.erase(found);
    }
    named.Add(std::move(column));
  }
  for (const NamedOrigin& one : stored) {
    if (one.origin.kind != kUnusedColumn) return DroppedFromDefinition(one.name.detail);
  }
  *scope = std::move(named);
  return {};
}

SqlStatus NameColumns(const BindContext& context, const ast::QualifiedName& name,
                      const Relation& relation, size_t aliased, Scope* scope) {
  if (!KeepsColumnNames(context, name.resolved)) return {};
  std::vector<NamedOrigin> origins;
  for (Reference& origin : OriginsOfColumns(relation)) origins.push_back({std::move(origin), {}});
  return NameColumns(context, name.resolved, std::move(origins), aliased, scope);
}

bool IsRowList(const ast::RowExpr& e) {
  const auto is_column = [](const ast::ExprPtr& field) {
    return field->kind == ast::ExprKind::kColumnRef && !ast::As<ast::ColumnRef>(*field).star;
  };
  return !e.fields.empty() && std::ranges::all_of(e.fields, is_column) &&
         ast::As<ast::ColumnRef>(*e.fields.back()).names.back() == kEndOfRowAlias;
}

}  // namespace steno::sql
