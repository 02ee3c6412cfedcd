// ServerView as bytes: lists of records, each field in the order of the structs.
#include <bit>
#include <concepts>
#include <span>

#include "base/bytes.h"
#include "sql/activity/cluster_view.h"

namespace steno::sql {
namespace {

constexpr uint8_t kVersion = 1;

class Writer {
 public:
  Writer() { bytes_.U8(kVersion); }
  template <std::integral T>
  void Field(T value) {
    bytes_.SignedVarint(static_cast<int64_t>(value));
  }
  void Field(double value) { bytes_.U64(std::bit_cast<uint64_t>(value)); }
  void Field(const std::string& value) { bytes_.String(value); }
  void Field(ProgressInfo::Command value) { Field(static_cast<int>(value)); }
  void Field(const std::vector<int64_t>& values) {
    Field(values.size());
    for (const int64_t value : values) Field(value);
  }
  std::string Take() { return bytes_.Take(); }

 private:
  ByteWriter bytes_;
};

class Reader {
 public:
  explicit Reader(std::string_view bytes) : bytes_(bytes) {
    uint8_t version = 0;
    good_ = bytes_.U8(&version) && version == kVersion;
  }
  template <std::integral T>
  void Field(T& value) {
    int64_t read = 0;
    good_ = good_ && bytes_.SignedVarint(&read);
    value = static_cast<T>(read);
  }
  void Field(double& value) {
    uint64_t read = 0;
    good_ = good_ && bytes_.U64(&read);
    value = std::bit_cast<double>(read);
  }
  void Field(std::string& value) {
    std::string_view read;
    good_ = good_ && bytes_.String(&read);
    value = read;
  }
  void Field(ProgressInfo::Command& value) {
    int read = 0;
    Field(read);
    value = static_cast<ProgressInfo::Command>(read);
  }
  void Field(std::vector<int64_t>& values) {
    uint64_t size = 0;
    for (Field(size); size > 0 && good_; --size) Field(values.emplace_back());
  }
  bool good() const { return good_; }
  bool AtEnd() const { return bytes_.empty(); }

 private:
  ByteReader bytes_;
  bool good_;
};

template <typename Coder, typename... Fields>
void All(Coder& coder, Fields&... fields) {
  (coder.Field(fields), ...);
}

template <typename Coder, typename Info>
void Code(Coder& c, Info& i)
  requires requires { i.backend_start; }
{
  All(c, i.process_id, i.database_id, i.database, i.user.name, i.application_name, i.client_address,
      i.state, i.query, i.wait_type, i.wait_event, i.tls_version, i.tls_cipher, i.certificate_of,
      i.tls_bits, i.client_port, i.backend_start, i.transaction_start, i.query_start,
      i.state_change);
}
template <typename Coder, typename Info>
void Code(Coder& c, Info& i)
  requires requires { i.object_part; }
{
  All(c, i.process_id, i.database_id, i.relation, i.row, i.class_id, i.object_id, i.object_part,
      i.shared, i.granted);
}
template <typename Coder, typename Info>
void Code(Coder& c, Info& i)
  requires requires { i.commits; }
{
  All(c, i.commits, i.rollbacks);
}
template <typename Coder, typename Info>
void Code(Coder& c, Info& i)
  requires requires { i.total_ms; }
{
  All(c, i.user_id, i.database_id, i.query_id, i.query, i.calls, i.rows, i.restarts, i.total_ms,
      i.min_ms, i.max_ms, i.squares);
}
template <typename Coder, typename Info>
void Code(Coder& c, Info& i)
  requires requires { i.changed_since_analyze; }
{
  All(c, i.inserted, i.updated, i.deleted, i.changed_since_analyze, i.rows);
}

template <typename Coder, typename Info>
void Code(Coder& c, Info& i)
  requires requires { i.counts; }
{
  All(c, i.process_id, i.database_id, i.database, i.user.name, i.command, i.relation, i.counts);
}

template <typename List>
void WriteList(Writer& w, const List& list) {
  w.Field(list.size());
  for (const auto& info : list) Code(w, info);
}
template <typename Info>
void ReadList(Reader& r, std::vector<Info>& list) {
  uint64_t size = 0;
  for (r.Field(size); size > 0 && r.good(); --size) Code(r, list.emplace_back());
}

}  // namespace

std::string EncodeServerView(const ServerView& view) {
  Writer w;
  WriteList(w, view.backends);
  w.Field(view.locks.size());
  for (const ServerLock& lock : view.locks) {
    Code(w, lock);
    w.Field(lock.blockers.size());
    for (const int32_t blocker : lock.blockers) w.Field(blocker);
  }
  w.Field(view.databases.size());
  for (const auto& [database, activity] : view.databases) {
    w.Field(database);
    Code(w, activity);
  }
  WriteList(w, view.statements);
  w.Field(view.tables.size());
  for (const auto& [table, activity] : view.tables) {
    w.Field(table);
    Code(w, activity);
  }
  w.Field(view.bytes.size());
  for (const auto& [index, bytes] : view.bytes) All(w, index.first, index.second, bytes);
  WriteList(w, view.progress);
  for (const BackendInfo& backend : view.backends) w.Field(backend.user.id);
  for (const ProgressInfo& command : view.progress) w.Field(command.user.id);
  return w.Take();
}

bool DecodeServerView(std::string_view bytes, ServerView* view) {
  Reader r(bytes);
  const size_t first_backend = view->backends.size();
  const size_t first_command = view->progress.size();
  ReadList(r, view->backends);
  uint64_t size = 0;
  for (r.Field(size); size > 0 && r.good(); --size) {
    ServerLock& lock = view->locks.emplace_back();
    Code(r, lock);
    uint64_t blockers = 0;
    for (r.Field(blockers); blockers > 0 && r.good(); --blockers) {
      r.Field(lock.blockers.emplace_back());
    }
  }
  for (r.Field(size); size > 0 && r.good(); --size) {
    uint32_t database = 0;
    DatabaseActivity more;
    r.Field(database);
    Code(r, more);
    view->databases[database].commits += more.commits;
    view->databases[database].rollbacks += more.rollbacks;
  }
  ReadList(r, view->statements);
  for (r.Field(size); size > 0 && r.good(); --size) {
    uint32_t table = 0;
    TableActivity more;
    r.Field(table);
    Code(r, more);
    TableActivity& sum = view->tables[table];
    sum.inserted += more.inserted;
    sum.updated += more.updated;
    sum.deleted += more.deleted;
    sum.changed_since_analyze += more.changed_since_analyze;
    if (sum.rows < 0) sum.rows = more.rows;
  }
  for (r.Field(size); size > 0 && r.good(); --size) {
    std::pair<uint32_t, uint32_t> index;
    uint64_t more = 0;
    All(r, index.first, index.second, more);
    view->bytes[index] += more;
  }
  ReadList(r, view->progress);
  const auto backends = std::span(view->backends).subspan(first_backend);
  const auto commands = std::span(view->progress).subspan(first_command);
  for (BackendInfo& backend : backends) r.Field(backend.user.id);
  for (ProgressInfo& command : commands) r.Field(command.user.id);
  return r.good() && r.AtEnd();
}

}  // namespace steno::sql
