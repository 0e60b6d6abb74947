package io.holdfast.checker.model;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The names under which the built-in models know operations, and their common synonyms. */
public final class Functions {
  /** Each name, followed by its synonyms. */
  private static final List<String> SYNONYMS =
      List.of(
          "read load",
          "write store",
          "cas compareAndSet compareAndSwap",
          "txn transaction",
          "get",
          "put set",
          "append",
          "delete del",
          "enqueue enq offer",
          "dequeue deq poll take",
          "add insert",
          "remove",
          "contains",
          "increment inc incr",
          "decrement dec decr",
          "addAndGet",
          "acquire lock",
          "tryAcquire tryLock",
          "release unlock",
          "keepAlive renew",
          "expire",
          "resize");

  /** The operations that only locks have. */
  public static final Set<String> OF_LOCKS =
      Set.of("acquire", "tryAcquire", "release", "keepAlive", "expire", "resize");

  private static final Pattern SEPARATORS = Pattern.compile("[\\s_:-]");
  private static final Map<String, String> USUAL = new HashMap<>();

  static {
    for (String names : SYNONYMS) {
      for (String name : names.split(" ", -1)) {
        USUAL.put(folded(name), first(names));
        USUAL.put(name, first(names));
      }
    }
  }

  private Functions() {}

  /** The names without their synonyms. */
  public static List<String> names() {
    return SYNONYMS.stream().map(Functions::first).toList();
  }

  /** The usual name of an operation, ignoring case and separators; an unknown one as it is. */
  public static String usual(String function) {
    String known = USUAL.get(function);
    return known != null ? known : USUAL.getOrDefault(folded(function), function);
  }

  /** The model's name for an operation. Only a built-in model has synonyms. */
  public static String of(Model<?> model, String function) {
    if (!(model instanceof BuiltIn<?> builtIn)) {
      return function;
    }
    // A model may borrow a synonym alone: a map's insert is a put, but its add is not.
    String borrowed = builtIn.vocabulary().name(folded(function));
    return borrowed.equals(folded(function))
        ? builtIn.vocabulary().name(usual(function))
        : borrowed;
  }

  /** Whether two names can stand for the same operation. */
  public static boolean areSynonyms(String one, String other) {
    return one.equals(other) || usual(one).equals(usual(other));
  }

  private static String first(String names) {
    return names.split(" ", 2)[0];
  }

  static String folded(String name) {
    return SEPARATORS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
  }
}
