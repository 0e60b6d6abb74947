package io.holdfast.cli;

import static io.holdfast.fixtures.Waits.await;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.FutureTask;

/** A command that runs on a thread of this process. Closing it interrupts it. */
public final class RunningCommand implements AutoCloseable {
  private final StringWriter output = new StringWriter();
  private final FutureTask<Integer> exitCode;

  public RunningCommand(List<String> arguments) {
    PrintWriter writer = new PrintWriter(output, true);
    exitCode =
        new FutureTask<>(
            () ->
                Main.commandLine()
                    .setOut(writer)
                    .setErr(writer)
                    .execute(arguments.toArray(String[]::new)));
    new Thread(exitCode, "command").start();
  }

  /** Standard output and standard error so far. */
  public String output() {
    return output.toString();
  }

  void awaitOutput(String text) {
    await(text).until(() -> output().contains(text));
  }

  public int awaitExit() throws Exception {
    return exitCode.get();
  }

  @Override
  public void close() {
    exitCode.cancel(true);
  }
}
