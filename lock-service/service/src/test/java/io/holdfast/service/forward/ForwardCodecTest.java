package io.holdfast.service.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.service.settings.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ForwardCodecTest {
  @Test
  void framesComeBackAsTheyWere() {
    Random random = new Random(11);
    for (int round = 0; round < 500; round++) {
      ForwardFrame frame = randomFrame(random);
      assertThat(ForwardCodec.decode(ForwardCodec.encode(frame)))
          .usingRecursiveComparison()
          .isEqualTo(frame);
    }
  }

  /** Peers of the former version send and read these bytes while a cluster is upgraded. */
  @Test
  void theBytesOfTheFormatArePinned() {
    List<ForwardFrame.Ask> asks =
        List.of(
            new ForwardFrame.Ask(1, "ö\uD83D\uDE00", "", new byte[] {1, 2}),
            new ForwardFrame.Ask(-2, "", "", new byte[] {3}));
    List<ForwardFrame.Answer> answers =
        List.of(
            new ForwardFrame.Answer(1, 9, null), new ForwardFrame.Answer(2, 9, new byte[] {4, 5}));

    pinned(
        new ForwardFrame.Requests(7, 3, asks),
        "010100000000000000070000000000000003000000020000000000000001010008c3b6eda0bdedb880"
            + "000000020102fffffffffffffffe000000000103");
    pinned(
        new ForwardFrame.Requests(7, 3, List.of(new ForwardFrame.Ask(1, "", "::", new byte[] {1}))),
        "0101000000000000000700000000000000030000000100000000000000010200023a3a0000000101");
    pinned(
        new ForwardFrame.Answers(7, answers),
        "010200000000000000070000000200000000000000010000000000000009ffffffff"
            + "00000000000000020000000000000009000000020405");
    pinned(new ForwardFrame.Shortage(7), "01030000000000000007");
  }

  private static void pinned(ForwardFrame frame, String hex) {
    assertThat(HexFormat.of().formatHex(ForwardCodec.encode(frame))).isEqualTo(hex);
    assertThat(ForwardCodec.decode(HexFormat.of().parseHex(hex)))
        .usingRecursiveComparison()
        .isEqualTo(frame);
  }

  @Test
  void anUnknownVersionIsRefusedByItsNumber() {
    byte[] bytes = ForwardCodec.encode(new ForwardFrame.Requests(1, 2, List.of()));
    bytes[0] = 9;

    assertThatThrownBy(() -> ForwardCodec.decode(bytes))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("version 9");
  }

  @Test
  void damagedBytesAreRefusedAndNothingElseHappens() {
    Random random = new Random(12);
    int refused = 0;
    for (int round = 0; round < 10_000; round++) {
      byte[] bytes = ForwardCodec.encode(randomFrame(random));
      byte[] damaged =
          random.nextBoolean()
              ? Arrays.copyOf(bytes, random.nextInt(bytes.length))
              : flipped(bytes, random);
      try {
        ForwardCodec.decode(damaged);
      } catch (IllegalArgumentException expected) {
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(4_000);
  }

  private static byte[] flipped(byte[] bytes, Random random) {
    byte[] damaged = bytes.clone();
    for (int i = 0; i <= random.nextInt(4); i++) {
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
    }
    return damaged;
  }

  private static ForwardFrame randomFrame(Random random) {
    int count = random.nextInt(5);
    if (random.nextBoolean()) {
      List<ForwardFrame.Ask> asks = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        String principal = random.nextBoolean() ? "principal-ö" + i : "";
        String address = principal.isEmpty() && random.nextBoolean() ? "10.0.0." + i : "";
        asks.add(new ForwardFrame.Ask(random.nextLong(), principal, address, randomBytes(random)));
      }
      return new ForwardFrame.Requests(random.nextLong(), random.nextLong(), asks);
    }
    List<ForwardFrame.Answer> answers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] reply = random.nextBoolean() ? randomBytes(random) : null;
      answers.add(new ForwardFrame.Answer(random.nextLong(), random.nextLong(), reply));
    }
    return new ForwardFrame.Answers(random.nextLong(), answers);
  }

  private static byte[] randomBytes(Random random) {
    byte[] bytes = new byte[random.nextInt(40)];
    random.nextBytes(bytes);
    return bytes;
  }

  @Test
  void aPeerAcceptsTheLargestFrameThatAnotherSends() {
    assertThat(Batch.FORWARDED.defaultSize()).isLessThanOrEqualTo(ForwardCodec.ITEMS_MAX);
  }
}
