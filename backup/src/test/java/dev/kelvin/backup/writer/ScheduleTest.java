package dev.kelvin.backup.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleTest {
  @ParameterizedTest
  @CsvSource({
    "@daily, 2027-01-02T12:00:00Z, 2027-01-02T23:00:00Z",
    "@weekly, 2027-01-04T12:00:00Z, 2027-01-09T23:00:00Z",
    "*/5 * * * *, 2027-01-02T12:00:00.250Z, 2027-01-02T12:05:00Z",
    // Summer time begins, and there is no 02:30.
    "30 2 * * *, 2027-03-27T12:00:00Z, 2027-03-28T01:30:00Z",
    // It ends, and there are two.
    "30 2 * * *, 2027-10-31T00:30:01Z, 2027-11-01T01:30:00Z",
    "30 2 * * *, 2027-10-31T01:10:00Z, 2027-11-01T01:30:00Z"
  })
  void followsTheClocksOfItsZone(String cron, Instant after, Instant next) {
    assertEquals(next, new Schedule("--schedule", cron, ZoneId.of("Europe/Berlin")).next(after));
  }
}
