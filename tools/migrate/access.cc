#include "migrate/access.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "base/status_macros.h"
#include "migrate/publication.h"
#include "migrate/seal.h"

namespace steno::migrate {
namespace {

// Name, CREATE ROLE without a password, whether it can log in, and whether it manages all roles
// only by its CREATEROLE, as before PostgreSQL 16.
constexpr char kRoles[] = R"(
    SELECT rolname, 'CREATE ROLE ' || quote_ident(rolname)
           || CASE WHEN rolsuper THEN ' SUPERUSER' ELSE '' END
           || CASE WHEN rolinherit THEN '' ELSE ' NOINHERIT' END
           || CASE WHEN rolcreaterole THEN ' CREATEROLE' ELSE '' END
           || CASE WHEN rolcreatedb THEN ' CREATEDB' ELSE '' END
           || CASE WHEN rolcanlogin THEN ' LOGIN' ELSE '' END
           || CASE WHEN rolreplication THEN ' REPLICATION' ELSE '' END
           || CASE WHEN rolbypassrls THEN ' BYPASSRLS' ELSE '' END
           || ' CONNECTION LIMIT ' || rolconnlimit
           || coalesce(' VALID UNTIL ' || quote_literal(rolvaliduntil::text), ''), rolcanlogin,
           rolcreaterole AND NOT rolsuper AND current_setting('server_version_num')::int < 160000
      FROM pg_roles WHERE rolname !~ '^pg_' ORDER BY 1)";

// One GRANT for each membership, with all that its grants allow. Before PostgreSQL 16 they have no
// options but ADMIN.
constexpr char kMemberships[] = R"(
    SELECT format('GRANT %I TO %I', r.rolname, m.rolname) || coalesce(' WITH ' || nullif(concat_ws(
             ', ', CASE WHEN bool_or(admin_option) THEN 'ADMIN OPTION' END,
             CASE WHEN bool_or((to_jsonb(a) ->> 'inherit_option')::bool) <> m.rolinherit
                  THEN 'INHERIT ' || (NOT m.rolinherit)::text END,
             CASE WHEN NOT bool_or((to_jsonb(a) ->> 'set_option')::bool) THEN 'SET false' END),
             ''), '')
      FROM pg_auth_members a JOIN pg_roles r ON r.oid = roleid JOIN pg_roles m ON m.oid = member
     WHERE m.rolname !~ '^pg_' GROUP BY r.rolname, m.rolname, m.rolinherit ORDER BY 1)";

// A role, and an attribute or a predefined role that its members can get through it.
constexpr char kPowersOfRoles[] = R"(
    WITH RECURSIVE reach(name, id) AS (
      SELECT rolname, oid FROM pg_roles WHERE rolname !~ '^pg_'
      UNION SELECT name, roleid FROM reach JOIN pg_auth_members ON member = id)
    SELECT DISTINCT name, power FROM reach JOIN pg_roles r ON r.oid = id, unnest(ARRAY[
             CASE WHEN rolsuper THEN 'SUPERUSER' END, CASE WHEN rolcreaterole THEN 'CREATEROLE' END,
             CASE WHEN rolreplication THEN 'REPLICATION' END,
             CASE WHEN rolbypassrls THEN 'BYPASSRLS' END,
             CASE WHEN rolname ~ '^pg_' THEN rolname::text END]) power
     WHERE power IS NOT NULL ORDER BY 1, 2)";

// {0} is the target database's name, as a literal.
constexpr char kDatabaseAccess[] = R"(
    WITH d AS (SELECT * FROM pg_database WHERE datname = current_database())
    SELECT format('ALTER DATABASE %I OWNER TO %s', {0}, datdba::regrole), 1 FROM d
    UNION ALL SELECT format('REVOKE ALL ON DATABASE %I FROM PUBLIC', {0}), 2
      FROM d WHERE datacl IS NOT NULL
    UNION ALL SELECT format('GRANT %s ON DATABASE %I TO %s%s', privilege_type, {0},
                            CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
                            CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END), 3
      FROM d, aclexplode(datacl) WHERE grantee <> datdba
    UNION ALL SELECT format('REVOKE %s ON DATABASE %I FROM %s', privilege, {0}, datdba::regrole), 4
      FROM d, unnest(ARRAY['CREATE', 'CONNECT', 'TEMPORARY']) privilege
     WHERE datacl IS NOT NULL AND privilege NOT IN
           (SELECT privilege_type FROM d, aclexplode(datacl) WHERE grantee = datdba)
    ORDER BY 2, 1)";

