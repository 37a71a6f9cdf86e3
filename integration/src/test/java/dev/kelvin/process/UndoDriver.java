package dev.kelvin.process;

import dev.kelvin.proto.undo.UndoChange;
import dev.kelvin.proto.undo.UndoRequest;
import dev.kelvin.proto.undo.UndoResponse;
import dev.kelvin.proto.undo.UndoStage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Takes the steps of an undo from the history, so that a test can act between them. */
@NullMarked
public final class UndoDriver {
  /** Of the plan, and then the keys that the writes have skipped. */
  public final List<UndoChange> changes = new ArrayList<>();

  private final UndoRequest request;
  private final Function<UndoRequest, UndoResponse> member;
  private UndoResponse last = UndoResponse.getDefaultInstance();

  /**
   * @param member makes the call. If it throws, the same step can be taken again.
   */
  public UndoDriver(UndoRequest.Builder request, Function<UndoRequest, UndoResponse> member) {
    this.request = request.build();
    this.member = member;
  }

  public UndoResponse last() {
    return last;
  }

  /** The request for the next step. */
  public UndoRequest next() {
    return request.toBuilder()
        .setCursor(last.getCursor())
        .setWrite(last.getStageValue() >= UndoStage.PLANNED_VALUE)
        .build();
  }

  public UndoResponse step() {
    last = member.apply(next());
    changes.addAll(last.getChangesList());
    return last;
  }

  public UndoResponse runTo(UndoStage stage) {
    while (last.getStageValue() < stage.getNumber()) {
      step();
    }
    return last;
  }
}
