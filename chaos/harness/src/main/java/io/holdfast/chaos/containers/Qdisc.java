package io.holdfast.chaos.containers;

import io.holdfast.chaos.containers.PacketFault.Effect;
import io.holdfast.chaos.containers.PacketFault.Network;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A queueing discipline for the packets that a peer sends. */
record Qdisc(String kind) {
  private static final String PLACE = "dev eth0 root";
  private static final Pattern SENT = Pattern.compile("Sent \\d+ bytes (\\d+) pkt");

  void install(Network network, String parameters) throws IOException, InterruptedException {
    network.run("tc qdisc replace " + PLACE + " " + kind + " " + parameters);
  }

  /** Empty if it is not installed. */
  Optional<Effect> effect(Network network) throws IOException, InterruptedException {
    String shown = network.run("tc -s qdisc show " + PLACE);
    Matcher sent = SENT.matcher(shown);
    return shown.contains("qdisc " + kind) && sent.find()
        ? Optional.of(new Effect(Long.parseLong(sent.group(1)), "packets sent through " + kind))
        : Optional.empty();
  }

  /** Does nothing if it is not installed. */
  void remove(Network network) throws IOException, InterruptedException {
    network.run(
        "case $(tc qdisc show %1$s) in 'qdisc %2$s'*) tc qdisc del %1$s ;; esac"
            .formatted(PLACE, kind));
  }
}