constexpr char kDatabasePrivileges[] = R"(
    SELECT format('the database is owned by %s, and grants %s', datdba::regrole, coalesce(
             (SELECT string_agg(item, ', ' ORDER BY item) FROM (
                SELECT DISTINCT format('%s to %s%s', privilege_type,
                         CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
                         CASE WHEN is_grantable THEN ' with grant option' END)
                  FROM aclexplode(coalesce(datacl, acldefault('d', datdba)))
                 WHERE grantee <> datdba) items(item)), 'nothing'))
      FROM pg_database WHERE datname = current_database())";

constexpr char kDatabaseSettings[] = R"(
    WITH d AS (SELECT * FROM pg_database WHERE datname = current_database())
    SELECT 'the connection limit of the database is ' || datconnlimit FROM d
    UNION ALL SELECT format('the database sets %s%s', setting,
                            CASE WHEN setrole <> 0 THEN ' for role ' || setrole::regrole::text END)
      FROM d JOIN pg_db_role_setting ON setdatabase IN (0, d.oid), unnest(setconfig) setting
     WHERE setrole <> 0 OR setting NOT LIKE 'default_transaction_read_only=%')";

// An object, and one thing that is allowed on it. It runs at both ends. Each object has a row.
constexpr char kAllowed[] = R"(
    WITH n AS (SELECT oid FROM pg_namespace
                WHERE nspname !~ '^pg_' AND nspname <> 'information_schema'),
    o(name, owner, acl) AS (
      SELECT 'relation ' || oid::regclass::text, relowner, relacl FROM pg_class
       WHERE relkind IN ('r', 'p', 'v', 'm', 'S') AND relnamespace IN (SELECT oid FROM n)
         AND oid NOT IN (SELECT objid FROM pg_depend
             WHERE classid = 'pg_class'::regclass AND deptype = 'e')
      UNION ALL SELECT 'function ' || oid::regprocedure::text, proowner,
                       coalesce(proacl, acldefault('f', proowner)) FROM pg_proc
       WHERE pronamespace IN (SELECT oid FROM n) AND oid NOT IN (SELECT objid FROM pg_depend
             WHERE classid = 'pg_proc'::regclass AND deptype = 'e'))
    SELECT name, 'is owned by ' || pg_get_userbyid(owner) FROM o
    UNION ALL SELECT name, 'grants ' || privilege_type || ' to '
           || CASE grantee WHEN 0 THEN 'PUBLIC' ELSE pg_get_userbyid(grantee)::text END
      FROM o, aclexplode(acl) WHERE grantee <> owner
    UNION ALL SELECT name, 'is owned by a role that bypasses row security'
      FROM o JOIN pg_roles r ON r.oid = owner WHERE rolsuper OR rolbypassrls
    UNION ALL SELECT name, 'is owned by a superuser'
      FROM o JOIN pg_roles r ON r.oid = owner WHERE rolsuper
    UNION ALL SELECT 'relation ' || oid::regclass::text, 'has no row security' FROM pg_class
     WHERE relkind IN ('r', 'p') AND NOT relrowsecurity AND relnamespace IN (SELECT oid FROM n)
    UNION ALL SELECT 'relation ' || c.oid::regclass::text, 'has '
           || (SELECT count(*) FROM pg_policy WHERE polrelid = c.oid AND NOT polpermissive)
           || ' restrictive policies' || CASE WHEN relforcerowsecurity THEN ''
                                              ELSE ' and exempts its owner from row security' END
      FROM pg_class c WHERE relrowsecurity AND relnamespace IN (SELECT oid FROM n))";

