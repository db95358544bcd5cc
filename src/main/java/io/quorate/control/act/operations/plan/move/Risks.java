package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ReplicationCompatibility;
import io.quorate.model.Instance;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Warnings to show before a replica's source changes, one sentence each. */
final class Risks {

    private Risks() {}

    /** Warns about stopped threads. Changing the source clears the last error, so the warning quotes it. */
    static List<String> ofStoppedThreads(Replica replica) {
        ReplicationChannel channel = replica.channel();
        Optional<String> stoppedWarning = replica.runningThreads().isEmpty()
                ? Optional.of(replica.key() + " is stopped and stays stopped")
                : Optional.empty();
        boolean hasFailed =
                !channel.sqlThread().isRunning() && channel.sqlError().isPresent();
        Optional<String> errorWarning = hasFailed
                ? Optional.of("the SQL thread of " + replica.key() + " has stopped with error " + channel.sqlError()
                        + "; the thread stays stopped, and changing the source clears this error message")
                : Optional.empty();
        return Stream.concat(stoppedWarning.stream(), errorWarning.stream()).toList();
    }

    /**
     * Warns about a source with a newer version. Such a move is refused unless {@code LowerReplicaVersionAllowed} is
     * set.
     */
    static List<String> ofVersions(Instance replica, Instance source) {
        return ReplicationCompatibility.isOlder(replica, source)
                ? List.of(replica.key() + " (" + replica.version().series() + ") is older than " + source.key() + " ("
                        + source.version().series() + "), and will stop at any event it does not support")
                : List.of();
    }

    /** Warns that the replica will execute the new source's errant transactions. */
    static List<String> ofErrantSource(Instance replica, Instance source) {
        Optional<GtidSet> executed = replica.executedGtids();
        return source
                .gtid()
                .errant()
                .map(errant -> executed.map(errant::subtract).orElse(errant))
                .filter(errant -> !errant.isEmpty())
                .map(errant -> source.key() + " has errant transactions, and " + replica.key()
                        + " will execute them too: " + errant.toLine())
                .stream()
                .toList();
    }
}
