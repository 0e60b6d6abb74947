package io.holdfast.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.openshift.api.model.monitoring.v1.PrometheusRule;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import io.holdfast.cli.Main;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.config.ConfigSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Helm accepts the chart, and Kubernetes knows every field that it writes. */
@Tag("slow")
class ChartTest {
  private static final Path CHART = Path.of("chart").toAbsolutePath();

  private static final Map<String, Class<?>> KINDS =
      Map.ofEntries(
          Map.entry("v1/ConfigMap", ConfigMap.class),
          Map.entry("v1/Service", Service.class),
          Map.entry("v1/ServiceAccount", ServiceAccount.class),
          Map.entry("apps/v1/StatefulSet", StatefulSet.class),
          Map.entry("networking.k8s.io/v1/NetworkPolicy", NetworkPolicy.class),
          Map.entry("policy/v1/PodDisruptionBudget", PodDisruptionBudget.class),
          Map.entry("rbac.authorization.k8s.io/v1/Role", Role.class),
          Map.entry("rbac.authorization.k8s.io/v1/RoleBinding", RoleBinding.class),
          Map.entry("monitoring.coreos.com/v1/PrometheusRule", PrometheusRule.class),
          Map.entry("monitoring.coreos.com/v1/ServiceMonitor", ServiceMonitor.class));

  /** Refuses a field that a kind does not have, which the classes would otherwise keep. */
  private static final ObjectMapper STRICT =
      YAMLMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .annotationIntrospector(
              new JacksonAnnotationIntrospector() {
                @Override
                public Boolean hasAnySetter(MapperConfig<?> config, Annotated member) {
                  return false;
                }
              })
          .build();

  /** Ways to use the chart. */
  private enum Use {
    PLAIN(chart -> chart),
    SECURED(
        chart ->
            chart
                .set("tls.secretName", "tls")
                .set("peerTls.secretName", "peers")
                .set("auth.secretName", "principals")
                .set("config.session\\.ttl-min-millis", "2000")
                .set("javaOptions", "-Xmx256m")
                .set("antiAffinity", "soft")),
    WATCHED(
        chart ->
            chart
                .set("monitoring.serviceMonitor", "true")
                .set("monitoring.rules", "true")
                .set("monitoring.dashboard", "true")
                .set("monitoring.documents", "https://example.org/")
                .set("monitoring.tokenSecretName", "prometheus")
                .set("config.peer.trust-network", "true")
                .set("tls.secretName", "tls")
                .set("auth.secretName", "principals"));

    private final UnaryOperator<TemplateCommand> values;

    Use(UnaryOperator<TemplateCommand> values) {
      this.values = values;
    }

    Map<String, Object> objects() throws IOException {
      return ChartTest.objects(values.apply(template(CHART, "shop", "locks")));
    }

    Container peer() throws IOException {
      return ChartTest.peer(objects());
    }
  }

  private static TemplateCommand template(Path chart, String namespace, String release) {
    return withoutValues(chart, namespace, release)
        .set("networkPolicy.clients[0].podSelector.matchLabels.app", "shop");
  }

  /** Takes values as {@code KEY=VALUE}, separated by spaces. */
  private static TemplateCommand withOnly(String values) {
    TemplateCommand template = withoutValues(CHART, "shop", "locks");
    for (String value : values.split(" ", -1)) {
      template.set(value.split("=", -1)[0], value.split("=", -1)[1]);
    }
    return template;
  }

  private static TemplateCommand withoutValues(Path chart, String namespace, String release) {
    return new Helm(chart)
        .template()
        .withName(release)
        .withNamespace(namespace)
        .withKubeVersion("1.31.0");
  }

  private static Map<String, Object> objects(TemplateCommand template) throws IOException {
    String text = template.call();
    Map<String, Object> objects = new HashMap<>();
    try (MappingIterator<JsonNode> documents =
        new YAMLMapper().readerFor(JsonNode.class).readValues(text)) {
      while (documents.hasNext()) {
        JsonNode document = documents.next();
        if (document.isObject()) {
          String kind =
              document.path("apiVersion").asString() + "/" + document.path("kind").asString();
          assertThat(KINDS).containsKey(kind);
          Object known = STRICT.treeToValue(document, KINDS.get(kind));
          String name = document.at("/metadata/name").asString();
          objects.put(document.path("kind").asString() + " " + name, known);
        }
      }
    }
    return objects;
  }

