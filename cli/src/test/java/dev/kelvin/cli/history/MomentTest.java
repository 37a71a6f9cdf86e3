package dev.kelvin.cli.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.commandline.UsageException;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MomentTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "2027-01-02T14:02:00Z",
        "2027-01-02t14:02z",
        "2027-01-02 15:02+01:00",
        "2027-01-02T14:02:00+0000",
        "2027-01-02 19:32:00 +05:30",
        "2027-01-02 06:02:00-08",
        "2027-01-02 14:02:00 utc",
        "2027-01-02 15:02 UTC+1",
        "2027-01-02 15:02:00 Europe/Berlin",
        "2027-01-02T15:02+01:00[Europe/Berlin]",
        "2027-01-02 22:02:00 +0800 CST",
        "2027-01-02 17:02:00 +0300 +03 m=+0.000012",
        "20270102T140200Z",
        "Sat 2027-01-02 15:02:00 CET",
        "Sat Jan  2 14:02:00 UTC 2027",
        "Sat Jan  2 11:02:00 -03 2027",
        "Sat Jan  2 09:02:00 AM EST 2027",
        "Sat 02 Jan 2027 02:02:00 PM UTC",
        "Sun Jan 3 12:02:00 AM AEST 2027",
        "Sat Jan 2 15:02:00 2027 +0100",
        "Sat, 02 Jan 2027 09:02:00 -0500",
        "Sat, 2 Jan 2027 14:02:00 GMT",
        "Sat Jan 02 2027 15:02:00 GMT+0100 (Central European Standard Time)"
      })
  void theUsualSpellingsNameTheSameTime(String text) {
    assertEquals(
        new Moment.Time(Instant.parse("2027-01-02T14:02:00Z")), Moment.parse("--at", text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"2027-07-02 16:02:03.25 +0200 CEST", "2027-07-02T14:02:03,250000000+00:00"})
  void fractionsOfASecondCount(String text) {
    assertEquals(
        new Moment.Time(Instant.parse("2027-07-02T14:02:03.25Z")), Moment.parse("--at", text));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Sat Jan  2 14:02:07 2027         | needs a zone, as in 2027-01-02T14:02:07Z for UTC
          Sat Jan  2 14:02:07 CST 2027     | "CST" is ambiguous or unknown; replace it with its offset
          2027-01-02 14:02 Mars/Olympus    | is ambiguous or unknown
          2027-01-02 02:02 +01:00 PM       | is ambiguous or unknown
          2027-03-28 02:30 Europe/Berlin   | skips or repeats this time
          2027-10-31 02:30 Europe/Berlin   | skips or repeats this time
          Fri, 02 Jan 2027 14:02:00 GMT    | with date and zone
          2027-02-30T14:02Z                | with date and zone
          2027-01-02 14:02 PM UTC          | with date and zone
          2027-01-02T14:02+25:00           | with date and zone
          01/02/2027 14:02 UTC             | with date and zone
          Jan 2 14:02:00 UTC               | with date and zone
          +999999999-01-02T14:02Z          | with date and zone
          """)
  void nothingIsGuessed(String text, String advice) {
    var said = assertThrows(UsageException.class, () -> Moment.parse("--at", text)).getMessage();
    assertTrue(said.contains(advice), said);
  }
}
