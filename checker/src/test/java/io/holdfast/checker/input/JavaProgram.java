package io.holdfast.checker.input;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Records a history with whatever classes a program has at hand, and reuses them afterwards. */
final class JavaProgram {
  private static final Set<String> RETURN_FALSE = Set.of("cas", "tryAcquire", "release");

  private final Random random;
  private final List<Runnable> reuses = new ArrayList<>();

  private JavaProgram(Random random) {
    this.random = random;
  }

  static History record(History history, Random random) {
    JavaProgram program = new JavaProgram(random);
    return Written.recorded(
        history, program::operation, () -> program.reuses.forEach(Runnable::run));
  }

  private Operation operation(Operation it) {
    boolean answersFalse =
        it.outcome() == Outcome.FAIL
            && RETURN_FALSE.contains(it.function())
            && random.nextBoolean();
    return new Operation(
        it.id(),
        it.process(),
        random.nextBoolean() ? it.function() : it.function().toUpperCase(Locale.ROOT),
        it.key(),
        value(Written.value(it.input(), false)),
        answersFalse ? (Object) false : value(Written.value(it.output(), false)),
        answersFalse ? Outcome.OK : it.outcome(),
        it.invokedAt(),
        it.returnedAt(),
        it.invokedNanos(),
        it.returnedNanos());
  }

  private @Nullable Object value(@Nullable Object value) {
    if (value instanceof Long number) {
      AtomicLong counter = new AtomicLong(number);
      reuses.add(counter::incrementAndGet);
      return any(
          number,
          number.intValue(),
          number.shortValue(),
          number.doubleValue(),
          counter,
          BigInteger.valueOf(number),
          BigDecimal.valueOf(number).setScale(2),
          Optional.of(number.intValue()));
    }
    if (value instanceof String text) {
      StringBuilder buffer = new StringBuilder(text);
      reuses.add(() -> buffer.append('x'));
      return any(text, buffer);
    }
    if (value instanceof List<?> list) {
      List<@Nullable Object> elements = new ArrayList<>();
      list.forEach(element -> elements.add(value(element)));
      reuses.add(elements::clear);
      return any(
          elements,
          elements.toArray(),
          elements.contains(null) ? elements : new ArrayDeque<>(elements));
    }
    if (value instanceof Map<?, ?> map) {
      Map<Object, @Nullable Object> fields = new HashMap<>();
      map.forEach((name, its) -> fields.put(name, value(its)));
      reuses.add(fields::clear);
      return fields;
    }
    return value;
  }

  private Object any(Object... forms) {
    return forms[random.nextInt(forms.length)];
  }
}
