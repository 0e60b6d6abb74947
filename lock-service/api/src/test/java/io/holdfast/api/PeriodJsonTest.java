package io.holdfast.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeriodJsonTest {
  private static Request acquire(String fields) {
    String body = "{'session':1,'lock':'a'," + fields + "}";
    return ProtocolCodec.decodeBody(Op.ACQUIRE, body.replace('\'', '"').getBytes(UTF_8), Map.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'period':'2026-06-02T01:00:00Z'
          'period':'2026-06-02 03:00:00.000400+02:00'
          'every':'day','zone':'Europe/Berlin','offset':'3h','at':'2026-06-02T20:00:00-04:00'
          'every':'1h','at':'2026-06-02T01:59:00Z','zone':null,'period':null
          """)
  void aPeriodIsReadAsSchedulersWriteIt(String fields) {
    assertThat(acquire(fields).period().periodMillis())
        .isEqualTo(Instant.parse("2026-06-02T01:00:00Z").toEpochMilli());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'period':'2026-06-02T03:00:00'                                    | period      | with its offset
          'period':1780362000                                               | period      | must be a string
          'period':'1970-01-01T00:00:00Z'                                   | period      | years 1972
          'period':'2026-06-02T01:00Z','next':'2026-06-02T01:00Z'           | next        | later than
          'period':'2026-06-02T01:00Z','zone':'UTC'                         | zone        | only with
          'period':'2026-06-02T01:00Z','mode':'shared'                      | mode        | exclusively
          'period':'2026-06-02T01:00Z','every':'1h'                         | period      | combined
          'maxAttempts':1                                                   | maxAttempts | only with
          'every':'1h'                                                      | at          | your own clock
          'every':'1d','at':'2026-06-02T01:00Z'                             | zone        | is missing
          'every':'1d','at':'2026-06-02T01:00Z','zone':'Europe/Berln'       | zone        | Europe/Berln
          'every':'2y','at':'2026-06-02T01:00Z'                             | every       | a length
          'every':'0s','at':'2026-06-02T01:00Z'                             | every       | from 100ms
          'every':'1h','at':'2026-06-02T01:00Z','offset':'1h'               | offset      | shorter
          """)
  void aWrongPeriodNamesItsFieldAndTheFix(String fields, String field, String fix) {
    assertThatThrownBy(() -> acquire(fields))
        .isInstanceOfSatisfying(
            ProtocolException.class,
            wrong -> {
              assertThat(wrong.failure().field()).isEqualTo(field);
              assertThat(wrong.failure().message()).contains(fix);
            });
  }
}
