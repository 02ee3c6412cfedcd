#include "kv/api/keys.h"

#include "absl/strings/str_cat.h"
#include "base/encoding.h"

namespace steno::kv::keys {
namespace {

constexpr char kRangeTag = 'r';
constexpr char kAppliedTag = 'a';
constexpr char kDescriptorTag = 'd';
constexpr char kTxnTag = 't';
constexpr char kClearedTag = 'c';
constexpr char kGcThresholdTag = 'g';
constexpr char kIntentTag = 'i';
constexpr char kStagedTag = 's';
constexpr char kTraceTag = 't';
constexpr char kNamespaceTag = 'n';
constexpr char kDependentTag = 'p';
constexpr char kAccessTag = 'b';
constexpr char kCommentTag = 'c';
constexpr char kDroppedTag = 'd';
constexpr char kIdCounterTag = 'i';
constexpr char kNodeTag = 'n';
constexpr char kSettingTag = 's';

Key Prefix(char first, char second) {
  return Key{first, second};
}

Key WithId(Key key, uint64_t id) {
  EncodeUint64(id, &key);
  return key;
}

Key WithName(Key key, std::string_view name) {
  EncodeBytes(name, &key);
  return key;
}

Key Tagged(Key key, char tag) {
  key.push_back(tag);
  return key;
}

Span PrefixSpan(Key prefix) {
  Key end = PrefixEnd(prefix);
  return Span{std::move(prefix), std::move(end)};
}

Key RangePrefix(RangeId range) {
  return WithId(Prefix(kLocalPrefix, kRangeTag), range.value());
}

std::string PrettyIds(std::string_view rest, int ids = 2) {
  std::string out;
  uint64_t id;
  for (int i = 0; i < ids && DecodeUint64(&rest, &id); ++i) absl::StrAppend(&out, "/", id);
  if (!rest.empty()) absl::StrAppend(&out, "/", Printable(rest));
  return out;
}

Key TableStart(TableKeyId table) {
  return WithId(Key{kTablePrefix}, table.packed());
}

std::string PrettyTableKey(KeyView key) {
  const TableKeyId table = TableKeyIdOf(key);
  if (table.tablespace == kDefaultTablespace) return "/table" + PrettyIds(key.substr(1));
  const KeyView rest = key.substr(1 + sizeof(uint64_t));
  if (table.id == 0 && rest.empty()) return absl::StrCat("/tablespace/", table.tablespace);
  return absl::StrCat("/table/", table.id, "@", table.tablespace, PrettyIds(rest, 1));
}

}  // namespace

Key RangeApplied(RangeId range) {
  return Tagged(RangePrefix(range), kAppliedTag);
}
Key RangeDescriptor(RangeId range) {
  return Tagged(RangePrefix(range), kDescriptorTag);
}

Key TxnRecord(RangeId range, const TxnId& id) {
  return WithId(WithId(Tagged(RangePrefix(range), kTxnTag), id.high), id.low);
}

Span TxnRecords(RangeId range) {
  return PrefixSpan(Tagged(RangePrefix(range), kTxnTag));
}
Key ClearedSpan(RangeId range, KeyView start) {
  return Tagged(RangePrefix(range), kClearedTag).append(start);
}
Span ClearedSpans(RangeId range) {
  return PrefixSpan(Tagged(RangePrefix(range), kClearedTag));
}
Key GcThreshold(RangeId range) {
  return Tagged(RangePrefix(range), kGcThresholdTag);
}
Span RangeLocal(RangeId range) {
  return PrefixSpan(RangePrefix(range));
}

Span ByKey(const Span& span) {
  Span local{WithName(Prefix(kLocalPrefix, kByKeyTag), span.start), {}};
  local.end =
      span.point() ? PrefixEnd(local.start) : WithName(Prefix(kLocalPrefix, kByKeyTag), span.end);
  return local;
}
Key Intent(KeyView key) {
  return Tagged(WithName(Prefix(kLocalPrefix, kByKeyTag), key), kIntentTag);
}
Key StagedRecord(KeyView anchor, const TxnId& id) {
  Key key = Tagged(WithName(Prefix(kLocalPrefix, kByKeyTag), anchor), kStagedTag);
  return WithId(WithId(std::move(key), id.high), id.low);
}
Key Trace(KeyView key, const TxnId& id) {
  Key local = Tagged(WithName(Prefix(kLocalPrefix, kByKeyTag), key), kTraceTag);
  return WithId(WithId(std::move(local), id.high), id.low);
}
bool DecodeByKey(KeyView local, Key* key, ByKeyKind* kind) {
  if (!IsByKey(local)) return false;
  local.remove_prefix(2);
  if (!DecodeBytes(&local, key) || local.empty()) return false;
  if (local[0] == kIntentTag) {
    *kind = ByKeyKind::kIntent;
    return local.size() == 1;
  }
  *kind = local[0] == kTraceTag ? ByKeyKind::kTrace : ByKeyKind::kRecord;
  return (local[0] == kTraceTag || local[0] == kStagedTag) && local.size() == 1 + sizeof(TxnId);
}

Key Setting(std::string_view name) {
  return WithName(Prefix(kSystemPrefix, kSettingTag), name);
}
Key InitialSettings() {
  return Setting("steno.initial_settings");
}
Key ProtectedTime(std::string_view owner) {
  return Setting("protected/" + std::string(owner));
}
Span ProtectedTimes() {
  return {Setting("protected/"), Setting("protected0")};
}
Key IdCounter(std::string_view name) {
  return WithName(Prefix(kSystemPrefix, kIdCounterTag), name);
}
Span IdCounters() {
  return PrefixSpan(Prefix(kSystemPrefix, kIdCounterTag));
}
Key NodeEntry(NodeId node) {
  return WithId(Prefix(kSystemPrefix, kNodeTag), node.value());
}
Span NodeEntries() {
  return PrefixSpan(Prefix(kSystemPrefix, kNodeTag));
}

Key DroppedSpan(KeyView start) {
  return Prefix(kSystemPrefix, kDroppedTag).append(start);
}
Span DroppedSpans() {
  return PrefixSpan(Prefix(kSystemPrefix, kDroppedTag));
}

Key Namespace(uint64_t parent_id, std::string_view name) {
  return WithName(WithId(Prefix(kCatalogPrefix, kNamespaceTag), parent_id), name);
}
Span NamespaceOf(uint64_t parent_id) {
  return PrefixSpan(WithId(Prefix(kCatalogPrefix, kNamespaceTag), parent_id));
}
Key Descriptor(uint64_t id) {
  return WithId(Prefix(kCatalogPrefix, kDescriptorTag), id);
}
Span Descriptors() {
  return PrefixSpan(Prefix(kCatalogPrefix, kDescriptorTag));
}

Key Dependent(const DependentId& id) {
  Key key = Prefix(kCatalogPrefix, kDependentTag);
  for (uint64_t part : {id.object, id.object_part, id.kind, id.dependent, id.dependent_part}) {
    EncodeUint64(part, &key);
  }
  return key;
}
Span DependentsOf(uint64_t object) {
  return PrefixSpan(WithId(Prefix(kCatalogPrefix, kDependentTag), object));
}
bool DecodeDependent(KeyView key, DependentId* id) {
  if (!key.starts_with(Prefix(kCatalogPrefix, kDependentTag))) return false;
  key.remove_prefix(2);
  for (uint64_t* part :
       {&id->object, &id->object_part, &id->kind, &id->dependent, &id->dependent_part}) {
    if (!DecodeUint64(&key, part)) return false;
  }
  return key.empty();
}

Key Access(char kind, uint64_t id) {
  return WithId(Tagged(Prefix(kCatalogPrefix, kAccessTag), kind), id);
}
Span AllAccess() {
  return PrefixSpan(Prefix(kCatalogPrefix, kAccessTag));
}
bool DecodeAccess(KeyView key, char* kind, uint64_t* id) {
  const Key prefix = Prefix(kCatalogPrefix, kAccessTag);
  if (!key.starts_with(prefix) || key.size() <= prefix.size()) return false;
  *kind = key[prefix.size()];
  key.remove_prefix(prefix.size() + 1);
  return DecodeUint64(&key, id) && key.empty();
}

Key Comment(uint64_t object, uint64_t part) {
  return WithId(WithId(Prefix(kCatalogPrefix, kCommentTag), object), part);
}
Span Comments() {
  return PrefixSpan(Prefix(kCatalogPrefix, kCommentTag));
}
Span CommentsOn(uint64_t object) {
  return PrefixSpan(WithId(Prefix(kCatalogPrefix, kCommentTag), object));
}
bool DecodeComment(KeyView key, uint64_t* object, uint64_t* part) {
  if (!key.starts_with(Prefix(kCatalogPrefix, kCommentTag))) return false;
  key.remove_prefix(2);
  return DecodeUint64(&key, object) && DecodeUint64(&key, part) && key.empty();
}

Key IndexPrefix(TableKeyId table, uint64_t index_id) {
  return WithId(TableStart(table), index_id);
}
Span IndexSpan(TableKeyId table, uint64_t index_id) {
  return PrefixSpan(IndexPrefix(table, index_id));
}
Span TableSpan(TableKeyId table) {
  return PrefixSpan(TableStart(table));
}

Span TablespaceSpan(TablespaceId tablespace) {
  return {TableStart({tablespace, 0}),
          tablespace == UINT32_MAX ? NamedTablespaces().end : TableStart({tablespace + 1, 0})};
}
Span NamedTablespaces() {
  return {TableStart({kDefaultTablespace + 1, 0}), PrefixEnd(Key{kTablePrefix})};
}

TablespaceId TablespaceOf(KeyView key) {
  if (!key.starts_with(kTablePrefix)) return kDefaultTablespace;
  if (key.size() > sizeof(uint64_t)) return TableKeyIdOf(key).tablespace;
  // A boundary can be shorter than a table's prefix, and then sorts before its padded form.
  Key padded(key);
  padded.resize(1 + sizeof(uint64_t));
  const uint64_t next = TableKeyIdOf(padded).packed();
  return next == 0 ? kDefaultTablespace : TableKeyId::Unpack(next - 1).tablespace;
}

KeyView IndexPrefixOf(KeyView key) {
  constexpr size_t kIndexBytes = 1 + 2 * sizeof(uint64_t);
  constexpr size_t kKindBytes = 2;
  return key.substr(0, key.starts_with(kTablePrefix) ? kIndexBytes : kKindBytes);
}

TableKeyId TableKeyIdOf(KeyView key) {
  if (!key.starts_with(kTablePrefix)) return {};
  key.remove_prefix(1);
  uint64_t table = 0;
  return DecodeUint64(&key, &table) ? TableKeyId::Unpack(table) : TableKeyId();
}

std::string PrettyKey(KeyView key) {
  if (key.empty()) return "/min";
  const KeyView rest = key.substr(1);
  switch (key[0]) {
    case kTablePrefix:
      return PrettyTableKey(key);
    case kCatalogPrefix:
      if (rest.starts_with(kDescriptorTag)) {
        return absl::StrCat("/descriptor", PrettyIds(rest.substr(1)));
      }
      if (rest.starts_with(kDependentTag)) {
        return absl::StrCat("/dependent", PrettyIds(rest.substr(1)));
      }
      if (rest.starts_with(kAccessTag)) return absl::StrCat("/access/", Printable(rest.substr(1)));
      if (rest.starts_with(kCommentTag)) return absl::StrCat("/comment", PrettyIds(rest.substr(1)));
      return absl::StrCat("/namespace", PrettyIds(rest.substr(rest.empty() ? 0 : 1)));
    case kSystemPrefix:
      return absl::StrCat("/system/", Printable(rest));
    case kMetaPrefix:
      return absl::StrCat("/meta/", Printable(rest));
    case kLocalPrefix:
      return absl::StrCat("/local", PrettyIds(rest.substr(rest.empty() ? 0 : 1)));
    default:
      return absl::StrCat("/", Printable(key));
  }
}

}  // namespace steno::kv::keys
