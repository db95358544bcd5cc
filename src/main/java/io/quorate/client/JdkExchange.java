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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLHandshakeException;

/** Uses the JDK's asynchronous HTTP client, which pools connections. */
final class JdkExchange implements Exchange {

    private final HttpClient http;

    JdkExchange(ClientSettings settings) {
        // Forces HTTP/1.1, because the HTTP/2 upgrade headers confuse old proxies.
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(settings.connectTimeout());
        settings.tls().ifPresent(builder::sslContext);
        http = builder.build();
    }

    @Override
    public CompletableFuture<Reply> send(Request request) {
        HttpRequest.Builder builder = HttpRequest.newBuilder(request.uri()).timeout(request.timeout());
        request.headers().forEach(header -> builder.header(header.header(), header.value()));
        HttpRequest.BodyPublisher body =
                request.body().map(HttpRequest.BodyPublishers::ofString).orElseGet(HttpRequest.BodyPublishers::noBody);
        return http.sendAsync(
                        builder.method(request.method(), body).build(),
                        HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8))
                .thenApply(response -> new Reply(
                        response.statusCode(), response.headers().firstValue("X-Request-Id"), response.body()))
                .exceptionallyCompose(failure -> translateFailure(failure, request.uri()));
    }

    private static CompletionStage<Reply> translateFailure(Throwable thrown, URI address) {
        Throwable failure =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (failure instanceof ConnectException
                || failure instanceof HttpConnectTimeoutException
                || failure instanceof SSLHandshakeException
                || TransportFailure.isPlainText(failure)) {
            return CompletableFuture.failedFuture(new NotSent(TransportFailure.sentence(failure), failure));
        }
        if (failure instanceof HttpTimeoutException) {
            SocketTimeoutException timeout = new SocketTimeoutException("timed out waiting for the response");
            timeout.initCause(failure);
            return CompletableFuture.failedFuture(timeout);
        }
        String message = TransportFailure.sentence(failure, address);
        return CompletableFuture.failedFuture(
                failure instanceof IOException && message.equals(failure.getMessage())
                        ? failure
                        : new IOException(message, failure));
    }
}
