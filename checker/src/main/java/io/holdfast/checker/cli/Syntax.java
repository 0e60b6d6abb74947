package io.holdfast.checker.cli;

import io.holdfast.checker.input.Format;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * The options of the command and their help. They are declared in code, because reading annotations
 * takes longer than a small check. The one annotation is for the generator of the manual pages.
 */
@Command(modelTransformer = Syntax.class)
final class Syntax implements IModelTransformer {
  static CommandSpec create() {
    return new Syntax().transform(CommandSpec.create());
  }

  @Override
  public CommandSpec transform(CommandSpec spec) {
    spec.name("holdfast check")
        .usageMessage()
        .description("Checks whether recorded histories are linearizable, and explains violations.")
        .sortOptions(false)
        .abbreviateSynopsis(true)
        .width(100)
        .footer(
            "",
            "Exit codes: 0 valid, 1 invalid, 2 bad, ambiguous or unchecked input or another error, 3 unknown.",
            "With several files the most severe code is returned: 2, then 1, then 3.",
            "",
            "Examples:",
            "  holdfast check history.jsonl",
            "  holdfast check store/latest",
            "  holdfast check --join client-*.csv",
            "  holdfast check --model cas-register --json etcd_*.log",
            "  holdfast check --model leased-lock --report why.html history.jsonl");
    spec.addPositional(
        PositionalParamSpec.builder()
            .paramLabel("FILE")
            .index("*")
            .arity("1..*")
            .required(true)
            .type(List.class)
            .auxiliaryTypes(Path.class)
            .description(
                "A history file (optionally gzipped), the directory of a Jepsen run or"
                    + " store, or - for standard input.")
            .build());
    spec.addOption(
        option("--model", "MODEL")
            .description(
                "Model to check against; detected if omitted. Parameters follow a colon:"
                    + " register:0 and cas-register:0 for the initial value, semaphore:3 for"
                    + " the number of permits, leased-lock:0.01 for the fraction of the TTL by"
                    + " which a lease may end early, leased-lock:tokenless if grants return numbers"
                    + " that are no fencing tokens. The models are listed below.")
            .build());
    spec.addOption(
        option("--model-path", "PATH")
            .description(
                "Directories and jars with your own model; --model is then its class name.")
            .build());
    spec.addOption(
        option("--format", "FORMAT")
            .completionCandidates(formatNames())
            .description("Input format; detected if omitted. One of ${COMPLETION-CANDIDATES}.")
            .build());
    spec.addOption(
        flag("--independent")
            .description("Take keys from [key value] pairs, or a lock's name from its argument.")
            .build());
    spec.addOption(
        flag("--no-independent").description("Read values as those of one object.").build());
    spec.addOption(
        repeatable("--result", "OP=MEANING")
            .description(
                "What the results of an operation mean, as in put=previous. One of"
                    + " status, echo, value, previous, existed, ignored. Repeatable.")
            .build());
    spec.addOption(
        option("--ttl-unit", "UNIT")
            .description("Unit of a ttl that is a bare number: ns, us, ms, s or min.")
            .build());
    spec.addOption(
        option("--time-unit", "UNIT")
            .description(
                "Unit of the history's times, unless the file names it: ns, us, ms or s. Default ns"
                    + " in events; leased-lock needs it for records.")
            .build());
    spec.addOption(
        flag("--client-order")
            .description(
                "Order a record before the same client's next one even if it returns at the time of"
                    + " that call.")
            .build());
    spec.addOption(
        flag("--join")
            .description(
                "Check the files as one history, as when each client of a run wrote its own.")
            .build());
    spec.addOption(
        flag("--no-join")
            .description("Check the files separately, although each has only one client.")
            .build());
    spec.addOption(
        repeatable("--ignore-column", "NAME")
            .description("A column of records that has no effect on the verdict. Repeatable.")
            .build());
    // Both ask for what is always so.
    spec.addOption(flag("--strict", "--strict-results").hidden(true).build());
    spec.addOption(flag("--no-strict").hidden(true).build());
    spec.addOption(
        option("--time-limit", "TIME")
            .description(
                "Time limit per file, such as 500ms, 60s or 5m; keys still undecided are"
                    + " reported as unknown. Default 60s.")
            .build());
    spec.addOption(
        option("--memory-limit", "SIZE")
            .description(
                "Memory limit for the search, such as 512m or 4g. Default: most of the free heap.")
            .build());
    spec.addOption(
        option("--threads", "N")
            .description("Check this many keys in parallel. Default: all processors.")
            .build());
    spec.addOption(
        option("--report", "OUT.html")
            .type(Path.class)
            .description(
                "Write a report as one HTML file. With several histories, one report each, named after"
                    + " them.")
            .build());
    spec.addOption(
        option("--junit", "OUT.xml")
            .type(Path.class)
            .description("Write the verdicts as JUnit XML, one test case for each history.")
            .build());
    spec.addOption(
        flag("--verdict-only")
            .description("Do not print explanations of violations; reports still include them.")
            .build());
    spec.addOption(
        flag("--json").description("Print the verdicts as JSON to standard output.").build());
    spec.addOption(
        flag("--witness")
            .description("Include the full linearization of each valid key in the JSON.")
            .build());
    spec.addOption(
        flag("--all-keys")
            .description("Continue with the other keys after one is found invalid.")
            .build());
    spec.addOption(flag("-h", "--help").usageHelp(true).description("Print this help.").build());
    return spec;
  }

  static List<String> formatNames() {
    return Arrays.stream(Format.values()).map(Format::title).toList();
  }

  private static OptionSpec.Builder flag(String... names) {
    return OptionSpec.builder(names).type(boolean.class).initialValue(false);
  }

  private static OptionSpec.Builder option(String name, String label) {
    return OptionSpec.builder(name).paramLabel(label).type(String.class);
  }

  private static OptionSpec.Builder repeatable(String name, String label) {
    return option(name, label)
        .type(List.class)
        .auxiliaryTypes(String.class)
        .initialValue(new ArrayList<String>());
  }
}
