package io.holdfast.spring.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Lease;
import io.holdfast.client.Session;
import io.holdfast.fixtures.Identity;
import io.holdfast.fixtures.Waits;
import io.holdfast.server.embedded.EmbeddedPeer;
import io.holdfast.spring.HoldfastLock;
import io.holdfast.spring.WhenBusy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** TLS and credentials, against a peer that requires both a certificate and a token. */
@Tag("slow")
class CredentialsTest {
  private static final String TOKEN = "only-for-tests";

  @TempDir private static Path directory;
  private static Identity trusted;
  private static Identity stranger;
  private static String endpoint;
  private static EmbeddedPeer peer;

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
          .withPropertyValues("holdfast.check-at-start=false", "holdfast.request-timeout=1s");

  @BeforeAll
  static void startThePeer() throws Exception {
    trusted = Identity.create(directory, "trusted");
    stranger = Identity.create(directory, "stranger");
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(TOKEN.getBytes(UTF_8));
    Path principals =
        Files.writeString(
            directory.resolve("principals.json"),
            """
            {"principals": [{"name": "jobs", "tokenSha256": ["%s"],
              "permissions": [{"prefix": "", "allow": ["acquire"]},
                              {"prefix": "a", "allow": ["read"]}]}]}
            """
                .formatted(HexFormat.of().formatHex(hash)));
    peer =
        EmbeddedPeer.builder()
            .directory(directory.resolve("peer"))
            .set("tls.enabled", "true")
            .set("tls.certificate-file", trusted.certificateFile().toString())
            .set("tls.key-file", trusted.keyFile().toString())
            .set("tls.client-certificates", "required")
            .set("tls.client-ca-file", trusted.certificateFile().toString())
            .set("auth.enabled", "true")
            .set("auth.principals-file", principals.toString())
            .start();
    endpoint = peer.clientAddress();
  }

  @AfterAll
  static void stopThePeer() {
    peer.close();
  }

  private static void assertRefused(ApplicationContext context) {
    assertThatThrownBy(context.getBean(HoldfastClient.class).reads()::cluster)
        .isInstanceOf(HoldfastException.class);
  }

  private static void awaitAccess(ApplicationContext context) {
    HoldfastClient client = context.getBean(HoldfastClient.class);
    Waits.await("access")
        .ignoreExceptionsInstanceOf(HoldfastException.class)
        .until(() -> client.reads().lock("a").holders().isEmpty());
  }

  static class Unreadable {
    @HoldfastLock(value = "job", waitFor = "0s", whenBusy = WhenBusy.SKIP, keepFor = "10ms")
    public Integer divide(int by) {
      return 1 / by;
    }
  }

  @Test
  void withoutTheReadPermissionAFailureIsNotRememberedForEver() {
    application
        .withBean(Unreadable.class)
        .withPropertyValues(
            "holdfast.endpoints=" + endpoint,
            "holdfast.request-timeout=30s",
            "holdfast.bearer-token=" + TOKEN,
            "holdfast.tls-ca=" + trusted.certificateFile(),
            "holdfast.tls-certificate=" + trusted.certificateFile(),
            "holdfast.tls-key=" + trusted.keyFile())
        .run(
            context -> {
              Unreadable job = context.getBean(Unreadable.class);
              assertThatThrownBy(() -> job.divide(0)).isInstanceOf(ArithmeticException.class);
              try (Session other = context.getBean(HoldfastClient.class).newSession();
                  Lease unused = other.lock("job").acquire()) {
                Waits.await("a skip")
                    .ignoreExceptionsInstanceOf(IllegalStateException.class)
                    .until(() -> job.divide(1) == null);
              }
            });
  }

  @Test
  void theFilesOfTheEnvironmentVariablesAreReadAgain() throws Exception {
    Path token = Files.writeString(directory.resolve("token"), "outdated\n");
    Path ca = Files.copy(stranger.certificateFile(), directory.resolve("ca.pem"));
    Map<String, Object> variables =
        Map.of(
            "HOLDFAST_ENDPOINTS", " " + endpoint + ", ",
            "HOLDFAST_BEARER_TOKEN", "",
            "HOLDFAST_BEARER_TOKEN_FILE", token.toString(),
            "HOLDFAST_TLS_CA", ca.toString(),
            "HOLDFAST_TLS_CERTIFICATE", trusted.certificateFile().toString(),
            "HOLDFAST_TLS_KEY", trusted.keyFile().toString());
    application
        .withInitializer(
            context ->
                context
                    .getEnvironment()
                    .getPropertySources()
                    .addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables)))
        .run(
            context -> {
              assertRefused(context);
              Files.copy(trusted.certificateFile(), ca, REPLACE_EXISTING);
              Files.writeString(token, TOKEN + "\n");
              awaitAccess(context);
            });
  }

  private static SslBundle bundle(Identity identity) {
    return SslBundle.of(
        SslStoreBundle.of(identity.store(), Identity.PASSWORD, trusted.store()),
        SslBundleKey.of(Identity.PASSWORD));
  }

  @Test
  void aReloadedSslBundleAppliesToTheNextConnection() {
    DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry("client", bundle(stranger));
    application
        .withBean(DefaultSslBundleRegistry.class, () -> bundles)
        .withPropertyValues(
            "holdfast.endpoints=" + endpoint,
            "holdfast.bearer-token=" + TOKEN,
            "holdfast.ssl-bundle=client")
        .run(
            context -> {
              assertRefused(context);
              bundles.updateBundle("client", bundle(trusted));
              awaitAccess(context);
            });
  }

  @Test
  void aBlankTlsFileIsRefusedByNameUnlessNothingIsSentInClear() {
    HoldfastClientCustomizer tls = options -> options.tlsFiles(trusted.certificateFile());
    for (String name :
        new String[] {"holdfast.tls-ca", "holdfast.tls-certificate", "holdfast.tls-key"}) {
      ApplicationContextRunner blank =
          application.withPropertyValues("holdfast.endpoints=" + endpoint, name + "= ");
      blank.run(
          context -> assertThat(context).getFailure().hasMessageContainingAll(name, "is blank"));
      blank
          .withBean(HoldfastClientCustomizer.class, () -> tls)
          .run(context -> assertThat(context).hasNotFailed());
      blank
          .withPropertyValues("holdfast.endpoints=in-memory")
          .run(context -> assertThat(context).hasNotFailed());
    }
  }

  @Test
  void thePropertiesDoNotPrintTheToken() {
    application
        .withPropertyValues("holdfast.endpoints=" + endpoint, "holdfast.bearer-token=" + TOKEN)
        .run(
            context ->
                assertThat(context.getBean(HoldfastProperties.class).toString())
                    .contains(endpoint)
                    .doesNotContain(TOKEN));
  }

  @Test
  void wrongFilesStopTheStartByName() {
    Map.of(
            "holdfast.bearer-token-file=" + directory.resolve("missing"), "missing",
            "holdfast.tls-ca=" + trusted.keyFile(), "trusted.key",
            "holdfast.tls-key=" + trusted.keyFile(), "holdfast.tls-certificate")
        .forEach(
            (property, cause) ->
                application
                    .withPropertyValues("holdfast.endpoints=" + endpoint, property)
                    .run(
                        context ->
                            assertThat(context)
                                .getFailure()
                                .hasMessageContainingAll("not configured correctly", cause)));
  }
}
