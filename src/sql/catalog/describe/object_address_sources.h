// The bodies of the built-in functions on object addresses. Internal to builtin_routines.cc.
#pragma once

#include <string_view>

namespace steno::sql {

// pg_get_object_address(). It looks names up in the caller's search path.
inline constexpr std::string_view kAddressOfNamesSource = R"sql(DECLARE
  n integer := pg_catalog.cardinality($2);
  last_name pg_catalog.name := $2[n];
  whole pg_catalog.text; parent pg_catalog.text; part pg_catalog.text; home pg_catalog.text;
  kind pg_catalog.text; outer_id pg_catalog.oid;
  arguments pg_catalog.text := '(' || pg_catalog.array_to_string($3, ',') || ')';
BEGIN
  IF n = 0 THEN
    RAISE invalid_parameter_value USING MESSAGE = 'name list length must be at least 1';
  END IF;
  FOREACH part IN ARRAY $2 LOOP
    IF part IS NULL THEN
      RAISE invalid_parameter_value USING MESSAGE = 'name or argument lists may not contain nulls';
    END IF;
    parent := whole;
    whole := coalesce(parent || '.', '') || pg_catalog.quote_ident(part);
  END LOOP;
  objsubid := 0;
  CASE $1
  WHEN 'table', 'index', 'sequence', 'view', 'materialized view' THEN
    home := 'pg_class'; objid := whole::pg_catalog.regclass;
  WHEN 'table column', 'default value' THEN
    home := 'pg_class'; objid := parent::pg_catalog.regclass;
    SELECT attnum INTO objsubid FROM pg_catalog.pg_attribute
    WHERE attrelid = objid AND attname = last_name;
    IF NOT FOUND THEN
      RAISE undefined_column USING MESSAGE =
        pg_catalog.format('column "%s" of relation "%s" does not exist', last_name, parent);
    END IF;
    IF $1 = 'default value' THEN
      SELECT 'pg_attrdef', oid, 0 INTO home, objid, objsubid
      FROM pg_catalog.pg_attrdef WHERE adrelid = objid AND adnum::integer = objsubid;
    END IF;
  WHEN 'table constraint' THEN
    home := 'pg_constraint'; outer_id := parent::pg_catalog.regclass;
    SELECT oid INTO objid FROM pg_catalog.pg_constraint
    WHERE conrelid = outer_id AND conname = last_name;
  WHEN 'domain constraint' THEN
    home := 'pg_constraint'; outer_id := $2[1]::pg_catalog.regtype; last_name := $3[1];
    SELECT oid INTO objid FROM pg_catalog.pg_constraint
    WHERE contypid = outer_id AND conname = last_name;
  WHEN 'trigger' THEN
    home := 'pg_trigger'; outer_id := parent::pg_catalog.regclass;
    SELECT oid INTO objid FROM pg_catalog.pg_trigger
    WHERE tgrelid = outer_id AND tgname = last_name;
  WHEN 'rule' THEN
    home := 'pg_rewrite'; outer_id := parent::pg_catalog.regclass;
    SELECT oid INTO objid FROM pg_catalog.pg_rewrite
    WHERE ev_class = outer_id AND rulename = last_name;
  WHEN 'policy' THEN
    home := 'pg_policy'; outer_id := parent::pg_catalog.regclass;
    SELECT oid INTO objid FROM pg_catalog.pg_policy
    WHERE polrelid = outer_id AND polname = last_name;
  WHEN 'function', 'procedure', 'aggregate' THEN
    home := 'pg_proc'; objid := (whole || arguments)::pg_catalog.regprocedure;
  WHEN 'operator' THEN
    home := 'pg_operator';
    objid := (coalesce(parent || '.', '') || part || arguments)::pg_catalog.regoperator;
  WHEN 'cast' THEN
    home := 'pg_cast';
    SELECT oid INTO objid FROM pg_catalog.pg_cast
    WHERE castsource = $2[1]::pg_catalog.regtype::pg_catalog.oid
      AND casttarget = $3[1]::pg_catalog.regtype::pg_catalog.oid;
  WHEN 'type' THEN home := 'pg_type'; objid := $2[1]::pg_catalog.regtype;
  WHEN 'schema' THEN home := 'pg_namespace'; objid := whole::pg_catalog.regnamespace;
  WHEN 'role' THEN home := 'pg_authid'; objid := whole::pg_catalog.regrole;
  WHEN 'collation' THEN home := 'pg_collation'; objid := whole::pg_catalog.regcollation;
  WHEN 'text search configuration' THEN
    home := 'pg_ts_config'; objid := whole::pg_catalog.regconfig;
  WHEN 'text search dictionary' THEN home := 'pg_ts_dict'; objid := whole::pg_catalog.regdictionary;
  WHEN 'database' THEN
    home := 'pg_database';
    SELECT oid INTO objid FROM pg_catalog.pg_database WHERE datname = last_name;
  WHEN 'extension' THEN
    home := 'pg_extension';
    SELECT oid INTO objid FROM pg_catalog.pg_extension WHERE extname = last_name;
  ELSE
    RAISE feature_not_supported USING MESSAGE = 'object type "' || $1 || '" is not supported';
  END CASE;
  IF objid IS NULL THEN
    RAISE USING ERRCODE = CASE $1 WHEN 'database' THEN '3D000' ELSE '42704' END,
      MESSAGE = $1 || ' "' || last_name::pg_catalog.text || '" does not exist';
  END IF;
  classid := ('pg_catalog.' || home)::pg_catalog.regclass;
  IF home IN ('pg_class', 'pg_proc') AND objsubid = 0 THEN
    SELECT o.type INTO kind FROM pg_catalog.pg_identify_object(classid, objid, 0) AS o;
    IF kind <> $1 AND (kind <> 'aggregate' OR $1 <> 'function') THEN
      RAISE wrong_object_type USING MESSAGE = pg_catalog.format('"%s" is not %s %s', last_name,
        CASE WHEN $1 IN ('index', 'aggregate') THEN 'an' ELSE 'a' END, $1);
    END IF;
  END IF;
END)sql";

