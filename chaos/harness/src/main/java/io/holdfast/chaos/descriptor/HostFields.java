package io.holdfast.chaos.descriptor;

import io.holdfast.chaos.hosts.Inventory;
import io.holdfast.chaos.hosts.Inventory.Commands;
import io.holdfast.chaos.hosts.Inventory.Host;
import io.holdfast.chaos.hosts.Inventory.Logs;
import io.holdfast.chaos.hosts.Inventory.OwnFault;
import io.holdfast.chaos.hosts.Inventory.Service;
import io.holdfast.chaos.nemesis.CommonNemeses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The fields of a descriptor that describe existing machines and its own faults. */
final class HostFields {
  static final List<String> NAMES =
      List.of(
          "hosts",
          "shell",
          "find",
          "start",
          "stop",
          "logs",
          "peerPorts",
          "faults",
          "timeoutSeconds");

  private static final int TIMEOUT_SECONDS_DEFAULT = 60;
  private static final int TIMEOUT_SECONDS_MAX = 3_600;
  private static final int SSH_PORT = 22;

  private static final String IPV6 = "[\\p{XDigit}.]*:[\\p{XDigit}.]*:[\\p{XDigit}:.]+";
  private static final String DNS_OR_IPV4 = "\\w[\\w.-]*";

  /** A host before its commands are filled in. */
  private record Place(String name, String address, String endpoint) {}

  private final Field root;
  private final Path directory;
  private final int port;
  private final List<Place> listed = new ArrayList<>();

  HostFields(Field root, Path directory, int port) {
    this.root = root;
    this.directory = directory;
    this.port = port;
    if (root.get("hosts").isGiven()) {
      readHosts(root.get("hosts"));
    }
    require("hosts", "shell");
    require("shell", "find", "start", "stop", "peerPorts");
    require("find", "start", "stop");
    require("start", "find");
    require("stop", "find");
    if (!root.get("faults").isGiven()) {
      require("hosts", "logs", "timeoutSeconds");
    }
  }

  private void require(String needed, String... fields) {
    for (String field : fields) {
      if (root.get(field).isGiven() && !root.get(needed).isGiven()) {
        throw root.get(needed).wrong("is missing; '" + field + "' needs it");
      }
    }
  }

  private void readHosts(Field hosts) {
    if (!hosts.value().isArray()
        || hosts.value().isEmpty()
        || hosts.value().size() > SystemFile.PEERS_MAX) {
      throw hosts.expected("an array of 1 to " + SystemFile.PEERS_MAX + " hosts");
    }
    Set<String> endpoints = new HashSet<>();
    for (Field host : hosts.elements()) {
      Place place = place(host);
      if (!endpoints.add(place.endpoint())) {
        throw host.wrong("has the endpoint " + place.endpoint() + " of an earlier host");
      }
      if (!listed.isEmpty()
          && place.address().contains(":") != listed.get(0).address().contains(":")) {
        throw host.wrong("mixes IPv6 addresses with others");
      }
      listed.add(place);
    }
  }

  private Place place(Field host) {
    if (host.value().isObject()) {
      host.allow("name", "address", "endpoint");
    }
    String address =
        (host.value().isObject() ? host.get("address") : host)
            .text(DNS_OR_IPV4 + "|" + IPV6, "an IP address or a DNS name, without user or port");
    Field name = host.get("name");
    Field endpoint = host.get("endpoint");
    return new Place(
        // A command would take a leading dash for an option.
        name.isGiven()
            ? name.text("[^-\\p{Cntrl}]\\P{Cntrl}*", "a name that does not begin with -")
            : address,
        address,
        endpoint.isGiven()
            ? endpoint(endpoint)
            : (address.contains(":") ? "[" + address + "]" : address) + ":" + port);
  }

  private static String endpoint(Field field) {
    String text = field.text("(" + DNS_OR_IPV4 + "|\\[" + IPV6 + "]):[1-9]\\d{0,4}", "HOST:PORT");
    if (Integer.parseInt(text.substring(text.lastIndexOf(':') + 1)) > Field.PORT_MAX) {
      throw field.expected("HOST:PORT");
    }
    return text;
  }

  /** The number of hosts; 0 if the descriptor lists none. */
  int count() {
    return listed.size();
  }

  /** Finds wrong commands now, not during a run. */
  void check(Map<String, String> settings) {
    List<String> samples =
        IntStream.rangeClosed(1, SystemFile.PEERS_MAX).mapToObj(it -> "host:" + it).toList();
    var unused = inventory(listed.isEmpty() ? samples : List.of(), settings);
  }

