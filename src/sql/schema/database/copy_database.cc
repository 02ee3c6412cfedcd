#include "sql/schema/database/copy_database.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "kv/api/keys.h"
#include "kv/api/sorted_rows.h"
#include "sql/catalog/access/builtin_records.h"
#include "sql/catalog/access/default_privileges.h"
#include "sql/catalog/access/languages.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/objects/event_triggers.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/catalog/objects/large_objects.h"
#include "sql/catalog/objects/sequence_value.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/renumbering.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/temporary.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"
#include "sql/types/row_codec.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

std::vector<Relation> RelationsOfDatabase(const CatalogSnapshot& catalog, DescriptorId database) {
  std::vector<Relation> relations;
  const auto add = [&](const auto& all) {
    for (const auto& one : all) {
      if (one->database_id == database && !IsTemporary(one->id)) relations.emplace_back(one);
    }
  };
  ForEachRelationList(catalog, add);
  return relations;
}

std::vector<SchemaDescriptor> SchemasOfDatabase(const CatalogSnapshot& catalog,
                                                DescriptorId database) {
  std::vector<SchemaDescriptor> schemas;
  std::ranges::copy_if(
      catalog.schemas, std::back_inserter(schemas),
      [&](const SchemaDescriptor& s) { return s.database_id == database && !IsTemporary(s.id); });
  return schemas;
}

// Such a value would still name the object of the source.
bool NamesAnObject(const ColumnDescriptor& column, const std::vector<Relation>& relations) {
  const TypeId type = IsTrueArray(column.type.id) ? ElementOf(column.type.id) : column.type.id;
  if (!IsSearchName(type)) return IsReg(type) && type != TypeId::kRegRole;
  return std::ranges::any_of(relations, [type](const Relation& relation) {
    const DefinitionPtr all = AsDefinition(relation);
    return all != nullptr && all->definition_class() == SearchClassOf(type);
  });
}

// The copy has another OID. A literal with the same text counts too, which only refuses more.
bool IsGeneratedFromTableOid(const ColumnDescriptor& column) {
  return column.computed && column.default_expr.text().find("tableoid") != std::string::npos;
}

class DatabaseCopy {
 public:
  DatabaseCopy(const CatalogSnapshot* catalog, DescriptorId source, kv::TablespaceId tablespace,
               SchemaContext* context)
      : catalog_(*catalog),
        source_(source),
        tablespace_(tablespace),
        context_(*context),
        txn_(context->txn),
        schemas_(SchemasOfDatabase(*catalog, source)),
        relations_(RelationsOfDatabase(*catalog, source)) {}

  Task<SqlResult<DescriptorId>> Run() {
    const auto publications = catalog_.publications.find(source_);
    if (publications != catalog_.publications.end() && !publications->second->empty()) {
      co_return Unsupported("copying a database that has publications");
    }
    ids_.PlaceId(source_);
    for (const SchemaDescriptor& schema : schemas_) ids_.PlaceId(schema.id);
    for (const Relation& relation : relations_) {
      ids_.Of(relation);
      ids_.Of(catalog_.AccessOf(IdOf(relation)), relation);
    }
    for (const EventTrigger& trigger : EventTriggersOf(catalog_, source_)) ids_.Of(trigger);
    CO_ASSIGN_OR_RETURN(const DescriptorId first,
                        co_await AllocateDescriptorIds(context_.db, ids_.ids_needed()));
    ids_.Assign(first);
    for (const SchemaDescriptor& schema : schemas_) CO_RETURN_IF_ERROR(co_await CopySchema(schema));
    for (const Relation& relation : relations_) CO_RETURN_IF_ERROR(co_await CopyRelation(relation));
    CO_RETURN_IF_ERROR(co_await CopyLargeObjects());
    NameDefinitionsOfDatabase();
    CopyEventTriggers();
    CopyExtensions();
    CopyLanguagePrivileges();
    CopyBuiltinPrivileges();
    CopyDefaultPrivileges();
    const auto arrived = co_await txn_->BulkWrite({}, /*must_be_absent=*/false);
    if (!arrived.has_value()) co_return FromKvError(arrived.error());
    co_return ids_.PlaceId(source_);
  }

 private:
  using PageVisitor = std::function<Task<SqlStatus>(const kv::ScanReply*)>;

