package io.holdfast.server.config;

import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Syntax of shells and of other file formats. Holdfast takes values literally, so a value that
 * contains it is probably not what its author meant.
 */
public enum ForeignSyntax {
  COMMENT("\\h(#|;|//|/\\*|!)|^#", "a comment needs a line of its own"),
  QUOTES("^[\"'`\\p{Pi}\\p{Pf}„]|[\"'`\\p{Pi}\\p{Pf}]$", "quotes are not removed"),
  HOME("^~", "~ is not expanded"),
  VARIABLE("\\$[A-Za-z_{(]|%[A-Za-z_]{2,}%", "variables are not expanded"),
  PUNCTUATION("^[=:]|[;,\\\\]$", "it begins or ends with a separator"),
  INVISIBLE("[\\p{Cf}\\p{Cc}]|^\\h|\\h$", "it contains an invisible character");

  @SuppressWarnings("ImmutableEnumChecker") // A Pattern is immutable.
  private final Pattern pattern;

  private final String explanation;

  ForeignSyntax(String pattern, String explanation) {
    this.pattern = Pattern.compile(pattern);
    this.explanation = explanation;
  }

  /** The first kind that occurs in a value. */
  public static Optional<ForeignSyntax> in(String value) {
    return Arrays.stream(values())
        .filter(syntax -> syntax.pattern.matcher(value).find())
        .findFirst();
  }

  /** Why the value is not read as its author may expect; never quotes the value. */
  public String explanation() {
    return explanation;
  }
}
