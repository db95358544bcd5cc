package io.quorate.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;

/** Sends requests with the JDK's HTTP client. That client resends a GET when a connection breaks, but no change. */
final class JdkExchange implements Exchange {

    private final ClientSettings settings;
    private final Optional<HttpClient> pool;

    private JdkExchange(ClientSettings settings, Optional<HttpClient> pool) {
        this.settings = settings;
        this.pool = pool;
    }

    /** Reuses its connections, and follows the JVM's proxy settings. */
    static Exchange pooled(ClientSettings settings) {
        return new JdkExchange(settings, Optional.of(builder(settings).build()));
    }

    /** Keeps no connection and no thread between requests. An idle HTTP client would delay the JVM's exit by 300 ms. */
    static Exchange unpooled(ClientSettings settings) {
        return new JdkExchange(settings, Optional.empty());
    }

    /** A client that connects to this address without a proxy. The caller must shut the client down. */
    static HttpClient directClient(ClientSettings settings, URI address) {
        HttpClient.Builder builder = builder(settings).proxy(HttpClient.Builder.NO_PROXY);
        if (!"https".equalsIgnoreCase(address.getScheme())) {
            builder.sslContext(LazyTlsContext.INSTANCE).sslParameters(new SSLParameters());
        }
        return builder.build();
    }

    private static HttpClient.Builder builder(ClientSettings settings) {
        // Forces HTTP/1.1, because the HTTP/2 upgrade headers confuse old proxies.
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(settings.connectTimeout());
        settings.tls().ifPresent(builder::sslContext);
        return builder;
    }

    @Override
    public CompletableFuture<Reply> send(Request request) {
        Optional<Path> unixSocket = Endpoints.unixSocketPath(request.uri());
        if (unixSocket.isPresent()) {
            return UnixConnection.send(unixSocket.get(), request);
        }
        HttpRequest httpRequest;
        try {
            httpRequest = toHttpRequest(request);
        } catch (NotSent e) {
            return CompletableFuture.failedFuture(e);
        }
        HttpClient http = pool.orElseGet(() -> directClient(settings, request.uri()));
        CompletableFuture<HttpResponse<String>> response =
                http.sendAsync(httpRequest, HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
        // The request's own timeout ends with the response's headers, so a body that stalls needs another one.
        return response.thenApply(received -> toReply(received, received.body()))
                .orTimeout(request.timeout().plus(settings.connectTimeout()).toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((_, _) -> {
                    response.cancel(true);
                    if (pool.isEmpty()) {
                        http.shutdownNow();
                    }
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(translate(failure, request.uri())));
    }

    static HttpRequest toHttpRequest(Request request) throws NotSent {
        HttpRequest.Builder builder = HttpRequest.newBuilder(request.uri()).timeout(request.timeout());
        for (Credentials header : request.headers()) {
            // The JDK would send a question mark for any other character, and so change a user's name.
            if (!header.value().chars().allMatch(character -> character < 0x80)) {
                throw new NotSent("the header " + header.header() + " has a character that is not ASCII", null);
            }
            try {
                builder.header(header.header(), header.value());
            } catch (IllegalArgumentException invalidName) {
                throw new NotSent(String.valueOf(invalidName.getMessage()), invalidName);
            }
        }
        HttpRequest.BodyPublisher body =
                request.body().map(HttpRequest.BodyPublishers::ofString).orElseGet(HttpRequest.BodyPublishers::noBody);
        return builder.method(request.method(), body).build();
    }

    static Reply toReply(HttpResponse<?> response, String body) {
        return new Reply(response.statusCode(), response.headers().firstValue("X-Request-Id"), body);
    }

    /** Returns one of the exceptions that {@link Exchange#send} specifies. */
    static IOException translate(Throwable thrown, URI address) {
        Throwable failure =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (failure instanceof NotSent notSent) {
            return notSent;
        }
        if (failure instanceof ConnectException
                || failure instanceof HttpConnectTimeoutException
                || failure instanceof SSLHandshakeException
                || TransportFailure.isPlainText(failure)) {
            return new NotSent(TransportFailure.sentence(failure), failure);
        }
        if (failure instanceof HttpTimeoutException || failure instanceof TimeoutException) {
            return timedOut(failure);
        }
        return new IOException(TransportFailure.sentence(failure, address), failure);
    }

    static SocketTimeoutException timedOut(Throwable cause) {
        SocketTimeoutException timeout = new SocketTimeoutException("timed out waiting for the response");
        timeout.initCause(cause);
        return timeout;
    }
}
