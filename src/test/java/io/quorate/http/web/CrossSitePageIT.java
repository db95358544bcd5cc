package io.quorate.http.web;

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

/** Checks that a page on another origin cannot change a node's state. The browser maps {@code *.test} to loopback. */
class CrossSitePageIT {

    private static final String LOAD_IMAGE_SCRIPT =
            "new Promise(done => { const image = new Image(); image.referrerPolicy = '%s';"
                    + " image.onerror = image.onload = done; image.src = '%s'; })";

    @Test
    void onlySameOriginRequestsCanChangeState() throws IOException {
        HttpServer otherSite = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        otherSite.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Content-Type", "text/html");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("<p>Another site".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        otherSite.start();
        try (WebUiNode node = new WebUiNode();
                Browser browser = Browser.open()) {
            // Chromium sends Sec-Fetch-Site to 127.0.0.1, but not to a host name over plain HTTP.
            for (String address : List.of(node.address(), node.address().replace("127.0.0.1", "node.test"))) {
                String mutatingUrl = address + "api/disable-global-recoveries";
                int proposalCountBefore = node.log.proposedChanges().size();
                browser.navigateTo("http://other.test:" + otherSite.getAddress().getPort() + "/");
                browser.evaluateAsync(LOAD_IMAGE_SCRIPT.formatted("origin", address + "api/stop-replica/db2/3306"));
                browser.evaluateAsync(LOAD_IMAGE_SCRIPT.formatted("origin", mutatingUrl + "?1"));
                browser.evaluateAsync(LOAD_IMAGE_SCRIPT.formatted("no-referrer", mutatingUrl + "?2"));
                fetch(browser, mutatingUrl, "method: 'POST'");
                fetch(
                        browser,
                        mutatingUrl,
                        "referrerPolicy: 'no-referrer', headers: {'Accept-Language': '', 'User-Agent': 'curl'}");
                fetch(browser, address + "hraftd/key", "method: 'POST', body: '{\"k\":\"v\"}'");
                assertThat(node.log.proposedChanges()).as(address).hasSize(proposalCountBefore);

                browser.evaluate("location.href = '" + address + "api/stop-replica/db2/3306'");
                Awaitility.await()
                        .atMost(Duration.ofSeconds(60))
                        .ignoreExceptions()
                        .until(
                                () -> browser.evaluate("performance.getEntriesByType('navigation')[0].responseStatus"),
                                "403"::equals);

                browser.navigateTo(address);
                assertThat(browser.evaluateAsync("fetch('" + mutatingUrl + "', {method: 'POST'}).then(r => r.status)"))
                        .isEqualTo("200");
                assertThat(node.log.proposedChanges()).hasSize(proposalCountBefore + 1);
            }
        } finally {
            otherSite.stop(0);
        }
    }

    /** An opaque response shows that the request reached the node. */
    private static void fetch(Browser browser, String url, String options) {
        assertThat(browser.evaluateAsync("fetch('" + url + "', {mode: 'no-cors', " + options + "}).then(r => r.type)"))
                .isEqualTo("opaque");
    }
}
