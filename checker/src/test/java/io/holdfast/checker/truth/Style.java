package io.holdfast.checker.truth;

import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** How a program records results. */
@SuppressWarnings("ImmutableEnumChecker") // booleans, numbers and strings
enum Style {
  /** As the type or outcome, {@code ok} or {@code fail}. */
  STATUS(null, null),
  /** The same, and the completion repeats the input, as in Jepsen. */
  ECHOES(null, null),
  BOOLEANS(true, false),
  /** As 1 and 0. Counts, tokens and permits are bare numbers. */
  NUMBERS(1L, 0L),
  WORDS("ok", "failed"),
  /** As Java's collections do: a write returns the value that it replaced. */
  PREVIOUS(true, false),
  /** The same, and a cas and a counter's update return what they found. */
  FOUND(true, false),
  /** Every update of a counter returns the new count, and a lock the permits or holds left. */
  COUNTS(null, null),
  /** An update that takes effect returns the service's revision. */
  REVISIONS(null, null),
  /** As in C: an update that takes effect returns 0. */
  CODES(null, null);

  /** A completion. */
  record Answer(boolean isFailure, @Nullable Object value) {}

  private final @Nullable Object yes;
  private final @Nullable Object no;

  Style(@Nullable Object yes, @Nullable Object no) {
    this.yes = yes;
    this.no = no;
  }

  @Nullable Object input(String model, Call call) {
    return this == NUMBERS && call.input() instanceof Map<?, ?> lock && !model.equals("rw-lock")
        ? lock.values().iterator().next()
        : call.input();
  }

  /** The completion that is written, with the numbers on which the truth does not depend. */
  Answer recorded(String model, Run.Exchange exchange, Result result) {
    if (result.isUpdate() && (this == REVISIONS || this == CODES)) {
      return ok(this == CODES ? 0 : exchange.revision);
    }
    boolean ofLock = result.isTested(true) && !exchange.call.function().equals("cas");
    return this == COUNTS && ofLock && !Lock.hasTokens(model)
        ? ok(result.seen())
        : answer(model, exchange.call, result);
  }

  /** The part of a completion that a correct object must be able to repeat. */
  Answer answer(String model, Call call, Result result) {
    Object value = result.value();
    boolean isTrue = Boolean.TRUE.equals(value);
    boolean replaces = this == PREVIOUS || this == FOUND;
    return switch (result.kind()) {
      case READ -> ok(value);
      case EMPTY -> new Answer(yes == null, null);
      case TESTED ->
          this == FOUND && call.function().equals("cas") ? ok(result.seen()) : status(call, isTrue);
      case REFUSED -> replaces ? new Answer(true, null) : status(call, false);
      case DONE -> replaces ? ok(value) : status(call, true);
      case COUNTED -> count(call, result);
      case CHANGED -> status(call, isTrue || yes == null || this == WORDS);
      case ANSWERED -> this == NUMBERS ? status(call, isTrue) : ok(value);
      case GRANTED -> ok(grant(model, Objects.requireNonNull(value)));
    };
  }

  private Answer count(Call call, Result result) {
    boolean mixed = this == NUMBERS || this == PREVIOUS;
    if (this == COUNTS || (mixed && !call.function().equals("add"))) {
      return ok(result.value());
    }
    return this == FOUND ? ok(result.seen()) : status(call, true);
  }

  private Object grant(String model, Object token) {
    if (model.equals("leased-lock")) {
      return Map.of("token", token, "ttl", "60s");
    }
    // The manual allows no bare token for this lock: the checker notes it as unchecked.
    return this == NUMBERS && !model.equals("rw-lock") ? token : Map.of("token", token);
  }

  private Answer status(Call call, boolean succeeded) {
    return yes == null
        ? new Answer(!succeeded, this == ECHOES ? call.input() : null)
        : ok(succeeded ? yes : no);
  }

  private static Answer ok(@Nullable Object value) {
    return new Answer(false, value);
  }
}
