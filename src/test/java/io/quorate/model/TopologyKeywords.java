package io.quorate.model;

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
        registerSemiSyncAndGroupKeywords();
    }

    private TopologyKeywords() {}

    static void apply(String keyword, TopologyServerSpec spec) {
        int equalsIndex = keyword.indexOf('=');
        if (equalsIndex < 0) {
            Consumer<TopologyServerSpec> flag = FLAG_KEYWORDS.get(keyword);
            if (flag == null) {
                throw new IllegalArgumentException("unknown keyword \"" + keyword + "\" at " + spec.key + "; known flags: "
                + FLAG_KEYWORDS.keySet() + "; known keywords that take a value: " + VALUE_KEYWORDS.keySet());
            }
            flag.accept(spec);
            return;
        }
        BiConsumer<TopologyServerSpec, String> value = VALUE_KEYWORDS.get(keyword.substring(0, equalsIndex));
        if (value == null) {
            throw new IllegalArgumentException("unknown keyword \"" + keyword.substring(0, equalsIndex) + "=\" at "
                    + spec.key + "; known keywords that take a value: " + VALUE_KEYWORDS.keySet());
        }
        value.accept(spec, keyword.substring(equalsIndex + 1));
    }

    static String keywordOf(ProbeFailure.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static void registerRoleAndProbeKeywords() {
        flag("primary", s -> require(s.parent == null, "a primary must not have a source", s));
        flag("replica", s -> require(s.parent != null, "a replica must have a source", s));
        flag("intermediate", s -> require(s.parent != null, "an intermediate source must have a source", s));
        flag("names-cluster", s -> s.namesCluster = true);
        for (ProbeFailure.Kind kind : ProbeFailure.Kind.values()) {
            flag(keywordOf(kind), s -> s.failure = Optional.of(kind));
        }
        flag("unreachable", s -> s.failure = Optional.of(ProbeFailure.Kind.TIMEOUT));
        flag("partial", s -> s.partial = true);
        flag("never-probed", s -> s.neverProbed = true);
        value("failing", (s, v) -> s.failingFor = Optional.of(parseDuration(v)));
        value("attempts", (s, v) -> s.attempts = Integer.parseInt(v));
        value("seen", (s, v) -> s.seenAgo = Optional.of(parseDuration(v)));
        value("checked", (s, v) -> s.checkedAgo = Optional.of(parseDuration(v)));
        value("probing", (s, v) -> s.probingFor = Optional.of(parseDuration(v)));
    }

    private static void registerAnnotationKeywords() {
        flag("downtime", s -> s.downtimeLeft = Optional.of(Duration.ofMinutes(10)));
        flag("downtime-over", s -> s.downtimeLeft = Optional.of(Duration.ofSeconds(-1)));
        value("downtime", (s, v) -> s.downtimeLeft = Optional.of(parseDuration(v)));
        value("cluster-downtime", (s, v) -> s.clusterDowntimeLeft = Optional.of(parseDuration(v)));
        value("downtime-reason", (s, v) -> s.downtimeReason = v);
        flag("maintenance", s -> s.inMaintenance = true);
        value("rule", (s, v) -> s.registeredRule = Optional.of(rule(v)));
        value("own-rule", (s, v) -> s.ownRule = Optional.of(rule(v)));
    }

    private static void registerServerKeywords() {
        for (ServerFlavor flavor : ServerFlavor.values()) {
            flag(flavor.name().toLowerCase(Locale.ROOT), s -> s.flavor = flavor);
        }
        value("version", (s, v) -> s.version = v);
        value("server-id", (s, v) -> s.serverId = Optional.of(Integer.parseInt(v)));
        value("uuid", (s, v) -> s.uuid = v);
        value("uptime", (s, v) -> s.uptime = parseDuration(v));
        value("alias", (s, v) -> s.alias = v);
        flag("read-only", s -> s.readOnly = Optional.of(true));
        flag("super-read-only", TopologyKeywords::superReadOnly);
        flag("writable", s -> s.readOnly = Optional.of(false));
        flag("no-binlog", s -> s.binlogEnabled = false);
        flag("no-log-updates", s -> s.logsUpdates = false);
        value("format", (s, v) -> s.format = v);
        value("row-image", (s, v) -> s.rowImage = v);
        value("binlog", (s, v) -> s.binlog = v);
        value("dc", (s, v) -> s.dataCenter = v);
        value("region", (s, v) -> s.region = v);
        value("env", (s, v) -> s.environment = v);
        value("cluster-alias", (s, v) -> s.clusterAlias = v);
        value("cluster-domain", (s, v) -> s.clusterDomain = v);
        flag("pseudo-gtid", s -> s.pseudoGtid = true);
        flag("no-credentials", s -> s.credentials = false);
        flag("refuses-clients", s -> s.refusesClients = true);
        value("waits-for", (s, v) -> s.applierWaitsFor = v);
    }

    private static void superReadOnly(TopologyServerSpec spec) {
        spec.readOnly = Optional.of(true);
        spec.superReadOnly = true;
    }

    private static void registerReplicationKeywords() {
        value("co-primary", (s, v) -> s.coPrimary = Optional.of(Topologies.key(v)));
        value("also-from", (s, v) -> s.secondSource = Optional.of(Topologies.key(v)));
        flag("detached", s -> s.detached = true);
        flag("reset", s -> s.reset = true);
        flag("io-stopped", s -> s.io = ThreadState.STOPPED);
        flag("io-connecting", s -> s.io = ThreadState.CONNECTING);
        flag("io-error", s -> ioError(s, 2003));
        value("io-error", (s, v) -> ioError(s, Integer.parseInt(v)));
        flag("sql-stopped", s -> s.sql = ThreadState.STOPPED);
        flag("sql-error", s -> sqlError(s, 1062));
        value("sql-error", (s, v) -> sqlError(s, Integer.parseInt(v)));
        flag("stopped", s -> s.io = s.sql = ThreadState.STOPPED);
        value("lag", (s, v) -> s.lag = Optional.of(lag(v)));
        value("delay", (s, v) -> s.delay = parseDuration(v));
        flag("filtered", s -> s.filtered = true);
        value("binlog-filter", (s, v) -> s.binlogFilter = v);
        value("lacks", (s, v) -> s.missingPrivileges = List.of(v));
        value("binlog-state", (s, v) -> s.binlogState = Optional.of(v));
        value("started-with", (s, v) -> s.logStart = Optional.of(v));
        value("tag", (s, v) -> s.tags.put(v.split("=", 2)[0], v.contains("=") ? v.split("=", 2)[1] : "drawn"));
        value("set", (s, v) -> s.settings.put(v.split(":", 2)[0], v.split(":", 2)[1]));
        value("persisted", (s, v) -> s.persisted.put(v.split(":", 2)[0], v.split(":", 2)[1]));
        flag("tls", s -> s.tls = true);
        value("user", (s, v) -> s.user = v);
        value("read", (s, v) -> s.readCoordinates = Optional.of(v));
        value("exec", (s, v) -> s.executedCoordinates = Optional.of(v));
        flag("no-gtid", s -> s.usesGtid = false);
        value("gtid-mode", (s, v) -> s.gtidMode = Optional.of(v));
        value("gtid", (s, v) -> s.gtid = v);
        value("purged", (s, v) -> s.purged = Optional.of(v));
        value("retrieved", (s, v) -> s.retrieved = Optional.of(v));
        value("errant", (s, v) -> s.errant = Optional.of(v));
    }

    /**
     * Connection and login errors leave the I/O thread connecting, and other errors stop it. A later {@code io-stopped}
     * changes only the state.
     */
    private static void ioError(TopologyServerSpec spec, int number) {
        String message = number == 1236 ? "Got fatal error 1236 from master" : "error connecting to source 'repl@...'";
        spec.ioError = new ReplicationError(number, message);
        spec.io = spec.ioError.isLostConnection() || number == 1045 ? ThreadState.CONNECTING : ThreadState.STOPPED;
    }

    private static void sqlError(TopologyServerSpec spec, int number) {
        spec.sqlError = new ReplicationError(number, "the applier stopped with error " + number);
        spec.sql = ThreadState.STOPPED;
    }

    private static void registerSemiSyncAndGroupKeywords() {
        value("runs-event", (s, v) -> s.addEvent(v, ScheduledEvents.Status.ENABLED));
        value("has-event", (s, v) -> s.addEvent(v, ScheduledEvents.Status.DISABLED));
        value("handed-over-event", (s, v) -> s.addEvent(v, ScheduledEvents.Status.HANDED_OVER));
        value("event-access", (s, v) -> s.eventAccess = ScheduledEvents.Access.valueOf(v));
        flag("semi-sync-plugins", s -> s.semiSyncPlugins = true);
        flag("semi-sync-source", s -> s.semiSyncSource = true);
        flag("semi-sync-active", s -> s.semiSyncActive = s.semiSyncSource = true);
        flag("semi-sync-replica", s -> s.semiSyncReplica = true);
        value("semi-sync-timeout", (s, v) -> s.semiSyncTimeout = parseDuration(v));
        flag("after-commit", s -> s.afterSync = false);
        flag("no-wait-without-replicas", s -> s.waitsWithoutReplicas = false);
        value("wait", (s, v) -> s.waitForReplicaCount = Integer.parseInt(v));
        value("waiting", (s, v) -> s.waitingCommits = Integer.parseInt(v));
        value("clients", (s, v) -> s.clients = Integer.parseInt(v));
        value("priority", (s, v) -> s.priority = Integer.parseInt(v));
        value("group", (s, v) -> s.group = v);
        value("group-state", (s, v) -> s.groupState = v);
        value("group-role", (s, v) -> s.groupRole = Optional.of(v));
    }

    private static void flag(String keyword, Consumer<TopologyServerSpec> action) {
        FLAG_KEYWORDS.put(keyword, action);
    }

    private static void value(String keyword, BiConsumer<TopologyServerSpec, String> action) {
        VALUE_KEYWORDS.put(keyword, action);
    }

    private static void require(boolean condition, String rule, TopologyServerSpec spec) {
        if (!condition) {
            throw new IllegalArgumentException(
                    rule + ", but " + spec.key + " is indented in a way that contradicts this role");
        }
    }

    private static PromotionRule rule(String keyword) {
        return PromotionRule.parse(keyword.replace('-', '_'))
                .orElseThrow(() -> new IllegalArgumentException("unknown promotion rule: " + keyword));
    }

    private static ReplicationLag lag(String text) {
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
