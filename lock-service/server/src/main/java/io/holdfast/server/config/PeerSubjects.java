package io.holdfast.server.config;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;

/**
 * The subjects of the peers' certificates.
 *
 * @param byId peer id to subject
 */
public record PeerSubjects(SortedMap<Integer, X500Principal> byId) {
  static final String EXPECTED =
      "id=subject for each peer, separated by semicolons, such as 1=CN=peer-1,O=Example;"
          + "2=CN=peer-2,O=Example";

  public PeerSubjects {
    byId = Collections.unmodifiableSortedMap(new TreeMap<>(byId));
  }

  static PeerSubjects parse(String text) {
    SortedMap<Integer, X500Principal> byId = new TreeMap<>();
    for (String item : text.split(";", -1)) {
      int equals = item.indexOf('=');
      if (equals < 0 || !item.substring(0, equals).strip().matches("[0-9]{1,5}")) {
        throw new IllegalArgumentException("\"" + item.strip() + "\" does not begin with id=");
      }
      int id = Integer.parseInt(item.substring(0, equals).strip());
      X500Principal subject = new X500Principal(item.substring(equals + 1).strip());
      if (byId.containsValue(subject)) {
        throw new IllegalArgumentException("subject " + subject + " is listed for two peers");
      }
      if (byId.put(id, subject) != null) {
        throw new IllegalArgumentException("peer " + id + " is listed twice");
      }
    }
    return new PeerSubjects(byId);
  }

  @Override
  public String toString() {
    return byId.entrySet().stream().map(Map.Entry::toString).collect(Collectors.joining(";"));
  }
}
