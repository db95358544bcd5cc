package io.quorate.model;

import java.util.Optional;

/**
 * What would keep new connections from a server, although the open ones work.
 *
 * @param forNode whether a new connection of this node works
 * @param forReplicas why the server would refuse a replica that logs in as its own channel does
 * @param lacksTls whether the server offers no TLS, and so may get no password from this node
 */
public record LoginObstacles(LoginVerdict forNode, Optional<String> forReplicas, boolean lacksTls) {

    public boolean isEmpty() {
        return forNode.equals(LoginVerdict.WORKS) && forReplicas.isEmpty() && !lacksTls;
    }
}
