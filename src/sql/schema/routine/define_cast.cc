// The method and context of CREATE CAST.
#include <fmt/format.h>

#include "sql/schema/routine/definitions.h"
#include "sql/types/cast.h"
#include "sql/types/coercion.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

SqlError BadCast(std::string message) {
  return errors::Make(sqlstate::kInvalidObjectDefinition, std::move(message));
}

bool IsBinaryCoercible(TypeId from, TypeId to) {
  if (IsPolymorphic(to) || to == TypeId::kRecord)
    return CanCoerce(from, to, CastContext::kImplicit);
  const std::optional<Cast> cast = FindCast(from, to);
  return cast.has_value() && cast->fn == nullptr && cast->context == CastContext::kImplicit;
}

SqlStatus SetCastFunction(const ast::RoutineRef& ref, CatalogView* view, CastDefinition* cast) {
  ast::Names name = {ref.name.name};
  if (!ref.name.schema.empty()) name.insert(name.begin(), ref.name.schema);
  ASSIGN_OR_RETURN(const auto written, BindSignatureTypes(ref, view));
  const auto arguments =
      ref.arguments.has_value() ? std::optional(DeclaredTypes(written)) : std::nullopt;
  ASSIGN_OR_RETURN(const SupportFunction found, FindImplementation(name, arguments, view));
  const std::vector<TypeId> types = DeclaredTypes({cast->source, cast->target});
  if (found.parameters.empty()) return BadCast("cast function must take one to three arguments");
  if (!IsBinaryCoercible(types[0], found.parameters[0]) &&
      !IsBinaryCoercible(cast->source.type.id, found.parameters[0])) {
    return BadCast(
        "argument of cast function must match or be binary-coercible from source data type");
  }
  if (!IsBinaryCoercible(found.result, types[1])) {
    return BadCast(
        "return data type of cast function must match or be binary-coercible to target data type");
  }
  if (found.parameters.size() > 1) return Unsupported("a cast function with several parameters");
  // The binder does not ask the catalog about these pairs.
  if (!IsOwnType(types[0]) && !IsOwnType(types[1]) && FindCast(types[0], types[1]).has_value()) {
    return Unsupported("a cast function between built-in types that CAST converts already")
        .WithHint("WITH INOUT can make that conversion implicit.");
  }
  cast->function = found.function.name;
  return {};
}

// Values are not stored as PostgreSQL stores them, so only types that are their own text qualify.
SqlStatus CheckSameRepresentation(const std::vector<TypeId>& types) {
  if (GetType(types[0]).length != GetType(types[1]).length)
    return BadCast("source and target data types are not physically compatible");
  for (const TypeId type : types) {
    if (IsStringType(type) || type == TypeId::kJson) continue;
    return Unsupported("a cast WITHOUT FUNCTION of type " + FormatType(type))
        .WithHint("Use WITH INOUT or a function.");
  }
  return {};
}

}  // namespace

SqlStatus ApplyToDefinition(const ast::DefinitionStatement& statement, CatalogView* view,
                            CastDefinition* cast, Warnings* warnings) {
  const std::vector<SignatureType> sides = {cast->source, cast->target};
  const std::vector<TypeId> types = DeclaredTypes(sides);
  for (size_t i = 0; i < types.size(); ++i) {
    const char* const side = i == 0 ? "source" : "target";
    if (GetType(sides[i].type.id).kind == 'p') {
      return errors::Make(
          sqlstate::kWrongObjectType,
          fmt::format("{} data type {} is a pseudo-type", side, FormatType(types[i])));
    }
    if (sides[i].declared == 0) continue;
    warnings->push_back(errors::Make(
        sqlstate::kWrongObjectType,
        fmt::format("cast will be ignored because the {} data type is a domain", side)));
  }
  if (types[0] == types[1]) return BadCast("source data type and target data type are the same");
  cast->context = statement.context.empty() ? CastContext::kExplicit
                                            : CastContextOfLetter(statement.context[0]);
  if (statement.function.has_value()) return SetCastFunction(*statement.function, view, cast);
  cast->method = statement.inout ? CastDefinition::Method::kInOut : CastDefinition::Method::kBinary;
  return statement.inout ? SqlStatus() : CheckSameRepresentation(BaseTypes(sides));
}

}  // namespace steno::sql
