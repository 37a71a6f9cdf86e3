package dev.kelvin.bench.report;

import org.jspecify.annotations.NullMarked;

/** Bars that show which system is better, and how many times. A loss is as long as an equal win. */
@NullMarked
public final class Plot {
  private static final int WIDTH_PIXELS = 860;
  private static final int LABEL_PIXELS = 400;
  private static final int AXIS_PIXELS = 630;
  private static final int ROW_PIXELS = 20;
  private static final int PIXELS_PER_DOUBLING = 42;
  private static final int MAX_DOUBLINGS = 4;
  private static final String KELVIN_COLOR = "#0969da";
  private static final String ETCD_COLOR = "#bc4c00";

  private final StringBuilder shapes = new StringBuilder();
  private int baseline = ROW_PIXELS;

  Plot() {
    text(AXIS_PIXELS - 8, "end", "← etcd is better");
    text(AXIS_PIXELS + 8, "start", "Kelvin is better →");
  }

  /**
   * @param lead how many times Kelvin is better. There is no bar if a number is 0 or missing.
   */
  void add(String what, double lead) {
    double doublings = Math.log(lead) / Math.log(2);
    if (!Double.isFinite(doublings)) {
      return;
    }
    baseline += ROW_PIXELS;
    int length = (int) (Math.min(MAX_DOUBLINGS, Math.abs(doublings)) * PIXELS_PER_DOUBLING);
    text(LABEL_PIXELS, "end", what);
    if (lead >= 1) {
      bar(AXIS_PIXELS, length, KELVIN_COLOR);
      text(AXIS_PIXELS + length + 5, "start", Table.plain(lead, 1) + " ×");
    } else {
      bar(AXIS_PIXELS - length, length, ETCD_COLOR);
      text(AXIS_PIXELS - length - 5, "end", Table.plain(1 / lead, 1) + " ×");
    }
  }

  private void bar(int x, int length, String color) {
    shapes.append(
        "<rect x='%d' y='%d' width='%d' height='14' fill='%s'/>\n"
            .formatted(x, baseline - 11, length, color));
  }

  private void text(int x, String anchor, String text) {
    shapes.append(
        "<text x='%d' y='%d' text-anchor='%s'>%s</text>\n"
            .formatted(x, baseline, anchor, text.replace("&", "&amp;").replace("<", "&lt;")));
  }

  public String svg() {
    return """
        <svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif' font-size='12'>
        <rect width='100%%' height='100%%' fill='white'/>
        %s<path d='M%d 6V%d' stroke='gray'/>
        </svg>
        """
        .formatted(WIDTH_PIXELS, baseline + 12, shapes, AXIS_PIXELS, baseline + 6);
  }
}
