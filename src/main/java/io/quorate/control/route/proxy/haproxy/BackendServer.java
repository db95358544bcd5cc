package io.quorate.control.route.proxy.haproxy;

import io.quorate.control.route.proxy.ProxyException;
import io.quorate.model.InstanceKey;
import io.quorate.model.proxies.ProxyDefinition;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.util.IPAddress;

/**
 * One {@code server} line of a backend.
 *
 * @param key the server to which Quorate has assigned it; or else its name, if that has the form {@code host:port};
 *     or else its configured address
 * @param address the IP address to which HAProxy connects
 * @param adminState the bits of {@code srv_admin_state}
 * @param isServing whether HAProxy sends new connections to the server
 */
record BackendServer(String backend, String name, InstanceKey key, String address, int adminState, boolean isServing) {

    private static final Pattern SPARE_NAME = Pattern.compile(HaProxyKind.SPARE_PREFIX + "\\d+");

    private static final int FORCED_MAINTENANCE = 0x01;

    /** Set by {@code disabled} in the file. The bit stays set after the server is enabled, and has no effect. */
    private static final int DISABLED_IN_FILE = 0x04;

    private static final int FORCED_DRAIN = 0x08;
    private static final int UNRESOLVED = 0x20;
    private static final int OPERATIONAL_STATE_STARTING = 1;
    private static final int OPERATIONAL_STATE_RUNNING = 2;

    /** Parses the reply to {@code show servers state}. */
    static List<BackendServer> parse(String reply, String backend, List<Assignment> assignments) throws ProxyException {
        List<BackendServer> servers = new ArrayList<>();
        for (Table.Row row : Table.parse(reply, " ", backend)) {
            String name = row.text("srv_name");
            if (!HaProxyKind.isName(name)) {
                throw new ProxyException("the section " + backend + " has a server with an invalid name");
            }
            String host = row.text("srv_fqdn").equals("-") ? row.text("srv_addr") : row.text("srv_fqdn");
            int adminState = row.number("srv_admin_state");
            int state = row.number("srv_op_state");
            InstanceKey key = assignments.stream()
                    .filter(entry -> entry.server().equals(name))
                    .map(Assignment::key)
                    .findFirst()
                    .or(() -> ProxyDefinition.parseAddress(name))
                    .orElse(new InstanceKey(host, row.number("srv_port")));
            servers.add(new BackendServer(
                    backend,
                    name,
                    key,
                    row.text("srv_addr"),
                    adminState,
                    (adminState & ~DISABLED_IN_FILE) == 0
                            && (state == OPERATIONAL_STATE_RUNNING || state == OPERATIONAL_STATE_STARTING)
                            && row.number("srv_uweight") > 0));
        }
        return servers;
    }

    /** Whether the configuration leaves it to Quorate to choose the MySQL server. */
    boolean isSpare() {
        return SPARE_NAME.matcher(name).matches();
    }

    boolean hasAddress() {
        return !address.equals(HaProxyKind.NO_ADDRESS) && (adminState & UNRESOLVED) == 0;
    }

    /** Compares the bytes, because an IPv6 address has several spellings. */
    boolean hasAddress(InetAddress other) {
        return IPAddress.isValid(address) && Arrays.equals(literal(address), other.getAddress());
    }

    private static byte[] literal(String ipAddress) {
        try {
            return InetAddress.getByName(ipAddress).getAddress();
        } catch (UnknownHostException e) {
            return new byte[0];
        }
    }

    boolean isDisabled() {
        return (adminState & FORCED_MAINTENANCE) != 0;
    }

    boolean isEnabled() {
        return (adminState & (FORCED_MAINTENANCE | FORCED_DRAIN)) == 0;
    }

    String enableCommand() {
        return "set server " + backend + "/" + name + " state ready";
    }

    String disableCommand() {
        return "set server " + backend + "/" + name + " state maint";
    }

    String closeCommand() {
        return "shutdown sessions server " + backend + "/" + name;
    }
}