// A line for each part of the schema. The cutover itself adds the NOT VALID constraints.
constexpr char kStructure[] = R"(
    WITH n AS (SELECT oid FROM pg_namespace
                WHERE nspname !~ '^pg_' AND nspname <> 'information_schema'),
    c AS (SELECT oid, relkind FROM pg_class WHERE relnamespace IN (SELECT oid FROM n))
    SELECT concat_ws(' ', 'column', attrelid::regclass, attname, format_type(atttypid, atttypmod),
                     CASE WHEN attnotnull THEN 'NOT NULL' END, pg_get_expr(adbin, adrelid))
      FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
     WHERE attrelid IN (SELECT oid FROM c WHERE relkind IN ('r', 'p'))
       AND attnum > 0 AND NOT attisdropped
    UNION ALL SELECT pg_get_indexdef(oid) FROM c WHERE relkind IN ('i', 'I')
    UNION ALL SELECT concat_ws(' ', 'view', oid::regclass, md5(pg_get_viewdef(oid)))
      FROM c WHERE relkind IN ('v', 'm')
    UNION ALL SELECT concat_ws(' ', 'constraint', conrelid::regclass, pg_get_constraintdef(oid))
      FROM pg_constraint WHERE convalidated AND contype <> 'n' AND conrelid IN (SELECT oid FROM c)
    UNION ALL SELECT concat_ws(' ', pg_get_triggerdef(oid), tgenabled)
      FROM pg_trigger WHERE NOT tgisinternal AND tgrelid IN (SELECT oid FROM c)
    UNION ALL SELECT concat_ws(' ', 'policy', schemaname, tablename, policyname, roles, qual,
                               with_check) FROM pg_policies WHERE schemaname !~ '^pg_'
    UNION ALL SELECT concat_ws(' ', 'function', oid::regprocedure, md5(pg_get_functiondef(oid)))
      FROM pg_proc WHERE prokind <> 'a' AND pronamespace IN (SELECT oid FROM n)
       AND oid NOT IN (SELECT objid FROM pg_depend
                        WHERE classid = 'pg_proc'::regclass AND deptype = 'e'))";

// A line of every description: migrations that release 0.5 began have recorded its fingerprint.
constexpr char kHasDetails[] = "with types, options and all privileges";
constexpr char kStructureDetails[] = R"(
    WITH n AS (SELECT * FROM pg_namespace
                WHERE nspname !~ '^pg_' AND nspname <> 'information_schema'),
    c AS (SELECT oid, relkind, reloptions FROM pg_class WHERE relnamespace IN (SELECT oid FROM n)),
    a AS (SELECT * FROM pg_attribute JOIN c ON c.oid = attrelid
           WHERE attnum > 0 AND NOT attisdropped),
    t AS (SELECT * FROM pg_type WHERE typnamespace IN (SELECT oid FROM n) AND (
            typtype IN ('d', 'e', 'r') OR typrelid IN (SELECT oid FROM c WHERE relkind = 'c'))),
    lists(name, acl) AS (
      SELECT format('column %s %I', attrelid::regclass, attname), attacl FROM a
      UNION ALL SELECT format('schema %I', nspname), coalesce(nspacl, acldefault('n', nspowner))
        FROM n
      UNION ALL SELECT format('type %s', oid::regtype), coalesce(typacl, acldefault('T', typowner))
        FROM t
      UNION ALL SELECT format('the default of %s for kind %s in schema %s', defaclrole::regrole,
                              defaclobjtype, defaclnamespace::regnamespace), defaclacl
        FROM pg_default_acl)
    SELECT format('%s grants %s to %s%s', name, privilege_type,
                  CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
                  CASE WHEN is_grantable THEN ' with grant option' END)
      FROM lists, aclexplode(acl)
    UNION ALL SELECT concat_ws(' ', 'type', oid::regtype, typnotnull, typdefault,
             ARRAY(SELECT enumlabel FROM pg_enum WHERE enumtypid = t.oid ORDER BY enumsortorder))
      FROM t
    UNION ALL SELECT concat_ws(' ', 'domain', contypid::regtype, pg_get_constraintdef(oid))
      FROM pg_constraint WHERE convalidated AND contype = 'c' AND contypid IN (SELECT oid FROM t)
    UNION ALL SELECT concat_ws(' ', 'attribute', attrelid::regclass, attname, attidentity,
                               format_type(atttypid, atttypmod), attcollation)
      FROM a WHERE relkind = 'c' OR relkind IN ('r', 'p') AND (attidentity <> '' OR attcollation <>
             (SELECT typcollation FROM pg_type y WHERE y.oid = atttypid))
    UNION ALL SELECT concat_ws(' ', 'view', oid::regclass, setting)
      FROM c, unnest(reloptions) setting WHERE relkind = 'v'
    UNION ALL SELECT concat_ws(' ', 'sequence', seqrelid::regclass, seqstart, seqincrement, seqmin,
                               seqmax, seqcycle)
      FROM pg_sequence WHERE seqrelid IN (SELECT oid FROM c))";

