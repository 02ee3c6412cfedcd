// CREATE SEQUENCE and ALTER SEQUENCE; the sequences of serial and identity columns.
#include "sql/schema/table/sequence.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "kv/api/txn_retries.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/objects/sequence_value.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/tablespace/resolve.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

using Options = ast::SequenceOptions;

struct Limits {
  int64_t min;
  int64_t max;
};

Limits LimitsOf(TypeId type) {
  switch (type) {
    case TypeId::kInt2:
      return {INT16_MIN, INT16_MAX};
    case TypeId::kInt4:
      return {INT32_MIN, INT32_MAX};
    default:
      return {INT64_MIN, INT64_MAX};
  }
}

SqlError Invalid(std::string message) {
  return errors::InvalidParameterValue(std::move(message));
}

SqlStatus SetNumber(const std::optional<std::string>& text, int64_t* number) {
  if (!text.has_value()) return {};
  ASSIGN_OR_RETURN(const Datum value,
                   TextIn(Type{TypeId::kInt8}, *text, FormatSettings::Default()));
  *number = value.as_int();
  return {};
}

SqlStatus SetType(const Options& options, bool is_new, SequenceDescriptor* sequence) {
  if (!options.type.has_value()) return {};
  ASSIGN_OR_RETURN(const Type type, BindType(*options.type, nullptr));
  if (type.id != TypeId::kInt2 && type.id != TypeId::kInt4 && type.id != TypeId::kInt8) {
    return Invalid(sequence->identity ? "identity column type must be smallint, integer, or bigint"
                                      : "sequence type must be smallint, integer, or bigint");
  }
  // Bounds that were those of the type go with it.
  const Limits before = LimitsOf(sequence->type);
  const Limits now = LimitsOf(type.id);
  if (!is_new && sequence->max == before.max) sequence->max = now.max;
  if (!is_new && sequence->min == before.min) sequence->min = now.min;
  sequence->type = type.id;
  return {};
}

SqlStatus SetBounds(const Options& options, bool is_new, SequenceDescriptor* sequence) {
  const Limits limits = LimitsOf(sequence->type);
  const bool up = sequence->increment > 0;
  if (options.max.has_value()) {
    RETURN_IF_ERROR(SetNumber(options.max, &sequence->max));
  } else if (is_new || options.no_max) {
    sequence->max = up ? limits.max : -1;
  }
  if (options.min.has_value()) {
    RETURN_IF_ERROR(SetNumber(options.min, &sequence->min));
  } else if (is_new || options.no_min) {
    sequence->min = up ? 1 : limits.min;
  }
  for (const auto& [name, value] :
       {std::pair("MAXVALUE", sequence->max), std::pair("MINVALUE", sequence->min)}) {
    if (value >= limits.min && value <= limits.max) continue;
    return Invalid(fmt::format("{} ({}) is out of range for sequence data type {}", name, value,
                               FormatType(sequence->type)));
  }
  if (sequence->min < sequence->max) return {};
  return Invalid(
      fmt::format("MINVALUE ({}) must be less than MAXVALUE ({})", sequence->min, sequence->max));
}

SqlStatus CheckWithin(std::string_view name, int64_t value, const SequenceDescriptor& sequence) {
  if (value < sequence.min) {
    return Invalid(
        fmt::format("{} value ({}) cannot be less than MINVALUE ({})", name, value, sequence.min));
  }
  if (value > sequence.max) {
    return Invalid(fmt::format("{} value ({}) cannot be greater than MAXVALUE ({})", name, value,
                               sequence.max));
  }
  return {};
}

Task<SqlResult<int64_t>> RunSequenceCall(SequenceCall sequence_call, SchemaContext* context) {
  const HostCall call = sequence_call;
  std::vector<SqlResult<int64_t>> answers;
  SqlStatus run = co_await context->sequences->Run({&call, 1}, &answers);
  CO_RETURN_IF_ERROR(run);
  co_return std::move(answers[0]);
}

// `reader` as in SequenceCall.
Task<SqlResult<int64_t>> LastValueOf(const SequenceDescriptor* sequence, DescriptorId reader,
                                     SchemaContext* context) {
  return RunSequenceCall(
      {.kind = SequenceCall::Kind::kReadValue, .sequence = sequence->id, .reader = reader},
      context);
}

