package io.holdfast.api;

import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/** The five fields of crontab(5). Each is read into a set that has one bit for each value. */
enum CronField {
  MINUTE("minute", 0, 59),
  HOUR("hour", 0, 23),
  DAY("day of the month", 1, 31),
  MONTH("month", 1, 12),
  WEEKDAY("day of the week", 0, 7);

  private static final List<String> MONTHS =
      List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
  private static final List<String> WEEKDAYS =
      List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat");
  private static final int DIGITS_MAX = 9;
  private static final int SATURDAY = 6;

  private final String label;
  private final int min;
  private final int max;

  CronField(String label, int min, int max) {
    this.label = label;
    this.min = min;
    this.max = max;
  }

  /**
   * Rewrites the two forms that Kubernetes has and crontab(5) lacks: {@code ?} is {@code *}, and a
   * step after a single value runs to the end of the field. There, the week ends on Saturday.
   */
  String inCrontabSyntax(String list) {
    StringJoiner items = new StringJoiner(",");
    for (String item : list.split(",", -1)) {
      String range = item.split("/", -1)[0];
      String step = item.substring(range.length());
      if (range.equals("?")) {
        range = "*";
      } else if (!step.isEmpty() && !range.equals("*") && !range.contains("-")) {
        int first = value(item, range.toLowerCase(Locale.ROOT));
        range = first + "-" + (this == WEEKDAY ? Math.max(first, SATURDAY) : max);
      }
      items.add(range + step);
    }
    return items.toString();
  }

  /** Reads a list in lower case. Sunday is bit 0, also if it is written as 7. */
  long parse(String list) {
    long values = 0;
    for (String item : list.split(",", -1)) {
      values |= range(item);
    }
    return this == WEEKDAY ? (values | (values >> 7)) & 0x7f : values;
  }

  private long range(String item) {
    int slash = item.indexOf('/');
    int step = slash < 0 ? 1 : number(item.substring(slash + 1));
    if (step < 1) {
      throw refusal(item, "a step must be a number from 1");
    }
    String range = slash < 0 ? item : item.substring(0, slash);
    if (range.equals("*")) {
      return bits(min, max, step);
    }
    int dash = range.indexOf('-');
    int first = value(item, dash < 0 ? range : range.substring(0, dash));
    int last = dash < 0 ? first : value(item, range.substring(dash + 1));
    if (last < first) {
      String fix = this == WEEKDAY && last == 0 ? "write Sunday as 7" : "write a list of two";
      throw refusal(item, "a range must ascend, so " + fix);
    }
    return bits(first, last, step);
  }

  private static long bits(int first, int last, int step) {
    long bits = 0;
    for (int value = first; value <= last; value += step) {
      bits |= 1L << value;
    }
    return bits;
  }

  private int value(String item, String text) {
    List<String> names = this == MONTH ? MONTHS : this == WEEKDAY ? WEEKDAYS : List.of();
    int named = names.indexOf(text);
    int value = named < 0 ? number(text) : min + named;
    if (value < min || value > max) {
      String orName = names.isEmpty() ? "" : " or a name such as " + names.get(1);
      throw refusal(item, "write * or a number from " + min + " to " + max + orName);
    }
    return value;
  }

  /** Negative if the text is no number. */
  private static int number(String text) {
    boolean digits = !text.isEmpty() && text.length() <= DIGITS_MAX;
    for (int at = 0; digits && at < text.length(); at++) {
      digits = text.charAt(at) >= '0' && text.charAt(at) <= '9';
    }
    return digits ? Integer.parseInt(text) : -1;
  }

  private IllegalArgumentException refusal(String item, String fix) {
    return new InvalidFieldException(
        "cron", "has '" + ShownText.of(item) + "' as its " + label + "; " + fix);
  }
}