  Task<SqlStatus> Scan(kv::Span span, PageVisitor visit) {
    for (;;) {
      CO_RETURN_IF_ERROR(context_.host->CheckCancel());
      auto page = co_await txn_->Scan(span, kv::ScanOptions());
      if (!page.has_value()) co_return FromKvError(page.error());
      CO_RETURN_IF_ERROR(co_await visit(&page->rows));
      if (!page->resume.has_value()) co_return SqlStatus();
      span.start = *std::move(page->resume);
    }
  }

  Task<SqlStatus> CopySchema(SchemaDescriptor schema) {
    const DescriptorId before = std::exchange(schema.id, ids_.PlaceId(schema.id));
    schema.database_id = ids_.PlaceId(source_);
    PutNamespaceEntry(txn_, schema.database_id, schema.name,
                      {NamespaceEntry::Kind::kSchema, schema.id, 0});
    PutDescriptor(txn_, schema);
    PlaceAccess access = catalog_.roles->PlaceOf(before);
    access.database = schema.database_id;
    PutPlace(txn_, schema.id, access);
    CopyComments(before, schema.id);
    PageVisitor copy_names = std::bind_front(&DatabaseCopy::CopyNames, this, before, schema.id);
    co_return co_await Scan(kv::keys::NamespaceOf(before), std::move(copy_names));
  }

  void NameDefinitionsOfDatabase() {
    for (const Relation& relation : relations_) {
      if (SchemaOf(relation) != source_) continue;
      PutNamespaceEntry(txn_, ids_.PlaceId(source_), NameOf(relation),
                        {NamespaceEntryOf(relation).kind, ids_.Id(IdOf(relation)), 0});
    }
  }

  Task<SqlStatus> CopyNames(DescriptorId before, DescriptorId after, const kv::ScanReply* page) {
    const size_t skipped = kv::keys::NamespaceOf(before).start.size();
    for (size_t i = 0; i < page->rows.size(); ++i) {
      std::optional<NamespaceEntry> entry = DecodeNamespaceEntry(page->value(i));
      if (!entry.has_value()) co_return errors::DataCorrupted("a name in the catalog is corrupt");
      entry->id = ids_.Id(entry->id);
      entry->index_oid = ids_.Id(entry->index_oid);
      txn_->Put(kv::keys::NamespaceOf(after).start.append(page->key(i).substr(skipped)),
                EncodeNamespaceEntry(*entry));
    }
    co_return SqlStatus();
  }

  // The stored value is ahead by the numbers that a node has reserved and not yet handed out.
  Task<SqlResult<SequenceValue>> CurrentValue(DescriptorId sequence) {
    std::vector<HostCall> calls;
    for (const auto kind : {SequenceCall::Kind::kReadCalled, SequenceCall::Kind::kReadValue}) {
      calls.emplace_back(SequenceCall{.kind = kind, .sequence = sequence, .reader = kRootRoleId});
    }
    std::vector<SqlResult<int64_t>> answers;
    CO_RETURN_IF_ERROR(co_await context_.sequences->Run(calls, &answers));
    CO_ASSIGN_OR_RETURN(const int64_t is_called, answers[0]);
    CO_ASSIGN_OR_RETURN(const int64_t last, answers[1]);
    co_return SequenceValue{last, is_called != 0};
  }

  Relation InNewTablespace(const Relation& relation) const {
    if (KeyIdOf(relation).tablespace != TablespaceOfDatabase(catalog_, source_)) return relation;
    const auto moved = [this]<typename Stored>(Stored stored) {
      stored.tablespace = tablespace_;
      return Relation(std::make_shared<const Stored>(std::move(stored)));
    };
    if (const TablePtr table = AsTable(relation)) return moved(*table);
    const SequencePtr sequence = AsSequence(relation);
    return sequence != nullptr ? moved(*sequence) : relation;
  }