// OWNED BY table.column, or NONE. Returns the tablespace in which the sequence belongs.
Task<SqlResult<kv::TablespaceId>> SetOwner(ast::Names owner, SequenceDescriptor* sequence,
                                           SchemaContext* context) {
  if (owner.empty()) co_return sequence->tablespace;
  if (sequence->identity) {
    CO_ASSIGN_OR_RETURN(const TableDescriptor linked,
                        co_await LockTable(sequence->owner_table, context));
    co_return errors::FeatureNotSupported("cannot change ownership of identity sequence")
        .WithDetail(
            fmt::format("Sequence \"{}\" is linked to table \"{}\".", sequence->name, linked.name));
  }
  if (owner.size() == 1) {
    if (owner[0] != "none") {
      co_return errors::Make(sqlstate::kSyntaxError, "invalid OWNED BY option")
          .WithHint("Specify OWNED BY table.column or OWNED BY NONE.");
    }
    sequence->owner_table = 0;
    sequence->owner_column = 0;
    co_return sequence->tablespace;
  }
  ast::QualifiedName name;
  name.name = owner[owner.size() - 2];
  if (owner.size() > 2) name.schema = owner[owner.size() - 3];
  if (owner.size() > 3) name.catalog = owner[owner.size() - 4];
  CO_ASSIGN_OR_RETURN(const auto table, co_await LockTable(name, context));
  if (!table.has_value()) co_return errors::UndefinedTable(Dotted(name));
  const ColumnDescriptor* column = table->FindColumn(owner.back());
  if (column == nullptr) co_return errors::UndefinedColumnOfRelation(owner.back(), table->name);
  if (table->schema_id != sequence->schema_id) {
    co_return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                           "sequence must be in same schema as table it is linked to");
  }
  if (table->owner != sequence->owner) {
    co_return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                           "sequence must have same owner as table it is linked to");
  }
  sequence->owner_table = table->id;
  sequence->owner_column = column->id;
  co_return table->tablespace;
}

Task<kv::KvResult<bool>> PutMovedValue(kv::Key key, std::string value, kv::Txn* txn) {
  txn->Put(std::move(key), std::move(value));
  co_return true;
}

// A sequence's value without the numbers that a node has only reserved.
struct IssuedValue {
  SequenceValue value;
  kv::Timestamp version;  // `value` is valid while SequenceKey has this version; empty: unknown
};

Task<kv::KvResult<kv::GetResult>> GetStoredValue(kv::Key key, kv::Txn* txn) {
  return txn->Get(std::move(key), kv::GetOptions());
}

Task<SqlResult<IssuedValue>> ReadIssuedValue(const SequenceDescriptor* sequence,
                                             SchemaContext* context) {
  std::function<Task<kv::KvResult<kv::GetResult>>(kv::Txn*)> get =
      std::bind_front(GetStoredValue, SequenceKey(*sequence));
  Task<kv::KvResult<kv::GetResult>> getting = kv::RunInTxn<kv::GetResult>(
      context->db, {.label = "sequence", .read_only = true}, {}, std::move(get));
  const kv::KvResult<kv::GetResult> stored = co_await std::move(getting);
  if (!stored.has_value()) co_return FromKvError(stored.error());
  std::optional<SequenceValue> value = DecodeSequenceValue(stored->value.value_or(""));
  if (!value.has_value()) co_return IssuedValue();
  CO_ASSIGN_OR_RETURN(value->last, co_await LastValueOf(sequence, kRootRoleId, context));
  co_return IssuedValue{*value, stored->version};
}

// Copies the value to a new key in the tablespace, and locks the old key.
Task<SqlStatus> CopySequenceValue(kv::TablespaceId to, IssuedValue issued,
                                  SequenceDescriptor* sequence, SchemaContext* context) {
  constexpr kv::GetOptions kLockNewest{
      .lock = kv::LockStrength::kExclusive, .newest = true, .always_locks = true};
  const auto announced = co_await context->txn->Get(SequenceMoveKey(*sequence), kLockNewest);
  if (!announced.has_value()) co_return FromKvError(announced.error());
  // The stored value is beyond all numbers that any node may still hand out.
  kv::Key old_key = SequenceKey(*sequence);
  const auto stored = co_await context->txn->Get(old_key, kLockNewest);
  if (!stored.has_value()) co_return FromKvError(stored.error());
  // Should the lock get lost, this write fails the commit if the value has advanced.
  context->txn->Delete(std::move(old_key));
  context->changes->DropIndex(sequence->key_id(), sequence->value_id);
  sequence->tablespace = to;
  CO_ASSIGN_OR_RETURN(sequence->value_id, co_await AllocateDescriptorIds(context->db, 1));
  context->changes->AddIndex(sequence->key_id(), sequence->value_id);
  if (!stored->value.has_value()) co_return SqlStatus();
  const bool is_exact = !issued.version.empty() && issued.version == stored->version;
  // This transaction's own nextval() runs in another one, which would not see a buffered write.
  std::function<Task<kv::KvResult<bool>>(kv::Txn*)> put =
      std::bind_front(PutMovedValue, SequenceKey(*sequence),
                      is_exact ? EncodeSequenceValue(issued.value) : *stored->value);
  Task<kv::KvResult<bool>> putting = kv::RunInTxn<bool>(
      context->db, {.label = "sequence"}, {.repeats_ambiguous = true}, std::move(put));
  const kv::KvResult<bool> written = co_await std::move(putting);
  co_return written.has_value() ? SqlStatus() : FromKvError(written.error());
}

