// The families of functions that the registry joins. Internal to the module.
#pragma once

#include <string_view>
#include <utility>
#include <vector>

#include "sql/expr/function.h"

namespace steno::sql {

using FunctionList = std::vector<FunctionDef>;

void AddComparisonOperators(FunctionList* out);
void AddArithmeticOperators(FunctionList* out);
void AddMathFunctions(FunctionList* out);
void AddPlainRandom(FunctionList* out);
void AddStringFunctions(FunctionList* out);
void AddPatternFunctions(FunctionList* out);
void AddNetworkFunctions(FunctionList* out);
void AddRangeFunctions(FunctionList* out);
void AddMultirangeFunctions(FunctionList* out);
void AddSearchFunctions(FunctionList* out);
void AddDatetimeFunctions(FunctionList* out);
void AddJsonFunctions(FunctionList* out);
void AddJsonSetFunctions(FunctionList* out);
void AddJsonPathFunctions(FunctionList* out);
void AddTemplateFunctions(FunctionList* out);
void AddArrayFunctions(FunctionList* out);
void AddSessionFunctions(FunctionList* out);
void AddSequenceFunctions(FunctionList* out);
void AddAccessFunctions(FunctionList* out);
void AddAclFunctions(FunctionList* out);
void AddStatisticsFunctions(FunctionList* out);
void AddBackendFunctions(FunctionList* out);
void AddSizeFunctions(FunctionList* out);
void AddCoordinationFunctions(FunctionList* out);
void AddCatalogFunctions(FunctionList* out);
void AddSetFunctions(FunctionList* out);
void AddEnumFunctions(FunctionList* out);
void AddRowFunctions(FunctionList* out);
void AddCryptoFunctions(FunctionList* out);
void AddByteFunctions(FunctionList* out);
void AddCitextFunctions(FunctionList* out);
void AddDegreeFunctions(FunctionList* out);
void AddZoneFunctions(FunctionList* out);
void AddReadingFunctions(FunctionList* out);
void AddTrigramFunctions(FunctionList* out);
void AddRelationFunctions(FunctionList* out);
void AddBitFunctions(FunctionList* out);
void AddHstoreFunctions(FunctionList* out);
void AddSnapshotFunctions(FunctionList* out);
void AddReplicationFunctions(FunctionList* out);
void AddGeometryFunctions(FunctionList* out);
void AddMoneyFunctions(FunctionList* out);
void AddLtreeFunctions(FunctionList* out);
void AddRandomFunctions(FunctionList* out);
void AddSpecialMathFunctions(FunctionList* out);
void AddConversionFunctions(FunctionList* out);
void AddArrayOrderFunctions(FunctionList* out);
void AddUuidFunctions(FunctionList* out);
void AddLocalTimeFunctions(FunctionList* out);
void AddInputFunctions(FunctionList* out);
void AddIdentityFunctions(FunctionList* out);
void AddVectorFunctions(FunctionList* out);
void AddOpenPgpFunctions(FunctionList* out);
void AddConnectionFunctions(FunctionList* out);
// REQUIRES: the list has all others.
void AddFunctionAliases(FunctionList* out);
void AddLargeObjectFunctions(FunctionList* out);
void AddOwnRangeFunctions(FunctionList* out);
void AddOwnRangeComparisons(FunctionList* out);

inline FunctionDef Fn(std::string_view name, std::vector<TypeId> params, TypeId result,
                      Kernel kernel, Volatility volatility = Volatility::kImmutable) {
  return {.name = name,
          .params = std::move(params),
          .result = result,
          .kernel = kernel,
          .volatility = volatility};
}

// A function that is called with NULLs too.
inline FunctionDef LaxFn(std::string_view name, std::vector<TypeId> params, TypeId result,
                         Kernel kernel, Volatility volatility = Volatility::kImmutable) {
  FunctionDef def = Fn(name, std::move(params), result, kernel, volatility);
  def.strict = false;
  return def;
}

inline FunctionDef Op(std::string_view name, std::vector<TypeId> params, TypeId result,
                      Kernel kernel, std::string_view commutator = {},
                      std::string_view negator = {}) {
  return {.name = name,
          .params = std::move(params),
          .result = result,
          .kernel = kernel,
          .is_operator = true,
          .commutator = commutator,
          .negator = negator};
}

}  // namespace steno::sql
