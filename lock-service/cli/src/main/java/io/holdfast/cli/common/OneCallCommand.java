package io.holdfast.cli.common;

import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Response;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that asks the service for one thing and prints the answer. */
public abstract class OneCallCommand<T> implements Callable<Integer> {
  @Spec public CommandSpec spec;
  @Mixin private Connection connection;

  @Option(names = "--json", description = "Print the response as JSON.")
  private boolean json;

  protected abstract Response<T> ask(AdminClient admin) throws InterruptedException;

  /** Prints the answer for people. */
  protected abstract void print(PrintWriter out, Response<T> answer);

  @Override
  public Integer call() throws InterruptedException, IOException {
    Response<T> answer = ask(connection.admin());
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(answer.json());
    } else {
      print(out, answer);
    }
    return ExitCodes.OK;
  }
}
