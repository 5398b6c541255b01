package io.leasehold.harness.check;

import io.leasehold.harness.Browser;
import java.nio.file.Path;
import java.util.List;
import org.openqa.selenium.Point;

/** A report in a browser, with access to the text that it draws on its canvases. */
final class ReportPage {

  private static final String RECORD_LABELS =
      """
      window.labels = [];
      const pen = CanvasRenderingContext2D.prototype;
      const { fillText, clearRect } = pen;
      pen.clearRect = function (...all) {
        labels = labels.filter((label) => label.canvas !== this.canvas);
        clearRect.apply(this, all);
      };
      pen.fillText = function (text, x, y) {
        const size = this.measureText(text);
        const box = {
          left: x - size.actualBoundingBoxLeft, right: x + size.actualBoundingBoxRight,
          top: y - size.actualBoundingBoxAscent, bottom: y + size.actualBoundingBoxDescent,
        };
        labels.push({ canvas: this.canvas, align: this.textAlign, fill: this.fillStyle, text, y, ...box });
        fillText.call(this, text, x, y);
      };
      dispatchEvent(new Event('resize'));
      """;

  private static final String OVERLAPS =
      """
      dispatchEvent(new Event('resize'));
      const meet = (a, b) => a.canvas === b.canvas
          && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
      const spills = (e) => getComputedStyle(e).overflowX === 'visible'
          && (e.scrollWidth > e.clientWidth + 1 || e.scrollHeight > e.clientHeight + 6);
      return [
        ...labels.flatMap((a, i) => labels.slice(0, i).filter((b) => meet(a, b)).map((b) => `${a.text} on ${b.text}`)),
        ...labels.filter((a) => a.left < -1 || a.right > a.canvas.clientWidth + 1).map((a) => `${a.text} is cut`),
        ...[...document.querySelectorAll('body, body *')].filter((e) => e.clientWidth && spills(e))
            .map((e) => `${e.outerHTML.slice(0, 60)} overflows`),
      ];
      """;

  private static final String PIXELS =
      """
      const rgb = (css) => {
        const pen = new OffscreenCanvas(1, 1).getContext('2d');
        pen.fillStyle = css;
        pen.fillRect(0, 0, 1, 1);
        return [...pen.getImageData(0, 0, 1, 1).data];
      };
      const swatch = (entry) => rgb(getComputedStyle(entry.firstChild).backgroundColor);
      const distance = (a, b) => Math.hypot(...a.map((value, i) => value - b[i]));
      """;

  static final int PHONE_WIDTH = 360;

  private final Browser browser;

  private ReportPage(Browser browser) {
    this.browser = browser;
  }

  static ReportPage open(Browser browser, Path file) {
    browser.size(1280, 720);
    browser.touchScreen(false);
    browser.open(file.toUri().toString());
    browser.run(RECORD_LABELS);
    return new ReportPage(browser);
  }

  /** Returns the labels of a chart's values, from the bottom up. */
  List<String> valueAxis(String chart) {
    return labels("label.canvas.id === '" + chart + "' && label.align === 'right'");
  }

  List<String> timeAxis(String chart) {
    return labels("label.canvas.id === '" + chart + "' && label.align === 'center'");
  }

  List<String> timeline() {
    return labels("label.canvas.id.startsWith('time')");
  }

  /** Returns the timeline's labels that are in the window, and that nothing covers. */
  List<String> timelineInSight() {
    return labels(
        """
        label.canvas.id.startsWith('time') && label.canvas === document.elementFromPoint(
            innerWidth / 2, label.canvas.getBoundingClientRect().top + label.y)
        """);
  }

  /** Returns the times on the timeline's axis, in seconds. */
  List<Double> timelineSeconds() {
    return timeAxis("time-axis").stream()
        .map(label -> Double.valueOf(label.replaceAll("[^0-9.]", "")))
        .toList();
  }

  /** Returns the labels that overlap or are cut, and the elements whose content overflows. */
  List<String> overlaps() {
    return browser.strings(OVERLAPS);
  }

  /** Returns the colours of the processes in the legend. */
  List<String> processColors() {
    return browser.strings(
        """
        return [...document.querySelectorAll('#legend span')]
            .filter((entry) => entry.textContent.startsWith('held by'))
            .map((entry) => getComputedStyle(entry.firstChild).backgroundColor);
        """);
  }

  /** Returns the entries of the latency chart's key whose colour the chart shows. */
  List<String> drawnLatencies() {
    return browser.strings(
        PIXELS
            + """
            const chart = document.getElementById('latency');
            const copy = new OffscreenCanvas(chart.width, chart.height).getContext('2d');
            copy.drawImage(chart, 0, 0);
            const { data } = copy.getImageData(0, 0, chart.width, chart.height);
            const shows = (color) => data.some((_, at) => at % 4 === 0 && distance(color, data.subarray(at, at + 4)) < 30);
            return [...document.querySelectorAll('#latency-legend span')]
                .filter((entry) => shows(swatch(entry))).map((entry) => entry.textContent.split(' ')[0]);
            """);
  }

  /** Returns the pairs with similar colours in any key, apart from those of the processes. */
  List<String> similarColors() {
    return browser.strings(
        PIXELS
            + """
            return [...document.querySelectorAll('.legend')].flatMap((key) => {
              const entries = [...key.children].filter((entry) => !/^(held by|violation)/.test(entry.textContent));
              return entries.flatMap((a, i) => entries.slice(0, i)
                  .filter((b) => distance(swatch(a), swatch(b)) < 70).map((b) => `${a.textContent} and ${b.textContent}`));
            });
            """);
  }

  /** Returns the texts of the timeline's labels that have the colour of a violation. */
  List<String> redLabels() {
    return labels(
        "label.fill === getComputedStyle(document.documentElement).getPropertyValue('--bad')");
  }

  void switchTheme() {
    browser.run("document.getElementById('theme').click()");
  }

  /** Returns where a label starts in the window. */
  Point pointAt(String label) {
    List<String> both =
        browser.strings(
            """
            const label = labels.find((one) => one.text === '%s');
            const box = label.canvas.getBoundingClientRect();
            return [box.left + label.left, box.top + label.top].map(Math.round);
            """
                .formatted(label));
    return new Point(Integer.parseInt(both.get(0)), Integer.parseInt(both.get(1)));
  }

  void useAPhone() {
    browser.size(PHONE_WIDTH, 740);
    browser.touchScreen(true);
    browser.run("dispatchEvent(new Event('resize'))");
  }

  String badgeTone() {
    return String.valueOf(browser.find("#badge").getDomAttribute("class")).replace("badge ", "");
  }

  private List<String> labels(String condition) {
    return browser.strings(
        "return labels.filter((label) => " + condition + ").map((one) => one.text)");
  }
}
