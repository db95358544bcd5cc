package io.quorate.control.route.proxy.haproxy;

import io.quorate.control.route.proxy.ProxyException;
import io.quorate.model.InstanceKey;
import io.quorate.model.proxies.ProxyDefinition;
import java.util.ArrayList;
import java.util.List;

/**
 * One {@code server} line of a backend.
 *
 * @param path {@code backend/server}, as commands name it
 * @param key the server's name if that has the form {@code host:port}; otherwise its configured address
 * @param adminState the bits of {@code srv_admin_state}
 * @param isServing whether HAProxy sends new connections to the server
 */
record BackendServer(String path, InstanceKey key, int adminState, boolean isServing) {

    private static final int FORCED_MAINTENANCE = 0x01;

    /** Set by {@code disabled} in the file. The bit stays set after the server is enabled, and has no effect. */
    private static final int DISABLED_IN_FILE = 0x04;

    private static final int FORCED_DRAIN = 0x08;
    private static final int OPERATIONAL_STATE_STARTING = 1;
    private static final int OPERATIONAL_STATE_RUNNING = 2;

    /** Parses the reply to {@code show servers state}. */
    static List<BackendServer> parse(String reply, String backend) throws ProxyException {
        List<BackendServer> servers = new ArrayList<>();
        for (Table.Row row : Table.parse(reply, " ", backend)) {
            String name = row.text("srv_name");
            if (!HaProxyKind.isName(name)) {
                throw new ProxyException("the section " + backend + " has a server with an invalid name");
            }
            String host = row.text("srv_fqdn").equals("-") ? row.text("srv_addr") : row.text("srv_fqdn");
            int adminState = row.number("srv_admin_state");
            int state = row.number("srv_op_state");
            servers.add(new BackendServer(
                    backend + "/" + name,
                    ProxyDefinition.parseAddress(name).orElse(new InstanceKey(host, row.number("srv_port"))),
                    adminState,
                    (adminState & ~DISABLED_IN_FILE) == 0
                            && (state == OPERATIONAL_STATE_RUNNING || state == OPERATIONAL_STATE_STARTING)
                            && row.number("srv_uweight") > 0));
        }
        return servers;
    }

    boolean isDisabled() {
        return (adminState & FORCED_MAINTENANCE) != 0;
    }

    boolean isEnabled() {
        return (adminState & (FORCED_MAINTENANCE | FORCED_DRAIN)) == 0;
    }

    String enableCommand() {
        return "set server " + path + " state ready";
    }

    String disableCommand() {
        return "set server " + path + " state maint";
    }

    String closeCommand() {
        return "shutdown sessions server " + path;
    }
}
