package io.quorate.consensus.raft.actor.transport;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Explains connections that Artery refuses because the sender spells this node's address differently than this node
 * does. A check at startup cannot detect the mismatch, because the cause is in another node's configuration. The only
 * evidence is a warning that Artery logs. Not thread-safe.
 */
final class AddressMismatches {

    private static final Pattern DROPPED_HANDSHAKE = Pattern.compile("Dropping Handshake Request from \\[[^@]*@([^#]*)#"
            + "[^@]*@(\\S*)]\\. Local address is \\[[^@]*@(\\S*)]\\.");

    private static final int MAX_REPORTED = 100;

    private final Set<String> reportedExplanations = new HashSet<>();

    /** Returns the explanation when Akka's warning shows a mismatch for the first time. */
    Optional<String> explain(String warning) {
        Matcher match = DROPPED_HANDSHAKE.matcher(warning);
        if (reportedExplanations.size() >= MAX_REPORTED || !match.lookingAt()) {
            return Optional.empty();
        }
        return Optional.of("The node at " + match.group(1) + " connects to this node as " + match.group(2)
                        + ", but this node advertises " + match.group(3)
                        + ", so its messages are refused. Unless a node"
                        + " has just moved, set RaftAdvertise on every node to that node's address,"
                        + " exactly as it is written in RaftNodes")
                .filter(reportedExplanations::add);
    }
}
