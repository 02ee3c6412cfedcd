#include "sql/session/run/auditor.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "base/logging/entry.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/catalog/trees/tree_codec.h"
#include "sql/parser/ast_print.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

bool IsAuditedByItsPlan(ast::StatementKind kind) {
  using Kind = ast::StatementKind;
  return kind == Kind::kSelect || kind == Kind::kInsert || kind == Kind::kUpdate ||
         kind == Kind::kDelete || kind == Kind::kMerge || kind == Kind::kCopy ||
         kind == Kind::kDeclareCursor;
}

bool IsOfCatalog(const AuditedRelation& use) {
  const DescriptorId schema = SchemaOf(use.relation);
  return schema == kPgCatalogId || schema == kInformationSchemaId;
}

AuditEntry EntryOfUse(const AuditedRelation& use) {
  return {.audit_class = use.is_written() ? AuditClass::kWrite : AuditClass::kRead,
          .command = std::string(use.command)};
}

// A failed lookup is the statement's to report. Only the need to load more is passed on.
template <typename T>
SqlResult<T> FoundOr(SqlResult<T> found, T otherwise) {
  if (found.has_value() || IsNeedsLoading(found.error())) return found;
  return otherwise;
}

// A plan has only tables. Adds the views and partitioned tables that it may reach them through.
SqlStatus AddIndirectUses(const std::vector<Dependency>& dependencies, std::string_view changed,
                          CatalogView* view, std::vector<AuditedRelation>* uses) {
  // The audit role must not miss one that is written through another view, or in a CTE.
  Privileges privileges = privilege::kSelect;
  for (const AuditedRelation& use : *uses) privileges |= use.privileges;
  const std::string_view command = uses->empty() ? "SELECT" : uses->front().command;
  for (const Dependency& dependency : dependencies) {
    const bool is_known = std::ranges::any_of(
        *uses, [&](const AuditedRelation& use) { return IdOf(use.relation) == dependency.id; });
    if (is_known || dependency.kind == Dependency::Kind::kRoles ||
        dependency.kind == Dependency::Kind::kTable) {
      continue;
    }
    ASSIGN_OR_RETURN(const Relation relation,
                     FoundOr(view->FindRelation(dependency.id), Relation(TablePtr())));
    if (AsView(relation) == nullptr && AsTable(relation) == nullptr) continue;
    uses->push_back({relation, NameOf(relation) == changed ? command : "SELECT", privileges});
  }
  return {};
}

// Returns for each use whether the audit role covers it.
SqlResult<std::vector<bool>> SelectByRole(const std::string& name,
                                          const std::vector<AuditedRelation>& uses,
                                          CatalogView* view) {
  std::vector<bool> selected(uses.size());
  if (name.empty()) return selected;
  const Roles* const roles = view->FindRoles(view->scope().user);
  if (roles == nullptr) return NeedsLoading();
  const RoleDescriptor* const role = roles->Find(std::string_view(name));
  for (size_t i = 0; role != nullptr && i < uses.size(); ++i) {
    const DescriptorId id = IdOf(uses[i].relation);
    const SqlResult<Relation> present = view->FindRelation(id);
    RETURN_IF_ERROR(FoundOr(present, uses[i].relation));
    // A historical read may use a table that has been dropped with its privileges.
    const TablePtr table = AsTable(uses[i].relation);
    const bool is_dropped = !present.has_value() && table != nullptr && !table->as_of.empty();
    selected[i] = is_dropped ||
                  IsAuditedBy(*view->FindRoles(role->id), role->id, uses[i], view->AccessOf(id));
  }
  return selected;
}

// The cached versions that the audit role's memberships rest on. No plan depends on them.
std::vector<Dependency> VersionsOfAuditRole(const std::string& name, CatalogView* view) {
  if (name.empty()) return {};
  const RoleDescriptor* const role =
      view->FindRoles(view->scope().user)->Find(std::string_view(name));
  if (role == nullptr) return {};
  std::vector<Dependency> versions = view->cached_dependencies();
  std::erase_if(versions,
                [role](const Dependency& one) { return one.id != role->id && one.id != kRolesId; });
  return versions;
}

