package io.quorate.mysql.resolve;

import io.quorate.model.InstanceKey;
import io.quorate.mysql.sql.ServerException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks servers that replicas follow, under names that nobody here knows, what they call themselves. An answer is asked for
 * again after a while, since names move; where the replica has lost its source, the last one stands. Safe for use by
 * several threads.
 */
public final class SourceIdentifier {

    private static final Logger LOG = LoggerFactory.getLogger(SourceIdentifier.class);
    private static final Duration BELIEVED_FOR = Duration.ofMinutes(10);
    private static final Duration AGAIN_AFTER = Duration.ofMinutes(1);
    /** Nobody has that many servers under strange names. */
    private static final int MOST = 20_000;

    private final Question question;
    private final InstantSource clock;
    private final Map<InstanceKey, Answer> answers = new ConcurrentHashMap<>();

    /** What does the server at this address call itself? */
    public interface Question {
        InstanceKey ask(InstanceKey reachedBy) throws ServerException;
    }

    private record Answer(InstanceKey own, Instant until) {}

    public SourceIdentifier(Question question, InstantSource clock) {
        this.question = question;
        this.clock = clock;
    }

    /**
     * The key that the server goes by; the given one when it does not tell.
     *
     * @param isConnected whether the replica that names it is connected to it: else it may well be dead, and is not asked
     */
    InstanceKey of(InstanceKey named, boolean isConnected) {
        Instant now = clock.instant();
        Answer last = answers.get(named);
        if (last != null && (!isConnected || now.isBefore(last.until()))) {
            return last.own();
        }
        return isConnected ? ask(named, now) : named;
    }

    /** Notes what was found out otherwise. */
    void remember(InstanceKey named, InstanceKey own) {
        if (!named.equals(own)) {
            if (answers.size() >= MOST) {
                answers.clear();
            }
            answers.put(named, new Answer(own, clock.instant().plus(BELIEVED_FOR)));
        }
    }

    /** A stored answer, which holds only until a connected replica lets the server be asked again. */
    void restore(InstanceKey named, InstanceKey own) {
        answers.putIfAbsent(named, new Answer(own, Instant.MIN));
    }

    private InstanceKey ask(InstanceKey named, Instant now) {
        try {
            InstanceKey own = question.ask(named);
            // Its own name, too: or it would be asked each time until it is watched.
            answers.put(named, new Answer(own, now.plus(BELIEVED_FOR)));
            return own;
        } catch (ServerException e) {
            LOG.debug("Cannot read the host name of the replication source {}: {}", named, e.getMessage());
            return answers.merge(
                            named,
                            new Answer(named, now.plus(AGAIN_AFTER)),
                            (last, none) -> new Answer(last.own(), none.until()))
                    .own();
        }
    }
}
