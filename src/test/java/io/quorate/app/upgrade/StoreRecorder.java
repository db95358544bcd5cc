package io.quorate.app.upgrade;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.TestServers;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates the archive of each {@link ReleasedStore} that does not have one yet. It starts a node from the released
 * jars, then performs metadata changes, a failover, a snapshot, a second failover and further changes.
 *
 * <p>Argument: the {@code target} directory of the released build.
 */
public final class StoreRecorder {

    private final ClassLoader releaseClassLoader;
    private final SandboxServer backend = ReleasedStore.startBackend();

    private StoreRecorder(ClassLoader releaseClassLoader) {
        this.releaseClassLoader = releaseClassLoader;
    }

    public static void main(String[] arguments) throws Exception {
        List<URL> jars = new ArrayList<>(
                List.of(Path.of(arguments[0], "quorate.jar").toUri().toURL()));
        for (Path library : listFiles(Path.of(arguments[0], "lib"))) {
            jars.add(library.toUri().toURL());
        }
        StoreRecorder recorder =
                new StoreRecorder(new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()));
        for (ReleasedStore store : ReleasedStore.values()) {
            if (!Files.exists(store.archive())) {
                try (SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_0)
                        .replicas(2)
                        .start()) {
                    recorder.record(store, servers);
                }
            }
        }
        recorder.backend.close();
    }

    private void record(ReleasedStore store, SandboxTopology servers) throws Exception {
        Path folder = Files.createTempDirectory("store");
        Path configurationFile = store.configure(folder, Optional.of(backend));
        Thread.currentThread().setContextClassLoader(releaseClassLoader);
        Class.forName("org.sqlite.JDBC", true, releaseClassLoader);
        Class.forName("com.mysql.cj.jdbc.Driver", true, releaseClassLoader);
        // The class of the constructor's parameter has another name in older builds.
        Constructor<?> newLoader = releasedClass("config.ConfigurationLoader").getConstructors()[0];
        Object loader = newLoader.newInstance(invoke(newLoader.getParameterTypes()[0], "ofProcess"));
        Object configuration =
                invoke(invoke(invoke(loader, "load", configurationFile), "configuration"), "orElseThrow");
        Object readModel;
        try (AutoCloseable node = (AutoCloseable) invoke(releasedClass("app.node.Node"), "start", configuration)) {
            populate(store, (InetSocketAddress) invoke(node, "awaitAddress"), servers);
            readModel = invoke(node, "readModel");
        }
        Path dataDirectory = folder.resolve("data");
        Files.write(dataDirectory.resolve(ReleasedStore.STATE_FILE), (byte[])
                invoke(releasedClass("statemachine.StateCodec"), "encode", invoke(readModel, "state")));
        if (store.isMysql()) {
            Files.write(dataDirectory.resolve(ReleasedStore.DUMP_FILE), dump(store.schema()));
        }
        try (FileSystem zip = FileSystems.newFileSystem(store.archive(), Map.of("create", true))) {
            for (Path entry : listFiles(dataDirectory)) {
                Files.copy(entry, zip.getPath(entry.getFileName().toString()));
            }
        }
    }

    private static void populate(ReleasedStore store, InetSocketAddress node, SandboxTopology servers)
            throws Exception {
        String primary = "127.0.0.1/" + servers.primary().port();
        String replica = "127.0.0.1/" + servers.replicas().get(0).port();
        String cluster = servers.primary().key().toString();
        String survivingReplica = "127.0.0.1/" + servers.replicas().get(1).port();
        sendCommands(node, "discover/" + primary, "discover/" + replica, "discover/" + survivingReplica);
        setPolicy(node, cluster, "\"recoverPrimary\": \"true\"");
        sendCommands(
                node,
                "set-cluster-alias/" + cluster + "?alias=shop",
                "tag/" + replica + "/role/backup",
                "register-candidate/" + replica + "/prefer",
                "submit-pool-instances/readers?instances="
                        + servers.replicas().get(0).key(),
                "flush-binary-logs/" + replica,
                "snapshot-topologies");
        failOver(node, servers.primary(), 1);
        // Without Raft, a node takes a snapshot every 1,000 changes.
        for (int i = 0; i < (store.isRaft() ? 3 : 1000); i++) {
            ReleasedStore.send(node, "POST", "/hraftd/key", "{\"counter\": \"" + i + "\"}");
        }
        if (store.isRaft()) {
            sendCommands(node, "raft-snapshot");
        }
        sendCommands(node, "ack-all-recoveries?comment=seen");
        setPolicy(node, "shop", "\"recoverPrimary\": \"true\", \"neverPromote\": \"^backup\"");
        failOver(node, servers.replicas().get(0), 2);
        sendCommands(
                node,
                "begin-downtime/" + survivingReplica + "/dba/upgrade/1h",
                "begin-maintenance/" + survivingReplica + "/dba/upgrade",
                "register-hostname-unresolve/" + survivingReplica + "/localhost",
                "disable-global-recoveries");
        ReleasedStore.send(node, "POST", "/hraftd/key", "{\"last\": \"größe\"}");
    }

    private static void setPolicy(InetSocketAddress node, String cluster, String settings) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> ReleasedStore.send(
                        node, "PUT", "/api/v2/clusters/" + cluster + "/policy", "{\"settings\": {" + settings + "}}"));
    }

    /** Kills the primary once the node is ready to replace it ({@code isRepaired}), and waits for the recovery. */
    private static void failOver(InetSocketAddress node, SandboxServer primary, int expectedRecoveries) {
        await().atMost(Duration.ofSeconds(60))
                .until(() -> readJson(node, "/api/v2/clusters/" + primary.key() + "/why")
                        .at("/primary/isRepaired")
                        .asBoolean());
        primary.kill();
        await().atMost(Duration.ofSeconds(60))
                .until(() -> readJson(node, "/api/audit-recovery").findValues("IsSuccessful").stream()
                                .filter(JsonNode::asBoolean)
                                .count()
                        == expectedRecoveries);
    }

    private static JsonNode readJson(InetSocketAddress node, String path) throws Exception {
        return new ObjectMapper().readTree(ReleasedStore.send(node, "GET", path, ""));
    }

    private static void sendCommands(InetSocketAddress node, String... paths) {
        for (String path : paths) {
            await().atMost(Duration.ofSeconds(20))
                    .untilAsserted(() -> ReleasedStore.send(node, "GET", "/api/" + path, ""));
        }
    }

    /** Returns an SQL dump of the schema, with one statement per line. */
    private List<String> dump(String schema) throws SQLException {
        List<String> lines = new ArrayList<>(List.of("USE " + schema));
        for (List<Object> table : query("SHOW TABLES FROM " + schema)) {
            String name = schema + "." + table.get(0);
            lines.add(
                    query("SHOW CREATE TABLE " + name).get(0).get(1).toString().replace('\n', ' '));
            String rows = query("SELECT * FROM " + name).stream()
                    .map(row -> row.stream().map(StoreRecorder::sqlLiteral).collect(Collectors.joining(",", "(", ")")))
                    .collect(Collectors.joining(","));
            if (!rows.isEmpty()) {
                lines.add("INSERT INTO " + name + " VALUES " + rows);
            }
        }
        return lines;
    }

    private static String sqlLiteral(Object value) {
        if (value instanceof String text) {
            return sqlLiteral(text.getBytes(StandardCharsets.UTF_8));
        }
        if (value instanceof Temporal || value instanceof Timestamp) {
            return "'" + value + "'";
        }
        return value instanceof byte[] bytes ? "X'" + HexFormat.of().formatHex(bytes) + "'" : String.valueOf(value);
    }

    private List<List<Object>> query(String sql) throws SQLException {
        try (Connection connection = backend.connect();
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            List<List<Object>> rows = new ArrayList<>();
            while (result.next()) {
                List<Object> row = new ArrayList<>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    row.add(result.getObject(i));
                }
                rows.add(row);
            }
            return rows;
        }
    }

    static List<Path> listFiles(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }

    private Class<?> releasedClass(String name) throws ClassNotFoundException {
        return releaseClassLoader.loadClass("io.quorate." + name);
    }

    /** @param target an object, or a class for a static method */
    private static Object invoke(Object target, String name, Object... arguments) throws ReflectiveOperationException {
        return Stream.of((target instanceof Class<?> type ? type : target.getClass()).getMethods())
                .filter(method -> method.getName().equals(name) && method.getParameterCount() == arguments.length)
                .filter(method -> arguments.length == 0 || method.getParameterTypes()[0].isInstance(arguments[0]))
                .findFirst()
                .orElseThrow()
                .invoke(target, arguments);
    }
}
