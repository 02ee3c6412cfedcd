-- The inventory of a PostgreSQL server: kind, name, variant. For tests/sql/inventory --generate.
WITH support (oid) AS (
  SELECT amproc::oid FROM pg_amproc
  UNION SELECT unnest(ARRAY[aggtransfn, aggfinalfn, aggcombinefn, aggmtransfn, aggminvtransfn, aggmfinalfn])
        FROM pg_aggregate
  UNION SELECT unnest(ARRAY[typinput, typoutput, typreceive, typsend, typmodin, typmodout]) FROM pg_type
  UNION SELECT unnest(ARRAY[rngcanonical, rngsubdiff]) FROM pg_range
  UNION SELECT lanvalidator FROM pg_language
), types AS (
  SELECT oid, typname::text FROM pg_type
), entries (kind, name, variant, place) AS (
  SELECT CASE WHEN aggkind <> 'n' THEN 'ordered-set'
              WHEN prokind = 'a' THEN 'aggregate'
              WHEN prokind = 'w' THEN 'window'
              WHEN proargtypes::oid[] || prorettype && '{internal,cstring,cstring[]}'::regtype[]::oid[]
                   OR prorettype::regtype::text ~ 'trigger|_handler' THEN 'internal-function'
              -- The descriptions tell those that exist for an operator or an aggregate alone.
              WHEN obj_description(p.oid, 'pg_proc') ~ '^implementation of'
                   OR p.oid >= 16384 AND p.oid IN (SELECT oprcode FROM pg_operator) THEN 'operator-function'
              WHEN p.oid IN (TABLE support) AND p.oid NOT IN (SELECT castfunc FROM pg_cast)
                   AND proname !~ '^(array_(append|cat)|hashtext|hashtextextended)$' THEN 'support-function'
              WHEN p.oid IN (SELECT castfunc FROM pg_cast) THEN 'cast-function'
              ELSE 'function' END,
         CASE WHEN nspname = 'information_schema' THEN nspname || '.' ELSE '' END || proname,
         (SELECT string_agg(typname, ',' ORDER BY i)
          FROM unnest(proargtypes::oid[]) WITH ORDINALITY AS u (type, i)
          JOIN types AS t ON t.oid = CASE WHEN i = pronargs AND provariadic <> 0 THEN provariadic ELSE type END),
         0
  FROM pg_proc AS p JOIN pg_namespace AS n ON n.oid = pronamespace LEFT JOIN pg_aggregate ON aggfnoid = p.oid
  UNION ALL
  SELECT 'operator', oprname, concat_ws(',', l.typname, r.typname), 0
  FROM pg_operator LEFT JOIN types AS l ON l.oid = oprleft JOIN types AS r ON r.oid = oprright
  UNION ALL
  SELECT 'cast', s.typname, t.typname, 0
  FROM pg_cast JOIN types AS s ON s.oid = castsource JOIN types AS t ON t.oid = casttarget
  UNION ALL
  SELECT 'type', typname, NULL, 0 FROM pg_type AS t
  WHERE typrelid = 0 AND typname !~ '^_?inventory_'
    AND NOT EXISTS (SELECT FROM pg_type AS e WHERE e.typarray = t.oid AND e.typrelid <> 0)
  UNION ALL
  SELECT 'setting', name, NULL, 0 FROM pg_settings
  UNION ALL
  SELECT 'column', attrelid::regclass::text, attname, attnum
  FROM pg_attribute JOIN pg_class AS c ON c.oid = attrelid
  WHERE attnum > 0 AND relkind IN ('r', 'v')
)
SELECT kind, name, coalesce(variant, '-') FROM entries ORDER BY kind, name, place, variant;
