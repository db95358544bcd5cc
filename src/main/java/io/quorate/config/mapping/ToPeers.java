package io.quorate.config.mapping;

import io.quorate.config.Configuration;
import io.quorate.supervision.peers.PeerSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The settings for votes and shared probing. */
public final class ToPeers {

    private ToPeers() {}

    public static PeerSettings settings(Configuration c) {
        Map<String, List<String>> fallback = new TreeMap<>();
        c.mapping("ProbeDataCenterFallback")
                .forEach((from, to) -> fallback.put(from, List.of(to.strip().split("\\s*,\\s*"))));
        return new PeerSettings(
                votedCodes(c),
                c.duration("FailureAgreementTimeoutSeconds"),
                c.duration("PulseTimeoutMilliseconds"),
                c.text("ProbeAssignment").equals("shared") && ToRaft.isGroup(c),
                c.integer("ProbeOwnersPrimary"),
                c.integer("ProbeOwnersReplica"),
                fallback);
    }

    private static Set<String> votedCodes(Configuration c) {
        if (c.text("FailureAgreement").equals("leader")) {
            return Set.of();
        }
        List<String> listed = c.texts("FailureAgreementCodes");
        return listed.isEmpty() ? PeerSettings.votableCodes() : Set.copyOf(listed);
    }
}
