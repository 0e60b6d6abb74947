package io.holdfast.checker;

import io.holdfast.checker.StateContents.Snapshot;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.search.MemoryBudget;
import io.holdfast.checker.search.PartitionSearch;
import io.holdfast.checker.time.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a witness that a model breaks its contract. Used once, by one thread.
 *
 * <p>It repeats the search as that search's model, and watches every step. The search replaces a
 * state by the first one that equals it. So each replaced state with other contents is then taken
 * through the steps of its replacement, until an operation is legal after only one of the two.
 *
 * @param <S> type of the model's states
 */
final class ContractSearch<S> implements Model<S> {
  private static final long STEPS_MAX = 200_000;
  private static final long STEPS_PER_RUN = 256;
  private static final int PAIRS_MAX = 100_000;
  private static final long MEMORY_BYTES_MAX = 64L << 20;
  private static final int OPERATIONS_SHOWN_MAX = 4;

  private final Partition<S> partition;
  private final Model<S> model;
  private final Map<S, Node<S>> nodes = new HashMap<>();
  private final Queue<Pair<S>> pairs = new ArrayDeque<>();
  private int paired;
  private @Nullable String witness;

  /** The first of some equal states, and the steps that were taken from it. */
  private static final class Node<S> {
    private final S state;
    private final List<Edge<S>> edges = new ArrayList<>();

    /** Hash codes of the contents that have been paired with it, and of its own. */
    private final Set<Integer> contents = new HashSet<>();

    Node(S state) {
      this.state = state;
    }
  }

  /** Without targets if the operation was refused. */
  private record Edge<S>(Operation operation, List<Node<S>> targets) {}

  /**
   * Two states that must behave alike: equal ones, or those that one more operation has made of the
   * pair before.
   */
  private record Pair<S>(
      Node<S> node, S other, @Nullable Pair<S> before, @Nullable Operation operation) {}

  ContractSearch(Partition<S> partition) {
    this.partition = partition;
    model = partition.model();
  }

  /** The witness in a sentence, if one is found in time. */
  Optional<String> run(Deadline deadline) {
    Optional<Boolean> unused = deadline.sooner(Long.MAX_VALUE).run(this::search);
    unused = deadline.run(this::comparePairs);
    return Optional.ofNullable(witness);
  }

  static String modified(String step, Snapshot before, Snapshot after) {
    return ("The model's states must be immutable, but %s changed the state %s to %s; copy the state"
            + " before changing it.")
        .formatted(step, excerpt(before, after), excerpt(after, before));
  }

  private static String excerpt(Snapshot state, Snapshot other) {
    return PlainValues.excerpt(state.shown(), other.shown());
  }

  private boolean search() {
    PartitionSearch<S> search =
        new PartitionSearch<>(
            this, partition.history(), partition.ids(), new MemoryBudget(MEMORY_BYTES_MAX));
    try {
      while (witness == null && search.steps() < STEPS_MAX) {
        if (search.run(STEPS_PER_RUN).isPresent()) {
          break;
        }
      }
    } catch (Exception | AssertionError thrown) {
      // The deadline has passed or the model has thrown. The steps so far are still of use.
    }
    return witness != null;
  }

  @Override
  public Step<S> step(S state, Operation operation) {
    Node<S> from = node(state);
    Snapshot before = StateContents.snapshot(state);
    Step<S> step = model.step(state, operation);
    Snapshot after = StateContents.snapshot(state);
    List<S> reached = reached(step);
    if (before.hasChangedTo(after)) {
      note(modified(quoted(operation), before, after));
    } else if (reached.isEmpty() != reached(model.step(state, operation)).isEmpty()) {
      note(
          ("The model's step must be a pure function, but in the state %s it both allowed and"
                  + " refused %s; keep all that it changes in the state.")
              .formatted(excerpt(before, before), quoted(operation)));
    } else if (model.isReadOnly(operation)) {
      reached.stream()
          .filter(next -> !Objects.equals(state, next))
          .map(StateContents::snapshot)
          .filter(before::differsFrom)
          .findFirst()
          .ifPresent(
              next ->
                  note(
                      "The model declares %s as a read, but it led from the state %s to %s."
                          .formatted(
                              quoted(operation), excerpt(before, next), excerpt(next, before))));
    }
    List<Node<S>> targets = new ArrayList<>();
    for (S next : reached) {
      Node<S> target = node(next);
      targets.add(target);
      add(new Pair<>(target, next, null, null));
    }
    from.edges.add(new Edge<>(operation, targets));
    return Step.toAny(targets.stream().map(it -> it.state).toList());
  }

