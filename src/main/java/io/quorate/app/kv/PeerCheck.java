package io.quorate.app.kv;

import io.quorate.config.Configuration;
import io.quorate.config.mapping.ToHttp;
import io.quorate.http.server.Certificates;
import io.quorate.settings.HttpSecurityKeys;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;

/** Asks a former peer whether it is in a Raft cluster, with this node's credentials and certificates. */
public final class PeerCheck {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Configuration configuration;

    public PeerCheck(Configuration configuration) {
        this.configuration = configuration;
    }

    /** @param address {@code host:port} of the peer's HTTP */
    public boolean isInCluster(String address) {
        HttpClient.Builder client = HttpClient.newBuilder().connectTimeout(TIMEOUT);
        ToHttp.encryption(configuration).map(Certificates::forOtherNodes).ifPresent(client::sslContext);
        String scheme = configuration.get(HttpSecurityKeys.USE_SSL) ? "https://" : "http://";
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(scheme + address + "/hraftd/raft/state"))
                .timeout(TIMEOUT);
        configuration
                .optionalText(HttpSecurityKeys.HTTP_AUTH_USER)
                .map(user -> user + ":"
                        + configuration.get(HttpSecurityKeys.HTTP_AUTH_PASSWORD).reveal())
                .map(pair -> Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)))
                .ifPresent(encoded -> request.header("Authorization", "Basic " + encoded));
        try {
            HttpResponse<String> answer = client.build().send(request.build(), HttpResponse.BodyHandlers.ofString());
            // Wrong credentials must not make this node found a second cluster beside a running one.
            return answer.statusCode() == 401
                    || answer.body().contains("Leader")
                    || answer.body().contains("Follower");
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
