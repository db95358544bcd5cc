package io.quorate.app.cluster;

import io.quorate.app.cluster.PlainHttp.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Writes and reads single keys, and retries during elections. */
record KeyClient(QuorateCluster nodes) {

    private static final String PATH = "/hraftd/key";

    /** Returns once the write is acknowledged. */
    void write(ClusterNode node, String key, String value) {
        String body = "{\"" + key + "\":\"" + value + "\"}";
        nodes.await(
                node + " acknowledges " + body,
                () -> node.request("POST", PATH, "", body)
                        .filter(Response::isOk)
                        .isPresent());
    }

    /** Does a linearizable read. Returns the text {@code absent} if the key does not exist. */
    String read(ClusterNode node, String key) {
        List<String> values = new ArrayList<>();
        nodes.await(node + " reads " + key, () -> {
            Optional<Response> response = node.get(PATH + "/" + key + "?consistency=linearizable");
            response.filter(Response::isOk)
                    .map(Response::body)
                    .map(body -> body.substring(body.indexOf(':') + 1, body.lastIndexOf('}')))
                    .map(value -> value.replace("\"", ""))
                    .or(() -> response.filter(reply -> reply.status() == 404).map(reply -> "absent"))
                    .ifPresent(values::add);
            return !values.isEmpty();
        });
        return values.get(0);
    }
}