  private static Container peer(Map<String, Object> objects) {
    StatefulSet set = (StatefulSet) objects.get("StatefulSet locks-holdfast");
    return set.getSpec().getTemplate().getSpec().getContainers().get(0);
  }

  @ParameterizedTest
  @CsvSource({
    "1Gi, 768Mi",
    "null, 768Mi",
    "512Mi, 512Mi",
    "0.5Gi, 0.5Gi",
    "800M, 800M",
    "600000000, 600000000"
  })
  void aPeerRequestsTheMemoryOfAFullStateWithinItsLimit(String limit, String request)
      throws IOException {
    Container peer =
        peer(objects(template(CHART, "shop", "locks").set("resources.limits.memory", limit)));

    assertThat(peer.getResources().getRequests().get("memory")).hasToString(request);
  }

  @ParameterizedTest
  @CsvSource({
    "auth.secretName=principals peerTls.secretName=peers, true",
    "networkPolicy.clients[0].ipBlock.cidr=10.0.0.0/8, false",
    "config.auth.enabled=false, false",
    "config.auth\\.enabled=false networkPolicy.enabled=false, false"
  })
  void eachChoiceOfAccessReachesThePeer(String values, boolean authenticates) throws IOException {
    assertThat(peer(objects(withOnly(values))).getArgs())
        .filteredOn(argument -> argument.startsWith("--set=auth.enabled"))
        .containsExactly("--set=auth.enabled=" + authenticates);
  }

  @ParameterizedTest
  @CsvSource({
    "replicas=3, would be an administrator",
    "tls.secretName=tls, would be an administrator",
    "networkPolicy.clients[0].ipBlock.cidr=10.0.0.0/8 networkPolicy.enabled=false, would be an administrator",
    "auth.secretName=a config.auth.enabled=false, would turn off the authentication",
    "auth.secretName=a, could bypass authentication",
    "auth.secretName=a config.peer.trust-network=false, could bypass authentication",
    "config.auth.enabled=true, could bypass authentication",
    "config.auth.enabled=false config.tls.client-certificates=required, could bypass authentication",
    "auth.secretName=a peerTls.secretName=b monitoring.serviceMonitor=true, monitoring.tokenSecretName",
    "auth.secretName=a peerTls.secretName=b monitoring.serviceMonitor=true monitoring.tokenSecretName=a, a token of its own"
  })
  void nobodyBecomesAnAdministratorByDefault(String values, String refusal) {
    assertThatThrownBy(withOnly(values)::call).hasMessageContaining(refusal);
  }

  @ParameterizedTest
  @CsvSource({
    "auth.secretName=a config.peer.trust-network=true, 1",
    "auth.secretName=a config.peer\\.trust-network=true, 1",
    "auth.secretName=a peerTls.secretName=b, 0",
    "config.auth.enabled=false, 1"
  })
  void thePeerTrustsTheNetworkOnlyWithoutPeerTls(String values, int times) throws IOException {
    assertThat(peer(objects(withOnly(values))).getArgs())
        .filteredOn("--set=peer.trust-network=true"::equals)
        .hasSize(times);
  }

  @Test
  void prometheusGetsItsOwnToken() throws IOException {
    ServiceMonitor monitor =
        (ServiceMonitor) Use.WATCHED.objects().get("ServiceMonitor locks-holdfast");
    assertThat(
            monitor.getSpec().getEndpoints().get(0).getAuthorization().getCredentials().getName())
        .isEqualTo("prometheus");
  }

  @Test
  void theAlertForAnAbsentClusterHasItsNamespace() throws IOException {
    PrometheusRule rules =
        (PrometheusRule) Use.WATCHED.objects().get("PrometheusRule locks-holdfast");
    assertThat(rules.getSpec().getGroups().get(1).getRules())
        .singleElement()
        .satisfies(rule -> assertThat(rule.getLabels()).containsEntry("namespace", "shop"));
  }

