package io.holdfast.checker.definition;

import static io.holdfast.checker.definition.Definition.isOk;
import static io.holdfast.checker.definition.Definition.isRefused;
import static io.holdfast.checker.definition.Definition.onlyIf;
import static io.holdfast.checker.definition.Definition.token;
import static io.holdfast.checker.definition.Definition.unknownFunction;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Permits, by the process that has them. */
final class Semaphores {
  /** How many permits a process has, and the token of its latest grant; 0 when it was not told. */
  record Share(long permits, long token) {}

  private Semaphores() {}

  /** The limit of the latest resize, 0 if there was none, and the shares. */
  record Permits(long resizedTo, Map<Long, Share> shares) {}

  static Definition<Permits> definition() {
    return new Definition<>(new Permits(0, Map.of()), Semaphores::after);
  }

  private static List<Permits> after(Permits before, Operation operation) {
    if (operation.function().equals("resize") && operation.input() instanceof LockValue asked) {
      return List.of(isRefused(operation) ? before : new Permits(asked.limit(), before.shares()));
    }
    return after(before.shares(), before.resizedTo(), operation).stream()
        .map(shares -> new Permits(before.resizedTo(), shares))
        .toList();
  }

  private static List<Map<Long, Share>> after(
      Map<Long, Share> shares, long resizedTo, Operation operation) {
    Share own = shares.getOrDefault(operation.process(), new Share(0, 0));
    long permits = 1;
    long limit = Long.MAX_VALUE;
    if (operation.input() instanceof LockValue asked) {
      permits = asked.permits() == LockValue.NONE ? 1 : asked.permits();
      limit = asked.limit() == LockValue.NONE ? limit : asked.limit();
    }
    limit = resizedTo == 0 ? limit : resizedTo;
    switch (operation.function()) {
      case "acquire", "tryAcquire" -> {
        if (isRefused(operation)) {
          boolean mayRefuse = !shares.isEmpty() || permits > limit;
          return onlyIf(mayRefuse || operation.function().equals("acquire"), shares);
        }
        long told = token(operation.output());
        if (told != 0 && told == own.token()) {
          return List.of(shares);
        }
        long out = shares.values().stream().mapToLong(Share::permits).sum();
        Share more = new Share(own.permits() + permits, told);
        return onlyIf(out + permits <= limit, with(shares, operation.process(), more));
      }
      case "release" -> {
        boolean has = own.permits() >= permits;
        if (isRefused(operation) || !has) {
          return onlyIf(!has && !isOk(operation), shares);
        }
        Share less = new Share(own.permits() - permits, own.token());
        return List.of(with(shares, operation.process(), less));
      }
      case "expire" -> {
        if (isRefused(operation)) {
          return List.of(shares);
        }
        long named = operation.input() instanceof LockValue it ? it.permits() : LockValue.NONE;
        List<Map<Long, Share>> after = new ArrayList<>();
        shares.forEach(
            (process, share) -> {
              long lost = named == LockValue.NONE ? share.permits() : named;
              if (Definition.mayMean(operation, process) && lost <= share.permits()) {
                after.add(with(shares, process, new Share(share.permits() - lost, share.token())));
              }
            });
        return after;
      }
      default -> throw unknownFunction(operation);
    }
  }

  private static Map<Long, Share> with(Map<Long, Share> shares, long process, Share share) {
    Map<Long, Share> changed = new TreeMap<>(shares);
    if (share.permits() == 0) {
      changed.remove(process);
    } else {
      changed.put(process, share);
    }
    return changed;
  }
}
