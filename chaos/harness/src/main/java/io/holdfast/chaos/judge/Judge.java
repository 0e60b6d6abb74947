package io.holdfast.chaos.judge;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.history.LockMark;
import io.holdfast.chaos.history.Suspension;
import io.holdfast.chaos.history.UnplayedScene;
import io.holdfast.chaos.hold.HoldKind;
import io.holdfast.chaos.hold.HoldTrials;
import io.holdfast.chaos.hold.SceneEvidence;
import io.holdfast.chaos.hold.Scenes;
import io.holdfast.chaos.report.RunFact;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.chaos.report.Untested;
import io.holdfast.chaos.workload.Caller;
import io.holdfast.chaos.workload.ChosenTtl;
import io.holdfast.chaos.workload.Judgement;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.explain.Narrator;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Mark;
import io.holdfast.checker.model.FencedLock;
import io.holdfast.checker.model.LockWording;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.report.HtmlReport;
import io.holdfast.checker.report.ReportContext;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import io.holdfast.pages.Html;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Judges the history of a run by the rules of its workloads. */
final class Judge {
  /** The most time for one judgement. A search takes longer on a busy machine. */
  static final Duration TIME_LIMIT = Duration.ofMinutes(4);

  private static final int SENTENCES_MAX = 12;
  private static final String STORE = "store";
  private static final int LATE_WRITES_MAX = 4;

  private final RunFolder folder;
  private final History whole;
  private final List<ReportContext.Fact> facts;
  private final Set<Capability> capabilities;
  private final Set<String> capped;
  private final List<Fault> faults;

  /** If so, every violation is needed, because the first ones may not count. */
  private final boolean wasSuspended;

  private final Map<String, Judged> passed = new HashMap<>();
  private final Set<String> doubted = new HashSet<>();
  private final UncheckedCalls unchecked = new UncheckedCalls();
  private Supplier<Duration> timeLimit = () -> TIME_LIMIT;

  /** By the names of workload and model. */
  private final Map<List<String>, Model<?>> ownModels = new HashMap<>();

  /**
   * A judge of one run.
   *
   * @param facts facts about the run for the pages: seed, versions
   */
  Judge(
      RunFolder folder,
      History whole,
      List<ReportContext.Fact> facts,
      Set<Capability> capabilities,
      List<Fault> faults) {
    this.faults = faults;
    this.capabilities = Set.copyOf(capabilities);
    this.folder = folder;
    this.whole = whole;
    this.wasSuspended = !Suspension.in(whole).isEmpty();
    this.capped = ChosenTtl.cappedLocks(whole);
    this.facts = List.copyOf(facts);
  }

  /** Asks for the time of each judgement when it begins. */
  void keepTo(Supplier<Duration> time) {
    timeLimit = () -> Collections.min(List.of(TIME_LIMIT, time.get()));
  }

  static Check.Result checkWorkloads(Check.StoredRun run) throws IOException {
    List<Judged> judged = new ArrayList<>();
    List<String> lacks = new ArrayList<>();
    List<Fact> untested = new ArrayList<>(run.record().notTested());
    Optional<String> stop = RunFact.STOPPED.in(run.record()).map(it -> "the run stopped early");
    for (Workload workload : run.subject().workloadsOf(run.record())) {
      try {
        judged.addAll(run.judge().judge(workload));
      } catch (IOException | RuntimeException | AssertionError | StackOverflowError thrown) {
        judged.add(Check.failed(workload.name(), "not checked", thrown));
      }
      Optional<String> lack =
          stop.or(() -> run.counting().idleWhy(workload))
              .or(() -> run.judge().missingEvidence(workload));
      lack.ifPresent(why -> lacks.add(workload.name() + ": " + why));
      lack.ifPresent(why -> untested.add(Untested.WORKLOAD.of(workload.name(), why)));
    }
    for (UnplayedScene scene : UnplayedScene.in(run.history())) {
      untested.add(Untested.SCENE.of(scene.name(), scene.why()));
      if (scene.isRequired()) {
        lacks.add("the scene '" + scene.name() + "' was not played: " + scene.why());
      }
    }
    return new Check.Result(judged, lacks, it -> it.with(it.outcome(), it.faults(), untested));
  }

  static Check.Result checkHoldsAndScenes(Check.StoredRun run) throws IOException {
    List<Judged> judged = new ArrayList<>();
    for (HoldKind kind : run.counting().holdKinds()) {
      judged.add(run.judge().judge(kind.title(), kind.prefix(), kind.model()));
    }
    if (run.record().setup().scenes() && SceneEvidence.isPresent(run.history())) {
      judged.add(run.judge().judgeScenes());
    }
    if (run.history().keys().stream().anyMatch(it -> it.startsWith(HoldTrials.PREFIX))) {
      judged.add(run.judge().judge(HoldTrials.NAME, HoldTrials.PREFIX, HoldKind.EXCLUSIVE.model()));
    }
    return Check.Result.of(judged);
  }