  @Test
  void helmFindsNothingToMend() {
    LintResult result = new Helm(CHART).lint().strict().quiet().call();
    assertThat(result.isFailed()).as("%s", result.getMessages()).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void kubernetesKnowsEveryField(Use use) throws IOException {
    assertThat(use.objects())
        .containsKeys(
            "StatefulSet locks-holdfast",
            "Service locks-holdfast",
            "Service locks-holdfast-peers",
            "PodDisruptionBudget locks-holdfast",
            "NetworkPolicy locks-holdfast");
  }

  @ParameterizedTest
  @EnumSource
  void thePeerUnderstandsItsArguments(Use use) throws IOException {
    List<String> arguments = use.peer().getArgs();
    assertThat(arguments.get(0)).isEqualTo("pod");
    new CommandLine(Main.class).parseArgs(arguments.toArray(String[]::new));
  }

  @Test
  void peersFindEachOtherBeforeAnyIsReady() throws IOException {
    Map<String, Object> objects = Use.PLAIN.objects();
    Service names = (Service) objects.get("Service locks-holdfast-peers");
    StatefulSet set = (StatefulSet) objects.get("StatefulSet locks-holdfast");
    assertThat(names.getSpec().getPublishNotReadyAddresses()).isTrue();
    assertThat(names.getSpec().getClusterIP()).isEqualTo("None");
    assertThat(set.getSpec().getPodManagementPolicy()).isEqualTo("Parallel");
    assertThat(set.getSpec().getServiceName()).isEqualTo(names.getMetadata().getName());
    assertThat(names.getSpec().getSelector())
        .isEqualTo(set.getSpec().getSelector().getMatchLabels());
  }

  @Test
  void aRolloutWaitsUntilTheNextPodCanStop() throws IOException {
    assertThat(Use.PLAIN.peer().getReadinessProbe().getHttpGet().getPath())
        .isEqualTo("/health/ready?rollout=true");
    for (Map.Entry<String, Integer> pause : Map.of("null", 15, "0", 0, "40", 40).entrySet()) {
      TemplateCommand chart =
          template(CHART, "shop", "locks").set("minReadySeconds", pause.getKey());
      StatefulSet set = (StatefulSet) objects(chart).get("StatefulSet locks-holdfast");
      assertThat(set.getSpec().getMinReadySeconds()).isEqualTo(pause.getValue());
    }
  }

  @Test
  void aDeletedPodServesUntilTheServiceHasDroppedIt() throws IOException {
    assertThat(Use.PLAIN.peer().getLifecycle().getPreStop().getExec().getCommand())
        .containsExactly("sleep", "2");
  }

  @Test
  void aPeerListensBeforeItsNameLeadsToIt() throws IOException {
    assertThat(Use.PLAIN.peer().getArgs()).contains("--set=peer.bind-host=0.0.0.0");
  }

  @Test
  void withoutAStatefulSetToLookAtPeersHealAndKeepTheirMaximumTtl() throws Exception {
    Container peer = Use.PLAIN.peer();
    assertThat(peer.getArgs()).noneMatch(it -> it.contains("data.heal") || it.contains("session."));

    Map<String, String> environment = new HashMap<>();
    for (EnvVar variable : peer.getEnv()) {
      environment.put(variable.getName(), String.valueOf(variable.getValue()));
    }
    List<String> own = List.of("peer.id=1", "cluster.peers=1=localhost:1:2", "data.dir=unused");
    Config config = Config.load(new ConfigSources(Optional.empty(), environment, own));
    assertThat(config.get(ConfigKeys.DATA_HEAL)).isTrue();
    assertThat(config.get(ConfigKeys.SESSION_TTL_MAX_INHERIT)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"config.data\\.heal", "config.data.heal"})
  void keysMayBeNestedOrHaveDots(String key) throws IOException {
    assertThat(peer(objects(template(CHART, "shop", "locks").set(key, "false"))).getArgs())
        .filteredOn(argument -> argument.startsWith("--set=data"))
        .containsExactly("--set=data.heal=false");
  }

  @Test
  void aRestoreIsRequestedWithoutReplacingThePods() throws IOException {
    TemplateCommand restore =
        template(CHART, "shop", "locks")
            .set("restore.number", "20261229")
            .set("restore.from", "volume")
            .set("restore.pod", "2");
    StatefulSet before = (StatefulSet) Use.PLAIN.objects().get("StatefulSet locks-holdfast");
    StatefulSet after = (StatefulSet) objects(restore).get("StatefulSet locks-holdfast");

    assertThat(before.getMetadata().getAnnotations()).doesNotContainKey("holdfast.io/restore");
    assertThat(after.getSpec()).isEqualTo(before.getSpec());
    assertThat(after.getMetadata().getAnnotations())
        .containsEntry("holdfast.io/restore", "20261229")
        .containsEntry("holdfast.io/restore-from", "volume")
        .containsEntry("holdfast.io/restore-pod", "2");
  }

  @ParameterizedTest
  @CsvSource({"restore.number, monday", "restore.from, disk", "restore.pod, first"})
  void aWrongRestoreValueIsRefused(String key, String value) {
    TemplateCommand restore =
        template(CHART, "shop", "locks").set("restore.number", "1").set(key, value);
    assertThatThrownBy(restore::call).hasMessageContaining(key + " is " + value);
  }

  @Test
  void anUpgradeKeepsTheDefaultsThatTheClusterHas(@TempDir Path chart) throws IOException {
    Files.createDirectory(chart.resolve("templates"));
    for (String file : List.of("Chart.yaml", "templates/_upgrade.tpl")) {
      Files.copy(CHART.resolve(file), chart.resolve(file));
    }
    Files.writeString(
        chart.resolve("templates/decision.yaml"),
        """
        {{- $old := dict "metadata" (dict "name" "old") }}
        {{- $new := dict "metadata" (dict "annotations" (dict "holdfast.io/defaults" "1")) }}
        old: <{{ include "holdfast.defaultsOf" $old }}>
        new: <{{ include "holdfast.defaultsOf" $new }}>
        unknown: <{{ include "holdfast.defaultsOf" dict }}>
        """);

    assertThat(template(chart, "shop", "locks").call())
        .contains("old: <>", "new: <1>", "unknown: <inherit>");
  }

  @Test
  void largeNumbersOfAValuesFileKeepTheirDigits(@TempDir Path folder) throws IOException {
    Path values =
        Files.writeString(
            folder.resolve("values.yaml"),
            """
            image: {tag: 20261226}
            config: {snapshot.log-bytes: 67108864, fraction: 0.25, metrics.enabled: false, log.level: debug}
            """);

    Container peer = peer(objects(template(CHART, "shop", "locks").withValuesFile(values)));

    assertThat(peer.getImage()).endsWith(":20261226");
    assertThat(peer.getArgs())
        .contains(
            "--set=snapshot.log-bytes=67108864",
            "--set=fraction=0.25",
            "--set=metrics.enabled=false",
            "--set=log.level=debug");
  }

  @ParameterizedTest
  @CsvSource({
    "image.tag, 1, Never",
    "image.repository, registry.example/holdfast, IfNotPresent",
    "image.pullPolicy, Always, Always"
  })
  void theDefaultImageIsPulledOnlyOnRequest(String key, String value, String policy)
      throws IOException {
    Container peer = peer(objects(template(CHART, "shop", "locks").set(key, value)));

    assertThat(peer.getImagePullPolicy()).isEqualTo(policy);
  }

  @Test
  void eachReleaseIsAPrometheusJobOfItsOwn() throws IOException {
    assertThat(
            List.of(
                job("shop", "locks"),
                job("staging", "locks"),
                job("shop", "eu-locks"),
                job("shop-eu", "locks")))
        .doesNotHaveDuplicates()
        .allMatch(job -> job.startsWith("holdfast"));
  }

  private static String job(String namespace, String release) throws IOException {
    TemplateCommand template =
        template(CHART, namespace, release).set("monitoring.serviceMonitor", "true");
    ServiceMonitor monitor =
        (ServiceMonitor) objects(template).get("ServiceMonitor " + release + "-holdfast");
    var relabeling = monitor.getSpec().getEndpoints().get(0).getRelabelings().get(0);
    assertThat(relabeling.getTargetLabel()).isEqualTo("job");
    return relabeling.getReplacement();
  }

  /** try-kubernetes checks that an upgrade finds the ready pods. */
  @ParameterizedTest
  @CsvSource({
    "3, 3, 0 1 2,",
    "3, 3, 1 2, pod-0",
    "3, 3, 0 2, pod-1",
    "3, 3, 0 1,", // as after an upgrade to a bad image
    "3, 3, '',",
    "3, 5, 1 2, pod-0",
    "5, 5, 1 2 3 4,",
    "5, 5, 2 3 4, 'pod-0, pod-1'",
    "5, 3, 0 1 2 3 4,",
    "5, 3, 1 2 3 4, pod-0",
    "5, 3, 0 1 2, 'pod-3, pod-4'",
    "4, 4, 1 2 3, pod-0",
    "2, 2, 0 1,",
    "1, 1, 0,",
    "3, 0, 1 2,"
  })
  void anUpgradeIsRefusedIfItWouldTakeTheMajorityAway(
      int running, int wanted, String ready, String missing, @TempDir Path chart)
      throws IOException {
    Files.createDirectory(chart.resolve("templates"));
    for (String file : List.of("Chart.yaml", "templates/_upgrade.tpl")) {
      Files.copy(CHART.resolve(file), chart.resolve(file));
    }
    Files.writeString(
        chart.resolve("templates/decision.yaml"),
        """
        {{- include "holdfast.keepMajority" (dict "name" "pod" "revision" 7 "running" %d "wanted" %d "ready" (list %s)) }}
        kind: Allowed
        """
            .formatted(running, wanted, ready));
    TemplateCommand upgrade = template(chart, "shop", "locks");

    if (missing == null) {
      assertThat(upgrade.call()).contains("kind: Allowed");
    } else {
      assertThatThrownBy(upgrade::call)
          .hasMessageContainingAll("Not ready: " + missing + ".", "uncheckedRevision=7");
    }
  }

  @Test
  void alertsLeadToTheirPagesWhereTheyAreServed() throws IOException {
    PrometheusRule rules =
        (PrometheusRule) Use.WATCHED.objects().get("PrometheusRule locks-holdfast");
    assertThat(rules.getSpec().getGroups().get(0).getRules())
        .isNotEmpty()
        .allSatisfy(
            rule ->
                assertThat(rule.getAnnotations().get("runbook_url"))
                    .startsWith("https://example.org/docs/monitoring.md#"));
  }

  @Test
  void theRulesNoticeThatAllPeersAreGoneIfTheirJobIsKnown() throws IOException {
    assertThat(absenceRules("serviceMonitor", "true"))
        .containsExactly("absent(up{job=\"holdfast-shop.locks\"})");
    assertThat(absenceRules("job", "holdfast-own", "absentAlert", "null"))
        .containsExactly("absent(up{job=\"holdfast-own\"})");
    assertThat(absenceRules("serviceMonitor", "true", "absentAlert", "false")).isEmpty();
    assertThat(absenceRules()).isEmpty();
  }

  private static List<String> absenceRules(String... keysAndValues) throws IOException {
    TemplateCommand template = template(CHART, "shop", "locks").set("monitoring.rules", "true");
    for (int at = 0; at < keysAndValues.length; at += 2) {
      template.set("monitoring." + keysAndValues[at], keysAndValues[at + 1]);
    }
    PrometheusRule rules = (PrometheusRule) objects(template).get("PrometheusRule locks-holdfast");
    return rules.getSpec().getGroups().stream()
        .flatMap(group -> group.getRules().stream())
        .filter(rule -> rule.getAlert().equals("HoldfastClusterAbsent"))
        .map(rule -> rule.getExpr().getStrVal())
        .toList();
  }

  @Test
  void alertsLeadToTheManualsSiteIfItIsServed() throws IOException {
    TemplateCommand template =
        template(CHART, "shop", "locks")
            .set("monitoring.rules", "true")
            .set("monitoring.manual", "https://example.org/manual/");

    assertThat(template.call())
        .contains("runbook_url: https://example.org/manual/monitoring.html#holdfastnoleader")
        .doesNotContain("monitoring.md#");
  }

  @Test
  void theRootOfTheContainerIsReadOnlyAndThePeerHasNoPrivilege() throws IOException {
    var security = Use.PLAIN.peer().getSecurityContext();
    assertThat(security.getReadOnlyRootFilesystem()).isTrue();
    assertThat(security.getAllowPrivilegeEscalation()).isFalse();
    assertThat(security.getCapabilities().getDrop()).isEqualTo(List.of("ALL"));
    assertThat(Optional.ofNullable(security.getCapabilities().getAdd()).orElse(List.of()))
        .isEqualTo(List.of());
  }
}
