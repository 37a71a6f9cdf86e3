package dev.kelvin.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.InitialDirContext;
import org.jspecify.annotations.NullMarked;

/** Looks up SRV records with the search domains of this machine, which Java's resolver lacks. */
@NullMarked
public final class SrvRecords {
  private SrvRecords() {}

  /**
   * Returns {@code HOST:PORT} of each record.
   *
   * @throws IllegalArgumentException if there are none, and the name servers have failed
   */
  public static List<String> lookUp(String name) {
    var failure = "";
    for (var candidate : candidates(name, resolverConfiguration())) {
      try {
        var found = ask(candidate);
        if (!found.isEmpty()) {
          return found;
        }
      } catch (NameNotFoundException e) {
        // It can be in the next domain.
      } catch (NamingException e) {
        failure = "cannot look up " + candidate + ": " + e.getExplanation();
      }
    }
    if (!failure.isEmpty()) {
      throw new IllegalArgumentException(failure);
    }
    return List.of();
  }

  private static List<String> resolverConfiguration() {
    try {
      return Files.readAllLines(Path.of("/etc/resolv.conf"), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return List.of();
    }
  }

  /** Returns the names to ask for, in the order of resolv.conf(5). */
  static List<String> candidates(String name, List<String> configuration) {
    if (name.endsWith(".")) {
      return List.of(name);
    }
    List<String> domains = List.of();
    int ndots = 1;
    for (var line : configuration) {
      var words = Arrays.asList(line.replaceFirst("[#;].*", "").strip().split("\\s+"));
      var values = words.subList(1, words.size());
      switch (words.getFirst()) {
        case "search", "domain" -> domains = values;
        case "options" -> {
          for (var option : values) {
            if (option.matches("ndots:\\d{1,2}")) {
              ndots = Integer.parseInt(option.substring("ndots:".length()));
            }
          }
        }
        default -> {}
      }
    }
    var names = new ArrayList<String>();
    domains.stream()
        .filter(domain -> !domain.equals("."))
        .forEach(domain -> names.add(name + "." + domain));
    names.add(name.chars().filter(c -> c == '.').count() >= ndots ? 0 : names.size(), name);
    return List.copyOf(names);
  }

  @SuppressWarnings("BanJNDI") // The DNS provider returns records as text, and never objects.
  private static List<String> ask(String name) throws NamingException {
    var records =
        new InitialDirContext().getAttributes("dns:///" + name, new String[] {"SRV"}).get("SRV");
    var found = new ArrayList<String>();
    for (int i = 0; records != null && i < records.size(); i++) {
      // Priority, weight, port and host.
      var fields = records.get(i).toString().split(" ", 4);
      found.add(fields[3].replaceFirst("\\.$", "") + ":" + fields[2]);
    }
    return found;
  }
}
