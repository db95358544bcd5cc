package io.quorate.recovery.plan;

import io.quorate.model.Amount;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The replicas that a dead primary leaves behind and that were measured, and how much they hold together. All are compared
 * by one measure: by GTIDs of one flavour if anybody goes by them, and those who do not count as having none; else by how
 * far each has got in the log of the primary.
 */
final class Contenders {

    private final List<Contender> all;
    private final Optional<Reach> total;

    /** @param log whose log decides where nobody goes by GTID; of others nothing can be told */
    private Contenders(List<Contender> all, Optional<InstanceKey> log) {
        this.all = all;
        this.total = all.stream()
                .filter(c -> c.isProgressClean() && c.log().equals(log))
                .flatMap(c -> c.progress().stream())
                .reduce(Reach::with);
    }

    static Contenders of(PrimaryFailure failure, Map<InstanceKey, Reading> readings) {
        Optional<Instance> primary = failure.failedMember().instance();
        List<Contender> found = new ArrayList<>();
        for (Member member : Orphans.reachable(failure.topology(), failure.failed())) {
            Reading reading = readings.get(member.key());
            if (reading != null) {
                member.instance()
                        .ifPresent(instance -> contender(failure, member, instance, reading, primary)
                                .ifPresent(found::add));
            }
        }
        return inOneMeasure(failure, CandidateGaps.mark(failure, ofOneFlavor(found)));
    }

    private static Contenders inOneMeasure(PrimaryFailure failure, List<Contender> found) {
        if (found.stream().anyMatch(c -> c.positioning().isPresent())) {
            return new Contenders(found, Optional.empty());
        }
        List<Contender> byLog =
                found.stream().map(c -> c.byLog(failure.logReadBy(c.channel()))).toList();
        return new Contenders(byLog, mainLog(failure.failed(), byLog));
    }

    /** That of the failed primary, if anybody reads it; else the one that most read. */
    private static Optional<InstanceKey> mainLog(InstanceKey failed, List<Contender> byLog) {
        Map<InstanceKey, Long> readers = byLog.stream()
                .flatMap(c -> c.log().stream())
                .collect(Collectors.groupingBy(log -> log, TreeMap::new, Collectors.counting()));
        return readers.containsKey(failed)
                ? Optional.of(failed)
                : readers.entrySet().stream()
                        .max(Map.Entry.<InstanceKey, Long>comparingByValue()
                                .thenComparing(Map.Entry.comparingByKey(Comparator.reverseOrder())))
                        .map(Map.Entry::getKey);
    }

    private static Optional<Contender> contender(
            PrimaryFailure failure, Member member, Instance instance, Reading reading, Optional<Instance> primary) {
        Optional<ReplicationChannel> before = instance.channel();
        return before.map(link -> {
            Optional<GtidSet> executed = reading.executed();
            return new Contender(
                    member,
                    instance,
                    reading.channel(link),
                    failure.isStopped(instance, link),
                    executed,
                    failure.isPartner(member.key())
                            ? instance.gtid().errant()
                            : ErrantSinceProbe.of(instance, executed, primary),
                    Optional.empty(),
                    reading.blockage(),
                    IncompleteData.apartFromGaps(member, failure.failedMember(), failure.topology())
                            .or(() -> reading.channel(link).isFiltered()
                                    ? Optional.of("it has had replication filters since the last probe")
                                    : Optional.empty()),
                    Optional.empty());
        });
    }

    private static List<Contender> ofOneFlavor(List<Contender> found) {
        long oracle = found.stream().filter(Contenders::isOracle).count();
        long mariaDb = found.stream()
                .filter(c -> c.executed().isPresent() && !isOracle(c))
                .count();
        boolean wanted = oracle >= mariaDb;
        return found.stream()
                .map(c -> c.executed().isEmpty() || isOracle(c) == wanted ? c : c.withoutGtids())
                .toList();
    }

    private static boolean isOracle(Contender c) {
        return c.executed().map(OracleGtidSet.class::isInstance).orElse(false);
    }

    List<Contender> all() {
        return all;
    }

    /** What they are; binlog servers aside, unless there is nothing else. */
    List<Instance> instances() {
        List<Instance> servers = all.stream()
                .map(Contender::instance)
                .filter(instance -> !instance.isBinlogServer())
                .toList();
        return servers.isEmpty() ? all.stream().map(Contender::instance).toList() : servers;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /** Whether nobody goes by GTID, so that places in a log are compared. */
    boolean areByLog() {
        return all.stream().anyMatch(c -> c.log().isPresent());
    }

    /** The old systems' word for how replicas are compared and moved. */
    String method() {
        if (all.stream().anyMatch(c -> c.positioning().isPresent())) {
            return "MasterRecoveryGTID";
        }
        return areByLog() ? "MasterRecoveryPseudoGTID" : "NotMasterRecovery";
    }

    /** Whether it has read another log than the others, so that nothing tells which of them has more. */
    boolean isIncomparable(Contender contender) {
        return contender.log().isPresent()
                && total.isPresent()
                && !contender.progress().map(total.get()::covers).orElse(false);
    }

    /** What they hold together of what the primary wrote; empty when nobody tells. */
    Optional<Reach> total() {
        return total;
    }

    /** How much that others hold it has not received, as {@link Reach#beyond} counts; as much as can be if it is not known. */
    long missing(Contender contender) {
        return contender
                .progress()
                .filter(own -> !isIncomparable(contender))
                .flatMap(own -> total.map(t -> t.beyond(own)))
                .orElse(Long.MAX_VALUE);
    }

    /** An amount for people. */
    String words(long amount) {
        return total.map(t -> t.words(amount)).orElseGet(() -> Amount.of(amount, "transaction"));
    }
}
