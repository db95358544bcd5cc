package io.quorate.adapters.hooks;

import io.quorate.config.hooks.HookDefinition;
import io.quorate.model.Secret;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpClient.Version;
import java.util.SortedMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * An endpoint that receives events as JSON in POST requests. A 2xx status means success. Redirects are not followed, so
 * that secret headers cannot reach another server.
 */
public final class WebhookTarget implements Hook.Action {

    private final URI uri;
    private final SortedMap<String, Secret> headers;
    private final HttpClient client;

    /** The TLS context is requested once, and only for an HTTPS URI. */
    WebhookTarget(URI uri, SortedMap<String, Secret> headers, Supplier<SSLContext> sslContextSupplier) {
        this.uri = uri;
        this.headers = headers;
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(Version.HTTP_1_1).followRedirects(Redirect.NEVER);
        if ("https".equalsIgnoreCase(uri.getScheme())) {
            builder.sslContext(sslContextSupplier.get());
        }
        this.client = builder.build();
    }

    URI uri() {
        return uri;
    }

    SortedMap<String, Secret> headers() {
        return headers;
    }

    HttpClient client() {
        return client;
    }

    @Override
    public String toString() {
        return "POST " + HookDefinition.Webhook.redact(uri);
    }
}
