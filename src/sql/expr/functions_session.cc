// What functions say about the server, the session and its settings.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"
#include "fmt/format.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/bit_string.h"
#include "sql/types/datetime/datetime_functions.h"
#include "sql/types/errors.h"
#include "sql/types/extension_types.h"
#include "sql/types/io.h"
#include "sql/types/network/network.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/encoding.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;
constexpr Volatility kSessionStable = Volatility::kStable;

// Drivers read the version out of this text, so it begins as PostgreSQL's does.
Datum Version(CallFrame& f) {
  return Datum::String("PostgreSQL " + f.context.session->setting("server_version").value_or("") +
                       " (Steno " STENO_VERSION ") on " STENO_PROCESSOR
                       "-linux, compiled by clang, 64-bit");
}
Datum CurrentDatabase(CallFrame& f) {
  return Datum::String(f.context.session->database());
}
Datum RoleNameOrError(CallFrame& f, const SqlResult<std::string>& name) {
  return name.has_value() ? Datum::String(*name) : f.Fail(name.error());
}
Datum CurrentUser(CallFrame& f) {
  return RoleNameOrError(f, f.context.session->current_user());
}
Datum SessionUser(CallFrame& f) {
  return RoleNameOrError(f, f.context.session->session_user());
}
Datum CurrentSchema(CallFrame& f) {
  if (f.context.catalog == nullptr) return f.Fail(f.NotSupportedHere());
  const std::vector<std::string> path = f.context.catalog->CurrentSchemas(/*with_implicit=*/false);
  return path.empty() ? Datum::Null() : Datum::String(path[0]);
}
Datum CurrentSchemas(CallFrame& f) {
  if (f.context.catalog == nullptr) return f.Fail(f.NotSupportedHere());
  std::vector<Datum> names;
  for (const std::string& name : f.context.catalog->CurrentSchemas(f.arg(0).as_bool())) {
    names.push_back(Datum::String(name));
  }
  return Datum::FromArray(ArrayValue::Of(kName, std::move(names)));
}
Datum BackendPid(CallFrame& f) {
  return Datum::Int(f.context.session->process_id());
}

Datum CurrentSetting(CallFrame& f) {
  const std::string_view name = f.arg(0).as_string();
  SqlStatus is_read = f.context.session->CheckSettingIsRead(name);
  if (!is_read.has_value()) return f.Fail(std::move(is_read).error());
  std::optional<std::string> value = f.context.session->setting(name);
  if (value.has_value()) return Datum::String(*value);
  const bool missing_ok = f.size > 1 && f.arg(1).as_bool();
  return missing_ok ? Datum::Null() : f.Fail(errors::UndefinedSetting(name));
}
Datum SetConfig(CallFrame& f) {
  if (f.arg(0).is_null()) return f.Fail(errors::NullNotAllowed("SET requires parameter name"));
  const std::string_view name = f.arg(0).as_string();
  const bool local = !f.arg(2).is_null() && f.arg(2).as_bool();
  SqlStatus status = f.arg(1).is_null()
                         ? f.context.session->ResetSetting(name, local)
                         : f.context.session->SetSetting(name, f.arg(1).as_string(), local);
  if (!status.has_value()) return f.Fail(std::move(status).error());
  f.context.FollowSession();
  std::optional<std::string> now = f.context.session->setting(name);
  return now.has_value() ? Datum::String(*now) : Datum::Null();
}

