package io.quorate.app.command;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.kv.KvAddresses;
import io.quorate.app.kv.KvOptions;
import io.quorate.app.kv.PeerCheck;
import io.quorate.app.node.Node;
import io.quorate.app.process.ErrorText;
import io.quorate.app.process.Folders;
import io.quorate.app.process.NodeMode;
import io.quorate.app.settings.Features;
import io.quorate.base.dns.DnsCache;
import io.quorate.config.Configuration;
import io.quorate.config.ConfigurationLoader;
import io.quorate.config.Finding;
import io.quorate.config.LoadResult;
import io.quorate.config.SecurityChecks;
import io.quorate.config.TlsFileChecks;
import io.quorate.config.keys.HttpSecurityKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code quorate kv}: runs a key-value node that monitors no servers. Accepts hraftd's options. */
@Command(
        name = "kv",
        aliases = "hraftd",
        mixinStandardHelpOptions = true,
        description = "Runs a node of a replicated key-value store; accepts hraftd's options.")
public final class KvCommand implements Callable<Integer> {

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call()
    private CommandSpec spec;

    @Mixin
    private KvOptions options = new KvOptions();

    @Override
    public Integer call() throws IOException {
        DnsCache.lowerTtls();
        options.requireStatedNetworkAddress();
        Configuration baseConfiguration = requireValid(load(options.configFiles()));
        List<String> joinAddresses = options.joinAddresses(new PeerCheck(baseConfiguration)::isInCluster);
        Path dataFolder = dataFolder();
        Configuration configuration =
                generateConfiguration(dataFolder, joinAddresses, baseConfiguration.get(HttpSecurityKeys.USE_SSL));
        List<Finding> securityFindings = SecurityChecks.ofKeyValueNode(configuration);
        securityFindings.forEach(spec.commandLine().getErr()::println);
        if (securityFindings.stream().anyMatch(Finding::isError)) {
            deleteIfTemporary(dataFolder);
            return 1;
        }
        TlsFileChecks.checkAtStartup(configuration).forEach(spec.commandLine().getErr()::println);
        try {
            ListenerCheck.requireFree(configuration);
        } catch (IOException e) {
            deleteIfTemporary(dataFolder);
            throw e;
        }
        Node node = Node.start(configuration, NodeMode.KEY_VALUE_ONLY);
        NodeProcess process = NodeProcess.install(node, () -> deleteIfTemporary(dataFolder));
        PeersFileUpdater.start(node, options.folder());
        return process.awaitExit(spec.commandLine().getErr());
    }

    private Path dataFolder() throws IOException {
        Files.createDirectories(options.folder());
        if (!options.isInMemory()) {
            return options.folder();
        }
        spec.commandLine()
                .getErr()
                .println("warning: --rmem=true: the Raft log and vote are lost when this node stops, and"
                        + " all keys are lost when all nodes stop; leave that option out to keep them");
        // The other nodes treat a node that restarts with an empty folder as a new node, and admit it again.
        return Files.createTempDirectory("quorate-kv");
    }

    /**
     * Call only after the node has stopped, because a stopping node still writes to its Raft log while it transfers
     * leadership.
     */
    private void deleteIfTemporary(Path dataFolder) {
        if (!options.isInMemory()) {
            return;
        }
        try {
            Folders.delete(dataFolder);
        } catch (IOException e) {
            spec.commandLine().getErr().println("quorate: could not delete " + dataFolder + ": " + ErrorText.of(e));
        }
    }

    private Configuration generateConfiguration(Path dataFolder, List<String> joinAddresses, boolean usesTls)
            throws IOException {
        KvAddresses addresses = options.addresses();
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("BackendDB", "sqlite");
        values.put("SQLite3DataFile", dataFolder.resolve("quorate.db").toString());
        values.put("RaftEnabled", true);
        values.put("RaftDataDir", dataFolder.toString());
        values.put("NodeId", addresses.nodeId());
        values.put("RaftBind", addresses.raft());
        values.put("HTTPAdvertise", (usesTls ? "https://" : "http://") + addresses.reachableHttp());
        values.put("ListenAddress", addresses.listen());
        values.put("RaftJoin", joinAddresses);
        Path file = dataFolder.resolve(KvOptions.GENERATED_CONFIG);
        Files.writeString(
                file, new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(values));
        LoadResult result = load(
                Stream.concat(options.configFiles().stream(), Stream.of(file)).toList());
        result.warnings().forEach(spec.commandLine().getErr()::println);
        return requireValid(result);
    }

    private static LoadResult load(List<Path> files) {
        return new ConfigurationLoader(Features.configEnvironment()).load(files);
    }

    private static Configuration requireValid(LoadResult result) {
        return result.configuration()
                .orElseThrow(() -> new IllegalArgumentException(result.errors().toString()));
    }
}
