package io.quorate.adapters.mysql.simulated;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** An in-memory client socket. The server's reply is computed on the thread that flushes the request. */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // Which Socket methods are synchronized depends on the JDK.
final class SimulatedSocket extends Socket {

    private static final int HEADER_BYTES = 4;
    private static final int COM_QUERY = 3;

    private final SimulatedServer server;
    private final Replies replies = new Replies();
    private final Requests requests = new Requests();

    SimulatedSocket(SimulatedServer server) throws SocketException {
        super((SocketImpl) null);
        this.server = server;
        replies.set(new Reply(0).handshake(SimulatedServer.VERSION).bytes());
    }

    private Reply answer(byte[] packet) {
        int sequence = packet[HEADER_BYTES - 1];
        Reply reply = new Reply(sequence + 1);
        if (sequence != 0 || packet[HEADER_BYTES] != COM_QUERY) {
            return reply.result(List.of(), false);
        }
        int start = HEADER_BYTES + 1;
        String[] statements = new String(packet, start, packet.length - start, StandardCharsets.UTF_8).split(";");
        for (int i = 0; i < statements.length; i++) {
            reply.result(server.execute(statements[i].strip()), i + 1 < statements.length);
        }
        return reply;
    }

    @Override
    public InputStream getInputStream() {
        return replies;
    }

    @Override
    public OutputStream getOutputStream() {
        return requests;
    }

    @Override
    public SocketAddress getRemoteSocketAddress() {
        return InetSocketAddress.createUnresolved("simulated", SimulatedServer.PORT);
    }

    @Override
    public void shutdownInput() {
        close();
    }

    @Override
    public void shutdownOutput() {
        requests.reset();
    }

    @Override
    public void setSoTimeout(int timeout) {
        // Reads never block.
    }

    @Override
    public void close() {
        replies.set(new byte[0]);
    }

    private static final class Replies extends ByteArrayInputStream {
        Replies() {
            super(new byte[0]);
        }

        synchronized void set(byte[] bytes) {
            buf = bytes;
            pos = 0;
            count = bytes.length;
        }
    }

    /** A dead server sends nothing, so the next read finds the end of the stream. */
    private final class Requests extends ByteArrayOutputStream {
        @Override
        public void flush() {
            if (size() > HEADER_BYTES && server.isAlive()) {
                replies.set(answer(toByteArray()).bytes());
            }
            reset();
        }
    }
}
