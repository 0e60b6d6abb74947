package io.holdfast.checker.cli;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;

/** The command on input as users save it. */
class RealFilesTest {
  private static final String VALID = "0 :invoke :write 1\n0 :ok :write 1\n";
  private static final String INVALID = VALID + "0 :invoke :read nil\n0 :ok :read 2\n";

  @TempDir private Path folder;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  /** Each case is a line "== exit code | options | words in the output", and then the history. */
  @TestFactory
  Stream<DynamicTest> inputGetsItsVerdictOrAMessageThatNamesTheCause() throws IOException {
    String cases = Files.readString(Path.of("src/test/resources/inputs.txt"));
    return Stream.of(cases.split("(?m)^== ", -1))
        .skip(1)
        .map(text -> text.split("\\s*\\|\\s*|\n", 4))
        .map(parts -> DynamicTest.dynamicTest(parts[2], () -> expect(parts)));
  }

  private void expect(String[] parts) {
    List<String> words = new ArrayList<>(List.of((parts[1] + " -").strip().split(" ", -1)));
    int code = run(stream(parts[3]), words.toArray(String[]::new));
    String output = out.toString(UTF_8) + err.toString(UTF_8);
    assertThat(code).as(parts[3] + output).isEqualTo(Integer.parseInt(parts[0]));
    assertThat(output).contains(parts[2]).doesNotContain("internal error");
  }

