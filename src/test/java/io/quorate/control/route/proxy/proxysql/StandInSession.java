package io.quorate.control.route.proxy.proxysql;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/**
 * One client of the stand-in. The handshake has ProxySQL 2.7's defaults: version 8.0.11, {@code mysql_native_password}
 * and results that end in EOF packets. Every column is text, every SQL error has number 1045, and prepared statements
 * are refused.
 */
final class StandInSession implements Runnable {

    /** LONG_PASSWORD, FOUND_ROWS, LONG_FLAG, CONNECT_WITH_DB, PROTOCOL_41, TRANSACTIONS, SECURE_CONNECTION. */
    private static final int LOW_CAPABILITIES = 0x1 | 0x2 | 0x4 | 0x8 | 0x200 | 0x2000 | 0x8000;
    /** MULTI_STATEMENTS, MULTI_RESULTS, PS_MULTI_RESULTS, PLUGIN_AUTH, SESSION_TRACK. */
    private static final int HIGH_CAPABILITIES = 0x1 | 0x2 | 0x4 | 0x8 | 0x80;

    private static final int CLIENT_SSL = 0x800;
    private static final int LOGIN_HEADER_BYTES = 32;
    private static final int UTF8 = 33;
    private static final int AUTOCOMMIT = 2;
    private static final int COM_QUIT = 1;
    private static final int COM_QUERY = 3;

    private final StandInAdmin admin;
    private final Optional<SSLContext> tls;
    private final ByteArrayOutputStream payload = new ByteArrayOutputStream();
    private final ByteArrayOutputStream reply = new ByteArrayOutputStream();
    private Socket socket;
    private int sequence;

    StandInSession(Socket socket, StandInAdmin admin, Optional<SSLContext> tls) {
        this.socket = socket;
        this.admin = admin;
        this.tls = tls;
    }

    @Override
    public void run() {
        try (Socket client = socket) {
            client.setTcpNoDelay(true);
            if (logIn()) {
                for (byte[] command = receive(); command[0] != COM_QUIT; command = receive()) {
                    answer(command);
                }
            }
            flush();
        } catch (IOException e) {
            // The client has disconnected.
        }
    }

    private boolean logIn() throws IOException {
        String nonce = UUID.randomUUID().toString().substring(0, 20);
        integer(10, 1).terminated("8.0.11").integer(1, 4).terminated(nonce.substring(0, 8));
        integer(LOW_CAPABILITIES | (tls.isPresent() ? CLIENT_SSL : 0), 2).integer(UTF8, 1);
        integer(AUTOCOMMIT, 2).integer(HIGH_CAPABILITIES, 2).integer(21, 1).integer(0, 10);
        terminated(nonce.substring(8)).terminated("mysql_native_password").endPacket();
        byte[] login = receive();
        if (login.length == LOGIN_HEADER_BYTES) {
            SSLSocket encrypted =
                    (SSLSocket) tls.orElseThrow().getSocketFactory().createSocket(socket, null, true);
            encrypted.startHandshake();
            socket = encrypted;
            login = receive();
        }
        int userEnd = LOGIN_HEADER_BYTES;
        while (login[userEnd] != 0) {
            userEnd++;
        }
        String user = new String(login, LOGIN_HEADER_BYTES, userEnd - LOGIN_HEADER_BYTES, UTF_8);
        byte[] proof = Arrays.copyOfRange(login, userEnd + 2, userEnd + 2 + login[userEnd + 1]);
        if (!user.equals(ProxySqlStandIn.USER) || !Arrays.equals(proof, expectedProof(nonce))) {
            error("ProxySQL Error: Access denied for user '" + user + "'@'127.0.0.1' (using password: YES)");
            return false;
        }
        ok();
        return true;
    }

    private static byte[] expectedProof(String nonce) {
        try {
            MessageDigest sha1 = MessageDigest.getInstance("SHA-1");
            byte[] hash = sha1.digest(ProxySqlStandIn.PASSWORD.getBytes(UTF_8));
            byte[] storedHash = sha1.digest(hash);
            sha1.update(nonce.getBytes(UTF_8));
            byte[] mask = sha1.digest(storedHash);
            for (int i = 0; i < hash.length; i++) {
                hash[i] ^= mask[i];
            }
            return hash;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private void answer(byte[] command) {
        if (command[0] != COM_QUERY) {
            error("Command not supported");
            return;
        }
        try {
            StandInAdmin.Result result = admin.execute(new String(command, 1, command.length - 1, UTF_8));
            if (result.columns().isEmpty()) {
                ok();
            } else {
                resultSet(result);
            }
        } catch (SQLException e) {
            error("ProxySQL Admin Error: " + e.getMessage());
        }
    }

    private void resultSet(StandInAdmin.Result result) {
        integer(result.columns().size(), 1).endPacket();
        for (String column : result.columns()) {
            List.of("def", "", "", "", column, "").forEach(this::text);
            integer(12, 1).integer(UTF8, 2).integer(15, 4).integer(0xfd, 1).integer(1, 2);
            integer(0x1f, 1).integer(0, 2).endPacket();
        }
        eof();
        for (List<String> row : result.rows()) {
            row.forEach(this::text);
            endPacket();
        }
        eof();
    }

    private void ok() {
        integer(0, 3).integer(AUTOCOMMIT, 2).integer(0, 2).endPacket();
    }

    private void eof() {
        integer(0xfe, 1).integer(0, 2).integer(AUTOCOMMIT, 2).endPacket();
    }

    private void error(String message) {
        integer(0xff, 1).integer(1045, 2);
        payload.writeBytes(("#28000" + message).getBytes(UTF_8));
        endPacket();
    }

    private void text(String value) {
        if (value == null) {
            integer(0xfb, 1);
            return;
        }
        byte[] bytes = value.getBytes(UTF_8);
        if (bytes.length > 250) {
            integer(0xfc, 1).integer(bytes.length, 2);
        } else {
            integer(bytes.length, 1);
        }
        payload.writeBytes(bytes);
    }

    private StandInSession terminated(String value) {
        payload.writeBytes(value.getBytes(UTF_8));
        return integer(0, 1);
    }

    private StandInSession integer(int value, int byteCount) {
        payload.writeBytes(littleEndian(value, byteCount));
        return this;
    }

    private static byte[] littleEndian(int value, int byteCount) {
        return Arrays.copyOf(
                ByteBuffer.allocate(4)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(value)
                        .array(),
                byteCount);
    }

    private void endPacket() {
        reply.writeBytes(littleEndian(payload.size(), 3));
        reply.write(sequence++);
        reply.writeBytes(payload.toByteArray());
        payload.reset();
    }

    private void flush() throws IOException {
        reply.writeTo(socket.getOutputStream());
        reply.reset();
    }

    /** Sends the pending reply, and reads the client's next packet. */
    private byte[] receive() throws IOException {
        flush();
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int header = Integer.reverseBytes(in.readInt());
        sequence = (header >>> 24) + 1;
        byte[] packet = new byte[header & 0xffffff];
        in.readFully(packet);
        return packet;
    }
}
