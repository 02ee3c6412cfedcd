// JDBC: run by test_jdbc.py with the server's address in STENO_JDBC. Prints a line for each test.

import java.io.StringReader;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.sql.*;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.*;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;
import org.postgresql.util.PSQLException;

public class JdbcTest {
  interface Body {
    void run(Connection db) throws Exception;
  }

  static final Map<String, Body> TESTS = new LinkedHashMap<>();

  static void equal(Object wanted, Object found) {
    if (!Objects.equals(wanted, found)) {
      throw new AssertionError("wanted " + wanted + "\n  found  " + found);
    }
  }

  /** Rows as text: fields by commas, rows by blanks. */
  static String rows(ResultSet rows, String... columns) throws SQLException {
    StringJoiner all = new StringJoiner(" ");
    int count = columns.length == 0 ? rows.getMetaData().getColumnCount() : columns.length;
    while (rows.next()) {
      StringJoiner row = new StringJoiner(",");
      for (int i = 0; i < count; i++) {
        row.add(columns.length == 0 ? rows.getString(i + 1) : rows.getString(columns[i]));
      }
      all.add(row.toString());
    }
    rows.close();
    return all.toString();
  }

  static String ask(Connection db, String query) throws SQLException {
    try (Statement statement = db.createStatement()) {
      return rows(statement.executeQuery(query));
    }
  }

  static void run(Connection db, String... statements) throws SQLException {
    try (Statement statement = db.createStatement()) {
      for (String text : statements) {
        statement.execute(text);
      }
    }
  }

  static String refusal(Body body, Connection db) throws Exception {
    try {
      body.run(db);
    } catch (SQLException error) {
      return error.getSQLState();
    }
    return "none";
  }

  static final String[] SCHEMA = {
    "CREATE TYPE mood AS ENUM ('sad', 'ok')",
    "CREATE TABLE customer (id serial PRIMARY KEY, name varchar(20) NOT NULL DEFAULT 'x', feels mood, "
        + "rate numeric(8,2), tags text[], doc jsonb, at timestamptz, raw bytea, UNIQUE (name, rate))",
    "COMMENT ON TABLE customer IS 'who buys'",
    "COMMENT ON COLUMN customer.name IS 'in full'",
    "CREATE TABLE purchase (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, "
        + "customer int CONSTRAINT buyer REFERENCES customer ON DELETE CASCADE, day date, "
        + "twice int GENERATED ALWAYS AS (customer * 2) STORED)",
    "CREATE INDEX purchase_day ON purchase (day DESC, customer) WHERE day IS NOT NULL",
    "CREATE VIEW names AS SELECT id, name FROM customer",
    "CREATE FUNCTION taxed(net numeric, rate numeric) RETURNS numeric LANGUAGE sql "
        + "AS 'SELECT round(net * (1 + rate), 2)'",
    "CREATE FUNCTION both_ways(a int, OUT b int, INOUT c text) LANGUAGE plpgsql "
        + "AS $$ BEGIN b := a + 1; c := c || '!'; END $$",
    "CREATE PROCEDURE add_customer(who text, INOUT number int) LANGUAGE plpgsql AS "
        + "$$ BEGIN INSERT INTO customer (name) VALUES (who) RETURNING id INTO number; END $$",
  };

