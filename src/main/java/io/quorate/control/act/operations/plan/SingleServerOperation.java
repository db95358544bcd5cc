package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;
import java.util.List;

/** An operation whose request names one server. */
public interface SingleServerOperation extends Operation {

    InstanceKey key();

    @Override
    default List<InstanceKey> namedServers() {
        return List.of(key());
    }
}
