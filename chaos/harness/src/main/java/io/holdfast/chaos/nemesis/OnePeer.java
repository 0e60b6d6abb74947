package io.holdfast.chaos.nemesis;

import java.io.IOException;
import java.util.Optional;

/**
 * A fault of a single peer, by a nemesis that does not {@linkplain Scope#reservesTargets reserve}
 * its target.
 *
 * @param peer its number, or {@link #EACH_IN_TURN}
 */
public record OnePeer(int peer, Nemesis.Injection made) implements Nemesis.Injection {
  /** The fault hits one peer after the other. */
  public static final int EACH_IN_TURN = 0;

  @Override
  public String description() {
    return made.description();
  }

  @Override
  public boolean sparesMajority() {
    return made.sparesMajority();
  }

  @Override
  public Optional<String> harmlessWhy() {
    return made.harmlessWhy();
  }

  @Override
  public String verify() throws NemesisException, IOException, InterruptedException {
    return made.verify();
  }

  @Override
  public void heal() throws IOException, InterruptedException {
    made.heal();
  }
}
