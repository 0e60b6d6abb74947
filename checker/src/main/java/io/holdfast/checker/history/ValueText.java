package io.holdfast.checker.history;

import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes a value for people: arrays by content, texts in quotes, and no more than a limit. */
final class ValueText {
  private static final int DEPTH_MAX = 250;

  private final StringBuilder text = new StringBuilder();
  private final int charsMax;
  private int depth;

  private ValueText(int charsMax) {
    this.charsMax = charsMax;
  }

  /** Whatever is cut off after about so many characters is given by its size. */
  static String of(@Nullable Object value, int charsMax) {
    ValueText written = new ValueText(charsMax);
    written.add(value);
    return written.text.toString();
  }

  private void add(@Nullable Object value) {
    if (++depth > DEPTH_MAX) {
      text.append("...");
    } else {
      addContent(value);
    }
    depth--;
  }

  private void addContent(@Nullable Object value) {
    Collection<?> elements = value instanceof Collection<?> all ? all : ArrayView.of(value);
    if (elements != null) {
      addAll("[", elements, this::add, "]");
    } else if (value instanceof Map<?, ?> map) {
      addAll("{", map.entrySet(), this::addEntry, "}");
    } else if (value instanceof Optional<?> optional && optional.isPresent()) {
      addAll("Optional[", optional.stream().toList(), this::add, "]");
    } else if (value instanceof Map.Entry<?, ?> entry
        && value.getClass().getClassLoader() == null) {
      addWithinLimit(entry);
    } else if (value instanceof Record own) {
      addRecord(own);
    } else {
      addText(String.valueOf(value), value instanceof String ? "\"" : "");
    }
  }

  private void addRecord(Record value) {
    Map<String, @Nullable Object> components = components(value);
    if (components == null) {
      addText(value.toString(), "");
    } else {
      addAll(value.getClass().getSimpleName() + "[", components.entrySet(), this::addEntry, "]");
    }
  }

  /**
   * Null if the record has a text of its own, or cannot be read. A final one is taken for
   * generated.
   */
  private static @Nullable Map<String, @Nullable Object> components(Record value) {
    try {
      if (!Modifier.isFinal(value.getClass().getMethod("toString").getModifiers())) {
        return null;
      }
      Map<String, @Nullable Object> components = new LinkedHashMap<>();
      for (RecordComponent component : value.getClass().getRecordComponents()) {
        Field field = value.getClass().getDeclaredField(component.getName());
        field.setAccessible(true);
        components.put(component.getName(), field.get(value));
      }
      return components;
    } catch (ReflectiveOperationException | InaccessibleObjectException unreadable) {
      return null;
    }
  }

  private void addWithinLimit(Map.Entry<?, ?> entry) {
    if (text.length() < charsMax) {
      addEntry(entry);
    } else {
      text.append("...");
    }
  }

  private void addEntry(Map.Entry<?, ?> entry) {
    if (entry.getKey() instanceof String name) {
      addText(name, "");
    } else {
      add(entry.getKey());
    }
    text.append('=');
    add(entry.getValue());
  }

  private <T extends @Nullable Object> void addAll(
      String open, Collection<T> elements, Consumer<T> adding, String close) {
    text.append(open);
    String separator = "";
    for (T element : elements) {
      text.append(separator);
      if (text.length() >= charsMax) {
        text.append("... (").append(elements.size()).append(" elements)");
        break;
      }
      adding.accept(element);
      separator = ", ";
    }
    text.append(close);
  }

  private void addText(String whole, String quote) {
    text.append(quote);
    if (whole.length() <= charsMax) {
      text.append(whole).append(quote);
    } else {
      int end = Character.isHighSurrogate(whole.charAt(charsMax - 1)) ? charsMax - 1 : charsMax;
      text.append(whole, 0, end).append(" ...").append(quote);
      text.append(" (").append(whole.length()).append(" characters)");
    }
  }
}
