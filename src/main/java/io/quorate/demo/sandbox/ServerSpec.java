package io.quorate.demo.sandbox;

import java.util.ArrayList;
import java.util.List;

/**
 * Describes a server to start.
 *
 * @param options extra command-line options without the leading dashes ({@code binlog_format=STATEMENT}); they override
 *     the sandbox's own
 * @param isBehindLink whether all clients connect through a {@link StallableLink}, whose port is then the server's
 *     public port
 * @param isSupervised whether the server accepts {@code RESTART}; a {@link ServiceManager} must then start it again
 * @param isStock whether the server has its vendor's replication settings and only the root account; see
 *     {@link SandboxServer#optionFolder}
 */
public record ServerSpec(
        ServerDistribution distribution,
        List<String> options,
        boolean isBehindLink,
        boolean isSupervised,
        boolean isStock) {

    public ServerSpec {
        options = List.copyOf(options);
    }

    public static ServerSpec of(ServerDistribution distribution) {
        return new ServerSpec(distribution, List.of(), false, false, false);
    }

    /** A server as it is after installation, except for its memory sizes. */
    public static ServerSpec stock(ServerDistribution distribution) {
        return new ServerSpec(distribution, List.of(), false, false, true);
    }

    /** Returns a copy with these options added. */
    public ServerSpec with(String... extraOptions) {
        List<String> allOptions = new ArrayList<>(options);
        allOptions.addAll(List.of(extraOptions));
        return new ServerSpec(distribution, allOptions, isBehindLink, isSupervised, isStock);
    }

    public ServerSpec behindLink() {
        return new ServerSpec(distribution, options, true, isSupervised, isStock);
    }

    public ServerSpec supervised() {
        return new ServerSpec(distribution, options, isBehindLink, true, isStock);
    }
}