// The migrating role may have a level of its own, which must not weaken that of the database.
constexpr char kIsolationLevel[] = R"(
    SELECT level FROM (
      SELECT current_setting('default_transaction_isolation')
      UNION ALL SELECT lower(split_part(setting, '=', 2))
        FROM pg_db_role_setting, unnest(setconfig) setting
       WHERE setrole = 0 AND setting LIKE 'default_transaction_isolation=%' AND setdatabase =
             (SELECT oid FROM pg_database WHERE datname = current_database())) levels(level)
     ORDER BY level = 'serializable' DESC, level = 'repeatable read' DESC LIMIT 1)";

// Only a superuser can read the verifiers. Returns an empty string if the role has no password, and
// nullopt if it may have one that cannot be copied.
absl::StatusOr<std::optional<std::string>> ScramVerifierOf(Database& source,
                                                           const std::string& role) {
  ASSIGN_OR_RETURN(const std::string readable,
                   source.Value("SELECT has_table_privilege('pg_authid', 'SELECT')"));
  std::optional<std::string> verifier;
  if (readable != "t") return verifier;
  ASSIGN_OR_RETURN(
      const std::string stored,
      source.Value("SELECT rolpassword FROM pg_authid WHERE rolname = " + source.Literal(role)));
  if (stored.empty() || stored.starts_with("SCRAM-SHA-256$")) verifier = stored;
  return verifier;
}

absl::Status PlanRoles(Database& source, Database& target, AccessPlan* plan) {
  ASSIGN_OR_RETURN(const Rows here, target.Select(kRoles));
  std::map<std::string, std::string> existing;
  for (const auto& role : here) existing[role[0]] = role[1];
  ASSIGN_OR_RETURN(const Rows roles, source.Select(kRoles));
  std::vector<std::string> alike;
  for (const auto& role : roles) {
    if (const auto found = existing.find(role[0]); found != existing.end()) {
      if (found->second == role[1]) {
        alike.push_back(role[0]);
        continue;
      }
      plan->omitted.push_back(
          {"the attributes and password of role " + role[0],
           "It exists in Steno with other attributes, and gets the source role's privileges"});
      continue;
    }
    ASSIGN_OR_RETURN(const auto known, ScramVerifierOf(source, role[0]));
    const std::string verifier = known.value_or("");
    plan->statements.push_back(role[1] +
                               (verifier.empty() ? "" : " PASSWORD " + target.Literal(verifier)));
    if (role[3] == "t") {
      plan->omitted.push_back({fmt::format("the right of role {} to manage all roles", role[0]),
                               "In Steno, CREATEROLE is limited as in PostgreSQL 16. Use GRANT .. "
                               "WITH ADMIN OPTION for each role that it must manage"});
    }
    if (known.has_value() || role[2] != "t") continue;
    plan->omitted.push_back({"the password of role " + role[0],
                             "It has no readable SCRAM verifier. Use ALTER ROLE .. PASSWORD"});
  }
  if (!alike.empty()) {
    plan->omitted.push_back(
        {fmt::format("the passwords of the roles that Steno has already: {}",
                     fmt::join(alike, ", ")),
         "They have the same attributes, and get the source roles' privileges"});
  }
  ASSIGN_OR_RETURN(const Rows memberships, source.Select(kMemberships));
  for (const auto& membership : memberships) plan->statements.push_back(membership[0]);
  return absl::OkStatus();
}