  Task<SqlStatus> CopyRelation(Relation before) {
    const Relation after = InNewTablespace(ids_.Of(before));
    PutRelation(txn_, std::nullopt, after);
    const RelationAccess access = ids_.Of(catalog_.AccessOf(IdOf(before)), before);
    if (access != RelationAccess()) PutRelationAccess(txn_, IdOf(after), access);
    PutPolicyDependencies(txn_, IdOf(after), {}, access.policies);
    CopyComments(IdOf(before), IdOf(after));
    if (const SequencePtr sequence = AsSequence(before)) {
      CO_ASSIGN_OR_RETURN(const SequenceValue value, co_await CurrentValue(sequence->id));
      txn_->Put(SequenceKey(*AsSequence(after)), EncodeSequenceValue(value));
    }
    const TablePtr table = AsTable(before);
    if (table == nullptr) co_return SqlStatus();
    for (const IndexDescriptor& index : table->indexes) {
      if (index.state != ElementState::kPublic) {
        co_return errors::Make(
            sqlstate::kObjectInUse,
            fmt::format("index \"{}\" of the template is being built", index.name));
      }
      context_.changes->AddIndex(KeyIdOf(after), index.id);
      PageVisitor copy =
          std::bind_front(&DatabaseCopy::CopyEntries, this, table.get(), KeyIdOf(after), index.id);
      CO_RETURN_IF_ERROR(
          co_await Scan(kv::keys::IndexSpan(table->key_id(), index.id), std::move(copy)));
    }
    co_return SqlStatus();
  }

  Task<SqlStatus> CopyEntries(const TableDescriptor* table, TableKeyId to, uint32_t index,
                              const kv::ScanReply* page) {
    if (page->rows.empty()) co_return SqlStatus();
    const auto names_object = [this](const ColumnDescriptor& column) {
      return NamesAnObject(column, relations_);
    };
    if (const auto column = std::ranges::find_if(table->columns, names_object);
        column != table->columns.end()) {
      co_return Unsupported(fmt::format("copying column \"{}\" of table \"{}\", of type {},",
                                        column->name, table->name, FormatType(column->type)));
    }
    if (const auto column = std::ranges::find_if(table->columns, IsGeneratedFromTableOid);
        column != table->columns.end()) {
      co_return Unsupported(
          fmt::format("copying column \"{}\" of table \"{}\", which is generated from tableoid,",
                      column->name, table->name));
    }
    const bool has_types = std::ranges::any_of(table->columns, [](const ColumnDescriptor& column) {
      return IsOwnType(column.type.id) && !IsEnum(column.type.id);
    });
    const size_t skipped = kv::keys::IndexPrefix(table->key_id(), index).size();
    const kv::Key prefix = kv::keys::IndexPrefix(to, index);
    kv::SortedRows rows;
    for (size_t i = 0; i < page->rows.size(); ++i) {
      const kv::Key key = prefix + std::string(page->key(i).substr(skipped));
      if (!has_types || table->FindIndex(index)->inverted) {
        rows.Add(key, page->value(i));
        continue;
      }
      const std::optional<std::string> value = WithNewTypes(page->value(i));
      if (!value.has_value()) {
        co_return errors::DataCorrupted("a row of table \"" + table->name + "\" cannot be read");
      }
      rows.Add(key, *value);
    }
    const auto written = co_await txn_->BulkWrite(std::move(rows), /*must_be_absent=*/false);
    if (!written.has_value()) co_return FromKvError(written.error());
    co_return SqlStatus();
  }

  // They keep their OIDs, which rows refer to.
  Task<SqlStatus> CopyLargeObjects() {
    const DescriptorId copy = ids_.PlaceId(source_);
    const TableKeyId from = kv::keys::InDefaultTablespace(source_);
    const TableKeyId to = kv::keys::InDefaultTablespace(copy);
    for (const uint32_t index : {kLargeObjectsIndex, kLargeObjectPagesIndex}) {
      context_.changes->AddIndex(to, index);
      PageVisitor visit =
          std::bind_front(&DatabaseCopy::CopyRecords, this, kv::keys::IndexPrefix(to, index));
      CO_RETURN_IF_ERROR(co_await Scan(kv::keys::IndexSpan(from, index), std::move(visit)));
    }
    for (const auto& [about, text] : catalog_.comments) {
      if (about.object == source_ && about.part == CommentedObject::Part::kLargeObject)
        PutComment(txn_, {copy, about.part, about.part_id}, text);
    }
    co_return SqlStatus();
  }

  Task<SqlStatus> CopyRecords(kv::Key prefix, const kv::ScanReply* page) {
    if (page->rows.empty()) co_return SqlStatus();
    const size_t skipped = kv::keys::IndexPrefixOf(page->key(0)).size();
    kv::SortedRows rows;
    for (size_t i = 0; i < page->rows.size(); ++i)
      rows.Add(prefix + std::string(page->key(i).substr(skipped)), page->value(i));
    const auto written = co_await txn_->BulkWrite(std::move(rows), /*must_be_absent=*/false);
    co_return written.has_value() ? SqlStatus() : FromKvError(written.error());
  }

