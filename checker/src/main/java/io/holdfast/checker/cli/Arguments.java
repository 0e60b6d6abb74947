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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of the command line. */
@Command(
    name = "holdfast check",
    description = "Checks whether recorded histories are linearizable, and explains violations.",
    sortOptions = false,
    abbreviateSynopsis = true,
    usageHelpWidth = 100,
    footer = {
      "",
      "Exit codes: 0 valid, 1 invalid, 2 bad, ambiguous or unchecked input or another error, 3 unknown.",
      "With several files the most severe code is returned: 2, then 1, then 3.",
      "",
      "Examples:",
      "  holdfast check history.jsonl",
      "  holdfast check store/latest",
      "  holdfast check --join client-*.csv",
      "  holdfast check --model cas-register --json etcd_*.log",
      "  holdfast check --model leased-lock --report why.html history.jsonl"
    })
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

  @Parameters(
      paramLabel = "FILE",
      arity = "1..*",
      description =
          "A history file (optionally gzipped), the directory of a Jepsen run or"
              + " store, or - for standard input.")
  List<Path> paths = new ArrayList<>();

  @Option(
      names = "--model",
      paramLabel = "MODEL",
      description =
          "Model to check against; detected if omitted. Parameters follow a colon:"
              + " register:0 and cas-register:0 for the initial value, semaphore:3 for"
              + " the number of permits, leased-lock:0.01 for the fraction of the TTL by"
              + " which a lease may end early, leased-lock:tokenless if grants return numbers"
              + " that are no fencing tokens. The models are listed below.")
  @Nullable String model;

  @Option(
      names = "--model-path",
      paramLabel = "PATH",
      description = "Directories and jars with your own model; --model is then its class name.")
  @Nullable String modelPath;

  /** The model that the options name. */
  Optional<Model<?>> namedModel = Optional.empty();

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      completionCandidates = FormatNames.class,
      description = "Input format; detected if omitted. One of ${COMPLETION-CANDIDATES}.")
  @Nullable String format;

  @Option(
      names = "--independent",
      description = "Take keys from [key value] pairs, or a lock's name from its argument.")
  boolean independent;

  @Option(names = "--no-independent", description = "Read values as those of one object.")
  boolean notIndependent;

  @Option(
      names = "--result",
      paramLabel = "OP=MEANING",
      description =
          "What the results of an operation mean, as in put=previous. One of"
              + " status, echo, value, previous, existed, ignored. Repeatable.")
  List<String> results = new ArrayList<>();

  @Option(
      names = "--ttl-unit",
      paramLabel = "UNIT",
      description = "Unit of a ttl that is a bare number: ns, us, ms, s or min.")
  @Nullable String ttlUnit;

  @Option(
      names = "--time-unit",
      paramLabel = "UNIT",
      description =
          "Unit of the history's times, unless the file names it: ns, us, ms or s. Default ns"
              + " in events; leased-lock needs it for records.")
  @Nullable String timeUnit;

  @Option(
      names = "--client-order",
      description =
          "Order a record before the same client's next one even if it returns at the time of"
              + " that call.")
  boolean clientOrder;

  @Option(
      names = "--join",
      description = "Check the files as one history, as when each client of a run wrote its own.")
  boolean join;

  @Option(
      names = "--no-join",
      description = "Check the files separately, although each has only one client.")
  boolean notJoined;

  @Option(
      names = "--ignore-column",
      paramLabel = "NAME",
      description = "A column of records that has no effect on the verdict. Repeatable.")
  List<String> ignoredColumns = new ArrayList<>();

  /** Both ask for what is always so. */
  @Option(
      names = {"--strict", "--strict-results"},
      hidden = true)
  boolean strict;

  @Option(names = "--no-strict", hidden = true)
  boolean notStrict;

  @Option(
      names = "--time-limit",
      paramLabel = "TIME",
      description =
          "Time limit per file, such as 500ms, 60s or 5m; keys still undecided are"
              + " reported as unknown. Default 60s.")
  @Nullable String timeLimit;

  @Option(
      names = "--memory-limit",
      paramLabel = "SIZE",
      description =
          "Memory limit for the search, such as 512m or 4g. Default: most of the free heap.")
  @Nullable String memoryLimit;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Check this many keys in parallel. Default: all processors.")
  @Nullable String threads;

  @Option(
      names = "--report",
      paramLabel = "OUT.html",
      description =
          "Write a report as one HTML file. With several histories, one report each, named after"
              + " them.")
  @Nullable Path report;

  @Option(
      names = "--junit",
      paramLabel = "OUT.xml",
      description = "Write the verdicts as JUnit XML, one test case for each history.")
  @Nullable Path junit;

  @Option(
      names = "--verdict-only",
      description = "Do not print explanations of violations; reports still include them.")
  boolean verdictOnly;

  @Option(names = "--json", description = "Print the verdicts as JSON to standard output.")
  boolean json;

  @Option(
      names = "--witness",
      description = "Include the full linearization of each valid key in the JSON.")
  boolean witness;

  @Option(
      names = "--all-keys",
      description = "Continue with the other keys after one is found invalid.")
  boolean allKeys;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Print this help.")
  boolean help;

  static final class FormatNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Arrays.stream(Format.values()).map(Format::title).iterator();
    }
  }

  /**
   * Reads and checks the words.
   *
   * @throws CommandLine.ParameterException when an option is unknown or no file is named
   * @throws IllegalArgumentException when the value of an option is wrong
   */
  static Arguments parse(String... words) {
    Arguments arguments = new Arguments();
    // These converters are loaded by reflection, and no option needs them.
    System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
    System.setProperty("picocli.disable.closures", "true"); // Else it searches all jars for Groovy.
    new CommandLine(arguments)
        .setExpandAtFiles(false)
        .setOverwrittenOptionsAllowed(true)
        .parseArgs(words);
    if (arguments.notStrict) {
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
    return new CommandLine(new Arguments())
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
                        + String.join(", ", new FormatNames())));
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
