package io.holdfast.chaos.descriptor;

import io.holdfast.chaos.clients.ClientFault;
import io.holdfast.chaos.containers.ContainerTestbed;
import io.holdfast.chaos.system.SystemUnderTest;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Reads the field {@code mayExit} of a descriptor. */
final class ExitField {
  private ExitField() {}

  /** As {@link SystemUnderTest#mayExit}. */
  static Predicate<List<String>> read(Descriptor root, Optional<SystemUnderTest> installed) {
    Either<Boolean, List<String>> field = root.mayExit();
    if (field == null || field.full() == null) {
      boolean always = field != null && Boolean.TRUE.equals(field.brief());
      return faults -> always;
    }
    Set<String> known = faultNames(root, installed);
    List<String> named = field.full();
    for (int at = 0; at < named.size(); at++) {
      if (!known.contains(named.get(at))) {
        throw Fields.expected(
            Fields.element("mayExit", at),
            named.get(at),
            "one of the faults " + String.join(", ", known));
      }
    }
    return faults -> !Collections.disjoint(faults, named);
  }

  private static Set<String> faultNames(Descriptor root, Optional<SystemUnderTest> installed) {
    Set<String> names = new TreeSet<>(ContainerTestbed.faultNames());
    installed.ifPresent(system -> system.nemeses().forEach(it -> names.add(it.name())));
    ClientFault.all().forEach(it -> names.add(it.faultName()));
    names.addAll(root.faults().keySet());
    return names;
  }
}
