package io.holdfast.server.security;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.holdfast.api.Permission;
import io.holdfast.server.config.TextFiles;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Reads the principals file:
 *
 * <pre>{@code
 * {"principals": [
 *   {"name": "billing",
 *    "tokenSha256": ["64 hexadecimal digits"],
 *    "certificateSubjects": ["CN=billing,O=Example"],
 *    "permissions": [{"prefix": "billing/", "allow": ["acquire", "read"]}]}]}
 * }</pre>
 *
 * Everything else is refused, with the place where it stands: a misspelt permission must not go
 * unnoticed.
 */
public final class PrincipalsFile {
  private static final int BYTES_MAX = 4 * 1024 * 1024;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._@-]{1,128}");
  private static final Pattern SHA_256 = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern WORD = Pattern.compile("[A-Za-z_ -]{0,24}(256)?");

  /** From a part of Jackson's message to the cause. */
  private static final Map<String, String> SYNTAX_ERRORS =
      Map.of(
          "character ('/'", "JSON has no comments",
          "character ('#'", "JSON has no comments",
          "character ('''", "use double quotes",
          "character (']'", "is there a comma after the last element?",
          "character ('}'", "is there a comma after the last field?",
          "end-of-input", "unexpected end of file",
          "Trailing token", "there is text after the closing brace");

  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .withCoercionConfigDefaults(
              types ->
                  Stream.of(CoercionInputShape.values())
                      .forEach(shape -> types.setCoercion(shape, CoercionAction.Fail)))
          .build();

  private record Content(@Nullable List<Entry> principals) {}

  private record Entry(
      @Nullable String name,
      @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> tokenSha256,
      @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> certificateSubjects,
      @Nullable List<Rule> permissions) {}

  private record Rule(
      @Nullable String prefix, @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> allow) {}

  private final Map<String, Principal> byTokenHash = new HashMap<>();
  private final Map<String, Principal> bySubject = new HashMap<>();
  private final Set<String> names = new HashSet<>();

  private PrincipalsFile() {}

  /**
   * Reads a file.
   *
   * @throws PrincipalsException if it cannot be read or is wrong; the message names file, place and
   *     what was expected
   */
  public static Principals read(Path file) throws PrincipalsException {
    try {
      return parse(TextFiles.read(file, BYTES_MAX));
    } catch (IOException e) {
      throw new PrincipalsException(
          "principals file " + file + " cannot be read: " + e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw new PrincipalsException("principals file " + file + ": " + e.getMessage(), e);
    }
  }

  /**
   * Reads the text of a file.
   *
   * @throws IllegalArgumentException if it is wrong
   */
  static Principals parse(String text) {
    try {
      return new PrincipalsFile().readAll(bind(JSON.readTree(text)));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(describe(e), e);
    }
  }

  /** Jackson's exception is not passed on, because it quotes the value. */
  private static Content bind(JsonNode root) throws JsonProcessingException {
    if (!root.isObject()) {
      throw wrong("the file", "an object");
    }
    try {
      Content content = JSON.treeToValue(root, Content.class);
      refuseNulls("principals", root.path("principals"));
      return content;
    } catch (UnrecognizedPropertyException e) {
      List<String> known =
          Stream.of(e.getReferringClass().getRecordComponents())
              .map(RecordComponent::getName)
              .toList();
      throw wrong(
          place(e.getPath().subList(0, e.getPath().size() - 1)),
          "only the fields " + known + " and not " + quoted(e.getPropertyName()));
    } catch (MismatchedInputException e) {
      throw wrong(place(e.getPath()), kind(e.getTargetType()));
    }
  }

  /** Jackson binds null like a missing field. */
  private static void refuseNulls(String place, JsonNode value) {
    if (value.isNull()) {
      throw wrong(place, "a value, not null");
    }
    value.properties().forEach(it -> refuseNulls(place + "." + it.getKey(), it.getValue()));
    for (int i = 0; value.isArray() && i < value.size(); i++) {
      refuseNulls(place + "[" + i + "]", value.get(i));
    }
  }

  private static String place(List<JsonMappingException.Reference> path) {
    String steps =
        path.stream()
            .map(
                it ->
                    it.getFieldName() == null ? "[" + it.getIndex() + "]" : "." + it.getFieldName())
            .collect(Collectors.joining());
    return steps.isEmpty() ? "the file" : steps.substring(1);
  }

  private static String kind(@Nullable Class<?> type) {
    if (type == null) {
      return "a value";
    }
    return type.isRecord() ? "an object" : type == String.class ? "a string" : "an array";
  }

  /** Leaves the text out: it may contain a token in place of its hash. */
  private static String describe(JsonProcessingException failure) {
    JsonLocation location = failure.getLocation();
    if (location == null || failure instanceof StreamConstraintsException) {
      return "it is nested too deeply, or a name or number in it is too long";
    }
    String place = " at line " + location.getLineNr() + ", column " + location.getColumnNr();
    String original = failure.getOriginalMessage();
    if (original.startsWith("Duplicate field")) {
      return "a field is repeated" + place;
    }
    String cause =
        SYNTAX_ERRORS.entrySet().stream()
            .filter(known -> original.contains(known.getKey()))
            .map(known -> ": " + known.getValue())
            .sorted()
            .findFirst()
            .orElse("");
    return "not JSON" + place + cause;
  }

  private Principals readAll(Content content) {
    List<Entry> list = required(content.principals(), "principals", "an array");
    for (int i = 0; i < list.size(); i++) {
      readPrincipal(list.get(i), "principals[" + i + "]");
    }
    return new Principals(byTokenHash, bySubject);
  }

  private void readPrincipal(Entry entry, String place) {
    String name = required(entry.name(), place + ".name", "a string");
    if (!NAME.matcher(name).matches()) {
      throw wrong(place + ".name", "1 to 128 letters, digits or . _ @ -");
    }
    if (!names.add(name)) {
      throw wrong(place + ".name", "a unique name; \"" + name + "\" appears twice");
    }
    Principal principal = new Principal(name, readGrants(entry, place));
    for (String hash : entry.tokenSha256()) {
      if (!SHA_256.matcher(hash).matches()) {
        throw wrong(place + ".tokenSha256", "the token's SHA-256 in 64 lower-case hex digits");
      }
      refuseShared(byTokenHash.put(hash, principal), place + ".tokenSha256");
    }
    for (String subject : entry.certificateSubjects()) {
      String own = place + ".certificateSubjects";
      for (String spelling : List.of(subject, asRfc2253(subject, own))) {
        Principal other = bySubject.put(spelling, principal);
        if (!principal.equals(other)) {
          refuseShared(other, own);
        }
      }
    }
    if (entry.tokenSha256().isEmpty() && entry.certificateSubjects().isEmpty()) {
      throw wrong(place, "a tokenSha256 or a certificateSubject that identifies it");
    }
  }

  /** The spelling in which the gateway looks up a certificate's subject. */
  private static String asRfc2253(String subject, String place) {
    try {
      return new X500Principal(subject).getName();
    } catch (IllegalArgumentException malformed) {
      throw wrong(
          place,
          "a subject such as CN=operator,O=Example, as 'openssl x509 -noout -subject -nameopt"
              + " RFC2253' prints it after 'subject='");
    }
  }

  /** Quotes a misspelt word, but nothing that may be a token. */
  private static String quoted(String text) {
    return WORD.matcher(text).matches() ? "\"" + text + "\"" : "(hidden)";
  }

  private static List<Principal.Grant> readGrants(Entry entry, String place) {
    List<Principal.Grant> grants = new ArrayList<>();
    List<Rule> list = required(entry.permissions(), place + ".permissions", "an array");
    for (int i = 0; i < list.size(); i++) {
      String own = place + ".permissions[" + i + "]";
      Set<Permission> allowed = EnumSet.noneOf(Permission.class);
      for (String name : list.get(i).allow()) {
        allowed.add(permission(name, own + ".allow"));
      }
      if (allowed.isEmpty()) {
        throw wrong(own + ".allow", "at least one of " + permissionNames());
      }
      grants.add(
          new Principal.Grant(
              required(list.get(i).prefix(), own + ".prefix", "a string"), allowed));
    }
    return grants;
  }

  private static Permission permission(String name, String place) {
    return Arrays.stream(Permission.values())
        .filter(permission -> permission.wireName().equals(name))
        .findFirst()
        .orElseThrow(
            () -> wrong(place, "one of " + permissionNames() + " instead of " + quoted(name)));
  }

  private static String permissionNames() {
    return Arrays.stream(Permission.values())
        .map(Permission::wireName)
        .collect(Collectors.joining(", "));
  }

  private static <T> T required(@Nullable T value, String place, String kind) {
    if (value == null) {
      throw wrong(place, kind);
    }
    return value;
  }

  private static void refuseShared(@Nullable Principal other, String place) {
    if (other != null) {
      throw wrong(place, "a unique credential; principal \"" + other.name() + "\" has the same");
    }
  }

  private static IllegalArgumentException wrong(String place, String expected) {
    return new IllegalArgumentException(place + ": expected " + expected);
  }
}
