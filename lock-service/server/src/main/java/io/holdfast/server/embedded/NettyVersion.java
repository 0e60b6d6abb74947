package io.holdfast.server.embedded;

import java.lang.reflect.Field;

/**
 * The application chooses the Netty of holdfast-server. With one that is too old for Vert.x, the
 * peer would start and then close every client connection.
 */
final class NettyVersion {
  private static final String OLDEST = "4.2.16.Final";

  private NettyVersion() {}

  /** Looks for what Vert.x uses, because a merged jar has no reliable version. */
  static void require(ClassLoader classes) {
    String found = "none";
    try {
      Class<?> headers =
          Class.forName("io.netty.handler.codec.http.HttpHeaderNames", false, classes);
      String version = headers.getPackage().getImplementationVersion();
      found = version == null ? "an older one" : "Netty " + version;
      Field unused = headers.getField("ACCEPT_QUERY");
      Class.forName("io.netty.channel.IoHandlerFactory", false, classes);
    } catch (ReflectiveOperationException missing) {
      throw new IllegalStateException(
          ("holdfast-server needs Netty %s or later, and the class path has %s. Depend on"
                  + " holdfast-embedded instead, which includes its own Netty, or upgrade Netty"
                  + " (with Spring Boot, set the build property netty.version)")
              .formatted(OLDEST, found),
          missing);
    }
  }
}
