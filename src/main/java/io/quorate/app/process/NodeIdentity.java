package io.quorate.app.process;

import io.quorate.app.settings.JournalSettingsMapper;
import io.quorate.base.dns.LocalHostName;
import io.quorate.config.Configuration;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.observe.readmodel.NodeFacts;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** The host name, token and version of this node, determined once at start-up. */
public final class NodeIdentity {

    private static final int TOKEN_BYTES = 32;

    private final NodeFacts facts;

    public NodeIdentity(Configuration configuration, InstantSource clock) {
        Instant now = clock.instant();
        facts = new NodeFacts(
                hostname(),
                randomToken(),
                Version.text(),
                JournalSettingsMapper.description(configuration),
                now,
                Optional.empty(),
                List.of(),
                configuration.get(RecoveryKeys.OBSERVE_ONLY));
    }

    /** @param problem why the node is unhealthy; empty if it is healthy */
    public NodeFacts facts(Optional<String> problem) {
        return problem.isEmpty()
                ? facts
                : new NodeFacts(
                        facts.hostname(),
                        facts.token(),
                        facts.version(),
                        facts.database(),
                        facts.startedAt(),
                        problem,
                        facts.stores(),
                        facts.isObserveOnly());
    }

    /** This machine's host name, or {@code localhost} if that name cannot be resolved. */
    public static String hostname() {
        return LocalHostName.fromOperatingSystem().orElse("localhost");
    }

    private static String randomToken() {
        byte[] bytes = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
