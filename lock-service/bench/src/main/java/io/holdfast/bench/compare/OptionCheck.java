package io.holdfast.bench.compare;

import java.util.List;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Refuses a wrong option by its name, as a usage error. */
record OptionCheck(CommandLine commandLine) {
  ParameterException refusal(String why) {
    return new ParameterException(commandLine, why);
  }

  <T> List<T> parsed(List<String> texts, Function<String, T> parser, String option) {
    try {
      return texts.stream().<T>map(parser).toList();
    } catch (IllegalArgumentException e) {
      throw refusal(option + ": " + e.getMessage());
    }
  }

  void requireWithin(int least, int most, String option, List<? extends Number> values) {
    if (values.isEmpty()
        || !values.stream().allMatch(it -> it.doubleValue() >= least && it.doubleValue() <= most)) {
      throw refusal(option + " must be from " + least + " to " + most + "; it is " + values);
    }
  }

  void requireAtLeast(int least, String option, int value) {
    if (value < least) {
      throw refusal(option + " must be " + least + " or more; it is " + value);
    }
  }
}
