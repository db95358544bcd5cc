package io.quorate.model;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The health of one server at a given time: the age of its last probe, and its problems. Ages are compared in whole
 * seconds, so that a probe that takes a few milliseconds does not count as late.
 *
 * @param isUpToDate whether a probe ended within the poll period
 * @param isRecentlyChecked whether a probe ended within five poll periods
 * @param status {@code invalid}, {@code unchecked}, {@code nonreplicating}, {@code lag} or {@code ok}, whichever
 *     applies first
 * @param lag the lag as display text: a duration such as {@code 3s}, the text {@code null} if the replica reports no
 *     lag, {@code unknown} or {@code detached}
 * @param problems in the order of {@link Problem}; the first four constants of that enum exclude each other
 */
public record ServerCondition(
        boolean isUpToDate, boolean isRecentlyChecked, String status, String lag, List<Problem> problems) {

    public ServerCondition {
        problems = List.copyOf(problems);
    }

    public static ServerCondition of(Member member, Thresholds thresholds, Instant now) {
        boolean isRecentlyChecked = isCheckedWithin(member, thresholds.maxRecentCheckAge(), now);
        return new ServerCondition(
                isCheckedWithin(member, thresholds.pollPeriod(), now),
                isRecentlyChecked,
                status(member, isRecentlyChecked, thresholds),
                lag(member, isRecentlyChecked),
                problems(member, isRecentlyChecked, thresholds));
    }

    private static boolean isCheckedWithin(Member member, Duration maxAge, Instant now) {
        return member.observation()
                .lastChecked()
                .map(checkedAt -> Duration.between(checkedAt, now).toSeconds() <= maxAge.toSeconds())
                .orElse(false);
    }

    private static String status(Member member, boolean isRecentlyChecked, Thresholds thresholds) {
        if (!member.isLastCheckValid()) {
            return "invalid";
        }
        if (!isRecentlyChecked) {
            return "unchecked";
        }
        if (member.isReplica() && !member.isReplicating()) {
            return "nonreplicating";
        }
        return member.isReplica() && !member.isLagWithin(thresholds.maintenanceLag()) ? "lag" : "ok";
    }

    private static String lag(Member member, boolean isRecentlyChecked) {
        if (hasDetachedCoordinates(member)) {
            return "detached";
        }
        if (!member.isLastCheckValid() || !isRecentlyChecked) {
            return "unknown";
        }
        if (!member.isReplica()) {
            return "0s";
        }
        return member.isReplicating() ? member.lag().fold(l -> l.toSeconds() + "s", () -> "null") : "null";
    }

    /** Detects a legacy way to detach a replica, which prefixed the log file name instead of the source host. */
    private static boolean hasDetachedCoordinates(Member member) {
        return member.channel()
                .map(c -> c.executedCoordinates().file().startsWith("//"))
                .orElse(false);
    }

    private static List<Problem> problems(Member member, boolean isRecentlyChecked, Thresholds thresholds) {
        List<Problem> problems = new ArrayList<>();
        if (!member.isLastCheckValid()) {
            problems.add(Problem.LAST_CHECK_INVALID);
        } else if (!isRecentlyChecked) {
            problems.add(Problem.NOT_RECENTLY_CHECKED);
        } else if (member.isReplica() && !member.isReplicating()) {
            problems.add(Problem.NOT_REPLICATING);
        } else if (member.lag().isKnown() && !member.isLagWithin(thresholds.reasonableLag())) {
            problems.add(Problem.REPLICATION_LAG);
        }
        member.instance().ifPresent(instance -> {
            if (instance.gtid().hasErrant()) {
                problems.add(Problem.ERRANT_GTID);
            }
            if (instance.group().map(g -> !g.state().equals("ONLINE")).orElse(false)) {
                problems.add(Problem.GROUP_REPLICATION_MEMBER_NOT_ONLINE);
            }
        });
        return problems;
    }
}
