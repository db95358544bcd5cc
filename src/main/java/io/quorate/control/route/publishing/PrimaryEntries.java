package io.quorate.control.route.publishing;

import io.quorate.model.InstanceKey;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The key-value entries that are published for a cluster's primary. */
public final class PrimaryEntries {

    private static final List<String> KEY_SUFFIXES = List.of("", "/hostname", "/port", "/ipv4", "/ipv6");

    private PrimaryEntries() {}

    /** All keys that may be published under a base key, starting with the base key itself. */
    public static List<String> keysUnder(String baseKey) {
        return KEY_SUFFIXES.stream().map(suffix -> baseKey + suffix).toList();
    }

    /**
     * Returns the entries for the primary. The {@code ipv4} and {@code ipv6} keys are omitted if the DNS lookup fails.
     * If the lookup finds no address of one family, the key for that family gets an empty value.
     */
    public static CompletionStage<Map<String, String>> of(HostNames hostNames, String baseKey, InstanceKey primary) {
        Map<String, String> pairs = new LinkedHashMap<>();
        pairs.put(baseKey, primary.toString());
        pairs.put(baseKey + "/hostname", primary.host());
        pairs.put(baseKey + "/port", Integer.toString(primary.port()));
        return hostNames.addresses(primary.host()).handle((addresses, failure) -> {
            if (failure == null) {
                pairs.put(baseKey + "/ipv4", firstAddress(addresses, /* isIpv4= */ true));
                pairs.put(baseKey + "/ipv6", firstAddress(addresses, /* isIpv4= */ false));
            }
            return pairs;
        });
    }

    private static String firstAddress(List<InetAddress> addresses, boolean isIpv4) {
        return addresses.stream()
                .filter(address -> address instanceof Inet4Address == isIpv4)
                .map(InetAddress::getHostAddress)
                .findFirst()
                .orElse("");
    }
}
