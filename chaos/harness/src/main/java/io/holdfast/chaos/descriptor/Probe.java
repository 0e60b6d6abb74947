package io.holdfast.chaos.descriptor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.holdfast.chaos.clients.DriverProcess;
import io.holdfast.chaos.descriptor.Descriptor.Query;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A yes-or-no question to a peer: by TCP, by HTTP or by a command. Thread-safe. */
final class Probe {
  private static final int TIMEOUT_MILLIS = 1_000;
  private static final int COMMAND_MILLIS_MAX = 3_000;
  private static final int RESPONSE_BYTES_MAX = 64 * 1024;

  /** A TCP response has no end of its own; it is complete after this much silence. */
  private static final int QUIET_MILLIS = 100;

  /** What a probe found, with the response or the error as {@code text}. */
  record Result(boolean responded, boolean passed, String text) {}

  private interface Question {
    Result ask(Target target) throws IOException, InterruptedException;
  }

  /** The peer that is asked, with the address of the question. */
  private record Target(int peer, String host, int port) {
    static final Target SAMPLE = new Target(1, "", 0);

    Map<String, String> placeholders() {
      return new TreeMap<>(
          Map.of("peer", Integer.toString(peer), "host", host, "port", Integer.toString(port)));
    }

    /** Other braces stay: they have a meaning in regular expressions and in JSON. */
    String fill(String text, UnaryOperator<String> quote) {
      String filled = text;
      for (Map.Entry<String, String> it : placeholders().entrySet()) {
        filled = filled.replace("{{" + it.getKey() + "}}", quote.apply(it.getValue()));
      }
      return filled;
    }
  }

  private final String expect;
  private final int otherPort;
  private final Question question;
  private final String path;
  private final @Nullable String run;

  /**
   * @param path of its field
   * @param directory in which a command runs
   */
  Probe(String path, Query query, Path directory) {
    this.path = path;
    run = query.run();
    if (Stream.of(query.send(), query.http(), run).filter(Objects::nonNull).count() > 1) {
      throw Fields.wrong(path, "may have only one of send, http and run");
    }
    expect = expression(path + ".expect", Objects.requireNonNullElse(query.expect(), ""));
    otherPort = query.port() == null ? 0 : Fields.port(path + ".port", query.port());
    if (query.http() != null) {
      String resource =
          Fields.text(
              path + ".http",
              query.http(),
              "/([\\w/.~:@!$&'()*+,;=?-]|%\\p{XDigit}{2}|\\{\\{(peer|host|port)}})*",
              "a path such as /health");
      question = target -> get(target, target.fill(resource, it -> it));
    } else if (run != null) {
      var unused = command(Target.SAMPLE);
      question = target -> run(target, command(target), directory);
    } else if (query.send() != null || query.expect() != null) {
      String send = Objects.requireNonNullElse(query.send(), "");
      String request =
          Fields.text(path + ".send", send, "[\\x00-\\xff]*", "characters up to \\u00ff");
      question = target -> exchange(target, target.fill(request, it -> it).getBytes(ISO_8859_1));
    } else {
      question = Probe::accepts;
    }
  }

  private static String expression(String path, String text) {
    try {
      var unused = Pattern.compile(Target.SAMPLE.fill(text, Pattern::quote));
      return text;
    } catch (PatternSyntaxException e) {
      // An unknown placeholder is the likelier cause.
      Fields.expand(path, text, Target.SAMPLE.placeholders());
      throw Fields.wrong(path, "is not a regular expression: " + e.getDescription());
    }
  }

  private Matcher expected(Target target, CharSequence response) {
    return Pattern.compile(target.fill(expect, Pattern::quote)).matcher(response);
  }

  /** Whether a published port will not do: it asks another port, or expects the peer's address. */
  boolean needsOwnAddress(int clientPort) {
    return usesOtherPortThan(clientPort)
        || expect.contains("{{host}}")
        || expect.contains("{{port}}");
  }

  private boolean usesOtherPortThan(int clientPort) {
    return otherPort != 0 && otherPort != clientPort;
  }

  /** Asks the peer whose clients connect to {@code endpoint}. */
  Result ask(int peer, String endpoint, int clientPort) {
    return ask(target(peer, endpoint, clientPort));
  }

