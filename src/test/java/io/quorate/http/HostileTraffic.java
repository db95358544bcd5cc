package io.quorate.http;

import akka.util.ByteString;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;

/** Generates raw requests with invalid or unusual targets, methods, headers and bodies. */
final class HostileTraffic {

    /**
     * One request.
     *
     * @param isHead whether this is a HEAD request, whose response has no body
     * @param isWellFramed whether another request may follow on the connection
     */
    record RawRequest(ByteString bytes, boolean isHead, boolean isWellFramed, String summary) {}

    private static final List<String> METHODS = List.of(
            "GET", "GET", "GET", "GET", "POST", "POST", "HEAD", "PUT", "DELETE", "PATCH", "OPTIONS", "TRACE", "BREW");
    private static final List<String> OTHER_TARGETS = List.of(
            "/",
            "/web/",
            "/web/clusters",
            "/web/../../etc/passwd",
            "/web/%2e%2e/x.txt",
            "/web/access-token?publicToken=x",
            "/debug/metrics",
            "/debug/vars",
            "/debug/pprof/heap",
            "/hraftd/key/x",
            "/hraftd/raft/stats",
            "/hraftd/key/%zz",
            "/api/v2/fleet",
            "/api/v2/raft",
            "/api/v2/raft/members",
            "/api/audit/instance/db1/3306/1",
            "/api/audit/-5",
            "/api/submit-pool-instances/p?instances=a,,b:0,%00,[::1]:9,:::",
            "/api/cluster-pool-instances/shop",
            "/api/heuristic-cluster-pool-lag/shop/p",
            "/api/submit-masters-to-kv-stores/",
            "/api/bulk-instances",
            "/api/bulk-promotion-rules",
            "/api/host-attribute/h/a/v",
            "/api/host-attribute/attr/a?valueMatch=(((",
            "/api/snapshot-topologies",
            "/api/topology/shop?at=99999999999999999",
            "/api/topology-tags/shop?at=-1",
            "/api/generate-access-token/x?reentrant=maybe",
            "/api/discovery-queue-metrics-raw/-1",
            "/api/discovery-queue-metrics-aggregated/X/3",
            "/api/write-buffer-metrics-raw/99999999999999999999",
            "/api/agents",
            "/api/reload-configuration?config=/etc/passwd",
            "/api/" + "x/".repeat(2_000),
            "/api/" + "%41".repeat(4_000),
            "/api/search?s=" + "z".repeat(17_000));
    private static final List<String> HEADERS = List.of(
            "Accept-Encoding: gzip",
            "Accept-Encoding: ;;q=,,",
            "Authorization: Basic !!!",
            "Authorization: Bearer x",
            "Cookie: access-token=nocolon",
            "Cookie: ;;==;",
            "X-Request-Id: " + "r".repeat(200),
            "X-Request-Id:",
            "Idempotency-Key: same",
            "X-Forwarded-For: 1.2.3.4, <script>, %s",
            "X-Forwarded-User: \u00e9\u0001",
            "X-Quorate-Forwarded: n9",
            "If-None-Match: \"x\"",
            "Range: bytes=5-1",
            "Content-Type: text/;;",
            "Content-Type: application/json; charset=nothing",
            "Expect: something",
            "Upgrade: websocket",
            "Connection: Upgrade",
            "Host: a b c",
            "Long: " + "v".repeat(6_000),
            "Too-Long: " + "v".repeat(20_000));

    private final Random random;
    private final HostileRequests targets;

    HostileTraffic(Random random) {
        this.random = random;
        this.targets = new HostileRequests(random);
    }

    RawRequest next() {
        return random.nextInt(12) == 0 ? malformedRequest() : wellFramedRequest();
    }

    /** Returns a request with a correct content length or chunking. Its content may still be invalid. */
    private RawRequest wellFramedRequest() {
        String method = pick(METHODS);
        String target = target();
        StringBuilder head = new StringBuilder(method + " " + target + " HTTP/1.1\r\nHost: node\r\n");
        for (int i = random.nextInt(4); i > 0; i--) {
            head.append(pick(HEADERS)).append("\r\n");
        }
        byte[] body = body();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        if (body.length > 0 && random.nextBoolean()) {
            writeText(bytes, head + "Transfer-Encoding: chunked\r\n\r\n" + Integer.toHexString(body.length) + "\r\n");
            bytes.writeBytes(body);
            writeText(bytes, "\r\n0\r\n\r\n");
        } else {
            writeText(bytes, head + (body.length > 0 ? "Content-Length: " + body.length + "\r\n\r\n" : "\r\n"));
            bytes.writeBytes(body);
        }
        return new RawRequest(ByteString.fromArray(bytes.toByteArray()), method.equals("HEAD"), true, summary(head));
    }

    /** Returns a request that is truncated, declares a wrong length, or is not valid HTTP. */
    private RawRequest malformedRequest() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        switch (random.nextInt(8)) {
            case 0 -> writeText(bytes, "POST /api/clusters HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\nshort");
            case 1 ->
                writeText(bytes, "POST /api/clusters HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n");
            case 2 -> writeText(bytes, "GET /api/clusters HTTP/9.9\r\nHost: x\r\n\r\n");
            case 3 -> writeText(bytes, "GET\r\n\r\n");
            case 4 ->
                writeText(bytes, "POST /hraftd/key HTTP/1.1\r\nContent-Length: -5\r\nContent-Length: 7\r\n\r\n{}");
            case 5 -> writeText(bytes, "GET /api/clusters HTTP/1.1\r\nHost: x\r\nNo colon here\r\n\r\n");
            case 6 -> writeText(bytes, "GET " + "/x".repeat(40_000) + " HTTP/1.1\r\n\r\n");
            default -> {
                byte[] noise = new byte[1 + random.nextInt(500)];
                random.nextBytes(noise);
                bytes.writeBytes(noise);
                writeText(bytes, "\r\n\r\n");
            }
        }
        return new RawRequest(
                ByteString.fromArray(bytes.toByteArray()),
                false,
                false,
                summary(bytes.toString(StandardCharsets.ISO_8859_1)));
    }

    private String target() {
        String rawTarget = random.nextInt(3) == 0 ? pick(OTHER_TARGETS) : targets.next();
        return rawTarget.replace(' ', '+');
    }

    private byte[] body() {
        byte[] body = new byte[random.nextInt(4) > 0 ? 0 : random.nextInt(random.nextInt(20) == 0 ? 300_000 : 500)];
        if (random.nextBoolean()) {
            random.nextBytes(body);
        } else {
            byte[] nestedJsonPrefix = "{\"a\":[".getBytes(StandardCharsets.US_ASCII);
            for (int i = 0; i < body.length; i++) {
                body[i] = nestedJsonPrefix[i % nestedJsonPrefix.length];
            }
        }
        return body;
    }

    private static void writeText(ByteArrayOutputStream bytes, String text) {
        bytes.writeBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String summary(CharSequence head) {
        String text = head.toString();
        return text.length() <= 600 ? text : text.substring(0, 600) + "…";
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