// An isolation level that the user has chosen for the target database stays.
absl::Status PlanIsolation(Database& source, Database& target,
                           std::vector<std::string>* statements) {
  ASSIGN_OR_RETURN(
      const std::string database,
      target.Value("SELECT quote_ident(datname) FROM pg_database d WHERE datname = "
                   "current_database() AND NOT EXISTS (SELECT FROM pg_db_role_setting WHERE "
                   "setdatabase = d.oid AND setrole = 0 AND "
                   "setconfig::text LIKE '%default_transaction_isolation=%')"));
  if (database.empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const std::string level, source.Value(kIsolationLevel));
  statements->push_back(fmt::format("ALTER DATABASE {} SET default_transaction_isolation = {}",
                                    database, target.Literal(level)));
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::vector<std::string>> PlanDatabase(Database& source, Database& target) {
  ASSIGN_OR_RETURN(const std::string database, target.Value("SELECT current_database()"));
  ASSIGN_OR_RETURN(std::vector<std::string> statements,
                   source.Column(fmt::format(kDatabaseAccess, source.Literal(database))));
  RETURN_IF_ERROR(PlanIsolation(source, target, &statements));
  return statements;
}

absl::StatusOr<AccessPlan> PlanAccess(Database& source, Database& target) {
  AccessPlan plan;
  RETURN_IF_ERROR(PlanRoles(source, target, &plan));
  ASSIGN_OR_RETURN(const auto statements, PlanDatabase(source, target));
  plan.statements.insert(plan.statements.end(), statements.begin(), statements.end());
  return plan;
}

absl::StatusOr<std::vector<std::string>> DescribeSourceDatabase(Database& source) {
  ASSIGN_OR_RETURN(std::vector<std::string> lines, source.Column(kDatabaseSettings));
  ASSIGN_OR_RETURN(lines.emplace_back(), source.Value(kDatabasePrivileges));
  return lines;
}

// Without the database's settings, which the user may adjust.
absl::StatusOr<std::vector<std::string>> DescribeTarget(Database& target) {
  // Definitions print as the reported version prints them, which may change during a migration.
  RETURN_IF_ERROR(target.Run("SET steno.postgres_version = 15"));
  ASSIGN_OR_RETURN(std::vector<std::string> lines, target.Column(kStructure));
  ASSIGN_OR_RETURN(const auto details, target.Column(kStructureDetails));
  RETURN_IF_ERROR(target.Run("RESET steno.postgres_version"));
  lines.insert(lines.end(), details.begin(), details.end());
  lines.emplace_back(kHasDetails);
  ASSIGN_OR_RETURN(lines.emplace_back(), target.Value(kDatabasePrivileges));
  ASSIGN_OR_RETURN(const Rows allowed, target.Select(kAllowed));
  lines.reserve(lines.size() + allowed.size());
  for (const auto& row : allowed) lines.push_back(row[0] + " " + row[1]);
  OmitSeal(&lines);
  return lines;
}

absl::StatusOr<std::vector<Finding>> FindMissingRoles(Database& source, Database& target) {
  ASSIGN_OR_RETURN(const auto names, target.Column("SELECT rolname FROM pg_roles"));
  const std::set<std::string> existing(names.begin(), names.end());
  ASSIGN_OR_RETURN(const Rows roles, source.Select(kRoles));
  std::vector<Finding> findings;
  for (const auto& role : roles) {
    if (!existing.contains(role[0])) findings.push_back({"role " + role[0], role[1]});
  }
  return findings;
}

absl::StatusOr<std::vector<Finding>> FindWidenedAccess(Database& source, Database& target) {
  ASSIGN_OR_RETURN(const Rows there, source.Select(kAllowed));
  ASSIGN_OR_RETURN(const Rows here, target.Select(kAllowed));
  const std::set<std::vector<std::string>> allowed(there.begin(), there.end());
  std::set<std::string> objects;
  for (const auto& row : there) objects.insert(row[0]);
  std::vector<Finding> findings;
  for (const auto& row : here) {
    if (!objects.contains(row[0]) || allowed.contains(row)) continue;
    findings.push_back({row[0], "In Steno it " + row[1] + ", unlike at the source"});
  }
  return findings;
}

absl::StatusOr<std::vector<Finding>> FindWidenedMemberships(Database& source, Database& target) {
  ASSIGN_OR_RETURN(const Rows there, source.Select(kPowersOfRoles));
  ASSIGN_OR_RETURN(const Rows here, target.Select(kPowersOfRoles));
  std::map<std::string, std::set<std::string>> held;  // at either end
  for (const auto& row : there) held[row[0]].insert(row[1]);
  for (const auto& row : here) held[row[0]].insert(row[1]);
  ASSIGN_OR_RETURN(const Rows memberships,
                   source.Select("SELECT DISTINCT pg_get_userbyid(member), pg_get_userbyid(roleid) "
                                 "FROM pg_auth_members ORDER BY 1, 2"));
  std::vector<Finding> findings;
  for (const auto& row : memberships) {
    const std::set<std::string>& own = held[row[0]];
    for (const std::string& power : held[row[1]]) {
      if (own.contains(power) || own.contains("SUPERUSER")) continue;
      findings.push_back({fmt::format("the membership of {} in role {}", row[0], row[1]),
                          "In Steno it gives " + power + ", unlike at the source"});
    }
  }
  return findings;
}

}  // namespace steno::migrate
