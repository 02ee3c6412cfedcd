#include "sql/session/state/session_large_objects.h"

#include <fmt/format.h>

#include <algorithm>

#include "sql/catalog/access/asked_privileges.h"
#include "sql/catalog/access/database_owner.h"
#include "sql/catalog/access/initial_settings.h"
#include "sql/catalog/catalog.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// The bits of lo_open()'s mode.
constexpr int64_t kOpenForWriting = 0x20000;
constexpr int64_t kOpenForReading = 0x40000;

// An object may be sparse, so that its size says nothing of what a client has sent.
constexpr int64_t kLargeObjectReadBytesMax = 64 << 20;

SqlResult<int64_t> SeekTarget(int64_t base, int64_t offset) {
  int64_t target = 0;
  if (!__builtin_add_overflow(base, offset, &target) && target >= 0 &&
      target <= kLargeObjectBytesMax)
    return target;
  return errors::InvalidParameterValue(fmt::format("invalid large object seek target: {}", target));
}

// The schema alone is no seal: a dump creates it before it loads the large objects.
Task<SqlResult<bool>> IsSealedDatabase(kv::Txn* txn, DescriptorId database) {
  CO_ASSIGN_OR_RETURN(const InitialSettings initial,
                      co_await LoadInitialSettings(txn, /*to_change=*/false));
  InitialSettings::Values values = initial.For(/*role=*/0, database);
  if (values["default_transaction_read_only"] != "on") co_return false;
  std::string name = "steno_migrate_seal";
  CO_ASSIGN_OR_RETURN(const auto seal,
                      co_await Catalog::FindSchema(txn, database, std::move(name)));
  co_return seal.has_value();
}

}  // namespace

bool SessionLargeObjects::SkipsPrivileges() const {
  return settings_.user().id == kRootRoleId || settings_.Show("lo_compat_privileges") == "on";
}

// The seal's triggers cannot cover large objects (tools/migrate/seal.h).
Task<SqlStatus> SessionLargeObjects::CheckNotSealed() {
  if (settings_.Show("steno_migrate.allow_writes") == "on") co_return SqlStatus();
  const std::unique_ptr<kv::Txn> txn = services_.db->Begin({.label = "seal", .read_only = true});
  const SqlResult<bool> is_sealed = co_await IsSealedDatabase(txn.get(), database_);
  co_await txn->Rollback();
  CO_RETURN_IF_ERROR(is_sealed);
  if (*is_sealed) {
    co_return errors::Make(sqlstate::kReadOnlySqlTransaction,
                           "steno migrate has moved this database to another server");
  }
  is_unsealed_ = true;
  co_return SqlStatus();
}

Task<SqlResult<LargeObject>> SessionLargeObjects::GetAllowed(uint32_t oid, Privileges wanted,
                                                             bool lock) {
  const LargeObjects store = Store();
  CO_ASSIGN_OR_RETURN(LargeObject object, co_await store.Get(oid, lock));
  const DescriptorId user = settings_.user().id;
  if (SkipsPrivileges()) co_return object;
  // Privileges that were revoked since must not come back with the past.
  LargeObject present = object;
  if (txn_.is_historical()) {
    const Transaction::InPresent now(&txn_);
    const LargeObjects current = Store();
    CO_ASSIGN_OR_RETURN(present, co_await current.Get(oid, /*lock=*/false));
  }
  for (const LargeObject* const one : {&object, &present}) {
    if (one->owner == user && !one->acl.has_value()) continue;
    CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await identity_.LoadRoles());
    if (!roles->IsSuperuser(user) &&
        (HeldInDatabase(*roles, database_, user, one->owner, one->privileges()).granted & wanted) !=
            wanted) {
      co_return errors::InsufficientPrivilege(
          fmt::format("permission denied for large object {}", oid));
    }
    if (!txn_.is_historical()) break;
  }
  co_return object;
}

Task<SqlResult<uint32_t>> SessionLargeObjects::ClaimOid(uint32_t oid) {
  constexpr int64_t kStepMax = 1 << 16;
  const LargeObjects store = Store();
  // A restored dump has taken long runs of OIDs, so the steps grow.
  for (int64_t step = 1;; step = std::min(2 * step, kStepMax)) {
    uint32_t candidate = oid;
    if (oid == 0) {
      const auto first = co_await services_.db->AllocateIds("large object", step);
      if (!first.has_value()) co_return FromKvError(first.error());
      candidate = kFirstUserId + static_cast<uint32_t>(*first % (UINT32_MAX - kFirstUserId));
    }
    CO_ASSIGN_OR_RETURN(const auto taken, co_await store.Find(candidate, /*lock=*/true));
    if (!taken.has_value()) co_return candidate;
    if (oid == 0) continue;
    co_return errors::Make(
        sqlstate::kUniqueViolation,
        "duplicate key value violates unique constraint \"pg_largeobject_metadata_oid_index\"")
        .WithDetail(fmt::format("Key (oid)=({}) already exists.", oid));
  }
}

