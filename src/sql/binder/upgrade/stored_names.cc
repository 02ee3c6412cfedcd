#include "sql/binder/upgrade/stored_names.h"

#include <algorithm>
#include <utility>

#include "sql/binder/routine/reserved_calls.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/describe/relation_name.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/upgrade/name_formats.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/parser/parser.h"
#include "sql/types/added_types.h"
#include "sql/types/coercion.h"

namespace steno::sql {

SqlResult<bool> FollowsOldNames(CatalogView* view) {
  ASSIGN_OR_RETURN(const ClusterFormat format, view->Format());
  return format < ClusterFormat::kNinth;
}

SqlResult<bool> HidesBuiltIn(const Relation& object, DescriptorId owner, ClusterFormat added_in,
                             CatalogView* view, DescriptorId overload) {
  ASSIGN_OR_RETURN(const bool is_trusted, MayReplaceBuiltIn(object, owner, view));
  if (is_trusted) return true;
  ASSIGN_OR_RETURN(const ClusterFormat named_in,
                   view->FindNameFormat(NamedObjectOf(object, overload)));
  return named_in < added_in;
}

SqlResult<SchemaEntry> FindTypeOfStoredText(std::string_view schema, std::string_view name,
                                            CatalogView* view) {
  const TypeId built_in = FindBuiltInType(schema, name);
  const bool is_built_in = built_in != TypeId::kInvalid;
  if (is_built_in && (!IsAddedType(built_in) || IsBuiltInSchema(schema)))
    return EntryOfBuiltInType(built_in);
  const Resolver resolver(view);
  ASSIGN_OR_RETURN(const std::vector<SchemaEntry> all,
                   resolver.Candidates(NameKind::kType, schema, name));
  if (all.empty()) {
    if (is_built_in) return EntryOfBuiltInType(built_in);
    return resolver.Find(NameKind::kType, schema, name);
  }
  // A type anywhere on the path hides the row type of a table.
  const auto type = std::ranges::find_if(
      all, [](const SchemaEntry& one) { return AsType(*one.object) != nullptr; });
  const SchemaEntry& own = type == all.end() ? all[0] : *type;
  if (!is_built_in || !schema.empty()) return own;
  ASSIGN_OR_RETURN(const bool hides, HidesBuiltIn(*own.object, OwnerOf(*own.object),
                                                  FormatThatAdded(built_in), view));
  return hides ? own : EntryOfBuiltInType(built_in);
}

SqlResult<std::string> QualifyStoredLiteral(TypeId type, std::string literal, CatalogView* view) {
  if (type == TypeId::kRegClass) {
    const std::vector<std::string> name = SplitRelationName(literal);
    const bool is_system = name.size() == 1 && FindVirtualTable(kPgCatalogId, name[0]) != nullptr;
    return is_system ? "pg_catalog." + literal : literal;
  }
  if (type == TypeId::kRegProc) {
    // The name of several built-in functions means the first.
    const std::vector<std::string> name = SplitRelationName(literal);
    const auto all = FindFunctions(name.back());
    if (all.empty() || (name.size() > 1 && name[0] != "pg_catalog")) return literal;
    ASSIGN_OR_RETURN(const std::vector<RoutinePtr> own,
                     view->FindRoutines(SchemaInName(name), name.back()));
    return own.empty() ? std::to_string(all[0]->oid) : literal;
  }
  if (type != TypeId::kRegType) return literal;
  // The cast reports what is no type's name.
  const SqlResult<ast::TypeName> parsed = ParseTypeName(literal);
  if (!parsed.has_value() || parsed->names.size() != 1) return literal;
  if (FindBuiltInType("", parsed->names[0]) == TypeId::kInvalid) return literal;
  ASSIGN_OR_RETURN(const SchemaEntry found, FindTypeOfStoredText("", parsed->names[0], view));
  return (found.object.has_value() ? QuoteIdentifier(found.schema) : "pg_catalog") + "." + literal;
}

SqlStatus NarrowStoredCall(std::span<const TypeId> arguments, std::vector<CallCandidate>* built_in,
                           std::vector<CallCandidate>* routines, CatalogView* view) {
  const OverloadResult best = ResolveOverload(arguments, ParameterListsOf(*built_in));
  if (best.outcome != OverloadOutcome::kFound) return {};
  const CallCandidate& rival = (*built_in)[best.index];
  if (rival.added_in == ClusterFormat::kFirst) {
    if (rival.form != CallCandidate::Form::kFunction) routines->clear();
    return {};
  }
  std::vector<CallCandidate> hiding;
  for (CallCandidate& one : *routines) {
    ASSIGN_OR_RETURN(const bool hides, HidesBuiltIn(one.all, one.routine->owner, rival.added_in,
                                                    view, one.routine->oid));
    if (hides) hiding.push_back(std::move(one));
  }
  *routines = std::move(hiding);
  if (ResolveOverload(arguments, ParameterListsOf(*routines)).outcome != OverloadOutcome::kNone)
    built_in->clear();
  return {};
}

SqlResult<ResolvedCall> ResolveStoredCall(const std::string& name,
                                          std::span<const TypeId> arguments) {
  SqlResult<ResolvedCall> call = ResolveFunction(name, arguments);
  if (call.has_value() || call.error().sqlstate != sqlstate::kAmbiguousFunction) return call;
  const std::span<const FunctionDef* const> all = FindFunctions(name);
  const FunctionDef& oldest = **std::ranges::min_element(all, {}, &FunctionDef::added_in);
  const bool is_alone = std::ranges::count(all, oldest.added_in, &FunctionDef::added_in) == 1;
  if (!is_alone || oldest.params.size() != arguments.size()) return call;
  return ResolveFunction(name, oldest.params);
}

// Returns 0 for a value of a base type, and nullopt if the expression does not show its domain.
static std::optional<DescriptorId> DomainOfStoredArgument(const BindContext& context,
                                                          const ast::Expr& written,
                                                          const Expr& arg) {
  if (written.kind == ast::ExprKind::kTypeCast) {
    TypePtr domain;
    if (!BindType(ast::As<ast::TypeCast>(written).type, context.view, &domain).has_value()) {
      return std::nullopt;
    }
    return domain == nullptr ? 0 : domain->id;
  }
  if (arg.kind == ExprKind::kColumn) {
    // A computed column, such as one of VALUES or unnest(), may have lost its domain.
    const ColumnInfo& column = context.columns.Get(arg.index);
    if (column.domain != 0 || column.table_id != 0) return column.domain;
  }
  if (arg.kind == ExprKind::kConstant || arg.kind == ExprKind::kFunction) return 0;
  return std::nullopt;
}

void AddStoredDomainDistances(const BindContext& context, const RoutineCallText& call,
                              const ExprList& args, std::vector<CallCandidate>* candidates) {
  if (call.written == nullptr) return;
  for (size_t i = 0; i < std::min(args.size(), call.written->args.size()); ++i) {
    const auto given = DomainOfStoredArgument(context, *call.written->args[i].value, *args[i]);
    if (!given.has_value()) continue;
    for (CallCandidate& candidate : *candidates) {
      const Routine::Parameter& parameter = *candidate.inputs[candidate.places[i]];
      if (parameter.type.id == TypeId::kRecord || parameter.row_of == *given) continue;
      candidate.domain_distance += parameter.row_of == 0 ? 1 : 2;
    }
  }
}

}  // namespace steno::sql
