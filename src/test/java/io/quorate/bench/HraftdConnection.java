package io.quorate.bench;

import io.quorate.app.cluster.PlainHttp;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;

/** A client for the {@code /hraftd/key} API. Its reads are linearizable. */
final class HraftdConnection implements KeyValueConnection {

    private final PlainHttp http;

    HraftdConnection(InetSocketAddress node) {
        this.http = new PlainHttp(node, Duration.ofSeconds(10));
    }

    @Override
    public void put(String key, String value) throws IOException {
        putAll("{\"" + key + "\":\"" + value + "\"}");
    }

    /** @param body a JSON object of keys and values */
    void putAll(String body) throws IOException {
        PlainHttp.Response response = http.send("POST", "/hraftd/key", "", body);
        if (!response.isOk()) {
            throw new IOException("the write failed with the response " + response);
        }
    }

    @Override
    public void get(String key) throws IOException {
        PlainHttp.Response response = http.get("/hraftd/key/" + key + "?consistency=linearizable");
        if (!response.isOk()) {
            throw new IOException("reading " + key + " failed with the response " + response);
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