// Returns the name of the schema that has the object, or "" if there is none.
SqlResult<std::string> SchemaOfTarget(const DdlTarget& target, CatalogView* view) {
  using Lookup = DdlTarget::Lookup;
  const std::string& name = target.name.name;
  if (target.lookup == Lookup::kNew) return Resolver(view).CreationSchema();
  if (target.lookup == Lookup::kRoutine) {
    ASSIGN_OR_RETURN(const std::vector<RoutinePtr> routines,
                     FoundOr(view->FindRoutines("", name), std::vector<RoutinePtr>()));
    return routines.empty() ? "" : view->SchemaName(routines[0]->schema_id);
  }
  if (target.lookup == Lookup::kType) {
    ASSIGN_OR_RETURN(const TypePtr type, FoundOr(view->FindType("", name), TypePtr()));
    return type == nullptr ? "" : view->SchemaName(type->schema_id);
  }
  const SqlResult<Relation> relation = view->FindRelation("", "", name);
  if (relation.has_value()) return view->SchemaName(SchemaOf(*relation));
  if (IsNeedsLoading(relation.error())) return relation.error();
  return std::string();
}

std::string JoinedName(std::string_view schema, std::string_view name) {
  return (schema.empty() ? "" : QuoteIdentifier(schema) + ".") + QuoteIdentifier(name);
}

std::string NameOfTarget(const DdlTarget& target) {
  const ast::QualifiedName& name = target.name;
  if (target.part.empty()) return JoinedName(name.schema, name.name);
  if (target.type == "INDEX") return JoinedName(name.schema, target.part);
  return QuoteIdentifier(target.part) + " on " + JoinedName(name.schema, name.name);
}

bool ClientWants(const std::string& level, const Settings& settings) {
  constexpr std::string_view kLevels[] = {"debug5", "debug4", "debug3",  "debug2", "debug1",
                                          "log",    "notice", "warning", "error",  "info"};
  const std::string lowest = settings.Show("client_min_messages").value_or("notice");
  return std::ranges::find(kLevels, level) >= std::ranges::find(kLevels, lowest);
}

}  // namespace

std::string OwnTextOf(const PreparedStatement& statement) {
  // The offsets of a statement of PREPARE are not those of its source.
  if (statement.from_sql || statement.source == nullptr) return ToSql(*statement.statement());
  const ParsedStatement& parsed = statement.parsed;
  if (statement.shared == nullptr) {
    return statement.source->substr(parsed.begin, parsed.end - parsed.begin);
  }
  const std::string& text = *statement.source;
  return text.substr(0, text.find_last_not_of("; \n") + 1);
}

Task<SqlStatus> Auditor::Begin(const StatementCall* call, std::string_view tag) {
  // The statements of a deferred trigger may have no caller that NoteCode could mark.
  const bool in_secret_code =
      frames_.empty() ? call->statement->variables != nullptr : frames_.back().in_secret_code;
  if (frames_.empty()) last_sub_id_ = 0;
  Frame& frame = frames_.emplace_back();
  if (awaits_settings() && frames_.size() == 1) co_await TryApplySettings();
  frame.settings = state_.settings().audit();
  frame.in_secret_code = in_secret_code;
  frame.variables = call->statement->variables;
  const ast::Statement* const tree = call->tree();
  if (tree == nullptr) co_return SqlStatus();  // a cursor, which its DECLARE has recorded
  const ast::ExecuteStatement* const execute = ExecuteWithin(*tree);
  if (execute != nullptr) frame.executed = statements_.Find(execute->name);
  const bool is_prepared = frame.executed != nullptr && frame.executed->statement() != nullptr;
  RedactOptions options = RedactOptionsFor(in_secret_code);
  SecretInputs of_prepared;
  if (is_prepared) {
    of_prepared = Redact(OwnTextOf(*frame.executed), options).inputs;
    options.executed = &of_prepared;
  }
  SetText(OwnTextOf(*call->statement), options);
  const Portal* const portal = call->portal;
  if (portal != nullptr && (portal->ended || portal->execution != nullptr)) co_return SqlStatus();
  frame.has_literals = call->statement->shared != nullptr;
  frame.changed = NameOfChanged(*(is_prepared ? frame.executed->statement() : tree));
  frame.own = ClassifyStatement(*tree, tag);
  frame.awaits_plan = IsAuditedByItsPlan(tree->kind);
  if (frame.awaits_plan || !frame.settings.Logs(frame.own.audit_class)) co_return SqlStatus();
  co_return co_await RecordDdl(tree);
}

