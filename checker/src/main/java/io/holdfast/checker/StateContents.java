package io.holdfast.checker;

import io.holdfast.checker.history.ArrayView;
import io.holdfast.checker.history.PlainValues;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What the state of a user's model contains, as text that keeps the order of sets and maps. */
final class StateContents {
  private static final int CHARS_MAX = 20_000;
  private static final int DEPTH_MAX = 32;

  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          return Shape.of(type);
        }
      };

  /**
   * @param comparesItself whether its author has written {@code equals} and {@code hashCode}
   * @param fields empty if one of them cannot be read, as in the classes of the JDK
   */
  private record Shape(
      boolean hasEquals,
      boolean hasHash,
      boolean hasText,
      boolean comparesItself,
      List<Field> fields) {
    static Shape of(Class<?> type) {
      List<Field> fields = new ArrayList<>();
      for (Class<?> own = type; own != null; own = own.getSuperclass()) {
        Arrays.stream(own.getDeclaredFields())
            .filter(it -> !Modifier.isStatic(it.getModifiers()) && !it.isSynthetic())
            .forEach(fields::add);
      }
      Method equals = method(type, "equals", Object.class);
      boolean hasEquals = overrides(equals);
      boolean hasHash = overrides(method(type, "hashCode"));
      boolean isGenerated = type.isRecord() && Modifier.isFinal(equals.getModifiers());
      return new Shape(
          hasEquals,
          hasHash,
          overrides(method(type, "toString")),
          hasEquals && hasHash && !isGenerated,
          fields.stream().allMatch(Shape::isReadable) ? List.copyOf(fields) : List.of());
    }

    /** A build may have opened the JDK, where the field of an Integer is an Integer again. */
    private static boolean isReadable(Field field) {
      return !field.getDeclaringClass().getName().startsWith("java.") && field.trySetAccessible();
    }

    private static boolean overrides(Method method) {
      return method.getDeclaringClass() != Object.class;
    }

    private static Method method(Class<?> type, String name, Class<?>... parameters) {
      try {
        return type.getMethod(name, parameters);
      } catch (NoSuchMethodException e) {
        throw new AssertionError("every class has " + name, e);
      }
    }
  }

  /** How much of a user's class is read. */
  private enum Reading {
    /** As {@link #DECLARED}, but only the hash code of a class that compares itself. */
    COMPARED,
    /** Trusts a class's own {@code equals} or {@code toString}. */
    DECLARED,
    /** Also the fields that those leave out. */
    ALL
  }

  /**
   * A state at one time. A difference counts only if it can be shown and {@code equals} does not
   * leave it out, so a cached value is none.
   *
   * @param hash of the state if the text is cut off, and otherwise 0
   */
  record Snapshot(String text, String compared, int hash) {
    /** Without the hash code, which can differ between copies. */
    boolean differsFrom(Snapshot other) {
      return !text.equals(other.text) && !compared.equals(other.compared);
    }

    /** For two snapshots of one object. */
    boolean hasChangedTo(Snapshot later) {
      return differsFrom(later) || hash != later.hash;
    }

    String shown() {
      return hash == 0 ? text : text + " #" + hash;
    }
  }

  private final StringBuilder text = new StringBuilder();
  private final Reading reading;
  private boolean isCut;
  private @Nullable Class<?> incomparable;

  private StateContents(@Nullable Object state, Reading reading) {
    this.reading = reading;
    add(state, 0);
  }

  static Snapshot snapshot(@Nullable Object state) {
    StateContents declared = new StateContents(state, Reading.DECLARED);
    return new Snapshot(
        declared.text.toString(),
        new StateContents(state, Reading.COMPARED).text.toString(),
        declared.isCut ? Objects.hashCode(state) : 0);
  }

  /** Also has the fields that {@code equals} and {@code toString} leave out. */
  static String all(@Nullable Object state) {
    StateContents all = new StateContents(state, Reading.ALL);
    return all.text + (all.isCut ? " #" + Objects.hashCode(state) : "");
  }

  /** A class in the state whose copies are never equal or have different hash codes. */
  static Optional<Class<?>> incomparable(@Nullable Object state) {
    return Optional.ofNullable(new StateContents(state, Reading.COMPARED).incomparable);
  }

  private void add(@Nullable Object value, int depth) {
    if (depth > DEPTH_MAX || text.length() > CHARS_MAX) {
      isCut = true;
      return;
    }
    if (value == null) {
      text.append("null");
      return;
    }
    Shape shape = SHAPES.get(value.getClass());
    if (incomparable == null && !(shape.hasEquals() && shape.hasHash())) {
      incomparable = value.getClass();
    }
    Collection<?> elements = value instanceof Collection<?> all ? all : ArrayView.of(value);
    boolean isOpen =
        reading == Reading.ALL
            || value instanceof Record
            || !(shape.hasEquals() || shape.hasText());
    if (elements != null) {
      addAll(elements, depth);
    } else if (value instanceof Map<?, ?> map) {
      addAll(map.entrySet(), depth);
    } else if (value instanceof Map.Entry<?, ?> entry) {
      add(entry.getKey(), depth + 1);
      text.append('=');
      add(entry.getValue(), depth + 1);
    } else if (value instanceof Optional<?> optional) {
      addAll(optional.stream().toList(), depth);
    } else if (reading == Reading.COMPARED && shape.comparesItself() && !shape.fields().isEmpty()) {
      text.append('#').append(value.hashCode());
    } else if (isOpen && !shape.fields().isEmpty()) {
      addFields(value, shape, depth);
    } else {
      text.append(value instanceof String ? PlainValues.shown(value) : value);
    }
  }

  private void addAll(Collection<?> elements, int depth) {
    text.append('[');
    String separator = "";
    for (Object element : elements) {
      text.append(separator);
      add(element, depth + 1);
      if (text.length() > CHARS_MAX) {
        isCut = true;
        break;
      }
      separator = ", ";
    }
    text.append(']');
  }

  private void addFields(Object value, Shape shape, int depth) {
    text.append(value.getClass().getSimpleName()).append('[');
    String separator = "";
    for (Field field : shape.fields()) {
      text.append(separator).append(field.getName()).append('=');
      try {
        add(field.get(value), depth + 1);
      } catch (IllegalAccessException e) {
        throw new LinkageError("the field was made accessible", e);
      }
      separator = ", ";
    }
    text.append(']');
  }
}
