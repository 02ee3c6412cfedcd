// pgcrypto's pgp_* functions, armor() and dearmor().
#include "absl/strings/str_replace.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/functions/random_tape.h"
#include "sql/expr/kernel_call.h"
#include "sql/expr/listed_rows.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/openpgp/armor.h"
#include "sql/types/openpgp/messages.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;

template <SqlResult<std::string> (*kFunction)(const CallFrame&)>
Datum PgpKernel(CallFrame& f) {
  if (!GoesOn(f)) return Datum::Null();
  const SqlResult<std::string> result = kFunction(f);
  return result.has_value() ? Datum::String(*result) : f.Fail(result.error());
}

// Empty if the call leaves it out.
std::string_view PgpArgument(const CallFrame& f, size_t i) {
  return i < f.size ? f.arg(i).as_string() : std::string_view();
}

// (data, password or key, options)
template <bool kWithKey>
SqlResult<std::string> PgpEncrypt(const CallFrame& f) {
  using enum openpgp::Purpose;
  ASSIGN_OR_RETURN(
      openpgp::Options options,
      openpgp::ParseOptions(PgpArgument(f, 2), kWithKey ? kEncryptWithKey : kEncryptWithPassword));
  std::string data(PgpArgument(f, 0));
  options.is_text = f.call->function->params[0] == kText;
  if (options.converts_crlf && options.is_text) {
    absl::StrReplaceAll({{"\n", "\r\n"}}, &data);
  }
  return kWithKey ? openpgp::EncryptWithKey(data, PgpArgument(f, 1), options)
                  : openpgp::EncryptWithPassword(data, PgpArgument(f, 1), options);
}

// (message, password, options) or (message, key, password, options)
template <bool kWithKey>
SqlResult<std::string> PgpDecrypt(const CallFrame& f) {
  ASSIGN_OR_RETURN(
      const openpgp::Options options,
      openpgp::ParseOptions(PgpArgument(f, kWithKey ? 3 : 2), openpgp::Purpose::kDecrypt));
  const std::string_view message = PgpArgument(f, 0);
  ASSIGN_OR_RETURN(std::string data,
                   kWithKey ? openpgp::DecryptWithKey(message, PgpArgument(f, 1), PgpArgument(f, 2))
                            : openpgp::DecryptWithPassword(message, PgpArgument(f, 1)));
  if (f.call->function->result != kText) return data;
  if (!ValidateUtf8(data).has_value()) return errors::Make("39000", "Not text data");
  if (options.converts_crlf) absl::StrReplaceAll({{"\r\n", "\n"}}, &data);
  return data;
}

SqlResult<std::string> PgpKeyId(const CallFrame& f) {
  return openpgp::KeyId(PgpArgument(f, 0));
}

// (data, keys, values)
SqlResult<std::string> PgpArmor(const CallFrame& f) {
  if (f.size == 1) return openpgp::Armor(PgpArgument(f, 0), {});
  const ArrayValue& keys = f.arg(1).as_array();
  const ArrayValue& values = f.arg(2).as_array();
  if (keys.dimensions.size() > 1 || keys.dimensions.size() != values.dimensions.size()) {
    return errors::Make(sqlstate::kArraySubscriptError, "wrong number of array subscripts");
  }
  if (keys.elements.size() != values.elements.size()) {
    return errors::Make(sqlstate::kArraySubscriptError, "mismatched array dimensions");
  }
  openpgp::ArmorHeaders headers;
  for (size_t i = 0; i < keys.elements.size(); ++i) {
    const Datum& key = keys.elements[i];
    const Datum& value = values.elements[i];
    if (key.is_null()) return errors::NullNotAllowed("null value not allowed for header key");
    if (value.is_null()) return errors::NullNotAllowed("null value not allowed for header value");
    headers.emplace_back(key.as_string(), value.as_string());
  }
  return openpgp::Armor(PgpArgument(f, 0), headers);
}

SqlResult<std::string> PgpDearmor(const CallFrame& f) {
  return openpgp::Dearmor(PgpArgument(f, 0));
}

std::unique_ptr<SetGenerator> PgpArmorHeaders(CallFrame& f) {
  const SqlResult<openpgp::ArmorHeaders> headers = openpgp::HeadersOfArmor(PgpArgument(f, 0));
  if (!headers.has_value()) {
    f.Fail(headers.error());
    return nullptr;
  }
  std::vector<Row> rows;
  rows.reserve(headers->size());
  for (const auto& [key, value] : *headers)
    rows.push_back({Datum::String(key), Datum::String(value)});
  return std::make_unique<ListedRows>(std::move(rows));
}

}  // namespace

void AddOpenPgpFunctions(FunctionList* out) {
  // Adds an overload for each number of further text arguments.
  const auto add = [out](FunctionDef def, int optional) {
    def.of_extension = true;
    for (int i = 0; i <= optional; ++i) {
      out->push_back(def);
      def.params.push_back(kText);
    }
  };
  constexpr Volatility kRandom = Volatility::kVolatile;
  constexpr Kernel kSymEncrypt = RandomTape::Recorded<PgpKernel<PgpEncrypt<false>>>;
  constexpr Kernel kPubEncrypt = RandomTape::Recorded<PgpKernel<PgpEncrypt<true>>>;
  add(Fn("pgp_sym_encrypt", {kText, kText}, kBytea, kSymEncrypt, kRandom), 1);
  add(Fn("pgp_sym_encrypt_bytea", {kBytea, kText}, kBytea, kSymEncrypt, kRandom), 1);
  add(Fn("pgp_pub_encrypt", {kText, kBytea}, kBytea, kPubEncrypt, kRandom), 1);
  add(Fn("pgp_pub_encrypt_bytea", {kBytea, kBytea}, kBytea, kPubEncrypt, kRandom), 1);
  add(Fn("pgp_sym_decrypt", {kBytea, kText}, kText, PgpKernel<PgpDecrypt<false>>), 1);
  add(Fn("pgp_sym_decrypt_bytea", {kBytea, kText}, kBytea, PgpKernel<PgpDecrypt<false>>), 1);
  add(Fn("pgp_pub_decrypt", {kBytea, kBytea}, kText, PgpKernel<PgpDecrypt<true>>), 2);
  add(Fn("pgp_pub_decrypt_bytea", {kBytea, kBytea}, kBytea, PgpKernel<PgpDecrypt<true>>), 2);
  add(Fn("pgp_key_id", {kBytea}, kText, PgpKernel<PgpKeyId>), 0);
  add(Fn("armor", {kBytea}, kText, PgpKernel<PgpArmor>), 0);
  add(Fn("armor", {kBytea, kTextArray, kTextArray}, kText, PgpKernel<PgpArmor>), 0);
  add(Fn("dearmor", {kText}, kBytea, PgpKernel<PgpDearmor>), 0);
  FunctionDef headers = Fn("pgp_armor_headers", {kText}, kRecord, nullptr);
  headers.set_kernel = PgpArmorHeaders;
  headers.set_columns = {"key", "value"};
  headers.set_types = {kText, kText};
  add(std::move(headers), 0);
}

}  // namespace steno::sql
