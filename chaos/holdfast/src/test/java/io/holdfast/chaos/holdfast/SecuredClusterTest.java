package io.holdfast.chaos.holdfast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.holdfast.cluster.HoldfastCluster;
import io.holdfast.chaos.holdfast.cluster.Keychain;
import io.holdfast.chaos.holdfast.cluster.MemberAdmin;
import io.holdfast.chaos.holdfast.containers.DockerLogging;
import io.holdfast.chaos.holdfast.containers.HoldfastContainerTestbed;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.processes.ProcessTestbed;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.ClientAccess;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.http.Metrics;
import io.holdfast.cli.http.Problem;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A secured testbed starts a cluster that really demands TLS and a token. */
@Tag("slow")
@Tag("nightly")
class SecuredClusterTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @TempDir private Path folder;

  @Test
  void processesRefuseStrangersAndAdmitANewMember() throws Exception {
    check(new ProcessTestbed());
  }

  @Test
  void containersRefuseStrangersAndAdmitANewMember() throws Exception {
    DockerLogging.quieten();
    check(new HoldfastContainerTestbed(new Holdfast()));
  }

  private void check(Testbed testbed) throws IOException, InterruptedException {
    Path work = folder.resolve("work");
    String address;
    try (HoldfastCluster cluster =
        HoldfastCluster.of(testbed.secured().create(3, work, List.of()))) {
      cluster.startAll(TIMEOUT);
      MemberAdmin members = new MemberAdmin(cluster);
      cluster.kill(3);
      members.remove(3);
      cluster.renew(3);
      cluster.start(3);
      members.add(3);
      members.promote(4);
      assertThat(members.members()).containsOnlyKeys(1, 2, 4);

      for (String peer : cluster.clientAddresses()) {
        servesOnlyWithCaAndToken(peer);
      }
      address = cluster.clientAddress(1);
    }
    assertThat(work).as("the keys are removed").doesNotExist();
    assertThat(Keychain.of(address)).isSameAs(ClientAccess.PLAIN);
  }

  private static void servesOnlyWithCaAndToken(String address)
      throws IOException, InterruptedException {
    ClientAccess own = Keychain.of(address);
    assertThat(own.adminAt(address, TIMEOUT).cluster().reply().peers()).isNotEmpty();
    Metrics metrics = own.adminAt(address, TIMEOUT).metrics().orElseThrow();
    assertThat(metrics.sum("holdfast_transport_certificate_expiry_seconds").orElseThrow())
        .as("0 without TLS between peers")
        .isPositive();

    ClientAccess noToken = ClientAccess.trusting(own.caFile().orElseThrow(), Optional.empty());
    assertThatExceptionOfType(Problem.class)
        .isThrownBy(noToken.adminAt(address, TIMEOUT)::cluster)
        .matches(it -> it.code().equals("unauthorized"));

    HttpApi noCa =
        new HttpApi(
            List.of(own.endpoint(address)), TIMEOUT, own.token().orElseThrow(), Optional.empty());
    assertThatThrownBy(new AdminClient(noCa).at(own.endpoint(address))::cluster)
        .isInstanceOf(Problem.class)
        .hasMessageContaining("PKIX path building failed");

    assertThat(ClientAccess.PLAIN.adminAt(address, TIMEOUT).isReady()).isFalse();
  }
}
