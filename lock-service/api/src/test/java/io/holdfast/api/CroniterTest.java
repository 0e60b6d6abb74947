package io.holdfast.api;

import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares with an independent implementation, in UTC. */
@Tag("slow")
@Tag("nightly")
class CroniterTest {
  private static final String PYTHON = "/usr/bin/python3";
  private static final int FIRINGS = 10;

  /**
   * Answers each line twice: as croniter does by default, and with cron's rule for the day fields.
   */
  private static final String SCRIPT =
      """
      import sys
      from croniter import croniter, CroniterBadDateError
      NEVER = float("inf")

      def plain(fields, at, day_or=True):
          try:
              return croniter(" ".join(fields), at, day_or=day_or).get_next(float)
          except CroniterBadDateError:
              return NEVER

      # Both day fields must match if one begins with *, and otherwise either.
      def day_rule(fields, at):
          minute, hour, day, month, weekday = fields
          if "*" in (day[0], weekday[0]):
              return plain(fields, at, day_or=False)
          return min(plain([minute, hour, day, month, "*"], at),
                     plain([minute, hour, "*", month, weekday], at))

      def firings(after, fields, at):
          return " ".join(
              "%d" % at for _ in range(int(sys.argv[1]))
              if at != NEVER and (at := after(fields, at)) != NEVER)

      for line in sys.stdin:
          start, *fields = line.split()
          print(*(firings(way, fields, int(start)) for way in (plain, day_rule)), sep=";")
      """;

  private static final List<String> WAYS = List.of("as is", "by the day rule");

  private record Case(DrawnCron cron, long startSeconds) {}

  @Test
  void twoThousandExpressionsAgree(@TempDir Path folder) throws Exception {
    assumeTrue(
        Files.isExecutable(Path.of(PYTHON))
            && new ProcessBuilder(PYTHON, "-c", "import croniter").start().waitFor() == 0,
        "croniter (apt install python3-croniter)");
    Random random = new Random(1);
    List<Case> cases =
        Stream.generate(
                () ->
                    new Case(DrawnCron.draw(random), 60 * random.nextLong(28_000_000, 34_000_000)))
            .limit(2_000)
            .toList();
    List<String> answers = askCroniter(cases, folder);
    Map<String, Integer> agreed = new TreeMap<>();
    for (int index = 0; index < cases.size(); index++) {
      String ours = firings(cases.get(index));
      List<String> theirs = List.of(answers.get(index).split(";", -1));
      assertThat(ours).as("%s", cases.get(index)).isEqualTo(theirs.get(1));
      agreed.merge(WAYS.get(theirs.indexOf(ours)), 1, Integer::sum);
    }
    System.out.println("Expressions that agree with croniter: " + agreed);
    assertThat(agreed.get("as is")).isGreaterThan(1_500);
  }

  private static List<String> askCroniter(List<Case> cases, Path folder) throws Exception {
    Path in = folder.resolve("in");
    Path out = folder.resolve("out");
    Path err = folder.resolve("err");
    Files.write(in, cases.stream().map(it -> it.startSeconds + " " + it.cron.text()).toList());
    int status =
        new ProcessBuilder(PYTHON, "-c", SCRIPT, Integer.toString(FIRINGS))
            .redirectInput(in.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start()
            .waitFor();
    assertThat(status).as("%s", Files.readString(err)).isZero();
    return Files.readAllLines(out);
  }

  /** Each is also checked against the definition, which settles who is right in a difference. */
  private static String firings(Case drawn) {
    if (!drawn.cron.everFires()) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> CronCalendar.parse(drawn.cron.text(), UTC));
      return "";
    }
    CronCalendar calendar = CronCalendar.parse(drawn.cron.text(), UTC);
    StringJoiner firings = new StringJoiner(" ");
    long seconds = drawn.startSeconds;
    for (int count = 0; count < FIRINGS; count++) {
      LocalDateTime defined = drawn.cron.after(LocalDateTime.ofEpochSecond(seconds, 0, UTC));
      seconds = calendar.next(1_000 * seconds) / 1_000;
      assertThat(seconds).as(drawn.cron.text()).isEqualTo(defined.toEpochSecond(UTC));
      firings.add(Long.toString(seconds));
    }
    return firings.toString();
  }
}
