package io.quorate.http.oidc;

import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import io.quorate.base.tls.TlsContexts;
import io.quorate.http.OidcSettings;
import io.quorate.http.oidc.SignInFailure.Reason;
import java.io.ByteArrayOutputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the provider, and blocks. Nimbus's own client limits only the wait for each read; this class limits
 * the duration and the size of the whole response. It follows no redirects.
 */
final class ProviderHttp {

    private static final int MAX_RESPONSE_BYTES = 1024 * 1024;

    private final OidcSettings settings;
    private @Nullable HttpClient client;

    ProviderHttp(OidcSettings settings) {
        this.settings = settings;
    }

    /** Fetches a JSON document that needs no credentials. */
    String get(URI address) throws SignInFailure {
        HTTPRequest request = new HTTPRequest(HTTPRequest.Method.GET, address);
        HTTPResponse response = send(request);
        if (response.getStatusCode() != 200) {
            throw new SignInFailure(
                    Reason.PROVIDER_MISCONFIGURED,
                    address + " answered with status " + response.getStatusCode() + "; check OIDCIssuer");
        }
        return response.getBody();
    }

    /** Returns any response whose status does not mean that the provider is down or overloaded. */
    HTTPResponse send(HTTPRequest request) throws SignInFailure {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        HttpResponse<Void> received = await(
                request.getURI(),
                client().sendAsync(
                                toJdkRequest(request),
                                BodyHandlers.ofByteArrayConsumer(
                                        chunk -> chunk.ifPresent(bytes -> append(body, bytes)))));
        if (received.statusCode() >= 500 || received.statusCode() == 429) {
            throw unavailable(request.getURI(), "status " + received.statusCode());
        }
        HTTPResponse response = new HTTPResponse(received.statusCode());
        received.headers().firstValue("Content-Type").ifPresent(type -> response.setHeader("Content-Type", type));
        response.setBody(body.toString(StandardCharsets.UTF_8));
        return response;
    }

    private static void append(ByteArrayOutputStream body, byte[] bytes) {
        if (body.size() + bytes.length > MAX_RESPONSE_BYTES) {
            throw new IllegalStateException("the response is larger than 1 MiB");
        }
        body.writeBytes(bytes);
    }

    private static HttpRequest toJdkRequest(HTTPRequest request) throws SignInFailure {
        if (!OidcSettings.isSecure(request.getURI())) {
            throw new SignInFailure(
                    Reason.PROVIDER_MISCONFIGURED,
                    "the provider names the endpoint " + request.getURI() + "; configure the provider to use HTTPS");
        }
        HttpRequest.Builder builder = HttpRequest.newBuilder(request.getURI())
                .header("Accept", "application/json")
                .method(
                        request.getMethod().name(),
                        request.getBody() == null
                                ? BodyPublishers.noBody()
                                : BodyPublishers.ofString(request.getBody()));
        request.getHeaderMap().forEach((name, values) -> values.forEach(value -> builder.header(name, value)));
        return builder.build();
    }

    private HttpResponse<Void> await(URI address, CompletableFuture<HttpResponse<Void>> response) throws SignInFailure {
        Duration timeout = settings.timeout();
        try {
            return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw unavailable(address, "no complete answer within " + timeout.toSeconds() + " s (OIDCTimeoutSeconds)");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SignInFailure(Reason.UNAVAILABLE, "the node is stopping");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SSLException tlsFailure) {
                throw new SignInFailure(
                        Reason.PROVIDER_MISCONFIGURED,
                        "TLS with " + address + " failed: " + tlsFailure.getMessage()
                                + "; if the provider has a private CA, set OIDCCAFile");
            }
            throw unavailable(address, e.getCause() instanceof ConnectException ? "cannot connect" : e.getMessage());
        } finally {
            // Closes the connection if the response is incomplete.
            response.cancel(true);
        }
    }

    private static SignInFailure unavailable(URI address, @Nullable String cause) {
        return new SignInFailure(
                Reason.PROVIDER_UNAVAILABLE,
                "the request to " + address + " failed: " + cause
                        + "; check that the provider is up and that this node can reach it");
    }

    private synchronized HttpClient client() throws SignInFailure {
        if (client == null) {
            HttpClient.Builder builder = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    // Ends a connection attempt that outlives its cancelled request.
                    .connectTimeout(settings.timeout().multipliedBy(2));
            try {
                settings.caFile().map(TlsContexts::trusting).ifPresent(builder::sslContext);
            } catch (IllegalArgumentException e) {
                throw new SignInFailure(Reason.PROVIDER_MISCONFIGURED, "OIDCCAFile: " + e.getMessage());
            }
            client = builder.build();
        }
        return client;
    }
}
