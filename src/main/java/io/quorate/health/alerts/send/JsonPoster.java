package io.quorate.health.alerts.send;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.base.tls.TlsContexts;
import io.quorate.model.Secret;
import io.quorate.model.alerts.Receiver;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Posts JSON to one receiver. Follows no redirect, so that no secret reaches another server. An error quotes neither
 * the response nor an exception's message, because both may repeat the URL or the routing key.
 */
final class JsonPoster {

    private final HttpClient client;
    private final Duration timeout;

    JsonPoster(Receiver receiver) {
        this.timeout = receiver.timeout();
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).followRedirects(HttpClient.Redirect.NEVER);
        receiver.caFile().map(Path::of).map(TlsContexts::trusting).ifPresent(builder::sslContext);
        this.client = builder.build();
    }

    /** @param authorization the value of the {@code Authorization} header; may be empty */
    void post(Secret url, Secret authorization, JsonNode body) throws DeliveryException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url.reveal()))
                .timeout(timeout)
                .header("Content-Type", "application/json")
                .header("User-Agent", "quorate")
                .POST(HttpRequest.BodyPublishers.ofString(body.toString()));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization.reveal());
        }
        HttpResponse<Void> response = await(client.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding()));
        if (response.statusCode() / 100 != 2) {
            throw new DeliveryException(
                    "the receiver answered HTTP " + response.statusCode() + "; " + advice(response.statusCode()),
                    retryAfter(response).orElse(Duration.ZERO),
                    /* isPartial= */ false);
        }
    }

    /** The request's own timeout ends with the response's headers. This one also covers the body. */
    private HttpResponse<Void> await(CompletableFuture<HttpResponse<Void>> response) throws DeliveryException {
        try {
            return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new DeliveryException(describe(e));
        } catch (TimeoutException e) {
            throw new DeliveryException(describeTimeout());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DeliveryException("the node is stopping");
        } finally {
            response.cancel(true);
        }
    }

    private String describe(ExecutionException failure) {
        if (hasCause(failure, HttpTimeoutException.class)) {
            return describeTimeout();
        }
        if (hasCause(failure, UnresolvedAddressException.class)) {
            return "the host name cannot be resolved; check \"url\"";
        }
        if (hasCause(failure, SSLException.class)) {
            return "the TLS handshake failed; check the receiver's certificate and \"caFile\"";
        }
        return hasCause(failure, ConnectException.class)
                ? "the connection was refused, or the host is unreachable; check \"url\""
                : "the connection ended without a valid HTTP response; check the scheme and port of \"url\"";
    }

    private String describeTimeout() {
        return "no response within " + timeout.toSeconds() + " s";
    }

    private static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .anyMatch(type::isInstance);
    }

    private static String advice(int status) {
        return switch (status) {
            case 400 -> "check \"type\", and \"routingKey\" for PagerDuty";
            case 401, 403 -> "check the credentials, or whether the webhook was revoked";
            case 429 -> "it limits the rate of messages";
            default -> status >= 500 ? "it has an internal problem" : "check \"url\"";
        };
    }

    private static Optional<Duration> retryAfter(HttpResponse<?> response) {
        return response.headers()
                .firstValue("Retry-After")
                .filter(seconds -> seconds.matches("\\d{1,9}"))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)));
    }
}
