package io.quorate.setup;

import io.quorate.config.ConfigEnvironment;
import io.quorate.config.Configuration;
import io.quorate.config.ConfigurationLoader;
import io.quorate.config.Finding;
import io.quorate.config.LoadResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The layout of the folder that {@code quorate init} writes. A node's folder mirrors that node's {@code /etc}. */
public record SetupFolder(Path root, ConfigEnvironment environment) {

    public static final String DEFAULT_NAME = "quorate-setup";

    static final String NODE_CERTIFICATE = "node.crt";
    static final String NODE_KEY = "node.key";
    static final String AUTHORITY_CERTIFICATE = "ca.crt";

    private static final String CONFIGURATION = "quorate.conf.json";

    SetupFolder withRoot(Path otherRoot) {
        return new SetupFolder(otherRoot, environment);
    }

    Path authorityCertificate() {
        return root.resolve(AUTHORITY_CERTIFICATE);
    }

    Path authorityKey() {
        return root.resolve("ca.key");
    }

    /** Shell variables with the nodes' addresses and the first admin's login. */
    public Path adminEnvironment() {
        return root.resolve("admin.env");
    }

    /** The folder for the MySQL servers' option files. */
    public Path optionFiles() {
        return root.resolve("servers");
    }

    public Path proxyFiles(String host) {
        return root.resolve("proxies").resolve(host);
    }

    /** The hosts that have a folder of {@link #proxyFiles}. */
    List<String> proxies() throws IOException {
        Path parent = root.resolve("proxies");
        try (Stream<Path> folders = Files.isDirectory(parent) ? Files.list(parent) : Stream.empty()) {
            return folders.map(folder -> String.valueOf(folder.getFileName()))
                    .sorted()
                    .toList();
        }
    }

    Path backups() {
        return root.resolve("replaced");
    }

    public Path node(String node) {
        return root.resolve("nodes").resolve(node);
    }

    Path configuration(String node) {
        return node(node).resolve(CONFIGURATION);
    }

    /** The folder that becomes {@code /etc/quorate}. */
    Path nodeFiles(String node) {
        return node(node).resolve("quorate");
    }

    public boolean exists() {
        return Files.isDirectory(root.resolve("nodes"));
    }

    /**
     * The nodes' names, sorted.
     *
     * @throws IllegalArgumentException if there is no node
     */
    public List<String> nodes() {
        try (Stream<Path> folders = exists() ? Files.list(root.resolve("nodes")) : Stream.empty()) {
            List<String> nodes = folders.filter(folder -> Files.exists(folder.resolve(CONFIGURATION)))
                    .map(folder -> String.valueOf(folder.getFileName()))
                    .sorted()
                    .toList();
            if (nodes.isEmpty()) {
                throw new IllegalArgumentException(root + " is not a readable folder of quorate init."
                        + " Run quorate init first, or name its folder with --setup");
            }
            return nodes;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + root, e);
        }
    }

    /** @throws IllegalArgumentException with the errors, if the node could not load its configuration */
    Configuration requireValid(String node) {
        LoadResult result = load(node);
        return result.configuration()
                .orElseThrow(() -> new IllegalArgumentException("nothing was written, because the configuration of "
                        + node + " is invalid: "
                        + result.errors().stream().map(Finding::message).collect(Collectors.joining("; "))));
    }

    /** Loads the configuration as the node would after its folder has been copied to {@code /etc}. */
    public LoadResult load(String node) {
        return new ConfigurationLoader(environment.withSystemDirectory(node(node))).load(configuration(node));
    }
}
