-- Release 0.4 wrote definitions7.tar.xz from this, on one node. Only one definition names each object,
-- and that release did not record the dependency.
CREATE TYPE in_check AS ENUM ('a');
CREATE TYPE in_default AS ENUM ('a');
CREATE TYPE in_policy AS ENUM ('a');
CREATE TYPE in_domain AS ENUM ('a');
CREATE TYPE in_parameter AS ENUM ('a');
CREATE SEQUENCE counter;
CREATE TABLE item (
  x text CHECK ('a'::in_check::text <> x),
  y text DEFAULT 'a'::in_default::text,
  n int CHECK (n < nextval('counter')));
CREATE POLICY named ON item USING ('a'::in_policy::text <> x);
CREATE DOMAIN other AS text CHECK ('a'::in_domain::text <> VALUE);
CREATE FUNCTION echo(x text DEFAULT 'a'::in_parameter::text) RETURNS text LANGUAGE sql AS 'SELECT x';
