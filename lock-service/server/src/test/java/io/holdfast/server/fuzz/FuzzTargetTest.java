package io.holdfast.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads what the fuzzer has kept, and changes of it: the same ones in every build. */
@Tag("slow")
class FuzzTargetTest {
  private static final int MUTATIONS = 20_000;
  private static final long SEED = 42;

  @ParameterizedTest
  @EnumSource
  void anyBytesAreReadOrRefused(FuzzTarget target) throws IOException {
    List<byte[]> corpus = new ArrayList<>(target.samples());
    corpus.addAll(kept(target));
    corpus.add(new byte[0]);
    for (byte[] input : corpus) {
      assertReadOrRefused(target, input);
    }
    Random random = new Random(SEED);
    for (int i = 0; i < MUTATIONS; i++) {
      assertReadOrRefused(target, mutated(corpus.get(random.nextInt(corpus.size())), random));
    }
  }

  @ParameterizedTest
  @EnumSource
  void whateverArrivesAtAPortThePeerGoesOn(FuzzPort port) throws IOException {
    try {
      port.samples().forEach(input -> assertReadOrRefused(port, input));
      kept(port).forEach(input -> assertReadOrRefused(port, input));
    } finally {
      port.stop();
    }
  }

  private static void assertReadOrRefused(FuzzSubject target, byte[] input) {
    try {
      target.run(input);
    } catch (RuntimeException | Error fault) {
      assertThatCode(
              () -> {
                throw fault;
              })
          .as("%s reads %s", target, HexFormat.of().formatHex(input))
          .doesNotThrowAnyException();
    }
  }

  /** The corpus in the resources: one archive for each target. */
  private static List<byte[]> kept(FuzzSubject target) throws IOException {
    List<byte[]> inputs = new ArrayList<>();
    String name = target.name().toLowerCase(java.util.Locale.ROOT) + ".zip";
    try (InputStream archive = FuzzTargetTest.class.getResourceAsStream(name)) {
      assertThat(archive).as("the corpus %s", name).isNotNull();
      ZipInputStream files = new ZipInputStream(archive);
      for (ZipEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
        inputs.add(files.readAllBytes());
      }
    }
    return inputs;
  }

  private static byte[] mutated(byte[] input, Random random) {
    byte[] bytes = input.clone();
    if (bytes.length == 0) {
      bytes = new byte[1 + random.nextInt(64)];
      random.nextBytes(bytes);
    }
    for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
      int at = random.nextInt(bytes.length);
      switch (random.nextInt(4)) {
        case 0 -> bytes[at] = (byte) random.nextInt(256);
        case 1 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
        case 2 -> bytes[at] = (byte) (random.nextBoolean() ? 0xff : 0x7f);
        default -> bytes = java.util.Arrays.copyOf(bytes, 1 + random.nextInt(bytes.length));
      }
    }
    return bytes;
  }
}
