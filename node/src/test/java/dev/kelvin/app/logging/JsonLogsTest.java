package dev.kelvin.app.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.app.options.LogFormat;
import jakarta.json.Json;
import java.io.StringReader;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.Level;
import org.jboss.logmanager.LogContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonLogsTest {
  @Test
  void aLineIsOneJsonObjectWhateverTheMessageHolds() {
    var message = "quote \" backslash \\ newline \n tab \t bell \u0007 umlaut ä";
    var entry = new ExtLogRecord(Level.WARN, message, "test");
    entry.setLoggerName("dev.kelvin.Test");
    entry.setThrown(new IllegalStateException("why"));
    var line = new JsonLogs(LogFormat.JSON).format(entry);
    assertEquals(line.length() - 1, line.indexOf('\n'), "one line");
    var parsed = Json.createReader(new StringReader(line)).readObject();
    assertEquals(message, parsed.getString("message"));
    assertEquals("WARN", parsed.getString("level"));
    assertEquals("dev.kelvin.Test", parsed.getString("logger"));
    assertTrue(parsed.getString("exception").contains("IllegalStateException: why"));
  }

  @ParameterizedTest
  @CsvSource({"FATAL, fatal", "ERROR, error", "WARN, warn", "INFO, info", "DEBUG, debug"})
  void fieldsAndLevelsCanHaveTheNamesThatEtcdGivesThem(String level, String expected) {
    var logged = LogContext.getLogContext().getLevelForName(level);
    var entry = new ExtLogRecord(logged, "ready", "test");
    entry.setLoggerName("kelvin.member");
    var line = new JsonLogs(LogFormat.ETCD).format(entry);
    assertEquals(
        "{\"level\":\"%s\",\"ts\":\"%s\",\"caller\":\"kelvin.member\",\"msg\":\"ready\"}\n"
            .formatted(expected, entry.getInstant()),
        line);
  }
}
