package io.quorate.mysql.connection;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;

/** A socket that knows how long its reader has been waiting for the peer. */
final class TimedSocket extends Socket {

    private volatile long waitingSince;
    private volatile boolean isWaiting;

    /** Zero while nothing waits for the peer: time spent in this process is not the server's fault. */
    Duration silence() {
        return isWaiting ? Duration.ofNanos(System.nanoTime() - waitingSince) : Duration.ZERO;
    }

    @Override
    public void connect(SocketAddress endpoint, int timeout) throws IOException {
        timed(() -> {
            super.connect(endpoint, timeout);
            return 0;
        });
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return new FilterInputStream(super.getInputStream()) {
            @Override
            public int read() throws IOException {
                return timed(in::read);
            }

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                return timed(() -> in.read(buffer, offset, length));
            }
        };
    }

    private interface Wait {
        int run() throws IOException;
    }

    private int timed(Wait wait) throws IOException {
        waitingSince = System.nanoTime();
        isWaiting = true;
        try {
            return wait.run();
        } finally {
            isWaiting = false;
        }
    }
}
