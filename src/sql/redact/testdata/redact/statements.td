# Clauses that take a secret.
redact
ALTER ROLE a PASSWORD 's' VALID UNTIL '2030-01-01'
create user a encrypted PassWord E's' LOGIN
ALTER ROLE a PASSWORD $q$s$q$
CREATE SUBSCRIPTION s CONNECTION 'postgres://a:s@b' PUBLICATION p
SET app.key = word
ALTER ROLE a SET app.key TO 's'
SET steno.max_staleness = '1s'
SELECT set_config('app.key', 's', false), set_config('search_path', 'a', false)
EXECUTE q ('s', 1)
----
ALTER ROLE a PASSWORD <REDACTED> VALID UNTIL '2030-01-01'
create user a encrypted PassWord <REDACTED> LOGIN
ALTER ROLE a PASSWORD <REDACTED>
CREATE SUBSCRIPTION s CONNECTION <REDACTED> PUBLICATION p
SET app.key = <REDACTED>
ALTER ROLE a SET app.key TO <REDACTED>
SET steno.max_staleness = '1s'
SELECT set_config('app.key', <REDACTED>, false), set_config('search_path', 'a', false)
EXECUTE q (<REDACTED>, 1)

# Arguments, however they are written.
redact
UPDATE t SET h = crypt('s', gen_salt('bf')) WHERE name = 'ann'
SELECT public.hmac(a, lower('s') || 123::text, type => 'md5'), 'x' FROM t
UPDATE t SET a = $1, b = pgp_sym_encrypt(c, $2)
CALL change_password('s')
CREATE VIEW v AS SELECT pgp_sym_decrypt(a, 's') FROM t WHERE b = 'x'
----
UPDATE t SET h = crypt(<REDACTED>, gen_salt(<REDACTED>)) WHERE name = 'ann'
SELECT public.hmac(a, lower(<REDACTED>) || <REDACTED>::text, type => <REDACTED>), 'x' FROM t
UPDATE t SET a = $1, b = pgp_sym_encrypt(c, $2) | $2
CALL change_password(<REDACTED>)
CREATE VIEW v AS SELECT pgp_sym_decrypt(a, <REDACTED>) FROM t WHERE b = 'x'

# Subqueries that feed an argument lose only those columns.
redact
WITH w AS (SELECT 's' AS k, 'x' AS v) UPDATE t SET a = v, b = crypt(k, k) FROM w
WITH a (x) AS (VALUES ('s')), b AS (SELECT x || 't' AS k FROM a) SELECT crypt(k, k) FROM b
SELECT crypt(k, k) FROM (VALUES ('x', 's'), ('y', $1)) v (a, k)
SELECT crypt(k, k) FROM (SELECT 's' AS k UNION SELECT 't') u
SELECT crypt(u::text, a) FROM (SELECT 's' AS k) u, t
SELECT crypt(k, k) FROM unnest(ARRAY['s']) k
SELECT crypt((SELECT 's' FROM t WHERE a = 'x'), b) FROM t
WITH w AS (INSERT INTO t (a, k) VALUES ('x', 's') RETURNING k) SELECT crypt(k, k) FROM w
----
WITH w AS (SELECT <REDACTED> AS k, 'x' AS v) UPDATE t SET a = v, b = crypt(k, k) FROM w
WITH a (x) AS (VALUES (<REDACTED>)), b AS (SELECT x || <REDACTED> AS k FROM a) SELECT crypt(k, k) FROM b
SELECT crypt(k, k) FROM (VALUES ('x', <REDACTED>), ('y', $1)) v (a, k) | $1
SELECT crypt(k, k) FROM (SELECT <REDACTED> AS k UNION SELECT <REDACTED>) u
SELECT crypt(u::text, a) FROM (SELECT <REDACTED> AS k) u, t
SELECT crypt(k, k) FROM unnest(ARRAY[<REDACTED>]) k
SELECT crypt((SELECT <REDACTED> FROM t WHERE a = 'x'), b) FROM t
WITH w AS (INSERT INTO t (a, k) VALUES ('x', <REDACTED>) RETURNING k) SELECT crypt(k, k) FROM w

