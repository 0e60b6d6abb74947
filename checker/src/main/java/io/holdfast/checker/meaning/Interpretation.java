package io.holdfast.checker.meaning;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.model.FencedLock;
import io.holdfast.checker.model.Functions;
import io.holdfast.checker.model.KeyValue;
import io.holdfast.checker.model.LeasedMutex;
import io.holdfast.checker.vocabulary.Declaration;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Returns;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** A history with the meanings that one built-in model declares for its values. */
public final class Interpretation {
  private final Findings findings = new Findings();
  private final BuiltIn<?> form;
  private final History history;
  private final Map<String, Meaning> meanings;
  private final boolean hasLeases;

  /**
   * What the user or the format has stated.
   *
   * @param results by the usual name of an operation, the title of its results' meaning
   * @param ttlUnit the unit of a TTL that is a bare number
   * @param readsErrors whether an error can name a {@linkplain Refusals refusal}
   * @param assumes whether results of updates get their declared meaning if none is stated
   */
  public record Stated(
      Map<String, String> results,
      Optional<TimeUnit> ttlUnit,
      boolean readsErrors,
      boolean assumes) {}

  /**
   * Interprets a copy of the history.
   *
   * @param named with the model's names for its operations, and its values as recorded
   * @throws HistoryException if the model cannot compare or interpret one of the values
   */
  public Interpretation(BuiltIn<?> model, History named, Source source, Stated stated) {
    Draft draft = named.normalized();
    if (model.vocabulary().isOfLock() && !named.hasOnlyLockValues()) {
      LockFields.respell(draft);
    }
    form =
        model.vocabulary().needs("ttl")
                && model instanceof FencedLock lock
                && Leases.lackTokens(draft, source)
            ? lock.withoutTokens()
            : model;
    Vocabulary vocabulary = form.vocabulary();
    meanings = statedMeanings(named, stated.results());
    // Long histories of locks have no other values, and need no further pass.
    boolean isPlain = vocabulary.isOfLock() && named.hasOnlyLockValues();
    if (!isPlain) {
      if (source.kind() == Source.Kind.OBJECTS) {
        Identities.demandComparable(draft, model);
      }
      if (model instanceof KeyValue) {
        new StoredTexts(draft, named, source.kind() == Source.Kind.CELLS).apply();
      }
      new Results(draft, source, form, findings, named.hasEchoes(), stated.assumes())
          .interpret(meanings);
      if (vocabulary.find("txn") != null) {
        Transactions.complete(draft, findings);
      }
    }
    if (stated.readsErrors() && source.kind() != Source.Kind.OBJECTS) {
      Refusals.observe(draft, named, form);
    }
    if (vocabulary.isOfLock()) {
      LockFields.merge(draft, source, field -> source.hasRecords() || vocabulary.needs(field));
      boolean needsTtl = vocabulary.needs("ttl");
      boolean needsPass = !isPlain || !source.lockFields().isEmpty();
      if (needsPass || needsTtl) {
        Ttls.convert(draft, source, stated.ttlUnit(), needsTtl);
      }
      if (needsPass) {
        new LockValues(draft, source, vocabulary, findings).read();
      }
      if (needsTtl) {
        new Leases(draft, named, vocabulary, findings).settle();
      }
    }
    history = draft.build();
    hasLeases =
        vocabulary.needs("ttl")
            && IntStream.range(0, history.size()).anyMatch(id -> history.outputTtlMillis(id) > 0);
  }

  /**
   * Converts the values of lock operations for no model in particular. A bare TTL stays as it is.
   */
  public static void ofLockValues(Draft draft, Source source, Optional<TimeUnit> ttlUnit) {
    if (draft.functions().stream().anyMatch(Functions.OF_LOCKS::contains)) {
      Ttls.convert(draft, source, ttlUnit, false);
      new LockValues(draft, source, null, new Findings()).read();
    }
  }

  /** The history with all the fields that can tell which lock it is about. */
  public static History withLockFields(History named, Source source) {
    if (named.functions().stream().noneMatch(Functions.OF_LOCKS::contains)
        || (named.hasOnlyLockValues() && source.lockFields().isEmpty())) {
      return named;
    }
    Draft draft = named.normalized();
    LockFields.respell(draft);
    Set<String> telling = LockFields.telling(source);
    LockFields.merge(draft, source, field -> source.hasRecords() || telling.contains(field));
    return draft.build();
  }

