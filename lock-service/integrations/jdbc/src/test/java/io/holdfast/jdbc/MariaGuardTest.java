package io.holdfast.jdbc;

class MariaGuardTest extends GuardContract {
  MariaGuardTest() throws Exception {
    super(start());
  }

  private static TestDatabase start() throws Exception {
    MariaServer.assumeInstalled();
    return new MariaDatabase();
  }
}
