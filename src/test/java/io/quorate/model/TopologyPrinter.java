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
    private final Set<InstanceKey> printed = new HashSet<>();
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
        if (!printed.add(member.key())) {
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
        observation(member.observation(), keywords);
        annotations(member.annotations(), keywords);
        member.instance().ifPresent(instance -> {
            server(instance, depth, keywords);
            instance.channel().ifPresent(channel -> channel(instance, channel, depth, keywords));
            gtids(instance, keywords);
            semiSync(instance.semiSync(), keywords);
            instance.group().ifPresent(group -> group(group, depth, keywords));
        });
        return keywords;
    }

    private void observation(Observation observation, List<String> keywords) {
        addIf(keywords, observation.instance().isEmpty(), "never-probed");
        observation.failure().ifPresent(failure -> {
            keywords.add(TopologyKeywords.keywordOf(failure.kind()));
            addIf(keywords, failure.isPartial(), "partial");
            keywords.add("attempts=" + observation.failedAttempts());
        });
        observation.failingSince().ifPresent(at -> keywords.add("failing=" + ago(at)));
        observation
                .lastSeen()
                .filter(at ->
                        observation.failure().isPresent() || !at.equals(now.minus(TopologyServerSpec.DEFAULT_SEEN_AGO)))
                .ifPresent(at -> keywords.add("seen=" + ago(at)));
        observation
                .lastAttempted()
                .filter(at -> observation.lastChecked().map(at::isAfter).orElse(true))
                .ifPresent(at -> keywords.add("probing=" + ago(at)));
    }

    private String ago(Instant at) {
        return TopologyKeywords.formatDuration(Duration.between(at, now));
    }

    private void annotations(Annotations annotations, List<String> keywords) {
        annotations.downtime().ifPresent(d -> {
            keywords.add(
                    d.isActiveAt(now)
                            ? "downtime=" + TopologyKeywords.formatDuration(Duration.between(now, d.ends()))
                            : "downtime-over");
            addIf(keywords, d.isLostInRecovery(), "downtime-reason=" + d.reason());
        });
        addIf(keywords, annotations.isInMaintenanceAt(now), "maintenance");
        annotations.registeredRule().ifPresent(rule -> keywords.add("rule=" + rule.apiName()));
    }

    private static void server(Instance instance, int depth, List<String> keywords) {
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
        coordinates("binlog", log.coordinates(), keywords);
        ServerLocation serverLocation = instance.place();
        addIf(keywords, !serverLocation.dataCenter().isEmpty(), "dc=" + serverLocation.dataCenter());
        addIf(keywords, !serverLocation.region().isEmpty(), "region=" + serverLocation.region());
        addIf(keywords, !serverLocation.environment().isEmpty(), "env=" + serverLocation.environment());
        instance.promotionRule().ifPresent(rule -> keywords.add("own-rule=" + rule.apiName()));
        addIf(keywords, instance.usesPseudoGtid(), "pseudo-gtid");
        addIf(keywords, !instance.replicationCredentialsAvailable(), "no-credentials");
        ServerImpairments serverImpairments = instance.hindrances();
        addIf(keywords, serverImpairments.refusesClients(), "refuses-clients");
        addIf(
                keywords,
                !serverImpairments.appliersWaitFor().isEmpty(),
                "waits-for=" + serverImpairments.appliersWaitFor());
    }

    private static void coordinates(String keyword, BinlogCoordinates at, List<String> keywords) {
        boolean isDefault = at.isEmpty() || at.toString().equals(TopologyServerSpec.DEFAULT_COORDINATES);
        addIf(keywords, !isDefault, keyword + "=" + at);
    }

    private static void channel(Instance instance, ReplicationChannel channel, int depth, List<String> keywords) {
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
        boolean isStateImplied = channel.ioError().isPresent() && channel.ioThread() != ThreadState.STOPPED;
        addIf(keywords, channel.ioThread() == ThreadState.STOPPED, "io-stopped");
        addIf(keywords, channel.ioThread() == ThreadState.CONNECTING && !isStateImplied, "io-connecting");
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
        coordinates("read", channel.readCoordinates(), keywords);
        boolean isBehind = !channel.executedCoordinates().equals(channel.readCoordinates());
        addIf(keywords, isBehind, "exec=" + channel.executedCoordinates());
        boolean noGtid = !channel.usesGtid() && instance.version().flavor() != ServerFlavor.MAXSCALE;
        addIf(keywords, noGtid, "no-gtid");
    }

    private void gtids(Instance instance, List<String> keywords) {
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

    private static void semiSync(SemiSync semiSync, List<String> keywords) {
        addIf(keywords, semiSync.sourceActive(), "semi-sync-active");
        addIf(keywords, semiSync.sourceEnabled() && !semiSync.sourceActive(), "semi-sync-source");
        addIf(keywords, semiSync.sourceEnabled(), "wait=" + semiSync.waitForReplicas());
        addIf(keywords, semiSync.sourceEnabled(), "clients=" + semiSync.sourceClients());
        addIf(keywords, semiSync.waitingCommits() > 0, "waiting=" + semiSync.waitingCommits());
        addIf(keywords, semiSync.replicaEnabled(), "semi-sync-replica");
        addIf(keywords, semiSync.priority() != 0, "priority=" + semiSync.priority());
    }

    private static void group(GroupMembership group, int depth, List<String> keywords) {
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
