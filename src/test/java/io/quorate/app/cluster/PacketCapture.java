package io.quorate.app.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/** Records the packets on the peer links of hosts of a {@link NamespaceNetwork}, from inside their namespaces. */
final class PacketCapture implements AutoCloseable {

    private final List<Process> processes = new ArrayList<>();
    private final List<Path> files = new ArrayList<>();

    /** Returns once the host's packets are being recorded. */
    void add(NodeHost host, Path folder) throws IOException {
        Path file = folder.resolve(host.peerAddress() + ".pcap");
        Path log = folder.resolve(host.peerAddress() + ".tcpdump");
        List<String> command = new ArrayList<>(host.commandPrefix());
        command.addAll(
                List.of("tcpdump", "-n", "-i", "eth0", "-Z", "root", "-B", "32768", "-U", "-w", file.toString()));
        processes.add(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start());
        files.add(file);
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> Files.readString(log).contains("listening on"));
    }

    /** Those of the texts that occur in the packets so far. */
    List<String> find(List<String> texts) throws IOException {
        StringBuilder packets = new StringBuilder();
        for (Path file : files) {
            packets.append(Files.readString(file, StandardCharsets.ISO_8859_1));
        }
        return texts.stream().filter(text -> packets.indexOf(text) >= 0).toList();
    }

    @Override
    public void close() {
        processes.forEach(Process::destroy);
    }
}
