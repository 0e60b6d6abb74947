package io.holdfast.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.chaos.nemesis.Testbed;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The {@code holdfast} commands on the class path, run in this process to save a JVM for each. */
final class Commands {
  private Commands() {}

  record Result(int exit, String out, String err) {
    /** Each JSON value that the command printed. */
    List<JsonNode> json() throws IOException {
      return new ObjectMapper().readerFor(JsonNode.class).<JsonNode>readValues(out).readAll();
    }

    Result succeeded() {
      if (exit != 0) {
        throw new AssertionError("exit code " + exit + ": " + out + err);
      }
      return this;
    }
  }

  static CommandLine service() throws ReflectiveOperationException {
    Method factory = Class.forName("io.holdfast.cli.Main").getDeclaredMethod("commandLine");
    factory.setAccessible(true);
    return (CommandLine) factory.invoke(null);
  }

  static List<Testbed> testbeds() throws ReflectiveOperationException {
    Method all = Class.forName("io.holdfast.chaos.cli.Testbeds").getDeclaredMethod("all");
    all.setAccessible(true);
    return ((List<?>) all.invoke(null)).stream().map(Testbed.class::cast).toList();
  }

  static CommandLine chaos() throws ReflectiveOperationException {
    Constructor<?> main = Class.forName("io.holdfast.chaos.cli.ChaosMain").getDeclaredConstructor();
    main.setAccessible(true);
    return new CommandLine(main.newInstance());
  }

  /**
   * @param words separated by spaces
   * @param more further arguments, such as paths
   */
  static Result run(String words, Object... more) throws ReflectiveOperationException {
    String[] arguments =
        Stream.concat(Stream.of(words.split(" ", -1)), Stream.of(more).map(String::valueOf))
            .toArray(String[]::new);
    return switch (arguments[0]) {
      case "check" -> check(Stream.of(arguments).skip(1).toArray(String[]::new));
      case "chaos", "simulate" -> execute(chaos(), arguments);
      default -> execute(service(), arguments);
    };
  }

  private static Result execute(CommandLine command, String[] arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exit = command.setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(arguments);
    return new Result(exit, out.toString(), err.toString());
  }

  private static Result check(String[] arguments) throws ReflectiveOperationException {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    PrintStream err = new PrintStream(errors, true, StandardCharsets.UTF_8);
    Class<?> type = Class.forName("io.holdfast.checker.cli.CheckCommand");
    Constructor<?> constructor = type.getDeclaredConstructors()[0];
    Method run = type.getDeclaredMethod("run", String[].class);
    constructor.setAccessible(true);
    run.setAccessible(true);
    Object command = constructor.newInstance(InputStream.nullInputStream(), out, err);
    int exit = (int) run.invoke(command, (Object) arguments);
    return new Result(
        exit, printed.toString(StandardCharsets.UTF_8), errors.toString(StandardCharsets.UTF_8));
  }
}
