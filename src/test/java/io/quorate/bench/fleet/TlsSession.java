package io.quorate.bench.fleet;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/** The server's side of one TLS connection of the {@link Simulator}. All sessions share buffers, and one thread. */
final class TlsSession {

    private static final ByteBuffer RECORDS = ByteBuffer.allocate(1 << 18);
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final SSLEngine engine;
    private byte[] partialRecord = new byte[0];

    TlsSession(SSLContext context) {
        engine = context.createSSLEngine();
        engine.setUseClientMode(false);
    }

    /** Appends the decrypted bytes to {@code plain}, and returns the handshake's records that must be sent. */
    ByteBuffer decrypt(ByteBuffer received, ByteBuffer plain) throws SSLException {
        ByteBuffer input = ByteBuffer.allocate(partialRecord.length + received.remaining())
                .put(partialRecord)
                .put(received)
                .flip();
        RECORDS.clear();
        SSLEngineResult.Status status = SSLEngineResult.Status.OK;
        while (status == SSLEngineResult.Status.OK) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> engine.getDelegatedTask().run();
                case NEED_WRAP -> status = engine.wrap(NOTHING, RECORDS).getStatus();
                default -> status = engine.unwrap(input, plain).getStatus();
            }
        }
        partialRecord = new byte[input.remaining()];
        input.get(partialRecord);
        return RECORDS.flip();
    }

    ByteBuffer encrypt(ByteBuffer plain) throws SSLException {
        RECORDS.clear();
        while (plain.hasRemaining()) {
            if (engine.wrap(plain, RECORDS).getStatus() != SSLEngineResult.Status.OK) {
                throw new SSLException("the connection is closed");
            }
        }
        return RECORDS.flip();
    }
}
