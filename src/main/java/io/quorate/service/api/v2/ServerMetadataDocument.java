package io.quorate.service.api.v2;

import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.model.Annotations;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.Downtime;
import io.quorate.model.Maintenance;
import io.quorate.model.PromotionRule;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

@ApiDoc("Metadata that operators and recoveries set on a server.")
public record ServerMetadataDocument(
        @ApiDoc("The server's own downtime, if active.") Optional<DowntimeDocument> downtime,

        @ApiDoc("The cluster's downtime, if active.") Optional<ClusterDowntimeDocument> clusterDowntime,

        @ApiDoc("Null if the server is not in maintenance.") Optional<MaintenanceDocument> maintenance,

        @ApiDoc("The registered promotion rule; null if there is none.")
        Optional<PromotionRule> registeredPromotionRule,

        @ApiDoc("Tag values by name; a value may be empty.") Map<String, String> tags,

        @ApiDoc("The host name that replicas use for this source, if overridden.")
        Optional<String> advertisedHost) {

    public static ServerMetadataDocument of(Annotations annotations, Instant now) {
        return new ServerMetadataDocument(
                annotations.ownDowntimeAt(now).map(DowntimeDocument::of),
                annotations.clusterDowntimeAt(now).map(ClusterDowntimeDocument::of),
                annotations.maintenance().filter(m -> m.isActiveAt(now)).map(MaintenanceDocument::of),
                annotations.registeredRule(),
                ReservedTags.view(annotations),
                Optional.of(annotations.advertisedHost()).filter(host -> !host.isEmpty()));
    }

    @ApiDoc("A period during which a server's failures are not recovered automatically.")
    public record DowntimeDocument(
            String instance,
            String owner,
            String reason,
            Instant since,
            Instant until,

            @ApiDoc("Not empty if Quorate does not monitor the server.")
            List<String> warnings) {

        /** Describes the downtime of a monitored server. */
        public static DowntimeDocument of(Downtime downtime) {
            return of(downtime, List.of());
        }

        public static DowntimeDocument of(Downtime downtime, List<String> warnings) {
            return new DowntimeDocument(
                    downtime.key().toString(),
                    downtime.owner(),
                    downtime.reason(),
                    downtime.begins(),
                    downtime.ends(),
                    warnings);
        }
    }

    @ApiDoc("A period without automatic recoveries in a cluster. Manual commands are not affected.")
    public record ClusterDowntimeDocument(String owner, String reason, Instant since, Instant until) {

        public static ClusterDowntimeDocument of(ClusterDowntime downtime) {
            return new ClusterDowntimeDocument(downtime.owner(), downtime.reason(), downtime.begins(), downtime.ends());
        }
    }

    @ApiDoc("A lock on one server, held by a person or by an operation.")
    public record MaintenanceDocument(
            long id,
            String instance,
            String owner,
            String reason,
            Instant since,
            @ApiDoc("Null if the lock does not expire.") Optional<Instant> until) {

        public static MaintenanceDocument of(Maintenance maintenance) {
            return new MaintenanceDocument(
                    maintenance.id(),
                    maintenance.key().toString(),
                    maintenance.owner(),
                    maintenance.reason(),
                    maintenance.begins(),
                    maintenance.ends());
        }
    }
}
