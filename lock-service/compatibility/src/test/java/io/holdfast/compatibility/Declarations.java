package io.holdfast.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The interfaces outside Java that a built checkout declares. Each has a recording of its own. */
enum Declarations {
  PYTHON,
  GO,
  NODE,
  DRIVER,
  SPRING,
  HELM;

  private static final Pattern YAML_KEY = Pattern.compile("(?m)^( *)(\\w+):");
  private static final Pattern QUOTED_NAME = Pattern.compile("`([\\w-]+)`(\\?)?");

  String recording() {
    return name().toLowerCase(Locale.ROOT);
  }

  Facts of(Path checkout) throws IOException, InterruptedException {
    Path service = checkout.resolve("lock-service");
    return switch (this) {
      case PYTHON -> python(service.resolve("clients/python/src"));
      case GO -> go(service.resolve("clients/go"));
      case NODE -> node(service.resolve("clients/node/src"));
      case DRIVER -> driver(checkout);
      case SPRING -> spring(service.resolve("integrations/spring-boot-starter/target/classes"));
      case HELM -> helm(service.resolve("dist/chart"));
    };
  }

  private static Facts python(Path sources) throws IOException, InterruptedException {
    String check = "python3 -c 'import sys; sys.exit(sys.version_info < (3, 10))'";
    assumeTrue(
        new ProcessBuilder("sh", "-c", check).start().waitFor() == 0,
        "Python 3.10 or later (apt install python3)");
    ProcessBuilder builder = new ProcessBuilder("python3", "-B", "programs/python_api.py");
    builder.redirectErrorStream(true).environment().put("PYTHONPATH", sources.toString());
    Process python = builder.start();
    String output = new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(python.waitFor()).as(output).isZero();
    Facts facts = new Facts();
    output.lines().forEach(line -> facts.add("python", line));
    return facts;
  }

  private static Facts go(Path module) throws IOException {
    Facts facts = new Facts();
    for (String file : read(module, ".*(?<!_test)\\.go")) {
      GoApi.list(file, fact -> facts.add("go", fact));
    }
    return facts;
  }

  private static Facts node(Path sources) throws IOException {
    Facts facts = new Facts();
    NodeApi.list(
        Files.readString(sources.resolve("index.ts")),
        String.join("\n", read(sources, ".*\\.ts")),
        fact -> facts.add("node", fact));
    return facts;
  }

  /** The tables of the specification, and which of their names the harness's code has. */
  private static Facts driver(Path checkout) throws IOException {
    Path harness = checkout.resolve("chaos/harness/src/main/java/io/holdfast/chaos/clients");
    String code = String.join("\n", read(harness, ".*\\.java"));
    Facts facts = new Facts();
    List<String> lines = Files.readAllLines(checkout.resolve("docs/driver-protocol.md"));
    String table = "";
    for (int at = 1; at < lines.size(); at++) {
      String[] cells = lines.get(at).split("\\|", -1);
      if (lines.get(at).startsWith("|--")) {
        table = lines.get(at - 1).split("\\|", -1)[1].replace("`", "").strip();
      } else if (lines.get(at).startsWith("|") && lines.get(at - 1).startsWith("|")) {
        for (Matcher name = QUOTED_NAME.matcher(cells[1]); name.find(); ) {
          driverRow(table.toLowerCase(Locale.ROOT), name.group(1), cells, code, facts);
        }
      }
    }
    return facts;
  }

  private static void driverRow(
      String table, String name, String[] cells, String code, Facts facts) {
    String subject = "driver " + table + " " + name;
    facts.add(subject, table.equals("error") ? "definite is " + cells[2].strip() : "exists");
    List<String> names = new ArrayList<>(List.of(name));
    int fieldColumns = table.equals("op") ? 2 : table.equals("event") ? 1 : 0;
    for (int column = 0; column < fieldColumns; column++) {
      String part = column == 0 ? "fields" : "response";
      List<String> required = new ArrayList<>();
      for (Matcher field = QUOTED_NAME.matcher(cells[2 + column]); field.find(); ) {
        facts.add(subject, part + " include " + field.group(1));
        names.add(field.group(1));
        if (field.group(2) == null) {
          required.add(field.group(1));
        }
      }
      facts.add(subject, part + " require " + required.stream().sorted().toList());
    }
    names.stream()
        .filter(it -> code.contains('"' + it + '"'))
        .forEach(it -> facts.add("driver name in the harness", it));
  }

  private static Facts spring(Path classes) throws IOException {
    Path metadata = classes.resolve("META-INF/spring-configuration-metadata.json");
    Facts facts = new Facts();
    for (JsonNode property : new ObjectMapper().readTree(metadata.toFile()).path("properties")) {
      String subject = "spring " + property.path("name").asText();
      facts.add(subject, property.path("type").asText());
      if (property.has("defaultValue")) {
        facts.add(subject, "default " + property.get("defaultValue"));
      }
    }
    return facts;
  }

  /** The keys of values.yaml, and those that a template reads by their full path. */
  private static Facts helm(Path chart) throws IOException {
    String templates = String.join("\n", read(chart.resolve("templates"), ".*"));
    Facts facts = new Facts();
    List<String> path = new ArrayList<>();
    String values = Files.readString(chart.resolve("values.yaml"));
    for (Matcher key = YAML_KEY.matcher(values); key.find(); ) {
      path.subList(key.group(1).length() / 2, path.size()).clear();
      path.add(key.group(2));
      String value = String.join(".", path);
      facts.add("helm " + value, "declared");
      if (Pattern.compile(Pattern.quote(".Values." + value) + "\\b").matcher(templates).find()) {
        facts.add("helm " + value, "read");
      }
    }
    return facts;
  }

  private static List<String> read(Path folder, String names) throws IOException {
    List<String> texts = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(it -> it.getFileName().toString().matches(names)).toList()) {
        texts.add(Files.readString(file));
      }
    }
    return texts;
  }
}
