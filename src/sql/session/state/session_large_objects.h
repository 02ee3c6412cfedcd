// SessionLargeObjects: runs lo_open() and its kin in the session's transaction, and checks their
// privileges. Thread-compatible.
#pragma once

#include "sql/catalog/objects/large_objects.h"
#include "sql/expr/host_calls.h"
#include "sql/session/state/identity.h"
#include "sql/session/state/transaction.h"
#include "sql/types/large_object_functions.h"

namespace steno::sql {

class SessionLargeObjects {
 public:
  // All pointers outlive it.
  SessionLargeObjects(const SessionServices* services, const Settings* settings, Transaction* txn,
                      Identity* identity, DescriptorId database)
      : services_(*services),
        settings_(*settings),
        txn_(*txn),
        identity_(*identity),
        database_(database) {}

  Task<SqlResult<Datum>> Run(const LargeObjectCall* call);

 private:
  using OpenObject = OpenLargeObjects::Entry;

  LargeObjects Store() { return {txn_.BeginKvIfNeeded(), database_}; }
  bool SkipsPrivileges() const;
  // 25006 if steno migrate has sealed the database.
  Task<SqlStatus> CheckNotSealed();
  // Returns the object if the user has these privileges. 42704, 42501.
  Task<SqlResult<LargeObject>> GetAllowed(uint32_t oid, Privileges wanted, bool lock);
  // Returns the OID, locked; for 0 a new one.
  Task<SqlResult<uint32_t>> ClaimOid(uint32_t oid);
  Task<SqlResult<Datum>> Create(uint32_t oid, std::string_view bytes);
  Task<SqlResult<Datum>> Unlink(uint32_t oid);
  Task<SqlResult<Datum>> Open(uint32_t oid, int64_t mode);
  Task<SqlResult<Datum>> Read(const LargeObject* object, int64_t offset, int64_t count);
  Task<SqlResult<Datum>> HasPrivilege(const LargeObjectCall* call);
  Task<SqlResult<Datum>> RunOnOid(LargeObjectOp op, const LargeObjectCall* call);
  Task<SqlResult<Datum>> RunOnDescriptor(LargeObjectOp op, const LargeObjectCall* call);
  Task<SqlResult<Datum>> RunOnOpen(LargeObjectOp op, const LargeObjectCall* call, OpenObject* open);

  const SessionServices& services_;
  const Settings& settings_;
  Transaction& txn_;
  Identity& identity_;
  const DescriptorId database_;
  bool is_unsealed_ = false;  // it stays true, because sealing ends all sessions
};

}  // namespace steno::sql
