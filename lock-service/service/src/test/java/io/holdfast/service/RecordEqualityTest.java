package io.holdfast.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.FencingToken;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockName;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.PeerId;
import io.holdfast.service.admission.PeerState;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The records whose {@code equals} is written out. Each pair differs in every component. */
class RecordEqualityTest {
  static Stream<Arguments> pairs() {
    return Stream.of(
        Arguments.of(new PeerId(1), new PeerId(2)),
        Arguments.of(new EntryId(1, 2), new EntryId(3, 4)),
        Arguments.of(new FencingToken(1), new FencingToken(2)),
        Arguments.of(LockName.of("a"), LockName.of("b")),
        Arguments.of(
            new HoldRef(LockName.of("a"), new FencingToken(1)),
            new HoldRef(LockName.of("b"), new FencingToken(2))),
        Arguments.of(
            new PeerState(true, true, "leads", Optional.empty()),
            new PeerState(false, false, "is stopping", Optional.of("disk space"))));
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void everyComponentCounts(Record one, Record other) throws ReflectiveOperationException {
    RecordComponent[] components = one.getClass().getRecordComponents();
    Constructor<?> canonical =
        one.getClass()
            .getConstructor(
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
    Object[] values = new Object[components.length];
    for (int at = 0; at < values.length; at++) {
      values[at] = components[at].getAccessor().invoke(one);
    }
    assertThat(canonical.newInstance(values)).isEqualTo(one).hasSameHashCodeAs(one);

    for (int at = 0; at < values.length; at++) {
      Object[] changed = values.clone();
      changed[at] = components[at].getAccessor().invoke(other);
      assertThat(canonical.newInstance(changed)).as(components[at].getName()).isNotEqualTo(one);
    }
  }
}
