package io.holdfast.jdbc;

class MariaGuardTest extends GuardContract {
  MariaGuardTest() {
    super(MariaGuardTest::start);
  }

  private static TestDatabase start() throws Exception {
    MariaServer.assumeInstalled();
    return new MariaDatabase();
  }
}