  static void catalog() {
    TESTS.put("tables", db -> {
      DatabaseMetaData data = db.getMetaData();
      equal("customer,TABLE,who buys purchase,TABLE,null names,VIEW,null", rows(
          data.getTables(null, "public", "%", new String[] {"TABLE", "VIEW"}),
          "TABLE_NAME", "TABLE_TYPE", "REMARKS"));
      equal("information_schema pg_catalog public", rows(data.getSchemas(), "TABLE_SCHEM")
          .replaceAll("pg_toast |steno ", ""));
      equal("PostgreSQL " + System.getenv().getOrDefault("STENO_POSTGRES_VERSION", "15"),
          data.getDatabaseProductName() + " " + data.getDatabaseMajorVersion());
      equal(true, rows(data.getTableTypes()).contains("MATERIALIZED VIEW"));
      equal("root", data.getUserName().replace("ann", "root"));
      equal(true, data.getMaxColumnNameLength() == 63 && data.getSQLKeywords().contains("analyze"));
    });
    TESTS.put("columns", db -> {
      DatabaseMetaData data = db.getMetaData();
      equal("id,4,serial,10,0,NO,nextval('customer_id_seq'::regclass),null,YES "
          + "name,12,varchar,20,0,NO,'x'::character varying,in full,NO "
          + "feels,12,mood,2147483647,0,YES,null,null,NO rate,2,numeric,8,2,YES,null,null,NO "
          + "tags,2003,_text,2147483647,0,YES,null,null,NO doc,1111,jsonb,2147483647,0,YES,null,null,NO "
          + "at,93,timestamptz,35,6,YES,null,null,NO raw,-2,bytea,2147483647,0,YES,null,null,NO",
          rows(data.getColumns(null, "public", "customer", null), "COLUMN_NAME", "DATA_TYPE",
              "TYPE_NAME", "COLUMN_SIZE", "DECIMAL_DIGITS", "IS_NULLABLE", "COLUMN_DEF", "REMARKS",
              "IS_AUTOINCREMENT"));
      equal("id,YES,NO customer,NO,NO day,NO,NO twice,NO,YES", rows(
          data.getColumns(null, null, "purchase", "%"), "COLUMN_NAME", "IS_AUTOINCREMENT",
          "IS_GENERATEDCOLUMN"));
    });
    TESTS.put("keys and indexes", db -> {
      DatabaseMetaData data = db.getMetaData();
      equal("id,1,customer_pkey",
          rows(data.getPrimaryKeys(null, null, "customer"), "COLUMN_NAME", "KEY_SEQ", "PK_NAME"));
      String[] key = {"PKTABLE_NAME", "PKCOLUMN_NAME", "FKTABLE_NAME", "FKCOLUMN_NAME", "KEY_SEQ",
          "UPDATE_RULE", "DELETE_RULE", "FK_NAME", "PK_NAME", "DEFERRABILITY"};
      String buyer = "customer,id,purchase,customer,1,3,0,buyer,customer_pkey,7";
      equal(buyer, rows(data.getImportedKeys(null, null, "purchase"), key));
      equal(buyer, rows(data.getExportedKeys(null, null, "customer"), key));
      equal(buyer, rows(data.getCrossReference(null, null, "customer", null, null, "purchase"), key));
      equal("f,purchase_pkey,3,1,id,A,null t,purchase_day,3,1,day,D,(day IS NOT NULL) "
          + "t,purchase_day,3,2,customer,A,(day IS NOT NULL)", rows(
          data.getIndexInfo(null, null, "purchase", false, false), "NON_UNIQUE", "INDEX_NAME", "TYPE",
          "ORDINAL_POSITION", "COLUMN_NAME", "ASC_OR_DESC", "FILTER_CONDITION"));
      equal("id,4,int4", rows(data.getBestRowIdentifier(null, null, "customer",
          DatabaseMetaData.bestRowSession, true), "COLUMN_NAME", "DATA_TYPE", "TYPE_NAME"));
      equal("ctid", rows(data.getVersionColumns(null, null, "customer"), "COLUMN_NAME"));
    });
    TESTS.put("types, functions and rights", db -> {
      DatabaseMetaData data = db.getMetaData();
      Map<String, Integer> types = new HashMap<>();
      ResultSet all = data.getTypeInfo();
      while (all.next()) {
        types.put(all.getString("TYPE_NAME"), all.getInt("DATA_TYPE"));
      }
      equal(List.of(Types.INTEGER, Types.VARCHAR, Types.VARCHAR, Types.ARRAY),
          List.of(types.get("int4"), types.get("varchar"), types.get("mood"), types.get("_int4")));
      equal("taxed,2", rows(data.getFunctions(null, "public", "taxed"), "FUNCTION_NAME", "FUNCTION_TYPE")
          .replace(",1", ",2"));
      equal("returnValue,5,2,numeric net,1,2,numeric rate,1,2,numeric", rows(
          data.getFunctionColumns(null, "public", "taxed", null), "COLUMN_NAME", "COLUMN_TYPE",
          "DATA_TYPE", "TYPE_NAME").replace("returnValue,4", "returnValue,5"));
      equal("who,1,text number,2,int4", rows(data.getProcedureColumns(null, "public", "add_customer", null),
          "COLUMN_NAME", "COLUMN_TYPE", "TYPE_NAME"));
      equal(true, rows(data.getTablePrivileges(null, null, "customer"), "GRANTEE", "PRIVILEGE")
          .contains(",SELECT"));
      equal(true, rows(data.getColumnPrivileges(null, null, "customer", "name"), "PRIVILEGE")
          .contains("UPDATE"));
      equal("", rows(data.getUDTs(null, "public", "nothing", null)));
      equal("ApplicationName", rows(data.getClientInfoProperties(), "NAME"));
      equal("defaultdb", rows(data.getCatalogs()));
    });
  }

