package io.holdfast.server.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.sun.net.httpserver.HttpServer;
import io.netty.util.ResourceLeakDetector;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.logging.Logger;

/** Uses a peer in a fresh JVM and prints what it changes there; see {@link GoodGuestIT}. */
final class HostApplication {
  private static final String HOST = "127.0.0.1";
  private static final Logger TELEMETRY_LOG = Logger.getLogger("io.opentelemetry");

  private HostApplication() {}

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    Path principals = directory.resolve("principals.json");
    writeToken(principals, "first");
    HttpServer collector =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    collector.start();
    Set<String> globals = globals();
    Set<Thread> threads = Thread.getAllStackTraces().keySet();

    try (EmbeddedPeer peer =
        EmbeddedPeer.builder()
            .directory(directory.resolve("data"))
            .set("cluster.auto-init", "true")
            .set("auth.enabled", "true")
            .set("auth.principals-file", principals.toString())
            .set("traces.endpoint", "http://" + HOST + ":" + collector.getAddress().getPort() + "/")
            .clientOptions(client -> client.bearerToken("first"))
            .start()) {
      peer.awaitReady();
      System.out.println("metrics: " + answers(peer, "/metrics", "first"));
      byte[] ballast = fillHeap();
      try {
        // One task checks the heap and reloads secrets: two reloads show that it ran to its end.
        for (String token : new String[] {"second", "the-third"}) {
          writeToken(principals, token);
          while (!answers(peer, "/v1/locks", token)) {
            Thread.sleep(50);
          }
        }
        System.out.println("token: " + peer.client().lock("a").acquire().token());
      } finally {
        Reference.reachabilityFence(ballast);
      }
      printChanges(globals);
    }
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (!threads.contains(thread)) {
        System.out.println("thread left: " + thread.getName().replaceAll("\\d+", "N"));
      }
    }
    printChanges(globals);
    collector.stop(0);
    System.out.println("main returns");
  }

  private static void writeToken(Path principals, String token) throws IOException {
    Files.writeString(
        principals,
        """
        {"principals": [{"name": "host", "tokenSha256": %s,
          "permissions": [{"prefix": "", "allow": ["acquire", "read", "admin"]}]}]}
        """
            .formatted(new TreeSet<>(List.of(hash("first"), hash(token)))));
  }

  private static String hash(String token) {
    return "\"" + Hashing.sha256().hashString(token, UTF_8) + "\"";
  }

  private static boolean answers(EmbeddedPeer peer, String path, String token) throws IOException {
    String address = peer.clientAddress();
    try (Socket socket =
        new Socket(
            InetAddress.getLoopbackAddress(),
            Integer.parseInt(address.substring(HOST.length() + 1)))) {
      String request =
          "GET %s HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\nConnection: close\r\n\r\n"
              .formatted(path, address, token);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8).startsWith("HTTP/1.1 200");
    }
  }

  /** Fills the old generation to 90 %, at which a peer's own process collects and refuses locks. */
  private static byte[] fillHeap() {
    MemoryPoolMXBean old =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getName().contains("Tenured"))
            .findFirst()
            .orElseThrow();
    System.gc();
    MemoryUsage usage = old.getUsage();
    byte[] ballast = new byte[(int) (usage.getMax() * 9 / 10 - usage.getUsed())];
    System.gc();
    return ballast;
  }

  private static void printChanges(Set<String> before) throws ReflectiveOperationException {
    Set<String> now = globals();
    now.stream().filter(it -> !before.contains(it)).forEach(it -> System.out.println("new: " + it));
    before.stream().filter(it -> !now.contains(it)).forEach(it -> System.out.println("was: " + it));
  }

  private static Set<String> globals() throws ReflectiveOperationException {
    Set<String> state = new TreeSet<>();
    state.add("time zone " + TimeZone.getDefault().getID());
    state.add("locale " + Locale.getDefault());
    state.add("leak detection " + ResourceLeakDetector.getLevel());
    state.add("uncaught exceptions " + Thread.getDefaultUncaughtExceptionHandler());
    state.add("DNS cache " + Security.getProperty("networkaddress.cache.ttl"));
    state.add("OpenTelemetry logs to the application " + TELEMETRY_LOG.getUseParentHandlers());
    state.add("signal handlers " + staticMap("jdk.internal.misc.Signal", "handlers"));
    state.add("shutdown hooks " + staticMap("java.lang.ApplicationShutdownHooks", "hooks"));
    System.getProperties().forEach((key, value) -> state.add("property " + key + "=" + value));
    return state;
  }

  private static Map<?, ?> staticMap(String owner, String name)
      throws ReflectiveOperationException {
    Field field = Class.forName(owner).getDeclaredField(name);
    field.setAccessible(true);
    return (Map<?, ?>) field.get(null);
  }
}