  /** By the model's name of an operation, the meaning that is stated under any of its names. */
  private Map<String, Meaning> statedMeanings(History named, Map<String, String> results) {
    Map<String, Meaning> stated = new HashMap<>();
    results.forEach(
        (usual, title) -> {
          Meaning meaning = Meaning.named(title);
          String function =
              Functions.of(
                  form,
                  named.recordedFunctions().stream()
                      .filter(it -> Functions.usual(it).equals(usual))
                      .findFirst()
                      .orElse(usual));
          Returns returns = form.vocabulary().returns(function);
          if (returns != null && !returns.meanings().contains(meaning)) {
            throw new HistoryException(
                "--result %s=%s does not apply to this operation; expected one of %s"
                    .formatted(
                        usual, title, returns.meanings().stream().map(Meaning::title).toList()));
          }
          stated.put(function, meaning);
        });
    return stated;
  }

  /** The history that the model judges. */
  public History history() {
    return history;
  }

  /** Whether the model is {@code leased-lock}, and identifies holds by their processes. */
  public boolean isTokenless() {
    return form instanceof LeasedMutex;
  }

  /** Whether the model compares TTLs with the times. */
  public boolean hasLeases() {
    return hasLeases;
  }

  /** Whether a token was recorded under the name {@code fence}. */
  public boolean hasFences() {
    return findings.hasFences;
  }

  /** By the recorded name of an update, the meaning that its results got without being stated. */
  public Map<String, Meaning> assumed() {
    return Collections.unmodifiableMap(findings.assumed);
  }

  /** One sentence for each result or promise that is not checked, with what to state. */
  public List<String> unchecked() {
    Map<String, String> all = new LinkedHashMap<>(findings.unchecked);
    boolean hasParts = form.vocabulary().isOfLock() || form.vocabulary().find("txn") != null;
    for (int id = 0; hasParts && id < history.size(); id++) {
      if (history.outcome(id) != Outcome.OK) {
        continue;
      }
      Operation operation = history.operation(id);
      String name = history.recordedFunction(id);
      if ((form.vocabulary().isOfLock() || form.problem(operation) == null)
          && form.ignoresOutput(operation)
          && meanings.get(operation.function()) != Meaning.IGNORED
          && !all.containsKey(name)) {
        String at = Findings.at(history.returnedLine(id));
        all.put(
            name,
            operation.output() instanceof LockValue
                ? "%s%s, which the model %s does not check in full; name another with --model%s"
                    .formatted(
                        Values.returned(name, operation.output()),
                        at,
                        form.name(),
                        operation.function().equals("read")
                            ? ""
                            : ", or pass --result " + name + "=ignored")
                : name
                    + at
                    + " has no result for its reads; record the steps with the values that were read");
      }
    }
    return List.copyOf(all.values());
  }

  /** The parts of requests and values that have no effect on the verdict, in words. */
  public Set<String> unusedFields() {
    Set<String> all = new LinkedHashSet<>(findings.unusedFields);
    Vocabulary vocabulary = form.vocabulary();
    for (int id = 0; id < history.size(); id++) {
      Declaration declared = vocabulary.find(history.functions().get(history.functionId(id)));
      if (declared != null
          && vocabulary.isOfLock()
          && history.outputTtlMillis(id) != LockValue.NONE
          && !declared.resultFields().contains("ttl")) {
        all.add("ttl in the result of " + history.recordedFunction(id));
      }
      if (declared == null
          || !history.hasInput(id)
          || (declared.hasArgument() && !vocabulary.isOfLock())) {
        continue;
      }
      Operation operation = history.operation(id);
      if (!declared.hasArgument()) {
        if (!Objects.equals(operation.input(), operation.output())) {
          all.add("the argument of " + history.recordedFunction(id));
        }
      } else if (operation.input() instanceof LockValue request) {
        for (String field : LockValue.FIELDS) {
          if (request.field(field) != null && !declared.requestFields().contains(field)) {
            all.add(field + " in the request of " + history.recordedFunction(id));
          }
        }
      }
    }
    return all;
  }
}
