package io.holdfast.cli.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * The handshake of the stream protocol, which is the only place where earlier releases report their
 * feature levels.
 */
final class StreamHello {
  private static final int BYTES_MAX = 16 << 10;

  private StreamHello() {}

  /** Returns the peer's {@code welcome}. */
  static JsonNode exchange(
      URI endpoint, Optional<SSLContext> tls, Optional<String> token, int timeoutMillis)
      throws IOException {
    try (Socket plain = new Socket(Proxy.NO_PROXY)) {
      plain.connect(new InetSocketAddress(endpoint.getHost(), endpoint.getPort()), timeoutMillis);
      plain.setSoTimeout(timeoutMillis);
      try (Socket socket = tls.isPresent() ? secure(plain, endpoint, tls.get()) : plain) {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        upgrade(endpoint, in, out);
        ObjectNode hello = HttpApi.object().put("id", 1).put("op", "hello");
        hello.put("protocol", 1).put("client", "holdfast status");
        token.ifPresent(bearer -> hello.put("token", bearer));
        byte[] frame = HttpApi.text(hello).getBytes(StandardCharsets.UTF_8);
        out.writeInt(frame.length);
        out.write(frame);
        return welcome(in);
      }
    }
  }

  private static Socket secure(Socket plain, URI endpoint, SSLContext tls) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            tls.getSocketFactory()
                .createSocket(plain, endpoint.getHost(), endpoint.getPort(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    return socket;
  }

  private static void upgrade(URI endpoint, DataInputStream in, DataOutputStream out)
      throws IOException {
    String request =
        "GET /v1/stream HTTP/1.1\r\nHost: "
            + endpoint.getAuthority()
            + "\r\nConnection: Upgrade\r\nUpgrade: holdfast/1\r\n\r\n";
    out.write(request.getBytes(StandardCharsets.US_ASCII));
    StringBuilder head = new StringBuilder();
    while (head.length() < BYTES_MAX && head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      head.append((char) in.readUnsignedByte());
    }
    if (!head.toString().startsWith("HTTP/1.1 101")) {
      throw new IOException("the peer did not switch to the stream protocol");
    }
  }

  /** Events may precede the response, or share its frame. */
  private static JsonNode welcome(DataInputStream in) throws IOException {
    for (int left = BYTES_MAX; ; ) {
      int length = in.readInt();
      if (length < 1 || length > left) {
        throw new IOException("the peer sent no welcome");
      }
      left -= length;
      JsonNode response = new ObjectMapper().readTree(in.readNBytes(length)).findParent("ok");
      if (response != null) {
        if (!response.path("ok").asBoolean()) {
          throw new IOException(response.path("message").asText());
        }
        return response;
      }
    }
  }
}