Task<void> Auditor::TryApplySettings() {
  const std::optional<LoginSettings> initial = co_await reader_->TryRead();
  if (!initial.has_value()) co_return;
  reader_.reset();
  if (state_.database().id == kDefaultDatabaseId) SetLocale(initial->default_locale, &state_);
  // The other settings stay, because they would change the meaning of statements in mid-session.
  for (const auto& [name, value] : initial->settings.For(kRootRoleId, state_.database().id)) {
    if (IsAuditSetting(name)) state_.settings().SetInitial(name, value);
  }
}

Task<SqlStatus> Auditor::RecordDdl(const ast::Statement* tree) {
  std::vector<DdlTarget> targets = TargetsOfDdl(*tree);
  if (targets.empty()) Add(frames_.back().own);
  for (DdlTarget& target : targets) {
    std::string& schema = target.name.schema;
    if (schema.empty() && target.lookup != DdlTarget::Lookup::kNone) {
      std::function<SqlStatus(CatalogView*)> find = [&](CatalogView* view) -> SqlStatus {
        ASSIGN_OR_RETURN(schema, SchemaOfTarget(target, view));
        return {};
      };
      CO_RETURN_IF_ERROR(co_await catalog_.Bind(find));
    }
    AuditEntry entry = frames_.back().own;
    entry.object_type = target.type;
    entry.object_name = NameOfTarget(target);
    if (schema == kByIdSchema) {
      TablePtr table;
      std::function<SqlStatus(CatalogView*)> find = [&](CatalogView* view) -> SqlStatus {
        ASSIGN_OR_RETURN(table, view->FindTable("", schema, target.name.name));
        return {};
      };
      CO_RETURN_IF_ERROR(co_await catalog_.Bind(find));
      CO_ASSIGN_OR_RETURN(entry.object_name, co_await FullName(table->schema_id, table->name));
    }
    Add(std::move(entry));
  }
  co_return SqlStatus();
}

void Auditor::End() {
  Frame& frame = frames_.back();
  if (frame.awaits_plan && !frame.has_plan) Add(frame.own);
  for (const AuditEntry& entry : frame.delayed) Write(entry, &frame);
  frames_.pop_back();
}

Task<SqlStatus> Auditor::RecordPlan(const PlannedStatement* plan,
                                    const std::vector<Datum>* parameters) {
  if (frames_.empty()) co_return SqlStatus();
  Frame& frame = frames_.back();
  if (const PreparedPtr executed = std::exchange(frame.executed, nullptr)) {
    const bool in_secret_code = frames_.size() > 1 && frames_[frames_.size() - 2].in_secret_code;
    SetText(OwnTextOf(*executed), RedactOptionsFor(in_secret_code));
    frame.variables = nullptr;
    frame.has_written = false;
  }
  if (!frame.has_literals) SetParameters(plan->parameters, *parameters);
  std::vector<AuditedRelation> uses = RelationsOfPlan(*plan);
  if (frame.own.command == "CALL" && uses.empty()) co_return SqlStatus();
  const auto written = std::ranges::find_if(uses, &AuditedRelation::is_written);
  AuditEntry whole = EntryOfUse(written == uses.end() ? AuditedRelation() : *written);
  co_return co_await RecordRelations(std::move(whole), std::move(uses), plan->dependencies);
}

Task<SqlStatus> Auditor::RecordCopyFrom(TablePtr table) {
  if (frames_.empty()) co_return SqlStatus();
  std::vector<AuditedRelation> uses = {{std::move(table), "INSERT", privilege::kInsert}};
  AuditEntry whole = EntryOfUse(uses[0]);
  co_return co_await RecordRelations(std::move(whole), std::move(uses), {});
}

