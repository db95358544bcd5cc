package io.quorate.setup;

import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.stream.Collectors;

/**
 * HAProxy's complete configuration for one cluster. {@code conf/haproxy-managed.cfg} is generated from this class.
 *
 * @param writerPort reads use the next port
 * @param nodeAddresses the IP addresses or networks that may use the runtime API
 */
public record HaProxyFile(String alias, List<InstanceKey> servers, int writerPort, List<String> nodeAddresses) {

    public static final int RUNTIME_API_PORT = 9999;

    /** The section that {@link #routes} relies on. */
    public static final String DEFAULTS = """
            defaults
              mode tcp
              maxconn 4000
              timeout connect 2s
              timeout client 8h
              timeout server 8h
            """;

    public String text() {
        return """
                # Routes application traffic for the cluster "%1$s": writes on port %2$d, reads on port %3$d.
                # Quorate enables and disables the servers. Needs HAProxy 2.6 or newer with Lua.

                global
                  user haproxy
                  group haproxy
                  stats socket /run/haproxy/admin.sock user haproxy group haproxy mode 660 level admin
                  # Keeps the route across reloads and restarts. HAProxy's user must be able to write to the folder. With "chroot", give
                  # the path inside it. The file is read for each connection, so use a folder in memory.
                  setenv QUORATE_STATE_FILE /run/haproxy/quorate.state
                  # Not "lua-load", with which the filter is not thread-safe before HAProxy 2.6.17.
                  lua-load-per-thread /etc/haproxy/haproxy-hold.lua
                  # More than the sum of the sections' limits, so that Quorate can always connect.
                  maxconn 8200

                %7$s
                # The runtime API has no password, so only the Quorate nodes may connect.
                listen quorate_runtime_api
                  bind 0.0.0.0:%4$d
                  tcp-request connection reject unless { src %5$s }
                  maxconn 100
                  timeout client 1m
                  server runtime /run/haproxy/admin.sock

                %6$s\
                """.formatted(
                        alias,
                        writerPort,
                        writerPort + 1,
                        RUNTIME_API_PORT,
                        String.join(" ", nodeAddresses),
                        routes(alias, servers, "0.0.0.0", writerPort, writerPort + 1),
                        DEFAULTS);
    }

    /** The two sections that Quorate controls: one for writes and one for reads. */
    public static String routes(
            String alias, List<InstanceKey> servers, String bindHost, int writerPort, int readerPort) {
        return """
                # Each MySQL server is named as Quorate names it. Keep "disabled": without it, an HAProxy that has no saved route
                # sends writes to every server until Quorate's next check.
                listen %1$s_primary
                  bind %2$s
                  # New connections wait here during a takeover.
                  filter lua.quorate_hold
                %4$s

                listen %1$s_replicas
                  bind %3$s
                  balance leastconn
                  option redispatch 1
                  filter lua.quorate_hold
                %4$s
                """.formatted(
                        alias,
                        bindHost + ":" + writerPort,
                        bindHost + ":" + readerPort,
                        servers.stream()
                                .map(server -> "  server " + server + " " + server + " disabled")
                                .collect(Collectors.joining("\n")));
    }
}
