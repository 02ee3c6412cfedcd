#include "sql/binder/query/match_columns.h"

#include <string>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/binder/expr/declared_types.h"
#include "sql/binder/result_name.h"

namespace steno::sql {
namespace {

// What the plan's column number `i` is computed by; null where that is not seen here.
const Expr* SourceOf(const LogicalNode& plan, size_t i) {
  if (plan.kind != LogicalKind::kProject) return nullptr;
  return As<LogicalProject>(plan).exprs[i].get();
}
int PositionOf(const LogicalNode& plan, size_t i, int otherwise) {
  const Expr* source = SourceOf(plan, i);
  return source == nullptr || source->position == 0 ? otherwise : source->position;
}

// Gives literals and parameters whose type nothing decided the wanted types.
SqlStatus DecideTypes(BindContext& context, const std::vector<Type>& types, LogicalNode* plan) {
  if (plan->kind != LogicalKind::kProject) return {};
  auto& project = static_cast<LogicalProject&>(*plan);
  for (size_t i = 0; i < types.size(); ++i) {
    ExprPtr& source = project.exprs[i];
    if (source->type.id != TypeId::kUnknown) continue;
    ASSIGN_OR_RETURN(source, CoerceArgument(context, source, types[i].id));
    project.columns[i] = context.columns.Add(
        {.name = context.columns.Get(project.columns[i]).name, .table = {}, .type = source->type});
  }
  return {};
}

// Puts a projection on `*plan` that gives its columns the wanted types, by position.
SqlStatus CastColumns(BindContext& context, const std::vector<Type>& types,
                      std::string_view construct, int position, LogicalPtr* plan) {
  auto project = std::make_unique<LogicalProject>();
  bool changed = false;
  for (size_t i = 0; i < types.size(); ++i) {
    const ColumnId id = (*plan)->columns[i];
    ExprPtr ref = context.columns.Ref(id);
    const Type from = ref->type;
    ASSIGN_OR_RETURN(ExprPtr cast, TryCoerce(context, std::move(ref), Type{types[i].id},
                                             CastContext::kImplicit, true));
    if (cast == nullptr) {
      return errors::TypesNotMatched(construct, from, types[i]).At(PositionOf(**plan, i, position));
    }
    const bool same = cast->kind == ExprKind::kColumn;
    changed = changed || !same;
    project->columns.push_back(same ? id
                                    : AddColumnFor(&context, *cast, context.columns.Get(id).name));
    project->exprs.push_back(std::move(cast));
  }
  if (!changed) return {};
  project->inputs.push_back(std::move(*plan));
  *plan = std::move(project);
  return {};
}

const char* NameOf(ast::SetOperation::Op op) {
  switch (op) {
    case ast::SetOperation::Op::kUnion:
      return "UNION";
    case ast::SetOperation::Op::kIntersect:
      return "INTERSECT";
    case ast::SetOperation::Op::kExcept:
      return "EXCEPT";
  }
  return "";
}

}  // namespace

bool LeavesOpen(const ast::QueryBody& body) {
  return body.kind == ast::QueryBodyKind::kSelect &&
         ast::As<ast::Select>(body).distinct == ast::Select::Distinct::kNone;
}

SqlResult<std::vector<Type>> MatchColumns(BindContext* context, const ast::SetOperation& operation,
                                          LogicalPtr* left, LogicalPtr* right) {
  const char* name = NameOf(operation.op);
  const auto position = [&](size_t i) {
    if (operation.right->kind == ast::QueryBodyKind::kSelect) {
      const auto& items = ast::As<ast::Select>(*operation.right).items;
      if (items.size() == (*right)->columns.size()) return StartOf(*items[i].expr);
    }
    return PositionOf(**right, i, operation.right->position);
  };
  if ((*left)->columns.size() != (*right)->columns.size()) {
    return errors::SyntaxError(
        std::string("each ") + name + " query must have the same number of columns",
        (*right)->columns.empty() ? 0 : position(0));
  }
  std::vector<Type> types;
  for (size_t i = 0; i < (*left)->columns.size(); ++i) {
    const Type pair[2] = {context->columns.Get((*left)->columns[i]).type,
                          context->columns.Get((*right)->columns[i]).type};
    ASSIGN_OR_RETURN(const Type type, WithPosition(CommonType(pair, name), position(i)));
    types.push_back(type);
  }
  RETURN_IF_ERROR(DecideTypes(*context, types, left->get()));
  RETURN_IF_ERROR(DecideTypes(*context, types, right->get()));
  RETURN_IF_ERROR(CastColumns(*context, types, name, operation.left->position, left));
  RETURN_IF_ERROR(CastColumns(*context, types, name, operation.right->position, right));
  return types;
}

}  // namespace steno::sql
