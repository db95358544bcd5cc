package io.quorate.sim.server;

import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;

import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.TestPermits;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.InstanceKey;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Real servers shared by all contract tests. Their options match the defaults of {@link SimServer}. */
final class RealServerFixture implements ContractServerFixture {

    private static final int READ_ONLY_ERROR = 1290;
    private static final int OFFLINE_MODE_ERROR = 3032;

    private final ServerDistribution distribution;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Tasks tasks = new ThreadTasks(threads, InstantSource.system());
    private final List<SandboxServer> servers;
    private final List<CompletableFuture<Write.State>> inserts = new ArrayList<>();
    private final Set<Integer> hungServers = new HashSet<>();

    RealServerFixture(ServerDistribution distribution) {
        this.distribution = distribution;
        Sandbox sandbox = TestServers.sandbox(distribution);
        ServerSpec spec =
                ServerSpec.of(distribution).with("relay-log-recovery=OFF").with(semiSyncOptions());
        this.servers = tasks.inParallel(IntStream.range(0, SERVER_COUNT).boxed().toList(), index -> {
            SandboxServer server = sandbox.start(spec);
            server.execute(
                    "SET sql_log_bin = 0",
                    "CREATE DATABASE contract",
                    "CREATE TABLE contract.t (id BIGINT PRIMARY KEY)",
                    "CREATE USER app@'%' IDENTIFIED BY ''",
                    "GRANT INSERT ON contract.* TO app@'%'");
            if (distribution.isMariaDb()) {
                // Needed to skip a transaction.
                server.execute("SET sql_log_bin = 0", "GRANT SUPER ON *.* TO quorate@'%'");
            }
            return server;
        });
    }

    private String[] semiSyncOptions() {
        if (distribution.isMariaDb()) {
            return new String[] {"rpl_semi_sync_master_wait_point=AFTER_SYNC"};
        }
        return new String[] {"plugin-load-add=semisync_source.so", "plugin-load-add=semisync_replica.so"};
    }

    @Override
    public Flavor flavor() {
        return distribution.isMariaDb() ? Flavor.MARIADB : Flavor.MYSQL;
    }

    @Override
    public Tasks tasks() {
        return tasks;
    }

    @Override
    public <T> CompletableFuture<T> fork(Supplier<T> work) {
        return tasks.fork(work);
    }

    @Override
    public ServerGateways gateways() {
        return singleAccountGateways(MySqlFixture.settings(), InstantSource.system());
    }

    @Override
    public InstanceKey key(int serverIndex) {
        return servers.get(serverIndex).key();
    }

    @Override
    public void reset() {
        List.copyOf(hungServers).forEach(this::resume);
        servers.stream().filter(server -> !server.isRunning()).forEach(SandboxServer::start);
        onEachServer(gateway -> {
            gateway.setSemiSyncSource(false);
            gateway.setSemiSyncReplica(false);
        });
        inserts.forEach(tasks::await);
        inserts.clear();
        onEachServer(gateway -> {
            gateway.makeWritable(TestPermits.WRITE);
            gateway.stopReplication("", ReplicationThreads.BOTH);
            gateway.resetReplication("");
        });
        for (SandboxServer server : servers) {
            server.execute("SET sql_log_bin = 0", "DELETE FROM contract.t", "SET GLOBAL slave_net_timeout = DEFAULT");
            killDumpThreads(server);
            if (distribution.isMariaDb()) {
                server.execute(
                        "RESET MASTER",
                        "SET GLOBAL gtid_slave_pos = ''",
                        "SET GLOBAL gtid_strict_mode = 1",
                        "CHANGE MASTER TO MASTER_DELAY = 0",
                        "RESET SLAVE ALL");
            } else {
                server.execute(
                        "SET GLOBAL offline_mode = 0",
                        TestServers.refusesLegacyKeywords(distribution)
                                ? "RESET BINARY LOGS AND GTIDS"
                                : "RESET MASTER");
            }
        }
    }

    /** A source keeps the dump thread of a stopped replica until it next sends something. */
    private static void killDumpThreads(SandboxServer server) {
        String dumpThreadQuery = "SELECT id FROM information_schema.processlist WHERE user = 'repl'";
        for (Optional<String> id = server.queryOne(dumpThreadQuery);
                id.isPresent();
                id = server.queryOne(dumpThreadQuery)) {
            try {
                server.execute("KILL " + id.get());
            } catch (SandboxException e) {
                if (server.queryOne(dumpThreadQuery).equals(id)) {
                    throw e;
                }
            }
        }
    }

    private interface GatewayAction {
        void applyTo(ServerWriter gateway) throws ServerException;
    }

    private void onEachServer(GatewayAction action) {
        for (SandboxServer server : servers) {
            try (ServerWriter gateway = MySqlFixture.operationsGateway(server.key())) {
                action.applyTo(gateway);
            } catch (ServerException e) {
                throw new IllegalStateException("Failed to reset " + server, e);
            }
        }
    }

    @Override
    public void replicate(int replicaIndex, int sourceIndex) {
        servers.get(replicaIndex).replication().replicateFrom(servers.get(sourceIndex), ChannelSpec.standard());
    }

    @Override
    public Supplier<Write.State> insert(int serverIndex, long row) {
        String url = "jdbc:mysql://" + key(serverIndex) + "/contract?user=app&sslMode=DISABLED&socketTimeout=60000";
        CompletableFuture<Write.State> outcome = tasks.fork(() -> {
            try (var connection = DriverManager.getConnection(url);
                    var statement = connection.createStatement()) {
                statement.execute("INSERT INTO t VALUES (" + row + ")");
                return Write.State.ACKNOWLEDGED;
            } catch (SQLException e) {
                return (e.getErrorCode() == READ_ONLY_ERROR || e.getErrorCode() == OFFLINE_MODE_ERROR)
                        ? Write.State.REJECTED
                        : Write.State.UNKNOWN;
            }
        });
        inserts.add(outcome);
        return () -> outcome.getNow(Write.State.PENDING);
    }

    @Override
    public Set<Long> rows(int serverIndex) {
        return servers.get(serverIndex).queryOne("SELECT GROUP_CONCAT(id) FROM contract.t").stream()
                .flatMap(ids -> Arrays.stream(ids.split(",")))
                .map(Long::valueOf)
                .collect(Collectors.toSet());
    }

    @Override
    public void setNetTimeout(int serverIndex, Duration timeout) {
        servers.get(serverIndex).execute("SET GLOBAL slave_net_timeout = " + timeout.toSeconds());
    }

    @Override
    public void disableGtidStrictMode(int serverIndex) {
        servers.get(serverIndex).execute("SET GLOBAL gtid_strict_mode = 0");
    }

    @Override
    public void kill(int serverIndex) {
        servers.get(serverIndex).kill();
    }

    @Override
    public void start(int serverIndex) {
        servers.get(serverIndex).start();
    }

    @Override
    public void hang(int serverIndex) {
        servers.get(serverIndex).pause();
        hungServers.add(serverIndex);
    }

    @Override
    public void resume(int serverIndex) {
        servers.get(serverIndex).resume();
        hungServers.remove(serverIndex);
    }

    @Override
    public void close() {
        servers.forEach(SandboxServer::close);
        threads.shutdownNow();
    }
}