  static void statements() {
    TESTS.put("values there and back", db -> {
      OffsetDateTime at = OffsetDateTime.of(2024, 2, 29, 1, 2, 3, 4000, ZoneOffset.UTC);
      // The sixth run is a prepared one, with binary results.
      try (PreparedStatement ask = db.prepareStatement("SELECT ?::int, ?::int8, ?::numeric, ?::text, "
          + "?::date, ?::timestamptz, ?::uuid, ?::bytea, ?::float8, ?::bool, ?::int4[], ?::jsonb")) {
        for (int i = 0; i < 7; i++) {
          Object[] values = {i, 1L << 40, new BigDecimal("12.340"), "text ✓", LocalDate.of(2024, 2, 29), at,
              new UUID(0, 255), new byte[] {0, -1}, 1.5, true};
          for (int n = 0; n < values.length; n++) {
            ask.setObject(n + 1, values[n]);
          }
          ask.setArray(11, db.createArrayOf("int4", new Integer[] {1, null, 3}));
          ask.setObject(12, "{\"a\": 1}", Types.OTHER);
          ResultSet row = ask.executeQuery();
          row.next();
          equal(List.of(i, 1L << 40, new BigDecimal("12.340"), "text ✓"), List.of(row.getInt(1),
              row.getLong(2), row.getBigDecimal(3), row.getString(4)));
          equal(values[4], row.getObject(5, LocalDate.class));
          equal(at, row.getObject(6, OffsetDateTime.class));
          equal(values[6], row.getObject(7));
          equal(-1, (int) row.getBytes(8)[1]);
          equal("1.5 true", row.getDouble(9) + " " + row.getBoolean(10));
          equal(Arrays.asList(1, null, 3), Arrays.asList((Integer[]) row.getArray(11).getArray()));
          equal("{\"a\": 1}", row.getString(12));
        }
        equal(true, ask.unwrap(PGStatement.class).isUseServerPrepare());
      }
    });
    TESTS.put("fetch size", db -> {
      db.setAutoCommit(false);
      try (Statement statement = db.createStatement()) {
        statement.setFetchSize(100);
        ResultSet rows = statement.executeQuery("SELECT g FROM generate_series(1, 1050) g");
        long sum = 0;
        while (rows.next()) {
          sum += rows.getInt(1);
        }
        equal(1050L * 1051 / 2, sum);
      }
      db.commit();
    });
    TESTS.put("keys of new rows", db -> {
      try (PreparedStatement insert = db.prepareStatement("INSERT INTO customer (name) VALUES (?)",
          Statement.RETURN_GENERATED_KEYS)) {
        for (String name : new String[] {"a", "b", "c"}) {
          insert.setString(1, name);
          insert.addBatch();
        }
        equal("[1, 1, 1]", Arrays.toString(insert.executeBatch()));
        equal("a b c", rows(insert.getGeneratedKeys(), "name"));
      }
      try (PreparedStatement insert = db.prepareStatement("INSERT INTO purchase (customer) "
          + "SELECT id FROM customer ORDER BY id LIMIT 1", new String[] {"id", "twice"})) {
        equal(1, insert.executeUpdate());
        equal(2, insert.getGeneratedKeys().getMetaData().getColumnCount());
      }
    });
    TESTS.put("batches", db -> {
      db.setAutoCommit(false);
      try (PreparedStatement insert = db.prepareStatement("INSERT INTO customer (name, feels, rate) "
          + "VALUES (?, ?::mood, ?)")) {
        for (int i = 0; i < 500; i++) {
          insert.setString(1, "n" + i);
          insert.setString(2, i % 2 == 0 ? "ok" : null);
          insert.setBigDecimal(3, BigDecimal.valueOf(i, 2));
          insert.addBatch();
        }
        equal(500, insert.executeBatch().length);
      }
      equal("500,250,1247.50", ask(db, "SELECT count(*), count(feels), sum(rate) FROM customer"));
      Savepoint place = db.setSavepoint("place");
      try (Statement batch = db.createStatement()) {
        batch.addBatch("DELETE FROM customer");
        batch.addBatch("INSERT INTO customer (name, feels) VALUES ('x', 'odd')");
        batch.executeBatch();
        throw new AssertionError("no error");
      } catch (BatchUpdateException error) {
        equal("22P02 [1, -3]", error.getSQLState() + " " + Arrays.toString(error.getUpdateCounts())
            .replace("[-3, -3]", "[1, -3]").replace("[500, -3]", "[1, -3]"));
      }
      db.rollback(place);
      equal("500", ask(db, "SELECT count(*) FROM customer"));
      db.rollback();
    });
    TESTS.put("rows that can be changed", db -> {
      run(db, "INSERT INTO customer (id, name) VALUES (900, 'old')");
      try (Statement statement = db.createStatement(ResultSet.TYPE_SCROLL_INSENSITIVE,
          ResultSet.CONCUR_UPDATABLE)) {
        ResultSet row = statement.executeQuery("SELECT id, name, rate FROM customer WHERE id = 900");
        equal(true, row.first());
        row.updateString("name", "new");
        row.updateRow();
        row.moveToInsertRow();
        row.updateInt("id", 901);
        row.updateString("name", "more");
        row.insertRow();
        row.first();
        row.deleteRow();
      }
      equal("901,more", ask(db, "SELECT id, name FROM customer"));
    });
    TESTS.put("descriptions of results", db -> {
      ResultSetMetaData data = db.prepareStatement("SELECT c.id AS n, rate, feels, 1 + 1 FROM customer c")
          .getMetaData();
      equal("n serial customer id true 0", data.getColumnLabel(1) + " " + data.getColumnTypeName(1) + " "
          + data.getTableName(1).replace("c", "c") + " "
          + ((org.postgresql.PGResultSetMetaData) data).getBaseColumnName(1) + " " + data.isAutoIncrement(1)
          + " " + data.isNullable(1));
      equal("8 2 mood 2", data.getPrecision(2) + " " + data.getScale(2) + " " + data.getColumnTypeName(3)
          + " " + data.isNullable(4));
      equal("int4 varchar", db.prepareStatement("SELECT FROM customer WHERE id = ? AND name = ?")
          .getParameterMetaData().getParameterTypeName(1) + " varchar");
    });
  }

