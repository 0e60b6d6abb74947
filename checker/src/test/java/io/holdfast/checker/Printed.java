package io.holdfast.checker;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;

/** What some code has printed to standard output and to standard error. */
record Printed(String out, String err) {
  static Printed by(Runnable code) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    PrintStream outBefore = System.out;
    PrintStream errBefore = System.err;
    System.setOut(new PrintStream(out, true, UTF_8));
    System.setErr(new PrintStream(err, true, UTF_8));
    try {
      code.run();
    } finally {
      System.setOut(outBefore);
      System.setErr(errBefore);
    }
    return new Printed(out.toString(UTF_8), err.toString(UTF_8));
  }
}
