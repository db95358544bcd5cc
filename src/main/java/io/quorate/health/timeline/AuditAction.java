package io.quorate.health.timeline;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** What an audited request did, and the audit types under which API v1, API v2 and JMX record that. */
enum AuditAction {
    BEGIN_DOWNTIME("begin a downtime", "begin-downtime", "PUT v2/instances/downtime"),
    END_DOWNTIME("end the downtime", "end-downtime", "DELETE v2/instances/downtime"),
    BEGIN_CLUSTER_DOWNTIME("begin a cluster downtime", "begin-cluster-downtime", "PUT v2/clusters/downtime"),
    END_CLUSTER_DOWNTIME("end the cluster downtime", "end-cluster-downtime", "DELETE v2/clusters/downtime"),
    BEGIN_MAINTENANCE("begin maintenance", "begin-maintenance", "PUT v2/instances/maintenance"),
    END_MAINTENANCE("end the maintenance", "end-maintenance", "DELETE v2/instances/maintenance"),

    ACKNOWLEDGE("acknowledge", "ack-recovery", "PUT v2/recoveries/acknowledgement", "POST v2/acknowledgements"),
    ACKNOWLEDGE_ALL("acknowledge all recoveries", "ack-all-recoveries"),
    ENABLE_RECOVERIES("enable automatic recoveries", "enable-global-recoveries"),
    DISABLE_RECOVERIES("disable automatic recoveries", "disable-global-recoveries"),
    SWITCH_RECOVERIES("enable or disable automatic recoveries", "PUT v2/recoveries/settings"),
    RECOVER("run a recovery", "recover", "recover-lite", "POST v2/recoveries"),
    TAKE_OVER(
            "run a planned takeover",
            "graceful-master-takeover",
            "graceful-master-takeover-auto",
            "POST v2/clusters/takeover"),
    FORCE_FAILOVER("force a failover", "force-master-failover", "force-master-takeover", "POST v2/clusters/failover"),
    RELEASE_FENCE("release the fence", "release-fence", "DELETE v2/instances/fence"),
    RUN_OPERATION("run an operation", "POST v2/operations"),

    START_JOB("start a job", "POST v2/jobs"),
    PAUSE_JOB("pause a job", "POST v2/jobs/pause"),
    RESUME_JOB("resume a job", "POST v2/jobs/resume"),
    CANCEL_JOB("cancel a job", "POST v2/jobs/cancel"),

    DISCOVER("discover the server", "discover", "async-discover", "POST v2/instances"),
    REFRESH("probe the server", "refresh", "POST v2/instances/refresh"),
    FORGET("forget the server", "forget", "DELETE v2/instances"),
    FORGET_CLUSTER("forget the cluster", "forget-cluster", "DELETE v2/clusters"),

    REGISTER_RULE("register the promotion rule", "register-candidate", "PUT v2/instances/candidate"),
    WITHDRAW_RULE("withdraw the promotion rule", "DELETE v2/instances/candidate"),
    TAG("set the tag", "tag", "PUT v2/instances/tags"),
    UNTAG("remove the tag", "untag", "DELETE v2/instances/tags"),
    UNTAG_ALL("remove from all servers the tag", "untag-all", "DELETE v2/tags"),
    SET_ALIAS("set the cluster alias", "set-cluster-alias", "PUT v2/clusters/alias"),
    REMOVE_ALIAS("remove the alias override", "DELETE v2/clusters/alias"),
    SET_ADVERTISED_HOST(
            "set the advertised host name", "register-hostname-unresolve", "PUT v2/instances/advertised-host"),
    REMOVE_ADVERTISED_HOST(
            "remove the advertised host name", "deregister-hostname-unresolve", "DELETE v2/instances/advertised-host"),
    SET_POLICY("change the cluster's policy", "PUT v2/clusters/policy", "PATCH v2/clusters/policy"),
    REMOVE_POLICY("remove the cluster's policy", "DELETE v2/clusters/policy"),
    APPLY_FILE("apply a file", "POST v2/declaration"),
    SET_POOL("set the members of the pool", "submit-pool-instances", "PUT v2/pools"),
    REMOVE_POOL("remove the pool", "DELETE v2/pools"),
    SET_HOST_ATTRIBUTE("set a host attribute", "host-attribute", "PUT v2/hosts/attributes"),
    SET_DOMAIN_PRIMARY(
            "record the primary of the cluster's domain",
            "set-heuristic-domain-instance",
            "PUT v2/clusters/domain-instance"),

    PUBLISH(
            "publish the primaries to the key-value store",
            "submit-masters-to-kv-stores",
            "POST v2/publications",
            "POST v2/clusters/publication"),
    SNAPSHOT_TOPOLOGIES("record all topologies", "snapshot-topologies", "POST v2/topology-snapshots"),
    CLEAR_NAME_CACHE("clear the host name cache", "reset-hostname-resolve-cache", "DELETE v2/names"),
    CREATE_ACCESS_TOKEN("create an access token", "generate-access-token", "POST v2/access-tokens"),
    IMPORT("import the state of another failover tool", "POST v2/imports");

    private static final Map<String, AuditAction> BY_AUDIT_TYPE = Arrays.stream(values())
            .flatMap(action -> Arrays.stream(action.auditTypes.split(",")).map(type -> Map.entry(type, action)))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private final String phrase;

    /** Separated by commas. */
    private final String auditTypes;

    AuditAction(String phrase, String... auditTypes) {
        this.phrase = phrase;
        this.auditTypes = String.join(",", auditTypes);
    }

    static Optional<AuditAction> ofAuditType(String type) {
        return Optional.ofNullable(BY_AUDIT_TYPE.get(type));
    }

    /** Whether the message of a successful request is already a sentence. */
    boolean hasOwnSentence() {
        return this == APPLY_FILE || this == START_JOB || this == PAUSE_JOB || this == RESUME_JOB || this == CANCEL_JOB;
    }

    /** Completes the words "failed to". */
    String phrase() {
        return phrase;
    }
}
