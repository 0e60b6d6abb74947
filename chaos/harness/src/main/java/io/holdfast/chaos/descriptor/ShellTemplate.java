package io.holdfast.chaos.descriptor;

import io.holdfast.pages.ShellQuotes;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Fills in a shell command. The rule: the shell reads each placeholder as exactly its value,
 * whether it is bare or in quotes. Where only a full parser could tell how to quote it, a value
 * that needs quoting is refused.
 */
final class ShellTemplate {
  /** Other braces, such as docker's {@code {{.State.Pid}}}, are the command's own. */
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{\\s*\\w[\\w.-]*\\s*}}");

  private static final Pattern PLAIN = Pattern.compile("[\\w./:@+-]+");

  /** Bare text that starts a context with quoting rules of its own. */
  private static final Pattern BARE_NESTING =
      Pattern.compile("`|<<|\\$[{'\\[]|\\(\\(|(?<![^\\s;&|()<>])#");

  private static final Pattern QUOTED_NESTING = Pattern.compile("`|\\$[{(\\[]");

  /** Text that would take the first character of a value for its own. */
  private static final Pattern OPEN_END = Pattern.compile("(\\$\\w*|\\\\)\\z");

  private enum Context {
    BARE,
    SINGLE_QUOTES,
    DOUBLE_QUOTES,
    UNKNOWN
  }

  private ShellTemplate() {}

  /**
   * @throws IllegalArgumentException naming the field
   */
  static String expand(String path, @Nullable String given, Map<String, String> values) {
    String template = Fields.shellCommand(path, given);
    Matcher found = PLACEHOLDER.matcher(template);
    StringBuilder command = new StringBuilder();
    int done = 0;
    while (found.find()) {
      command.append(template, done, found.start());
      done = found.end();
      String value = Fields.placeholder(path, found.group(), values);
      if (value.contains("\0")) {
        throw Fields.wrong(path, "has " + found.group() + ", whose value has a NUL character");
      }
      boolean plain = PLAIN.matcher(value).matches();
      Context context = contextAfter(command.toString());
      if (context != Context.SINGLE_QUOTES && OPEN_END.matcher(command).find()) {
        throw Fields.wrong(
            path, "has " + found.group() + " directly after $, $NAME or \\; write ${NAME}");
      }
      // Before < or >, a bare number would be a file descriptor.
      boolean redirects = template.startsWith("<", done) || template.startsWith(">", done);
      command.append(
          switch (context) {
            case BARE -> plain && !redirects ? value : ShellQuotes.quoted(value);
            case SINGLE_QUOTES -> ShellQuotes.escaped(value);
            case DOUBLE_QUOTES -> value.replaceAll("[$`\"\\\\]", "\\\\$0");
            case UNKNOWN -> {
              if (!plain) {
                throw Fields.wrong(
                    path,
                    "has %s, whose value needs quoting, after a substitution, comment or here-document; begin the command with v=%1$s; and use \"$v\""
                        .formatted(found.group()));
              }
              yield value;
            }
          });
    }
    return command.append(template, done, template.length()).toString();
  }

  private static Context contextAfter(String text) {
    Context context = Context.BARE;
    for (int at = 0; at < text.length(); at++) {
      char next = text.charAt(at);
      if (context == Context.SINGLE_QUOTES) {
        context = next == '\'' ? Context.BARE : context;
      } else if (next == '\\') {
        at++;
      } else if (startsAt(context == Context.BARE ? BARE_NESTING : QUOTED_NESTING, text, at)) {
        return Context.UNKNOWN;
      } else if (next == '"') {
        context = context == Context.BARE ? Context.DOUBLE_QUOTES : Context.BARE;
      } else if (next == '\'' && context == Context.BARE) {
        context = Context.SINGLE_QUOTES;
      }
    }
    return context;
  }

  private static boolean startsAt(Pattern pattern, String text, int at) {
    return pattern.matcher(text).region(at, text.length()).useTransparentBounds(true).lookingAt();
  }
}
