package io.holdfast.compatibility;

import io.holdfast.server.embedded.EmbeddedPeer;
import io.holdfast.server.embedded.EmbeddedPeerBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An application that embeds a peer until SIGTERM. Its argument is a configuration file. */
final class EmbeddedHost {
  private EmbeddedHost() {}

  public static void main(String[] arguments) throws IOException {
    EmbeddedPeerBuilder builder = EmbeddedPeer.builder();
    for (String line : Files.readAllLines(Path.of(arguments[0]))) {
      String[] setting = line.split(" = ", 2);
      builder.set(setting[0], setting[1]);
    }
    EmbeddedPeer peer = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(peer::close));
  }
}
