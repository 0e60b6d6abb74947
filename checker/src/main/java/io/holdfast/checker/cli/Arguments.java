package io.holdfast.checker.cli;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.input.Format;
import io.holdfast.checker.input.ReadOptions;
import io.holdfast.checker.model.Functions;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.pages.Lengths;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The arguments of the command line. */
final class Arguments {
  private static final Pattern BYTES = Pattern.compile("(\\d{1,9})([kmg])");
  private static final Map<String, TimeUnit> UNITS =
      Map.of(
          "ns",
          TimeUnit.NANOSECONDS,
          "us",
          TimeUnit.MICROSECONDS,
          "ms",
          TimeUnit.MILLISECONDS,
          "s",
          TimeUnit.SECONDS,
          "min",
          TimeUnit.MINUTES,
          "h",
          TimeUnit.HOURS,
          "d",
          TimeUnit.DAYS);

  List<Path> paths = List.of();
  @Nullable String model;
  @Nullable String modelPath;
  @Nullable String format;
  boolean independent;
  boolean notIndependent;
  List<String> results = List.of();
  @Nullable String ttlUnit;
  @Nullable String timeUnit;
  boolean clientOrder;
  boolean join;
  boolean notJoined;
  List<String> ignoredColumns = List.of();
  @Nullable String timeLimit;
  @Nullable String memoryLimit;
  @Nullable String threads;
  @Nullable Path report;
  @Nullable Path junit;
  boolean verdictOnly;
  boolean json;
  boolean witness;
  boolean allKeys;
  boolean help;

  /** The model that the options name. */
  Optional<Model<?>> namedModel = Optional.empty();

  /**
   * Reads and checks the words.
   *
   * @throws CommandLine.ParameterException when an option is unknown or no file is named
   * @throws IllegalArgumentException when the value of an option is wrong
   */
  static Arguments parse(String... words) {
    // These converters are loaded by reflection, and no option needs them.
    System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
    System.setProperty("picocli.disable.closures", "true"); // Else it searches all jars for Groovy.
    CommandSpec spec = Syntax.create();
    new CommandLine(spec)
        .registerConverter(Path.class, Path::of) // The library's own uses reflection.
        .setExpandAtFiles(false)
        .setOverwrittenOptionsAllowed(true)
        .parseArgs(words);
    Arguments arguments = new Arguments();
    arguments.paths = spec.positionalParameters().get(0).getValue();
    arguments.model = spec.findOption("--model").getValue();
    arguments.modelPath = spec.findOption("--model-path").getValue();
    arguments.format = spec.findOption("--format").getValue();
    arguments.independent = spec.findOption("--independent").getValue();
    arguments.notIndependent = spec.findOption("--no-independent").getValue();
    arguments.results = spec.findOption("--result").getValue();
    arguments.ttlUnit = spec.findOption("--ttl-unit").getValue();
    arguments.timeUnit = spec.findOption("--time-unit").getValue();
    arguments.clientOrder = spec.findOption("--client-order").getValue();
    arguments.join = spec.findOption("--join").getValue();
    arguments.notJoined = spec.findOption("--no-join").getValue();
    arguments.ignoredColumns = spec.findOption("--ignore-column").getValue();
    arguments.timeLimit = spec.findOption("--time-limit").getValue();
    arguments.memoryLimit = spec.findOption("--memory-limit").getValue();
    arguments.threads = spec.findOption("--threads").getValue();
    arguments.report = spec.findOption("--report").getValue();
    arguments.junit = spec.findOption("--junit").getValue();
    arguments.verdictOnly = spec.findOption("--verdict-only").getValue();
    arguments.json = spec.findOption("--json").getValue();
    arguments.witness = spec.findOption("--witness").getValue();
    arguments.allKeys = spec.findOption("--all-keys").getValue();
    arguments.help = spec.findOption("--help").getValue();
    if (spec.findOption("--no-strict").<Boolean>getValue()) {
      throw new IllegalArgumentException(
          "--no-strict is not supported: reads of nil and failures are always checked. Record an operation that observed nothing as fail with an error");
    }
    either("join", arguments.join, arguments.notJoined);
    if (arguments.model != null) {
      arguments.namedModel =
          Optional.of(
              arguments.modelPath == null
                  ? Models.named(arguments.model)
                  : OwnModel.load(arguments.model, arguments.modelPath));
    } else if (arguments.modelPath != null) {
      throw new IllegalArgumentException("--model-path requires --model with the name of a class");
    }
    if (arguments.join && arguments.paths.contains(Path.of("-"))) {
      throw new IllegalArgumentException("--join reads files; expected no - for standard input");
    }
    arguments.readOptions();
    arguments.checkOptions();
    return arguments;
  }

