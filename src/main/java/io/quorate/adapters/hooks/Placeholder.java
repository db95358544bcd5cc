package io.quorate.adapters.hooks;

import io.quorate.adapters.hooks.HookContext.Successor;
import io.quorate.model.InstanceKey;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A value that hooks receive, both as {@code {name}} in the command and as environment variables. The names are
 * compatible with existing orchestrator hooks. The manual's table of placeholders is generated from this enum.
 */
// The lists are immutable and the functions hold no state.
@SuppressWarnings("ImmutableEnumChecker")
public enum Placeholder {
    FAILURE_TYPE(
            "failureType",
            "FAILURE_TYPE",
            "diagnosis, such as `DeadMaster`",
            context -> context.failure().type()),
    INSTANCE_TYPE(
            "instanceType",
            "INSTANCE_TYPE",
            "`master`, `co-master`, `intermediate-master` or `group-member`",
            context -> context.failure().role().hookName()),
    IS_MASTER(
            "isMaster",
            "IS_MASTER",
            "`true` or `false`",
            context -> context.failure().isPrimary()),
    IS_CO_MASTER(
            "isCoMaster",
            "IS_CO_MASTER",
            "`true` or `false`",
            context -> context.failure().isCoPrimary()),
    FAILURE_DESCRIPTION(
            "failureDescription",
            "FAILURE_DESCRIPTION",
            "description of the diagnosis",
            context -> context.failure().description()),
    COMMAND(
            "command",
            "COMMAND",
            "`force-master-failover`, `force-master-takeover` or `graceful-master-takeover` if that"
                    + " command started the recovery, otherwise empty",
            HookContext::command),
    FAILED_HOST(
            "failedHost",
            "FAILED_HOST",
            "host of the failed server",
            context -> context.failure().instance().host()),
    FAILED_PORT(
            "failedPort",
            "FAILED_PORT",
            "port of the failed server",
            context -> context.failure().instance().port()),
    FAILURE_CLUSTER(
            "failureCluster",
            "FAILURE_CLUSTER",
            "name of the replication cluster",
            context -> context.cluster().name()),
    FAILURE_CLUSTER_ALIAS(
            "failureClusterAlias",
            "FAILURE_CLUSTER_ALIAS",
            "alias of the cluster, or its name if it has no alias",
            context -> context.cluster().alias()),
    FAILURE_CLUSTER_DOMAIN(
            "failureClusterDomain",
            "FAILURE_CLUSTER_DOMAIN",
            "domain name of the cluster, or its name if it has no domain",
            context -> context.cluster().domain()),
    COUNT_REPLICAS(
            List.of("countReplicas", "countSlaves"),
            Optional.of("COUNT_REPLICAS"),
            "QUORATE_COUNT_REPLICAS",
            "number of replicas of the failed server",
            context -> text(context.failure().replicaCount())),
    IS_DOWNTIMED(
            "isDowntimed",
            "IS_DOWNTIMED",
            "`true` if the failed server is in downtime, otherwise `false`",
            context -> context.failure().isDowntimed()),
    AUTO_MASTER_RECOVERY(
            "autoMasterRecovery",
            "AUTO_MASTER_RECOVERY",
            "`true` if automatic primary recovery is enabled for this cluster, otherwise `false`",
            context -> context.cluster().recoversPrimary()),
    AUTO_INTERMEDIATE_MASTER_RECOVERY(
            "autoIntermediateMasterRecovery",
            "AUTO_INTERMEDIATE_MASTER_RECOVERY",
            "`true` if automatic recovery of intermediate sources is enabled for this cluster," + " otherwise `false`",
            context -> context.cluster().recoversIntermediateSource()),
    HOST(
            List.of("orchestratorHost"),
            Optional.of("ORCHESTRATOR_HOST"),
            "QUORATE_NODE_HOST",
            "host name of the machine that runs the hook",
            context -> text(HostName.VALUE)),
    NODE(
            List.of("quorateNode"),
            Optional.empty(),
            "QUORATE_NODE",
            "ID of the node that runs the hook",
            context -> text(context.node())),
    RECOVERY_UID("recoveryUID", "RECOVERY_UID", "UID of the recovery", HookContext::recoveryUid),
    IS_SUCCESSFUL(
            "isSuccessful",
            "IS_SUCCESSFUL",
            "`true` if a successor is known, otherwise `false`",
            context -> context.successor().isPresent()),
    LOST_REPLICAS(
            List.of("lostReplicas", "lostSlaves"),
            Optional.of("LOST_REPLICAS"),
            "QUORATE_LOST_REPLICAS",
            "replicas that could not be moved, as a comma-separated list of `host:port`",
            context -> text(keys(context.lostReplicas()))),
    COUNT_LOST_REPLICAS(
            List.of("countLostReplicas"),
            Optional.empty(),
            "QUORATE_COUNT_LOST_REPLICAS",
            "number of replicas that could not be moved",
            context -> text(context.lostReplicas().size())),
    REPLICA_HOSTS(
            List.of("replicaHosts", "slaveHosts"),
            Optional.of("REPLICA_HOSTS"),
            "QUORATE_REPLICA_HOSTS",
            "replicas of the failed server, as a comma-separated list of `host:port`",
            context -> text(keys(context.failure().replicas()))),
    SUCCESSOR_HOST(
            List.of("successorHost"),
            Optional.of("SUCCESSOR_HOST"),
            "QUORATE_SUCCESSOR_HOST",
            "host of the successor; absent if there is no successor",
            context -> context.successor().map(successor -> successor.instance().host())),
    SUCCESSOR_PORT(
            List.of("successorPort"),
            Optional.of("SUCCESSOR_PORT"),
            "QUORATE_SUCCESSOR_PORT",
            "port of the successor; absent if there is no successor",
            context -> context.successor()
                    .map(successor -> String.valueOf(successor.instance().port()))),
    SUCCESSOR_BINLOG_COORDINATES(
            List.of("successorBinlogCoordinates"),
            Optional.of("SUCCESSOR_BINLOG_COORDINATES"),
            "QUORATE_SUCCESSOR_BINLOG_COORDINATES",
            "binlog coordinates of the successor at promotion, as `file:position`; absent if unknown",
            context -> context.successor().flatMap(Successor::binlogCoordinates)),
    SUCCESSOR_ALIAS(
            List.of("successorAlias"),
            Optional.of("SUCCESSOR_ALIAS"),
            "QUORATE_SUCCESSOR_ALIAS",
            "alias of the successor, which may be empty; absent if there is no successor",
            context -> context.successor().map(Successor::alias));

