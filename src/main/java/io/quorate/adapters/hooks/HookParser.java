package io.quorate.adapters.hooks;

import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookPoint;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** Builds hooks from their definitions, and collects the secrets in them for redaction. */
final class HookParser {

    private final Function<Path, SSLContext> trustLoader;
    private final List<String> secrets = new ArrayList<>();

    HookParser(Function<Path, SSLContext> trustLoader) {
        this.trustLoader = trustLoader;
    }

    List<Hook> parseHooks(HookPoint point, List<HookDefinition> definitions) {
        List<Hook> parsedHooks = new ArrayList<>();
        for (HookDefinition definition : definitions) {
            int position = parsedHooks.size() + 1;
            parsedHooks.add(new Hook(point, position, parseAction(point, position, definition), definition.options()));
        }
        return List.copyOf(parsedHooks);
    }

    /** The secrets found in the hooks parsed so far. */
    List<String> secrets() {
        return secrets;
    }

    private Hook.Action parseAction(HookPoint point, int position, HookDefinition definition) {
        if (definition instanceof HookDefinition.Command command) {
            return new Hook.Program(HookCommand.parse(point, position, command.text()), command.receivesEvent());
        }
        HookDefinition.Webhook webhook = (HookDefinition.Webhook) definition;
        secrets.addAll(webhook.secretTexts());
        return new WebhookTarget(webhook.uri(), webhook.headers(), sslContextSupplier(webhook.caFile()));
    }

    private Supplier<SSLContext> sslContextSupplier(Optional<Path> caFile) {
        return () -> caFile.map(trustLoader).orElseGet(HookParser::defaultSslContext);
    }

    private static SSLContext defaultSslContext() {
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalArgumentException("cannot load the JVM's trust store: " + e.getMessage(), e);
        }
    }
}