  static String usage() {
    StringBuilder models = new StringBuilder("Models:");
    for (int i = 0; i < Models.NAMES.size(); i++) {
      models.append(i % 6 == 0 ? "\n  " : ", ").append(Models.NAMES.get(i));
    }
    return new CommandLine(Syntax.create())
        .getUsageMessage(CommandLine.Help.Ansi.OFF)
        .replace("Exit codes:", models + "\n\nExit codes:");
  }

  ReadOptions readOptions() {
    ReadOptions options =
        either("independent", independent, notIndependent)
            .map(ReadOptions.defaults()::withIndependent)
            .orElse(ReadOptions.defaults());
    if (format != null) {
      options = options.withFormat(format(format));
    }
    for (String column : ignoredColumns) {
      options = options.withIgnoredColumn(column);
    }
    for (String result : results) {
      String[] parts = result.split("=", -1);
      if (parts.length != 2 || !Functions.names().contains(Functions.usual(parts[0]))) {
        throw new IllegalArgumentException(
            "--result "
                + result
                + "; expected an operation of a built-in model and a meaning, as in put=previous");
      }
      if (modelPath != null) {
        throw new IllegalArgumentException("--result applies only to built-in models");
      }
      options = options.withResult(parts[0], parts[1]);
    }
    if (ttlUnit != null) {
      options = options.withTtlUnit(unit("--ttl-unit", ttlUnit));
    }
    if (timeUnit != null) {
      options = options.withTimeUnit(unit("--time-unit", timeUnit));
    }
    return options.withClientOrder(clientOrder);
  }

  CheckOptions checkOptions() {
    CheckOptions options = CheckOptions.defaults().withFailFast(!allKeys);
    if (timeLimit != null) {
      options = options.withTimeLimit(duration(timeLimit));
    }
    if (memoryLimit != null) {
      options = options.withMemoryLimitBytes(bytes(memoryLimit));
    }
    if (threads != null) {
      options = options.withThreads(threads(threads));
    }
    return verdictOnly && report == null ? options.withExplanationLimit(Duration.ZERO) : options;
  }

  private static Optional<Boolean> either(String name, boolean yes, boolean no) {
    if (yes && no) {
      throw new IllegalArgumentException(
          "--" + name + " and --no-" + name + " are mutually exclusive");
    }
    return yes || no ? Optional.of(yes) : Optional.empty();
  }

  private static Format format(String name) {
    return Format.named(name)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "unknown format \""
                        + name
                        + "\"; expected one of "
                        + String.join(", ", Syntax.formatNames())));
  }

  private static TimeUnit unit(String option, String text) {
    for (TimeUnit unit : TimeUnit.values()) {
      if (unit == UNITS.get(text) || text.equalsIgnoreCase(unit.name())) {
        return unit;
      }
    }
    throw new IllegalArgumentException(
        option + " " + text + "; expected ns, us, ms, s, min, h or d");
  }

  private static int threads(String text) {
    if (!text.matches("[1-9]\\d{0,3}")) {
      throw new IllegalArgumentException(
          "--threads " + text + "; expected a number from 1 to 9999");
    }
    return Integer.parseInt(text);
  }

  private static Duration duration(String text) {
    return Lengths.parse(text)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "--time-limit "
                        + text
                        + "; expected a number and a unit, such as 500ms, 60s or 5m"));
  }

  private static long bytes(String text) {
    Matcher matcher = BYTES.matcher(text.toLowerCase(Locale.ROOT));
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "--memory-limit " + text + "; expected a number and a unit, such as 512m or 4g");
    }
    long number = Long.parseLong(matcher.group(1));
    return switch (matcher.group(2)) {
      case "k" -> number << 10;
      case "m" -> number << 20;
      default -> number << 30;
    };
  }
}
