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
  static Predicate<List<String>> read(Field root, Optional<SystemUnderTest> installed) {
    Field field = root.get("mayExit");
    if (!field.isGiven() || field.value().isBoolean()) {
      boolean always = field.flag(false);
      return faults -> always;
    }
    if (!field.value().isArray()) {
      throw field.expected("true, or an array of the faults under which a server may exit");
    }
    Set<String> known = faultNames(root, installed);
    List<String> named = field.elements().stream().map(it -> fault(it, known)).toList();
    return faults -> !Collections.disjoint(faults, named);
  }

  private static String fault(Field element, Set<String> known) {
    String name = element.text("[a-z][a-z0-9-]*", "the name of a fault");
    if (!known.contains(name)) {
      throw element.expected("one of the faults " + String.join(", ", known));
    }
    return name;
  }

  private static Set<String> faultNames(Field root, Optional<SystemUnderTest> installed) {
    Set<String> names = new TreeSet<>(ContainerTestbed.faultNames());
    installed.ifPresent(system -> system.nemeses().forEach(it -> names.add(it.name())));
    ClientFault.all().forEach(it -> names.add(it.faultName()));
    names.addAll(root.get("faults").members().keySet());
    return names;
  }
}
