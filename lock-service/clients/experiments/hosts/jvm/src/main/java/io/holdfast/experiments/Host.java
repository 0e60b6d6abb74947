package io.holdfast.experiments;

import java.io.IOException;
import java.time.Duration;

/** Starts a row of an experiment. {@code rig/host.py} describes the arguments. */
public final class Host {
  private Host() {}

  public static void main(String[] arguments) throws IOException {
    Protocol.reserveOutput();
    String row = arguments[1];
    switch (arguments[0]) {
      case "cancellations" -> new Cancellations(row).serve();
      case "elections" -> {
        if (row.equals("spring")) {
          SpringElections.serve(arguments[2]);
        } else {
          new JavaElections().serve(row, arguments[2]);
        }
      }
      case "periods" -> {
        Duration wait = Duration.ofSeconds(Long.parseLong(arguments[2]));
        Duration timeout = Duration.ofSeconds(Long.parseLong(arguments[3]));
        if (row.equals("spring")) {
          SpringPeriods.serve(wait, timeout);
        } else {
          JavaPeriods.serve(wait, timeout);
        }
      }
      case "updates" -> Updates.listen(Integer.parseInt(arguments[2]));
      default -> throw new IllegalArgumentException("there is no experiment " + arguments[0]);
    }
  }
}
