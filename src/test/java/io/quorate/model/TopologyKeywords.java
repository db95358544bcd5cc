package io.quorate.model;

import io.quorate.consensus.statemachine.tags.TestTags;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The keywords that describe a server in {@link Topologies}. They apply in order, so a later keyword can override an
 * earlier one.
 */
final class TopologyKeywords {

    private static final Map<String, Consumer<TopologyServerSpec>> FLAG_KEYWORDS = new LinkedHashMap<>();
    private static final Map<String, BiConsumer<TopologyServerSpec, String>> VALUE_KEYWORDS = new LinkedHashMap<>();

    static {
        registerRoleAndProbeKeywords();
        registerAnnotationKeywords();
        registerServerKeywords();
        registerReplicationKeywords();
        registerEventSemiSyncAndGroupKeywords();
    }

    private TopologyKeywords() {}

    static void apply(String keyword, TopologyServerSpec spec) {
        int equalsIndex = keyword.indexOf('=');
        if (equalsIndex < 0) {
            Consumer<TopologyServerSpec> flagAction = FLAG_KEYWORDS.get(keyword);
            if (flagAction == null) {
                throw new IllegalArgumentException("unknown keyword \"" + keyword + "\" at " + spec.key
                        + "; known flags: " + FLAG_KEYWORDS.keySet() + "; known keywords that take a value: "
                        + VALUE_KEYWORDS.keySet());
            }
            flagAction.accept(spec);
            return;
        }
        BiConsumer<TopologyServerSpec, String> action = VALUE_KEYWORDS.get(keyword.substring(0, equalsIndex));
        if (action == null) {
            throw new IllegalArgumentException("unknown keyword \"" + keyword.substring(0, equalsIndex) + "=\" at "
                    + spec.key + "; known keywords that take a value: " + VALUE_KEYWORDS.keySet());
        }
        action.accept(spec, keyword.substring(equalsIndex + 1));
    }

