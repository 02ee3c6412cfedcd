#include "migrate/large_objects.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>
#include <utility>

#include "base/status_macros.h"

namespace steno::migrate {
namespace {

constexpr int64_t kObjectChunkBytes = 1 << 20;
// Small objects share a transaction of the target, up to this many statements.
constexpr int kObjectStatementsMax = 200;

// Collects statements, and runs each batch as a transaction. An object that an interruption has
// left incomplete differs from the source's, so the next attempt replaces it.
class StatementBatch {
 public:
  explicit StatementBatch(Database* database) : database_(*database) {}

  absl::Status Add(const std::string& statements) {
    text_ += statements;
    const bool is_full = ++count_ == kObjectStatementsMax || std::ssize(text_) > kObjectChunkBytes;
    return is_full ? Flush() : absl::OkStatus();
  }

  absl::Status Flush() {
    count_ = 0;
    if (text_.empty()) return absl::OkStatus();
    // A switch back writes to a sealed database.
    return database_.Run("SELECT set_config('steno_migrate.allow_writes', 'on', true);" +
                         std::exchange(text_, {}));
  }

 private:
  Database& database_;
  std::string text_;
  int count_ = 0;
};

absl::Status CopyContent(Database& source, uint32_t oid, StatementBatch* batch) {
  RETURN_IF_ERROR(batch->Add(fmt::format("SELECT lo_create({});", oid)));
  for (int64_t offset = 0;; offset += kObjectChunkBytes) {
    ASSIGN_OR_RETURN(const std::string hex,
                     source.Value(fmt::format("SELECT encode(lo_get({}, {}, {}), 'hex')", oid,
                                              offset, kObjectChunkBytes)));
    if (hex.empty()) return absl::OkStatus();
    RETURN_IF_ERROR(
        batch->Add(fmt::format("SELECT lo_put({}, {}, decode('{}', 'hex'));", oid, offset, hex)));
    if (std::ssize(hex) < 2 * kObjectChunkBytes) return absl::OkStatus();
  }
}

// Appends the digest of one chunk to each of the objects. Returns those whose chunk is full.
absl::StatusOr<std::vector<uint32_t>> DigestChunks(Database& database,
                                                   const std::vector<uint32_t>& oids,
                                                   int64_t offset, LargeObjects* objects) {
  constexpr size_t kObjectsPerQuery = 32;  // bounds the server's memory
  std::vector<uint32_t> full;
  for (size_t at = 0; at < oids.size(); at += kObjectsPerQuery) {
    const auto some = std::span(oids).subspan(at, std::min(kObjectsPerQuery, oids.size() - at));
    ASSIGN_OR_RETURN(
        const Rows rows,
        database.Select(fmt::format(
            "SELECT id, sha256(lo_get(id, {}, {})), length(lo_get(id, {}, 1)) "
            "FROM unnest('{{{}}}'::oid[]) id",
            offset, kObjectChunkBytes, offset + kObjectChunkBytes - 1, fmt::join(some, ","))));
    for (const auto& row : rows) {
      const auto oid = static_cast<uint32_t>(std::stoul(row[0]));
      (*objects)[oid].content += row[1];
      if (row[2] != "0") full.push_back(oid);
    }
  }
  return full;
}

}  // namespace

absl::StatusOr<LargeObjects> ListLargeObjects(Database& database) {
  ASSIGN_OR_RETURN(const Rows rows, database.Select(R"(
      SELECT oid, format('ALTER LARGE OBJECT %s OWNER TO %s;', oid, lomowner::regrole)
             || CASE WHEN lomacl IS NULL THEN '' ELSE
                  format('REVOKE ALL ON LARGE OBJECT %s FROM %s;', oid, lomowner::regrole) END,
             obj_description(oid, 'pg_largeobject')
        FROM pg_largeobject_metadata)"));
  LargeObjects objects;
  std::vector<uint32_t> unread;
  for (const auto& row : rows) {
    const uint32_t oid = unread.emplace_back(std::stoul(row[0]));
    objects[oid].definition = row[1];
    if (row[2].empty()) continue;
    objects[oid].definition +=
        fmt::format("COMMENT ON LARGE OBJECT {} IS {};", oid, database.Literal(row[2]));
  }
  for (int64_t offset = 0; !unread.empty(); offset += kObjectChunkBytes) {
    ASSIGN_OR_RETURN(unread, DigestChunks(database, unread, offset, &objects));
  }
  ASSIGN_OR_RETURN(const Rows grants, database.Select(R"(
      SELECT oid, format('GRANT %s ON LARGE OBJECT %s TO %s%s;', privilege_type, oid,
                         CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
                         CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END) COLLATE "C"
        FROM pg_largeobject_metadata, aclexplode(lomacl) ORDER BY 2)"));
  for (const auto& grant : grants) objects[std::stoul(grant[0])].definition += grant[1];
  return objects;
}

std::optional<uint32_t> FindUnmatched(const LargeObjects& some, const LargeObjects& all) {
  for (const auto& [oid, object] : some) {
    const auto found = all.find(oid);
    if (found == all.end() || found->second.content != object.content) return oid;
  }
  return std::nullopt;
}

std::string DescribeLargeObjects(const LargeObjects& objects) {
  std::string text;
  for (const auto& [oid, object] : objects) {
    text += fmt::format("{} {} {}\n", oid, object.content, object.definition);
  }
  return text;
}

absl::Status CopyLargeObjects(Database& source, Database& target, const LargeObjects& there,
                              const LargeObjects& here) {
  const auto has = [](const LargeObjects& objects, uint32_t oid, const LargeObject& object) {
    const auto found = objects.find(oid);
    return found != objects.end() && found->second == object;
  };
  StatementBatch batch(&target);
  for (const auto& [oid, object] : here) {
    if (has(there, oid, object)) continue;
    RETURN_IF_ERROR(batch.Add(fmt::format("SELECT lo_unlink({});", oid)));
  }
  for (const auto& [oid, object] : there) {
    if (has(here, oid, object)) continue;
    RETURN_IF_ERROR(CopyContent(source, oid, &batch));
    RETURN_IF_ERROR(batch.Add(object.definition));
  }
  return batch.Flush();
}

}  // namespace steno::migrate
