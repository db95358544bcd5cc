package io.quorate.app;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.node.Node;
import io.quorate.app.process.Folders;
import io.quorate.app.process.NodeMode;
import io.quorate.app.settings.Features;
import io.quorate.config.Configuration;
import io.quorate.config.ConfigurationLoader;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.LoadResult;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.demo.sandbox.ClientAddress;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An in-process node on SQLite in a temporary directory. It has a minimal configuration: the defaults, the given
 * seeds, and automatic recovery of all clusters. Closing the node deletes the directory.
 */
public final class LocalNode implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path folder;
    private final Map<String, Object> settings = new TreeMap<>();
    private Node node;

    private LocalNode(Path folder, Map<String, ?> overrides) throws IOException {
        this.folder = folder;
        settings.put("BackendDB", "sqlite");
        settings.put("SQLite3DataFile", folder.resolve("quorate.db").toString());
        settings.put("ListenAddress", "127.0.0.1:0");
        settings.put("MySQLTopologyUser", "quorate");
        settings.put("MySQLTopologyPassword", "quorate");
        settings.put("MySQLTopologyBindAddress", ClientAddress.forNodes());
        settings.put("MySQLHostnameResolveMethod", "none");
        settings.put("RecoverMasterClusterFilters", List.of("*"));
        settings.putAll(overrides);
        this.node = start();
    }

    /** Starts a node with these discovery seeds. */
    public static LocalNode withSeeds(List<InstanceKey> seeds) {
        return withSeeds(seeds, Map.of());
    }

    /**
     * Starts a node with these discovery seeds and additional configuration keys. The values are serialized as JSON.
     */
    public static LocalNode withSeeds(List<InstanceKey> seeds, Map<String, ?> overrides) {
        Map<String, Object> settingsWithSeeds = new TreeMap<>(overrides);
        settingsWithSeeds.put(
                "DiscoverySeeds", seeds.stream().map(InstanceKey::toString).toList());
        try {
            return new LocalNode(Files.createTempDirectory("quorate-node"), settingsWithSeeds);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path configFile() {
        return folder.resolve("quorate.conf.json");
    }

    private LoadResult loadConfiguration() {
        return new ConfigurationLoader(Features.configEnvironment()).load(configFile());
    }

    private Node start() throws IOException {
        JSON.writeValue(configFile().toFile(), settings);
        LoadResult result = loadConfiguration();
        Configuration configuration = result.configuration()
                .orElseThrow(() -> new IllegalArgumentException(result.errors().toString()));
        return Node.start(
                new LiveConfiguration(configuration, this::loadConfiguration, Features.configEnvironment()),
                NodeMode.ALL);
    }

    /** Writes these settings to the configuration file. They take effect at the next reload or restart. */
    public void editConfiguration(Map<String, ?> changedSettings) throws IOException {
        settings.putAll(changedSettings);
        JSON.writeValue(configFile().toFile(), settings);
    }

    /** Reloads the configuration, as SIGHUP does. */
    public void reload() {
        node.reload();
    }

    public ReadModel readModel() {
        return node.readModel();
    }

    /** A client for the node's HTTP API. */
    public OperatorClient operator() {
        return new OperatorClient(node.awaitAddress());
    }

    /** Waits until the node has stopped. Returns the failure that stopped it, or empty after a requested stop. */
    public Optional<String> awaitTermination() {
        return node.awaitTermination();
    }

    /** Restarts the node on the same database, without discovery seeds. */
    public void restart() {
        restart(Map.of());
    }

    /** Restarts the node on the same database, with these changed settings and without discovery seeds. */
    public void restart(Map<String, ?> changedSettings) {
        node.close();
        settings.putAll(changedSettings);
        settings.remove("DiscoverySeeds");
        try {
            node = start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        node.close();
        try {
            Folders.delete(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
