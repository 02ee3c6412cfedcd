// JDBC's replication API: run by test_replication.py with the database's address in STENO_JDBC.
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.Properties;
import org.postgresql.PGConnection;
import org.postgresql.replication.PGReplicationConnection;
import org.postgresql.replication.PGReplicationStream;

public class ReplicationTest {
  // Reads one transaction from the slot, confirms it, and checks the types of its messages.
  static void expect(PGReplicationConnection api, String expected) throws Exception {
    PGReplicationStream stream = api.replicationStream().logical().withSlotName("jdbc")
        .withSlotOption("proto_version", 1).withSlotOption("publication_names", "p").start();
    String types = "";
    while (!types.endsWith("C")) types += (char) stream.read().get();
    stream.setFlushedLSN(stream.getLastReceiveLSN());
    stream.forceUpdateStatus();
    stream.close();
    if (!types.equals(expected)) throw new AssertionError(types + " instead of " + expected);
  }

  public static void main(String[] arguments) throws Exception {
    String url = System.getenv("STENO_JDBC");
    Properties properties = new Properties();
    properties.setProperty("user", "root");
    properties.setProperty("replication", "database");
    properties.setProperty("assumeMinServerVersion", "10");
    properties.setProperty("preferQueryMode", "simple");
    try (Connection sql = DriverManager.getConnection(url, "root", "");
         Connection replication = DriverManager.getConnection(url, properties)) {
      PGReplicationConnection api = replication.unwrap(PGConnection.class).getReplicationAPI();
      api.createReplicationSlot().logical().withSlotName("jdbc").withOutputPlugin("pgoutput").make();
      sql.createStatement().execute("INSERT INTO t VALUES (1, 'a'), (2, 'b')");
      sql.createStatement().execute("DELETE FROM t WHERE id = 1");
      expect(api, "BRIIC");
      expect(api, "BRDC");
      api.dropReplicationSlot("jdbc");
    }
  }
}
