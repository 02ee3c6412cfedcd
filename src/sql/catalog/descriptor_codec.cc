// Descriptors as bytes, in version 7. Older versions are converted before they are read
// (upgrade/old_descriptors.h).
#include "base/check.h"
#include "sql/catalog/definition_codec.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/descriptor_codec_v7.h"
#include "sql/catalog/descriptor_head.h"
#include "sql/catalog/objects/templates.h"
#include "sql/catalog/option_codec.h"
#include "sql/catalog/record_bytes.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/catalog/rows/partition_bounds.h"
#include "sql/catalog/upgrade/old_descriptors.h"
#include "sql/catalog/upgrade/old_spellings.h"
#include "sql/catalog/view_domains_codec.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

constexpr uint8_t kVirtualColumn = 2;
constexpr uint8_t kOldPatterns = 4;  // added to the kind of a generated column
constexpr uint8_t kFilledIndex = 2;  // in place of IndexDescriptor::primary
constexpr uint8_t kStaleIndex = 4;   // added to that

// The first byte of every descriptor: the version of the format, then the kind.
constexpr uint8_t kDescriptorVersion = 7;
enum class DescriptorKind : uint8_t {
  kDatabase = 0,
  kSchema = 1,
  kTable = 2,
  kSequence = 3,
  kView = 4,
  kType = 5,
  kRoutine = 6,
};

DescriptorKind KindOfDescriptor(const Descriptor& descriptor) {
  using enum DescriptorKind;
  // In the order of the variant. A collation is stored as a type, and definitions as functions.
  constexpr DescriptorKind kKinds[] = {kDatabase, kSchema,  kTable, kSequence, kView,
                                       kType,     kRoutine, kType,  kRoutine};
  static_assert(std::size(kKinds) == std::variant_size_v<Descriptor>);
  return kKinds[descriptor.index()];
}

void WriteType(RecordWriter& w, Type type) {
  w.Varint(static_cast<uint32_t>(type.id));
  w.SignedVarint(type.typmod);
}

void WriteDatabase(RecordWriter& w, const DatabaseDescriptor& d) {
  w.Varint(d.id);
  w.String(d.name);
  w.Varint(d.owner);
  const bool has_locale = d.locale != DatabaseLocale();
  const bool has_tablespace = has_locale || d.tablespace != kv::kDefaultTablespace;
  if (const uint8_t flags = PackFlags(d); flags != 0 || has_tablespace) w.U8(flags);
  if (has_tablespace) w.Varint(d.tablespace);
  if (!has_locale) return;
  w.U8(static_cast<uint8_t>(d.locale.provider));
  for (const std::string& name : {d.locale.collate, d.locale.ctype, d.locale.locale})
    w.String(name);
  w.Varint(static_cast<uint32_t>(d.locale.rules.order));
  w.Varint(static_cast<uint32_t>(d.locale.rules.letters));
}

// What all relations begin with.
template <typename D>
void WriteHead(RecordWriter& w, const D& d) {
  w.Varint(d.id);
  w.Varint(d.schema_id);
  w.Varint(d.database_id);
  w.String(d.name);
  w.Varint(d.owner);
  w.Varint(d.version);
}

void WriteColumn(RecordWriter& w, const ColumnDescriptor& c) {
  w.Varint(c.id);
  w.String(c.name);
  WriteType(w, c.type);
  w.Bool(c.not_null);
  w.Bool(c.hidden);
  w.String(c.default_expr.bytes());
  w.U8(static_cast<uint8_t>(c.state));
  w.U8(static_cast<uint8_t>(c.identity));
  w.Varint(c.identity_sequence);
  const int generated =
      (c.is_virtual ? kVirtualColumn : 1) + (c.has_old_patterns ? kOldPatterns : 0);
  w.U8(static_cast<uint8_t>(c.computed ? generated : 0));
  w.Varint(c.domain);
  w.Varint(c.collation);
  w.String(c.collation_version);
}

