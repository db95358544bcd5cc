package io.quorate.consensus.statemachine.tags;

import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.Annotations;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.LosslessEnd;
import io.quorate.model.Maintenance;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecordEntry;
import io.quorate.model.ServerRecord;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Records as the API shows them, for tests. */
public final class TestTags {

    private static final String COPY =
            "phase:hooks;percent:0;donor:db2:3306;below:db3:3306;started:2026-01-02T03:04:05Z;id:op1;attempt:1;baseline:0-1-7;bandwidth:0";

    private TestTags() {}

    /** Values as the last release writes them. */
    public static Stream<MetadataChange.PutTag> releasedTags(InstanceKey server) {
        return """
                incomplete-data=gap 0-1-7
                incomplete-data=gap
                incomplete-data=diverged
                incomplete-data=unsynced
                incomplete-data=filtered
                incomplete-data=restored from a partial dump
                incomplete-data=
                data-error=1062
                reused-gtids=3e11fa47-71ca-11e1-9e33-c80aa9429562:6-7
                copy-pending=COPY
                last-copy=COPY
                acknowledgers=count:1;required:2;servers:db2:3307,db3:3306
                acknowledgers=count:0;required:0;servers:
                lost-commits=possible;recovery:17:a
                relaxed-syncing=binlog:1;redo:1;since:1800000000123
                cleared-super-read-only=2026-01-02T03:04:05.678Z
                gtids-off=0-1-5 restoring channel:sales
                uncompared-gtids=0-1-5
                intact-restart=mysql-bin.000002
                role-before-restart=semi-sync:5000ms/1/wait_no_replica/AFTER_SYNC;events:on
                role-before-restart=semi-sync:off;events:on
                writable-before-restart=0-1-7
                writable-before-restart=
                semi-sync-pending=5000ms/2/fall_back/AFTER_COMMIT
                replaced-source=db2:3306
                undo-pending=4 2026-01-02T03:04:05.678Z semi-sync
                restart-pending=job 3
                replication-repair=problem=stopped state=waiting attempts=1 position=1f stopped-by-repair=true reason=a b
                original-net-timeout=60
                forced-reconnect=db2:3306 60 io-only
                unreached-by-proxy=lb1,lb2
                isolation-fence=mysql-bin.000002:157 semi-sync
                gtid-kept=3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5
                """.replace("COPY", COPY)
                .lines()
                .map(line -> line.split("=", 2))
                .map(tag -> new MetadataChange.PutTag(server, tag[0], tag[1]));
    }

    /** A value that Quorate can read, if the name is reserved. */
    public static String anyValue(String name) {
        return releasedTags(new InstanceKey("db", 3306))
                .filter(tag -> tag.name().equals(name)
                        && TagText.parse(name, "test-value").isEmpty())
                .map(MetadataChange.PutTag::value)
                .findFirst()
                .orElse("test-value");
    }

    /** The tags of every server that has any. */
    public static SortedMap<InstanceKey, SortedMap<String, String>> of(ReplicatedState state) {
        SortedMap<InstanceKey, SortedMap<String, String>> all = new TreeMap<>();
        state.taggedServers().forEach(server -> all.put(server, state.tagsOf(server)));
        return all;
    }

    public static <T extends RecordEntry> Optional<T> entryIn(Map<String, String> tags, Class<T> type) {
        return Optional.ofNullable(tags.get(ReservedTags.of(type).name())).flatMap(text -> parse(type, text));
    }

    public static <T extends RecordEntry> Optional<T> parse(Class<T> type, String text) {
        return TagText.parse(ReservedTags.of(type).name(), text).map(type::cast);
    }

    public static Annotations annotations(
            Optional<Downtime> downtime,
            Optional<ClusterDowntime> clusterDowntime,
            Optional<Maintenance> maintenance,
            Optional<PromotionRule> rule,
            SortedMap<String, String> tags,
            String advertisedHost,
            Optional<LosslessEnd> losslessEnd) {
        ServerRecord record = ReservedTags.addTo(ServerRecord.EMPTY, new InstanceKey("db", 3306), tags);
        return new Annotations(
                downtime,
                clusterDowntime,
                maintenance,
                rule,
                tags,
                record,
                advertisedHost,
                losslessEnd,
                /* mayReissueGtids= */ false);
    }
}
