package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.LossReason;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code docs/client.md}: every snippet compiles as printed and runs, every name exists. */
@Timeout(240)
class ClientPageTest {
  private static final Pattern SNIPPET = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
  private static final Pattern CALL = Pattern.compile("`([a-zA-Z]+\\((?:wait)?\\))`");

  /** What the snippets take for given. */
  private static final String AROUND =
      """
      import static org.assertj.core.api.Assertions.assertThat;
      import io.holdfast.client.*;
      import io.holdfast.testing.*;
      import java.nio.file.*;
      import java.sql.*;
      import java.time.*;
      import java.util.concurrent.*;
      import javax.net.ssl.*;

      public class Snippet implements Callable<Void> {
        interface Orders { void update(int id, String state, long token); }
        interface Worker { void pause(); void stop(); }
        interface Scheduler { void start(long token, Runnable onFailure); void stop(); }
        interface Jdbc { int update(String sql, Object... values); }
        static class StaleLeaseException extends RuntimeException {}

        Orders orders = (id, state, token) -> {};
        Worker worker = new Worker() { public void pause() {} public void stop() {} };
        Scheduler scheduler = new Scheduler() { public void start(long token, Runnable onFailure) {} public void stop() {} };
        Jdbc jdbc = (sql, values) -> 1;
        interface DataSource { Connection getConnection() throws SQLException; }
        DataSource dataSource = () -> (Connection) java.lang.reflect.Proxy.newProxyInstance(
            Snippet.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, values) -> null);
        long id = 7;
        String newState = "paid";
        String token = "secret";
        Executor executor = Runnable::run;
        SSLContext sslContext;
        LockObserver observer = (locks, mode) -> null;
        Duration wait = Duration.ofSeconds(5);
        HoldfastClient client;
        Lease lease;

        public Snippet(HoldfastClient client) throws Exception {
          this.client = client;
          this.lease = client.lock("given").acquire();
          this.sslContext = SSLContext.getDefault();
        }

        static Path file(String name) throws Exception {
          return Path.of(Snippet.class.getResource(name).toURI());
        }

        HoldfastClient insteadOf(HoldfastClient unused) {
          unused.close();
          return client;
        }

        static void transfer(long one, long other) {}
        static void inTransaction(Runnable work) { work.run(); }
        static void storeToken(Connection connection, long id, long token) {}
        static long readBalance(Connection connection, long id) { return 0; }
        static void writeBalance(Connection connection, long id, long balance, long token) {}
        static void callSupplier() {}
        static void poll(long token) {}
        static void show(Object what) {}
        static void log(Object what) {}
        static void report(Instant period) {}

        public Void call() throws Exception {
      %s
          return null;
        }
      }
      """;

  private static String page = "";

  @TempDir private Path directory;

  @BeforeAll
  static void read() throws IOException {
    page = Files.readString(Path.of("../../docs/client.md"));
  }

  @Test
  void everySnippetCompilesAsPrintedAndRuns() throws Exception {
    List<String> snippets = all(SNIPPET, page);
    assertThat(snippets).hasSizeGreaterThan(9);
    writeCredentials();
    for (String snippet : snippets) {
      run(snippet);
    }
  }

  @Test
  void theExampleOfTheReadmeCompilesAsPrintedAndRuns() throws Exception {
    run(all(SNIPPET, Files.readString(Path.of("../../README.md"))).get(0));
  }

  @Test
  void everyWayToAskOfTheTableExists() throws Exception {
    List<String> calls = all(CALL, section("Acquiring a lease"));
    assertThat(calls).contains("acquire(wait)", "tryAcquireAsync(wait)");
    run(
        String.join(
            "\n",
            calls.stream()
                .distinct()
                .map(call -> "client.lock(\"" + call + "\")." + call + ";")
                .toList()));
  }

  @Test
  void everyExceptionAndEveryLossReasonIsExplained() {
    for (Class<?> exception : leaves(HoldfastException.class).toList()) {
      assertThat(section("Exceptions")).contains("| `" + exception.getSimpleName() + "` |");
    }
    for (LossReason reason : LossReason.values()) {
      assertThat(section("What a lease promises")).contains("`" + reason + "` (");
    }
  }

  /** No snippet connects with them, so any CA will do. */
  private void writeCredentials() throws Exception {
    TrustManagerFactory system = TrustManagerFactory.getInstance("PKIX");
    system.init((KeyStore) null);
    byte[] ca =
        ((X509TrustManager) system.getTrustManagers()[0]).getAcceptedIssuers()[0].getEncoded();
    Files.writeString(
        directory.resolve("ca.pem"),
        "-----BEGIN CERTIFICATE-----\n"
            + Base64.getMimeEncoder().encodeToString(ca)
            + "\n-----END CERTIFICATE-----\n");
    Files.writeString(directory.resolve("application.token"), "secret\n");
  }

  private static Stream<Class<?>> leaves(Class<?> type) {
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses()).flatMap(ClientPageTest::leaves)
        : Stream.of(type);
  }

  private static String section(String title) {
    int begin = page.indexOf("\n## " + title);
    assertThat(begin).as(title).isNotNegative();
    int end = page.indexOf("\n## ", begin + 1);
    return page.substring(begin, end < 0 ? page.length() : end);
  }

  private static List<String> all(Pattern pattern, String text) {
    List<String> found = new ArrayList<>();
    Matcher matcher = pattern.matcher(text);
    while (matcher.find()) {
      found.add(matcher.group(1));
    }
    return found;
  }

  /** What differs from the page is where a used client connects to, and where files are. */
  private void run(String snippet) throws Exception {
    Path source = directory.resolve("Snippet.java");
    String code =
        snippet
            .replaceAll("HoldfastClient\\.connect\\(\".*?\"\\)", "this.client")
            .replaceAll("(?s)(?<=client = )HoldfastClient\\.builder.*?build\\(\\)", "insteadOf($0)")
            .replace("Path.of(", "file(");
    Files.writeString(source, AROUND.formatted(code));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter problems = new StringWriter();
    List<String> options =
        List.of("-d", directory.toString(), "-cp", System.getProperty("java.class.path"));
    try (var files = compiler.getStandardFileManager(null, null, null)) {
      boolean compiled =
          compiler
              .getTask(problems, files, null, options, null, files.getJavaFileObjects(source))
              .call();
      assertThat(compiled).as(snippet + problems).isTrue();
    }
    try (InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
        HoldfastClient client = holdfast.newClient();
        URLClassLoader loader =
            new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
      Object instance =
          loader.loadClass("Snippet").getConstructor(HoldfastClient.class).newInstance(client);
      ((Callable<?>) instance).call();
    }
  }
}
