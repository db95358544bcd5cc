package io.quorate.http;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recognises requests that a browser sends on behalf of a page from another origin (cross-site request forgery). The
 * check uses only headers that a page cannot forge without a CORS preflight, and a node never grants a preflight. A
 * follower passes these headers, including {@code Host}, on to the leader when it forwards a request.
 */
public final class CrossSiteCheck {

    public static final String REFUSAL_MESSAGE =
            "Refused a browser request that does not come from this node's web UI; nothing was changed."
                    + " Use the web UI or a script, or add the page's origin to HTTPAllowedOrigins";

    private static final Pattern ORIGIN = Pattern.compile("(https?)://[^/?#]+");

    private final boolean allowsAllOrigins;
    private final List<String> normalizedAllowedOrigins;

    public CrossSiteCheck(List<String> allowedOrigins) {
        this.allowsAllOrigins = allowedOrigins.contains("*");
        this.normalizedAllowedOrigins =
                allowedOrigins.stream().flatMap(url -> originOf(url).stream()).toList();
    }

    public boolean forbidsChange(HttpRequest request) {
        Optional<String> fetchSite = header(request, "Sec-Fetch-Site");
        Optional<String> originHeader = header(request, "Origin");
        if (allowsAllOrigins || (fetchSite.isEmpty() && originHeader.isEmpty() && !isBrowser(request))) {
            return false;
        }
        Optional<String> origin =
                originHeader.or(() -> header(request, "Referer")).flatMap(CrossSiteCheck::originOf);
        if (origin.filter(normalizedAllowedOrigins::contains).isPresent()) {
            return false;
        }
        return fetchSite
                .map(value -> !value.equals("same-origin") && !value.equals("none"))
                .orElseGet(() -> origin.filter(pageOrigin -> isSameOrigin(pageOrigin, request))
                        .isEmpty());
    }

    /**
     * Whether to refuse a sign-in request. A sign-in link contains its own secret, so a user may follow the link from
     * any site. However, another site must not load the link as an embedded resource, such as an image or frame.
     */
    public boolean forbidsSignIn(HttpRequest request) {
        return !header(request, "Sec-Fetch-Dest").orElse("document").equals("document") && forbidsChange(request);
    }

    /**
     * Recognises a browser by its other headers. This is needed because a browser's GET over plain HTTP, to a host
     * other than loopback, has neither {@code Sec-Fetch-Site} nor {@code Origin}. The user agent is searched for
     * "Gecko" rather than "Mozilla", because PowerShell's user agent also contains "Mozilla".
     */
    private static boolean isBrowser(HttpRequest request) {
        return header(request, "Accept-Language").isPresent()
                && header(request, "User-Agent").orElse("").contains("Gecko");
    }

    /** Ignores the scheme, because a proxy may terminate TLS. */
    private static boolean isSameOrigin(String origin, HttpRequest request) {
        String scheme = origin.substring(0, origin.indexOf(':'));
        return Stream.of("Host", "X-Forwarded-Host")
                .flatMap(name -> header(request, name).stream())
                .flatMap(hosts -> originOf(scheme + "://" + hosts.split(",", -1)[0].strip()).stream())
                .anyMatch(origin::equals);
    }

    /** Returns the URL's origin, in lower case and without a default port. */
    private static Optional<String> originOf(String url) {
        Matcher origin = ORIGIN.matcher(url.toLowerCase(Locale.ROOT));
        return origin.lookingAt()
                ? Optional.of(origin.group().replaceFirst(origin.group(1).equals("https") ? ":443$" : ":80$", ""))
                : Optional.empty();
    }

    private static Optional<String> header(HttpRequest request, String name) {
        return request.getHeader(name).map(HttpHeader::value);
    }
}
