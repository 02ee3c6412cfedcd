#include "sql/binder/expr/user_operators.h"

#include <algorithm>

#include "sql/binder/coerce.h"
#include "sql/binder/expr/extension_schemas.h"
#include "sql/binder/expr/user_casts.h"
#include "sql/binder/stored/lookups.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/function.h"
#include "sql/expr/routine_calls.h"
#include "sql/expr/stored_relations.h"
#include "sql/types/coercion.h"
#include "sql/types/extension_types.h"
#include "sql/types/text/collation.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

std::vector<TypeId> UncollatedTypesOf(const ExprList& operands) {
  std::vector<TypeId> types;
  for (const ExprPtr& operand : operands) types.push_back(Uncollated(operand->type.id));
  return types;
}

// A parameter that is a row is a record while its body is defined, and has its type in a call.
Reference KeyOfOperands(std::string_view name, const ExprList& operands) {
  return {Reference::Kind::kOperands, static_cast<uint32_t>(DeclaredTypeIdOf(*operands[0])),
          static_cast<uint32_t>(DeclaredTypeIdOf(*operands.back())), std::string(name)};
}

std::vector<TypeId> OperandTypes(const CatalogDefinition& op) {
  return BaseTypes(op.As<OperatorDefinition>().operands);
}

ExprPtr IfThenElse(ExprPtr condition, ExprPtr then, ExprPtr otherwise) {
  auto out = std::make_shared<Expr>();
  out->kind = ExprKind::kCase;
  out->type = otherwise->type;
  out->args = {std::move(condition), std::move(then), std::move(otherwise)};
  return out;
}

// Returns nullopt if they are not known before the statement runs.
std::optional<ExprList> KnownElements(const Expr& array) {
  const auto is_array = [](const ExprPtr& element) { return IsTrueArray(element->type.id); };
  if (array.kind == ExprKind::kArray && std::ranges::none_of(array.args, is_array))
    return array.args;
  if (!IsConstant(array)) return std::nullopt;
  ExprList elements;
  for (const Datum& element : array.value.as_array().elements) {
    elements.push_back(MakeConstant(Type{ElementOf(array.type.id)}, element));
  }
  return elements;
}

}  // namespace

bool IsSettledOperator(std::string_view name, std::span<const TypeId> operands) {
  const TypeId left = operands[0] == TypeId::kUnknown ? operands.back() : operands[0];
  const TypeId right = operands.back() == TypeId::kUnknown ? left : operands.back();
  if (IsRowType(left) || IsRowType(right)) return false;
  if (operands.size() == 2 && FindOperatorExact(name, left, right) != nullptr) return true;
  const SqlResult<ResolvedCall> builtin = ResolveOperatorCall(name, operands);
  if (!builtin.has_value()) return false;
  return std::ranges::equal(operands, builtin->function->params, [](TypeId given, TypeId wanted) {
    if (given == wanted || given == TypeId::kUnknown) return true;
    const TypeCategory category = CategoryOf(given);
    return category == CategoryOf(wanted) &&
           (category == TypeCategory::kNumeric || category == TypeCategory::kString ||
            IsDatetime(given));
  });
}

std::optional<Reference> UserOperator::StoredOperator(const ExprList& operands) const {
  if (written_ == nullptr) {
    const std::vector<Reference>* const implied =
        FindAnswer(context_, KeyOfOperands(name_, operands));
    if (implied == nullptr || implied->empty() || context_.mode.in_stored_text) return std::nullopt;
    return implied->front();
  }
  if (written_->resolved != nullptr) {
    const Reference* const stored = written_->resolved->Find(Reference::Kind::kRoutine);
    return stored == nullptr ? std::nullopt : std::optional(*stored);
  }
  if (!schema_.starts_with(kByIdSchema)) return std::nullopt;
  const StoredRoutine id = RoutineNamedById(schema_.substr(kByIdSchema.size()));
  return Reference{Reference::Kind::kRoutine, id.all, id.oid};
}