// Stores the sequence with a copy of its value, which is in the session's memory.
Task<SqlStatus> PutWithTemporaryCopy(SequenceDescriptor* sequence, SchemaContext* context) {
  SequenceCall call{
      .kind = SequenceCall::Kind::kReadCalled, .sequence = sequence->id, .reader = kRootRoleId};
  CO_ASSIGN_OR_RETURN(const int64_t is_called, co_await RunSequenceCall(call, context));
  CO_ASSIGN_OR_RETURN(call.value, co_await LastValueOf(sequence, kRootRoleId, context));
  CO_RETURN_IF_ERROR(co_await RestartSequence(sequence, context));
  PutSequence(*sequence, context);
  call.kind = SequenceCall::Kind::kSet;
  call.is_called = is_called != 0;
  CO_RETURN_IF_ERROR(co_await RunSequenceCall(call, context));
  co_return SqlStatus();
}

// Whether nextval() could go backwards under rules that are then rolled back. The copy blocks other
// sessions, so no other change takes one.
bool NeedsPrivateValue(const SequenceDescriptor& before, const SequenceDescriptor& after,
                       const SchemaContext& context) {
  const bool goes_back =
      (before.increment > 0) != (after.increment > 0) || (after.cycle && !before.cycle);
  const bool commits_now = context.alone && context.last && !context.in_routine;
  return goes_back && !commits_now;
}

}  // namespace

SqlStatus SetSequenceOptions(const Options& options, bool is_new, SequenceDescriptor* sequence) {
  RETURN_IF_ERROR(SetNumber(options.increment, &sequence->increment));
  if (sequence->increment == 0) return Invalid("INCREMENT must not be zero");
  RETURN_IF_ERROR(SetType(options, is_new, sequence));
  if (options.cycle.has_value()) sequence->cycle = *options.cycle;
  RETURN_IF_ERROR(SetBounds(options, is_new, sequence));
  if (is_new) sequence->start = sequence->increment > 0 ? sequence->min : sequence->max;
  RETURN_IF_ERROR(SetNumber(options.start, &sequence->start));
  RETURN_IF_ERROR(CheckWithin("START", sequence->start, *sequence));
  RETURN_IF_ERROR(SetNumber(options.cache, &sequence->cache));
  if (sequence->cache <= 0) {
    return Invalid(fmt::format("CACHE ({}) must be greater than zero", sequence->cache));
  }
  if (is_new || options.restart) {
    sequence->first = sequence->start;
    RETURN_IF_ERROR(SetNumber(options.restart_with, &sequence->first));
    RETURN_IF_ERROR(CheckWithin("RESTART", sequence->first, *sequence));
  }
  return {};
}

Task<SqlStatus> RestartSequence(SequenceDescriptor* sequence, SchemaContext* context) {
  context->changes->DropIndex(sequence->key_id(), sequence->value_id);
  CO_ASSIGN_OR_RETURN(sequence->value_id, co_await AllocateDescriptorIds(context->db, 1));
  context->changes->AddIndex(sequence->key_id(), sequence->value_id);
  co_return SqlStatus();
}

Task<SqlStatus> MoveSequence(kv::TablespaceId to, SequenceDescriptor* sequence,
                             SchemaContext* context) {
  if (to == sequence->tablespace || IsTemporary(sequence->id)) co_return SqlStatus();
  co_return co_await CopySequenceValue(to, IssuedValue(), sequence, context);
}

