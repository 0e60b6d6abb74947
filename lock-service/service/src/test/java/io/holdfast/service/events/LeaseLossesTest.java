package io.holdfast.service.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Event;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Holder;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.FreeCause;
import io.holdfast.locks.command.LockName;
import io.holdfast.raft.PeerId;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.settings.Authority;
import io.holdfast.service.settings.Batch;
import io.holdfast.service.settings.LeaseLoss;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LeaseLossesTest {
  private final List<LeaseLoss> reported = new ArrayList<>();
  private final List<LeaseLoss.Omitted> omitted = new ArrayList<>();
  private final PeerContext context =
      new PeerContext(
          new PeerId(1),
          PeerServiceSettings.DEFAULT.withAuthority(new Trail(), 100),
          new LockStateMachine(),
          new Random(1),
          Batch.Sizes.DEFAULT);
  private final LeaseLosses losses = new LeaseLosses(context, false);
  private long index;

  private final class Trail implements Authority {
    @Override
    public Reply.Failed refusal(String principal, Request request) {
      return null;
    }

    @Override
    public boolean isAdministrator(String principal) {
      return false;
    }

    @Override
    public void lockTaken(
        LockName lock, Holder holder, String principal, long at, boolean replayed) {}

    @Override
    public void leasesLost(LeaseLoss loss) {
      reported.add(loss);
    }

    @Override
    public void leasesOmitted(LeaseLoss.Omitted count) {
      omitted.add(count);
    }
  }

  @Test
  void anExpiryIsOneRecordForAllHoldsOfItsSession() {
    lose("billing", "", 3, FreeCause.EXPIRED);
    lose("billing", "", 1, FreeCause.HOLD_EXPIRED);

    assertThat(reported)
        .extracting(LeaseLoss::cause)
        .containsExactly(Event.Cause.SESSION_EXPIRED, Event.Cause.MAX_HOLD);
    assertThat(reported.get(0).holds()).hasSize(3);
  }

  @Test
  void theEndOfAKeptHoldIsNoLoss() {
    Holder kept =
        new Holder(
            9,
            "main",
            new FencingToken(1),
            AcquireMode.exclusive(),
            1,
            true,
            0,
            "",
            false,
            0,
            false);
    LockEvent.Client keeper = new LockEvent.Client("web", "", "");
    losses.lost(new LockEvent.Freed(0, LockName.of("a"), kept, FreeCause.HOLD_EXPIRED, keeper));
    lose("billing", "", 1, FreeCause.EXPIRED);

    assertThat(reported).extracting(LeaseLoss::cause).containsExactly(Event.Cause.SESSION_EXPIRED);
  }

  @Test
  void oneClientCannotHideTheLossesOfOthers() {
    lose("careless", "", 10_000, FreeCause.EXPIRED);
    lose("", "10.0.0.1", 10_000, FreeCause.EXPIRED);
    lose("", "10.0.0.2", 1, FreeCause.EXPIRED);
    lose("billing", "", 1, FreeCause.EXPIRED);

    assertThat(reported).extracting(it -> it.holds().size()).containsExactly(500, 500, 1, 1);
  }

  @Test
  void aMassExpiryIsBoundedAndCountedAndTheNextMinuteIsRecordedAgain() {
    for (int host = 0; host < 100_000; host++) {
      lose("", "host-" + host, 1, FreeCause.EXPIRED);
    }
    losses.endIntervalIfDue();
    assertThat(reported).hasSize(2_000);
    assertThat(omitted).isEmpty();

    context.clock().setNow(context.nowNanos() + LeaseLosses.INTERVAL_NANOS);
    losses.endIntervalIfDue();
    lose("", "host-1", 1, FreeCause.EXPIRED);

    assertThat(omitted).containsExactly(new LeaseLoss.Omitted(98_000, 2_001, 100_000, false));
    assertThat(reported).hasSize(2_001);
  }

  private void lose(String principal, String address, int holds, FreeCause cause) {
    index++;
    Holder holder =
        new Holder(
            index,
            "main",
            new FencingToken(1),
            AcquireMode.exclusive(),
            1,
            false,
            0,
            "",
            false,
            0,
            false);
    LockEvent.Client client = new LockEvent.Client("web", principal, address);
    for (int i = 0; i < holds; i++) {
      losses.lost(new LockEvent.Freed(index, LockName.of("lock/" + i), holder, cause, client));
    }
    losses.endEntry();
  }
}