  /**
   * Asks for a value: the first group of {@code expect}, or its whole match, or without it the
   * response. It is the result's text if the probe passed.
   */
  Result read(int peer, String endpoint, int clientPort) {
    Target target = target(peer, endpoint, clientPort);
    Result result = ask(target);
    Matcher found = expected(target, result.text());
    if (!result.passed() || expect.isEmpty() || !found.find()) {
      return result;
    }
    String value = found.group(Math.min(1, found.groupCount()));
    return new Result(true, true, value == null ? found.group() : value);
  }

  /** The command that {@link #ask} executes, if any. */
  Optional<String> command(int peer, String endpoint, int clientPort) {
    return run == null
        ? Optional.empty()
        : Optional.of(command(target(peer, endpoint, clientPort)));
  }

  private String command(Target target) {
    String field = path + ".run";
    return Fields.expand(field, Fields.shellCommand(field, run), target.placeholders());
  }

  private Target target(int peer, String endpoint, int clientPort) {
    int colon = endpoint.lastIndexOf(':');
    int port =
        usesOtherPortThan(clientPort) ? otherPort : Integer.parseInt(endpoint.substring(colon + 1));
    return new Target(peer, endpoint.substring(0, colon), port);
  }

  private Result ask(Target target) {
    try {
      return question.ask(target);
    } catch (IOException e) {
      return new Result(false, false, e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Result(false, false, "interrupted");
    }
  }

  private static Socket connect(Target target) throws IOException {
    Socket socket = new Socket();
    try {
      socket.connect(new InetSocketAddress(target.host(), target.port()), TIMEOUT_MILLIS);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** Docker accepts every connection to a published port, and closes it if nobody listens. */
  private static Result accepts(Target target) throws IOException {
    try (Socket socket = connect(target)) {
      socket.setSoTimeout(QUIET_MILLIS);
      try {
        if (socket.getInputStream().read() < 0) {
          throw new IOException("the connection was closed");
        }
      } catch (SocketTimeoutException open) {
        // The server waits for a request.
      }
      return new Result(true, true, "");
    }
  }

  private Result exchange(Target target, byte[] request) throws IOException {
    StringBuilder response = new StringBuilder();
    try (Socket socket = connect(target)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write(request);
      byte[] buffer = new byte[RESPONSE_BYTES_MAX];
      int length;
      while (response.length() < RESPONSE_BYTES_MAX
          && (length = socket.getInputStream().read(buffer)) > 0) {
        response.append(new String(buffer, 0, length, ISO_8859_1));
        if (expected(target, response).find()) {
          return new Result(true, true, response.toString());
        }
        socket.setSoTimeout(QUIET_MILLIS);
      }
    } catch (SocketTimeoutException quiet) {
      // What has arrived is the whole response.
    }
    if (response.isEmpty()) {
      throw new IOException("no response");
    }
    return new Result(true, false, response.toString());
  }

  private Result get(Target target, String path) throws IOException {
    URI uri = URI.create("http://" + target.host() + ":" + target.port() + path);
    HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    http.setConnectTimeout(TIMEOUT_MILLIS);
    http.setReadTimeout(TIMEOUT_MILLIS);
    http.setInstanceFollowRedirects(false);
    try {
      int status = http.getResponseCode();
      if (status / 100 != 2) {
        return new Result(true, false, "HTTP status " + status);
      }
      return matched(target, true, http.getInputStream());
    } finally {
      http.disconnect();
    }
  }

  private Result run(Target target, String command, Path directory)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile("chaos-probe", ".txt");
    try {
      Process process =
          new ProcessBuilder(DriverProcess.shell(command))
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        process.getOutputStream().close();
        if (!process.waitFor(COMMAND_MILLIS_MAX, MILLISECONDS)) {
          throw new IOException("the command did not end within " + COMMAND_MILLIS_MAX + " ms");
        }
      } finally {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
      return matched(target, process.exitValue() == 0, Files.newInputStream(output));
    } finally {
      Files.delete(output);
    }
  }

  private Result matched(Target target, boolean succeeded, InputStream response)
      throws IOException {
    try (response) {
      String text = new String(response.readNBytes(RESPONSE_BYTES_MAX), ISO_8859_1);
      // Without 'expect', a command's failure is its answer.
      boolean responded = succeeded || expect.isEmpty();
      return new Result(responded, succeeded && expected(target, text).find(), text);
    }
  }
}
