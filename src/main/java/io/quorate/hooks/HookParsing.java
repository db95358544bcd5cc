package io.quorate.hooks;

import io.quorate.model.Secret;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** Makes hooks of what an operator wrote, and remembers the secrets in it. */
final class HookParsing {

    private final Function<Path, SSLContext> trust;
    private final List<String> secrets = new ArrayList<>();

    HookParsing(Function<Path, SSLContext> trust) {
        this.trust = trust;
    }

    List<Hook> hooks(HookPoint point, List<HookForm> forms) {
        List<Hook> parsed = new ArrayList<>();
        for (HookForm form : forms) {
            int position = parsed.size() + 1;
            parsed.add(new Hook(point, position, work(point, position, form), form.terms()));
        }
        return List.copyOf(parsed);
    }

    /** Found in the hooks so far. */
    List<String> secrets() {
        return secrets;
    }

    private Hook.Work work(HookPoint point, int position, HookForm form) {
        if (form instanceof HookForm.Command command) {
            return new Hook.Program(HookCommand.parse(point, position, command.text()), command.isTold());
        }
        HookForm.Webhook webhook = (HookForm.Webhook) form;
        webhook.headers().values().stream().map(Secret::reveal).forEach(secrets::add);
        Optional.ofNullable(webhook.uri().getRawUserInfo()).ifPresent(secrets::add);
        Optional.ofNullable(webhook.uri().getRawQuery()).ifPresent(secrets::add);
        secrets.add(webhook.uri().getRawPath());
        return new WebhookTarget(webhook.uri(), webhook.headers(), context(webhook.authorities()));
    }

    private Supplier<SSLContext> context(Optional<Path> authorities) {
        return () -> authorities.map(trust).orElseGet(HookParsing::usual);
    }

    private static SSLContext usual() {
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalArgumentException("cannot load the JVM's trust store: " + e.getMessage(), e);
        }
    }
}