  /** Judges what one workload did, and leaves the judged histories and pages in the folder. */
  List<Judged> judge(Workload workload) throws IOException {
    List<Judged> verdicts = new ArrayList<>();
    workload.models().forEach(it -> ownModels.put(List.of(workload.name(), it.name()), it));
    int number = 0;
    for (Judgement judgement : workload.judgements()) {
      String name = workload.name() + (number++ == 0 ? "" : "-" + number);
      boolean mustHold = workload.mustHold() || number > 1;
      HistoryPart part = part(workload.prefix(), judgement);
      verdicts.add(judge(workload.name(), mustHold, judgement, save(part, judgement, name), name));
    }
    return verdicts;
  }

  /** Judges holds of the harness's own clients. */
  private Judged judge(String name, String prefix, String model) throws IOException {
    Judgement judgement = new Judgement.ByModel("", model);
    return judge(name, true, judgement, save(part(prefix, judgement), judgement, name), name);
  }

  /** Judges the scenes. */
  Judged judgeScenes() throws IOException {
    Judgement judgement = new Judgement.ByModel("", HoldKind.EXCLUSIVE.model());
    History history = save(part(Scenes.PREFIX, SceneEvidence::isScripted), judgement, Scenes.NAME);
    return judge(Scenes.NAME, true, judgement, history, Scenes.NAME);
  }

  /** The verdict in which a key has passed; empty if it has not passed every check of it. */
  Optional<Judged> passed(String key) {
    return doubted.contains(key) ? Optional.empty() : Optional.ofNullable(passed.get(key));
  }

  /** The calls that the verdicts so far have left unchecked. */
  UncheckedCalls unchecked() {
    return unchecked;
  }

  private Judged note(History history, Judged verdict, Set<String> valid) {
    for (String key : history.keys()) {
      if (valid.contains(key)) {
        passed.putIfAbsent(key, verdict);
      } else {
        doubted.add(key);
      }
    }
    return verdict;
  }

  private History save(HistoryPart part, Judgement judgement, String name) throws IOException {
    Path file = Files.createDirectories(folder.judged()).resolve(name + ".jsonl");
    part.write(folder.history(), file);
    if (!(judgement instanceof Judgement.ByModel)) {
      return part.history();
    }
    History history = UnseenReleases.backdate(part.history(), file);
    return Capability.tiesToConnections(capabilities)
        ? new ConnectedHolds(history, faults).backdate(file)
        : history;
  }

  /** What the workload's first judgement lacks for a verdict, besides traffic. */
  Optional<String> missingEvidence(Workload workload) {
    try {
      return workload.judgements().stream()
          .findFirst()
          .flatMap(first -> workload.missingEvidence(part(workload.prefix(), first).history()));
    } catch (RuntimeException | AssertionError | StackOverflowError thrown) {
      return Optional.of("its check for missing evidence failed with " + thrown);
    }
  }

  /**
   * The keys of a judgement, with all marks but those of other locks and other workloads' stores.
   */
  private HistoryPart part(String prefix, Judgement judgement) {
    String start = prefix + judgement.keys();
    return part(prefix, key -> key.startsWith(start) && !capped.contains(key));
  }

  private HistoryPart part(String prefix, Predicate<String> keys) {
    Predicate<Mark> keeps =
        mark ->
            LockMark.includes(mark)
                ? keys.test(mark.process())
                : !mark.process().equals(STORE) || mark.function().startsWith(prefix);
    return new HistoryPart(whole, keys, keeps);
  }

