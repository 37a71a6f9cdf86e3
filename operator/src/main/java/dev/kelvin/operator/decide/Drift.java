package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Auth;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Reports what somebody has changed in the cluster beside the spec, and the operator leaves so. */
@NullMarked
final class Drift {
  private Drift() {}

  static List<Trouble> risks(View view) {
    return Stream.of(outsiders(view), authentication(view)).flatMap(Optional::stream).toList();
  }

  private static Optional<Trouble> outsiders(View view) {
    var names =
        view.members().stream()
            .filter(member -> view.serving().isPresent() && view.ordinalOf(member) < 0)
            .map(view::describe)
            .collect(Collectors.joining(", "));
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Trouble("OutsideMembers", "it has more members than the spec says: " + names));
  }

  private static Optional<Trouble> authentication(View view) {
    var auth = view.facts().auth();
    return auth.present()
        .filter(Auth.Present::enabled)
        .filter(_ -> !Authentication.isManaged(view))
        .map(
            _ ->
                new Trouble(
                    "AuthEnabledOutsideSpec",
                    "somebody has enabled authentication, and the spec does not ask for it. To keep it, write root's password to the Secret %s-root and set spec.auth.enabled to true. To undo it, run auth disable as root; kelvin admin reset-root sets a password that you lack"
                        .formatted(view.wanted().name())));
  }
}
