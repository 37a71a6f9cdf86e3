package dev.kelvin.cli.etcdctl;

import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.output.Table;
import dev.kelvin.cli.session.Fields;
import dev.kelvin.cli.session.Session;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The result of a command of etcdctl that has one row for each node.
 *
 * @param head the names of the columns
 */
@NullMarked
record Listing(List<String> head, List<Row> rows) {
  /** One row in each of its formats. */
  record Row(List<String> cells, Json json, Fields fields) {}

  void print(Session session) throws IOException {
    switch (session.form(Session.Form.PLAIN)) {
      case JSON ->
          session.println(
              rows.stream()
                  .map(row -> row.json.toString())
                  .collect(Collectors.joining(",", "[", "]")));
      case TABLE -> {
        var table = new Table(head.toArray(String[]::new));
        rows.forEach(row -> table.row(row.cells.toArray(String[]::new)));
        session.print(table.framed());
      }
      default -> {
        for (var row : rows) {
          session.println(session.fields() ? row.fields.toString() : String.join(", ", row.cells));
        }
      }
    }
  }
}
