package io.quorate.http.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/**
 * Adapts a blocking channel to streams. Before JDK 19 the JDK's own adapters share a lock, so a blocked read also
 * blocks writes.
 */
final class SocketChannelStreams {

    private SocketChannelStreams() {}

    static InputStream input(SocketChannel channel) {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] singleByte = new byte[1];
                int count = read(singleByte, 0, 1);
                return count < 0 ? -1 : singleByte[0] & 0xff;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return channel.read(ByteBuffer.wrap(bytes, offset, length));
            }

            /** Also unblocks a waiting reader. */
            @Override
            public void close() throws IOException {
                channel.close();
            }
        };
    }

    static OutputStream output(SocketChannel channel) {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                ByteBuffer remaining = ByteBuffer.wrap(bytes, offset, length);
                while (remaining.hasRemaining()) {
                    channel.write(remaining);
                }
            }

            @Override
            public void close() throws IOException {
                channel.close();
            }
        };
    }
}
