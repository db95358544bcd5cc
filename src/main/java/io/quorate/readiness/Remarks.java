package io.quorate.readiness;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.FleetView;
import io.quorate.readmodel.Heirs;
import io.quorate.readmodel.Quarantined;
import io.quorate.recovery.plan.outlook.Outlook;
import io.quorate.text.ShellWord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What is no failure that would be repaired, and is still the answer to somebody who asks why. */
final class Remarks {

    private final ClusterView cluster;
    private final FleetView fleet;
    private final Instant now;

    private Remarks(ClusterView cluster, FleetView fleet, Instant now) {
        this.cluster = cluster;
        this.fleet = fleet;
        this.now = now;
    }

    /**
     * A sentence each, with what to do.
     *
     * @param failures what is wrong now; of those servers it is told there whether they can be written to
     */
    static List<String> of(ClusterView cluster, List<Outlook> failures, FleetView fleet, Instant now) {
        Remarks remarks = new Remarks(cluster, fleet, now);
        List<String> found = new ArrayList<>();
        for (Member head : cluster.topology().heads()) {
            remarks.heir(head.key())
                    .map(heir -> remarks.replaced(head, heir))
                    .or(() -> remarks.formerPartner(head))
                    .ifPresent(found::add);
        }
        return found.isEmpty() && failures.isEmpty() ? remarks.besidesFailures() : found;
    }

    private List<String> besidesFailures() {
        return Stream.concat(
                        closed().stream(),
                        cluster.topology().members().stream().flatMap(member -> silent(member).stream()))
                .toList();
    }

    /** Whoever does not answer is no failure where nothing hangs below it; a group sees to its members itself. */
    private Optional<String> silent(Member member) {
        if (member.isDowntimedAt(now) || member.annotations().isInMaintenanceAt(now)) {
            return Optional.empty();
        }
        String then = member.instance()
                .flatMap(Instance::group)
                .map(group -> group.isPrimary()
                        ? "Group Replication elects a new primary if a majority of members remains"
                        : "its replication group continues if a majority of members remains")
                .orElse("no recovery is needed");
        return member.observation()
                .failure()
                .map(failure -> member.key()
                        + (failure.isUnreachable()
                                ? " is unreachable; "
                                : " cannot be read: " + failure.message() + "; ")
                        + then);
    }

    /** Who serves in its place, in a cluster of which it is no part any more. */
    private Optional<InstanceKey> heir(InstanceKey head) {
        return Heirs.of(head, fleet.state().recoveries().recoveries())
                .filter(heir -> cluster.member(heir).isEmpty());
    }

    /** Of two co-primaries the one that took over still replicates from the other. */
    private Optional<String> formerPartner(Member head) {
        return Heirs.of(head.key(), fleet.state().recoveries().recoveries())
                .filter(heir -> head.isCoPrimary() && !head.isLastCheckValid())
                .map(heir -> head.key() + " was replaced by " + heir
                        + "; once started, it rejoins automatically as a read-only replica");
    }

    private String replaced(Member head, InstanceKey heir) {
        InstanceKey key = head.key();
        String then = Quarantined.of(fleet).stream()
                .filter(quarantined -> quarantined.key().equals(key))
                .findFirst()
                .map(quarantined -> "it has transactions that " + heir + " never had ("
                        + quarantined.own().toLine() + "); save them: quorate-client export-transactions "
                        + ShellWord.of(key)
                        + ", then rebuild it: quorate-client rejoin " + ShellWord.of(key) + " --clone")
                .orElse((head.isLastCheckValid() ? "" : "once it is reachable again, ")
                        + "make it a replica: quorate-client " + returning(head, heir));
        return key + " was replaced by " + heir + "; " + then;
    }

    /** Two co-primaries that a third server replaced still replicate from each other, and whoever replicates is moved. */
    private static String returning(Member head, InstanceKey heir) {
        return head.isCoPrimary()
                ? "relocate " + ShellWord.of(head.key()) + " " + ShellWord.of(heir)
                : "rejoin " + ShellWord.of(head.key());
    }

    /** A primary that takes no writes is a failure only where it may be opened, and not while somebody works on it. */
    private Optional<String> closed() {
        List<Member> heads = cluster.topology().heads();
        boolean isClosed =
                cluster.size() > 1 && !heads.isEmpty() && heads.stream().allMatch(Remarks::isSeenClosed);
        return isClosed
                ? Optional.of("writes are unavailable: the primary "
                        + heads.get(0).key() + " is read-only; run: quorate-client set-writeable "
                        + ShellWord.of(heads.get(0).key()))
                : Optional.empty();
    }

    private static boolean isSeenClosed(Member head) {
        return head.isLastCheckValid()
                && head.instance().filter(Instance::isReadOnly).isPresent();
    }
}