Datum EncodingToChar(CallFrame& f) {
  const TextEncoding* const encoding = EncodingByNumber(f.arg(0).as_int());
  return Datum::String(encoding == nullptr ? std::string_view() : encoding->name);
}
Datum CharToEncoding(CallFrame& f) {
  const TextEncoding* const encoding = FindEncoding(f.arg(0).as_string());
  return Datum::Int(encoding == nullptr ? -1 : NumberOfEncoding(*encoding));
}
Datum ClientEncoding(CallFrame& f) {
  if (f.context.session == nullptr) return Datum::String("UTF8");
  return Datum::String(f.context.session->setting("client_encoding").value_or("UTF8"));
}
Datum DatabaseEncoding(CallFrame&) {
  return Datum::String("UTF8");
}
Datum False(CallFrame&) {
  return Datum::Bool(false);
}
Datum ClientAddress(CallFrame& f) {
  const std::string address = f.context.session->client().address;
  return address.empty() ? Datum::Null() : Give(f, ParseNetwork(address, kInetType));
}
Datum ClientPort(CallFrame& f) {
  const FunctionHost::Client client = f.context.session->client();
  return client.address.empty() ? Datum::Null() : Datum::Int(client.port);
}
Datum ServerAddress(CallFrame& f) {
  std::string address = f.context.session->client().server_address;
  if (address.empty()) return Datum::Null();
  // inet has no place for the zone of an IPv6 address.
  address.resize(std::min(address.rfind(':'), address.find_first_of("%]")));
  std::erase(address, '[');
  return Give(f, ParseNetwork(address, kInetType));
}
Datum ServerPort(CallFrame& f) {
  const std::string address = f.context.session->client().server_address;
  if (address.empty()) return Datum::Null();
  return Give(f, TextIn(Type{kInt4}, address.substr(address.rfind(':') + 1), *f.context.settings));
}
Datum SystemUser(CallFrame& f) {
  const std::string user = f.context.session->client().system_user;
  return user.empty() ? Datum::Null() : Datum::String(user);
}
Datum CurrentQuery(CallFrame& f) {
  return Datum::String(f.context.session->client().query);
}
Datum TriggerDepth(CallFrame& f) {
  return Datum::Int(f.context.session->trigger_depth());
}
Datum UniqueRowId(CallFrame& f) {
  const int64_t id = f.context.session->NextRowId();
  if (id == 0) return f.Fail(errors::FeatureNotSupported("unique_rowid() is not supported here"));
  return Datum::Int(id);
}
Datum NameLetter(CallFrame& f) {
  constexpr int64_t kNameEnd = 64;
  const std::string_view name = f.arg(0).as_string();
  const int64_t at = f.arg(1).as_int();
  if (at < 0 || at >= kNameEnd) return Datum::Null();
  const auto index = static_cast<size_t>(at);
  return Datum::String(index < name.size() ? name.substr(index, 1) : std::string_view());
}
// A value that is none of a domain: the domain's name, as it prints, and the check's, or none.
Datum DomainError(CallFrame& f) {
  const std::string domain(f.arg(0).as_string());
  const std::string check(f.arg(1).as_string());
  SqlError error = check.empty() ? errors::Make(sqlstate::kNotNullViolation,
                                                "domain " + domain + " does not allow null values")
                                 : errors::Make(sqlstate::kCheckViolation,
                                                "value for domain " + domain +
                                                    " violates check constraint \"" + check + "\"");
  // Only the domains of information_schema print with a schema, and they need no quotes.
  error.datatype = domain.starts_with('"')
                       ? absl::StrReplaceAll(domain.substr(1, domain.size() - 2), {{"\"\"", "\""}})
                       : domain.substr(domain.find('.') + 1);
  error.constraint = check;
  return f.Fail(std::move(error));
}
Datum RandomUuid(CallFrame& f) {
  Uuid uuid;
  for (size_t i = 0; i < 16; i += 8) {
    const uint64_t bits = f.context.session->Random64();
    for (size_t j = 0; j < 8; ++j) uuid.bytes[i + j] = static_cast<uint8_t>(bits >> (8 * j));
  }
  // Version 4, variant 1 (RFC 4122).
  uuid.bytes[6] = static_cast<uint8_t>((uuid.bytes[6] & 0x0F) | 0x40);
  uuid.bytes[8] = static_cast<uint8_t>((uuid.bytes[8] & 0x3F) | 0x80);
  return Datum::FromUuid(uuid);
}
// By time: milliseconds, then what is left of the node's hybrid time, then chance. So each is above
// all that were made before, on this node or by whatever has led to this call.
Datum TimeUuid(CallFrame& f) {
  constexpr uint64_t kRandomBits = 52;
  const uint64_t now = f.context.session->HybridTime();
  const uint64_t micros = now >> 12;
  const uint64_t logical = now & 0xFFF;
  const uint64_t high =
      (micros / 1000 << 16) | (uint64_t{7} << 12) | (micros % 1000 << 2) | (logical >> 10);
  const uint64_t low = (uint64_t{2} << 62) | ((logical & 0x3FF) << kRandomBits) |
                       (f.context.session->Random64() >> (64 - kRandomBits));
  Uuid uuid;
  for (size_t i = 0; i < 8; ++i) {
    uuid.bytes[i] = static_cast<uint8_t>(high >> (56 - 8 * i));
    uuid.bytes[8 + i] = static_cast<uint8_t>(low >> (56 - 8 * i));
  }
  return Datum::FromUuid(uuid);
}
// Version 1: the time in tenths of microseconds since 1582, its lowest bits first, and chance in
// the place of a clock's number and of a network card's.
Datum ClockUuid(CallFrame& f) {
  constexpr uint64_t kFrom1582 = 0x01B21DD213814000;
  const uint64_t time = (f.context.session->HybridTime() >> 12) * 10 + kFrom1582;
  const uint64_t high =
      (time << 32) | ((time >> 32 & 0xFFFF) << 16) | (uint64_t{1} << 12) | (time >> 48 & 0xFFF);
  constexpr uint64_t kNoCard = uint64_t{1} << 40;
  const uint64_t low = (uint64_t{2} << 62) | (f.context.session->Random64() >> 2) | kNoCard;
  Uuid uuid;
  for (size_t i = 0; i < 8; ++i) {
    uuid.bytes[i] = static_cast<uint8_t>(high >> (56 - 8 * i));
    uuid.bytes[8 + i] = static_cast<uint8_t>(low >> (56 - 8 * i));
  }
  return Datum::FromUuid(uuid);
}
// Microseconds since 1970, and ten digits to tell apart what is in one.
Datum HybridTimestamp(CallFrame& f) {
  const uint64_t now = f.context.session->HybridTime();
  SqlResult<Numeric> time = Numeric::Parse(fmt::format("{}.{:010}", now >> 12, now & 0xFFF));
  if (!time.has_value()) return f.Fail(std::move(time).error());
  return Datum::FromNumeric(*std::move(time));
}

