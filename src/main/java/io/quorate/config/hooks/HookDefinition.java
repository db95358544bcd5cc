package io.quorate.config.hooks;

import io.quorate.model.Secret;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** One hook as written in the configuration. */
public sealed interface HookDefinition {

    /** A shorter text also occurs by chance in the output of a hook. */
    int MIN_SECRET_LENGTH = 6;

    HookOptions options();

    /** A command configured as a plain string. It gets one attempt and no standard input. */
    static HookDefinition ofPlainString(String command) {
        return new Command(command, HookOptions.DEFAULTS, false);
    }

    /**
     * A shell command.
     *
     * @param text may contain placeholders; a trailing {@code &} makes the hook asynchronous
     * @param receivesEvent whether the event is passed as JSON on standard input
     */
    record Command(String text, HookOptions options, boolean receivesEvent) implements HookDefinition {}

    /**
     * An HTTP POST request.
     *
     * @param uri its path may contain a secret and is never displayed
     * @param headers additional request headers, with case-insensitive names
     * @param caFile a PEM file of trusted CA certificates; empty for the JDK's trust store
     */
    record Webhook(URI uri, SortedMap<String, Secret> headers, Optional<Path> caFile, HookOptions options)
            implements HookDefinition {

        public Webhook(URI uri, Map<String, Secret> headers, Optional<Path> caFile, HookOptions options) {
            this(uri, caseInsensitive(headers), caFile, options);
        }

        private static SortedMap<String, Secret> caseInsensitive(Map<String, Secret> headers) {
            SortedMap<String, Secret> copy = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            copy.putAll(headers);
            return copy;
        }

        /** The header values and parts of the URI to mask. Short ones, such as the path "/", are no secrets. */
        public List<String> secretTexts() {
            return Stream.concat(
                            headers.values().stream().map(Secret::reveal),
                            Stream.of(uri.getRawUserInfo(), uri.getRawQuery(), uri.getRawPath()))
                    .filter(text -> text != null && text.length() >= MIN_SECRET_LENGTH)
                    .toList();
        }

        /** Returns only the scheme, host and port, because the path or query may contain a secret. */
        public static String redact(URI uri) {
            String port = uri.getPort() < 0 ? "" : ":" + uri.getPort();
            boolean hasPathOrQuery = uri.getRawPath().length() > 1 || uri.getRawQuery() != null;
            return uri.getScheme() + "://" + uri.getHost() + port + (hasPathOrQuery ? "/…" : "/");
        }

        @Override
        public String toString() {
            return "POST " + redact(uri);
        }
    }
}