void WriteIndex(RecordWriter& w, const IndexDescriptor& index) {
  w.Varint(index.id);
  w.Varint(index.oid);
  w.String(index.name);
  w.Bool(index.unique);
  const int kind = index.filled ? kFilledIndex : static_cast<int>(index.primary);
  w.U8(static_cast<uint8_t>(kind + (index.stale ? kStaleIndex : 0)));
  w.U8(static_cast<uint8_t>(index.state));
  w.Varint(index.columns.size());
  for (const IndexColumn& c : index.columns) {
    w.Varint(c.column_id);
    w.Bool(c.descending);
    w.Bool(c.nulls_moved);
    w.String(PackOperatorClass(index, c));
  }
  w.Bool(index.hidden);
  w.Ids(index.included);
  w.Varint(index.predicate_column);
  w.Bool(index.inverted);
  w.Bool(index.nulls_not_distinct);
  w.Varint(index.inherited_from);
  if (IsVectorMethod(MethodOf(index).name)) WriteOptions(w, index.options);
}

void WriteQuery(RecordWriter& w, const StoredQuery& query) {
  w.String(query.text.bytes());
  w.Varint(query.uses.size());
  for (const StoredQuery::Use& use : query.uses) {
    w.Varint(use.relation);
    w.Ids(use.column_ids);
  }
}

void WriteConstraint(RecordWriter& w, const ConstraintDescriptor& c) {
  w.Varint(c.oid);
  w.U8(static_cast<uint8_t>(c.kind));
  w.String(c.name);
  w.Ids(c.column_ids);
  w.Varint(c.index_id);
  w.String(c.check_expr.bytes());
  w.Varint(c.referenced_table);
  w.Ids(c.referenced_column_ids);
  w.U8(static_cast<uint8_t>(c.on_delete));
  w.U8(static_cast<uint8_t>(c.on_update));
  w.Bool(c.validated);
  w.Ids(c.on_delete_columns);
  w.Bool(c.match_full);
  w.Bool(c.deferrable);
  w.Bool(c.initially_deferred);
  w.Varint(c.operators.size());
  for (const std::string& name : c.operators) w.String(name);
  w.Varint(c.inherited_from);
}

void WriteTriggers(RecordWriter& w, const std::vector<TriggerDescriptor>& triggers) {
  w.Varint(triggers.size());
  for (const TriggerDescriptor& t : triggers) {
    w.Varint(t.oid);
    w.String(t.name);
    w.Varint(t.function);
    w.Varint(t.function_oid);
    w.U8(static_cast<uint8_t>(t.timing));
    for (const bool v : {t.each_row, t.inserts, t.updates, t.deletes, t.truncates, t.constraint,
                         t.deferrable, t.initially_deferred}) {
      w.Bool(v);
    }
    w.Ids(t.columns);
    w.String(t.condition.bytes());
    w.Varint(t.arguments.size());
    for (const std::string& argument : t.arguments) w.String(argument);
    w.String(t.old_table);
    w.String(t.new_table);
    w.U8(static_cast<uint8_t>(t.enabled));
    w.Varint(t.inherited_from);
  }
}

void WriteTable(RecordWriter& w, const TableDescriptor& t) {
  CHECK(!t.is_virtual);
  WriteHead(w, t);
  w.Varint(t.next_column_id);
  w.Varint(t.next_index_id);
  w.Varint(t.columns.size());
  for (const ColumnDescriptor& c : t.columns) WriteColumn(w, c);
  w.Varint(t.indexes.size());
  for (const IndexDescriptor& i : t.indexes) WriteIndex(w, i);
  w.Varint(t.constraints.size());
  for (const ConstraintDescriptor& c : t.constraints) WriteConstraint(w, c);
  WriteOptions(w, PackTableOptions(t));
  w.Ids(t.referencing_tables);
  WriteQuery(w, t.query);
  w.Bool(t.populated);
  WriteTriggers(w, t.triggers);
  WriteTableAdditions(w, t);
}

