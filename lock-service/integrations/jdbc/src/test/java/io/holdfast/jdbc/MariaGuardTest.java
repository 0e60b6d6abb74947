package io.holdfast.jdbc;

import io.holdfast.fixtures.MariaServer;

class MariaGuardTest extends GuardContract {
  MariaGuardTest() {
    super(MariaGuardTest::start);
  }

  private static TestDatabase start() throws Exception {
    MariaServer.assumeInstalled();
    return new MariaDatabase();
  }
}
