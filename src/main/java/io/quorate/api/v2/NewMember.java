package io.quorate.api.v2;

import java.util.Optional;

/** A node to add to the group. */
@Says("A node to add to the Raft cluster.")
public record NewMember(
        @Says("The node's Raft address, as host:port.") String address,
        @Says("Its node id; the address when left out.") Optional<String> id,

        @Says("The node's HTTP address, as scheme://host:port.")
        Optional<String> httpUri,

        Optional<String> dataCenter) {}
