package example;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.jdbc.FencingGuard;
import io.holdfast.jdbc.StaleTokenException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Pays interest into an account, again and again. Several may run; no payment gets lost. */
public final class Interest {
  private static final String DEV_CLUSTER = "localhost:7070,localhost:7071,localhost:7072";
  private static final String DATABASE = "jdbc:h2:tcp://localhost/./bank";

  private final FencingGuard guard = new FencingGuard();
  private final Connection database;

  private Interest(Connection database) {
    this.database = database;
  }

  public static void main(String[] args) throws Exception {
    try (HoldfastClient holdfast = HoldfastClient.connect(args.length > 0 ? args[0] : DEV_CLUSTER);
        Connection database = DriverManager.getConnection(args.length > 1 ? args[1] : DATABASE)) {
      createTables(database);
      Interest interest = new Interest(database);
      while (true) {
        try (Lease lease = holdfast.lock("accounts/7").acquire()) {
          System.out.println("paying under token " + lease.token());
          while (lease.isValid()) {
            interest.pay(lease);
          }
        } catch (StaleTokenException late) {
          System.out.println("refused: " + late.getMessage());
        }
      }
    }
  }

  /** Reads in one transaction and writes in the next, as a long calculation has to. */
  private void pay(Lease lease) throws SQLException, InterruptedException {
    database.setAutoCommit(false);
    try {
      // Before the first read: from here on older holders change nothing.
      guard.admit(database, lease);
      int balance = balance();
      database.commit();
      System.out.println("calculating from balance " + balance);

      Thread.sleep(2000); // the calculation; perhaps this process is paused here for an hour

      guard.admit(database, lease); // throws if another process has got the lock since
      setBalance(balance + 1);
      database.commit();
      System.out.println("balance " + (balance + 1));
    } catch (SQLException | RuntimeException e) {
      database.rollback();
      throw e;
    }
  }

  private int balance() throws SQLException {
    try (Statement statement = database.createStatement();
        ResultSet rows = statement.executeQuery("select balance from accounts where id = 7")) {
      rows.next();
      return rows.getInt(1);
    }
  }

  private void setBalance(int balance) throws SQLException {
    try (PreparedStatement statement =
        database.prepareStatement("update accounts set balance = ? where id = 7")) {
      statement.setInt(1, balance);
      statement.executeUpdate();
    }
  }

  private static void createTables(Connection database) throws SQLException {
    try (Statement statement = database.createStatement()) {
      statement.execute(
          """
          create table if not exists holdfast_fences (
            lock_name varchar(512) not null primary key,
            token bigint not null,
            used_at timestamp with time zone not null
          )
          """);
      statement.execute("create table if not exists accounts (id int primary key, balance int)");
      statement.execute(
          "merge into accounts (id, balance) select 7, 0 where not exists (select 1 from"
              + " accounts)");
    }
  }
}
