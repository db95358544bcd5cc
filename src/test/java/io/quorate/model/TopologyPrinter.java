package io.quorate.model;

import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/** Prints a topology with the keywords of {@link TopologyKeywords}, omitting defaults. */
final class TopologyPrinter {

    private final Topology topology;
    private final Instant now;
    private final Set<InstanceKey> printedKeys = new HashSet<>();
    private final StringBuilder text = new StringBuilder();

    TopologyPrinter(Topology topology, Instant now) {
        this.topology = topology;
        this.now = now;
    }

    String print() {
        topology.roots().forEach(root -> print(root, 0));
        topology.members().forEach(member -> print(member, 0));
        return text.toString();
    }

    private void print(Member member, int depth) {
        if (!printedKeys.add(member.key())) {
            return;
        }
        text.append("  ".repeat(Math.max(0, depth - 1))).append(depth > 0 ? "+ " : "");
        text.append(name(member.key())).append(' ').append(String.join(" ", keywords(member, depth)));
        text.append('\n');
        topology.replicasOf(member.key()).forEach(replica -> print(replica, depth + 1));
    }

    private static String name(InstanceKey key) {
        return key.port() == InstanceKey.DEFAULT_PORT ? key.host() : key.toString();
    }

    private List<String> keywords(Member member, int depth) {
        List<String> keywords = new ArrayList<>();
        keywords.add(depth == 0 ? "primary" : topology.replicasOf(member.key()).isEmpty() ? "replica" : "intermediate");
        addProbeKeywords(member.observation(), keywords);
        addAnnotationKeywords(member.annotations(), keywords);
        member.instance().ifPresent(instance -> {
            addServerKeywords(instance, depth, keywords);
            instance.channel().ifPresent(channel -> addChannelKeywords(instance, channel, depth, keywords));
            addGtidKeywords(instance, keywords);
            addSemiSyncKeywords(instance.semiSync(), keywords);
            instance.group().ifPresent(group -> addGroupKeywords(group, depth, keywords));
        });
        return keywords;
    }

    private void addProbeKeywords(Observation observation, List<String> keywords) {
        addIf(keywords, observation.instance().isEmpty(), "never-probed");
        observation.failure().ifPresent(failure -> {
            keywords.add(TopologyKeywords.keywordOf(failure.kind()));
            addIf(keywords, failure.isPartial(), "partial");
            keywords.add("attempts=" + observation.failedAttempts());
        });
        observation.failingSince().ifPresent(time -> keywords.add("failing=" + formatAge(time)));
        observation
                .lastSeen()
                .filter(time -> observation.failure().isPresent()
                        || !time.equals(now.minus(TopologyServerSpec.DEFAULT_SEEN_AGO)))
                .ifPresent(time -> keywords.add("seen=" + formatAge(time)));
        observation
                .lastAttempted()
                .filter(time -> observation.lastChecked().map(time::isAfter).orElse(true))
                .ifPresent(time -> keywords.add("probing=" + formatAge(time)));
    }

    private String formatAge(Instant time) {
        return TopologyKeywords.formatDuration(Duration.between(time, now));
    }

    private void addAnnotationKeywords(Annotations annotations, List<String> keywords) {
        annotations.downtime().ifPresent(downtime -> {
            keywords.add(
                    downtime.isActiveAt(now)
                            ? "downtime=" + TopologyKeywords.formatDuration(Duration.between(now, downtime.ends()))
                            : "downtime-over");
            addIf(keywords, downtime.isLostInRecovery(), "downtime-reason=" + downtime.reason());
        });
        addIf(keywords, annotations.isInMaintenanceAt(now), "maintenance");
        annotations.registeredRule().ifPresent(rule -> keywords.add("rule=" + rule.apiName()));
    }

    private static void addServerKeywords(Instance instance, int depth, List<String> keywords) {
        ServerVersion version = instance.version();
        addIf(
                keywords,
                version.flavor() != ServerFlavor.MYSQL,
                version.flavor().name().toLowerCase(Locale.ROOT));
        String versionNumber = version.text().replace("-MariaDB-log", "").replace("-maxscale", "");
        boolean isDefault = Set.of("8.0.31", "8.0.31-23", "11.4.5", "6.4.0").contains(versionNumber);
        addIf(keywords, !isDefault, "version=" + versionNumber);
        addIf(keywords, instance.isSuperReadOnly(), "super-read-only");
        addIf(keywords, instance.isReadOnly() && !instance.isSuperReadOnly() && depth == 0, "read-only");
        addIf(keywords, !instance.isReadOnly() && depth > 0, "writable");
        BinaryLog log = instance.binaryLog();
        addIf(keywords, !log.isEnabled(), "no-binlog");
        addIf(keywords, !log.logsReplicaUpdates(), "no-log-updates");
        addIf(keywords, !log.format().equals("ROW"), "format=" + log.format());
        addCoordinatesKeyword("binlog", log.coordinates(), keywords);
        ServerLocation serverLocation = instance.location();
        addIf(keywords, !serverLocation.dataCenter().isEmpty(), "dc=" + serverLocation.dataCenter());
        addIf(keywords, !serverLocation.region().isEmpty(), "region=" + serverLocation.region());
        addIf(keywords, !serverLocation.environment().isEmpty(), "env=" + serverLocation.environment());
        instance.promotionRule().ifPresent(rule -> keywords.add("own-rule=" + rule.apiName()));
        addIf(keywords, instance.usesPseudoGtid(), "pseudo-gtid");
        addIf(keywords, !instance.replicationCredentialsAvailable(), "no-credentials");
        ServerImpairments serverImpairments = instance.impairments();
        addIf(keywords, serverImpairments.refusesClients(), "refuses-clients");
        addIf(
                keywords,
                !serverImpairments.applierWaitState().isEmpty(),
                "waits-for=" + serverImpairments.applierWaitState());
    }

