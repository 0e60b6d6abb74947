package io.holdfast.chaos.descriptor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.holdfast.chaos.clients.DriverProcess;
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
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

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
    Result ask(String host, int port) throws IOException, InterruptedException;
  }

  private final Pattern expected;
  private final int otherPort;
  private final Question question;

  /**
   * @param field if it is not given, the probe asks whether the port accepts connections
   * @param directory in which a command runs
   */
  Probe(Field field, Path directory) {
    field.allow("send", "http", "run", "expect", "port");
    Field send = field.get("send");
    Field http = field.get("http");
    Field run = field.get("run");
    if (Stream.of(send, http, run).filter(Field::isGiven).count() > 1) {
      throw field.wrong("may have only one of send, http and run");
    }
    expected = pattern(field.get("expect"));
    otherPort = field.get("port").isGiven() ? field.get("port").port() : 0;
    if (http.isGiven()) {
      String path =
          http.text("/([\\w/.~:@!$&'()*+,;=?-]|%\\p{XDigit}{2})*", "a path such as /health");
      question = (host, port) -> get(URI.create("http://" + host + ":" + port + path));
    } else if (run.isGiven()) {
      run.shellCommand();
      run.expand(address("", 0));
      question = (host, port) -> run(run.expand(address(host, port)), directory);
    } else if (send.isGiven() || field.get("expect").isGiven()) {
      byte[] request =
          (send.isGiven() ? send.text("[\\x00-\\xff]*", "characters up to \\u00ff") : "")
              .getBytes(ISO_8859_1);
      question = (host, port) -> exchange(host, port, request);
    } else {
      question = Probe::accepts;
    }
  }

  private static Pattern pattern(Field expect) {
    try {
      return Pattern.compile(expect.isGiven() ? expect.text() : "");
    } catch (PatternSyntaxException e) {
      throw expect.wrong("is not a regular expression: " + e.getDescription());
    }
  }

  private static Map<String, String> address(String host, int port) {
    return new TreeMap<>(Map.of("host", host, "port", Integer.toString(port)));
  }

  boolean usesOtherPortThan(int clientPort) {
    return otherPort != 0 && otherPort != clientPort;
  }

  /** Asks the peer whose clients connect to {@code endpoint}. */
  Result ask(String endpoint, int clientPort) {
    int colon = endpoint.lastIndexOf(':');
    int port =
        usesOtherPortThan(clientPort) ? otherPort : Integer.parseInt(endpoint.substring(colon + 1));
    try {
      return question.ask(endpoint.substring(0, colon), port);
    } catch (IOException e) {
      return new Result(false, false, e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Result(false, false, "interrupted");
    }
  }

  private static Socket connect(String host, int port) throws IOException {
    Socket socket = new Socket();
    try {
      socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** Docker accepts every connection to a published port, and closes it if nobody listens. */
  private static Result accepts(String host, int port) throws IOException {
    try (Socket socket = connect(host, port)) {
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

  private Result exchange(String host, int port, byte[] request) throws IOException {
    StringBuilder response = new StringBuilder();
    try (Socket socket = connect(host, port)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write(request);
      byte[] buffer = new byte[RESPONSE_BYTES_MAX];
      int length;
      while (response.length() < RESPONSE_BYTES_MAX
          && (length = socket.getInputStream().read(buffer)) > 0) {
        response.append(new String(buffer, 0, length, ISO_8859_1));
        if (expected.matcher(response).find()) {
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

  private Result get(URI uri) throws IOException {
    HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    http.setConnectTimeout(TIMEOUT_MILLIS);
    http.setReadTimeout(TIMEOUT_MILLIS);
    http.setInstanceFollowRedirects(false);
    try {
      int status = http.getResponseCode();
      if (status / 100 != 2) {
        return new Result(true, false, "HTTP status " + status);
      }
      return matched(true, http.getInputStream());
    } finally {
      http.disconnect();
    }
  }

  private Result run(String command, Path directory) throws IOException, InterruptedException {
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
      return matched(process.exitValue() == 0, Files.newInputStream(output));
    } finally {
      Files.delete(output);
    }
  }

  private Result matched(boolean succeeded, InputStream response) throws IOException {
    try (response) {
      String text = new String(response.readNBytes(RESPONSE_BYTES_MAX), ISO_8859_1);
      // Without 'expect', a command's failure is its answer.
      boolean responded = succeeded || expected.pattern().isEmpty();
      return new Result(responded, succeeded && expected.matcher(text).find(), text);
    }
  }
}
