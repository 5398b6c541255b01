package io.leasehold.harness;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.Point;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;

/** A headless Chromium, as packaged by Debian. */
public final class Browser implements AutoCloseable {

  private static final List<String> FOLDERS = List.of("/usr/bin", "/usr/lib/chromium", "/snap/bin");

  private final ChromeDriver driver;

  private Browser(ChromeDriver driver) {
    this.driver = driver;
  }

  /**
   * Starts the browser, or skips the test if there is none. Explicit paths keep Selenium from
   * downloading anything.
   */
  public static Browser start() {
    assumeTrue(
        chromium().isPresent() && chromedriver().isPresent(),
        "the page is NOT TESTED: there is no Chromium here (Debian: apt-get install chromium"
            + " chromium-driver)");
    ChromeOptions options = new ChromeOptions();
    options.setBinary(chromium().orElseThrow().toFile());
    options.addArguments(
        "--headless=new",
        "--no-sandbox",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--disable-background-networking",
        "--force-prefers-reduced-motion",
        "--window-size=1280,1400");
    ChromeDriverService service =
        new ChromeDriverService.Builder()
            .usingDriverExecutable(chromedriver().orElseThrow().toFile())
            .build();
    ChromeDriver driver = new ChromeDriver(service, options);
    driver.manage().timeouts().pageLoadTimeout(Duration.ofSeconds(20));
    return new Browser(driver);
  }

  private static Optional<Path> chromium() {
    return program("chromium", "chromium-browser", "google-chrome");
  }

  private static Optional<Path> chromedriver() {
    return program("chromedriver");
  }

  private static Optional<Path> program(String... names) {
    return Stream.of(names)
        .flatMap(name -> FOLDERS.stream().map(folder -> Path.of(folder, name)))
        .filter(Files::isExecutable)
        .findFirst();
  }

  public void open(String url) {
    driver.get(url);
  }

  /** Returns the handle of the current tab. */
  public String tab() {
    return driver.getWindowHandle();
  }

  public void openInNewTab(String url) {
    driver.switchTo().newWindow(WindowType.TAB).get(url);
  }

  /** Closes all other tabs. */
  public void returnTo(String tab) {
    driver.getWindowHandles().stream()
        .filter(other -> !other.equals(tab))
        .forEach(other -> driver.switchTo().window(other).close());
    driver.switchTo().window(tab);
  }

  /** Scrolls to an element, and returns its centre in the window. */
  public Point pointAt(WebElement element) {
    Object centre =
        run(
            """
            arguments[0].scrollIntoView({ block: 'nearest' });
            const box = arguments[0].getBoundingClientRect();
            return [box.x + box.width / 2, box.y + box.height / 2];
            """,
            element);
    List<?> both = (List<?>) requireNonNull(centre);
    return new Point(((Number) both.get(0)).intValue(), ((Number) both.get(1)).intValue());
  }

  /**
   * Clicks with the mouse.
   *
   * @param count 2 for the second click of a double click, however late it comes
   */
  public void click(Point at, int count) {
    for (String type : List.of("mousePressed", "mouseReleased")) {
      driver.executeCdpCommand(
          "Input.dispatchMouseEvent",
          Map.of("type", type, "x", at.x, "y", at.y, "button", "left", "clickCount", count));
    }
  }

  /** Starts a sequence of mouse, wheel and key actions. */
  public Actions actions() {
    return new Actions(driver);
  }

  /** Touches the screen at the points in turn, and keeps the finger down. */
  public void touch(Point... path) {
    String type = "touchStart";
    for (Point at : path) {
      driver.executeCdpCommand(
          "Input.dispatchTouchEvent",
          Map.of("type", type, "touchPoints", List.of(Map.of("x", at.x, "y", at.y))));
      type = "touchMove";
    }
  }

  public void liftFinger() {
    driver.executeCdpCommand(
        "Input.dispatchTouchEvent", Map.of("type", "touchEnd", "touchPoints", List.of()));
  }

  /** Replaces the mouse by a touch screen, or restores it. */
  public void touchScreen(boolean isUsed) {
    driver.executeCdpCommand("Emulation.setTouchEmulationEnabled", Map.of("enabled", isUsed));
  }

  public WebElement find(String css) {
    return driver.findElement(By.cssSelector(css));
  }

  public List<WebElement> findAll(String css) {
    return driver.findElements(By.cssSelector(css));
  }

  /** Returns an element's text; empty if the element is missing or hidden. */
  public String text(String css) {
    Object text =
        driver.executeScript(
            "const e = document.querySelector(arguments[0]); return e && e.checkVisibility() ? e.innerText : '';",
            css);
    return String.valueOf(text);
  }

  /** Finds a button by its ARIA label or text. */
  public WebElement button(String name) {
    Object button =
        run(
            """
            return [...document.querySelectorAll('button')].find(
                (b) => (b.getAttribute('aria-label') || b.textContent.trim()) === arguments[0]);
            """,
            name);
    return (WebElement) requireNonNull(button, name);
  }

  /** Runs JavaScript in the page. */
  public @Nullable Object run(String script, Object... arguments) {
    return driver.executeScript(script, arguments);
  }

  /** Runs JavaScript that returns an array. */
  public List<String> strings(String script) {
    return ((List<?>) requireNonNull(run(script))).stream().map(String::valueOf).toList();
  }

  public WebElement focused() {
    return driver.switchTo().activeElement();
  }

  public void colors(String scheme) {
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
  }

  public void width(int width) {
    size(width, 1400);
  }

  public void size(int width, int height) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /** Saves a full-page screenshot in target/screenshots. */
  public void screenshot(String name) {
    Number width = (Number) requireNonNull(run("return window.innerWidth"));
    Number height = (Number) requireNonNull(run("return document.documentElement.scrollHeight"));
    size(width.intValue(), height.intValue());
    screenshotOfWindow(name);
  }

  /** Saves the part of the page that is in sight. */
  public void screenshotOfWindow(String name) {
    try {
      Path folder = Files.createDirectories(Path.of("target", "screenshots"));
      Files.write(folder.resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the browser's console messages since the previous call. */
  public List<String> consoleMessages() {
    return driver.manage().logs().get("browser").getAll().stream()
        .map(entry -> entry.getLevel() + " " + entry.getMessage())
        .toList();
  }

  @Override
  public void close() {
    driver.quit();
  }
}