    private static final Map<String, Placeholder> BY_NAME = Arrays.stream(values())
            .flatMap(placeholder -> placeholder.names.stream().map(name -> Map.entry(name, placeholder)))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private final List<String> names;
    private final Optional<String> legacyVariable;
    private final String variable;
    private final String description;
    private final Function<HookContext, Optional<String>> read;

    /**
     * Defines a placeholder that always has a value and has one name. Its {@code QUORATE_} variable uses PRIMARY in
     * place of MASTER.
     */
    Placeholder(String name, String suffix, String description, Function<HookContext, Object> read) {
        this(
                List.of(name),
                Optional.of(suffix),
                "QUORATE_" + suffix.replace("MASTER", "PRIMARY"),
                description,
                context -> text(read.apply(context)));
    }

    Placeholder(
            List<String> names,
            Optional<String> legacySuffix,
            String variable,
            String description,
            Function<HookContext, Optional<String>> read) {
        this.names = names;
        this.legacyVariable = legacySuffix.map(suffix -> "ORC_" + suffix);
        this.variable = variable;
        this.description = description;
        this.read = read;
    }

    /** Names are case-sensitive and exclude the braces. */
    public static Optional<Placeholder> ofName(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    static Collection<String> allNames() {
        return BY_NAME.keySet();
    }

    /** The placeholder's name, followed by its synonyms. */
    public List<String> names() {
        return names;
    }

    /** The {@code ORC_} variable; empty if orchestrator has none. */
    public Optional<String> legacyVariable() {
        return legacyVariable;
    }

    /** The {@code QUORATE_} variable. */
    public String variable() {
        return variable;
    }

    Optional<String> read(HookContext context) {
        // Neither a script nor an environment variable can contain NUL.
        return read.apply(context).map(value -> value.replace("\0", ""));
    }

    /** Generates the manual's Markdown table. */
    static String table() {
        Stream<String> headerRows = Stream.of("| Placeholder | Variables | Value |", "|---|---|---|");
        Stream<String> rows = Arrays.stream(values()).map(Placeholder::row);
        return Stream.concat(headerRows, rows).collect(Collectors.joining("\n", "", "\n"));
    }

    private String row() {
        String placeholders = names.stream()
                .map(placeholderName -> "`{" + placeholderName + "}`")
                .collect(Collectors.joining(", "));
        String variables =
                legacyVariable.map(legacyName -> "`" + legacyName + "`, ").orElse("") + "`" + variable + "`";
        return "| " + placeholders + " | " + variables + " | " + description + " |";
    }

    private static Optional<String> text(Object value) {
        return Optional.of(String.valueOf(value));
    }

    private static String keys(List<InstanceKey> keys) {
        return keys.stream().map(InstanceKey::toString).collect(Collectors.joining(","));
    }
}