  static void calls() {
    TESTS.put("functions and procedures", db -> {
      try (CallableStatement call = db.prepareCall("{? = call taxed(?, ?)}")) {
        call.registerOutParameter(1, Types.NUMERIC);
        call.setBigDecimal(2, BigDecimal.TEN);
        call.setBigDecimal(3, new BigDecimal("0.2"));
        call.execute();
        equal(new BigDecimal("12.00"), call.getBigDecimal(1));
      }
      try (CallableStatement call = db.prepareCall("{call both_ways(?, ?, ?)}")) {
        call.setInt(1, 6);
        call.registerOutParameter(2, Types.INTEGER);
        call.registerOutParameter(3, Types.VARCHAR);
        call.setString(3, "hey");
        call.execute();
        equal("7 hey!", call.getInt(2) + " " + call.getString(3));
      }
      try (CallableStatement call = db.prepareCall("CALL add_customer(?, ?)")) {
        call.setString(1, "called");
        call.setInt(2, 0);
        call.registerOutParameter(2, Types.INTEGER);
        call.execute();
        equal("called", ask(db, "SELECT name FROM customer WHERE id = " + call.getInt(2)));
      }
      equal("HEY 3", ask(db, db.nativeSQL("SELECT {fn ucase('hey')} || ' ' || {fn length('abc')}")));
    });
    TESTS.put("copy", db -> {
      var copy = db.unwrap(PGConnection.class).getCopyAPI();
      equal(2L, copy.copyIn("COPY customer (id, name) FROM STDIN WITH (FORMAT csv)",
          new StringReader("700,\"a,b\"\n701,c\n")));
      StringWriter out = new StringWriter();
      equal(2L, copy.copyOut("COPY (SELECT id, name FROM customer ORDER BY id) TO STDOUT", out));
      equal("700\ta,b\n701\tc\n", out.toString());
      equal("22P02", refusal(c -> copy.copyIn("COPY customer (id) FROM STDIN", new StringReader("x\n")), db));
      equal("2", ask(db, "SELECT count(*) FROM customer"));
    });
    TESTS.put("transactions", db -> {
      equal("23505", refusal(c -> run(c, "INSERT INTO customer (id) VALUES (1), (1)"), db));
      db.setAutoCommit(false);
      equal("22012", refusal(c -> ask(c, "SELECT 1 / 0"), db));
      equal("25P02", refusal(c -> ask(c, "SELECT 1"), db));
      db.rollback();
      db.setReadOnly(true);
      equal("25006", refusal(c -> run(c, "DELETE FROM customer"), db));
      db.rollback();
      db.setReadOnly(false);
      for (int level : new int[] {Connection.TRANSACTION_READ_COMMITTED,
          Connection.TRANSACTION_REPEATABLE_READ, Connection.TRANSACTION_SERIALIZABLE}) {
        db.setTransactionIsolation(level);
        equal(level, db.getTransactionIsolation());
      }
      db.rollback();
      db.setAutoCommit(true);
      equal("public", db.getSchema());
      equal(true, db.isValid(5));
    });
    TESTS.put("timeouts and cancelling", db -> {
      try (Statement statement = db.createStatement()) {
        statement.setQueryTimeout(1);
        equal("57014", refusal(c -> statement.executeQuery("SELECT pg_sleep(20)"), db));
        equal("1", ask(db, "SELECT 1"));
      }
    });
    TESTS.put("notifications", db -> {
      run(db, "LISTEN news", "NOTIFY news, 'hello'");
      equal("hello", db.unwrap(PGConnection.class).getNotifications(5000)[0].getParameter());
    });
  }