  @Test
  void gzipOfSeveralMembersAndUtf16AreRead() throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    for (String line : INVALID.lines().toList()) {
      try (GZIPOutputStream member = new GZIPOutputStream(packed)) {
        member.write((line + "\n").getBytes(UTF_8));
      }
    }
    byte[] bytes = packed.toByteArray();
    assertThat(run(new ByteArrayInputStream(bytes), "-")).isEqualTo(1);
    assertThat(run(new ByteArrayInputStream(bytes, 0, bytes.length - 12), "-")).isEqualTo(2);
    assertThat(err.toString(UTF_8)).contains("gzip data is truncated");
    assertThat(run(new ByteArrayInputStream(INVALID.getBytes(UTF_16)), "-")).isEqualTo(1);
  }

  @Test
  void aFileWithoutAFinalLineBreakIsJudgedWithANote() {
    String log = VALID.replaceAll("(?m)^", "INFO [worker] jepsen.print: ");
    String csv = "client,op,call,return,value\n0,write,1,2,12\n";
    for (String whole : List.of(VALID, log, log + "INFO [worker] jep\n", csv)) {
      assertThat(run(stream(whole), "-")).isZero();
      assertThat(out.toString(UTF_8)).doesNotContain("line break");
      assertThat(run(stream(whole.strip()), "-")).isZero();
      assertThat(out.toString(UTF_8)).contains("the last line has no line break");
    }
  }

  @Test
  void anOutputOptionReplacesItsOwnOutputButNoHistory() throws IOException {
    String first = write("h1.txt", VALID).toString();
    String second = write("h2.txt", VALID).toString();
    for (String option : List.of("--report", "--junit")) {
      assertThat(run(stream(""), option, first, second)).isEqualTo(2);
      assertThat(err.toString(UTF_8)).contains("h1.txt exists", "after " + option);
      assertThat(run(stream(""), option, first, second, second)).isEqualTo(2);
      assertThat(Path.of(first)).hasContent(VALID);
      assertThat(run(stream(""), option, at("out" + option), second)).isZero();
      assertThat(run(stream(""), option, at("out" + option), second)).isZero();
    }
    Path derived = write("r-h1.txt", VALID);
    assertThat(run(stream(""), "--report", at("r"), first, second)).isEqualTo(2);
    assertThat(derived).hasContent(VALID);
  }

  @Test
  void aReportIsNamedAfterItsRunEvenIfTheFileNameIsUnique() throws IOException {
    write("store/run1/history.txt", VALID);
    write("store/run2/history.csv", "op,value,call,return\nwrite,1,1,2\n");
    assertThat(run(stream(""), "--report", at("r.html"), at("store"))).isZero();
    assertThat(folder.resolve("r-run1-history.txt.html")).exists();
    assertThat(folder.resolve("r-run2-history.csv.html")).exists();
  }

  @Test
  void foundRunsWithoutOperationsAreNamedAndSkipped() throws IOException {
    write("store/a/jepsen.log", "WARN [main] the nodes could not be set up\n");
    write("store/b/history.edn", "[]\n");
    write("store/c/history.edn", "");
    assertThat(run(stream(""), at("store"))).isEqualTo(2);
    assertThat(err.toString(UTF_8)).contains("no run was checked");
    write("store/d/history.txt", VALID);
    assertThat(run(stream(""), "--junit", at("out.xml"), at("store"))).isZero();
    assertThat(out.toString(UTF_8).lines().filter(line -> line.startsWith("skipped"))).hasSize(3);
    assertThat(folder.resolve("out.xml")).content().contains("skipped=\"3\"");
    assertThat(run(stream(""), at("store/c/history.edn"), at("store/d"))).isEqualTo(2);
    write("store/c/jepsen.log", INVALID.replaceAll("(?m)^", "INFO [worker] jepsen.print: "));
    assertThat(run(stream(""), at("store"))).isEqualTo(1);
  }

  @Test
  void bytesOfAnotherEncodingMatterOnlyInOperations() {
    String log = VALID.replaceAll("(?m)^", "INFO [worker] jepsen.print: ");
    String edn = "{:process 0, :type :invoke, :f :write, :value 1}\r\n{:process 0, :type :ok}\r\n";
    Map<String, Integer> codes =
        Map.of(
            log + "WARN [main] jepsen.core: \u00e9\n",
            0,
            "r\u00e9sultats\nop,value,call,return\nwrite,1,1,2\n",
            0,
            "; \u00e9\r\n" + edn,
            0,
            log + "INFO [worker] jepsen.print: 0 :invoke :write \"\u00e9\"\n",
            2,
            "\r\n\r\n" + edn.replace("1", "\"\u00e9\""),
            2);
    codes.forEach(
        (text, code) -> {
          byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
          assertThat(run(new ByteArrayInputStream(bytes), "-")).as(text).isEqualTo(code);
          assertThat(err.toString(UTF_8).contains("-:3: invalid UTF-8")).isEqualTo(code == 2);
        });
    assertThat(run(stream("JEPSEN\0\0\0\1"), "-")).isEqualTo(2);
    assertThat(err.toString(UTF_8)).contains("history.edn");
  }

  @Test
  void theReadmeShowsRealOutput() throws IOException {
    String file = "docs/histories/double-grant.csv";
    String readme = Files.readString(Path.of("../README.md"));
    int from = readme.indexOf("invalid  " + file);
    String shown = readme.substring(from, readme.indexOf("```", from)).replaceAll("\\s+", " ");
    assertThat(run(stream(""), "../" + file)).isEqualTo(1);
    assertThat(out.toString(UTF_8).replace("../", "").replaceAll("\\s+", " "))
        .containsSubsequence(shown.split("\\.\\.\\.", -1));
  }

  @Test
  void tagsCountAsNesting() {
    assertThat(run(stream("{:value " + "#t ".repeat(20_000) + "1}"), "-")).isEqualTo(2);
    assertThat(err.toString(UTF_8)).contains("nested too deep");
  }

  @Test
  void eachRunOfAStoreIsJudgedOnceAndGetsItsOwnReport() throws IOException {
    write("store/etcd/run1/history.txt", INVALID);
    write("store/etcd/run1/jepsen.log", "not read");
    Path second = write("store/etcd/run2/history.txt", VALID).getParent();
    Files.createSymbolicLink(folder.resolve("store/latest"), second);
    assertThat(run(stream(""), "--report", at("why.html"), at("store"))).isEqualTo(1);
    assertThat(out.toString(UTF_8).lines().filter(line -> line.contains("history.txt"))).hasSize(2);
    assertThat(folder.resolve("why-run1-history.txt.html")).content().contains("never written");
    assertThat(folder.resolve("why-run2-history.txt.html"))
        .content()
        .doesNotContain("never written");
    assertThat(run(stream(""), at("store/latest"))).isZero();
  }

  @Test
  void anUnexpectedErrorExitsWithTwoAndTheOtherFilesAreJudged() throws IOException {
    String good = write("good", VALID).toString();
    assertThat(run(throwing(new StackOverflowError()), "--json", "-", good)).isEqualTo(2);
    JsonNode root = new ObjectMapper().readTree(out.toByteArray());
    assertThat(root.at("/errors/0").asText()).contains("internal error");
    assertThat(root.at("/files/0/conclusion").asText()).isEqualTo("valid");
    assertThat(run(throwing(new OutOfMemoryError()), "-", good)).isEqualTo(3);
    assertThat(out.toString(UTF_8)).startsWith("unknown").contains("-Xmx", "valid ");
  }

  @Test
  void jsonHasSentencesContradictingOperationsAndNotes() throws IOException {
    run(stream(INVALID + ":nemesis :info :kill nil\n"), "--json", "-");
    JsonNode file = new ObjectMapper().readTree(out.toByteArray()).at("/files/0");
    assertThat(file.at("/keys/0/contradicting")).hasToString("[0,1]");
    assertThat(file.at("/keys/0/sentences/1").asText()).contains("it read 2");
    assertThat(file.at("/notes/0/kind").asText()).isEqualTo("marks");
    assertThat(file.at("/operationsJudged").asInt()).isEqualTo(2);
  }

  @Test
  void junitHasACaseForEachFile() throws Exception {
    String bad = write("<bad>\u0001", INVALID).toString();
    assertThat(run(stream(VALID), "--junit", at("out/r.xml"), "-", bad, at("none"))).isEqualTo(2);
    Element suite =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(folder.resolve("out/r.xml").toFile())
            .getDocumentElement();
    assertThat(Stream.of("tests", "failures", "errors").map(suite::getAttribute))
        .containsExactly("3", "1", "1");
    assertThat(suite.getElementsByTagName("failure").item(0).getTextContent())
        .contains("never written");
    assertThat(run(stream(""), "--junit", bad, bad)).isEqualTo(2);
    assertThat(Path.of(bad)).hasContent(INVALID);
  }

  @Test
  void aReportKeepsOddTextsErrorsAndFurtherFields() {
    String history =
        """
        {"process":1,"type":"invoke","f":"acquire","key":"jobs/*SCRIPT*/\\ud83d"}
        {"process":1,"type":"info","error":"%s","peer":"n3"}
        {"process":2,"type":"invoke","f":"acquire","key":"other"}
        {"process":2,"type":"ok"}
        """
            .formatted("\uD83D\uDE00".repeat(200));
    assertThat(run(stream(history), "--report", at("r.html"), "-")).isZero();
    assertThat(folder.resolve("r.html"))
        .content(UTF_8)
        .contains("jobs/*SCRIPT*/", "\uD83D\uDE00\u2026", "peer n3", "unknown fields were ignored");
  }

  private static InputStream throwing(Error error) {
    return new InputStream() {
      @Override
      public int read() {
        throw error;
      }

      @Override
      public int read(byte[] bytes, int from, int length) {
        throw error;
      }
    };
  }

  private static InputStream stream(String text) {
    return new ByteArrayInputStream(text.getBytes(UTF_8));
  }

  private String at(String name) {
    return folder.resolve(name).toString();
  }

  private Path write(String name, String text) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private int run(InputStream in, String... words) {
    out.reset();
    err.reset();
    return new CheckCommand(
            in, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8))
        .run(words);
  }
}
