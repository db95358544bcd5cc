package io.quorate.adapters.hooks;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.config.hooks.OnFailure;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Locale;

/**
 * Formats a hook event as JSON, for standard input and webhooks. Fields may be added; any other change requires a new
 * {@code version}.
 */
final class EventJson {

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final int VERSION = 1;

    private EventJson() {}

    /** Returns a single line without a line terminator. */
    static String of(Hook hook, HookValues values) {
        ObjectNode event = NODES.objectNode();
        event.put("version", VERSION);
        event.put("id", hook.id(values));
        event.put("event", hook.point().key());
        event.put("mayVeto", hook.onFailure() == OnFailure.VETO && !hook.isAsynchronous());
        if (values instanceof HookContext context) {
            addContextFields(event, context);
        } else if (values instanceof RoleSwap swap) {
            event.set("promoted", key(swap.promoted()));
            event.set("demoted", key(swap.demoted()));
        } else if (values instanceof DataCopy copy) {
            event.set("target", key(copy.target()));
            event.set("donor", key(copy.donor()));
            event.put("bandwidth", copy.maxBandwidth());
        } else if (values instanceof ServerRestart restart) {
            event.set("target", key(restart.target()));
            event.put("targetVersion", restart.version());
        }
        return event.toString();
    }

    private static void addContextFields(ObjectNode event, HookContext context) {
        event.put("node", context.node());
        event.put("recovery", context.recoveryUid());
        event.put("command", context.command());
        event.set("failure", failure(context.failure()));
        event.set("cluster", cluster(context.cluster()));
        event.put("isSuccessful", context.successor().isPresent());
        context.cost().ifPresent(cost -> event.put("cost", cost.name().toLowerCase(Locale.ROOT)));
        event.set("lostReplicas", keys(context.lostReplicas()));
        context.successor()
                .ifPresentOrElse(
                        successor -> event.set("successor", successor(successor)), () -> event.putNull("successor"));
    }

    private static ObjectNode failure(HookContext.Failure failure) {
        ObjectNode node = NODES.objectNode();
        node.put("type", failure.type());
        node.put("description", failure.description());
        node.set("instance", key(failure.instance()));
        node.put("role", failure.role().name().toLowerCase(java.util.Locale.ROOT));
        node.put("isPrimary", failure.isPrimary());
        node.put("isCoPrimary", failure.isCoPrimary());
        node.put("isDowntimed", failure.isDowntimed());
        node.put("replicaCount", failure.replicaCount());
        node.set("replicas", keys(failure.replicas()));
        return node;
    }

    private static ObjectNode cluster(HookContext.ReplicationCluster cluster) {
        ObjectNode node = NODES.objectNode();
        node.put("name", cluster.name());
        node.put("alias", cluster.alias());
        node.put("domain", cluster.domain());
        node.put("recoversPrimary", cluster.recoversPrimary());
        node.put("recoversIntermediateSource", cluster.recoversIntermediateSource());
        return node;
    }

    private static ObjectNode successor(HookContext.Successor successor) {
        ObjectNode node = key(successor.instance());
        node.put("alias", successor.alias());
        successor
                .binlogCoordinates()
                .ifPresentOrElse(
                        coordinates -> node.put("binlogCoordinates", coordinates),
                        () -> node.putNull("binlogCoordinates"));
        return node;
    }

    private static ArrayNode keys(List<InstanceKey> keys) {
        ArrayNode array = NODES.arrayNode();
        keys.forEach(key -> array.add(key(key)));
        return array;
    }

    private static ObjectNode key(InstanceKey key) {
        return NODES.objectNode().put("host", key.host()).put("port", key.port());
    }
}