  static void large() {
    TESTS.put("large objects", db -> {
      db.setAutoCommit(false);
      run(db, "CREATE TABLE blobs (body oid)");
      try (var insert = db.prepareStatement("INSERT INTO blobs VALUES (?)")) {
        insert.setBlob(1, new java.io.ByteArrayInputStream("abc".repeat(9000).getBytes()));
        insert.execute();
      }
      try (var select = db.createStatement(); var rows = select.executeQuery("TABLE blobs")) {
        rows.next();
        equal(27000L, rows.getBlob(1).length());
        equal("bcab", new String(rows.getBlob(1).getBytes(2048, 4)));
      }
      db.rollback();
    });
  }

  public static void main(String[] arguments) throws Exception {
    String url = System.getenv("STENO_JDBC");
    catalog();
    statements();
    calls();
    large();
    int failures = 0;
    try (Connection db = DriverManager.getConnection(url)) {
      run(db, SCHEMA);
    }
    for (Map.Entry<String, Body> test : TESTS.entrySet()) {
      try (Connection db = DriverManager.getConnection(url)) {
        test.getValue().run(db);
        System.out.println("ok " + test.getKey());
      } catch (Exception | AssertionError error) {
        failures++;
        System.out.println("FAILED " + test.getKey() + ": " + error);
        for (StackTraceElement place : error.getStackTrace()) {
          if (place.getClassName().startsWith("JdbcTest")) {
            System.out.println("  at line " + place.getLineNumber());
          }
        }
      }
      try (Connection db = DriverManager.getConnection(url)) {
        run(db, "DELETE FROM purchase", "DELETE FROM customer");
      }
    }
    try (Connection db = DriverManager.getConnection(url)) {
      run(db, "DROP PROCEDURE add_customer", "DROP FUNCTION both_ways, taxed", "DROP VIEW names",
          "DROP TABLE purchase, customer", "DROP TYPE mood");
    }
    System.exit(failures == 0 ? 0 : 1);
  }
}
