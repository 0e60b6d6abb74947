package io.holdfast.checker.cli;

import io.holdfast.checker.model.Model;
import java.io.File;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/** Loads a user's model by the name of its class. */
final class OwnModel {
  /** Marks the user's code in a stack trace: the model, its states and its libraries. */
  private static final String LOADER_NAME = "model-path";

  private OwnModel() {}

  /**
   * An instance of the class, made by its constructor without parameters.
   *
   * @param path directories and jars, separated as in a class path
   * @throws IllegalArgumentException if that fails
   */
  static Model<?> load(String name, String path) {
    URL[] places =
        Arrays.stream(path.split(File.pathSeparator, -1)).map(OwnModel::place).toArray(URL[]::new);
    // The loader stays open, because the model loads further classes while it runs.
    ClassLoader loader = new URLClassLoader(LOADER_NAME, places, Model.class.getClassLoader());
    try {
      Class<?> type = Class.forName(name, false, loader);
      if (!Model.class.isAssignableFrom(type)) {
        throw problem(name, "does not implement " + Model.class.getName());
      }
      Constructor<?> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      return (Model<?>) constructor.newInstance();
    } catch (ClassNotFoundException e) {
      throw problem(
          name, "is not in " + path + "; expected a compiled class, named with its package");
    } catch (NoSuchMethodException e) {
      throw problem(name, "has no constructor without parameters");
    } catch (InvocationTargetException | ExceptionInInitializerError e) {
      throw problem(name, "cannot be created: " + e.getCause());
    } catch (ReflectiveOperationException | LinkageError e) {
      throw problem(name, "cannot be loaded: " + e);
    }
  }

  /** What the model of this class threw, and where; empty if none of its code was running. */
  static Optional<String> failure(String name, Throwable thrown) {
    for (StackTraceElement frame : thrown.getStackTrace()) {
      if (LOADER_NAME.equals(frame.getClassLoaderName()) || frame.getClassName().equals(name)) {
        StackTraceElement withoutLoader =
            new StackTraceElement(
                frame.getClassName(),
                frame.getMethodName(),
                frame.getFileName(),
                frame.getLineNumber());
        String cause = thrown.getCause() == null ? "" : ", caused by " + thrown.getCause();
        return Optional.of(
            "model %s failed, no verdict: %s%s (in %s)"
                .formatted(name, thrown, cause, withoutLoader));
      }
    }
    return Optional.ofNullable(thrown.getCause()).flatMap(cause -> failure(name, cause));
  }

  private static URL place(String entry) {
    Path path = Path.of(entry);
    if (!Files.exists(path)) {
      throw new IllegalArgumentException("--model-path " + entry + ": no such directory or jar");
    }
    try {
      return path.toUri().toURL();
    } catch (MalformedURLException e) {
      throw new IllegalArgumentException("--model-path " + entry + ": " + e.getMessage(), e);
    }
  }

  private static IllegalArgumentException problem(String name, String text) {
    return new IllegalArgumentException("model class " + name + " " + text);
  }
}
