package io.quorate.config.keys;

import io.quorate.base.regex.UserPattern;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/**
 * Compiles the entries of filter lists that are matched against {@code host:port}. An IP address matches exactly that
 * host. Any other entry is a regular expression that may match anywhere in the text.
 */
public final class HostPattern {

    private static final Pattern IPV4 = Pattern.compile("(?:(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)(?:\\.(?!$)|$)){4}");
    private static final Pattern IPV6_CANDIDATE = Pattern.compile("[0-9a-fA-F:.]*:[0-9a-fA-F.]*:[0-9a-fA-F:.]*");

    private HostPattern() {}

    /** Returns a pattern to search for in {@code host:port}. */
    public static UserPattern compile(String entry) {
        return isAddress(entry)
                ? UserPattern.compile("^" + Pattern.quote(entry) + ":\\d+$")
                : UserPattern.compileGo(entry);
    }

    /** Whether the text is an IP address, without brackets or port. */
    public static boolean isAddress(String entry) {
        return IPV4.matcher(entry).matches() || (IPV6_CANDIDATE.matcher(entry).matches() && isIpv6(entry));
    }

    private static boolean isIpv6(String entry) {
        try {
            // The entry contains a colon, so getByName only parses it and never makes a DNS lookup.
            return InetAddress.getByName(entry).getAddress().length > 0;
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
