package io.holdfast.client;

import io.holdfast.api.Limits;
import io.holdfast.api.Names;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Makes lock names from data: URLs, paths, Base64, empty or very long text, arrays. The adapters
 * for Spring and ShedLock use it, so {@code LockNames.of("orders/", key)} names the same lock as
 * {@code @HoldfastLock("orders/{key}")}.
 */
public final class LockNames {
  private static final int DIGEST_CHARS = 64;
  private static final int READABLE_BYTES_MAX = Limits.LOCK_NAME_BYTES_MAX - 1 - DIGEST_CHARS;
  private static final HexFormat UPPER_CASE = HexFormat.of().withUpperCase();

  private static final Pattern TO_ENCODE =
      Pattern.compile("[%\\x00-\\x1f\\x7f-\\x9f]|(?<![^/])(/|\\.\\.?(?![^/]))");

  /** Besides primitives, the types whose hash code is the same in every JVM. */
  private static final Set<Class<?>> STABLE_HASH =
      Set.of(String.class, UUID.class, Boolean.class, Character.class);

  private LockNames() {}

  /**
   * The name of the lock for a key: {@code escape(prefix + text(key))}.
   *
   * @throws IllegalArgumentException if the key has no {@linkplain #text text}
   */
  public static String of(String prefix, Object key) {
    return escape(prefix + text(key));
  }

  /**
   * A valid lock name for any text. A valid name is returned unchanged. Any other text is changed
   * in three steps:
   *
   * <ol>
   *   <li>These characters become {@code %XX}, with upper-case digits: {@code %}, control
   *       characters, a slash at the start or after a slash, and the dots of the segments {@code .}
   *       and {@code ..}. A lone surrogate becomes {@code %uXXXX}.
   *   <li>The result is cut to 447 bytes of UTF-8, between code points.
   *   <li>{@code ~} and the SHA-256 of the uncut result's UTF-8 are appended, in lower-case hex.
   * </ol>
   *
   * <p>Different texts get different names, with one exception: an escaped name is valid, so a text
   * that spells it, digest included, names the same lock. Escaping twice is therefore harmless.
   */
  public static String escape(String text) {
    if (Names.lockProblem(text) == null) {
      return text;
    }
    byte[] encoded = encode(text).getBytes(StandardCharsets.UTF_8);
    int end = Math.min(encoded.length, READABLE_BYTES_MAX);
    while (end < encoded.length && (encoded[end] & 0xc0) == 0x80) {
      end--;
    }
    return new String(encoded, 0, end, StandardCharsets.UTF_8) + "~" + sha256(encoded);
  }

  private static String encode(String text) {
    StringBuilder encoded = new StringBuilder();
    TO_ENCODE
        .matcher(text)
        .replaceAll(found -> percentEncoded(found.group()))
        .codePoints()
        .forEach(
            point -> {
              if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                encoded.append("%u").append(UPPER_CASE.toHexDigits((char) point));
              } else {
                encoded.appendCodePoint(point);
              }
            });
    return encoded.toString();
  }

  private static String percentEncoded(String characters) {
    return UPPER_CASE.withPrefix("%").formatHex(characters.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static String sha256(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException("every JVM must have SHA-256", missing);
    }
  }

  /**
   * The text of a key, by its content: hex for a {@code byte[]}, {@code [a, b]} for other arrays,
   * and otherwise {@code toString()}. The sets and maps of {@code Set.of} and {@code Map.of}, whose
   * order differs between JVMs, are sorted by text; other collections keep their order.
   *
   * @throws IllegalArgumentException if the text would show the identity of the key, or of an
   *     element or record component in it, so that equal keys would get different locks
   */
  public static String text(Object key) {
    return textOf(key);
  }

  private static String textOf(@Nullable Object key) {
    if (key == null) {
      return "null";
    }
    if (key instanceof byte[] bytes) {
      return HexFormat.of().formatHex(bytes);
    }
    if (key.getClass().isArray()) {
      return IntStream.range(0, Array.getLength(key))
          .mapToObj(at -> textOf(Array.get(key, at)))
          .collect(Collectors.joining(", ", "[", "]"));
    }
    String text = key.toString();
    requireContent(key, text);
    if (key.getClass().getName().startsWith("java.util.ImmutableCollections$")) {
      if (key instanceof Set<?> set) {
        return sorted(set, "[", "]");
      }
      if (key instanceof Map<?, ?> map) {
        return sorted(map.entrySet(), "{", "}");
      }
    }
    return text;
  }

  private static String sorted(Set<?> elements, String open, String close) {
    return elements.stream()
        .map(LockNames::textOf)
        .sorted()
        .collect(Collectors.joining(", ", open, close));
  }

  /** Looks only at parts that the text shows, so that a {@code toString} may leave others out. */
  private static void requireContent(Object value, String text) {
    if (value instanceof String || text.indexOf('@') < 0) {
      return;
    }
    Class<?> type = value.getClass();
    if (text.startsWith(type.getName() + "@")
        && text.contains("@" + Integer.toHexString(value.hashCode()))
        && !hasStableHash(value)) {
      throw new IllegalArgumentException(
          "the toString() of "
              + type.getTypeName()
              + " is identity-based, so equal keys would get different locks; use an"
              + " identifying property, or a toString() that shows its content");
    }
    for (Object part : parts(value)) {
      if (part != null && part != value) {
        String shown = part.toString();
        if (shown.length() < text.length() && text.contains(shown)) {
          requireContent(part, shown);
        }
      }
    }
  }

  /** A class with a hash code of plain fields and no {@code toString} is named by content. */
  private static boolean hasStableHash(Object value) {
    return value.hashCode() != System.identityHashCode(value)
        && fields(value.getClass()).stream()
            .map(Field::getType)
            .allMatch(
                type ->
                    type.isPrimitive()
                        || STABLE_HASH.contains(type)
                        || Number.class.isAssignableFrom(type));
  }

  private static List<Field> fields(Class<?> type) {
    List<Field> fields = new ArrayList<>();
    for (Class<?> at = type; at != null; at = at.getSuperclass()) {
      fields.addAll(Arrays.asList(at.getDeclaredFields()));
    }
    fields.removeIf(field -> Modifier.isStatic(field.getModifiers()));
    return fields;
  }

  private static Collection<? extends @Nullable Object> parts(Object value) {
    if (value instanceof Collection<?> elements) {
      return elements;
    }
    if (value instanceof Map<?, ?> map) {
      return map.entrySet();
    }
    if (value instanceof Map.Entry<?, ?> entry) {
      return Arrays.asList(entry.getKey(), entry.getValue());
    }
    if (value instanceof Optional<?> optional) {
      return optional.stream().toList();
    }
    List<@Nullable Object> parts = new ArrayList<>();
    for (Field field : value instanceof Record ? fields(value.getClass()) : List.<Field>of()) {
      try {
        if (field.trySetAccessible()) {
          parts.add(field.get(value));
        }
      } catch (IllegalAccessException denied) {
        throw new IllegalStateException(denied);
      }
    }
    return parts;
  }
}