    static String keywordOf(ProbeFailure.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static void registerRoleAndProbeKeywords() {
        registerFlag("primary", spec -> require(spec.parent == null, "a primary must not have a source", spec));
        registerFlag("replica", spec -> require(spec.parent != null, "a replica must have a source", spec));
        registerFlag(
                "intermediate",
                spec -> require(spec.parent != null, "an intermediate source must have a source", spec));
        registerFlag("names-cluster", spec -> spec.definesClusterName = true);
        for (ProbeFailure.Kind kind : ProbeFailure.Kind.values()) {
            registerFlag(keywordOf(kind), spec -> spec.failure = Optional.of(kind));
        }
        registerFlag("unreachable", spec -> spec.failure = Optional.of(ProbeFailure.Kind.TIMEOUT));
        registerFlag("partial", spec -> spec.isPartialFailure = true);
        registerFlag("never-probed", spec -> spec.neverProbed = true);
        registerValue("failing", (spec, argument) -> spec.failingFor = Optional.of(parseDuration(argument)));
        registerValue("attempts", (spec, argument) -> spec.failedAttempts = Integer.parseInt(argument));
        registerValue("seen", (spec, argument) -> spec.seenAgo = Optional.of(parseDuration(argument)));
        registerValue("checked", (spec, argument) -> spec.checkedAgo = Optional.of(parseDuration(argument)));
        registerValue("probing", (spec, argument) -> spec.probingFor = Optional.of(parseDuration(argument)));
    }

    private static void registerAnnotationKeywords() {
        registerFlag("downtime", spec -> spec.downtimeLeft = Optional.of(Duration.ofMinutes(10)));
        registerFlag("downtime-over", spec -> spec.downtimeLeft = Optional.of(Duration.ofSeconds(-1)));
        registerValue("downtime", (spec, argument) -> spec.downtimeLeft = Optional.of(parseDuration(argument)));
        registerValue(
                "cluster-downtime",
                (spec, argument) -> spec.clusterDowntimeLeft = Optional.of(parseDuration(argument)));
        registerValue("downtime-reason", (spec, argument) -> spec.downtimeReason = argument);
        registerFlag("maintenance", spec -> spec.inMaintenance = true);
        registerValue(
                "rule", (spec, argument) -> spec.registeredPromotionRule = Optional.of(parsePromotionRule(argument)));
        // "rule" is the promotion rule that an operator registered; "own-rule" is the one the server itself reports.
        registerValue(
                "own-rule", (spec, argument) -> spec.reportedPromotionRule = Optional.of(parsePromotionRule(argument)));
    }

    private static void registerServerKeywords() {
        for (ServerFlavor flavor : ServerFlavor.values()) {
            registerFlag(flavor.name().toLowerCase(Locale.ROOT), spec -> spec.flavor = flavor);
        }
        registerValue("version", (spec, argument) -> spec.version = argument);
        registerValue("server-id", (spec, argument) -> spec.serverId = Optional.of(Integer.parseInt(argument)));
        registerValue("uuid", (spec, argument) -> spec.uuid = argument);
        registerValue("uptime", (spec, argument) -> spec.uptime = parseDuration(argument));
        registerValue("alias", (spec, argument) -> spec.alias = argument);
        registerFlag("read-only", spec -> spec.readOnly = Optional.of(true));
        registerFlag("super-read-only", TopologyKeywords::setSuperReadOnly);
        registerFlag("writable", spec -> spec.readOnly = Optional.of(false));
        registerFlag("no-binlog", spec -> spec.binlogEnabled = false);
        registerFlag("no-log-updates", spec -> spec.logsUpdates = false);
        registerValue("format", (spec, argument) -> spec.binlogFormat = argument);
        registerValue("row-image", (spec, argument) -> spec.rowImage = argument);
        registerValue("binlog", (spec, argument) -> spec.binlogCoordinates = argument);
        registerValue("dc", (spec, argument) -> spec.dataCenter = argument);
        registerValue("region", (spec, argument) -> spec.region = argument);
        registerValue("env", (spec, argument) -> spec.environment = argument);
        registerValue("cluster-alias", (spec, argument) -> spec.clusterAlias = argument);
        registerValue("cluster-domain", (spec, argument) -> spec.clusterDomain = argument);
        registerFlag("pseudo-gtid", spec -> spec.pseudoGtid = true);
        registerFlag("no-credentials", spec -> spec.hasReplicationCredentials = false);
        for (String lock : List.of("row", "table")) {
            LockWait wait = new LockWait(lock.equals("row"), 10, List.of(new LockWait.Holder(42, "batch")), true);
            registerFlag(lock + "-lock-wait", spec -> spec.lockWait = Optional.of(wait));
        }
        for (CommitStall stall : CommitStall.values()) {
            registerFlag("stall-" + stall, spec -> spec.commitStall = Optional.of(stall));
        }
        registerFlag("refuses-clients", spec -> spec.refusesClients = true);
        registerValue("waits-for", (spec, argument) -> spec.applierWaitState = argument);
    }

    private static void setSuperReadOnly(TopologyServerSpec spec) {
        spec.readOnly = Optional.of(true);
        spec.superReadOnly = true;
    }

    private static void registerReplicationKeywords() {
        registerValue("co-primary", (spec, argument) -> spec.coPrimary = Optional.of(Topologies.key(argument)));
        registerValue("also-from", (spec, argument) -> spec.secondSource = Optional.of(Topologies.key(argument)));
        registerFlag("detached", spec -> spec.detached = true);
        registerFlag("reset", spec -> spec.isReplicationReset = true);
        registerFlag("io-stopped", spec -> spec.ioThread = ThreadState.STOPPED);
        registerFlag("io-connecting", spec -> spec.ioThread = ThreadState.CONNECTING);
        registerFlag("io-error", spec -> setIoError(spec, 2003));
        registerValue("io-error", (spec, argument) -> setIoError(spec, Integer.parseInt(argument)));
        registerFlag("sql-stopped", spec -> spec.sqlThread = ThreadState.STOPPED);
        registerFlag("sql-error", spec -> setSqlError(spec, 1062));
        registerValue("sql-error", (spec, argument) -> setSqlError(spec, Integer.parseInt(argument)));
        registerFlag("stopped", spec -> spec.ioThread = spec.sqlThread = ThreadState.STOPPED);
        registerValue("lag", (spec, argument) -> spec.lag = Optional.of(parseLag(argument)));
        registerValue("delay", (spec, argument) -> spec.delay = parseDuration(argument));
        registerFlag("filtered", spec -> spec.hasReplicationFilters = true);
        registerValue("binlog-filter", (spec, argument) -> spec.binlogFilter = argument);
        registerValue("lacks", (spec, argument) -> spec.missingPrivileges = List.of(argument));
        registerValue("binlog-state", (spec, argument) -> spec.binlogState = Optional.of(argument));
        // "started-with" sets the GTIDs that had been executed when the current binary log file began.
        registerValue("started-with", (spec, argument) -> spec.gtidsAtBinlogStart = Optional.of(argument));
        registerValue(
                "tag",
                (spec, argument) -> spec.tags.put(
                        argument.split("=", 2)[0],
                        argument.contains("=") ? argument.split("=", 2)[1] : TestTags.anyValue(argument)));
        registerValue(
                "set", (spec, argument) -> spec.settings.put(argument.split(":", 2)[0], argument.split(":", 2)[1]));
        registerValue(
                "persisted",
                (spec, argument) -> spec.persistedSettings.put(argument.split(":", 2)[0], argument.split(":", 2)[1]));
        registerFlag("tls", spec -> spec.tls = true);
        registerValue("user", (spec, argument) -> spec.user = argument);
        registerValue("read", (spec, argument) -> spec.readCoordinates = Optional.of(argument));
        registerValue("exec", (spec, argument) -> spec.executedCoordinates = Optional.of(argument));
        registerFlag("no-gtid", spec -> spec.usesGtid = false);
        registerValue("gtid-mode", (spec, argument) -> spec.gtidMode = Optional.of(argument));
        registerValue("gtid", (spec, argument) -> spec.gtid = argument);
        registerValue("purged", (spec, argument) -> spec.purgedGtids = Optional.of(argument));
        registerValue("retrieved", (spec, argument) -> spec.retrievedGtids = Optional.of(argument));
        registerValue("errant", (spec, argument) -> spec.errantGtids = Optional.of(argument));
    }

    /**
     * Connection and login errors leave the I/O thread connecting, and other errors stop it. A later {@code io-stopped}
     * keyword stops the thread but keeps the error.
     */
    private static void setIoError(TopologyServerSpec spec, int number) {
        String message = number == 1236 ? "Got fatal error 1236 from master" : "error connecting to source 'repl@...'";
        spec.ioError = new ReplicationError(number, message);
        spec.ioThread =
                spec.ioError.isLostConnection() || number == 1045 ? ThreadState.CONNECTING : ThreadState.STOPPED;
    }

    private static void setSqlError(TopologyServerSpec spec, int number) {
        spec.sqlError = new ReplicationError(number, "the applier stopped with error " + number);
        spec.sqlThread = ThreadState.STOPPED;
    }

    private static void registerEventSemiSyncAndGroupKeywords() {
        registerValue("runs-event", (spec, argument) -> spec.addEvent(argument, ScheduledEvents.Status.ENABLED));
        registerValue("has-event", (spec, argument) -> spec.addEvent(argument, ScheduledEvents.Status.DISABLED));
        // A handed-over event is a scheduled event with the status DISABLE ON REPLICA, as after a takeover.
        registerValue(
                "handed-over-event", (spec, argument) -> spec.addEvent(argument, ScheduledEvents.Status.HANDED_OVER));
        registerValue("event-access", (spec, argument) -> spec.eventAccess = ScheduledEvents.Access.valueOf(argument));
        registerFlag("semi-sync-plugins", spec -> spec.semiSyncPlugins = true);
        registerFlag("semi-sync-source", spec -> spec.semiSyncSource = true);
        registerFlag("semi-sync-active", spec -> spec.semiSyncActive = spec.semiSyncSource = true);
        registerFlag("semi-sync-replica", spec -> spec.semiSyncReplica = true);
        registerValue("semi-sync-timeout", (spec, argument) -> spec.semiSyncTimeout = parseDuration(argument));
        registerFlag("after-commit", spec -> spec.waitsAfterSync = false);
        registerFlag("no-wait-without-replicas", spec -> spec.waitsWithoutReplicas = false);
        registerValue("wait", (spec, argument) -> spec.waitForReplicaCount = Integer.parseInt(argument));
        registerValue("waiting", (spec, argument) -> spec.waitingCommits = Integer.parseInt(argument));
        registerValue("clients", (spec, argument) -> spec.semiSyncClients = Integer.parseInt(argument));
        registerValue("priority", (spec, argument) -> spec.semiSyncPriority = Integer.parseInt(argument));
        registerValue("group", (spec, argument) -> spec.group = argument);
        registerValue("group-state", (spec, argument) -> spec.groupState = argument);
        registerValue("group-role", (spec, argument) -> spec.groupRole = Optional.of(argument));
    }

    private static void registerFlag(String keyword, Consumer<TopologyServerSpec> action) {
        FLAG_KEYWORDS.put(keyword, action);
    }

    private static void registerValue(String keyword, BiConsumer<TopologyServerSpec, String> action) {
        VALUE_KEYWORDS.put(keyword, action);
    }

    private static void require(boolean condition, String requirement, TopologyServerSpec spec) {
        if (!condition) {
            throw new IllegalArgumentException(
                    requirement + ", but " + spec.key + " is indented in a way that contradicts this role");
        }
    }

    private static PromotionRule parsePromotionRule(String keyword) {
        return PromotionRule.parse(keyword.replace('-', '_'))
                .orElseThrow(() -> new IllegalArgumentException("unknown promotion rule: " + keyword));
    }

    private static ReplicationLag parseLag(String text) {
        return text.equals("unknown")
                ? ReplicationLag.UNKNOWN
                : ReplicationLag.ofSeconds(parseDuration(text).toSeconds());
    }

    /** Parses a duration such as {@code 500ms}, {@code 3s}, {@code 5m}, {@code 2h} or {@code 1d}. */
    static Duration parseDuration(String text) {
        String number = text.replaceAll("[a-z]+$", "");
        long amount = Long.parseLong(number);
        return switch (text.substring(number.length())) {
            case "ms" -> Duration.ofMillis(amount);
            case "s" -> Duration.ofSeconds(amount);
            case "m" -> Duration.ofMinutes(amount);
            case "h" -> Duration.ofHours(amount);
            case "d" -> Duration.ofDays(amount);
            default -> throw new IllegalArgumentException("invalid duration: " + text);
        };
    }

    /** The inverse of {@link #parseDuration}. */
    static String formatDuration(Duration duration) {
        long millis = duration.toMillis();
        if (millis % 1000 != 0) {
            return millis + "ms";
        }
        return millis % 60_000 == 0 && millis != 0 ? millis / 60_000 + "m" : millis / 1000 + "s";
    }
}