Task<SqlStatus> Auditor::RecordRelations(AuditEntry whole, std::vector<AuditedRelation> uses,
                                         std::vector<Dependency> dependencies) {
  const AuditSettings settings = frames_.back().settings;
  std::vector<bool> by_role(uses.size());
  if (settings.log_relation || !settings.role.empty()) {
    const std::vector<AuditedRelation> direct = uses;
    std::vector<Dependency> role_versions;
    std::function<SqlStatus(CatalogView*)> find = [&](CatalogView* view) -> SqlStatus {
      uses = direct;
      RETURN_IF_ERROR(AddIndirectUses(dependencies, frames_.back().changed, view, &uses));
      ASSIGN_OR_RETURN(by_role, SelectByRole(settings.role, uses, view));
      role_versions = VersionsOfAuditRole(settings.role, view);
      return {};
    };
    CO_RETURN_IF_ERROR(co_await catalog_.Bind(find));
    if (!uses.empty()) catalog_.AddGuards(role_versions);
  }
  const bool hides_all =
      !settings.log_catalog && !uses.empty() && std::ranges::all_of(uses, IsOfCatalog);
  std::vector<AuditEntry> entries;
  if (!hides_all && (!settings.log_relation || uses.empty())) {
    // A statement that writes and reads has both classes, and one entry.
    const auto is_read = [&](const AuditedRelation& use) {
      return (use.privileges & privilege::kSelect) != 0 &&
             (settings.log_catalog || !IsOfCatalog(use));
    };
    if (!settings.Logs(whole.audit_class) && std::ranges::any_of(uses, is_read)) {
      whole.audit_class = AuditClass::kRead;
    }
    entries.push_back(std::move(whole));
  }
  for (size_t i = 0; i < uses.size(); ++i) {
    const Relation& relation = uses[i].relation;
    const bool by_class = settings.log_relation && (settings.log_catalog || !IsOfCatalog(uses[i]));
    if (!by_class && !by_role[i]) continue;
    AuditEntry entry = EntryOfUse(uses[i]);
    entry.object_type = absl::AsciiStrToUpper(std::string(KindOf(relation)));
    CO_ASSIGN_OR_RETURN(entry.object_name, co_await FullName(SchemaOf(relation), NameOf(relation)));
    if (by_role[i]) entries.emplace_back(entry).of_object = true;
    if (!settings.Logs(entry.audit_class) && (uses[i].privileges & privilege::kSelect) != 0) {
      entry.audit_class = AuditClass::kRead;
    }
    if (by_class) entries.push_back(std::move(entry));
  }
  frames_.back().has_plan = true;
  for (AuditEntry& entry : entries) {
    if (frames_.back().own.command == "COPY") entry.command = "COPY";
    Add(std::move(entry));
  }
  co_return SqlStatus();
}

Task<SqlStatus> Auditor::RecordCall(RoutinePtr routines, DescriptorId oid) {
  const bool is_known = !frames_.empty() && frames_.back().called.contains(oid);
  if (is_known || !state_.settings().audit().Logs(AuditClass::kFunction)) co_return SqlStatus();
  AuditEntry entry{
      .audit_class = AuditClass::kFunction, .command = "EXECUTE", .object_type = "FUNCTION"};
  CO_ASSIGN_OR_RETURN(entry.object_name,
                      co_await FullName(routines->schema_id, std::string(RoutineName(*routines))));
  // A call is a substatement with its caller's text. A deferred trigger may have no caller.
  Frame call;
  call.settings = state_.settings().audit();
  if (!frames_.empty()) {
    frames_.back().called.insert(oid);
    call.statement.text = frames_.back().statement.text;
  }
  Write(entry, &call);
  co_return SqlStatus();
}

Task<SqlResult<std::string>> Auditor::FullName(DescriptorId schema, std::string name) {
  // Knows the schemas that have no descriptor.
  std::string schema_name = CatalogView(CatalogScope()).SchemaName(schema);
  if (schema == kPublicSchemaId) schema_name = "public";
  if (IsTemporary(schema)) schema_name = kTemporarySchema;
  if (schema_name.empty()) {
    CO_ASSIGN_OR_RETURN(
        const auto descriptor,
        co_await Catalog::ReadDescriptor(state_.txn().BeginKvIfNeeded(), schema, /*lock=*/false));
    if (descriptor.has_value() && std::holds_alternative<SchemaDescriptor>(*descriptor)) {
      schema_name = std::get<SchemaDescriptor>(*descriptor).name;
    }
  }
  co_return JoinedName(schema_name, name);
}

void Auditor::NoteCode(const Routine& routine) {
  if (frames_.empty()) return;
  Frame& frame = frames_.back();
  if (frame.in_secret_code || !frame.examined.insert(routine.oid).second) return;
  frame.in_secret_code =
      HandlesSecrets(routine.source) || HandlesSecrets(SearchableTextOf(routine.body));
}

RedactOptions Auditor::RedactOptionsFor(bool in_secret_code) const {
  RedactOptions options{.keeps_other_values = true, .hides_results = in_secret_code};
  if (in_secret_code) {
    options.is_known_secret = [this](const std::string& value) { return IsKnownSecret(value); };
  }
  return options;
}

