package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.Accounts.Account;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.MySqlSettings.NameResolution;
import io.quorate.adapters.mysql.MySqlSettings.NameResolution.OwnNameSource;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.connection.ConnectionFactory;
import io.quorate.adapters.mysql.connection.ServerConnection;
import io.quorate.adapters.mysql.connection.TlsContext;
import io.quorate.adapters.mysql.jdbc.JdbcServerGateways;
import io.quorate.adapters.mysql.resolve.NameService;
import io.quorate.adapters.mysql.resolve.SystemNameService;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The administrator's connection to each server. A lost connection is not reopened, because it holds session state. */
final class AdminSessions implements AutoCloseable {

    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    /** MySQL answers an unknown account with a plugin that it picks at random, even one that is disabled. */
    private static final int PLUGIN_NOT_LOADED = 1524;

    private final MySqlSettings settings;
    private final Account administrator;
    private final Optional<SshTunnels> tunnels;
    private final NameService nameService;
    private final Map<InstanceKey, ServerConnection> connections = new LinkedHashMap<>();
    private final ServerGateways gateways;

    /** @param settings for TLS, timeouts and the local address */
    AdminSessions(MySqlSettings settings, Account administrator, Optional<Goal.Ssh> ssh) {
        this.administrator = administrator;
        this.tunnels = ssh.map(SshTunnels::new);
        this.nameService = tunnels.<NameService>map(sockets -> sockets).orElseGet(SystemNameService::new);
        // SSH has verified the host. TLS is still used if offered, because an account may require it.
        MySqlSettings.Tls tls = ssh.isEmpty()
                ? settings.tls()
                : new MySqlSettings.Tls(
                        MySqlSettings.Tls.Use.IF_OFFERED,
                        Optional.empty(),
                        settings.tls().certificate(),
                        settings.tls().privateKey(),
                        /* skipVerify= */ true);
        NameResolution names = settings.nameResolution();
        // The configured queries must not run with the administrator's privileges.
        this.settings = new MySqlSettings(
                administrator.user(),
                administrator.password(),
                settings.limits(),
                tls,
                MySqlSettings.Probing.DEFAULT,
                new NameResolution(
                        NameResolution.ResolveMethod.NONE,
                        OwnNameSource.AS_CONNECTED,
                        Optional.empty(),
                        names.expiry(),
                        names.dnsTimeout(),
                        names.defaultPort()),
                settings.bindAddress(),
                MySqlSettings.Options.DEFAULT);
        this.gateways = new JdbcServerGateways(
                this.settings, key -> List.of(administrator), Map::of, nameService, InstantSource.system());
    }

    /** A node's access to the server, on a new connection of the administrator. The caller closes it. */
    ServerWriter newGateway(InstanceKey key) {
        return gateways.forChanges(key, WriteClaim.withoutLeader("prepare"), READ_TIMEOUT);
    }

    /** Returns why the server cannot be used; empty on success. */
    Optional<String> open(InstanceKey key) {
        try {
            if (tunnels.isPresent()) {
                tunnels.get().open(key);
            }
        } catch (IOException e) {
            return Optional.of(key + " cannot be reached: " + e.getMessage());
        }
        try {
            ServerConnection connection = connect(key, administrator);
            connections.put(key, connection);
            // A statement that waits for a metadata lock makes the application's statements queue behind it.
            connection.query("SET SESSION lock_wait_timeout = 1");
            return Row.firstOf(connection.query("SELECT GET_LOCK('quorate prepare', 1)"))
                            .equals(Optional.of("1"))
                    ? Optional.empty()
                    : Optional.of(key + " is named twice, or another quorate prepare is working on it");
        } catch (SQLException | IOException e) {
            return Optional.of(describe(key, e));
        }
    }

    private String describe(InstanceKey key, Exception error) {
        if (error instanceof SQLException sql
                && (SqlErrors.isAccessDenied(sql) || sql.getErrorCode() == PLUGIN_NOT_LOADED)) {
            return key + " refused the administrator's login: " + SqlErrors.serverText(sql)
                    + ". Check --admin-user and the password"
                    + (tunnels.isPresent()
                            ? ". Without a password, --ssh-user must have the administrator's name"
                            : ", and that the account may log in from this host. On a new server, root can log in only through the local socket; add --ssh to use it");
        }
        ProbeFailure failure =
                SqlErrors.toServerException(key, error, /* isPartial= */ false).failure();
        if (failure.kind() != ProbeFailure.Kind.REFUSED) {
            return failure.message();
        }
        return failure.message()
                + (tunnels.isPresent()
                        ? ". Check that the server is running, and that sshd permits forwarding (AllowStreamLocalForwarding)"
                        : ". The server is not running, or it listens only on its own host, as with a distribution's bind-address = 127.0.0.1. Start it, or add --ssh to use its local socket");
    }

    /** The address from which the server sees this machine connect; empty for its local socket. */
    Optional<String> localAddress(InstanceKey key) {
        return tunnels.isPresent()
                ? Optional.empty()
                : settings.bindAddress().map(KnownHosts::text).or(() -> KnownHosts.localAddressTowards(key));
    }

    Session to(InstanceKey key) {
        return Objects.requireNonNull(connections.get(key));
    }

    /** Exactly one of the two is not empty. */
    record Login(String currentUser, String refusal) {}

    Login tryLogin(InstanceKey key, Account account) throws SQLException, IOException {
        ServerConnection connection;
        try {
            connection = connect(key, account);
        } catch (SQLException e) {
            if (e.getErrorCode() <= 0 || SqlErrors.isTemporary(e)) {
                throw e;
            }
            return new Login("", SqlErrors.serverText(e));
        }
        try {
            return new Login(
                    Row.firstOf(connection.query("SELECT CURRENT_USER()")).orElseThrow(), "");
        } finally {
            connection.close();
        }
    }

    private ServerConnection connect(InstanceKey key, Account account) throws SQLException, IOException {
        return new ConnectionFactory(settings, server -> List.of(account), nameService, new TlsContext(settings.tls()))
                .open(key, READ_TIMEOUT, CallDeadline.in(LOGIN_TIMEOUT), pendingIo -> {});
    }

    @Override
    public void close() {
        connections.values().forEach(ServerConnection::close);
        tunnels.ifPresent(SshTunnels::close);
    }
}
