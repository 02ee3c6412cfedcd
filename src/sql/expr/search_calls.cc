#include "sql/expr/search_calls.h"

#include <string>

#include "sql/expr/function_host.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

std::optional<SearchRules> RulesInCall(const CallFrame& frame, uint32_t oid) {
  if (frame.call == nullptr || frame.call->value.is_null()) return std::nullopt;
  return UnpackSearchRules(frame.call->value.as_string(), oid);
}

SqlResult<Datum> DefaultConfiguration(const EvalContext& context) {
  std::optional<std::string> name;
  if (context.session != nullptr) name = context.session->setting("default_text_search_config");
  return TextIn(Type{kRegConfigType}, name.value_or("english"), *context.settings);
}

}  // namespace

bool UsesDefaultConfiguration(const FunctionDef& function) {
  if (function.volatility != Volatility::kStable) return false;
  return IsOfTextSearch(function.result) || function.name.starts_with("ts_") ||
         (function.name == "@@" && function.params[0] == TypeId::kText);
}

SqlResult<const SearchRules*> ConfigurationOfCall(const CallFrame& frame, bool is_given,
                                                  std::optional<SearchRules>* storage) {
  ASSIGN_OR_RETURN(const Datum number,
                   is_given ? SqlResult<Datum>(frame.arg(0)) : DefaultConfiguration(frame.context));
  const auto oid = static_cast<uint32_t>(number.as_int());
  if (const SearchRules* const builtin = BuiltinSearchRules(oid)) return builtin;
  *storage = RulesInCall(frame, oid);
  if (storage->has_value()) return &std::as_const(**storage);
  return errors::UndefinedObject("text search configuration", std::to_string(oid));
}

SqlResult<DictionaryRules> DictionaryOfCall(const CallFrame& frame) {
  const auto oid = static_cast<uint32_t>(frame.arg(0).as_int());
  if (std::optional<DictionaryRules> builtin = BuiltinDictionary(oid)) return *std::move(builtin);
  if (std::optional<SearchRules> own = RulesInCall(frame, oid))
    return std::move(own->dictionaries[0]);
  return errors::UndefinedObject("text search dictionary", std::to_string(oid));
}

}  // namespace steno::sql
