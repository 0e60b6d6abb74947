package example;

import java.sql.DriverManager;
import liquibase.Liquibase;
import liquibase.database.DatabaseFactory;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.ClassLoaderResourceAccessor;

/**
 * Migrates its database before it serves, as any program with Liquibase does. That
 * holdfast-liquibase is in the classpath is all there is to see of Holdfast.
 */
public final class Migration {
  private static final String DATABASE = "jdbc:h2:tcp://localhost/./shop";

  public static void main(String[] args) throws Exception {
    System.setProperty("liquibase.analytics.enabled", "false");
    String url = args.length > 0 ? args[0] : DATABASE;
    try (Liquibase liquibase =
        new Liquibase(
            "changelog.xml",
            new ClassLoaderResourceAccessor(),
            DatabaseFactory.getInstance()
                .findCorrectDatabaseImplementation(
                    new JdbcConnection(DriverManager.getConnection(url))))) {
      liquibase.update();
    }
    System.out.println("the database is up to date; serving");
  }

  private Migration() {}
}