SqlResult<std::vector<UserOperator::Overload>> UserOperator::Overloads(
    const ExprList& operands) const {
  const std::vector<TypeId> types = UncollatedTypesOf(operands);
  CatalogView& view = *context_.view;
  std::vector<Overload> overloads;
  if (const std::optional<Reference> stored = StoredOperator(operands)) {
    ASSIGN_OR_RETURN(const DefinitionPtr all, view.FindDefinitions(stored->id));
    if (all == nullptr || all->definition_class() != DefinitionClass::kOperator) return overloads;
    const CatalogDefinition* const op = all->Find(stored->part);
    if (op != nullptr) overloads.push_back({all, op, OperandTypes(*op)});
    return overloads;
  }
  if (context_.mode.in_definition()) return overloads;
  const SearchPath& path = view.path();
  if (schema_.empty() && path.BeginsWithCatalog() && IsSettledOperator(name_, types))
    return overloads;
  if (const SqlResult<ResolvedCall> builtin = ResolveOperatorCall(name_, types);
      builtin.has_value()) {
    const FunctionDef& function = *builtin->function;
    bool is_there = schema_.empty();
    if (!is_there) {
      ASSIGN_OR_RETURN(is_there, IsExtensionIn(schema_, ExtensionOfFunction(function), &view));
    }
    if (is_there) overloads.push_back({nullptr, nullptr, function.params});
  }
  ASSIGN_OR_RETURN(const auto named,
                   view.FindDefinitions(DefinitionClass::kOperator, schema_, name_));
  for (const DefinitionPtr& all : named) {
    for (const CatalogDefinition& op : all->definitions) {
      Overload one{all, &op, OperandTypes(op)};
      const auto same = std::ranges::find(overloads, one.types, &Overload::types);
      if (same == overloads.end()) {
        overloads.push_back(std::move(one));
      } else if (same->all == nullptr &&
                 path.Precedes(view.SchemaName(all->schema_id), "pg_catalog")) {
        *same = std::move(one);
      }
    }
  }
  return overloads;
}

std::string UserOperator::Signature(const std::vector<TypeId>& types) const {
  std::string text = types.size() == 1 ? "" : FormatType(types[0]) + " ";
  if (!schema_.empty() && !schema_.starts_with(kByIdSchema)) text.append(schema_).append(".");
  return text.append(name_).append(" ").append(FormatType(types.back()));
}

SqlResult<bool> UserOperator::Find(const ExprList& operands) {
  if (context_.view == nullptr || schema_ == "pg_catalog") return false;
  std::vector<TypeId> types = UncollatedTypesOf(operands);
  ASSIGN_OR_RETURN(std::vector<Overload> overloads, WithPosition(Overloads(operands), position_));
  ASSIGN_OR_RETURN(const bool of_extension,
                   NamesExtensionOperator(schema_, name_, types, context_));
  const bool may_be_builtin = schema_.empty() || schema_ == "public" || of_extension;
  if (may_be_builtin &&
      std::ranges::all_of(overloads, [](const Overload& one) { return one.all == nullptr; }))
    return false;
  std::vector<std::span<const TypeId>> lists;
  for (const Overload& one : overloads) {
    lists.emplace_back(one.types);
    for (size_t i = 0; i < std::min(types.size(), one.types.size()); ++i) {
      if (DeclaredTypeIdOf(*operands[i]) == one.types[i]) types[i] = one.types[i];
    }
  }
  const SqlResult<size_t> chosen = WithUserCasts(context_, [&]() -> SqlResult<size_t> {
    const OverloadResult result = ResolveOperator(types, lists);
    if (result.outcome == OverloadOutcome::kFound) return result.index;
    return result.outcome == OverloadOutcome::kNone ? errors::UndefinedOperator(Signature(types))
                                                    : errors::AmbiguousOperator(Signature(types));
  });
  if (!chosen.has_value()) {
    if (may_be_builtin && chosen.error().sqlstate == sqlstate::kUndefinedFunction) return false;
    // This reports a schema that does not exist.
    if (!may_be_builtin && !context_.mode.in_definition()) {
      RETURN_IF_ERROR(WithPosition(context_.view->FindType(schema_, name_), position_));
    }
    return Positioned(chosen.error(), position_);
  }
  found_ = std::move(overloads[*chosen]);
  if (found_.all == nullptr) return false;
  const auto concrete =
      BindPolymorphic(found_.types, found_.op->As<OperatorDefinition>().result.type.id, types);
  if (!concrete.has_value())
    return errors::DatatypeMismatch(
        "could not determine polymorphic type because input has type unknown");
  found_.types = concrete->parameters;
  RETURN_IF_ERROR(NoteUse(operands));
  return true;
}

SqlStatus UserOperator::NoteUse(const ExprList& operands) const {
  const bool is_defined = context_.resolutions != nullptr;
  // A definition could not be printed with it.
  if ((is_defined || context_.mode.prints()) && operands[0]->kind == ExprKind::kCaseTest) {
    return Unsupported("in a stored definition, syntax that implies a user-defined operator is",
                       position_)
        .WithHint("Write the operator " + std::string(name_) + " itself.");
  }
  if (!is_defined) return {};
  const Reference op{Reference::Kind::kRoutine, found_.all->id, found_.op->oid};
  if (written_ != nullptr) {
    context_.resolutions->Note(written_->resolved, {op});
  } else {
    context_.resolutions->NoteAnswer(KeyOfOperands(name_, operands), {op});
  }
  return {};
}

