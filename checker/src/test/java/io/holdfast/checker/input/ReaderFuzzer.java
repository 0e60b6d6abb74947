package io.holdfast.checker.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.checker.fuzz.RandomHistories;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.GZIPOutputStream;

/**
 * Damages written histories and reads them. Any exception but an {@link InputException} is a fault,
 * which its seed reproduces. {@code .ci/fuzz} runs it for long.
 */
public final class ReaderFuzzer {
  private static final int SAMPLES = 300;
  private static final ConcurrentHashMap<String, String> TEXTS = new ConcurrentHashMap<>();
  private static final List<String> PIECES =
      List.of(
          ("{ } [ ] ( ) \" \\ , ; : \t \n \r # #{ #_ #t #< #\" #:a ## ^ \\u12 nil null true false"
                  + " -1 0 1.5 1e999999999 1e-999999999 9223372036854775807 -9223372036854775808"
                  + " 99999999999999999999 0x 1/0 3/2 NaN Infinity [] {} [null,1] [1,[2,3]] \"\""
                  + " nemesis invoke ok fail info cas txn read acquire token fence mode key input"
                  + " output call_ms return 2024-03-01T10:00:00Z {\"op\":\"put\"} \u00ff \0")
              .split(" ", -1));

  private ReaderFuzzer() {}

  /** Arguments: seconds for each target, the first seed, and targets; all if none is named. */
  public static void main(String[] arguments) {
    List<Written> targets = new ArrayList<>();
    Arrays.stream(arguments).skip(2).map(Written::valueOf).forEach(targets::add);
    for (Written target : targets.isEmpty() ? List.of(Written.values()) : targets) {
      long end = System.nanoTime() + Long.parseLong(arguments[0]) * 1_000_000_000;
      long inputs = 0;
      long refused = 0;
      for (; System.nanoTime() - end < 0; inputs++) {
        refused += isRefused(target, Long.parseLong(arguments[1]) + inputs) ? 1 : 0;
      }
      System.out.printf("%s: %d inputs, %d refused, no fault%n", target, inputs, refused);
    }
  }

  static boolean isRefused(Written target, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int sample = random.nextInt(SAMPLES);
    StringBuilder text =
        new StringBuilder(TEXTS.computeIfAbsent(target + " " + sample, no -> text(target, sample)));
    for (int changes = 1 + random.nextInt(3); changes > 0 && !text.isEmpty(); changes--) {
      damage(text, random);
    }
    byte[] bytes = text.toString().getBytes(ISO_8859_1);
    if (random.nextInt(20) == 0) {
      bytes = gzip(bytes);
      bytes[random.nextInt(bytes.length)] ^= (byte) random.nextInt(2);
    }
    ReadOptions options =
        ReadOptions.defaults().withIgnoredColumn("node").withIgnoredColumn("trace");
    options = random.nextBoolean() ? options.withFormat(target.format) : options;
    options = random.nextInt(8) == 0 ? options.withIndependent(true) : options;
    try {
      HistoryReader.readStream("fuzzed", new ByteArrayInputStream(bytes), options);
      HistoryReader.readStream(
          "fuzzed", new ByteArrayInputStream(bytes), options, Optional.empty());
      return false;
    } catch (InputException refusal) {
      return true;
    } catch (RuntimeException | StackOverflowError e) {
      throw new AssertionError(
          target
              + ", seed "
              + seed
              + ": "
              + e
              + " "
              + e.getStackTrace()[0]
              + e.getStackTrace()[2]
              + "\n"
              + text,
          e);
    }
  }

  private static String text(Written target, int sample) {
    String model = EveryFormatTest.MODELS[sample % EveryFormatTest.MODELS.length];
    return target.text(
        Written.withDistinctTimes(RandomHistories.history(model, sample)),
        sample % 3 == 0,
        new Random(sample));
  }

  private static void damage(StringBuilder text, SplittableRandom random) {
    int from = random.nextInt(text.length());
    int to = Math.min(text.length(), from + random.nextInt(40));
    String piece = PIECES.get(random.nextInt(PIECES.size()));
    switch (random.nextInt(12)) {
      case 0 -> text.delete(from, to);
      case 1 -> text.setLength(from);
      case 2 -> text.setCharAt(from, (char) random.nextInt(256));
      case 3 -> text.insert(random.nextInt(text.length()), text.substring(from, to));
      case 4 -> text.insert(from, (piece + " ").repeat(random.nextInt(50) == 0 ? 20_000 : 2));
      case 5 -> text.insert(from, piece);
      default -> {
        // Replacing a whole word often keeps the syntax, and so reaches the code behind it.
        int end = from;
        while (end < text.length() && Character.isLetterOrDigit(text.charAt(end))) {
          end++;
        }
        while (from > 0 && Character.isLetterOrDigit(text.charAt(from - 1))) {
          from--;
        }
        text.replace(from, end, piece);
      }
    }
  }

  static byte[] gzip(byte[] bytes) {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
      out.write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return packed.toByteArray();
  }
}
