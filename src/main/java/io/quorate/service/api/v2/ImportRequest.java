package io.quorate.service.api.v2;

import io.quorate.model.PromotionRule;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

@ApiDoc("The state of an orchestrator or ham4db installation. Servers are written as host:port.")
public record ImportRequest(
        @ApiDoc("Where the state was read from; recorded in the audit log.")
        String source,

        boolean recoveriesDisabled,
        List<String> servers,
        List<ImportedAlias> aliases,
        List<ImportedPeriod> downtimes,
        List<ImportedPeriod> maintenances,
        List<ImportedRule> promotionRules,
        List<ImportedTag> tags,
        List<ImportedPoolMember> poolMembers,
        List<ImportedHostname> hostnames,
        @ApiDoc("Oldest first.") List<ImportedRecovery> recoveries) {

    public static final int MAX_BYTES = 8 * 1024 * 1024;

    @ApiDoc("The alias of a cluster.")
    public record ImportedAlias(
            String cluster,
            String alias,

            @ApiDoc("Whether DetectClusterAliasQuery returned the alias.")
            boolean isDetected) {}

    @ApiDoc("A downtime or maintenance.")
    public record ImportedPeriod(String server, String owner, String reason, Instant begins, Instant ends) {}

    @ApiDoc("A registered promotion rule.")
    public record ImportedRule(String server, PromotionRule rule, Instant registeredAt) {}

    @ApiDoc("A tag of a server.")
    public record ImportedTag(String server, String name, String value) {}

    @ApiDoc("A member of a pool.")
    public record ImportedPoolMember(String server, String pool, Instant registeredAt) {}

    @ApiDoc("The host name that replicas use for a server.")
    public record ImportedHostname(String server, String hostname) {}

    @ApiDoc("A recovery that orchestrator or ham4db ran.")
    public record ImportedRecovery(
            String uid,
            String server,
            String analysis,
            String cluster,
            String alias,
            String node,
            Instant startedAt,

            @ApiDoc("Null if the recovery has not finished.")
            Optional<Instant> endedAt,

            @ApiDoc("Whether the recovery still blocked other recoveries.")
            boolean isActive,

            @ApiDoc("Null unless the recovery succeeded.") Optional<String> successor,
            List<String> replicas,
            List<String> lostReplicas,
            List<String> errors,
            Optional<ImportedAcknowledgement> acknowledgement,
            List<ImportedStep> steps) {}

    @ApiDoc("The acknowledgement of a recovery.")
    public record ImportedAcknowledgement(String owner, String comment, Instant at) {}

    @ApiDoc("A step of a recovery.")
    public record ImportedStep(Instant at, String message) {}
}