void WriteSequence(RecordWriter& w, const SequenceDescriptor& s) {
  WriteHead(w, s);
  w.Varint(static_cast<uint32_t>(s.type));
  for (const int64_t v : {s.start, s.increment, s.min, s.max, s.cache}) w.SignedVarint(v);
  w.Bool(s.cycle);
  w.Varint(s.value_id);
  w.SignedVarint(s.first);
  w.Varint(s.owner_table);
  w.Varint(s.owner_column);
  w.Bool(s.identity);
  if (s.tablespace != kv::kDefaultTablespace) w.Varint(s.tablespace);
}

void WriteView(RecordWriter& w, const ViewDescriptor& v) {
  WriteHead(w, v);
  w.Varint(v.columns.size());
  for (const ViewDescriptor::Column& c : v.columns) {
    w.String(c.name);
    WriteType(w, c.type);
    w.String(c.default_expr.bytes());
  }
  WriteQuery(w, v.query);
  w.U8(static_cast<uint8_t>(v.check));
  w.Bool(v.updatable);
  WriteTriggers(w, v.triggers);
  WriteViewDomains(w, v);
}

void WriteRoutines(RecordWriter& w, const RoutineDescriptor& all) {
  WriteHead(w, all);
  w.Varint(all.routines.size());
  for (const Routine& r : all.routines) {
    w.Varint(r.oid);
    w.Varint(r.owner);
    for (const bool v : {r.procedure, r.plpgsql, r.returns_set, r.strict, r.security_definer,
                         r.leakproof, r.has_standard_body()}) {
      w.Bool(v);
    }
    w.Varint(r.parameters.size());
    for (const Routine::Parameter& p : r.parameters) {
      w.String(p.name);
      WriteType(w, p.type);
      w.Varint(p.row_of);
      w.U8(static_cast<uint8_t>(p.mode));
      w.String(p.default_expr.bytes());
    }
    WriteType(w, r.result);
    w.Varint(r.result_row_of);
    w.U8(static_cast<uint8_t>(r.volatility));
    w.U8(static_cast<uint8_t>(r.parallel));
    w.String(r.cost);
    w.String(r.rows);
    w.Varint(r.settings.size());
    for (const auto& [name, value] : r.settings) {
      w.String(name);
      w.String(value);
    }
    w.String(r.has_standard_body() ? r.body.bytes() : r.source);
    WriteAggregate(w, r.aggregate);
  }
}

// Types and collations share one record, which has the fields of both.
void WriteOwnType(RecordWriter& w, const TypeDescriptor& t,
                  const CollationDescriptor& collation = {}) {
  WriteHead(w, t);
  w.Varint(t.labels.size());
  for (const EnumLabel& label : t.labels) {
    w.String(label.text);
    w.String(label.place);
  }
  WriteType(w, t.base);
  w.Bool(t.not_null);
  w.String(t.default_expr.bytes());
  w.Varint(t.checks.size());
  for (const TypeDescriptor::Check& check : t.checks) {
    w.Varint(check.oid);
    w.String(check.name);
    w.String(check.expr.bytes());
    w.Bool(check.validated);
  }
  w.Bool(t.composite);
  w.Varint(t.fields.size());
  for (const TypeField& field : t.fields) {
    w.String(field.name);
    WriteType(w, field.type);
    w.Varint(field.domain);
  }
  w.U8(static_cast<uint8_t>(collation.provider));
  w.String(collation.locale);
  w.Bool(collation.deterministic);
  w.String(collation.rules_version);
  WriteTypeAdditions(w, t);
}

// Reads what the writers above wrote.
class Reader : public RecordReader {
 public:
  using RecordReader::RecordReader;

  Type ReadType() {
    Type type;
    type.id = TypeId{Id()};
    type.typmod = static_cast<int32_t>(Signed());
    return type;
  }
  template <typename D>
  void ReadHead(D* d) {
    d->id = Id();
    d->schema_id = Id();
    d->database_id = Id();
    d->name = String();
    d->owner = Id();
    d->version = Id();
  }
  ElementState State() {
    const uint8_t v = U8();
    Require(v <= static_cast<uint8_t>(ElementState::kDeleteOnly));
    return static_cast<ElementState>(ok() ? v : 0);
  }

