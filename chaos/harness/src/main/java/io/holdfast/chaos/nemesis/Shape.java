package io.holdfast.chaos.nemesis;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** How long a fault lasts, which peers it hits, and whether another follows during the recovery. */
public enum Shape {
  /** About half the interval between faults. Every fault can have this shape. */
  SPACED,
  /** From a millisecond to a second. */
  BRIEF,
  /** Two to three TTLs, or longer than the service's failure detection. */
  LONG,
  /** A fault of one peer, and a second one of that peer while it recovers. */
  SAME_PEER,
  /** A fault of the leader, and a second one of its successor while the former leader recovers. */
  NEW_LEADER,
  /** Every peer at once. */
  ALL_PEERS;

  /** As in {@code --shapes} and {@code schedule.json}. */
  @JsonValue
  public String title() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Whether it consists of two faults. */
  public boolean isPair() {
    return this == SAME_PEER || this == NEW_LEADER;
  }

  /** Whether such a fault may end before it has a visible effect. */
  public boolean mayBeShort() {
    return this != SPACED && this != LONG;
  }

  /**
   * The shapes with these titles, or every one for {@code all}.
   *
   * @throws IllegalArgumentException if one is unknown; the message begins with "shapes"
   */
  public static Set<Shape> named(List<String> titles) {
    List<String> known = Stream.of(values()).map(Shape::title).toList();
    Set<Shape> shapes = EnumSet.noneOf(Shape.class);
    for (String title : titles) {
      if (title.equals("all")) {
        shapes.addAll(List.of(values()));
      } else if (known.contains(title)) {
        shapes.add(values()[known.indexOf(title)]);
      } else {
        throw new IllegalArgumentException(
            "shapes must be all or some of %s; '%s' is unknown"
                .formatted(String.join(", ", known), title));
      }
    }
    return shapes;
  }
}