// pg_identify_object_as_address(). It splits the identity at the separators outside quotes.
inline constexpr std::string_view kNamesOfAddressSource = R"sql(DECLARE
  whole text; parts text[]; types oid[];
  head text := '^((?:"[^"]*"|[^" (])+)';
BEGIN
  SELECT o.type, o.identity INTO type, whole FROM pg_identify_object($1, $2, $3) AS o;
  IF whole IS NULL THEN RETURN; END IF;
  object_args := '{}';
  CASE type
  WHEN 'type' THEN object_names := ARRAY[whole];
  WHEN 'default value' THEN object_names := parse_ident(substr(whole, length('for ') + 1));
  WHEN 'table constraint', 'trigger', 'rule' THEN
    parts := regexp_match(whole, head || ' on (.*)');
    object_names := parse_ident(parts[2]) || parse_ident(parts[1]);
  WHEN 'operator class', 'operator family' THEN
    parts := regexp_match(whole, head || ' USING (.*)');
    object_names := parse_ident(parts[2]) || parse_ident(parts[1]);
  WHEN 'domain constraint' THEN
    parts := regexp_match(whole, head || ' on (.*)');
    object_names := parts[2:2]; object_args := parse_ident(parts[1]);
  WHEN 'function', 'procedure', 'aggregate' THEN
    object_names := parse_ident(whole, false);
    types := ARRAY(SELECT unnest(proargtypes) FROM pg_proc WHERE oid = $2);
  WHEN 'operator' THEN
    SELECT ARRAY[nspname::text, oprname::text], array_remove(ARRAY[oprleft, oprright], 0::oid)
    INTO object_names, types
    FROM pg_operator AS o JOIN pg_namespace AS n ON n.oid = oprnamespace WHERE o.oid = $2;
  WHEN 'cast' THEN SELECT ARRAY[castsource, casttarget] INTO types FROM pg_cast WHERE oid = $2;
  ELSE object_names := parse_ident(whole);
  END CASE;
  object_args := object_args || ARRAY(
    SELECT o.identity FROM unnest(types) WITH ORDINALITY AS t (id, n),
      pg_identify_object('pg_type'::regclass, t.id, 0) AS o ORDER BY t.n);
  IF type = 'cast' THEN object_names := object_args[1:1]; object_args := object_args[2:2]; END IF;
END)sql";

// pg_get_acl().
inline constexpr std::string_view kAclOfAddressSource = R"sql(BEGIN
  CASE $1::regclass::text
  WHEN 'pg_class' THEN
    IF $3 = 0 THEN RETURN (SELECT relacl FROM pg_class WHERE oid = $2); END IF;
    RETURN (SELECT attacl FROM pg_attribute WHERE attrelid = $2 AND attnum = $3);
  WHEN 'pg_proc' THEN RETURN (SELECT proacl FROM pg_proc WHERE oid = $2);
  WHEN 'pg_type' THEN RETURN (SELECT typacl FROM pg_type WHERE oid = $2);
  WHEN 'pg_namespace' THEN RETURN (SELECT nspacl FROM pg_namespace WHERE oid = $2);
  WHEN 'pg_database' THEN RETURN (SELECT datacl FROM pg_database WHERE oid = $2);
  WHEN 'pg_language' THEN RETURN (SELECT lanacl FROM pg_language WHERE oid = $2);
  WHEN 'pg_largeobject', 'pg_largeobject_metadata' THEN
    RETURN (SELECT lomacl FROM pg_largeobject_metadata WHERE oid = $2);
  ELSE RETURN NULL;
  END CASE;
END)sql";

}  // namespace steno::sql
