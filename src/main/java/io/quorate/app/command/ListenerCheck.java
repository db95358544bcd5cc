package io.quorate.app.command;

import io.quorate.app.settings.HttpSettingsMapper;
import io.quorate.app.settings.MonitoringSettingsMapper;
import io.quorate.app.settings.RaftSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.consensus.raft.actor.RaftNodeSettings;
import io.quorate.http.HttpSettings;
import io.quorate.jmx.RemoteJmx;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks before start-up that the node's ports are free, by binding and releasing each port. Without this check a
 * conflict would be detected late: the node binds its HTTP port last, after it has opened its store and begun to probe
 * servers.
 */
final class ListenerCheck {

    /**
     * The sockets stay open until all ports have been checked, so that the check also fails if two settings use the
     * same port.
     */
    private final List<ServerSocket> boundSockets = new ArrayList<>();

    private ListenerCheck() {}

    /** @throws IOException naming the setting whose address cannot be used */
    static void requireFree(Configuration configuration) throws IOException {
        ListenerCheck check = new ListenerCheck();
        try {
            check.bindAll(configuration);
        } finally {
            for (ServerSocket socket : check.boundSockets) {
                socket.close();
            }
        }
    }

    private void bindAll(Configuration configuration) throws IOException {
        Optional<String> socket = configuration.optionalText(ProcessKeys.LISTEN_SOCKET);
        if (socket.isPresent()) {
            requireUnused(Path.of(socket.get()));
        } else {
            HttpSettings http = HttpSettingsMapper.settings(configuration);
            bind("ListenAddress", http.listenHost(), http.listenPort());
        }
        if (RaftSettingsMapper.isRaftMode(configuration)) {
            RaftNodeSettings raft = RaftSettingsMapper.settings(configuration);
            bind("RaftBind", raft.bindHost(), raft.bindPort());
        }
        Optional<RemoteJmx.Listener> jmx = MonitoringSettingsMapper.remoteJmx(configuration);
        if (jmx.isPresent()) {
            bind("JmxListenAddress", jmx.get().host(), jmx.get().port());
        }
    }

    private void bind(String settingName, String host, int port) throws IOException {
        ServerSocket socket = new ServerSocket();
        boundSockets.add(socket);
        try {
            socket.bind(host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port));
        } catch (IOException e) {
            throw new IOException("cannot listen on " + host + ":" + port + " (" + settingName + "): " + e.getMessage()
                    + ". Choose a free port on an address of this host, or stop the process that uses the port");
        }
    }

    private static void requireUnused(Path socket) throws IOException {
        String prefix = "cannot listen on " + socket + " (ListenSocket): ";
        if (isListening(socket)) {
            throw new IOException(prefix + "another process listens there. Stop it, or choose another path");
        }
        if (Files.isRegularFile(socket) || Files.isDirectory(socket)) {
            throw new IOException(prefix + "it exists and is not a socket. Choose another path");
        }
        Path directory = socket.toAbsolutePath().getParent();
        if (directory != null && Files.exists(directory) && !Files.isWritable(directory)) {
            throw new IOException(
                    prefix + "its directory is not writable. Fix the permissions, or choose another path");
        }
    }

    private static boolean isListening(Path socket) {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return channel.isConnected();
        } catch (IOException missingOrStale) {
            return false;
        }
    }
}
