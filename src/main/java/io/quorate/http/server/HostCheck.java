package io.quorate.http.server;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import io.quorate.http.HttpSettings;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Protects a node that relies on loopback alone from DNS rebinding: a web page whose domain resolves to 127.0.0.1 is
 * the node's own origin to a browser. A page cannot change the {@code Host} header, and needs a domain name for that.
 */
final class HostCheck {

    /** Matches an IP address, a name of one label, and a name that browsers resolve themselves. */
    private static final Pattern NOT_A_DOMAIN = Pattern.compile("[^.]*|[0-9.]+|.*:.*|.*\\.localhost");

    private static final HttpResponse REFUSAL = HttpResponse.create()
            .withStatus(StatusCodes.FORBIDDEN)
            .withEntity("This node has no login, so it does not answer under a domain name. Connect to localhost,"
                    + " or state AuthenticationMethod, or add this address to HTTPAllowedOrigins.\n");

    private final boolean isEnabled;
    private final List<String> allowedHosts;

    HostCheck(HttpSettings.Transport transport) {
        this.isEnabled =
                transport.reliesOnLoopback() && !transport.allowedOrigins().contains("*");
        this.allowedHosts = transport.allowedOrigins().stream()
                .map(origin -> origin.toLowerCase(Locale.ROOT).replaceAll("^\\w+://|(:\\d+)?/?$", ""))
                .toList();
    }

    Optional<HttpResponse> refusalResponse(HttpRequest request) {
        if (!isEnabled) {
            return Optional.empty();
        }
        String host = request.getUri().getHost().address().toLowerCase(Locale.ROOT);
        return NOT_A_DOMAIN.matcher(host).matches() || allowedHosts.contains(host)
                ? Optional.empty()
                : Optional.of(REFUSAL);
    }
}
