package io.holdfast.jdbc;

import org.junit.jupiter.api.Test;

class H2GuardTest extends GuardContract {
  H2GuardTest() throws Exception {
    super(new H2Database());
  }

  @Test
  void theMigrationKeepsTokensAndMakesRowsFresh() throws Exception {
    assertThatTheMigrationKeepsTokensAndMakesRowsFresh();
  }
}
