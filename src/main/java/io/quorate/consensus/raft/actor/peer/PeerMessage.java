package io.quorate.consensus.raft.actor.peer;

import io.quorate.consensus.raft.core.log.Bytes;
import java.util.UUID;

/**
 * A request from one node to another, or the reply to that request.
 *
 * @param clusterId the ID of the sender's Raft cluster
 * @param id the same in a request and its reply. It is random, so that a restarted node does not accept a reply to a
 *     request from before the restart
 */
public record PeerMessage(
        String clusterId, String from, String to, UUID id, boolean isReply, String topic, Bytes body) {}
