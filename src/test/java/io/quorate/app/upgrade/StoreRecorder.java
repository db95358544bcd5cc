package io.quorate.app.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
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
import java.nio.file.StandardOpenOption;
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
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates the archive of each {@link ReleasedStore} that does not have one yet. It starts a node from the released
 * jars, then performs metadata changes, a failover, a snapshot, a second failover and further changes. A
 * store of format 6 or later also gets jobs, API tokens and permanent rules on both sides of the snapshot, and then a copy.
 *
 * <p>Argument: the {@code target} directory of the released build.
 */
public final class StoreRecorder {

    /** This version has no clone plugin. */
    private static final ServerDistribution COPIED_BY_HOOKS = ServerDistribution.MYSQL_8_0_12;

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
                try (SandboxTopology servers =
                        TestServers.topology(distributionFor(store)).replicas(2).start()) {
                    recorder.record(store, servers);
                }
            }
        }
        recorder.backend.close();
    }

    private static ServerDistribution distributionFor(ReleasedStore store) {
        if (store.isLossless()) {
            return ServerDistribution.MARIADB_11_4;
        }
        return store.hasWorkInProgress() ? COPIED_BY_HOOKS : ServerDistribution.MYSQL_8_0;
    }

    private void record(ReleasedStore store, SandboxTopology servers) throws Exception {
        Path folder = Files.createTempDirectory("store");
        Path configurationFile = store.configure(folder, Optional.of(backend));
        Thread.currentThread().setContextClassLoader(releaseClassLoader);
        Class.forName("org.sqlite.JDBC", true, releaseClassLoader);
        Class.forName("com.mysql.cj.jdbc.Driver", true, releaseClassLoader);
        Object configuration = load(configurationFile);
        Object readModel;
        try (AutoCloseable node = (AutoCloseable) invoke(releasedClass("app.node.Node"), "start", configuration)) {
            InetSocketAddress address = (InetSocketAddress) invoke(node, "awaitAddress");
            populate(store, address, servers, folder.resolve("data").resolve(ReleasedStore.TOKENS_FILE));
            Optional<Path> missingBackup = store.backup().filter(Files::notExists);
            if (missingBackup.isPresent()) {
                Files.write(missingBackup.get(), ReleasedStore.download(address, "GET", "/api/v2/backup", ""));
            }
            readModel = invoke(node, "readModel");
        }
        if (store.hasWorkInProgress()) {
            readModel = reopen(configurationFile);
        }
        Path dataDirectory = folder.resolve("data");
        Files.write(dataDirectory.resolve(ReleasedStore.STATE_FILE), (byte[])
                invoke(releasedClass("consensus.statemachine.StateCodec"), "encode", invoke(readModel, "state")));
        if (store.isMysql()) {
            Files.write(dataDirectory.resolve(ReleasedStore.DUMP_FILE), dump(store.schema()));
        }
        try (FileSystem zip = FileSystems.newFileSystem(store.archive(), Map.of("create", true))) {
            for (Path entry : listFiles(dataDirectory)) {
                Files.copy(entry, zip.getPath(entry.getFileName().toString()));
            }
        }
    }

    private Object load(Path configurationFile) throws ReflectiveOperationException {
        // The class of the constructor's parameter has another name in older builds.
        Constructor<?> newLoader = releasedClass("config.ConfigurationLoader").getConstructors()[0];
        Object environment;
        try {
            environment = invoke(releasedClass("app.settings.Features"), "configEnvironment");
        } catch (ClassNotFoundException olderBuild) {
            environment = invoke(newLoader.getParameterTypes()[0], "ofProcess");
        }
        Object loader = newLoader.newInstance(environment);
        return invoke(invoke(invoke(loader, "load", configurationFile), "configuration"), "orElseThrow");
    }

    /**
     * A node that is stopped during a copy can log an entry that it no longer applies. So the released build opens the
     * store once more, and the expected state is the one that it then finds. Returns the stopped node's read model.
     */
    private Object reopen(Path configurationFile) throws Exception {
        ObjectNode settings = (ObjectNode) new ObjectMapper().readTree(configurationFile.toFile());
        Files.writeString(
                configurationFile, settings.put("AuditToBackendDB", false).toString());
        Object mode = invoke(releasedClass("app.process.NodeMode"), "valueOf", "KEY_VALUE_ONLY");
        try (AutoCloseable node =
                (AutoCloseable) invoke(releasedClass("app.node.Node"), "start", load(configurationFile), mode)) {
            InetSocketAddress address = (InetSocketAddress) invoke(node, "awaitAddress");
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> ReleasedStore.send(address, "POST", "/hraftd/key", "{\"reopened\": \"1\"}"));
            return invoke(node, "readModel");
        }
    }

    private static void populate(ReleasedStore store, InetSocketAddress node, SandboxTopology servers, Path tokens)
            throws Exception {
        String primary = "127.0.0.1/" + servers.primary().port();
        String replica = "127.0.0.1/" + servers.replicas().get(0).port();
        String cluster = servers.primary().key().toString();
        String survivingReplica = "127.0.0.1/" + servers.replicas().get(1).port();
        if (store.isLossless()) {
            // Without a transaction, the tag lossless-until would name no GTIDs.
            servers.primary().execute("CREATE DATABASE shop");
        }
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
        if (store.hasWorkInProgress()) {
            long job = addWork(node, servers.replicas().get(0), "prefer", tokens);
            ReleasedStore.send(node, "POST", "/api/v2/jobs/" + job + "/cancel", "");
            awaitJob(node, job, "cancelled");
        }
        failOver(store, node, servers.primary(), 1);
        // Without Raft, a node takes a snapshot every 1,000 changes.
        for (int i = 0; i < (store.isRaft() ? 3 : 1000); i++) {
            ReleasedStore.send(node, "POST", "/hraftd/key", "{\"counter\": \"" + i + "\"}");
        }
        if (store.isRaft()) {
            sendCommands(node, "raft-snapshot");
        }
        sendCommands(node, "ack-all-recoveries?comment=seen");
        setPolicy(node, "shop", "\"recoverPrimary\": \"true\", \"neverPromote\": \"^backup\"");
        if (store.hasWorkInProgress()) {
            addWork(node, servers.replicas().get(1), "prefer_not", tokens);
        }
        failOver(store, node, servers.replicas().get(0), 2);
        if (store.hasWorkInProgress()) {
            startCopy(node, distributionFor(store));
        }
        sendCommands(
                node,
                "begin-downtime/" + survivingReplica + "/dba/upgrade/1h",
                "begin-maintenance/" + survivingReplica + "/dba/upgrade",
                "register-hostname-unresolve/" + survivingReplica + "/localhost",
                "disable-global-recoveries");
        ReleasedStore.send(node, "POST", "/hraftd/key", "{\"last\": \"größe\"}");
    }

    /** Adds an API token, a permanent rule, and a job that stops at its first step. Returns the job's ID. */
    private static long addWork(InetSocketAddress node, SandboxServer replica, String rule, Path tokens)
            throws Exception {
        JsonNode token = post(node, "tokens", "{'name': 'ci', 'role': 'operator', 'expiresInSeconds': 315360000}");
        Files.writeString(
                tokens, token.path("token").asText() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        post(
                node,
                "declaration",
                "{'file': 'fleet.yaml', 'text': 'clusters: [{servers: {%s: {promotionRule: %s}}}]'}"
                        .formatted(replica.key(), rule));
        String request =
                "{'kind': 'takeover', 'clusters': ['shop'], 'parameters': {'target': '" + replica.key() + "'}}";
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(
                        () -> assertThat(post(node, "jobs?dryRun=true", request).toString())
                                .contains("\"canStart\":true"));
        long job = post(node, "jobs", request).path("id").asLong();
        awaitJob(node, job, "stopped");
        return job;
    }

    private static void awaitJob(InetSocketAddress node, long job, String state) {
        await().atMost(Duration.ofSeconds(60))
                .until(() -> readJson(node, "/api/v2/jobs/" + job)
                        .path("state")
                        .asText()
                        .equals(state));
    }

    /** The request ends only when the node shuts down. The new server runs until the recorder exits. */
    private static void startCopy(InetSocketAddress node, ServerDistribution distribution) {
        SandboxServer empty = TestServers.sandbox().start(distribution);
        empty.execute("SET GLOBAL " + (distribution.isMariaDb() ? "read_only" : "super_read_only") + " = ON");
        String path = "add-replica/shop/127.0.0.1/" + empty.port() + "?erase=true&bandwidth=7";
        sendCommands(node, "discover/127.0.0.1/" + empty.port(), path + "&dryRun=true");
        Thread request = new Thread(new FutureTask<>(() -> ReleasedStore.send(node, "GET", "/api/" + path, "")));
        request.setDaemon(true);
        request.start();
        await().atMost(Duration.ofSeconds(60))
                .until(() -> readJson(node, "/api/v2/instances/" + empty.key() + "/copy")
                        .at("/copy/phase")
                        .asText()
                        .equals("hooks"));
    }

    /** @param body JSON with single quotes */
    private static JsonNode post(InetSocketAddress node, String path, String body) throws Exception {
        return new ObjectMapper()
                .readTree(ReleasedStore.send(node, "POST", "/api/v2/" + path, body.replace('\'', '"')));
    }

    private static void setPolicy(InetSocketAddress node, String cluster, String settings) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> ReleasedStore.send(
                        node, "PUT", "/api/v2/clusters/" + cluster + "/policy", "{\"settings\": {" + settings + "}}"));
    }

    /** Kills the primary once the node is ready to replace it ({@code isRepaired}), and waits for the recovery. */
    private static void failOver(
            ReleasedStore store, InetSocketAddress node, SandboxServer primary, int expectedRecoveries) {
        await().atMost(Duration.ofSeconds(60))
                .during(Duration.ofSeconds(store.isLossless() ? 3 : 0))
                .until(() -> !store.isLossless()
                        || readJson(node, "/api/tags/127.0.0.1/" + primary.port())
                                .toString()
                                .contains("acknowledgers=count:1"));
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
        return ReleasedClasses.load(releaseClassLoader, "io.quorate." + name);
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
