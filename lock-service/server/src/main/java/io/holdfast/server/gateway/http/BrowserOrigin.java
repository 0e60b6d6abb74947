package io.holdfast.server.gateway.http;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.server.gateway.connection.GatewayParts;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.HostAndPort;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the pages of other sites from reaching a peer through the browser of their visitor, who may
 * be inside the network and may have a certificate. The pages of the cluster's other peers are let
 * in, so that a console goes on here when its own peer fails. Programs that are no browser send
 * none of these headers.
 */
final class BrowserOrigin {
  private static final String SITE = "Sec-Fetch-Site";
  private static final Pattern HOST_AND_PORT = Pattern.compile("[A-Za-z0-9.\\-:\\[\\]]+:\\d+");

  private BrowserOrigin() {}

  /** The origins of the pages that the cluster's peers serve. */
  static List<String> ofPeers(GatewayParts parts) {
    String scheme = parts.settings().tls().isPresent() ? "https://" : "http://";
    return parts.peer().clientAddresses().stream()
        .filter(address -> HOST_AND_PORT.matcher(address).matches())
        .map(scheme::concat)
        .toList();
  }

  /**
   * Tells a browser that the page of another peer may read the answer.
   *
   * @return whether the browser asked for nothing else; then the call is answered
   */
  static boolean admitPeers(HttpCall call) {
    String origin = call.header(HttpHeaders.ORIGIN);
    if (origin == null || !ofPeers(call.parts()).contains(origin)) {
      return false;
    }
    HttpServerResponse response = call.response();
    response.putHeader("access-control-allow-origin", origin);
    response.putHeader("vary", "origin");
    if (!call.request().method().equals(HttpMethod.OPTIONS)) {
      return false;
    }
    response.putHeader("access-control-allow-methods", "GET, POST, DELETE");
    response.putHeader("access-control-allow-headers", "authorization, content-type");
    call.end(200, "text/plain", Buffer.buffer());
    return true;
  }

  /**
   * Refuses a request that a page of another site makes.
   *
   * @throws HttpProblem if it is one
   */
  static void refuseForeign(HttpCall call) {
    String origin = call.header(HttpHeaders.ORIGIN);
    if (origin == null || origin.isEmpty() || "same-origin".equals(call.header(SITE))) {
      return;
    }
    String site = authority(origin); // Empty for "null", which a sandboxed page of any site sends.
    if ((site.isEmpty() || !site.equals(lower(host(call))))
        && !ofPeers(call.parts()).contains(origin)) {
      throw new HttpProblem(
          Reply.Failed.of(
              ErrorCode.FORBIDDEN,
              "Origin",
              origin,
              "a browser may change locks and open the stream only from a peer's own pages"));
    }
  }

  /** HTTP/2 has {@code :authority} in place of the header {@code Host}. */
  private static @Nullable String host(HttpCall call) {
    HostAndPort named =
        call.request().version() == HttpVersion.HTTP_2 ? call.request().authority() : null;
    if (named == null) {
      return call.header(HttpHeaders.HOST);
    }
    return named.port() < 0 ? named.host() : named.host() + ":" + named.port();
  }

  private static String authority(String origin) {
    try {
      return lower(URI.create(origin).getRawAuthority());
    } catch (IllegalArgumentException e) {
      return "";
    }
  }

  private static String lower(@Nullable String text) {
    return text == null ? "" : text.toLowerCase(Locale.ROOT);
  }
}
