package io.quorate.consensus.log;

import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.statemachine.Formats;
import java.util.List;
import java.util.Map;

/** The formats and quotas that the members of a Raft cluster, including learners, advertise in their labels. */
record Capabilities(List<Member> members) {

    /** The label for the newest of the {@link Formats} that a node supports. */
    static final String FORMAT_LABEL = "format";

    /** The label for a node's {@link StoreQuota}, in bytes. */
    static final String QUOTA_LABEL = "storeQuota";

    /** The labels of this node. */
    static Map<String, String> labels(StoreQuota quota) {
        return Map.of(
                FORMAT_LABEL, Integer.toString(Formats.CURRENT), QUOTA_LABEL, Long.toString(quota.keyValueBytes()));
    }

    /**
     * The smallest quota of any member. It applies to the whole Raft cluster, because every member holds the whole
     * state.
     */
    StoreQuota quota(StoreQuota localQuota) {
        long smallestBytes = localQuota.keyValueBytes();
        for (Member member : members) {
            smallestBytes = Math.min(smallestBytes, numericLabel(member.labels(), QUOTA_LABEL, smallestBytes));
        }
        return new StoreQuota(smallestBytes);
    }

    /**
     * The newest format that every member supports. A member that has never started, or that last ran a release without
     * {@link Formats#MINIMUM}, counts as supporting that format, because it cannot take part until it does.
     */
    int format() {
        return members.stream().mapToInt(Capabilities::formatOf).min().orElse(Formats.MINIMUM);
    }

    /** Whether a member runs the release that introduced {@link Formats#MINIMUM}, which still replicates to older ones. */
    boolean mayReplicateToOutdatedNodes() {
        return members.stream().anyMatch(member -> advertisedFormat(member.labels()) == Formats.MINIMUM);
    }

    static long advertisedFormat(Map<String, String> labels) {
        return numericLabel(labels, FORMAT_LABEL, Formats.V1);
    }

    /** The IDs of the members that do not support a format. */
    List<String> membersWithoutFormat(int format) {
        return members.stream()
                .filter(member -> formatOf(member) < format)
                .map(member -> member.id().text())
                .toList();
    }

    private static int formatOf(Member member) {
        return Math.clamp(advertisedFormat(member.labels()), Formats.MINIMUM, Formats.CURRENT);
    }

    private static long numericLabel(Map<String, String> labels, String label, long defaultValue) {
        String text = labels.get(label);
        try {
            return text == null ? defaultValue : Math.max(1, Long.parseLong(text));
        } catch (NumberFormatException e) {
            return defaultValue;
        }
    }
}
