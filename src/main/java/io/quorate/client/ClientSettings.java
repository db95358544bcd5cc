package io.quorate.client;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The nodes' addresses, credentials and timeouts. Immutable; the {@code with} methods return copies.
 *
 * @param endpoints one or more base URLs, with or without a trailing {@code /api}. If there is only one URL, the client
 *     does not search for the leader
 * @param credentials the authentication headers, all of which are sent with every request
 * @param tls the trusted certificates and the client certificate; empty for the JDK's trust store
 * @param connectTimeout for opening one connection
 * @param leaderTimeout for asking one endpoint whether it is the leader
 * @param readTimeout for the response to one read
 * @param changeTimeout for the response to one change; a recovery responds only when it has finished
 * @param patience the retry timeout: how long a retryable call is retried, counted from its start
 */
public record ClientSettings(
        List<URI> endpoints,
        List<Credentials> credentials,
        Optional<SSLContext> tls,
        Duration connectTimeout,
        Duration leaderTimeout,
        Duration readTimeout,
        Duration changeTimeout,
        Duration patience) {

    public ClientSettings {
        endpoints = List.copyOf(endpoints);
        credentials = List.copyOf(credentials);
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("at least one endpoint is required, such as http://127.0.0.1:3000");
        }
    }

    /**
     * Creates settings with the default timeouts.
     *
     * @param endpoints base URLs such as {@code https://db1:3000}; one string may hold several, separated by whitespace.
     *     An address without a scheme uses HTTPS, unless it is a loopback address. A user and password before an {@code @} become credentials
     */
    public static ClientSettings of(String... endpoints) {
        List<URI> addresses = new ArrayList<>();
        List<Credentials> credentials = new ArrayList<>();
        for (String text : endpoints) {
            for (String address : text.strip().split("[ \t\r\n]+")) {
                if (!address.isEmpty()) {
                    addresses.add(Endpoints.parse(Endpoints.withoutPassword(address)));
                    Endpoints.credentials(address)
                            .filter(urlCredentials -> credentials.isEmpty())
                            .ifPresent(credentials::add);
                }
            }
        }
        return new ClientSettings(
                addresses,
                credentials,
                Optional.empty(),
                Duration.ofSeconds(2),
                Duration.ofSeconds(1),
                Duration.ofSeconds(10),
                Duration.ofMinutes(10),
                Duration.ofSeconds(10));
    }

    /** Adds credentials to the existing ones, for example a header for a proxy in addition to the node's password. */
    public ClientSettings with(Credentials additionalCredentials) {
        List<Credentials> allCredentials = new ArrayList<>(credentials);
        allCredentials.add(additionalCredentials);
        return new ClientSettings(
                endpoints, allCredentials, tls, connectTimeout, leaderTimeout, readTimeout, changeTimeout, patience);
    }

    /**
     * Returns the settings for talking to one node. If its address is not among {@link #endpoints}, for example because
     * another node advertised it, the result has no API token or access token. It has no credentials at all if they
     * would leave HTTPS.
     */
    public ClientSettings forNode(URI endpoint) {
        boolean leavesHttps = !isHttps(endpoint) && endpoints.stream().allMatch(ClientSettings::isHttps);
        List<Credentials> nodeCredentials = credentials.stream()
                .filter(header ->
                        endpoints.contains(endpoint) || (header.tokenSecret().isEmpty() && !leavesHttps))
                .toList();
        return new ClientSettings(
                List.of(endpoint),
                nodeCredentials,
                tls,
                connectTimeout,
                leaderTimeout,
                readTimeout,
                changeTimeout,
                patience);
    }

    private static boolean isHttps(URI endpoint) {
        return "https".equalsIgnoreCase(endpoint.getScheme());
    }

    public ClientSettings withTls(SSLContext context) {
        return new ClientSettings(
                endpoints,
                credentials,
                Optional.of(context),
                connectTimeout,
                leaderTimeout,
                readTimeout,
                changeTimeout,
                patience);
    }

    public ClientSettings withConnectTimeout(Duration timeout) {
        return new ClientSettings(
                endpoints, credentials, tls, timeout, leaderTimeout, readTimeout, changeTimeout, patience);
    }

    public ClientSettings withLeaderTimeout(Duration timeout) {
        return new ClientSettings(
                endpoints, credentials, tls, connectTimeout, timeout, readTimeout, changeTimeout, patience);
    }

    public ClientSettings withReadTimeout(Duration timeout) {
        return new ClientSettings(
                endpoints, credentials, tls, connectTimeout, leaderTimeout, timeout, changeTimeout, patience);
    }

    public ClientSettings withChangeTimeout(Duration timeout) {
        return new ClientSettings(
                endpoints, credentials, tls, connectTimeout, leaderTimeout, readTimeout, timeout, patience);
    }

    /** Sets the retry timeout, which is how long a call is retried; zero disables retries. */
    public ClientSettings withPatience(Duration retryTimeout) {
        return new ClientSettings(
                endpoints, credentials, tls, connectTimeout, leaderTimeout, readTimeout, changeTimeout, retryTimeout);
    }

    /** Removes tokens from an error response, because a proxy's error page may quote the request's headers. */
    Exchange.Reply withoutTokens(Exchange.Reply reply) {
        if (reply.status() < 300) {
            return reply;
        }
        String body = reply.body();
        for (Credentials header : credentials) {
            Optional<String> secret = header.tokenSecret();
            if (secret.isPresent()) {
                body = body.replace(secret.get(), "(hidden)");
            }
        }
        return new Exchange.Reply(reply.status(), reply.requestId(), body);
    }
}
