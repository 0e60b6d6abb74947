package io.holdfast.chaos.descriptor;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a descriptor with their types; docs/other-systems.md has their meanings. One that
 * is not given is null, or an empty map. The class that uses a field checks its value.
 */
record Descriptor(
    @Nullable String name,
    @Nullable String system,
    @Nullable Either<String, Query> version,
    @Nullable Either<String, Debian> image,
    @JsonSetter(nulls = Nulls.AS_EMPTY) Map<String, String> files,
    @Nullable Integer peers,
    @Nullable List<String> command,
    @JsonSetter(nulls = Nulls.AS_EMPTY) Map<String, String> environment,
    @JsonSetter(nulls = Nulls.AS_EMPTY) Map<String, String> settings,
    @Nullable Integer port,
    @Nullable Query ready,
    @Nullable Query leader,
    @Nullable Boolean elections,
    @Nullable Failover failsOverAfter,
    @Nullable Either<Boolean, List<String>> mayExit,
    @Nullable String driver,
    @Nullable Freeing freesAfter,
    @Nullable List<String> promises,
    @Nullable List<Either<String, Machine>> hosts,
    @Nullable String shell,
    @Nullable String find,
    @Nullable String start,
    @Nullable String stop,
    @Nullable Either<String, LocalLogs> logs,
    @Nullable List<Integer> peerPorts,
    @JsonSetter(nulls = Nulls.AS_EMPTY) Map<String, Fault> faults,
    @Nullable Integer timeoutSeconds) {

  /** The fields of a {@link Probe}. */
  record Query(
      @Nullable String send,
      @Nullable String http,
      @Nullable String run,
      @Nullable String expect,
      @Nullable Integer port) {
    /** Whether the port accepts connections. */
    static final Query CONNECT = new Query(null, null, null, null, null);

    /** Whether peers that all respond can get different results. */
    boolean judgesResponse() {
      return expect != null || http != null || run != null;
    }
  }

  record Debian(@Nullable List<String> packages) {}

  record Failover(@Nullable Integer seconds) {}

  record Freeing(@Nullable Integer ttls, @Nullable Integer seconds) {}

  record Machine(@Nullable String name, @Nullable String address, @Nullable String endpoint) {}

  record LocalLogs(@Nullable String local) {}

  record Fault(
      @Nullable String on,
      @Nullable String begin,
      @Nullable String verify,
      @Nullable String end,
      @Nullable Boolean endsServers) {}
}
