package io.quorate.setup;

import io.quorate.config.keys.HostPattern;
import io.quorate.model.Printable;
import java.util.Locale;
import java.util.regex.Pattern;
import org.bouncycastle.util.IPAddress;

/**
 * A node as given to {@code quorate init}.
 *
 * @param host a host name or an IP address
 * @param dataCenter empty if none was given
 */
public record NodeName(String host, String dataCenter) {

    static final int HTTP_PORT = 3000;

    private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";
    private static final Pattern HOST_NAME = Pattern.compile("(?![0-9.]+$)" + LABEL + "(\\." + LABEL + ")*");

    /** Parses {@code HOST} or {@code HOST=DATACENTER}. */
    public static NodeName parse(String text) {
        String[] parts = text.split("=", 2);
        String dataCenter = parts.length == 2 ? dataCenter(parts[1], text) : "";
        return new NodeName(host(parts[0]), dataCenter);
    }

    /** Returns the name if it is valid. The error quotes the argument that holds it. */
    static String dataCenter(String name, String argument) {
        if (!name.matches("[\\p{L}\\p{N}._-]+")) {
            throw new IllegalArgumentException("'" + Printable.escapeLine(argument)
                    + "' has an invalid data center; use letters, digits, dots, hyphens and underscores");
        }
        return name;
    }

    /** Returns a host name or IP address in lower case, if it can stand in a certificate. */
    public static String host(String text) {
        String host = text.toLowerCase(Locale.ROOT);
        if (host.length() > 253 || !(HOST_NAME.matcher(host).matches() || IPAddress.isValid(host))) {
            throw new IllegalArgumentException("'" + Printable.escapeLine(text) + "' is not a host name or IP address."
                    + " Give a name such as node1.example.com, without a port and without underscores");
        }
        return host;
    }

    /** The host as it stands in an address that may have a port. */
    String address() {
        return host.contains(":") ? "[" + host + "]" : host;
    }

    /** Not a host name, because Debian resolves a host's own name to a loopback address. */
    String bindAddress() {
        return HostPattern.isAddress(host) ? address() : "0.0.0.0";
    }

    String url() {
        return "https://" + address() + ":" + HTTP_PORT;
    }
}
