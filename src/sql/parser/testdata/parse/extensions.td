# DROP EXTENSION and CREATE LANGUAGE.

parse
DROP EXTENSION a; DROP EXTENSION IF EXISTS "uuid-ossp", language CASCADE
----
drop object=extension names=a
drop object=extension if-exists names="uuid-ossp" names=language behavior=cascade

parse
CREATE LANGUAGE plpgsql;
CREATE OR REPLACE TRUSTED PROCEDURAL LANGUAGE "plpgsql";
CREATE OR LANGUAGE trusted
----
create-extension name='plpgsql'
create-extension if-not-exists name='plpgsql'
create-extension name='trusted'

# Other forms are not supported.
parse
DROP EXTENSION a.b
----
unsupported feature='DROP EXTENSION'

parse
ALTER EXTENSION a ADD TABLE t
----
unsupported feature='ALTER EXTENSION'

parse
CREATE TRUSTED LANGUAGE l HANDLER h
----
unsupported feature='CREATE LANGUAGE'

parse
CREATE LANGUAGE 'plpgsql'
----
unsupported feature='CREATE LANGUAGE'

parse
DROP LANGUAGE plpgsql
----
unsupported feature='DROP LANGUAGE'
