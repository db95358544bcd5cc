package io.quorate.service.declaration;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One cluster as the file declares it, before it is compared with the stored state.
 *
 * @param policy empty if the file leaves the policy as it is
 */
record DeclaredCluster(int line, Optional<Value> alias, Optional<Values> policy, List<Server> servers) {

    /** @param isPlain whether the value was written without quotes */
    record Value(int line, String text, boolean isPlain) {}

    /** All settings of a policy, or all tags of a server. */
    record Values(int line, Map<String, Value> byName) {}

    record Server(int line, String name, Optional<Value> promotionRule, Values tags) {}
}
