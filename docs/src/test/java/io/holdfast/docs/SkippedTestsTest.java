package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SkippedTestsTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final String PASSED = "<testcase classname='A'/>";
  private static final String ABORTED =
      """
      <testcase classname="A"><skipped type="org.opentest4j.TestAbortedException"><![CDATA[\
      org.opentest4j.TestAbortedException: Assumption failed: curl (apt install curl)
        at org.junit.jupiter.api.Assumptions.throwAssumptionFailed(Assumptions.java:345)
      ]]></skipped></testcase>
      """;

  @TempDir private Path checkout;

  @Test
  void skipsOfAllModulesAreCountedByReason() throws Exception {
    report("a/target/surefire-reports", START, PASSED + ABORTED);
    report(
        "b/c/target/failsafe-reports",
        START,
        ABORTED
            + "<testcase classname='B'><skipped message='Linux'/></testcase>"
            + "<testcase classname='C'><skipped/></testcase>");

    assertThat(SkippedTests.summary(checkout, START))
        .isEqualTo(
            "Skipped 4 of 5 tests. Missing: Linux: 1; curl (apt install curl): 2; no reason in C: 1.");
  }

  @Test
  void reportsOfAnEarlierBuildDoNotCount() throws Exception {
    report("a/target/surefire-reports", START, PASSED);
    report("b/target/surefire-reports", START.minusSeconds(1), ABORTED);

    assertThat(SkippedTests.summary(checkout, START)).isEqualTo("Skipped 0 of 1 tests.");
  }

  @Test
  void aClassThatRanNoTestIsNamed() throws Exception {
    Path folder = Files.createDirectories(checkout.resolve("target/surefire-reports"));
    Files.writeString(folder.resolve("TEST-A.xml"), "<testsuite name='A' tests='0'/>");

    assertThat(SkippedTests.summary(checkout, Instant.EPOCH)).endsWith("no reason in A: 1.");
  }

  private void report(String folder, Instant written, String cases) throws IOException {
    Path file = Files.createDirectories(checkout.resolve(folder)).resolve("TEST-A.xml");
    Files.writeString(file, "<testsuite>" + cases + "</testsuite>");
    Files.setLastModifiedTime(file, FileTime.from(written));
  }
}
