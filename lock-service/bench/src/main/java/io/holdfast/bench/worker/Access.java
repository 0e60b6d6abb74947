package io.holdfast.bench.worker;

import java.io.Serializable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How another process reaches a system.
 *
 * @param addresses the {@code host:port} of each member, beginning with the leader's
 * @param caFile the certificate to trust, if the members serve their clients over TLS
 */
public record Access(List<String> addresses, @Nullable String caFile) implements Serializable {
  /**
   * @param leader its index in the addresses
   */
  public static Access of(List<String> addresses, int leader, Optional<Path> caFile) {
    List<String> turned = new ArrayList<>(addresses);
    Collections.rotate(turned, -leader);
    return new Access(turned, caFile.map(Path::toString).orElse(null));
  }

  public String leader() {
    return addresses.get(0);
  }
}
