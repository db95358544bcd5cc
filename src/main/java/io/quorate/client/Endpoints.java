package io.quorate.client;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Parses the base URLs of nodes as users write them. */
public final class Endpoints {

    /** The conventional scheme for HTTP over a Unix socket. The authority is the percent-encoded socket path. */
    private static final String UNIX_SCHEME = "http+unix://";

    private static final Pattern LOOPBACK =
            Pattern.compile("(?i)(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d+)?(/.*)?");

    private Endpoints() {}

    /**
     * Accepts a URL with or without a scheme, {@code /api} and trailing slashes. Also accepts
     * {@code unix:/run/quorate.sock}, optionally followed by a colon and a URL prefix. The result ends in {@code /api}.
     */
    static URI parse(String text) {
        if (text.startsWith("unix:/")) {
            String socketAndPrefix = text.substring("unix:".length());
            int colon = socketAndPrefix.indexOf(":/");
            String path = colon < 0 ? socketAndPrefix : socketAndPrefix.substring(0, colon);
            String prefix = colon < 0 ? "" : socketAndPrefix.substring(colon + 1);
            return URI.create(UNIX_SCHEME + ApiPath.query(path) + prefix + "/api");
        }
        String url = withScheme(text);
        while (url.endsWith("/")) {
            url = url.substring(0, url.length() - 1);
        }
        URI uri;
        try {
            uri = URI.create(url.endsWith("/api") ? url : url + "/api");
        } catch (IllegalArgumentException notAnAddress) {
            throw new IllegalArgumentException(invalidAddressMessage(text), notAnAddress);
        }
        if (uri.getHost() == null || !isHttp(uri) || uri.getRawQuery() != null) {
            throw new IllegalArgumentException(invalidAddressMessage(text));
        }
        return uri;
    }

    /** Completes an address that has no scheme: with {@code http://} on loopback, and {@code https://} elsewhere. */
    public static String withScheme(String address) {
        if (address.contains("://")) {
            return address;
        }
        return (LOOPBACK.matcher(address).matches() ? "http://" : "https://") + address;
    }

    /** The Unix socket that the address names; empty when it names a host. */
    static Optional<Path> unixSocketPath(URI uri) {
        return uri.toString().startsWith(UNIX_SCHEME)
                ? Optional.of(Path.of(URLDecoder.decode(uri.getRawAuthority(), StandardCharsets.UTF_8)))
                : Optional.empty();
    }

    private static String invalidAddressMessage(String text) {
        return "'" + withoutPassword(text) + "' is not the address of a node; expected http://HOST:PORT or https://…";
    }

    private static boolean isHttp(URI uri) {
        String scheme = uri.getScheme().toLowerCase(Locale.ROOT);
        return scheme.equals("http") || scheme.equals("https");
    }

    /** Removes the user and password from {@code http://user:password@host}, for use in messages. */
    public static String withoutPassword(String address) {
        int schemeEnd = address.indexOf("://");
        int atSignIndex = address.lastIndexOf('@');
        return atSignIndex < 0
                ? address
                : address.substring(0, schemeEnd < 0 ? 0 : schemeEnd + 3) + address.substring(atSignIndex + 1);
    }

    /** Extracts the percent-encoded user and password from {@code http://user:password@host}. */
    public static Optional<Credentials> credentials(String address) {
        int schemeEnd = address.indexOf("://");
        int userInfoStart = schemeEnd < 0 ? 0 : schemeEnd + 3;
        int atSignIndex = address.lastIndexOf('@');
        if (atSignIndex < userInfoStart) {
            return Optional.empty();
        }
        String userAndPassword = URLDecoder.decode(
                address.substring(userInfoStart, atSignIndex).replace("+", "%2B"), StandardCharsets.UTF_8);
        int colon = userAndPassword.indexOf(':');
        return Optional.of(
                colon < 0
                        ? Credentials.basic(userAndPassword, "")
                        : Credentials.basic(userAndPassword.substring(0, colon), userAndPassword.substring(colon + 1)));
    }

    static String describe(List<URI> endpoints) {
        return endpoints.stream().map(uri -> withoutPassword(uri.toString())).collect(Collectors.joining(" "));
    }
}
