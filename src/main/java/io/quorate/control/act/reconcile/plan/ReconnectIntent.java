package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.diagnose.analysis.ForcedReconnect;
import io.quorate.model.InstanceKey;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A forced reconnect (restart of the I/O thread) in progress. Stored as a tag of the replica, so that the next leader
 * can restart the thread and restore the timeout if this node crashes.
 *
 * @param netTimeoutSeconds the replica's original {@code replica_net_timeout} in seconds
 * @param wasSqlThreadStopped if false, two stopped threads show that an operator has stopped the replica since
 */
public record ReconnectIntent(InstanceKey source, long netTimeoutSeconds, boolean wasSqlThreadStopped) {
    public static final String TAG = ForcedReconnect.TAG;

    private static final Pattern TAG_VALUE_PATTERN = Pattern.compile("(\\S+) (\\d{1,9})( io-only)?");

    public static Optional<ReconnectIntent> of(ReplicatedState state, InstanceKey replica) {
        return ServerFacts.tag(state, replica, TAG)
                .map(TAG_VALUE_PATTERN::matcher)
                .filter(Matcher::matches)
                .flatMap(matcher -> InstanceKey.parse(matcher.group(1))
                        .map(source -> new ReconnectIntent(
                                source, Long.parseLong(matcher.group(2)), matcher.group(3) != null)));
    }

    /** The value of the tag. */
    public String text() {
        return source + " " + netTimeoutSeconds + (wasSqlThreadStopped ? " io-only" : "");
    }
}