  StoredSql Expression() { return StoredSql::Expression(String()).WithBpcharCasts(); }

  ColumnDescriptor Column() {
    ColumnDescriptor c;
    c.id = Id();
    c.name = String();
    c.type = ReadType();
    c.not_null = Bool();
    c.hidden = Bool();
    const StoredSql written = StoredSql::Expression(String());
    c.default_expr = written.WithBpcharCasts();
    c.state = State();
    c.identity = static_cast<char>(U8());
    c.identity_sequence = Id();
    const uint8_t generated = U8();
    c.computed = generated != 0;
    // Stored rows and keys were computed by the text as it is. CHECK reports the difference.
    if (c.computed) c.default_expr = written;
    c.is_virtual = (generated & kVirtualColumn) != 0;
    c.has_old_patterns = (generated & kOldPatterns) != 0;
    c.domain = Id();
    c.collation = Id();
    c.collation_version = String();
    return c;
  }
  IndexDescriptor Index() {
    IndexDescriptor index;
    index.id = Id();
    index.oid = Id();
    index.name = String();
    index.unique = Bool();
    const uint8_t kind = U8();
    index.primary = (kind & 1U) != 0;
    index.filled = (kind & kFilledIndex) != 0;
    index.stale = (kind & kStaleIndex) != 0;
    index.state = State();
    index.columns = List([&] {
      IndexColumn c;
      c.column_id = Id();
      c.descending = Bool();
      c.nulls_moved = Bool();
      UnpackOperatorClass(String(), &index.method, &c);
      return c;
    });
    index.hidden = Bool();
    index.included = Ids();
    index.predicate_column = Id();
    index.inverted = Bool();
    index.nulls_not_distinct = Bool();
    index.inherited_from = Id();
    if (IsVectorMethod(MethodOf(index).name)) index.options = ReadOptions(*this);
    return index;
  }
  ConstraintDescriptor Constraint() {
    ConstraintDescriptor c;
    c.oid = Id();
    const uint8_t kind = U8();
    using Kind = ConstraintDescriptor::Kind;
    Require(kind <= static_cast<uint8_t>(Kind::kExclusion));
    c.kind = static_cast<ConstraintDescriptor::Kind>(ok() ? kind : 0);
    c.name = String();
    c.column_ids = Ids();
    c.index_id = Id();
    c.check_expr = Expression();
    c.referenced_table = Id();
    c.referenced_column_ids = Ids();
    c.on_delete = static_cast<char>(U8());
    c.on_update = static_cast<char>(U8());
    c.validated = Bool();
    c.on_delete_columns = Ids();
    c.match_full = Bool();
    c.deferrable = Bool();
    c.initially_deferred = Bool();
    c.operators = List([&] { return String(); });
    c.inherited_from = Id();
    return c;
  }
  TableDescriptor Table() {
    TableDescriptor t;
    ReadHead(&t);
    t.next_column_id = Id();
    t.next_index_id = Id();
    t.columns = List([&] { return Column(); });
    t.indexes = List([&] { return Index(); });
    t.constraints = List([&] { return Constraint(); });
    UnpackTableOptions(ReadOptions(*this), &t);
    t.referencing_tables = Ids();
    t.query = Query();
    t.populated = Bool();
    t.triggers = Triggers();
    ReadTableAdditions(*this, &t);
    Require(!t.indexes.empty() && t.indexes[0].primary);
    return t;
  }
  StoredQuery Query() {
    StoredQuery query;
    query.text = StoredSql::Query(String());
    query.uses = List([&] {
      const DescriptorId relation = Id();
      return StoredQuery::Use{relation, Ids()};
    });
    return query;
  }
  ViewDescriptor View() {
    ViewDescriptor v;
    ReadHead(&v);
    v.columns = List([&] {
      std::string name = String();
      return ViewDescriptor::Column{std::move(name), ReadType(), Expression()};
    });
    v.query = Query();
    const uint8_t check = U8();
    Require(check <= static_cast<uint8_t>(ViewDescriptor::Check::kCascaded));
    v.check = static_cast<ViewDescriptor::Check>(ok() ? check : 0);
    v.updatable = Bool();
    v.triggers = Triggers();
    ReadViewDomains(*this, &v);
    return v;
  }
  std::vector<TriggerDescriptor> Triggers() {
    return List([&] {
      TriggerDescriptor t;
      t.oid = Id();
      t.name = String();
      t.function = Id();
      t.function_oid = Id();
      t.timing = static_cast<char>(U8());
      for (bool* v : {&t.each_row, &t.inserts, &t.updates, &t.deletes, &t.truncates, &t.constraint,
                      &t.deferrable, &t.initially_deferred}) {
        *v = Bool();
      }
      t.columns = Ids();
      t.condition = Expression();
      t.arguments = List([&] { return String(); });
      t.old_table = String();
      t.new_table = String();
      t.enabled = static_cast<char>(U8());
      t.inherited_from = Id();
      return t;
    });
  }
  Descriptor RoutinesOrDefinitions() {
    RoutineDescriptor all;
    ReadHead(&all);
    all.routines = List([&] { return OneRoutine(); });
    if (all.name == RoutineKey(RoutineName(all))) return all;
    std::optional<DefinitionDescriptor> definitions = UnpackDefinitions(all);
    Require(definitions.has_value());
    return std::move(definitions).value_or(DefinitionDescriptor());
  }
  Routine OneRoutine() {
    Routine r;
    r.oid = Id();
    r.owner = Id();
    for (bool* v :
         {&r.procedure, &r.plpgsql, &r.returns_set, &r.strict, &r.security_definer, &r.leakproof}) {
      *v = Bool();
    }
    const bool is_standard = Bool();
    r.parameters = List([&] {
      Routine::Parameter p;
      p.name = String();
      p.type = ReadType();
      p.row_of = Id();
      p.mode = static_cast<char>(U8());
      p.default_expr = Expression();
      return p;
    });
    r.result = ReadType();
    r.result_row_of = Id();
    r.volatility = static_cast<char>(U8());
    r.parallel = static_cast<char>(U8());
    r.cost = String();
    r.rows = String();
    r.settings = List([&] {
      std::string name = String();
      return UpgradeRoutineSetting(std::move(name), String());
    });
    r.source = String();
    if (is_standard) r.body = StoredSql::Body(std::exchange(r.source, {}));
    r.aggregate = ReadAggregate(*this);
    return r;
  }
  Descriptor TypeOrCollation() {
    TypeDescriptor t;
    ReadHead(&t);
    t.labels = List([&] {
      std::string text = String();
      return EnumLabel{std::move(text), String()};
    });
    t.base = ReadType();
    t.not_null = Bool();
    t.default_expr = Expression();
    t.checks = List([&] {
      TypeDescriptor::Check check;
      check.oid = Id();
      check.name = String();
      check.expr = Expression();
      check.validated = Bool();
      return check;
    });
    t.composite = Bool();
    t.fields = List([&] {
      std::string name = String();
      return TypeField{std::move(name), ReadType(), Id()};
    });
    auto collation = WithHeadOf<CollationDescriptor>(t);
    collation.provider = static_cast<char>(U8());
    collation.locale = String();
    collation.deterministic = Bool();
    collation.rules_version = String();
    ReadTypeAdditions(*this, &t);
    if (collation.provider == 0) return t;
    collation.rules = CollationOf(t.base.id);
    return collation;
  }
  SequenceDescriptor Sequence() {
    SequenceDescriptor s;
    ReadHead(&s);
    s.type = TypeId{Id()};
    for (int64_t* v : {&s.start, &s.increment, &s.min, &s.max, &s.cache}) *v = Signed();
    s.cycle = Bool();
    s.value_id = Id();
    s.first = Signed();
    s.owner_table = Id();
    s.owner_column = Id();
    s.identity = Bool();
    if (!AtEnd()) s.tablespace = Id();
    Require(s.increment != 0 && s.min <= s.max && s.cache > 0);
    return s;
  }
};