  /**
   * @param endpoints the peers of a descriptor that lists no hosts
   */
  Inventory inventory(List<String> endpoints, Map<String, String> settings) {
    List<Place> places = new ArrayList<>(listed);
    for (String endpoint : endpoints) {
      String address = endpoint.replaceAll("^\\[|]?:\\d+$", "");
      places.add(new Place(address, address, endpoint));
    }
    List<Function<Field, String>> expanders = new ArrayList<>();
    List<Host> hosts = new ArrayList<>();
    for (int peer = 1; peer <= places.size(); peer++) {
      Map<String, String> values = placeholders(places, peer, settings);
      expanders.add(field -> ShellTemplate.expand(field, values));
      hosts.add(host(places.get(peer - 1), expanders.get(peer - 1)));
    }
    List<OwnFault> faults = new ArrayList<>();
    root.get("faults").members().forEach((name, it) -> faults.add(fault(name, it, expanders)));
    Field timeout = root.get("timeoutSeconds");
    int seconds =
        timeout.isGiven() ? timeout.number(1, TIMEOUT_SECONDS_MAX) : TIMEOUT_SECONDS_DEFAULT;
    checkDistinct(hosts);
    return new Inventory(hosts, peerPorts(), faults, directory, Duration.ofSeconds(seconds));
  }

  /** If two peers had the same commands, a fault meant for one would hit the other. */
  private void checkDistinct(List<Host> hosts) {
    for (int later = 1; later < hosts.size(); later++) {
      for (int earlier = 0; earlier < later; earlier++) {
        Host one = hosts.get(earlier);
        Host other = hosts.get(later);
        if (one.shell().isEmpty() || !one.shell().equals(other.shell())) {
          continue;
        }
        String same = "is the same for hosts[%d] and hosts[%d]".formatted(earlier, later);
        if (!one.address().equals(other.address())) {
          throw root.get("shell").wrong(same + "; use {{name}} in it, and different names");
        }
        if (one.service().isPresent()
            && one.service().map(Service::find).equals(other.service().map(Service::find))) {
          throw root.get("find").wrong(same + ", which share a machine; use {{peer}} in it");
        }
      }
    }
  }

  private Map<String, String> placeholders(
      List<Place> places, int peer, Map<String, String> settings) {
    Place own = places.get(peer - 1);
    Map<String, String> values = new LinkedHashMap<>();
    values.put("peer", Integer.toString(peer));
    values.put("name", own.name());
    values.put("host", own.address());
    values.put(
        "port", listed.isEmpty() ? own.endpoint().replaceAll(".*:", "") : Integer.toString(port));
    for (int number = 1; number <= places.size(); number++) {
      values.put("host" + number, places.get(number - 1).address());
    }
    settings.forEach(
        (key, value) -> {
          if (values.put(key, value) != null) {
            throw root.get("settings").get(key).wrong("has the name of a built-in placeholder");
          }
        });
    return values;
  }

  private Host host(Place place, Function<Field, String> expand) {
    Function<String, Optional<Field>> given =
        it -> Optional.of(root.get(it)).filter(Field::isGiven);
    return new Host(
        place.name(),
        place.address(),
        place.endpoint(),
        given.apply("shell").map(expand),
        given
            .apply("find")
            .map(expand)
            .map(
                it ->
                    new Service(
                        it, expand.apply(root.get("start")), expand.apply(root.get("stop")))),
        given.apply("logs").map(it -> logs(it, expand)));
  }

  private Logs logs(Field field, Function<Field, String> expand) {
    if (!field.value().isObject()) {
      require("shell", "logs");
      return new Logs(true, expand.apply(field));
    }
    field.allow("local");
    return new Logs(false, expand.apply(field.get("local")));
  }

  private OwnFault fault(String name, Field field, List<Function<Field, String>> expanders) {
    if (!name.matches("[a-z][a-z0-9-]*")) {
      throw field.wrong("must have a lower-case name such as restart-pods");
    }
    if (Stream.of("all", "none").anyMatch(name::equals)
        || name.startsWith("client-")
        || CommonNemeses.all().stream().anyMatch(it -> it.name().equals(name))) {
      throw field.wrong("has a name that is reserved for built-in faults");
    }
    field.allow("on", "begin", "verify", "end", "endsServers");
    // No default where both are possible: a command for a host could damage this machine.
    Field on = field.get("on");
    boolean onHost =
        (on.isGiven() || root.get("shell").isGiven())
            && on.text("host|local", "\"host\" or \"local\", where its commands run")
                .equals("host");
    if (onHost && !root.get("shell").isGiven()) {
      throw on.wrong("is \"host\", which needs the fields 'hosts' and 'shell'");
    }
    return new OwnFault(
        name,
        onHost,
        expanders.stream()
            .map(
                expand ->
                    new Commands(
                        expand.apply(field.get("begin")),
                        expand.apply(field.get("verify")),
                        expand.apply(field.get("end"))))
            .toList(),
        Optional.of(field.get("endsServers")).filter(Field::isGiven).map(it -> it.flag(true)));
  }

  private List<Integer> peerPorts() {
    Field field = root.get("peerPorts");
    if (!field.isGiven()) {
      return List.of();
    }
    if (!field.value().isArray() || field.value().isEmpty()) {
      throw field.expected("an array of the ports on which peers reach each other");
    }
    List<Integer> ports = field.elements().stream().map(Field::port).distinct().toList();
    if (ports.contains(SSH_PORT)) {
      throw field.wrong("has " + SSH_PORT + ", but a partition must not cut SSH");
    }
    return ports;
  }
}
