package io.holdfast.jdbc;

import io.holdfast.fixtures.PostgresServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PostgresGuardTest extends GuardContract {
  PostgresGuardTest() {
    super(PostgresGuardTest::start);
  }

  private static TestDatabase start() throws Exception {
    PostgresServer.assumeInstalled();
    return new PostgresDatabase();
  }

  @Test
  void theMigrationKeepsTokensAndMakesRowsFresh() throws Exception {
    assertThatTheMigrationKeepsTokensAndMakesRowsFresh();
  }
}