DatabaseLocale ReadDatabaseLocale(Reader& r) {
  DatabaseLocale locale;
  locale.provider = static_cast<char>(r.U8());
  r.Require(locale.provider == 'c' || locale.provider == 'i' || locale.provider == 'b');
  for (std::string* name : {&locale.collate, &locale.ctype, &locale.locale}) *name = r.String();
  locale.rules.order = Collation{r.Id()};
  locale.rules.letters = Collation{r.Id()};
  return locale;
}

std::optional<Descriptor> DecodeCurrentVersion(std::string_view bytes) {
  Reader r(bytes);
  r.Require(r.U8() == kDescriptorVersion);
  const auto kind = static_cast<DescriptorKind>(r.U8());
  if (kind > DescriptorKind::kRoutine) return std::nullopt;
  Descriptor out;
  switch (kind) {
    case DescriptorKind::kDatabase: {
      DatabaseDescriptor d;
      d.id = r.Id();
      d.name = r.String();
      d.owner = r.Id();
      if (!r.AtEnd()) UnpackFlags(r.U8(), &d);
      if (!r.AtEnd()) d.tablespace = r.Id();
      if (!r.AtEnd()) d.locale = ReadDatabaseLocale(r);
      out = std::move(d);
      break;
    }
    case DescriptorKind::kSchema: {
      SchemaDescriptor s;
      s.id = r.Id();
      s.database_id = r.Id();
      s.name = r.String();
      s.owner = r.Id();
      out = std::move(s);
      break;
    }
    case DescriptorKind::kTable:
      out = r.Table();
      break;
    case DescriptorKind::kSequence:
      out = r.Sequence();
      break;
    case DescriptorKind::kView:
      out = r.View();
      break;
    case DescriptorKind::kType:
      out = r.TypeOrCollation();
      break;
    case DescriptorKind::kRoutine:
      out = r.RoutinesOrDefinitions();
      break;
  }
  if (!r.AtEnd()) return std::nullopt;
  if (auto* const table = std::get_if<TableDescriptor>(&out)) RenewBounds(table);
  return out;
}

}  // namespace

