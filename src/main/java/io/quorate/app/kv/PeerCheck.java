package io.quorate.app.kv;

import io.quorate.app.process.PeerHttpClient;
import io.quorate.config.Configuration;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Asks a former peer whether it is in a Raft cluster. The request uses this node's credentials and certificates. */
public final class PeerCheck {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Configuration configuration;

    public PeerCheck(Configuration configuration) {
        this.configuration = configuration;
    }

    /** @param address the peer's HTTP {@code host:port} */
    public boolean isInCluster(String address) {
        try {
            HttpResponse<String> response =
                    new PeerHttpClient(configuration, TIMEOUT).send("GET", address, "/hraftd/raft/state", "");
            // Status 401 counts as membership. Otherwise wrong credentials would make this node start a second Raft
            // cluster beside the running one.
            return response.statusCode() == 401
                    || response.body().contains("Leader")
                    || response.body().contains("Follower");
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