// A pause of `micros`; see EvalContext::sleep_micros. A century is as good as for ever.
Datum Pause(CallFrame& f, double micros) {
  constexpr double kMicrosMax = 100.0 * 366 * 86'400 * 1'000'000;
  if (micros > 0) {
    const auto more = static_cast<int64_t>(std::min(micros, kMicrosMax));
    f.context.sleep_micros =
        std::min(f.context.sleep_micros + more, static_cast<int64_t>(kMicrosMax));
  }
  return Datum::String("");
}
Datum PauseFor(CallFrame& f) {
  return Pause(f, f.arg(0).as_double() * 1e6);
}
Datum PauseUntil(CallFrame& f) {
  const int64_t now = f.context.session->clock_time() + f.context.sleep_micros;
  return Pause(f, static_cast<double>(f.arg(0).as_int()) - static_cast<double>(now));
}
Datum PauseForInterval(CallFrame& f) {
  const int64_t now = f.context.session->clock_time() + f.context.sleep_micros;
  SqlResult<Datum> until =
      kernels::TimestampTzAddInterval(Datum::Int(now), f.arg(0), *f.context.settings);
  if (!until.has_value()) return f.Fail(std::move(until).error());
  return Pause(f, static_cast<double>(until->as_int()) - static_cast<double>(now));
}

