package io.leasehold.bench.compare;

import java.awt.BasicStroke;
import java.awt.Color;
import java.awt.Font;
import java.awt.Graphics2D;
import java.awt.Paint;
import java.awt.Rectangle;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.NumberFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.imageio.ImageIO;
import org.jfree.chart.JFreeChart;
import org.jfree.chart.annotations.CategoryLineAnnotation;
import org.jfree.chart.annotations.CategoryTextAnnotation;
import org.jfree.chart.axis.AxisLocation;
import org.jfree.chart.axis.CategoryAxis;
import org.jfree.chart.axis.NumberAxis;
import org.jfree.chart.plot.CategoryPlot;
import org.jfree.chart.plot.PlotOrientation;
import org.jfree.chart.renderer.category.BarRenderer;
import org.jfree.chart.renderer.category.StandardBarPainter;
import org.jfree.chart.ui.TextAnchor;
import org.jfree.data.category.DefaultCategoryDataset;

/** Draws one panel per scenario, with a bar for each median and a line for its interval. */
final class Chart {

  private static final int COLUMNS = 3;
  private static final int WIDTH = 400;
  private static final int HEIGHT = 200;
  private static final Color REFERENCE = new Color(0x56B4E9);

  private Chart() {}

  static void write(Map<Scenario, List<Series>> results, String reference, Path file)
      throws IOException {
    int rows = (results.size() + COLUMNS - 1) / COLUMNS;
    BufferedImage image =
        new BufferedImage(
            Math.min(COLUMNS, results.size()) * WIDTH, rows * HEIGHT, BufferedImage.TYPE_INT_RGB);
    Graphics2D graphics = image.createGraphics();
    graphics.setColor(Color.WHITE);
    graphics.fillRect(0, 0, image.getWidth(), image.getHeight());
    int index = 0;
    for (var entry : results.entrySet()) {
      panel(entry.getKey(), entry.getValue(), reference)
          .draw(
              graphics,
              new Rectangle(index % COLUMNS * WIDTH, index / COLUMNS * HEIGHT, WIDTH, HEIGHT));
      index++;
    }
    graphics.dispose();
    try (OutputStream out = Files.newOutputStream(file)) {
      ImageIO.write(image, "png", out);
    }
  }

  private static JFreeChart panel(Scenario scenario, List<Series> results, String reference) {
    DefaultCategoryDataset data = new DefaultCategoryDataset();
    BarRenderer bars =
        new BarRenderer() {
          private static final long serialVersionUID = 1;

          @Override
          public Paint getItemPaint(int row, int column) {
            return reference.equals(data.getColumnKey(column)) ? REFERENCE : Color.LIGHT_GRAY;
          }
        };
    bars.setBarPainter(new StandardBarPainter());
    bars.setShadowVisible(false);
    NumberAxis axis = new NumberAxis("cycles/s");
    axis.setNumberFormatOverride(NumberFormat.getIntegerInstance(Locale.ROOT));
    CategoryPlot plot = new CategoryPlot(data, new CategoryAxis(), axis, bars);
    plot.setOrientation(PlotOrientation.HORIZONTAL);
    plot.setRangeAxisLocation(AxisLocation.BOTTOM_OR_LEFT);
    plot.setOutlineVisible(false);
    plot.setRangeGridlinesVisible(false);
    double max = 1;
    for (Series series : results) {
      Estimate rate = series.estimate(Sample::perSecond);
      String store = series.store();
      double right = series.rounds() == 0 ? 0 : rate.median();
      data.addValue(right, "median", store);
      if (!Double.isNaN(rate.high())) {
        right = rate.high();
        plot.addAnnotation(
            new CategoryLineAnnotation(
                store, rate.low(), store, right, Color.BLACK, new BasicStroke(1.5f)));
      }
      var label = new CategoryTextAnnotation("  " + Tables.number(rate.median(), 0), store, right);
      label.setTextAnchor(TextAnchor.CENTER_LEFT);
      plot.addAnnotation(label);
      max = Math.max(max, right);
    }
    axis.setRange(0, 1.25 * max);
    JFreeChart chart =
        new JFreeChart(scenario.title(), new Font(Font.SANS_SERIF, Font.BOLD, 13), plot, false);
    chart.setBackgroundPaint(Color.WHITE);
    return chart;
  }
}
