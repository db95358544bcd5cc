package io.quorate.control.act.operations.plan.move;

import io.quorate.base.regex.UserPattern;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.PatternSyntaxException;

/** Selects the replicas for a bulk operation. */
final class ReplicaSelection {

    private ReplicaSelection() {}

    /**
     * Returns the direct replicas whose {@code host:port} matches the pattern; an empty pattern matches all. Group
     * Replication secondaries are excluded, because they follow the group's elected primary.
     */
    static List<InstanceKey> replicas(
            Topology topology, InstanceKey source, String pattern, InstanceKey excludedServer) {
        Predicate<InstanceKey> matches = matcher(pattern);
        return topology.replicasOf(source).stream()
                .filter(member -> !isGroupSecondary(member))
                .map(Member::key)
                .filter(key -> !key.equals(excludedServer))
                .filter(matches)
                .toList();
    }

    /** Like {@link #replicas}, but replaces each binlog server with its replicas, which read the same binary log. */
    static List<InstanceKey> binlogReaders(
            Topology topology, InstanceKey source, String pattern, InstanceKey excludedServer) {
        List<InstanceKey> readers = new ArrayList<>();
        topology.replicasOf(source).stream()
                .filter(ReplicaSelection::isBinlogServer)
                .forEach(server -> readers.addAll(binlogReaders(topology, server.key(), pattern, excludedServer)));
        replicas(topology, source, pattern, excludedServer).stream()
                .filter(key -> topology.member(key)
                        .filter(ReplicaSelection::isBinlogServer)
                        .isEmpty())
                .forEach(readers::add);
        return readers;
    }

    static boolean isBinlogServer(Member member) {
        return member.instance().map(Instance::isBinlogServer).orElse(false);
    }

    private static boolean isGroupSecondary(Member member) {
        return member.instance().map(Instance::isGroupSecondary).orElse(false);
    }

    private static Predicate<InstanceKey> matcher(String pattern) {
        try {
            UserPattern compiledPattern = UserPattern.compile(pattern);
            return key -> compiledPattern.isFoundIn(key.toString());
        } catch (PatternSyntaxException e) {
            return key -> false;
        }
    }

    /** Refuses an invalid regular expression. */
    static Checked<String> validatePattern(String pattern) {
        try {
            UserPattern.compile(pattern);
            return Checked.of(pattern);
        } catch (PatternSyntaxException e) {
            return Checked.refused(new Refusal(
                    RefusalCode.BAD_ARGUMENT,
                    "pattern '" + pattern + "' is not a valid regular expression: " + e.getDescription(),
                    "the pattern is matched against host:port"));
        }
    }

    static String describe(String pattern) {
        return pattern.isEmpty() ? "" : ", only those matching '" + pattern + "'";
    }
}
