package dev.kelvin.membership;

import dev.kelvin.error.ApiError;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Changes the members of the cluster, on any node. The leader checks and proposes a change. Other
 * nodes forward it to the leader. Calls return at once. Each answer comes exactly once, on any
 * thread.
 */
public interface MemberChanges {
  /** Receives the result of a change. */
  interface Answer {
    /**
     * @param member the changed member as it is now; if it was removed, as it was before
     * @param members all members after the change
     */
    void done(Member member, List<Member> members);

    void refused(ApiError refusal);
  }

  /** Makes a change, if the state of the other members allows it. */
  void change(MemberChange change, Answer answer);

  /**
   * Transfers leadership to a voter. This is done when that voter leads.
   *
   * @param to 0 for the most suitable voter
   * @param answer empty when this is done, otherwise the error
   */
  void transfer(long to, Consumer<Optional<ApiError>> answer);
}
