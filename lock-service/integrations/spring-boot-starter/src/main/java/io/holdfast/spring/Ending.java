package io.holdfast.spring;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** When the work of a method ends, by its return type. */
enum Ending {
  /** On return, after the futures that the value turns out to contain. */
  RETURN,
  /** On return, whatever the value contains. */
  RETURN_ONLY,
  FUTURE,
  PUBLISHER,
  SUSPENDED;

  static final String KOTLIN_FLOW = "kotlinx.coroutines.flow.Flow";
  private static final String KOTLIN_JOB = "kotlinx.coroutines.Job";
  private static final String PUBLISHER_TYPE = "org.reactivestreams.Publisher";
  private static final int NESTING_MAX = 4;

  /**
   * Types of later work, also those for which Spring has no adapter, or none in this application.
   */
  private static final Set<String> LATE =
      Set.of(
          Future.class.getName(),
          CompletionStage.class.getName(),
          Flow.Publisher.class.getName(),
          PUBLISHER_TYPE,
          KOTLIN_FLOW,
          KOTLIN_JOB,
          "kotlinx.coroutines.channels.ReceiveChannel",
          "org.springframework.web.context.request.async.DeferredResult",
          "org.springframework.web.context.request.async.WebAsyncTask",
          "org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
          "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

  private static final Set<String> CONTAINERS =
      Set.of(
          Collection.class.getName(),
          Map.class.getName(),
          Optional.class.getName(),
          "org.springframework.http.HttpEntity");

  private static final ClassValue<Boolean> IS_LATE =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return isAny(type, LATE) || adapter(type) != null;
        }
      };

  /** Whether a value of this type stands for work that may not have ended. */
  static boolean isLate(Class<?> type) {
    return IS_LATE.get(type);
  }

  private static boolean isAny(@Nullable Class<?> type, Set<String> names) {
    return type != null
        && (names.contains(type.getName())
            || isAny(type.getSuperclass(), names)
            || Arrays.stream(type.getInterfaces()).anyMatch(it -> isAny(it, names)));
  }

  private static @Nullable ReactiveAdapter adapter(Class<?> type) {
    return ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
  }

  private static Stream<ResolvableType> parts(ResolvableType type, int depth) {
    Class<?> raw = type.toClass();
    if (depth == NESTING_MAX || !(type.isArray() || isLate(raw) || isAny(raw, CONTAINERS))) {
      return Stream.empty();
    }
    return type.isArray() ? Stream.of(type.getComponentType()) : Stream.of(type.getGenerics());
  }

  private static boolean containsLate(ResolvableType type, int depth) {
    return parts(type, depth)
        .anyMatch(part -> isLate(part.toClass()) || containsLate(part, depth + 1));
  }

  /** Whether only the returned value shows if it stands for later work. */
  static boolean isOpen(ResolvableType type) {
    return isOpen(type, 0);
  }

  private static boolean isOpen(ResolvableType type, int depth) {
    return type.toClass() == Object.class
        || parts(type, depth).anyMatch(part -> isOpen(part, depth + 1));
  }

  static boolean isPresent(String type) {
    return ClassUtils.isPresent(type, Ending.class.getClassLoader());
  }

  static boolean isStage(Class<?> type) {
    return type == CompletableFuture.class || type == CompletionStage.class;
  }

  /**
   * @param async whether the method has a thread of its own, which can wait for a plain future
   * @param refusal makes the exception for a method that cannot be guarded
   */
  static Ending of(
      Method method,
      boolean async,
      boolean releaseOnReturn,
      Function<String, RuntimeException> refusal) {
    boolean suspends = KotlinDetector.isSuspendingFunction(method);
    if (suspends
        && !(isPresent("kotlinx.coroutines.reactor.MonoKt")
            && KotlinDetector.isKotlinReflectPresent())) {
      throw refusal.apply(
          "add kotlinx-coroutines-reactor and kotlin-reflect for suspend functions");
    }
    ResolvableType result = ResolvableType.forMethodParameter(new MethodParameter(method, -1));
    Class<?> type = result.toClass();
    boolean lazy = suspends || isAny(type, Set.of(PUBLISHER_TYPE));
    Optional<Ending> observed = observed(result, suspends, async);
    if (releaseOnReturn) {
      if (lazy || observed.equals(Optional.of(PUBLISHER))) {
        throw refusal.apply("releaseOnReturn is not for publishers and suspend functions");
      }
      return RETURN_ONLY;
    }
    return observed.orElseThrow(
        () ->
            refusal.apply(
                "it returns a "
                    + result
                    + " before its work is done, and that work would run without the lock. Move the"
                    + " annotation to the method that does the work, make it a suspend function, or return"
                    + " CompletableFuture, Mono, Flux, Flow.Publisher (with reactor-core) or Kotlin's Flow"
                    + " (with kotlinx-coroutines-reactor). If it needs no lock, set releaseOnReturn"));
  }

  /** Empty if the end of the work cannot be observed. */
  private static Optional<Ending> observed(ResolvableType result, boolean suspends, boolean async) {
    Class<?> type = result.toClass();
    if (containsLate(result, 0) || type == Callable.class || isAny(type, Set.of(KOTLIN_JOB))) {
      return Optional.empty();
    }
    if (suspends) {
      return !isLate(type) || type.getName().equals(KOTLIN_FLOW)
          ? Optional.of(SUSPENDED)
          : Optional.empty();
    }
    if (isStage(type)) {
      return Optional.of(FUTURE);
    }
    if (!isLate(type) || (async && Future.class.isAssignableFrom(type))) {
      return Optional.of(RETURN);
    }
    ReactiveAdapter adapter = adapter(type);
    return adapter != null
            && adapter.getReactiveType() == type
            && isPresent("reactor.core.publisher.Flux")
        ? Optional.of(PUBLISHER)
        : Optional.empty();
  }
}