Task<SqlResult<Datum>> SessionLargeObjects::Create(uint32_t oid, std::string_view bytes) {
  LargeObject object{.owner = settings_.user().id};
  std::set<DescriptorId> owner = {object.owner};
  CO_RETURN_IF_ERROR(co_await DependOnRoles(txn_.BeginKvIfNeeded(), std::move(owner)));
  CO_ASSIGN_OR_RETURN(object.oid, co_await ClaimOid(oid));
  const LargeObjects store = Store();
  store.Put(object);
  CO_RETURN_IF_ERROR(co_await store.Write(object, 0, bytes));
  co_return Datum::Int(object.oid);
}

Task<SqlResult<Datum>> SessionLargeObjects::Unlink(uint32_t oid) {
  const LargeObjects store = Store();
  CO_ASSIGN_OR_RETURN(const LargeObject object, co_await store.Get(oid, /*lock=*/true));
  if (object.owner != settings_.user().id && !SkipsPrivileges()) {
    CO_RETURN_IF_ERROR(co_await identity_.CheckSuperuser(
        fmt::format("must be owner of large object {}", oid), object.owner));
  }
  CO_RETURN_IF_ERROR(co_await store.Remove(object));
  std::erase_if(txn_.large_objects().by_descriptor,
                [oid](const auto& one) { return one.second.oid == oid; });
  co_return Datum::Int(1);
}

Task<SqlResult<Datum>> SessionLargeObjects::Open(uint32_t oid, int64_t mode) {
  if ((mode & (kOpenForReading | kOpenForWriting)) == 0) {
    co_return errors::InvalidParameterValue(
        fmt::format("invalid flags for opening a large object: {}", mode));
  }
  const bool writable = (mode & kOpenForWriting) != 0;
  CO_RETURN_IF_ERROR(co_await GetAllowed(
      oid, privilege::kSelect | (writable ? privilege::kUpdate : 0), /*lock=*/false));
  OpenLargeObjects& all = txn_.large_objects();
  int64_t descriptor = 0;
  for (const auto& [taken, open] : all.by_descriptor) {
    if (taken != descriptor) break;
    ++descriptor;
  }
  all.by_descriptor[descriptor] = {.oid = oid,
                                   .writable = writable,
                                   .view = writable ? nullptr : txn_.view(),
                                   .serial = all.opened++};
  co_return Datum::Int(descriptor);
}

Task<SqlResult<Datum>> SessionLargeObjects::Read(const LargeObject* object, int64_t offset,
                                                 int64_t count) {
  if (std::min(count, object->size - offset) > kLargeObjectReadBytesMax) {
    co_return errors::ProgramLimitExceeded("large object read request is too large");
  }
  const LargeObjects store = Store();
  CO_ASSIGN_OR_RETURN(const std::string bytes, co_await store.Read(object, offset, count));
  co_return Datum::String(bytes);
}

// ([role,] object, privileges)
Task<SqlResult<Datum>> SessionLargeObjects::HasPrivilege(const LargeObjectCall* call) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await identity_.LoadRoles());
  DescriptorId role =
      call->numbers.size() > 1 ? static_cast<DescriptorId>(call->numbers[0]) : settings_.user().id;
  if (const std::string& name = call->strings[0]; call->strings.size() > 1) {
    const RoleDescriptor* const named = roles->Find(std::string_view(name));
    if (named == nullptr && name != "public") co_return errors::UndefinedObject("role", name);
    role = named == nullptr ? kPublicRole : named->id;
  }
  CO_ASSIGN_OR_RETURN(const auto asked, AskedPrivileges(call->strings.back(), 'L'));
  const LargeObjects store = Store();
  CO_ASSIGN_OR_RETURN(
      const auto object,
      co_await store.Find(static_cast<uint32_t>(call->numbers.back()), /*lock=*/false));
  if (!object.has_value()) co_return Datum::Null();
  const Roles::Held held =
      HeldInDatabase(*roles, database_, role, object->owner, object->privileges());
  for (const auto& [privilege, with_option] : asked) {
    if (((with_option ? held.grantable : held.granted) & privilege) != 0)
      co_return Datum::Bool(true);
  }
  co_return Datum::Bool(roles->IsSuperuser(role) || settings_.Show("lo_compat_privileges") == "on");
}

