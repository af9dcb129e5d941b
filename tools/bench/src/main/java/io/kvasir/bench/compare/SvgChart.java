package io.kvasir.bench.compare;

import io.kvasir.bench.compare.Growth.Step;
import io.kvasir.bench.compare.ScaleBenchmark.Sample;
import io.kvasir.bench.load.Window;
import java.text.NumberFormat;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.SequencedMap;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/// A self-contained SVG chart of results, on a white background that also suits dark pages.
final class SvgChart {
    private static final int PANEL_WIDTH = 420;
    private static final int PANEL_HEIGHT = 260;
    private static final int MARGIN = 60;
    private static final int LEGEND_HEIGHT = 40;
    private static final double P99 = 99;
    private static final int GROWTH_HEIGHT = 200;
    private static final int GROWTH_WIDTH = 340;
    private static final int INSET = 24;
    private static final int GRID_LINES_MAX = 5;
    private static final String[] COLOURS = {
        "#0b7285", "#d9480f", "#5f3dc4", "#2b8a3e", "#c92a2a", "#868e96", "#e67700"
    };

    private final StringBuilder svg = new StringBuilder();
    private final SequencedMap<String, String> colours = new LinkedHashMap<>();

    private SvgChart(List<String> series) {
        for (String name : series) {
            colours.computeIfAbsent(name, _ -> COLOURS[colours.size() % COLOURS.length]);
        }
    }

    /// Shows, for each workload, throughput against latency (one point per concurrency) and server
    /// CPU time per operation.
    static String of(List<Result> results) {
        return new SvgChart(results.stream().map(Result::series).toList()).drawn(results);
    }

    /// Shows, for each workload, p50 and p99 against the number of items, on a logarithmic axis.
    /// Only the steps with one partition and the first concurrency are drawn.
    static String ofGrowth(List<Step> steps) {
        SequencedMap<String, List<Step>> panels = new LinkedHashMap<>();
        for (Step step : steps) {
            if (step.partitions() == 1
                    && step.result().concurrency() == steps.getFirst().result().concurrency()) {
                panels.computeIfAbsent(step.result().workload().word(), _ -> new ArrayList<>())
                        .add(step);
            }
        }
        SvgChart picture = new SvgChart(List.of("p50", "p99"));
        picture.begin(
                panels.size() * (GROWTH_WIDTH + MARGIN) + INSET,
                GROWTH_HEIGHT + 2 * MARGIN + INSET / 2);
        int left = MARGIN;
        for (var panel : panels.entrySet()) {
            picture.latencies(panel.getKey(), panel.getValue(), left, MARGIN + INSET / 2);
            left += GROWTH_WIDTH + MARGIN;
        }
        return picture.svg + "</svg>\n";
    }

    /// Shows p99 against the rate, both on logarithmic axes. Points above the chart are drawn at
    /// its top.
    static String ofLatency(List<LatencyCurve> curves) {
        SvgChart chart = new SvgChart(curves.stream().map(LatencyCurve::series).toList());
        int width = Math.max(2 * PANEL_WIDTH, chart.legendWidth() - MARGIN);
        int top = MARGIN + INSET;
        int bottom = top + PANEL_HEIGHT;
        chart.begin(width + 2 * MARGIN, bottom + MARGIN);
        chart.text(MARGIN, top - 16, "start", "p99 latency in ms");
        chart.text(MARGIN + width / 2, bottom + 42, "middle", "requests per second");
        DoubleUnaryOperator yOf =
                millis -> bottom - PANEL_HEIGHT * Math.log10(Math.clamp(millis, 1, 1000)) / 3;
        for (int millis = 1; millis <= 1000; millis *= 10) {
            int y = (int) yOf.applyAsDouble(millis);
            String colour = millis == LatencyCurve.P99_MILLIS_GOAL ? "#495057" : "#e9ecef";
            chart.add("<path d=\"M %d %d h %d\" stroke=\"%s\"/>%n", MARGIN, y, width, colour);
            chart.text(MARGIN - 8, y + 4, "end", Integer.toString(millis));
        }
        LongSummaryStatistics rates =
                curves.stream()
                        .flatMap(curve -> curve.points().stream())
                        .mapToLong(LatencyCurve.Point::rate)
                        .summaryStatistics();
        double span = Math.max(1, Math.log((double) rates.getMax() / rates.getMin()));
        DoubleUnaryOperator xOf = rate -> MARGIN + width * Math.log(rate / rates.getMin()) / span;
        for (long rate = rates.getMin(); rate <= rates.getMax(); rate *= 2) {
            String label = String.format(Locale.ROOT, "%,d", rate);
            chart.text((int) xOf.applyAsDouble((double) rate), bottom + 20, "middle", label);
        }
        for (LatencyCurve curve : curves) {
            String colour = chart.colours.getOrDefault(curve.series(), COLOURS[0]);
            StringBuilder line = new StringBuilder();
            for (LatencyCurve.Point point : curve.points()) {
                double x = xOf.applyAsDouble((double) point.rate());
                line.append(chart.point(x, yOf.applyAsDouble(point.p99Millis()), colour));
            }
            chart.polyline(line, colour);
        }
        return chart.svg + "</svg>\n";
    }

