package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Event;
import io.holdfast.client.Force;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LockChange;
import io.holdfast.client.NotHolderException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A forced release revokes at once, and lets nobody else in while the work may still run. */
class ForcedReleaseTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MOMENT = Duration.ofMillis(100);

  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient holder = holdfast.newClient();
  private final HoldfastClient rival = holdfast.newClient();

  private boolean isFree() throws InterruptedException {
    return rival.reads().lock("x").holders().isEmpty();
  }

  @Test
  void aHolderThatIsCutOffLosesItsLeaseBeforeTheNextGrant() throws Exception {
    Lease lease = holder.lock("x").acquire();
    CompletableFuture<Boolean> overlaps =
        rival.lock("x").acquireAsync().thenApply(next -> lease.isValid());
    holdfast.cutOff(holder);

    assertThat(rival.forceRelease("x", Force.ALL))
        .isEqualTo(new Force.Result(1, lease.sessionTtl()));

    assertThat(lease.isValid()).isTrue();
    assertThat(rival.check("x", lease.token())).isFalse();
    holdfast.advance(lease.sessionTtl().plus(MOMENT));
    assertThat(overlaps).isCompletedWithValue(false);
  }

  @Test
  void noReleaseCloseOrSecondForceMovesTheEndOfTheDelay() throws Exception {
    Lease lease = holder.lock("x").acquire();
    Duration ttl = lease.sessionTtl();
    rival.forceRelease("x");
    holdfast.advance(SECOND);
    assertThat(lease.isValid()).isFalse();

    lease.close();
    holder.close();
    assertThat(rival.forceRelease("x", Force.ALL)).isEqualTo(new Force.Result(0, ttl));

    holdfast.advance(ttl.minus(SECOND).minus(MOMENT));
    assertThat(isFree()).isFalse();
    holdfast.advance(MOMENT.multipliedBy(2));
    assertThat(isFree()).isTrue();
  }

  @Test
  void theEndOfScopedWorkEndsTheDelayAndItsOwnReleaseDoesNot() throws Exception {
    assertThatThrownBy(
            () ->
                holder
                    .lock("x")
                    .run(
                        SECOND,
                        lease -> {
                          rival.forceRelease("x");
                          holdfast.advance(SECOND);
                          lease.close();
                          holdfast.advance(SECOND);
                          assertThat(isFree()).isFalse();
                        }))
        .isInstanceOf(LeaseLostException.class);

    assertThat(isFree()).isTrue();
  }

  @Test
  void theDelayLastsUntilTheWorkOfEveryShareHasEnded() throws Exception {
    Lease lease = holder.lock("x").acquire();
    Lease share = lease.share();
    rival.forceRelease("x");
    holdfast.advance(SECOND);

    assertThatThrownBy(() -> lease.finish(Duration.ZERO)).isInstanceOf(LeaseLostException.class);
    assertThatThrownBy(() -> lease.finish(Duration.ZERO)).isInstanceOf(LeaseLostException.class);
    assertThat(isFree()).isFalse();
    assertThatThrownBy(() -> share.finish(Duration.ZERO)).isInstanceOf(LeaseLostException.class);
    assertThat(isFree()).isTrue();
  }

  @Test
  void nowEndsAnEarlierDelayAndWatchesSeeBothSteps() throws Exception {
    Lease lease = holder.lock("x").acquire();
    List<LockChange> seen = new ArrayList<>();
    var unused = rival.watch("x", seen::add);
    holdfast.advance(MOMENT);
    rival.forceRelease("x");

    assertThat(rival.forceRelease("x", Force.ALL.now()))
        .isEqualTo(new Force.Result(1, Duration.ZERO));

    assertThat(isFree()).isTrue();
    holdfast.advance(MOMENT);
    assertThat(seen)
        .extracting(LockChange::type)
        .containsExactly(LockChange.Type.FORCED, LockChange.Type.RELEASED);
    assertThat(seen.get(1).cause()).isEqualTo(Optional.of(Event.Cause.DELAY_ENDED));
    assertThat(seen.get(1).token()).isEqualTo(lease.token());
  }

  @Test
  void aRevokedHolderDoesNotLead() throws Exception {
    holder.lock("x").acquire();
    assertThat(rival.election("x").leader()).isPresent();

    rival.forceRelease("x");

    assertThat(rival.election("x").leader()).isEmpty();
  }

  @Test
  void aKeptLockIsFreeAtOnce() throws Exception {
    holder.lock("x").acquire().release(Duration.ofHours(1));

    assertThat(rival.forceRelease("x", Force.ALL)).isEqualTo(new Force.Result(1, Duration.ZERO));
    assertThat(isFree()).isTrue();
  }

  @Test
  void aTokenNeverRevokesTheSuccessor() throws Exception {
    Lease first = holder.lock("x").acquire();
    first.release();
    Lease second = holder.lock("x").acquire();

    assertThatThrownBy(() -> rival.forceRelease("x", Force.token(first.token())))
        .isInstanceOf(NotHolderException.class)
        .hasMessageContaining("nothing was revoked");
    assertThat(rival.check("x", second.token())).isTrue();
    assertThat(rival.forceRelease("x", Force.token(second.token())).holds()).isEqualTo(1);
  }
}
