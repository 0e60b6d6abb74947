package io.holdfast.jdbc;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

class MariaGuardTest extends GuardContract {
  MariaGuardTest() throws Exception {
    super(start());
  }

  private static TestDatabase start() throws Exception {
    MariaServer.assumeInstalled();
    return new MariaDatabase();
  }
}
