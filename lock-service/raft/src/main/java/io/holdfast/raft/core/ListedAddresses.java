package io.holdfast.raft.core;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The addresses in a peer's own settings, which may differ from those in its log.
 *
 * @param overrideStored whether the peer connects to these instead of the stored ones
 */
public record ListedAddresses(List<Member> members, boolean overrideStored) {
  /** Only the log has addresses. */
  public static final ListedAddresses NONE = new ListedAddresses(List.of(), false);

  public ListedAddresses {
    members = List.copyOf(members);
  }

  /** Names each listed member that has other addresses in the log; for people. */
  public Optional<String> differenceFrom(Configuration stored) {
    List<String> differences = new ArrayList<>();
    for (Member listed : members) {
      Member member = stored.members().get(listed.id());
      if (member != null && !member.hasAddressesOf(listed)) {
        differences.add(
            listed.id() + " is configured at " + text(listed) + " but stored at " + text(member));
      }
    }
    return differences.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", differences));
  }

  private static String text(Member member) {
    return member.peerAddress() + " (clients " + member.clientAddress() + ")";
  }
}