    private static void addCoordinatesKeyword(String keyword, BinlogCoordinates coordinates, List<String> keywords) {
        boolean isDefault =
                coordinates.isEmpty() || coordinates.toString().equals(TopologyServerSpec.DEFAULT_COORDINATES);
        addIf(keywords, !isDefault, keyword + "=" + coordinates);
    }

    private static void addChannelKeywords(
            Instance instance, ReplicationChannel channel, int depth, List<String> keywords) {
        addIf(keywords, depth == 0 && !channel.source().isDetached(), "co-primary=" + name(channel.source()));
        addIf(keywords, channel.source().isDetached(), "detached");
        addIf(
                keywords,
                channel.ioError().isPresent(),
                "io-error=" + channel.ioError().number());
        addIf(
                keywords,
                channel.sqlError().isPresent(),
                "sql-error=" + channel.sqlError().number());
        boolean errorImpliesConnecting = channel.ioError().isPresent() && channel.ioThread() != ThreadState.STOPPED;
        addIf(keywords, channel.ioThread() == ThreadState.STOPPED, "io-stopped");
        addIf(keywords, channel.ioThread() == ThreadState.CONNECTING && !errorImpliesConnecting, "io-connecting");
        addIf(
                keywords,
                channel.sqlThread() == ThreadState.STOPPED
                        && !channel.sqlError().isPresent(),
                "sql-stopped");
        Duration delay = channel.configuredDelay();
        addIf(keywords, !delay.isZero(), "delay=" + TopologyKeywords.formatDuration(delay));
        instance.lag()
                .seconds()
                .filter(lag -> lag != delay.toSeconds())
                .ifPresent(lag -> keywords.add("lag=" + TopologyKeywords.formatDuration(Duration.ofSeconds(lag))));
        addIf(keywords, channel.isReplicating() && !instance.lag().isKnown(), "lag=unknown");
        addIf(keywords, channel.isFiltered(), "filtered");
        addIf(keywords, channel.security().tls(), "tls");
        addCoordinatesKeyword("read", channel.readCoordinates(), keywords);
        boolean isBehind = !channel.executedCoordinates().equals(channel.readCoordinates());
        addIf(keywords, isBehind, "exec=" + channel.executedCoordinates());
        boolean noGtid = !channel.usesGtid() && instance.version().flavor() != ServerFlavor.MAXSCALE;
        addIf(keywords, noGtid, "no-gtid");
    }

    private void addGtidKeywords(Instance instance, List<String> keywords) {
        GtidState gtid = instance.gtid();
        gtid.executed().filter(set -> !set.isEmpty()).ifPresent(set -> keywords.add("gtid=" + withServerNames(set)));
        gtid.purged().filter(set -> !set.isEmpty()).ifPresent(set -> keywords.add("purged=" + withServerNames(set)));
        instance.channel()
                .flatMap(ReplicationChannel::retrievedGtids)
                .filter(set -> !Objects.equals(set, gtid.executed().orElse(null)))
                .ifPresent(set -> keywords.add("retrieved=" + withServerNames(set)));
        gtid.errant().filter(set -> !set.isEmpty()).ifPresent(set -> keywords.add("errant=" + withServerNames(set)));
    }

    /** Formats the set with server names in place of UUIDs. */
    private String withServerNames(GtidSet set) {
        String line = set.toLine();
        for (Member member : topology.members()) {
            String uuid = member.instance().map(Instance::serverUuid).orElse("");
            line = uuid.isEmpty() ? line : line.replace(uuid, name(member.key()));
        }
        return line.replace(" ", "");
    }

    private static void addSemiSyncKeywords(SemiSync semiSync, List<String> keywords) {
        addIf(keywords, semiSync.sourceActive(), "semi-sync-active");
        addIf(keywords, semiSync.sourceEnabled() && !semiSync.sourceActive(), "semi-sync-source");
        addIf(keywords, semiSync.sourceEnabled(), "wait=" + semiSync.waitForReplicas());
        addIf(keywords, semiSync.sourceEnabled(), "clients=" + semiSync.sourceClients());
        addIf(keywords, semiSync.waitingCommits() > 0, "waiting=" + semiSync.waitingCommits());
        addIf(keywords, semiSync.replicaEnabled(), "semi-sync-replica");
        addIf(keywords, semiSync.priority() != 0, "priority=" + semiSync.priority());
    }

    private static void addGroupKeywords(GroupMembership group, int depth, List<String> keywords) {
        keywords.add("group=" + group.groupName());
        addIf(keywords, !group.state().equals("ONLINE"), "group-state=" + group.state());
        addIf(keywords, !group.role().equals(depth == 0 ? "PRIMARY" : "SECONDARY"), "group-role=" + group.role());
    }

    private static void addIf(List<String> keywords, boolean condition, String keyword) {
        if (condition) {
            keywords.add(keyword);
        }
    }
}
