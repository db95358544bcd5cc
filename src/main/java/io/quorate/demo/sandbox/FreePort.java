package io.quorate.demo.sandbox;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Allocates loopback TCP ports for servers that are about to start. A port is never allocated twice, even across
 * concurrent processes, so it stays reserved before the server listens and while the server is down. All ports are
 * below the ephemeral range, so that an outgoing connection cannot occupy the port of a stopped server.
 */
public final class FreePort {

    private static final int FIRST_PORT = 12_000;
    private static final int PORT_LIMIT = 32_000;
    private static final int ATTEMPTS = 1_000;

    /**
     * An empty file shared by all processes of this user. A process reserves a port by locking the byte at that offset.
     * The operating system releases the locks when the process exits for any reason.
     */
    private static final String LOCK_FILE = "ports.lock";

    private static final Set<Integer> ALLOCATED = new HashSet<>();

    private static @Nullable FileChannel lockFile;

    private FreePort() {}

    /**
     * Reserves a port that is not in use. Thread-safe.
     *
     * @throws SandboxException if no free port is found
     */
    public static synchronized int allocate() {
        for (int i = 0; i < ATTEMPTS; i++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, PORT_LIMIT);
            if (reserve(port) && isFree(port)) {
                return port;
            }
        }
        throw new SandboxException("No free port found between " + FIRST_PORT + " and " + PORT_LIMIT + " on 127.0.0.1");
    }

    private static boolean reserve(int port) {
        try {
            return ALLOCATED.add(port) && lockFile().tryLock(port, 1, false) != null;
        } catch (IOException e) {
            // The lock file is unwritable, so use the port without a lock. No reservation is violated, because
            // the other processes of this user cannot lock the file either.
            return true;
        }
    }

    private static FileChannel lockFile() throws IOException {
        FileChannel channel = lockFile;
        if (channel == null) {
            Path folder = Files.createDirectories(SandboxFolders.standard().cache());
            channel = FileChannel.open(folder.resolve(LOCK_FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            lockFile = channel;
        }
        return channel;
    }

    /** Binds without listening: a process that another thread is starting holds a copy of the socket until its exec. */
    private static boolean isFree(int port) {
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException portInUse) {
            return false;
        }
    }
}
