package dev.kelvin.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ResultPageTest {
  @Test
  void aNewRunKeepsTheSectionsOfThePage() {
    var sections = "\n## One\n\ntext\n\n## Two\n";
    assertEquals(sections, ResultPage.sections("# Title\n\n| a |\n" + sections));
    assertEquals("", ResultPage.sections("# Title\n\n| a |\n"));
  }

  @Test
  void aRunWithASectionOfItsOwnChangesNothingElse() {
    var section = "## With TLS\n\n| b |\n";
    var page = "# Title\n\n| a |\n\n## One\n\ntext\n";
    var expected = "# Title\n\n| a |\n\n" + section + "\n## One\n\ntext\n";
    assertEquals(expected, ResultPage.withSection(page, section));
    var old = expected.replace("| b |", "| old |");
    assertEquals(expected, ResultPage.withSection(old, section));
  }
}
