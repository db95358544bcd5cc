package io.quorate.consensus.journal.mysql;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import jdk.net.ExtendedSocketOptions;

/** A socket that lets other threads see how long it has been waiting for the server. */
final class BackendSocket extends Socket {

    /**
     * A large write is split into parts of this size, so that a slow write that is making progress does not look like
     * one long wait.
     */
    private static final int MAX_WRITE_BYTES = 65_536;

    private static final Map<SocketOption<Integer>, Integer> FREQUENT_KEEPALIVES = Map.of(
            ExtendedSocketOptions.TCP_KEEPIDLE, 1,
            ExtendedSocketOptions.TCP_KEEPINTERVAL, 1,
            ExtendedSocketOptions.TCP_KEEPCOUNT, 10);

    private final Map<SocketOption<Integer>, Integer> originalKeepaliveOptions = new HashMap<>();
    private volatile OptionalLong waitingSince = OptionalLong.empty();
    private volatile boolean hasLoggedOut;

    /** Call before the driver sends {@code COM_QUIT}. */
    void markLoggedOut() {
        hasLoggedOut = !isClosed() || hasLoggedOut;
    }

    boolean hasLoggedOut() {
        return hasLoggedOut;
    }

    /** The {@link System#nanoTime} at which the current read or write began. */
    OptionalLong waitingSince() {
        return waitingSince;
    }

    /**
     * Sends frequent TCP keepalives, so that a read without a timeout fails when the server's host disappears. If the
     * server is only paused, its kernel still answers them and the read keeps waiting.
     */
    void startFrequentKeepalives() throws IOException {
        for (Map.Entry<SocketOption<Integer>, Integer> option : FREQUENT_KEEPALIVES.entrySet()) {
            if (supportedOptions().contains(option.getKey())) {
                originalKeepaliveOptions.put(option.getKey(), getOption(option.getKey()));
                setOption(option.getKey(), option.getValue());
            }
        }
    }

    void stopFrequentKeepalives() throws IOException {
        for (Map.Entry<SocketOption<Integer>, Integer> option : originalKeepaliveOptions.entrySet()) {
            setOption(option.getKey(), option.getValue());
        }
    }

    /** Closes the socket, which fails the read or write that waits on it. */
    void abort() {
        try {
            close();
        } catch (IOException e) {
            // The descriptor is released either way.
        }
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return new FilterInputStream(super.getInputStream()) {
            @Override
            public int read() throws IOException {
                byte[] singleByte = new byte[1];
                return read(singleByte, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(singleByte[0]);
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                waitingSince = OptionalLong.of(System.nanoTime());
                try {
                    return in.read(bytes, offset, length);
                } catch (SocketTimeoutException e) {
                    // Close the socket now. The driver closes the connection next, and with TLS that would wait for
                    // another timeout.
                    abort();
                    throw e;
                } finally {
                    waitingSince = OptionalLong.empty();
                }
            }
        };
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        return new FilterOutputStream(super.getOutputStream()) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                try {
                    for (int writtenBytes = 0; writtenBytes < length; writtenBytes += MAX_WRITE_BYTES) {
                        waitingSince = OptionalLong.of(System.nanoTime());
                        out.write(bytes, offset + writtenBytes, Math.min(MAX_WRITE_BYTES, length - writtenBytes));
                    }
                } finally {
                    waitingSince = OptionalLong.empty();
                }
            }
        };
    }
}
