package io.quorate.adapters.kv;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/** A JSON-over-HTTP client for key-value stores. Calls block for a few seconds at most. */
public final class HttpStoreClient {

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Long enough to survive one lost SYN packet. It is no longer than that because, if a store has moved to another
     * address, its host name is resolved again only after this timeout.
     */
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(2500);

    private static final int MAX_EXCERPT_LENGTH = 200;
    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * An HTTP response.
     *
     * @param body the parsed body; a {@code MissingNode} if the body is not JSON
     * @param text the raw body
     */
    public record Response(int status, JsonNode body, String text) {

        public boolean isOk() {
            return status == 200;
        }

        /** The status and the start of the body, for error messages. */
        public String excerpt() {
            String line = text.strip().replaceAll("\\s+", " ");
            String truncatedLine =
                    line.length() > MAX_EXCERPT_LENGTH ? line.substring(0, MAX_EXCERPT_LENGTH) + "…" : line;
            return "status " + status + (truncatedLine.isEmpty() ? "" : ": " + truncatedLine);
        }
    }

    private final Optional<SSLSocketFactory> socketFactory;

    /**
     * Creates a client.
     *
     * @param tls the trusted CAs and the client certificate; empty for the JDK's defaults
     */
    public HttpStoreClient(Optional<SSLContext> tls) {
        this.socketFactory = tls.map(SSLContext::getSocketFactory);
    }

    /**
     * Sends a request and waits for the response.
     *
     * @param body sent as JSON; empty for none
     * @throws StoreException if there is no response
     */
    public Response send(String method, URI uri, Map<String, String> headers, Optional<JsonNode> body)
            throws StoreException {
        try {
            HttpURLConnection connection = open(method, uri, headers);
            if (body.isPresent()) {
                connection.setRequestProperty("Content-Type", "application/json");
                connection.setDoOutput(true);
                try (OutputStream out = connection.getOutputStream()) {
                    out.write(JSON.writeValueAsBytes(body.get()));
                }
            }
            int status = connection.getResponseCode();
            try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                String text = in == null ? "" : read(in);
                return new Response(status, parseJson(text), text);
            }
        } catch (IOException e) {
            String reason = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
            throw new StoreException(uri.getAuthority() + " is unreachable: " + reason, e);
        }
    }

    private HttpURLConnection open(String method, URI uri, Map<String, String> headers)
            throws IOException, StoreException {
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
        if (connection instanceof HttpsURLConnection https) {
            socketFactory.ifPresent(https::setSSLSocketFactory);
        }
        connection.setRequestMethod(method);
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
        connection.setReadTimeout((int) READ_TIMEOUT.toMillis());
        connection.setRequestProperty("Accept", "application/json");
        try {
            headers.forEach(connection::setRequestProperty);
        } catch (IllegalArgumentException e) {
            // Do not attach the cause, because its message contains the token.
            throw new StoreException("the token for " + uri.getAuthority() + " contains a line break; remove it");
        }
        return connection;
    }

    /** The read timeout applies to each read, so a body that trickles in needs a deadline of its own. */
    private static String read(InputStream in) throws IOException {
        long deadline = System.nanoTime() + 2 * READ_TIMEOUT.toNanos();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        byte[] buffer = new byte[4096];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("the response did not end within " + 2 * READ_TIMEOUT.toSeconds() + " s");
            }
            body.write(buffer, 0, count);
        }
        return body.toString(StandardCharsets.UTF_8);
    }

    private static JsonNode parseJson(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }
}