    /// Shows throughput over time, below what the nodes' disks allow.
    static String ofScale(List<Sample> samples) {
        SvgChart chart = new SvgChart(List.of("measured", "limit of the disks"));
        int width = 2 * PANEL_WIDTH;
        int bottom = MARGIN + INSET + GROWTH_HEIGHT;
        chart.begin(width + 2 * MARGIN, bottom + MARGIN);
        chart.text(MARGIN, MARGIN + INSET - 16, "start", "strong reads per second");
        chart.text(MARGIN + width / 2, bottom + 42, "middle", "minutes");
        double yScale =
                GROWTH_HEIGHT
                        / chart.grid(1.1 * samples.getLast().capacity(), MARGIN, bottom, width);
        StringBuilder measured = new StringBuilder();
        StringBuilder limit = new StringBuilder();
        int nodes = 0;
        int x = MARGIN;
        for (Sample sample : samples) {
            int from = x;
            x = MARGIN + width * sample.seconds() / samples.getLast().seconds();
            int y = bottom - (int) (yScale * sample.capacity());
            limit.append(from + "," + y + " " + x + "," + y + " ");
            measured.append(
                    x
                            + ","
                            + (bottom - (int) (yScale * sample.reads().operationsPerSecond()))
                            + " ");
            if (sample.nodes() != nodes) {
                nodes = sample.nodes();
                chart.text(from + 6, y - 6, "start", nodes + " nodes");
            }
            if (sample.seconds() % 60 == 0) {
                chart.text(x, bottom + 20, "middle", Integer.toString(sample.seconds() / 60));
            }
        }
        chart.polyline(limit, COLOURS[1]);
        chart.polyline(measured, COLOURS[0]);
        return chart.svg + "</svg>\n";
    }

    private void latencies(String workload, List<Step> steps, int left, int top) {
        int bottom = top + GROWTH_HEIGHT;
        double slowest =
                max(
                        steps.stream().map(Step::result).toList(),
                        window -> window.percentileMillis(P99));
        // The factor leaves space for the label above the highest point.
        double ceiling = grid(1.1 * slowest, left, bottom, GROWTH_WIDTH);
        text(left, top - 16, "start", workload + ": latency in ms");
        text(left + GROWTH_WIDTH / 2, bottom + 42, "middle", "items (logarithmic)");
        double first = Math.log10((double) steps.getFirst().items());
        double span = steps.size() == 1 ? 1 : Math.log10((double) steps.getLast().items()) - first;
        ToIntFunction<Step> xOf =
                step ->
                        left
                                + INSET
                                + (int)
                                        ((GROWTH_WIDTH - 2 * INSET)
                                                * (Math.log10((double) step.items()) - first)
                                                / span);
        for (Step step : steps) {
            text(
                    xOf.applyAsInt(step),
                    bottom + 20,
                    "middle",
                    String.format(Locale.ROOT, "%,d", step.items()));
        }
        double[] percentiles = {Report.P50, P99};
        for (int i = 0; i < percentiles.length; i++) {
            StringBuilder line = new StringBuilder();
            for (Step step : steps) {
                double millis = step.result().total().percentileMillis(percentiles[i]);
                double y = bottom - GROWTH_HEIGHT * millis / ceiling;
                line.append(point(xOf.applyAsInt(step), y, COLOURS[i]));
                text(xOf.applyAsInt(step), (int) y - 9, "middle", number(millis));
            }
            polyline(line, COLOURS[i]);
        }
    }

    /// Draws horizontal lines at round values from 0, and returns the highest one.
    private double grid(double atLeast, int left, int bottom, int width) {
        double power = Math.pow(10, Math.floor(Math.log10(atLeast / GRID_LINES_MAX)));
        double step =
                power
                        * IntStream.of(1, 2, 5)
                                .filter(factor -> factor * power * GRID_LINES_MAX >= atLeast)
                                .findFirst()
                                .orElse(10);
        int lines = (int) Math.ceil(atLeast / step);
        for (int i = 0; i <= lines; i++) {
            int y = bottom - GROWTH_HEIGHT * i / lines;
            add(
                    "<path d=\"M %d %d h %d\" stroke=\"%s\"/>%n",
                    left, y, width, i == 0 ? "#495057" : "#e9ecef");
            text(left - 8, y + 4, "end", NumberFormat.getInstance(Locale.ROOT).format(i * step));
        }
        return lines * step;
    }