# Columns, arguments and keys that are named for a secret.
redact
INSERT INTO users (name, password) VALUES ('x', 's'), ('y', md5($1))
INSERT INTO user_passwords VALUES ('s', 's')
UPDATE users SET name = 'x', password_hash = md5('s') WHERE id = 'y'
UPDATE users SET password = v FROM (VALUES ('x', 's')) n (k, v) WHERE name = k
MERGE INTO users USING t ON true WHEN NOT MATCHED THEN INSERT (name, password) VALUES ('x', 's')
SELECT 'x' FROM users u WHERE name = 'y' AND md5('s') = u.password
SELECT 'x' FROM users WHERE password IN (SELECT 's') OR verify(password, $1)
SELECT login('x', password => 's'), 's' AS password
SELECT 'x', jsonb_build_object('password', 's') WHERE d->>'password' = 's'
INSERT INTO t VALUES ('x', '{"password": "s"}', 'host=h password=s', 'postgres://a:s@h')
CREATE TABLE users (name text DEFAULT 'x', password text DEFAULT 's')
DO $$DECLARE p text := 's'; BEGIN UPDATE users SET password = p; END$$
SELECT 'x' WHERE 's' IN (SELECT password FROM users WHERE name = 'y')
INSERT INTO users VALUES ('s', 's') ON CONFLICT (name) DO UPDATE SET password = excluded.password
INSERT INTO settings VALUES ('smtp_password', 's', 'x'), ('password_reset', 'x', 'y')
COMMENT ON ROLE a IS 'password: s'
----
INSERT INTO users (name, password) VALUES ('x', <REDACTED>), ('y', md5($1)) | $1
INSERT INTO user_passwords VALUES (<REDACTED>, <REDACTED>)
UPDATE users SET name = 'x', password_hash = md5(<REDACTED>) WHERE id = 'y'
UPDATE users SET password = v FROM (VALUES ('x', <REDACTED>)) n (k, v) WHERE name = k
MERGE INTO users USING t ON true WHEN NOT MATCHED THEN INSERT (name, password) VALUES ('x', <REDACTED>)
SELECT 'x' FROM users u WHERE name = 'y' AND md5(<REDACTED>) = u.password
SELECT 'x' FROM users WHERE password IN (SELECT <REDACTED>) OR verify(password, $1) | $1
SELECT login('x', password => <REDACTED>), <REDACTED> AS password
SELECT 'x', jsonb_build_object(<REDACTED>, <REDACTED>) WHERE d->><REDACTED> = <REDACTED>
INSERT INTO t VALUES ('x', <REDACTED>, <REDACTED>, <REDACTED>)
CREATE TABLE users (name text DEFAULT 'x', password text DEFAULT <REDACTED>)
DO $$DECLARE p text := <REDACTED>; BEGIN UPDATE users SET password = p; END$$
SELECT 'x' WHERE <REDACTED> IN (SELECT password FROM users WHERE name = 'y')
INSERT INTO users VALUES (<REDACTED>, <REDACTED>) ON CONFLICT (name) DO UPDATE SET password = excluded.password
INSERT INTO settings VALUES ('smtp_password', <REDACTED>, 'x'), ('password_reset', 'x', 'y')
COMMENT ON ROLE a IS <REDACTED>