// All units but bytes are counted in halves, of which the last one is rounded.
Datum ShowSize(CallFrame& f, Numeric size) {
  static constexpr const char* kUnits[] = {"bytes", "kB", "MB", "GB", "TB", "PB"};
  constexpr int64_t kBytesMax = 10 << 10;
  constexpr int64_t kHalvesMax = (20 << 10) - 1;
  SqlResult<Numeric> v = size;
  size_t unit = 0;
  while (unit + 1 < std::size(kUnits) &&
         Numeric::Compare(v->Abs(), Numeric(unit == 0 ? kBytesMax : kHalvesMax)) >= 0) {
    v = Numeric::DivideTruncating(*v, Numeric(unit == 0 ? 512 : 1024));
    if (!v.has_value()) return f.Fail(std::move(v).error());
    ++unit;
  }
  if (unit > 0) {
    v = Numeric::Add(*v, Numeric(v->sign() < 0 ? -1 : 1));
    if (v.has_value()) v = Numeric::DivideTruncating(*v, Numeric(2));
    if (!v.has_value()) return f.Fail(std::move(v).error());
  }
  return Datum::String(v->ToString() + " " + kUnits[unit]);
}
Datum SizePretty(CallFrame& f) {
  return ShowSize(f, Numeric(f.arg(0).as_int()));
}
Datum SizePrettyNumeric(CallFrame& f) {
  return ShowSize(f, f.arg(0).as_numeric());
}

Datum FormatTypeFunction(CallFrame& f) {
  if (f.arg(0).is_null()) return Datum::Null();
  const auto oid = static_cast<uint32_t>(f.arg(0).as_int());
  if (oid == 0) return Datum::String("-");
  const auto typmod = static_cast<int32_t>(f.arg(1).is_null() ? -1 : f.arg(1).as_int());
  const std::string name = FormatType(Type{TypeId{oid}, typmod});
  if (typmod < 0 && !f.arg(1).is_null()) {
    // The standard's names would mean a length of 1.
    for (const auto& [type, unlimited] :
         {std::pair(kBitType, "\"bit\""), std::pair(TypeId::kBpchar, "bpchar")}) {
      if (TypeId{oid} == type) return Datum::String(unlimited);
      if (TypeId{oid} == ArrayOf(type)) return Datum::String(std::string(unlimited) + "[]");
    }
  }
  if (IsExtensionType(TypeId{oid}) && f.context.catalog != nullptr) {
    return Datum::String(ExtensionPrefix(ExtensionOfType(TypeId{oid}), *f.context.catalog) + name);
  }
  // Only the catalog knows the domains of information_schema.
  if (FindType(TypeId{oid}) == nullptr && f.context.catalog != nullptr) {
    return Datum::String(f.context.catalog->NameOf(kRegType, oid).value_or("???"));
  }
  if (!IsOwnType(TypeId{oid})) {
    const bool is_hidden =
        f.context.catalog != nullptr && !f.context.catalog->IsTypeVisible(oid) &&
        f.context.catalog->NameOf(kRegType, oid).value_or("").starts_with("pg_catalog.");
    return Datum::String(is_hidden ? "pg_catalog." + name : name);
  }
  const OwnTypes* types = f.context.catalog;
  if (types == nullptr) types = f.context.settings->own_types;
  if (types == nullptr) return Datum::String("???");
  const std::string shown = WithOwnNames(name, *types, MarkerContext::kMessage);
  // No such type, or none any more.
  return Datum::String(shown == name ? "???" : shown);
}
Datum TypeOf(CallFrame& f) {
  return Datum::Int(static_cast<int64_t>(Uncollated(f.arg_type(0).id)));
}

}  // namespace

void AddConnectionFunctions(FunctionList* out) {
  out->push_back(Fn("inet_server_addr", {}, kInetType, ServerAddress, kSessionStable));
  out->push_back(Fn("inet_server_port", {}, kInt4, ServerPort, kSessionStable));
  out->push_back(Fn("system_user", {}, kText, SystemUser, kSessionStable));
}

