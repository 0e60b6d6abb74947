package io.holdfast.jdbc;

class PostgresGuardTest extends GuardContract {
  PostgresGuardTest() throws Exception {
    super(start());
  }

  private static TestDatabase start() throws Exception {
    PostgresServer.assumeInstalled();
    return new PostgresDatabase();
  }
}