# A change of the row that has a secret's key.
redact
UPDATE settings SET v = 's' WHERE k = 'smtp_password'
UPDATE settings SET v = $1 WHERE tenant = 'x' AND k IN ('smtp_password')
INSERT INTO settings VALUES ('smtp_password', 's') ON CONFLICT (k) DO UPDATE SET v = 's'
MERGE INTO settings USING t ON k = 'smtp_password' WHEN MATCHED THEN UPDATE SET v = 's'
UPDATE mails SET state = 'x' WHERE kind = 'password_reset'
----
UPDATE settings SET v = <REDACTED> WHERE k = <REDACTED>
UPDATE settings SET v = $1 WHERE tenant = 'x' AND k IN (<REDACTED>) | $1
INSERT INTO settings VALUES ('smtp_password', <REDACTED>) ON CONFLICT (k) DO UPDATE SET v = <REDACTED>
MERGE INTO settings USING t ON k = <REDACTED> WHEN MATCHED THEN UPDATE SET v = <REDACTED>
UPDATE mails SET state = 'x' WHERE kind = <REDACTED>

# Outside the audit log, a word anywhere hides all strings and comments.
redact view
SELECT login('s', 's') -- password 's'
INSERT INTO settings VALUES ('smtp_password', 's', 1)
SELECT 's'; SELECT password FROM users
SELECT run('%s CONNECTION %L', 's')
SELECT current_setting('max_connections') -- x
----
SELECT login(<REDACTED>, <REDACTED>)
INSERT INTO settings VALUES (<REDACTED>, <REDACTED>, 1)
SELECT <REDACTED>; SELECT password FROM users
SELECT run(<REDACTED>, <REDACTED>)
SELECT current_setting('max_connections') -- x

# Code in strings.
redact
DO $$DECLARE p text := 's'; BEGIN EXECUTE format('ALTER ROLE a PASSWORD %L', p); END$$
CREATE FUNCTION f(k text DEFAULT 's') RETURNS text LANGUAGE sql AS $$SELECT crypt(k, 't')$$
SELECT cron.schedule('@daily', $$ALTER ROLE a PASSWORD 's'$$)
SELECT format('ALTER ROLE a PASSWORD %L', 's')
SELECT 'ALTER ROLE ' || r || ' PASSWORD ' || quote_literal('s') FROM t
----
DO $$DECLARE p text := <REDACTED>; BEGIN EXECUTE format(<REDACTED>, p); END$$
CREATE FUNCTION f(k text DEFAULT <REDACTED>) RETURNS text LANGUAGE sql AS $$SELECT crypt(k, <REDACTED>)$$
SELECT cron.schedule('@daily', <REDACTED>)
SELECT format(<REDACTED>, <REDACTED>)
SELECT <REDACTED> || r || <REDACTED> || quote_literal(<REDACTED>) FROM t

# Comments, names and other calls hide no value.
redact
UPDATE /* crypt */ account SET iban = 'DE22'
UPDATE password_resets AS hmac SET secretary = 'DE22'
UPDATE account SET iban = 'DE22' WHERE hmac(iban, 's', 'md5') IS NULL
UPDATE account SET iban = 'DE22 crypt('
DO $$BEGIN /* crypt() */ UPDATE account SET iban = 'DE22'; END$$
INSERT INTO t SELECT a FROM unnest($1) u (a), t WHERE crypt(b, b) = b
----
UPDATE account SET iban = 'DE22'
UPDATE password_resets AS hmac SET secretary = 'DE22'
UPDATE account SET iban = 'DE22' WHERE hmac(iban, <REDACTED>, <REDACTED>) IS NULL
UPDATE account SET iban = 'DE22 crypt('
DO $$BEGIN UPDATE account SET iban = 'DE22'; END$$
INSERT INTO t SELECT a FROM unnest($1) u (a), t WHERE crypt(b, b) = b

# Text that does not parse is cut.
redact
ALTER ROLE a PASSWORD "s"
ALTER ROLE a PASSWORD 's
SELEC 's' AS k, crypt(k, k)
----
ALTER ROLE a PASSWORD <REDACTED>
ALTER ROLE a PASSWORD <REDACTED>
SELEC <REDACTED>

# Within code that handles secrets, a result may become one.
redact results
SELECT 's' FROM t WHERE a = 'x'
UPDATE t SET a = 'x' RETURNING 's'
----
SELECT <REDACTED> FROM t WHERE a = 'x'
UPDATE t SET a = 'x' RETURNING <REDACTED>
