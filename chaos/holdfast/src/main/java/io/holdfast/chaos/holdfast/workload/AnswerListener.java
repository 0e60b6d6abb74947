package io.holdfast.chaos.holdfast.workload;

import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.ServerMessage;
import io.holdfast.chaos.driver.Answers;
import io.holdfast.chaos.driver.Answers.Call;
import io.holdfast.client.spi.Connector;
import java.util.List;

/** Notes which answers arrive on a connection of the Java client, and passes everything on. */
public record AnswerListener(Connector.Listener client, String address, Answers answers)
    implements Connector.Listener {
  @Override
  public void established() {
    client.established();
  }

  @Override
  public void notAdmitted() {
    client.notAdmitted();
  }

  @Override
  public void connected() {
    client.connected();
  }

  @Override
  public void received(List<ServerMessage> messages) {
    for (ServerMessage message : messages) {
      note(message instanceof ServerMessage.Answer answer ? answer.reply() : message);
    }
    client.received(messages);
  }

  private void note(Object message) {
    if (message instanceof Reply.Granted granted) {
      answers.note(Call.ACQUIRE, granted.lock(), address);
    } else if (message instanceof Event.Granted granted) {
      answers.note(Call.ACQUIRE, granted.lock(), address);
    } else if (message instanceof Reply.Busy busy) {
      answers.note(Call.ACQUIRE, busy.lock(), address);
    } else if (message instanceof Reply.Skipped skipped) {
      answers.note(Call.ACQUIRE, skipped.lock(), address);
    } else if (message instanceof Event.WaitEnded ended) {
      answers.note(Call.ACQUIRE, ended.lock(), address);
    } else if (message instanceof Reply.Released released) {
      answers.note(Call.RELEASE, released.lock(), address);
    } else if (message instanceof Reply.LockState state) {
      answers.note(Call.READ, state.lock(), address);
    }
  }

  @Override
  public void closed(String reason) {
    client.closed(reason);
  }
}
