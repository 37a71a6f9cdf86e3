package dev.kelvin.membership;

import dev.kelvin.error.ApiError;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.MemberChange;
import java.util.Optional;
import java.util.function.Consumer;

/** Forwards changes to the leader, if another member leads. */
public interface LeaderClient {
  void change(ClusterState cluster, long leader, MemberChange change, MemberChanges.Answer answer);

  /**
   * Makes the leader transfer its leadership.
   *
   * @param to the voter that takes over; 0 for the most suitable one
   * @param answer empty when this is done, otherwise the error
   */
  void transfer(ClusterState cluster, long leader, long to, Consumer<Optional<ApiError>> answer);
}
