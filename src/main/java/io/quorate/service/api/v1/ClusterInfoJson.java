package io.quorate.service.api.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.service.api.Json;
import java.io.IOException;

/**
 * The summary of a replication cluster.
 *
 * @param name the primary's {@code host:port}
 * @param alias the cluster's alias, or its name if it has no alias
 * @param domain the name under which applications reach the primary; may be empty
 * @param lagSeconds the highest known lag among the replicas that online schema changes use for throttling; 0 if
 *     unknown
 * @param recoversPrimary whether a failed primary is recovered automatically
 * @param recoversIntermediate whether a failed intermediate source is recovered automatically
 */
public record ClusterInfoJson(
        String name,
        String alias,
        String domain,
        int instanceCount,
        long lagSeconds,
        boolean recoversPrimary,
        boolean recoversIntermediate)
        implements Json.Body {

    /** Creates a summary with a lag of 0. */
    public ClusterInfoJson(
            String name,
            String alias,
            String domain,
            int instanceCount,
            boolean recoversPrimary,
            boolean recoversIntermediate) {
        this(name, alias, domain, instanceCount, 0, recoversPrimary, recoversIntermediate);
    }

    @Override
    public void writeTo(JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeStringField("ClusterName", name);
        json.writeStringField("ClusterAlias", alias);
        json.writeStringField("ClusterDomain", domain);
        json.writeNumberField("CountInstances", instanceCount);
        json.writeNumberField("HeuristicLag", lagSeconds);
        json.writeBooleanField("HasAutomatedMasterRecovery", recoversPrimary);
        json.writeBooleanField("HasAutomatedIntermediateMasterRecovery", recoversIntermediate);
        json.writeEndObject();
    }
}