    private String drawn(List<Result> results) {
        SequencedMap<String, List<Result>> workloads = new LinkedHashMap<>();
        for (Result result : results) {
            String workload = result.workload().word();
            workloads.put(
                    workload,
                    results.stream()
                            .filter(each -> each.workload().word().equals(workload))
                            .toList());
        }
        int width = 2 * (PANEL_WIDTH + 2 * MARGIN);
        int height = LEGEND_HEIGHT + workloads.size() * (PANEL_HEIGHT + 2 * MARGIN);
        begin(Math.max(width, legendWidth()), height);
        int top = LEGEND_HEIGHT + MARGIN;
        for (var workload : workloads.entrySet()) {
            curves(workload.getKey(), workload.getValue(), MARGIN, top);
            bars(workload.getValue(), PANEL_WIDTH + 3 * MARGIN, top);
            top += PANEL_HEIGHT + 2 * MARGIN;
        }
        svg.append("</svg>\n");
        return svg.toString();
    }

    private int legendWidth() {
        return MARGIN + colours.keySet().stream().mapToInt(SvgChart::legendWidth).sum();
    }

    private static int legendWidth(String name) {
        return 40 + 7 * name.length();
    }

    /// Draws the background and the legend.
    private void begin(int width, int height) {
        add(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" font-family="
                        + "\"sans-serif\" font-size=\"12\">%n<rect width=\"100%%\" height=\"100%%\""
                        + " rx=\"6\" fill=\"white\"/>%n",
                width, height);
        int x = MARGIN;
        for (var target : colours.entrySet()) {
            add("<circle cx=\"%d\" cy=\"20\" r=\"5\" fill=\"%s\"/>%n", x, target.getValue());
            text(x + 10, 24, "start", target.getKey());
            x += legendWidth(target.getKey());
        }
    }

    private void curves(String workload, List<Result> results, int left, int top) {
        double fastest = max(results, Window::operationsPerSecond);
        double slowest = max(results, window -> window.percentileMillis(P99));
        frame(left, top, workload + ": operations/s (x) against p99 in ms (y)");
        text(left + PANEL_WIDTH, top + PANEL_HEIGHT + 16, "end", number(fastest));
        text(left - 4, top + 10, "end", number(slowest));
        for (var target : colours.entrySet()) {
            StringBuilder line = new StringBuilder();
            for (Result result : results) {
                if (result.series().equals(target.getKey())) {
                    double x = left + PANEL_WIDTH * result.total().operationsPerSecond() / fastest;
                    double y =
                            top
                                    + PANEL_HEIGHT
                                    - PANEL_HEIGHT * result.total().percentileMillis(P99) / slowest;
                    line.append(point(x, y, target.getValue()));
                    text((int) x + 6, (int) y - 6, "start", "" + result.concurrency());
                }
            }
            polyline(line, target.getValue());
        }
    }

    private void bars(List<Result> results, int left, int top) {
        double most = max(results, Report::cpuMicros);
        frame(left, top, "server CPU per operation, us");
        double step = (double) PANEL_WIDTH / results.size();
        for (int i = 0; i < results.size(); i++) {
            Result result = results.get(i);
            double micros = Report.cpuMicros(result.total());
            double height = PANEL_HEIGHT * micros / most;
            double x = left + i * step;
            add(
                    "<rect x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" fill=\"%s\"/>%n",
                    x + step / 8,
                    top + PANEL_HEIGHT - height,
                    step * 3 / 4,
                    height,
                    colours.getOrDefault(result.series(), COLOURS[0]));
            text(
                    (int) (x + step / 2),
                    (int) (top + PANEL_HEIGHT - height - 4),
                    "middle",
                    number(micros));
            text(
                    (int) (x + step / 2),
                    top + PANEL_HEIGHT + 16,
                    "middle",
                    Integer.toString(result.concurrency()));
        }
    }

    /// Draws a point, and returns its coordinates for a polyline.
    private String point(double x, double y, String colour) {
        add("<circle cx=\"%.1f\" cy=\"%.1f\" r=\"4\" fill=\"%s\"/>%n", x, y, colour);
        return String.format(Locale.ROOT, "%.1f,%.1f ", x, y);
    }

    private void polyline(StringBuilder points, String colour) {
        add(
                "<polyline points=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"2\"/>%n",
                points.toString().strip(), colour);
    }

    private void frame(int left, int top, String title) {
        add(
                "<path d=\"M %d %d v %d h %d\" fill=\"none\" stroke=\"#495057\"/>%n",
                left, top, PANEL_HEIGHT, PANEL_WIDTH);
        text(left, top - 16, "start", title);
    }

    private void text(int x, int y, String anchor, String text) {
        add("<text x=\"%d\" y=\"%d\" text-anchor=\"%s\">%s</text>%n", x, y, anchor, text);
    }

    @SuppressWarnings("AnnotateFormatMethod") // Only called above, with formats written out.
    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values));
    }

    private static double max(List<Result> results, ToDoubleFunction<Window> of) {
        return results.stream()
                .mapToDouble(result -> of.applyAsDouble(result.total()))
                .filter(value -> value > 0)
                .max()
                .orElse(1);
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, value < 100 ? "%.1f" : "%.0f", value);
    }
}