Task<SqlResult<Datum>> SessionLargeObjects::RunOnOid(LargeObjectOp op,
                                                     const LargeObjectCall* call) {
  using enum LargeObjectOp;
  const std::vector<int64_t>& numbers = call->numbers;
  const auto oid = static_cast<uint32_t>(numbers[0]);
  const std::string_view bytes = call->strings.empty() ? std::string_view() : call->strings[0];
  if (op == kCreate || op == kCreateAny) co_return co_await Create(op == kCreate ? oid : 0, bytes);
  if (op == kUnlink) co_return co_await Unlink(oid);
  if (op == kOpen) co_return co_await Open(oid, numbers[1]);
  if (op == kHasPrivilege) co_return co_await HasPrivilege(call);
  const int64_t count = numbers.size() > 2 ? numbers[2] : kLargeObjectBytesMax;
  if (count < 0) co_return errors::InvalidParameterValue("requested length cannot be negative");
  CO_ASSIGN_OR_RETURN(
      const LargeObject object,
      co_await GetAllowed(oid, privilege::kSelect | (op == kPut ? privilege::kUpdate : 0),
                          op == kPut));
  CO_ASSIGN_OR_RETURN(const int64_t offset, SeekTarget(0, numbers.size() > 1 ? numbers[1] : 0));
  if (op == kGet) co_return co_await Read(&object, offset, count);
  const LargeObjects store = Store();
  CO_RETURN_IF_ERROR(co_await store.Write(object, offset, bytes));
  co_return Datum::String("");
}

Task<SqlResult<Datum>> SessionLargeObjects::RunOnOpen(LargeObjectOp op, const LargeObjectCall* call,
                                                      OpenObject* open) {
  using enum LargeObjectOp;
  if (op == kTell) co_return Datum::Int(open->position);
  const LargeObjects store = Store();
  CO_ASSIGN_OR_RETURN(const LargeObject object,
                      co_await store.Get(open->oid, ChangesLargeObject(op)));
  if (op == kWrite) {
    CO_RETURN_IF_ERROR(co_await store.Write(object, open->position, call->strings[0]));
    open->position += std::ssize(call->strings[0]);
    co_return Datum::Int(std::ssize(call->strings[0]));
  }
  if (op == kRead) {
    CO_ASSIGN_OR_RETURN(Datum bytes, co_await Read(&object, open->position, call->numbers[1]));
    open->position += std::ssize(bytes.as_string());
    co_return bytes;
  }
  if (op == kTruncate) {
    CO_RETURN_IF_ERROR(co_await store.Truncate(object, call->numbers[1]));
    co_return Datum::Int(0);
  }
  const int64_t bases[] = {0, open->position, object.size};
  const int64_t whence = call->numbers[2];
  if (whence < 0 || whence >= std::ssize(bases))
    co_return errors::InvalidParameterValue(fmt::format("invalid whence setting: {}", whence));
  CO_ASSIGN_OR_RETURN(open->position, SeekTarget(bases[whence], call->numbers[1]));
  co_return Datum::Int(open->position);
}

Task<SqlResult<Datum>> SessionLargeObjects::RunOnDescriptor(LargeObjectOp op,
                                                            const LargeObjectCall* call) {
  auto& all = txn_.large_objects().by_descriptor;
  const auto found = all.find(call->numbers[0]);
  if (found == all.end()) {
    co_return errors::Make(sqlstate::kUndefinedObject,
                           fmt::format("invalid large-object descriptor: {}", call->numbers[0]));
  }
  if (op == LargeObjectOp::kClose) {
    all.erase(found);
    co_return Datum::Int(0);
  }
  OpenObject& open = found->second;
  if (!open.writable && ChangesLargeObject(op)) {
    co_return errors::Make(
        sqlstate::kObjectNotInPrerequisiteState,
        fmt::format("large object descriptor {} was not opened for writing", found->first));
  }
  if (open.view != nullptr) txn_.BeginKvIfNeeded()->UseView(open.view);
  SqlResult<Datum> result = co_await RunOnOpen(op, call, &open);
  if (open.view != nullptr) txn_.UseView();
  co_return result;
}

Task<SqlResult<Datum>> SessionLargeObjects::Run(const LargeObjectCall* call) {
  const LargeObjectFunction& function = *FindLargeObjectFunction(call->function);
  const bool changes = ChangesLargeObject(function.op);
  if (changes && txn_.read_only())
    co_return errors::ReadOnlyTransaction(fmt::format("{}()", function.name));
  if (changes && !is_unsealed_) CO_RETURN_IF_ERROR(co_await CheckNotSealed());
  Task<SqlResult<Datum>> work = function.op < LargeObjectOp::kClose
                                    ? RunOnOid(function.op, call)
                                    : RunOnDescriptor(function.op, call);
  CO_ASSIGN_OR_RETURN(Datum result, co_await work);
  if (changes) CO_RETURN_IF_ERROR(txn_.ChargeBuffer());
  if (function.result == TypeId::kInt4 && result.as_int() > INT32_MAX) {
    co_return errors::Make(
        "22003", fmt::format("{} result out of range for large-object descriptor {}", function.name,
                             call->numbers[0]));
  }
  co_return result;
}

}  // namespace steno::sql
