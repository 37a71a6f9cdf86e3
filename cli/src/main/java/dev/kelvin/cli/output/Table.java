package dev.kelvin.cli.output;

import java.util.ArrayList;
import java.util.List;

/** Formats rows under a header, in aligned columns. */
public final class Table {
  private final List<List<String>> rows = new ArrayList<>();

  public Table(String... head) {
    rows.add(List.of(head));
  }

  public Table row(String... cells) {
    rows.add(List.of(cells));
    return this;
  }

  /** Formats the table. Each row ends with a newline. */
  @Override
  public String toString() {
    var widths = widths();
    var text = new StringBuilder();
    for (var row : rows) {
      var line = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        var cell = row.get(i);
        line.append(cell).repeat(' ', widths[i] - cell.codePointCount(0, cell.length()) + 2);
      }
      text.append(line.toString().stripTrailing()).append('\n');
    }
    return text.toString();
  }

  /**
   * Formats the table as etcdctl does: with lines, a centred header, and cells that end at the
   * right.
   */
  public String framed() {
    var widths = widths();
    var rule = new StringBuilder("+");
    for (int width : widths) {
      rule.repeat('-', width + 2).append('+');
    }
    rule.append('\n');
    var text = new StringBuilder(rule);
    for (int row = 0; row < rows.size(); row++) {
      for (int i = 0; i < widths.length; i++) {
        var cell = rows.get(row).get(i);
        int free = widths[i] - cell.codePointCount(0, cell.length());
        int before = row == 0 ? free / 2 : free;
        text.append("| ").repeat(' ', before).append(cell).repeat(' ', free - before + 1);
      }
      text.append("|\n").append(row == 0 ? rule : "");
    }
    return text.append(rule).toString();
  }

  private int[] widths() {
    var widths = new int[rows.getFirst().size()];
    for (var row : rows) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], row.get(i).codePointCount(0, row.get(i).length()));
      }
    }
    return widths;
  }
}
