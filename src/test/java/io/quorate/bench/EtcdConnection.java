package io.quorate.bench;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** A client for etcd's v3 gRPC API. Uses {@code KV.Put} and {@code KV.Range}, which is linearizable by default. */
final class EtcdConnection implements KeyValueConnection {

    private static final int KEY_FIELD_NUMBER = 1;
    private static final int VALUE_FIELD_NUMBER = 2;

    private final Http2Connection connection;
    private final byte[] putHeaders;
    private final byte[] rangeHeaders;

    EtcdConnection(String host, int port) throws IOException {
        this.connection = new Http2Connection(host, port);
        this.putHeaders = connection.encodeRequestHeaders("/etcdserverpb.KV/Put");
        this.rangeHeaders = connection.encodeRequestHeaders("/etcdserverpb.KV/Range");
    }

    @Override
    public void put(String key, String value) throws IOException {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        writeProtobufField(message, KEY_FIELD_NUMBER, key);
        writeProtobufField(message, VALUE_FIELD_NUMBER, value);
        connection.call(putHeaders, message.toByteArray());
    }

    @Override
    public void get(String key) throws IOException {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        writeProtobufField(message, KEY_FIELD_NUMBER, key);
        byte[] response = connection.call(rangeHeaders, message.toByteArray());
        if (!new String(response, StandardCharsets.ISO_8859_1).contains(key)) {
            throw new IOException("key " + key + " does not exist");
        }
    }

    private static void writeProtobufField(ByteArrayOutputStream message, int fieldNumber, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        message.write((fieldNumber << 3) | 2);
        int length = bytes.length;
        for (; length > 0x7f; length >>>= 7) {
            message.write((length & 0x7f) | 0x80);
        }
        message.write(length);
        message.writeBytes(bytes);
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
