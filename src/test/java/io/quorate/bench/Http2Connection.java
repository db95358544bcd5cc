package io.quorate.bench;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A minimal HTTP/2 (RFC 9113) client for unary gRPC calls, one at a time and without TLS. It shares the machine with
 * the measured server, so it is kept lightweight: client overhead must not distort the comparison. Response headers
 * are not decoded; a response without a message counts as a failed call.
 */
final class Http2Connection implements AutoCloseable {

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GOAWAY = 7;
    private static final int WINDOW_UPDATE = 8;

    private static final int ACK = 1;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    private static final int FRAME_HEADER_BYTES = 9;
    private static final int GRPC_PREFIX_BYTES = 5;
    private static final int WINDOW_BYTES = 1 << 30;

    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private final String authority;
    private int streamId = -1;
    private int bytesSinceWindowUpdate;

    Http2Connection(String host, int port) throws IOException {
        this.authority = host + ":" + port;
        this.socket = new Socket(host, port);
        socket.setTcpNoDelay(true);
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 16 * 1024));
        this.out = socket.getOutputStream();
        ByteArrayOutputStream preface = new ByteArrayOutputStream();
        preface.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        preface.writeBytes(frame(SETTINGS, 0, 0, windowSetting()));
        preface.writeBytes(frame(WINDOW_UPDATE, 0, 0, encodeInt(WINDOW_BYTES)));
        out.write(preface.toByteArray());
    }

    /** Encodes {@code SETTINGS_INITIAL_WINDOW_SIZE}. */
    private static byte[] windowSetting() {
        return ByteBuffer.allocate(6).putShort((short) 4).putInt(WINDOW_BYTES).array();
    }

    private static byte[] encodeInt(int value) {
        return ByteBuffer.allocate(4).putInt(value).array();
    }

    private static byte[] frame(int type, int flags, int streamId, byte[] payload) {
        return ByteBuffer.allocate(FRAME_HEADER_BYTES + payload.length)
                .putInt((payload.length << 8) | type)
                .put((byte) flags)
                .putInt(streamId)
                .put(payload)
                .array();
    }

    /** Builds the header block for a gRPC method from HPACK literals, without indexing or Huffman coding. */
    byte[] encodeRequestHeaders(String path) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        String[] fields = {
            ":method",
            "POST",
            ":scheme",
            "http",
            ":path",
            path,
            ":authority",
            authority,
            "te",
            "trailers",
            "content-type",
            "application/grpc"
        };
        for (int i = 0; i < fields.length; i += 2) {
            block.write(0);
            writeLiteral(block, fields[i]);
            writeLiteral(block, fields[i + 1]);
        }
        return block.toByteArray();
    }

    private static void writeLiteral(ByteArrayOutputStream block, String text) {
        block.write(text.length());
        block.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Makes one unary call.
     *
     * @param message the request, encoded as Protocol Buffers
     * @return the response message, including its gRPC prefix
     * @throws IOException if the connection or the call fails
     */
    byte[] call(byte[] headers, byte[] message) throws IOException {
        streamId += 2;
        byte[] body = ByteBuffer.allocate(GRPC_PREFIX_BYTES + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
        ByteArrayOutputStream request =
                new ByteArrayOutputStream(headers.length + body.length + 2 * FRAME_HEADER_BYTES);
        request.writeBytes(frame(HEADERS, END_HEADERS, streamId, headers));
        request.writeBytes(frame(DATA, END_STREAM, streamId, body));
        out.write(request.toByteArray());
        return readResponse();
    }

    private byte[] readResponse() throws IOException {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        boolean isStreamEnded = false;
        while (!isStreamEnded) {
            int lengthAndType = in.readInt();
            int type = lengthAndType & 0xff;
            int flags = in.readUnsignedByte();
            boolean isCurrentStream = in.readInt() == streamId;
            byte[] payload = in.readNBytes(lengthAndType >>> 8);
            switch (type) {
                case DATA -> {
                    data.writeBytes(payload);
                    updateWindow(payload.length);
                }
                case SETTINGS -> sendAck(SETTINGS, flags, new byte[0]);
                case PING -> sendAck(PING, flags, payload);
                case RST_STREAM, GOAWAY -> throw new IOException("the server ended the call, frame type " + type);
                default -> {}
            }
            isStreamEnded = isCurrentStream && (type == DATA || type == HEADERS) && (flags & END_STREAM) != 0;
        }
        byte[] message = data.toByteArray();
        if (message.length <= GRPC_PREFIX_BYTES) {
            throw new IOException("the gRPC call failed: the response has no message");
        }
        return message;
    }

    private void sendAck(int type, int flags, byte[] payload) throws IOException {
        if ((flags & ACK) == 0) {
            out.write(frame(type, ACK, 0, payload));
        }
    }

    private void updateWindow(int bytes) throws IOException {
        bytesSinceWindowUpdate += bytes;
        if (bytesSinceWindowUpdate > WINDOW_BYTES / 2) {
            out.write(frame(WINDOW_UPDATE, 0, 0, encodeInt(bytesSinceWindowUpdate)));
            bytesSinceWindowUpdate = 0;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
