package io.quorate.bench;

import io.quorate.http.web.Browser;
import io.quorate.http.web.SampleFleet;
import java.util.stream.DoubleStream;

/**
 * Measures the time from navigation to the first painted frame that shows the fleet, in headless Chromium with an
 * empty cache. The node serves a synthetic view of 1,000 servers on loopback.
 *
 * <p>Argument: page loads per measurement (default 10). Three warm-up loads precede them.
 */
public final class WebBench {

    private static final int WARM_UP_LOADS = 3;
    private static final String FIRST_PAINT_SCRIPT = """
            new Promise(done => new PerformanceObserver(list => list.getEntriesByName('fleet-painted')
                .forEach(mark => done(mark.startTime))).observe({type: 'mark', buffered: true}))""";

    private WebBench() {}

    public static void main(String[] args) {
        int runs = args.length > 0 ? Integer.parseInt(args[0]) : 10;
        Report.begin("Web UI: 1,000 servers in 81 clusters");
        try (SampleFleet fleet = new SampleFleet();
                Browser browser = Browser.open()) {
            Report.line("first paint, overview:     %s ms", measure(browser, fleet.address(), runs));
            Report.line(
                    "first paint, 200 replicas: %s ms", measure(browser, fleet.address() + "#/cluster/orders", runs));
            Report.line(
                    "graph of 200 replicas: %d cards, %s px high",
                    browser.texts(".card").size(),
                    browser.evaluateAsync("Promise.resolve(document.querySelector('.canvas').offsetHeight)"));
        }
        Report.line("load average after: %s", Machine.loadAverage());
    }

    private static String measure(Browser browser, String address, int runs) {
        for (int i = 0; i < WARM_UP_LOADS; i++) {
            timePageLoad(browser, address);
        }
        return new Series(DoubleStream.generate(() -> timePageLoad(browser, address))
                        .limit(runs)
                        .toArray())
                .summary("%.0f");
    }

    private static double timePageLoad(Browser browser, String address) {
        browser.navigateTo("about:blank");
        browser.clearCache();
        browser.navigateTo(address);
        return Double.parseDouble(browser.evaluateAsync(FIRST_PAINT_SCRIPT));
    }
}
