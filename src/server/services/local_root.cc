#include "server/services/local_root.h"

#include <set>
#include <variant>
#include <vector>

#include "auth/verifier.h"
#include "kv/api/keys.h"
#include "kv/mvcc/mvcc.h"
#include "kv/range/state.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/catalog_records.h"
#include "sql/types/datetime/epoch.h"

namespace steno::server {
namespace {

constexpr kv::RangeId kRangeOfRoles(1);

struct LocalRole {
  sql::RoleDescriptor role;
  kv::Timestamp written_at;
};

std::optional<LocalRole> ReadLocalRole(const storage::Reader& store, sql::DescriptorId id) {
  const auto got = mvcc::Get(store, kv::keys::Access(sql::catalog_records::kRole, id),
                             {.ts = kv::Timestamp::Max(), .uncertainty_limit = {}});
  const auto* const reply = got.ok() ? std::get_if<kv::GetReply>(&*got) : nullptr;
  if (reply == nullptr || !reply->value.has_value()) return std::nullopt;
  std::optional<sql::RoleDescriptor> role = sql::DecodeRole(*reply->value);
  if (!role.has_value()) return std::nullopt;
  return LocalRole{*std::move(role), reply->version};
}

// Returns false if a role has no record here: a rule that rejects its members would be missed.
bool AddLocalMemberships(const storage::Reader& store, sql::LoginSecret* secret) {
  const sql::Roles predefined{sql::StoredRoles()};
  std::set<sql::DescriptorId> known = {sql::kRootRoleId};
  for (std::vector<sql::DescriptorId> open = {sql::kRootRoleId}; !open.empty();) {
    const std::optional<LocalRole> found = ReadLocalRole(store, open.back());
    const sql::RoleDescriptor* const role =
        found.has_value() ? &found->role : predefined.Find(open.back());
    open.pop_back();
    if (role == nullptr) return false;
    secret->member_of.push_back(role->name);
    for (const sql::Membership& membership : role->member_of) {
      if (known.insert(membership.role).second) open.push_back(membership.role);
    }
  }
  return true;
}

// Only a quorum can tell whether the entries above `applied` are committed. After a crash they
// include some that this node had applied, because it does not sync its commit index.
bool MayChangeInLog(const storage::RaftLog& log, uint64_t applied, const kv::Key& key) {
  constexpr uint64_t kBytesPerRead = 1 << 20;
  const uint64_t last = log.LastIndex(kRangeOfRoles.value());
  for (uint64_t next = applied + 1; next <= last;) {
    const auto entries = log.Entries(kRangeOfRoles.value(), next, last + 1, kBytesPerRead);
    if (!entries.ok()) return true;
    for (const storage::LogEntry& entry : *entries) {
      if (entry.data->find(key) != std::string::npos) return true;
    }
    next += entries->size();
  }
  return false;
}

const char* WhyNoLocalLogin(const LocalRole& root, const ConfirmedPassword& confirmed,
                            int64_t now_us) {
  if (!root.role.logs_in) return "the role may not log in";
  if (root.role.password.empty()) return "the role has no password";
  if (root.role.valid_until.value_or(INT64_MAX) < now_us - sql::kPostgresEpochUs) {
    return "the password has expired";
  }
  const bool is_behind = root.written_at < kv::Timestamp::FromWall(confirmed.at_us) &&
                         confirmed.verifier != root.role.password;
  return is_behind ? "this node's copy of the password is out of date" : "";
}

}  // namespace

std::optional<sql::LoginSecret> FindRootLocally(const storage::Reader& store,
                                                const storage::RaftLog& log,
                                                const ConfirmedPassword& confirmed,
                                                int64_t now_us) {
  // The rows of a removed replica can outlast its state.
  const std::optional<range::AppliedState> applied =
      range::AppliedState::Read(store, kRangeOfRoles);
  if (!applied.has_value()) return std::nullopt;
  const std::optional<LocalRole> root = ReadLocalRole(store, sql::kRootRoleId);
  if (!root.has_value()) return std::nullopt;
  sql::LoginSecret secret{.verifier = root->role.password,
                          .why_not = WhyNoLocalLogin(*root, confirmed, now_us),
                          .reaches_superuser = true};
  const kv::Key key = kv::keys::Access(sql::catalog_records::kRole, sql::kRootRoleId);
  if (MayChangeInLog(log, applied->index, key)) {
    secret.why_not = "this node has a change of the role that only a quorum can confirm";
  }
  if (secret.verifier.empty()) secret.verifier = auth::VerifierFor(auth::RandomPassword());
  if (!AddLocalMemberships(store, &secret) && secret.why_not.empty()) return std::nullopt;
  return secret;
}

}  // namespace steno::server
