package io.holdfast.spring;

import java.lang.System.Logger.Level;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reports annotations that work but leave a gap: with one warning each, or as an error if {@code
 * holdfast.strict} is set. Safe for use by many threads.
 */
final class Risks {
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");

  private final boolean strict;
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  Risks(boolean strict) {
    this.strict = strict;
  }

  /**
   * @throws IllegalStateException if strict
   */
  void report(Method method, Class<? extends Annotation> guard, String risk) {
    String text = "@" + guard.getSimpleName() + " on " + method + ": " + risk;
    if (strict) {
      throw new IllegalStateException(text);
    }
    if (logged.add(text)) {
      LOG.log(Level.WARNING, text + ". With holdfast.strict=true this is an error");
    }
  }
}
