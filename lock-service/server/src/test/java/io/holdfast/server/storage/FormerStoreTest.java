package io.holdfast.server.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryType;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.BootstrapMode;
import io.holdfast.raft.core.CoreSettings;
import io.holdfast.raft.core.ListedAddresses;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.core.Ready;
import io.holdfast.raft.core.ReplicationLimits;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.spi.LogStorage;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The data directory of the program before clusters and stores had identities: a single peer that
 * granted the lock "orders/42" three times.
 */
class FormerStoreTest {
  private static final PeerId SELF = new PeerId(1);
  private static final long MILLI = 1_000_000;

  @TempDir Path directory;
  private StorageSettings settings;

  @BeforeEach
  void unpack() throws Exception {
    settings = new StorageSettings(directory, "orders", SELF);
    try (InputStream stored = FormerStoreTest.class.getResourceAsStream("former-store.zip");
        ZipInputStream zip = new ZipInputStream(Objects.requireNonNull(stored))) {
      for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
        Files.write(directory.resolve(file.getName()), zip.readAllBytes());
      }
    }
  }

  private LogStorage.Recovered recovered() {
    try (MapDbLogStorage storage = MapDbLogStorage.open(settings)) {
      return storage.recover();
    }
  }

  @Test
  void itsTokensGoOn() {
    LockStateMachine machine = new LockStateMachine();
    long lastToken = 0;
    for (Entry entry : recovered().entries()) {
      if (entry.type() == EntryType.COMMAND
          && machine.apply(entry.id(), entry.payload()) instanceof CommandResult.Granted granted) {
        lastToken = granted.token().value();
      }
    }
    assertThat(lastToken).isEqualTo(3);
  }

  @Test
  void itsClusterGetsAnIdentityWhenEveryMemberKnowsHow() {
    LogStorage.Recovered found = recovered();
    assertThat(found.hardState().store()).isZero();
    Configuration members = Configuration.ofVoters(List.of(new Member(SELF, "a:1", "a:2")));
    RaftCore core =
        new RaftCore(
            new CoreSettings(
                SELF,
                members,
                Timing.DEFAULT,
                ReplicationLimits.DEFAULT,
                0,
                1,
                false,
                ListedAddresses.NONE,
                BootstrapMode.FROM_EMPTY_LOG),
            found,
            new Random(1),
            0);
    for (long millis = 0; millis < 2_000; millis += 10) {
      core.observeTime(millis * MILLI);
      core.tick();
      Ready ready = core.takeReady();
      if (ready.batch() != null) {
        core.durable(ready.batch().number());
      }
      core.applied(core.applicableIndex());
    }
    assertThat(core.configuration().founding()).isPositive();
    assertThat(core.configuration().names(SELF, 0)).isTrue();
    assertThat(core.isLeaderReady()).isTrue();
  }
}
