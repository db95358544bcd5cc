package io.quorate.dashboard.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A page on another origin tries to change a node. The browser maps {@code *.test} to loopback. */
class CrossSitePageIT {

    private static final String IMAGE = "new Promise(done => { const image = new Image(); image.referrerPolicy = '%s';"
            + " image.onerror = image.onload = done; image.src = '%s'; })";

    @Test
    void onlyTheNodesOwnPageChangesState() throws IOException {
        HttpServer site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        site.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Content-Type", "text/html");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("<p>Another site".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        site.start();
        try (PageNode node = new PageNode();
                Browser browser = Browser.open()) {
            // Chromium sends Sec-Fetch-Site to 127.0.0.1, but not to a host name over plain HTTP.
            for (String address : List.of(node.address(), node.address().replace("127.0.0.1", "node.test"))) {
                String change = address + "api/disable-global-recoveries";
                int proposed = node.log.proposed().size();
                browser.go("http://other.test:" + site.getAddress().getPort() + "/");
                browser.resolved(IMAGE.formatted("origin", address + "api/stop-replica/db2/3306"));
                browser.resolved(IMAGE.formatted("origin", change + "?1"));
                browser.resolved(IMAGE.formatted("no-referrer", change + "?2"));
                fetch(browser, change, "method: 'POST'");
                fetch(
                        browser,
                        change,
                        "referrerPolicy: 'no-referrer', headers: {'Accept-Language': '', 'User-Agent': 'curl'}");
                fetch(browser, address + "hraftd/key", "method: 'POST', body: '{\"k\":\"v\"}'");
                assertThat(node.log.proposed()).as(address).hasSize(proposed);

                browser.value("location.href = '" + address + "api/stop-replica/db2/3306'");
                Awaitility.await()
                        .atMost(Duration.ofSeconds(60))
                        .ignoreExceptions()
                        .until(
                                () -> browser.value("performance.getEntriesByType('navigation')[0].responseStatus"),
                                "403"::equals);

                browser.go(address);
                assertThat(browser.resolved("fetch('" + change + "', {method: 'POST'}).then(r => r.status)"))
                        .isEqualTo("200");
                assertThat(node.log.proposed()).hasSize(proposed + 1);
            }
        } finally {
            site.stop(0);
        }
    }

    /** An opaque response shows that the request reached the node. */
    private static void fetch(Browser browser, String url, String options) {
        assertThat(browser.resolved("fetch('" + url + "', {mode: 'no-cors', " + options + "}).then(r => r.type)"))
                .isEqualTo("opaque");
    }
}
