package io.holdfast.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;

/**
 * The application is live and ready only while its peer is. The peer is asked on each probe:
 * publishing its changes as events would overwrite the application's own.
 */
final class PeerAvailability extends ApplicationAvailabilityBean {
  private final LocalPeer peer;

  PeerAvailability(LocalPeer peer) {
    this.peer = peer;
  }

  @Override
  public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(
      Class<S> type) {
    AvailabilityChangeEvent<S> own = super.getLastChangeEvent(type);
    AvailabilityState state = own == null ? null : own.getState();
    if (state == LivenessState.CORRECT && !peer.isLive()) {
      return new AvailabilityChangeEvent<>(this, type.cast(LivenessState.BROKEN));
    }
    if (state == ReadinessState.ACCEPTING_TRAFFIC && !peer.isReady()) {
      return new AvailabilityChangeEvent<>(this, type.cast(ReadinessState.REFUSING_TRAFFIC));
    }
    return own;
  }
}
