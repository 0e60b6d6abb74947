package io.holdfast.checker;

import io.holdfast.checker.history.ArrayView;
import io.holdfast.checker.history.PlainValues;
import java.lang.reflect.Field;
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
   * @param fields empty if one of them cannot be read, as in the classes of the JDK
   */
  private record Shape(boolean hasEquals, boolean hasHash, boolean hasText, List<Field> fields) {
    static Shape of(Class<?> type) {
      List<Field> fields = new ArrayList<>();
      for (Class<?> own = type; own != null; own = own.getSuperclass()) {
        Arrays.stream(own.getDeclaredFields())
            .filter(it -> !Modifier.isStatic(it.getModifiers()) && !it.isSynthetic())
            .forEach(fields::add);
      }
      return new Shape(
          overrides(type, "equals", Object.class),
          overrides(type, "hashCode"),
          overrides(type, "toString"),
          fields.stream().allMatch(Field::trySetAccessible) ? List.copyOf(fields) : List.of());
    }

    private static boolean overrides(Class<?> type, String method, Class<?>... parameters) {
      try {
        return type.getMethod(method, parameters).getDeclaringClass() != Object.class;
      } catch (NoSuchMethodException e) {
        throw new AssertionError("every class has " + method, e);
      }
    }
  }

  private final StringBuilder text = new StringBuilder();
  private final boolean readsAllFields;
  private boolean isCut;
  private @Nullable Class<?> incomparable;

  private StateContents(@Nullable Object state, boolean readsAllFields) {
    this.readsAllFields = readsAllFields;
    add(state, 0);
    if (isCut) {
      text.append(" #").append(Objects.hashCode(state));
    }
  }

  /** Trusts a class's own {@code equals} or {@code toString}, so a cached value is no change. */
  static String declared(@Nullable Object state) {
    return new StateContents(state, false).text.toString();
  }

  /** Also has the fields that {@code equals} and {@code toString} leave out. */
  static String all(@Nullable Object state) {
    return new StateContents(state, true).text.toString();
  }

  /** A class in the state whose copies are never equal or have different hash codes. */
  static Optional<Class<?>> incomparable(@Nullable Object state) {
    return Optional.ofNullable(new StateContents(state, false).incomparable);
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
        readsAllFields || value instanceof Record || !(shape.hasEquals() || shape.hasText());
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
