package io.holdfast.jdbc;

import io.holdfast.fixtures.MariaServer;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class MariaGuardTest extends GuardContract {
  MariaGuardTest() {
    super(MariaGuardTest::start);
  }

  private static TestDatabase start() throws Exception {
    MariaServer.assumeInstalled();
    return new MariaDatabase();
  }
}
