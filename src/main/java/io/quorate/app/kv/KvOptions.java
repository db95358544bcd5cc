package io.quorate.app.kv;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The command-line options of {@code quorate kv}. They are those of hraftd, and may start with one dash or two. */
public final class KvOptions {

    /** The configuration file that is generated from the options, in the folder of the Raft log. */
    public static final String GENERATED_CONFIG = "kv.conf.json";

    @Option(
            names = {"-rmem", "--rmem"},
            arity = "0..1",
            defaultValue = "false",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Keep the Raft state in memory only, so all keys are lost when all nodes stop. Default: ${DEFAULT-VALUE}.")
    private boolean inMemory;

    @Option(
            names = {"-haddr", "--haddr"},
            paramLabel = "HOST:PORT",
            description = "HTTP address. Default: 127.0.0.1:11000, or the --raddr host and port minus 1000.")
    private Optional<String> http = Optional.empty();

    @Option(
            names = {"-raddr", "--raddr"},
            paramLabel = "HOST:PORT",
            description = "Raft address. Default: the --haddr host, with the --haddr port plus 1000.")
    private Optional<String> raft = Optional.empty();

    @Option(
            names = {"-rdir", "--rdir"},
            paramLabel = "FOLDER",
            description = "Folder for the Raft log and peers.json. Default: ~/.hraftd/<node>.")
    private Optional<Path> folder = Optional.empty();

    @Option(
            names = {"-rjoin", "--rjoin"},
            paramLabel = "HOST:PORT,…",
            description = "HTTP addresses of nodes to join. Default: start a new Raft cluster.")
    private String joinAddresses = "";

    @Option(
            names = {"-iface", "--iface"},
            paramLabel = "NAME",
            description = "Network interface from which to take this node's address.")
    private Optional<String> networkInterface = Optional.empty();

    @Option(
            names = {"-hadv", "--hadv", "-radv", "--radv"},
            hidden = true,
            description = "Ignored, as in hraftd.")
    private List<String> unusedAddresses = List.of();

    @Option(
            names = {"-config", "--config"},
            paramLabel = "FILE",
            description = "Configuration file (JSON) with settings for authentication, TLS, auditing or limits.")
    private List<Path> configFiles = List.of();

    public List<Path> configFiles() {
        return configFiles;
    }

    /** Whether the Raft log is deleted when the node stops. */
    public boolean isInMemory() {
        return inMemory;
    }

    public String localAddress() {
        return LocalAddress.of(networkInterface);
    }

    /** @throws IllegalArgumentException if other hosts must reach this node, and no option gives it an address */
    public void requireStatedNetworkAddress() throws IOException {
        if (http.isPresent() || raft.isPresent()) {
            return;
        }
        boolean joinsOtherHost = Arrays.stream(joinAddresses.split(",", -1))
                .map(String::strip)
                .anyMatch(entry -> !entry.isEmpty() && !entry.startsWith(":") && !KvAddresses.isLoopback(entry));
        if (joinsOtherHost
                || networkInterface.isPresent()
                || !KvAddresses.isLoopback(addresses().raft())) {
            throw new IllegalArgumentException("without --haddr the node listens only on loopback, but --rjoin, --iface"
                    + " or its stored ID needs a network address; add --haddr :11000");
        }
    }

    public KvAddresses addresses() throws IOException {
        return addresses(localAddress());
    }

    /**
     * Returns the addresses from the options. Quorate's first release wrote node IDs in a different format. If an
     * existing Raft log or {@code peers.json} uses that format, it is kept, because Raft identifies members by ID.
     */
    KvAddresses addresses(String localAddress) throws IOException {
        KvAddresses configuredAddresses = KvAddresses.of(http, raft, localAddress);
        KvAddresses legacyAddresses = configuredAddresses.withLegacyIdentity(localAddress);
        if (legacyAddresses.equals(configuredAddresses)) {
            return configuredAddresses;
        }
        Path generatedConfig = folderOf(legacyAddresses).resolve(GENERATED_CONFIG);
        boolean hasLegacyLog = !inMemory
                && Files.exists(generatedConfig)
                && Files.readString(generatedConfig).contains('"' + legacyAddresses.nodeId() + '"');
        List<String> peers = new PeersFile(folderOf(legacyAddresses)).read();
        return hasLegacyLog || (peers.size() > 1 && peers.contains(legacyAddresses.nodeId()))
                ? legacyAddresses
                : configuredAddresses;
    }

    /** The folder of the Raft log and {@code peers.json}. */
    public Path folder() throws IOException {
        return folderOf(addresses());
    }

    private Path folderOf(KvAddresses addresses) {
        return folder.orElseGet(() -> Path.of(System.getProperty("user.home"), ".hraftd")
                        .resolve(addresses.nodeId().replace(',', '_').replace(':', '_')))
                .toAbsolutePath();
    }

    /**
     * The HTTP addresses to send join requests to; empty to start a new Raft cluster. If {@code --rjoin} is absent or
     * lists this node first, returns those former peers from {@code peers.json} that are still in a Raft cluster.
     */
    public List<String> joinAddresses(Predicate<String> isInCluster) throws IOException {
        KvAddresses addresses = addresses();
        String localAddress = localAddress();
        List<String> joinEntries = Arrays.stream(joinAddresses.split(","))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .toList();
        if (!joinEntries.isEmpty() && !addresses.isSelf(joinEntries.get(0), localAddress)) {
            List<String> members = joinEntries.stream()
                    // A node on this machine listens on the machine's address, or only on loopback.
                    .flatMap(entry -> Stream.of(addresses.localHost(localAddress), "127.0.0.1")
                            .map(host -> KvAddresses.withDefaultHost(entry, host)))
                    .distinct()
                    .toList();
            if (hasClusterOfItsOwn(addresses) && members.stream().anyMatch(isInCluster)) {
                throw new IllegalArgumentException(folder() + " holds a store whose only member is this node, so the"
                        + " node cannot join another one. To keep its keys, leave out --rjoin. To join, delete that"
                        + " folder or name another with --rdir");
            }
            return members;
        }
        return new PeersFile(folder())
                .read().stream()
                        .map(PeersFile::httpAddressOf)
                        .filter(peer -> !peer.equals(addresses.http()))
                        .flatMap(peer -> Stream.of(
                                peer,
                                peer.startsWith(localAddress + ":")
                                        ? addresses.localHost(localAddress) + peer.substring(localAddress.length())
                                        : peer))
                        .distinct()
                        .filter(isInCluster)
                        .toList();
    }

    /** Such a node would ignore {@code --rjoin}, and accept writes that the other cluster never sees. */
    private boolean hasClusterOfItsOwn(KvAddresses addresses) throws IOException {
        return !inMemory
                && Files.exists(folder().resolve(GENERATED_CONFIG))
                && new PeersFile(folder()).read().equals(List.of(addresses.nodeId()));
    }
}
