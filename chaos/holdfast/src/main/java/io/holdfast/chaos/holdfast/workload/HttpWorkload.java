package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.workload.ExclusiveWorkload;
import io.holdfast.chaos.workload.Judgement;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext;
import java.util.List;

/** Competition for exclusive locks over the HTTP API, without the Java client. */
record HttpWorkload() implements Workload {
  private static final ExclusiveWorkload BASE =
      new ExclusiveWorkload(
          "fenced-lock-http",
          "Like fenced-lock, over plain HTTP with explicit sessions and retries.",
          new ExclusiveWorkload.Manner(0.1, 0, 0, 0));

  @Override
  public String name() {
    return BASE.name();
  }

  @Override
  public String description() {
    return BASE.description();
  }

  @Override
  public boolean needsHttp() {
    return true;
  }

  @Override
  public List<Judgement> judgements() {
    return BASE.judgements();
  }

  @Override
  public Running start(WorkloadContext context) {
    HttpCaller http =
        HoldfastEnvironment.of(context)
            .http()
            .orElseThrow(
                () -> new IllegalStateException("HTTP is not available in this environment"));
    return BASE.start(
        context,
        name ->
            new HttpLocks(
                context.environment(), http, context.options(name, context.load().sessionTtl())));
  }
}
