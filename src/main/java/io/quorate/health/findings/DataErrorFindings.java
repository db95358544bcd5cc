package io.quorate.health.findings;

import io.quorate.model.DataErrors;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.DataError;
import io.quorate.model.findings.FindingCode;
import java.util.Optional;

/** Reports a recorded data error until the server is rebuilt, or an operator removes the tag. */
final class DataErrorFindings {

    private DataErrorFindings() {}

    static Optional<DraftFinding> of(ClusterFacts facts, Member server) {
        String remedy = server.depth() == 0
                ? "Compare its data with a backup or another server, and repair it."
                : "A failover ranks it last. Rebuild it, or compare its data with the primary's and repair it.";
        return DataErrors.describe(server, server.key().toString())
                .map(message -> facts.finding(
                        FindingCode.DATA_ERROR,
                        server,
                        message,
                        Actions.showServer(remedy + " After a repair, remove its tag " + DataError.TAG + ".")));
    }
}
