package io.quorate.app.process;

import io.quorate.app.settings.HttpSettingsMapper;
import io.quorate.client.Credentials;
import io.quorate.config.Configuration;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.http.server.Certificates;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;

/** Sends HTTP requests to other nodes, using the credentials and certificates in the given configuration. */
public final class PeerHttpClient {

    private final HttpClient client;
    private final Optional<Credentials> credentials;
    private final String scheme;
    private final Duration timeout;

    public PeerHttpClient(Configuration configuration, Duration timeout) {
        HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5));
        HttpSettingsMapper.httpsSettings(configuration)
                .map(Certificates::clientContext)
                .ifPresent(builder::sslContext);
        this.client = builder.build();
        this.credentials = configuration
                .optionalText(HttpSecurityKeys.HTTP_AUTH_USER)
                .map(user -> Credentials.basic(
                        user,
                        configuration.get(HttpSecurityKeys.HTTP_AUTH_PASSWORD).reveal()));
        this.scheme = configuration.get(HttpSecurityKeys.USE_SSL) ? "https://" : "http://";
        this.timeout = timeout;
    }

    /** @param node a URL, or {@code host:port}, in which case the configured scheme is used */
    public HttpResponse<String> send(String method, String node, String path, String json)
            throws IOException, InterruptedException {
        URI uri = URI.create((node.contains("://") ? node : scheme + node) + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .timeout(timeout)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json));
        credentials.ifPresent(auth -> request.header(auth.header(), auth.value()));
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
