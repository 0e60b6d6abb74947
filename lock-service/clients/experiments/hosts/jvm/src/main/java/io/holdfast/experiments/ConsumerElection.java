package io.holdfast.experiments;

import io.holdfast.spring.HoldfastElections;
import io.holdfast.spring.LeadershipGrantedEvent;
import io.holdfast.spring.LeadershipLostEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

interface OrderConsumer {
  void start(long token, Runnable onFailure);
  void stop();                                      // waits until the work has stopped
}

@Component
record ConsumerElection(HoldfastElections elections, OrderConsumer consumer) {
  ConsumerElection {
    elections.standFor("consumer");
  }

  @EventListener(condition = "#a0.election() == 'consumer'")
  void start(LeadershipGrantedEvent event) {
    consumer.start(event.leadership().token(), event.leadership()::close);   // close() resigns
  }

  @EventListener(condition = "#a0.election() == 'consumer'")
  void stop(LeadershipLostEvent event) {
    consumer.stop();
  }
}
