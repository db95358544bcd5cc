package io.quorate.control.observe.readmodel;

import io.quorate.model.Annotations;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.function.Function;

/** Copies a topology, keeping its observations and replacing its annotations. */
final class Topologies {

    private Topologies() {}

    static Topology withAnnotations(Topology topology, Function<InstanceKey, Annotations> annotations) {
        return topology.with(
                topology.members().stream().map(Member::observation).toList(), annotations);
    }
}
