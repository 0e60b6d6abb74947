package io.holdfast.testcontainers;

import java.util.Locale;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

/**
 * A single Holdfast node. {@link #start()} returns when the node grants locks.
 *
 * <pre>{@code
 * try (HoldfastContainer holdfast = new HoldfastContainer("holdfast/peer")) {
 *   holdfast.start();
 *   try (HoldfastClient client = HoldfastClient.connect(holdfast.getEndpoint())) {
 *     client.lock("orders/42").acquire();
 *   }
 * }
 * }</pre>
 *
 * <p>The image {@code holdfast/peer} is never pulled; {@code docker/build-images.sh peer} builds
 * it. Other names follow Testcontainers' pull policy.
 *
 * <p>With Spring Boot's {@code @ServiceConnection}, the starter's client connects to it.
 */
public class HoldfastContainer extends GenericContainer<HoldfastContainer> {
  /** The client port inside the container. */
  public static final int CLIENT_PORT = 7070;

  /** A container of Holdfast's peer image, under any name. */
  public HoldfastContainer(String image) {
    this(DockerImageName.parse(image));
  }

  /** A container of Holdfast's peer image, under any name. */
  @SuppressWarnings("this-escape")
  public HoldfastContainer(DockerImageName image) {
    super(image);
    if (isLocalBuild(image)) {
      withImagePullPolicy(substituted -> false);
    }
    addExposedPort(CLIENT_PORT);
    addEnv("HOLDFAST_PEER_ID", "1");
    addEnv("HOLDFAST_CLUSTER_PEERS", "1=localhost:7800:" + CLIENT_PORT);
    // As defaults, which a test can override and an older image ignores.
    addEnv("DEFAULT_HOLDFAST_CLUSTER_AUTO_INIT", "true");
    addEnv("DEFAULT_HOLDFAST_AUTH_ENABLED", "false");
    setWaitStrategy(new UntilReady());
  }

  /** On Docker Hub, the name of the locally built image is not ours. */
  static boolean isLocalBuild(DockerImageName image) {
    return image.getUnversionedPart().matches("(docker\\.io/)?holdfast/peer");
  }

  /**
   * Sets a configuration key of the node, such as {@code session.ttl-min-millis}. A wrong key or
   * value fails {@link #start()} with the node's explanation.
   */
  public HoldfastContainer withSetting(String key, String value) {
    return withEnv("HOLDFAST_" + key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"), value);
  }

  /** {@code host:port} of the mapped client port, which also serves HTTP and the console. */
  public String getEndpoint() {
    String host = getHost();
    boolean bareIpv6 = host.contains(":") && !host.startsWith("[");
    return (bareIpv6 ? "[" + host + "]" : host) + ":" + getMappedPort(CLIENT_PORT);
  }
}
