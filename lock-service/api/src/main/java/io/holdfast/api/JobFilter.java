package io.holdfast.api;

import java.util.Locale;

/**
 * Which jobs a list has, with their histories.
 *
 * @param state {@link #ALL}, {@link #TROUBLE} or the wire name of a {@link JobState}
 * @param search what names must contain, in any case; empty for all
 * @param counts whether the reply also counts the jobs in each state
 */
public record JobFilter(String state, String search, boolean counts) {
  public static final String ALL = "all";
  public static final String TROUBLE = "trouble";

  /** The jobs that one request looks at, so that the peer's event loop is not held up. */
  public static final int LOOKED_AT_MAX = 20_000;

  public JobFilter {
    if (!state.equals(ALL) && !state.equals(TROUBLE) && !WireNames.JOB_STATES.containsKey(state)) {
      throw new InvalidFieldException(
          "state",
          "must be all, trouble or one of " + String.join(", ", WireNames.JOB_STATES.keySet()));
    }
  }

  public boolean matches(String name) {
    return search.isEmpty()
        || name.toLowerCase(Locale.ROOT).contains(search.toLowerCase(Locale.ROOT));
  }

  public boolean matches(JobState found) {
    return state.equals(ALL)
        || (state.equals(TROUBLE) ? found.isTrouble() : WireNames.JOB_STATES.get(state) == found);
  }
}