std::string EncodeDescriptor(const Descriptor& descriptor) {
  RecordWriter w;
  w.U8(kDescriptorVersion);
  w.U8(static_cast<uint8_t>(KindOfDescriptor(descriptor)));
  if (const auto* database = std::get_if<DatabaseDescriptor>(&descriptor)) {
    WriteDatabase(w, *database);
  } else if (const auto* schema = std::get_if<SchemaDescriptor>(&descriptor)) {
    w.Varint(schema->id);
    w.Varint(schema->database_id);
    w.String(schema->name);
    w.Varint(schema->owner);
  } else if (const auto* table = std::get_if<TableDescriptor>(&descriptor)) {
    WriteTable(w, *table);
  } else if (const auto* sequence = std::get_if<SequenceDescriptor>(&descriptor)) {
    WriteSequence(w, *sequence);
  } else if (const auto* view = std::get_if<ViewDescriptor>(&descriptor)) {
    WriteView(w, *view);
  } else if (const auto* routines = std::get_if<RoutineDescriptor>(&descriptor)) {
    WriteRoutines(w, *routines);
  } else if (const auto* definitions = std::get_if<DefinitionDescriptor>(&descriptor)) {
    WriteRoutines(w, PackDefinitions(*definitions));
  } else if (const auto* collation = std::get_if<CollationDescriptor>(&descriptor)) {
    auto type = WithHeadOf<TypeDescriptor>(*collation);
    type.base = Type{WithCollation(TypeId::kText, collation->rules)};
    WriteOwnType(w, type, *collation);
  } else {
    WriteOwnType(w, std::get<TypeDescriptor>(descriptor));
  }
  return w.Take();
}

std::optional<Descriptor> DecodeDescriptor(std::string_view bytes) {
  if (bytes.starts_with(static_cast<char>(kDescriptorVersion))) return DecodeCurrentVersion(bytes);
  const std::optional<std::string> upgraded = UpgradeDescriptor(bytes);
  return upgraded.has_value() ? DecodeCurrentVersion(*upgraded) : std::nullopt;
}

}  // namespace steno::sql