  std::optional<std::string> WithNewTypes(std::string_view tuple) {
    ValueDecoder in(tuple);
    ValueEncoder out;
    for (Datum value; in.Next() && in.Read(&value);) out.Add(in.column_id(), ids_.Of(value));
    return in.ok() ? std::optional(out.Take()) : std::nullopt;
  }

  void CopyComments(DescriptorId before, DescriptorId after) {
    for (auto it = catalog_.comments.lower_bound({before});
         it != catalog_.comments.end() && it->first.object == before; ++it) {
      const bool of_column = it->first.part == CommentedObject::Part::kColumn;
      const uint32_t part = of_column ? it->first.part_id : ids_.Id(it->first.part_id);
      PutComment(txn_, {after, it->first.part, part}, it->second);
    }
  }

  void CopyEventTriggers() {
    constexpr auto kPart = CommentedObject::Part::kEventTrigger;
    const DescriptorId copy = ids_.PlaceId(source_);
    EventTriggers triggers = EventTriggersOf(catalog_, source_);
    for (EventTrigger& trigger : triggers) {
      const auto comment = catalog_.comments.find({source_, kPart, trigger.oid});
      trigger = ids_.Of(trigger);
      if (comment != catalog_.comments.end())
        PutComment(txn_, {copy, kPart, trigger.oid}, comment->second);
    }
    if (!triggers.empty()) PutEventTriggers(txn_, copy, {}, std::move(triggers));
  }

  void CopyExtensions() {
    for (const Extension& extension : kExtensions) {
      const auto mark = catalog_.comments.find(MarkOf(extension, source_));
      if (mark == catalog_.comments.end()) continue;
      PutComment(txn_, MarkOf(extension, ids_.PlaceId(source_)), mark->second);
      const DescriptorId schema = ChosenSchemaOf(extension, source_, catalog_.comments);
      if (schema == 0) continue;
      PutComment(txn_, SchemaMarkOf(extension, ids_.PlaceId(source_)),
                 std::to_string(schema == kPgCatalogId ? schema : ids_.PlaceId(schema)));
    }
  }

  void CopyLanguagePrivileges() {
    for (const Language& language : kLanguages) {
      PlaceAccess access = catalog_.roles->PlaceOf(LanguagePlace(language.oid, source_));
      if (!access.acl.has_value()) continue;
      access.database = ids_.PlaceId(source_);
      PutPlace(txn_, LanguagePlace(language.oid, access.database), access);
    }
  }

  void CopyBuiltinPrivileges() {
    const BuiltinAcls& acls = BuiltinAccessOf(*catalog_.roles, source_).acls();
    if (!acls.empty()) PutBuiltinAcls(txn_, ids_.PlaceId(source_), acls);
  }

  void CopyDefaultPrivileges() {
    std::map<DescriptorId, std::vector<DefaultPrivileges>> by_role;
    std::set<DescriptorId> changed;
    for (DefaultPrivileges defaults : catalog_.roles->stored().defaults) {
      by_role[defaults.role].push_back(defaults);
      if (DatabaseOfDefaults(*catalog_.roles, defaults.schema) != source_) continue;
      const bool everywhere = defaults.schema == AllSchemasOf(source_);
      defaults.schema = ids_.PlaceId(everywhere ? source_ : defaults.schema);
      by_role[defaults.role].push_back(defaults);
      changed.insert(defaults.role);
    }
    for (const DescriptorId role : changed) PutDefaultPrivileges(txn_, role, by_role[role]);
  }

  const CatalogSnapshot& catalog_;
  const DescriptorId source_;
  const kv::TablespaceId tablespace_;
  SchemaContext& context_;
  kv::Txn* const txn_;
  const std::vector<SchemaDescriptor> schemas_;
  const std::vector<Relation> relations_;
  Renumbering ids_;
};

}  // namespace

Task<SqlResult<DescriptorId>> CopyDatabase(const CatalogSnapshot* catalog, DescriptorId source,
                                           kv::TablespaceId tablespace, SchemaContext* context) {
  DatabaseCopy copy(catalog, source, tablespace, context);
  co_return co_await copy.Run();
}

}  // namespace steno::sql
