package io.holdfast.cli.common;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.IntConsumer;

/**
 * Runs an action when the process receives a signal. Uses reflection, because the compiler warns
 * about the only class that can do it.
 */
public final class Signals {
  private Signals() {}

  /**
   * @param name without SIG, such as HUP
   */
  public static void on(String name, Runnable action) {
    handle(name, number -> action.run(), true);
  }

  /**
   * As {@link #on}, but a signal that this process ignores stays ignored, for its children too.
   *
   * @param action gets the signal's number
   * @return what puts the former handler back
   */
  public static Runnable unlessIgnored(String name, IntConsumer action) {
    return handle(name, action, false);
  }

  /**
   * Sends a signal with its default action to this process, and returns if it has survived. No
   * other thread may set a handler meanwhile.
   */
  static synchronized void raise(String name) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object which = signal.getConstructor(String.class).newInstance(name);
      signal
          .getMethod("handle", signal, handler)
          .invoke(null, which, handler.getField("SIG_DFL").get(null));
      // Signal.raise refuses a signal that has no handler in Java.
      String kill = "kill -s " + name + " " + ProcessHandle.current().pid();
      new ProcessBuilder("/bin/sh", "-c", kill).start().waitFor();
    } catch (ReflectiveOperationException | IOException cannotBeSent) {
      // The caller exits instead.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static synchronized Runnable handle(
      String name, IntConsumer action, boolean evenIfIgnored) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object which = signal.getConstructor(String.class).newInstance(name);
      int number = (Integer) signal.getMethod("getNumber").invoke(which);
      Object runs =
          Proxy.newProxyInstance(
              Signals.class.getClassLoader(),
              new Class<?>[] {handler},
              (self, method, arguments) ->
                  switch (method.getName()) {
                    case "handle" -> {
                      action.accept(number);
                      yield null;
                    }
                    case "hashCode" -> System.identityHashCode(self);
                    case "equals" -> self == arguments[0];
                    default -> name;
                  });
      Method handle = signal.getMethod("handle", signal, handler);
      Object former = handle.invoke(null, which, runs);
      if (!evenIfIgnored && former == handler.getField("SIG_IGN").get(null)) {
        handle.invoke(null, which, former);
      }
      return () -> {
        try {
          synchronized (Signals.class) {
            handle.invoke(null, which, former);
          }
        } catch (ReflectiveOperationException e) {
          throw unsupported(name, e);
        }
      };
    } catch (ReflectiveOperationException e) {
      throw unsupported(name, e);
    }
  }

  private static IllegalStateException unsupported(String name, Exception cause) {
    return new IllegalStateException("SIG" + name + " cannot be handled by this JVM", cause);
  }
}