void AddSessionFunctions(FunctionList* out) {
  out->push_back(Fn("version", {}, kText, Version, kSessionStable));
  out->push_back(Fn("current_database", {}, kName, CurrentDatabase, kSessionStable));
  out->push_back(Fn("current_catalog", {}, kName, CurrentDatabase, kSessionStable));
  out->push_back(Fn("current_user", {}, kName, CurrentUser, kSessionStable));
  out->push_back(Fn("current_role", {}, kName, CurrentUser, kSessionStable));
  out->push_back(Fn("user", {}, kName, CurrentUser, kSessionStable));
  out->push_back(Fn("session_user", {}, kName, SessionUser, kSessionStable));
  // Which schemas exist, the catalog knows.
  for (FunctionDef def :
       {Fn("current_schema", {}, kName, CurrentSchema, kSessionStable),
        Fn("current_schemas", {kBool}, kNameArray, CurrentSchemas, kSessionStable)}) {
    def.needs_catalog = true;
    out->push_back(std::move(def));
  }
  out->push_back(Fn("pg_backend_pid", {}, kInt4, BackendPid, kSessionStable));
  out->push_back(Fn("inet_client_addr", {}, kInetType, ClientAddress, kSessionStable));
  out->push_back(Fn("inet_client_port", {}, kInt4, ClientPort, kSessionStable));
  out->push_back(Fn("current_query", {}, kText, CurrentQuery, Volatility::kVolatile));
  out->push_back(Fn("pg_trigger_depth", {}, kInt4, TriggerDepth, kSessionStable));
  out->push_back(Fn("current_setting", {kText}, kText, CurrentSetting, kSessionStable));
  out->push_back(Fn("current_setting", {kText, kBool}, kText, CurrentSetting, kSessionStable));
  out->push_back(
      LaxFn("set_config", {kText, kText, kBool}, kText, SetConfig, Volatility::kVolatile));
  out->push_back(Fn("pg_encoding_to_char", {kInt4}, kName, EncodingToChar, kSessionStable));
  out->push_back(Fn("pg_char_to_encoding", {kName}, kInt4, CharToEncoding, kSessionStable));
  out->push_back(Fn("pg_client_encoding", {}, kName, ClientEncoding, kSessionStable));
  out->push_back(Fn("getdatabaseencoding", {}, kName, DatabaseEncoding, kSessionStable));
  out->push_back(Fn("pg_is_in_recovery", {}, kBool, False, Volatility::kVolatile));
  out->push_back(Fn("unique_rowid", {}, kInt8, UniqueRowId, Volatility::kVolatile));
  out->push_back(Fn("steno_name_letter", {kName, kInt4}, kChar, NameLetter));
  out->push_back(Fn("steno_domain_error", {kText, kText}, kAny, DomainError));
  out->push_back(Fn("gen_random_uuid", {}, kUuid, RandomUuid, Volatility::kVolatile));
  out->push_back(Fn("uuidv7", {}, kUuid, TimeUuid, Volatility::kVolatile));
  out->push_back(Fn("hlc_timestamp", {}, kNumeric, HybridTimestamp, Volatility::kVolatile));
  for (FunctionDef def : {Fn("uuid_generate_v4", {}, kUuid, RandomUuid, Volatility::kVolatile),
                          Fn("uuid_generate_v1", {}, kUuid, ClockUuid, Volatility::kVolatile),
                          Fn("uuid_generate_v1mc", {}, kUuid, ClockUuid, Volatility::kVolatile)}) {
    def.of_extension = true;
    out->push_back(std::move(def));
  }
  out->push_back(Fn("pg_sleep", {kFloat8}, kVoid, PauseFor, Volatility::kVolatile));
  out->push_back(Fn("pg_sleep_for", {kInterval}, kVoid, PauseForInterval, Volatility::kVolatile));
  out->push_back(Fn("pg_sleep_until", {kTimestampTz}, kVoid, PauseUntil, Volatility::kVolatile));
  // PostgreSQL cannot choose for integer, which here is taken too.
  for (const TypeId integer : {kInt8, kInt4}) {
    out->push_back(Fn("pg_size_pretty", {integer}, kText, SizePretty));
  }
  out->push_back(Fn("pg_size_pretty", {kNumeric}, kText, SizePrettyNumeric));
  out->push_back(LaxFn("format_type", {kOid, kInt4}, kText, FormatTypeFunction, kSessionStable));
  out->push_back(LaxFn("pg_typeof", {kAny}, kRegType, TypeOf, kSessionStable));
}

}  // namespace steno::sql
