package io.holdfast.bench.links;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;

/**
 * Joins this process's network with a far one through a router, which delays packets with the chaos
 * harness's shaper and limits their rate with tbf. A second, direct link serves to watch the far
 * end.
 */
final class Link {
  static final String NEAR = "10.9.1.2";
  static final String FAR = "10.9.2.2";
  static final String FAR_DIRECT = "10.9.3.2";
  static final List<String> AT_FAR_END = List.of("nsenter", "--net=/run/netns/far");

  private static final int COPY_PORT = 7_000;
  private static final String CUT =
      "FORWARD -p tcp -m multiport ! --ports %s -j DROP".formatted(COPY_PORT);

  private final Path shaper;

  /** Only for a process with network and mount namespaces of its own. */
  Link(Path checkout) throws IOException, InterruptedException {
    if (ProcessHandle.current().pid() != 1) {
      throw new IllegalStateException("a link is built only in namespaces of its own");
    }
    shaper =
        checkout.resolve("chaos/harness/src/main/resources/io/holdfast/chaos/containers/shaper.pl");
    run(
        "sh",
        "-ec",
        """
        mkdir -p /run/netns; mount -t tmpfs none /run/netns
        ip netns attach near $$; ip netns add router; ip netns add far
        end() { ip -n $1 address add $3/24 dev $2; ip -n $1 link set $2 gso_max_segs 1 up; }
        join() { ip -n $1 link add $2 type veth peer $1 netns $2; end $1 $2 10.9.$3.1; end $2 $1 10.9.$3.2; }
        join router near 1; join router far 2; join near far 3
        ip -n near link set lo up; ip -n near route add 10.9.2.0/24 via 10.9.1.1 congctl cubic
        ip -n far link set lo up; ip -n far route add 10.9.1.0/24 via 10.9.2.1 congctl cubic
        for end in near far; do ip netns exec $end sysctl -qw net.ipv4.tcp_no_metrics_save=1; done
        """);
    atRouter("sysctl -qw net.ipv4.ip_forward=1; mkdir /run/netns/shaper");
  }

  /** Both directions get this rate and delay, and a queue of 100 ms. */
  void shape(int kilobits, int delayMillis) throws IOException, InterruptedException {
    atRouter(
        """
        for end in near far; do tc qdisc replace dev $end root tbf rate %skbit burst %s latency 100ms; done
        cd /run/netns/shaper; touch on; perl -MTime::HiRes "$0" . %s 0 0 0 0
        iptables -w -A FORWARD -j NFQUEUE --queue-num 1
        """
            .formatted(kilobits, Math.max(1_600, kilobits), delayMillis));
  }

  /** Drops every packet except those of {@link #copySeconds}. */
  void cut() throws IOException, InterruptedException {
    atRouter("iptables -w -I " + CUT);
  }

  /** Ends the cut. Old connections are reset first, so that no system waits in TCP's backoff. */
  void restore() throws IOException, InterruptedException {
    atRouter(
        "ss -N near -tK dst %s; ss -N far -tK dst %s; iptables -w -D %s".formatted(FAR, NEAR, CUT));
  }

  /** All that the far end has received from the router, headers included. */
  long deliveredBytes() throws IOException, InterruptedException {
    return Long.parseLong(atRouter("awk '$1 == \"far:\" { print $10 }' /proc/self/net/dev"));
  }

  /** The time from the far end's connect until it has read so many bytes. */
  double copySeconds(long bytes) throws IOException, InterruptedException {
    try (ServerSocket port = new ServerSocket(COPY_PORT, 1, InetAddress.getByName(NEAR))) {
      port.setSoTimeout(60_000);
      String read = "head -c %s </dev/tcp/%s/%s >/dev/null".formatted(bytes, NEAR, COPY_PORT);
      long begun = System.nanoTime();
      Process reader =
          new ProcessBuilder("ip", "netns", "exec", "far", "bash", "-c", read).inheritIO().start();
      try (Socket socket = port.accept()) {
        socket.getOutputStream().write(new byte[Math.toIntExact(bytes)]);
        if (reader.waitFor() != 0) {
          throw new IOException("the plain copy failed");
        }
        return (System.nanoTime() - begun) / 1e9;
      }
    }
  }

  private String atRouter(String script) throws IOException, InterruptedException {
    return run("nsenter", "--net=/run/netns/router", "sh", "-ec", script, shaper.toString());
  }

  private static String run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    if (process.waitFor() != 0) {
      throw new IOException("cannot set up the link: " + output);
    }
    return output;
  }
}
