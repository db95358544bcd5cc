package io.quorate.bench;

import io.quorate.app.cluster.PlainHttp;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;

/** A client that alternately sets tags and downtimes on its own 50 servers, over one connection. */
final class TagsAndDowntimes implements CostBench.RequestSender {

    private static final int SERVERS = 50;

    private final PlainHttp http;
    private final int client;

    TagsAndDowntimes(InetSocketAddress node, int client) {
        this.http = new PlainHttp(node, Duration.ofSeconds(10));
        this.client = client;
    }

    @Override
    public void send(int number) throws IOException {
        String server = "db" + client + "-" + number % SERVERS + "/3306";
        String path = number % 2 == 0
                ? "/api/tag/" + server + "/note/" + number
                : "/api/begin-downtime/" + server + "/bench/test/10m";
        PlainHttp.Response response = http.send("POST", path, "", "");
        if (!response.isOk()) {
            throw new IOException("the tag or downtime request failed with the response " + response);
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
