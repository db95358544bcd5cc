package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.AuditRecord;
import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.Optional;

@ApiDoc("An audit entry.")
public record AuditDocument(
        @ApiDoc("A sequence number, the same on every node.")
        long id,

        Instant at,
        @ApiDoc("The kind of change.") String type,

        @ApiDoc("The affected server, if any.") Optional<String> instance,

        @JsonProperty("by") @ApiDoc("Who made the change: a user name, an address or both; null when neither is known.")
        Optional<String> actor,

        String message) {

    public static AuditDocument of(AuditRecord record) {
        return new AuditDocument(
                record.id(),
                record.at(),
                record.type(),
                record.key().map(InstanceKey::toString),
                Optional.of(record.requestedBy()).filter(actor -> !actor.isEmpty()),
                record.message());
    }
}