Task<SqlStatus> ChangeSequence(const Options* options, SequenceDescriptor* sequence,
                               SchemaContext* context) {
  const SequenceDescriptor before = *sequence;
  CO_RETURN_IF_ERROR(SetSequenceOptions(*options, /*is_new=*/false, sequence));
  CO_ASSIGN_OR_RETURN(const kv::TablespaceId tablespace,
                      co_await SetOwner(options->owned_by, sequence, context));
  if (options->restart) {
    CO_RETURN_IF_ERROR(co_await RestartSequence(sequence, context));
  } else if (before.min != sequence->min || before.max != sequence->max) {
    CO_ASSIGN_OR_RETURN(const int64_t last, co_await LastValueOf(&before, /*reader=*/0, context));
    CO_RETURN_IF_ERROR(CheckWithin("RESTART", last, *sequence));
  }
  // After the read of its value, which would wait for the move's lock.
  if (!options->restart && NeedsPrivateValue(before, *sequence, *context)) {
    if (IsTemporary(sequence->id)) co_return co_await PutWithTemporaryCopy(sequence, context);
    // ROLLBACK TO keeps the copy's read of the old key, which the next nextval() would invalidate.
    if (context->in_savepoint && context->isolation == kv::Isolation::kSerializable) {
      co_return errors::FeatureNotSupported(
          "cannot reverse a sequence or add CYCLE after a savepoint at SERIALIZABLE")
          .WithHint("Alter the sequence before the savepoint, or add RESTART.");
    }
    CO_ASSIGN_OR_RETURN(const IssuedValue issued, co_await ReadIssuedValue(&before, context));
    CO_RETURN_IF_ERROR(co_await CopySequenceValue(tablespace, issued, sequence, context));
  } else {
    CO_RETURN_IF_ERROR(co_await MoveSequence(tablespace, sequence, context));
  }
  PutSequence(*sequence, context);
  co_return SqlStatus();
}

Task<SqlStatus> AddSequence(SequenceDescriptor sequence, SchemaContext* context) {
  PutNamespaceEntry(context->txn, sequence.schema_id, sequence.name,
                    {NamespaceEntry::Kind::kSequence, sequence.id, 0});
  context->changes->AddIndex(sequence.key_id(), sequence.value_id);
  PutSequence(sequence, context);
  co_return co_await PutNewAccess(std::make_shared<const SequenceDescriptor>(std::move(sequence)),
                                  context);
}

Task<SqlResult<std::string>> CreateSequence(const ast::CreateSequenceStatement* create,
                                            SchemaContext* context) {
  SequenceDescriptor sequence;
  sequence.name = create->name.name;
  sequence.database_id = context->scope.database_id;
  sequence.owner = context->scope.user;
  CO_ASSIGN_OR_RETURN(sequence.schema_id, co_await SchemaToCreateIn(create->name, context));
  CO_ASSIGN_OR_RETURN(sequence.tablespace, co_await TablespaceOfCurrentDatabase(context));
  auto taken =
      co_await Catalog::FindEntry(context->txn, sequence.schema_id, sequence.name, /*lock=*/true);
  CO_RETURN_IF_ERROR(taken);
  if (taken->has_value()) {
    CO_RETURN_IF_ERROR(
        SkipOrFail(errors::DuplicateTable(sequence.name), create->if_not_exists, context));
    co_return std::string("CREATE SEQUENCE");
  }
  CO_RETURN_IF_ERROR(SetSequenceOptions(create->options, /*is_new=*/true, &sequence));
  CO_ASSIGN_OR_RETURN(sequence.tablespace,
                      co_await SetOwner(create->options.owned_by, &sequence, context));
  CO_ASSIGN_OR_RETURN(sequence.id, co_await AllocateDescriptorIds(context->db, 1));
  SqlStatus added = co_await AddSequence(std::move(sequence), context);
  CO_RETURN_IF_ERROR(added);
  co_return std::string("CREATE SEQUENCE");
}

Task<SqlResult<std::string>> AlterSequence(const ast::AlterSequenceStatement* alter,
                                           SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto relation, co_await LockRelation(alter->name, context));
  if (!relation.has_value()) {
    CO_RETURN_IF_ERROR(
        SkipOrFail(errors::UndefinedTable(Dotted(alter->name)), alter->if_exists, context));
    co_return std::string("ALTER SEQUENCE");
  }
  const SequencePtr found = AsSequence(*relation);
  if (found == nullptr) co_return errors::WrongObjectType(alter->name.name, "a sequence");
  SequenceDescriptor sequence = *found;
  SqlStatus changed = co_await ChangeSequence(&alter->options, &sequence, context);
  CO_RETURN_IF_ERROR(changed);
  co_return std::string("ALTER SEQUENCE");
}

