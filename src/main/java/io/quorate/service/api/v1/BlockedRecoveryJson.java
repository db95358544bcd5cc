package io.quorate.service.api.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.control.observe.readmodel.BlockedRecovery;
import io.quorate.service.api.Timestamps;
import java.io.IOException;

/** Writes a blocked recovery with the reason. If an earlier recovery blocks it, that recovery's ID is included. */
public final class BlockedRecoveryJson {

    private BlockedRecoveryJson() {}

    public static void write(JsonGenerator json, BlockedRecovery blocked) throws IOException {
        json.writeStartObject();
        KeyJson.writeField(json, "FailedInstanceKey", blocked.failedServer());
        json.writeStringField("ClusterName", blocked.clusterName());
        json.writeStringField("Analysis", blocked.analysis());
        json.writeStringField("LastBlockedTimestamp", Timestamps.format(blocked.blockedAt()));
        json.writeNumberField("BlockingRecoveryId", blocked.blockingRecoveryId());
        json.writeStringField("Reason", blocked.reason());
        json.writeEndObject();
    }
}