bool Auditor::IsKnownSecret(const std::string& value) const {
  // A short secret occurs in other values by chance, and a bulk insert has too many to search for.
  constexpr size_t kPartBytesMin = 6;
  constexpr size_t kPartsMax = 16;
  const auto is_part = [&](const std::string& secret) {
    return secret.size() >= kPartBytesMin && value.find(secret) != std::string::npos;
  };
  return std::ranges::any_of(frames_, [&](const Frame& one) {
    const std::set<std::string>& secrets = one.secret_values;
    return secrets.contains(value) ||
           (secrets.size() <= kPartsMax && std::ranges::any_of(secrets, is_part));
  });
}

void Auditor::SetText(std::string_view text, const RedactOptions& options) {
  Frame& frame = frames_.back();
  Redaction redaction = Redact(text, options);
  frame.statement.text = std::move(redaction.text);
  frame.secret_inputs = std::move(redaction.inputs);
  frame.secret_values.merge(redaction.values);
  frame.in_secret_code = frame.in_secret_code || redaction.has_secret;
}

void Auditor::SetParameters(const std::vector<Type>& types, const std::vector<Datum>& values) {
  Frame& frame = frames_.back();
  if (!frame.settings.log_parameter && !frame.in_secret_code) return;
  frame.statement.parameters.clear();
  for (size_t i = 0; i < std::min(types.size(), values.size()); ++i) {
    std::optional<std::string>& text = frame.statement.parameters.emplace_back();
    if (values[i].is_null()) continue;
    const SecretInputs& secret = frame.secret_inputs;
    const bool is_secret = frame.variables == nullptr
                               ? secret.parameters.contains(static_cast<int>(i) + 1)
                               : frame.variables->IsAmong(i, secret.parameters, secret.names);
    if (!is_secret && !frame.settings.log_parameter) continue;
    text = TextForMessage(types[i], values[i]);
    if (is_secret) frame.secret_values.insert(*text);
    if (IsKnownSecret(*text) || IsSecretText(*text)) text = kRedacted;
  }
}

void Auditor::Add(AuditEntry entry) {
  Frame& frame = frames_.back();
  if (!entry.of_object && !frame.settings.Logs(entry.audit_class)) return;
  if (std::ranges::count(frame.added, entry) > 0) return;
  frame.added.push_back(entry);
  const bool has_rows =
      entry.audit_class == AuditClass::kRead || entry.audit_class == AuditClass::kWrite;
  if (frame.settings.log_rows && has_rows) {
    frame.delayed.push_back(std::move(entry));
  } else {
    Write(entry, &frame);
  }
}

void Auditor::Write(const AuditEntry& entry, Frame* frame) {
  if (frame->statement.id == 0) {
    if (last_sub_id_ == 0) ++last_id_;
    frame->statement.id = last_id_;
    frame->statement.sub_id = ++last_sub_id_;
  }
  const AuditSettings& settings = frame->settings;
  const std::string line =
      FormatAuditEntry(entry, frame->statement, settings, std::exchange(frame->has_written, true));
  const SessionOptions& session = state_.options();
  const std::string role = state_.settings().user_name();
  const std::string& database = state_.database().name;
  LogEntry logged{.text = OnOneLine(fmt::format(
                      "audit: pid={} user={} role={} database={} client={} {}", session.process_id,
                      QuoteIdentifier(session.user), QuoteIdentifier(role),
                      QuoteIdentifier(database), session.client_address, line)),
                  .message = line,
                  .fields = ClientLogFields(session.user, database, session.process_id,
                                            session.client_address)};
  logged.fields.push_back({"role", role});
  WriteAudit(logged);
  ResultSink* const client = state_.notices().client();
  if (!settings.log_client || client == nullptr ||
      !ClientWants(settings.log_level, state_.settings())) {
    return;
  }
  const std::string& level = settings.log_level;
  Notice notice{level.starts_with("debug") ? "DEBUG" : absl::AsciiStrToUpper(level), line};
  client->OnNotice(notice.severity, errors::Make("00000", line));
  if (!frames_.empty()) frames_.back().notices.push_back(std::move(notice));
}

void Auditor::ResendNotices(size_t mark) {
  ResultSink* const client = state_.notices().client();
  for (size_t i = mark; client != nullptr && i < notice_mark(); ++i) {
    const Notice& notice = frames_.back().notices[i];
    client->OnNotice(notice.severity, errors::Make("00000", notice.line));
  }
}

}  // namespace steno::sql
