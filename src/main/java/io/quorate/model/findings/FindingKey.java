package io.quorate.model.findings;

import io.quorate.model.InstanceKey;
import java.util.Optional;

/** Identifies a finding within its cluster. Unlike the finding's ID, the key never depends on the primary. */
public record FindingKey(String code, Optional<InstanceKey> server) {

    public static FindingKey of(Finding finding) {
        return new FindingKey(finding.code(), finding.server());
    }

    /** The stored form, which must not change. */
    @Override
    public String toString() {
        return code + server.map(key -> ":" + key).orElse("");
    }
}