// --- Columns ---

std::optional<TypeId> SerialType(const ast::TypeName& type) {
  if (type.names.size() != 1) return std::nullopt;
  static constexpr std::pair<std::string_view, TypeId> kTypes[] = {
      {"serial", TypeId::kInt4},  {"serial4", TypeId::kInt4},     {"bigserial", TypeId::kInt8},
      {"serial8", TypeId::kInt8}, {"smallserial", TypeId::kInt2}, {"serial2", TypeId::kInt2},
  };
  for (const auto& [name, id] : kTypes) {
    if (type.names[0] == name) return id;
  }
  return std::nullopt;
}

// An identity column's sequence is always in the schema of its table.
static Task<SqlStatus> CheckInSchemaOf(const TableDescriptor* table, ast::Names name,
                                       SchemaContext* context) {
  if (name.size() == 1) co_return SqlStatus();
  const bool in_database =
      name.size() == 2 || (name.size() == 3 && name[0] == context->scope.database);
  CO_ASSIGN_OR_RETURN(const auto schema,
                      co_await Catalog::FindEntry(context->txn, table->database_id,
                                                  name[name.size() - 2], /*lock=*/false));
  if (in_database && schema.has_value() && schema->id == table->schema_id) co_return SqlStatus();
  co_return errors::FeatureNotSupported(
      "an identity column's sequence must be in the same schema as its table");
}

Task<SqlResult<std::optional<SequenceDescriptor>>> SequenceFor(const ast::ColumnDef* definition,
                                                               const TableDescriptor* table,
                                                               std::vector<std::string>* names,
                                                               SchemaContext* context) {
  Options options;
  const bool serial = SerialType(definition->type).has_value();
  const auto identity =
      std::find_if(definition->constraints.begin(), definition->constraints.end(),
                   [](const auto& c) { return c.type == ast::Constraint::Type::kIdentity; });
  const bool is_identity = identity != definition->constraints.end();
  if (!serial && !is_identity) co_return std::optional<SequenceDescriptor>();
  if (is_identity) options = identity->sequence;
  SequenceDescriptor sequence;
  sequence.schema_id = table->schema_id;
  sequence.database_id = table->database_id;
  sequence.owner = table->owner;
  sequence.identity = is_identity;
  const ColumnDescriptor* column = table->FindColumn(definition->name);
  sequence.owner_column = column->id;
  sequence.type = column->type.id;
  CO_RETURN_IF_ERROR(CheckSequenceType(sequence.type));
  CO_RETURN_IF_ERROR(SetSequenceOptions(options, /*is_new=*/true, &sequence));
  if (!options.name.empty()) {
    CO_RETURN_IF_ERROR(co_await CheckInSchemaOf(table, options.name, context));
    sequence.name = options.name.back();
    auto taken = co_await Catalog::FindEntry(context->txn, table->schema_id, sequence.name, true);
    CO_RETURN_IF_ERROR(taken);
    if (taken->has_value() || std::ranges::count(*names, sequence.name) > 0)
      co_return errors::DuplicateTable(sequence.name);
  } else {
    NameParts parts = {table->name, definition->name, "seq"};
    CO_ASSIGN_OR_RETURN(sequence.name,
                        co_await UnusedName(std::move(parts), table->schema_id, names, context));
  }
  names->push_back(sequence.name);
  co_return std::optional(std::move(sequence));
}

SqlStatus CheckSequenceType(TypeId type) {
  if (type == TypeId::kInt2 || type == TypeId::kInt4 || type == TypeId::kInt8) return {};
  return Invalid("identity column type must be smallint, integer, or bigint");
}

void OwnSequence(ClusterFormat format, SequenceDescriptor* sequence, TableDescriptor* table) {
  sequence->owner_table = table->id;
  sequence->tablespace = table->tablespace;
  const auto ordinal = static_cast<size_t>(table->OrdinalOf(sequence->owner_column));
  ColumnDescriptor& column = table->columns[ordinal];
  if (sequence->identity) {
    column.identity_sequence = sequence->id;
  } else {
    column.default_expr =
        format >= ClusterFormat::kNinth ? NextValueTreeOf(sequence->id) : NextValueOf(sequence->id);
  }
}

}  // namespace steno::sql
