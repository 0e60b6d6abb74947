package io.holdfast.chaos.judge;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.workload.Caller;
import io.holdfast.checker.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A client can release the grant of an unanswered acquire before the harness learns that the
 * outcome is unknown, and records that release. So it must be judged from the acquire's invocation.
 */
final class UnseenReleases {
  private static final ObjectMapper JSON = new ObjectMapper();

  private UnseenReleases() {}

  /**
   * Moves each such release, and the end of its acquire, to the acquire's invocation.
   *
   * @param history as read from the file
   * @return as read from the rewritten file
   */
  static History backdate(History history, Path file) throws IOException {
    Map<Long, Integer> previous = new HashMap<>();
    Map<Integer, Integer> acquires = new HashMap<>();
    for (int id = 0; id < history.size(); id++) {
      Integer acquire = previous.put(history.process(id), id);
      if (acquire != null && Caller.UNSEEN_RELEASE.equals(history.error(id))) {
        acquires.put(id, acquire);
      }
    }
    if (acquires.isEmpty()) {
      return history;
    }
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    for (Map.Entry<Integer, Integer> pair : acquires.entrySet()) {
      int release = pair.getKey();
      int acquire = pair.getValue();
      int target = history.invokedLine(acquire) - 1;
      for (int line :
          List.of(
              history.returnedLine(acquire),
              history.invokedLine(release),
              history.returnedLine(release))) {
        ObjectNode event = (ObjectNode) JSON.readTree(lines.set(line - 1, ""));
        event.put("time", history.invokedNanos(acquire)).remove("index");
        lines.set(target, lines.get(target) + "\n" + event);
      }
    }
    lines.removeIf(String::isEmpty);
    Files.write(file, lines);
    return HistoryPart.read(file);
  }
}
