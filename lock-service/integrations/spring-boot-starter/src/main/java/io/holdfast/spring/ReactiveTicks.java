package io.holdfast.spring;

import io.holdfast.client.JobPeriod;
import java.util.Optional;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.ReactiveAdapter;
import reactor.core.publisher.Flux;
import reactor.util.context.ContextView;

/** The part of a {@link TickCarrier} that needs Reactor. */
final class ReactiveTicks {
  private ReactiveTicks() {}

  /** The same publisher, whose subscriptions have the subscriber's tick in their context. */
  static Object carrying(TickCarrier carrier, ReactiveAdapter adapter, Object result) {
    Flux<Object> work = Flux.from(adapter.toPublisher(result));
    Flux<Object> carrying =
        Flux.defer(
            () ->
                carrier
                    .tickOfThread()
                    .map(tick -> work.contextWrite(context -> context.put(carrier.job(), tick)))
                    .orElse(work));
    return adapter.fromPublisher(adapter.isMultiValue() ? carrying : carrying.singleOrEmpty());
  }

  /** The period of a subscription, or of the call of a suspend function. */
  static Optional<JobPeriod> period(ProxyMethodInvocation call, ContextView context) {
    return TickCarrier.of(call)
        .map(TickCarrier::job)
        .flatMap(job -> context.<Tick>getOrEmpty(job).flatMap(job::periodOf))
        .or(() -> TickCarrier.period(call));
  }
}
