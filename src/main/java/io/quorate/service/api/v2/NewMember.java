package io.quorate.service.api.v2;

import java.util.Optional;

@ApiDoc("A node to add to the Raft cluster.")
public record NewMember(
        @ApiDoc("The node's Raft address, as host:port.") String address,

        @ApiDoc("The node's ID; defaults to its Raft address.")
        Optional<String> id,

        @ApiDoc("The node's HTTP address, as scheme://host:port.")
        Optional<String> httpUri,

        Optional<String> dataCenter) {}
