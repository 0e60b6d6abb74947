package io.holdfast.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.server.config.ConfigKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** What scripts and operators use of the build on the class path. */
final class Interfaces {
  private static final Pattern SAMPLE = Pattern.compile("(?m)^(holdfast_\\w+)\\{(.*)}");
  private static final Pattern DOCUMENTED_METRIC =
      Pattern.compile("(?m)^\\| `(holdfast_\\w+)` \\| (\\w+)");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");
  private static final Pattern FLAG_IN_HELP =
      Pattern.compile("(?m)(?:^ {2,6}|(?<=^  -\\w), )(--?[a-zA-Z][a-z-]*)");
  private static final Pattern LISTED_NAME = Pattern.compile("(?m)^ *([a-z][a-z-]+)  ");

  private final Facts facts = new Facts();
  private final Path folder;
  private final Peer peer;

  private Interfaces(Path folder, Peer peer) {
    this.folder = folder;
    this.peer = peer;
  }

  static Facts observe(Path folder, Path checkout) throws Exception {
    try (Peer peer = new Peer(Peer.configure("calls", folder, 1).get(0), Peer.OWN_CLASS_PATH)) {
      Interfaces interfaces = new Interfaces(folder, peer);
      interfaces.names();
      interfaces.checker();
      interfaces.simulator();
      peer.awaitReady();
      new HttpCalls(peer, interfaces.facts).make();
      interfaces.lockCommands();
      interfaces.operatorCommands();
      interfaces.metrics(checkout);
      return interfaces.facts;
    }
  }

  private void names() throws Exception {
    flags("holdfast", Commands.service());
    // The checker makes its parser only to parse.
    FLAG_IN_HELP
        .matcher(Commands.run("check --help").succeeded().out().replace("[no-]", ""))
        .results()
        .forEach(flag -> facts.add("flag of holdfast check", flag.group(1)));
    Commands.chaos()
        .getSubcommands()
        .forEach((name, command) -> flags("holdfast " + name, command));
    ConfigKeys.ALL.forEach(key -> facts.add("configuration", key.name()));
    LISTED_NAME
        .matcher(Commands.run("chaos list workloads").succeeded().out())
        .results()
        .forEach(name -> facts.add("chaos workloads", name.group(1)));
    // Not from 'chaos list faults', which looks for Docker.
    for (Testbed testbed : Commands.testbeds()) {
      testbed.nemeses().forEach(it -> facts.add("chaos faults on " + testbed.name(), it.name()));
    }
  }

  private void flags(String name, CommandLine command) {
    facts.add("command", name);
    for (OptionSpec option : command.getCommandSpec().options()) {
      for (String flag : option.names()) {
        facts.add("flag of " + name, flag + (option.arity().min() > 0 ? " VALUE" : ""));
      }
    }
    command.getSubcommands().forEach((word, below) -> flags(name + " " + word, below));
  }

  private void checker() throws Exception {
    String acquire =
        """
        {"process":P,"type":"invoke","f":"acquire","key":"k","time":P0}
        {"process":P,"type":"ok","f":"acquire","key":"k","value":{"token":P},"time":P5}
        """;
    String one = acquire.replace("P", "1");
    Path valid = Files.writeString(folder.resolve("valid.jsonl"), one);
    Path invalid =
        Files.writeString(folder.resolve("invalid.jsonl"), one + acquire.replace("P", "2"));
    String check = "check --json --witness --all-keys --model fenced-lock";
    run("check, valid", check, valid);
    run("check, invalid", check, invalid);
    run("check, no file", "check", folder.resolve("absent.jsonl"));
  }

  private void simulator() throws Exception {
    for (Fault fault : Fault.values()) {
      facts.add("simulate faults", fault.title());
    }
    String simulate = "simulate --json --seeds 1 --peers 1 --clients 2 --fault-millis 200 --faults";
    Commands.Result simulated = Commands.run(simulate, "loss");
    facts.add("cli simulate", "exit " + simulated.exit());
    // What a seed covers changes with the simulator.
    simulated
        .json()
        .get(0)
        .fieldNames()
        .forEachRemaining(it -> facts.add("cli simulate", "/" + it));
  }

  private void lockCommands() throws Exception {
    long session = peer.openSession();
    long other = peer.openSession();
    String held = " --json --session " + session;
    JsonNode grant = ask("acquire", "acquire cli/a" + held).succeeded().json().get(0);
    String release = "release cli/a --token " + grant.path("token") + held;
    ask("acquire with a new session", "acquire cli/b --json --ttl 1h --semaphore 3");
    ask("acquire, busy", "acquire cli/a --json --session " + other);
    ask("acquire by the holder", "acquire cli/a --session " + session);
    ask("renew", "renew" + held);
    ask("locks", "locks cli/ --json");
    ask("jobs", "jobs --json");
    ask("sessions", "sessions --json");
    ask("release", release);
    ask("release, not the holder", release);
    ask("force-release", "force-release cli/b --yes --json");
    ask("watch", "watch cli/a --count 2 --from " + grant.path("index"));
    ask("forget", "forget cli/a --json");
    ask("acquire, no name", "acquire");
  }

  private void operatorCommands() throws Exception {
    ask("status", "status --json");
    ask("member list", "member list --json");
    ask("member promote, unknown", "member promote 9");
    Path backup = folder.resolve("backup");
    run("snapshot save", "snapshot save --json --timeout 5m -e " + peer.address(), backup);
    run("snapshot inspect", "snapshot inspect --json", backup);
    String unused = Peer.configure("none", folder.resolve("none"), 1).get(0).clientAddress();
    run("status, no peer", "status --timeout 300ms -e " + unused);
    run("server, no file", "server --config", folder.resolve("absent.properties"));
  }

  /** A single peer has no metrics of links; the page, which its own test keeps exact, has all. */
  private void metrics(Path checkout) throws Exception {
    DOCUMENTED_METRIC
        .matcher(Files.readString(checkout.resolve("docs/generated/metrics.md")))
        .results()
        .forEach(row -> facts.add("metric " + row.group(1), row.group(2)));
    SAMPLE
        .matcher(peer.get("/metrics").text())
        .results()
        .forEach(
            sample ->
                LABEL
                    .matcher(sample.group(2))
                    .results()
                    .forEach(it -> facts.add("metric " + sample.group(1), "label " + it.group(1))));
  }

  private Commands.Result ask(String subject, String words) throws Exception {
    return run(subject, words + " --timeout 5m -e " + peer.address());
  }

  private Commands.Result run(String subject, String words, Object... more) throws Exception {
    Commands.Result result = Commands.run(words, more);
    facts.add("cli " + subject, "exit " + result.exit());
    if (result.out().startsWith("{") || result.out().startsWith("[")) {
      result.json().forEach(json -> facts.addShape("cli " + subject, json));
    }
    return result;
  }
}
