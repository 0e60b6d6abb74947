package io.holdfast.jdbc;

import org.junit.jupiter.api.Test;

class H2GuardTest extends GuardContract {
  H2GuardTest() {
    super(H2Database::new);
  }

  @Test
  void theMigrationKeepsTokensAndMakesRowsFresh() throws Exception {
    assertThatTheMigrationKeepsTokensAndMakesRowsFresh();
  }
}
