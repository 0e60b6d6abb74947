package io.holdfast.chaos.descriptor;

import static java.util.Objects.requireNonNullElse;

import io.holdfast.chaos.descriptor.Descriptor.Fault;
import io.holdfast.chaos.descriptor.Descriptor.LocalLogs;
import io.holdfast.chaos.descriptor.Descriptor.Machine;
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

  private final Descriptor root;
  private final Path directory;
  private final int port;
  private final List<Place> listed = new ArrayList<>();

  HostFields(DescriptorJson json, Path directory, int port) {
    this.root = json.fields();
    this.directory = directory;
    this.port = port;
    if (root.hosts() != null) {
      readHosts(root.hosts());
    }
    json.require("hosts", "shell");
    json.require("shell", "find", "start", "stop", "peerPorts");
    json.require("find", "start", "stop");
    json.require("start", "find");
    json.require("stop", "find");
    if (!json.has("faults")) {
      json.require("hosts", "logs", "timeoutSeconds");
    }
    if (root.logs() != null && root.logs().brief() != null) {
      json.require("shell", "logs");
    }
  }

  private void readHosts(List<Either<String, Machine>> hosts) {
    if (hosts.isEmpty() || hosts.size() > SystemFile.PEERS_MAX) {
      throw Fields.wrong(
          "hosts", "has %d hosts; expected 1 to %d".formatted(hosts.size(), SystemFile.PEERS_MAX));
    }
    Set<String> endpoints = new HashSet<>();
    for (Either<String, Machine> host : hosts) {
      String path = Fields.element("hosts", listed.size());
      Place place = place(path, host);
      if (!endpoints.add(place.endpoint())) {
        throw Fields.wrong(path, "has the endpoint " + place.endpoint() + " of an earlier host");
      }
      if (!listed.isEmpty()
          && place.address().contains(":") != listed.get(0).address().contains(":")) {
        throw Fields.wrong(path, "mixes IPv6 addresses with others");
      }
      listed.add(place);
    }
  }

  private Place place(String path, Either<String, Machine> field) {
    Machine host = requireNonNullElse(field.full(), new Machine(null, field.brief(), null));
    String address =
        Fields.text(
            field.full() == null ? path : path + ".address",
            host.address(),
            DNS_OR_IPV4 + "|" + IPV6,
            "an IP address or a DNS name, without user or port");
    return new Place(
        // A command would take a leading dash for an option.
        host.name() != null
            ? Fields.text(
                path + ".name",
                host.name(),
                "[^-\\p{Cntrl}]\\P{Cntrl}*",
                "a name that does not begin with -")
            : address,
        address,
        host.endpoint() != null
            ? endpoint(path + ".endpoint", host.endpoint())
            : (address.contains(":") ? "[" + address + "]" : address) + ":" + port);
  }

  private static String endpoint(String path, String text) {
    if (!text.matches("(" + DNS_OR_IPV4 + "|\\[" + IPV6 + "]):[1-9]\\d{0,4}")
        || Integer.parseInt(text.substring(text.lastIndexOf(':') + 1)) > Fields.PORT_MAX) {
      throw Fields.expected(path, text, "HOST:PORT");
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
    List<Map<String, String>> values = new ArrayList<>();
    List<Host> hosts = new ArrayList<>();
    for (int peer = 1; peer <= places.size(); peer++) {
      values.add(placeholders(places, peer, settings));
      hosts.add(host(places.get(peer - 1), values.get(peer - 1)));
    }
    List<OwnFault> faults = new ArrayList<>();
    root.faults().forEach((name, it) -> faults.add(fault(name, it, values)));
    int timeout = requireNonNullElse(root.timeoutSeconds(), TIMEOUT_SECONDS_DEFAULT);
    int seconds = Fields.number("timeoutSeconds", timeout, 1, TIMEOUT_SECONDS_MAX);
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
          throw Fields.wrong("shell", same + "; use {{name}} in it, and different names");
        }
        if (one.service().isPresent()
            && one.service().map(Service::find).equals(other.service().map(Service::find))) {
          throw Fields.wrong("find", same + ", which share a machine; use {{peer}} in it");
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
            throw Fields.wrong("settings." + key, "has the name of a built-in placeholder");
          }
        });
    return values;
  }

  private Host host(Place place, Map<String, String> values) {
    return new Host(
        place.name(),
        place.address(),
        place.endpoint(),
        Optional.ofNullable(root.shell()).map(it -> ShellTemplate.expand("shell", it, values)),
        Optional.ofNullable(root.find())
            .map(
                it ->
                    new Service(
                        ShellTemplate.expand("find", it, values),
                        ShellTemplate.expand("start", root.start(), values),
                        ShellTemplate.expand("stop", root.stop(), values))),
        Optional.ofNullable(root.logs()).map(it -> logs(it, values)));
  }

  private static Logs logs(Either<String, LocalLogs> field, Map<String, String> values) {
    return field.full() == null
        ? new Logs(true, ShellTemplate.expand("logs", field.brief(), values))
        : new Logs(false, ShellTemplate.expand("logs.local", field.full().local(), values));
  }

  /**
   * @param values the placeholders of each host
   */
  private OwnFault fault(String name, Fault fault, List<Map<String, String>> values) {
    String path = "faults." + name;
    if (!name.matches("[a-z][a-z0-9-]*")) {
      throw Fields.wrong(path, "must have a lower-case name such as restart-pods");
    }
    if (Stream.of("all", "none").anyMatch(name::equals)
        || name.startsWith("client-")
        || CommonNemeses.all().stream().anyMatch(it -> it.name().equals(name))) {
      throw Fields.wrong(path, "has a name that is reserved for built-in faults");
    }
    // No default where both are possible: a command for a host could damage this machine.
    boolean onHost =
        (fault.on() != null || root.shell() != null)
            && Fields.text(
                    path + ".on",
                    fault.on(),
                    "host|local",
                    "\"host\" or \"local\", where its commands run")
                .equals("host");
    if (onHost && root.shell() == null) {
      throw Fields.wrong(path + ".on", "is \"host\", which needs the fields 'hosts' and 'shell'");
    }
    return new OwnFault(
        name,
        onHost,
        values.stream()
            .map(
                it ->
                    new Commands(
                        ShellTemplate.expand(path + ".begin", fault.begin(), it),
                        ShellTemplate.expand(path + ".verify", fault.verify(), it),
                        ShellTemplate.expand(path + ".end", fault.end(), it)))
            .toList(),
        Optional.ofNullable(fault.endsServers()));
  }

  private List<Integer> peerPorts() {
    List<Integer> ports = root.peerPorts();
    if (ports == null) {
      return List.of();
    }
    if (ports.isEmpty()) {
      throw Fields.expected(
          "peerPorts", ports, "an array of the ports on which peers reach each other");
    }
    if (ports.contains(SSH_PORT)) {
      throw Fields.wrong("peerPorts", "has " + SSH_PORT + ", but a partition must not cut SSH");
    }
    return IntStream.range(0, ports.size())
        .mapToObj(at -> Fields.port(Fields.element("peerPorts", at), ports.get(at)))
        .distinct()
        .toList();
  }
}