  private Judged judge(
      String workload, boolean mustHold, Judgement judgement, History history, String name)
      throws IOException {
    String rule =
        judgement instanceof Judgement.ByModel byModel
            ? byModel.modelFor(capabilities)
            : ((Judgement.ByCheck) judgement).name();
    String file = "judged/" + name + ".jsonl";
    try {
      if (history.size() == 0) {
        throw new HistoryException("it has no operations");
      }
      if (judgement instanceof Judgement.ByCheck byCheck) {
        List<Finding> wrong =
            byCheck.check().findings(history).stream()
                .limit(wasSuspended ? Long.MAX_VALUE : SENTENCES_MAX)
                .map(it -> it.by(workload + ": " + rule))
                .toList();
        Judged verdict =
            new Judged(
                workload,
                rule,
                mustHold,
                (wrong.isEmpty() ? Conclusion.VALID : Conclusion.INVALID).word(),
                history.size(),
                file,
                null,
                wrong.stream().map(Finding::text).toList(),
                List.of(),
                wrong);
        return note(history, verdict, wrong.isEmpty() ? Set.copyOf(history.keys()) : Set.of());
      }
      Model<?> own = ownModels.get(List.of(workload, rule));
      Model<?> model = own == null ? worded(Models.named(rule), history) : own;
      // Each lock of the holds is small, and is the evidence for one fault.
      boolean ofHolds =
          workload.equals(Scenes.NAME)
              || Arrays.stream(HoldKind.values()).anyMatch(it -> it.title().equals(workload));
      CheckOptions options = CheckOptions.defaults().withTimeLimit(timeLimit.get());
      // 'holdfast check --all-keys' does not know a workload's own model.
      boolean allKeys = ofHolds || own != null || wasSuspended;
      Verdict verdict =
          new LinearizabilityChecker(allKeys ? options.withFailFast(false) : options)
              .judge(model, history)
              .verdict();
      if (mustHold) {
        unchecked.add(workload, rule, history, verdict);
      }
      String page = "judged/" + name + ".html";
      String launcher = Boolean.getBoolean("holdfast.installed") ? "holdfast" : "./holdfast";
      // The history above comes from a builder, which has these units. Its file does not name them.
      String reading =
          rule + (rule.startsWith("leased-lock") ? " --ttl-unit ms --time-unit ns" : "");
      // 'holdfast check' would print the times that stand in for tokens.
      boolean isPlain = own == null && !(model instanceof FencedLock lock && !lock.showsTokens());
      String command =
          launcher + (isPlain ? " check --model " + reading + " " + file : " chaos check .");
      Counterexamples found = new Counterexamples(history, verdict, folder.path().resolve(file));
      List<String> sentences = new ArrayList<>();
      boolean hasPage = false;
      try {
        LockStory story = new LockStory(history);
        Narrator narrator = new Narrator(model, history);
        sentences.addAll(sentences(found, story, narrator));
        HtmlReport.write(
            folder.path().resolve(page),
            history,
            story.told(verdict, narrator),
            model,
            new ReportContext(name, command, facts));
        hasPage = true;
      } catch (IOException | RuntimeException | AssertionError | StackOverflowError unwritten) {
        sentences.add("Its page could not be written: " + unwritten);
      }
      long skipped =
          verdict.partitions().stream()
              .filter(
                  it ->
                      it.evidence() instanceof Evidence.Undecided why
                          && why.cause() == Evidence.Cause.STOPPED)
              .count();
      if (skipped > 0) {
        sentences.add(
            Judged.NOT_CHECKED
                + "%s more lock%s of %s, because the check stops at a violation. To check all, run in the run's directory: %s check --all-keys --model %s %s"
                    .formatted(
                        Html.count(skipped),
                        skipped == 1 ? "" : "s",
                        name,
                        launcher,
                        reading,
                        file));
      }
      Judged judged =
          new Judged(
              workload,
              rule,
              mustHold,
              verdict.conclusion().word(),
              history.size(),
              file,
              hasPage ? page : null,
              mustHold ? sentences : confessed(history, sentences),
              wasSuspended ? found.violations(model, Integer.MAX_VALUE) : found.violations(model));
      return note(
          history,
          judged,
          verdict.partitions().stream()
              .filter(it -> it.conclusion() == Conclusion.VALID)
              .map(PartitionVerdict::key)
              .collect(Collectors.toSet()));
    } catch (HistoryException e) {
      if (mustHold) {
        unchecked.addAll(workload, rule, history);
      }
      String why = "the history cannot be checked: " + e.getMessage();
      return new Judged(
          workload, rule, mustHold, Conclusion.UNKNOWN.word(), 0, file, null, List.of(why));
    } catch (RuntimeException | AssertionError | StackOverflowError thrown) {
      if (mustHold) {
        unchecked.addAll(workload, rule, history);
      }
      return note(history, Check.failed(workload, rule, thrown), Set.of());
    }
  }

  /** Keeps the tokens and renewals that only the model needs out of its explanations. */
  private Model<?> worded(Model<?> model, History history) {
    return model instanceof FencedLock lock
        ? lock.worded(
            new LockWording(
                capabilities.contains(Capability.TOKENS), id -> Caller.isClaim(history, id)))
        : model;
  }

  /** The store's own notes about late writes come first. */
  private static List<String> confessed(History history, List<String> found) {
    List<String> sentences = new ArrayList<>();
    found.stream().findFirst().ifPresent(sentences::add);
    history.marks().stream()
        .filter(mark -> mark.process().equals(STORE))
        .limit(LATE_WRITES_MAX)
        .map(mark -> "At " + mark.timeNanos() / 1_000_000 + " ms " + mark.detail() + ".")
        .forEach(sentences::add);
    found.stream().skip(1).forEach(sentences::add);
    return sentences;
  }

  private static List<String> sentences(Counterexamples found, LockStory story, Narrator narrator) {
    List<String> sentences = new ArrayList<>();
    for (PartitionVerdict partition : found.partitions()) {
      if (partition.evidence() instanceof Evidence.Counterexample why) {
        String answered =
            found.peer(why.accused()).map(peer -> " Served by peer " + peer + ".").orElse("");
        String headline =
            partition.key() + ": " + why.violation().title() + ". " + why.summary() + answered;
        sentences.add((headline + " " + story.sentence(why, narrator)).strip());
        sentences.addAll(why.sentences());
      } else if (partition.evidence() instanceof Evidence.Undecided undecided
          && undecided.cause() != Evidence.Cause.STOPPED) {
        String why =
            undecided.cause() == Evidence.Cause.TIME
                ? "The search ran out of time; 'holdfast chaos check' repeats it with %d min."
                    .formatted(TIME_LIMIT.toMinutes())
                : undecided.explanation();
        sentences.add(partition.key() + ": " + why);
      }
    }
    return sentences.subList(0, Math.min(SENTENCES_MAX, sentences.size()));
  }
}
