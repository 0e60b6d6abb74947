package io.holdfast.elections;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Scanner;

/** A host's side of the protocol in contest.py. */
final class Tasks {
  static final String CASE = System.getenv("CASE");

  private Tasks() {}

  /** Runs one task, which an interrupt does not end. Returns whether the work goes on. */
  static boolean run(long token) {
    int port = Integer.parseInt(System.getenv("TASK_PORT"));
    try (Socket table = new Socket(InetAddress.getLoopbackAddress(), port)) {
      table.getOutputStream().write((token + "\n").getBytes(StandardCharsets.UTF_8));
      int answer = table.getInputStream().read();
      if (answer == 't') {
        throw new IllegalStateException("the task has failed");
      }
      return answer == 'c';
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  static void runUntilDone(long token) {
    boolean goesOn = true;
    while (goesOn) {
      goesOn = run(token);
    }
  }

  static void obey(Runnable resign, Runnable close) {
    Scanner commands = new Scanner(System.in, StandardCharsets.UTF_8);
    while (commands.hasNextLine()) {
      (commands.nextLine().equals("resign") ? resign : close).run();
    }
  }
}
