package dev.kelvin.process;

import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.Poll;
import dev.kelvin.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.logging.Level;
import org.openqa.selenium.ElementNotInteractableException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/**
 * Chromium without a window. It reaches only 127.0.0.1. Each step waits until the page allows it.
 */
final class Browser implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  final ChromeDriver driver;

  Browser() {
    this(List.of());
  }

  /** A browser that trusts one certificate. */
  Browser(Path certificate) throws GeneralSecurityException, IOException {
    this(List.of("--ignore-certificate-errors-spki-list=" + keyHash(certificate)));
  }

  private static String keyHash(Path certificate) throws GeneralSecurityException, IOException {
    try (var in = Files.newInputStream(certificate)) {
      var key = CertificateFactory.getInstance("X.509").generateCertificate(in).getPublicKey();
      return Base64.getEncoder()
          .encodeToString(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()));
    }
  }

  private Browser(List<String> arguments) {
    var options =
        new ChromeOptions()
            .addArguments(arguments)
            .setBinary(Tools.find("chromium").toFile())
            .addArguments(
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--window-size=1280,1000",
                "--no-proxy-server",
                "--disable-background-networking",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
    driver =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(Tools.find("chromedriver").toFile())
                .withTimeout(PATIENCE)
                .usingPort(FreePorts.take())
                .build(),
            options);
  }

  void downloadTo(Path directory) {
    driver.executeCdpCommand(
        "Browser.setDownloadBehavior",
        Map.of("behavior", "allow", "downloadPath", directory.toString()));
  }

  /** Loads the page anew, also if only the fragment differs. */
  void open(String url) {
    driver.get("about:blank");
    driver.get(url);
  }

  /** Returns the texts of the elements, all as of one moment. */
  List<String> texts(String selector) {
    var texts =
        (List<?>)
            driver.executeScript(
                "return [...document.querySelectorAll(arguments[0])].map(each => each.textContent)",
                selector);
    return texts.stream().map(String::valueOf).toList();
  }

  void awaitText(String selector, String part) {
    await(
        part + " in " + selector,
        () -> texts(selector).stream().anyMatch(text -> text.contains(part)));
  }

  void awaitTexts(String selector, String... all) {
    await(List.of(all) + " in " + selector, () -> texts(selector).equals(List.of(all)));
  }

  /** Clicks the link or button with a text: in the dialog, if one is open. */
  void click(String text) {
    use(
        text,
        WebElement::click,
        """
        return [...([...document.querySelectorAll('dialog')].at(-1) ?? document).querySelectorAll('a, button:enabled, summary span')]
          .find(each => each.textContent === arguments[0])""");
  }

  /** Replaces the text of a field. */
  void fill(String selector, String text) {
    type(selector, Keys.chord(Keys.CONTROL, "a") + text);
  }

  void type(String selector, CharSequence keys) {
    use(selector, field -> field.sendKeys(keys), "return document.querySelector(arguments[0])");
  }

  void press(CharSequence keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  private void use(String name, Consumer<WebElement> action, String search) {
    await(
        name,
        () -> {
          try {
            if (driver.executeScript(search, name) instanceof WebElement element) {
              action.accept(element);
              return true;
            }
            return false;
          } catch (StaleElementReferenceException | ElementNotInteractableException changing) {
            return false;
          }
        });
  }

  void await(String what, BooleanSupplier condition) {
    Poll.until(
        () -> what + "; the page has " + texts("#app") + errors(),
        PATIENCE,
        condition::getAsBoolean);
  }

  /**
   * Returns the failures of scripts and the violations of the page's policy since the last call.
   */
  List<String> errors() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .filter(entry -> entry.getLevel().equals(Level.SEVERE))
        .map(LogEntry::getMessage)
        .filter(message -> !message.contains("Failed to load resource"))
        .toList();
  }

  @Override
  public void close() {
    driver.quit();
  }
}
