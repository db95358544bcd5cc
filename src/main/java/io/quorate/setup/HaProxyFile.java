package io.quorate.setup;

import io.quorate.control.route.proxy.haproxy.HaProxyKind;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The complete configuration of one HAProxy. {@code conf/haproxy-managed.cfg} is generated from this class.
 *
 * @param allowed the IP addresses or networks to which an operator has limited the runtime API; empty for no limit
 */
public record HaProxyFile(List<ProxyCluster> clusters, List<String> allowed) {

    static final String CHOSEN_MARK = " # from --allow";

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

    private static final int CONNECTIONS_PER_CLUSTER = 8000;
    private static final int CONNECTIONS_FOR_QUORATE = 200;

    private static final int SPARE_SERVERS = 16;

    public String text() {
        return """
                %1$s
                # Quorate adds, enables and disables the servers. Needs HAProxy 2.6 or newer with Lua.

                global
                  user haproxy
                  group haproxy
                  log /dev/log local0
                  stats socket /run/haproxy/admin.sock user haproxy group haproxy mode 660 level admin
                  # Keeps the route across reloads and restarts. HAProxy's user must be able to write to the folder. With "chroot", give
                  # the path inside it. The file is read for each connection, so use a folder in memory.
                  setenv QUORATE_STATE_FILE /run/haproxy/quorate.state
                .if version_atleast(3.1.1)
                  tune.lua.bool-sample-conversion normal
                .endif
                  # Not "lua-load", with which the filter is not thread-safe before HAProxy 2.6.17.
                  lua-load-per-thread /etc/haproxy/haproxy-hold.lua
                  # More than the sum of the sections' limits, so that Quorate can always connect.
                  maxconn %2$d
                  # Otherwise HAProxy does not start or reload if it may not open two files for each of those connections.
                  no strict-limits

                %3$s\
                  log global
                  option tcplog
                  option dontlog-normal

                # The runtime API has no password, so a client needs a certificate from the authority of the Quorate nodes.
                # %8$s holds this host's certificate and key.
                listen quorate_runtime_api
                  bind 0.0.0.0:%4$d ssl crt /etc/haproxy/%8$s ca-file /etc/haproxy/%9$s verify required
                %5$s\
                  maxconn 100
                  # Also limits a handshake, during which any host occupies one of those connections.
                  timeout client 5s
                  server runtime /run/haproxy/admin.sock

                # Each MySQL server is named as Quorate names it. Keep "disabled": without it, an HAProxy that has no saved route
                # sends writes to every server until Quorate's next check. Quorate points the spare servers to servers that join
                # the cluster. The address %6$s leads nowhere, and lets HAProxy start if a name does not resolve.
                %7$s\
                """.formatted(
                clusters.stream()
                        .map(cluster ->
                                "# Routes application traffic for the cluster \"%s\": writes on port %d, reads on port %d."
                                        .formatted(cluster.alias(), cluster.number(), cluster.number() + 1))
                        .collect(Collectors.joining("\n")),
                CONNECTIONS_PER_CLUSTER * clusters.size() + CONNECTIONS_FOR_QUORATE,
                DEFAULTS,
                RUNTIME_API_PORT,
                allowed.isEmpty()
                        ? ""
                        : "  tcp-request connection reject unless { src " + String.join(" ", allowed) + " }"
                                + CHOSEN_MARK + "\n",
                HaProxyKind.NO_ADDRESS,
                clusters.stream()
                        .map(cluster -> routes(
                                cluster.alias(), cluster.servers(), "0.0.0.0", cluster.number(), cluster.number() + 1))
                        .collect(Collectors.joining("\n")),
                ProxyCertificates.IDENTITY,
                ProxyCertificates.AUTHORITY);
    }

    /** The two sections that Quorate controls: one for writes and one for reads. */
    public static String routes(
            String alias, List<InstanceKey> servers, String bindHost, int writerPort, int readerPort) {
        String serverLines = servers.stream()
                        .map(server -> "  server %1$s %1$s disabled init-addr libc,%2$s\n"
                                .formatted(server, HaProxyKind.NO_ADDRESS))
                        .collect(Collectors.joining())
                + "  server-template %s %d %s:%d disabled"
                        .formatted(
                                HaProxyKind.SPARE_PREFIX,
                                SPARE_SERVERS,
                                HaProxyKind.NO_ADDRESS,
                                InstanceKey.DEFAULT_PORT);
        return """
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
                """.formatted(alias, bindHost + ":" + writerPort, bindHost + ":" + readerPort, serverLines);
    }
}