  private Node<S> node(S state) {
    return nodes.computeIfAbsent(state, Node::new);
  }

  private static <S> List<S> reached(Step<S> step) {
    if (step instanceof Step.To<S> to) {
      return Collections.singletonList(to.state());
    }
    return step instanceof Step.ToAny<S> any ? any.states() : List.of();
  }

  @SuppressWarnings("ReferenceEquality")
  private void add(Pair<S> pair) {
    Node<S> node = pair.node();
    if (pair.other() == node.state || paired == PAIRS_MAX) {
      return;
    }
    if (node.contents.isEmpty()) {
      node.contents.add(StateContents.all(node.state).hashCode());
    }
    if (node.contents.add(StateContents.all(pair.other()).hashCode())) {
      pairs.add(pair);
      paired++;
    }
  }

  private boolean comparePairs() {
    while (witness == null && !pairs.isEmpty()) {
      Pair<S> pair = pairs.remove();
      for (Edge<S> edge : pair.node().edges) {
        Deadline.poll();
        follow(pair, edge);
      }
    }
    return witness != null;
  }

  private void follow(Pair<S> pair, Edge<S> edge) {
    List<S> reached;
    Snapshot before = StateContents.snapshot(pair.other());
    try {
      reached = reached(model.step(pair.other(), edge.operation()));
    } catch (Exception | AssertionError thrown) {
      return; // No order of the history need have the operation here.
    }
    Snapshot after = StateContents.snapshot(pair.other());
    if (before.hasChangedTo(after)) {
      note(modified(quoted(edge.operation()), before, after));
    } else if (reached.isEmpty() != edge.targets().isEmpty()) {
      note(unlike(pair, edge));
    }
    for (S next : reached) {
      Node<S> equal = nodes.get(next);
      if (equal != null && edge.targets().contains(equal)) {
        add(new Pair<>(equal, next, null, null));
      } else if (reached.size() == 1 && edge.targets().size() == 1) {
        add(new Pair<>(edge.targets().get(0), next, pair, edge.operation()));
      }
    }
  }

  private String unlike(Pair<S> last, Edge<S> edge) {
    List<Pair<S>> path = new ArrayList<>();
    for (Pair<S> pair = last; pair != null; pair = pair.before()) {
      path.add(pair);
    }
    Collections.reverse(path);
    String first = StateContents.all(path.get(0).node().state);
    String second = StateContents.all(path.get(0).other());
    Stream<String> between =
        path.stream().map(Pair::operation).filter(Objects::nonNull).map(this::quoted);
    return ("The model's states %s and %s are equal, but behave differently: %s%s is legal only from"
            + " the %s. Equal states must behave alike; sets and maps, for example, are equal in any"
            + " order.")
        .formatted(
            PlainValues.excerpt(first, second),
            PlainValues.excerpt(second, first),
            path.size() - 1 > OPERATIONS_SHOWN_MAX
                ? "after the same " + (path.size() - 1) + " operations, "
                : between.map(it -> "after " + it + ", ").collect(Collectors.joining()),
            quoted(edge.operation()),
            edge.targets().isEmpty() ? "second" : "first");
  }

  private String quoted(Operation operation) {
    return "'" + model.describe(operation) + "'";
  }

  private void note(String sentence) {
    witness = witness == null ? sentence : witness;
  }

  @Override
  public String name() {
    return model.name();
  }

  @Override
  public S initial() {
    return node(model.initial()).state;
  }

  @Override
  public boolean isReadOnly(Operation operation) {
    return model.isReadOnly(operation);
  }

  @Override
  public boolean isRelevant(Operation operation) {
    return model.isRelevant(operation);
  }

  @Override
  public Object signature(Operation operation) {
    return model.signature(operation);
  }

  @Override
  public boolean isPartitionedByKey() {
    return model.isPartitionedByKey();
  }

  @Override
  public long estimatedBytes(S state) {
    return model.estimatedBytes(state);
  }
}