SqlStatus UserOperator::Coerce(ExprList* operands) const {
  for (size_t i = 0; i < operands->size(); ++i) {
    ExprPtr& operand = (*operands)[i];
    // The function may take a table's row as a record.
    if (IsRowType(operand->type.id)) continue;
    ASSIGN_OR_RETURN(operand, CoerceArgument(context_, std::move(operand), found_.types[i]));
  }
  return {};
}

SqlResult<ExprPtr> UserOperator::Call(ExprList operands) const {
  RETURN_IF_ERROR(Coerce(&operands));
  ASSIGN_OR_RETURN(ExprPtr call, binder_.CallStored(found_.op->As<OperatorDefinition>().function,
                                                    std::move(operands), position_));
  if (!context_.mode.prints()) return call;
  auto named = std::make_shared<Expr>(*call);
  named->name = kOperatorCall;
  named->name.append(RoutineMarker({found_.all->id, found_.op->oid}, ""))
      .append(".")
      .append(name_)
      .append(")");
  return ExprPtr(std::move(named));
}

SqlResult<ExprPtr> UserOperator::Test(ExprList operands) const {
  ASSIGN_OR_RETURN(ExprPtr test, Call(std::move(operands)));
  if (test->type.id == TypeId::kBool) return test;
  return errors::DatatypeMismatch("operator " + std::string(name_) + " must yield boolean here")
      .At(position_);
}

SqlStatus UserOperator::CheckRepeatable(const Expr& operand, size_t copies) const {
  const auto is_volatile = [](const Expr& e) {
    if (IsRoutineCall(e)) return IsVolatileRoutineCall(e);
    return e.function != nullptr && e.function->volatility == Volatility::kVolatile;
  };
  if (AnyNode(operand, is_volatile))
    return Unsupported("a volatile operand in this use of a user-defined operator is", position_);
  return binder_.CheckCopies(operand, copies);
}

SqlResult<ExprPtr> UserOperator::Apply(ExprList operands) {
  ASSIGN_OR_RETURN(const bool found, Find(operands));
  if (!found) return ExprPtr();
  return written_ != nullptr ? Call(std::move(operands)) : Test(std::move(operands));
}

SqlResult<ExprPtr> UserOperator::ApplyToElements(const ExprPtr& left, ExprPtr array, bool all) {
  const TypeId element =
      array->type.id == TypeId::kUnknown ? TypeId::kUnknown : ElementOf(array->type.id);
  if (element == TypeId::kInvalid) return ExprPtr();
  ASSIGN_OR_RETURN(const bool found, Find({left, MakeNull(Type{element})}));
  if (!found) return ExprPtr();
  if (element == TypeId::kUnknown) {
    const TypeId wanted = ArrayOf(found_.types[1]);
    if (wanted == TypeId::kInvalid || wanted == found_.types[1])
      return errors::UndefinedType(FormatType(found_.types[1]) + "[]");
    ASSIGN_OR_RETURN(array, CoerceArgument(context_, std::move(array), wanted));
  }
  if (IsNullConstant(*array)) return MakeNull(Type{TypeId::kBool});
  std::optional<ExprList> tests = KnownElements(*array);
  if (!tests.has_value()) {
    return Unsupported("a user-defined operator over a computed array is", position_)
        .WithHint("Use EXISTS with unnest().");
  }
  RETURN_IF_ERROR(CheckRepeatable(*left, tests->size()));
  for (ExprPtr& test : *tests) {
    ASSIGN_OR_RETURN(test, Test({left, test}));
  }
  return all ? MakeAnd(*std::move(tests)) : MakeOr(*std::move(tests));
}

SqlResult<ExprPtr> UserOperator::IsDistinct(ExprList operands) {
  ASSIGN_OR_RETURN(const bool found, Find(operands));
  if (!found) return ExprPtr();
  RETURN_IF_ERROR(Coerce(&operands));
  for (const ExprPtr& operand : operands) RETURN_IF_ERROR(CheckRepeatable(*operand, 2));
  ASSIGN_OR_RETURN(const ExprPtr nulls, binder_.MakeCall("num_nulls", operands, position_));
  const auto has_nulls = [&](int count) {
    return MakeFunction(EqualityOf(TypeId::kInt4), Type{TypeId::kBool},
                        {nulls, MakeConstant(nulls->type, Datum::Int(count))});
  };
  ASSIGN_OR_RETURN(ExprPtr equal, Test(std::move(operands)));
  return IfThenElse(has_nulls(0), MakeNot(std::move(equal)), has_nulls(1));
}

SqlResult<ExprPtr> UserOperator::NullIf(ExprList operands) {
  ASSIGN_OR_RETURN(ExprPtr distinct, IsDistinct(operands));
  if (distinct == nullptr) return distinct;
  RETURN_IF_ERROR(Coerce(&operands));
  return IfThenElse(MakeNot(std::move(distinct)), MakeNull(operands[0]->type), operands[0]);
}

}  // namespace steno::sql
