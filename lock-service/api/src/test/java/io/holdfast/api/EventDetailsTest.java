package io.holdfast.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The time, client and cause of a watch's event. */
class EventDetailsTest {
  private static final Event.LockChanged PLAIN =
      new Event.LockChanged(
          1, 9, Event.Change.EXPIRED, "a", 3, "main", 5, null, false, 0, "", null);
  private static final Event.LockChanged DETAILED =
      new Event.LockChanged(
          1,
          9,
          Event.Change.EXPIRED,
          "a",
          3,
          "main",
          5,
          null,
          false,
          1_800_000_000_123L,
          "web-1",
          Event.Cause.MAX_HOLD);
  private static final String JSON = new String(ProtocolCodec.encodeMessage(DETAILED), UTF_8);

  @Test
  void theyTravelAsOptionalFields() {
    assertThat(JSON)
        .contains(
            "\"time\":\"2027-01-15T08:00:00.123Z\",\"client\":\"web-1\",\"cause\":\"max-hold\"");
    assertThat(decode(JSON)).usingRecursiveComparison().isEqualTo(DETAILED);
    assertThat(new String(ProtocolCodec.encodeMessage(PLAIN), UTF_8))
        .doesNotContain("time", "client", "cause");
  }

  @Test
  void aProgramThatComparesEventsDoesNotSeeThem() {
    assertThat(DETAILED).isEqualTo(PLAIN).hasSameHashCodeAs(PLAIN).isNotEqualTo(PLAIN.to(2));
  }

  @Test
  void aNewCauseOrAStrangeTimeEndsNoWatch() {
    Event.LockChanged event = decode(JSON.replace("max-hold", "new-cause").replace("2027", "soon"));

    assertThat(event.cause()).isNull();
    assertThat(event.timeMillis()).isZero();
  }

  private static Event.LockChanged decode(String json) {
    return (Event.LockChanged) Received.messages(json.getBytes(UTF_8)).get(0);
  }
}
